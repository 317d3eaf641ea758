//! Histories as Jepsen records them: whether they are linearizable.

use std::path::Path;

use evc_base::counted;
use evc_chart::intervals::{self, Interval};
use evc_driver::Files;
use evc_history::{Call, History, Verdict, Witness};
use serde::Serialize;

use crate::answer::Answer;
use crate::error::{Error, Result};
use crate::style::Style;
use crate::{json, source};

pub use evc_history::Object;

/// The greatest length of a history.
const BYTES_MAX: usize = 128 << 20;

/// The greatest number of uncertain calls that a violation shows: the latest ones.
const OTHERS_MAX: usize = 6;

/// The result for a history.
pub struct Report {
    file: String,
    object: Object,
    history: History,
    verdict: Verdict,
}

/// Decides whether the history in a file is one of an object, or of one for each key.
///
/// # Errors
/// If the file cannot be read, has no call, or has one that the object does not have.
pub fn check(files: &dyn Files, object: Object, path: &Path) -> Result<Report> {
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
    let history = History::read(object, &text)
        .map_err(|mistake| Error::input(format!("{file}:{}: {}", mistake.line, mistake.reason)))?;
    if history.calls.is_empty() && history.failed == 0 {
        let forms = "`0 :invoke :read nil`, or `{:process 0, :type :invoke, :f :read}`";
        return Err(
            Error::input(format!("`{file}` has no call")).help(format!("a line is like {forms}"))
        );
    }
    let verdict = evc_history::check(object, &history.calls);
    Ok(Report { file, object, history, verdict })
}

impl Report {
    /// [`Answer::Yes`] if the history is linearizable, and some call of it has succeeded.
    pub fn answer(&self) -> Answer {
        match self.verdict {
            Verdict::Linearizable if self.certain() > 0 => Answer::Yes,
            Verdict::Linearizable | Verdict::Undecided(_) => Answer::Unknown,
            Verdict::Violated(_) => Answer::No,
        }
    }

    fn certain(&self) -> usize {
        self.history.calls.iter().filter(|call| call.ended.is_some()).count()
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
                let certain = self.certain();
                let unknown = self.history.calls.len() - certain;
                let calls = counted(certain as u64, "call");
                let reason =
                    format!("{calls} succeeded, {} failed, {unknown} unknown", self.history.failed);
                (self.file.clone(), if certain > 0 { "linearizable" } else { "vacuous" }, reason)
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
        let state = match (self.object, is_from_any_state) {
            (Object::Queue, _) => {
                "The queue begins empty. Calls with other elements do not matter."
            }
            (_, true) => "No value before them helps.",
            (Object::Register, false) => "The register begins as nil.",
            (Object::Store, false) => "The value begins empty.",
        };
        let more = if hidden > 0 { format!(", or of {hidden} more,") } else { String::new() };
        let choice = (!others.is_empty())
            .then(|| format!("It does not help if any of the dashed calls{more} take effect."));
        (
            shown.into_iter().map(interval).collect(),
            [state.to_owned()].into_iter().chain(choice).collect(),
        )
    }

    /// The verdict, with the calls of a violation.
    pub fn text(&self, Style { palette, .. }: &Style) -> String {
        let (place, verdict, reason) = self.headline();
        let style = match self.answer() {
            Answer::Yes => palette.good,
            Answer::Unknown => palette.unsure,
            Answer::No => palette.bad,
        };
        let mut text = format!("{place}: {style}{verdict}{style:#}: {reason}\n");
        if let Verdict::Violated(witness) = &self.verdict {
            let (calls, notes) = self.shown(witness);
            text += &format!("{}  {}\n", intervals::text(&calls), notes.join(" "));
        }
        text
    }

    /// The calls of a violation as an SVG picture.
    pub fn picture(&self) -> Option<String> {
        let Verdict::Violated(witness) = &self.verdict else { return None };
        let (place, verdict, reason) = self.headline();
        let name = place.rsplit(['/', '\\']).next().expect("a text has a last part");
        let (calls, notes) = self.shown(witness);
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
        }
        #[derive(Serialize)]
        struct Shown<'a> {
            process: i64,
            key: Option<&'a str>,
            call: String,
            invoked: usize,
            completed: Option<usize>,
        }
        let (place, verdict, reason) = self.headline();
        let calls =
            if let Verdict::Violated(witness) = &self.verdict { &witness.calls[..] } else { &[] };
        let calls = calls.iter().map(|call| Shown {
            process: call.process,
            key: call.key.as_deref(),
            call: call.operation.shown(self.object),
            invoked: call.began.line,
            completed: call.ended.map(|ended| ended.line),
        });
        let summary = format!("{place}: {verdict}: {reason}");
        json::line(
            "history",
            self.answer(),
            &Details { file: &self.file, verdict, summary, calls: calls.collect() },
        )
    }
}
