//! Drives the processes of a compiled node program from within evc.
//!
//! The node program stores the processes, and steps them on request. So they can be used like
//! interpreted processes.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use evc_runtime::remote::Remote;

use crate::failure::{Failure, Outcome, environment_error};

/// A node program that waits for requests.
pub struct Stepped {
    program: PathBuf,
    child: Child,
}

impl Stepped {
    /// Starts `program` in stepped mode, with the configuration file `config`.
    pub fn start(program: &Path, config: &Path) -> io::Result<Self> {
        let mut command = Command::new(program);
        command.arg("--stepped").arg("--config").arg(config);
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        Ok(Self { program: program.to_owned(), child })
    }

    /// Calls `use_it` with a connection to the program's processes, and stops the program
    /// afterwards.
    pub fn with_remote<T>(mut self, use_it: impl FnOnce(&Remote) -> Outcome<T>) -> Outcome<T> {
        let answers = self.child.stdout.take();
        let questions = self.child.stdin.take();
        let (answers, questions) = answers.zip(questions).expect("both are pipes");
        let remote = Remote::new(answers, questions);
        let outcome = use_it(&remote);
        let failure = remote.failure();
        // The program ends when its input is closed.
        drop(remote);
        self.child.wait().map_err(|error| cannot_run_error(&self.program, error))?;
        match failure {
            Some(failure) => Err(cannot_run_error(&self.program, failure)),
            None => outcome,
        }
    }
}

/// Returns the failure for a `program` that does not start or does not answer.
pub fn cannot_run_error(program: &Path, why: impl Display) -> Failure {
    environment_error(format!("cannot run `{}`: {why}", program.display()))
}
