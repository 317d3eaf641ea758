//! The report of one run.

use std::fmt;
use std::io::{self, Write};
use std::sync::Arc;

use evc_base::count_with_noun;
use evc_chart::Palette;
use evc_chart::sequence::{self, Chart};
use evc_deployment::Deployment;
use evc_deployment::advice::Followed;
use evc_runtime::trace::{End, Trace};
use evc_sim::{PRINTED_EVENTS_MAX, Run, Verdicts, network};

use super::settings::Window;
use crate::answer::Answer;
use crate::chart_format::ChartFormat;
use crate::drawing::Drawing;
use crate::left_out::LeftOut;
use crate::style::Style;
use crate::{advice, json, verdicts};

/// The last line for a run with a run-time error.
const FAULT_LINE: &str = "failed: the run has a run-time error; `--allow-faults` accepts that\n";

/// A finished run, with the verdicts on its claims.
pub struct Report {
    pub(super) deployment: Arc<Deployment>,
    pub(super) run: Run,
    pub(super) verdicts: Option<Verdicts>,
    pub(super) left_out: LeftOut,
    /// Whether the run passes despite run-time errors.
    pub(super) allows_faults: bool,
    pub(super) order: Order,
    pub(super) window: Window,
    /// The same run with its states, if it is short and violates a claim.
    pub(super) explained: Option<Run>,
}

/// The schedule that determined the order of a run's steps.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    Timed { seed: u64 },
    Random { seed: u64 },
    Mixed { seed: u64 },
    Followed { seed: u64 },
    Fifo,
    Recorded,
    Adversarial,
    Interactive,
}

impl Report {
    /// Returns [`Answer::No`] if the run violates a claim, or has a run-time error that is not
    /// allowed. Otherwise the list of what was [left out](Self::left_out) determines the answer.
    pub fn answer(&self) -> Answer {
        let is_violated = self.verdicts().and_then(verdicts::first_violation_marks).is_some();
        if is_violated || self.fails_at_run_time() { Answer::No } else { self.left_out.answer() }
    }

    fn fails_at_run_time(&self) -> bool {
        self.run.trace.summary().faults > 0 && !self.allows_faults
    }

    /// Returns what the run has not checked.
    pub fn left_out(&self) -> &LeftOut {
        &self.left_out
    }

    /// The verdicts, if there are claims.
    pub fn verdicts(&self) -> Option<&Verdicts> {
        self.verdicts.as_ref()
    }

    /// If the run [followed](super::follow) a trace, returns which steps of that trace it took and
    /// skipped.
    pub fn followed(&self) -> Option<&Followed> {
        self.run.followed.as_ref()
    }

    /// Returns the report line, without a newline, that counts the steps taken and skipped in a
    /// followed trace.
    pub fn followed_line(&self) -> Option<String> {
        self.followed().map(advice::followed_line)
    }

    /// Returns the trace of the run. It is only an excerpt if the settings do not
    /// [keep](super::Keep) all steps.
    pub fn trace(&self) -> &Trace {
        &self.run.trace
    }

    /// Writes the trace as JSON Lines.
    ///
    /// # Errors
    /// If writing to `out` fails, or the host's disk fails.
    pub fn write_trace(&self, out: &mut dyn Write) -> io::Result<()> {
        self.run.write_trace(out)
    }

    /// Writes the trace, and then a line of JSON for each verdict. The last verdict line also
    /// contains the list of what was left out.
    ///
    /// # Errors
    /// As [`Self::write_trace`].
    pub fn write_json(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_trace(out)?;
        let mut lines: Vec<String> =
            self.verdicts.iter().flat_map(verdicts::json_objects).collect();
        if let Some(last) = lines.last_mut() {
            *last = json::with_left_out(last, &self.left_out);
        }
        lines.iter().try_for_each(|line| writeln!(out, "{line}"))
    }

    /// The chart of the whole run.
    pub fn chart(&self) -> Chart {
        self.draw_run(&self.run)
    }

    /// Renders the chart in `format`, restricted to the events in the settings' window.
    pub fn picture(&self, format: ChartFormat) -> String {
        format.draw(&self.window.crop_chart(self.chart(), format.events_max()))
    }

    /// Renders the chart, the totals and the verdicts as text. For a short run with a violation, it
    /// also shows the effect of each step.
    pub fn text(&self, style: &Style) -> String {
        let palette = &style.palette;
        let mut text = String::new();
        if self.order != Order::Interactive {
            let part = self.window.crop_chart(self.chart(), Some(PRINTED_EVENTS_MAX));
            text += &style.render_chart(&part);
        }
        if let Some(run) = &self.explained {
            text += &format!("\n{}\n", sequence::render_steps(&self.draw_run(run), palette));
        }
        text.extend(self.followed_line().map(|line| line + "\n"));
        text += &summarise_run(&self.run);
        text += &describe_end(&self.run.trace);
        text.extend(self.verdicts().map(|verdicts| verdicts::render_lines(verdicts, palette)));
        text += &self.left_out.text(style);
        if self.fails_at_run_time() {
            text += &Palette::led(palette.bad, FAULT_LINE);
        }
        text
    }

    /// Draws the chart of `run`, with its network partitions and the events that violate a claim.
    fn draw_run(&self, run: &Run) -> Chart {
        let (schedule, seed) = match self.order {
            Order::Timed { seed } => ("timed", Some(seed)),
            Order::Random { seed } => ("random", Some(seed)),
            Order::Mixed { seed } => ("mixed", Some(seed)),
            Order::Followed { seed } => ("trace-guided", Some(seed)),
            Order::Fifo => ("fifo", None),
            Order::Recorded => ("recorded", None),
            Order::Adversarial => ("adversarial", None),
            Order::Interactive => ("interactive", None),
        };
        let violated = self.verdicts().and_then(verdicts::first_violation_marks);
        let mut drawing = Drawing {
            journal: run.journal.as_ref(),
            seed,
            violated: violated.as_ref(),
            ..Drawing::new(&self.deployment, &run.trace, schedule)
        };
        drawing.incidents.splice(..0, network::partition_incidents(&run.network, &run.trace));
        drawing.incidents.sort_by_key(|incident| incident.step);
        drawing.chart()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}

/// Returns a line that says how the run goes on, if its steps do not show that.
fn describe_end(trace: &Trace) -> String {
    match trace.end() {
        End::Unstated | End::Cut => String::new(),
        End::Complete => "the run ends here: nothing more has to happen\n".to_owned(),
        End::Cycle { first } => {
            let steps = (trace.records().len() + trace.incidents().len()) as u64 - first;
            format!("the run goes on forever, in a cycle of {}\n", count_with_noun(steps, "step"))
        }
    }
}

/// Returns a line with the statistics of `run`, followed by a line for each run-time error.
fn summarise_run(run: &Run) -> String {
    let summary = run.trace.summary();
    let counted = |count, what| format!("{count} {what}{}", if count == 1 { "" } else { "s" });
    let mut text = format!(
        "{}, {}, {} pending, {}",
        counted(summary.events, "event"),
        counted(summary.outputs, "output"),
        counted(summary.pending, "message"),
        counted(summary.faults, "run-time error")
    );
    for (count, one, many) in [
        (summary.lost, "message lost", "messages lost"),
        (summary.duplicated, "message duplicated", "messages duplicated"),
        (summary.crashed, "crash", "crashes"),
        (summary.recovered, "recovery", "recoveries"),
    ] {
        if count > 0 {
            text.push_str(&format!(", {count} {}", if count == 1 { one } else { many }));
        }
    }
    text.push('\n');
    for record in run.trace.records() {
        if let Some(fault) = &record.fault {
            text.push_str(&format!("fault at {} in event {}: {fault}\n", record.loc, record.event));
        }
        if let Some(fault) = &record.offer_fault {
            let loc = record.loc;
            let event = record.event;
            text.push_str(&format!(
                "fault at {loc} after event {event}, while computing the enabled actions: {fault}\n"
            ));
        }
    }
    text
}
