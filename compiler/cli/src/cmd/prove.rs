//! `evc prove`: proves properties for any number of processes.

use std::path::{Path, PathBuf};

use evc_api::prove::{self, Report, Section, Settings};
use evc_api::{Disk, discovery};

use crate::deployment::load;
use crate::failure::{Failure, Outcome, answered, write};
use crate::host::{Deadline, Local};
use crate::output::{Output, print};
use crate::terminal;

/// Prove the properties of a specification for any number of processes, with an SMT solver
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or a folder with one. Its lemmas are in the file beside it that ends in
    /// `.proof`, which evc writes if it finds them itself
    pub file: String,
    /// Prove only this property or guarantee; repeatable
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Only check that the compiled automaton does what the classes define
    #[arg(long, conflicts_with_all = ["check", "config"])]
    same: bool,
    /// The configuration in which to look for a run that violates a claim, proved or not [default:
    /// the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    pub config: Option<PathBuf>,
    /// Give up after this many seconds [default: when the solver takes far too long for one
    /// query]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    time: Option<u64>,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
}

impl Arguments {
    /// The settings that the options make.
    pub fn settings(&self) -> Settings {
        Settings {
            check: self.check.clone(),
            only_same: self.same,
            configuration: self.config.clone(),
        }
    }

    /// Whether the command only prints the text of one proof, without a time limit.
    pub fn is_one_call(&self) -> bool {
        !self.json && self.time.is_none()
    }

    /// The text with which the command ends.
    fn last_words(&self, report: &Report) -> String {
        if self.json {
            report.json()
        } else {
            report.section(Section::Conclusion, &terminal::style())
        }
    }
}

/// Tries to prove the claims, and prints the results as they come.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let file = &discovery::specification(&Disk, Path::new(&arguments.file))?.display().to_string();
    let deadline =
        |seconds| Deadline::after(seconds, arguments.last_words(&Report::abandoned(file, seconds)));
    let host = Local { deadline: arguments.time.map(deadline).transpose()?, ..Local::new(output) };
    let specification = load(file, output)?;
    let show =
        |report: &Report, section| show(report, section, arguments).map_err(Failure::into_error);
    let report = prove::prove_each(&specification, &arguments.settings(), &host, show)?;
    drop(host);
    print(&arguments.last_words(&report))?;
    answered(report.answer())
}

fn show(report: &Report, section: Section, arguments: &Arguments) -> Outcome {
    if let (Section::Learned, Some(learned)) = (section, &report.learned) {
        write(Path::new(&learned.path), &learned.text)?;
    }
    if arguments.json { Ok(()) } else { print(&report.section(section, &terminal::style())) }
}
