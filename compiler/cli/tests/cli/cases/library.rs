//! Answers a command line with the library alone, as a page in a browser would: the files are in
//! memory, and the host has one thread and no clock.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use clap::Parser;
use evc_api::{Answer, Diagnostics, Files, Host, Memory, Result, Solver, Style};
use evc_options::{Frontend, conform, prove, sim, verify};

/// The options that need the program, or write files for later commands.
const PROGRAM_OPTIONS: [&str; 12] = [
    "--agree",
    "--attack",
    "--chart",
    "--disk",
    "--emit-test",
    "--explore",
    "--follow",
    "--interactive",
    "--json",
    "--part",
    "--time",
    "--trace",
];

/// The commands whose reports are text or JSON.
#[derive(Parser)]
#[command(no_binary_name = true)]
enum Command {
    Sim(Box<sim::Arguments>),
    Verify(Box<verify::Arguments>),
    Prove(prove::Arguments),
    Conform(conform::Arguments),
}

/// What the command would print, and its exit status.
#[derive(Default)]
pub struct Answered {
    /// The text of the reports.
    pub out: String,
    /// The warnings, the notes and the error.
    pub err: String,
    /// The output with `--json`.
    pub json: String,
    pub status: u8,
    /// The files that the command would write, with their texts.
    pub written: Vec<(PathBuf, String)>,
}

/// A front end with a solver, which records all output.
struct Recorder {
    files: Memory,
    answered: Mutex<Answered>,
}

impl Recorder {
    fn answered(&self) -> MutexGuard<'_, Answered> {
        self.answered.lock().expect("no thread has panicked")
    }
}

impl Host for Recorder {
    fn solver(&self) -> io::Result<Solver> {
        Solver::on_path(None)
    }

    fn warn(&self, warnings: &Diagnostics) {
        self.answered().err += &warnings.to_string();
    }

    fn note(&self, note: &str) {
        self.answered().err += &format!("note: {note}\n");
    }
}

impl Frontend for Recorder {
    fn files(&self) -> impl Files + 'static {
        self.files.clone()
    }

    fn style(&self) -> Style {
        Style::PLAIN
    }

    fn print(&self, text: &str) -> Result {
        self.answered().out += text;
        Ok(())
    }

    fn write(&self, path: &Path, text: &str) -> Result {
        self.answered().written.push((path.to_owned(), text.to_owned()));
        Ok(())
    }

    fn print_report(
        &self,
        _: bool,
        text: impl FnOnce(&Style) -> String,
        json: impl Fn(&mut dyn Write) -> io::Result<()>,
    ) -> Result {
        let mut bytes = Vec::new();
        json(&mut bytes).expect("the report is in memory");
        self.answered().json += str::from_utf8(&bytes).expect("JSON is text");
        self.print(&text(&self.style()))
    }
}

/// Runs the command with these words after `evc`. Returns `None` if it needs the program, or has no
/// form with `--json`.
pub fn answer(words: &[&str], files: Memory) -> Option<Answered> {
    let has = |option: &str| words.iter().any(|word| word.split('=').next() == Some(option));
    if PROGRAM_OPTIONS.into_iter().any(has) || has("--propose") {
        return None;
    }
    let recorder = Recorder { files, answered: Mutex::default() };
    let answer = match Command::try_parse_from(words).ok()? {
        Command::Sim(arguments) if arguments.runs.is_some() => return None,
        Command::Sim(arguments) => sim::run(&arguments, &recorder),
        Command::Verify(arguments) => verify::run(&arguments, &recorder),
        Command::Prove(arguments) => prove::run(&arguments, &recorder),
        Command::Conform(arguments) => conform::run(&arguments, &recorder),
    };
    let mut answered = recorder.answered.into_inner().expect("no thread has panicked");
    answered.status = answer.map(Answer::exit_status).unwrap_or_else(|error| {
        answered.err += &error.to_string();
        error.exit_status()
    });
    Some(answered)
}
