//! `cargo test` and `.ci/slow` give each dependency the same features, so they share its build.

use std::collections::BTreeSet;
use std::process::Command;

use evc_tests::root;

/// The packages that `cargo test` would compile with some options, each with its features. A
/// package may occur twice: for build scripts and for programs.
fn packages(options: &[&str]) -> BTreeSet<(String, String)> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--prefix=none", "--format={p}|{f}"]).args(options);
    let output = cargo.current_dir(root()).output().expect("cargo runs, as it runs this test");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let listed = String::from_utf8(output.stdout).expect("cargo writes text");
    let lines = listed.lines().filter_map(|line| line.trim_end_matches(" (*)").split_once('|'));
    lines.map(|(package, features)| (package.to_owned(), features.to_owned())).collect()
}

#[test]
#[ignore = "slow"]
fn other_packages_add_no_feature() {
    let all = packages(&["--workspace"]);
    let quick = packages(&[]);
    assert!(quick.iter().any(|(package, _)| package.starts_with("tokio ")));
    let others = |(package, _): &(String, String)| -> Vec<_> {
        all.iter().filter(|(other, _)| other == package).collect()
    };
    let missing: Vec<_> = quick.difference(&all).flat_map(others).collect();
    assert!(missing.is_empty(), "add these features to tests/features/Cargo.toml: {missing:#?}");
}
