//! Cuts the ends of a list, and keeps what a fault needs in order to restore them.

/// Returns the index at which `take` and `drop` cut a list: 0 for a negative count, and the length
/// for a count beyond it.
pub(super) fn cut_position<T>(count: i64, list: &[T]) -> usize {
    usize::try_from(count.max(0)).map_or(list.len(), |count| count.min(list.len()))
}

/// The record of an event's changes to the ends of one list.
///
/// The list consists of `added` new elements, then `kept` old ones, and then further new ones. An
/// append needs no entry in the record. Each other change must go through one of its methods.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OldEnds<T> {
    added: usize,
    kept: usize,
    /// The old elements that came before the kept ones.
    front: Vec<T>,
    /// The old elements that came after the kept ones, from the last to the first.
    back: Vec<T>,
}

impl<T> OldEnds<T> {
    /// Begins the record for a list that has not changed yet.
    pub fn of(list: &[T]) -> Self {
        Self { added: 0, kept: list.len(), front: Vec::new(), back: Vec::new() }
    }

    /// Puts an element before the list.
    pub fn prepend(&mut self, element: T, list: &mut Vec<T>) {
        list.insert(0, element);
        self.added += 1;
    }

    /// Keeps only the first elements of the list.
    pub fn keep_first(&mut self, count: i64, list: &mut Vec<T>) {
        let cut = cut_position(count, list);
        let still_kept = cut.saturating_sub(self.added).min(self.kept);
        self.back.extend(list.drain(self.added + still_kept..self.added + self.kept).rev());
        list.truncate(cut);
        self.added = self.added.min(cut);
        self.kept = still_kept;
    }

    /// Removes the first elements of the list.
    pub fn remove_first(&mut self, count: i64, list: &mut Vec<T>) {
        let cut = cut_position(count, list);
        let new = cut.min(self.added);
        let old = (cut - new).min(self.kept);
        self.front.extend(list.drain(..cut).skip(new).take(old));
        self.added -= new;
        self.kept -= old;
    }

    /// Gives the list the elements that it had when the record began.
    pub fn restore(self, list: &mut Vec<T>) {
        list.truncate(self.added + self.kept);
        list.splice(..self.added, self.front);
        list.extend(self.back.into_iter().rev());
    }
}
