//! A program that answers lines on its standard input with lines on its standard output.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel, sync_channel};
use std::time::Duration;

use crate::failure::{Outcome, environment};

/// A running program. It is killed when this is dropped.
pub struct Program {
    child: Child,
    questions: Sender<String>,
    answers: Receiver<io::Result<Vec<u8>>>,
    timeout: Duration,
}

impl Program {
    /// Starts a program with its arguments.
    pub fn start(command: &[OsString], timeout: Duration) -> Outcome<Self> {
        let (name, arguments) = command.split_first().expect("the command line names a program");
        let child =
            Command::new(name).args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut child = child
            .map_err(|error| environment(format!("cannot start `{}`: {error}", name.display())))?;
        let mut input = child.stdin.take().expect("its input is a pipe");
        let output = child.stdout.take().expect("its output is a pipe");
        let (questions, asked) = channel::<String>();
        let (answered, answers) = sync_channel(1);
        // If the program stops reading, the caller sees only that it does not answer.
        std::thread::spawn(move || {
            asked.iter().try_for_each(|line| input.write_all(line.as_bytes()))
        });
        std::thread::spawn(move || {
            BufReader::new(output).split(b'\n').try_for_each(|line| answered.send(line))
        });
        Ok(Self { child, questions, answers, timeout })
    }

    /// The answer to a question, or why there is none.
    pub fn ask(&mut self, question: &str) -> Result<String, String> {
        // If its input is closed, its output tells why.
        let _ = self.questions.send(format!("{question}\n"));
        match self.answers.recv_timeout(self.timeout) {
            Ok(Ok(line)) => Ok(String::from_utf8_lossy(&line).into_owned()),
            Ok(Err(error)) => Err(format!("its output cannot be read: {error}")),
            Err(RecvTimeoutError::Disconnected) => {
                Err("it has ended, or closed its output".to_owned())
            }
            Err(RecvTimeoutError::Timeout) => Err(format!(
                "it has written no line for {} s, or has not flushed it",
                self.timeout.as_secs()
            )),
        }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        // Both fail only if it has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
