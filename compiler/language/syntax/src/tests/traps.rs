//! Mistakes of people who know other languages: each has a message that names the fix.

use expect_test::expect;

use super::{FILE, tree};
use crate::parse;

/// Tabs, all kinds of line end and a byte order mark are white space.
#[test]
fn blanks() {
    expect![["(let x 1)\n"]].assert_eq(&tree("\u{feff}let\tx =\r\n 1\r;;\r\n"));
    expect![["(input a Int)\n"]]
        .assert_eq(&tree("\u{feff}\u{feff}(* a *)\u{feff}input a : Int\r\n"));
}

/// Texts that a fuzzer found, or that once caused an endless loop in the parser.
#[test]
fn every_text_ends() {
    for text in [
        ";",
        "; ;",
        ";;;",
        "main X ;",
        "main X ; ;",
        "; let x = 1 ; ; ;",
        "main X main",
        "# #",
        "//",
        "/*",
    ] {
        let (_, diagnostics) = parse(FILE, text);
        assert!(diagnostics.iter().all(|d| d.help.is_some()), "{text}");
        parse(FILE, &text.repeat(50));
    }
}
