//! The kinds of locations in a world. Every message needs a lookup, so they are kept in a hash
//! table with open addressing that does not compare names.

use crate::loc::Loc;

#[cfg(test)]
mod tests;

/// The number of a node: its position in the list of nodes.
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

/// The destination of messages to a location.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Node(NodeId),
    External,
}

/// The locations of a world.
#[derive(Clone)]
pub(super) struct Places {
    /// A power of two; at least half of the slots stay free.
    slots: Vec<Option<(Loc, Place)>>,
}

impl Places {
    /// Room for that many locations.
    pub(super) fn with_room(locations: usize) -> Self {
        Self { slots: vec![None; (2 * locations + 1).next_power_of_two()] }
    }

    /// Adds a location, unless it exists. Returns whether it was added.
    pub(super) fn add(&mut self, loc: Loc, place: Place) -> bool {
        let slot = self.slot(loc);
        let slot = self.slots.get_mut(slot).expect("a slot is one of the slots");
        let is_new = slot.is_none();
        if is_new {
            *slot = Some((loc, place));
        }
        is_new
    }

    pub(super) fn get(&self, loc: Loc) -> Option<Place> {
        self.slots.get(self.slot(loc))?.map(|(_, place)| place)
    }

    /// The slot of a location, or the free one where it would be added.
    fn slot(&self, loc: Loc) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = loc.digest() as usize & mask;
        while let Some(Some((other, _))) = self.slots.get(slot)
            && *other != loc
        {
            slot = (slot + 1) & mask;
        }
        slot
    }
}
