//! Patterns, and the arms of a `case`.

use evc_hir::{Expr, Pat, PatKind};

use super::{Evaluated, Evaluator};
use crate::term::{Op, Term};
use crate::value::{Binding, Env, Value};

impl<'h> Evaluator<'h> {
    /// Matches `value` against the irrefutable pattern `pat`, and returns `env` extended with its
    /// variables.
    pub(super) fn bind_pattern(
        &mut self,
        pat: &Pat,
        value: &Value<'h>,
        env: &Env<'h>,
    ) -> Evaluated<'h, Env<'h>> {
        let mut env = env.clone();
        self.match_pattern(pat, value, &mut env)?;
        Ok(env)
    }

    /// Evaluates the first of `arms` whose pattern matches `subject`. The last arm covers all
    /// remaining cases.
    pub(super) fn evaluate_arms(
        &mut self,
        subject: &Value<'h>,
        arms: &'h [(Pat, Expr)],
        splits: bool,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let ((pat, body), rest) = arms.split_first().expect("a `case` has an arm");
        let mut inner = env.clone();
        let test = self.match_pattern(pat, subject, &mut inner)?;
        if rest.is_empty() {
            return self.evaluate(body, &inner);
        }
        let span = if env.is_library { self.span } else { pat.span };
        let others = |this: &mut Self| this.evaluate_arms(subject, rest, splits, env);
        self.evaluate_conditional(span, &test, splits, &|this| this.evaluate(body, &inner), &others)
    }

    /// Returns the condition that `pat` matches `value`, and binds the variables of `pat` in `env`.
    fn match_pattern(
        &mut self,
        pat: &Pat,
        value: &Value<'h>,
        env: &mut Env<'h>,
    ) -> Evaluated<'h, Term> {
        let mut tests = Vec::new();
        match &pat.kind {
            PatKind::Wild | PatKind::Unit => {}
            PatKind::Var(id) => *env = env.with_binding(*id, Binding::Value(value.clone())),
            PatKind::Tuple(pats) => {
                let (last, others) = pats.split_last().expect("a tuple has components");
                let mut rest = value.clone();
                for pat in others {
                    tests.push(self.match_pattern(pat, &self.field_at(&rest, 0)?, env)?);
                    rest = self.field_at(&rest, 1)?;
                }
                tests.push(self.match_pattern(last, &rest, env)?);
            }
            PatKind::Record(fields) => {
                for (name, pat) in fields {
                    tests.push(self.match_pattern(pat, &self.named_field(value, name)?, env)?);
                }
            }
            PatKind::Int(number) => {
                tests.push(self.value_to_term(value)?.equals(&Term::int(*number)))
            }
            PatKind::Bool(truth) => {
                tests.push(self.value_to_term(value)?.equals(&Term::bool(*truth)))
            }
            PatKind::Str(text) | PatKind::Tok(text) => {
                let literal = Term::raw(Op::Literal(text.clone()), Vec::new(), value.sort());
                tests.push(self.value_to_term(value)?.equals(&literal));
            }
            PatKind::Inl(inner) => return self.matches_variant(0, inner, value, env),
            PatKind::Inr(inner) => return self.matches_variant(1, inner, value, env),
            PatKind::Constructor(_, variant, inner) => {
                return self.matches_variant(*variant as usize, inner, value, env);
            }
            PatKind::Nil => tests.push(self.value_to_term(value)?.is_empty()),
            PatKind::Cons(first, rest) => {
                let list = self.value_to_term(value)?;
                tests.push(list.is_empty().not());
                tests.push(self.match_pattern(
                    first,
                    &list.element_at(&Term::int(0)).into(),
                    env,
                )?);
                tests.push(self.match_pattern(rest, &list.tail().into(), env)?);
            }
        }
        Ok(Term::all(tests))
    }

    /// Returns the condition that `value` has the constructor `variant` with an argument that
    /// matches `inner`. Binds the variables of `inner` in `env`.
    fn matches_variant(
        &mut self,
        variant: usize,
        inner: &Pat,
        value: &Value<'h>,
        env: &mut Env<'h>,
    ) -> Evaluated<'h, Term> {
        let sum = self.value_to_term(value)?;
        Ok(sum.is_variant(variant).and(&self.match_pattern(
            inner,
            &sum.select_field(variant, 0).into(),
            env,
        )?))
    }
}
