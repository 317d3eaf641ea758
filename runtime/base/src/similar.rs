//! Finds the name closest to a misspelt one.

/// Returns the candidate with the smallest edit distance to `name`, if that distance is at most a
/// third of the name's length (or 1, for a short name). The first candidate wins a tie.
///
/// Swapping two adjacent letters counts as one edit, and so does changing the case of any number of
/// letters. A single letter only matches the same letter in the other case. Operators are never
/// suggested.
pub fn closest_name<'a, S: AsRef<str> + ?Sized>(
    name: &str,
    candidates: impl Iterator<Item = &'a S>,
) -> Option<&'a S> {
    let letters = name.chars().count();
    let limit = (letters / 3).max(1);
    let written = letter_set(name);
    candidates
        .filter(|candidate| candidate.as_ref().starts_with(char::is_alphabetic))
        .filter(|candidate| letters > 1 || candidate.as_ref().eq_ignore_ascii_case(name))
        .filter(|candidate| {
            if candidate.as_ref().eq_ignore_ascii_case(name) {
                return true;
            }
            // This is a cheap lower bound on the distance: each edit removes at most one letter
            // from the set, and adds at most one.
            let other = letter_set(candidate.as_ref());
            let gone = (written & !other).count_ones();
            let new = (other & !written).count_ones();
            gone.max(new) as usize <= limit
        })
        .map(|candidate| match candidate.as_ref() {
            same if same != name && same.eq_ignore_ascii_case(name) => (1, candidate),
            other => (edit_distance(name, other, limit), candidate),
        })
        .filter(|(distance, _)| *distance <= limit && *distance > 0)
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, candidate)| candidate)
}

/// Returns the set of letters in `name` as a bit mask. Different letters may share a bit.
fn letter_set(name: &str) -> u64 {
    name.chars().fold(0, |set, letter| set | 1 << (u32::from(letter) % 64))
}

/// Returns how many characters must be replaced, inserted, removed or swapped with a neighbour to
/// turn `a` into `b` (optimal string alignment). A result above `limit` may be inexact.
fn edit_distance(a: &str, b: &str, limit: usize) -> usize {
    if a.chars().count().abs_diff(b.chars().count()) > limit {
        return limit + 1;
    }
    let b: Vec<char> = b.chars().collect();
    let mut above: Vec<usize> = Vec::new();
    let mut row: Vec<usize> = (0..=b.len()).collect();
    let mut previous = None;
    for (i, x) in a.chars().enumerate() {
        let mut next = vec![i + 1];
        for (j, y) in b.iter().enumerate() {
            let at = |row: &[usize], j: usize| row.get(j).copied().unwrap_or(usize::MAX - 1);
            let mut best = at(&row, j) + usize::from(x != *y);
            best = best.min(at(&row, j + 1) + 1).min(at(&next, j) + 1);
            let exchanged = j > 0 && previous == Some(*y) && b.get(j - 1) == Some(&x);
            if exchanged {
                best = best.min(at(&above, j - 1) + 1);
            }
            next.push(best);
        }
        above = std::mem::replace(&mut row, next);
        previous = Some(x);
    }
    row.last().copied().unwrap_or(0)
}
