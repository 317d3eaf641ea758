//! Random sub-processes that capture functions and classes never differ from their machines.
//!
//! No hint records captured code, so the check has to notice when it does not know that code.

use evc_runtime::rng::Rng;

use super::{compare, from_class, lowered, text};
use crate::Sameness;
use crate::tests::kit::solver;

/// The definitions that the random classes use.
const DEFINITIONS: &str = r"let plus (k : Int) = \y. y + k in
    let twice (f : Int -> Int) = \y. f (f y) in
    class Map (f : Int -> Int) = (\l.\y. {f y}) o b'base in";

/// Draws a condition. Lowering knows the values of the first two.
fn condition(rng: &mut Rng) -> &'static str {
    ["up", "false", "n > 0", "p > 0"][rng.below(4) as usize]
}

/// Draws a function on integers.
fn function(rng: &mut Rng, depth: u32) -> String {
    match rng.below(if depth == 0 { 3 } else { 6 }) {
        0 => r"(\y. y + n)".to_owned(),
        1 => r"(\y. y - 1)".to_owned(),
        2 => "(plus n)".to_owned(),
        3 => format!("(twice {})", function(rng, depth - 1)),
        4 => format!(r"(let g = {} in \y. g y + 1)", function(rng, depth - 1)),
        _ => {
            let [yes, no] = [(); 2].map(|()| function(rng, depth - 1));
            format!("(if {} then {yes} else {no})", condition(rng))
        }
    }
}

/// Draws a class of integers.
fn class(rng: &mut Rng, depth: u32) -> String {
    match rng.below(if depth == 0 { 3 } else { 9 }) {
        0 => format!("(Map {})", function(rng, 0)),
        1 => format!("(Map {})", function(rng, 1)),
        2 => format!(r"(let f = {} in (\l.\y. {{f y}}) o b'base)", function(rng, 2)),
        3 => format!("(class Inner = {} in Once (Inner))", class(rng, depth - 1)),
        4 => format!(r"(Many >>= (\m. {}))", class(rng, depth - 1)),
        _ => {
            let [yes, no] = [(); 2].map(|()| class(rng, depth - 1));
            format!("(if {} then {yes} else {no})", condition(rng))
        }
    }
}

#[test]
fn no_sub_process_with_random_captured_code_differs() {
    let Some(mut solver) = solver() else { return };
    let mut equal = 0;
    for seed in 0..150 {
        let sub_process = class(&mut Rng::new(seed), 2);
        let source = r"(\l.\x. {(x, true)}) o a'base";
        let main = format!(r"{DEFINITIONS} ({source}) >>= (\(n, up). {sub_process})");
        let analysis = from_class(&main);
        let result = compare(&analysis, &lowered(&analysis), &mut solver);
        assert!(!matches!(result, Sameness::Differs(_)), "{main}: {}", text(&result));
        equal += usize::from(matches!(result, Sameness::Equal));
    }
    assert!(equal >= 50, "only {equal} are equal");
}
