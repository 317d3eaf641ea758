//! Timestamps: numbers, dates and vector clocks.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use serde_json::Value as Json;
use time::format_description::well_known::{Rfc2822, Rfc3339};
use time::format_description::{OwnedFormatItem, parse_owned};
use time::{OffsetDateTime, PrimitiveDateTime};

use crate::json::mismatch;

/// The resolution of timestamps: the number of ticks in one unit of the log's time.
const TICKS_PER_UNIT: i128 = 1_000_000_000;

/// The spellings of dates besides those of RFCs: of Go, Java and Python, of web servers, of syslog
/// and of klog.
const DATES: [&str; 5] = [
    "[year]-[month]-[day][first [T][ ]]",
    "[year]/[month]/[day] ",
    "[day]/[month repr:short]/[year]:",
    "[year] [month repr:short] [day padding:none] ",
    "[year] [month][day] ",
];
const TIME_OF_DAY: &str = "[hour]:[minute]:[second][optional [[first [.][,]][subsecond]]]";
const ZONE: &str =
    "[optional [ ]][offset_hour sign:mandatory][optional [[optional [:]][offset_minute]]]";

/// The year of dates that have none. It has a leap day.
const YEAR: &str = "2000";

/// A source of times that can be compared with each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Clock {
    /// The key `time` of the mapping.
    Shared,
    /// The sums of vector clocks, which give one of the orders that the vectors allow.
    Vector,
    /// The line numbers in the file with this index.
    File(usize),
}

/// A time on a clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timestamp {
    pub clock: Clock,
    pub time: i128,
}

/// A vector clock, without its zeros.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VectorClock(Arc<BTreeMap<String, u64>>);

/// The time of a line.
pub struct Time {
    pub timestamp: Timestamp,
    pub vector: Option<VectorClock>,
}

impl Time {
    /// Reads a number in any unit, a date, or a vector clock.
    ///
    /// # Errors
    /// If the JSON is none of these. The message says what was expected and found.
    pub fn of(json: &Json) -> Result<Self, String> {
        let shared =
            |time| Self { timestamp: Timestamp { clock: Clock::Shared, time }, vector: None };
        let time = match json {
            Json::Number(number) => of_number(&number.to_string()).map(shared),
            Json::String(text) if text.starts_with(['{', '[']) => {
                serde_json::from_str(text).ok().and_then(|json| Self::of_vector(&json))
            }
            Json::String(text) => of_number(text).or_else(|| of_date(text)).map(shared),
            _ => Self::of_vector(json),
        };
        let expected = "a number, a time like 2025-03-01T12:00:00.250Z, or a vector clock";
        time.ok_or_else(|| mismatch(expected, json))
    }

    fn of_vector(json: &Json) -> Option<Self> {
        let entries: Vec<(String, &Json)> = match json {
            Json::Object(members) => {
                members.iter().map(|(name, count)| (name.clone(), count)).collect()
            }
            _ => (0..).map(|at: usize| at.to_string()).zip(json.as_array()?).collect(),
        };
        let counts = entries.into_iter().map(|(name, count)| Some((name, count.as_u64()?)));
        let mut counts: BTreeMap<_, _> = counts.collect::<Option<_>>()?;
        counts.retain(|_, count| *count > 0);
        let time = counts.values().copied().map(i128::from).sum();
        Some(Self {
            timestamp: Timestamp { clock: Clock::Vector, time },
            vector: Some(VectorClock(counts.into())),
        })
    }
}

impl Timestamp {
    /// Whether this timestamp is on the clock of another, and earlier.
    pub fn is_earlier(self, other: Self) -> bool {
        self.clock == other.clock && self.time < other.time
    }
}

impl VectorClock {
    /// Whether its event happened before that of another.
    pub fn is_earlier(&self, other: &Self) -> bool {
        let is_within = |(name, count)| other.0.get(name).is_some_and(|later| count <= later);
        self != other && self.0.iter().all(is_within)
    }
}

/// Parses a number as ticks.
pub fn of_number(text: &str) -> Option<i128> {
    if let Ok(whole) = text.parse::<i128>() {
        return whole.checked_mul(TICKS_PER_UNIT);
    }
    let real = text.parse::<f64>().ok().filter(|real| real.is_finite())?;
    (real.trunc() as i128)
        .checked_mul(TICKS_PER_UNIT)?
        .checked_add((real.fract() * TICKS_PER_UNIT as f64) as i128)
}

/// A date in nanoseconds. Without a zone, it is in UTC.
fn of_date(text: &str) -> Option<i128> {
    static FORMATS: LazyLock<Vec<[OwnedFormatItem; 2]>> = LazyLock::new(|| {
        let format = |text: String| parse_owned::<2>(&text).expect("the description is valid");
        let both = |date| ["", ZONE].map(|zone| format(format!("{date}{TIME_OF_DAY}{zone}")));
        DATES.iter().map(both).collect()
    });
    let standard = OffsetDateTime::parse(text, &Rfc3339);
    if let Ok(date) = standard.or_else(|_| OffsetDateTime::parse(text, &Rfc2822)) {
        return Some(date.unix_timestamp_nanos());
    }
    // Go writes the name of a zone behind its offset.
    let mut words: Vec<&str> = text.split_whitespace().collect();
    if let [.., before, name] = words[..]
        && (name == "UTC" || before.starts_with(['+', '-']))
    {
        words.pop();
    }
    let text = words.join(" ");
    let text = text.trim_end_matches('Z');
    let parsed = |text: &str| {
        FORMATS.iter().find_map(|[local, zoned]| {
            let local = || PrimitiveDateTime::parse(text, local).map(PrimitiveDateTime::assume_utc);
            OffsetDateTime::parse(text, zoned).or_else(|_| local()).ok()
        })
    };
    Some(parsed(text).or_else(|| parsed(&format!("{YEAR} {text}")))?.unix_timestamp_nanos())
}

#[cfg(test)]
mod tests {
    use super::of_date;

    #[test]
    fn all_spellings_of_a_date_give_one_time() {
        let spellings = [
            "2000-03-01T12:00:05Z",
            "2000-03-01 12:00:05",
            "2000-03-01 12:00:05,000",
            "2000-03-01T13:00:05.000+0100",
            "2000-03-01 13:00:05+01",
            "2000-03-01 07:00:05.000000001 -0500 EST",
            "2000-03-01 12:00:05 UTC",
            "2000/03/01 12:00:05",
            "01/Mar/2000:11:30:05 -0030",
            "Wed, 01 Mar 2000 12:00:05 GMT",
            "Mar  1 12:00:05",
            "0301 12:00:05.000000",
        ];
        for text in spellings {
            assert_eq!(of_date(text).map(|ns| ns / 10), Some(951_912_005 * 100_000_000), "{text}");
        }
        for text in ["12:00:05", "2000-03-01", "2000-03-01 12:00:05 CET", "Feb 30 12:00:05"] {
            assert_eq!(of_date(text), None, "{text}");
        }
    }
}
