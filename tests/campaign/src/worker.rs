//! Workers: processes that compare the engines on some files, and print a verdict for each.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::comparison::Subject;
use crate::engine::Installer;
use crate::verdict::{Failure, Verdict, caught, from_line, shorten_panics, to_line};

/// The first argument of a worker. The others are its files.
pub const WORK: &str = "work";

/// A script that runs its arguments with a limit on processor time, so that an endless loop fails.
/// A batch takes a few seconds.
const LIMITED: &str = r#"ulimit -t 120 && exec "$@""#;

/// The distance between the seeds whose modules `event_class!` makes. They get no injected faults.
pub const MACRO_PERIOD: u64 = 7;

/// The main function of a worker. A worker for generated Rust has an installer for each file, by
/// the file's name without its ending.
///
/// # Panics
/// If a file cannot be read.
pub fn work(installers: Option<&[(&str, Installer)]>) {
    shorten_panics();
    evc_runtime::stack::ample(|| {
        for file in std::env::args_os().skip(2).map(PathBuf::from) {
            let text = std::fs::read_to_string(&file).expect("the campaign has written the file");
            let installer = installers.map(|all| {
                let own = all.iter().find(|(name, _)| *name == stem(&file));
                own.expect("the worker has a module for each file").1
            });
            // The other engines then read the Rust file as a command does.
            let subject = || {
                if installer.is_some() && uses_macro(&text) {
                    Subject::of_rust_file(&file.with_extension("rs"))
                } else {
                    Subject::new(&text)
                }
            };
            let verdict = caught(|| subject()?.compare(seed(&text), installer));
            println!("{}", to_line(&verdict));
        }
    });
}

/// The name of a file without its ending.
pub fn stem(file: &Path) -> &str {
    file.file_stem().and_then(|stem| stem.to_str()).expect("the campaign has named the file")
}

/// The first line of a specification. It keeps the runs the same while the text shrinks.
pub fn heading(seed: u64) -> String {
    format!("(* seed {seed} *)\n")
}

/// The seed in the [`heading`] of a text, or 0 for a text without one.
pub fn seed(text: &str) -> u64 {
    let seed = text.strip_prefix("(* seed ").and_then(|rest| rest.split(' ').next());
    seed.map_or(0, |seed| seed.parse().expect("a seed is a number"))
}

/// Whether `event_class!` makes the module of a text.
pub fn uses_macro(text: &str) -> bool {
    seed(text) % MACRO_PERIOD == 1
}

/// The verdicts of a worker on some files. If it dies, its current file fails, and a new worker
/// takes the rest.
pub fn verdicts(worker: &Path, files: &[PathBuf]) -> Vec<Verdict> {
    let mut verdicts = Vec::new();
    while let Some(rest @ [_, ..]) = files.get(verdicts.len()..) {
        let mut shell = Command::new("sh");
        let output = shell.args(["-c", LIMITED, "sh"]).arg(worker).arg(WORK).args(rest).output();
        let output = output.unwrap_or_else(|error| panic!("{}: {error}", worker.display()));
        let errors = String::from_utf8_lossy(&output.stderr);
        let with_errors =
            |Failure { kind, details }| Failure::new(kind, format!("{details}\n{errors}"));
        let lines = String::from_utf8_lossy(&output.stdout);
        verdicts.extend(lines.lines().map_while(from_line).map(|it| it.map_err(with_errors)));
        if verdicts.len() < files.len() {
            let kind = format!("the worker ends with {}", output.status);
            verdicts.push(Err(Failure::new(kind, errors)));
        }
    }
    verdicts
}
