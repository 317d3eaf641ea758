//! Histories as Jepsen records them: whether they are linearizable.

use std::collections::BTreeSet;
use std::path::Path;

use evc_base::counted;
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

/// The greatest length of a history.
const BYTES_MAX: usize = 128 << 20;

/// The greatest number of uncertain calls that a violation shows: the latest ones.
const OTHERS_MAX: usize = 6;

/// The note for a history of a register that fails only for its reads of `nil`.
const KNOSSOS: &str = "Without its reads of nil, the history is linearizable. Knossos allows such \
                       a read at any time; for evc, the register has to hold nil.";

/// What a user says about a history. The default leaves it to evc, whose report says what it took.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Settings {
    /// Whether values have the form `[KEY VALUE]`.
    pub has_keys_in_values: Option<bool>,
    /// The first value of each key in EDN, if that is not `nil` or the empty string.
    pub initial: Option<String>,
}

/// The result for a history.
pub struct Report {
    file: String,
    object: Object,
    settings: Settings,
    first: Option<Text>,
    history: History,
    verdict: Verdict,
    fails_only_for_nil: bool,
}

/// Decides whether the history in a file is one of an object, or of one for each key.
///
/// # Errors
/// If the file cannot be read, has no call, or has one that the object does not have.
pub fn check(files: &dyn Files, object: Object, path: &Path) -> Result<Report> {
    check_with(files, object, path, &Settings::default())
}

/// The same as [`check`], with settings.
///
/// # Errors
/// Those of [`check`], and if the first value is not one of the object.
pub fn check_with(
    files: &dyn Files,
    object: Object,
    path: &Path,
    settings: &Settings,
) -> Result<Report> {
    let first = settings.initial.as_ref().map(|text| evc_history::first_value(object, text));
    let first =
        first.transpose().map_err(|why| Error::environment(format!("`--initial`: {why}")))?;
    let file = path.display().to_string();
    let mut text = String::new();
    source::lines(files, path, |_, line| {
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
        return Err(
            Error::input(format!("`{file}` has no call")).help(format!("a line is like {forms}"))
        );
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
    /// [`Answer::Yes`] if the history is linearizable, and some call of it has succeeded.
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
            Verdict::Undecided(_) => left_out.add(calls("some calls", "too many are open at once")),
            Verdict::Linearizable if self.certain() == 0 => {
                left_out.add(calls("all calls", "none has succeeded"));
            }
            Verdict::Linearizable | Verdict::Violated(_) => {}
        }
        if self.history.skipped > 0 {
            let lines = counted(self.history.skipped as u64, "line");
            let reason = "evc has found no call there";
            left_out.add(Omission::described(OmissionKind::Line, lines, reason).accepted());
        }
        left_out
    }

    fn certain(&self) -> usize {
        self.history.calls.iter().filter(|call| call.ended.is_some()).count()
    }

    /// The number of keys of the calls that have not failed.
    fn keys(&self) -> usize {
        BTreeSet::from_iter(self.history.calls.iter().filter_map(|call| call.key.as_ref())).len()
    }

    /// The first value of each key in EDN. A queue has none.
    fn initial(&self) -> Option<String> {
        match self.object {
            Object::Register => Some(self.first.as_deref().unwrap_or("nil").to_owned()),
            Object::Store => Some(format!("{:?}", self.first.as_deref().unwrap_or(""))),
            Object::Queue => None,
        }
    }

    /// The numbers of calls, and what a verdict on all of them rests on.
    fn coverage(&self) -> String {
        let History { calls, failed, skipped, .. } = &self.history;
        let certain = self.certain();
        let unknown = calls.len() - certain;
        let calls = counted(certain as u64, "call");
        let mut parts = vec![format!("{calls} succeeded, {failed} failed, {unknown} unknown")];
        if self.keys() > 0 {
            parts.push(counted(self.keys() as u64, "key"));
        }
        parts.extend(self.initial().map(|value| format!("first value {value}")));
        if *skipped > 0 {
            parts.push(format!("{} without a call", counted(*skipped as u64, "line")));
        }
        parts.join("; ")
    }

    /// The sentence that says how evc has read pairs, if it had to guess.
    fn guess(&self) -> Option<&'static str> {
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

    /// The sentences that say how another reading of the history would differ.
    fn remarks(&self) -> impl Iterator<Item = &'static str> {
        self.fails_only_for_nil.then_some(KNOSSOS).into_iter().chain(self.guess())
    }

    /// The place of the verdict, the verdict, and its reason.
    fn headline(&self) -> (String, &'static str, String) {
        let of_key = |call: &Call| {
            call.key.as_ref().map(|key| format!(" of the key {key}")).unwrap_or_default()
        };
        let place =
            |call: &Call| format!("{}:{}", self.file, call.ended.unwrap_or(call.began).line);
        match &self.verdict {
            Verdict::Linearizable => {
                let verdict = if self.certain() > 0 { "linearizable" } else { "vacuous" };
                (self.file.clone(), verdict, self.coverage())
            }
            Verdict::Undecided(call) => {
                (place(call), "undecided", format!("too many calls{} are open here", of_key(call)))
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

    /// The calls of a witness that are shown, and sentences about all others.
    fn shown(
        &self,
        Witness { calls, others, is_from_any_state }: &Witness,
    ) -> (Vec<Interval>, Vec<String>) {
        let hidden = others.len().saturating_sub(OTHERS_MAX);
        let mut shown: Vec<&Call> = calls.iter().chain(others.iter().skip(hidden)).collect();
        shown.sort_by_key(|call| call.began);
        let interval = |call: &Call| Interval {
            actor: format!("process {}", call.process),
            label: call.operation.shown(self.object),
            place: match call.ended {
                Some(ended) => format!("lines {}-{}", call.began.line, ended.line),
                None => format!("line {}", call.began.line),
            },
            from: call.began.index,
            to: call.ended.map(|ended| ended.index),
        };
        let state = match self.initial() {
            None => "The queue begins empty. Calls with other elements do not matter.".to_owned(),
            Some(_) if *is_from_any_state => "No value before them helps.".to_owned(),
            Some(value) => format!("The first value is {value}; `--initial` gives another one."),
        };
        let more = if hidden > 0 { format!(", or of {hidden} more,") } else { String::new() };
        let choice = (!others.is_empty())
            .then(|| format!("It does not help if any of the dashed calls{more} take effect."));
        (shown.into_iter().map(interval).collect(), [state].into_iter().chain(choice).collect())
    }

    /// The verdict, with the calls of a violation.
    pub fn text(&self, style: &Style) -> String {
        let (place, verdict, reason) = self.headline();
        let colour = self.answer().style(&style.palette);
        let mut text = format!("{place}: {colour}{verdict}{colour:#}: {reason}\n");
        if let Verdict::Violated(witness) = &self.verdict {
            let (calls, notes) = self.shown(witness);
            text += &format!("{}  {}\n", intervals::text(&calls), notes.join(" "));
        }
        text.extend(self.remarks().map(|remark| format!("  {remark}\n")));
        text + &self.left_out().text(style)
    }

    /// The calls of a violation as an SVG picture.
    pub fn picture(&self) -> Option<String> {
        let Verdict::Violated(witness) = &self.verdict else { return None };
        let (place, verdict, reason) = self.headline();
        let name = place.rsplit(['/', '\\']).next().expect("a text has a last part");
        let (calls, mut notes) = self.shown(witness);
        notes.extend(self.remarks().map(str::to_owned));
        Some(intervals::svg(&format!("{name}: {verdict}: {reason}"), &calls, &notes))
    }

    /// The report as one line of JSON. The manual describes the members.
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
        let (place, verdict, reason) = self.headline();
        let calls =
            if let Verdict::Violated(witness) = &self.verdict { &witness.calls[..] } else { &[] };
        let calls = calls.iter().map(|call| Shown {
            process: match &call.process {
                Process::Number(number) => (*number).into(),
                Process::Name(name) => name.to_string().into(),
            },
            key: call.key.as_deref(),
            call: call.operation.shown(self.object),
            invoked: call.began.line,
            completed: call.ended.map(|ended| ended.line),
        });
        let summary = format!("{place}: {verdict}: {reason}");
        let details = Details {
            file: &self.file,
            verdict,
            summary,
            calls: calls.collect(),
            keys: self.keys(),
            keys_in_values: self.history.has_keys_in_values == Some(true),
            initial: self.initial(),
            skipped: self.history.skipped,
            only_reads_of_nil: self.fails_only_for_nil,
        };
        json::line("history", self.answer(), &self.left_out(), &details)
    }
}
