//! Evaluates the collections that generators iterate over.

use evc_hir::{Expr, Source};
use evc_runtime::Fault;

use crate::Reference;
use crate::equality::structure;
use crate::meaning::{Env, Meaning};

impl Reference {
    /// Evaluates `collection` and returns the list of values that the generator `expr` iterates
    /// over.
    pub(crate) fn generator_elements(
        &self,
        expr: &Expr,
        collection: &Expr,
        env: &Env,
    ) -> Result<Meaning, Fault> {
        let source = self.program.hir.generator_source(expr, collection);
        Ok(Meaning::list(match (source, self.eval(collection, env)?) {
            (Source::List, list @ Meaning::List(_)) => return Ok(list),
            (Source::Bag, Meaning::Bag(elements)) => elements.to_vec(),
            (Source::Set, Meaning::Map(entries)) => {
                entries.values().map(|(key, _)| key.clone()).collect()
            }
            (Source::Map, Meaning::Map(entries)) => {
                let pair = |(key, value): &(Meaning, Meaning)| vec![key.clone(), value.clone()];
                entries.values().map(pair).map(Meaning::tuple).collect()
            }
            (Source::Option, Meaning::Inl(value)) => vec![(*value).clone()],
            (Source::Option, Meaning::Inr(_)) => Vec::new(),
            _ => return Err(self.ill_typed(collection.span)),
        }))
    }

    /// Evaluates `value` and `list`, and returns whether the list has an element that is
    /// structurally equal to the value.
    pub(crate) fn is_member(&self, value: &Expr, list: &Expr, env: &Env) -> Result<bool, Fault> {
        let ill_typed = || self.ill_typed(list.span);
        let wanted = structure(&self.eval(value, env)?).ok_or_else(ill_typed)?;
        let Meaning::List(list) = self.eval(list, env)? else { return Err(ill_typed()) };
        Ok(list.elements().iter().any(|element| structure(element).as_ref() == Some(&wanted)))
    }
}
