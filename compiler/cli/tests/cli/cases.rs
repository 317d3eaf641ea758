//! Case files: each folder of `tests/verdicts` has small specifications, and a `session.txt` with
//! commands, their outputs and their exit statuses.
//!
//! A line that begins with `$ evc` is a command; its words are separated by spaces. Lines that
//! begin with `#` before a command are comments. `EVC_CASE=NAME` replays one folder.
//!
//! The library answers each command that only prints reports. The program then has to give the same
//! report as JSON, with its own threads and files. The program alone runs the other commands.

mod json;
mod library;

use std::fs;
use std::num::NonZeroUsize;
use std::panic::catch_unwind;
use std::path::Path;
use std::thread;

use evc_api::Memory;
use expect_test::expect_file;

use crate::command::{Ended, end_of, evc, folder, root};
use crate::solver::has_solver;

const PROMPT: &str = "$ evc ";

/// The start of a line that sessions leave out, because its numbers depend on the passes of the IR.
const CONFIRMED: &str = "compiled as defined: ";

#[test]
fn sessions_have_their_outputs() {
    let only = std::env::var_os("EVC_CASE");
    let entries = fs::read_dir(root().join("tests/verdicts")).expect("the folder is there");
    let mut cases: Vec<_> = entries.map(|entry| entry.expect("it can be read").path()).collect();
    cases.retain(|case| case.is_dir() && only.as_ref().is_none_or(|only| case.ends_with(only)));
    cases.sort();
    assert!(!cases.is_empty(), "there is no such case");
    let threads = thread::available_parallelism().map_or(1, NonZeroUsize::get);
    let failed: Vec<_> = thread::scope(|scope| {
        let share = |first| {
            let cases = cases.iter().skip(first).step_by(threads);
            let fails = |case: &&std::path::PathBuf| catch_unwind(|| replay(case)).is_err();
            scope.spawn(move || cases.filter(fails).collect::<Vec<_>>())
        };
        let shares: Vec<_> = (0..threads).map(share).collect();
        shares.into_iter().flat_map(|share| share.join().expect("it catches panics")).collect()
    });
    assert!(failed.is_empty(), "see above for {failed:?}");
}

/// Runs the commands of a case in a copy of its folder, and compares the session.
fn replay(case: &Path) {
    let name = case.file_name().expect("a case has a name").to_string_lossy();
    let copy = folder(&format!("case-{name}"));
    for entry in fs::read_dir(case).expect("it is a folder") {
        let entry = entry.expect("it can be read");
        fs::copy(entry.path(), copy.join(entry.file_name())).expect("a case has only files");
    }
    let path = case.join("session.txt");
    let expected = fs::read_to_string(&path).expect("a case has a session");
    if expected.contains("$ evc prove ") && !has_solver() {
        return;
    }
    let mut session = String::new();
    for line in expected.lines() {
        if let Some(command) = line.strip_prefix(PROMPT) {
            session += &format!("{line}\n{}\n", transcript(command, &copy));
        } else if line.starts_with("# ") {
            session += &format!("{line}\n");
        }
    }
    assert!(session.contains(PROMPT), "the session of `{name}` has no command");
    expect_file![path].assert_eq(&format!("{}\n", session.trim_end()));
}

/// The output and the status of a command.
fn transcript(command: &str, folder: &Path) -> String {
    let words: Vec<&str> = command.split_whitespace().collect();
    let run = |more: &[&str]| {
        let Ended { status, out, err } = end_of(evc(&words).args(more).current_dir(folder), b"");
        (out, err, status.expect("no signal has ended the command"))
    };
    // The final random runs of `evc verify` hide mistakes of the search, so its verdicts have to be
    // the same without them.
    let has_runs = words.first() == Some(&"verify") && !words.contains(&"--runs");
    let without_runs = if has_runs { &["--runs", "0"][..] } else { &[] };
    let (out, err, status) = match texts(folder).and_then(|files| library::answer(&words, files)) {
        Some(library::Answered { out, err, json, status, written }) => {
            let (theirs, their_err, their_status) = run(&[without_runs, &["--json"]].concat());
            let context = format!("`evc {command}` with `--json`");
            assert_eq!((&their_err, their_status), (&err, status.into()), "{context}");
            match has_runs {
                true => assert_eq!(json::verdicts(&theirs), json::verdicts(&json), "{context}"),
                false => assert_eq!(theirs, json, "{context}"),
            }
            if words.first() != Some(&"sim") {
                json::check(&json, &out, status);
            }
            for (path, text) in written {
                assert_eq!(fs::read_to_string(folder.join(path)).ok(), Some(text));
            }
            (out, err, their_status)
        }
        None => {
            let (out, err, status) = run(&[]);
            if has_runs {
                assert_eq!(run(without_runs).2, status, "`evc {command} --runs 0`");
            }
            (out, err, status)
        }
    };
    assert!(!out.contains("The search missed this run"), "`evc {command}`:\n{out}");
    let out: String =
        out.split_inclusive('\n').filter(|line| !line.starts_with(CONFIRMED)).collect();
    format!("{out}{err}[status {status}]\n")
}

/// The files of a folder in memory, unless one of them is not UTF-8.
fn texts(folder: &Path) -> Option<Memory> {
    let text = |entry: std::io::Result<fs::DirEntry>| {
        let entry = entry.expect("the folder can be read");
        Some((entry.file_name().into_string().ok()?, fs::read_to_string(entry.path()).ok()?))
    };
    fs::read_dir(folder).expect("it is a folder").map(text).collect()
}
