//! Scripts for `evc sim --interactive` that name messages by patterns, not by numbers.
//!
//! | line | does |
//! |---|---|
//! | `deliver PATTERN` | delivers the first message in flight that matches |
//! | `settle PATTERN` | does so until none matches |
//! | `drop PATTERN` | loses all that match |
//! | `take PATTERN` | takes the first action that matches; the pattern begins with its node |
//! | `let NAME = VALUE` | defines a name for the bodies of later lies |
//! | `3 LINE` | repeats a line |
//! | `# TEXT` | nothing |
//!
//! Other lines are commands of the simulator. A pattern is a part of a line of `list`, in which `*`
//! stands for any text; ` | ` separates alternatives.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Stdio};

use crate::command::evc;

/// An interactive simulation.
pub struct Session {
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    /// The beginning of the body of each lie: `let … in` for each definition so far.
    definitions: String,
}

impl Session {
    /// Starts `evc sim --interactive` with further arguments.
    pub fn start(arguments: &[&str]) -> Self {
        let mut command = evc(&[&["sim", "--interactive"], arguments].concat());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("the command has been built");
        let input = child.stdin.take().expect("standard input is a pipe");
        let output = BufReader::new(child.stdout.take().expect("standard output is a pipe"));
        Self { child, input, output, definitions: String::new() }
    }

    /// The answer to a command, followed by the help, whose last line marks the end.
    pub fn ask(&mut self, command: &str) -> String {
        writeln!(self.input, "{command}\nhelp").expect("the simulator reads its input");
        let mut answer = String::new();
        while !answer.ends_with("as does the end of input\n") {
            let length = self.output.read_line(&mut answer).expect("the simulator writes text");
            assert!(length > 0, "the simulator has ended at `{command}`: {}", self.errors());
        }
        answer
    }

    /// Plays a script. Returns the lines that found no message or action, and the refused lies.
    pub fn play<'s>(&mut self, script: &'s str) -> Vec<&'s str> {
        let lines = script.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        lines.filter(|line| !self.step(line)).collect()
    }

    /// Ends the simulation, and returns its verdicts.
    pub fn end(self) -> String {
        let Self { mut child, input, mut output, .. } = self;
        drop(input);
        let mut verdicts = String::new();
        output.read_to_string(&mut verdicts).expect("the simulator writes text");
        let status = child.wait().expect("a child can be waited for");
        assert!(matches!(status.code(), Some(0 | 1)), "{status}: {verdicts}");
        assert!(verdicts.contains(" 0 run-time errors"), "{verdicts}");
        verdicts
    }

    /// The standard error of a simulator that has ended.
    fn errors(&mut self) -> String {
        let pipe = self.child.stderr.take().expect("standard error is a pipe");
        io::read_to_string(pipe).expect("the simulator writes text")
    }

    /// Plays a line, and tells whether it has found its messages.
    fn step(&mut self, line: &str) -> bool {
        let (word, rest) = line.split_once(' ').expect("a line has a command and an argument");
        if let Ok(times) = word.parse::<u32>() {
            return (0..times).all(|_| self.step(rest));
        }
        match word {
            "deliver" => self.deliver(rest),
            "settle" => {
                let is_found = self.deliver(rest);
                while self.deliver(rest) {}
                is_found
            }
            "drop" => {
                let numbers = self.in_flight(rest);
                for number in &numbers {
                    self.ask(&format!("drop {number}"));
                }
                !numbers.is_empty()
            }
            "take" => self.take(rest),
            "let" => {
                self.definitions += &format!("{line} in ");
                true
            }
            "lie" => self.lie(rest),
            _ => {
                self.ask(line);
                true
            }
        }
    }

    fn deliver(&mut self, pattern: &str) -> bool {
        let Some(number) = self.in_flight(pattern).into_iter().next() else { return false };
        self.ask(&format!("deliver {number}"));
        true
    }

    fn take(&mut self, pattern: &str) -> bool {
        let list = self.ask("list");
        let action = list.lines().find(|line| matches(&format!("act {pattern}"), line));
        let Some((command, _)) = action.and_then(|line| line.split_once(':')) else { return false };
        self.ask(command);
        true
    }

    /// Tells a lie, unless it needs a signature that no Byzantine node has received.
    fn lie(&mut self, arguments: &str) -> bool {
        let (head, body) = arguments.split_once(": ").expect("a lie has a body");
        let answer = self.ask(&format!("lie {head}: {}{body}", self.definitions));
        let is_told = answer.starts_with("step ");
        assert!(
            is_told || answer.starts_with("no Byzantine node has received"),
            "{arguments}: {answer}"
        );
        is_told
    }

    /// The numbers of the messages in flight that match a pattern.
    pub fn in_flight(&mut self, pattern: &str) -> Vec<u64> {
        let list = self.ask("list");
        let matching = list.lines().filter(|line| matches(pattern, line));
        matching.filter_map(|line| line.split_whitespace().next()?.parse().ok()).collect()
    }
}

fn matches(pattern: &str, line: &str) -> bool {
    pattern.split(" | ").any(|alternative| {
        let mut parts = alternative.split('*');
        parts.try_fold(line, |rest, part| Some(rest.split_once(part)?.1)).is_some()
    })
}
