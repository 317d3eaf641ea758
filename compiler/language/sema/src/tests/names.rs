//! What names mean, and what is said about those that mean nothing.

use expect_test::expect;
use smol_str::SmolStr;

use super::errors_after_syntax;
use crate::closest_name;

#[test]
fn similar_names() {
    let names: Vec<SmolStr> =
        ["!", "+", "n1", "N", "vote_once", "epoch", "Int"].map(SmolStr::new_static).into();
    let found = |name: &str| closest_name(name, names.iter()).map(SmolStr::as_str);
    assert_eq!(found("x"), None, "a letter resembles no operator and no other letter");
    assert_eq!(found("n"), Some("N"), "nor a longer name");
    assert_eq!(found("n2"), Some("n1"));
    assert_eq!(found("vote_onec"), Some("vote_once"));
    assert_eq!(found("ovte_onec"), Some("vote_once"));
    assert_eq!(found("Itn"), Some("Int"));
    assert_eq!(found("epcoh"), Some("epoch"));
    assert_eq!(found("epo"), None, "two of three letters are too many");
    assert_eq!(found("epoch"), None, "a name does not resemble itself");
    assert_eq!(found(""), None);
    assert_eq!(found("épochs"), Some("epoch"));
}

#[test]
fn a_declaration_with_a_syntax_error_still_declares_its_names() {
    for text in [
        "type Sum = Int\nprocess Sum = ) ;;\nmain Sum",
        "type Sum = Int\n(** A sum. *)\nclass Sum = ) ;;\nmain Sum",
        "data D = Sum of Int\nclassrec Sum x = ) ;;\nmain Sum 1",
        "let g = 1 ;;\nletrec g x = ) ;;\nlet y = g 1 ;;",
        "let f = 1 ;;\nlet f x = ) ;;\nlet y = f 1 ;;",
        "type P = Int\nparameter P : )\nlet y = P + 1 ;;",
        "type R = {a : Int; b : }\nlet f r = r.a + r.b ;;",
    ] {
        expect![""].assert_eq(&errors_after_syntax(text));
    }
}
