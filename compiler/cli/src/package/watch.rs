//! Tells cargo that the module of a project depends on the evc that has generated it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use super::project::{MODULE, RUNTIME, read_project_file};
use crate::failure::{Outcome, environment_error};

/// The build script of a project.
const SCRIPT: &str = "build.rs";

/// Returns the `cargo:rerun-if-…` lines that make cargo rerun a project's build script when evc or
/// the runtime changes. The result is empty unless that script has started this program.
///
/// # Errors
/// If the script cannot be read, or this program cannot be found.
pub fn cargo_instructions(out: &Path) -> Outcome<String> {
    // Cargo sets this variable only for build scripts. A script without `rerun-if-changed` depends
    // on all files of its package, and printing such an instruction would turn that off.
    let is_in_script = env::var_os("CARGO_CFG_TARGET_OS").is_some()
        && out == Path::new(MODULE)
        && read_project_file(Path::new("."), SCRIPT)?
            .is_some_and(|script| script.contains("rerun-if-changed"));
    if !is_in_script {
        return Ok(String::new());
    }
    let program = env::current_exe()
        .map_err(|error| environment_error(format!("cannot find the program of evc: {error}")))?;
    let programs = [program].into_iter().chain(find_evc_on_path());
    let mut watched: BTreeSet<PathBuf> = programs.map(upgrade_watch_path).collect();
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
fn find_evc_on_path() -> Option<PathBuf> {
    let name = format!("evc{}", env::consts::EXE_SUFFIX);
    let folders = env::var_os("PATH")?;
    env::split_paths(&folders).map(|folder| folder.join(&name)).find(|path| path.is_file())
}

/// Returns the path whose modification time changes when `program` is upgraded. That is its
/// directory, because a package manager gives the program its release time, which may be before the
/// last build. But if the directory has subdirectories, returns `program`: cargo scans recursively,
/// which would be too slow or include the project.
fn upgrade_watch_path(program: PathBuf) -> PathBuf {
    let is_file = |entry: io::Result<fs::DirEntry>| {
        entry.and_then(|entry| entry.file_type()).is_ok_and(|kind| !kind.is_dir())
    };
    match program.parent() {
        Some(folder) if fs::read_dir(folder).is_ok_and(|mut all| all.all(is_file)) => folder.into(),
        _ => program,
    }
}
