//! Residuals: what the rest of a run has to satisfy to violate a claim.
//!
//! No event is counted or stored. A step rewrites the formula: each event of the run is one of the
//! step or comes later, so `exists e. F` becomes "F for an event of this step, or `exists e. F` for
//! the later ones", and `forall e. F` likewise with "and". An atom is decided as soon as its events
//! have come. So a step followed by a run satisfies a formula exactly if the run satisfies the
//! residual, whatever the quantifiers are.

use evc_hir::LocalId;
use evc_reference::datum::Datum;
use evc_runtime::Loc;

use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::term::{Constant, Term};

/// An event as a claim observes it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Moment {
    /// Where it happens.
    pub(crate) loc: Loc,
    /// For an output: whether it is sent with a delay.
    pub(crate) output: Option<bool>,
    /// The values of each observed class.
    pub(crate) seen: Vec<Vec<Constant>>,
}

/// The events that variables stand for: one of the current step, by its index, or a later one.
pub(crate) type Chosen = Vec<(LocalId, Option<usize>)>;

impl Formulas {
    /// The residual of a formula after a step: the receipt of a message, followed by the outputs
    /// that it leads to. Variables that are not among `chosen` stay as they are.
    pub(crate) fn after(
        &mut self,
        formula: Formula,
        step: &[Moment],
        chosen: &mut Chosen,
    ) -> Formula {
        let contents = self.contents(formula);
        // Only events that have come make a difference.
        let is_about = |(own, event): &(LocalId, Option<usize>)| {
            event.is_some() && self.mentions(formula, *own)
        };
        let stays = !contents.every && !chosen.iter().any(is_about);
        if stays && !contents.some {
            return formula;
        }
        match &*self.node(formula).clone() {
            Node::False | Node::True | Node::Unknown(_) => formula,
            Node::All(parts) => self.after_each(true, parts, step, chosen),
            Node::Any(parts) => self.after_each(false, parts, step, chosen),
            Node::Value { is_some, variable, others, body } => {
                let body = self.after(*body, step, chosen);
                self.value(*is_some, *variable, others, body)
            }
            Node::Event(events, variable, body) => {
                let mut parts = Vec::with_capacity(step.len() + 1);
                chosen.push((*variable, None));
                parts.push(match stays && !self.contents(*body).some {
                    true => formula,
                    false => {
                        let later = self.after(*body, step, chosen);
                        self.event(*events, *variable, later)
                    }
                });
                chosen.pop();
                for at in 0..step.len() {
                    chosen.push((*variable, Some(at)));
                    parts.push(self.after(*body, step, chosen));
                    chosen.pop();
                }
                self.join(*events != Events::Some, parts)
            }
            Node::Literal(atom, truth) => self.atom_after(atom, *truth, step, chosen),
        }
    }

    /// A formula with an event for a variable, in which quantifiers stay as they are.
    pub(crate) fn at(&mut self, formula: Formula, variable: LocalId, moment: &Moment) -> Formula {
        let (step, chosen) = (std::slice::from_ref(moment), vec![(variable, Some(0))]);
        self.map(formula, &mut |formulas, part| match part {
            Node::Literal(atom, truth) => Some(formulas.atom_after(atom, *truth, step, &chosen)),
            _ => None,
        })
    }

    fn after_each(
        &mut self,
        is_all: bool,
        parts: &[Formula],
        step: &[Moment],
        chosen: &mut Chosen,
    ) -> Formula {
        let mut found = Vec::with_capacity(parts.len());
        for part in parts {
            let part = self.after(*part, step, chosen);
            if part == Self::is(!is_all) {
                return part;
            }
            found.push(part);
        }
        self.join(is_all, found)
    }

    fn atom_after(
        &mut self,
        atom: &Atom,
        truth: bool,
        step: &[Moment],
        chosen: &Chosen,
    ) -> Formula {
        let event = |variable: &LocalId| {
            let own = chosen.iter().rev().find(|(own, _)| own == variable);
            own.map(|(_, event)| *event)
        };
        match atom {
            Atom::Observes { class, value, event: at } => match event(at) {
                Some(Some(at)) => {
                    let seen = step[at].seen[*class as usize].clone().into_iter();
                    let equal = seen.map(|own| (value.clone(), Term::Constant(own)));
                    let equal: Vec<Formula> =
                        equal.map(|(value, own)| self.equation(value, own, truth)).collect();
                    self.join(!truth, equal)
                }
                _ => self.literal(atom.clone(), truth),
            },
            Atom::Before { first, second, here } => match (event(first), event(second)) {
                (Some(Some(a)), Some(Some(b))) => self.order(a, b, here.is_some(), truth, step),
                (Some(Some(a)), Some(None)) => {
                    self.before_later(&step[a], *second, here.as_ref(), truth)
                }
                // A later event causes no earlier one.
                (Some(None), Some(Some(_))) => Self::is(!truth),
                _ => self.literal(atom.clone(), truth),
            },
            Atom::Same(a, b) => match (event(a), event(b)) {
                (Some(None), Some(None)) | (None, _) | (_, None) => {
                    self.literal(atom.clone(), truth)
                }
                (a, b) => Self::is((a == b) == truth),
            },
            Atom::At(at, here) => match event(at) {
                Some(Some(at)) => {
                    let loc = self.values.constant(Datum::loc(step[at].loc));
                    self.equation(here.clone(), Term::Constant(loc), truth)
                }
                _ => self.literal(atom.clone(), truth),
            },
            Atom::Equal(..) | Atom::Holds(_) => self.literal(atom.clone(), truth),
        }
    }

    /// Whether an event of a step comes before another one. Only the receipt causes others; outputs
    /// to the same location are in order.
    fn order(
        &mut self,
        first: usize,
        second: usize,
        is_local: bool,
        truth: bool,
        step: &[Moment],
    ) -> Formula {
        let is_here = step[first].loc == step[second].loc;
        let earlier = &step[first.min(second)];
        if is_here && first != second && earlier.output == Some(true) {
            return self.unknown(DELAYED);
        }
        let is_cause = step[first].output.is_none() && !is_local;
        Self::is((first < second && (is_here || is_cause)) == truth)
    }

    /// Whether an event of a step comes before a later one. If a process takes part, "earlier in
    /// the run" counts as "before".
    fn before_later(
        &mut self,
        first: &Moment,
        second: LocalId,
        here: Option<&Term>,
        truth: bool,
    ) -> Formula {
        let loc = Term::Constant(self.values.constant(Datum::loc(first.loc)));
        let is_here = match here {
            Some(here) => self.equation(here.clone(), loc, truth),
            // An external location causes nothing elsewhere.
            None if first.output.is_some() => self.literal(Atom::At(second, loc), truth),
            None => return Self::is(truth),
        };
        if first.output == Some(true) {
            let unknown = self.unknown(DELAYED);
            return self.join(truth, [is_here, unknown]);
        }
        is_here
    }
}

/// Why the order of some outputs is unknown.
const DELAYED: &str = "it depends on the order of outputs of which one is sent with a delay";
