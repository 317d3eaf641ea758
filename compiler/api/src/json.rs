//! The parts that all reports in JSON have in common.

use evc_runtime::trace::Trace;
use serde::Serialize;
use serde_json::value::RawValue;

use crate::answer::Answer;
use crate::left_out::LeftOut;

/// JSON text that is embedded verbatim. It is needed because evml values nest too deeply for the
/// trees of `serde_json`.
pub type Raw = Box<RawValue>;

/// A JSON report: the fields that all commands share, plus the command's own `details`.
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

/// Serialises the report of `command` as one line of JSON, with a trailing newline.
pub fn report_line(
    command: &str,
    answer: Answer,
    left_out: &LeftOut,
    details: &impl Serialize,
) -> String {
    let line = Line { command, answer, status: answer.exit_status(), details, left_out };
    serde_json::to_string(&line).expect("a report has only texts as keys") + "\n"
}

/// Wraps `text`, which must be valid JSON, so that it is embedded verbatim in a report.
pub fn raw_json(text: impl Into<String>) -> Raw {
    RawValue::from_string(text.into()).expect("evc writes valid JSON")
}

/// Adds the field `left_out` to the serialised JSON `object`, unless the list is empty.
pub fn with_left_out(object: &str, left_out: &LeftOut) -> String {
    if left_out.is_empty() {
        return object.to_owned();
    }
    let members = object.strip_suffix('}').expect("an object ends with a brace");
    let list = serde_json::to_string(left_out).expect("the list has only texts as keys");
    format!("{members},\"left_out\":{list}}}")
}

/// Serialises `trace` as one JSON value per line of its trace file.
pub fn trace_lines(trace: &Trace) -> Vec<Raw> {
    trace.to_json_lines().lines().map(raw_json).collect()
}

/// The verdict fields of a JSON report, which are taken from the last line of the text report.
#[derive(Serialize)]
pub struct Verdict {
    /// The words with which the line begins, such as `verified`.
    verdict: String,
    /// The whole line, which says what the verdict covers.
    summary: String,
}

impl Verdict {
    /// Extracts the verdict from the last line of the uncoloured report `text`.
    pub fn from_report_text(text: &str) -> Self {
        let line = text.lines().last().expect("a report has a last line");
        Self { verdict: leading_words(line).to_owned(), summary: line.to_owned() }
    }
}

/// Returns the words of `verdict` before the first colon, comma or newline, such as `not proved`. A
/// terminal shows these words in colour.
pub fn leading_words(verdict: &str) -> &str {
    verdict.split([':', ',', '\n']).next().expect("a text has a first part")
}
