//! Patterns, and the arms of a `case`.

use evc_hir::{Expr, Pat, PatKind};

use super::{Evaluated, Evaluator};
use crate::term::{Op, Term};
use crate::value::{Binding, Env, Value};

impl<'h> Evaluator<'h> {
    /// The environment with the variables of a pattern that matches every value.
    pub(super) fn bind(
        &mut self,
        pat: &Pat,
        value: &Value<'h>,
        env: &Env<'h>,
    ) -> Evaluated<'h, Env<'h>> {
        let mut env = env.clone();
        self.matches(pat, value, &mut env)?;
        Ok(env)
    }

    /// The value of the first arm whose pattern matches. The last arm takes all that is left.
    pub(super) fn arms(
        &mut self,
        subject: &Value<'h>,
        arms: &'h [(Pat, Expr)],
        splits: bool,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let ((pat, body), rest) = arms.split_first().expect("a `case` has an arm");
        let mut inner = env.clone();
        let test = self.matches(pat, subject, &mut inner)?;
        if rest.is_empty() {
            return self.value(body, &inner);
        }
        let span = if env.is_library { self.span } else { pat.span };
        let others = |this: &mut Self| this.arms(subject, rest, splits, env);
        self.branch(span, &test, splits, &|this| this.value(body, &inner), &others)
    }

    /// The condition that a pattern matches a value. Adds its variables to an environment.
    fn matches(&mut self, pat: &Pat, value: &Value<'h>, env: &mut Env<'h>) -> Evaluated<'h, Term> {
        let mut tests = Vec::new();
        match &pat.kind {
            PatKind::Wild | PatKind::Unit => {}
            PatKind::Var(id) => *env = env.with(*id, Binding::Value(value.clone())),
            PatKind::Tuple(pats) => {
                let (last, others) = pats.split_last().expect("a tuple has components");
                let mut rest = value.clone();
                for pat in others {
                    tests.push(self.matches(pat, &self.part(&rest, 0)?, env)?);
                    rest = self.part(&rest, 1)?;
                }
                tests.push(self.matches(last, &rest, env)?);
            }
            PatKind::Record(fields) => {
                for (name, pat) in fields {
                    tests.push(self.matches(pat, &self.named_field(value, name)?, env)?);
                }
            }
            PatKind::Int(number) => tests.push(self.packed(value)?.equals(&Term::int(*number))),
            PatKind::Bool(truth) => tests.push(self.packed(value)?.equals(&Term::bool(*truth))),
            PatKind::Str(text) | PatKind::Tok(text) => {
                let literal = Term::raw(Op::Literal(text.clone()), Vec::new(), value.sort());
                tests.push(self.packed(value)?.equals(&literal));
            }
            PatKind::Inl(inner) => return self.matches_variant(0, inner, value, env),
            PatKind::Inr(inner) => return self.matches_variant(1, inner, value, env),
            PatKind::Constructor(_, variant, inner) => {
                return self.matches_variant(*variant as usize, inner, value, env);
            }
            PatKind::Nil => tests.push(self.packed(value)?.is_empty()),
            PatKind::Cons(first, rest) => {
                let list = self.packed(value)?;
                tests.push(list.is_empty().not());
                tests.push(self.matches(first, &list.at(&Term::int(0)).into(), env)?);
                tests.push(self.matches(rest, &list.tail().into(), env)?);
            }
        }
        Ok(Term::all(tests))
    }

    fn matches_variant(
        &mut self,
        variant: usize,
        inner: &Pat,
        value: &Value<'h>,
        env: &mut Env<'h>,
    ) -> Evaluated<'h, Term> {
        let sum = self.packed(value)?;
        Ok(sum.test(variant).and(&self.matches(inner, &sum.select(variant, 0).into(), env)?))
    }
}
