//! The propositions that the forms of properties stand for (`properties.md` of the manual).
//!
//! Every form except `convergence` and the global invariants says that the body holds for all
//! events and values that satisfy some hypotheses. The search and the prover translate these
//! hypotheses, and [`crate::semantics`] prints them. The run checker of `evc-reference` must not
//! use them: it evaluates the forms with its own code, and so checks these definitions
//! independently.

use crate::ty::{Con, TyId, View};
use crate::{DefId, DefKind, Expr, ExprKind, Hir, Pat, Property, PropertyKind, StateKind, With};

/// A variable that stands for an event. The variants are in chronological order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Event {
    /// The event of the first value.
    First,
    /// The event that makes progress.
    Between,
    /// The event of the second value.
    Second,
}

/// A variable for a value of a class.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Value {
    /// The first value.
    First,
    /// The second value.
    Second,
    /// The value of the class after `with`.
    Input,
    /// The state in the condition of a `progress`.
    State,
}

/// A hypothesis. The variables that it introduces are in scope in the hypotheses that follow it,
/// and in the body.
#[derive(Clone, Debug)]
pub enum Hypothesis<'h> {
    /// An event happens. This introduces the variable.
    Happens(Event),
    /// A class has a value. This introduces the variables of the value.
    Observes(Observation<'h>),
    /// The first event precedes the second at the same location.
    Before(Event, Event),
    /// The first event precedes the second at the same location, or is the second.
    BeforeOrSame(Event, Event),
    /// A proposition written in the specification holds.
    Holds(&'h Expr),
    /// Some events and values satisfy these hypotheses. Their variables are not in scope outside.
    Exists(Vec<Hypothesis<'h>>),
}

/// The value of a class at an event.
#[derive(Clone, Copy, Debug)]
pub struct Observation<'h> {
    /// The class, applied to its arguments.
    pub class: &'h Expr,
    /// The variable for the value.
    pub value: Value,
    /// The pattern that destructures the value, if the property has one.
    pub pattern: Option<&'h Pat>,
    /// The event.
    pub event: Event,
    /// Whether it is the value that a `State` has before the event, instead of after it.
    pub is_before: bool,
}

impl Property {
    /// Returns the hypotheses under which the body must hold, for all values of
    /// [`Self::variables`]. Returns `None` for a `convergence` or a global invariant, which are
    /// about states rather than events.
    pub fn hypotheses(&self) -> Option<Vec<Hypothesis<'_>>> {
        let first = Hypothesis::Observes(self.first_observation());
        let mut hypotheses = vec![Hypothesis::Happens(Event::First)];
        match self.kind {
            PropertyKind::Invariant => hypotheses.push(first),
            PropertyKind::Ordering | PropertyKind::Consistency => {
                hypotheses.push(first);
                hypotheses.extend(self.later_value_hypotheses());
            }
            PropertyKind::Memory => {
                hypotheses.extend([self.input_hypothesis(Event::First), first]);
                hypotheses.extend(self.later_value_hypotheses());
            }
            PropertyKind::Progress => {
                hypotheses.push(first);
                hypotheses.extend(self.later_value_hypotheses());
                hypotheses.push(Hypothesis::Exists(self.progress_hypotheses()));
            }
            PropertyKind::Convergence
            | PropertyKind::PairInvariant
            | PropertyKind::MapInvariant
            | PropertyKind::MapConvergence
            | PropertyKind::Condition => return None,
        }
        Some(hypotheses)
    }

    /// Returns the observation that the class has the first value at the first event.
    fn first_observation(&self) -> Observation<'_> {
        Observation {
            class: &self.class,
            value: Value::First,
            pattern: Some(&self.first),
            event: Event::First,
            is_before: false,
        }
    }

    /// Returns the hypotheses that the class has the second value at a later event of the same
    /// location.
    fn later_value_hypotheses(&self) -> [Hypothesis<'_>; 3] {
        let second = Observation {
            value: Value::Second,
            pattern: Some(self.second.as_ref().expect("the grammar requires two patterns")),
            event: Event::Second,
            ..self.first_observation()
        };
        [
            Hypothesis::Happens(Event::Second),
            Hypothesis::Observes(second),
            Hypothesis::Before(Event::First, Event::Second),
        ]
    }

    /// Returns the hypothesis that the class after `with` has a value at `event`.
    fn input_hypothesis(&self, event: Event) -> Hypothesis<'_> {
        let With { class, pattern, .. } = self.with_clause();
        let pattern = pattern.as_ref();
        let value = Value::Input;
        Hypothesis::Observes(Observation { class, value, pattern, event, is_before: false })
    }

    /// Returns the hypotheses about the event that makes progress between the first and the second
    /// event.
    fn progress_hypotheses(&self) -> Vec<Hypothesis<'_>> {
        use Event::{Between, First, Second};
        let mut hypotheses = vec![Hypothesis::Happens(Between), self.input_hypothesis(Between)];
        // A `State` shows the effect of an event at the event itself, a `Memory` only after it.
        hypotheses.extend(if self.is_state {
            [Hypothesis::Before(First, Between), Hypothesis::BeforeOrSame(Between, Second)]
        } else {
            [Hypothesis::Before(Between, Second), Hypothesis::BeforeOrSame(First, Between)]
        });
        if let Some((pattern, condition)) = &self.with_clause().condition {
            let state = Observation {
                class: &self.class,
                value: Value::State,
                pattern: Some(pattern),
                event: Between,
                is_before: self.is_state,
            };
            hypotheses.extend([Hypothesis::Observes(state), Hypothesis::Holds(condition)]);
        }
        hypotheses
    }

    /// Returns the `with` clause, which every `progress` and `memory` property has.
    fn with_clause(&self) -> &With {
        self.with.as_ref().expect("the grammar requires `with` in `progress` and `memory`")
    }
}

impl Hir {
    /// Converts the `Memory` class `class` to the `State` class with the same transitions. Returns
    /// `None` unless `class` is the memory of a process, or the name of a non-generic `Memory`,
    /// applied to its arguments.
    pub fn state_of_memory(&self, class: &Expr) -> Option<Expr> {
        let kind = match &class.kind {
            ExprKind::Apply(function, argument) => {
                ExprKind::Apply(self.state_of_memory(function)?.into(), argument.clone())
            }
            // `P'state` follows `P'memory`, and has the same type variables.
            ExprKind::Global(id, types) if self[*id].kind == DefKind::ProcessState => {
                let is_memory = self[*id].name.ends_with("'memory");
                is_memory.then(|| ExprKind::Global(DefId(id.0 + 1), types.clone()))?
            }
            ExprKind::Global(id, types)
                if types.is_empty() && self[*id].kind != DefKind::LetRec =>
            {
                return self.state_of_memory(&self[*id].body);
            }
            ExprKind::Lambda(pat, body) => {
                ExprKind::Lambda(pat.clone(), self.state_of_memory(body)?.into())
            }
            ExprKind::State(StateKind::Memory, initial, transitions, reset) => ExprKind::State(
                StateKind::State,
                initial.clone(),
                transitions.clone(),
                reset.clone(),
            ),
            _ => return None,
        };
        Some(Expr { kind, ty: class.ty, span: class.span })
    }

    /// Returns the type of the values that `class` produces.
    ///
    /// # Panics
    /// If `class` is not a class. A tree without errors observes only classes.
    pub fn value_type(&self, class: &Expr) -> TyId {
        let View::Con(Con::Class, [ty]) = self.types.view(class.ty) else {
            panic!("the type checker accepts only classes here");
        };
        *ty
    }
}
