//! Groups of child state machines, which a machine in generated code has spawned.
//!
//! The machines handle events in the order in which they were spawned. An event is atomic: after a
//! run-time error, no machine has changed. So a machine's old state is saved if an error can still
//! occur after the machine has changed; its generated code reports whether that is possible.
//!
//! Machines that have a key are looked up by it, so that a message for one machine does not involve
//! the others. If no error can occur after that machine has handled the message, its changes are
//! committed immediately.

use std::cmp::Ordering;
use std::fmt::Debug;
use std::hash::{Hash, Hasher};

use crate::fault::Fault;
use crate::saved::Saved;
use crate::shown::Shown;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

mod index;
mod slots;
#[cfg(test)]
mod tests;

pub use index::Index;
pub use slots::Slots;

/// The machines of a group that must handle a message, and the run-time errors that can follow.
/// Machines that were spawned in the current event always handle the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concerned<K = ()> {
    /// No older machine.
    None,
    /// The machines with this key.
    Key(K, Risk),
    /// Possibly any machine.
    Any(Risk),
}

/// The run-time errors that can still occur in an event after a machine has handled it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Risk {
    /// No error can follow.
    None,
    /// Only other machines of the same group can fail.
    Group,
    /// Any later part of the event can fail.
    Any,
}

/// A key that identifies machines within a group.
pub trait Key: Clone + Eq + Hash + Debug {}

impl<K: Clone + Eq + Hash + Debug> Key for K {}

/// A child state machine that another machine spawns. If it has a key of type `K`, its group looks
/// it up by that key.
pub trait Spawned<K = ()>: Clone + Eq + Ord + Hash {
    /// The type of the messages that the machine handles.
    type Msg;
    /// The sink for the values that the machine produces.
    type Out;

    /// Returns the machine's key, which never changes. Either all machines of a group have a key,
    /// or none has.
    fn key(&self) -> Option<K> {
        None
    }

    /// Returns which machines of the group must handle `msg`, and which run-time errors can follow.
    fn concerned(msg: &Self::Msg) -> Concerned<K>;

    /// Handles `msg`, and writes the values that the machine produces to `out`.
    ///
    /// # Errors
    /// If a partial operation fails. The machine is then rolled back, except for its own groups,
    /// which the caller rolls back with [`end`](Self::end).
    fn handle(&mut self, msg: &Self::Msg, out: &mut Self::Out) -> Result<(), Fault>;

    /// Returns whether the machine has halted, and so handles no more messages.
    fn halted(&self) -> bool {
        false
    }

    /// Ends an event: commits the changes to the machine's own groups if `kept` is true, and
    /// otherwise rolls them back.
    fn end(&mut self, kept: bool) {
        let _ = kept;
    }

    /// Appends the index of the machine's kind and its encoded state to `out`. Does nothing if the
    /// program does not store states.
    fn save(&self, out: &mut Vec<u8>) {
        let _ = out;
    }

    /// Returns the machine's name and state as a value, for display.
    fn shown(&self) -> Value;
}

/// The running machines of a group.
///
/// Most machines never spawn any, so an empty group allocates nothing.
#[derive(Clone, Debug)]
pub struct Group<M: Spawned<K>, K: Key = ()>(Option<Box<Living<M, K>>>);

/// The contents of a group that has spawned a machine, with the undo log of the current event.
#[derive(Clone, Debug)]
struct Living<M: Spawned<K>, K: Key> {
    /// The machines, in the order in which they were spawned.
    machines: Slots<M>,
    /// The positions of the machines, by key.
    index: Index<K>,
    /// The position of the first machine that was spawned in the current event.
    first_new: usize,
    /// The position of the first machine to which the current event has not yet been offered.
    first_left: usize,
    /// The positions of the older machines that have handled the current event.
    handled: Vec<usize>,
    /// The saved states, with their positions, of the machines that may have to be rolled back.
    before: Vec<(usize, M)>,
    /// The number of machines that have halted in the current event.
    halted: usize,
    /// Whether work is left for the end of the current event: changes to commit or roll back, or
    /// gaps to compact.
    is_open: bool,
}

impl<M: Spawned<K>, K: Key> Group<M, K> {
    /// Creates an empty group.
    pub const fn new() -> Self {
        Self(None)
    }

    /// Adds a machine.
    #[inline(always)]
    pub fn spawn(&mut self, machine: M) {
        let living = self.0.get_or_insert_with(Living::new_boxed);
        if let Some(key) = machine.key() {
            living.index.add(key, living.machines.next());
        }
        living.machines.push(machine);
        living.is_open = true;
    }

    /// Returns whether the group has no running machine.
    pub fn is_childless(&self) -> bool {
        self.0.as_ref().is_none_or(|living| living.machines.len() == living.halted)
    }

    /// Passes `msg` to the machines that have not yet handled the current event.
    ///
    /// # Errors
    /// The run-time error of the first machine that fails.
    // Generated code calls this with a known message variant, so inlining reduces the `match` to
    // one case.
    #[inline(always)]
    pub fn step(&mut self, msg: &M::Msg, out: &mut M::Out) -> Result<(), Fault> {
        let Some(living) = &mut self.0 else { return Ok(()) };
        match M::concerned(msg) {
            Concerned::None if living.is_open => living.step_new_machines(msg, out),
            Concerned::None => {
                living.first_left = living.first_new;
                Ok(())
            }
            Concerned::Key(key, Risk::None | Risk::Group) if !living.is_open => {
                living.step_keyed(key, msg, out)
            }
            _ => living.step_with_undo_log(msg, out),
        }
    }

    /// Ends an event. If `kept` is true, commits the changes and removes halted machines. Otherwise
    /// rolls the changes back.
    #[inline(always)]
    pub fn end(&mut self, kept: bool) {
        let Some(living) = &mut self.0 else { return };
        living.first_left = 0;
        match kept {
            _ if !living.is_open => {}
            true => living.commit_event(),
            false => living.roll_back_event(),
        }
    }

    /// Decodes a stored group from `input`. `read` decodes each machine, given the index of its
    /// kind.
    ///
    /// # Errors
    /// If the bytes are not a stored group.
    pub fn load(
        input: &mut Reader<'_>,
        mut read: impl FnMut(u32, &mut Reader<'_>) -> Result<M, WireError>,
    ) -> Result<Self, WireError> {
        let mut group = Self::new();
        for _ in 0..input.take_len()? {
            let kind = input.take_variant()?;
            group.spawn(read(kind, input)?);
        }
        group.end(true);
        Ok(group)
    }

    /// Iterates over the machines, oldest first.
    fn iter(&self) -> impl Iterator<Item = &M> {
        self.0.iter().flat_map(|living| living.machines.iter())
    }
}

impl<M: Spawned<K>, K: Key> Saved for Group<M, K> {
    fn save(&self, out: &mut Vec<u8>) {
        wire::put_len(self.iter().count(), out);
        for machine in self.iter() {
            machine.save(out);
        }
    }
}

/// A group is displayed as the list of its machines, oldest first.
impl<M: Spawned<K>, K: Key> Shown for Group<M, K> {
    fn shown(&self) -> Value {
        Value::list(self.iter().map(Spawned::shown))
    }
}

impl<M: Spawned<K>, K: Key> Living<M, K> {
    #[cold]
    fn new_boxed() -> Box<Self> {
        Box::new(Self {
            machines: Slots::new(),
            index: Index::new(),
            first_new: 0,
            first_left: 0,
            handled: Vec::new(),
            before: Vec::new(),
            halted: 0,
            is_open: false,
        })
    }

    /// Passes `msg` to the machines with `key`. Requires that no machine is new and that only
    /// machines of this group can fail. If a single machine has the key, no rollback can follow, so
    /// the event ends for that machine immediately.
    #[inline(always)]
    fn step_keyed(&mut self, key: K, msg: &M::Msg, out: &mut M::Out) -> Result<(), Fault> {
        let place = match *self.index.of(&key) {
            [only] if self.first_left <= only => only,
            [] | [_] => {
                self.first_left = self.first_new;
                return Ok(());
            }
            _ => return self.step_with_undo_log(msg, out),
        };
        self.first_left = self.first_new;
        let machine = self.machines.get_mut(place).expect("the index has only running machines");
        let done = machine.handle(msg, out);
        if done.is_ok() && machine.halted() {
            self.remove_machine(&key, place);
        } else {
            machine.end(done.is_ok());
        }
        done
    }

    /// Passes `msg` only to the machines that were spawned in the current event. A rollback removes
    /// these machines, so their states are not saved.
    #[inline]
    fn step_new_machines(&mut self, msg: &M::Msg, out: &mut M::Out) -> Result<(), Fault> {
        let from = std::mem::replace(&mut self.first_left, self.machines.next());
        for place in from.max(self.first_new)..self.first_left {
            let machine = self.machines.get_mut(place).expect("new machines leave no gaps");
            machine.handle(msg, out)?;
            self.halted += usize::from(machine.halted());
        }
        Ok(())
    }

    /// Removes the halted machine with `key` at position `place`, for which the current event has
    /// already ended.
    #[inline(never)]
    fn remove_machine(&mut self, key: &K, place: usize) {
        self.index.remove(key, place);
        self.machines.delete(place);
        if self.machines.is_sparse() {
            self.is_open = true;
        }
    }

    /// Passes `msg` to every machine that must handle it, and saves the states that a rollback may
    /// need.
    #[inline(never)]
    fn step_with_undo_log(&mut self, msg: &M::Msg, out: &mut M::Out) -> Result<(), Fault> {
        self.is_open = true;
        let from = std::mem::replace(&mut self.first_left, self.machines.next());
        let mut old: &[usize] = &[];
        let Self { machines, index, handled, before, halted, first_new, .. } = self;
        let (first, risk) = match M::concerned(msg) {
            // Only new machines handle the message, and their states need not be saved.
            Concerned::None => (from.max(*first_new), Risk::None),
            Concerned::Any(risk) => (from, risk),
            Concerned::Key(key, risk) => {
                if from < *first_new {
                    old = index.of(&key);
                }
                (from.max(*first_new), risk)
            }
        };
        let keeps = match risk {
            Risk::None => false,
            Risk::Any => true,
            Risk::Group => old.len() + (machines.next() - first) > 1,
        };
        let mut handle = |place: usize, machine: &mut M| {
            // A rollback removes new machines, so only older machines are logged.
            if place < *first_new {
                handled.push(place);
                before.extend(keeps.then(|| (place, machine.clone())));
            }
            machine.handle(msg, out)?;
            *halted += usize::from(machine.halted());
            Ok(())
        };
        for place in old.iter().filter(|place| (from..*first_new).contains(place)) {
            if let Some(machine) = machines.get_mut(*place) {
                handle(*place, machine)?;
            }
        }
        // A new machine can react to its first event, whatever its key is.
        machines.range_mut(first).try_for_each(|(place, machine)| handle(place, machine))
    }

    /// Commits the current event, removes halted machines, and compacts the storage if it is
    /// sparse.
    #[inline(never)]
    fn commit_event(&mut self) {
        self.before.clear();
        // The event is also over for machines that were spawned too late to handle it.
        for place in self.first_new..self.machines.next() {
            self.commit_machine(place);
        }
        while let Some(place) = self.handled.pop() {
            self.commit_machine(place);
        }
        if self.machines.close() {
            // Compaction has changed the positions, so the index is rebuilt.
            self.index.clear();
            for (place, machine) in self.machines.range_mut(0) {
                if let Some(key) = machine.key() {
                    self.index.add(key, place);
                }
            }
        }
        self.reset_for_next_event();
    }

    /// Commits the current event for the machine at `place`, or removes the machine if it has
    /// halted.
    #[inline(always)]
    fn commit_machine(&mut self, place: usize) {
        match self.machines.get_mut(place) {
            Some(machine) if machine.halted() => {
                if let Some(key) = machine.key() {
                    self.index.remove(&key, place);
                }
                self.machines.delete(place);
            }
            Some(machine) => machine.end(true),
            None => {}
        }
    }

    /// Rolls the current event back: restores the saved states, and removes the machines that the
    /// event has spawned.
    #[cold]
    fn roll_back_event(&mut self) {
        while let Some(place) = self.handled.pop() {
            if let Some(machine) = self.machines.get_mut(place) {
                machine.end(false);
            }
        }
        while let Some((place, machine)) = self.before.pop() {
            self.machines.set(place, machine);
        }
        let first = self.first_new;
        let index = &mut self.index;
        for (place, machine) in (first..).zip(self.machines.truncate(first)) {
            if let Some(key) = machine.key() {
                index.remove(&key, place);
            }
        }
        self.reset_for_next_event();
    }

    /// Resets the bookkeeping for the next event.
    fn reset_for_next_event(&mut self) {
        self.first_new = self.machines.next();
        self.halted = 0;
        self.is_open = false;
    }
}

impl<M: Spawned<K>, K: Key> Default for Group<M, K> {
    fn default() -> Self {
        Self::new()
    }
}

/// Groups are equal if their machines are, no matter when those were spawned.
impl<M: Spawned<K>, K: Key> PartialEq for Group<M, K> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<M: Spawned<K>, K: Key> Eq for Group<M, K> {}

impl<M: Spawned<K>, K: Key> Ord for Group<M, K> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other.iter())
    }
}

impl<M: Spawned<K>, K: Key> PartialOrd for Group<M, K> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<M: Spawned<K>, K: Key> Hash for Group<M, K> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.iter().count().hash(state);
        for machine in self.iter() {
            machine.hash(state);
        }
    }
}
