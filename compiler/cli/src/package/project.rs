//! The projects of `evc new`, each of which has a copy of the runtime.

use std::path::Path;
use std::{fs, io};

use super::files::Files;
use super::runtime::{runtime_files, source_folders};
use crate::failure::{Failure, Outcome, environment_error};

/// The paths, within a project, of the generated module and of the runtime's `lib.rs`.
pub const MODULE: &str = "src/spec.rs";
pub const RUNTIME: &str = "runtime/core/src/lib.rs";

/// Fails if `out` is the module of a project whose runtime differs from that of this program.
/// Generated code fits only the runtime with which it was tested.
pub fn check_project_runtime(out: &Path) -> Outcome {
    let Some(project) = project_of_module(out) else { return Ok(()) };
    if !has_runtime(project)? {
        return Ok(());
    }
    for (path, expected) in runtime_files() {
        // Git may have changed the ends of the lines.
        let found = read_project_file(project, &path)?;
        if !found.is_some_and(|found| found.lines().eq(expected.lines())) {
            let folder = std::path::absolute(Path::new(".").join(project))
                .map_err(|error| cannot("find", project, &error))?;
            let problem = format!(
                "the runtime of this project is not that of evc {}: `{path}` differs",
                env!("CARGO_PKG_VERSION")
            );
            let help = format!("run `evc new --renew .` in `{}`", folder.display());
            return Err(environment_error(problem).help(help));
        }
    }
    Ok(())
}

/// Replaces the runtime of `project` by that of this program. No other file changes: cargo brings
/// the lock file up to date by itself.
pub fn renew_project_runtime(project: &Path) -> Outcome {
    if !has_runtime(project)? {
        let problem = format!("`{}` has no copy of evc's runtime", project.display());
        return Err(environment_error(problem)
            .help("name the folder that `evc new` has created, with `Cargo.toml` and `runtime`"));
    }
    let files = Files(runtime_files());
    files.write(project).map_err(|error| cannot("write to", project, &error))?;
    // The other version may have had further modules.
    for folder in source_folders() {
        for entry in walkdir::WalkDir::new(project.join(folder)).contents_first(true) {
            let entry = entry.map_err(environment_error)?;
            let path = entry.path();
            let is_current = files.0.iter().any(|(own, _)| project.join(own) == path);
            if path.extension().is_some_and(|ending| ending == "rs") && !is_current {
                fs::remove_file(path).map_err(|error| cannot("remove", path, &error))?;
            } else if fs::read_dir(path).is_ok_and(|mut entries| entries.next().is_none()) {
                fs::remove_dir(path).map_err(|error| cannot("remove", path, &error))?;
            }
        }
    }
    Ok(())
}

/// Returns the folder of the project whose generated module is `out`, judging by the path alone.
fn project_of_module(out: &Path) -> Option<&Path> {
    out.ancestors().nth(2).filter(|_| out.ends_with(MODULE))
}

/// Returns whether `project` has a copy of the runtime, and not a crate of the user in its place.
fn has_runtime(project: &Path) -> Outcome<bool> {
    Ok(read_project_file(project, RUNTIME)?.is_some_and(|text| text.contains("evml")))
}

/// Reads `file` in `project`. Returns `None` if there is no such file.
pub fn read_project_file(project: &Path, file: &str) -> Outcome<Option<String>> {
    let path = project.join(file);
    match fs::read_to_string(&path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(cannot("read", &path, &error)),
    }
}

fn cannot(action: &str, path: &Path, error: &io::Error) -> Failure {
    environment_error(format!("cannot {action} `{}`: {error}", path.display()))
}
