//! The specifications of the examples.

use std::path::Path;

use crate::configured::{compiled, entries};
use crate::module;

/// The text of the module that has them all, with their paths in the list `SPECIFICATIONS`.
pub fn text(out: &Path) -> String {
    let folders = entries(Path::new("../../examples")).into_iter().filter(|path| path.is_dir());
    let mut paths: Vec<_> = folders.flat_map(|folder| entries(&folder)).collect();
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "evml"));
    let modules: Vec<_> = paths.iter().map(|path| compiled(path, out)).collect();
    module::print(&modules) + &format!("pub const SPECIFICATIONS: &[&str] = &{paths:?};\n")
}
