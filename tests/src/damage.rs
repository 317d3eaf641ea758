//! Files after an accident: right ones in which something is missing, repeated or changed.
//!
//! Nonsense is refused by the first line that reads it. What is almost right gets further, and
//! there a reader must still not panic.

use evc_runtime::rng::Rng;

/// What nobody expects in a file.
const ODD: &[&str] = &[
    "",
    "0",
    "-1",
    "0.5",
    "1e999",
    "18446744073709551615",
    "99999999999999999999",
    "\"",
    "'",
    "\\",
    "\\u",
    "{",
    "]",
    "(",
    "``",
    ":",
    ",",
    "=",
    "%",
    "\n",
    "\r",
    "\0",
    "é",
    "\u{202e}",
    "null",
    "true",
];

/// The text with a few accidents in it.
pub fn damaged(text: &str, rng: &mut Rng) -> String {
    let own = words(text);
    let mut words = own.clone();
    for _ in 0..=rng.below(4) {
        let start = rng.below(words.len() as u64 + 1) as usize;
        let end = words.len().min(start + rng.below(12) as usize);
        match rng.below(8) {
            0 => words.truncate(start),
            1 => drop(words.drain(start..end)),
            2 => {
                let repeated = words.get(start..end).unwrap_or_default().to_vec();
                drop(words.splice(end..end, repeated));
            }
            3 => words.insert(start, any(ODD, rng)),
            _ => {
                let word = if rng.below(2) == 0 { any(ODD, rng) } else { any(&own, rng) };
                if let Some(place) = words.get_mut(start) {
                    *place = word;
                }
            }
        }
    }
    words.concat()
}

fn any<'t>(words: &[&'t str], rng: &mut Rng) -> &'t str {
    words.get(rng.below(words.len() as u64) as usize).copied().unwrap_or_default()
}

/// Names and numbers as they are, and every other character on its own.
fn words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let end = match rest.find(|c: char| !c.is_alphanumeric()) {
            Some(0) => first.len_utf8(),
            Some(end) => end,
            None => rest.len(),
        };
        let (word, after) = rest.split_at(end);
        words.push(word);
        rest = after;
    }
    words
}
