//! The version of the program.

use std::process::Command;

#[test]
fn the_version_names_the_commit_of_a_clone() {
    let ended = Command::new(env!("CARGO_BIN_EXE_kv")).arg("--version").output().unwrap();
    let version = String::from_utf8(ended.stdout).unwrap();
    let mut git = Command::new("git");
    git.args(["--git-dir=.git", "rev-parse", "--short=12", "HEAD"])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
    let head = git.output().ok().filter(|git| git.status.success());
    let commit = head.map(|head| format!(" ({})", String::from_utf8_lossy(&head.stdout).trim()));
    assert_eq!(
        version,
        format!("kv {}{}\n", env!("CARGO_PKG_VERSION"), commit.unwrap_or_default())
    );
}
