//! Binds only those fields of a record in which the branches of its expression differ.
//!
//! `let s = if c then {s with term := t} else s` affects only one field. The other fields keep
//! their values: they are not copied, and code that reads them does not depend on `c`.

use std::collections::BTreeSet;

use evc_ir::{Expr, ExprKind, LocalId, Pat, Stmt, StmtKind, Ty, locals, visit};
use smol_str::SmolStr;

use crate::program::builder::tuple;
use crate::program::value::Value;
use crate::{Block, Lowering};

/// The comparison of the results of an expression's branches.
struct Comparison {
    /// The locals that the expression binds.
    bound: BTreeSet<LocalId>,
    /// The locals for the parts that differ.
    ids: Vec<LocalId>,
    /// For each branch, its values of these parts.
    rows: Vec<Vec<Expr>>,
    /// Whether some part is the same in all branches.
    has_common: bool,
}

impl<'a> Lowering<'a> {
    /// Binds the differences between the branches of an expression that gives a record, or a tuple
    /// with records. Returns the expression if the branches have no part in common.
    pub(crate) fn bind_differences(
        &mut self,
        name: &str,
        mut expr: Expr,
        out: &mut Block,
    ) -> Result<Value<'a>, Box<Expr>> {
        let has_branches =
            matches!(expr.kind, ExprKind::If(..) | ExprKind::Case(..) | ExprKind::Let(..));
        if self.constants || !has_branches || !has_record(&expr.ty) {
            return Err(expr.into());
        }
        let mut results = Vec::new();
        each_result(&mut expr, &mut |result| results.push(result.clone()));
        let mut comparison = Comparison {
            bound: BTreeSet::new(),
            ids: Vec::new(),
            rows: vec![Vec::new(); results.len()],
            has_common: false,
        };
        locals::bound_in_expr(&expr, &mut |id| comparison.bound.extend([id]));
        let value = self.compare(name, results, &mut comparison);
        if !comparison.has_common {
            return Err(expr.into());
        }
        let span = expr.span;
        let mut rows = comparison.rows.into_iter();
        each_result(&mut expr, &mut |result| {
            let row = rows.next().expect("each branch has a row");
            *result = match <[Expr; 1]>::try_from(row) {
                Ok([only]) => only,
                Err(row) if row.is_empty() => Expr::new(ExprKind::Unit, Ty::Unit, span),
                Err(row) => {
                    let ty = Ty::Tuple(row.iter().map(|part| part.ty.clone()).collect());
                    Expr::new(ExprKind::Tuple(row), ty, span)
                }
            };
        });
        retype(&mut expr);
        let pat = match comparison.ids[..] {
            [] if !expr.may_fault() => return Ok(value),
            [] => Pat::Wild,
            [only] => Pat::Local(only),
            _ => tuple(&comparison.ids),
        };
        out.push(Stmt { kind: StmtKind::Let(pat, expr), span });
        Ok(value)
    }

    /// The value of a part, given what it is in each branch.
    fn compare(&mut self, name: &str, parts: Vec<Expr>, comparison: &mut Comparison) -> Value<'a> {
        let first = parts.first().expect("an expression has a result").clone();
        let is_inner =
            |kind: &ExprKind| matches!(kind, ExprKind::Local(id) if comparison.bound.contains(id));
        if first.is_path()
            && !visit::any(&first, &is_inner)
            && parts.iter().all(|part| part.is_same(&first))
        {
            comparison.has_common = true;
            return Value::Dynamic(first);
        }
        let is_open = |part: &Expr| {
            matches!(part.kind, ExprKind::Tuple(_)) || part.is_path() && part.ty.fields().is_some()
        };
        let is_written = |part: &Expr| matches!(part.kind, ExprKind::Tuple(_));
        if has_record(&first.ty) && parts.iter().all(is_open) && parts.iter().any(is_written) {
            return self.compare_components(name, parts, comparison);
        }
        let id = self.action.local(name, first.ty.clone());
        comparison.ids.push(id);
        comparison.rows.iter_mut().zip(parts).for_each(|(row, part)| row.push(part));
        Value::Dynamic(Expr::new(ExprKind::Local(id), first.ty, first.span))
    }

    /// Compares records or tuples whose components are at hand.
    fn compare_components(
        &mut self,
        name: &str,
        parts: Vec<Expr>,
        comparison: &mut Comparison,
    ) -> Value<'a> {
        let ty = parts.first().expect("a choice has a branch").ty.clone();
        let count = ty.components().expect("a branch writes the components out").len();
        let mut columns = vec![Vec::new(); count];
        for part in parts {
            let components = match part.kind {
                ExprKind::Tuple(components) => components,
                _ => self.fields_of_path(part).into_iter().map(dynamic).collect(),
            };
            columns
                .iter_mut()
                .zip(components)
                .for_each(|(column, component)| column.push(component));
        }
        let values = columns.into_iter().enumerate().map(|(at, column)| {
            let field = ty.fields().and_then(|fields| fields.get(at));
            self.compare(field.map_or(name, SmolStr::as_str), column, comparison)
        });
        let values = values.collect();
        if ty.fields().is_some() { Value::Record(ty, values) } else { Value::Tuple(values) }
    }
}

fn dynamic(value: Value<'_>) -> Expr {
    let Value::Dynamic(expr) = value else { panic!("the fields of a path are expressions") };
    expr
}

/// Whether a type is a record, or a tuple with one.
fn has_record(ty: &Ty) -> bool {
    match ty {
        Ty::Tuple(components) => components.iter().any(has_record),
        _ => ty.fields().is_some(),
    }
}

/// Calls `visit` with the result of each branch, in order.
fn each_result(expr: &mut Expr, visit: &mut dyn FnMut(&mut Expr)) {
    match &mut expr.kind {
        ExprKind::Let(_, _, body) => each_result(body, visit),
        ExprKind::If(_, yes, no) => {
            each_result(yes, visit);
            each_result(no, visit);
        }
        ExprKind::Case(_, arms) => arms.iter_mut().for_each(|(_, arm)| each_result(arm, visit)),
        _ => visit(expr),
    }
}

/// Sets the type of each `let`, `if` and `case` around the results to the type of the results.
fn retype(expr: &mut Expr) {
    let inner: Vec<&mut Expr> = match &mut expr.kind {
        ExprKind::Let(_, _, body) => vec![body],
        ExprKind::If(_, yes, no) => vec![yes, no],
        ExprKind::Case(_, arms) => arms.iter_mut().map(|(_, arm)| arm).collect(),
        _ => return,
    };
    for part in inner {
        retype(part);
        expr.ty = part.ty.clone();
    }
}
