//! Properties of the text form: a printed system can be parsed again, and no text makes the parser
//! panic.

use proptest::collection::vec;
use proptest::prelude::*;

use super::kit::*;
use crate::{kept, parse};
use evc_ir::text::print;
use evc_ir::verify::verify;

mod build;

/// A text that contains every construct.
const WHOLE: &str = include_str!("laws/whole.ir");

#[test]
fn the_text_that_is_cut_up_is_fine() {
    let system = parse(WHOLE).unwrap();
    assert_eq!(verify(&system), Ok(()));
}

/// A text with nested brackets of the given depth.
fn nested(open: &str, inner: &str, close: &str, depth: usize) -> String {
    let expr = format!("{}{inner}{}", open.repeat(depth), close.repeat(depth));
    format!("{HEAD}machine m where true\n  on ask (a, b)\n    let x = {expr}\n")
}

#[test]
fn what_is_nested_too_deeply_is_refused_and_all_else_fits_the_stack() {
    let cases = [
        ("(", "a", ")"),
        ("a + ", "a", ""),
        ("", "a", " + a"),
        ("a . ", "[a]", ""),
        ("!(", "true", ")"),
        ("[", "a", "]"),
        ("if true then a else ", "a", ""),
        ("let _ = a in ", "a", ""),
        ("uid ", "self", ""),
        ("(", "a", " : Int)"),
        ("true & ", "true", ""),
    ];
    for (open, inner, close) in cases {
        for depth in [100, 390, 900, 100_000] {
            let text = nested(open, inner, close, depth);
            match parse(&text) {
                Ok(mut system) => {
                    assert!(depth < 400 || open == "(", "{open}");
                    assert_eq!(verify(&system), Ok(()));
                    assert_eq!(parse(&print(&system)).map(kept), Ok(kept(system.clone())));
                    evc_ir::simplify::simplify(&mut system, &evc_ir::simplify::Passes::ALL);
                }
                Err(errors) => assert!(depth >= 900 || open == "uid ", "{open}: {errors:#?}"),
            }
        }
    }
    let types = format!("system s from \"s\"\nparameter p : Int{}\n", " List".repeat(100_000));
    assert!(parse(&types).is_err());
    let types = format!("system s from \"s\"\nparameter p : {}Int", "Int -> ".repeat(100_000));
    assert!(parse(&types).is_err());
}

/// With quadratic run time, this test would not finish.
#[test]
fn long_texts_are_read_in_their_time() {
    let elements = vec!["a"; 100_000].join("; ");
    let lines: Vec<_> = (0..20_000).map(|n| format!("    let x{n} = a + {n}\n")).collect();
    let lines = lines.concat();
    let text =
        format!("{HEAD}machine m where true\n  on ask (a, b)\n    let x = [{elements}]\n{lines}");
    let system = parse(&text).unwrap();
    assert_eq!(parse(&print(&system)).map(kept), Ok(kept(system)));
}

#[test]
fn blocks_nest_as_deep_as_there_is_room() {
    for depth in [100, 190, 2000] {
        let mut text = format!("{HEAD}machine m where true\n  on ask (a, b)\n");
        for level in 0..depth {
            text.push_str(&format!("{}if a > {level}\n", " ".repeat(level + 3)));
        }
        text.push_str(&format!("{}stop\n", " ".repeat(depth + 3)));
        match parse(&text) {
            Ok(mut system) => {
                assert_eq!(verify(&system), Ok(()));
                assert_eq!(parse(&print(&system)).map(kept), Ok(kept(system.clone())));
                evc_ir::simplify::simplify(&mut system, &evc_ir::simplify::Passes::ALL);
            }
            Err(errors) => assert!(depth == 2000, "{errors:#?}"),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 400, failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn random_expressions_are_read_back(choices in vec(any::<u16>(), 1..200)) {
        let system = build::system(&choices);
        let text = print(&system);
        prop_assert_eq!(verify(&system), Ok(()), "{}", text);
        let read = parse(&text);
        prop_assert!(read.is_ok(), "{:#?}\n{}", read, text);
        let read = read.unwrap();
        prop_assert_eq!(print(&read), text.clone());
        prop_assert!(kept(read) == kept(system), "{}", text);
    }

    #[test]
    fn no_text_makes_it_panic(text in "\\PC{0,200}") {
        let _ = parse(&text);
        let _ = parse(&format!("{WHOLE}{text}"));
    }

    /// A valid text with its parts rearranged.
    #[test]
    fn no_words_make_it_panic(cuts in vec((0..WHOLE.len(), 0..WHOLE.len(), 0..40_usize), 1..6)) {
        let mut text = WHOLE.to_owned();
        for (to, from, length) in cuts {
            let piece = WHOLE.get(from..from + length).unwrap_or("\n  ");
            if let (Some(before), Some(behind)) = (text.get(..to), text.get(to + length / 2..)) {
                text = format!("{before}{piece}{behind}");
            }
        }
        if let Ok(system) = parse(&text) {
            // A parsed system can be verified and printed, and parsed again.
            let _ = verify(&system);
            prop_assert_eq!(parse(&print(&system)).map(kept), Ok(kept(system)), "{}", text);
        }
    }
}
