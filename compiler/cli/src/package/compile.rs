//! Compiles packages with cargo.

use std::ffi::OsString;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use super::cache::{BYTES_MAX, Cache, Sharing};
use super::files::Files;
use crate::failure::{Failure, Outcome, environment_error};
use crate::terminal;

/// An environment variable with the digest of a package's own sources, which the copy in a cache
/// reads. Cargo then recompiles whenever the sources differ, even if the modification times suggest
/// no change.
const SOURCES_VARIABLE: &str = "EVC_SOURCES";

/// Compiles the package in `folder`, which consists of `files`, and shows cargo's progress. Returns
/// the path of the program, in the package's own `target` directory.
///
/// Cargo works in a [cache](super::cache): in the target directory from the user's cargo settings,
/// or else in the user's cache directory. If that cannot be written, the package gets a cache of
/// its own.
pub fn compile(folder: &Path, files: &Files) -> Outcome<PathBuf> {
    let shared = match configured_target_dir(folder)? {
        Some(target) => Some(target.join("evc-builds")),
        None => evc_lsp::cache_folder().map(|cache| cache.join("evc/builds")),
    };
    compile_in_cache(shared.as_deref(), folder, files)
}

/// Compiles the package in the cache at `shared`, or in a private cache if `shared` cannot be used.
/// Returns the path of the program.
fn compile_in_cache(shared: Option<&Path>, folder: &Path, files: &Files) -> Outcome<PathBuf> {
    let runtime = files.digest("runtime/");
    let mut copy = files.clone();
    let main = copy.0.iter_mut().find(|(path, _)| path == "src/main.rs");
    let (_, main) = main.expect("a package has a program");
    *main += &format!("\nconst _: &str = env!({SOURCES_VARIABLE:?});\n");
    let fill = |place: &Path, sharing| {
        let filled = Cache::lock(place, sharing).and_then(|cache| {
            cache.shrink(runtime, BYTES_MAX)?;
            copy.write(&cache.entry_path(runtime)).map(|()| cache)
        });
        filled.map_err(|error| format!("cannot write to `{}`: {error}", place.display()))
    };
    let shared = shared.ok_or_else(|| "the user has no cache folder".to_owned());
    let cache = match shared.and_then(|shared| fill(shared, Sharing::Shared)) {
        Ok(cache) => cache,
        Err(why) => {
            print_note(&format!(
                "{why}; cargo compiles evc's runtime separately for this package"
            ))?;
            fill(&folder.join("target/evc-builds"), Sharing::Private).map_err(environment_error)?
        }
    };
    let entry = cache.entry_path(runtime);
    if !cache.has_built(runtime) {
        print_note(&format!(
            "cargo now compiles the runtime of evc, which takes a few minutes. This happens once: \
             later builds find it in `{}`",
            entry.display()
        ))?;
    }

    let target = entry.join("target");
    let mut build = cargo_command(&entry, "build");
    build.args(["--release", "--message-format=json-render-diagnostics", "--target-dir"]);
    build.arg(&target).env("CARGO_BUILD_BUILD_DIR", "{workspace-root}/target");
    build.env(SOURCES_VARIABLE, files.digest("src/").to_string());
    build.args(terminal::forced_colour_option().into_iter().flat_map(|color| ["--color", color]));
    let ended = run_cargo(build.stderr(Stdio::inherit()), folder)?;
    if !ended.status.success() {
        return Err(explain_failed_build(folder, &entry));
    }
    let program = built_program_path(&ended.stdout)?;
    cache.record_use(runtime).map_err(|error| {
        environment_error(format!("cannot write to `{}`: {error}", entry.display()))
    })?;
    copy_program(&program, &target, &folder.join("target")).map_err(|error| {
        environment_error(format!("cannot copy `{}` to its package: {error}", program.display()))
    })
}

/// Returns the error for the package in `folder`, after cargo has failed to build its `copy`.
fn explain_failed_build(folder: &Path, copy: &Path) -> Failure {
    let folder = folder.display();
    if lacks_dependencies(copy) {
        let failure = format!("cargo could not download the crates that `{folder}` depends on");
        return environment_error(failure).help(format!(
            "run `cargo fetch` in `{folder}` once while cargo can reach its registry; or use \
             `evc build --variant interpreted`, which needs no crates"
        ));
    }
    environment_error(format!("cargo could not compile the package in `{folder}`")).help(format!(
        "cargo worked on a copy in `{}`; if that folder is the cause, remove it or set \
         `CARGO_TARGET_DIR`",
        copy.display()
    ))
}

/// Whether a package needs crates that are not on this machine. `cargo tree` needs the same crates
/// as a build, but compiles nothing.
fn lacks_dependencies(folder: &Path) -> bool {
    cargo_command(folder, "tree")
        .arg("--offline")
        .output()
        .is_ok_and(|ended| !ended.status.success())
}

fn print_note(text: &str) -> Outcome {
    writeln!(io::stderr(), "note: {text}").map_err(environment_error)
}

/// Whether cargo is installed.
pub fn has_cargo() -> bool {
    Command::new(cargo_program()).arg("--version").output().is_ok()
}

fn cargo_program() -> OsString {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}

/// Returns the cargo subcommand `command` for the package in `folder`, ready to run.
fn cargo_command(folder: &Path, command: &str) -> Command {
    let mut cargo = Command::new(cargo_program());
    cargo.arg(command).arg("--manifest-path").arg(folder.join("Cargo.toml"));
    cargo
}

/// Runs `cargo` and collects its output. If it cannot be started, the error names the package in
/// `folder`.
fn run_cargo(cargo: &mut Command, folder: &Path) -> Outcome<Output> {
    cargo.output().map_err(|error| {
        environment_error(format!(
            "the package was written to `{}`, but cargo cannot be run: {error}",
            folder.display()
        ))
        .help(
            "install Rust; `evc run`, `--engine interp` and `evc build --variant interpreted` need \
             none",
        )
    })
}

/// Returns the target directory that the user has configured with `CARGO_TARGET_DIR` or a cargo
/// settings file, or `None` for the default.
fn configured_target_dir(folder: &Path) -> Outcome<Option<PathBuf>> {
    let mut metadata = cargo_command(folder, "metadata");
    let ended = run_cargo(metadata.args(["--no-deps", "--format-version", "1"]), folder)?;
    if !ended.status.success() {
        let folder = folder.display();
        let why = String::from_utf8_lossy(&ended.stderr);
        return Err(environment_error(format!(
            "cargo cannot read the package in `{folder}`: {why}"
        )));
    }
    let told: Value = serde_json::from_slice(&ended.stdout).map_err(environment_error)?;
    let place = told.get("target_directory").and_then(Value::as_str).map(PathBuf::from);
    let place =
        place.ok_or_else(|| environment_error("cargo does not report its target directory"))?;
    let is_usual = place.file_name().is_some_and(|name| name == "target")
        && place.parent().and_then(|parent| fs::canonicalize(parent).ok())
            == fs::canonicalize(folder).ok();
    Ok((!is_usual).then_some(place))
}

/// Extracts the path of the built program from cargo's JSON `messages`. The path varies, because
/// the user's cargo settings may select a target.
fn built_program_path(messages: &[u8]) -> Outcome<PathBuf> {
    let messages = String::from_utf8_lossy(messages);
    let program = messages.lines().rev().find_map(|line| {
        let message: Value = serde_json::from_str(line).ok()?;
        Some(PathBuf::from(message.get("executable")?.as_str()?))
    });
    program.ok_or_else(|| environment_error("cargo does not report the path of the program"))
}

/// Copies `program` from the target directory `place` to the same relative path in `out`, unless an
/// equal file is already there. Returns the new path.
fn copy_program(program: &Path, place: &Path, out: &Path) -> io::Result<PathBuf> {
    let built = fs::canonicalize(program)?;
    let inside = built.strip_prefix(fs::canonicalize(place)?).map_err(io::Error::other)?;
    let path = out.join(inside);
    let is_there = fs::read(&path).is_ok_and(|old| fs::read(&built).is_ok_and(|new| old == new));
    if !is_there {
        // Renames the copy, because the old program may be running.
        let copy = path.with_extension("new");
        fs::create_dir_all(path.parent().unwrap_or(out))?;
        fs::copy(&built, &copy)?;
        fs::rename(&copy, &path)?;
    }
    Ok(path)
}

#[cfg(test)]
mod tests;
