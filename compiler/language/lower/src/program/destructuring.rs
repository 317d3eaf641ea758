//! Binds the variables of irrefutable patterns, such as `(a, b)` in `let (a, b) = pair in …`.

use evc_hir as hir;
use evc_ir::{Expr, ExprKind};

use crate::program::value::{Bound, Env, Value, tuple_or_single};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Evaluates `value`, and returns `env` extended with the variables of `pat`. Polymorphic
    /// variables are evaluated again at each use.
    pub(crate) fn eval_binding(
        &mut self,
        pat: &'a hir::Pat,
        value: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Env<'a>> {
        let mut inside = env.clone();
        let polymorphic = self.polymorphic_variables(pat);
        if matches!(pat.kind, hir::PatKind::Var(_)) && !polymorphic.is_empty() {
            self.force_polymorphic_value(value, env, out)?;
        } else {
            let value = self.eval(value, env, out)?;
            self.bind_pattern(pat, value, &mut inside, out)?;
        }
        for id in polymorphic {
            inside.bind(id, Bound::General(pat, value, env.clone()));
        }
        Ok(inside)
    }

    /// Returns the variables of `pat` that have polymorphic types.
    pub(crate) fn polymorphic_variables(&self, pat: &hir::Pat) -> Vec<hir::LocalId> {
        let mut found = Vec::new();
        pat.for_each_variable(&mut |id| found.push(id));
        found.retain(|id| !self.hir[*id].scheme.generics.is_empty());
        found
    }

    /// Destructures `value` with the irrefutable pattern `pat`, and binds the pattern's variables
    /// in `env`.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(crate) fn bind_pattern(
        &mut self,
        pat: &hir::Pat,
        value: Value<'a>,
        env: &mut Env<'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        match &pat.kind {
            hir::PatKind::Wild | hir::PatKind::Unit => self.evaluate_for_faults(value, out),
            hir::PatKind::Var(id) => {
                if let Value::Dynamic(Expr { kind: ExprKind::Local(local), .. }) = value
                    && !self.place.is_library(pat.span)
                {
                    self.action.name_element(local, &self.hir[*id].name);
                }
                let value = self.bind_once(self.variable_name(*id), value, out);
                env.bind(*id, Bound::Value(value));
            }
            hir::PatKind::Tuple(pats) => {
                let mut parts = match value {
                    Value::Tuple(parts) => parts,
                    Value::Dynamic(expr) => self.destructure(expr, pats, out),
                    Value::Record(..)
                    | Value::List(_)
                    | Value::Closure(_)
                    | Value::Operator(..)
                    | Value::Class(_) => {
                        return Err(self.report_unsupported(pat.span, "this match on a value"));
                    }
                };
                // The last pattern matches all remaining components.
                let rest = parts.split_off((pats.len() - 1).min(parts.len()));
                parts.push(tuple_or_single(rest));
                for (pat, part) in pats.iter().zip(parts) {
                    self.bind_pattern(pat, part, env, out)?;
                }
            }
            hir::PatKind::Record(fields) => {
                let value = self.bind_once(ANONYMOUS, value, out);
                let parts = self.record_fields(value, out);
                for (field, inner) in fields {
                    let part = self.hir.field_value(pat.ty, field, &parts).clone();
                    self.bind_pattern(inner, part, env, out)?;
                }
            }
            hir::PatKind::Int(_)
            | hir::PatKind::Bool(_)
            | hir::PatKind::Str(_)
            | hir::PatKind::Tok(_)
            | hir::PatKind::Inl(_)
            | hir::PatKind::Inr(_)
            | hir::PatKind::Constructor(..)
            | hir::PatKind::Nil
            | hir::PatKind::Cons(..) => {
                return Err(self.report_unsupported(pat.span, "this pattern"));
            }
        }
        Ok(())
    }
}
