//! Compiles packages with cargo.

use std::ffi::OsString;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use super::cache::{BYTES_MAX, Cache, Sharing};
use super::files::Files;
use crate::failure::{Failure, Outcome, environment};
use crate::terminal;

/// A variable with the digest of a package's own sources, which its copy in a cache reads. Cargo
/// then compiles each other text anew, even if the times of its files say that nothing has changed.
const SOURCES_VARIABLE: &str = "EVC_SOURCES";

/// Compiles the package that has these files in a folder, and shows cargo's progress. Returns the
/// path of the program, in the package's own folder `target`.
///
/// Cargo works in a [cache](super::cache): in the target folder of the user's cargo settings, or
/// else in the user's cache folder. If that cannot be written, the package gets a cache of its own.
pub fn compile(folder: &Path, files: &Files) -> Outcome<PathBuf> {
    let shared = match setting(folder)? {
        Some(target) => Some(target.join("evc-builds")),
        None => evc_lsp::cache_folder().map(|cache| cache.join("evc/builds")),
    };
    compile_with(shared.as_deref(), folder, files)
}

fn compile_with(shared: Option<&Path>, folder: &Path, files: &Files) -> Outcome<PathBuf> {
    let runtime = files.digest("runtime/");
    let mut copy = files.clone();
    let main = copy.0.iter_mut().find(|(path, _)| path == "src/main.rs");
    let (_, main) = main.expect("a package has a program");
    *main += &format!("\nconst _: &str = env!({SOURCES_VARIABLE:?});\n");
    let fill = |place: &Path, sharing| {
        let filled = Cache::lock(place, sharing).and_then(|cache| {
            cache.shrink(runtime, BYTES_MAX)?;
            copy.write(&cache.entry(runtime)).map(|()| cache)
        });
        filled.map_err(|error| format!("cannot write to `{}`: {error}", place.display()))
    };
    let shared = shared.ok_or_else(|| "the user has no cache folder".to_owned());
    let cache = match shared.and_then(|shared| fill(shared, Sharing::Shared)) {
        Ok(cache) => cache,
        Err(why) => {
            note(&format!("{why}; this package compiles a runtime of its own"))?;
            fill(&folder.join("target/evc-builds"), Sharing::Private).map_err(environment)?
        }
    };
    let entry = cache.entry(runtime);
    if !cache.has(runtime) {
        note(&format!(
            "cargo now compiles the runtime of evc, which takes a few minutes. This happens once: \
             later builds find it in `{}`",
            entry.display()
        ))?;
    }

    let target = entry.join("target");
    let mut build = cargo(&entry, "build");
    build.args(["--release", "--message-format=json-render-diagnostics", "--target-dir"]);
    build.arg(&target).env("CARGO_BUILD_BUILD_DIR", "{workspace-root}/target");
    build.env(SOURCES_VARIABLE, files.digest("src/").to_string());
    build.args(terminal::chosen().into_iter().flat_map(|color| ["--color", color]));
    let ended = output(build.stderr(Stdio::inherit()), folder)?;
    if !ended.status.success() {
        return Err(explain_failed_build(folder, &entry));
    }
    let program = program(&ended.stdout)?;
    cache
        .record_use(runtime)
        .map_err(|error| environment(format!("cannot write to `{}`: {error}", entry.display())))?;
    deliver(&program, &target, &folder.join("target")).map_err(|error| {
        environment(format!("cannot copy `{}` to its package: {error}", program.display()))
    })
}

/// Returns the error for the package in `folder`, after cargo has failed to build its `copy`.
fn explain_failed_build(folder: &Path, copy: &Path) -> Failure {
    let folder = folder.display();
    if lacks_dependencies(copy) {
        let failure = format!("cargo could not download the crates that `{folder}` depends on");
        return environment(failure).help(format!(
            "run `cargo fetch` in `{folder}` once while cargo can reach its registry; or use \
             `evc build --variant interpreted`, which needs no crates"
        ));
    }
    environment(format!("cargo could not compile the package in `{folder}`")).help(format!(
        "cargo worked on a copy in `{}`; if that folder is the cause, remove it or set \
         `CARGO_TARGET_DIR`",
        copy.display()
    ))
}

/// Whether a package needs crates that are not on this machine. `cargo tree` needs the same crates
/// as a build, but compiles nothing.
fn lacks_dependencies(folder: &Path) -> bool {
    cargo(folder, "tree").arg("--offline").output().is_ok_and(|ended| !ended.status.success())
}

fn note(text: &str) -> Outcome {
    writeln!(io::stderr(), "note: {text}").map_err(environment)
}

/// Whether cargo is installed.
pub fn has_cargo() -> bool {
    Command::new(cargo_program()).arg("--version").output().is_ok()
}

fn cargo_program() -> OsString {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}

/// A cargo command for the package in a folder.
fn cargo(folder: &Path, command: &str) -> Command {
    let mut cargo = Command::new(cargo_program());
    cargo.arg(command).arg("--manifest-path").arg(folder.join("Cargo.toml"));
    cargo
}

fn output(cargo: &mut Command, folder: &Path) -> Outcome<Output> {
    cargo.output().map_err(|error| {
        environment(format!(
            "the package was written to `{}`, but cargo cannot be run: {error}",
            folder.display()
        ))
        .help(
            "install Rust; `evc run`, `--engine interp` and `evc build --variant interpreted` need \
             none",
        )
    })
}

/// The target folder in the user's cargo settings, if any: `CARGO_TARGET_DIR`, or an entry in a
/// settings file.
fn setting(folder: &Path) -> Outcome<Option<PathBuf>> {
    let mut metadata = cargo(folder, "metadata");
    let ended = output(metadata.args(["--no-deps", "--format-version", "1"]), folder)?;
    if !ended.status.success() {
        let folder = folder.display();
        let why = String::from_utf8_lossy(&ended.stderr);
        return Err(environment(format!("cargo cannot read the package in `{folder}`: {why}")));
    }
    let told: Value = serde_json::from_slice(&ended.stdout).map_err(environment)?;
    let place = told.get("target_directory").and_then(Value::as_str).map(PathBuf::from);
    let place = place.ok_or_else(|| environment("cargo does not report its target directory"))?;
    let is_usual = place.file_name().is_some_and(|name| name == "target")
        && place.parent().and_then(|parent| fs::canonicalize(parent).ok())
            == fs::canonicalize(folder).ok();
    Ok((!is_usual).then_some(place))
}

/// The program that cargo reports to have built. Its path varies, because the user's cargo settings
/// may select a target.
fn program(messages: &[u8]) -> Outcome<PathBuf> {
    let messages = String::from_utf8_lossy(messages);
    let program = messages.lines().rev().find_map(|line| {
        let message: Value = serde_json::from_str(line).ok()?;
        Some(PathBuf::from(message.get("executable")?.as_str()?))
    });
    program.ok_or_else(|| environment("cargo does not report the path of the program"))
}

/// Copies a program from the target folder `place` to the same relative path in `out`, unless it is
/// already there. Returns the new path.
fn deliver(program: &Path, place: &Path, out: &Path) -> io::Result<PathBuf> {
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
