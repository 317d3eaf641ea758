//! Finds the parts in which one text differs from another.

use std::collections::{BTreeMap, BTreeSet};

use super::outline::{Part, Path};

/// The parts in which a text differs from another text, from left to right.
#[derive(Default)]
pub(super) struct Differences<'p> {
    /// The parts that the other text does not have at the same position.
    pub(super) parts: Vec<Path<'p>>,
    /// The sequences that differ only by lacking some items of the other text's sequence.
    pub(super) shorter: Vec<Path<'p>>,
    /// The items on either side of the point where a `shorter` sequence lacks something.
    pub(super) borders: Vec<Path<'p>>,
}

impl<'p> Differences<'p> {
    /// Finds the parts of `this` that differ from `other`.
    pub(super) fn between(this: &'p Part<'p>, other: &Part<'_>) -> Self {
        let mut differences = Self::default();
        differences.compare_part(&[], this, Some(other));
        differences
    }

    /// The number of bytes that differ.
    pub(super) fn differing_bytes(&self) -> usize {
        self.parts.iter().filter_map(|path| path.last()).map(|part| part.text().len()).sum()
    }

    /// Returns the least deeply nested difference, and prefers a word among equally deep ones.
    pub(super) fn shallowest_difference(&self) -> Option<&Path<'p>> {
        self.parts.iter().chain(&self.shorter).min_by_key(|path| (path.len(), !is_word(path)))
    }

    /// Returns the differing words that are directly inside the whole text, such as numbers in
    /// fields. Returns none if the text is a collection, whose elements are equally important.
    pub(super) fn top_level_words(&self) -> Vec<Path<'p>> {
        let is_outer = |path: &Path<'p>| matches!(path[..], [whole, _] if !whole.is_collection());
        self.parts.iter().filter(|path| is_outer(path) && is_word(path)).cloned().collect()
    }

    /// Records how the part `this` differs from its counterpart `other`. `outer` lists the parts
    /// that enclose `this`.
    fn compare_part(
        &mut self,
        outer: &[&'p Part<'p>],
        this: &'p Part<'p>,
        other: Option<&Part<'_>>,
    ) {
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
                let replaced = if these.len() == those.len() { those.get(at) } else { None };
                self.compare_part(&path, part, replaced);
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

    /// Records the differences among the items that only one of two unordered sequences has. A
    /// field or map entry is compared with the item that has the same label, and any other element
    /// with the item that it replaces.
    fn compare_unordered(&mut self, outer: &Path<'p>, these: &'p [Part<'p>], those: &[Part<'_>]) {
        let added = missing_from(those, these);
        let removed = missing_from(these, those);
        let labelled: BTreeMap<&str, &Part<'_>> = removed
            .iter()
            .map(|part| (part.opening(), *part))
            .filter(|(label, _)| label.contains(" := ") || label.contains(" -> "))
            .collect();
        for (at, part) in added.iter().enumerate() {
            let replaced = if added.len() == removed.len() { removed.get(at) } else { None };
            self.compare_part(outer, part, replaced.or(labelled.get(part.opening())).copied());
        }
    }
}

/// Returns whether `path` ends in a part that has no inner parts.
fn is_word(path: &Path<'_>) -> bool {
    path.last().is_some_and(|part| part.parts.is_empty())
}

/// Returns those `parts` whose text does not occur in `others`.
fn missing_from<'p>(others: &[Part<'_>], parts: &'p [Part<'p>]) -> Vec<&'p Part<'p>> {
    let texts: BTreeSet<&str> = others.iter().map(Part::text).collect();
    parts.iter().filter(|part| !texts.contains(part.text())).collect()
}

/// Removes the common prefix and the common suffix from two sequences of parts.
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
