//! Lists that know whether they are complete.
//!
//! A list that is made of an incomplete one is incomplete, too. The operations of [`Listing`] see
//! to that, and it does not give its items away without its gap.

use std::fmt;

/// The reason for which liars have not tried every message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gap {
    /// Honest processes answer lies with ever new values.
    Answers,
    /// A message has more bodies than the limit allows.
    Bodies,
    /// A body has a part of whose type there is no known value, or a signed part of no known type.
    Type,
    /// The search for the messages that a liar's node sends when it is honest has not ended.
    HonestRuns,
}

/// The reason and its remedy, as a part of a sentence.
impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Answers => {
                "honest processes answer with values that liars have not tried: `[verify.only]` \
                 can bound them"
            }
            Self::Bodies => "liars could send more messages than they have tried: raise `--bodies`",
            Self::Type => {
                "liars know no value for a part of some message body: put a value of that type \
                 into `[[messages]]`, and keep `Signed` out of type parameters"
            }
            Self::HonestRuns => {
                "when the liars' nodes are honest, they may send values that liars have not \
                 tried: `[verify.only]` can bound the values"
            }
        })
    }
}

/// Some items, and why there may be others.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct Listing<T> {
    items: Vec<T>,
    gap: Option<Gap>,
}

impl<T> Listing<T> {
    /// A complete list.
    pub fn all(items: impl IntoIterator<Item = T>) -> Self {
        Self { items: items.into_iter().collect(), gap: None }
    }

    /// An incomplete list.
    pub fn some(items: impl IntoIterator<Item = T>, gap: Gap) -> Self {
        Self { items: items.into_iter().collect(), gap: Some(gap) }
    }

    /// The first `most` of all items that `enumerate` has. It gets the number at which it may stop.
    pub(crate) fn first(most: usize, enumerate: impl FnOnce(usize) -> Vec<T>) -> Self {
        // One item beyond the limit shows that the list is incomplete.
        Self::all(enumerate(most.saturating_add(1))).limited(most)
    }

    /// Why there may be other items.
    pub(crate) fn gap(&self) -> Option<Gap> {
        self.gap
    }

    /// The number of items.
    pub(crate) fn count(&self) -> usize {
        self.items.len()
    }

    /// The items, and why there may be others.
    pub(crate) fn parts(&self) -> (&[T], Option<Gap>) {
        (&self.items, self.gap)
    }

    /// The first `most` items.
    pub(crate) fn limited(mut self, most: usize) -> Self {
        self.gap = self.gap.or((self.items.len() > most).then_some(Gap::Bodies));
        self.items.truncate(most);
        self
    }

    /// Appends another list.
    pub(crate) fn append(&mut self, other: Self) {
        self.items.extend(other.items);
        self.gap = self.gap.or(other.gap);
    }

    /// The list that `derive` makes of the items.
    pub(crate) fn and_then<U>(self, derive: impl FnOnce(Vec<T>) -> Listing<U>) -> Listing<U> {
        let Listing { items, gap } = derive(self.items);
        Listing { items, gap: self.gap.or(gap) }
    }

    /// The list of the results of a function for each item.
    pub(crate) fn map<U>(self, function: impl FnMut(T) -> U) -> Listing<U> {
        self.and_then(|items| Listing::all(items.into_iter().map(function)))
    }
}

/// The items of each of several lists.
impl<T> FromIterator<Listing<T>> for Listing<Vec<T>> {
    fn from_iter<I: IntoIterator<Item = Listing<T>>>(lists: I) -> Self {
        let mut all = Self::all([]);
        lists.into_iter().for_each(|list| all.append(list.and_then(|items| Self::all([items]))));
        all
    }
}
