//! Words that are reserved only where a declaration begins.

use super::{FILE, render};
use crate::{dump_ast, format, parse};

/// Each word with a name of the same length.
const WORDS: &[(&str, &str)] = &[
    ("action", "acting"),
    ("fair", "fail"),
    ("strongly", "strictly"),
    ("enable", "enamel"),
    ("after", "often"),
    ("from", "form"),
    ("refines", "reforms"),
    ("convergence", "conformance"),
];

/// Valid texts in which `WORD` is a name.
const TEXTS: &[&str] = &[
    "specification WORD",
    "let WORD = 1 ;; main WORD",
    "let f WORD = WORD ;;",
    "let f\nWORD x : Int = x ;;",
    "let WORD = f ;; let x = f\nWORD y : Int ;;",
    "let x = y where\nWORD z : Int = 1 ;;",
    "let x = case m of WORD y => y ;;",
    "let p = \\WORD. WORD + 1 ;;",
    "let p = exists x\nWORD v : Int. x = v ;;",
    "let p = let\nWORD v : Int = v in WORD 1 ;;",
    "letrec WORD x = WORD x ;;",
    "class WORD = WORD'base ;;",
    "let p = \\WORD. 1 ;; class X = Y\nWORD z : Int ;;",
    "classrec WORD x = A || B >>= WORD ;;",
    "input WORD : Int",
    "input WORD, ``a b`` : Int",
    "input m,\nWORD : Int",
    "parameter WORD : Int\nparameter x : Int | WORD",
    "parameter\nWORD : Int",
    "parameter x : Int | \nWORD",
    "type WORD = Int",
    "type 'a WORD = 'a List\ninput m : Int\nWORD",
    "type 'a WORD = 'a List\ninput m : Int WORD a from C ;;",
    "type 'a WORD = 'a List\ninput m : Int\nWORD a from C ;;",
    "parameter ('a, 'b) WORD : Type\ninput m : Int\nWORD a from C ;;",
    "let WORD = 1 ;; export f\nWORD a from C",
    "data d = WORD of Int | x of Int",
    "data d = A of Int |\nWORD of Int",
    "data\nWORD = A of Int",
    "variable WORD x : Int",
    "variable x\nWORD v : Int",
    "[set] WORD : Int",
    "[map] M : Int\nWORD a, Int",
    "[map] M : Int\nWORD a, Int WORD b\ninput m : Int",
    "constant WORD : Int",
    "constant c(a : Int;\nWORD : Int) : Int",
    "import WORD x",
    "import x\nWORD",
    "export x\nWORD y",
    "options WORD",
    "typeof (WORD)",
    "include WORD",
    "include\nWORD where WORD = 1 and\nWORD = WORD and type\nWORD = Int",
    "infix 4 WORD let x = a WORD b ;;",
    "infix\nWORD",
    "abstype WORD = Int with WORD x = x and\nWORD y : Int = y ;;",
    "invariant WORD on WORD in X == WORD > 0 ;;",
    "letrec f WORD = 1 ;; main f\nWORD x : Int",
    "main f ;; guarantee WORD\nWORD x",
];

#[test]
fn elsewhere_they_are_names() {
    for (word, name) in WORDS {
        for text in TEXTS {
            let reserved = text.replace("WORD", word);
            let plain = text.replace("WORD", name);
            let (tree, found) = parse(FILE, &reserved);
            assert_eq!(render(&reserved, &found), "", "{reserved}");
            let (expected, found) = parse(FILE, &plain);
            assert_eq!(render(&plain, &found), "", "{plain}");
            assert_eq!(dump_ast(&tree), dump_ast(&expected).replace(name, word), "{reserved}");
            let formatted = format(FILE, &reserved);
            let expected = format(FILE, &plain);
            let expected = expected.expect("it is valid").replace(name, word);
            assert_eq!(formatted.expect("it is valid"), expected);
            let (tree, found) = parse(FILE, &expected);
            assert_eq!((dump_ast(&tree), found), (dump_ast(&parse(FILE, &reserved).0), vec![]));
        }
    }
}
