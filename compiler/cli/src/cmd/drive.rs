//! `evc drive`: tests a program in the place of a node, in simulated runs or on the steps of a
//! state-space search.

mod program;

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use evc_api::conform::drive::{self, Settings};
use evc_api::discovery::{self, Pair};
use evc_api::{Disk, Failures};
use evc_config::{Recoveries, Selection};
use evc_options::{Overrides, RunFiles};
use evc_runtime::rng::Probability;

use crate::deployment::{configure, load};
use crate::failure::{Outcome, environment_error, input_error, outcome_of_answer};
use crate::host::Local;
use crate::output::{Output, print};
use crate::terminal;
use program::Program;

/// The default number of random runs.
const RUNS: u64 = 100;

/// The default probability that a message is lost, and that it is duplicated.
const FAILURE_RATE: f64 = 0.1;

/// The default number of milliseconds that pass each time the program may take an action.
const TICK_MS: u64 = 50;

/// Where the steps of the program come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Schedule {
    /// Simulated runs with random choices
    Random,
    /// Each step that the node takes in a search of all states
    Search,
}

/// Test a program in the place of a node
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    file: String,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
    /// The node that the program replaces; with `--schedule search` also several, as in `a,b`
    #[arg(long, value_name = "NODE")]
    node: String,
    /// Where the steps of the program come from
    #[arg(long, value_enum, default_value_t = Schedule::Random)]
    schedule: Schedule,
    /// The seed of the first run [default: 0]
    #[arg(long)]
    seed: Option<u64>,
    /// Make N runs with consecutive seeds [default: 100]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    runs: Option<u64>,
    /// End each run after N steps [default: 200]
    #[arg(long, value_name = "N")]
    steps: Option<usize>,
    /// The probability that a message between nodes is lost, from 0 to 1 [default: 0.1]
    #[arg(long, value_name = "P")]
    drop_rate: Option<Probability>,
    /// The probability that a message arrives twice. With `links = "fifo"`, none does
    /// [default: 0.1]
    #[arg(long, value_name = "P")]
    dup_rate: Option<Probability>,
    /// Crashes after which a node restarts: a number, names as in `w1,w2`, or `3 of w1,w2`
    /// [default: those of `[environment]`]
    #[arg(long, value_name = "NODES")]
    crashes: Option<Selection>,
    /// The state with which these nodes restart: `fresh` or `kept` [default: fresh]
    #[arg(long, value_name = "STATE")]
    recovery: Option<Recoveries>,
    /// How many milliseconds pass for the program each time that it may take an action
    /// [default: 50]
    #[arg(long, value_name = "MS")]
    tick: Option<u64>,
    /// How many seconds the program may take for an answer
    #[arg(long, value_name = "SECONDS", default_value_t = 30)]
    timeout: u64,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    files: RunFiles,
    /// Start no program: print the questions, and read the answers from standard input. The report
    /// goes to standard error
    #[arg(long, conflicts_with = "command")]
    stdio: bool,
    /// The program with its arguments
    #[arg(value_name = "PROGRAM", last = true, required_unless_present = "stdio")]
    command: Vec<OsString>,
}

impl Arguments {
    /// Returns the crash and recovery options.
    fn failure_settings(&self) -> Failures {
        Failures {
            crashes: self.crashes.clone(),
            recovery: self.recovery.clone(),
            ..Failures::default()
        }
    }

    /// Returns the settings for `--schedule random`, with defaults for the missing options.
    fn random_run_settings(&self) -> Settings {
        let usual_rate = Probability::new(FAILURE_RATE).expect("the rate is between 0 and 1");
        Settings {
            node: self.node.clone(),
            seed: self.seed.unwrap_or(0),
            runs: self.runs.unwrap_or(RUNS),
            steps: self.steps.unwrap_or(drive::STEPS),
            drop_rate: self.drop_rate.unwrap_or(usual_rate),
            dup_rate: self.dup_rate.unwrap_or(usual_rate),
            failures: self.failure_settings(),
            tick_ms: self.tick.unwrap_or(TICK_MS),
            keeps_states: self.files.chart_shows_states(),
        }
    }

    /// Rejects the options that apply only to random runs, because a search would ignore them.
    fn reject_random_run_options(&self) -> Outcome {
        let options = [
            ("--seed", self.seed.is_some()),
            ("--runs", self.runs.is_some()),
            ("--steps", self.steps.is_some()),
            ("--drop-rate", self.drop_rate.is_some()),
            ("--dup-rate", self.dup_rate.is_some()),
            ("--tick", self.tick.is_some()),
        ];
        match options.into_iter().find(|(_, is_given)| *is_given) {
            Some((option, _)) => Err(input_error(format!(
                "`{option}` is for random runs, not for `--schedule search`"
            ))
            .help("remove it; the table `[verify]` sets the failures of a search")),
            None => Ok(()),
        }
    }

    /// Prints `report`. With `--stdio` it goes to standard error, because standard output carries
    /// the questions to the program.
    fn print_report(&self, report: &str) -> Outcome {
        if self.stdio {
            return std::io::stderr().write_all(report.as_bytes()).map_err(environment_error);
        }
        print(report)
    }
}

/// Tests the program against the specification, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    if arguments.schedule == Schedule::Search {
        arguments.reject_random_run_options()?;
    }
    let Pair { specification, configuration } =
        discovery::usual(&Disk, Path::new(&arguments.file), arguments.config.as_deref())?;
    let specification = load(&specification, output)?;
    let deployment = configure(specification, &configuration, &arguments.overrides, output)?;
    let host = &Local::new(output);
    arguments.files.check_paths(&deployment.analysis, [&configuration], host)?;
    let timeout = Duration::from_secs(arguments.timeout);
    let mut program = if arguments.stdio {
        Program::connect_to_parent(timeout)
    } else {
        Program::start(&arguments.command, timeout)?
    };
    let ask = |question: &str| program.send_question(question);
    let style = terminal::report_style();
    match arguments.schedule {
        Schedule::Random => {
            let tested = drive::drive(&deployment, &arguments.random_run_settings(), host, ask)?;
            if let Some(difference) = tested.difference() {
                arguments.files.write(&difference.run, host)?;
            }
            let report = if arguments.json { tested.json() } else { tested.text(&style) };
            arguments.print_report(&report)?;
            outcome_of_answer(tested.answer())
        }
        Schedule::Search => {
            let nodes: Vec<String> = arguments.node.split(',').map(|it| it.trim().into()).collect();
            let searched = drive::verify_and_test_program(
                &deployment,
                &nodes,
                &arguments.failure_settings(),
                host,
                ask,
            )?;
            if let Some(difference) = searched.difference() {
                arguments.files.write(&difference.run, host)?;
            }
            let report = if arguments.json { searched.json() } else { searched.text(&style) };
            arguments.print_report(&report)?;
            outcome_of_answer(searched.answer())
        }
    }
}
