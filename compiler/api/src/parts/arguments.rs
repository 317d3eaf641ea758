//! Normalises the command line of a part to the options that affect its results.

use std::collections::BTreeMap;

/// The options that take no value. The word after such an option may name the specification.
const FLAGS: [&str; 5] = ["--allow-faults", "--json", "--no-claims", "--plain", "--progress"];

/// The options in which the parts of a search may differ.
const IGNORED: [&str; 17] = [
    // The digest of a search already covers the contents of these files, and the parameters.
    "-c",
    "--config",
    "--follow",
    "--network",
    "--with",
    // These options depend on the machine, as do their defaults.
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

/// A normalised command line, which does not depend on the order of the options or on file names.
pub struct Arguments {
    command: String,
    /// The values of each option that is not ignored, except `--seed`.
    options: BTreeMap<String, Vec<String>>,
    /// The value of `--seed`.
    pub seed: u64,
}

impl Arguments {
    /// Parses the command-line arguments of `evc`. Returns `None` if the value of `--seed` is not a
    /// number.
    pub fn parse(words: &[String]) -> Option<Self> {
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

    /// Returns the value of `--runs` if the command is `sim`, whose runs use consecutive seeds.
    pub fn consecutive_runs(&self) -> Option<u64> {
        if self.command != "sim" {
            return None;
        }
        self.options.get("--runs")?.concat().parse().ok()
    }

    /// Names the first difference from `other`: the command, or an option other than `--seed`.
    pub fn first_difference(&self, other: &Self) -> Option<String> {
        if self.command != other.command {
            return Some("command".to_owned());
        }
        let mut names = self.options.keys().chain(other.options.keys());
        let name = names.find(|name| self.options.get(*name) != other.options.get(*name))?;
        Some(format!("`{name}`"))
    }
}
