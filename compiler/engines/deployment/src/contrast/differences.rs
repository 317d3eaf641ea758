//! The parts in which one text differs from another.

use std::collections::{BTreeMap, BTreeSet};

use super::outline::{Part, Path};

/// The differences of a text from another one, in the order of the text.
#[derive(Default)]
pub(super) struct Differences<'p> {
    /// The parts that the other text does not have at their place.
    pub(super) parts: Vec<Path<'p>>,
    /// The sequences that only lack something that the other text has there.
    pub(super) shorter: Vec<Path<'p>>,
    /// The parts of these sequences that stand on either side of what is lacking.
    pub(super) borders: Vec<Path<'p>>,
}

impl<'p> Differences<'p> {
    pub(super) fn of(this: &'p Part<'p>, other: &Part<'_>) -> Self {
        let mut differences = Self::default();
        differences.compare(&[], this, Some(other));
        differences
    }

    /// The number of bytes that differ.
    pub(super) fn size(&self) -> usize {
        self.parts.iter().filter_map(|path| path.last()).map(|part| part.text().len()).sum()
    }

    /// The difference that is inside the fewest brackets, a word if possible.
    pub(super) fn simplest(&self) -> Option<&Path<'p>> {
        self.parts.iter().chain(&self.shorter).min_by_key(|path| (path.len(), !is_word(path)))
    }

    /// The differences that are words directly inside the whole text, such as numbers in fields.
    /// There are none if the text is a collection, whose elements are equally important.
    pub(super) fn outer_words(&self) -> Vec<Path<'p>> {
        let is_outer = |path: &Path<'p>| matches!(path[..], [whole, _] if !whole.is_collection());
        self.parts.iter().filter(|path| is_outer(path) && is_word(path)).cloned().collect()
    }

    /// Adds the differences of a part, which lies in the parts `outer`, from its counterpart.
    fn compare(&mut self, outer: &[&'p Part<'p>], this: &'p Part<'p>, other: Option<&Part<'_>>) {
        if other.is_some_and(|other| other.text() == this.text()) {
            return;
        }
        let path = [outer, &[this]].concat();
        // The label of a whole text is always shown, so it may differ.
        let is_comparable = |other: &&Part<'_>| {
            !this.parts.is_empty() && (outer.is_empty() || other.opening() == this.opening())
        };
        let Some(other) = other.filter(is_comparable) else { return self.parts.push(path) };
        let known = self.parts.len() + self.shorter.len();
        let (these, those) = without_equal_ends(&this.parts, &other.parts);
        if this.has_braces() {
            self.compare_unordered(&path, these, those);
        } else {
            for (at, part) in these.iter().enumerate() {
                self.compare(&path, part, those.get(at).filter(|_| these.len() == those.len()));
            }
        }
        if self.parts.len() + self.shorter.len() == known {
            if this.parts.len() >= other.parts.len() {
                return self.parts.push(path);
            }
            let pairs = this.parts.iter().zip(&other.parts);
            let equal = pairs.take_while(|(this, that)| this.text() == that.text()).count();
            let borders = this.parts.iter().take(equal + 1).skip(equal.saturating_sub(1));
            self.borders.extend(borders.map(|part| [path.as_slice(), &[part]].concat()));
            self.shorter.push(path);
        }
    }

    /// Compares the items that only one side has. A field or an entry is compared with the one that
    /// has its label, and a member with the one that it replaces.
    fn compare_unordered(&mut self, outer: &Path<'p>, these: &'p [Part<'p>], those: &[Part<'_>]) {
        let added = missing_from(those, these);
        let removed = missing_from(these, those);
        let labelled: BTreeMap<&str, &Part<'_>> = removed
            .iter()
            .map(|part| (part.opening(), *part))
            .filter(|(label, _)| label.contains(" := ") || label.contains(" -> "))
            .collect();
        for (at, part) in added.iter().enumerate() {
            let replaced = removed.get(at).filter(|_| added.len() == removed.len());
            self.compare(outer, part, replaced.or(labelled.get(part.opening())).copied());
        }
    }
}

fn is_word(path: &Path<'_>) -> bool {
    path.last().is_some_and(|part| part.parts.is_empty())
}

/// The parts whose texts are not among those of the others.
fn missing_from<'p>(others: &[Part<'_>], parts: &'p [Part<'p>]) -> Vec<&'p Part<'p>> {
    let texts: BTreeSet<&str> = others.iter().map(Part::text).collect();
    parts.iter().filter(|part| !texts.contains(part.text())).collect()
}

/// Two sequences without the parts at their starts and at their ends that are equal in both.
fn without_equal_ends<'a, 'b>(
    mut these: &'a [Part<'a>],
    mut those: &'b [Part<'b>],
) -> (&'a [Part<'a>], &'b [Part<'b>]) {
    while let ([this, later @ ..], [that, others @ ..]) = (these, those)
        && this.text() == that.text()
    {
        these = later;
        those = others;
    }
    while let ([earlier @ .., this], [others @ .., that]) = (these, those)
        && this.text() == that.text()
    {
        these = earlier;
        those = others;
    }
    (these, those)
}
