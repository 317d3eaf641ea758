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
            // These are cheap lower bounds on the distance: each edit removes at most one letter,
            // and adds at most one.
            let other = letter_set(candidate.as_ref());
            let gone = (written & !other).count_ones();
            let new = (other & !written).count_ones();
            gone.max(new) as usize <= limit
                && letters.abs_diff(candidate.as_ref().chars().count()) <= limit
        })
        .map(|candidate| match candidate.as_ref() {
            same if same != name && same.eq_ignore_ascii_case(name) => (1, candidate),
            other => (strsim::osa_distance(name, other), candidate),
        })
        .filter(|(distance, _)| *distance <= limit && *distance > 0)
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, candidate)| candidate)
}

/// Returns the set of letters in `name` as a bit mask. Different letters may share a bit.
fn letter_set(name: &str) -> u64 {
    name.chars().fold(0, |set, letter| set | 1 << (u32::from(letter) % 64))
}
