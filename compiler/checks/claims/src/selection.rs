//! Finds which fields of the observed records a formula reads.
//!
//! A field is unread if its variable is *idle*: it only stands for "any value". That is so in
//! `exists x. C observes (a, x)`, and in the negation of it. A quantifier can move inwards past a
//! quantifier of the same kind, and past a connective if only one operand mentions its variable. If
//! it reaches an observation in this way, the value that `C` has in that field makes no difference.

use evc_hir::{LocalId, Selection};

use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::step::Observed;
use crate::term::Term;

/// The variables whose quantifiers can move inwards to a formula.
#[derive(Clone, Default)]
pub(crate) struct Idle {
    /// Whether these quantifiers are existential.
    is_some: bool,
    variables: Vec<LocalId>,
}

impl Idle {
    /// The variables that can move past a quantifier of this kind.
    fn past(&self, is_some: bool) -> Self {
        let variables = if is_some == self.is_some { self.variables.clone() } else { Vec::new() };
        Self { is_some, variables }
    }
}

impl Formulas {
    /// Adds the parts that a formula reads to the selection of each class.
    pub(crate) fn select(&self, formula: Formula, idle: &Idle, observed: &mut [Observed]) {
        match &**self.node(formula) {
            Node::False | Node::True | Node::Unknown(_) => {}
            Node::All(parts) | Node::Any(parts) => {
                let mut idle = idle.clone();
                let uses = |variable: LocalId| {
                    parts.iter().filter(move |part| self.mentions(**part, variable))
                };
                idle.variables.retain(|variable| uses(*variable).count() == 1);
                parts.iter().for_each(|part| self.select(*part, &idle, observed));
            }
            Node::Event(events, _, body) => {
                self.select(*body, &idle.past(*events == Events::Some), observed);
            }
            Node::Value { is_some, variable, others, body } => {
                let mut idle = idle.past(*is_some);
                idle.variables.extend(others.is_empty().then_some(*variable));
                self.select(*body, &idle, observed);
            }
            Node::Literal(Atom::Observes { class, value, .. }, truth) => {
                let mut used = Vec::new();
                value.variables(&self.values, &mut used);
                let mut idle = idle.past(*truth).variables;
                idle.retain(|variable| used.iter().filter(|used| *used == variable).count() == 1);
                let selection = match value {
                    Term::Record(..) => selection(value, &idle),
                    _ => Selection::Whole,
                };
                observed[*class as usize].selection.extend(selection);
            }
            Node::Literal(..) => {}
        }
    }
}

/// The parts of a term other than idle variables.
fn selection(term: &Term, idle: &[LocalId]) -> Selection {
    match term {
        Term::Variable(variable) if idle.contains(variable) => Selection::Nothing,
        Term::Record(_, fields) => {
            let fields: Vec<Selection> =
                fields.iter().map(|field| selection(field, idle)).collect();
            match fields.iter().all(|field| *field == Selection::Whole) {
                true => Selection::Whole,
                false => Selection::Fields(fields),
            }
        }
        _ => Selection::Whole,
    }
}
