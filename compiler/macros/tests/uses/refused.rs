//! What must not compile, with what the compiler says of it.
//!
//! `UPDATE_EXPECT=1 cargo test -p evc-macros --test uses refused` writes what is expected anew.

use std::path::Path;

use expect_test::expect_file;

use crate::rustc;

/// What the compiler says of a program, without its last words, which count the errors.
fn said(name: &str) -> String {
    let tests = Path::new("tests/refused");
    let mut rustc = rustc::command(tests);
    rustc.args(["--emit=metadata", "--out-dir", env!("CARGO_TARGET_TMPDIR")]);
    rustc.arg(tests.join(name).with_extension("rs"));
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
