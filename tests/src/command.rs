//! Runs the command as a user does: in a separate process, started at the root of the repository.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub use crate::root;

/// The ring example, relative to the repository's root.
pub const SPEC: &str = "examples/leader-ring/leader-ring.evml";

/// Has cargo compile generated programs without optimising them, in a third of the time. All
/// commands with one target folder need the same.
pub const QUICK: (&str, &str) = ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0");

/// Cargo's folder for the profile of the running test, such as `target/debug`.
fn built() -> PathBuf {
    let test = std::env::current_exe().expect("a running program has a path");
    test.ancestors().nth(2).expect("a test program is in the folder `deps`").to_owned()
}

/// The command. Cargo builds it for the tests of its own package, and names it when it runs them.
fn program() -> PathBuf {
    std::env::var_os("CARGO_BIN_EXE_evc").map_or_else(|| built().join("evc"), PathBuf::from)
}

/// The command with its arguments, not started yet. It does not depend on the terminal or on the
/// user's settings.
pub fn evc(arguments: &[&str]) -> Command {
    let mut command = Command::new(program());
    command.args(arguments).current_dir(root()).env(QUICK.0, QUICK.1);
    // Proofs keep their results there, and tests leave the user's folder alone.
    command.env("XDG_CACHE_HOME", built().with_file_name("tmp").join("cache"));
    for variable in ["COLUMNS", "NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "CI"] {
        command.env_remove(variable);
    }
    command
}

/// The result of a command.
#[derive(Debug)]
pub struct Ended {
    /// Its exit status.
    pub status: Option<i32>,
    /// What it wrote to standard output.
    pub out: String,
    /// What it wrote to standard error.
    pub err: String,
}

/// Runs the command with a text as standard input.
pub fn evc_reading(input: &[u8], arguments: &[&str]) -> Ended {
    end_of(&mut evc(arguments), input)
}

/// Runs the command without input.
pub fn run(arguments: &[&str]) -> Ended {
    evc_reading(b"", arguments)
}

/// Runs the command without input in another folder.
pub fn run_in(folder: &Path, arguments: &[&str]) -> Ended {
    end_of(evc(arguments).current_dir(folder), b"")
}

/// The standard output of the command, which must succeed and print no error or warning.
#[track_caller]
pub fn output(arguments: &[&str]) -> String {
    let Ended { status, out, err } = run(arguments);
    assert_eq!((status, err.as_str()), (Some(0), ""), "{arguments:?}");
    out
}

/// Runs a command, and waits until it ends.
pub fn end_of(command: &mut Command, input: &[u8]) -> Ended {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the command has been built and can be started");
    let mut stdin = child.stdin.take().expect("standard input is a pipe");
    // A command that does not read its input may have closed it.
    let _ = stdin.write_all(input);
    drop(stdin);
    let output = child.wait_with_output().expect("a child that was started can be waited for");
    let text = |bytes| String::from_utf8(bytes).expect("the command writes text");
    let ended =
        Ended { status: output.status.code(), out: text(output.stdout), err: text(output.stderr) };
    assert!(!ended.err.contains("panicked"), "the command panics: {}", ended.err);
    ended
}

/// Creates an empty folder for a test's files.
pub fn folder(name: &str) -> PathBuf {
    let folder = built().with_file_name("tmp").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("the folder for temporary files can be written");
    folder
}

/// The path of a file in a folder, as an argument of the command.
pub fn path(folder: &Path, name: &str) -> String {
    folder.join(name).to_str().expect("a path is text").to_owned()
}

/// Writes a file into a folder, and returns its [`path`].
pub fn file(folder: &Path, name: &str, text: &str) -> String {
    std::fs::write(folder.join(name), text).expect("the folder can be written");
    path(folder, name)
}
