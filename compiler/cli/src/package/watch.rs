//! Tells cargo that the module of a project depends on the evc that has generated it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use super::project::{MODULE, RUNTIME, project_file};
use crate::failure::{Outcome, environment};

/// The build script of a project.
const SCRIPT: &str = "build.rs";

/// The lines that make cargo run a project's build script again when evc or the runtime changes.
/// There are none unless that script has started this program.
///
/// The scripts of all releases pass on what evc prints, so old projects get these lines, too.
///
/// # Errors
/// If the script cannot be read, or this program cannot be found.
pub fn cargo_instructions(out: &Path) -> Outcome<String> {
    // Cargo sets this variable only for build scripts. A script that names no file depends on all
    // files of its package, and an instruction would end that.
    let is_in_script = env::var_os("CARGO_CFG_TARGET_OS").is_some()
        && out == Path::new(MODULE)
        && project_file(out, SCRIPT)?.is_some_and(|script| script.contains("rerun-if-changed"));
    if !is_in_script {
        return Ok(String::new());
    }
    let program = env::current_exe()
        .map_err(|error| environment(format!("cannot find the program of evc: {error}")))?;
    let programs = [program].into_iter().chain(launcher());
    let mut watched: BTreeSet<PathBuf> = programs.map(sign_of_upgrade).collect();
    if Path::new(RUNTIME).is_file() {
        watched.insert(RUNTIME.into());
    }
    let mut lines = "cargo:rerun-if-env-changed=PATH\n".to_owned();
    for path in watched {
        lines += &format!("cargo:rerun-if-changed={}\n", path.display());
    }
    Ok(lines)
}

/// The `evc` on the `PATH`, which may be a link or a script that starts this program.
fn launcher() -> Option<PathBuf> {
    let name = format!("evc{}", env::consts::EXE_SUFFIX);
    let folders = env::var_os("PATH")?;
    env::split_paths(&folders).map(|folder| folder.join(&name)).find(|path| path.is_file())
}

/// The path whose time changes when a program is replaced. A package gives a program the time of
/// its release, which may be before the last build, so this is the program's folder. But cargo
/// searches a folder at any depth, so one with further folders is too slow, or has the project.
fn sign_of_upgrade(program: PathBuf) -> PathBuf {
    let is_file = |entry: io::Result<fs::DirEntry>| {
        entry.and_then(|entry| entry.file_type()).is_ok_and(|kind| !kind.is_dir())
    };
    match program.parent() {
        Some(folder) if fs::read_dir(folder).is_ok_and(|mut all| all.all(is_file)) => folder.into(),
        _ => program,
    }
}
