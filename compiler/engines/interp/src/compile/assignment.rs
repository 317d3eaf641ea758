//! Compiles assignments to state variables, which [defer](crate::execution::edit) changes of maps.

use evc_ir::{Expr, ExprKind, Primitive, Stmt, StmtKind, VarId, visit};
use evc_runtime::record::Fields;
use evc_runtime::{FaultKind, Value};

use super::expr::product_code;
use super::library::{require_closed, require_closed_keys};
use super::operand::Operand;
use super::{Code, Compiler};
use crate::execution::edit::{Edit, Target};
use crate::execution::open::unusable_value_error;

impl Compiler<'_> {
    /// Compiles `stmt`. If it reads the new values of variables, its code first applies their
    /// deferred changes.
    pub(super) fn compile_stmt_after_edits(&self, stmt: &Stmt) -> Code<()> {
        let mut read = Vec::new();
        let mut exprs = visit::exprs(stmt);
        // A loop around one statement may be compiled as a whole, as a broadcast.
        if let StmtKind::For(_, _, block) = &stmt.kind
            && let [only] = &block[..]
        {
            exprs.extend(visit::exprs(only));
        }
        for expr in exprs {
            visit::each_subexpr(expr, &mut |part| {
                if let ExprKind::After(var) = part.kind {
                    read.push(var);
                }
            });
        }
        let code = self.compile_stmt(stmt);
        if read.is_empty() {
            return code;
        }
        Box::new(move |frame| {
            frame.scratch.apply_edits(|var| read.contains(&var));
            code(frame)
        })
    }

    /// Compiles an assignment of `value` to `var`. It discards the value and the deferred changes
    /// of an earlier assignment to the variable.
    pub(super) fn compile_assignment(&self, var: VarId, value: &Expr) -> Code<()> {
        let value = self.compile_with_deferred_edits(value, Target { var, component: None });
        Box::new(move |frame| {
            frame.scratch.edits.retain(|edit| edit.target.var != var);
            let value = value.evaluate(frame)?;
            frame.set_var(var, value);
            Ok(())
        })
    }

    /// Compiles `expr`, whose value is only stored in `target`, so that its changes to maps are
    /// deferred.
    fn compile_with_deferred_edits(&self, expr: &Expr, target: Target) -> Operand {
        Operand::Computed(match &expr.kind {
            ExprKind::Tuple(parts) if target.component.is_none() => {
                let part = |(index, part)| {
                    self.compile_with_deferred_edits(
                        part,
                        Target { component: Some(index), ..target },
                    )
                };
                let parts = parts.iter().enumerate().map(part).collect();
                product_code(expr.ty.field_names().map(Fields::new), parts)
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.compile_bool(condition);
                let arm = |arm| {
                    let value = self.compile_with_deferred_edits(arm, target);
                    match self.branches {
                        Some(_) => Operand::Computed(
                            self.instrument_branch(Box::new(move |frame| value.evaluate(frame))),
                        ),
                        None => value,
                    }
                };
                let yes = arm(yes);
                let no = arm(no);
                Box::new(move |frame| if condition(frame)? { &yes } else { &no }.evaluate(frame))
            }
            ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, args) => {
                self.compile_deferred_edit(expr, args, target)
            }
            _ => return self.compile_operand(expr),
        })
    }

    /// Compiles `map-put` or `map-remove` to code that records the change for `target` and returns
    /// the unchanged map.
    fn compile_deferred_edit(&self, expr: &Expr, args: &[Expr], target: Target) -> Code<Value> {
        let [key, value @ .., map] = args else { panic!("verified IR changes a key of a map") };
        let key = self.compile_operand(key);
        let value = value.first().map(|value| self.compile_operand(value));
        let map = self.compile_with_deferred_edits(map, target);
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        Box::new(move |frame| {
            let key = key.evaluate(frame)?;
            let value = value.as_ref().map(|value| value.evaluate(frame)).transpose()?;
            let map = map.evaluate(frame)?;
            let Value::Map(entries) = &map else {
                return Err(unusable_value_error(&map, &ill_typed));
            };
            require_closed(frame, &key, &ill_typed)?;
            require_closed_keys(frame, entries, &ill_typed)?;
            frame.scratch.edits.push(Edit { target, key, value });
            Ok(map)
        })
    }
}
