//! The sequential objects.
//!
//! An object knows all calls of its history. So it merges states that no call tells apart, and
//! refuses steps that a later call would contradict. Neither changes a verdict.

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
    /// Whatever value suits the next call.
    Any,
    Value(Text),
    /// A value that no call finds, not even after appends.
    Unread,
    /// The elements of a queue, with `None` for those that no certain call dequeues.
    Queue(Vec<Option<Text>>),
}

impl State {
    /// About the number of its words in memory.
    pub fn size(&self) -> usize {
        match self {
            Self::Any | Self::Unread => 0,
            Self::Value(text) => text.len() / 8,
            Self::Queue(elements) => 2 * elements.len(),
        }
    }
}

/// An object with what its calls find.
pub struct Sequential<'c> {
    object: Object,
    /// The values that calls find.
    found: BTreeSet<&'c str>,
    /// The certain dequeue of each element that is enqueued once and dequeued once.
    dequeues: BTreeMap<&'c str, &'c Call>,
    /// The index of the invocation of the first uncertain dequeue.
    first_loss: Option<usize>,
}

/// The value that an operation has to find.
pub fn expected(operation: &Operation) -> Option<&Text> {
    match operation {
        Operation::Read(found) | Operation::Dequeue(found) => found.as_ref(),
        Operation::Swap(old, _) => Some(old),
        Operation::Write(_) | Operation::Append(_) | Operation::Enqueue(_) => None,
    }
}

/// The value or the element that an operation leaves, whatever was there before.
pub fn left(operation: &Operation) -> Option<&Text> {
    match operation {
        Operation::Write(new) | Operation::Swap(_, new) | Operation::Enqueue(new) => Some(new),
        Operation::Read(_) | Operation::Append(_) | Operation::Dequeue(_) => None,
    }
}

impl<'c> Sequential<'c> {
    pub fn new(object: Object, calls: &'c [Call]) -> Self {
        let found = calls.iter().filter_map(|call| expected(&call.operation)).map(|it| &**it);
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

    pub fn initial(&self, start: &Start) -> State {
        match (start, self.object) {
            (Start::Empty, Object::Register) => self.value(NIL),
            (Start::Empty, Object::Store) => self.value(""),
            (Start::Empty, Object::Queue) => State::Queue(Vec::new()),
            (_, Object::Queue) => panic!("a queue begins empty"),
            (Start::Value(text), _) => self.value(text),
            (Start::Any, _) => State::Any,
        }
    }

    /// The state with a value.
    fn value(&self, text: &str) -> State {
        let next = self.found.range(text..).next();
        let may_be_found = |found: &&str| match self.object {
            Object::Store => found.starts_with(text),
            Object::Register | Object::Queue => *found == text,
        };
        if next.is_some_and(may_be_found) { State::Value(text.into()) } else { State::Unread }
    }

    /// Whether an order may need an uncertain call with an operation.
    pub fn may_need(&self, operation: &Operation) -> bool {
        match operation {
            Operation::Read(_) => false,
            Operation::Write(new) | Operation::Swap(_, new) | Operation::Enqueue(new) => {
                self.value(new) != State::Unread
            }
            Operation::Append(rest) => self.found.iter().any(|found| found.contains(&**rest)),
            Operation::Dequeue(_) => true,
        }
    }

    /// The state after an operation, if that can happen with its result.
    pub fn after(&self, operation: &Operation, state: &State) -> Option<State> {
        let has =
            |text: &Text| matches!(state, State::Value(own) if own == text) || *state == State::Any;
        match (operation, state) {
            (Operation::Read(Some(found)), _) => has(found).then(|| self.value(found)),
            (Operation::Write(new), _) => Some(self.value(new)),
            (Operation::Swap(old, new), _) => has(old).then(|| self.value(new)),
            (Operation::Append(rest), State::Value(text)) => {
                Some(self.value(&format!("{text}{rest}")))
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

    /// Whether an operation fits a state, and changes no state that it fits.
    pub fn observes(&self, operation: &Operation, state: &State) -> bool {
        match (operation, state) {
            (Operation::Read(Some(found)), State::Value(own)) => found == own,
            (Operation::Swap(old, new), State::Value(own)) => old == own && new == own,
            (Operation::Dequeue(Some(found)), State::Queue(queue)) => {
                queue.is_empty() && **found == *NIL
            }
            _ => false,
        }
    }

    /// The moment by which all elements that are enqueued before a call have left the queue: the
    /// end of the dequeue of its own element, or its own end if it finds the queue empty.
    pub fn deadline(&self, call: &Call) -> Option<Moment> {
        match &call.operation {
            Operation::Enqueue(element) => self.dequeues.get(&**element)?.ended,
            Operation::Dequeue(Some(found)) if **found == *NIL => call.ended,
            _ => None,
        }
    }

    /// Whether an element may leave a queue before a moment.
    pub fn may_leave(&self, element: &str, limit: Moment) -> bool {
        self.may_leave_as(self.found.get(element).copied(), limit)
    }

    /// The same for an element as a state has it.
    fn may_leave_as(&self, element: Option<&str>, limit: Moment) -> bool {
        match element {
            Some(element) => self.dequeues.get(element).is_none_or(|call| call.began < limit),
            None => self.first_loss.is_some_and(|began| began < limit.index),
        }
    }

    /// Whether one element may leave a queue before another.
    fn may_precede(&self, first: Option<&str>, second: &str) -> bool {
        let limit = self.dequeues.get(second).and_then(|call| call.ended);
        limit.is_none_or(|limit| self.may_leave_as(first, limit))
    }
}
