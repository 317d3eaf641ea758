//! Keeps `src/spec.rs` up to date: runs evc to regenerate it from the specification.

use std::fs::File;
use std::io;
use std::process::{Command, exit};

const SPECIFICATION: &str = "NAME.evml";
const MODULE: &str = "src/spec.rs";

fn main() {
    let order = ["build", SPECIFICATION, "--emit", "rust", "--out", MODULE];
    let before = std::fs::read_to_string(MODULE).unwrap_or_default();
    // evc tells cargo to run this script again after an upgrade of evc.
    let evc = Command::new("evc").args(order).status();

    // The module lists each file that it was generated from, with a digest.
    let module = std::fs::read_to_string(MODULE).unwrap_or_default();
    let texts = module
        .lines()
        .filter_map(|line| line.strip_prefix("//! text "));
    let texts: Vec<_> = texts.filter_map(|text| text.split_once(' ')).collect();
    println!("cargo::rerun-if-changed={SPECIFICATION}");
    println!("cargo::rerun-if-changed={MODULE}");
    for (_, path) in &texts {
        println!("cargo::rerun-if-changed={path}");
    }
    match evc {
        Ok(status) if status.success() => {
            if module != before
                && let Err(error) = backdate()
            {
                println!("cargo::warning=cannot set the time of `{MODULE}`: {error}");
            }
        }
        // evc has reported what is wrong.
        Ok(_) => exit(1),
        Err(error) => {
            println!("cargo::rerun-if-env-changed=PATH");
            let changed = texts.iter().find(|(old, path)| digest(path) != *old);
            let changed = changed.map(|(_, path)| *path);
            if let Some(path) = changed.or(texts.is_empty().then_some(SPECIFICATION)) {
                println!(
                    "cargo::error=`{MODULE}` is outdated: `{path}` has changed, and evc, which \
                     regenerates it, cannot be run: {error}. Is evc on your PATH?"
                );
            }
        }
    }
}

/// Gives the module the time of the specification. If it were newer than the start of this script,
/// cargo would run the script and compile the project once more.
fn backdate() -> io::Result<()> {
    let time = std::fs::metadata(SPECIFICATION)?.modified()?;
    File::options().write(true).open(MODULE)?.set_modified(time)
}

/// The digest of a file, independent of its line ends: 64-bit FNV-1a.
fn digest(path: &str) -> String {
    let text = std::fs::read_to_string(path).unwrap_or_default();
    let bytes = text.trim_start_matches('\u{feff}').bytes();
    let digest = bytes
        .filter(|byte| *byte != b'\r')
        .fold(0xcbf2_9ce4_8422_2325, |digest, byte| {
            (digest ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
        });
    format!("{digest:016x}")
}
