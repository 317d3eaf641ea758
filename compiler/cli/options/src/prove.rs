//! `evc prove`: proves properties for any number of processes.

use std::path::{Path, PathBuf};

use evc_api::prove::{self, Report, Section, Settings};
use evc_api::{Answer, Result, discovery};

use crate::frontend::{Frontend, TimeLimit, reject_unless_installed};
use crate::loading::load;
use crate::overrides::{Overrides, requiring_config};

/// Prove the properties of a specification for any number of processes, with an SMT solver
#[derive(Debug, clap::Args)]
#[command(mut_arg("with", requiring_config))]
pub struct Arguments {
    /// The specification, or a folder with one. Its lemmas are in the file beside it that ends in
    /// `.proof`, which evc writes if it finds them itself
    file: String,
    /// Prove only this property or guarantee, or this lemma; repeatable
    #[arg(long, visible_alias = "only", value_name = "NAME")]
    check: Vec<String>,
    /// Try only what `--check` names, and take the other lemmas for granted. This proves nothing
    #[arg(long, requires = "check")]
    alone: bool,
    /// End at the first lemma or claim that fails, and search for no violation
    #[arg(long, conflicts_with = "same")]
    first: bool,
    /// Check the lemmas on this many simulated runs before the solver starts
    #[arg(long, value_name = "N", default_value_t = Settings::default().runs)]
    runs: u64,
    /// Only check that the compiled automata, also of each variant, do what the classes define
    #[arg(long, conflicts_with_all = ["check", "config"])]
    same: bool,
    /// The configuration in which to look for a run that violates a lemma or a claim [default:
    /// the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
    /// Give up after this many seconds [default: when the solver takes far too long for one
    /// query]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    time: Option<u64>,
    /// Write the first query that the solver does not refute to this file, in SMT-LIB
    #[arg(long, value_name = "FILE", conflicts_with = "same")]
    query: Option<PathBuf>,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
    /// Print each result as it comes, even if standard error is not a terminal
    #[arg(long)]
    progress: bool,
}

impl Arguments {
    /// Converts the options to the settings of `evc_api`.
    fn to_settings(&self) -> Settings<'static> {
        let mut settings = Settings::default();
        settings.check.clone_from(&self.check);
        settings.only_same = self.same;
        settings.configuration.clone_from(&self.config);
        settings.runs = self.runs;
        settings.is_alone = self.alone;
        settings.stops_at_failure = self.first;
        settings
    }
}

/// Tries to prove the claims, and prints the results as they come.
///
/// # Errors
/// If an option or a file is wrong, there is no solver, or a result cannot be written.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    let options = [("--json", arguments.json), ("--time", arguments.time.is_some())];
    reject_unless_installed(frontend, &options)?;
    let named = evc_driver::specification_of_proof(&frontend.files(), &arguments.file);
    let named = Path::new(named.as_ref().unwrap_or(&arguments.file));
    let file = discovery::specification(&frontend.files(), named)?;
    let file = &file.display().to_string();
    let limit = arguments.time.map(|seconds| {
        let report = Report::abandoned(file, seconds);
        let last_words = if arguments.json {
            report.json()
        } else {
            report.section(Section::Conclusion, &frontend.style())
        };
        TimeLimit { seconds, last_words }
    });
    let limited =
        frontend.installed_program().map(|program| program.proof_host(limit, arguments.progress));
    let limited = limited.transpose()?;
    let specification = arguments.overrides.apply(load(file, frontend)?)?;
    let host = limited.as_deref().unwrap_or(frontend);
    let show = |report: &Report, section| show_section(report, section, arguments, frontend);
    let mut settings = arguments.to_settings();
    settings.on_section = Some(&show);
    let report = prove::prove(&specification, &settings, host)?;
    // Cancel the time limit, because it could otherwise print a second conclusion.
    drop(limited);
    if let Some(path) = &arguments.query {
        // Always write the file, so that the query of an earlier command is not mistaken for the
        // current query.
        let query = report.failed_query().map(|query| format!("{query}(check-sat)\n"));
        frontend.write(path, query.as_deref().unwrap_or("; No query has failed.\n"))?;
    }
    frontend.print_report(
        arguments.json,
        |style| report.section(Section::Conclusion, style),
        |out| out.write_all(report.json().as_bytes()),
    )?;
    Ok(report.answer())
}

/// Prints one `section` of the report, unless the output is JSON. For learned lemmas, also writes
/// them to their file.
fn show_section(
    report: &Report,
    section: Section,
    arguments: &Arguments,
    frontend: &impl Frontend,
) -> Result {
    if let (Section::Learned, Some(learned)) = (section, &report.learned) {
        frontend.write(Path::new(&learned.path), &learned.text)?;
    }
    if arguments.json {
        Ok(())
    } else {
        frontend.print(&report.section(section, &frontend.style()))
    }
}
