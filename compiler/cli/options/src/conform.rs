//! `evc conform`: looks for a run that explains the log of a program.

use std::path::{Path, PathBuf};

use evc_api::conform::{self, Settings};
use evc_api::discovery::{self, Pair};
use evc_api::{Answer, Result};
use evc_conform::Options;

use crate::frontend::{Frontend, reject_unless_installed};
use crate::loading::{configure, load};
use crate::overrides::Overrides;
use crate::run_files::RunFiles;

/// Check that the log of a program follows a specification
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    file: String,
    /// The files of the log: JSON, logfmt or text, also compressed with gzip; `-` for standard
    /// input
    #[arg(value_name = "LOG", required = true)]
    logs: Vec<PathBuf>,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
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
    /// Converts the options to the settings of `evc_api`.
    pub fn to_settings(&self) -> Settings {
        Settings {
            logs: self.logs.clone(),
            mapping: self.map.clone(),
            omits: self.omits.clone(),
            has_duplicates: self.dup,
            steps: Some(self.steps),
            check: self.check.clone(),
            no_claims: self.no_claims,
            lists_inferred: self.inferred,
            keeps_states: self.files.chart_shows_states(),
            is_unreplayed: !self.files.has_trace(),
        }
    }
}

/// Looks for a run of the specification that explains the log, and prints the result.
///
/// # Errors
/// If an option or a file is wrong, or a result cannot be written.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    let options = [("--follow", arguments.follow), ("--json", arguments.json)];
    reject_unless_installed(frontend, &options)?;
    let file = Path::new(&arguments.file);
    let Pair { specification, configuration } =
        discovery::usual(&frontend.files(), file, arguments.config.as_deref())?;
    let specification = arguments.overrides.apply(load(&specification, frontend)?)?;
    let deployment = &configure(&specification, &configuration, frontend)?;
    let inputs = [&configuration].into_iter().chain(&arguments.logs).chain(&arguments.map);
    arguments.files.check_paths(&deployment.analysis, inputs, frontend)?;
    let settings = &arguments.to_settings();
    if arguments.propose {
        frontend.print(&conform::propose(deployment, settings, frontend)?)?;
        return Ok(Answer::Yes);
    }
    let report = match frontend.installed_program() {
        Some(program) if arguments.follow => {
            program.follow_log(deployment, settings, arguments.patience)?
        }
        _ => evc_api::conform(deployment, settings, frontend)?,
    };
    report.run.iter().try_for_each(|run| arguments.files.write(run, frontend))?;
    frontend.print_report(
        arguments.json,
        |style| report.text(style),
        |out| out.write_all(report.json().as_bytes()),
    )?;
    Ok(report.answer())
}
