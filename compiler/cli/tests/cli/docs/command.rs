//! The command, as the manual's readers have it.

use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::OnceLock;

use clap::CommandFactory;
use evc_tests::root;

/// The built command and what it says of itself.
pub struct Evc {
    program: PathBuf,
    /// The help of each subcommand.
    help: BTreeMap<String, String>,
}

impl Evc {
    /// The command, asked once for all tests.
    pub fn built() -> &'static Self {
        static BUILT: OnceLock<Evc> = OnceLock::new();
        BUILT.get_or_init(Self::ask)
    }

    fn ask() -> Self {
        let program = PathBuf::from(env!("CARGO_BIN_EXE_evc"));
        let mut evc = Self { program, help: BTreeMap::new() };
        let here = root();
        let general = evc.run(&here, &["--help"]);
        for name in evc::Line::command().get_subcommands().map(clap::Command::get_name) {
            assert!(general.contains(&format!("\n  {name} ")), "the help lacks `{name}`");
            let help = evc.run(&here, &[name, "--help"]);
            assert!(help.contains("\nUsage: "), "{help}");
            evc.help.insert(name.to_owned(), help);
        }
        evc
    }

    /// The command in that folder, without what a user's settings would change.
    fn command(&self, folder: &Path, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.program);
        command.args(arguments).current_dir(folder);
        for variable in ["COLUMNS", "NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "CI"] {
            command.env_remove(variable);
        }
        command
    }

    /// What the command prints when it is started in that folder: findings, then results.
    pub fn run(&self, folder: &Path, arguments: &[&str]) -> String {
        let mut command = self.command(folder, arguments);
        let Output { stdout, stderr, .. } = command.output().expect("the built command starts");
        [stderr, stdout].map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).concat()
    }

    /// A transcript of `evc repl` with what the command answers: lines that begin with `> ` are
    /// typed, and so are those behind them that evml needs to be complete.
    pub fn converse(&self, folder: &Path, arguments: &[&str], transcript: &str) -> String {
        let mut typed = String::new();
        let mut said = [0, 0];
        let mut answered = String::new();
        let mut lines = transcript.lines();
        while let Some(line) = lines.next() {
            let Some(entry) = line.strip_prefix("> ") else { continue };
            let mut entry = format!("{entry}\n");
            while !entry.starts_with(':') && evc_syntax::is_unfinished(&[], &entry) {
                let Some(more) = lines.next() else { break };
                entry.extend([more, "\n"]);
            }
            typed.push_str(&entry);
            answered.extend(["> ", &entry]);
            // Its answer is what it says more than without this entry.
            let Output { stdout, stderr, .. } = self.reading(folder, arguments, &typed);
            for (bytes, said) in [stderr, stdout].iter().zip(&mut said) {
                answered.push_str(&String::from_utf8_lossy(bytes.get(*said..).unwrap_or_default()));
                *said = bytes.len();
            }
        }
        answered
    }

    /// How the command ends that reads a text from standard input.
    fn reading(&self, folder: &Path, arguments: &[&str], input: &str) -> Output {
        let mut command = self.command(folder, arguments);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("the built command starts");
        let mut stdin = child.stdin.take().expect("standard input is a pipe");
        stdin.write_all(input.as_bytes()).expect("the command reads what is typed");
        drop(stdin);
        child.wait_with_output().expect("a child that was started can be waited for")
    }

    /// What is wrong with a command line, given as its words after the name of the program.
    pub fn refuses(&self, words: &[&str]) -> Option<String> {
        let (first, rest) = words.split_first()?;
        if *first == "--help" || *first == "--version" {
            return None;
        }
        let Some(help) = self.help.get(*first) else {
            return Some(format!("there is no `evc {first}`"));
        };
        let own = rest.iter().take_while(|word| **word != "--");
        let flags = own.map(|word| word.split('=').next().unwrap_or(word));
        let mut flags = flags.filter(|word| word.starts_with('-') && word.len() > 1);
        let unknown = flags.find(|flag| !help.split([' ', ',', '\n']).any(|word| word == *flag))?;
        Some(format!("`evc {first}` has no `{unknown}`"))
    }
}

/// The words of a command line; quotes keep blanks together.
pub fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = None::<String>;
    let mut quote = None;
    for c in line.chars() {
        match quote {
            Some(mark) if c == mark => quote = None,
            None if c == '"' || c == '\'' => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            None if c.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    words
}
