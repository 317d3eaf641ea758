//! `evc conform`: looks for a run that explains the log of a program.

mod follow;

use std::path::{Path, PathBuf};

use evc_api::Disk;
use evc_api::conform::{self, Settings};
use evc_api::discovery::{self, Pair};
use evc_conform::Options;

use crate::deployment::{configure, load};
use crate::failure::{Outcome, answered};
use crate::host::Local;
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::run_files::RunFiles;
use crate::terminal;

/// Check that the log of a program follows a specification
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    pub file: String,
    /// The files of the log: JSON, logfmt or text, also compressed with gzip; `-` for standard
    /// input
    #[arg(value_name = "LOG", required = true)]
    logs: Vec<PathBuf>,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    pub config: Option<PathBuf>,
    /// A TOML file that says what the lines mean, unless they have evc's own form
    #[arg(long, value_name = "MAPPING")]
    map: Option<PathBuf>,
    /// Print a first mapping for the log, instead of checking it
    #[arg(long, conflicts_with_all = ["trace", "chart", "check", "follow", "json"])]
    propose: bool,
    /// Messages and actions whose events may be missing from the log, as in `tick,vote`; `*` for
    /// all
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    omits: Vec<String>,
    /// List all inferred events
    #[arg(long)]
    inferred: bool,
    /// Allow a message to be received several times [default: if `[environment]` has duplicates]
    #[arg(long)]
    dup: bool,
    /// Give up after N steps without progress in the log
    #[arg(long, value_name = "N", default_value_t = Options::default().steps_max)]
    steps: u64,
    /// Read the files as they grow, until a line does not fit or Ctrl-C. Properties are not checked
    #[arg(long, conflicts_with_all = ["trace", "chart", "check", "inferred"])]
    follow: bool,
    /// With `--follow`, how many milliseconds a line may wait for the lines of other nodes
    #[arg(long, value_name = "MS", default_value_t = 5_000, requires = "follow")]
    patience: u64,
    /// Also check this proposition of the specification on the run; repeatable
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Do not check properties and guarantees, which can take long for long runs
    #[arg(long)]
    no_claims: bool,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    files: RunFiles,
}

impl Arguments {
    /// The settings that the options make.
    pub fn settings(&self) -> Settings {
        Settings {
            logs: self.logs.clone(),
            mapping: self.map.clone(),
            omits: self.omits.clone(),
            has_duplicates: self.dup,
            steps: Some(self.steps),
            check: self.check.clone(),
            no_claims: self.no_claims,
            lists_inferred: self.inferred,
            keeps_states: self.files.show_states(),
            is_unreplayed: !self.files.has_trace(),
        }
    }

    /// Whether the command only prints the text of the report on a complete log.
    pub fn is_one_call(&self) -> bool {
        !(self.follow || self.propose || self.json || self.files.are_wanted())
    }
}

/// Explains a log, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification, configuration } =
        discovery::usual(&Disk, Path::new(&arguments.file), arguments.config.as_deref())?;
    let deployment = &configure(&load(&specification, output)?, &configuration, output)?;
    let inputs = Inputs::of(&deployment.analysis).and([&configuration]);
    arguments.files.check(&inputs.and(&arguments.logs).and(&arguments.map))?;
    let settings = &arguments.settings();
    let host = &Local::new(output);
    if arguments.propose {
        return print(&conform::propose(deployment, settings, host)?);
    }
    let report = match arguments.follow {
        true => conform::follow(deployment, settings, host, |log, search| {
            follow::follow(log, search, arguments.patience)
        })?,
        false => evc_api::conform(deployment, settings, host)?,
    };
    report.run.iter().try_for_each(|run| arguments.files.write(run))?;
    print(&if arguments.json { report.json() } else { report.text(&terminal::style()) })?;
    answered(report.answer())
}
