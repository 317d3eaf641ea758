//! Splits residuals into alternatives.
//!
//! A run violates a claim if it satisfies one of the alternatives. A search follows each
//! alternative separately. In effect it guesses which events violate the claim, and paths that
//! reach the same state share their common alternatives.

use evc_hir::LocalId;

use crate::formula::{Events, Formula, Formulas, Node};
use crate::term::Constant;

/// The maximum number of alternatives into which a conjunction is split.
const SPLIT_MAX: usize = 64;

impl Formulas {
    /// Splits `formula` into alternatives whose disjunction it is, and drops the false
    /// alternatives.
    ///
    /// If later events can rule out the value of an existential variable, the formula is split on
    /// the values that occur. This gives one alternative for each value, rather than for each set
    /// of values.
    pub(crate) fn split_into_alternatives(&mut self, formula: Formula) -> Vec<Formula> {
        let mut found = self.split_disjuncts(formula);
        found.retain(|option| *option != Formula::FALSE);
        found.sort_unstable();
        found.dedup();
        if found.contains(&Formula::TRUE) { vec![Formula::TRUE] } else { found }
    }

    /// Splits `formula` into disjuncts, also through existential quantifiers. For example,
    /// `exists e. a \/ b` gives `exists e. a` and `exists e. b`.
    fn split_disjuncts(&mut self, formula: Formula) -> Vec<Formula> {
        match &*self.node(formula).clone() {
            Node::Any(parts) => parts.iter().flat_map(|part| self.split_disjuncts(*part)).collect(),
            Node::All(parts) => self.split_conjunction(formula, parts),
            Node::Event(Events::Some, variable, body) => {
                let parts = self.split_disjuncts(*body).into_iter();
                parts.map(|part| self.quantify_event(Events::Some, *variable, part)).collect()
            }
            Node::Value { is_some: true, variable, others, body } => match &self
                .split_disjuncts(*body)[..]
            {
                [_] if self.contents(*body).every => self.split_by_values(*variable, others, *body),
                [_] => vec![formula],
                parts => {
                    let mut found = Vec::new();
                    for part in parts {
                        let part = self.quantify_value(true, *variable, others, *part);
                        found.extend(self.split_disjuncts(part));
                    }
                    found
                }
            },
            _ => vec![formula],
        }
    }

    /// Splits `exists variable. body` into an alternative for each value that `variable` was
    /// compared with, and one for all remaining values. The values in `others` stay excluded.
    fn split_by_values(
        &mut self,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Vec<Formula> {
        let mut met = self.variables[&variable].met.clone();
        met.retain(|value| others.binary_search(value).is_err());
        let mut found =
            vec![self.quantify_remaining_values(true, variable, [others, &met].concat(), body)];
        for value in met {
            let instance = self.quantifier_instance(true, variable, value, body);
            found.extend(self.split_disjuncts(instance));
        }
        found
    }

    /// Distributes the conjunction `formula` over the alternatives of its `parts`. Leaves it whole
    /// if there would be too many combinations.
    fn split_conjunction(&mut self, formula: Formula, parts: &[Formula]) -> Vec<Formula> {
        let mut found = vec![Formula::TRUE];
        for part in parts {
            let options = self.split_disjuncts(*part);
            if found.len() * options.len() > SPLIT_MAX {
                return vec![formula];
            }
            let before = std::mem::take(&mut found);
            for one in before {
                for other in &options {
                    found.push(self.join_formulas(true, [one, *other]));
                }
            }
        }
        found
    }
}
