//! `counts.txt`: the toolchain, then a line for each count with its value in optimised code, its
//! value in the code of the tests, and its name.

use std::process::Command;

const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/counts.txt");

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
        let text = std::fs::read_to_string(PATH).expect("the counts can be read");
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
