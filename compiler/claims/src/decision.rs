//! Decides residuals: whether a run violates a claim already, or if nothing more happens.

use std::collections::BTreeMap;

use evc_hir::LocalId;
use evc_reference::datum::Datum;

use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::term::Constant;

/// A truth value, if it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// It is false.
    False,
    /// It is true.
    True,
    /// It is not known, for this reason.
    Unknown(String),
}

/// The types of which only some values were tried, with the number of these.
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
            Node::Unknown(reason) => Truth::Unknown(self.reason(*reason).to_owned()),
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

    /// Whether some or every value makes a formula true. Of types with many values, those are tried
    /// that occur, and one that stands for all others if the formula only compares it.
    fn decide_value(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
        is_over: bool,
        samples: &mut Samples,
    ) -> Truth {
        let own = self.variables[&variable].clone();
        let is_complete = own.domain.is_some();
        let candidates = match own.domain {
            Some(domain) => Some(domain),
            None => self.universe.values(&self.reference, own.ty).map(|values| {
                values.into_iter().map(|value| self.values.constant(value)).collect()
            }),
        };
        let ty = self.reference.hir().types.show(own.ty);
        let count = candidates.as_ref().map_or(0, Vec::len);
        let mut found = Vec::new();
        for value in candidates.into_iter().flatten() {
            if others.contains(&value) {
                continue;
            }
            let instance = self.with(body, variable, value);
            found.push(self.decide(instance, is_over, samples));
        }
        let (decisive, neutral) =
            if is_some { (Truth::True, Truth::False) } else { (Truth::False, Truth::True) };
        let known = together(decisive.clone(), neutral.clone(), found.into_iter());
        if is_complete || known != neutral {
            return known;
        }
        // No value that occurs decides it.
        let rest = match self.computes_with(body, variable) {
            true => None,
            false => {
                let fresh = self.values.constant(Datum::fresh(variable.0 as usize));
                let instance = self.with(body, variable, fresh);
                Some(self.decide(instance, is_over, samples))
            }
        };
        match rest {
            Some(rest) if rest == neutral => neutral,
            Some(rest) if !is_some => rest,
            _ if is_some => {
                samples.insert(ty, count);
                neutral
            }
            _ if count == 0 => {
                Truth::Unknown(format!("it quantifies over all values of the type `{ty}`"))
            }
            _ => Truth::Unknown(format!(
                "it depends on more than the {count} values of type `{ty}` that occur"
            )),
        }
    }

    /// Whether the value of a variable matters, not only with which other values it is equal.
    fn computes_with(&self, formula: Formula, variable: LocalId) -> bool {
        if !self.mentions(formula, variable) {
            return false;
        }
        let computes = |term| crate::term::Term::computes_with(term, &self.values, variable);
        match &**self.node(formula) {
            Node::False | Node::True | Node::Unknown(_) => false,
            Node::All(parts) | Node::Any(parts) => {
                parts.iter().any(|part| self.computes_with(*part, variable))
            }
            Node::Event(_, _, body) | Node::Value { body, .. } => {
                self.computes_with(*body, variable)
            }
            Node::Literal(Atom::Equal(a, b), _) => computes(a) || computes(b),
            Node::Literal(Atom::Holds(_), _) => true,
            Node::Literal(Atom::Observes { value, .. }, _) => computes(value),
            Node::Literal(Atom::At(_, here), _) => computes(here),
            Node::Literal(Atom::Before { .. } | Atom::Same(..), _) => false,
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
