//! Substitution in terms, the unfolding of definitions, and the simplifications that they allow.

use crate::logic::symbols::Symbols;
use crate::logic::term::Term;

impl Term {
    /// Applies this symbol to `args`. A selector that is applied to its constructor is simplified
    /// to the field: `(c.0 (c a b))` becomes `a`.
    pub(crate) fn apply_and_simplify(&self, args: Vec<Self>) -> Self {
        if let [whole] = &args[..]
            && let Some((constructor, at)) = self.text().rsplit_once('.')
            && let Ok(at) = at.parse::<usize>()
            && whole.head_symbol() == constructor
        {
            return whole.args()[at].clone();
        }
        self.applied_to(args)
    }

    /// Substitutes `values` for the free variables of the term, and expands each `let`. Bound
    /// variables get new names, to avoid capture. `values` contains pairs of a variable and its
    /// value, and a later pair shadows an earlier one.
    pub(crate) fn substitute_variables(
        &self,
        values: &[(Self, Self)],
        symbols: &mut Symbols,
    ) -> Self {
        if self.as_token().is_some() {
            let found = values.iter().rfind(|(variable, _)| variable == self);
            return found.map_or(self, |(_, value)| value).clone();
        }
        match (self.head_symbol(), self.args()) {
            ("let", [bindings, body]) => {
                let mut inner = values.to_vec();
                for binding in bindings.parts() {
                    let value = binding.args()[0].substitute_variables(values, symbols);
                    inner.push((binding.parts()[0].clone(), value));
                }
                body.substitute_variables(&inner, symbols)
            }
            (quantifier @ ("forall" | "exists"), [binders, body]) => {
                let mut inner = values.to_vec();
                let binders = binders.map_parts(|binder| {
                    let name = symbols.fresh_variable_name(binder.head_symbol());
                    inner.push((binder.parts()[0].clone(), name.clone()));
                    name.applied_to(binder.args().to_vec())
                });
                Self::apply(quantifier, [&binders, &body.substitute_variables(&inner, symbols)])
            }
            // A trigger is a list of terms, and may begin with a list.
            ("", _) => self.map_parts(|part| part.substitute_variables(values, symbols)),
            (_, args) => {
                let args = args.iter().map(|arg| arg.substitute_variables(values, symbols));
                self.parts()[0].apply_and_simplify(args.collect())
            }
        }
    }

    /// If the term applies a defined symbol, returns the body of that definition with the arguments
    /// substituted for its parameters.
    pub(crate) fn unfold_definition(&self, symbols: &mut Symbols) -> Option<Self> {
        let (params, body) = symbols.definition_of(self.head_symbol())?;
        let values: Vec<_> = params.iter().cloned().zip(self.args().iter().cloned()).collect();
        Some(body.clone().substitute_variables(&values, symbols))
    }

    /// Applies the field `selector` to this term, pushing it inside definitions and `ite`. For
    /// example, `c.0` of `(ite p (c a b) (c a d))` becomes `a`.
    pub(crate) fn push_selector(&self, selector: &Self, symbols: &mut Symbols) -> Self {
        if let Some(body) = self.unfold_definition(symbols) {
            return body.push_selector(selector, symbols);
        }
        let ("ite", [condition, yes, no]) = (self.head_symbol(), self.args()) else {
            return selector.apply_and_simplify(vec![self.clone()]);
        };
        let [yes, no] = [yes, no].map(|branch| branch.push_selector(selector, symbols));
        let is_same = match (condition.head_symbol(), condition.args()) {
            ("=", [a, b]) => yes == no.replace_subterm(a, b),
            _ => yes == no,
        };
        if is_same { no } else { Self::apply("ite", [condition, &yes, &no]) }
    }

    /// Selects the entry for the variable `key` from this map. A `select` of a `store` at the same
    /// key is simplified to the stored entry.
    pub(crate) fn select_entry(&self, key: &Self, symbols: &mut Symbols) -> Self {
        if self.contains(key)
            && let Some(body) = self.unfold_definition(symbols)
        {
            return body.select_entry(key, symbols);
        }
        match (self.head_symbol(), self.args()) {
            ("store", [_, stored, entry]) if stored == key => entry.clone(),
            ("ite", [condition, yes, no]) => Self::apply(
                "ite",
                [condition, &yes.select_entry(key, symbols), &no.select_entry(key, symbols)],
            ),
            _ => Self::apply("select", [self, key]),
        }
    }

    /// Returns the term with each occurrence of `old` replaced by `new`.
    fn replace_subterm(&self, old: &Self, new: &Self) -> Self {
        if self == old {
            new.clone()
        } else {
            self.map_parts(|part| part.replace_subterm(old, new))
        }
    }
}
