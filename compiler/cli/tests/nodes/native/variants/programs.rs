//! The programs of the variants of 2/3-consensus.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{OnceLock, PoisonError};

use serde_json::Value;

use crate::command::{QUICK, end_of, evc, folder, root};
use crate::native::{WRITER, built, compiled_in, workplace};

/// The specification, relative to the repository's root.
pub const TWO_THIRDS: &str = "examples/two-thirds/two-thirds.evml";

/// The names of the variants.
pub const VARIANTS: [&str; 4] = ["default", "no-passes", "unoptimised", "interpreted"];

/// Settings of cargo that optimise the default program itself, but not the runtime, which all tests
/// share.
const SETTINGS: &str = "[profile.release.package.two-thirds]\nopt-level = 3\n";

/// The program of a variant. All are built at the first call.
pub fn program(variant: &str) -> &'static Path {
    static PROGRAMS: OnceLock<[PathBuf; 4]> = OnceLock::new();
    let programs = PROGRAMS.get_or_init(|| {
        built();
        let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
        VARIANTS.map(build)
    });
    let number = VARIANTS.iter().position(|own| *own == variant);
    number.and_then(|number| programs.get(number)).expect("it is a variant")
}

fn build(variant: &str) -> PathBuf {
    let home = folder(&format!("variant {variant}"));
    if variant == "default" {
        fs::create_dir(home.join(".cargo")).expect("a new folder");
        fs::write(home.join(".cargo/config.toml"), SETTINGS).expect("a new folder");
    }
    // The variant without optimisation must not depend on the environment.
    let level = if variant == "unoptimised" { "3" } else { QUICK.1 };
    let run = |command: &mut Command| {
        command.current_dir(&home).env(QUICK.0, level).env("CARGO_NET_OFFLINE", "true");
        let ended = end_of(command.env("CARGO_TARGET_DIR", compiled_in()), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        assert!(!ended.err.contains("warning"), "{}", ended.err);
        ended.out
    };
    let package = workplace().join("target/evc/simulated");
    let out = if variant == "interpreted" { &home } else { &package };
    let mut command = evc(&["build", "--tls", "--variant", variant, "--out"]);
    let program = run(command.arg(out).arg(root().join(TWO_THIRDS)));
    let highest = || {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["build", "--release", "--message-format=json", "--manifest-path"]);
        levels(&run(cargo.arg(package.join("Cargo.toml")))).pop_last()
    };
    match variant {
        "default" => assert_eq!(highest().as_deref(), Some("3")),
        "unoptimised" => assert_eq!(highest().as_deref(), Some("0")),
        _ => {}
    }
    PathBuf::from(program.trim_end())
}

/// The levels of optimisation in the messages of cargo.
fn levels(messages: &str) -> BTreeSet<String> {
    let level = |line| {
        let message: Value = serde_json::from_str(line).expect("cargo writes JSON");
        Some(message.pointer("/profile/opt_level")?.as_str()?.to_owned())
    };
    messages.lines().filter_map(level).collect()
}
