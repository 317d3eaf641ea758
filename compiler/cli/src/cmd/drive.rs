//! `evc drive`: puts a program in the place of a node in simulated runs.

mod program;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use evc_api::conform::drive::{self, Report, Settings};
use evc_api::discovery::{self, Pair};
use evc_api::{Disk, Failures};
use evc_config::{Recoveries, Selection};
use evc_options::{Overrides, RunFiles};
use evc_runtime::rng::Probability;

use crate::deployment::{configure, load};
use crate::failure::{Outcome, answered};
use crate::host::Local;
use crate::output::{Output, print};
use crate::terminal;
use program::Program;

/// Test a program in the place of one node, in simulated runs
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    file: String,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
    /// The node that the program replaces
    #[arg(long, value_name = "NODE")]
    node: String,
    /// The seed of the first run
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Make N runs with consecutive seeds
    #[arg(long, value_name = "N", default_value_t = 100,
        value_parser = clap::value_parser!(u64).range(1..))]
    runs: u64,
    /// End each run after N steps
    #[arg(long, value_name = "N", default_value_t = drive::STEPS)]
    steps: usize,
    /// The probability that a message between nodes is lost, from 0 to 1
    #[arg(long, value_name = "P", default_value = "0.1")]
    drop_rate: Probability,
    /// The probability that a message arrives twice. With `links = "fifo"`, none does
    #[arg(long, value_name = "P", default_value = "0.1")]
    dup_rate: Probability,
    /// Crashes after which a node restarts: a number, names as in `w1,w2`, or `3 of w1,w2`
    /// [default: those of `[environment]`]
    #[arg(long, value_name = "NODES")]
    crashes: Option<Selection>,
    /// The state with which these nodes restart: `fresh` or `kept` [default: fresh]
    #[arg(long, value_name = "STATE")]
    recovery: Option<Recoveries>,
    /// How many milliseconds pass for the program each time that it may take an action
    #[arg(long, value_name = "MS", default_value_t = 50)]
    tick: u64,
    /// How many seconds the program may take for an answer
    #[arg(long, value_name = "SECONDS", default_value_t = 30)]
    timeout: u64,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    files: RunFiles,
    /// The program with its arguments
    #[arg(value_name = "PROGRAM", last = true, required = true)]
    command: Vec<OsString>,
}

impl Arguments {
    fn settings(&self) -> Settings {
        let crashes = self.crashes.clone();
        Settings {
            node: self.node.clone(),
            seed: self.seed,
            runs: self.runs,
            steps: self.steps,
            drop_rate: self.drop_rate,
            dup_rate: self.dup_rate,
            failures: Failures { crashes, recovery: self.recovery.clone(), ..Failures::default() },
            tick_ms: self.tick,
            keeps_states: self.files.show_states(),
        }
    }
}

/// Makes the runs, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification, configuration } =
        discovery::usual(&Disk, Path::new(&arguments.file), arguments.config.as_deref())?;
    let specification = load(&specification, output)?;
    let deployment = configure(specification, &configuration, &arguments.overrides, output)?;
    let host = &Local::new(output);
    arguments.files.check(&deployment.analysis, [&configuration], host)?;
    let mut program = Program::start(&arguments.command, Duration::from_secs(arguments.timeout))?;
    let ask = |question: &str| program.ask(question);
    let tested = drive::test_program(&deployment, &arguments.settings(), host, ask)?;
    if let Report::Differed(difference) = &tested.report {
        arguments.files.write(&difference.run, host)?;
    }
    print(&if arguments.json { tested.json() } else { tested.text(&terminal::style()) })?;
    answered(tested.answer())
}
