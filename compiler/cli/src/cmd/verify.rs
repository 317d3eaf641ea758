//! `evc verify`

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::ValueEnum;
use evc_base::{FileId, Span};
use evc_config::{Byzantine, Failures, Limits};
use evc_driver::Analysis;
use evc_reference::Claim;
use evc_search::{Coverage, Delays, Disk, Keeping, Network, Strategy};
use evc_verify::{ReductionKind, Resources, Scope, Settings};

use crate::answer::Answer;
use crate::deployment::{analyse, deploy};
use crate::discovery::{self, Pair};
use crate::failure::{Outcome, environment};
use crate::failure_options::FailureOptions;
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::part::Part;

mod agreement;
mod brief;
mod claims;
#[cfg(test)]
mod comparison;
mod covered;
mod disk;
mod emitted;
mod explore;
mod limits;
#[cfg(test)]
mod line;
mod memory;
mod output;
mod progress;
mod reach;
mod silent;
mod tally;
#[cfg(test)]
mod tests;
mod upgrade;

pub use brief::Brief;
use limits::Forced;
use output::Files;
use progress::Watch;
pub use tally::Tally;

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
    /// The specification, or the folder that contains it
    path: PathBuf,
    /// The configuration [default: every one in the folder with a section `[verify]`, or else the
    /// one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    /// Let each node begin with this older version, and turn to the specification at any time
    #[arg(
        long,
        value_name = "OLD",
        conflicts_with_all = ["engine", "agree", "byzantine", "explore", "trace", "emit_test"]
    )]
    from: Option<String>,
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
    #[arg(long, value_name = "N", value_parser = losses)]
    drop: Option<u32>,
    /// How liveness properties have to hold: in every run, or so that every reachable state has
    /// some continuation that fulfils them
    #[arg(long, value_name = "HOW", default_value = "always")]
    promises: Promises,
    /// Duplicate at most N messages. With `any`, each stays in flight after it is delivered
    #[arg(long, value_name = "N", value_parser = duplicates)]
    dup: Option<u32>,
    /// Keep at most N equal messages in flight to a node and drop further ones. Needed if a node
    /// repeats messages until it gets an answer
    #[arg(long, value_name = "N")]
    copies: Option<u32>,
    /// Nodes that lie: their names, as in `n3,n4`, or how many. They have their keys, know what any
    /// process has sent, and send what they like
    #[arg(long, value_name = "NODES")]
    byzantine: Option<String>,
    /// Allow at most N lies in a run. Without a limit, a process that counts messages has
    /// infinitely many states
    #[arg(long, value_name = "N", value_parser = duplicates)]
    lies: Option<u32>,
    /// Let liars try at most N different bodies for each header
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
    /// states to visit [default: 8000, or fewer for small systems]
    #[arg(long, value_name = "N", conflicts_with_all = ["plain", "agree"])]
    local: Option<u64>,
    /// Use at most this much memory, in MiB [default: half of the machine's, or three quarters of
    /// the free memory if that is less]
    #[arg(long, value_name = "MIB")]
    memory: Option<u64>,
    /// When memory ends, move visited states to temporary files in this folder and go on
    #[arg(long, value_name = "DIR")]
    disk: Option<PathBuf>,
    /// Stop the search after this many seconds
    #[arg(long, value_name = "SECONDS")]
    time: Option<u64>,
    /// Number of threads [default: the number of cores]. It does not change the result
    #[arg(long, value_name = "N")]
    threads: Option<NonZeroUsize>,
    /// Do not report steps that fault; such a step has no effect
    #[arg(long)]
    allow_faults: bool,
    /// The order in which states are visited. `breadth` finds shortest counterexamples; the others
    /// are for systems too large for it
    #[arg(long, value_name = "ORDER", default_value = "breadth")]
    search: Search,
    /// The seed of a random search
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// Be part I of N of a random search, counted from 0: add I to the seed, and print a line for
    /// `evc join`
    #[arg(
        long,
        value_name = "I/N",
        requires = "config",
        conflicts_with_all = ["agree", "reach", "explore", "from"]
    )]
    part: Option<Part>,
    /// Disable all reductions and visit every state
    #[arg(long)]
    plain: bool,
    /// Disable one reduction; repeatable
    #[arg(long, value_name = "REASON")]
    without: Vec<Shortcut>,
    /// After the search, let the definition of the language judge each claim on N random runs
    /// [default: 50]
    #[arg(long, value_name = "N")]
    runs: Option<u32>,
    /// The engine that steps the processes
    #[arg(long, value_enum, default_value = "interp")]
    engine: Engine,
    /// Compare generated Rust with the interpreter in every state instead of checking properties;
    /// needs a Rust toolchain
    #[arg(long, conflicts_with_all = ["engine", "check", "plain", "allow_faults", "byzantine"])]
    agree: bool,
    /// Also check this proposition of the specification; repeatable. Properties and guarantees are
    /// always checked
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Instead of checking properties, find a shortest run in which this happens: a proposition
    /// becomes true, a class produces a value, or a message is received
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
    explore: Option<u16>,
    /// Write the trace of the counterexample to a file, for `evc sim --replay`
    #[arg(long, value_name = "OUT")]
    trace: Option<PathBuf>,
    /// Write a sequence chart of the counterexample to a .html, .svg or .txt file
    #[arg(long, value_name = "OUT")]
    chart: Option<PathBuf>,
    /// Print progress lines even if standard error is not a terminal
    #[arg(long)]
    progress: bool,
    /// Write the counterexample to a file as a Rust test, for a project that contains the
    /// specification as Rust
    #[arg(long, value_name = "OUT")]
    emit_test: Option<PathBuf>,
    #[command(flatten)]
    failures: FailureOptions,
}

/// The default limit for the states visited before exploration by hand, because the user waits for
/// the search.
const EXPLORED_MAX: u64 = 100_000;

/// The limit for the states of a search that the user has not asked for.
const FEW_STATES: u64 = 20_000;

/// The meaning of delays.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Timing {
    /// Nothing: a delayed message may arrive at any time
    Any,
    /// A message is sent when its delay is over; time passes only when no other message is in
    /// flight
    Timed,
}

/// The order in which states are visited.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Search {
    /// Nearest state first
    Breadth,
    /// Depth first, with backtracking
    Depth,
    /// Random runs that prefer rarely taken steps
    Random,
    /// Random runs, each followed by a short depth-first search
    Swarm,
}

/// A reduction of the search.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Shortcut {
    /// Properties that follow from the local transitions of each process
    Proof,
    /// Process states with the same future behaviour, and messages without effect
    Alike,
    /// Messages whose order does not matter
    Order,
    /// Interchangeable nodes
    Symmetry,
}

impl Shortcut {
    fn reduction(self) -> ReductionKind {
        match self {
            Self::Proof => ReductionKind::Proof,
            Self::Alike => ReductionKind::Alike,
            Self::Order => ReductionKind::Order,
            Self::Symmetry => ReductionKind::Symmetry,
        }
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

/// Verifies the requested specifications, and prints the results.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    arguments.check_part()?;
    let mut worst = Answer::Yes;
    let tasks = discovery::to_verify(&arguments.path, arguments.config.as_deref())?;
    for (at, Pair { specification: file, configuration: config }) in tasks.iter().enumerate() {
        if arguments.config.is_none() {
            let gap = if at == 0 { "" } else { "\n" };
            let name = config.file_name().expect("it was found in a folder");
            print(&format!("{gap}configuration: {}\n", name.display()))?;
        }
        let analysis = analyse(file, output)?;
        let configurations = tasks.iter().map(|task| &task.configuration);
        let inputs = Inputs::of(&analysis).and(configurations).and(&arguments.from);
        inputs
            .protect(arguments.trace.iter().chain(&arguments.chart).chain(&arguments.emit_test))?;
        let (scope, goal) = arguments.scope(analysis, config, output)?;
        let watch = Watch::new(&scope.bounds, arguments.progress);
        let others = tasks.iter().skip(at + 1).map(|task| task.configuration.clone()).collect();
        let rest = Rest { network: scope.bounds.network, others, worst };
        watch.limits.enforce(move |forced| rest.give_up(forced));
        let answer = match arguments.agree {
            true => agreement::agree(&scope, &watch, arguments, output),
            false => claims::verify(&scope, &watch, arguments, goal, output),
        };
        watch.limits.end();
        worst = worst.max(answer?);
    }
    worst.outcome()
}

/// Searches a few states for a run that violates one of some claims, and prints it if there is one.
pub fn look_for_violation(
    analysis: Analysis,
    config: &Path,
    names: &[String],
    output: &Output,
) -> Outcome {
    let byzantine = Some(Byzantine::Any(0));
    let limits = Limits { states: Some(FEW_STATES), ..Limits::default() };
    let settings = Settings { limits, byzantine, ..Settings::default() };
    let scope = settings.resolve(deploy(analysis, config, output)?, resources(None, None))?;
    let brief =
        Brief::search(scope, |reference, claim| names.contains(&reference.name(claim)), output)?;
    match brief.findings.found.as_ref().is_some_and(|found| found.claim.is_some()) {
        true => brief.print(output)?.outcome(),
        false => Ok(()),
    }
}

/// The resources of this machine. Without a number of threads, there is one for each core.
pub fn resources(threads: Option<NonZeroUsize>, disk: Option<Arc<dyn Disk>>) -> Resources {
    let cores = || std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
    Resources {
        threads: threads.unwrap_or_else(cores).get(),
        memory: |asked| asked.map_or_else(memory::affordable, memory::granted),
        disk,
    }
}

/// The context of a search that may have to be ended together with the program.
struct Rest {
    network: Network,
    /// The remaining configurations.
    others: Vec<PathBuf>,
    /// The answer for the previous configurations.
    worst: Answer,
}

impl Rest {
    /// Prints what was covered, and ends the program.
    fn give_up(self, forced: Forced) {
        let Forced { limit, states: (states, unexplored), suspect } = forced;
        let coverage = Coverage { states, unexplored, ..Coverage::default() };
        let suspect = suspect
            .map(|what| format!("a run that may violate {what} was found but not confirmed\n"));
        let others = self.others.iter().map(|path| format!("not searched: `{}`\n", path.display()));
        let text: String = suspect.into_iter().chain(others).collect();
        // The program ends even if printing fails.
        let _ = print(&(text + &covered::incomplete(limit, &coverage, self.network)));
        std::process::exit(self.worst.max(Answer::Unknown).status().into());
    }
}

impl Arguments {
    /// The scope of the options with a configuration, and the claim that stands for `--reach`.
    fn scope(
        &self,
        analysis: Analysis,
        config: &Path,
        output: &Output,
    ) -> Outcome<(Scope, Option<Claim>)> {
        let mut deployment = deploy(analysis, config, output)?;
        silent::keep(&mut deployment.analysis.hir, self);
        let goal = reach::goal(&mut deployment.analysis.hir, self.reach.as_deref())?;
        let resources = resources(self.threads, self.disk.as_deref().map(disk::open).transpose()?);
        let settings = self.settings(deployment.configuration.file);
        let mut scope = settings.resolve(deployment, resources)?;
        upgrade::prepare(self, &mut scope, config, output)?;
        Ok((scope, goal))
    }

    /// Checks that the parts of a search differ.
    pub fn check_part(&self) -> Outcome {
        if self.part.is_some() && matches!(self.search, Search::Breadth) {
            return Err(environment("a breadth-first search has no parts")
                .help("add `--search swarm` or `--search random`"));
        }
        Ok(())
    }

    /// The seed of a random search.
    fn seed(&self) -> u64 {
        self.seed.wrapping_add(self.part.map_or(0, |part| part.index.into()))
    }

    /// The settings that the options make. `config` is the file of the configuration.
    fn settings(&self, config: FileId) -> Settings {
        let liars = |text| Byzantine::read(text, |_, _| Span::new(config, 0, 0));
        Settings {
            failures: Failures { drop: self.drop, dup: self.dup, ..self.failures.failures() },
            delays: self.delays.map(|timing| match timing {
                Timing::Any => Delays::Any,
                Timing::Timed => Delays::Timed,
            }),
            byzantine: match self.agree {
                true => Some(Byzantine::Any(0)),
                false => self.byzantine.as_deref().map(liars),
            },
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
            allows_faults: self.allow_faults || self.reach.is_some(),
            keeping: Some(match self.promises {
                Promises::Always => Keeping::Always,
                Promises::Possible => Keeping::Possible,
            }),
            without: match self.plain {
                true => ReductionKind::ALL.into(),
                false => self.without.iter().map(|shortcut| shortcut.reduction()).collect(),
            },
            route: match self.search {
                Search::Breadth => None,
                Search::Depth => Some((Strategy::Depth, self.seed())),
                Search::Random => Some((Strategy::Random, self.seed())),
                Search::Swarm => Some((Strategy::Swarm, self.seed())),
            },
            runs: self.runs,
        }
    }

    /// The files that are to get the counterexample.
    fn files(&self) -> Files<'_> {
        Files {
            trace: self.trace.as_deref(),
            chart: self.chart.as_deref(),
            test: self.emit_test.as_deref(),
        }
    }
}

/// A number of lost messages.
fn losses(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| match text.contains('.') {
        true => "expected a number of messages; a probability is for `evc sim --drop-rate`".into(),
        false => format!("expected a number up to {}", u32::MAX),
    })
}

/// A number of duplicates, or `any`.
fn duplicates(text: &str) -> Result<u32, String> {
    match text {
        "any" => Ok(Network::ANY),
        _ => text.parse().map_err(|_| format!("expected a number up to {} or `any`", u32::MAX)),
    }
}
