//! The operators and binders of SMT-LIB. Most of them simplify boolean literals away.

use super::{Term, Variable, binders};

impl Term {
    pub(crate) fn int(value: i64) -> Self {
        let magnitude = Self::new(value.unsigned_abs());
        if value < 0 { Self::apply("-", [&magnitude]) } else { magnitude }
    }

    /// The array of the sort `sort` that has `entry` at each key.
    pub(crate) fn constant_array(sort: &Self, entry: &Self) -> Self {
        Self::list([Self::apply("as", [&Self::new("const"), sort]), entry.clone()])
    }

    /// The formula that this value of a datatype is built by `constructor`.
    pub(crate) fn is_built_by(&self, constructor: &str) -> Self {
        Self::list([Self::apply("_", [&Self::new("is"), &Self::new(constructor)]), self.clone()])
    }

    /// The term with `values` substituted for `variables`, as a `let`.
    pub(crate) fn with(&self, variables: &[Variable], values: &[Self]) -> Self {
        let binding = |(variable, value): (&Variable, &Self)| {
            Self::list([variable.name.clone(), value.clone()])
        };
        let bindings = Self::unspaced(variables.iter().zip(values).map(binding));
        if bindings.parts().is_empty() {
            self.clone()
        } else {
            Self::apply("let", [&bindings, self])
        }
    }

    /// Whether it is this boolean literal.
    pub(crate) fn is(&self, truth: bool) -> bool {
        self.token() == Some(if truth { "true" } else { "false" })
    }

    pub(crate) fn not(&self) -> Self {
        match (self.is(true), self.is(false)) {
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

    /// One of two terms, chosen by this condition.
    pub(crate) fn choose(&self, yes: &Self, no: &Self) -> Self {
        match (self.is(true) || yes == no, self.is(false)) {
            (true, _) => yes.clone(),
            (_, true) => no.clone(),
            _ => Self::apply("ite", [self, yes, no]),
        }
    }

    pub(crate) fn all(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join("and", true, parts)
    }

    pub(crate) fn any(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join("or", false, parts)
    }

    fn join(connective: &str, neutral: bool, parts: impl IntoIterator<Item = Self>) -> Self {
        let parts: Vec<Self> = parts.into_iter().filter(|part| !part.is(neutral)).collect();
        match &parts[..] {
            _ if parts.iter().any(|part| part.is(!neutral)) => Self::new(!neutral),
            [] => Self::new(neutral),
            [only] => only.clone(),
            _ => Self::apply(connective, &parts),
        }
    }

    pub(crate) fn forall(variables: &[Variable], body: &Self) -> Self {
        Self::quantified("forall", &binders(variables), body)
    }

    pub(crate) fn exists(variables: &[Variable], body: &Self) -> Self {
        Self::quantified("exists", &binders(variables), body)
    }

    /// A universal formula that the solver instantiates when all terms of a trigger occur.
    pub(crate) fn triggered(variables: &[Variable], trigger: &[&Self], body: &Self) -> Self {
        if variables.is_empty() || body.is(true) {
            return body.clone();
        }
        Self::forall(variables, &body.annotated(trigger.iter().copied().cloned()))
    }

    /// This body of a quantifier, annotated with a trigger.
    pub(crate) fn annotated(&self, trigger: impl IntoIterator<Item = Self>) -> Self {
        Self::apply("!", [self, &Self::new(":pattern"), &Self::list(trigger)])
    }

    /// A quantified formula. `binders` is a list of variables, each with its sort.
    pub(crate) fn quantified(quantifier: &str, binders: &Self, body: &Self) -> Self {
        if binders.parts().is_empty() || body.is(true) || body.is(false) {
            body.clone()
        } else {
            Self::apply(quantifier, [binders, body])
        }
    }
}
