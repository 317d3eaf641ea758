//! A program that answers lines on its standard input with lines on its standard output.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel, sync_channel};
use std::time::Duration;

use crate::failure::{Outcome, environment_error};
use crate::interruption;

/// How often evc checks for an interrupt while it waits for an answer.
const GLANCE: Duration = Duration::from_millis(100);

/// A running program. If evc has started it, it is killed when this is dropped.
pub struct Program {
    child: Option<Child>,
    questions: Sender<String>,
    answers: Receiver<io::Result<Vec<u8>>>,
    timeout: Duration,
}

impl Program {
    /// Starts a program with its arguments.
    pub fn start(command: &[OsString], timeout: Duration) -> Outcome<Self> {
        let (name, arguments) = command.split_first().expect("the command line names a program");
        let mut command = Command::new(name);
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        // With a group of its own, the program can be killed together with its children, such as
        // that of `go run`. A terminal then sends Ctrl-C only to evc.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        interruption::install_handlers();
        let mut child = command.spawn().map_err(|error| {
            environment_error(format!("cannot start `{}`: {error}", name.display()))
        })?;
        let input = child.stdin.take().expect("its input is a pipe");
        let output = child.stdout.take().expect("its output is a pipe");
        Ok(Self::connect(Some(child), input, output, timeout))
    }

    /// Connects to the program that has started evc, through evc's own standard input and output.
    pub fn connect_to_parent(timeout: Duration) -> Self {
        Self::connect(None, io::stdout(), io::stdin(), timeout)
    }

    /// Spawns the threads that write questions to `input` and read answer lines from `output`.
    fn connect(
        child: Option<Child>,
        mut input: impl Write + Send + 'static,
        output: impl Read + Send + 'static,
        timeout: Duration,
    ) -> Self {
        let (questions, asked) = channel::<String>();
        let (answered, answers) = sync_channel(1);
        // If the program stops reading, the caller sees only that it does not answer.
        std::thread::spawn(move || {
            asked.iter().try_for_each(|line| input.write_all(line.as_bytes()))
        });
        std::thread::spawn(move || {
            BufReader::new(output).split(b'\n').try_for_each(|line| answered.send(line))
        });
        Self { child, questions, answers, timeout }
    }

    /// Sends the line `question` to the program, and returns the line that it answers. The error
    /// says why there is no answer.
    pub fn send_question(&mut self, question: &str) -> Result<String, String> {
        // If the program's input is closed, reading its output reports the reason.
        let _ = self.questions.send(format!("{question}\n"));
        let mut time_left = self.timeout;
        while !interruption::is_requested() {
            match self.answers.recv_timeout(time_left.min(GLANCE)) {
                Ok(Ok(line)) => return Ok(String::from_utf8_lossy(&line).into_owned()),
                Ok(Err(error)) => return Err(format!("its output cannot be read: {error}")),
                Err(RecvTimeoutError::Disconnected) => {
                    return Err("it has ended, or closed its output".to_owned());
                }
                Err(RecvTimeoutError::Timeout) if time_left > GLANCE => time_left -= GLANCE,
                Err(RecvTimeoutError::Timeout) => {
                    let seconds = self.timeout.as_secs();
                    return Err(format!(
                        "it has written no line for {seconds} s, or has not flushed it"
                    ));
                }
            }
        }
        Err("evc was interrupted".to_owned())
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        let Some(child) = &mut self.child else { return };
        // These calls fail only if the processes have ended already.
        #[cfg(unix)]
        let _ = nix::sys::signal::killpg(
            nix::unistd::Pid::from_raw(child.id().cast_signed()),
            nix::sys::signal::Signal::SIGKILL,
        );
        let _ = child.kill();
        let _ = child.wait();
    }
}
