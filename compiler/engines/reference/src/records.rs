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
        Fields::new(self.program.hir.types.record(ty).expect("it is a record type").fields)
    }

    /// `{f := a; g := b}`
    pub(crate) fn record(&self, expr: &Expr, parts: &[Expr], env: &Env) -> Result<Meaning, Fault> {
        Ok(Meaning::Record(self.fields(expr.ty), self.each(parts, env)?.into()))
    }

    /// `{r with f := a}`
    pub(crate) fn updated(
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
            *self.program.hir.field_mut(record.ty, field.as_ref(), &mut values) = value;
        }
        Ok(Meaning::Record(fields, values.into()))
    }

    /// `r.f`, where `r` is a record or a signed one.
    pub(crate) fn access(&self, record: &Expr, field: &str, env: &Env) -> Result<Meaning, Fault> {
        let value = self.eval(record, env)?;
        let content = if let Meaning::Signed(signed) = &value { &signed.content } else { &value };
        let Meaning::Record(_, values) = content else { return Err(self.ill_typed(record.span)) };
        Ok(self.program.hir.field(record.ty, field, values).clone())
    }
}
