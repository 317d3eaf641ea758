//! The settings of a simulation.

use std::ops::RangeInclusive;
use std::path::PathBuf;

use evc_chart::sequence::Chart;
use evc_config::Failures;

/// The settings of a simulation.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The seed, the schedule, the limits, and the failures that are certain or have a probability.
    pub run: evc_sim::Settings,
    /// The failures that a run may inject, depending on its seed. Each setting overrides
    /// `[environment]`.
    pub failures: Failures,
    /// A file that describes delays, losses, partitions and crashes.
    pub network: Option<PathBuf>,
    /// The trace to replay. A run of real nodes has one file for each program.
    pub replay: Vec<PathBuf>,
    /// The engine that runs the processes.
    pub engine: Engine,
    /// Propositions to evaluate in addition to the claims of the specification.
    pub check: Vec<String>,
    /// Whether to skip the specification's claims and evaluate only the propositions in `check`.
    pub no_claims: bool,
    /// The parts of the run that the report keeps.
    pub keep: Keep,
    /// The events that charts show.
    pub window: Window,
}

/// An engine that runs the processes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Engine {
    /// The interpreter of message automata.
    #[default]
    Interp,
    /// Generated Rust, which the host builds.
    Native,
    /// The reference interpreter.
    Reference,
    /// Both the interpreter and the reference interpreter, compared event by event.
    All,
}

/// The parts of a run that a report keeps. The default is all steps, without states.
#[derive(Clone, Copy, Debug)]
pub struct Keep {
    /// Whether all steps stay in memory. Otherwise, unless a claim needs the steps, a long run
    /// keeps only the excerpt that the text report shows.
    pub steps: bool,
    /// Whether the lines of a long trace go to the host's disk, so that the whole trace can be
    /// written although the report has only an excerpt.
    pub lines: bool,
    /// Whether the states of the processes are recorded, for a chart in HTML.
    pub states: bool,
}

impl Default for Keep {
    fn default() -> Self {
        Self { steps: true, lines: false, states: false }
    }
}

/// The events that charts show. By default, a long chart is reduced to its beginning and end.
#[derive(Clone, Copy, Debug, Default)]
pub struct Window {
    /// The number of the first event.
    pub from: Option<u64>,
    /// The number of the last event.
    pub to: Option<u64>,
}

impl Window {
    /// Returns the range of event numbers, or `None` if neither bound is set.
    pub(super) fn event_range(self) -> Option<RangeInclusive<u64>> {
        self.from.or(self.to).map(|_| self.from.unwrap_or(0)..=self.to.unwrap_or(u64::MAX))
    }

    /// Restricts `chart` to the window. If the window has no bounds, a long chart is folded to at
    /// most `events_max` events.
    pub(super) fn crop_chart(self, chart: Chart, events_max: Option<u64>) -> Chart {
        match (self.event_range(), events_max) {
            (Some(events), _) => chart.window(&events),
            (None, Some(events_max)) => chart.folded(events_max),
            (None, None) => chart,
        }
    }
}
