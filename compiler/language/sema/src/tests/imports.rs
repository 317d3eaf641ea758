//! Imports of the library's values and types, and shadowing of top-level names.

use evc_base::FileId;

use super::{FILE, check_wording, render};
use crate::{Includes, Library, Others, analyse_with, dump};

/// A small library.
const LIBRARY: &str = "
type pairs = (Int * Int) List
let imax (a : Int) (b : Int) = if a > b then a else b ;;
let (left, right) = (\\x. \\y. x, \\x. \\y. y) ;;
letrec count n = if n > 9 then n else count (n + 1) ;;
";

/// Analyses a text with that library; then the findings, then the types.
#[track_caller]
pub(super) fn with_library(text: &str) -> String {
    let (library, found) = evc_syntax::parse(FileId(1), LIBRARY);
    assert_eq!(found, []);
    let (program, found) = evc_syntax::parse(FILE, text);
    assert_eq!(found, []);
    let library = Library { files: &[library], ..Library::default() };
    let others = Others { library, includes: &Includes::default() };
    let (hir, found) = analyse_with(&program, others);
    check_wording(&found);
    format!("{}{}", render(text, &found), dump::types(&hir, FILE))
}
