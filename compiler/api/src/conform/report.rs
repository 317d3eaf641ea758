//! The report on a log.

use std::fmt;

use evc_chart::sequence::Chart;
use evc_conform::{Guess, Totals};
use evc_runtime::trace::Trace;
use evc_sim::Verdicts;
use serde::Serialize;

use super::log::Log;
use super::subject::Replay;
use crate::answer::Answer;
use crate::json::{self, Raw};
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::sim::omissions::unevaluated_claims;
use crate::style::Style;
use crate::verdicts;

/// The result of checking a log against a specification.
pub struct Report {
    /// The name of the specification.
    pub(super) name: String,
    pub(super) outcome: Outcome,
    pub(super) totals: Totals,
    /// The report lines that describe the run, or explain why a log line was rejected.
    pub(super) details: String,
    pub(super) guesses: Vec<PlacedGuess>,
    /// The number of events that the log omits.
    pub(super) inferred: usize,
    /// The verdicts on the claims, if the log is explained and there are any.
    pub verdicts: Option<Verdicts>,
    /// The `help:` lines for claims that were not evaluated.
    pub(super) help: String,
    /// The run that explains the log. If a line is rejected, the run explains the lines before it.
    pub run: Option<Replay>,
    /// What was left out, except for unevaluated claims, which `verdicts` records.
    pub(super) skipped: LeftOut,
}

/// A [`Guess`] with the name of its file.
#[derive(Serialize)]
pub(super) struct PlacedGuess {
    key: &'static str,
    file: String,
    line: usize,
    text: String,
}

/// Whether a run explains a log.
pub(super) enum Outcome {
    Explained,
    /// A run explains the lines so far, but one of its steps fails at run time.
    Faulty,
    /// The search has found no run for a line. The answer says whether that is certain.
    Refused {
        file: String,
        line: usize,
        /// The position of the object within the line, or 0 if the line has only one object.
        item: usize,
        answer: Answer,
    },
    Interrupted,
}

impl Report {
    /// Creates a report on `log` that has no run and no verdicts.
    pub(super) fn new(name: String, log: &Log<'_>, outcome: Outcome, details: String) -> Self {
        let totals = log.reader.totals();
        let help = String::new();
        let placed = |Guess { origin, key, text, .. }| {
            let file = log.path(origin.file).display().to_string();
            PlacedGuess { key, file, line: origin.number, text }
        };
        let guesses = log.reader.guesses().into_iter().map(placed).collect();
        let mut skipped = log.unused_lines();
        let rest = |reason| Omission::described(OmissionKind::Line, "the rest of the log", reason);
        match &outcome {
            Outcome::Refused { file, line, answer: Answer::Unknown, .. } => {
                skipped.add(rest(format!("evc has found no run that explains {file}:{line}")));
            }
            Outcome::Interrupted => skipped.add(rest("evc was interrupted".to_owned())),
            Outcome::Explained | Outcome::Faulty | Outcome::Refused { .. } => {}
        }
        Self {
            skipped,
            name,
            outcome,
            totals,
            details,
            guesses,
            inferred: 0,
            verdicts: None,
            help,
            run: None,
        }
    }

    /// Returns [`Answer::Yes`] if a run explains the log, has no run-time errors and violates no
    /// claim.
    pub fn answer(&self) -> Answer {
        let is_refuted = match self.outcome {
            Outcome::Explained | Outcome::Interrupted => false,
            Outcome::Faulty => true,
            Outcome::Refused { answer, .. } => answer == Answer::No,
        };
        if is_refuted || self.verdicts.as_ref().and_then(verdicts::first_violation_marks).is_some()
        {
            return Answer::No;
        }
        self.left_out().answer()
    }

    /// Returns the lines and the claims that were not checked.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = self.verdicts.as_ref().map(unevaluated_claims).unwrap_or_default();
        left_out.add_all(&self.skipped);
        left_out
    }

    /// Returns the trace of the [`run`](Self::run).
    pub fn trace(&self) -> Option<&Trace> {
        self.run.as_ref().map(Replay::trace)
    }

    /// The chart of the [`run`](Self::run).
    pub fn chart(&self) -> Option<Chart> {
        self.run.as_ref().map(Replay::chart)
    }

    /// Renders the report as text: the run or the rejected line, followed by the verdicts.
    pub fn text(&self, style: &Style) -> String {
        let palette = &style.palette;
        let mut text = String::new();
        if let Outcome::Refused { file, line, item, answer } = &self.outcome {
            let name = &self.name;
            let item = if *item == 0 { String::new() } else { format!("item {item} of ") };
            let verdict = match answer {
                Answer::No => {
                    format!("no run of the specification `{name}` explains {item}this line")
                }
                _ => format!(
                    "found no run of the specification `{name}` that explains {item}this line"
                ),
            };
            let bad = palette.bad;
            text += &format!("{file}:{line}: {bad}{verdict}{bad:#}\n");
        }
        text += &self.details;
        for PlacedGuess { file, line, text: guess, .. } in &self.guesses {
            text += &format!("guess by evc at {file}:{line}: {guess}\n");
        }
        text.extend(self.verdicts.iter().map(|verdicts| verdicts::render_lines(verdicts, palette)));
        text + &self.help + &self.left_out().text(style)
    }

    /// Returns the report as one line of JSON. The manual describes the fields.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            specification: &'a str,
            verdict: &'a str,
            summary: &'a str,
            lines: u64,
            skipped: u64,
            inferred: usize,
            guesses: &'a [PlacedGuess],
            refused: Option<Refused<'a>>,
            claims: Vec<Raw>,
        }
        #[derive(Serialize)]
        struct Refused<'a> {
            file: &'a str,
            line: usize,
            reason: &'a str,
        }
        let (verdict, refused) = match &self.outcome {
            Outcome::Explained => ("explained", None),
            Outcome::Faulty => ("fault", None),
            Outcome::Interrupted => ("interrupted", None),
            Outcome::Refused { file, line, answer, .. } => {
                let verdict = if *answer == Answer::No { "refused" } else { "incomplete" };
                (verdict, Some(Refused { file, line: *line, reason: self.details.trim_end() }))
            }
        };
        let text = self.to_string();
        let details = Details {
            specification: &self.name,
            verdict,
            summary: text.lines().next().expect("a report has a line"),
            lines: self.totals.stating,
            skipped: self.totals.skipped,
            inferred: self.inferred,
            guesses: &self.guesses,
            refused,
            claims: self
                .verdicts
                .iter()
                .flat_map(verdicts::json_objects)
                .map(json::raw_json)
                .collect(),
        };
        json::report_line("conform", self.answer(), &self.left_out(), &details)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
