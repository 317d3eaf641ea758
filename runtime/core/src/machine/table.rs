//! Finite-state machines as tables.

use std::borrow::Cow;
use std::fmt;

use crate::effects::Send;
use crate::fault::Fault;

/// The effects of a step besides the change of the state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Effect<M> {
    /// The messages that the step sends, in order.
    pub sends: Vec<Send<M>>,
    /// The run-time error of the step, if it fails. A failed step sends nothing and does not change
    /// the state.
    pub fault: Option<Fault>,
}

impl<M> Effect<M> {
    /// No effect.
    pub const NONE: Self = Self { sends: Vec::new(), fault: None };
}

/// The transition of a state for a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Step {
    /// The index of the message.
    pub message: u32,
    /// The index of the effect.
    pub effect: u32,
    /// The index of the next state, or [`BEYOND`](Self::BEYOND).
    pub next: u32,
}

impl Step {
    /// The value of `next` for a state that is outside the bound of the exploration, and so is not
    /// in the table.
    pub const BEYOND: u32 = u32::MAX;
}

/// A state in a transition table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The exclusive end of this state's range in the table's steps. The range begins at the `end`
    /// of the previous state.
    pub end: u32,
    /// The index of the effect that lists the actions that the state offers.
    pub offers: u32,
    /// Whether the process has halted in this state.
    pub halted: bool,
}

/// A finite-state machine. The first state is the initial one.
///
/// A state has no step for a message that it ignores: such a message changes and sends nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table<M> {
    /// The messages that the process may receive, in ascending order.
    pub(super) messages: Vec<M>,
    /// The distinct effects; the first is [`Effect::NONE`].
    pub(super) effects: Vec<Effect<M>>,
    pub(super) states: Cow<'static, [State]>,
    /// The steps of all states. The steps of each state are sorted by message.
    pub(super) steps: Cow<'static, [Step]>,
}

/// The reason why the arguments of `Table::new` do not form a valid table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TableError {
    /// There is no state.
    Empty,
    /// The messages are not ascending.
    Messages,
    /// The first effect is not [`Effect::NONE`].
    Effects,
    /// A state or step refers to something that does not exist, or the steps are not in order.
    State(usize),
}

impl fmt::Display for TableError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Empty => f.write_str("the table has no state"),
            Self::Messages => f.write_str("the messages of the table are not in order"),
            Self::Effects => f.write_str("the first effect of the table is not empty"),
            Self::State(state) => write!(f, "state {state} of the table is invalid"),
        }
    }
}

impl std::error::Error for TableError {}

impl<M: Ord> Table<M> {
    /// Builds a table from its parts, as `evc machine --format rust` prints them.
    ///
    /// # Errors
    /// If the parts do not form a valid table.
    pub fn new(
        messages: Vec<M>,
        effects: Vec<Effect<M>>,
        states: impl Into<Cow<'static, [State]>>,
        steps: impl Into<Cow<'static, [Step]>>,
    ) -> Result<Self, TableError> {
        let table = Self { messages, effects, states: states.into(), steps: steps.into() };
        if table.states.is_empty() {
            return Err(TableError::Empty);
        }
        if !table.messages.is_sorted_by(|one, other| one < other) {
            return Err(TableError::Messages);
        }
        if table.effects.first() != Some(&Effect::NONE) {
            return Err(TableError::Effects);
        }
        let is_complete =
            table.states.last().is_some_and(|state| state.end as usize == table.steps.len());
        match (0..table.len()).find(|state| !table.is_valid_state(*state)) {
            Some(state) => Err(TableError::State(state)),
            None if is_complete => Ok(table),
            None => Err(TableError::State(table.len() - 1)),
        }
    }

    /// Returns whether all indices in `state` and its steps are in range, and its steps are sorted
    /// by message.
    fn is_valid_state(&self, state: usize) -> bool {
        let (first, end) = self.step_range(state);
        let steps = self.steps.get(first..end);
        let is_valid = |step: &Step| {
            (step.message as usize) < self.messages.len()
                && (step.effect as usize) < self.effects.len()
                && ((step.next as usize) < self.len() || step.next == Step::BEYOND)
        };
        let offers = self.states.get(state).map_or(0, |state| state.offers);
        (offers as usize) < self.effects.len()
            && steps.is_some_and(|steps| {
                steps.iter().all(is_valid)
                    && steps.is_sorted_by(|one, other| one.message < other.message)
            })
    }

    /// Returns the index of `message`, or `None` if the table does not contain it.
    pub(super) fn message_index(&self, message: &M) -> Option<u32> {
        // A linear search is quicker than a binary search for the few messages that most processes
        // have.
        let place = match self.messages.len() {
            0..=8 => self.messages.iter().position(|known| known == message),
            _ => self.messages.binary_search(message).ok(),
        };
        place.map(|place| place as u32)
    }
}

impl<M> Table<M> {
    /// The number of states.
    #[expect(clippy::len_without_is_empty, reason = "every table has an initial state")]
    pub fn len(&self) -> usize {
        self.states.len()
    }

    /// Returns the messages that the process may receive, in ascending order.
    pub fn messages(&self) -> &[M] {
        &self.messages
    }

    /// The distinct effects of steps and offers.
    pub fn effects(&self) -> &[Effect<M>] {
        &self.effects
    }

    /// The states.
    pub fn states(&self) -> &[State] {
        &self.states
    }

    /// Returns the transitions from `state`, sorted by message. The result is empty if there is no
    /// such state.
    pub fn steps(&self, state: usize) -> &[Step] {
        let (first, end) = self.step_range(state);
        self.steps.get(first..end).unwrap_or(&[])
    }

    /// The steps of all states.
    pub fn all_steps(&self) -> &[Step] {
        &self.steps
    }

    /// Returns the effect with the index `effect`.
    pub fn effect(&self, effect: u32) -> &Effect<M> {
        self.effects.get(effect as usize).expect("a table refers to its own effects")
    }

    /// Returns the start and the exclusive end of the steps of `state`.
    fn step_range(&self, state: usize) -> (usize, usize) {
        let end = |state: usize| self.states.get(state).map_or(0, |state| state.end as usize);
        (state.checked_sub(1).map_or(0, end), end(state))
    }
}
