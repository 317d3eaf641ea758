//! The properties of a violation that follow from its form, before any event.

use evc_hir::LocalId;

use crate::formula::{Atom, Events, Formula, Formulas, Node};

/// The form of a violation.
#[derive(Clone, Copy, Debug)]
pub struct Form {
    /// Whether "earlier in the run" can stand for `before`.
    pub reading: Reading,
    /// Whether it asks for causes.
    pub has_causes: bool,
    /// Whether it compares the order of events at a location, or requires a cause.
    pub needs_order: bool,
    /// Whether it is one event.
    pub is_single: bool,
    /// Whether all its events happen at one location.
    pub is_local: bool,
    /// Whether it requires something of events that are still to come, so that only complete runs
    /// violate the claim.
    pub is_liveness: bool,
    /// Whether some way to violate the claim does.
    pub may_stay_open: bool,
    /// Whether it requires a later event after each event, so that no run with a last event
    /// violates the claim.
    pub is_endless: bool,
}

/// Whether a search finds every violation if it reads `before` as "earlier in the run".
///
/// Each cause is earlier, so a violation that needs causes is found; the definition of the language
/// refutes runs in which the events are only earlier. A violation that needs an event not to be a
/// cause is found if independent steps can be exchanged until this event is later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// It does: the violation never needs an event not to be a cause of another.
    Complete,
    /// The violation needs some events not to be causes of one particular event. In some order of
    /// the run, only the causes of that event come before it.
    Causes,
    /// The violation needs some events not to be effects of one particular event. In some order of
    /// a run that ends, only the effects of that event come after it.
    Effects,
    /// There may be no order of the run that shows the violation.
    Incomplete,
}

/// One side of `first before second`.
type Side = fn(LocalId, LocalId) -> LocalId;

impl Formulas {
    /// The form of a violation with these alternatives.
    pub(crate) fn form(&mut self, violation: Formula, alternatives: &[Formula]) -> Form {
        let reading = if !self.has_atom(violation, &denies_cause) {
            Reading::Complete
        } else if self.has_pivot(violation, |_, second| second) {
            Reading::Causes
        } else if self.has_pivot(violation, |first, _| first) {
            Reading::Effects
        } else {
            Reading::Incomplete
        };
        let is_cause = |atom: &Atom, _| matches!(atom, Atom::Before { here: None, .. });
        let is_order =
            |atom: &Atom, truth| matches!(atom, Atom::Before { .. }) && !denies_cause(atom, truth);
        let needed: Vec<Needed> =
            alternatives.iter().map(|formula| self.needed(*formula)).collect();
        Form {
            reading,
            has_causes: self.has_atom(violation, &is_cause),
            needs_order: self.has_atom(violation, &is_order),
            is_single: needed.iter().all(|needs| !needs.is_open && needs.events.len() <= 1),
            is_local: needed.iter().all(Needed::is_local),
            is_liveness: violation != Formula::FALSE
                && alternatives.iter().all(|formula| self.is_liveness(*formula)),
            may_stay_open: alternatives.iter().any(|formula| self.is_liveness(*formula)),
            is_endless: self.is_endless(violation, &[]),
        }
    }

    /// Whether each way to satisfy a formula chooses one event that is on this side of every
    /// `before` that has to be false.
    fn has_pivot(&self, formula: Formula, side: Side) -> bool {
        let node = &**self.node(formula);
        let mut denying = node.parts().iter().filter(|part| self.has_atom(**part, &denies_cause));
        match node {
            Node::Any(_) => denying.all(|part| self.has_pivot(*part, side)),
            Node::Event(Events::Some, variable, body) => {
                let is_other = |atom: &Atom, truth| match atom {
                    Atom::Before { first, second, .. } => {
                        denies_cause(atom, truth) && side(*first, *second) != *variable
                    }
                    _ => false,
                };
                !self.has_atom(*body, &is_other) || self.has_pivot(*body, side)
            }
            Node::All(_) | Node::Value { is_some: true, .. } => {
                denying.next().is_none_or(|part| self.has_pivot(*part, side))
                    && denying.next().is_none()
            }
            _ => !self.has_atom(formula, &denies_cause),
        }
    }

    /// The events that a formula needs.
    fn needed(&self, formula: Formula) -> Needed {
        let mut needed = Needed::default();
        let mut left = vec![formula];
        while let Some(formula) = left.pop() {
            match &**self.node(formula) {
                Node::All(parts) => left.extend(parts),
                Node::Value { is_some: true, body, .. } => left.push(*body),
                Node::Event(Events::Some, variable, body) => {
                    // Instances of one quantifier have the same variable.
                    needed.is_open |= needed.events.contains(variable);
                    needed.events.push(*variable);
                    left.push(*body);
                }
                Node::Literal(Atom::Before { first, second, here: Some(_) }, true)
                | Node::Literal(Atom::Same(first, second), true) => {
                    needed.together.push([*first, *second]);
                }
                Node::Any(_) | Node::Event(..) | Node::Value { .. } => {
                    needed.is_open |= self.contents(formula).some;
                }
                Node::Literal(..) | Node::False | Node::True | Node::Unknown(_) => {}
            }
        }
        needed
    }

    /// Whether a formula requires something of all events, also of those that are still to come.
    fn is_liveness(&mut self, formula: Formula) -> bool {
        match &*self.node(formula).clone() {
            Node::All(parts) => parts.iter().any(|part| self.is_liveness(*part)),
            Node::Event(Events::Some, _, body) | Node::Value { body, .. } => {
                self.is_liveness(*body)
            }
            Node::Event(Events::Every, variable, body) => {
                self.of_later(*body, *variable) != Formula::TRUE
            }
            _ => false,
        }
    }

    /// Whether a formula requires an event for each of the events that are still to come.
    pub(crate) fn recurs(&mut self, formula: Formula) -> bool {
        let contents = self.contents(formula);
        match &*self.node(formula).clone() {
            _ if !(contents.some && contents.every) => false,
            Node::Event(Events::Every, variable, body) => {
                let later = self.of_later(*body, *variable);
                self.contents(later).some
            }
            Node::Event(Events::EverySoFar, ..) => false,
            // An infinite run can satisfy an assumption that is open after each of its prefixes.
            Node::All(parts)
                if parts
                    .iter()
                    .any(|part| !self.contents(*part).some && self.is_liveness(*part))
                    && parts.iter().any(|part| self.assumes_responses(*part)) =>
            {
                true
            }
            node => node.parts().iter().any(|part| self.recurs(*part)),
        }
    }

    /// Whether a formula has an assumption that requires an event for each event.
    fn assumes_responses(&self, formula: Formula) -> bool {
        match &**self.node(formula) {
            Node::Event(Events::EverySoFar, _, body) => self.contents(*body).some,
            node => node.parts().iter().any(|part| self.assumes_responses(*part)),
        }
    }

    /// A formula for an event that is later than all others.
    fn of_later(&mut self, formula: Formula, event: LocalId) -> Formula {
        self.map(formula, event, &mut |_, atom, truth| match atom {
            Atom::Before { first, .. } if *first == event => Some(Self::is(!truth)),
            Atom::Before { here: None, .. } => Some(Self::is(truth)),
            Atom::Same(..) => Some(Self::is(!truth)),
            _ => None,
        })
    }

    /// Whether a formula requires something after each event. `every` has the variables of the
    /// enclosing quantifiers over all events.
    fn is_endless(&self, formula: Formula, every: &[LocalId]) -> bool {
        match &**self.node(formula) {
            Node::Any(parts) => parts.iter().all(|part| self.is_endless(*part, every)),
            Node::Event(Events::Every, variable, body) => {
                self.is_endless(*body, &[every, &[*variable]].concat())
            }
            Node::Literal(Atom::Before { first, .. }, true) => every.contains(first),
            node => node.parts().iter().any(|part| self.is_endless(*part, every)),
        }
    }
}

/// Whether a literal says that an event is no cause of another one.
fn denies_cause(atom: &Atom, truth: bool) -> bool {
    !truth && matches!(atom, Atom::Before { here: None, .. })
}

/// The events that a violation needs.
#[derive(Default)]
struct Needed {
    events: Vec<LocalId>,
    /// Pairs of them that happen at one location.
    together: Vec<[LocalId; 2]>,
    /// Whether it may need others.
    is_open: bool,
}

impl Needed {
    /// Whether all of them happen at one location.
    fn is_local(&self) -> bool {
        let mut linked: Vec<LocalId> = self.events.iter().copied().take(1).collect();
        while let Some(pair) =
            self.together.iter().find(|pair| linked.contains(&pair[0]) != linked.contains(&pair[1]))
        {
            linked.extend(pair);
        }
        !self.is_open && self.events.iter().all(|event| linked.contains(event))
    }
}
