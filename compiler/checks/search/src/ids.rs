//! Typed ids, so that an index into one table cannot be used with another.

use std::marker::PhantomData;
use std::ops::{Index, IndexMut};

#[cfg(test)]
mod tests;

/// A typed index.
pub(crate) trait Id: Copy + Ord {
    /// The id with that number.
    fn new(number: u32) -> Self;

    /// Its number.
    fn number(self) -> u32;

    /// Its number, as an index.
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
    /// Identifies a distinct message of a `TransitionCache`.
    /// Boot messages come first, in the order of their nodes, then initial messages, then lies.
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
    /// The label with that number.
    pub const fn new(number: u32) -> Self {
        Self(number)
    }

    /// Its number.
    pub const fn number(self) -> u32 {
        self.0
    }

    /// Its number, as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl MessageId {
    /// The boot message of a node.
    pub(crate) fn boot(node: NodeId) -> Self {
        Self(node.0)
    }
}

impl ComponentId {
    /// No component. It is greater than all components.
    pub(crate) const NONE: Self = Self(u32::MAX);
}

impl SpanId {
    /// No time: something can happen now.
    pub(crate) const NOW: Self = Self(0);

    /// Nothing happens until a message arrives.
    pub(crate) const NEVER: Self = Self(u32::MAX);
}

impl NodeId {
    /// The column of its components.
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

    /// The value of an id. If the vector ends before it, defaults are appended.
    pub(crate) fn or_default(&mut self, id: I) -> &mut T
    where
        T: Default,
    {
        self.all.resize_with(self.all.len().max(id.index() + 1), T::default);
        &mut self[id]
    }

    /// The first id whose value passes a test.
    pub(crate) fn find(&self, is_it: impl FnMut(&T) -> bool) -> Option<I> {
        self.all.iter().position(is_it).map(|at| I::new(at as u32))
    }

    /// Removes all values.
    pub(crate) fn clear(&mut self) {
        self.all.clear();
    }

    /// The number of values for which there is memory.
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

/// The component in a column of a state's row.
pub(crate) fn component_at(row: &[u32], column: ColumnId) -> ComponentId {
    ComponentId(row[column.index()])
}

/// The messages of a component. They follow its `NodeState`.
pub(crate) fn messages(component: &[u32]) -> impl Iterator<Item = MessageId> {
    component[1..].iter().copied().map(MessageId)
}

/// A node as it is in a state: its process, and whether it has still to boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NodeState(u32);

impl NodeState {
    /// A node with that process.
    pub(crate) fn new(process: ProcessId, boots: bool) -> Self {
        Self(process.0 << 1 | u32::from(boots))
    }

    /// The node of a component, which is the component's first number.
    pub(crate) fn of(component: &[u32]) -> Self {
        Self(component[0])
    }

    /// Its number in a component: twice that of its process, plus 1 if it has not booted.
    pub(crate) fn number(self) -> u32 {
        self.0
    }

    /// Its process.
    pub(crate) fn process(self) -> ProcessId {
        ProcessId(self.0 >> 1)
    }

    /// Whether it has still to handle its boot message.
    pub(crate) fn boots(self) -> bool {
        self.0 & 1 == 1
    }
}
