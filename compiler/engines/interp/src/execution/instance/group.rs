//! The machines that a machine has spawned.
//!
//! They are stored in the order in which they were spawned, which determines the order of their
//! results. Machines whose actions have keys can also be looked up by their arguments, so a message
//! for one of many machines is handled by that machine alone.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};

use evc_runtime::group::{Index, Slots};
use evc_runtime::{Fault, Loc, Value};
use smallvec::SmallVec;

use crate::execution::compiled::{Action, GroupKind};
use crate::execution::instance::Instance;
use crate::execution::{Code, Event, Frame, Out, Pool};

/// The values of the arguments by which a machine is found.
type Key = SmallVec<[Value; 2]>;

/// The machines of a kind, indexed by some of their arguments.
#[derive(Clone, Debug)]
struct Keyed {
    kind: usize,
    args: Vec<usize>,
    index: Index<Key>,
}

/// The running machines of a group.
#[derive(Clone, Debug, Default)]
pub(crate) struct Group {
    /// In the order in which they were spawned.
    children: Slots<Instance>,
    keyed: Vec<Keyed>,
    /// The machines that have handled the current event.
    touched: Vec<usize>,
    /// The first machine that was spawned at the current event.
    first_new: usize,
    /// The first machine that has not been stepped at the current event.
    first_left: usize,
    /// The number of machines that have halted at the current event.
    stopped: usize,
}

impl Group {
    pub fn new(kind: &GroupKind) -> Self {
        let keyed = |(kind, args): &(usize, Vec<usize>)| Keyed {
            kind: *kind,
            args: args.clone(),
            index: Index::new(),
        };
        Self { keyed: kind.indexes.iter().map(keyed).collect(), ..Self::default() }
    }

    /// The machines, oldest first.
    pub fn children(&self) -> impl Iterator<Item = &Instance> {
        self.children.iter()
    }

    /// Whether no machine is running.
    pub fn is_childless(&self) -> bool {
        self.children.len() == self.stopped
    }

    /// Adds `child` to the group and to its indexes.
    pub fn spawn(&mut self, child: Instance) {
        self.add_to_indexes(&child, self.children.next());
        self.children.push(child);
    }

    /// Adds `child`, which is in slot `place`, to the indexes.
    fn add_to_indexes(&mut self, child: &Instance, place: usize) {
        for keyed in self.keyed.iter_mut().filter(|keyed| keyed.kind == child.kind) {
            keyed.index.add(machine_key(child, &keyed.args), place);
        }
    }

    /// Passes `event` to the machines, oldest first, except the machines that have already handled
    /// it.
    ///
    /// # Errors
    /// The first run-time error. The machines after the one that failed have not handled the event.
    pub fn step(
        &mut self,
        kind: &GroupKind,
        loc: Loc,
        event: Event<'_>,
        out: &mut Out<'_>,
        pool: &mut Pool,
    ) -> Result<(), Fault> {
        let from = std::mem::replace(&mut self.first_left, self.children.next());
        if self.children.is_empty() {
            return Ok(());
        }
        let concerned = self.affected_machines(kind, loc, event, from, pool)?;
        let Self { children, touched, first_new, stopped, .. } = self;
        let mut handle = |place: usize, child: &mut Instance| {
            let event = Event { first: place >= *first_new, ..event };
            touched.push(place);
            if !child.handle_event(event, true, out.reborrow(), pool)? {
                touched.pop();
            }
            *stopped += usize::from(child.stopped);
            Ok(())
        };
        match concerned {
            None => children.range_mut(from).try_for_each(|(place, child)| handle(place, child)),
            Some(places) => places.iter().try_for_each(|place| {
                children.get_mut(*place).map_or(Ok(()), |child| handle(*place, child))
            }),
        }
    }

    /// Returns the slots, starting at `from`, of the machines that `event` may affect. Returns
    /// `None` if their keys do not determine that.
    fn affected_machines(
        &self,
        kind: &GroupKind,
        loc: Loc,
        event: Event<'_>,
        from: usize,
        pool: &mut Pool,
    ) -> Result<Option<SmallVec<[usize; 2]>>, Fault> {
        let mut found = SmallVec::new();
        for member in &kind.kinds {
            let action = event.compiled.kind(*member).action_for(event.message);
            let Some(action) = action.filter(|action| !action.only_begins) else { continue };
            let Some((args, values)) = &action.key else { return Ok(None) };
            let wanted = |keyed: &&Keyed| keyed.kind == *member && keyed.args.iter().eq(args);
            let Some(keyed) = self.keyed.iter().find(wanted) else { return Ok(None) };
            let key = self::event_key(action, values, loc, event, pool)?;
            let places = keyed.index.of(&key).iter();
            places.filter(|place| **place >= from).for_each(|place| found.push(*place));
        }
        // New machines may have an effect at their first event, whatever their keys are.
        (self.first_new.max(from)..self.children.next()).for_each(|place| found.push(place));
        if found.len() > 1 {
            found.sort_unstable();
            found.dedup();
        }
        Ok(Some(found))
    }

    /// Commits the current event, and removes the machines that have halted. Call it only if no
    /// machine has failed.
    #[inline]
    pub fn commit(&mut self) {
        if !self.touched.is_empty() {
            self.commit_touched();
        }
        self.reset_event_counters();
    }

    /// Commits the event in each machine that handled it, and removes the halted machines. Rebuilds
    /// the indexes if the slots were compacted.
    fn commit_touched(&mut self) {
        while let Some(place) = self.touched.pop() {
            match self.children.get_mut(place) {
                Some(child) if child.stopped => {
                    remove_from_indexes(&mut self.keyed, child, place);
                    self.children.delete(place);
                }
                Some(child) => child.commit(),
                None => {}
            }
        }
        if self.children.close() {
            let children = std::mem::take(&mut self.children);
            for keyed in &mut self.keyed {
                keyed.index.clear();
            }
            children
                .iter()
                .enumerate()
                .for_each(|(place, child)| self.add_to_indexes(child, place));
            self.children = children;
        }
    }

    /// Rolls back the current event, and removes the machines that it spawned.
    pub fn roll_back(&mut self) {
        for place in std::mem::take(&mut self.touched) {
            if let Some(child) = self.children.get_mut(place) {
                child.roll_back();
            }
        }
        let first = self.first_new;
        let new: Vec<_> = self.children.truncate(first).collect();
        (first..)
            .zip(&new)
            .for_each(|(place, child)| remove_from_indexes(&mut self.keyed, child, place));
        self.reset_event_counters();
    }

    fn reset_event_counters(&mut self) {
        (self.first_new, self.first_left, self.stopped) = (self.children.next(), 0, 0);
    }
}

/// Removes a machine from the indexes.
fn remove_from_indexes(keyed: &mut [Keyed], child: &Instance, place: usize) {
    for keyed in keyed.iter_mut().filter(|keyed| keyed.kind == child.kind) {
        keyed.index.remove(&machine_key(child, &keyed.args), place);
    }
}

/// Returns the index key of `child`: the values of its arguments at the positions `args`.
fn machine_key(child: &Instance, args: &[usize]) -> Key {
    args.iter().filter_map(|arg| child.vars.get(*arg).cloned()).collect()
}

/// Evaluates the key expressions `values` of `action` on the event's message. The event affects
/// only machines whose arguments equal the result.
fn event_key(
    action: &Action,
    values: &[Code<Value>],
    loc: Loc,
    event: Event<'_>,
    pool: &mut Pool,
) -> Result<Key, Fault> {
    let scratch = pool.take(action.locals, 0);
    let mut frame = Frame::without_effects(event, loc, &[], scratch, pool);
    frame.bind(&action.pattern, &event.message.body);
    let mut key = Key::new();
    for value in values {
        key.push(value(&mut frame)?);
    }
    let scratch = frame.scratch;
    pool.recycle(scratch);
    Ok(key)
}

impl PartialEq for Group {
    fn eq(&self, other: &Self) -> bool {
        self.children().eq(other.children())
    }
}

impl Eq for Group {}

impl Ord for Group {
    fn cmp(&self, other: &Self) -> Ordering {
        self.children().cmp(other.children())
    }
}

impl PartialOrd for Group {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Group {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.children.len().hash(state);
        self.children().for_each(|child| child.hash(state));
    }
}
