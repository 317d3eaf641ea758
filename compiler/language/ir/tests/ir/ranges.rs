//! Which calculations are known to fit in an integer.

use evc_ir::ranges::Ranges;
use evc_ir::{Binary, Carry, ExprKind, FunctionId, PartName, System, Unary, visit};
use evc_lower::Passes;

use crate::kit::{UNOPTIMISED, lowered};

/// Values that lowering does not know, and functions that add.
const DECLARATIONS: &str = "
data Only = Only of Unit
data Pair = Pair of Only * Only
data Colour = Red of Unit | Green of Unit
parameter Open : Type
parameter xs : Int List
parameter pairs : (Int * Unit) List
parameter units : Unit List
parameter unit_pairs : (Unit * Unit) List
parameter only : Only List
parameter only_pairs : Pair List
parameter unknown : Open List
parameter colours : Colour List
parameter either : Int + Int
parameter table : (Unit, Unit) Map
let next n = n + 1 ;;
let carried n = next n ;;
letrec up n = if n > 5 then 0 else up (n + 1) ;;
";

/// A system that calculates a number.
fn calculating(number: &str) -> System {
    let text = format!(r"{DECLARATIONS} main With Noted (\a. \b. \count. {{tell ({number})}})");
    lowered(&text, &Passes { inline: false, ..UNOPTIMISED })
}

/// Whether the outermost operation of the last statement that calculates is known to fit.
fn fits(number: &str) -> bool {
    let system = calculating(number);
    let mut operations = Vec::new();
    for stmt in system.machines[0].actions[0].body.iter().rev() {
        visit::each_expr(std::slice::from_ref(stmt), &mut |expr| match expr.kind {
            ExprKind::Binary(op, ..) if op.may_fault() => operations.push(expr),
            ExprKind::Unary(Unary::Negate, _) => operations.push(expr),
            _ => {}
        });
    }
    let operation = operations.first().unwrap_or_else(|| panic!("lowering has evaluated {number}"));
    Ranges::analyse(&system).always_fits(operation)
}

/// Whether the only addition in the functions of a system is known to fit.
fn addition_fits(system: &System) -> bool {
    let mut additions = Vec::new();
    for function in &system.functions {
        visit::each_subexpr(&function.body, &mut |expr| {
            if matches!(expr.kind, ExprKind::Binary(Binary::Add, ..)) {
                additions.push(expr);
            }
        });
    }
    assert_eq!(additions.len(), 1);
    Ranges::analyse(system).always_fits(additions[0])
}

#[test]
fn calculations_with_what_is_bounded_fit() {
    for text in [
        "1 + 2",
        "a / 2",
        "a / 2 - 1",
        "length xs + 1",
        "(2 * length xs + 1) / 3",
        "let n = length pairs in n * 1000 - n",
        "let (n, _) = (length xs, b) in n + 1",
        "(if a > b then 1 else ~2) + 1",
        "(case xs of [] => 1 of _ . xs => length xs) + 1",
        "~(length xs)",
        "(let n = map-size table in n + 1) + 1",
    ] {
        assert!(fits(text), "{text}");
    }
}

#[test]
fn calculations_with_anything_else_may_not_fit() {
    for text in [
        "a + 1",
        "limit - 1",
        "count + 1",
        "uid client + 1",
        "~(a)",
        "1 / a",
        "a / 0",
        "a / ~1",
        // The least integer has the greatest absolute value.
        "~1 * (a / 1)",
        "~(a / 1)",
        "a / 2 + b / 2 + 1",
        "length xs * length xs",
        "9223372036854775807 + 1",
        "let (_, n) = (1, b) in n + 1",
        "(case either of inl x => x of inr _ => 1) + 1",
        "(if a > b then 1 else a) + 1",
        // A list of units can have any number of elements, because they take no memory.
        "length units + 1",
        "length unit_pairs + 1",
    ] {
        assert!(!fits(text), "{text}");
    }
}

#[test]
fn a_loop_may_add_a_little_for_each_element() {
    for text in [
        r"list_accum (\n. \x. n + 1) 0 xs + 1",
        r"list_accum (\n. \x. if x > 1 then n + 1000 else n) 0 xs + 1",
        r"let (n, _) = list_accum (\(n, m). \x. (m + 1, n + 1)) (0, 5) xs in n + 1",
        r"(reduce (\x. \n. 7) 0 xs) + 1",
        r"list_accum (\n. \x. n + 1) 0 (from-upto 0 (length xs)) + 1",
        r"list_accum (\n. \x. n + 1) 0 (from-upto 0 a) + 1",
        r"let (n, _) = list_accum (\(n, m). \x. (n + 1, m + m)) (0, 1) xs in n + 1",
    ] {
        assert!(fits(text), "{text}");
    }
    for text in [
        r"list_accum (\n. \x. n + 1) a xs + 1",
        r"list_accum (\n. \x. n + x) 0 xs + 1",
        r"list_accum (\n. \x. n + n) 1 xs + 1",
        r"list_accum (\n. \x. n + 1025) 0 xs + 1",
        r"list_accum (\n. \x. n + 1) 0 units + 1",
        r"list_accum (\n. \x. list_accum (\m. \y. m + 1) n xs) 0 xs + 1",
        r"let (n, _) = list_accum (\(n, m). \x. (n + m, m)) (1, 1) xs in n + 1",
        // A bound rests on one that has failed.
        r"let (n, _) = list_accum (\(n, m). \x. (m, n + m)) (0, 1) xs in n + 1",
        r"let (n, _, _) = list_accum (\(n, m, k). \x. (m, k, x)) (0, 0, 0) xs in n + 1",
    ] {
        assert!(!fits(text), "{text}");
    }
}

#[test]
fn loops_within_many_others_are_not_tried() {
    // Each loop would double the time.
    let nested = |count: usize| {
        let loops = (0..count)
            .fold("a / 2".to_owned(), |step, n| format!(r"list_accum (\n{n}. \_. {step}) 0 xs"));
        format!("length ({loops} . xs) + 1")
    };
    assert!(fits(&nested(2)) && fits(&nested(40)));
}

#[test]
fn what_a_loop_calculates_may_not_fit_though_it_does_at_first() {
    assert!(!fits(r"list_accum (\n. \x. n + n) 1 xs"));
}

#[test]
fn data_takes_memory_if_it_has_several_values() {
    let lists = ["only", "only_pairs", "unknown", "colours"];
    assert_eq!(lists.map(|list| fits(&format!("length {list} + 1"))), [false, false, false, true]);
}

#[test]
fn functions_are_given_what_all_their_applications_have() {
    let mut bounded = calculating("next (a / 2) * next (length xs)");
    assert!(addition_fits(&bounded));
    bounded.machines[0].actions.clear();
    assert!(!addition_fits(&bounded), "nothing is known about an unused function");
    assert!(!addition_fits(&calculating("next (a / 2) * next a")));
    assert!(!addition_fits(&calculating("up 0")), "the argument grows with every application");
}

#[test]
fn a_function_that_a_carry_reaches_may_get_any_argument() {
    let mut system = calculating("carried (a / 2)");
    assert!(addition_fits(&system));
    let part = PartName { short: "count".into(), long: "count".into() };
    let index = system.functions.iter().position(|function| function.name == "carried").unwrap();
    let function = Some(FunctionId(index as u32));
    system.carries.push(Carry { part, from: "count".into(), function });
    assert!(!addition_fits(&system));
}
