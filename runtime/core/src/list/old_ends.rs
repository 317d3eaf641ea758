//! Changes the ends of a list in place, with an undo log for the rollback after a run-time error.

/// Returns the index at which `take` and `drop` cut a list: 0 for a negative count, and the length
/// for a count beyond it.
pub(super) fn cut_position<T>(count: i64, list: &[T]) -> usize {
    usize::try_from(count.max(0)).map_or(list.len(), |count| count.min(list.len()))
}

/// An undo log of one event's changes to the ends of a list.
///
/// The list consists of `added` new elements, then `kept` old elements, and then further new
/// elements. An append needs no log entry. Every other change must go through a method of this
/// type.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OldEnds<T> {
    added: usize,
    kept: usize,
    /// The original elements that were removed from the front of the list.
    front: Vec<T>,
    /// The original elements that were removed from the back of the list, in reverse order.
    back: Vec<T>,
}

impl<T> OldEnds<T> {
    /// Starts an undo log for `list`, which has not changed yet.
    pub fn of(list: &[T]) -> Self {
        Self { added: 0, kept: list.len(), front: Vec::new(), back: Vec::new() }
    }

    /// Prepends `element` to `list`, and logs the change.
    pub fn prepend(&mut self, element: T, list: &mut Vec<T>) {
        list.insert(0, element);
        self.added += 1;
    }

    /// Truncates `list` to its first `count` elements, and logs the removed elements.
    pub fn keep_first(&mut self, count: i64, list: &mut Vec<T>) {
        let cut = cut_position(count, list);
        let still_kept = cut.saturating_sub(self.added).min(self.kept);
        self.back.extend(list.drain(self.added + still_kept..self.added + self.kept).rev());
        list.truncate(cut);
        self.added = self.added.min(cut);
        self.kept = still_kept;
    }

    /// Removes the first `count` elements of `list`, and logs them.
    pub fn remove_first(&mut self, count: i64, list: &mut Vec<T>) {
        let cut = cut_position(count, list);
        let new = cut.min(self.added);
        let old = (cut - new).min(self.kept);
        self.front.extend(list.drain(..cut).skip(new).take(old));
        self.added -= new;
        self.kept -= old;
    }

    /// Restores `list` to its contents at the start of the undo log.
    pub fn restore(self, list: &mut Vec<T>) {
        list.truncate(self.added + self.kept);
        list.splice(..self.added, self.front);
        list.extend(self.back.into_iter().rev());
    }
}
