//! The table `[verify]`, which bounds the search of `evc verify`.

use evc_base::{FileId, Span};

use crate::failures::Failures;

/// The maximum value of a limit that the search counts in each state.
const COUNT_MAX: u64 = u32::MAX as u64;

/// Selects the Byzantine nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Byzantine {
    /// Any locations, up to this number of them.
    Any(usize),
    /// The locations with these names, each with the span of its name in the file.
    These(Vec<(String, Span)>),
}

/// Parses a command-line option, whose names have no span in a file.
impl From<&str> for Byzantine {
    fn from(text: &str) -> Self {
        Self::read(text, |_, _| Span::new(FileId(0), 0, 0))
    }
}

impl Byzantine {
    /// Parses `text` as a number, or as location names such as `{r3; r4}`. `place` converts a byte
    /// range of the text to a span in the file.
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
    /// The numeric limits of the search.
    pub limits: Limits,
    /// The failures, which take precedence over those of `[environment]`.
    pub failures: Failures,
    /// Whether delays are timed.
    pub is_timed: bool,
    /// The Byzantine nodes, if any.
    pub byzantine: Option<Byzantine>,
}

/// The numeric limits in `[verify]`. A field is `None` if its key is not set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of equal messages in flight to a node; 0 for no limit.
    pub copies: Option<u32>,
    /// The maximum number of Byzantine messages in a run; `u32::MAX` for any number.
    pub lies: Option<u32>,
    /// The maximum number of bodies that Byzantine nodes try for each header.
    pub bodies: Option<u32>,
    /// The distance from the latest round beyond which `[verify.forget]` counts rounds as old.
    pub lag: Option<u32>,
    /// The maximum number of local transitions that are computed before the search.
    pub local: Option<u64>,
    /// The maximum number of visited states.
    pub states: Option<u64>,
    /// The maximum number of choices in a run.
    pub depth: Option<u32>,
    /// The maximum memory, in MiB.
    pub memory_mib: Option<u64>,
    /// The maximum time, in seconds.
    pub seconds: Option<u64>,
}

impl Limits {
    /// The keys, each with its maximum.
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

    /// Creates the limits from `numbers`, which are in the order of `KEYS` and must not exceed
    /// their maxima.
    pub(crate) fn new(numbers: [Option<u64>; 9]) -> Self {
        let [copies, lies, bodies, lag, local, states, depth, memory_mib, seconds] = numbers;
        let count = |number: Option<u64>| {
            number.map(|number| u32::try_from(number).expect("the reader checks the maximum"))
        };
        Self {
            copies: count(copies),
            lies: count(lies),
            bodies: count(bodies),
            lag: count(lag),
            local,
            states,
            depth: count(depth),
            memory_mib,
            seconds,
        }
    }

    /// Iterates over the keys that are set, with their values.
    pub fn entries(self) -> impl Iterator<Item = (&'static str, u64)> {
        let Self { copies, lies, bodies, lag, local, states, depth, memory_mib, seconds } = self;
        let [copies, lies, bodies, lag, depth] =
            [copies, lies, bodies, lag, depth].map(|count| count.map(u64::from));
        let numbers = [copies, lies, bodies, lag, local, states, depth, memory_mib, seconds];
        Self::KEYS.into_iter().zip(numbers).filter_map(|((key, _), number)| Some((key, number?)))
    }

    /// Returns these limits, with each unset key filled in from `other`.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self {
            copies: self.copies.or(other.copies),
            lies: self.lies.or(other.lies),
            bodies: self.bodies.or(other.bodies),
            lag: self.lag.or(other.lag),
            local: self.local.or(other.local),
            states: self.states.or(other.states),
            depth: self.depth.or(other.depth),
            memory_mib: self.memory_mib.or(other.memory_mib),
            seconds: self.seconds.or(other.seconds),
        }
    }
}
