//! Large texts and little memory: a command succeeds or ends with an error, and never aborts.
//!
//! The size of the program depends on its profile, so the tests search for the limits that matter.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::command::{Ended, SPEC, end_of, folder, root};

/// A mebibyte in KiB, the unit of `ulimit`.
const MIB: u32 = 1024;

/// The size of a page in KiB.
const PAGE: u32 = 4;

const NO_MEMORY: &str =
    "error: not enough memory: allow more, as with `ulimit -v` and `ulimit -d`\n";
const NO_STACK: &str =
    "error: not enough address space for another stack: allow more, as with `ulimit -v`\n";

/// The command with a limit of `ulimit`, in KiB.
fn limited(option: &str, kib: u32, arguments: &[&str]) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", &format!("ulimit -c 0 && ulimit {option} {kib} && exec \"$0\" \"$@\"")]);
    command.arg(env!("CARGO_BIN_EXE_evc")).args(arguments).current_dir(root());
    command
}

/// Runs the command with a limit of `ulimit`, in KiB.
pub fn within(option: &str, kib: u32, arguments: &[&str]) -> Ended {
    end_of(&mut limited(option, kib, arguments), b"")
}

/// The least address space in KiB in which the system starts the program, found by bisection.
fn program_size() -> u32 {
    let sizes: Vec<u32> = (0..1024 * MIB).step_by(PAGE as usize).collect();
    let starts = |kib| matches!(within("-v", kib, &["--version"]).status, Some(0 | 2));
    *sizes.get(sizes.partition_point(|kib| !starts(*kib))).expect("a gibibyte is enough")
}

/// Checks the ring within an address space, and returns the last line of its error, if it fails.
fn error_within(kib: u32) -> Option<&'static str> {
    let ended = within("-v", kib, &["check", SPEC]);
    let error = [NO_MEMORY, NO_STACK].into_iter().find(|error| ended.err.ends_with(error));
    assert_eq!(ended.status, Some(error.map_or(0, |_| 2)), "{kib} KiB: {}", ended.err);
    error
}

#[test]
#[ignore = "slow"]
fn each_small_address_space_is_enough_or_an_error() {
    let least = program_size() + MIB;
    let errors =
        Vec::from_iter((0..40).map(|mib| (least + mib * MIB, error_within(least + mib * MIB))));
    // The limit at which the first stack just fits, so that nothing is left to start its thread.
    let is_edge = |pair: &&[(u32, _)]| [pair[0].1, pair[1].1] == [Some(NO_STACK), Some(NO_MEMORY)];
    let edge = errors.windows(2).find(is_edge).unwrap_or_else(|| panic!("{errors:?}"));
    for kib in (edge[0].0..edge[1].0).step_by(PAGE as usize) {
        assert!(error_within(kib).is_some(), "{kib} KiB");
    }
}

/// With a reserve, the allocator still has memory when the system refuses a thread's signal stack.
#[test]
fn a_thread_that_cannot_start_is_an_error() {
    let version = |kib| {
        end_of(limited("-d", kib, &["--version"]).env("MIMALLOC_RESERVE_OS_MEMORY", "32MiB"), b"")
    };
    let sizes: Vec<u32> = (44 * MIB..128 * MIB).step_by(PAGE as usize).collect();
    let ended = version(sizes[sizes.partition_point(|kib| version(*kib).err == NO_STACK) + 1]);
    assert_eq!((ended.status, &*ended.err), (Some(2), NO_MEMORY));
}

/// Writes a specification with one list, three bytes for each element, and returns its path.
fn with_list(folder: &Path, length: usize) -> String {
    let path = folder.join("list.evml");
    let text = format!("specification list\nlet ones = [1{}] ;;\n", "; 1".repeat(length - 1));
    fs::write(&path, text).expect("the folder is there");
    path.display().to_string()
}

#[test]
fn a_text_that_needs_more_memory_is_an_error() {
    let folder = folder("memory-lack");
    let ended = within("-d", 64 * MIB, &["check", &with_list(&folder, 1_000_000)]);
    assert_eq!((ended.status, &*ended.err), (Some(2), NO_MEMORY));
}

#[test]
#[ignore = "long"]
fn the_memory_for_a_list_is_linear_in_its_length() {
    let folder = folder("memory-linear");
    for length in [62_500, 250_000, 1_000_000] {
        let path = with_list(&folder, length as usize);
        let ended = within("-d", 128 * MIB + length, &["check", &path]);
        assert_eq!(ended.status, Some(0), "{length}: {}", ended.err);
    }
}

#[test]
fn a_text_above_the_limit_is_refused_before_its_end() {
    for command in ["check", "fmt", "sim", "verify"] {
        let ended = within("-d", 256 * MIB, &[command, "/dev/zero"]);
        let error = "error: `/dev/zero` is too large: a source file may have at most 16 MiB\n";
        assert!(ended.status == Some(2) && ended.err.starts_with(error), "{}", ended.err);
    }
}
