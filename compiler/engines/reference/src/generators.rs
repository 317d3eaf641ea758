//! Evaluates the collections of generators.

use evc_hir::{Expr, Source};
use evc_runtime::Fault;

use crate::Reference;
use crate::equality::structure;
use crate::meaning::{Env, Meaning};

impl Reference {
    /// The list of the values that the generator `expr` takes from a collection.
    pub(crate) fn generated(
        &self,
        expr: &Expr,
        collection: &Expr,
        env: &Env,
    ) -> Result<Meaning, Fault> {
        let source = self.program.hir.source(expr, collection);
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

    /// Whether a list has an element with the structure of a value.
    pub(crate) fn is_member(&self, value: &Expr, list: &Expr, env: &Env) -> Result<bool, Fault> {
        let ill_typed = || self.ill_typed(list.span);
        let wanted = structure(&self.eval(value, env)?).ok_or_else(ill_typed)?;
        let Meaning::List(list) = self.eval(list, env)? else { return Err(ill_typed()) };
        Ok(list.elements().iter().any(|element| structure(element).as_ref() == Some(&wanted)))
    }
}
