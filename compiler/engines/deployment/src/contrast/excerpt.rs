//! Excerpts: some parts of a text, with a gap for each run of the others.

use super::outline::{GAP, Part, Path, Visibility};
use crate::columns::columns;

/// A text that shows more and more of its parts, as long as it stays within a width.
pub(super) struct Excerpt<'p> {
    whole: &'p Part<'p>,
    columns_max: usize,
}

impl<'p> Excerpt<'p> {
    /// The excerpt with the parts that are visible so far.
    pub(super) fn new(whole: &'p Part<'p>, columns_max: usize) -> Self {
        Self { whole, columns_max }
    }

    pub(super) fn text(&self) -> String {
        let mut text = String::new();
        write(self.whole, &mut text);
        text
    }

    /// Shows a word, or the label and the brackets of a sequence. Returns whether that fits.
    pub(super) fn open(&self, path: &Path<'p>) -> bool {
        self.show(&[path], Visibility::Opened)
    }

    /// Shows as many of some parts as fit: two from the start for each one from the end. The
    /// remaining room goes to the inside of the first part that does not fit.
    pub(super) fn show_most(&self, paths: &[Path<'p>]) {
        let all: Vec<&Path<'p>> = paths.iter().collect();
        if all.len() <= self.columns_max && self.show(&all, Visibility::Whole) {
            return;
        }
        let ends = |first: usize, last: usize| -> Vec<&Path<'p>> {
            paths.iter().take(first).chain(paths.iter().rev().take(last)).collect()
        };
        // Each part takes at least one column.
        let counts: Vec<usize> = (1..=paths.len().min(self.columns_max)).collect();
        let show = |first, last| self.show(&ends(first, last), Visibility::Whole);
        // Each attempt that fits stays, so a binary search leaves the greatest number visible.
        let _ = counts.partition_point(|count| show(count - count / 3, count / 3));
        let first = counts.partition_point(|count| show(*count, 0));
        let _ = counts.partition_point(|count| show(0, *count));
        if let Some(path) = paths.get(first)
            && self.open(path)
        {
            self.show_most(&inner_paths(path));
        }
    }

    /// Replaces the narrowest gaps by their parts. A collection is shown only as a whole, because
    /// some shared elements beside a gap would look like differences.
    pub(super) fn fill_gaps(&self) {
        let mut gaps = Vec::new();
        collect_gaps(&vec![self.whole], &mut gaps);
        let size = |path: &Path<'p>| last(path).text().len();
        gaps.sort_by_cached_key(|gap| gap.iter().map(size).sum::<usize>());
        for gap in gaps {
            self.show(&Vec::from_iter(&gap), Visibility::Whole);
        }
    }

    /// Shows all of some parts if they fit, and otherwise none. Returns whether they fit.
    fn show(&self, paths: &[&Path<'p>], visibility: Visibility) -> bool {
        let mut earlier = Vec::new();
        let mut raise = |part: &'p Part<'p>, visibility: Visibility| {
            earlier.push((part, part.visibility.get()));
            part.visibility.set(visibility.max(part.visibility.get()));
        };
        for path in paths {
            for part in *path {
                raise(part, Visibility::Opened);
            }
            raise(last(path), visibility);
        }
        let fits = columns(&self.text()) <= self.columns_max;
        if !fits {
            for (part, visibility) in earlier.into_iter().rev() {
                part.visibility.set(visibility);
            }
        }
        fits
    }
}

fn last<'p>(path: &Path<'p>) -> &'p Part<'p> {
    path.last().expect("a path ends with its part")
}

/// The paths of the parts that are directly inside a part.
fn inner_paths<'p>(path: &Path<'p>) -> Vec<Path<'p>> {
    last(path).parts.iter().map(|part| [path.as_slice(), &[part]].concat()).collect()
}

/// Whether a part is written as a gap. A text that was shortened before has gaps of its own.
fn is_gap(part: &Part<'_>) -> bool {
    part.visibility.get() == Visibility::Hidden || part.text() == GAP
}

/// Collects the runs of hidden parts inside a part, and the collections that have some.
fn collect_gaps<'p>(path: &Path<'p>, gaps: &mut Vec<Vec<Path<'p>>>) {
    let part = last(path);
    if part.visibility.get() != Visibility::Opened {
        return;
    }
    if part.is_collection() {
        return gaps.push(vec![path.clone()]);
    }
    for run in inner_paths(path).chunk_by(|one, next| is_gap(last(one)) && is_gap(last(next))) {
        match run {
            [visible] if !is_gap(last(visible)) => collect_gaps(visible, gaps),
            _ => gaps.push(run.to_vec()),
        }
    }
}

fn write(part: &Part<'_>, text: &mut String) {
    match part.visibility.get() {
        Visibility::Hidden => text.push_str(GAP),
        Visibility::Whole => text.push_str(part.text()),
        Visibility::Opened => {
            text.push_str(part.opening());
            if let Some(first) = part.parts.first() {
                write(first, text);
            }
            for (previous, inner) in part.parts.iter().zip(part.parts.iter().skip(1)) {
                if !(is_gap(previous) && is_gap(inner)) {
                    text.push_str(previous.separator(inner));
                    write(inner, text);
                }
            }
            text.push_str(part.closing());
        }
    }
}
