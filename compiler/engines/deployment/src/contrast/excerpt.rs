//! Builds excerpts, which show some parts of a text and an ellipsis for each run of hidden parts.

use super::outline::{GAP, Part, Path, Visibility};
use crate::columns::columns;

/// A shortened text in which parts are revealed one after another, as long as it stays within a
/// width.
pub(super) struct Excerpt<'p> {
    whole: &'p Part<'p>,
    columns_max: usize,
}

impl<'p> Excerpt<'p> {
    /// Creates an excerpt of `whole`. Parts that an earlier excerpt has made visible stay visible.
    pub(super) fn new(whole: &'p Part<'p>, columns_max: usize) -> Self {
        Self { whole, columns_max }
    }

    /// Returns the visible parts as text, with an ellipsis for each run of hidden parts.
    pub(super) fn render(&self) -> String {
        let mut text = String::new();
        write_visible(self.whole, &mut text);
        text
    }

    /// Shows the word at `path`, or the label and the brackets of the sequence there, if that fits.
    /// Returns whether it fits.
    pub(super) fn try_open(&self, path: &Path<'p>) -> bool {
        self.try_show(&[path], Visibility::Opened)
    }

    /// Shows as many of the parts at `paths` as fit, two from the start for each one from the end.
    /// The remaining room goes to the inside of the first part that does not fit.
    pub(super) fn show_as_many_as_fit(&self, paths: &[Path<'p>]) {
        let all: Vec<&Path<'p>> = paths.iter().collect();
        if all.len() <= self.columns_max && self.try_show(&all, Visibility::Whole) {
            return;
        }
        let ends = |first: usize, last: usize| -> Vec<&Path<'p>> {
            paths.iter().take(first).chain(paths.iter().rev().take(last)).collect()
        };
        // Each part takes at least one column.
        let counts: Vec<usize> = (1..=paths.len().min(self.columns_max)).collect();
        let show = |first, last| self.try_show(&ends(first, last), Visibility::Whole);
        // Each attempt that fits stays visible, so a binary search ends with the maximum number
        // shown.
        let _ = counts.partition_point(|count| show(count - count / 3, count / 3));
        let first = counts.partition_point(|count| show(*count, 0));
        let _ = counts.partition_point(|count| show(0, *count));
        if let Some(path) = paths.get(first)
            && self.try_open(path)
        {
            self.show_as_many_as_fit(&inner_paths(path));
        }
    }

    /// Reveals hidden runs of parts where they fit, narrowest first. A collection is revealed only
    /// as a whole, because a few shared elements beside an ellipsis would look like differences.
    pub(super) fn fill_gaps(&self) {
        let mut gaps = Vec::new();
        collect_gaps(&vec![self.whole], &mut gaps);
        let size = |path: &Path<'p>| last_part(path).text().len();
        gaps.sort_by_cached_key(|gap| gap.iter().map(size).sum::<usize>());
        for gap in gaps {
            self.try_show(&Vec::from_iter(&gap), Visibility::Whole);
        }
    }

    /// Raises all parts at `paths` to `visibility` if the result fits, and otherwise changes
    /// nothing. Returns whether it fits.
    fn try_show(&self, paths: &[&Path<'p>], visibility: Visibility) -> bool {
        let mut earlier = Vec::new();
        let mut raise = |part: &'p Part<'p>, visibility: Visibility| {
            earlier.push((part, part.visibility.get()));
            part.visibility.set(visibility.max(part.visibility.get()));
        };
        for path in paths {
            for part in *path {
                raise(part, Visibility::Opened);
            }
            raise(last_part(path), visibility);
        }
        let fits = columns(&self.render()) <= self.columns_max;
        if !fits {
            for (part, visibility) in earlier.into_iter().rev() {
                part.visibility.set(visibility);
            }
        }
        fits
    }
}

fn last_part<'p>(path: &Path<'p>) -> &'p Part<'p> {
    path.last().expect("a path ends with its part")
}

/// Returns the paths of the parts that are directly inside the part at `path`.
fn inner_paths<'p>(path: &Path<'p>) -> Vec<Path<'p>> {
    last_part(path).parts.iter().map(|part| [path.as_slice(), &[part]].concat()).collect()
}

/// Returns whether `part` is printed as an ellipsis: it is hidden, or it is an ellipsis in a text
/// that was shortened before.
fn is_gap(part: &Part<'_>) -> bool {
    part.visibility.get() == Visibility::Hidden || part.text() == GAP
}

/// Adds to `gaps` each run of hidden parts inside the part at `path`. A partly shown collection is
/// added as a whole.
fn collect_gaps<'p>(path: &Path<'p>, gaps: &mut Vec<Vec<Path<'p>>>) {
    let part = last_part(path);
    if part.visibility.get() != Visibility::Opened {
        return;
    }
    if part.is_collection() {
        return gaps.push(vec![path.clone()]);
    }
    for run in
        inner_paths(path).chunk_by(|one, next| is_gap(last_part(one)) && is_gap(last_part(next)))
    {
        match run {
            [visible] if !is_gap(last_part(visible)) => collect_gaps(visible, gaps),
            _ => gaps.push(run.to_vec()),
        }
    }
}

/// Appends the visible portion of `part` to `text`, with one ellipsis for each run of hidden parts.
fn write_visible(part: &Part<'_>, text: &mut String) {
    match part.visibility.get() {
        Visibility::Hidden => text.push_str(GAP),
        Visibility::Whole => text.push_str(part.text()),
        Visibility::Opened => {
            text.push_str(part.opening());
            if let Some(first) = part.parts.first() {
                write_visible(first, text);
            }
            for (previous, inner) in part.parts.iter().zip(part.parts.iter().skip(1)) {
                if !(is_gap(previous) && is_gap(inner)) {
                    text.push_str(previous.separator(inner));
                    write_visible(inner, text);
                }
            }
            text.push_str(part.closing());
        }
    }
}
