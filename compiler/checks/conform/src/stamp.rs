//! The place of a line in time.

use serde_json::Value as Json;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::json::mismatch;

/// The parts into which the unit of a time is divided.
const PARTS: i128 = 1_000_000_000;

/// A source of times that can be compared with each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Clock {
    /// The key `time` of the mapping.
    Shared,
    /// The numbers of the lines in the file with this index.
    File(usize),
}

/// A time on a clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    pub clock: Clock,
    pub time: i128,
}

impl Stamp {
    /// The stamp of a line with a time: a number in any unit, or a date as in RFC 3339.
    ///
    /// # Errors
    /// What was expected and found.
    pub fn of_time(json: &Json) -> Result<Self, String> {
        let time = match json {
            Json::Number(number) => of_number(&number.to_string()),
            Json::String(text) => of_number(text).or_else(|| of_date(text)),
            _ => None,
        };
        let expected = || mismatch("a number, or a time like 2025-03-01T12:00:00.250Z", json);
        time.map(|time| Self { clock: Clock::Shared, time }).ok_or_else(expected)
    }

    /// Whether this stamp is on the clock of another, and earlier.
    pub fn is_earlier(self, other: Self) -> bool {
        self.clock == other.clock && self.time < other.time
    }
}

fn of_number(text: &str) -> Option<i128> {
    if let Ok(whole) = text.parse::<i128>() {
        return whole.checked_mul(PARTS);
    }
    let real = text.parse::<f64>().ok().filter(|real| real.is_finite())?;
    (real.trunc() as i128).checked_mul(PARTS)?.checked_add((real.fract() * PARTS as f64) as i128)
}

/// A date without a zone is in UTC.
fn of_date(text: &str) -> Option<i128> {
    let parse = |text: &str| OffsetDateTime::parse(text, &Rfc3339).ok();
    Some(parse(text).or_else(|| parse(&format!("{text}Z")))?.unix_timestamp_nanos())
}
