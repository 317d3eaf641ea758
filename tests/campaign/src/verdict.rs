//! The result of one specification, and its form as a line of a worker.

use std::ops::AddAssign;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The result of one specification.
pub type Verdict = Result<Tally, Failure>;

/// What happened in runs on which the engines agree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub events: u64,
    pub sends: u64,
    pub faults: u64,
}

/// A difference between engines, or an error of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// A few words that stay the same while the specification shrinks.
    pub kind: String,
    pub details: String,
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Self) {
        self.events += other.events;
        self.sends += other.sends;
        self.faults += other.faults;
    }
}

impl Failure {
    pub fn new(kind: impl Into<String>, details: impl Into<String>) -> Self {
        Self { kind: kind.into(), details: details.into() }
    }
}

/// Makes a panic print only its place and its first line. The failure has the rest, which may be
/// a whole program.
pub fn shorten_panics() {
    std::panic::set_hook(Box::new(|panic| {
        let line = panic.payload_as_str().and_then(|text| text.lines().next());
        let place = panic.location().map(ToString::to_string);
        eprintln!("panic at {}: {}", place.unwrap_or_default(), line.unwrap_or_default());
    }));
}

/// The result of `act`, with a panic as a failure.
pub fn caught<T>(act: impl FnOnce() -> Result<T, Failure>) -> Result<T, Failure> {
    catch_unwind(AssertUnwindSafe(act)).unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("no message");
        let words = text.split(|sign: char| !sign.is_alphabetic()).filter(|word| !word.is_empty());
        let words: Vec<&str> = words.take(5).collect();
        Err(Failure::new(format!("panic: {}", words.join(" ")), text))
    })
}

/// A verdict as one line.
pub fn to_line(verdict: &Verdict) -> String {
    match verdict {
        Ok(Tally { events, sends, faults }) => format!("passed\t{events}\t{sends}\t{faults}"),
        Err(Failure { kind, details }) => {
            format!("failed\t{kind}\t{}", details.replace('\n', "\t"))
        }
    }
}

/// The verdict of a line of [`to_line`].
pub fn from_line(line: &str) -> Option<Verdict> {
    match line.split('\t').collect::<Vec<_>>()[..] {
        ["passed", events, sends, faults] => Some(Ok(Tally {
            events: events.parse().ok()?,
            sends: sends.parse().ok()?,
            faults: faults.parse().ok()?,
        })),
        ["failed", kind, ref details @ ..] => Some(Err(Failure::new(kind, details.join("\n")))),
        _ => None,
    }
}
