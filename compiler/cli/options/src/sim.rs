//! The options of `evc sim`.

mod dispatch;

use std::num::NonZeroU64;
use std::path::PathBuf;

use clap::ValueEnum;
use evc_api::parts::Part;
use evc_api::sim::{self, Attack, Delay, Keep, Mixed, RunSettings, Schedule, Settings, Window};
use evc_api::{ChartFormat, Error};
use evc_runtime::rng::Probability;

use crate::failures::FailureOptions;
use crate::overrides::Overrides;
pub use dispatch::run;

/// Which message is delivered next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Order {
    /// The one that arrives first, by virtual time and seeded delays.
    Timed,
    /// Any, by the seed.
    Random,
    /// The oldest; needs no seed.
    Fifo,
    /// Any, with a few disturbances in each run that bring out deep mistakes.
    Mixed,
}

/// An engine that runs the processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Engine {
    /// The interpreter of message automata.
    Interp,
    /// Generated Rust, compiled by cargo.
    Native,
    /// The reference interpreter, which evaluates classes over the whole history; slow.
    Reference,
    /// The interpreter and the reference interpreter, compared event by event; not generated Rust.
    All,
}

/// Simulate a run deterministically, and check the properties on it
#[derive(Clone, Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    pub file: String,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    pub config: Option<PathBuf>,
    /// The values that replace those of the configuration.
    #[command(flatten)]
    pub overrides: Overrides,
    /// The seed of all random choices
    #[arg(long, default_value_t = 0)]
    pub seed: u64,
    /// Stop after N steps. A step is an event, the loss or duplication of a message, or the crash
    /// or recovery of a node
    #[arg(long, default_value_t = RunSettings::STEPS)]
    pub steps: u64,
    /// Stop after this many virtual milliseconds
    #[arg(long, value_name = "MS")]
    pub duration: Option<u64>,
    /// Make N runs with consecutive seeds from `--seed` on, count the verdicts, and show the
    /// shortest run that violates a property
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..),
        conflicts_with_all = ["json", "replay", "interactive"])]
    pub runs: Option<u64>,
    /// Make only the runs of part I of N, counted from 0, and print a line for `evc join`
    #[arg(long, value_name = "I/N", requires = "runs", conflicts_with = "attack")]
    pub part: Option<Part>,
    /// Which message is delivered next
    #[arg(long, value_enum, default_value = "timed")]
    pub schedule: Order,
    /// With the mixed schedule, suspect a stall if a request stays open for this many steps without
    /// failures; 0 looks for no stalls [default: 10000]
    #[arg(long, value_name = "STEPS")]
    pub calm: Option<u32>,
    /// How long messages take, in virtual milliseconds: a random time from LEAST to MOST [default:
    /// 1..20, unless there is a network file]
    #[arg(long, value_name = "LEAST..MOST", value_parser = parse_delay)]
    pub delay: Option<Delay>,
    /// The probability that a message is lost, from 0 to 1
    #[arg(long, value_name = "P", default_value = "0")]
    pub drop_rate: Probability,
    /// The probability that a message is duplicated, from 0 to 1
    #[arg(long, value_name = "P", default_value = "0")]
    pub dup_rate: Probability,
    /// Crash a node at a step; repeatable. With +MS it recovers after that many virtual
    /// milliseconds with its initial state, with +MS:kept with the state it had. Traces number
    /// steps; charts number events only
    #[arg(long, value_name = "NODE@STEP[+MS]")]
    pub crash_at: Vec<String>,
    /// Byzantine nodes, as in `n3,n4`: instead of running their process, they send arbitrary
    /// messages to other nodes. With `--interactive`, they send what its command `lie` says
    #[arg(long, value_name = "NODES")]
    pub byzantine: Option<String>,
    /// A node that runs twice, with one name and one key: each copy gets some of its messages;
    /// repeatable
    #[arg(long, value_name = "NODE", conflicts_with = "interactive")]
    pub twins: Vec<String>,
    /// Let Byzantine nodes send at most N messages in a run
    #[arg(long, value_name = "N", default_value_t = RunSettings::LIES)]
    pub lies: u64,
    /// A TOML file that describes delays, losses, partitions and crashes, in addition to the other
    /// options
    #[arg(long, value_name = "FILE")]
    pub network: Option<PathBuf>,
    /// Replay the run of a trace. For a run of real nodes, name the trace files of all their
    /// programs
    #[arg(long, value_name = "TRACE", num_args = 1.., conflicts_with_all =
        ["seed", "steps", "schedule", "delay", "drop_rate", "dup_rate", "crash_at", "network",
         "byzantine", "twins", "lies", "stops", "crashes", "recovery", "cuts", "links"])]
    pub replay: Vec<PathBuf>,
    /// Take the steps of a trace that are still possible, and then go on by the schedule. Unlike
    /// `--replay`, it accepts a specification that has changed
    #[arg(long, value_name = "TRACE", num_args = 1.., conflicts_with_all =
        ["replay", "runs", "attack", "interactive", "byzantine", "twins", "lies"])]
    pub follow: Vec<PathBuf>,
    /// Choose the order of deliveries so that this liveness claim stays open, while every message
    /// arrives. The timed schedule keeps to the delays of the network; the others have no clock
    #[arg(long, value_name = "CLAIM", conflicts_with_all =
        ["replay", "interactive", "check", "drop_rate", "dup_rate", "crash_at", "byzantine",
         "twins", "stops", "crashes", "recovery", "cuts"])]
    pub attack: Option<String>,
    /// Take N random steps before the attack begins
    #[arg(long, value_name = "N", default_value_t = 0, requires = "attack")]
    pub attack_after: u64,
    /// Choose each step with commands on standard input; `help` lists them
    #[arg(long, conflicts_with_all = ["json", "steps"])]
    pub interactive: bool,
    /// The engine that runs the processes
    #[arg(long, value_enum, default_value = "interp")]
    pub engine: Engine,
    /// Also check this proposition of the specification on the run; repeatable. Properties and
    /// guarantees are always checked. If one is violated, the exit status is 1
    #[arg(long, value_name = "NAME")]
    pub check: Vec<String>,
    /// Do not check properties and guarantees, which take time and memory in long runs.
    /// Propositions named with `--check` are still checked
    #[arg(long)]
    pub no_claims: bool,
    /// Do not fail if a step has a run-time error; such a step has no effect
    #[arg(long)]
    pub allow_faults: bool,
    /// Print the trace as JSON Lines instead of a chart
    #[arg(long)]
    pub json: bool,
    /// Write the trace to a file
    #[arg(long, value_name = "OUT")]
    pub trace: Option<PathBuf>,
    /// Write a sequence chart to a .html, .svg or .txt file
    #[arg(long, value_name = "OUT")]
    pub chart: Option<PathBuf>,
    /// Draw only events from this number on
    #[arg(long, value_name = "EVENT")]
    pub chart_from: Option<u64>,
    /// Draw only events up to this number
    #[arg(long, value_name = "EVENT")]
    pub chart_to: Option<u64>,
    #[command(flatten)]
    failures: FailureOptions,
}

/// Parses the value of `--delay`, which is `MS` or `LEAST..MOST`.
fn parse_delay(text: &str) -> Result<Delay, String> {
    let parse = |text: &str| text.parse::<u64>().map_err(|error| format!("`{text}`: {error}"));
    match text.split_once("..") {
        Some((least, most)) => {
            let least = parse(least)?;
            let most = parse(most)?;
            let delay = Delay::Uniform(least, most);
            if least <= most { Ok(delay) } else { Err(format!("{least} is more than {most}")) }
        }
        None => parse(text).map(Delay::Constant),
    }
}

impl Arguments {
    /// Checks that the options are compatible.
    fn check_compatible(&self) -> evc_api::Result {
        if let Some(path) = &self.chart {
            ChartFormat::of(path)?;
        }
        if let (Some(from), Some(to)) = (self.chart_from, self.chart_to)
            && from > to
        {
            return Err(Error::environment(format!(
                "`--chart-from` {from} is greater than `--chart-to` {to}"
            )));
        }
        let is_mixed = self.schedule == Order::Mixed;
        if self.calm.is_some() && !is_mixed {
            return Err(Error::environment("`--calm` works only with the mixed schedule")
                .help("add `--schedule mixed`"));
        }
        if is_mixed && !self.follow.is_empty() {
            return Err(Error::environment(
                "`evc sim` cannot combine `--schedule mixed` with `--follow`",
            )
            .help("`evc verify --follow` makes mixed runs that follow a trace"));
        }
        if is_mixed && (self.interactive || self.attack.is_some()) {
            return Err(Error::environment(
                "the mixed schedule cannot be combined with `--interactive` or `--attack`, \
                 because it chooses each step itself",
            )
            .help("leave out `--schedule`"));
        }
        if self.interactive && self.file == "-" {
            return Err(Error::environment(
                "standard input is used for the commands: name the file of the specification",
            ));
        }
        Ok(())
    }

    /// Converts the options to the settings of `evc_api`.
    fn to_settings(&self) -> Settings {
        let chart = self.chart.as_deref().map(ChartFormat::of);
        Settings {
            run: RunSettings {
                seed: self.seed,
                steps: self.steps,
                duration_ms: self.duration,
                schedule: match self.schedule {
                    Order::Timed => Schedule::Timed,
                    Order::Random | Order::Mixed => Schedule::Random,
                    Order::Fifo => Schedule::Fifo,
                },
                delay: self.delay,
                drop_rate: self.drop_rate,
                dup_rate: self.dup_rate,
                crash_at: self.crash_at.clone(),
                byzantine: self.byzantine.clone(),
                twins: self.twins.clone(),
                lies: self.lies,
                allows_faults: self.allow_faults,
            },
            failures: self.failures.to_failures(),
            network: self.network.clone(),
            replay: self.replay.clone(),
            engine: match self.engine {
                Engine::Interp => sim::Engine::Interp,
                Engine::Native => sim::Engine::Native,
                Engine::Reference => sim::Engine::Reference,
                Engine::All => sim::Engine::All,
            },
            check: self.check.clone(),
            no_claims: self.no_claims,
            keep: Keep {
                steps: chart.is_some(),
                lines: self.json || self.trace.is_some(),
                states: matches!(chart, Some(Ok(ChartFormat::Html))),
            },
            window: Window { from: self.chart_from, to: self.chart_to },
        }
    }

    /// Returns the settings for randomised runs with injected failures, if `--schedule mixed` is
    /// given.
    fn mixed_settings(&self) -> Option<Mixed> {
        let mixed = self.calm.map_or_else(Mixed::default, |calm_steps| Mixed { calm_steps });
        (self.schedule == Order::Mixed).then_some(mixed)
    }

    /// Returns the settings of the attack on a liveness claim, if `--attack` is given.
    fn attack_settings(&self) -> Option<Attack> {
        self.attack.as_ref().map(|claim| Attack {
            claim: claim.clone(),
            after: self.attack_after,
            runs: self.runs.and_then(NonZeroU64::new),
            keeps_run: self.wants_records(),
        })
    }

    /// Whether the user asks for the steps of the run, in a file or as JSON.
    fn wants_records(&self) -> bool {
        self.json || self.trace.is_some() || self.chart.is_some()
    }
}
