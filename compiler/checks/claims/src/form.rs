//! Derives the properties of a violation that follow from the form of its formula, without looking
//! at any run.

use evc_hir::LocalId;

use crate::formula::{Atom, Events, Formula, Formulas, Node};

/// The properties of a violation that follow from the form of its formula.
#[derive(Clone, Copy, Debug)]
pub struct Form {
    /// Whether a search may read `before` as "earlier in the run".
    pub reading: Reading,
    /// Whether the violation uses the causal order between events.
    pub has_causes: bool,
    /// Whether the violation compares the order of events at a location, or requires that one event
    /// causes another.
    pub needs_order: bool,
    /// Whether the violation consists of a single event.
    pub is_single: bool,
    /// Whether all events of the violation happen at one location.
    pub is_local: bool,
    /// Whether the violation constrains future events, so that only complete runs violate the
    /// claim.
    pub is_liveness: bool,
    /// Whether at least one way to violate the claim constrains future events.
    pub may_stay_open: bool,
    /// Whether the violation requires a later event after each event, so that no finite run
    /// violates the claim.
    pub is_endless: bool,
}

/// Whether a search finds every violation if it reads `before` as "earlier in the run".
///
/// Each cause is earlier than its effect, so a violation that needs causes is found; the reference
/// interpreter rejects the runs in which the events are merely earlier. A violation that needs an
/// event not to be a cause is found if independent steps can be reordered until that event is
/// later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// Every violation is found, since none needs an event not to be a cause of another.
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

/// A function that selects one side of `first before second`.
type Side = fn(LocalId, LocalId) -> LocalId;

impl Formulas {
    /// Derives the `Form` of `violation`, whose disjuncts are `alternatives`.
    pub(crate) fn analyse_form(&mut self, violation: Formula, alternatives: &[Formula]) -> Form {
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
            alternatives.iter().map(|formula| self.required_events(*formula)).collect();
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

    /// Returns whether each way to satisfy `formula` has a pivot: one existentially chosen event
    /// that is on the given `side` of every causal `before` that has to be false.
    fn has_pivot(&self, formula: Formula, side: Side) -> bool {
        let node = &**self.node(formula);
        let mut denying =
            node.subformulas().iter().filter(|part| self.has_atom(**part, &denies_cause));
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

    /// Returns the events whose existence `formula` requires, and which of them share a location.
    fn required_events(&self, formula: Formula) -> Needed {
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

    /// Returns whether `formula` constrains all events, including future events.
    fn is_liveness(&mut self, formula: Formula) -> bool {
        match &*self.node(formula).clone() {
            Node::All(parts) => parts.iter().any(|part| self.is_liveness(*part)),
            Node::Event(Events::Some, _, body) | Node::Value { body, .. } => {
                self.is_liveness(*body)
            }
            Node::Event(Events::Every, variable, body) => {
                self.assume_event_is_last(*body, *variable) != Formula::TRUE
            }
            _ => false,
        }
    }

    /// Returns whether `formula` requires a further event for each future event.
    pub(crate) fn needs_recurring_event(&mut self, formula: Formula) -> bool {
        let contents = self.contents(formula);
        match &*self.node(formula).clone() {
            _ if !(contents.some && contents.every) => false,
            Node::Event(Events::Every, variable, body) => {
                let later = self.assume_event_is_last(*body, *variable);
                self.contents(later).some
            }
            Node::Event(Events::EverySoFar, ..) => false,
            // An infinite run can satisfy an assumption that none of its prefixes has satisfied
            // yet.
            Node::All(parts)
                if parts
                    .iter()
                    .any(|part| !self.contents(*part).some && self.is_liveness(*part))
                    && parts.iter().any(|part| self.assumes_responses(*part)) =>
            {
                true
            }
            node => node.subformulas().iter().any(|part| self.needs_recurring_event(*part)),
        }
    }

    /// Returns whether `formula` contains an assumption of the form "for each event there is an
    /// event".
    fn assumes_responses(&self, formula: Formula) -> bool {
        match &**self.node(formula) {
            Node::Event(Events::EverySoFar, _, body) => self.contents(*body).some,
            node => node.subformulas().iter().any(|part| self.assumes_responses(*part)),
        }
    }

    /// Simplifies `formula` under the assumption that `event` is later than all other events.
    fn assume_event_is_last(&mut self, formula: Formula, event: LocalId) -> Formula {
        self.map_literals(formula, event, &mut |_, atom, truth| match atom {
            Atom::Before { first, .. } if *first == event => Some(Self::from_bool(!truth)),
            Atom::Before { here: None, .. } => Some(Self::from_bool(truth)),
            Atom::Same(..) => Some(Self::from_bool(!truth)),
            _ => None,
        })
    }

    /// Returns whether `formula` requires a later event after each event. `every` lists the
    /// variables of the enclosing universal quantifiers over events.
    fn is_endless(&self, formula: Formula, every: &[LocalId]) -> bool {
        match &**self.node(formula) {
            Node::Any(parts) => parts.iter().all(|part| self.is_endless(*part, every)),
            Node::Event(Events::Every, variable, body) => {
                self.is_endless(*body, &[every, &[*variable]].concat())
            }
            Node::Literal(Atom::Before { first, .. }, true) => every.contains(first),
            node => node.subformulas().iter().any(|part| self.is_endless(*part, every)),
        }
    }
}

/// Returns whether the literal `atom` with the value `truth` says that an event is not a cause of
/// another event.
fn denies_cause(atom: &Atom, truth: bool) -> bool {
    !truth && matches!(atom, Atom::Before { here: None, .. })
}

/// The events that a violation needs.
#[derive(Default)]
struct Needed {
    events: Vec<LocalId>,
    /// The pairs of events that must happen at the same location.
    together: Vec<[LocalId; 2]>,
    /// Whether the violation may need further events besides `events`.
    is_open: bool,
}

impl Needed {
    /// Returns whether all the needed events must happen at one location.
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
