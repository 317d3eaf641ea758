//! Which calculations are known to fit in an integer.

use super::kit::{actions, machines};
use evc_ir::ranges::Ranges;
use evc_ir::system::StmtKind;

/// Whether the last of several definitions, separated by `next`, is known to fit.
fn fits(text: &str) -> bool {
    let lines = text.replace(" next ", "\n  let ");
    let system = actions(&format!("on ask (a, b)\n  let {lines}"));
    let last = system.machines[0].actions[0].body.last().map(|stmt| &stmt.kind);
    let Some(StmtKind::Let(_, value)) = last else { panic!("{text} defines something last") };
    Ranges::of(&system).fits(value)
}

#[test]
fn calculations_with_what_is_bounded_fit() {
    for text in [
        "_ = 1 + 2",
        "_ = a / 2",
        "_ = a / 2 - 1",
        "_ = length([a; b]) + 1",
        "_ = (2 * length([a; b]) + 1) / 3",
        "xs = [(a, ()); (b, ())] next n = length(xs) next _ = n * 1000 - n",
        "(n, _) = (length([a]), b) next _ = n + 1",
        "_ = (if a > b then 1 else ~2) + 1",
        "_ = (case [a] of [] => 1 of _ . xs => length(xs)) + 1",
        "_ = ~(length([a]))",
        "_ = (let n = map-size((map-empty() : (Unit, Unit) Map)) in n + 1) + 1",
    ] {
        assert!(fits(text), "{text}");
    }
}

#[test]
fn calculations_with_anything_else_may_not_fit() {
    for text in [
        "_ = a + 1",
        "_ = limit - 1",
        "_ = count + 1",
        "_ = uid self + 1",
        "_ = ~a",
        "_ = 1 / a",
        "_ = a / 0",
        "_ = a / ~1",
        // The least integer has the greatest absolute value.
        "_ = ~1 * (a / 1)",
        "_ = ~(a / 1)",
        "_ = a / 2 + b / 2 + 1",
        "_ = length([a]) * length([b])",
        "_ = 9223372036854775807 + 1",
        "(_, n) = (1, b) next _ = n + 1",
        "_ = (case (inl a : Int + Int) of inl x => x of inr _ => 1) + 1",
        "_ = (if a > b then 1 else a) + 1",
        // A list of units can have any number of elements, because they take no memory.
        "_ = length([(); ()]) + 1",
        "_ = length([((), ()); ((), ())]) + 1",
    ] {
        assert!(!fits(text), "{text}");
    }
}

#[test]
fn a_loop_may_add_a_little_for_each_element() {
    for text in [
        "_ = (fold n = 0 for x in [a; b] => n + 1) + 1",
        "_ = (fold n = 0 for x in [a; b] => if x > 1 then n + 1000 else n) + 1",
        "(n, _) = fold (n, m) = (0, 5) for x in [a; b] => (m + 1, n + 1) next _ = n + 1",
        "_ = (foldback n = 0 for x . _ in [a; b] => 7) + 1",
        "_ = (fold n = 0 for x in from-upto(0, length([a])) => n + 1) + 1",
        "(n, _) = fold (n, m) = (0, 1) for x in [a; b] => (n + 1, m + m) next _ = n + 1",
    ] {
        assert!(fits(text), "{text}");
    }
    for text in [
        "_ = (fold n = a for x in [a; b] => n + 1) + 1",
        "_ = (fold n = 0 for x in [a; b] => n + x) + 1",
        "_ = (fold n = 1 for x in [a; b] => n + n) + 1",
        "_ = (fold n = 0 for x in [a; b] => n + 1025) + 1",
        "_ = (fold n = 0 for x in [(); ()] => n + 1) + 1",
        "_ = (fold n = 0 for x in [a; b] => fold m = n for y in [a; b] => m + 1) + 1",
        "(n, _) = fold (n, m) = (1, 1) for x in [a; b] => (n + m, m) next _ = n + 1",
        // A bound rests on one that has failed.
        "(n, _) = fold (n, m) = (0, 1) for x in [a; b] => (m, n + m) next _ = n + 1",
        "(n, _, _) = fold (n, m, k) = (0, 0, 0) for x in [a; b] => (m, k, x) next _ = n + 1",
        "_ = (fold n = 0 for x in from-upto(0, a) => n + 1) + 1",
    ] {
        assert!(!fits(text), "{text}");
    }
}

#[test]
fn loops_within_many_others_are_not_tried() {
    // Each loop would double the time.
    let nested = |count: usize| {
        let loops = (0..count).fold("a / 2".to_owned(), |step, n| {
            format!("length([fold n{n} = 0 for _ in [a; b] => {step}])")
        });
        format!("_ = {loops} + 1")
    };
    assert!(fits(&nested(2)) && fits(&nested(60)));
}

#[test]
fn what_a_loop_calculates_may_not_fit_though_it_does_at_first() {
    let system = actions("on ask (a, b)\n  let _ = fold n = 1 for x in [a; b] => n + n");
    let StmtKind::Let(_, value) = &system.machines[0].actions[0].body[0].kind else {
        panic!("it is a definition")
    };
    let evc_ir::ExprKind::Fold(fold) = &value.kind else { panic!("it is a loop") };
    assert!(!Ranges::of(&system).fits(&fold.step));
}

#[test]
fn data_takes_memory_if_it_has_several_values() {
    let system = machines(
        r"
            data Only = Only of Unit
            data Pair = Pair of Only * Only
            data Colour = Red of Unit | Green of Unit
            type Open

            machine small where true
              variable units : Only List = []
              variable pairs : Pair List = []
              variable open : Open List = []
              variable colours : Colour List = []

              on ask _
                let _ = length(units) + 1
                let _ = length(pairs) + 1
                let _ = length(open) + 1
                let _ = length(colours) + 1
        ",
    );
    let ranges = Ranges::of(&system);
    let body = system.machines[0].actions[0].body.iter();
    let fits = body.map(|stmt| match &stmt.kind {
        StmtKind::Let(_, value) => ranges.fits(value),
        kind => panic!("{kind:?} is a definition"),
    });
    assert_eq!(fits.collect::<Vec<_>>(), [false, false, false, true]);
}

#[test]
fn functions_are_given_what_all_their_applications_have() {
    let fits = |applications: &str| {
        let system = machines(&format!(
            "function next(n : Int) : Int = n + 1
function unused(n : Int) : Int = n + 1
function down(n : Int) : Int = if n < 1 then 0 else down(n - 1)

machine small where true
  on ask (a, b)
    let _ = ({applications})"
        ));
        let ranges = Ranges::of(&system);
        let bodies = system.functions.iter().map(|function| ranges.fits(&function.body));
        bodies.collect::<Vec<_>>()
    };
    assert_eq!(fits("next(1), next(length([a]))"), [true, false, false]);
    assert_eq!(fits("next(1), next(a)"), [false, false, false]);
    // The argument grows with every application.
    let system = machines(
        "function up(n : Int) : Int = if n > 5 then n + 1 else up(n + 1)

machine small where true
  on ask _
    let _ = up(0)",
    );
    let ranges = Ranges::of(&system);
    let evc_ir::ExprKind::If(_, yes, _) = &system.functions[0].body.kind else {
        panic!("it is a conditional")
    };
    assert!(!ranges.fits(yes));
}

#[test]
fn a_function_that_a_carry_reaches_may_get_any_argument() {
    let mut system = machines(
        "function next(n : Int) : Int = n + 1
function carried(at : Loc, old : Int) : Int = next(old)

machine small where true
  on ask _
    let _ = next(1)",
    );
    assert!(Ranges::of(&system).fits(&system.functions[0].body));
    let part = evc_ir::system::PartName { short: "count".into(), long: "count".into() };
    let function = Some(evc_ir::FunctionId(1));
    system.carries.push(evc_ir::system::Carry { part, from: "count".into(), function });
    assert!(!Ranges::of(&system).fits(&system.functions[0].body));
}
