//! The table `[verify]`, which bounds the search of `evc verify`.

use evc_base::Span;

use crate::failures::Failures;

/// The greatest value of a limit that the search counts in each state.
const COUNT_MAX: u64 = u32::MAX as u64;

/// Which locations lie.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Byzantine {
    /// Any locations, as many as this number.
    Any(usize),
    /// The locations with these names, each with the place of its name in the file.
    These(Vec<(String, Span)>),
}

impl Byzantine {
    /// Reads a number, or the names of locations as in `{r3; r4}`. `place` returns the place in the
    /// file of a byte range of the text.
    pub fn read(text: &str, place: impl Fn(usize, usize) -> Span) -> Self {
        if let Ok(count) = text.trim().parse() {
            return Self::Any(count);
        }
        let mut names = Vec::new();
        let mut start = 0;
        for part in text.split(['{', '}', ';', ',']) {
            let name = part.trim();
            let name =
                name.strip_prefix("LOC(").and_then(|rest| rest.strip_suffix(')')).unwrap_or(name);
            if !name.is_empty() {
                let offset = start + part.find(name).unwrap_or(0);
                names.push((name.to_owned(), place(offset, offset + name.len())));
            }
            start += part.len() + 1;
        }
        Self::These(names)
    }
}

/// The table `[verify]`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Verify {
    /// Whether the file has this table.
    pub is_there: bool,
    /// Its keys with their numbers, in the order of the file.
    pub entries: Vec<(String, u64)>,
    /// The failures, which take precedence over those of `[environment]`.
    pub failures: Failures,
    /// Whether delays are timed.
    pub is_timed: bool,
    /// Which locations lie, if any.
    pub byzantine: Option<Byzantine>,
}

impl Verify {
    /// The keys that take a limit of the search, each with its maximum.
    pub const KEYS: [(&str, u64); 9] = [
        ("copies", COUNT_MAX),
        ("lies", COUNT_MAX),
        ("bodies", COUNT_MAX),
        ("lag", COUNT_MAX),
        ("local", u64::MAX),
        ("max-states", u64::MAX),
        ("depth", COUNT_MAX),
        ("memory", u64::MAX),
        ("time", u64::MAX),
    ];

    /// The number that the table sets for a key.
    pub fn get(&self, key: &str) -> Option<u64> {
        self.entries.iter().find(|(name, _)| name == key).map(|(_, number)| *number)
    }
}
