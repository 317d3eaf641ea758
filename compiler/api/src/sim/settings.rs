//! The settings of a simulation.

use std::ops::RangeInclusive;
use std::path::PathBuf;

use evc_chart::sequence::Chart;
use evc_config::Failures;

/// What a user asks of a simulation.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The seed, the schedule, the limits, and the failures that are certain or have a probability.
    pub run: evc_sim::Settings,
    /// The failures among which a seed chooses. Each takes precedence over `[environment]`.
    pub failures: Failures,
    /// A file that describes delays, losses, partitions and crashes.
    pub network: Option<PathBuf>,
    /// The trace to replay. A run of real nodes has one file for each program.
    pub replay: Vec<PathBuf>,
    /// The engine that runs the processes.
    pub engine: Engine,
    /// Propositions to judge besides the claims of the specification.
    pub check: Vec<String>,
    /// Whether to judge only these propositions.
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
    /// The definition of the language.
    Reference,
    /// The interpreter and the definition, compared event by event.
    All,
}

/// The parts of a run that a report keeps. The default is all steps, without states.
#[derive(Clone, Copy, Debug)]
pub struct Keep {
    /// Whether all steps stay in memory. If not, and no claim needs them, a long run leaves only
    /// an excerpt: the steps that the text of the report shows.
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
    /// The events, if the window has a bound.
    pub(super) fn events(self) -> Option<RangeInclusive<u64>> {
        self.from.or(self.to).map(|_| self.from.unwrap_or(0)..=self.to.unwrap_or(u64::MAX))
    }

    /// The part of a chart in the window. Without a bound, it has at most `events_max` events.
    pub(super) fn part(self, chart: Chart, events_max: Option<u64>) -> Chart {
        match (self.events(), events_max) {
            (Some(events), _) => chart.window(&events),
            (None, Some(events_max)) => chart.folded(events_max),
            (None, None) => chart,
        }
    }
}
