//! Nodes refuse the values of parameters only if a constraint is false, and always if they can
//! decide that it is.

use evc_runtime::rng::Rng;

use crate::command::{file, folder, run_in};

/// A proposition about the parameter `p`.
struct Drawn {
    text: String,
    is_true: bool,
    /// Whether it has no quantifier.
    is_decidable: bool,
}

/// Draws a proposition of at most `depth` levels, and evaluates it for the value `p`.
fn draw(rng: &mut Rng, p: u64, depth: u32) -> Drawn {
    let n = rng.below(4);
    if depth == 0 {
        let (text, is_true) = match rng.below(8) {
            0 => (format!("(forall x : Int. x = p => x < {n})"), p < n),
            1..3 => (format!("(at_least {n} p)"), p >= n),
            3..5 => (format!("(is_not {n})"), p != n),
            _ => (format!("(assert (p < {n}))"), p < n),
        };
        return Drawn { is_decidable: !text.contains("forall"), text, is_true };
    }
    let [a, b] = [depth - 1, rng.below(depth.into()) as u32].map(|depth| draw(rng, p, depth));
    let [left, right] = [&a, &b].map(|part| &part.text);
    let (text, is_true) = match rng.below(10) {
        0 => (format!("({left} /\\ {right})"), a.is_true && b.is_true),
        1 => (format!("({left} \\/ {right})"), a.is_true || b.is_true),
        2 => (format!("({left} => {right})"), !a.is_true || b.is_true),
        3 => (format!("({left} <=> {right})"), a.is_true == b.is_true),
        4 => (format!("(not {left})"), !a.is_true),
        6 => (format!("(unless {left} {right})"), a.is_true && !b.is_true),
        7 => (format!("(let q = {left} in {right} => q)"), !b.is_true || a.is_true),
        8 => {
            let arms = format!("of [] => {left} of k . _ => assert (k > 1) \\/ {right}");
            let is_true = if p > n { p > 1 || b.is_true } else { a.is_true };
            (format!("(case [p | p > {n}] {arms})"), is_true)
        }
        5 => (format!("(let k = p + 1 in assert (k > {n}) /\\ {left})"), p + 1 > n && a.is_true),
        _ => (
            format!("(if p = {n} then {left} else {right})"),
            if p == n { a.is_true } else { b.is_true },
        ),
    };
    Drawn { is_decidable: !text.contains("forall"), text, is_true }
}

#[test]
fn only_false_constraints_are_refused_and_all_decidable_ones() {
    let home = folder("random constraints");
    let mut refusals = 0;
    for seed in 0..100 {
        let mut rng = Rng::new(seed);
        let p = rng.below(4);
        let Drawn { text, is_true, is_decidable } = draw(&mut rng, p, seed as u32 % 4);
        let helpers = "import assert\nlet at_least n m = assert (m >= n) ;;\n\
                       let unless (a : Prop) (b : Prop) = a /\\ not b ;;";
        let declarations = if seed % 3 == 0 && !text.contains("is_not") {
            format!("parameter p : Int | {text}")
        } else {
            format!(
                "parameter p : Int\nlet is_not n = not (assert (p = n)) ;;\n\
                 let fits : Prop = {text} ;;\nassume fits"
            )
        };
        let specification = format!(
            "specification drawn\n{helpers}\n{declarations}\noutput told : Int\n\
             main Output (\\slf. {{told'send slf p | false}})\n"
        );
        file(&home, "drawn.evml", &specification);
        file(
            &home,
            "drawn.toml",
            &format!("[locations]\nn = '127.0.0.1:1'\n[parameters]\np = {p}"),
        );
        let ended = run_in(&home, &["service", "drawn.evml", "--config", "drawn.toml", "--force"]);
        let is_refused = ended.status != Some(0);
        let shown = format!("p = {p}\n{specification}{}", ended.err);
        assert_eq!(is_refused, ended.err.contains("is false"), "{shown}");
        assert!(
            if is_decidable { is_refused != is_true } else { !(is_refused && is_true) },
            "{shown}"
        );
        refusals += u32::from(is_refused);
    }
    assert!(refusals >= 10, "only {refusals} constraints are refused");
}
