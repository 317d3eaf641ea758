//! Compiles assignments to state variables, which [defer](crate::execution::edit) changes of maps.

use evc_ir::{Expr, ExprKind, Primitive, Stmt, StmtKind, VarId, visit};
use evc_runtime::record::Fields;
use evc_runtime::{FaultKind, Value};

use super::expr::product;
use super::library::{keys_seen, seen};
use super::operand::Operand;
use super::{Code, Compiler};
use crate::execution::edit::{Edit, Target};
use crate::execution::open::unusable;

impl Compiler<'_> {
    /// Compiles a statement. If it reads the new values of variables, its code first applies their
    /// deferred changes.
    pub(super) fn after_edits(&self, stmt: &Stmt) -> Code<()> {
        let mut read = Vec::new();
        let mut exprs = visit::exprs(stmt);
        // A loop around one statement may be compiled as a whole, as a broadcast.
        if let StmtKind::For(_, _, block) = &stmt.kind
            && let [only] = &block[..]
        {
            exprs.extend(visit::exprs(only));
        }
        for expr in exprs {
            visit::each(expr, &mut |part| {
                if let ExprKind::After(var) = part.kind {
                    read.push(var);
                }
            });
        }
        let code = self.stmt(stmt);
        if read.is_empty() {
            return code;
        }
        Box::new(move |frame| {
            frame.scratch.apply_edits(|var| read.contains(&var));
            code(frame)
        })
    }

    /// An assignment. It discards the value and the deferred changes of an earlier assignment to
    /// the variable.
    pub(super) fn assignment(&self, var: VarId, value: &Expr) -> Code<()> {
        let value = self.deferring(value, Target { var, component: None });
        Box::new(move |frame| {
            frame.scratch.edits.retain(|edit| edit.target.var != var);
            let value = value.value(frame)?;
            frame.set(var, value);
            Ok(())
        })
    }

    /// An expression whose value goes to a place in the state, and nowhere else.
    fn deferring(&self, expr: &Expr, target: Target) -> Operand {
        Operand::Computed(match &expr.kind {
            ExprKind::Tuple(parts) if target.component.is_none() => {
                let part = |(index, part)| {
                    self.deferring(part, Target { component: Some(index), ..target })
                };
                let parts = parts.iter().enumerate().map(part).collect();
                product(expr.ty.fields().map(Fields::new), parts)
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.test(condition);
                let arm = |arm| {
                    let value = self.deferring(arm, target);
                    match self.branches {
                        Some(_) => Operand::Computed(
                            self.branch(Box::new(move |frame| value.value(frame))),
                        ),
                        None => value,
                    }
                };
                let yes = arm(yes);
                let no = arm(no);
                Box::new(move |frame| if condition(frame)? { &yes } else { &no }.value(frame))
            }
            ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, args) => {
                self.edit(expr, args, target)
            }
            _ => return self.operand(expr),
        })
    }

    /// An application of `map-put` or `map-remove`, whose value is the map without the change.
    fn edit(&self, expr: &Expr, args: &[Expr], target: Target) -> Code<Value> {
        let [key, value @ .., map] = args else { panic!("verified IR changes a key of a map") };
        let key = self.operand(key);
        let value = value.first().map(|value| self.operand(value));
        let map = self.deferring(map, target);
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        Box::new(move |frame| {
            let key = key.value(frame)?;
            let value = value.as_ref().map(|value| value.value(frame)).transpose()?;
            let map = map.value(frame)?;
            let Value::Map(entries) = &map else { return Err(unusable(&map, &ill_typed)) };
            seen(frame, &key, &ill_typed)?;
            keys_seen(frame, entries, &ill_typed)?;
            frame.scratch.edits.push(Edit { target, key, value });
            Ok(map)
        })
    }
}
