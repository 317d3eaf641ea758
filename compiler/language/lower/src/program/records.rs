//! Evaluates records. A field that an expression does not change stays the value that it was, so
//! that later phases see on which fields a result depends.

use evc_hir as hir;
use evc_ir::{Expr, ExprKind, Primitive, Ty};
use smol_str::SmolStr;

use crate::program::builder::BODY;
use crate::program::value::{Env, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Evaluates a record literal, `{f := a; g := b}`.
    pub(crate) fn eval_record(
        &mut self,
        expr: &'a hir::Expr,
        fields: &'a [hir::Expr],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let values: Lowered<_> = fields.iter().map(|field| self.eval(field, env, out)).collect();
        Ok(Value::Record(self.lower_type(expr.ty, env), values?))
    }

    /// Evaluates a record update, `{r with f := a}`.
    pub(crate) fn eval_record_update(
        &mut self,
        record: &'a hir::Expr,
        fields: &'a [(SmolStr, hir::Expr)],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let old = self.eval(record, env, out)?;
        let mut parts = self.record_fields(old, out);
        for (field, value) in fields {
            let value = self.eval(value, env, out)?;
            let old =
                std::mem::replace(self.hir.field_value_mut(record.ty, field, &mut parts), value);
            self.evaluate_for_faults(old, out);
        }
        Ok(Value::Record(self.lower_type(record.ty, env), parts))
    }

    /// Evaluates a field access, `r.f`, where `r` is a record or a signed record.
    pub(crate) fn eval_field_access(
        &mut self,
        expr: &'a hir::Expr,
        record: &'a hir::Expr,
        field: &str,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let at = self.hir.field_index(record.ty, field);
        let span = self.runtime_error_span(expr.span);
        let value = match self.eval(record, env, out)? {
            Value::Dynamic(signed)
                if let Ty::Signed(content) = self.types.reveal_abstract(&signed.ty) =>
            {
                let kind = ExprKind::Primitive(Primitive::Content, vec![signed]);
                let content = Expr::new(kind, self.types.reveal_abstract(&content), span);
                return Ok(Value::Dynamic(content.select_field(at)));
            }
            value => value,
        };
        let mut parts = self.record_fields(value, out);
        let part = parts.remove(at);
        for other in parts {
            self.evaluate_for_faults(other, out);
        }
        Ok(match part {
            Value::Dynamic(part) if part.is_path() => Value::Dynamic(Expr { span, ..part }),
            part => part,
        })
    }

    /// Returns the values of the fields of `record`, and first binds the record to a local if
    /// necessary.
    pub(crate) fn record_fields(&mut self, record: Value<'a>, out: &mut Block) -> Vec<Value<'a>> {
        match record {
            Value::Record(_, parts) => parts,
            Value::Dynamic(record) => {
                let record = Expr { ty: self.types.reveal_abstract(&record.ty), ..record };
                if record.is_path() || matches!(record.kind, ExprKind::Tuple(_)) {
                    return self.fields_of_path(record);
                }
                let bound = self.bind_once(ANONYMOUS, Value::Dynamic(record), out);
                self.record_fields(bound, out)
            }
            _ => panic!("the type checker accepts only records here"),
        }
    }

    /// Returns the fields of `record`, which is a record literal or a path such as `s.f.g`. They
    /// need no `let` definitions.
    ///
    /// The fields of the message body and of a state's old value are locals, which the action binds
    /// at its start.
    pub(crate) fn fields_of_path(&mut self, record: Expr) -> Vec<Value<'a>> {
        let Ty::Record(fields, types) = record.ty.clone() else {
            panic!("the type checker accepts only records here");
        };
        if let ExprKind::Tuple(parts) = record.kind {
            return parts.into_iter().map(Value::Dynamic).collect();
        }
        let is_taken_apart = fields.len() > 1
            && !self.constants
            && match record.kind {
                ExprKind::Local(id) => id == BODY && self.action.trigger.is_some(),
                ExprKind::When(_) => self.action.at_event,
                _ => false,
            };
        if !is_taken_apart {
            return (0..fields.len())
                .map(|at| Value::Dynamic(record.clone().select_field(at)))
                .collect();
        }
        let known = match record.kind {
            ExprKind::When(var) => self.action.when.get(&var),
            _ => self.action.body.as_ref(),
        };
        let ids = known.cloned().unwrap_or_else(|| {
            let local = |(field, ty): (&SmolStr, &Ty)| self.action.add_local(field, ty.clone());
            fields.iter().zip(types.iter()).map(local).collect()
        });
        match record.kind {
            ExprKind::When(var) => drop(self.action.when.insert(var, ids.clone())),
            _ => self.action.body = Some(ids.clone()),
        }
        let local = |(id, ty)| Value::Dynamic(Expr::new(ExprKind::Local(id), ty, record.span));
        ids.into_iter().zip(types.iter().cloned()).map(local).collect()
    }
}
