//! `.ci/run changed` runs what a change can affect.

use std::process::Command;

use evc_tests::root;

/// The parts that `.ci/parts` names for a change of these files.
fn affected_parts(paths: &[&str]) -> Vec<String> {
    let output = Command::new(root().join(".ci/parts")).args(paths).output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "slow"]
fn a_change_affects_the_parts_that_depend_on_it() {
    let assert_affects = |path: &str, affected: &[&str], others: &[&str]| {
        let parts = affected_parts(&[path]);
        let has = |part: &&str| parts.iter().any(|it| it == part);
        assert!(affected.iter().all(has) && !others.iter().any(has), "{path}: {parts:?}");
    };
    // Only the build script of `kv` and the tests of `evc-generated` use this crate.
    let codegen = "compiler/engines/codegen/src/lib.rs";
    assert_affects(codegen, &["evc", "evc-generated", "kv"], &["checks", "services", "evc-log"]);
    assert_affects("compiler/checks/solver/Cargo.toml", &["checks", "evc-deduce"], &["kv"]);
    assert_affects("runtime/store/src/lib.rs", &["evc-log", "services"], &["evc-sema"]);
    assert_affects("runtime/base/src/lib.rs", &["checks", "services", "evc-sema", "kv"], &[]);
    // The tests of this package start the command.
    assert_affects("compiler/checks/conform/src/drive.rs", &["sqlite-table"], &["kv"]);
    // This package lies in the folder of `kv`.
    assert_affects("examples/kv/core/src/lib.rs", &["kv-core", "evc-simulation"], &["checks"]);
    assert_affects("stdlib/doc/reference/log.md", &["evc", "log-counter"], &["checks", "kv"]);
}

#[test]
#[ignore = "slow"]
fn a_path_in_no_part_affects_all() {
    for path in ["Cargo.lock", "Cargo.toml", ".ci/run", "examples/paxos/paxos.evml", "new.rs"] {
        assert_eq!(affected_parts(&["README.md", path]), ["all"], "{path}");
    }
}
