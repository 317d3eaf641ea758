//! Starts rustc with the libraries that cargo has compiled for these tests.

use std::env::consts::{DLL_PREFIX, DLL_SUFFIX};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Where the libraries are that cargo has compiled for this test.
fn libraries() -> PathBuf {
    let program = std::env::current_exe().expect("a running program has a path");
    program.parent().expect("a program is in a folder").to_owned()
}

/// The latest library with such a name.
fn library(start: &str, ending: &str) -> PathBuf {
    let folder = libraries();
    let files = folder.read_dir().expect("the folder can be read").map(|file| {
        let path = file.expect("the folder can be read").path();
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default().to_owned();
        (path, name)
    });
    let found = files.filter(|(_, name)| name.starts_with(start) && name.ends_with(ending));
    let latest = found.max_by_key(|(path, _)| {
        let time = path.metadata().and_then(|file| file.modified());
        time.expect("the system knows when cargo has written a library")
    });
    latest.unwrap_or_else(|| panic!("`{start}…` is not in {}", folder.display())).0
}

/// Prepares rustc for a file of the package in a folder, to which paths in the macro are relative.
pub fn command(package: &Path) -> Command {
    let externs = [
        ("evc_macros", format!("{DLL_PREFIX}evc_macros-"), DLL_SUFFIX),
        ("evc_runtime", "libevc_runtime-".to_owned(), ".rlib"),
    ];
    let mut rustc = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc.arg("--edition=2024").arg("-L").arg(format!("dependency={}", libraries().display()));
    for (krate, start, ending) in externs {
        rustc.arg("--extern").arg(format!("{krate}={}", library(&start, ending).display()));
    }
    let package = std::path::absolute(package).expect("there is a current folder");
    rustc.env("CARGO_MANIFEST_DIR", package);
    rustc
}
