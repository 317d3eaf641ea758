//! What must not compile, with what the compiler says of it.
//!
//! `UPDATE_EXPECT=1 cargo test -p evc-macros --test uses refused` writes what is expected anew.

use std::env::consts::{DLL_PREFIX, DLL_SUFFIX};
use std::path::{Path, PathBuf};
use std::process::Command;

use expect_test::expect_file;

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

/// What the compiler says of a program, without its last words, which count the errors.
fn said(name: &str) -> String {
    let tests = Path::new("tests/refused");
    let externs = [
        ("evc_macros", format!("{DLL_PREFIX}evc_macros-"), DLL_SUFFIX),
        ("evc_runtime", "libevc_runtime-".to_owned(), ".rlib"),
    ];
    let mut rustc = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc.args(["--edition=2024", "--emit=metadata", "--out-dir", env!("CARGO_TARGET_TMPDIR")]);
    rustc.arg("-L").arg(format!("dependency={}", libraries().display()));
    for (krate, start, ending) in externs {
        rustc.arg("--extern").arg(format!("{krate}={}", library(&start, ending).display()));
    }
    // Paths in the macro are relative to the package.
    let folder = std::path::absolute(tests).expect("there is a current folder");
    rustc.env("CARGO_MANIFEST_DIR", folder).arg(tests.join(name).with_extension("rs"));
    let ended = rustc.output().expect("the compiler that has compiled this can be started");
    assert!(!ended.status.success(), "{name} compiles");
    let said = String::from_utf8(ended.stderr).expect("the compiler writes text");
    let (said, _) = said.split_once("\nerror: aborting due to").expect("it counts the errors");
    said.to_owned()
}

#[test]
fn wrong_uses_are_refused_at_their_place() {
    expect_file!["../refused/file.stderr"].assert_eq(&said("file"));
    expect_file!["../refused/grammar.stderr"].assert_eq(&said("grammar"));
    expect_file!["../refused/meaning.stderr"].assert_eq(&said("meaning"));
    expect_file!["../refused/module.stderr"].assert_eq(&said("module"));
    expect_file!["../refused/text.stderr"].assert_eq(&said("text"));
}
