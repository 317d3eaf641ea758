//! Timestamps: numbers, dates and vector clocks.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use serde_json::Value as Json;
use time::format_description::well_known::{Rfc2822, Rfc3339};
use time::format_description::{OwnedFormatItem, parse_owned};
use time::{OffsetDateTime, PrimitiveDateTime};

use crate::json::{mismatch_message, parse_prefixed_integer, scalar_text};

/// The resolution of timestamps: the number of ticks in one unit of the log's time.
const TICKS_PER_UNIT: i128 = 1_000_000_000;

/// The date formats besides those of the RFCs, as used by Go, Java, Python, web servers, syslog,
/// klog and Redis.
const DATES: [&str; 9] = [
    "[year]-[month]-[day][first [T][ ]]",
    "[year]/[month]/[day] ",
    "[day]/[month repr:short]/[year]:",
    "[year] [month repr:short] [day padding:none] ",
    "[year] [month][day] ",
    "[month repr:short] [day padding:none], [year] ",
    "[day padding:none] [month repr:short] [year] ",
    "[day]-[month repr:short]-[year] ",
    "[year] [day padding:none] [month repr:short] ",
];
const HOURS: [[&str; 2]; 2] = [["[hour]", ""], ["[hour repr:12 padding:none]", " [period]"]];
const MINUTES: &str = ":[minute][optional [:[second][optional [[first [.][,]][subsecond]]]]]";
const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
const ZONE: &str =
    "[optional [ ]][offset_hour sign:mandatory][optional [[optional [:]][offset_minute]]]";

/// The year that is assumed for dates without a year. It is a leap year, so that 29 February
/// parses.
const YEAR: &str = "2000";

/// The keys under which Java, Rust, Protocol Buffers and C write the whole seconds of a timestamp,
/// in lower case and without `_`.
const SECONDS: [&str; 7] =
    ["epochsecond", "epochseconds", "secssinceepoch", "secs", "seconds", "sec", "tvsec"];

/// The words that mark a key as a fraction of a second, each with the number of ticks in its unit.
const FRACTIONS: [(&str, i128); 6] = [
    ("nano", 1),
    ("nsec", 1),
    ("micro", 1_000),
    ("usec", 1_000),
    ("milli", 1_000_000),
    ("msec", 1_000_000),
];

/// The smallest first number for which a pair counts as seconds since 1970 rather than as a vector
/// clock. No log has that many events of one node.
const EPOCH_SECONDS_MIN: i128 = 1_000_000_000;

/// How to interpret a timestamp that consists of several numbers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ClockForm {
    Vector,
    /// Seconds and their fraction.
    Seconds,
}

/// A source of times that can be compared with each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Clock {
    /// The timestamps that the mapping's key `time` reads.
    Shared,
    /// The sum of the entries of a vector clock. Sorting by it gives one of the orders that the
    /// vectors allow.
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

/// A vector clock, without its zero entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VectorClock(Arc<BTreeMap<String, u64>>);

/// The time of a line.
pub struct Time {
    pub timestamp: Timestamp,
    pub vector: Option<VectorClock>,
    /// The form that evc has guessed, if the time has several numbers and the mapping does not
    /// specify the form.
    pub guessed: Option<ClockForm>,
}

impl Time {
    /// Parses `json` as a number in any unit, a date, seconds with their fraction, or a vector
    /// clock. `form` says how to interpret several numbers; with `None`, this is guessed.
    ///
    /// # Errors
    /// If the JSON is none of these. The message says what was expected and found.
    pub fn from_json(json: &Json, form: Option<ClockForm>) -> Result<Self, String> {
        let time = match json {
            Json::Number(number) => {
                ticks_from_number(&number.to_string()).map(Self::on_shared_clock)
            }
            Json::String(text) if text.starts_with(['{', '[']) => {
                serde_json::from_str(text).ok().and_then(|json| Self::from_numbers(&json, form))
            }
            Json::String(text) => {
                ticks_from_number(text).or_else(|| ticks_from_date(text)).map(Self::on_shared_clock)
            }
            _ => Self::from_numbers(json, form),
        };
        let expected = match form {
            Some(ClockForm::Seconds) => "a number, a date, or seconds like [1740830400, 250000000]",
            _ => "a number, a time like 2025-03-01T12:00:00.250Z, or a vector clock",
        };
        time.ok_or_else(|| mismatch_message(expected, json))
    }

    /// Returns the time `time`, in ticks, on the clock that all nodes share.
    fn on_shared_clock(time: i128) -> Self {
        Self { timestamp: Timestamp { clock: Clock::Shared, time }, vector: None, guessed: None }
    }

    /// Parses a JSON object or array as a vector clock, or as seconds with their fraction. Guesses
    /// the form if `form` is `None`.
    fn from_numbers(json: &Json, form: Option<ClockForm>) -> Option<Self> {
        let is_date =
            |ticks: &i128| json.is_object() || *ticks >= EPOCH_SECONDS_MIN * TICKS_PER_UNIT;
        match (form, ticks_from_seconds(json)) {
            (Some(ClockForm::Vector), _) => Self::from_vector_clock(json),
            (Some(ClockForm::Seconds), ticks) => ticks.map(Self::on_shared_clock),
            (None, Some(ticks)) if is_date(&ticks) => {
                Some(Self { guessed: Some(ClockForm::Seconds), ..Self::on_shared_clock(ticks) })
            }
            (None, _) => {
                Some(Self { guessed: Some(ClockForm::Vector), ..Self::from_vector_clock(json)? })
            }
        }
    }

    /// Parses a JSON object or array of counters as a vector clock.
    fn from_vector_clock(json: &Json) -> Option<Self> {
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
            guessed: None,
        })
    }
}

impl Timestamp {
    /// Returns whether `self` and `other` come from the same clock, and `self` is earlier.
    pub fn is_earlier(self, other: Self) -> bool {
        self.clock == other.clock && self.time < other.time
    }
}

impl VectorClock {
    /// Returns whether the event with this vector clock happened before the event with `other`.
    pub fn is_earlier(&self, other: &Self) -> bool {
        let is_within = |(name, count)| other.0.get(name).is_some_and(|later| count <= later);
        self != other && self.0.iter().all(is_within)
    }
}

/// Converts `[seconds, nanoseconds]`, or an object whose keys name such units, to ticks.
fn ticks_from_seconds(json: &Json) -> Option<i128> {
    let number = |json: &Json| scalar_text(json)?.parse::<i64>().ok().map(i128::from);
    if let Some([seconds, nanoseconds]) = json.as_array().map(Vec::as_slice) {
        let nanoseconds = number(nanoseconds).filter(|it| (0..TICKS_PER_UNIT).contains(it))?;
        return Some(number(seconds)? * TICKS_PER_UNIT + nanoseconds);
    }
    let mut seconds = None;
    let mut fraction = 0;
    for (key, value) in json.as_object()? {
        let key = key.to_ascii_lowercase().replace('_', "");
        if SECONDS.contains(&key.as_str()) {
            seconds = Some(number(value)?);
        } else {
            let (_, ticks) = FRACTIONS.iter().find(|(word, _)| key.contains(word))?;
            fraction += number(value)? * ticks;
        }
    }
    Some(seconds? * TICKS_PER_UNIT + fraction)
}

/// Parses `text` as a number of time units, and converts it to ticks.
pub fn ticks_from_number(text: &str) -> Option<i128> {
    if let Some(whole) = text.parse::<i128>().ok().or_else(|| parse_prefixed_integer(text)) {
        return whole.checked_mul(TICKS_PER_UNIT);
    }
    let real = text.parse::<f64>().ok().filter(|real| real.is_finite())?;
    (real.trunc() as i128)
        .checked_mul(TICKS_PER_UNIT)?
        .checked_add((real.fract() * TICKS_PER_UNIT as f64) as i128)
}

/// Parses a date and returns the nanoseconds since 1970. A date without a time zone is taken as
/// UTC.
fn ticks_from_date(text: &str) -> Option<i128> {
    static FORMATS: LazyLock<Vec<[OwnedFormatItem; 2]>> = LazyLock::new(|| {
        let format = |text: String| parse_owned::<2>(&text).expect("the description is valid");
        let both = |date, [hour, period]: [&str; 2]| {
            ["", ZONE].map(|zone| format(format!("{date}{hour}{MINUTES}{period}{zone}")))
        };
        HOURS.iter().flat_map(|hour| DATES.map(|date| both(date, *hour))).collect()
    });
    let standard = OffsetDateTime::parse(text, &Rfc3339);
    if let Ok(date) = standard.or_else(|_| OffsetDateTime::parse(text, &Rfc2822)) {
        return Some(date.unix_timestamp_nanos());
    }
    // Java writes the region of a time zone in brackets after its offset.
    let text = text.strip_suffix(']').and_then(|it| it.split_once('[')).map_or(text, |it| it.0);
    let mut words: Vec<&str> = text.split_whitespace().collect();
    // Go adds the reading of its monotonic clock.
    words.pop_if(|word| word.starts_with("m="));
    // C's `ctime` has the weekday first and the year last.
    if let [first, .., last] = words[..]
        && WEEKDAYS.contains(&first.trim_end_matches(','))
    {
        words.remove(0);
        if last.len() == YEAR.len() && last.bytes().all(|byte| byte.is_ascii_digit()) {
            words.rotate_right(1);
        }
    }
    // Go writes the name of a time zone after its offset.
    if let [.., before, name] = words[..]
        && (["UTC", "GMT"].contains(&name) || before.starts_with(['+', '-']))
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
mod tests;
