//! Finds which fields of the observed records a formula reads.
//!
//! A field is unread if its variable is *idle*, which means that it acts as a wildcard. An example
//! is `x` in `exists x. C observes (a, x)`, and in its negation. A quantifier can move inward past
//! a quantifier of the same kind, and past a connective if only one operand mentions its variable.
//! If it reaches an observation in this way, the value that `C` has in that field does not matter.

use evc_hir::{LocalId, Selection};

use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::step::Observed;
use crate::term::Term;

/// The variables whose quantifiers can be moved inward as far as the current subformula.
#[derive(Clone, Default)]
pub(crate) struct Idle {
    /// Whether these quantifiers are existential.
    is_some: bool,
    variables: Vec<LocalId>,
}

impl Idle {
    /// Returns the variables whose quantifiers can also move past a further quantifier, which is
    /// existential if `is_some` is set.
    fn past_quantifier(&self, is_some: bool) -> Self {
        let variables = if is_some == self.is_some { self.variables.clone() } else { Vec::new() };
        Self { is_some, variables }
    }
}

impl Formulas {
    /// Adds the parts of values that `formula` reads to the `selection` of each class in
    /// `observed`.
    pub(crate) fn select_read_parts(
        &self,
        formula: Formula,
        idle: &Idle,
        observed: &mut [Observed],
    ) {
        match &**self.node(formula) {
            Node::False | Node::True | Node::Unknown(_) => {}
            Node::All(parts) | Node::Any(parts) => {
                let mut idle = idle.clone();
                let uses = |variable: LocalId| {
                    parts.iter().filter(move |part| self.mentions(**part, variable))
                };
                idle.variables.retain(|variable| uses(*variable).count() == 1);
                for part in parts {
                    self.select_read_parts(*part, &idle, observed);
                }
            }
            Node::Event(events, _, body) => {
                self.select_read_parts(
                    *body,
                    &idle.past_quantifier(*events == Events::Some),
                    observed,
                );
            }
            Node::Value { is_some, variable, others, body } => {
                let mut idle = idle.past_quantifier(*is_some);
                idle.variables.extend(others.is_empty().then_some(*variable));
                self.select_read_parts(*body, &idle, observed);
            }
            Node::Literal(Atom::Observes { class, value, .. }, truth) => {
                let mut used = Vec::new();
                value.collect_variables(&self.values, &mut used);
                let mut idle = idle.past_quantifier(*truth).variables;
                idle.retain(|variable| used.iter().filter(|used| *used == variable).count() == 1);
                let selection = match value {
                    Term::Record(..) => non_idle_parts(value, &idle),
                    _ => Selection::Whole,
                };
                observed[*class as usize].selection.extend(selection);
            }
            Node::Literal(..) => {}
        }
    }
}

/// Returns the selection of all parts of `term` except the `idle` variables.
fn non_idle_parts(term: &Term, idle: &[LocalId]) -> Selection {
    match term {
        Term::Variable(variable) if idle.contains(variable) => Selection::Nothing,
        Term::Record(_, fields) => {
            let fields: Vec<Selection> =
                fields.iter().map(|field| non_idle_parts(field, idle)).collect();
            if fields.iter().all(|field| *field == Selection::Whole) {
                Selection::Whole
            } else {
                Selection::Fields(fields)
            }
        }
        _ => Selection::Whole,
    }
}
