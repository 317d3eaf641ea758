//! The rule by which reports shorten values and other long texts.
//!
//! A text keeps the parts in which it differs from the texts that are shown beside it, such as the
//! messages with the same header, or the previous value of a variable. A gap stands for whole words
//! and whole parts, and different texts stay different.
//!
//! The rule reads only the brackets and the words of a text (`outline`), so it also serves
//! patterns, JSON and sentences. `differences` compares two texts, and `excerpt` chooses what fits.

use std::collections::{BTreeMap, BTreeSet};

use crate::columns::columns;

mod differences;
mod excerpt;
mod outline;
#[cfg(test)]
mod tests;

use differences::Differences;
use excerpt::Excerpt;
use outline::Part;

/// The number of texts with which a text is compared, on each side of it in alphabetical order.
const NEIGHBOURS: usize = 3;

/// The limits for a shortened text, in columns. None is less than the one before it.
#[derive(Clone, Copy, Debug)]
pub struct Widths {
    /// A wider text loses the parts that it shares with the others.
    pub shared: usize,
    /// A text that is still wider also loses some of its differences.
    pub differing: usize,
    /// The limit for a text that would otherwise read like another one.
    pub distinct: usize,
}

/// A text without others to compare, at most `columns_max` wide. It keeps its start and its end.
pub fn shortened(text: &str, columns_max: usize) -> String {
    if columns(text) <= columns_max {
        return text.to_owned();
    }
    excerpt(&Part::of(text), &[], columns_max, columns_max)
}

/// The short forms of texts that are shown beside each other, in the same order. Different texts
/// whose short forms would be equal even at the greatest width get numbers, as in `[0; …; 0] #2`.
pub fn contrasted(texts: &[impl AsRef<str>], widths: Widths) -> Vec<String> {
    let texts = || texts.iter().map(AsRef::as_ref);
    if texts().all(|text| columns(text) <= widths.shared) {
        return texts().map(str::to_owned).collect();
    }
    let mut short = excerpts(&texts().collect(), widths.shared, widths.differing);
    for alike in groups_that_read_alike(&short) {
        short.extend(excerpts(&alike, widths.distinct, widths.distinct));
    }
    for (text, number) in groups_that_read_alike(&short).into_iter().flatten().zip(1_usize..) {
        let number = format!(" #{number}");
        let room = widths.distinct.saturating_sub(columns(&number));
        short.insert(text, shortened(text, room) + &number);
    }
    texts().map(|text| short.get(text).expect("each text has a short form").clone()).collect()
}

/// The groups of two or more texts that have the same short form.
fn groups_that_read_alike<'t>(short: &BTreeMap<&'t str, String>) -> Vec<BTreeSet<&'t str>> {
    let mut groups: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (text, form) in short {
        groups.entry(form).or_default().insert(*text);
    }
    groups.into_values().filter(|group| group.len() > 1).collect()
}

/// The excerpt of each text, which shows how it differs from its neighbours.
fn excerpts<'t>(
    texts: &BTreeSet<&'t str>,
    shared_max: usize,
    differing_max: usize,
) -> BTreeMap<&'t str, String> {
    let mut wholes: Vec<Part<'t>> = texts.iter().map(|text| Part::of(text)).collect();
    // The values of `put "a"` and `get → "a"` are neighbours, although their labels are not.
    wholes.sort_by_key(Part::content);
    let mut short = BTreeMap::new();
    for (at, whole) in wholes.iter().enumerate() {
        let earlier = wholes.iter().take(at).rev().take(NEIGHBOURS);
        let later = wholes.iter().skip(at + 1).take(NEIGHBOURS);
        // Neighbours mostly begin alike. The outermost texts reveal which first parts vary at all.
        let outermost = wholes.first().into_iter().chain(wholes.last());
        let others = earlier.chain(later).chain(outermost);
        let others: Vec<&Part<'t>> = others.filter(|it| it.text() != whole.text()).collect();
        short.insert(whole.text(), excerpt(whole, &others, shared_max, differing_max));
    }
    short
}

/// A text with as many of its differences from the others as fit, and then its shared parts.
fn excerpt(
    whole: &Part<'_>,
    others: &[&Part<'_>],
    shared_max: usize,
    differing_max: usize,
) -> String {
    if columns(whole.text()) <= shared_max {
        return whole.text().to_owned();
    }
    let excerpt = Excerpt::new(whole, differing_max);
    if others.is_empty() {
        excerpt.show_most(&[vec![whole]]);
        return excerpt.text();
    }
    let mut all: Vec<_> = others.iter().map(|other| Differences::of(whole, other)).collect();
    // The most similar text is the easiest to confuse with this one.
    all.sort_by_cached_key(Differences::size);
    excerpt.open(&vec![whole]);
    for path in all.iter().filter_map(Differences::simplest) {
        excerpt.open(path);
    }
    for differences in &all {
        excerpt.show_most(&differences.outer_words());
    }
    for differences in &all {
        excerpt.show_most(&differences.parts);
        if let Some(path) = differences.shorter.first() {
            excerpt.open(path);
        }
    }
    // A text that only lacks something would otherwise be one gap.
    if let Some(closest) = all.first().filter(|differences| differences.parts.is_empty()) {
        excerpt.show_most(&closest.borders);
    }
    let excerpt = Excerpt::new(whole, shared_max);
    excerpt.fill_gaps();
    excerpt.text()
}
