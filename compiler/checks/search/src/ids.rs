//! Typed ids, so that an index into one table cannot be used with another.

use std::marker::PhantomData;
use std::ops::{Index, IndexMut};

#[cfg(test)]
mod tests;

/// A typed index.
pub(crate) trait Id: Copy + Ord {
    /// Wraps a raw number as an ID.
    fn new(number: u32) -> Self;

    /// Returns the raw number of the ID.
    fn number(self) -> u32;

    /// Returns the ID as a `usize` index.
    fn index(self) -> usize {
        self.number() as usize
    }
}

macro_rules! ids {
    ($($(#[$doc:meta])* $vis:vis $name:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        $vis struct $name(u32);

        impl Id for $name {
            fn new(number: u32) -> Self {
                Self(number)
            }

            fn number(self) -> u32 {
                self.0
            }
        }
    )*};
}

ids! {
    /// Identifies a node of a model, in the order of the model.
    pub(crate) NodeId;
    /// Identifies a distinct process of a `TransitionCache`.
    pub(crate) ProcessId;
    /// Identifies a distinct message of a `TransitionCache`. Boot messages come first, in the order
    /// of their nodes, then initial messages, then Byzantine messages.
    pub(crate) MessageId;
    /// Identifies the outcome of a process step.
    pub(crate) OutcomeId;
    /// Identifies the effects of an action besides the change of its process.
    pub(crate) EffectId;
    /// Identifies a column of a search's rows: one for each node, then one for the environment.
    pub(crate) ColumnId;
    /// Identifies a distinct component of a column.
    pub(crate) ComponentId;
    /// Identifies a distinct event of `CollapsedStates`.
    pub(crate) EventId;
    /// Identifies a distinct duration of a `Clock`.
    pub(crate) SpanId;
    /// Identifies a distinct `Timing`.
    pub(crate) TimingId;
    /// Identifies a distinct `Tick`.
    pub(crate) TickId;
    /// Identifies a *label* of transitions: a distinct set of values that an
    /// [`Observer`](crate::Observer) sees in a step. Observers number their labels in the order in
    /// which they see them.
    pub LabelId;
}

impl LabelId {
    /// Wraps a raw number as a label ID.
    pub const fn new(number: u32) -> Self {
        Self(number)
    }

    /// Returns the raw number of the label.
    pub const fn number(self) -> u32 {
        self.0
    }

    /// Returns the label ID as a `usize` index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl MessageId {
    /// Returns the ID of the boot message of `node`.
    pub(crate) fn boot(node: NodeId) -> Self {
        Self(node.0)
    }
}

impl ComponentId {
    /// A sentinel for "no component". It compares greater than all real components.
    pub(crate) const NONE: Self = Self(u32::MAX);
}

impl SpanId {
    /// The zero duration: something can happen now.
    pub(crate) const NOW: Self = Self(0);

    /// Nothing happens until a message arrives.
    pub(crate) const NEVER: Self = Self(u32::MAX);
}

impl NodeId {
    /// Returns the column that holds this node's component in a state's row.
    pub(crate) fn column(self) -> ColumnId {
        ColumnId(self.0)
    }
}

/// A vector that is indexed by ids of one type.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct IdVec<I, T> {
    all: Vec<T>,
    ids: PhantomData<I>,
}

impl<I: Id, T> IdVec<I, T> {
    /// Appends a value, and returns its id.
    pub(crate) fn push(&mut self, value: T) -> I {
        self.all.push(value);
        I::new(self.all.len() as u32 - 1)
    }

    /// The number of values.
    pub(crate) fn len(&self) -> usize {
        self.all.len()
    }

    /// All ids, in order.
    pub(crate) fn ids(&self) -> impl DoubleEndedIterator<Item = I> + ExactSizeIterator + use<I, T> {
        (0..self.all.len() as u32).map(I::new)
    }

    /// All values, in order.
    pub(crate) fn iter(&self) -> std::slice::Iter<'_, T> {
        self.all.iter()
    }

    /// All values, in order.
    pub(crate) fn iter_mut(&mut self) -> std::slice::IterMut<'_, T> {
        self.all.iter_mut()
    }

    /// All ids with their values, in order.
    pub(crate) fn entries(&self) -> impl DoubleEndedIterator<Item = (I, &T)> + ExactSizeIterator {
        self.all.iter().enumerate().map(|(at, value)| (I::new(at as u32), value))
    }

    /// The value of an id; `None` if the vector ends before it.
    pub(crate) fn get(&self, id: I) -> Option<&T> {
        self.all.get(id.index())
    }

    /// Returns the value of `id` for writing. If the vector is too short, it is first extended with
    /// default values.
    pub(crate) fn get_or_default(&mut self, id: I) -> &mut T
    where
        T: Default,
    {
        self.all.resize_with(self.all.len().max(id.index() + 1), T::default);
        &mut self[id]
    }

    /// Returns the first ID whose value satisfies `is_it`.
    pub(crate) fn find_id(&self, is_it: impl FnMut(&T) -> bool) -> Option<I> {
        self.all.iter().position(is_it).map(|at| I::new(at as u32))
    }

    /// Removes all values.
    pub(crate) fn clear(&mut self) {
        self.all.clear();
    }

    /// Returns how many values fit without reallocation.
    pub(crate) fn capacity(&self) -> usize {
        self.all.capacity()
    }
}

impl<I, T> Default for IdVec<I, T> {
    fn default() -> Self {
        Self { all: Vec::new(), ids: PhantomData }
    }
}

impl<I: Id, T> FromIterator<T> for IdVec<I, T> {
    fn from_iter<A: IntoIterator<Item = T>>(values: A) -> Self {
        Self { all: values.into_iter().collect(), ids: PhantomData }
    }
}

impl<I: Id, T> Index<I> for IdVec<I, T> {
    type Output = T;

    fn index(&self, id: I) -> &T {
        self.all.get(id.index()).expect("an id comes from its own table")
    }
}

impl<I: Id, T> IndexMut<I> for IdVec<I, T> {
    fn index_mut(&mut self, id: I) -> &mut T {
        self.all.get_mut(id.index()).expect("an id comes from its own table")
    }
}

/// Returns the ID of the component that the state `row` has in `column`.
pub(crate) fn component_at(row: &[u32], column: ColumnId) -> ComponentId {
    ComponentId(row[column.index()])
}

/// Returns the messages stored in `component`, which are all its words after the leading
/// `NodeState`.
pub(crate) fn component_messages(component: &[u32]) -> impl Iterator<Item = MessageId> {
    component[1..].iter().copied().map(MessageId)
}

/// The state of one node, packed into a word: its process, and whether it has yet to boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NodeState(u32);

impl NodeState {
    /// Packs `process` with the flag `boots`, which is true if the node has yet to boot.
    pub(crate) fn new(process: ProcessId, boots: bool) -> Self {
        Self(process.0 << 1 | u32::from(boots))
    }

    /// Reads the node state from the first word of `component`.
    pub(crate) fn from_component(component: &[u32]) -> Self {
        Self(component[0])
    }

    /// Returns the packed word: twice the process ID, plus 1 if the node has not booted.
    pub(crate) fn number(self) -> u32 {
        self.0
    }

    /// Returns the ID of the node's process.
    pub(crate) fn process(self) -> ProcessId {
        ProcessId(self.0 >> 1)
    }

    /// Returns whether the node has yet to handle its boot message.
    pub(crate) fn awaits_boot(self) -> bool {
        self.0 & 1 == 1
    }
}
