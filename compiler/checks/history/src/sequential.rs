//! The sequential specifications of the objects.
//!
//! A specification has access to all calls of its history. So it merges states that no call
//! distinguishes, and rejects steps that a later call would contradict. Neither changes a verdict.

use std::collections::{BTreeMap, BTreeSet};

use crate::call::{Call, Moment, NIL, Object, Operation, Text};

/// The state in which an object begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Start {
    /// `nil`, the empty string or the empty queue.
    Empty,
    /// This value of a register or a store.
    Value(Text),
    /// Any value of a register or a store.
    Any,
}

/// The state of an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// An unknown value, which matches whatever the next call expects.
    Any,
    Value(Text),
    /// A value that no call observes, even after further appends.
    Unread,
    /// The elements of a queue, with `None` for each element that no `:ok` call dequeues.
    Queue(Vec<Option<Text>>),
}

impl State {
    /// Returns the approximate size of the state in words of memory.
    pub fn size_in_words(&self) -> usize {
        match self {
            Self::Any | Self::Unread => 0,
            Self::Value(text) => text.len() / 8,
            Self::Queue(elements) => 2 * elements.len(),
        }
    }
}

/// The sequential specification of an object, with the values that the calls of its history
/// observe.
pub struct Sequential<'c> {
    object: Object,
    /// The values that some call observes.
    found: BTreeSet<&'c str>,
    /// For each element that is enqueued once and dequeued once, the call that dequeues it.
    dequeues: BTreeMap<&'c str, &'c Call>,
    /// The index of the invocation of the first dequeue with an unknown outcome.
    first_loss: Option<usize>,
}

/// Returns the value that `operation` must observe: the result of a read or a dequeue, or the old
/// value of a compare-and-set.
pub fn observed_value(operation: &Operation) -> Option<&Text> {
    match operation {
        Operation::Read(found) | Operation::Dequeue(found) => found.as_ref(),
        Operation::Swap(old, _) => Some(old),
        Operation::Write(_) | Operation::Append(_) | Operation::Enqueue(_) => None,
    }
}

/// Returns the value that `operation` writes or enqueues, if that does not depend on the previous
/// state.
pub fn written_value(operation: &Operation) -> Option<&Text> {
    match operation {
        Operation::Write(new) | Operation::Swap(_, new) | Operation::Enqueue(new) => Some(new),
        Operation::Read(_) | Operation::Append(_) | Operation::Dequeue(_) => None,
    }
}

impl<'c> Sequential<'c> {
    pub fn new(object: Object, calls: &'c [Call]) -> Self {
        let found = calls.iter().filter_map(|call| observed_value(&call.operation)).map(|it| &**it);
        let mut by_element: BTreeMap<&str, Vec<&Call>> = BTreeMap::new();
        for call in calls {
            if let Operation::Enqueue(element) | Operation::Dequeue(Some(element)) = &call.operation
            {
                by_element.entry(element).or_default().push(call);
            }
        }
        let is_dequeue = |call: &Call| matches!(call.operation, Operation::Dequeue(_));
        let dequeues = by_element.into_iter().filter_map(|(element, calls)| match calls[..] {
            [one, other] if is_dequeue(one) != is_dequeue(other) => {
                Some((element, if is_dequeue(one) { one } else { other }))
            }
            _ => None,
        });
        let losses = calls.iter().filter(|call| call.operation == Operation::Dequeue(None));
        let first_loss = losses.map(|call| call.began.index).min();
        Self { object, found: found.collect(), dequeues: dequeues.collect(), first_loss }
    }

    pub fn initial_state(&self, start: &Start) -> State {
        match (start, self.object) {
            (Start::Empty, Object::Register) => self.state_with_value(NIL),
            (Start::Empty, Object::Store) => self.state_with_value(""),
            (Start::Empty, Object::Queue) => State::Queue(Vec::new()),
            (_, Object::Queue) => panic!("a queue begins empty"),
            (Start::Value(text), _) => self.state_with_value(text),
            (Start::Any, _) => State::Any,
        }
    }

    /// Returns the state that holds `text`, or `State::Unread` if no call can observe that value.
    fn state_with_value(&self, text: &str) -> State {
        let next = self.found.range(text..).next();
        let may_be_found = |found: &&str| match self.object {
            Object::Store => found.starts_with(text),
            Object::Register | Object::Queue => *found == text,
        };
        if next.is_some_and(may_be_found) { State::Value(text.into()) } else { State::Unread }
    }

    /// Returns whether a linearisation may need a call with `operation` whose outcome is unknown.
    pub fn may_need(&self, operation: &Operation) -> bool {
        match operation {
            Operation::Read(_) => false,
            Operation::Write(new) | Operation::Swap(_, new) | Operation::Enqueue(new) => {
                self.state_with_value(new) != State::Unread
            }
            Operation::Append(rest) => self.found.iter().any(|found| found.contains(&**rest)),
            Operation::Dequeue(_) => true,
        }
    }

    /// Applies `operation` to `state` and returns the next state, or `None` if the operation cannot
    /// have its recorded result there.
    pub fn apply_operation(&self, operation: &Operation, state: &State) -> Option<State> {
        let has =
            |text: &Text| matches!(state, State::Value(own) if own == text) || *state == State::Any;
        match (operation, state) {
            (Operation::Read(Some(found)), _) => has(found).then(|| self.state_with_value(found)),
            (Operation::Write(new), _) => Some(self.state_with_value(new)),
            (Operation::Swap(old, new), _) => has(old).then(|| self.state_with_value(new)),
            (Operation::Append(rest), State::Value(text)) => {
                Some(self.state_with_value(&format!("{text}{rest}")))
            }
            (Operation::Read(None) | Operation::Append(_), _) => Some(state.clone()),
            (Operation::Enqueue(element), State::Queue(queue)) => {
                let is_blocked =
                    queue.iter().any(|first| !self.may_precede(first.as_deref(), element));
                let element = self.found.contains(&**element).then(|| element.clone());
                (!is_blocked).then(|| State::Queue([&queue[..], &[element]].concat()))
            }
            (Operation::Dequeue(found), State::Queue(queue)) => {
                let Some((first, rest)) = queue.split_first() else {
                    return (found.as_deref() == Some(NIL)).then(|| state.clone());
                };
                let fits = match (found, first) {
                    (Some(_), _) => found == first,
                    (None, Some(first)) => !self.dequeues.contains_key(&**first),
                    (None, None) => true,
                };
                fits.then(|| State::Queue(rest.to_vec()))
            }
            (Operation::Enqueue(_) | Operation::Dequeue(_), _) => {
                panic!("the state of a queue is known")
            }
        }
    }

    /// Returns whether `operation` is possible in `state`, and leaves unchanged every state in
    /// which it is possible.
    pub fn is_pure_observation(&self, operation: &Operation, state: &State) -> bool {
        match (operation, state) {
            (Operation::Read(Some(found)), State::Value(own)) => found == own,
            (Operation::Swap(old, new), State::Value(own)) => old == own && new == own,
            (Operation::Dequeue(Some(found)), State::Queue(queue)) => {
                queue.is_empty() && **found == *NIL
            }
            _ => false,
        }
    }

    /// Returns the moment by which all elements enqueued before `call` must have left the queue.
    /// For an enqueue, this is the completion of its element's dequeue. For a dequeue that finds
    /// the queue empty, it is its own completion.
    pub fn deadline(&self, call: &Call) -> Option<Moment> {
        match &call.operation {
            Operation::Enqueue(element) => self.dequeues.get(&**element)?.ended,
            Operation::Dequeue(Some(found)) if **found == *NIL => call.ended,
            _ => None,
        }
    }

    /// Returns whether `element` may be dequeued before the moment `limit`.
    pub fn may_dequeue_before(&self, element: &str, limit: Moment) -> bool {
        self.may_dequeue_stored_before(self.found.get(element).copied(), limit)
    }

    /// Returns whether a stored queue element may be dequeued before `limit`. `None` is an element
    /// that no `:ok` call dequeues.
    fn may_dequeue_stored_before(&self, element: Option<&str>, limit: Moment) -> bool {
        match element {
            Some(element) => self.dequeues.get(element).is_none_or(|call| call.began < limit),
            None => self.first_loss.is_some_and(|began| began < limit.index),
        }
    }

    /// Returns whether the element `first` may be dequeued before the element `second`.
    fn may_precede(&self, first: Option<&str>, second: &str) -> bool {
        let limit = self.dequeues.get(second).and_then(|call| call.ended);
        limit.is_none_or(|limit| self.may_dequeue_stored_before(first, limit))
    }
}
