//! The command line of a part, reduced to what its results depend on.

use std::collections::BTreeMap;

/// The options without a value. The word after one of them may name the specification.
const FLAGS: [&str; 5] = ["--allow-faults", "--json", "--no-claims", "--plain", "--progress"];

/// The options in which the parts of a search may differ.
const IGNORED: [&str; 17] = [
    // The digest of a search covers the texts of these files, and the parameters.
    "-c",
    "--config",
    "--follow",
    "--network",
    "--with",
    // These options suit a machine, like their defaults.
    "--engine",
    "--memory",
    "--threads",
    // These options only say where and how results are shown.
    "--chart",
    "--chart-from",
    "--chart-to",
    "--color",
    "--emit-test",
    "--json",
    "--message-format",
    "--progress",
    "--trace",
];

/// A command line, whatever the order of its options and the names of its files.
pub struct Arguments {
    command: String,
    /// The values of each option that is not ignored, except `--seed`.
    options: BTreeMap<String, Vec<String>>,
    /// The value of `--seed`.
    pub seed: u64,
}

impl Arguments {
    /// Reads the arguments of `evc`; `None` if they cannot be those of a part.
    pub fn read(words: &[String]) -> Option<Self> {
        let mut command = None;
        let mut options: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let mut words = words.iter().take_while(|word| *word != "--");
        while let Some(word) = words.next() {
            let (name, value) = match word.split_once('=') {
                _ if !word.starts_with('-') || word == "-" => {
                    command.get_or_insert(word);
                    continue;
                }
                _ if word.starts_with("-c") && word != "-c" => word.split_at(2),
                Some(pair) => pair,
                None if FLAGS.contains(&word.as_str()) => (word.as_str(), ""),
                None => (word.as_str(), words.next().map_or("", String::as_str)),
            };
            if !IGNORED.contains(&name) {
                options.entry(name.to_owned()).or_default().push(value.to_owned());
            }
        }
        for name in ["--check", "--only", "--without"] {
            options.entry(name.to_owned()).and_modify(|values| values.sort());
        }
        let seed = options.remove("--seed").map_or(Some(0), |seed| seed.concat().parse().ok())?;
        Some(Self { command: command.cloned().unwrap_or_default(), options, seed })
    }

    /// The number of runs of a simulation, whose seeds are consecutive.
    pub fn consecutive_runs(&self) -> Option<u64> {
        self.options.get("--runs").filter(|_| self.command == "sim")?.concat().parse().ok()
    }

    /// The first difference from another command line, apart from the seed.
    pub fn difference(&self, other: &Self) -> Option<String> {
        if self.command != other.command {
            return Some("command".to_owned());
        }
        let mut names = self.options.keys().chain(other.options.keys());
        let name = names.find(|name| self.options.get(*name) != other.options.get(*name))?;
        Some(format!("`{name}`"))
    }
}
