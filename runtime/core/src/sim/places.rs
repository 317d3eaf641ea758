//! Maps each location of a simulation to its node, or marks it as external. Every message needs a
//! lookup, so this is an open-addressing hash table that does not compare names.

use crate::loc::Loc;

#[cfg(test)]
mod tests;

/// The ID of a node, which is its index in the list of nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct NodeId(u32);

impl NodeId {
    pub(super) fn new(index: usize) -> Self {
        Self(u32::try_from(index).expect("no memory holds that many nodes"))
    }

    pub(super) fn index(self) -> usize {
        self.0 as usize
    }
}

/// What a location denotes: a simulated node, or a destination outside the system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Node(NodeId),
    External,
}

/// A hash table from the locations of a simulation to what they denote.
#[derive(Clone)]
pub(super) struct Places {
    /// The slots. Their number is a power of two, and at least half of them stay free.
    slots: Vec<Option<(Loc, Place)>>,
}

impl Places {
    /// Creates an empty table with capacity for the given number of `locations`.
    pub(super) fn with_capacity(locations: usize) -> Self {
        Self { slots: vec![None; (2 * locations + 1).next_power_of_two()] }
    }

    /// Adds a location, unless it exists. Returns whether it was added.
    pub(super) fn add(&mut self, loc: Loc, place: Place) -> bool {
        let slot = self.find_slot(loc);
        let slot = self.slots.get_mut(slot).expect("a slot is one of the slots");
        let is_new = slot.is_none();
        if is_new {
            *slot = Some((loc, place));
        }
        is_new
    }

    pub(super) fn get(&self, loc: Loc) -> Option<Place> {
        self.slots.get(self.find_slot(loc))?.map(|(_, place)| place)
    }

    /// Returns the index of the slot that holds `loc`, or of the free slot in which it would be
    /// inserted.
    fn find_slot(&self, loc: Loc) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = loc.name_hash() as usize & mask;
        while let Some(Some((other, _))) = self.slots.get(slot)
            && *other != loc
        {
            slot = (slot + 1) & mask;
        }
        slot
    }
}
