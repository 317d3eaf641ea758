//! Extents: over-approximations of the values of a variable for which a proposition has a given
//! truth value.
//!
//! An extent contains all such values, and possibly others. So a quantifier that tries only the
//! values of a finite extent gives the same result as over the whole type.

use std::collections::BTreeSet;

use crate::comparable::Datum;

/// The maximum number of values that are listed for an interval.
pub const NUMBERS_MAX: usize = 100_000;

/// A range of integers with inclusive bounds. An interval with neither bound stands for all values
/// of any type.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Interval {
    pub(crate) low: Option<i128>,
    pub(crate) high: Option<i128>,
}

/// A set of values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Extent {
    /// These values.
    Values(BTreeSet<Datum>),
    /// The values of an interval.
    Between(Interval),
}

impl Interval {
    /// The natural numbers.
    pub(crate) const NATURAL: Self = Self { low: Some(0), high: None };

    /// Returns the lower and the upper bound, where they exist.
    pub fn ends(self) -> impl Iterator<Item = Datum> {
        [self.low, self.high].into_iter().flatten().filter_map(int_datum)
    }

    /// Returns the interval with `by` added to each bound.
    pub(crate) fn shifted(self, by: i128) -> Self {
        Self { low: self.low.map(|low| low + by), high: self.high.map(|high| high + by) }
    }

    /// Returns the number of integers in the interval, if it is at most `NUMBERS_MAX`.
    fn count(self) -> Option<usize> {
        let count = (self.high? - self.low? + 1).max(0);
        usize::try_from(count).ok().filter(|count| *count <= NUMBERS_MAX)
    }
}

impl Extent {
    /// All values.
    pub const ALL: Self = Self::Between(Interval { low: None, high: None });
    /// No value.
    pub const EMPTY: Self = Self::Values(BTreeSet::new());

    /// Returns the extent of all values if `condition` is true, and the empty extent otherwise.
    pub fn given(condition: bool) -> Self {
        if condition { Self::ALL } else { Self::EMPTY }
    }

    /// How many values it has, if they can be listed.
    pub fn count(&self) -> Option<usize> {
        match self {
            Self::Values(values) => Some(values.len()),
            Self::Between(interval) => interval.count(),
        }
    }

    /// Its values, if they can be listed.
    pub fn listed(self) -> Option<BTreeSet<Datum>> {
        match self {
            Self::Values(values) => Some(values),
            Self::Between(interval) => {
                interval.count()?;
                Some((interval.low?..=interval.high?).filter_map(int_datum).collect())
            }
        }
    }

    /// The smallest interval that contains it.
    pub fn hull(&self) -> Interval {
        match self {
            Self::Between(interval) => *interval,
            Self::Values(values) => {
                let numbers = values.iter().map(|value| value.meaning.as_int().map(i128::from));
                let Some(numbers) = numbers.collect::<Option<BTreeSet<_>>>() else {
                    return Interval::default();
                };
                let low = numbers.first().copied().unwrap_or(1);
                let high = numbers.last().copied().unwrap_or(0);
                Interval { low: Some(low), high: Some(high) }
            }
        }
    }

    /// Returns an extent that contains the intersection of `self` and `other`. It may contain more.
    #[must_use]
    pub fn meet(self, other: Self) -> Self {
        match (self, other) {
            (Self::Between(a), Self::Between(b)) => {
                let high = a.high.into_iter().chain(b.high).min();
                Self::Between(Interval { low: a.low.max(b.low), high })
            }
            (a, b) if a.count().unwrap_or(usize::MAX) <= b.count().unwrap_or(usize::MAX) => a,
            (_, b) => b,
        }
    }

    /// Returns an extent that contains the union of `self` and `other`. It may contain more.
    #[must_use]
    pub fn join(self, other: Self) -> Self {
        match (self.count(), other.count()) {
            (Some(0), _) => other,
            (_, Some(0)) => self,
            (Some(_), Some(_)) => {
                let mut values = self.listed().expect("it has a count");
                values.extend(other.listed().expect("it has a count"));
                Self::Values(values)
            }
            _ => {
                let a = self.hull();
                let b = other.hull();
                let high = a.high.zip(b.high).map(|(a, b)| a.max(b));
                Self::Between(Interval { low: a.low.min(b.low), high })
            }
        }
    }
}

/// Converts `value` to a `Datum`, if it fits in 64 bits.
fn int_datum(value: i128) -> Option<Datum> {
    i64::try_from(value).ok().map(Datum::int)
}
