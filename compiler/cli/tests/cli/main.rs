//! The command line: results, diagnostics and exit statuses, as scripts and people see them.
//!
//! A module is named after a command, or after a topic that concerns all commands.
//! `UPDATE_EXPECT=1` updates the expected texts of the tests that run.

mod blocks;
mod build;
mod cases;
mod conform;
mod diagnostics;
mod discovery;
mod docs;
mod drive;
mod encodings;
mod examples;
mod history;
mod kit;
mod laws;
mod library;
mod machine;
#[cfg(target_os = "linux")]
mod memory;
mod overwriting;
mod prove;
mod repl;
mod results;
mod rust_files;
mod sim;
mod statuses;
mod terminals;
mod tools;
mod verify;

use evc_tests::{command, solver};

/// The configuration of a ring of three, relative to the repository's root.
const CONFIG: &str = "examples/leader-ring/three.toml";

/// The output of a run of the ring example, without the verdicts on its properties at the end.
fn without_verdicts(out: &str) -> String {
    let verdicts = ["{\"claim\":", "invariant ", "guarantee "];
    let is_kept = |line: &&str| !verdicts.iter().any(|start| line.starts_with(start));
    out.split_inclusive('\n').filter(is_kept).collect()
}
