//! How long the README's commands take in a fresh clone, once the dependencies are downloaded.
//!
//! An argument, such as `test`, chooses one command. `build` times `evc build`, beside the evc that
//! the variable `EVC_BEFORE` names.

use std::fs;
use std::path::Path;
use std::process::Command;

use evc_bench::{children_time, earlier_program, program, table, time};

#[path = "first_minutes/builds.rs"]
mod builds;

/// The first words of the commands.
const COMMANDS: [&str; 3] = ["cargo run", "cargo test", "cargo install"];

/// A search of about a second.
const SEARCH: &str = "verify examples/raft-server/raft-server.evml \
                      --config examples/raft-server/elections.toml --threads 1";

fn main() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let readme = fs::read_to_string(root.join("README.md")).expect("the README is there");
    let chosen = std::env::args().nth(1).filter(|argument| argument != "--bench");
    if chosen.as_deref() == Some("build") {
        return print_builds(&root);
    }
    let is_chosen = |start: &&str| chosen.as_ref().is_none_or(|word| start.ends_with(word));
    let rows = COMMANDS.into_iter().filter(is_chosen).map(|start| {
        let line = readme.lines().find(|line| line.starts_with(start));
        row(start, line.expect("the README has this command"), &root)
    });
    let rows: Vec<_> = rows.collect();
    assert!(!rows.is_empty(), "the argument is `build`, or the last word of one of {COMMANDS:?}");
    println!("{}", table(["the README's", "time", "processor time"], &rows));
}

fn print_builds(root: &Path) {
    let times = builds::times(&program(), root);
    let mut head = vec!["`evc build`", "processor time"];
    let mut rows =
        times.map(|(what, time)| vec![what.to_owned(), format!("{:.1} s", time.as_secs_f64())]);
    if let Some(earlier) = earlier_program() {
        head.push("of `EVC_BEFORE`");
        let pairs = times.into_iter().zip(builds::times(&earlier, root));
        for (row, ((_, time), (_, earlier_time))) in rows.iter_mut().zip(pairs) {
            row.push(format!("{:.3}", time.div_duration_f64(earlier_time)));
        }
    }
    println!("{}", table(head, &rows));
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
    if name == "cargo install" {
        count_search(&folder.join("bin/evc"), root);
    }
    fs::remove_dir_all(&folder).expect("cargo has made the folder");
    [format!("`{name}`"), format!("{} s", taken.as_secs()), format!("{} s", used.as_secs())]
}

/// Prints the instructions of a search in the installed program. `--bench counts` cannot see them:
/// they rise if an inner loop moves into a crate that Cargo.toml leaves unoptimised.
fn count_search(program: &Path, root: &Path) {
    let mut valgrind = Command::new("valgrind");
    valgrind.args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"]);
    let Ok(output) = valgrind.arg(program).args(SEARCH.split(' ')).current_dir(root).output()
    else {
        println!("SKIPPED: counting instructions needs valgrind\n");
        return;
    };
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{log}");
    let (_, count) = log.split_once(" refs:").expect("valgrind prints the count");
    let count = count.split_whitespace().next().expect("a number follows");
    println!("`evc {SEARCH}`: {count} instructions\n");
}
