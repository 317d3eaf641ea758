//! The requests in an archive that were not applied, because they were duplicates or had expired.
//! A stream of commands leaves them out.

use std::collections::BTreeSet;

use crate::base::item::Item;
use crate::batch::Batch;

/// The rejected requests in the batches after position `after`. Snapshots do not store them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Refusals {
    after: u64,
    /// For each rejected request, the position of its batch and its index within that batch.
    places: BTreeSet<(u64, usize)>,
}

impl Refusals {
    /// Records that item `number` of the batch at `position` was rejected.
    pub fn insert(&mut self, position: u64, number: usize) {
        self.places.insert((position, number));
    }

    /// Forgets the rejected requests in the batches up to `position`.
    pub fn forget_up_to(&mut self, position: u64) {
        self.after = position.max(self.after);
        self.places = self.places.split_off(&(self.after + 1, 0));
    }

    /// Returns the commands of `batch` that were applied. Returns `None` if the batch has requests
    /// and it is no longer known which were rejected.
    pub fn applied_commands<'b>(&self, position: u64, batch: &'b Batch) -> Option<Vec<&'b [u8]>> {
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
