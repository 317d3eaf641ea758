//! Matches patterns and binds their variables.

use evc_hir::{Pat, PatKind, TypeDefKind};
use evc_runtime::{Fault, Value};

use crate::Reference;
use crate::meaning::{Env, Meaning};

impl Reference {
    /// Returns `env` extended by matching the irrefutable pattern `pat` against `meaning`.
    pub(crate) fn bind_pattern(&self, pat: &Pat, meaning: Meaning, env: Env) -> Result<Env, Fault> {
        self.match_pattern(pat, &meaning, env)?.ok_or_else(|| self.ill_typed(pat.span))
    }

    /// Matches `pat` against `meaning`, and returns `env` extended by the pattern's variables, or
    /// `None` if it does not match. The last pattern of a tuple takes all remaining components.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(crate) fn match_pattern(
        &self,
        pat: &Pat,
        meaning: &Meaning,
        env: Env,
    ) -> Result<Option<Env>, Fault> {
        let matches = match (&pat.kind, meaning) {
            (PatKind::Wild, _) => true,
            (PatKind::Var(local), meaning) => return Ok(Some(env.with(*local, meaning.clone()))),
            // A deferred run-time error can be passed on, but matching on it raises it.
            (_, Meaning::Faulty(fault)) => return Err((**fault).clone()),
            (PatKind::Unit, _) => true,
            (PatKind::Int(literal), Meaning::Atom(Value::Int(value))) => literal == value,
            (PatKind::Bool(literal), Meaning::Atom(Value::Bool(value))) => literal == value,
            (PatKind::Str(literal), Meaning::Atom(Value::Str(value))) => {
                literal.as_str() == &**value
            }
            (PatKind::Tok(literal), Meaning::Atom(Value::Tok(value))) => literal == value.as_str(),
            (PatKind::Inl(inner), Meaning::Inl(value))
            | (PatKind::Inr(inner), Meaning::Inr(value)) => {
                return self.match_pattern(inner, value, env);
            }
            (PatKind::Inl(_), Meaning::Inr(_)) | (PatKind::Inr(_), Meaning::Inl(_)) => false,
            (PatKind::Constructor(ty, index, inner), Meaning::Data(name, value)) => {
                let TypeDefKind::Data(constructors) = &self.program.hir[*ty].kind else {
                    return Err(self.ill_typed(pat.span));
                };
                match constructors.get(*index as usize) {
                    Some(variant) if variant.name == name.as_str() => {
                        return self.match_pattern(inner, value, env);
                    }
                    _ => false,
                }
            }
            (PatKind::Nil, Meaning::List(list)) => list.elements().is_empty(),
            (PatKind::Cons(first, rest), Meaning::List(list)) => match list.split_first() {
                Some((element, others)) => {
                    let Some(env) = self.match_pattern(first, element, env)? else {
                        return Ok(None);
                    };
                    return self.match_pattern(rest, &Meaning::List(others), env);
                }
                None => false,
            },
            (PatKind::Tuple(pats), Meaning::Tuple(parts)) => {
                return self.match_tuple(pat, pats, parts, env);
            }
            (PatKind::Record(fields), Meaning::Record(_, values)) => {
                return fields.iter().try_fold(Some(env), |env, (field, inner)| {
                    let value = self.program.hir.field_value(pat.ty, field, values);
                    env.map_or(Ok(None), |env| self.match_pattern(inner, value, env))
                });
            }
            _ => return Err(self.ill_typed(pat.span)),
        };
        Ok(matches.then_some(env))
    }

    /// Matches the component patterns `pats` against the `parts` of a tuple. The last pattern takes
    /// all remaining parts.
    fn match_tuple(
        &self,
        pat: &Pat,
        pats: &[Pat],
        parts: &[Meaning],
        mut env: Env,
    ) -> Result<Option<Env>, Fault> {
        let (last, firsts) = match pats.split_last() {
            Some(split) if pats.len() <= parts.len() => split,
            _ => return Err(self.ill_typed(pat.span)),
        };
        let (components, rest) = parts.split_at(firsts.len());
        for (pat, part) in firsts.iter().zip(components) {
            match self.match_pattern(pat, part, env)? {
                Some(longer) => env = longer,
                None => return Ok(None),
            }
        }
        self.match_pattern(last, &Meaning::tuple_tail(rest), env)
    }
}
