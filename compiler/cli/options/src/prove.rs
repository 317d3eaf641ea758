//! `evc prove`: proves properties for any number of processes.

use std::path::{Path, PathBuf};

use evc_api::prove::{self, Report, Section, Settings};
use evc_api::{Answer, Result, discovery};

use crate::frontend::{Frontend, refuse_without_program};
use crate::loading::load;

/// Prove the properties of a specification for any number of processes, with an SMT solver
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or a folder with one. Its lemmas are in the file beside it that ends in
    /// `.proof`, which evc writes if it finds them itself
    file: String,
    /// Prove only this property or guarantee; repeatable. In a proof with ghost state or contracts,
    /// a lemma is tried alone
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Only check that the compiled automaton does what the classes define
    #[arg(long, conflicts_with_all = ["check", "config"])]
    same: bool,
    /// The configuration in which to look for a run that violates a claim, proved or not [default:
    /// the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    /// Give up after this many seconds [default: when the solver takes far too long for one
    /// query]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    time: Option<u64>,
    /// In a proof with ghost state or contracts, write the query on which the solver gives up to
    /// this file
    #[arg(long, value_name = "FILE", conflicts_with = "same")]
    query: Option<PathBuf>,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
}

impl Arguments {
    /// The settings that the options make.
    fn settings(&self) -> Settings {
        Settings {
            check: self.check.clone(),
            only_same: self.same,
            configuration: self.config.clone(),
        }
    }
}

/// Tries to prove the claims, and prints the results as they come.
///
/// # Errors
/// If an option or a file is wrong, there is no solver, or a result cannot be written.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    let options = [("--json", arguments.json), ("--time", arguments.time.is_some())];
    refuse_without_program(frontend, &options)?;
    let named = arguments.file.strip_suffix(".proof").map(|stem| format!("{stem}.evml"));
    let named = Path::new(named.as_ref().unwrap_or(&arguments.file));
    let file = discovery::specification(&frontend.files(), named)?;
    let file = &file.display().to_string();
    let limited = match (arguments.time, frontend.program()) {
        (Some(seconds), Some(program)) => {
            let report = Report::abandoned(file, seconds);
            let last_words = if arguments.json {
                report.json()
            } else {
                report.section(Section::Conclusion, &frontend.style())
            };
            Some(program.proof_host(seconds, last_words)?)
        }
        _ => None,
    };
    let specification = load(file, frontend)?;
    let host = limited.as_deref().unwrap_or(frontend);
    let show = |report: &Report, section| show(report, section, arguments, frontend);
    let report = prove::prove_each(&specification, &arguments.settings(), host, show)?;
    // Otherwise the time limit could add a second conclusion.
    drop(limited);
    if let (Some(path), Some(query)) = (&arguments.query, report.failed_query()) {
        frontend.write(path, &format!("{query}(check-sat)\n"))?;
    }
    frontend.print_report(
        arguments.json,
        |style| report.section(Section::Conclusion, style),
        |out| out.write_all(report.json().as_bytes()),
    )?;
    Ok(report.answer())
}

fn show(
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
