//! How long the README's commands take in a fresh clone, once the dependencies are downloaded.
//!
//! An argument, such as `test`, chooses one command.

use std::fs;
use std::path::Path;
use std::process::Command;

use evc_bench::{children_time, table, time};

/// The first words of the commands.
const COMMANDS: [&str; 3] = ["cargo run", "cargo test", "cargo install"];

fn main() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let readme = fs::read_to_string(root.join("README.md")).expect("the README is there");
    let chosen = std::env::args().nth(1).filter(|argument| argument != "--bench");
    let is_chosen = |start: &&str| chosen.as_ref().is_none_or(|word| start.ends_with(word));
    let rows = COMMANDS.into_iter().filter(is_chosen).map(|start| {
        let line = readme.lines().find(|line| line.starts_with(start));
        row(start, line.expect("the README has this command"), &root)
    });
    let rows: Vec<_> = rows.collect();
    assert!(!rows.is_empty(), "the argument is the last word of one of {COMMANDS:?}");
    println!("{}", table(["the README's", "time", "processor time"], &rows));
}

/// Runs a command of cargo with an empty folder for all that it builds and installs.
fn row(name: &str, line: &str, root: &Path) -> [String; 3] {
    let folder =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("first-{}", std::process::id()));
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(line.split(' ').skip(1)).current_dir(root);
    cargo.env("CARGO_TARGET_DIR", &folder).env("CARGO_INSTALL_ROOT", &folder);
    let before = children_time();
    let taken = time(&mut || {
        let output = cargo.output().expect("cargo starts");
        let printed = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&printed));
    });
    let used = children_time() - before;
    fs::remove_dir_all(&folder).expect("cargo has made the folder");
    [format!("`{name}`"), format!("{} s", taken.as_secs()), format!("{} s", used.as_secs())]
}
