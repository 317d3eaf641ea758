//! Residuals: what the rest of a run has to satisfy to violate a claim.
//!
//! No event is counted or stored. A step rewrites the formula: each event of the run belongs to the
//! step or comes later, so `exists e. F` becomes "F for an event of this step, or `exists e. F` for
//! the later ones", and `forall e. F` likewise with "and". An atom is decided as soon as its events
//! have come. So a step followed by a run satisfies a formula exactly if the run satisfies the
//! residual, whatever the quantifiers are.

use evc_hir::LocalId;
use evc_reference::datum::Datum;

use crate::colours::NEW_COLOUR;
use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::step::{Event, EventKind};
use crate::term::{Constant, Table, Term};

/// Why the order of some outputs is unknown.
pub(crate) const DELAYED: &str = "it depends on the order of outputs, and one of them is delayed";

/// The events of a step that make a difference to a claim, in order.
#[derive(Clone, Copy)]
pub(crate) struct Step<'a> {
    pub(crate) events: &'a [Event<Constant>],
    /// The colours of each event; `None` if `before` is read as "earlier in the run".
    pub(crate) colours: Option<&'a [u64]>,
}

/// The residuals of formulas after one step, as far as they are computed.
pub(crate) type Known = Table<Formula, Formula>;

/// The events that variables stand for: one of the current step, by its index, or a later one.
pub(crate) type Chosen = Vec<(LocalId, Option<usize>)>;

impl Formulas {
    /// The residual of a formula after a step: the receipt of a message, followed by the outputs
    /// that it leads to. Variables that are not among `chosen` stay as they are.
    pub(crate) fn after(
        &mut self,
        formula: Formula,
        step: Step<'_>,
        chosen: &mut Chosen,
        known: &mut Known,
    ) -> Formula {
        // The states of a claim share most of their parts.
        let is_closed = !chosen.iter().any(|(variable, _)| self.mentions(formula, *variable));
        if is_closed && let Some(residual) = known.get(&formula) {
            return *residual;
        }
        self.rewritings += 1;
        let residual = self.rewritten(formula, step, chosen, known);
        if is_closed {
            known.insert(formula, residual);
        }
        residual
    }

    /// The residual of a formula, from those of its parts.
    fn rewritten(
        &mut self,
        formula: Formula,
        step: Step<'_>,
        chosen: &mut Chosen,
        known: &mut Known,
    ) -> Formula {
        let contents = self.contents(formula);
        // Only events that have come make a difference.
        let is_about = |(variable, event): &(LocalId, Option<usize>)| {
            event.is_some() && self.mentions(formula, *variable)
        };
        let stays = !contents.every && !chosen.iter().any(is_about);
        if stays && !contents.some {
            return formula;
        }
        match &*self.node(formula).clone() {
            Node::False | Node::True | Node::Unknown(_) => formula,
            Node::All(parts) => self.after_each(true, parts, step, chosen, known),
            Node::Any(parts) => self.after_each(false, parts, step, chosen, known),
            // The values do not depend on the run. Each alternative chooses its own value, so that
            // alternatives in which nothing has happened stay as they are.
            Node::Value { is_some: true, variable, others, body } if !contents.every => {
                let after = self.after(*body, step, chosen, known);
                if after == *body {
                    return formula;
                }
                let parts = self.alternatives(after).into_iter();
                let parts: Vec<_> =
                    parts.map(|part| self.value(true, *variable, others, part)).collect();
                self.join(false, parts)
            }
            Node::Value { .. } => self
                .rebuilt(formula, &mut |formulas, body| formulas.after(body, step, chosen, known)),
            // The event is a later one, or one of the step. Each quantifier tries all of them, so
            // one event can have several roles.
            Node::Event(events, variable, body) => {
                let mut parts = Vec::with_capacity(step.events.len() + 1);
                chosen.push((*variable, None));
                parts.push(match stays && !self.contents(*body).some {
                    true => formula,
                    false => {
                        let later = self.after(*body, step, chosen, known);
                        self.event(*events, *variable, later)
                    }
                });
                chosen.pop();
                for at in 0..step.events.len() {
                    chosen.push((*variable, Some(at)));
                    parts.push(self.after(*body, step, chosen, known));
                    chosen.pop();
                }
                self.join(*events != Events::Some, parts)
            }
            Node::Literal(atom, truth) => self.atom_after(atom, *truth, step, chosen),
        }
    }

    /// A formula with an event for a variable, in which quantifiers stay as they are.
    pub(crate) fn at(
        &mut self,
        formula: Formula,
        variable: LocalId,
        event: &Event<Constant>,
    ) -> Formula {
        let step = Step { events: std::slice::from_ref(event), colours: None };
        let chosen = vec![(variable, Some(0))];
        self.map(formula, variable, &mut |formulas, atom, truth| {
            Some(formulas.atom_after(atom, truth, step, &chosen))
        })
    }

    fn after_each(
        &mut self,
        is_all: bool,
        parts: &[Formula],
        step: Step<'_>,
        chosen: &mut Chosen,
        known: &mut Known,
    ) -> Formula {
        let mut found = Vec::with_capacity(parts.len());
        for part in parts {
            let part = self.after(*part, step, chosen, known);
            if part == Self::is(!is_all) {
                return part;
            }
            found.push(part);
        }
        self.join(is_all, found)
    }

    /// An atom that has a truth value, as far as a step decides it.
    fn atom_after(&mut self, atom: &Atom, truth: bool, step: Step<'_>, chosen: &Chosen) -> Formula {
        let event = |variable: &LocalId| {
            let choice = chosen.iter().rev().find(|(other, _)| other == variable);
            choice.map(|(_, event)| *event)
        };
        match atom {
            // The value is one of those that the class has there.
            Atom::Observes { class, value, event: at } if let Some(Some(at)) = event(at) => {
                let values = step.events[at].values[*class as usize].iter();
                let equal = |constant: &Constant| {
                    self.equation(value.clone(), Term::Constant(*constant), truth)
                };
                let equal: Vec<Formula> = values.map(equal).collect();
                self.join(!truth, equal)
            }
            Atom::At(at, here) if let Some(Some(at)) = event(at) => {
                let loc = self.location(&step.events[at]);
                self.equation(here.clone(), loc, truth)
            }
            Atom::Coloured(colour, at) if let Some(Some(at)) = event(at) => {
                let colours = step.colours.expect("only coloured steps lead to colours");
                Self::is((colours[at] >> colour & 1 == 1) == truth)
            }
            // An event of this step never equals a later event.
            Atom::Same(a, b)
                if let (Some(a), Some(b)) = (event(a), event(b))
                    && a.or(b).is_some() =>
            {
                Self::is((a == b) == truth)
            }
            Atom::Before { first, second, here } => match (event(first), event(second)) {
                (Some(Some(a)), Some(Some(b))) => self.within(step, a, b, here.is_some(), truth),
                (Some(Some(a)), Some(None)) => self.before_later(step, a, *second, here, truth),
                // A later event causes no earlier one.
                (Some(None), Some(Some(_))) => Self::is(!truth),
                _ => self.literal(atom.clone(), truth),
            },
            // Its events have not come, or it is about values.
            Atom::Observes { .. }
            | Atom::At(..)
            | Atom::Coloured(..)
            | Atom::Same(..)
            | Atom::Equal(..)
            | Atom::Member { .. }
            | Atom::Holds(_) => self.literal(atom.clone(), truth),
        }
    }

    /// Whether an event of a step comes before another event of the same step. Only the receipt
    /// causes others; outputs to the same location are in order.
    fn within(
        &mut self,
        step: Step<'_>,
        first: usize,
        second: usize,
        is_local: bool,
        truth: bool,
    ) -> Formula {
        let is_here = step.events[first].loc == step.events[second].loc;
        if is_here && first != second && step.events[first.min(second)].kind == EventKind::Delayed {
            return self.unknown(DELAYED);
        }
        let is_cause = step.events[first].kind == EventKind::Receipt && !is_local;
        Self::is((first < second && (is_here || is_cause)) == truth)
    }

    /// Whether an event of a step comes before an event of a later step. If `here` is given, both
    /// have to be at that location.
    fn before_later(
        &mut self,
        step: Step<'_>,
        first: usize,
        second: LocalId,
        here: &Option<Term>,
        truth: bool,
    ) -> Formula {
        let first = &step.events[first];
        let loc = self.location(first);
        let is_before = match (here, first.kind, step.colours) {
            (Some(here), ..) => self.equation(here.clone(), loc, truth),
            // An external location sends nothing, so an output causes only later ones there.
            (None, EventKind::Output | EventKind::Delayed, _) => {
                self.literal(Atom::At(second, loc), truth)
            }
            (None, EventKind::Receipt, Some(_)) => {
                self.literal(Atom::Coloured(NEW_COLOUR, second), truth)
            }
            // `Reading` says when this finds every violation.
            (None, EventKind::Receipt, None) => Self::is(truth),
        };
        if first.kind != EventKind::Delayed {
            return is_before;
        }
        let unknown = self.unknown(DELAYED);
        self.join(truth, [is_before, unknown])
    }

    fn location(&mut self, event: &Event<Constant>) -> Term {
        Term::Constant(self.values.constant(Datum::loc(event.loc)))
    }
}
