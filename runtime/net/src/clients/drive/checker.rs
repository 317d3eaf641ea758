//! The `evc drive` child process, which sends questions to the code under test.

use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};

/// A running `evc drive --stdio`. It is killed when this is dropped.
pub(super) struct Checker {
    child: Child,
    questions: BufReader<ChildStdout>,
    answers: ChildStdin,
    /// The thread that reads the report.
    report: Option<JoinHandle<io::Result<String>>>,
    /// Whether the code under test is working on the latest question.
    is_waiting: Arc<AtomicBool>,
    latest_question: String,
}

impl Checker {
    /// Spawns `command` with piped streams, and a thread that collects its report from standard
    /// error.
    pub(super) fn start(mut command: Command) -> io::Result<Self> {
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn()?;
        let questions = BufReader::new(child.stdout.take().expect("its output is a pipe"));
        let answers = child.stdin.take().expect("its input is a pipe");
        let mut errors = child.stderr.take().expect("its errors are a pipe");
        let is_waiting = Arc::new(AtomicBool::new(false));
        let hangs = Arc::clone(&is_waiting);
        let report = thread::spawn(move || {
            let mut report = String::new();
            errors.read_to_string(&mut report)?;
            // evc has given up on a handler that may never return, so nobody else would show this.
            if hangs.load(Ordering::Acquire) {
                io::stderr().write_all(report.as_bytes())?;
            }
            Ok(report)
        });
        let latest_question = String::new();
        Ok(Self { child, questions, answers, report: Some(report), is_waiting, latest_question })
    }

    /// Reads the next question from evc; returns `None` if there are no more.
    pub(super) fn next_question(&mut self) -> io::Result<Option<String>> {
        self.latest_question.clear();
        if self.questions.read_line(&mut self.latest_question)? == 0 {
            return Ok(None);
        }
        self.is_waiting.store(true, Ordering::Release);
        Ok(Some(self.latest_question.trim_end().to_owned()))
    }

    /// Writes `answer` to evc as one line. A broken pipe is not an error.
    pub(super) fn send_answer(&mut self, answer: &str) -> io::Result<()> {
        self.is_waiting.store(false, Ordering::Release);
        match self.answers.write_all(format!("{answer}\n").as_bytes()) {
            // evc has ended, and its report says why.
            Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
            written => written,
        }
    }

    /// Waits for evc to exit, and returns its exit status and its report.
    pub(super) fn finish(mut self) -> io::Result<(ExitStatus, String)> {
        let status = self.child.wait()?;
        let reader = self.report.take().expect("the report is read once");
        Ok((status, reader.join().expect("reading the report does not panic")?))
    }
}

impl Drop for Checker {
    fn drop(&mut self) {
        if self.is_waiting.swap(false, Ordering::AcqRel) && thread::panicking() {
            let note = format!("the panic was in the answer to {}", self.latest_question);
            // The panic itself fails the test, even if this note cannot be shown.
            let _ = io::stderr().write_all(note.as_bytes());
        }
        // Both calls fail only if evc has exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
