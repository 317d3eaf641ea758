//! Lists that record whether they are complete.
//!
//! A list that is derived from an incomplete list is incomplete too. The operations of [`Listing`]
//! ensure this, and it never hands out its items without its `Gap`.

use std::fmt;

/// The reason why not every possible Byzantine message was tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gap {
    /// Honest processes keep answering Byzantine messages with new values.
    Answers,
    /// A message has more bodies than the limit allows.
    Bodies,
    /// A body has a part with a type for which no value is known, or a signed part of unknown type.
    Type,
    /// The search for the messages that a Byzantine node sends when it is honest has not finished.
    HonestRuns,
}

/// Writes the reason and its remedy, as part of a sentence.
impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Answers => {
                "evc could not try all Byzantine messages, because honest nodes keep answering \
                 with new values: bound the values in `[verify.only]`"
            }
            Self::Bodies => {
                "the search tried only some of the messages that Byzantine nodes can send: raise \
                 `--bodies`"
            }
            Self::Type => {
                "evc has no value for a field of a Byzantine message: add a value of its type to \
                 `[[messages]]`, or, if a type parameter contains `Signed`, move `Signed` out of it"
            }
            Self::HonestRuns => {
                "a Byzantine node may also follow the protocol, but evc could not list all values \
                 that it then sends: bound the values in `[verify.only]`"
            }
        })
    }
}

/// A list of items, with the reason why it may be incomplete.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct Listing<T> {
    items: Vec<T>,
    gap: Option<Gap>,
}

impl<T> Listing<T> {
    /// Creates a list that is known to be complete.
    pub fn complete(items: impl IntoIterator<Item = T>) -> Self {
        Self { items: items.into_iter().collect(), gap: None }
    }

    /// Creates a list that may lack items, for the reason `gap`.
    pub fn incomplete(items: impl IntoIterator<Item = T>, gap: Gap) -> Self {
        Self { items: items.into_iter().collect(), gap: Some(gap) }
    }

    /// Returns the first `most` items that `enumerate` produces, marked as incomplete if there are
    /// more. `enumerate` receives the number of items after which it may stop.
    pub(crate) fn enumerate_up_to(most: usize, enumerate: impl FnOnce(usize) -> Vec<T>) -> Self {
        // One item beyond the limit shows that the list is incomplete.
        Self::complete(enumerate(most.saturating_add(1))).truncated_to(most)
    }

    /// Returns the reason why the list may be incomplete, or `None` if it is complete.
    pub(crate) fn gap(&self) -> Option<Gap> {
        self.gap
    }

    /// The number of items.
    pub(crate) fn count(&self) -> usize {
        self.items.len()
    }

    /// Returns the items, and the reason why they may be incomplete.
    pub(crate) fn items_and_gap(&self) -> (&[T], Option<Gap>) {
        (&self.items, self.gap)
    }

    /// Keeps only the first `most` items, and marks the list as incomplete if that removes any.
    pub(crate) fn truncated_to(mut self, most: usize) -> Self {
        self.gap = self.gap.or((self.items.len() > most).then_some(Gap::Bodies));
        self.items.truncate(most);
        self
    }

    /// Appends another list.
    pub(crate) fn append(&mut self, other: Self) {
        self.items.extend(other.items);
        self.gap = self.gap.or(other.gap);
    }

    /// Returns the list that `derive` builds from the items. It is incomplete if either list is.
    pub(crate) fn and_then<U>(self, derive: impl FnOnce(Vec<T>) -> Listing<U>) -> Listing<U> {
        let Listing { items, gap } = derive(self.items);
        Listing { items, gap: self.gap.or(gap) }
    }

    /// Applies `function` to each item, and keeps the gap.
    pub(crate) fn map<U>(self, function: impl FnMut(T) -> U) -> Listing<U> {
        self.and_then(|items| Listing::complete(items.into_iter().map(function)))
    }
}

/// Collects several lists into a list of their item vectors, which is incomplete if any of them is.
impl<T> FromIterator<Listing<T>> for Listing<Vec<T>> {
    fn from_iter<I: IntoIterator<Item = Listing<T>>>(lists: I) -> Self {
        let mut all = Self::complete([]);
        for list in lists {
            all.append(list.and_then(|items| Self::complete([items])));
        }
        all
    }
}
