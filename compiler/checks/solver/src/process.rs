//! An SMT solver as a child process. This is the only module of the crate with I/O.

use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::panic::RefUnwindSafe;
use std::path::PathBuf;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use crate::reply::Reply;

/// The line that the solver prints after its answers.
const END: &str = "end of answers";

/// The base timeout for a reply, if there is no deadline. The work limit is not enough: a solver
/// does not count all its work, so it may run forever.
const REPLY_TIMEOUT: Duration = Duration::from_secs(30);

/// The extra timeout for each unit of work that a query allows. z3 needs about a thirtieth of this
/// time.
const TIMEOUT_PER_WORK: Duration = Duration::from_micros(10);

/// The supported SMT solvers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    /// `z3`.
    Z3,
    /// `cvc5`.
    Cvc5,
}

impl Program {
    /// All programs, the preferred one first.
    pub const ALL: [Self; 2] = [Self::Z3, Self::Cvc5];

    /// Returns the name of the solver's executable on the PATH.
    pub fn name(self) -> &'static str {
        match self {
            Self::Z3 => "z3",
            Self::Cvc5 => "cvc5",
        }
    }

    /// Returns the path of the solver next to the running program, where pip installs it, or else
    /// the solver's bare name.
    fn executable_path(self) -> PathBuf {
        let file = format!("{}{}", self.name(), std::env::consts::EXE_SUFFIX);
        let beside = std::env::current_exe().ok().map(|own| own.with_file_name(file));
        beside.filter(|path| path.is_file()).unwrap_or_else(|| self.name().into())
    }

    /// Returns a string that identifies the installed build of the solver: the path, size and
    /// modification time of its executable. Returns `None` if the file cannot be found.
    fn build_fingerprint(self) -> Option<String> {
        let own = self.executable_path().with_extension(std::env::consts::EXE_EXTENSION);
        let folders = std::env::var_os("PATH").unwrap_or_default();
        // If `own` is absolute, `join` ignores the directory.
        let mut paths = std::env::split_paths(&folders).map(|folder| folder.join(&own));
        let path = paths.find(|path| path.is_file())?;
        let file = path.metadata().ok()?;
        Some(format!("{} {} {:?}\n", path.display(), file.len(), file.modified().ok()?))
    }

    /// Returns the command-line options that make the solver read SMT-LIB commands from its
    /// standard input.
    fn command_line_options(self) -> &'static [&'static str] {
        match self {
            Self::Z3 => &["-in"],
            Self::Cvc5 => &["--lang=smt2", "--incremental"],
        }
    }
}

/// A cache of solver answers, possibly from an earlier run of the program. The key is a query's
/// whole script, so changing any premise gives a different key.
pub trait Cache: Send + Sync + RefUnwindSafe {
    /// Returns the answer that is stored for the concatenation of the strings in `query`.
    fn get(&self, query: &[&str]) -> Option<String>;

    /// Stores `answer`, a single line, for the concatenation of the strings in `query`.
    fn put(&self, query: &[&str], answer: &str);
}

/// A running solver process. An error of the kind [`ErrorKind::TimedOut`] means that the process
/// was killed because it did not reply in time.
pub struct Solver {
    program: Program,
    child: Child,
    commands: Sender<String>,
    replies: Receiver<io::Result<Reply>>,
    deadline: Option<Instant>,
    /// The seed for the solver's random choices. A proof should not depend on it.
    pub seed: u32,
    /// The work limit for all queries, which applies in addition to each query's own limit.
    pub work_max: u64,
    /// The cache of earlier answers, with the string that identifies the build of the solver.
    cache: Option<(Arc<dyn Cache>, String)>,
}

impl Solver {
    /// Starts the solver `program`, which must be next to the running executable or on the PATH.
    ///
    /// # Errors
    /// If it is not there, or does not answer.
    pub fn start(program: Program) -> io::Result<Self> {
        Self::start_until(program, None)
    }

    /// Starts `program` like [`Self::start`]. If there is a `deadline`, a reply may take any time
    /// until then.
    ///
    /// # Errors
    /// As [`Self::start`].
    pub fn start_until(program: Program, deadline: Option<Instant>) -> io::Result<Self> {
        let mut command = Command::new(program.executable_path());
        command.args(program.command_line_options()).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn()?;
        let input = child.stdin.take().expect("standard input is a pipe");
        let output = child.stdout.take().expect("standard output is a pipe");
        let (commands, to_write) = mpsc::channel();
        let (read, replies) = mpsc::channel();
        let mut solver = Self {
            program,
            child,
            commands,
            replies,
            deadline,
            seed: 0,
            work_max: u64::MAX,
            cache: None,
        };
        // Each pipe has its own thread, because the solver may print while it reads, or stop doing
        // either.
        thread::Builder::new().spawn(move || write_commands(&to_write, input))?;
        thread::Builder::new().spawn(move || read_replies(output, &read))?;
        solver.exchange("")?.nothing()?;
        Ok(solver)
    }

    /// Limits the work for each verification condition, in the units of z3's `rlimit`. With a low
    /// limit, a prover gives up sooner on false claims, and on some true ones.
    pub fn limit_work(&mut self, work: u64) {
        self.work_max = work.max(1);
    }

    /// Starts the first of the [programs](Program::ALL) that is on the PATH, with a deadline as in
    /// [`Self::start_until`].
    ///
    /// # Errors
    /// If there is none, or it does not answer.
    pub fn on_path(deadline: Option<Instant>) -> io::Result<Self> {
        for program in Program::ALL {
            match Self::start_until(program, deadline) {
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                Err(error) if error.kind() != ErrorKind::TimedOut => {
                    let reason = format!("cannot run `{}`: {error}", program.name());
                    return Err(io::Error::new(error.kind(), reason));
                }
                started => return started,
            }
        }
        let reason = "no SMT solver is on the PATH: expected `z3` or `cvc5`";
        Err(io::Error::new(ErrorKind::NotFound, reason))
    }

    /// Replaces a solver process that has ended with a new one that has the same settings.
    ///
    /// # Errors
    /// If the program does not start.
    pub fn restart(&mut self) -> io::Result<()> {
        let mut new = Self::start_until(self.program, self.deadline)?;
        new.seed = self.seed;
        new.work_max = self.work_max;
        new.cache = self.cache.take();
        *self = new;
        Ok(())
    }

    /// Makes the solver answer queries from `cache` where possible, and add its other answers to
    /// it. Answers from another build of the solver are ignored, because that build may give up on
    /// different queries.
    pub fn remember(&mut self, cache: Arc<dyn Cache>) {
        self.cache = self.program.build_fingerprint().map(|build| (cache, build));
    }

    /// Returns the cached answer to the query that consists of `context` followed by `commands`, if
    /// there is one.
    pub fn recall(&self, [context, commands]: [&str; 2]) -> Option<String> {
        let (cache, build) = self.cache.as_ref()?;
        cache.get(&[build, context, commands])
    }

    /// Stores `answer` for the query that consists of `context` followed by `commands`, if there is
    /// a cache.
    pub fn keep(&self, [context, commands]: [&str; 2], answer: &str) {
        if let Some((cache, build)) = &self.cache {
            cache.put(&[build, context, commands], answer);
        }
    }

    /// Returns which solver is running.
    pub fn program(&self) -> Program {
        self.program
    }

    /// Sends `commands`, which must take little work, and returns everything that the solver prints
    /// for them.
    ///
    /// # Errors
    /// If the solver has ended, or does not answer in time.
    pub fn exchange(&mut self, commands: &str) -> io::Result<Reply> {
        self.solve(commands, 0)
    }

    /// Sends `commands` like [`Self::exchange`], but allows the time for `work` units of work.
    ///
    /// # Errors
    /// If the solver has ended, or does not answer in time.
    #[expect(clippy::disallowed_methods, reason = "a deadline is a time of the clock")]
    pub fn solve(&mut self, commands: &str, work: u64) -> io::Result<Reply> {
        let timeout = match self.deadline {
            Some(deadline) => deadline.saturating_duration_since(Instant::now()),
            None => REPLY_TIMEOUT + TIMEOUT_PER_WORK * u32::try_from(work).unwrap_or(u32::MAX),
        };
        let reply = if timeout.is_zero() {
            Err(RecvTimeoutError::Timeout)
        } else {
            // If the solver has ended, the reader thread reports that.
            let _ = self.commands.send(format!("{commands}(echo \"{END}\")\n"));
            self.replies.recv_timeout(timeout)
        };
        match reply {
            Ok(reply) => reply,
            Err(RecvTimeoutError::Disconnected) => Err(solver_ended_error("")),
            Err(RecvTimeoutError::Timeout) => {
                self.kill_process();
                let reason = format!("the solver has not answered in {} s", timeout.as_secs());
                Err(io::Error::new(ErrorKind::TimedOut, reason))
            }
        }
    }

    fn kill_process(&mut self) {
        // If it has already ended, there is nothing to clean up.
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

/// Forwards `commands` to the solver's standard input until the channel or the pipe is closed.
fn write_commands(commands: &Receiver<String>, mut input: ChildStdin) {
    while commands.recv().is_ok_and(|text| input.write_all(text.as_bytes()).is_ok()) {}
}

/// Forwards the solver's replies from `output` to `replies`, up to and including the first error.
fn read_replies(output: ChildStdout, replies: &Sender<io::Result<Reply>>) {
    let mut output = BufReader::new(output);
    loop {
        let reply = read_reply(&mut output);
        let is_last = reply.is_err();
        if replies.send(reply).is_err() || is_last {
            return;
        }
    }
}

fn read_reply(output: &mut impl BufRead) -> io::Result<Reply> {
    let mut text = String::new();
    for line in output.lines() {
        let line = line?;
        if line.trim_matches('"') == END {
            return Ok(Reply(text));
        }
        text += &line;
        text.push('\n');
    }
    Err(solver_ended_error(&text))
}

fn solver_ended_error(last_output: &str) -> io::Error {
    let reason = format!("it has ended {}", last_output.trim());
    io::Error::new(ErrorKind::UnexpectedEof, reason.trim_end())
}

impl Drop for Solver {
    fn drop(&mut self) {
        self.kill_process();
    }
}
