//! An SMT solver as a child process. This is the only module of the crate with I/O.

use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

/// The line that the solver prints after its answers.
const END: &str = "end of answers";

/// The programs that can be the solver.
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

    /// Its name on the PATH.
    pub fn name(self) -> &'static str {
        match self {
            Self::Z3 => "z3",
            Self::Cvc5 => "cvc5",
        }
    }

    /// The options with which it reads commands of SMT-LIB from its standard input.
    fn options(self) -> &'static [&'static str] {
        match self {
            Self::Z3 => &["-in"],
            Self::Cvc5 => &["--lang=smt2", "--incremental"],
        }
    }
}

/// A running solver.
pub struct Solver {
    program: Program,
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
}

impl Solver {
    /// Starts a program of the PATH.
    ///
    /// # Errors
    /// If it is not there, or does not answer.
    pub fn start(program: Program) -> io::Result<Self> {
        let mut command = Command::new(program.name());
        command.args(program.options()).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn()?;
        let input = child.stdin.take().expect("standard input is a pipe");
        let output = BufReader::new(child.stdout.take().expect("standard output is a pipe"));
        let mut solver = Self { program, child, input, output };
        solver.exchange("")?;
        Ok(solver)
    }

    /// Replaces a solver that has ended by a new one.
    pub(crate) fn restart(&mut self) -> io::Result<()> {
        *self = Self::start(self.program)?;
        Ok(())
    }

    /// The program that runs.
    pub fn program(&self) -> Program {
        self.program
    }

    /// Sends commands, and returns all that the solver prints for them.
    pub(crate) fn exchange(&mut self, commands: &str) -> io::Result<String> {
        let Self { input, output, .. } = self;
        // The solver may print while it reads, and a full pipe would stop both.
        std::thread::scope(|scope| {
            let writer = scope.spawn(move || writeln!(input, "{commands}(echo \"{END}\")"));
            let mut answer = String::new();
            for line in output.lines() {
                let line = line?;
                if line.trim_matches('"') == END {
                    writer.join().expect("writing does not panic")?;
                    return Ok(answer);
                }
                answer += &line;
                answer.push('\n');
            }
            Err(io::Error::new(ErrorKind::UnexpectedEof, format!("it has ended {}", answer.trim())))
        })
    }
}

impl Drop for Solver {
    fn drop(&mut self) {
        // If it has already ended, there is nothing to clean up.
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}
