//! Binds only those fields of a record in which the branches of its expression differ.
//!
//! `let s = if c then {s with term := t} else s` affects only one field. The other fields keep
//! their values: they are not copied, and code that reads them does not depend on `c`.

use std::collections::BTreeSet;

use evc_ir::{Expr, ExprKind, LocalId, Pat, Stmt, StmtKind, Ty, locals, visit};
use smol_str::SmolStr;

use crate::program::builder::tuple_pattern;
use crate::program::value::Value;
use crate::{Block, Lowering};

/// The comparison of the results of an expression's branches.
struct Comparison {
    /// The locals that the expression binds.
    bound: BTreeSet<LocalId>,
    /// The locals for the parts that differ.
    ids: Vec<LocalId>,
    /// For each branch, its values for the parts that differ.
    rows: Vec<Vec<Expr>>,
    /// Whether some part is the same in all branches.
    has_common: bool,
}

impl<'a> Lowering<'a> {
    /// Binds only the parts that differ between the branches of `expr`, which returns a record or a
    /// tuple with records. Returns `expr` in `Err` if the branches have no part in common.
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
        for_each_branch_result(&mut expr, &mut |result| results.push(result.clone()));
        let mut comparison = Comparison {
            bound: BTreeSet::new(),
            ids: Vec::new(),
            rows: vec![Vec::new(); results.len()],
            has_common: false,
        };
        locals::bound_in_expr(&expr, &mut |id| comparison.bound.extend([id]));
        let value = self.merge_branch_values(name, results, &mut comparison);
        if !comparison.has_common {
            return Err(expr.into());
        }
        let span = expr.span;
        let mut rows = comparison.rows.into_iter();
        for_each_branch_result(&mut expr, &mut |result| {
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
        propagate_result_type(&mut expr);
        let pat = match comparison.ids[..] {
            [] if !expr.may_fault() => return Ok(value),
            [] => Pat::Wild,
            [only] => Pat::Local(only),
            _ => tuple_pattern(&comparison.ids),
        };
        out.push(Stmt { kind: StmtKind::Let(pat, expr), span });
        Ok(value)
    }

    /// Merges `parts`, the values of one part in each branch. Returns their common value, or a
    /// value that reads new locals where they differ.
    fn merge_branch_values(
        &mut self,
        name: &str,
        parts: Vec<Expr>,
        comparison: &mut Comparison,
    ) -> Value<'a> {
        let first = parts.first().expect("an expression has a result").clone();
        let is_inner =
            |kind: &ExprKind| matches!(kind, ExprKind::Local(id) if comparison.bound.contains(id));
        if first.is_path()
            && !visit::any_subexpr(&first, &is_inner)
            && parts.iter().all(|part| part.is_same(&first))
        {
            comparison.has_common = true;
            return Value::Dynamic(first);
        }
        let is_open = |part: &Expr| {
            matches!(part.kind, ExprKind::Tuple(_))
                || part.is_path() && part.ty.field_names().is_some()
        };
        let is_written = |part: &Expr| matches!(part.kind, ExprKind::Tuple(_));
        if has_record(&first.ty) && parts.iter().all(is_open) && parts.iter().any(is_written) {
            return self.merge_branch_components(name, parts, comparison);
        }
        let id = self.action.add_local(name, first.ty.clone());
        comparison.ids.push(id);
        for (row, part) in comparison.rows.iter_mut().zip(parts) {
            row.push(part);
        }
        Value::Dynamic(Expr::new(ExprKind::Local(id), first.ty, first.span))
    }

    /// Merges the branch values `parts`, which are records or tuples with known components,
    /// component by component.
    fn merge_branch_components(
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
                _ => self.fields_of_path(part).into_iter().map(expect_dynamic).collect(),
            };
            for (column, component) in columns.iter_mut().zip(components) {
                column.push(component);
            }
        }
        let values = columns.into_iter().enumerate().map(|(at, column)| {
            let field = ty.field_names().and_then(|fields| fields.get(at));
            self.merge_branch_values(field.map_or(name, SmolStr::as_str), column, comparison)
        });
        let values = values.collect();
        if ty.field_names().is_some() { Value::Record(ty, values) } else { Value::Tuple(values) }
    }
}

fn expect_dynamic(value: Value<'_>) -> Expr {
    let Value::Dynamic(expr) = value else { panic!("the fields of a path are expressions") };
    expr
}

/// Returns whether `ty` is a record, or a tuple that contains a record.
fn has_record(ty: &Ty) -> bool {
    match ty {
        Ty::Tuple(components) => components.iter().any(has_record),
        _ => ty.field_names().is_some(),
    }
}

/// Calls `visit` with the result of each branch, in order.
fn for_each_branch_result(expr: &mut Expr, visit: &mut dyn FnMut(&mut Expr)) {
    match &mut expr.kind {
        ExprKind::Let(_, _, body) => for_each_branch_result(body, visit),
        ExprKind::If(_, yes, no) => {
            for_each_branch_result(yes, visit);
            for_each_branch_result(no, visit);
        }
        ExprKind::Case(_, arms) => {
            for (_, arm) in arms.iter_mut() {
                for_each_branch_result(arm, visit);
            }
        }
        _ => visit(expr),
    }
}

/// Sets the type of each `let`, `if` and `case` around the results to the type of the results.
fn propagate_result_type(expr: &mut Expr) {
    let inner: Vec<&mut Expr> = match &mut expr.kind {
        ExprKind::Let(_, _, body) => vec![body],
        ExprKind::If(_, yes, no) => vec![yes, no],
        ExprKind::Case(_, arms) => arms.iter_mut().map(|(_, arm)| arm).collect(),
        _ => return,
    };
    for part in inner {
        propagate_result_type(part);
        expr.ty = part.ty.clone();
    }
}
