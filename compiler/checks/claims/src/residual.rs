//! Residuals: what the rest of a run has to satisfy to violate a claim.
//!
//! No event is counted or stored. Instead, a step rewrites the formula. Each event of the run
//! either belongs to the step or comes later. So `exists e. F` becomes "F for an event of this
//! step, or `exists e. F` over the later events", and `forall e. F` likewise with "and". An atom is
//! decided as soon as its events have happened. So a step followed by a run satisfies a formula
//! exactly if the run satisfies the residual, whatever the quantifiers are.

use evc_hir::LocalId;
use evc_reference::datum::Datum;

use crate::colours::NEW_COLOUR;
use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::step::{Event, EventKind};
use crate::term::{Constant, Table, Term};

/// The error message for a claim that depends on the order of a delayed output.
pub(crate) const DELAYED: &str =
    "it depends on the order of outputs, which evc does not know if one is sent with a delay";

/// The events of a step that affect a claim, in order.
#[derive(Clone, Copy)]
pub(crate) struct Step<'a> {
    pub(crate) events: &'a [Event<Constant>],
    /// The colours of each event; `None` if `before` is read as "earlier in the run".
    pub(crate) colours: Option<&'a [u64]>,
}

/// A cache of the residuals of formulas after one step.
pub(crate) type Known = Table<Formula, Formula>;

/// An assignment of events to variables: the index of an event of the current step, or `None` for a
/// later event.
pub(crate) type Chosen = Vec<(LocalId, Option<usize>)>;

impl Formulas {
    /// Returns the residual of `formula` after `step`, which is a receipt followed by its outputs.
    /// Event variables that are not in `chosen` stay as they are. Results are cached in `known`.
    pub(crate) fn residual_after(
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
        let residual = self.compute_residual(formula, step, chosen, known);
        if is_closed {
            known.insert(formula, residual);
        }
        residual
    }

    /// Computes the residual of `formula` after `step` from the residuals of its subformulas.
    fn compute_residual(
        &mut self,
        formula: Formula,
        step: Step<'_>,
        chosen: &mut Chosen,
        known: &mut Known,
    ) -> Formula {
        let contents = self.contents(formula);
        // Only variables whose events have happened can change the formula.
        let is_about = |(variable, event): &(LocalId, Option<usize>)| {
            event.is_some() && self.mentions(formula, *variable)
        };
        let stays = !contents.every && !chosen.iter().any(is_about);
        if stays && !contents.some {
            return formula;
        }
        match &*self.node(formula).clone() {
            Node::False | Node::True | Node::Unknown(_) => formula,
            Node::All(parts) => self.join_residuals(true, parts, step, chosen, known),
            Node::Any(parts) => self.join_residuals(false, parts, step, chosen, known),
            // The values do not depend on the run. Each alternative chooses its own value, so that
            // alternatives in which nothing has happened stay as they are.
            Node::Value { is_some: true, variable, others, body } if !contents.every => {
                let after = self.residual_after(*body, step, chosen, known);
                if after == *body {
                    return formula;
                }
                let parts = self.split_into_alternatives(after).into_iter();
                let parts: Vec<_> =
                    parts.map(|part| self.quantify_value(true, *variable, others, part)).collect();
                self.join_formulas(false, parts)
            }
            Node::Value { .. } => self.map_subformulas(formula, &mut |formulas, body| {
                formulas.residual_after(body, step, chosen, known)
            }),
            // The event is either a later event or an event of the step. Each quantifier tries all
            // events, so one event can play several roles.
            Node::Event(events, variable, body) => {
                let mut parts = Vec::with_capacity(step.events.len() + 1);
                chosen.push((*variable, None));
                parts.push(if stays && !self.contents(*body).some {
                    formula
                } else {
                    let later = self.residual_after(*body, step, chosen, known);
                    self.quantify_event(*events, *variable, later)
                });
                chosen.pop();
                for at in 0..step.events.len() {
                    chosen.push((*variable, Some(at)));
                    parts.push(self.residual_after(*body, step, chosen, known));
                    chosen.pop();
                }
                self.join_formulas(*events != Events::Some, parts)
            }
            Node::Literal(atom, truth) => self.residual_of_literal(atom, *truth, step, chosen),
        }
    }

    /// Substitutes `event` for `variable` in the atoms of `formula`, without expanding its
    /// quantifiers.
    pub(crate) fn substitute_event(
        &mut self,
        formula: Formula,
        variable: LocalId,
        event: &Event<Constant>,
    ) -> Formula {
        let step = Step { events: std::slice::from_ref(event), colours: None };
        let chosen = vec![(variable, Some(0))];
        self.map_literals(formula, variable, &mut |formulas, atom, truth| {
            Some(formulas.residual_of_literal(atom, truth, step, &chosen))
        })
    }

    /// Returns the conjunction of the residuals of `parts` if `is_all` is set, and otherwise their
    /// disjunction.
    fn join_residuals(
        &mut self,
        is_all: bool,
        parts: &[Formula],
        step: Step<'_>,
        chosen: &mut Chosen,
        known: &mut Known,
    ) -> Formula {
        let mut found = Vec::with_capacity(parts.len());
        for part in parts {
            let part = self.residual_after(*part, step, chosen, known);
            if part == Self::from_bool(!is_all) {
                return part;
            }
            found.push(part);
        }
        self.join_formulas(is_all, found)
    }

    /// Returns the residual of the literal for `atom` and `truth`, deciding it as far as the
    /// `chosen` events of `step` allow.
    fn residual_of_literal(
        &mut self,
        atom: &Atom,
        truth: bool,
        step: Step<'_>,
        chosen: &Chosen,
    ) -> Formula {
        let event = |variable: &LocalId| {
            let choice = chosen.iter().rev().find(|(other, _)| other == variable);
            choice.map(|(_, event)| *event)
        };
        match atom {
            // The value must equal one of the values that the class produces at the event.
            Atom::Observes { class, value, event: at } if let Some(Some(at)) = event(at) => {
                let values = step.events[at].values[*class as usize].iter();
                let equal = |constant: &Constant| {
                    self.equation(value.clone(), Term::Constant(*constant), truth)
                };
                let equal: Vec<Formula> = values.map(equal).collect();
                self.join_formulas(!truth, equal)
            }
            Atom::At(at, here) if let Some(Some(at)) = event(at) => {
                let loc = self.location_constant(&step.events[at]);
                self.equation(here.clone(), loc, truth)
            }
            Atom::Coloured(colour, at) if let Some(Some(at)) = event(at) => {
                let colours = step.colours.expect("only coloured steps lead to colours");
                Self::from_bool((colours[at] >> colour & 1 == 1) == truth)
            }
            // An event of this step never equals a later event.
            Atom::Same(a, b)
                if let (Some(a), Some(b)) = (event(a), event(b))
                    && a.or(b).is_some() =>
            {
                Self::from_bool((a == b) == truth)
            }
            Atom::Before { first, second, here } => match (event(first), event(second)) {
                (Some(Some(a)), Some(Some(b))) => {
                    self.before_in_same_step(step, a, b, here.is_some(), truth)
                }
                (Some(Some(a)), Some(None)) => {
                    self.before_later_event(step, a, *second, here, truth)
                }
                // A later event causes no earlier one.
                (Some(None), Some(Some(_))) => Self::from_bool(!truth),
                _ => self.literal(atom.clone(), truth),
            },
            // The events of the atom have not happened yet, or it is only about values.
            Atom::Observes { .. }
            | Atom::At(..)
            | Atom::Coloured(..)
            | Atom::Same(..)
            | Atom::Equal(..)
            | Atom::Member { .. }
            | Atom::Holds(_) => self.literal(atom.clone(), truth),
        }
    }

    /// Decides whether the event `first` comes before the event `second` of the same `step`,
    /// negated if `truth` is false. Only the receipt causes other events; outputs to the same
    /// location are ordered.
    fn before_in_same_step(
        &mut self,
        step: Step<'_>,
        first: usize,
        second: usize,
        is_local: bool,
        truth: bool,
    ) -> Formula {
        let is_here = step.events[first].loc == step.events[second].loc;
        if is_here && first != second && step.events[first.min(second)].kind == EventKind::Delayed {
            return self.unknown_formula(DELAYED);
        }
        let is_cause = step.events[first].kind == EventKind::Receipt && !is_local;
        Self::from_bool((first < second && (is_here || is_cause)) == truth)
    }

    /// Returns the formula that the event `first` of `step` comes before `second`, an event of a
    /// later step, negated if `truth` is false. If `here` is given, both have to be at that
    /// location.
    fn before_later_event(
        &mut self,
        step: Step<'_>,
        first: usize,
        second: LocalId,
        here: &Option<Term>,
        truth: bool,
    ) -> Formula {
        let first = &step.events[first];
        let loc = self.location_constant(first);
        let is_before = match (here, first.kind, step.colours) {
            (Some(here), ..) => self.equation(here.clone(), loc, truth),
            // An external location sends nothing, so an output causes only later events at that
            // location.
            (None, EventKind::Output | EventKind::Delayed, _) => {
                self.literal(Atom::At(second, loc), truth)
            }
            (None, EventKind::Receipt, Some(_)) => {
                self.literal(Atom::Coloured(NEW_COLOUR, second), truth)
            }
            // `Reading` says when this finds every violation.
            (None, EventKind::Receipt, None) => Self::from_bool(truth),
        };
        if first.kind != EventKind::Delayed {
            return is_before;
        }
        let unknown = self.unknown_formula(DELAYED);
        self.join_formulas(truth, [is_before, unknown])
    }

    fn location_constant(&mut self, event: &Event<Constant>) -> Term {
        Term::Constant(self.values.intern_constant(Datum::loc(event.loc)))
    }
}
