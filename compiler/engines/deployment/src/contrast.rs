//! The rule by which reports shorten values and other long texts.
//!
//! A text keeps the parts in which it differs from the texts that are shown beside it, such as the
//! messages with the same header, or the previous value of a variable. An ellipsis replaces only
//! whole words and whole parts, and different texts stay different.
//!
//! The rule looks only at the brackets and the words of a text (`outline`), so it also works for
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

/// The width limits for a shortened text, in columns. Each limit is at least as large as the
/// previous one.
#[derive(Clone, Copy, Debug)]
pub struct Widths {
    /// A text that is wider than this loses the parts that it shares with the other texts.
    pub shared: usize,
    /// A text that is still wider than this also loses some of its differences.
    pub differing: usize,
    /// The limit for a text whose short form would otherwise equal that of another text.
    pub distinct: usize,
}

/// Shortens `text` to at most `columns_max` columns, and keeps its start and its end.
pub fn shortened(text: &str, columns_max: usize) -> String {
    if columns(text) <= columns_max {
        return text.to_owned();
    }
    shorten_against(&Part::parse(text), &[], columns_max, columns_max)
}

/// Shortens `texts`, which are shown together, so that their differences stay visible. The order is
/// kept. Different texts whose short forms are equal even at the maximum width are numbered, as in
/// `[0; …; 0] #2`.
pub fn shorten_together(texts: &[impl AsRef<str>], widths: Widths) -> Vec<String> {
    let texts = || texts.iter().map(AsRef::as_ref);
    if texts().all(|text| columns(text) <= widths.shared) {
        return texts().map(str::to_owned).collect();
    }
    let mut short = shorten_against_neighbours(&texts().collect(), widths.shared, widths.differing);
    for alike in groups_that_read_alike(&short) {
        short.extend(shorten_against_neighbours(&alike, widths.distinct, widths.distinct));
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

/// Shortens each of `texts` so that it shows how it differs from its neighbours in sorted order.
fn shorten_against_neighbours<'t>(
    texts: &BTreeSet<&'t str>,
    shared_max: usize,
    differing_max: usize,
) -> BTreeMap<&'t str, String> {
    let mut wholes: Vec<Part<'t>> = texts.iter().map(|text| Part::parse(text)).collect();
    // Sort by content without the label, so that `put "a"` and `get → "a"` become neighbours.
    wholes.sort_by_key(Part::content);
    let mut short = BTreeMap::new();
    for (at, whole) in wholes.iter().enumerate() {
        let earlier = wholes.iter().take(at).rev().take(NEIGHBOURS);
        let later = wholes.iter().skip(at + 1).take(NEIGHBOURS);
        // Neighbours mostly begin alike. The first and the last text reveal which leading parts
        // vary at all.
        let outermost = wholes.first().into_iter().chain(wholes.last());
        let others = earlier.chain(later).chain(outermost);
        let others: Vec<&Part<'t>> = others.filter(|it| it.text() != whole.text()).collect();
        short.insert(whole.text(), shorten_against(whole, &others, shared_max, differing_max));
    }
    short
}

/// Shortens `whole`. It shows as many differences from `others` as fit in `differing_max` columns,
/// and then shared parts up to `shared_max` columns.
fn shorten_against(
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
        excerpt.show_as_many_as_fit(&[vec![whole]]);
        return excerpt.render();
    }
    let mut all: Vec<_> = others.iter().map(|other| Differences::between(whole, other)).collect();
    // The most similar text is the easiest to confuse with this one.
    all.sort_by_cached_key(Differences::differing_bytes);
    excerpt.try_open(&vec![whole]);
    for path in all.iter().filter_map(Differences::shallowest_difference) {
        excerpt.try_open(path);
    }
    for differences in &all {
        excerpt.show_as_many_as_fit(&differences.top_level_words());
    }
    for differences in &all {
        excerpt.show_as_many_as_fit(&differences.parts);
        if let Some(path) = differences.shorter.first() {
            excerpt.try_open(path);
        }
    }
    // A text that differs only by lacking something would otherwise shrink to a single ellipsis.
    if let Some(closest) = all.first().filter(|differences| differences.parts.is_empty()) {
        excerpt.show_as_many_as_fit(&closest.borders);
    }
    let excerpt = Excerpt::new(whole, shared_max);
    excerpt.fill_gaps();
    excerpt.render()
}
