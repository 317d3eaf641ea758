//! Checks whether histories in Jepsen's formats are linearizable.

use std::collections::BTreeSet;
use std::path::Path;

use evc_base::count_with_noun;
use evc_chart::intervals::{self, Interval};
use evc_driver::Files;
use evc_history::{Call, History, Process, Text, Verdict, Witness};
use serde::Serialize;

use crate::answer::Answer;
use crate::error::{Error, Result};
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::style::Style;
use crate::{json, source};

pub use evc_history::Object;

/// The maximum size of a history in bytes.
const BYTES_MAX: usize = 128 << 20;

/// The maximum number of calls with an unknown outcome that a violation shows. The latest calls are
/// shown.
const OTHERS_MAX: usize = 6;

/// The note for a register history that is linearizable except for its reads of `nil`.
const KNOSSOS: &str = "Without its reads of nil, the history is linearizable. Knossos allows such \
                       a read at any time; for evc, the register has to hold nil.";

/// Settings for reading a history. By default evc chooses them, and its report states the choices.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Settings {
    /// Whether values have the form `[KEY VALUE]`.
    pub has_keys_in_values: Option<bool>,
    /// The initial value of each key in EDN, if it is not `nil` or the empty string.
    pub initial: Option<String>,
}

/// The result of checking a history for linearizability.
pub struct Report {
    file: String,
    object: Object,
    settings: Settings,
    first: Option<Text>,
    history: History,
    verdict: Verdict,
    fails_only_for_nil: bool,
}

/// Checks whether the history in the file `path` is linearizable for `object`. If the calls have
/// keys, each key is a separate object.
///
/// # Errors
/// If the file cannot be read, contains no call, or contains a call that the object does not
/// support, or if the initial value is not valid for the object.
pub fn check(
    files: &dyn Files,
    object: Object,
    path: &Path,
    settings: &Settings,
) -> Result<Report> {
    let first =
        settings.initial.as_ref().map(|text| evc_history::parse_initial_value(object, text));
    let first =
        first.transpose().map_err(|why| Error::environment(format!("`--initial`: {why}")))?;
    let file = path.display().to_string();
    let mut text = String::new();
    source::for_each_line(files, path, |_, line| {
        if text.len() + line.len() > BYTES_MAX {
            let error = Error::input(format!("`{file}` has more than {} MiB", BYTES_MAX >> 20));
            return Err(error.help("split it by keys"));
        }
        text.push_str(line);
        Ok(())
    })?;
    let history = History::read(object, &text, settings.has_keys_in_values).map_err(|mistake| {
        let error = Error::input(format!("{file}:{}: {}", mistake.line, mistake.reason));
        mistake.help.into_iter().fold(error, Error::help)
    })?;
    if history.calls.is_empty() && history.failed == 0 {
        let forms = "`0 :invoke :read nil`, or `{:process 0, :type :invoke, :f :read}`";
        return Err(Error::input(format!("`{file}` has no call"))
            .help(format!("evc expects lines like {forms}")));
    }
    let verdict = evc_history::check(object, first.clone(), &history.calls);
    let fails_only_for_nil = match &verdict {
        Verdict::Violated(witness) if object == Object::Register => {
            evc_history::fails_only_for_nil(first.clone(), &history.calls, witness)
        }
        _ => false,
    };
    let settings = settings.clone();
    Ok(Report { file, object, settings, first, history, verdict, fails_only_for_nil })
}

impl Report {
    /// Returns [`Answer::Yes`] if the history is linearizable and at least one call succeeded.
    pub fn answer(&self) -> Answer {
        match self.verdict {
            Verdict::Linearizable | Verdict::Undecided(_) => self.left_out().answer(),
            Verdict::Violated(_) => Answer::No,
        }
    }

    /// Returns the calls without a verdict, and the lines that were skipped.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        let calls = |which, reason| Omission::described(OmissionKind::Call, which, reason);
        match &self.verdict {
            Verdict::Undecided(_) => {
                left_out.add(calls("some calls", "too many calls overlap in time"))
            }
            Verdict::Linearizable if self.successful_call_count() == 0 => {
                left_out.add(calls("all calls", "none has succeeded"));
            }
            Verdict::Linearizable | Verdict::Violated(_) => {}
        }
        if self.history.skipped > 0 {
            let lines = count_with_noun(self.history.skipped as u64, "line");
            let reason = "evc has found no call there";
            left_out.add(Omission::described(OmissionKind::Line, lines, reason).accepted());
        }
        left_out
    }

    fn successful_call_count(&self) -> usize {
        self.history.calls.iter().filter(|call| call.ended.is_some()).count()
    }

    /// Returns the number of distinct keys among the calls that did not fail.
    fn key_count(&self) -> usize {
        BTreeSet::from_iter(self.history.calls.iter().filter_map(|call| call.key.as_ref())).len()
    }

    /// Returns the initial value of each key in EDN, or `None` for a queue.
    fn initial_value(&self) -> Option<String> {
        match self.object {
            Object::Register => Some(self.first.as_deref().unwrap_or("nil").to_owned()),
            Object::Store => Some(format!("{:?}", self.first.as_deref().unwrap_or(""))),
            Object::Queue => None,
        }
    }

    /// Describes what the verdict is based on: the counts of calls by outcome, the number of keys,
    /// the initial value and the skipped lines.
    fn describe_coverage(&self) -> String {
        let History { calls, failed, skipped, .. } = &self.history;
        let certain = self.successful_call_count();
        let unknown = calls.len() - certain;
        let calls = count_with_noun(certain as u64, "call");
        let mut parts = vec![format!("{calls} succeeded, {failed} failed, {unknown} unknown")];
        if self.key_count() > 0 {
            parts.push(count_with_noun(self.key_count() as u64, "key"));
        }
        parts.extend(self.initial_value().map(|value| format!("initial value {value}")));
        if *skipped > 0 {
            parts.push(format!("{} without a call", count_with_noun(*skipped as u64, "line")));
        }
        parts.join("; ")
    }

    /// Returns the sentence that says whether pairs were read as `[KEY VALUE]`, if evc had to
    /// guess.
    fn note_on_guessed_keys(&self) -> Option<&'static str> {
        match (self.settings.has_keys_in_values, self.history.has_keys_in_values?) {
            (Some(_), _) => None,
            (None, true) => {
                Some("Pairs are read as [KEY VALUE]; `--keys no` reads them as values.")
            }
            (None, false) => {
                Some("Pairs are read as values; `--keys yes` reads them as [KEY VALUE].")
            }
        }
    }

    /// Returns the notes that say how else the history could be interpreted.
    fn interpretation_notes(&self) -> impl Iterator<Item = &'static str> {
        self.fails_only_for_nil.then_some(KNOSSOS).into_iter().chain(self.note_on_guessed_keys())
    }

    /// Returns the three parts of the report's first line: the position in the file, the verdict
    /// and its reason.
    fn headline_parts(&self) -> (String, &'static str, String) {
        let of_key = |call: &Call| {
            call.key.as_ref().map(|key| format!(" of the key {key}")).unwrap_or_default()
        };
        let place =
            |call: &Call| format!("{}:{}", self.file, call.ended.unwrap_or(call.began).line);
        match &self.verdict {
            Verdict::Linearizable => {
                let verdict =
                    if self.successful_call_count() > 0 { "linearizable" } else { "vacuous" };
                (self.file.clone(), verdict, self.describe_coverage())
            }
            Verdict::Undecided(call) => {
                (place(call), "undecided", format!("too many calls{} overlap here", of_key(call)))
            }
            Verdict::Violated(Witness { calls, .. }) => {
                let last =
                    calls.iter().max_by_key(|call| call.ended).expect("a witness has a call");
                let these = match calls.len() {
                    1 => "this call".to_owned(),
                    count => format!("these {count} calls"),
                };
                (
                    place(last),
                    "not linearizable",
                    format!("no order explains {these}{}", of_key(last)),
                )
            }
        }
    }

    /// Returns the calls to draw for a violation as intervals, and notes on the initial state and
    /// on the calls with an unknown outcome.
    fn intervals_and_notes(
        &self,
        Witness { calls, others, is_from_any_state }: &Witness,
    ) -> (Vec<Interval>, Vec<String>) {
        let hidden = others.len().saturating_sub(OTHERS_MAX);
        let mut shown: Vec<&Call> = calls.iter().chain(others.iter().skip(hidden)).collect();
        shown.sort_by_key(|call| call.began);
        let interval = |call: &Call| Interval {
            actor: format!("process {}", call.process),
            label: call.operation.describe(self.object),
            place: match call.ended {
                Some(ended) => format!("lines {}-{}", call.began.line, ended.line),
                None => format!("line {}", call.began.line),
            },
            from: call.began.index,
            to: call.ended.map(|ended| ended.index),
        };
        let state = match self.initial_value() {
            None => "The queue begins empty. Calls with other elements do not matter.".to_owned(),
            Some(_) if *is_from_any_state => {
                "The violation does not depend on the value before these calls.".to_owned()
            }
            Some(value) => format!("The initial value is {value}; `--initial` sets another one."),
        };
        let more = if hidden > 0 { format!(" ({hidden} more not shown)") } else { String::new() };
        let choice = (!others.is_empty()).then(|| {
            format!(
                "Dashed calls have an unknown outcome{more}; the violation remains whether or \
                 not they take effect."
            )
        });
        (shown.into_iter().map(interval).collect(), [state].into_iter().chain(choice).collect())
    }

    /// Renders the verdict as text, with the calls involved in a violation.
    pub fn text(&self, style: &Style) -> String {
        let (place, verdict, reason) = self.headline_parts();
        let colour = self.answer().style(&style.palette);
        let mut text = format!("{place}: {colour}{verdict}{colour:#}: {reason}\n");
        if let Verdict::Violated(witness) = &self.verdict {
            let (calls, notes) = self.intervals_and_notes(witness);
            text += &format!("{}  {}\n", intervals::render_text(&calls), notes.join(" "));
        }
        text.extend(self.interpretation_notes().map(|remark| format!("  {remark}\n")));
        text + &self.left_out().text(style)
    }

    /// Draws the calls involved in a violation as an SVG picture. Returns `None` without a
    /// violation.
    pub fn picture(&self) -> Option<String> {
        let Verdict::Violated(witness) = &self.verdict else { return None };
        let (place, verdict, reason) = self.headline_parts();
        let name = place.rsplit(['/', '\\']).next().expect("a text has a last part");
        let (calls, mut notes) = self.intervals_and_notes(witness);
        notes.extend(self.interpretation_notes().map(str::to_owned));
        Some(intervals::render_svg(&format!("{name}: {verdict}: {reason}"), &calls, &notes))
    }

    /// Returns the report as one line of JSON. The manual describes the fields.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            file: &'a str,
            verdict: &'a str,
            summary: String,
            calls: Vec<Shown<'a>>,
            keys: usize,
            keys_in_values: bool,
            initial: Option<String>,
            skipped: usize,
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            only_reads_of_nil: bool,
        }
        #[derive(Serialize)]
        struct Shown<'a> {
            process: serde_json::Value,
            key: Option<&'a str>,
            call: String,
            invoked: usize,
            completed: Option<usize>,
        }
        let (place, verdict, reason) = self.headline_parts();
        let calls =
            if let Verdict::Violated(witness) = &self.verdict { &witness.calls[..] } else { &[] };
        let calls = calls.iter().map(|call| Shown {
            process: match &call.process {
                Process::Number(number) => (*number).into(),
                Process::Name(name) => name.to_string().into(),
            },
            key: call.key.as_deref(),
            call: call.operation.describe(self.object),
            invoked: call.began.line,
            completed: call.ended.map(|ended| ended.line),
        });
        let summary = format!("{place}: {verdict}: {reason}");
        let details = Details {
            file: &self.file,
            verdict,
            summary,
            calls: calls.collect(),
            keys: self.key_count(),
            keys_in_values: self.history.has_keys_in_values == Some(true),
            initial: self.initial_value(),
            skipped: self.history.skipped,
            only_reads_of_nil: self.fails_only_for_nil,
        };
        json::report_line("history", self.answer(), &self.left_out(), &details)
    }
}
