//! Small specifications with their configurations, each in a folder of its own.

use std::path::PathBuf;
use std::process::Command;

use crate::command::{Ended, end_of, evc, folder};

/// The locations of each configuration: the nodes `a`, `b` and `c`, and the client `user`. They are
/// parameters, too.
const LOCATIONS: &str = "boot = false
[locations]
a = '127.0.0.1:7001'
b = '127.0.0.1:7002'
c = '127.0.0.1:7003'
user = '127.0.0.1:7100'
[groups]
external = ['user']
[parameters]
a = 'LOC(a)'
b = 'LOC(b)'
c = 'LOC(c)'
user = 'LOC(user)'
";

const PARAMETERS: &str =
    "specification s parameter a : Loc parameter b : Loc parameter c : Loc parameter user : Loc\n";

/// The files `s.evml` and `s.toml`.
pub struct Sketch {
    /// Their folder.
    pub folder: PathBuf,
}

impl Sketch {
    /// Writes the files, each with what follows its locations.
    pub fn new(name: &str, specification: &str, configuration: &str) -> Self {
        let sketch = Self { folder: folder(name) };
        let text = format!("{PARAMETERS}{specification}");
        std::fs::write(sketch.folder.join("s.evml"), text).expect("the folder can be written");
        sketch.configure(configuration);
        sketch
    }

    /// Replaces what follows the locations in the configuration.
    pub fn configure(&self, configuration: &str) {
        let text = format!("{LOCATIONS}{configuration}");
        std::fs::write(self.folder.join("s.toml"), text).expect("the folder can be written");
    }

    /// A command for the files, given as its name and its options with blanks between them. `_`
    /// stands for a blank within an option.
    pub fn command(&self, line: &str) -> Command {
        let mut words: Vec<String> = line.split(' ').map(|word| word.replace('_', " ")).collect();
        words.splice(1..1, ["s.evml", "--config", "s.toml"].map(str::to_owned));
        let mut command = evc(&words.iter().map(String::as_str).collect::<Vec<_>>());
        command.current_dir(&self.folder);
        command
    }

    /// Runs such a command.
    pub fn run(&self, line: &str) -> Ended {
        end_of(&mut self.command(line), b"")
    }

    /// The errors of such a command, one per line.
    pub fn errors(&self, line: &str) -> String {
        let ended = self.run(&format!("{line} --message-format short"));
        ended.err.split_inclusive('\n').filter(|line| line.contains("error")).collect()
    }

    /// Runs such a command, which must end with a status and without an error. Returns its standard
    /// output.
    #[track_caller]
    pub fn ends(&self, status: i32, line: &str) -> String {
        let ended = self.run(line);
        assert_eq!(ended.status, Some(status), "{line}:\n{}{}", ended.out, ended.err);
        assert!(!ended.err.contains("error"), "{line}:\n{}", ended.err);
        ended.out
    }
}

/// A first message for a configuration.
pub fn first(to: &str, header: &str, value: &str) -> String {
    format!("[[messages]]\nto = '{to}'\nheader = '{header}'\nvalue = '{value}'\n")
}

/// The lines of a text that begin with some words.
pub fn lines(text: &str, start: &str) -> String {
    text.split_inclusive('\n').filter(|line| line.starts_with(start)).collect()
}
