//! `counts.txt`: the toolchain, then a line for each count with its value in optimised code, its
//! value in the code of the tests, and its name. `counts-released.txt` is that file at the last
//! release.

use std::process::Command;

const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/counts.txt");
const RELEASED_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/counts-released.txt");

/// The column of this build.
const COLUMN: usize = cfg!(debug_assertions) as usize;

/// The contents of the file.
pub struct Recorded {
    toolchain: String,
    rows: Vec<(String, [f64; 2])>,
}

/// The compiler and the processor, on which all counts depend.
fn toolchain() -> String {
    let version = Command::new("rustc").arg("--version").output().expect("rustc runs");
    format!("{} {}", String::from_utf8_lossy(&version.stdout).trim(), std::env::consts::ARCH)
}

impl Recorded {
    pub fn read() -> Self {
        Self::at(PATH)
    }

    /// The counts of the last release.
    pub fn released() -> Self {
        Self::at(RELEASED_PATH)
    }

    fn at(path: &str) -> Self {
        let text = std::fs::read_to_string(path).expect("the counts can be read");
        let mut lines = text.lines();
        let toolchain = lines.next().expect("the first line is the toolchain").to_owned();
        let row = |line: &str| {
            let (optimised, rest) = line.trim_start().split_once(' ')?;
            let (tests, name) = rest.trim_start().split_once(' ')?;
            Some((name.trim().to_owned(), [optimised.parse().ok()?, tests.parse().ok()?]))
        };
        let rows = lines.map(|line| row(line).expect("a line has two counts and a name"));
        Self { toolchain, rows: rows.collect() }
    }

    pub fn is_for_this_toolchain(&self) -> bool {
        self.toolchain == toolchain()
    }

    fn row(&self, name: &str) -> Option<[f64; 2]> {
        self.rows.iter().find(|(own, _)| own == name).map(|(_, counts)| *counts)
    }

    /// The count for this build.
    pub fn count(&self, name: &str) -> Option<f64> {
        self.row(name)?.get(COLUMN).copied()
    }

    /// The names of the counts for this build that exceed earlier ones by more than a factor.
    pub fn above(&self, earlier: &Self, factor: f64) -> Vec<&str> {
        let is_above = |name: &&str| {
            self.count(name).zip(earlier.count(name)).is_some_and(|(new, old)| new > old * factor)
        };
        self.rows.iter().map(|(name, _)| name.as_str()).filter(is_above).collect()
    }

    /// Replaces the counts for this build.
    pub fn write(&self, counts: &[(&str, f64)]) {
        let mut text = toolchain() + "\n";
        for (name, count) in counts {
            let [optimised, tests] = match (self.row(name).unwrap_or([0.0; 2]), COLUMN) {
                ([_, tests], 0) => [*count, tests],
                ([optimised, _], _) => [optimised, *count],
            };
            text += &format!("{optimised:10.0} {tests:10.0}  {name}\n");
        }
        std::fs::write(PATH, text).expect("the counts can be written");
    }
}
