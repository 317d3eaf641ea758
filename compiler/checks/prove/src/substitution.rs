//! Substitution in terms, the unfolding of definitions, and the simplifications that they allow.

use crate::symbols::Symbols;
use crate::term::Term;

impl Term {
    /// This symbol with some arguments. A selector that is applied to its constructor is simplified
    /// to the field.
    pub(crate) fn reduced_with(&self, args: Vec<Self>) -> Self {
        if let [whole] = &args[..]
            && let Some((constructor, at)) = self.text().rsplit_once('.')
            && let Ok(at) = at.parse::<usize>()
            && whole.function() == constructor
        {
            return whole.args()[at].clone();
        }
        self.applied_to(args)
    }

    /// The term with values for its free variables, and without `let`. Its bound variables get new
    /// names, so they capture nothing. `values` has pairs of a variable and its value, and a later
    /// pair shadows an earlier one.
    pub(crate) fn substituted(&self, values: &[(Self, Self)], symbols: &mut Symbols) -> Self {
        if self.token().is_some() {
            let found = values.iter().rfind(|(variable, _)| variable == self);
            return found.map_or(self, |(_, value)| value).clone();
        }
        match (self.function(), self.args()) {
            ("let", [bindings, body]) => {
                let mut inner = values.to_vec();
                for binding in bindings.parts() {
                    let value = binding.args()[0].substituted(values, symbols);
                    inner.push((binding.parts()[0].clone(), value));
                }
                body.substituted(&inner, symbols)
            }
            (quantifier @ ("forall" | "exists"), [binders, body]) => {
                let mut inner = values.to_vec();
                let binders = binders.map_parts(|binder| {
                    let name = symbols.variable(binder.function());
                    inner.push((binder.parts()[0].clone(), name.clone()));
                    name.applied_to(binder.args().to_vec())
                });
                Self::apply(quantifier, [&binders, &body.substituted(&inner, symbols)])
            }
            // A trigger is a list of terms, and may begin with a list.
            ("", _) => self.map_parts(|part| part.substituted(values, symbols)),
            (_, args) => {
                let args = args.iter().map(|arg| arg.substituted(values, symbols));
                self.parts()[0].reduced_with(args.collect())
            }
        }
    }

    /// The body of the definition that it applies, with the arguments for the parameters.
    pub(crate) fn unfolded(&self, symbols: &mut Symbols) -> Option<Self> {
        let (params, body) = symbols.definition(self.function())?;
        let values: Vec<_> = params.iter().cloned().zip(self.args().iter().cloned()).collect();
        Some(body.clone().substituted(&values, symbols))
    }

    /// Applies a selector, and pushes it inside definitions and `ite`.
    pub(crate) fn selected(&self, selector: &Self, symbols: &mut Symbols) -> Self {
        if let Some(body) = self.unfolded(symbols) {
            return body.selected(selector, symbols);
        }
        let ("ite", [condition, yes, no]) = (self.function(), self.args()) else {
            return selector.reduced_with(vec![self.clone()]);
        };
        let [yes, no] = [yes, no].map(|branch| branch.selected(selector, symbols));
        let is_same = match (condition.function(), condition.args()) {
            ("=", [a, b]) => yes == no.replaced(a, b),
            _ => yes == no,
        };
        if is_same { no } else { Self::apply("ite", [condition, &yes, &no]) }
    }

    /// Selects the entry for the variable `key` from a map. A `select` of a `store` at the same key
    /// is simplified to the stored entry.
    pub(crate) fn entry(&self, key: &Self, symbols: &mut Symbols) -> Self {
        if self.contains(key)
            && let Some(body) = self.unfolded(symbols)
        {
            return body.entry(key, symbols);
        }
        match (self.function(), self.args()) {
            ("store", [_, stored, entry]) if stored == key => entry.clone(),
            ("ite", [condition, yes, no]) => {
                Self::apply("ite", [condition, &yes.entry(key, symbols), &no.entry(key, symbols)])
            }
            _ => Self::apply("select", [self, key]),
        }
    }

    /// The term with each occurrence of `old` replaced by `new`.
    fn replaced(&self, old: &Self, new: &Self) -> Self {
        if self == old { new.clone() } else { self.map_parts(|part| part.replaced(old, new)) }
    }
}
