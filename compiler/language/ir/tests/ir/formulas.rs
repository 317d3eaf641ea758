//! The pass `conditions` on all small formulas, with an atom that may fault.

use evc_ir::simplify::CONDITIONS;
use evc_ir::{Binary, Expr, ExprKind, LocalId, System, Ty, Unary};
use evc_lower::Passes;

use crate::kit::{expr, int, lowered, truth};

/// A specification with a function, whose body each formula replaces.
const FUNCTION: &str = r"let formula (a : Int) q (b : Int) = a > 0 & q & b > 0 ;;
    main Ask (\a. \b. {tell a | formula a (a = b) b})";

/// The value of a formula, with 1 for true and 0 for false; `None` if it faults.
fn value(expr: &Expr, locals: [i64; 3]) -> Option<i64> {
    let holds = |part: &Expr| Some(value(part, locals)? == 1);
    Some(match &expr.kind {
        ExprKind::Bool(truth) => i64::from(*truth),
        ExprKind::Int(number) => *number,
        ExprKind::Local(id) => locals[id.index()],
        ExprKind::Unary(Unary::Not, a) => i64::from(!holds(a)?),
        ExprKind::And(a, b) => i64::from(holds(a)? && holds(b)?),
        ExprKind::Or(a, b) => i64::from(holds(a)? || holds(b)?),
        ExprKind::Binary(op, a, b) => {
            let a = value(a, locals)?;
            let b = value(b, locals)?;
            match op {
                Binary::Divide => a.checked_div(b)?,
                Binary::Greater => i64::from(a > b),
                Binary::AtMost => i64::from(a <= b),
                _ => panic!("no formula has {op:?}"),
            }
        }
        other => panic!("no formula has {other:?}"),
    })
}

fn not(a: &Expr) -> Expr {
    Expr::new(ExprKind::Unary(Unary::Not, a.clone().into()), Ty::Bool, a.span)
}

/// All formulas with `count` occurrences of atoms. If `negates`, any part may be negated.
fn formulas(atoms: &[Expr], count: usize, negates: bool) -> Vec<Expr> {
    let mut all = if count == 1 { atoms.to_vec() } else { Vec::new() };
    for left in 1..count {
        let right = formulas(atoms, count - left, negates);
        for a in formulas(atoms, left, negates) {
            for b in &right {
                let kinds = [ExprKind::And, ExprKind::Or];
                let kinds = kinds.map(|connective| connective(a.clone().into(), b.clone().into()));
                all.extend(kinds.map(|kind| Expr::new(kind, Ty::Bool, a.span)));
            }
        }
    }
    if !negates {
        return all;
    }
    let negations: Vec<_> = all.iter().map(not).collect();
    [all, negations].concat()
}

/// Checks that each formula keeps its values and its faults. Returns how many the pass has changed.
fn check(formulas: &[Expr]) -> usize {
    let mut system = lowered(FUNCTION, &Passes::NONE);
    system.functions.retain(|function| function.name == "formula");
    system.machines[0].actions.clear();
    let text = |system: &System, body: &Expr| {
        let mut system = system.clone();
        system.functions[0].body = body.clone();
        evc_ir::text::print_system(&system)
    };
    let mut changed = 0;
    for formula in formulas {
        system.functions[0].body = formula.clone();
        CONDITIONS.run(&mut system);
        let simple = &system.functions[0].body;
        if simple == formula {
            continue;
        }
        changed += 1;
        for locals in (0..12).map(|n| [n % 2, n / 2 % 2, n / 4]) {
            assert!(
                value(simple, locals) == value(formula, locals),
                "with {locals:?}:\n{}\nbecomes\n{}",
                text(&system, formula),
                text(&system, simple)
            );
        }
    }
    changed
}

/// `a > 0`, `q`, `1 / b > 0`, `true` and `false`. The third is true, is false or faults.
fn atoms() -> [Expr; 5] {
    let local = |index, ty| expr(ExprKind::Local(LocalId(index)), ty);
    let positive =
        |n: Expr| expr(ExprKind::Binary(Binary::Greater, n.into(), int(0).into()), Ty::Bool);
    let quotient = ExprKind::Binary(Binary::Divide, int(1).into(), local(2, Ty::Int).into());
    let faulting = positive(expr(quotient, Ty::Int));
    [positive(local(0, Ty::Int)), local(1, Ty::Bool), faulting, truth(true), truth(false)]
}

#[test]
fn formulas_of_up_to_three_atoms_with_any_negations_keep_their_meaning() {
    let all: Vec<_> = (1..=3).flat_map(|count| formulas(&atoms(), count, true)).collect();
    assert_eq!(all.len(), 32_410);
    assert!(check(&all) > all.len() / 2);
}

#[test]
fn formulas_of_four_atoms_or_their_negations_keep_their_meaning() {
    let [p, q, f, ..] = atoms();
    let all = formulas(&[not(&p), not(&q), not(&f), p, q, f], 4, false);
    assert_eq!(all.len(), 51_840);
    assert!(check(&all) > all.len() / 2);
}

#[test]
fn formulas_of_five_atoms_keep_their_meaning() {
    let [p, q, f, ..] = atoms();
    let all = formulas(&[p, q, f], 5, false);
    assert_eq!(all.len(), 54_432);
    assert!(check(&all) > all.len() / 4);
}
