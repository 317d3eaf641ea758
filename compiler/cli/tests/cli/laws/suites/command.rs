//! Runs `evc verify` on a suite in memory. The machine has no clock: its time is over after a
//! number of calls, so timing decides nothing.

use std::collections::BTreeMap;
use std::fmt;
use std::io::{self, Write};
use std::path::Path;
use std::sync::{Mutex, MutexGuard};

use clap::Parser;
use evc_api::{Answer, Files, Host, Memory, Plain, Result, Style};
use evc_options::{Frontend, verify};
use evc_verify::{Bounds, Supervisor};
use serde_json::{Value as Json, json};

use super::suite::{FOLDER, Suite};
use crate::laws::verdicts::interruption::Countdown;

/// A command with its files and its machine.
#[derive(Clone)]
pub struct Command {
    /// The text of each file, by its path within the folder.
    pub files: BTreeMap<String, String>,
    /// The folder or the specification that the command names.
    pub path: String,
    options: Vec<String>,
    /// The memory that the machine grants, if that is not what a search asks for.
    pub machine_bytes: Option<u64>,
    /// The number of times that a search can ask for the time before its `--time` is over.
    pub calls_in_time: u64,
}

/// What a command has printed, in both forms.
#[derive(Default)]
pub struct Printed {
    pub status: u8,
    pub text: String,
    reports: Vec<Json>,
}

#[derive(Parser)]
struct Line {
    #[command(flatten)]
    arguments: verify::Arguments,
}

impl Command {
    /// Returns the command with which a suite passes.
    pub fn of(suite: &Suite) -> Self {
        let first = suite.specifications.first().expect("a suite has a specification");
        Self {
            files: suite.files.clone(),
            path: if suite.is_folder {
                FOLDER.to_owned()
            } else {
                format!("{FOLDER}/{first}.evml")
            },
            options: Vec::new(),
            machine_bytes: None,
            calls_in_time: u64::MAX,
        }
    }

    pub fn text(&mut self, file: &str) -> &mut String {
        self.files.get_mut(file).expect("the suite has this file")
    }

    pub fn rename(&mut self, old: &str, new: &str) {
        let text = self.files.remove(old).expect("the suite has this file");
        assert!(self.files.insert(new.to_owned(), text).is_none(), "`{new}` is a new name");
    }

    pub fn add_option(&mut self, name: &str, value: impl ToString) {
        self.options.extend([name.to_owned(), value.to_string()]);
    }

    pub fn run(&self) -> Printed {
        let words =
            ["verify", &self.path].into_iter().chain(self.options.iter().map(String::as_str));
        let line = Line::try_parse_from(words).expect("the options exist");
        let machine = Machine { command: self, printed: Mutex::default() };
        let answer = verify::run(&line.arguments, &machine);
        let mut printed = machine.printed.into_inner().expect("no thread has panicked");
        printed.status = answer.map(Answer::exit_status).unwrap_or_else(|error| {
            printed.text += &error.to_string();
            error.exit_status()
        });
        printed
    }
}

/// Shows all that it takes to repeat the command.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { files, path, options, machine_bytes, calls_in_time } = self;
        for (name, text) in files {
            writeln!(f, "==== {FOLDER}/{name}\n{text}")?;
        }
        writeln!(f, "memory of the machine: {machine_bytes:?}; calls in time: {calls_in_time}")?;
        writeln!(f, "$ evc verify {path} {}", options.join(" "))
    }
}

impl Printed {
    /// Whether both the text and the JSON say that the thing with a name was left out.
    pub fn names(&self, name: &str) -> bool {
        let quoted = format!("`{name}`");
        let mut lines = self.text.lines().filter(|line| line.starts_with("left out: "));
        let omissions = self.reports.iter().flat_map(|report| list(report, "left_out"));
        let mut names = omissions.flat_map(|omission| list(omission, "names"));
        lines.any(|line| line.contains(&quoted)) && names.any(|it| it == name)
    }

    /// Describes each search by its verdicts and, if a limit has ended it, its number of states.
    /// The names of files and the order of the searches do not matter.
    pub fn coverage(&self) -> Vec<String> {
        let mut all = Vec::new();
        for search in self.reports.iter().flat_map(|report| list(report, "searches")) {
            let is_cut = search.get("limit").is_some_and(Json::is_string);
            let states = if is_cut { search.get("states") } else { None };
            all.push(json!([search.get("claims"), states]).to_string());
        }
        all.sort();
        all
    }
}

fn list<'j>(object: &'j Json, key: &str) -> &'j [Json] {
    object.get(key).and_then(Json::as_array).map_or(&[], Vec::as_slice)
}

/// The front end of a command.
struct Machine<'c> {
    command: &'c Command,
    printed: Mutex<Printed>,
}

impl Machine<'_> {
    fn printed(&self) -> MutexGuard<'_, Printed> {
        self.printed.lock().expect("no thread has panicked")
    }
}

impl Host for Machine<'_> {
    fn memory(&self, asked: Option<u64>) -> u64 {
        self.command.machine_bytes.unwrap_or_else(|| Plain.memory(asked))
    }

    fn supervisor(&self, bounds: &Bounds) -> Box<dyn Supervisor + '_> {
        match bounds.seconds_max {
            Some(seconds) => Box::new(Countdown::of_seconds(self.command.calls_in_time, seconds)),
            None => Box::new(Plain),
        }
    }
}

impl Frontend for Machine<'_> {
    fn files(&self) -> impl Files + 'static {
        let files = self.command.files.iter();
        Memory::from_iter(files.map(|(name, text)| (format!("{FOLDER}/{name}"), text.clone())))
    }

    fn style(&self) -> Style {
        Style::PLAIN
    }

    fn print(&self, text: &str) -> Result {
        self.printed().text += text;
        Ok(())
    }

    fn write(&self, path: &Path, _: &str) -> Result {
        unreachable!("no option asks for `{}`", path.display())
    }

    fn print_report(
        &self,
        _: bool,
        text: impl FnOnce(&Style) -> String,
        json: impl Fn(&mut dyn Write) -> io::Result<()>,
    ) -> Result {
        let mut bytes = Vec::new();
        json(&mut bytes).expect("the report is in memory");
        self.printed().reports.push(serde_json::from_slice(&bytes).expect("a report is JSON"));
        self.print(&text(&self.style()))
    }
}
