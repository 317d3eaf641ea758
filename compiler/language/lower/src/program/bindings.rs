//! Evaluates an expression exactly once, where the language evaluates it.
//!
//! Partial evaluation moves expressions to where their values are used. An expression that cannot
//! fail at run time may be moved, duplicated and dropped. An expression that may fail is evaluated
//! exactly when its binding is, so that it fails either in all engines or in none.

use evc_hir as hir;
use evc_ir::{Expr, ExprKind, Pat, Stmt, StmtKind, Ty};

use crate::program::value::{Env, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Returns whether a new local takes a source name only if that name denotes exactly its value.
    /// This is never so for constants, whose names are stored and cannot change.
    fn uses_exact_names(&self) -> bool {
        self.passes.simplify.readable && !self.constants
    }

    /// Returns the name for a local that holds the variable `id`. With exact names, the variables
    /// of inlined library functions are anonymous, because their names mean nothing in the
    /// specification.
    pub(crate) fn variable_name(&self, id: hir::LocalId) -> &'a str {
        let variable = &self.hir[id];
        let is_inlined = self.place.is_library(variable.span)
            && !self.place.is_library(self.runtime_error_span(variable.span));
        if is_inlined && self.uses_exact_names() { ANONYMOUS } else { &variable.name }
    }

    /// Returns the name for a local that holds an operand of the value named `whole`.
    pub(crate) fn operand_name<'n>(&self, whole: &'n str) -> &'n str {
        if self.uses_exact_names() { ANONYMOUS } else { whole }
    }

    /// Binds each component of a tuple to a local. With exact names, the components of `ballot` are
    /// named `ballot_0` and `ballot_1`.
    fn bind_components(&mut self, name: &str, parts: Vec<Value<'a>>, out: &mut Block) -> Value<'a> {
        let is_numbered = self.uses_exact_names() && name != ANONYMOUS;
        let parts = parts.into_iter().enumerate().map(|(at, part)| {
            let name = if is_numbered { &format!("{name}_{at}") } else { name };
            self.bind_once(name, part, out)
        });
        Value::Tuple(parts.collect())
    }

    /// Binds the computed parts of `value` to locals named `name`, so that the result can be used
    /// repeatedly without being recomputed.
    pub(crate) fn bind_once(&mut self, name: &str, value: Value<'a>, out: &mut Block) -> Value<'a> {
        let each = |this: &mut Self, values: Vec<Value<'a>>, out: &mut Block| -> Vec<Value<'a>> {
            let name = this.operand_name(name);
            values.into_iter().map(|value| this.bind_once(name, value, out)).collect()
        };
        match value {
            Value::Dynamic(expr) => self.bind_expr_once(name, expr, out),
            Value::Tuple(parts) => self.bind_components(name, parts, out),
            Value::Record(ref ty, ref parts)
                if self.is_kept_whole(ty) && parts.iter().all(is_data_value) =>
            {
                let record = self.data_value_to_expr(value, self.main_span);
                self.bind_expr_once(name, record, out)
            }
            Value::Record(ty, parts) => self.bind_fields(ty, parts, out),
            Value::List(parts) => Value::List(each(self, parts, out)),
            Value::Operator(operator, args) => Value::Operator(operator, each(self, args, out)),
            value @ (Value::Closure(_) | Value::Class(_)) => value,
        }
    }

    /// Calls [`Self::bind_once`] only if `value` may fail at run time. The result can be dropped,
    /// or moved to where it is evaluated later or never.
    pub(crate) fn bind_if_faulting(&mut self, value: Value<'a>, out: &mut Block) -> Value<'a> {
        if value.may_fault() { self.bind_once(ANONYMOUS, value, out) } else { value }
    }

    /// Binds the fields of a record to locals that are named after the fields.
    fn bind_fields(&mut self, ty: Ty, parts: Vec<Value<'a>>, out: &mut Block) -> Value<'a> {
        let fields = ty.field_names().expect("it is the type of a record");
        let parts = fields.iter().zip(parts).map(|(field, part)| self.bind_once(field, part, out));
        let parts = parts.collect();
        Value::Record(ty, parts)
    }

    /// Like `bind_once`, for the run-time expression `expr`. Constructors stay visible: `inl (f x)`
    /// becomes `inl v` after `let v = f x`.
    fn bind_expr_once(&mut self, name: &str, expr: Expr, out: &mut Block) -> Value<'a> {
        if !expr.is_path() && self.is_kept_whole(&expr.ty) {
            return Value::Dynamic(self.bind_to_local(name, expr, out));
        }
        let expr = match self.bind_differences(name, expr, out) {
            Ok(value) => return value,
            Err(expr) => *expr,
        };
        let Expr { kind, ty, span, origin } = expr;
        let mut inside = |this: &mut Self, part: Box<Expr>| match this.bind_expr_once(
            this.operand_name(name),
            *part,
            out,
        ) {
            Value::Dynamic(part) => Box::new(part),
            value => Box::new(this.data_value_to_expr(value, span)),
        };
        let kind = match kind {
            ExprKind::Local(id) => {
                self.action.rename_if_anonymous(id, name);
                ExprKind::Local(id)
            }
            ExprKind::Tuple(parts) if ty.field_names().is_some() => {
                return self.bind_fields(ty, parts.into_iter().map(Value::Dynamic).collect(), out);
            }
            ExprKind::Tuple(parts) => {
                let parts = parts.into_iter().map(Value::Dynamic).collect();
                return self.bind_components(name, parts, out);
            }
            // Keep the constructor, so that it is still known.
            ExprKind::Inl(part) => ExprKind::Inl(inside(self, part)),
            ExprKind::Inr(part) => ExprKind::Inr(inside(self, part)),
            ExprKind::Data(constructor, part) => ExprKind::Data(constructor, inside(self, part)),
            ExprKind::Message(id, body, signed) => {
                ExprKind::Message(id, inside(self, body), signed)
            }
            // Instructions are executed one by one.
            ExprKind::Bag(parts) if ty == Ty::Bag(Ty::instruction().into()) => {
                let parts = parts.into_iter().map(|part| *inside(self, part.into()));
                ExprKind::Bag(parts.collect())
            }
            kind => {
                let expr = Expr { kind, ty, span, origin };
                let bound = if expr.is_path() { expr } else { self.bind_to_local(name, expr, out) };
                return Value::Dynamic(bound);
            }
        };
        Value::Dynamic(Expr { kind, ty, span, origin })
    }

    /// Converts `value`, a tree of tuples and records with run-time expressions as leaves, to one
    /// expression.
    pub(crate) fn data_value_to_expr(&self, value: Value<'a>, span: evc_base::Span) -> Expr {
        match value {
            Value::Dynamic(expr) => expr,
            Value::Tuple(parts) => {
                let parts: Vec<_> =
                    parts.into_iter().map(|part| self.data_value_to_expr(part, span)).collect();
                let ty = Ty::Tuple(parts.iter().map(|part| part.ty.clone()).collect());
                Expr::new(ExprKind::Tuple(parts), ty, span)
            }
            Value::Record(ty, parts) => {
                let parts = parts.into_iter().map(|part| self.data_value_to_expr(part, span));
                Expr::new(ExprKind::Tuple(parts.collect()), ty, span)
            }
            _ => panic!("the parts of data are data"),
        }
    }

    /// Discards `value`, but emits code for those of its parts that may fail at run time.
    pub(crate) fn evaluate_for_faults(&mut self, value: Value<'a>, out: &mut Block) {
        match value {
            Value::Dynamic(expr) if expr.may_fault() => self.evaluate_expr_for_faults(expr, out),
            Value::Tuple(parts)
            | Value::Record(_, parts)
            | Value::List(parts)
            | Value::Operator(_, parts) => {
                for part in parts {
                    self.evaluate_for_faults(part, out);
                }
            }
            Value::Dynamic(_) | Value::Closure(_) | Value::Class(_) => {}
        }
    }

    /// Discards `expr`, but emits code for those of its parts that may fail. Outside events, they
    /// are evaluated when the machine is installed.
    fn evaluate_expr_for_faults(&mut self, expr: Expr, out: &mut Block) {
        match expr.kind {
            ExprKind::Tuple(parts) | ExprKind::List(parts) | ExprKind::Bag(parts) => {
                for part in parts {
                    self.evaluate_for_faults(Value::Dynamic(part), out);
                }
            }
            ExprKind::Inl(part)
            | ExprKind::Inr(part)
            | ExprKind::Data(_, part)
            | ExprKind::Message(_, part, _) => self.evaluate_for_faults(Value::Dynamic(*part), out),
            kind => {
                let expr = Expr { kind, ..expr };
                if self.constants {
                    self.scope().compute_when_installed(expr);
                } else {
                    out.push(Stmt { span: expr.span, kind: StmtKind::Let(Pat::Wild, expr) });
                }
            }
        }
    }

    /// Evaluates the polymorphic definition `value` once to raise its run-time errors, which are
    /// the same for all types.
    pub(crate) fn force_polymorphic_value(
        &mut self,
        value: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        if matches!(value.kind, hir::ExprKind::Lambda(..)) {
            return Ok(());
        }
        let value = self.eval(value, env, out)?;
        self.evaluate_for_faults(value, out);
        Ok(())
    }

    /// Binds `expr` to a new local called `name`, and returns a reference to it. Outside events
    /// there are no locals, so it becomes a constant variable.
    pub(crate) fn bind_to_local(&mut self, name: &str, expr: Expr, out: &mut Block) -> Expr {
        let ty = expr.ty.clone();
        let span = expr.span;
        if self.constants {
            let var = self.scope().add_constant(name, expr);
            return Expr::new(ExprKind::When(var), ty, span);
        }
        let id = self.action.add_local(name, ty.clone());
        out.push(Stmt { kind: StmtKind::Let(Pat::Local(id), expr), span });
        Expr::new(ExprKind::Local(id), ty, span)
    }
}

/// Returns whether `value` consists only of run-time expressions, tuples and records.
fn is_data_value(value: &Value<'_>) -> bool {
    match value {
        Value::Dynamic(_) => true,
        Value::Tuple(parts) | Value::Record(_, parts) => parts.iter().all(is_data_value),
        Value::List(_) | Value::Operator(..) | Value::Closure(_) | Value::Class(_) => false,
    }
}
