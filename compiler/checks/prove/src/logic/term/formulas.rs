//! The operators and binders of SMT-LIB. Most of them simplify boolean literals away.

use super::{Term, Variable, binder_list};

impl Term {
    pub(crate) fn int(value: i64) -> Self {
        let magnitude = Self::new(value.unsigned_abs());
        if value < 0 { Self::apply("-", [&magnitude]) } else { magnitude }
    }

    /// Returns the array of the sort `sort` that has `entry` at every key.
    pub(crate) fn constant_array(sort: &Self, entry: &Self) -> Self {
        Self::list([Self::apply("as", [&Self::new("const"), sort]), entry.clone()])
    }

    /// Returns the formula that this datatype value was built by `constructor`:
    /// `((_ is constructor) value)`.
    pub(crate) fn is_built_by(&self, constructor: &str) -> Self {
        Self::list([Self::apply("_", [&Self::new("is"), &Self::new(constructor)]), self.clone()])
    }

    /// Substitutes `values` for `variables` by wrapping the term in a `let`, as in
    /// `(let ((x value)) term)`.
    pub(crate) fn with_values(&self, variables: &[Variable], values: &[Self]) -> Self {
        let binding = |(variable, value): (&Variable, &Self)| {
            Self::list([variable.name.clone(), value.clone()])
        };
        let bindings = Self::unspaced_list(variables.iter().zip(values).map(binding));
        if bindings.parts().is_empty() {
            self.clone()
        } else {
            Self::apply("let", [&bindings, self])
        }
    }

    /// Returns whether the term is the boolean literal `truth`.
    pub(crate) fn is_literal(&self, truth: bool) -> bool {
        self.as_token() == Some(if truth { "true" } else { "false" })
    }

    pub(crate) fn not(&self) -> Self {
        match (self.is_literal(true), self.is_literal(false)) {
            (false, false) => Self::apply("not", [self]),
            (_, is_false) => Self::new(is_false),
        }
    }

    pub(crate) fn and(&self, other: &Self) -> Self {
        Self::all([self.clone(), other.clone()])
    }

    pub(crate) fn or(&self, other: &Self) -> Self {
        Self::any([self.clone(), other.clone()])
    }

    pub(crate) fn implies(&self, other: &Self) -> Self {
        self.not().or(other)
    }

    pub(crate) fn equals(&self, other: &Self) -> Self {
        if self == other { Self::new(true) } else { Self::apply("=", [self, other]) }
    }

    pub(crate) fn less(&self, other: &Self) -> Self {
        Self::apply("<", [self, other])
    }

    pub(crate) fn at_most(&self, other: &Self) -> Self {
        Self::apply("<=", [self, other])
    }

    pub(crate) fn plus(&self, other: &Self) -> Self {
        Self::apply("+", [self, other])
    }

    /// Returns `(ite self yes no)`, simplified if this condition is a literal or both branches are
    /// equal.
    pub(crate) fn if_then_else(&self, yes: &Self, no: &Self) -> Self {
        match (self.is_literal(true) || yes == no, self.is_literal(false)) {
            (true, _) => yes.clone(),
            (_, true) => no.clone(),
            _ => Self::apply("ite", [self, yes, no]),
        }
    }

    /// Returns the conjunction of `parts`, with boolean literals simplified away.
    pub(crate) fn all(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join_with_connective("and", true, parts)
    }

    /// Returns the disjunction of `parts`, with boolean literals simplified away.
    pub(crate) fn any(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join_with_connective("or", false, parts)
    }

    /// Joins `parts` with `connective`, dropping each literal that equals `neutral`. The opposite
    /// literal determines the result.
    fn join_with_connective(
        connective: &str,
        neutral: bool,
        parts: impl IntoIterator<Item = Self>,
    ) -> Self {
        let parts: Vec<Self> = parts.into_iter().filter(|part| !part.is_literal(neutral)).collect();
        match &parts[..] {
            _ if parts.iter().any(|part| part.is_literal(!neutral)) => Self::new(!neutral),
            [] => Self::new(neutral),
            [only] => only.clone(),
            _ => Self::apply(connective, &parts),
        }
    }

    pub(crate) fn forall(variables: &[Variable], body: &Self) -> Self {
        Self::quantified("forall", &binder_list(variables), body)
    }

    pub(crate) fn exists(variables: &[Variable], body: &Self) -> Self {
        Self::quantified("exists", &binder_list(variables), body)
    }

    /// Returns the universally quantified `body`, which the solver instantiates when all terms of
    /// `trigger` occur.
    pub(crate) fn forall_with_trigger(
        variables: &[Variable],
        trigger: &[&Self],
        body: &Self,
    ) -> Self {
        if variables.is_empty() || body.is_literal(true) {
            return body.clone();
        }
        Self::forall(variables, &body.with_pattern(trigger.iter().copied().cloned()))
    }

    /// Annotates this quantifier body with `trigger`: `(! body :pattern (trigger…))`.
    pub(crate) fn with_pattern(&self, trigger: impl IntoIterator<Item = Self>) -> Self {
        Self::apply("!", [self, &Self::new(":pattern"), &Self::list(trigger)])
    }

    /// Builds `(quantifier binders body)`, where `binders` lists variables with their sorts.
    /// Returns `body` itself if there are no variables or it is a literal.
    pub(crate) fn quantified(quantifier: &str, binders: &Self, body: &Self) -> Self {
        if binders.parts().is_empty() || body.is_literal(true) || body.is_literal(false) {
            body.clone()
        } else {
            Self::apply(quantifier, [binders, body])
        }
    }
}
