//! Runs the processes of a node program from this one.
//!
//! The node program stores the processes, and steps them on request. So they can be used like
//! interpreted ones.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use evc_runtime::remote::Remote;

use crate::failure::{Failure, Outcome, environment};

/// A node program that waits for requests.
pub struct Stepped {
    program: PathBuf,
    child: Child,
}

impl Stepped {
    /// Starts a program with a configuration that it can read.
    pub fn start(program: &Path, config: &Path) -> io::Result<Self> {
        let mut command = Command::new(program);
        command.arg("--stepped").arg("--config").arg(config);
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        Ok(Self { program: program.to_owned(), child })
    }

    /// Lets a function use the processes, and stops the program afterwards.
    pub fn with<T>(mut self, use_it: impl FnOnce(&Remote) -> Outcome<T>) -> Outcome<T> {
        let answers = self.child.stdout.take();
        let questions = self.child.stdin.take();
        let (answers, questions) = answers.zip(questions).expect("both are pipes");
        let remote = Remote::new(answers, questions);
        let outcome = use_it(&remote);
        let failure = remote.failure();
        // The program ends when its input is closed.
        drop(remote);
        self.child.wait().map_err(|error| cannot_run(&self.program, error))?;
        match failure {
            Some(failure) => Err(cannot_run(&self.program, failure)),
            None => outcome,
        }
    }
}

/// The failure for a program that does not start, or does not answer.
pub fn cannot_run(program: &Path, why: impl Display) -> Failure {
    environment(format!("cannot run `{}`: {why}", program.display()))
}
