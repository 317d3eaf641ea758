//! Splits residuals into alternatives.
//!
//! A run violates a claim if it satisfies one of the alternatives. A search follows each
//! alternative separately. So it guesses which events violate the claim, and paths that meet share
//! their common alternatives.

use evc_hir::LocalId;

use crate::formula::{Events, Formula, Formulas, Node};
use crate::term::Constant;

/// The maximum number of alternatives into which a conjunction is split.
const SPLIT_MAX: usize = 64;

impl Formulas {
    /// The alternatives of a formula, without those that are false.
    ///
    /// If events can exclude a value that is still to be chosen, the choice is made among the
    /// values that occur. So there is an alternative for each value, not for each set of values.
    pub(crate) fn alternatives(&mut self, formula: Formula) -> Vec<Formula> {
        let mut found = self.split(formula);
        found.retain(|option| *option != Formula::FALSE);
        found.sort_unstable();
        found.dedup();
        if found.contains(&Formula::TRUE) { vec![Formula::TRUE] } else { found }
    }

    fn split(&mut self, formula: Formula) -> Vec<Formula> {
        match &*self.node(formula).clone() {
            Node::Any(parts) => parts.iter().flat_map(|part| self.split(*part)).collect(),
            Node::All(parts) => self.split_all(formula, parts),
            Node::Event(Events::Some, variable, body) => {
                let parts = self.split(*body).into_iter();
                parts.map(|part| self.event(Events::Some, *variable, part)).collect()
            }
            Node::Value { is_some: true, variable, others, body } => match &self.split(*body)[..] {
                [_] if self.contents(*body).every => self.split_values(*variable, others, *body),
                [_] => vec![formula],
                parts => {
                    let mut found = Vec::new();
                    for part in parts {
                        let part = self.value(true, *variable, others, *part);
                        found.extend(self.split(part));
                    }
                    found
                }
            },
            _ => vec![formula],
        }
    }

    /// An alternative for each value with which a variable was compared, and one for all others.
    fn split_values(
        &mut self,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Vec<Formula> {
        let mut met = self.variables[&variable].met.clone();
        met.retain(|value| others.binary_search(value).is_err());
        let mut found = vec![self.remainder(true, variable, [others, &met].concat(), body)];
        for value in met {
            let instance = self.instance(true, variable, value, body);
            found.extend(self.split(instance));
        }
        found
    }

    /// The combinations of the alternatives of all parts, if there are few.
    fn split_all(&mut self, formula: Formula, parts: &[Formula]) -> Vec<Formula> {
        let mut found = vec![Formula::TRUE];
        for part in parts {
            let options = self.split(*part);
            if found.len() * options.len() > SPLIT_MAX {
                return vec![formula];
            }
            let before = std::mem::take(&mut found);
            for one in before {
                for other in &options {
                    found.push(self.join(true, [one, *other]));
                }
            }
        }
        found
    }
}
