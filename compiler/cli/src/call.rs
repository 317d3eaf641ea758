//! The call of the library for which a command line stands.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::Parser;
use evc_api::{Host, conform, prove, sim, verify};

use crate::host::Local;
use crate::line::{Command, Line};
use crate::output::Output;

/// A command line that asks the library one question, and prints the text of its report. Tests use
/// it to ask the same question without a process.
pub struct Call {
    /// The specification, or the folder that contains it.
    pub path: PathBuf,
    /// The configuration, if the command line names one.
    pub configuration: Option<PathBuf>,
    /// The function with its settings.
    pub function: Function,
    /// The host that the command would use, except that it never ends the program.
    pub host: Box<dyn Host>,
}

/// A function of the library with its settings.
pub enum Function {
    /// [`evc_api::simulate`]
    Simulate(sim::Settings),
    /// [`evc_api::verify()`]
    Verify(verify::Settings),
    /// [`evc_api::prove()`]
    Prove(prove::Settings),
    /// [`evc_api::conform()`]
    Conform(conform::Settings),
}

impl Call {
    /// The call for the words after `evc`. There is none for another command, or if the command
    /// writes files, prints JSON, or does more than one call.
    ///
    /// # Errors
    /// If the words are not a command line.
    pub fn parse(
        words: impl IntoIterator<Item: Into<OsString>>,
    ) -> Result<Option<Self>, clap::Error> {
        let words = [OsString::from("evc")].into_iter().chain(words.into_iter().map(Into::into));
        let line = Line::try_parse_from(words)?;
        let mut host = Local::new(&Output::new(&line.output));
        let (path, configuration, function) = match line.command {
            Command::Sim(it) if it.is_one_call() => {
                (PathBuf::from(&it.file), it.config.clone(), Function::Simulate(it.settings()))
            }
            Command::Verify(it) if it.is_one_call() => {
                host.threads = it.threads;
                (it.path.clone(), it.config.clone(), Function::Verify(it.settings()))
            }
            Command::Prove(it) if it.is_one_call() => {
                (PathBuf::from(&it.file), it.config.clone(), Function::Prove(it.settings()))
            }
            Command::Conform(it) if it.is_one_call() => {
                (PathBuf::from(&it.file), it.config.clone(), Function::Conform(it.settings()))
            }
            _ => return Ok(None),
        };
        Ok(Some(Self { path, configuration, function, host: Box::new(host) }))
    }
}
