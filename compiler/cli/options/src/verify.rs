//! The options of `evc verify`.

mod dispatch;
mod requests;
mod results;

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::ValueEnum;
use evc_api::parts::Part;
use evc_api::verify::{
    self, Byzantine, Delays, Keeping, Limits, Mixing, Question, SearchSettings, Settings, Share,
    Shortcut, Strategy, Upgrade,
};
use evc_api::{Error, Failures};
use evc_search::Network;

use crate::failures::FailureOptions;
use crate::overrides::Overrides;
pub use dispatch::run;

/// An engine that steps the processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Engine {
    /// The interpreter; starts at once and needs no toolchain.
    Interp,
    /// Generated Rust, compiled by cargo.
    Native,
}

/// Check the properties of a specification in every reachable state
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it. For a folder, the scenarios of each
    /// configuration are verified too
    pub path: PathBuf,
    /// The configuration [default: every one in the folder with a section `[verify]`, or else the
    /// one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    pub config: Option<PathBuf>,
    /// The values that replace those of the configuration.
    #[command(flatten)]
    pub overrides: Overrides,
    /// Let each node begin with this older version, and turn to the specification at any time
    #[arg(
        long,
        value_name = "OLD",
        conflicts_with_all = ["engine", "agree", "byzantine", "explore", "trace", "emit_test"]
    )]
    pub from: Option<String>,
    /// Send the first messages with this header only when all nodes are new; without any, send `()`
    /// to all nodes then
    #[arg(long, value_name = "HEADER", requires = "from")]
    when_upgraded: Option<String>,
    /// The meaning of delays. With `timed`, every delay is longer than the delivery of messages
    /// without one
    #[arg(long, value_name = "HOW")]
    delays: Option<Timing>,
    /// Lose at most N messages when checking liveness, or with `--links fifo` or `--delays timed`.
    /// In all other cases, any message may be lost
    #[arg(long, value_name = "N", value_parser = parse_loss_count)]
    drop: Option<u32>,
    /// How liveness properties have to hold: in every run, or so that every reachable state has
    /// some continuation that fulfils them
    #[arg(long, value_name = "HOW", default_value = "always")]
    promises: Promises,
    /// Duplicate at most N messages. With `any`, each stays in flight after it is delivered
    #[arg(long, value_name = "N", value_parser = parse_count_or_any)]
    dup: Option<u32>,
    /// Keep at most N equal messages in flight to a node and drop further ones. Needed if a node
    /// repeats messages until it gets an answer
    #[arg(long, value_name = "N")]
    copies: Option<u32>,
    /// Byzantine nodes: their names, as in `n3,n4`, or how many. They have their keys, know what
    /// any process has sent, and send arbitrary messages
    #[arg(long, value_name = "NODES")]
    byzantine: Option<String>,
    /// Let Byzantine nodes send at most N messages in a run. Without a limit, a process that counts
    /// messages has infinitely many states
    #[arg(long, value_name = "N", value_parser = parse_count_or_any)]
    lies: Option<u32>,
    /// Let Byzantine nodes try at most N different bodies for each header
    #[arg(long, value_name = "N")]
    bodies: Option<u32>,
    /// Visit at most N states
    #[arg(long, value_name = "N")]
    max_states: Option<u64>,
    /// Explore runs of at most N steps
    #[arg(long, value_name = "N")]
    depth: Option<u32>,
    /// Compute at most N local transitions before the search: steps of each process alone, with all
    /// messages that can exist. More of them can prove claims about systems that have too many
    /// states to visit [default: a limit that grows with the search]
    #[arg(long, value_name = "N", conflicts_with_all = ["plain", "agree"])]
    local: Option<u64>,
    /// Use at most this much memory, in MiB [default: half of the machine's, or three quarters of
    /// the free memory if that is less]. A container and `ulimit` lower it
    #[arg(long, value_name = "MIB")]
    memory: Option<u64>,
    /// When memory runs out, move visited states to temporary files in this folder and go on
    #[arg(long, value_name = "DIR")]
    pub disk: Option<PathBuf>,
    /// Stop the search after this many seconds
    #[arg(long, value_name = "SECONDS")]
    time: Option<u64>,
    /// Number of threads [default: the number of cores]. It does not change the result
    #[arg(long, value_name = "N")]
    pub threads: Option<NonZeroUsize>,
    /// Do not report steps that fault; such a step has no effect
    #[arg(long)]
    allow_faults: bool,
    /// The order in which states are visited. `breadth` finds shortest counterexamples; those after
    /// it are for systems too large for it
    #[arg(long, value_name = "ORDER", default_value = "auto")]
    search: Search,
    /// Make only mixed runs, which begin with the steps of a trace that are still possible: half
    /// with all of these steps, and half with a random prefix. Never says `verified`
    #[arg(
        long,
        value_name = "TRACE",
        num_args = 1..,
        conflicts_with_all = ["agree", "disk", "explore", "from", "max_states"]
    )]
    pub follow: Vec<PathBuf>,
    /// Suspect a stall if a request of a mixed run stays open for this many steps without failures;
    /// 0 looks for no stalls
    #[arg(long, value_name = "STEPS", default_value_t = Mixing::CALM_STEPS)]
    calm: u32,
    /// The seed of a random search
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// Run part I of N of a random search, counted from 0, with a seed that is derived from
    /// `--seed` and I, and print a line for `evc join`
    #[arg(
        long,
        value_name = "I/N",
        requires = "config",
        conflicts_with_all = ["agree", "reach", "explore", "from"]
    )]
    pub part: Option<Part>,
    /// Take no shortcuts, and visit every state
    #[arg(long)]
    plain: bool,
    /// Do not take these shortcuts, as in `order,symmetry`; repeatable
    #[arg(long, value_name = "SHORTCUT", value_delimiter = ',')]
    without: Vec<Optional>,
    /// After the search, check each claim again on N random runs, with a second evaluator
    /// [default: 50]. With `--search mixed`, make N runs [default: 10000, or until `--time`]
    #[arg(long, value_name = "N")]
    runs: Option<u32>,
    /// The engine that steps the processes
    #[arg(long, value_enum, default_value = "interp")]
    engine: Engine,
    /// Compare generated Rust with the interpreter in every state instead of checking properties;
    /// needs a Rust toolchain
    #[arg(long, conflicts_with_all = ["engine", "check", "plain", "allow_faults", "byzantine"])]
    pub agree: bool,
    /// Check only this property, guarantee or proposition; repeatable
    #[arg(long, value_name = "NAME", conflicts_with_all = ["agree", "reach"])]
    only: Vec<String>,
    /// Also check this proposition of the specification, beside its properties and guarantees;
    /// repeatable
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Instead of checking properties, find a shortest run in which this happens: a condition or a
    /// proposition becomes true, a class produces a value, or a message is received
    #[arg(
        long,
        value_name = "NAME",
        conflicts_with_all = ["check", "agree", "explore", "emit_test"]
    )]
    reach: Option<String>,
    /// After the search, serve a page for exploring the states, at this port of this machine
    /// [default: a free port]. Without another limit, the search visits 100,000 states first
    #[arg(
        long,
        value_name = "PORT",
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "0",
        conflicts_with = "agree"
    )]
    pub explore: Option<u16>,
    /// Write the trace of the counterexample to a file, for `evc sim --replay` or `--follow`
    #[arg(long, value_name = "OUT")]
    pub trace: Option<PathBuf>,
    /// Write a sequence chart of the counterexample to a .html, .svg or .txt file
    #[arg(long, value_name = "OUT")]
    pub chart: Option<PathBuf>,
    /// Print the report as one line of JSON for each configuration
    #[arg(long, conflicts_with = "explore")]
    pub json: bool,
    /// Print progress lines even if standard error is not a terminal, and say which nodes or
    /// messages are interchangeable
    #[arg(long)]
    pub progress: bool,
    /// Write the counterexample to a file as a Rust test, for a project that contains the
    /// specification as Rust
    #[arg(long, value_name = "OUT")]
    pub emit_test: Option<PathBuf>,
    #[command(flatten)]
    failures: FailureOptions,
}

/// The default limit on visited states with `--explore`, because the user has to wait for the
/// search before exploring.
const EXPLORED_MAX: u64 = 100_000;

/// The meaning of delays.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Timing {
    /// A delayed message may arrive at any time
    Any,
    /// A message is sent when its delay is over; time passes only when no other message is in
    /// flight
    Timed,
}

/// The order in which states are visited.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Search {
    /// `breadth`, which takes turns with `mixed` once it is large
    Auto,
    /// Nearest state first
    Breadth,
    /// Depth first, with backtracking
    Depth,
    /// Random runs that prefer rarely taken steps
    Random,
    /// Random runs, each followed by a short depth-first search
    Swarm,
    /// Long random runs with a few disturbances each, in bounded memory; also checks the lemmas of
    /// a proof file; never says `verified`
    Mixed,
}

/// A shortcut that can be turned off.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Optional {
    /// Properties that follow from the local transitions of each process
    Proof,
    /// Process states with the same future behaviour, and messages without effect
    Alike,
    /// Messages whose order does not matter
    Order,
    /// Interchangeable nodes
    Symmetry,
    /// States that differ only in having fewer messages in flight
    Saturation,
    /// Boots of nodes without a process, until a message waits for them
    Boots,
    /// Messages in flight that Byzantine nodes can replay
    Replay,
    /// Byzantine messages without effect, or with the effect of another
    Lies,
    /// Reading `before` as "earlier in the run", instead of following causes
    Earlier,
}

impl Optional {
    /// Returns whether this value of `--without` names `shortcut`.
    fn names(self, shortcut: Shortcut) -> bool {
        let value = self.to_possible_value().expect("no value is hidden");
        shortcut.name() == Some(value.get_name())
    }
}

/// How liveness properties have to hold.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Promises {
    /// In every run
    Always,
    /// In some continuation of every reachable state
    Possible,
}

impl Arguments {
    /// Checks that `--search` is compatible with `--follow`, `--max-states`, `--disk` and `--part`.
    pub fn check_search_order(&self) -> evc_api::Result {
        if !self.follow.is_empty() && !matches!(self.search, Search::Auto | Search::Mixed) {
            return Err(Error::environment(
                "`--follow` makes random runs, so it works only with `--search mixed` or `auto`",
            )
            .help("leave out `--search`"));
        }
        if self.max_states.is_some() && matches!(self.search, Search::Mixed) {
            return Err(Error::environment(
                "`--max-states` cannot limit a mixed search, which stores no states",
            )
            .help("use `--runs` or `--time`"));
        }
        let is_breadth_first =
            matches!(self.search, Search::Auto | Search::Breadth) && self.follow.is_empty();
        if self.disk.is_some() && !is_breadth_first {
            return Err(Error::environment("`--disk` works only with a breadth-first search")
                .help("leave out `--disk` or `--search`"));
        }
        if self.part.is_some() && is_breadth_first {
            return Err(Error::environment("`--part` cannot split a breadth-first search")
                .help("add `--search mixed`, `--search swarm` or `--search random`"));
        }
        Ok(())
    }

    /// Returns the seed of a random search. With `--part`, it is derived from `--seed` and the
    /// part's number.
    fn effective_seed(&self) -> u64 {
        self.part.map_or(self.seed, |part| part.seed(self.seed))
    }

    /// Converts the options to the settings of `evc_api`.
    pub fn to_settings(&self) -> Settings<'static> {
        let mut settings = Settings::default();
        settings.search = self.search_settings();
        settings.question = match &self.reach {
            Some(goal) => Question::Reach(goal.clone()),
            None => Question::Claims(self.check.clone()),
        };
        settings.engine = match self.engine {
            Engine::Interp => verify::Engine::Interp,
            Engine::Native => verify::Engine::Native,
        };
        settings.upgrade =
            self.from.clone().map(|old| Upgrade { old, held: self.when_upgraded.clone() });
        settings.only.clone_from(&self.only);
        settings.follow.clone_from(&self.follow);
        settings.is_one_of_several = true;
        // `--part` leaves the verdict to `evc join`, and the other options ask other questions.
        settings.has_expectations =
            self.part.is_none() && self.reach.is_none() && !self.agree && self.follow.is_empty();
        settings
    }

    fn search_settings(&self) -> SearchSettings {
        SearchSettings {
            failures: Failures { drop: self.drop, dup: self.dup, ..self.failures.to_failures() },
            delays: self.delays.map(|timing| match timing {
                Timing::Any => Delays::Any,
                Timing::Timed => Delays::Timed,
            }),
            byzantine: self.byzantine.as_deref().map(Byzantine::from),
            limits: Limits {
                copies: self.copies,
                lies: self.lies,
                bodies: self.bodies,
                lag: None,
                local: self.local,
                states: self.max_states,
                depth: self.depth,
                memory_mib: self.memory,
                seconds: self.time,
            },
            states_default: self.explore.map(|_| EXPLORED_MAX),
            allows_faults: self.allow_faults,
            keeping: Some(match self.promises {
                Promises::Always => Keeping::Always,
                Promises::Possible => Keeping::Possible,
            }),
            without: Shortcut::optional()
                .into_iter()
                .filter(|shortcut| self.plain || self.without.iter().any(|it| it.names(*shortcut)))
                .collect(),
            route: match self.search {
                Search::Auto | Search::Breadth | Search::Mixed => None,
                Search::Depth => Some((Strategy::Depth, self.effective_seed())),
                Search::Random => Some((Strategy::Random, self.effective_seed())),
                Search::Swarm => Some((Strategy::Swarm, self.effective_seed())),
            },
            mixing: Mixing {
                share: match self.search {
                    Search::Auto => Share::Part,
                    Search::Mixed => Share::All,
                    Search::Breadth | Search::Depth | Search::Random | Search::Swarm => {
                        Share::Nothing
                    }
                },
                seed: self.effective_seed(),
                runs: self.runs.map(u64::from),
                calm_steps: self.calm,
                ..Mixing::default()
            },
            runs: self.runs,
        }
    }

    /// Returns the paths of the files to which the counterexample is written.
    fn output_paths(&self) -> Vec<&PathBuf> {
        self.trace.iter().chain(&self.chart).chain(&self.emit_test).collect()
    }
}

/// Parses the value of `--drop`, which is a number of lost messages.
fn parse_loss_count(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| {
        if text.contains('.') {
            "expected a number of messages; for a probability, use `evc sim --drop-rate`".into()
        } else {
            format!("expected a number up to {}", u32::MAX)
        }
    })
}

/// Parses a number of messages, or `any` for no limit.
fn parse_count_or_any(text: &str) -> Result<u32, String> {
    match text {
        "any" => Ok(Network::ANY),
        _ => text.parse().map_err(|_| format!("expected a number up to {} or `any`", u32::MAX)),
    }
}
