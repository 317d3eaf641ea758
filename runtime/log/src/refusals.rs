//! The requests in an archive that were not applied, because they were duplicates or had expired.
//! A stream of commands leaves them out.

use std::collections::BTreeSet;

use crate::batch::Batch;
use crate::item::Item;

/// The refused requests after a position. Snapshots do not store them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Refusals {
    after: u64,
    /// The position of each one's batch, and its number among the items there.
    places: BTreeSet<(u64, usize)>,
}

impl Refusals {
    pub fn insert(&mut self, position: u64, number: usize) {
        self.places.insert((position, number));
    }

    /// Forgets the batches up to a position.
    pub fn forget(&mut self, position: u64) {
        self.after = position.max(self.after);
        self.places = self.places.split_off(&(self.after + 1, 0));
    }

    /// The applied commands of a batch; `None` if it has requests, and is forgotten.
    pub fn commands<'b>(&self, position: u64, batch: &'b Batch) -> Option<Vec<&'b [u8]>> {
        let mut commands = Vec::new();
        for (number, item) in batch.items().enumerate() {
            match item {
                Item::Request { .. } if position <= self.after => return None,
                Item::Request { .. } if self.places.contains(&(position, number)) => {}
                Item::Command(command) | Item::Request { command, .. } => commands.push(command),
                Item::Version(_) => {}
            }
        }
        Some(commands)
    }
}
