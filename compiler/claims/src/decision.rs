//! Decides residuals: whether a run violates a claim already, or if nothing more happens.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::LocalId;
use evc_reference::datum::Datum;

use crate::formula::{Atom, Events, Formula, Formulas, Node, Range};
use crate::refused::Refused;
use crate::term::{Constant, Term};

/// A truth value, if it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// It is false.
    False,
    /// It is true.
    True,
    /// It is not known, for this reason.
    Unknown(Refused),
}

/// The types of which only some values were tried, each with the number of values tried.
pub type Samples = BTreeMap<String, usize>;

impl Formulas {
    /// Whether a formula is true of a run. If the run `is_over`, no further event comes; otherwise
    /// the formula has to be true whatever comes.
    pub(crate) fn decide(
        &mut self,
        formula: Formula,
        is_over: bool,
        samples: &mut Samples,
    ) -> Truth {
        match &*self.node(formula).clone() {
            Node::False => Truth::False,
            Node::True => Truth::True,
            Node::Unknown(reason) => Truth::Unknown(self.reason(*reason).clone()),
            Node::All(parts) => {
                let parts = parts.iter().map(|part| self.decide(*part, is_over, samples));
                together(Truth::False, Truth::True, parts)
            }
            Node::Any(parts) => {
                let parts = parts.iter().map(|part| self.decide(*part, is_over, samples));
                together(Truth::True, Truth::False, parts)
            }
            Node::Event(Events::Some, ..) => Truth::False,
            Node::Event(Events::Every, ..) if !is_over => Truth::False,
            Node::Event(Events::Every | Events::EverySoFar, ..) => Truth::True,
            Node::Value { is_some, variable, others, body } => {
                self.decide_value(*is_some, *variable, others, *body, is_over, samples)
            }
            Node::Literal(..) => panic!("a residual has no free variables"),
        }
    }

    /// Whether some or every value makes a formula true. For a type with many values, it tries the
    /// values that occur. If the formula only compares the variable, it also tries a fresh value
    /// that stands for all others.
    fn decide_value(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
        is_over: bool,
        samples: &mut Samples,
    ) -> Truth {
        let range = self.variables[&variable].range.clone();
        let candidates = match &range {
            Range::Few(all) => all.clone(),
            Range::Many { ty, .. } => {
                let occurring = self.universe.values(&self.reference, *ty).into_iter().flatten();
                occurring.map(|value| self.values.constant(value)).collect()
            }
        };
        let mut instance = |formulas: &mut Self, value| {
            let instance = formulas.with(body, variable, value);
            formulas.decide(instance, is_over, samples)
        };
        let decisive = if is_some { Truth::True } else { Truth::False };
        let neutral = if is_some { Truth::False } else { Truth::True };
        let tried = candidates.iter().filter(|value| !others.contains(value));
        let known = together(decisive, neutral.clone(), tried.map(|value| instance(self, *value)));
        let Range::Many { ty, span, is_existential } = range else { return known };
        if known != neutral {
            return known;
        }
        if !self.computes_with(body, variable) {
            let fresh = self.values.constant(Datum::fresh(variable.0 as usize));
            let rest = instance(self, fresh);
            let known: BTreeSet<_> = candidates.iter().chain(others).collect();
            let is_left = known.len() < self.reference.size(ty);
            // For `forall` in the text, the definition tries no other value, so it cannot confirm
            // a violation that needs one.
            if rest == neutral || is_left && (!is_some || is_existential) {
                return rest;
            }
        }
        if is_some && !is_existential && !candidates.is_empty() {
            samples.insert(self.reference.hir().types.show(ty), candidates.len());
            return neutral;
        }
        Truth::Unknown(self.all_values_matter(ty, span))
    }

    /// Whether the value of a variable matters, not only with which other values it is equal.
    fn computes_with(&self, formula: Formula, variable: LocalId) -> bool {
        self.has_atom(formula, &|atom, _| self.atom_computes_with(atom, variable))
    }

    /// The same for an atom.
    pub(crate) fn atom_computes_with(&self, atom: &Atom, variable: LocalId) -> bool {
        let computes = |term: &Term| term.computes_with(&self.values, variable);
        // A value that occurs nowhere is unequal to every constant, but not to every result.
        let is_result = |side: &Term, other: &Term| {
            *side == Term::Variable(variable)
                && !matches!(other, Term::Constant(_) | Term::Variable(_))
        };
        match atom {
            Atom::Equal(a, b) => computes(a) || computes(b) || is_result(a, b) || is_result(b, a),
            Atom::Member { value, list } => {
                let mut variables = Vec::new();
                [value, list].iter().for_each(|term| term.variables(&self.values, &mut variables));
                variables.contains(&variable)
            }
            Atom::Holds(term) => computes(term) || *term == Term::Variable(variable),
            Atom::Observes { value, .. } | Atom::At(_, value) => computes(value),
            Atom::Before { .. } | Atom::Coloured(..) | Atom::Same(..) => false,
        }
    }
}

/// The decisive truth value if any part has it; otherwise the neutral one, if all parts are known.
fn together(decisive: Truth, neutral: Truth, parts: impl Iterator<Item = Truth>) -> Truth {
    let mut found = neutral;
    for part in parts {
        if part == decisive {
            return part;
        }
        if let Truth::Unknown(_) = part {
            found = part;
        }
    }
    found
}
