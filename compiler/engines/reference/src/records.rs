//! Evaluates records and their fields.

use evc_hir::Expr;
use evc_hir::ty::TyId;
use evc_runtime::Fault;
use evc_runtime::record::Fields;

use crate::Reference;
use crate::meaning::{Env, Meaning};

impl Reference {
    /// The fields of a record type.
    ///
    /// # Panics
    /// If it is another type.
    pub fn fields(&self, ty: TyId) -> Fields {
        Fields::new(self.program.hir.types.as_record(ty).expect("it is a record type").fields)
    }

    /// Evaluates a record literal `{f := a; g := b}`.
    pub(crate) fn eval_record(
        &self,
        expr: &Expr,
        parts: &[Expr],
        env: &Env,
    ) -> Result<Meaning, Fault> {
        Ok(Meaning::Record(self.fields(expr.ty), self.eval_all(parts, env)?.into()))
    }

    /// Evaluates a record update `{r with f := a}`.
    pub(crate) fn eval_record_update(
        &self,
        record: &Expr,
        changes: &[(impl AsRef<str>, Expr)],
        env: &Env,
    ) -> Result<Meaning, Fault> {
        let Meaning::Record(fields, old) = self.eval(record, env)? else {
            return Err(self.ill_typed(record.span));
        };
        let mut values = old.to_vec();
        for (field, value) in changes {
            let value = self.eval(value, env)?;
            *self.program.hir.field_value_mut(record.ty, field.as_ref(), &mut values) = value;
        }
        Ok(Meaning::Record(fields, values.into()))
    }

    /// Evaluates a field access `r.f`, where `r` is a record or a signed record.
    pub(crate) fn eval_field_access(
        &self,
        record: &Expr,
        field: &str,
        env: &Env,
    ) -> Result<Meaning, Fault> {
        let value = self.eval(record, env)?;
        let content = if let Meaning::Signed(signed) = &value { &signed.content } else { &value };
        let Meaning::Record(_, values) = content else { return Err(self.ill_typed(record.span)) };
        Ok(self.program.hir.field_value(record.ty, field, values).clone())
    }
}
