//! Small specifications that would exceed any memory or stack if everything they refer to were
//! inlined.

use std::fmt::Write as _;

use evc_base::Diagnostic;
use evc_ir::{Machine, simplify};

use super::kit::{analysed, parts, try_lower};
use crate::{Passes, budget, lower_with};

/// The maximum size of a system for a program of a few hundred lines, in bytes of text.
const TEXT_MAX: usize = 100_000;

fn check_small(text: &str) {
    let system = try_lower(text).unwrap_or_else(|findings| panic!("{findings:#?}"));
    let size = evc_ir::text::print_system(&system).len();
    assert!(size < TEXT_MAX, "{size} bytes");
}

fn lines(count: usize, line: impl Fn(usize) -> String) -> String {
    (1..=count).map(line).collect()
}

#[test]
fn branches_of_elements() {
    let send = "if x > 1 then ou'send c 1 else ou'send c 0";
    let elements = vec![send; 20].join("; ");
    check_small(&format!(r"main (\l.\x. {{{elements}}}) o a'base"));
}

#[test]
fn branches_of_functions() {
    let lets = lines(20, |i| format!(r"let f{i} = if x > {i} then (\y. y) else (\y. y + 1) in "));
    check_small(&format!(r"main (\l.\x. {lets} {{ou'send l (f1 x)}}) o a'base"));
}

#[test]
fn initial_states() {
    let lets = lines(26, |i| format!("let a{i} = a{0} + a{0} in ", i - 1));
    let state = format!(r"State (\l. let a0 = 1 / 1 in {lets} a26, \l.\x.\s. x, a'base)");
    let text = format!("class S = {state} ;; main (\\l.\\x.\\s.{{}}) o (a'base, S)");
    check_small(&text);
}

/// Checks a chain of definitions, each of which applies the one before twice. In `link`,
/// `NEXT` is the new name; there and in `end`, `LAST` is the one before. Twice as many definitions
/// take twice the work.
fn check_linear(start: &str, link: &str, end: &str) {
    let after = |text: &str, i: usize| {
        text.replace("LAST", &format!("f{i}")).replace("NEXT", &format!("f{}", i + 1)) + "\n"
    };
    let text = |n| format!("{start} {} {}", lines(n, |i| after(link, i - 1)), after(end, n));
    check_small(&text(30));
    let passes = Passes { outline: true, ..Passes::ALL };
    let [some, twice] = [30, 60].map(|n| parts(&text(n), &passes));
    assert!(twice * 10 <= some * 23, "{some} parts for 30 definitions, {twice} for 60");
}

#[test]
fn doubling_constants() {
    let main = r"main (\l.\x. {ou'send l LAST}) o a'base";
    check_linear("let f0 = p ;;", "let NEXT = LAST + LAST ;;", main);
}

#[test]
fn doubling_updates() {
    check_linear(
        "type R = {last : Int; log : Int List} variable s : R
         let f0 n s = {s with log := n . s.log} ;;",
        "let NEXT n s = if s.last < n then LAST n s else LAST (n - 1) {s with last := 1} ;;",
        r"process P = \l. {last := 0; log := []}
            on a l n s = (LAST n s, {ou'send c s.last}) ;;
          main P",
    );
}

#[test]
fn doubling_instructions() {
    let link = "let NEXT l x = if x > p then LAST l (x - 1) else LAST c x ;;";
    check_linear("let f0 l x = {ou'send l x} ;;", link, "main LAST o a'base");
}

#[test]
fn doubling_local_functions() {
    let start = r"main (\l.\x. let f0 y = x + y in";
    check_linear(start, "let NEXT y = LAST (LAST y) in", "{ou'send l (LAST 1)}) o a'base");
}

#[test]
fn doubling_local_classes() {
    let end = r"(\l.\x. {ou'send l x}) o LAST)";
    check_linear("main (let f0 = a'base in", "let NEXT = LAST || LAST in", end);
}

/// Only inlining shows that the spawned machine needs no argument.
#[test]
fn outlining_does_not_change_stored_states() {
    let link =
        |i| format!("let f{i} (u : Int) x = if x > p then f{0} u 1 else f{0} u x ;;\n", i - 1);
    let main = r"main a'base >>= (\u. (\l.\x. f13 u x) o a'base)";
    let text = format!("let f0 (u : Int) x = {{ou'send c x}} ;; {} {main}", lines(13, link));
    let hir = analysed(&text);
    assert!(parts(&text, &Passes::ALL) > budget::proportional_parts_limit(&hir));
    let arguments = [false, true].map(|outline| {
        let simplify = simplify::Passes { unused: true, ..simplify::Passes::NONE };
        let passes = Passes { outline, simplify, ..Passes::USUAL };
        let system = lower_with(&hir, "test.evml", &passes).expect("it is lowered");
        system.machines.iter().map(Machine::argument_count).sum::<usize>()
    });
    assert_eq!(arguments, [0, 1]);
}

#[test]
fn chains_of_classes() {
    let class = |i| format!("class K{i} = (\\l.\\x. {{x}}) o K{} ;;\n", i - 1);
    let main = |last| format!(r"main (\l.\x. {{ou'send l x}}) o K{last}");
    let text = |n| format!("class K0 = a'base ;; {} {}", lines(n, class), main(n));
    check_small(&text(500));
}

#[test]
fn chains_of_classes_that_are_named_in_order() {
    let class = |i| format!("class K{i} = (\\l.\\x. {{x}}) o K{} ;;\n", i - 1);
    let mut all = String::from("class All = K0");
    for i in (20..=400).step_by(20) {
        write!(all, " || K{i}").expect("a string takes all text");
    }
    let main = r"main (\l.\x. {ou'send l x}) o All";
    let text = format!("class K0 = a'base ;; {} {all} ;; {main}", lines(400, class));
    check_small(&text);
}

#[test]
fn classes_named_twice() {
    let class = |i| format!("class K{i} = K{0} || K{0} ;;\n", i - 1);
    let main = r"main (\l.\x. {ou'send l x}) o K30";
    check_small(&format!("class K0 = a'base ;; {} {main}", lines(30, class)));
}

#[test]
fn chains_of_functions() {
    let function = |i| format!("let f{i} x = f{} x ;;\n", i - 1);
    let text = |n| {
        let main = format!(r"main (\l.\x. {{ou'send l (f{n} x)}}) o a'base");
        format!("let f0 x = x + 1 ;; {} {main}", lines(n, function))
    };
    check_small(&text(1000));
}

#[test]
fn chains_of_elements() {
    let elements = vec!["if x > 1 then ou'send l x else ou'send l x"; 1000].join("; ");
    check_small(&format!(r"main (\l.\x. {{{elements}}}) o a'base"));
}

/// Either the system can be traversed on the stack of this thread, or it is refused.
fn check_walkable(text: &str) {
    match try_lower(text) {
        Ok(system) => assert_eq!(evc_ir::verify::verify(&system), Ok(())),
        Err(findings) => {
            let is_too_deep = |finding: &Diagnostic| finding.message.contains("such deeply nested");
            assert!(findings.iter().all(is_too_deep), "{findings:#?}");
        }
    }
}

/// Lowering has a large stack of its own, but passes and engines traverse the result on other
/// stacks.
#[test]
fn systems_can_be_walked_on_a_small_stack() {
    for n in (40..=300).step_by(10) {
        let class = |i| format!("class K{i} = (\\l.\\x.\\y. {{x}}) o (K{}, a'base) ;;\n", i - 1);
        let main = format!(r"main (\l.\x. {{ou'send l x}}) o K{n}");
        check_walkable(&format!("class K0 = a'base ;; {} {main}", lines(n, class)));

        let class = |i| format!("class K{i} = K{} || b'base ;;\n", i - 1);
        let named = (20..n).step_by(20).fold(String::new(), |all, i| all + &format!("K{i} || "));
        let main = format!(r"main (\l.\x. {{ou'send l 1}}) o ({named} K{n})");
        check_walkable(&format!("class K0 = b'base ;; {} {main}", lines(n, class)));

        let sum = vec!["x"; n / 2].join(" + ");
        check_walkable(&format!(r"main (\l.\x. {{ou'send l ({sum})}}) o a'base"));

        let function = |i| format!("let f{i} x = if x > {i} then f{} x else x ;;\n", i - 1);
        let main = format!(r"main (\l.\x. {{ou'send l (f{n} x)}}) o a'base");
        check_walkable(&format!("let f0 x = x + 1 ;; {} {main}", lines(n, function)));

        let function = |i| format!("let f{i} l x = if x > {i} then f{} l x else {{}} ;;\n", i - 1);
        let first = "let f0 l x = {ou'send l x} ;;";
        check_walkable(&format!("{first} {} main f{n} o a'base", lines(n, function)));
    }
}

#[test]
fn long_bags_without_branches() {
    let elements = vec!["ou'send l x"; 2000].join("; ");
    try_lower(&format!(r"main (\l.\x. {{{elements}}}) o a'base")).expect("nothing is nested");
}

#[test]
fn long_rows_are_not_nested() {
    let sum = vec!["x"; 2000].join(" + 1 - ");
    check_small(&format!(r"main (\l.\x. {{ou'send l ({sum})}}) o a'base"));
    let classes = vec!["K"; 2000].join(" || L || ");
    let [k, l] = [1, 2].map(|n| format!(r"(\l.\x. {{ou'send l {n}}}) o a'base"));
    try_lower(&format!("class K = {k} ;; class L = {l} ;; main {classes}")).expect("it is flat");
}

/// Each table depends only on its own two messages, so twice as many take twice the work.
#[test]
fn work_grows_as_the_number_of_messages_does() {
    let table = |i| {
        format!(
            r"input put{i} : Int input get{i} : Int
              class Table{i} = State (\l. 0, \l.\x.\s. s + x, put{i}'base) ;;
              class Get{i} = (\l.\x.\s. {{ou'send l s}}) o (get{i}'base, Table{i}) ;;
             "
        )
    };
    let all = |n| (2..=n).fold("Get1".to_owned(), |all, i| format!("{all} || Get{i}"));
    let [some, twice] =
        [100, 200].map(|n| parts(&format!("{} main {}", lines(n, table), all(n)), &Passes::ALL));
    assert!(twice <= some * 2 + some / 10, "{some} parts for 100 tables, {twice} for 200");
}
