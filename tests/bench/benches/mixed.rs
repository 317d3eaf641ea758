//! Mixed runs: their speed, and the processor time that `evc verify` needs for deep mistakes.
//!
//! `specs/mistakes/mistakes.txt` plants each mistake in a copy of the examples. Arguments select
//! mistakes by name, and `EVC_SEEDS` is the number of searches for each. `EVC_SECONDS` replaces
//! their time limits.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

use evc_bench::{children_time, own_folder, program};
use serde_json::Value as Json;

/// The usual number of searches for a mistake.
const SEEDS: usize = 10;

/// The number of runs with which the speed is measured.
const RUNS: &str = "3000";

/// A line of the table of mistakes.
struct Mistake<'a> {
    name: &'a str,
    /// The seconds after which a search gives up.
    seconds: &'a str,
    /// The arguments of `evc verify`.
    arguments: &'a str,
    /// The right and the wrong text in the specification, unless it is wrong as it is.
    change: Option<(&'a str, &'a str)>,
}

fn main() {
    let names: Vec<String> = std::env::args().skip(1).filter(|it| !it.starts_with('-')).collect();
    let is_wanted = |name: &str| names.is_empty() || names.iter().any(|it| it == name);
    let seeds = std::env::var("EVC_SEEDS").map_or(SEEDS, |it| it.parse().expect("it is a number"));
    let folder = copies();
    if is_wanted("speed") {
        println!("| mixed runs with all claims | steps a second |\n|---|---:|");
        speed("Paxos", &folder, "examples/paxos/paxos.evml -c examples/paxos/lossy.toml");
        speed("Raft", &folder, "examples/raft-server/raft-server.evml -c raft-five.toml");
    }
    println!("\n| name | mistake | found | fastest | median | slowest |");
    println!("|---|---|---:|---:|---:|---:|");
    let table = fs::read_to_string(folder.join("mistakes.txt")).expect("it was copied");
    for (comment, line) in table.lines().zip(table.lines().skip(1)) {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let mistake = Mistake::read(line);
        if is_wanted(mistake.name) {
            let description = comment.strip_prefix("# ").expect("a comment describes it");
            mistake.measure(description, &folder, seeds);
        }
    }
    fs::remove_dir_all(folder).expect("this process has created the folder");
}

/// A folder with the configurations, the examples, and in `released` and `e2fec022` those of
/// earlier versions.
fn copies() -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let folder = own_folder(env!("CARGO_TARGET_TMPDIR"), "mixed");
    let run = |command: &mut Command| {
        assert!(command.status().is_ok_and(|status| status.success()), "{command:?}");
    };
    for (name, archive) in [
        ("released", "compiler/cli/tests/released/examples-0fb90244.tar.gz"),
        ("e2fec022", "tests/bench/specs/mistakes/examples-e2fec022.tar.gz"),
    ] {
        fs::create_dir_all(folder.join(name)).expect("the folder can be made");
        run(Command::new("tar").arg("-xzf").arg(root.join(archive)).current_dir(folder.join(name)));
    }
    let current = ["examples", "tests/bench/specs/mistakes/."].map(|it| root.join(it));
    run(Command::new("cp").arg("-R").args(current).arg(&folder));
    folder
}

/// The last search of `evc verify` on one thread, with its processor time. It is `null` if evc had
/// to end it by force. It gets Ctrl-C when it notes a stall, as that note proposes.
fn verify(folder: &Path, arguments: &str, more: &[&str]) -> (Json, Duration) {
    let mut command = Command::new(program());
    command.current_dir(folder).args(["verify", "--json", "--threads", "1"]);
    let before = children_time();
    command.args(arguments.split_whitespace()).args(more);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = child.expect("evc starts");
    let notes = BufReader::new(child.stderr.take().expect("it is piped"));
    let id = child.id();
    let reader = thread::spawn(move || interrupt_at_stall(id, notes));
    let output = child.wait_with_output().expect("evc ends");
    let time = children_time() - before;
    let notes = reader.join().expect("the notes are text");
    let report: Option<Json> = serde_json::from_slice(&output.stdout).ok();
    let report = report.unwrap_or_else(|| panic!("{command:?} has no report: {notes:?}"));
    let searches = report.get("searches").and_then(Json::as_array).expect("a report lists them");
    (searches.last().cloned().unwrap_or(Json::Null), time)
}

/// Reads the standard error of a process, and interrupts it at the note of a stall.
fn interrupt_at_stall(id: u32, notes: impl BufRead) -> Vec<String> {
    let lines = notes.lines().map(|line| line.expect("it is text"));
    let interrupt = |line: &String| {
        if line.contains("seems to stall") {
            Command::new("sh")
                .args(["-c", &format!("kill -INT {id}")])
                .status()
                .expect("sh starts");
        }
    };
    lines.inspect(interrupt).collect()
}

fn speed(name: &str, folder: &Path, arguments: &str) {
    let (search, time) = verify(folder, arguments, &["--search", "mixed", "--runs", RUNS]);
    let steps = search.pointer("/mixed/steps").and_then(Json::as_f64).expect("it counts steps");
    println!("| {name} | {:.0} |", steps / time.as_secs_f64());
}

impl<'a> Mistake<'a> {
    fn read(line: &'a str) -> Self {
        match line.split(" ¦ ").map(str::trim).collect::<Vec<_>>()[..] {
            [name, seconds, arguments] => Self { name, seconds, arguments, change: None },
            [name, seconds, arguments, right, wrong] => {
                Self { name, seconds, arguments, change: Some((right, wrong)) }
            }
            _ => panic!("expected three or five columns: {line}"),
        }
    }

    /// Plants the mistake, searches for it with some seeds, and prints a row of the table.
    fn measure(&self, description: &str, folder: &Path, seeds: usize) {
        let file = folder.join(self.arguments.split(' ').next().expect("it names a file"));
        let text = fs::read_to_string(&file).expect("the example is there");
        if let Some((right, wrong)) = self.change {
            assert_eq!(text.matches(right).count(), 1, "{}: `{right}`", self.name);
            fs::write(&file, text.replace(right, wrong)).expect("it is a copy");
        }
        let mut times: Vec<Duration> = (0..seeds).filter_map(|it| self.find(folder, it)).collect();
        fs::write(&file, text).expect("it is a copy");
        times.sort();
        let seconds = |rank: usize| match times.get(rank) {
            Some(time) => format!("{:.1} s", time.as_secs_f64()),
            None => "not found".to_owned(),
        };
        // The mistakes of real systems have texts of their own, with the name of the mistake.
        let example = file.file_stem().expect("it names a file");
        let label =
            if example == self.name { String::new() } else { format!("{}: ", example.display()) };
        println!(
            "| `{}` | {label}{description} | {} of {seeds} | {} | {} | {} |",
            self.name,
            times.len(),
            seconds(0),
            seconds(seeds / 2),
            seconds(seeds - 1)
        );
    }

    /// The time until a search reports a violation or a stall, if it does.
    fn find(&self, folder: &Path, seed: usize) -> Option<Duration> {
        let seconds = std::env::var("EVC_SECONDS").unwrap_or_else(|_| self.seconds.to_owned());
        let limits = ["--time", &seconds, "--seed", &seed.to_string()];
        let (search, time) = verify(folder, self.arguments, &limits);
        let has_run = |path| search.pointer(path).is_some_and(Json::is_object);
        (has_run("/run") || has_run("/mixed/stall")).then_some(time)
    }
}
