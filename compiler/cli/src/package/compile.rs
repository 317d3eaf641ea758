//! Compiles packages with cargo.

use std::ffi::OsString;
use std::fs::{self, File, TryLockError};
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::failure::{Outcome, environment};
use crate::terminal;

/// Compiles the package in a folder, shows cargo's progress, and returns the path of the program.
/// The target folder is `place`, unless the user's cargo settings determine another one. Packages
/// with the same target folder share their compiled dependencies. The program is always copied to
/// the package's own folder `target`.
pub fn compile(folder: &Path, place: &Path) -> Outcome<PathBuf> {
    let place = setting(folder)?.unwrap_or_else(|| place.to_owned());
    if !place.exists() {
        let words = "cargo compiles it now; the first time takes longest";
        tell(&format!("The package is in `{}`; {words}.", folder.display()));
    }
    let failed = |error| environment(format!("cannot write to `{}`: {error}", place.display()));
    fs::create_dir_all(&place).map_err(failed)?;
    let _turn = turn(&place).map_err(failed)?;
    let mut build = cargo(folder, "rustc");
    build.args(["--release", "--message-format=json-render-diagnostics", "--target-dir"]);
    build.arg(&place);
    build.args(terminal::chosen().into_iter().flat_map(|color| ["--color", color]));
    build.args(["--", "--cfg", &identity(folder)?]);
    let ended = output(build.stderr(Stdio::inherit()), folder)?;
    if !ended.status.success() {
        let folder = folder.display();
        return Err(environment(format!("cargo could not compile the package in `{folder}`")));
    }
    let program = program(&ended.stdout)?;
    deliver(&program, &place, &folder.join("target")).map_err(|error| {
        environment(format!("cannot copy `{}` to its package: {error}", program.display()))
    })
}

/// A configuration option for rustc that only the package in this folder has. Without it, cargo
/// confuses packages of one name in a target folder: it compares only the times of their files, and
/// takes the program of one package for that of an older one. Dependencies do not get the option.
fn identity(folder: &Path) -> Outcome<String> {
    let path = fs::canonicalize(folder)
        .map_err(|error| environment(format!("cannot read `{}`: {error}", folder.display())))?;
    let digest = Sha256::digest(path.as_os_str().as_encoded_bytes());
    Ok(format!("evc_package_{}", evc_config::hexadecimal(&digest)))
}

/// Prints a note to a terminal, so that the user knows why the command is waiting.
fn tell(words: &str) {
    if std::io::stderr().is_terminal() {
        let _ = writeln!(std::io::stderr(), "{words}");
    }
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

/// Waits until no other evc compiles in this target folder, and locks the folder until the returned
/// file is dropped. Programs with the same name overwrite each other there, so each must be copied
/// before the lock is released.
fn turn(place: &Path) -> std::io::Result<File> {
    let file = File::create(place.join("evc.lock"))?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => {
            tell("Waiting for another evc that is compiling a package.");
            file.lock()?;
        }
        // Some file systems do not support locks. Cargo also works without them there.
        Err(TryLockError::Error(_)) => {}
    }
    Ok(file)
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
fn deliver(program: &Path, place: &Path, out: &Path) -> std::io::Result<PathBuf> {
    let built = fs::canonicalize(program)?;
    let inside = built.strip_prefix(fs::canonicalize(place)?).map_err(std::io::Error::other)?;
    let path = out.join(inside);
    let is_there = fs::canonicalize(&path).is_ok_and(|there| there == built)
        || fs::read(&path).is_ok_and(|old| fs::read(&built).is_ok_and(|new| old == new));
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
