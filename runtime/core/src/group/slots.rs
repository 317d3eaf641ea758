//! Storage for the machines of a group.

#[cfg(test)]
mod tests;

/// An ordered collection whose items are accessed by position.
///
/// Positions are assigned in increasing order. A removed item leaves a gap, and positions change
/// only when [`Slots::close`] closes the gaps. The oldest items are usually removed first, and
/// leave no gap.
#[derive(Clone, Debug)]
pub struct Slots<T> {
    /// The position of the first slot.
    first: usize,
    items: Vec<Option<T>>,
    /// The number of free slots before the oldest item.
    unused: usize,
    /// The number of other free slots.
    gaps: usize,
}

/// Up to this many gaps are never compacted.
const FEW: usize = 16;

impl<T> Slots<T> {
    /// Creates an empty collection.
    pub const fn new() -> Self {
        Self { first: 0, items: Vec::new(), unused: 0, gaps: 0 }
    }

    /// The number of items.
    pub fn len(&self) -> usize {
        self.items.len() - self.unused - self.gaps
    }

    /// Whether it is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the position that the next pushed item will have.
    pub fn next(&self) -> usize {
        self.first + self.items.len()
    }

    /// Adds an item at the [next](Self::next) position.
    #[inline]
    pub fn push(&mut self, item: T) {
        self.items.push(Some(item));
    }

    /// The item at a position.
    #[inline]
    pub fn get_mut(&mut self, place: usize) -> Option<&mut T> {
        self.items.get_mut(place.wrapping_sub(self.first))?.as_mut()
    }

    /// Replaces the item at position `place` with `item`. Does nothing if that position is empty.
    pub fn set(&mut self, place: usize, item: T) {
        if let Some(slot) = self.get_mut(place) {
            *slot = item;
        }
    }

    /// Drops the item at a position.
    #[inline]
    pub fn delete(&mut self, place: usize) {
        let Some(slot) = self.items.get_mut(place.wrapping_sub(self.first)) else { return };
        self.gaps += usize::from(slot.is_some());
        *slot = None;
        while let Some(None) = self.items.get(self.unused) {
            self.unused += 1;
            self.gaps -= 1;
        }
        if 2 * self.unused > self.items.len() {
            self.drop_unused_prefix();
        }
    }

    /// Removes the free slots before the oldest item. It is called when they are the majority, so
    /// it takes constant amortised time.
    #[inline(never)]
    fn drop_unused_prefix(&mut self) {
        self.items.drain(..self.unused);
        self.first += std::mem::take(&mut self.unused);
    }

    /// Converts the position `place` to an index into `items`, clamped to the slots from the oldest
    /// item to the end.
    fn clamped_index(&self, place: usize) -> usize {
        place.saturating_sub(self.first).clamp(self.unused, self.items.len())
    }

    /// Removes and returns the items at position `from` and later. Their positions are reused.
    pub fn truncate(&mut self, from: usize) -> impl Iterator<Item = T> {
        let end = self.items.split_off(self.clamped_index(from));
        self.gaps -= end.iter().filter(|item| item.is_none()).count();
        end.into_iter().flatten()
    }

    /// All items, in order.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.items.iter().flatten()
    }

    /// Iterates mutably over the items at position `from` and later, each with its position.
    pub fn range_mut(&mut self, from: usize) -> impl Iterator<Item = (usize, &mut T)> {
        let start = self.clamped_index(from);
        let items = (self.first + start..).zip(self.items.split_at_mut(start).1);
        items.filter_map(|(place, item)| Some((place, item.as_mut()?)))
    }

    /// Whether most positions are gaps.
    pub fn is_sparse(&self) -> bool {
        self.gaps > FEW && self.gaps > self.len()
    }

    /// Compacts the collection if most positions are gaps, which renumbers the items from 0.
    /// Returns whether it was compacted.
    pub fn close(&mut self) -> bool {
        let is_sparse = self.is_sparse();
        if is_sparse {
            self.items.retain(Option::is_some);
            self.first = 0;
            self.unused = 0;
            self.gaps = 0;
        }
        is_sparse
    }
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        Self::new()
    }
}
