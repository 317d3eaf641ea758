//! Parses traces, as far as needed for a replay.
//!
//! Values are not parsed, because the text does not contain their types. A replay compares the
//! lines that it generates with the recorded ones.

use std::fmt;

use super::{Choice, End, OLDEST_VERSION, PLAIN_VERSION, Posted, Recovery, VERSION};
use crate::header::Header;
use crate::json::{Json, JsonError};
use crate::loc::Loc;

/// A parsed trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written<'t> {
    /// The Byzantine nodes.
    pub liars: Vec<Loc>,
    /// The messages that were posted besides those of the configuration.
    pub posted: Vec<Posted>,
    /// One line for each step, in order.
    pub lines: Vec<Line<'t>>,
    /// The line with the totals.
    pub summary: &'t str,
    /// How the run goes on after the last step.
    pub end: End,
}

/// One step of a written trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Line<'t> {
    /// The line number, from 1.
    pub number: usize,
    /// The version of the trace format.
    pub version: u64,
    /// The virtual time of the step, in milliseconds.
    pub time_ms: u64,
    /// The choice of the environment.
    pub choice: Choice,
    /// Whether the message came from a Byzantine node. Such a message is not in flight before it is
    /// received.
    pub is_lie: bool,
    /// The text of the line, without its line break.
    pub text: &'t str,
}

/// A Byzantine message, as a trace records it.
pub(crate) struct RecordedLie {
    /// The Byzantine sender.
    pub(crate) by: Loc,
    /// The message: its destination, header and body.
    pub(crate) message: Posted,
}

impl Line<'_> {
    /// Returns the Byzantine message that this step receives, if any.
    pub(crate) fn byzantine_message(&self) -> Option<RecordedLie> {
        let json = Json::parse(self.text).ok()?;
        let loc = |name| Loc::lookup(json.get(name)?.as_str()?);
        let text = json.get("text")?.as_str()?.to_owned();
        let message = Posted {
            to: loc("loc")?,
            header: parse_header(&json)?,
            text,
            signed: is_signed(&json),
        };
        Some(RecordedLie { by: loc("liar")?, message })
    }
}

/// Why a text is not a valid trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TraceError {
    /// The first line is not the header line of a trace.
    NoTrace,
    /// The trace has version 1, which did not record all choices.
    Old,
    /// The trace has an unknown version.
    Version(u64),
    /// A line is not JSON.
    Json(usize, JsonError),
    /// The line with this number is not a step. The string describes what is missing.
    Step(usize, &'static str),
    /// The line with this number names a location that the system does not have.
    Location(usize, String),
    /// The line with this number comes after the totals.
    Behind(usize),
    /// The trace does not end with the totals, so it is incomplete.
    Cut,
    /// The first line has a `cycle` that is not the number of a step.
    Cycle,
}

impl fmt::Display for TraceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoTrace => f.write_str("this is not a trace"),
            Self::Old => write!(
                f,
                "this trace is of version 1, which does not record what was lost and who crashed: \
                 record the run again to get one of version {PLAIN_VERSION}"
            ),
            Self::Version(version) => {
                write!(
                    f,
                    "this trace is of version {version}, but this program reads versions up to {VERSION}"
                )
            }
            Self::Json(line, error) => write!(f, "line {line} is not JSON: {error}"),
            Self::Step(line, wanted) => write!(f, "line {line} is not a step: it lacks {wanted}"),
            Self::Location(line, name) => {
                write!(f, "line {line} names `{name}`, which is not a location of this system")
            }
            Self::Behind(line) => write!(f, "line {line} follows the summary"),
            Self::Cut => f.write_str("this trace was cut off: it does not end with a summary"),
            Self::Cycle => f.write_str("the `cycle` in line 1 is not the number of a step"),
        }
    }
}

impl std::error::Error for TraceError {}

impl<'t> Written<'t> {
    /// Parses a trace. Ignores empty lines.
    ///
    /// # Errors
    /// If it is not a trace, or an incomplete one, or has an unknown version.
    pub fn read(text: &'t str) -> Result<Self, TraceError> {
        let mut parser = Parser::default();
        let mut posted = Vec::new();
        let mut lines = Vec::new();
        let mut summary = "";
        for text in text.lines() {
            match parser.parse(text)? {
                Some(Entry::Posted(message)) => posted.push(message),
                Some(Entry::Step(line)) => lines.push(line),
                Some(Entry::Summary(text)) => summary = text,
                None => {}
            }
        }
        let Head { liars, end, .. } = parser.finish()?;
        Ok(Self { liars, posted, lines, summary, end })
    }
}

/// The contents of the first line of a trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Head {
    /// The version of the format.
    pub version: u64,
    /// The Byzantine nodes.
    pub liars: Vec<Loc>,
    /// How the run goes on after the last step.
    pub end: End,
}

/// A line of a trace after the first one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry<'t> {
    /// A message that was posted besides those of the configuration.
    Posted(Posted),
    /// A step.
    Step(Line<'t>),
    /// The line with the totals.
    Summary(&'t str),
}

/// A parser that takes one line at a time, for traces that do not fit into memory.
#[derive(Clone, Debug, Default)]
pub struct Parser {
    head: Option<Head>,
    /// The number of lines so far.
    lines: usize,
    /// The number of steps so far.
    steps: u64,
    has_summary: bool,
}

impl Parser {
    /// Parses `text` as the next line of the trace. Returns `None` for the first line, an empty
    /// line, or the verdict on a claim.
    ///
    /// # Errors
    /// If the line is invalid at this position in a trace.
    pub fn parse<'t>(&mut self, text: &'t str) -> Result<Option<Entry<'t>>, TraceError> {
        self.lines += 1;
        let number = self.lines;
        if text.trim().is_empty() {
            return Ok(None);
        }
        let Some(Head { version, .. }) = self.head else {
            self.head = Some(parse_head(text)?);
            return Ok(None);
        };
        let json = Json::parse(text).map_err(|error| TraceError::Json(number, error))?;
        if self.has_summary {
            return json.get("claim").map(|_| None).ok_or(TraceError::Behind(number));
        }
        Ok(Some(if json.get("summary").is_some() {
            self.has_summary = true;
            Entry::Summary(text)
        } else if json.get("posted").is_some() && self.steps == 0 {
            Entry::Posted(parse_posted_message(number, &json)?)
        } else {
            self.steps += 1;
            Entry::Step(parse_step_line(number, version, text, &json)?)
        }))
    }

    /// Returns the contents of the first line, once it has been parsed.
    pub fn head(&self) -> Option<&Head> {
        self.head.as_ref()
    }

    /// Checks that the trace is complete, and returns the contents of its first line.
    ///
    /// # Errors
    /// If the trace is incomplete.
    pub fn finish(self) -> Result<Head, TraceError> {
        let head = self.head.ok_or(TraceError::NoTrace)?;
        match head.end {
            _ if !self.has_summary => Err(TraceError::Cut),
            End::Cycle { first } if first >= self.steps => Err(TraceError::Cycle),
            _ => Ok(head),
        }
    }
}

/// Parses the first line of a trace.
fn parse_head(text: &str) -> Result<Head, TraceError> {
    let json = Json::parse(text).map_err(|_| TraceError::NoTrace)?;
    let Some(head) = json.get("trace") else {
        let old = json.get("summary").or(json.get("event")).is_some();
        return Err(if old { TraceError::Old } else { TraceError::NoTrace });
    };
    let version = match head.get("version").and_then(Json::as_u64) {
        Some(version @ OLDEST_VERSION..=VERSION) => version,
        Some(version) => return Err(TraceError::Version(version)),
        None => return Err(TraceError::NoTrace),
    };
    let liar = |liar: &Json| {
        let name = liar.as_str().ok_or(TraceError::NoTrace)?;
        Loc::lookup(name).ok_or_else(|| TraceError::Location(1, name.to_owned()))
    };
    let liars = match head.get("liars") {
        Some(Json::Array(liars)) => liars.iter().map(liar).collect::<Result<_, _>>()?,
        _ => Vec::new(),
    };
    let is_set = |name| head.get(name) == Some(&Json::Bool(true));
    let end = match head.get("cycle") {
        Some(first) => End::Cycle { first: first.as_u64().ok_or(TraceError::Cycle)? },
        None if is_set("complete") => End::Complete,
        None if is_set("cut") => End::Cut,
        None => End::Unstated,
    };
    Ok(Head { version, liars, end })
}

/// Parses the posted message in `json`, which is the line `number` of the trace.
fn parse_posted_message(number: usize, json: &Json) -> Result<Posted, TraceError> {
    let step = |wanted| TraceError::Step(number, wanted);
    let name = json
        .get("posted")
        .and_then(Json::as_str)
        .ok_or(step("the location at which its message was `posted`"))?;
    let to = Loc::lookup(name).ok_or_else(|| TraceError::Location(number, name.to_owned()))?;
    let text = json.get("text").and_then(Json::as_str).ok_or(step("the `text` of its body"))?;
    let header = parse_header(json).ok_or(step("its `header`"))?;
    let signed = is_signed(json);
    Ok(Posted { to, header, text: text.to_owned(), signed })
}

/// Returns whether the line `json` has the field `"signed":true`.
pub(super) fn is_signed(json: &Json) -> bool {
    json.get("signed") == Some(&Json::Bool(true))
}

/// Parses the `header` field of the line `json`.
pub(super) fn parse_header(json: &Json) -> Option<Header> {
    let Some(Json::Array(tokens)) = json.get("header") else { return None };
    Some(Header::new(tokens.iter().map(Json::as_str).collect::<Option<Vec<_>>>()?))
}

/// Parses the time and the environment's choice from `json`, the step in the line `number`.
fn parse_step_line<'t>(
    number: usize,
    version: u64,
    text: &'t str,
    json: &Json,
) -> Result<Line<'t>, TraceError> {
    let step = |wanted| TraceError::Step(number, wanted);
    let time_ms = json.get("time").and_then(Json::as_u64).ok_or(step("the `time`"))?;
    let message = |name, wanted| match json.get(name) {
        Some(value) => value.as_u64().map(Some).ok_or(step(wanted)),
        None => Ok(None),
    };
    let loc = |name, wanted| match json.get(name) {
        Some(value) => {
            let name = value.as_str().ok_or(step(wanted))?;
            // Looks up existing locations only, so that no other name is interned.
            let loc = Loc::lookup(name);
            loc.map(Some).ok_or_else(|| TraceError::Location(number, name.to_owned()))
        }
        None => Ok(None),
    };
    let choice = if let Some(place) = message("action", "the number of its `action`")? {
        let at = loc("loc", "the `loc` of its action")?.ok_or(step("the `loc` of its action"))?;
        let place = usize::try_from(place).map_err(|_| step("the number of its `action`"))?;
        Choice::Act(at, place)
    } else if json.get("event").is_some() {
        let received = message("message", "the number of its `message`")?;
        Choice::Deliver(received.ok_or(step("the number of its `message`"))?)
    } else if let Some(lost) = message("lost", "the number of the message that was `lost`")? {
        Choice::Lose(lost)
    } else if let Some(original) =
        message("duplicated", "the number of the message that was `duplicated`")?
    {
        Choice::Duplicate(original)
    } else if let Some(loc) = loc("crashed", "the name of the node that `crashed`")? {
        Choice::Crash(loc)
    } else if let Some(loc) = loc("recovered", "the name of the node that `recovered`")? {
        let recovery = match json.get("state").and_then(Json::as_str) {
            Some("fresh") => Recovery::Fresh,
            Some("kept") => Recovery::Kept,
            _ => return Err(step("a `state`, `fresh` or `kept`")),
        };
        Choice::Recover(loc, recovery)
    } else {
        return Err(step(
            "a member `event`, `action`, `lost`, `duplicated`, `crashed` or `recovered`",
        ));
    };
    let line = Line { number, version, time_ms, choice, is_lie: json.get("liar").is_some(), text };
    if line.is_lie && line.byzantine_message().is_none() {
        Err(step("the location of its `liar`, or the `text` of its body"))
    } else {
        Ok(line)
    }
}
