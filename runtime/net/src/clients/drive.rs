//! Tests the code behind a client, such as a database, against its *stand-in*: the process that
//! takes its place in a specification.
//!
//! [`Drive`] starts `evc drive --schedule search --stdio`, and answers its questions with the code
//! under test, so the test does not have to compile the model checker. The manual's guide "A
//! database beside a node" has an example.

mod checker;
mod folder;
mod messages;

use std::error::Error;
use std::fmt;
use std::path::{Path, PathBuf};
use std::process::Command;

use evc_runtime::Schema;
use evc_runtime::json::{Json, write_str};

use checker::Checker;
use folder::TemporaryFolder;
use messages::Messages;

/// An error of the code under test, or of the translation of its messages.
type Cause = Box<dyn Error + Send + Sync>;

type Open<'a, T> = Box<dyn FnMut(&Path) -> Result<T, Cause> + 'a>;
type Show<'a, T> = Box<dyn FnMut(&T) -> Result<String, Cause> + 'a>;

/// A test that drives a resource of type `T` through every step that its stand-in takes in a
/// state-space search.
///
/// ```text
/// Drive::new("model.evml", |folder| Store::open(&folder.join("rows.sqlite")))
///     .nodes(["da", "db"])
///     .state("Database", Store::to_json)
///     .run(&Messages::new(), handle)?;
/// ```
///
/// A restart drops the resource between two messages, and opens it again. The test neither kills a
/// handler halfway, nor loses what the system has not written to the disk.
#[must_use = "nothing is tested before `run`"]
pub struct Drive<'a, T> {
    evc: PathBuf,
    specification: PathBuf,
    configuration: Option<PathBuf>,
    nodes: Vec<String>,
    open: Open<'a, T>,
    states: Vec<(String, Show<'a, T>)>,
}

/// The reason why a [`Drive`] test failed. `Debug` prints the same text as `Display`, so that a
/// test can end with `?`.
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum DriveError {
    /// evc found a difference or a violated claim, did not cover all steps, or rejected its input.
    #[error("evc has ended with {}:\n{report}", describe_status(*status))]
    Refused {
        /// The exit status of evc; `None` if a signal killed it.
        status: Option<i32>,
        /// The report that evc printed.
        report: String,
    },
    /// The code under test returned an error, or a question from evc does not match the program's
    /// message types.
    #[error("there is no answer to {question}: {cause}")]
    Unanswered {
        /// The question of evc, as JSON.
        question: String,
        /// The error.
        cause: Cause,
    },
    /// evc cannot be started.
    #[error("cannot start `{}`: {cause}; install evc, and put it on the PATH", program.display())]
    NotStarted {
        /// The path or the name of the program.
        program: PathBuf,
        /// The operating system's error.
        cause: std::io::Error,
    },
    /// An I/O error occurred in the temporary directory or in the communication with evc.
    #[error("the test cannot go on: {0}")]
    System(#[from] std::io::Error),
}

impl fmt::Debug for DriveError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

fn describe_status(status: Option<i32>) -> String {
    status.map_or_else(|| "a signal".to_owned(), |status| format!("the status {status}"))
}

impl<'a, T> Drive<'a, T> {
    /// Creates a test for `specification`, which contains the stand-in. `open` opens the resource
    /// in a directory, which is empty at the start of each history and unchanged after a restart.
    pub fn new<E: Into<Cause>>(
        specification: impl Into<PathBuf>,
        mut open: impl FnMut(&Path) -> Result<T, E> + 'a,
    ) -> Self {
        Self {
            evc: PathBuf::from("evc"),
            specification: specification.into(),
            configuration: None,
            nodes: Vec::new(),
            open: Box::new(move |folder| open(folder).map_err(Into::into)),
            states: Vec::new(),
        }
    }

    /// Adds nodes that run the stand-in. There has to be at least one.
    pub fn nodes(mut self, names: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.nodes.extend(names.into_iter().map(Into::into));
        self
    }

    /// Sets the configuration file of the search. The default is the file beside the specification.
    pub fn config(self, path: impl Into<PathBuf>) -> Self {
        Self { configuration: Some(path.into()), ..self }
    }

    /// Sets the path of the `evc` executable. By default, it is looked up on the PATH.
    pub fn evc(self, path: impl Into<PathBuf>) -> Self {
        Self { evc: path.into(), ..self }
    }

    /// Compares the resource with the state of the process `name` after each step. `show` returns
    /// that state as JSON, in the form that logs have for `evc conform`.
    pub fn state<E: Into<Cause>>(
        mut self,
        name: impl Into<String>,
        mut show: impl FnMut(&T) -> Result<String, E> + 'a,
    ) -> Self {
        let show = Box::new(move |resource: &T| show(resource).map_err(Into::into));
        self.states.push((name.into(), show));
        self
    }

    /// Runs the test: passes each message of each history to `handle`, whose replies go to the
    /// message's sender. Returns evc's report, which says what was covered and what was not
    /// compared.
    ///
    /// `schema` describes the messages of the deployed specification. An `Encoded<T>` in a message
    /// holds the JSON of the stand-in's value. For any other Rust type, the stand-in must use
    /// `Int`, `Bool` or `String`.
    ///
    /// # Errors
    /// Unless all claims are verified, and the resource has followed all steps. If `handle` takes
    /// more than 30 s, evc gives up and prints the question, but this thread cannot be ended.
    pub fn run<S, Replies, E>(
        mut self,
        schema: &S,
        mut handle: impl FnMut(&mut T, S::Msg) -> Result<Replies, E>,
    ) -> Result<String, DriveError>
    where
        S: Schema,
        Replies: IntoIterator<Item = S::Msg>,
        E: Into<Cause>,
    {
        let messages = Messages::new(schema);
        let folder = TemporaryFolder::create()?;
        let not_started = |cause| DriveError::NotStarted { program: self.evc.clone(), cause };
        let mut checker = Checker::start(self.drive_command()).map_err(not_started)?;
        let mut resource = None;
        while let Some(question) = checker.next_question()? {
            let mut answer = || -> Result<String, Cause> {
                let question = Json::parse(&question)?;
                let mut sends = Vec::new();
                if question.get("receives").is_some() {
                    let resource = resource.as_mut().expect("each history begins with a start");
                    let replies = handle(resource, messages.parse_received(&question)?);
                    for reply in replies.map_err(Into::into)? {
                        sends.push(messages.format_reply(&question, &reply)?);
                    }
                } else {
                    // The old resource may hold a lock on its files.
                    resource = None;
                    if question.get("start").is_some() {
                        folder.clear()?;
                    }
                    resource = Some((self.open)(folder.path())?);
                }
                let states = self.state_field_json(resource.as_ref().expect("it is open"))?;
                Ok(format!(r#"{{"sends":[{}]{states}}}"#, sends.join(",")))
            };
            match answer() {
                Ok(answer) => checker.send_answer(&answer)?,
                Err(cause) => return Err(DriveError::Unanswered { question, cause }),
            }
        }
        let (status, report) = checker.finish()?;
        if status.success() {
            Ok(report)
        } else {
            Err(DriveError::Refused { status: status.code(), report })
        }
    }

    /// Builds the `evc drive` command line for this test.
    fn drive_command(&self) -> Command {
        let mut command = Command::new(&self.evc);
        command.arg("drive").arg(&self.specification);
        if let Some(path) = &self.configuration {
            command.arg("--config").arg(path);
        }
        command.args(["--node", &self.nodes.join(","), "--schedule", "search", "--stdio"]);
        command
    }

    /// Returns the `state` field of an answer, such as `,"state":{"Database":[1]}`, or an empty
    /// string if no state is compared.
    fn state_field_json(&mut self, resource: &T) -> Result<String, Cause> {
        let mut members = Vec::new();
        for (name, show) in &mut self.states {
            let mut member = String::new();
            write_str(name, &mut member);
            // An answer is one line, and a line break inside JSON is only white space.
            members.push(format!("{member}:{}", show(resource)?.replace(['\n', '\r'], " ")));
        }
        if members.is_empty() {
            return Ok(String::new());
        }
        Ok(format!(r#","state":{{{}}}"#, members.join(",")))
    }
}
