//! Finds code that clippy would warn about.
//!
//! Conditions remain as they are in the specification, so that the code can be compared with the
//! specification. If clippy would suggest simplifying a condition, the generated code allows the
//! lint once, with the reason.

use std::collections::BTreeSet;
use std::mem::discriminant;

use evc_ir::{
    Action, Binary, Expr, ExprKind, Fold, Machine, Pat, Primitive, Shape, Stmt, StmtKind, Ty,
    Unary, visit,
};
use proc_macro2::TokenStream;
use quote::{format_ident, quote};

use super::{Context, options, types};

/// The attribute that allows the necessary lints for some actions, if there are any. If `complex`,
/// this includes the lint for complex types.
pub fn in_actions<'a>(
    actions: impl Iterator<Item = &'a Action> + Clone,
    complex: bool,
) -> Option<TokenStream> {
    // A guard is negated.
    let odd = actions.clone().any(|action| action.guard.is_some() || is_odd_block(&action.body));
    let mut lints = BTreeSet::from_iter(complex.then_some("type_complexity"));
    lints.extend(actions.flat_map(|action| of_block(&action.body)));
    allowed(odd, &lints)
}

/// The attribute for a procedure.
pub fn in_block(block: &[Stmt]) -> Option<TokenStream> {
    allowed(is_odd_block(block), &of_block(block))
}

fn of_block(block: &[Stmt]) -> BTreeSet<&'static str> {
    let mut lints = BTreeSet::new();
    visit::each_expr(block, &mut |part| lints.extend(of_loop(part)));
    visit::each_stmt(block, &mut |stmt| lints.extend(of_stmt(stmt)));
    lints
}

/// The attribute for a function.
pub fn in_expr(expr: &Expr) -> Option<TokenStream> {
    let odd = expr.ty == Ty::Unit || has_odd_part(expr);
    let mut lints = BTreeSet::new();
    visit::each(expr, &mut |part| lints.extend(of_loop(part)));
    allowed(odd, &lints)
}

/// The attribute for the placement and the initial values of a machine.
pub fn in_start(context: &Context<'_>, machine: &Machine) -> Option<TokenStream> {
    let placement = &machine.placement;
    // The placement is negated, unless it always holds and is omitted.
    let odd_negated =
        matches!(placement.kind, ExprKind::And(..) | ExprKind::Or(..) | ExprKind::Bool(false))
            || matches!(placement.kind, ExprKind::Binary(op, ..) if op != Binary::Contains);
    let odd = odd_negated
        || has_odd_part(placement)
        || machine.vars.iter().filter_map(|var| var.init.as_ref()).any(has_odd_part);
    let starts = machine.vars.iter().filter_map(|var| var.init.as_ref()).chain([placement]);
    let mut lints = BTreeSet::new();
    let mut see = |part: &Expr| {
        let is_complex = matches!(part.kind, ExprKind::Fault(_)) && context.is_complex(&part.ty);
        lints.extend(of_loop(part));
        lints.extend(is_complex.then_some("type_complexity"));
    };
    starts.for_each(|start| visit::each(start, &mut see));
    allowed(odd, &lints)
}

/// The lints that a statement may trigger.
fn of_stmt(stmt: &Stmt) -> &'static [&'static str] {
    match &stmt.kind {
        StmtKind::Case(_, arms) => {
            let asks = |block: &Vec<Stmt>| {
                matches!(&block[..], [Stmt { kind: StmtKind::If(..) | StmtKind::Case(..), .. }])
            };
            let nested = arms.iter().any(|(_, block)| asks(block));
            if nested { &["collapsible_if", "collapsible_match"] } else { &[] }
        }
        StmtKind::If(_, yes, no) if no.is_empty() => match &yes[..] {
            [Stmt { kind: StmtKind::If(_, _, no), .. }] if no.is_empty() => &["collapsible_if"],
            [Stmt { kind: StmtKind::Case(..) | StmtKind::Spawn { .. }, .. }] => &["collapsible_if"],
            _ => &[],
        },
        StmtKind::For(..) => &["unnecessary_to_owned"],
        _ => &[],
    }
}

impl Context<'_> {
    /// Whether clippy considers a type complex.
    pub(super) fn is_complex(&self, ty: &Ty) -> bool {
        types::is_complex(ty, &|ty| self.alias(ty).is_some())
    }

    /// Whether clippy considers the type of any subexpression complex.
    pub(super) fn has_complex_part(&self, expr: &Expr) -> bool {
        let mut complex = false;
        visit::each(expr, &mut |part| complex |= self.is_complex(&part.ty));
        complex
    }
}

/// The compiler's own lint for variables that are assigned their own value.
const USELESS: &str = "dead_code";

/// Whether a fold never changes its state.
fn keeps_state(fold: &Fold) -> bool {
    let mut step = &fold.step;
    while let ExprKind::Let(Pat::Local(id), value, body) = &step.kind
        && body.kind == ExprKind::Local(*id)
    {
        step = value;
    }
    matches!(step.kind, ExprKind::Local(id) | ExprKind::Lazy(id) if fold.state == Pat::Local(id))
}

/// The lints that the generated loop or function of an expression may trigger.
fn of_loop(expr: &Expr) -> &'static [&'static str] {
    match &expr.kind {
        ExprKind::Each(..) => &[
            "collapsible_if",
            "collapsible_match",
            "iter_cloned_collect",
            "iter_overeager_cloned",
            "let_and_return",
            "manual_flatten",
            "map_identity",
            "needless_ifs",
            "redundant_iter_cloned",
            "unnecessary_to_owned",
            "vec_init_then_push",
        ],
        ExprKind::Fold(fold) if keeps_state(fold) => {
            &[USELESS, "self_assignment", "unnecessary_fold", "unnecessary_to_owned"]
        }
        ExprKind::Fold(_) => {
            &["manual_contains", "self_assignment", "unnecessary_fold", "unnecessary_to_owned"]
        }
        ExprKind::Case(value, _) if options::content(&value.ty).is_some() => {
            &["manual_filter", "manual_map", "manual_unwrap_or", "manual_unwrap_or_default"]
        }
        ExprKind::Primitive(Primitive::FromUpto, _) => &["reversed_empty_ranges"],
        ExprKind::Lambda(..) => &["let_and_return", "redundant_closure"],
        _ => &[],
    }
}

/// The attribute that allows lints, if there are any: the lints about conditions if `odd` holds,
/// and `lints`, which are about loops. If `lints` has more than two, they are not listed
/// individually.
fn allowed(odd: bool, lints: &BTreeSet<&str>) -> Option<TokenStream> {
    let reason = "as the specification puts it";
    let useless = lints.contains(USELESS).then(|| quote!(dead_code,));
    let lints = lints.iter().filter(|lint| **lint != USELESS);
    let lints: Vec<_> = lints.map(|lint| format_ident!("{lint}")).collect();
    let allowed = match (odd, lints.len()) {
        (true, _) => quote!(clippy::all, #useless unused_comparisons,),
        (false, 0) => return None,
        (false, 1..=2) => quote!(#(clippy::#lints,)* #useless),
        (false, _) => quote!(clippy::all, #useless),
    };
    Some(quote!(#[allow(#allowed reason = #reason)]))
}

fn is_odd_block(block: &[Stmt]) -> bool {
    let mut odd = false;
    visit::each_stmt(block, &mut |stmt| {
        odd |= visit::exprs(stmt).into_iter().any(has_odd_part);
        if let StmtKind::If(condition, yes, no) = &stmt.kind {
            odd |= same_block(yes, no) || asks_again(condition, no);
            odd |= is_literal(condition) || has_block(condition);
        }
        if let StmtKind::Case(_, arms) = &stmt.kind {
            odd |= arms.windows(2).any(|pair| matches!(pair, [a, b] if same_block(&a.1, &b.1)));
        }
    });
    odd
}

/// Whether an `else if` has the same condition again.
fn asks_again(condition: &Expr, no: &[Stmt]) -> bool {
    let [Stmt { kind: StmtKind::If(other, _, no), .. }] = no else { return false };
    condition.is_same(other) || asks_again(condition, no)
}

fn same_block(a: &[Stmt], b: &[Stmt]) -> bool {
    // For clippy, blocks that differ only in names are equal.
    let names = a.iter().any(|stmt| matches!(stmt.kind, StmtKind::Let(..)));
    let alike = |a: &Stmt, b: &Stmt| names && discriminant(&a.kind) == discriminant(&b.kind);
    a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same_stmt(a, b) || alike(a, b))
}

fn same_stmt(a: &Stmt, b: &Stmt) -> bool {
    let these = visit::exprs(a);
    let those = visit::exprs(b);
    let same = these.len() == those.len() && these.iter().zip(those).all(|(a, b)| a.is_same(b));
    same && match (&a.kind, &b.kind) {
        (StmtKind::If(_, a, b), StmtKind::If(_, c, d)) => same_block(a, c) && same_block(b, d),
        // Clippy ignores names.
        (StmtKind::Case(_, these), StmtKind::Case(_, those)) => {
            let mut pairs = these.iter().zip(those);
            pairs.all(|((_, a), (_, b))| a.len() == b.len())
        }
        (StmtKind::For(p, _, a), StmtKind::For(q, _, b)) => p == q && same_block(a, b),
        (StmtKind::Set(a, _), StmtKind::Set(b, _)) => a == b,
        (StmtKind::Let(..), StmtKind::Let(..)) => true,
        (StmtKind::Send { message: a, .. }, StmtKind::Send { message: b, .. }) => a == b,
        (StmtKind::Step { group: a, .. }, StmtKind::Step { group: b, .. }) => a == b,
        (StmtKind::Spawn { machine: a, .. }, StmtKind::Spawn { machine: b, .. }) => a == b,
        (StmtKind::Stop, StmtKind::Stop)
        | (StmtKind::Yield(_), StmtKind::Yield(_))
        | (StmtKind::Perform(_), StmtKind::Perform(_)) => true,
        _ => false,
    }
}

fn has_odd_part(expr: &Expr) -> bool {
    let mut odd = false;
    visit::each(expr, &mut |part| odd |= is_odd(part));
    odd
}

/// Whether a condition contains an expression that becomes a block.
fn has_block(condition: &Expr) -> bool {
    visit::any(condition, &|kind| {
        matches!(kind, ExprKind::Let(..) | ExprKind::If(..) | ExprKind::Case(..))
    })
}

/// Whether an expression contains a computation, which may fault.
fn computes(expr: &Expr) -> bool {
    visit::any(expr, &|kind| {
        matches!(kind, ExprKind::Unary(..) | ExprKind::Binary(..) | ExprKind::Call(..))
            || matches!(kind, ExprKind::Invoke(..) | ExprKind::Fault(_))
    })
}

fn is_literal(expr: &Expr) -> bool {
    matches!(expr.kind, ExprKind::Bool(_))
}

fn is_odd(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Unary(Unary::Not, a) => {
            matches!(a.kind, ExprKind::And(..) | ExprKind::Or(..) | ExprKind::Bool(_))
        }
        ExprKind::Binary(_, a, b) => {
            let written = |e: &Expr| {
                matches!(e.kind, ExprKind::List(_) | ExprKind::Bag(_) | ExprKind::Str(_))
            };
            let literal = is_literal(a) || is_literal(b) || (written(a) && written(b));
            let limit = |e: &Expr| matches!(e.kind, ExprKind::Int(i64::MIN | i64::MAX));
            let owned = written(a) && computes(a);
            expr.ty == Ty::Bool && (a.is_same(b) || literal || owned || limit(a) || limit(b))
        }
        ExprKind::Primitive(Primitive::Identical, _) => true,
        ExprKind::If(condition, ..) if has_block(condition) => true,
        ExprKind::If(condition, yes, no) => {
            expr.ty == Ty::Unit
                || yes.is_same(no)
                || is_literal(condition)
                || is_literal(yes)
                || is_literal(no)
        }
        ExprKind::Let(..) => expr.ty == Ty::Unit,
        ExprKind::Case(_, arms) => {
            let alike = |pair: &[(Shape, Expr)]| match pair {
                [(_, a), (_, b)] => a.is_same(b) || (is_literal(a) && is_literal(b)),
                _ => false,
            };
            expr.ty == Ty::Unit || arms.windows(2).any(alike)
        }
        ExprKind::And(..) | ExprKind::Or(..) => {
            let mut atoms = Vec::new();
            flatten(expr, &mut atoms);
            let related = atoms.iter().enumerate().any(|(index, atom)| {
                atoms.iter().skip(index + 1).any(|other| are_related(atom, other))
            });
            related || atoms.into_iter().any(is_literal)
        }
        _ => false,
    }
}

/// Collects the conditions that `and`, `or` and `not` connect.
fn flatten<'e>(expr: &'e Expr, atoms: &mut Vec<&'e Expr>) {
    match &expr.kind {
        ExprKind::And(a, b) | ExprKind::Or(a, b) => {
            flatten(a, atoms);
            flatten(b, atoms);
        }
        ExprKind::Unary(Unary::Not, a) => flatten(a, atoms),
        _ => atoms.push(expr),
    }
}

/// Whether clippy may relate two conditions: they are equal, compare the same values, or bound the
/// same number.
fn are_related(a: &Expr, b: &Expr) -> bool {
    if a.is_same(b) {
        return true;
    }
    let (ExprKind::Binary(op, a, b), ExprKind::Binary(other, c, d)) = (&a.kind, &b.kind) else {
        return false;
    };
    let pairs = (a.is_same(c) && b.is_same(d)) || (a.is_same(d) && b.is_same(c));
    let bounds = |op: &Binary| {
        matches!(op, Binary::Less | Binary::Greater | Binary::AtMost | Binary::AtLeast)
    };
    let shared = [a, b].into_iter().any(|x| x.is_same(c) || x.is_same(d));
    pairs || (bounds(op) && bounds(other) && shared)
}
