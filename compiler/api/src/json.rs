//! The parts that all reports in JSON have in common.

use evc_runtime::trace::Trace;
use serde::Serialize;
use serde_json::value::RawValue;

use crate::answer::Answer;
use crate::left_out::LeftOut;

/// JSON that is copied as it is. Values of evml nest too deeply for the trees of `serde_json`.
pub type Raw = Box<RawValue>;

/// A report with the members that all commands have.
#[derive(Serialize)]
struct Line<'a, T> {
    command: &'a str,
    answer: Answer,
    status: u8,
    #[serde(flatten)]
    details: &'a T,
    #[serde(skip_serializing_if = "LeftOut::is_empty")]
    left_out: &'a LeftOut,
}

/// The report of a command, as one line.
pub fn line(command: &str, answer: Answer, left_out: &LeftOut, details: &impl Serialize) -> String {
    let line = Line { command, answer, status: answer.exit_status(), details, left_out };
    serde_json::to_string(&line).expect("a report has only texts as keys") + "\n"
}

/// A line of JSON that evc has written.
pub fn raw(text: impl Into<String>) -> Raw {
    RawValue::from_string(text.into()).expect("evc writes valid JSON")
}

/// Adds the member `left_out` to an object that evc has written, unless the list is empty.
pub fn with_left_out(object: &str, left_out: &LeftOut) -> String {
    if left_out.is_empty() {
        return object.to_owned();
    }
    let members = object.strip_suffix('}').expect("an object ends with a brace");
    let list = serde_json::to_string(left_out).expect("the list has only texts as keys");
    format!("{members},\"left_out\":{list}}}")
}

/// The lines of a trace.
pub fn trace(trace: &Trace) -> Vec<Raw> {
    trace.to_json_lines().lines().map(raw).collect()
}

/// The verdict of a report: the last line of its text.
#[derive(Serialize)]
pub struct Verdict {
    /// The words with which the line begins, such as `verified`.
    verdict: String,
    /// The whole line, which says what the verdict covers.
    summary: String,
}

impl Verdict {
    /// The verdict in the last line of a text without colours.
    pub fn of(text: &str) -> Self {
        let line = text.lines().last().expect("a report has a last line");
        Self { verdict: lead(line).to_owned(), summary: line.to_owned() }
    }
}

/// The words of a verdict before its details. A terminal shows these in colour.
pub fn lead(verdict: &str) -> &str {
    verdict.split([':', ',', '\n']).next().expect("a text has a first part")
}
