//! The main job of evc, which `.ci/run` tests at each change: `evc build` compiles the ring with
//! cargo, and the program holds an election.

use std::process::Command;

use crate::cluster::{Node, Ring};
use crate::command::{SPEC, end_of, evc, folder};

/// As in all tests, rustc leaves the runtime unoptimised, which takes a third of the time.
#[test]
#[ignore = "needs a build of the runtime"]
fn the_built_ring_elects_a_leader() {
    let mut build = evc(&["build", SPEC, "--out"]);
    let built = end_of(build.arg(folder("built ring")).env_remove("CARGO_TARGET_DIR"), b"");
    assert_eq!(built.status, Some(0), "{}", built.err);
    assert!(!built.err.contains("warning"), "{}", built.err);

    let ring = Ring::new("election of the built ring");
    let mut program = Command::new(built.out.trim_end());
    program.arg("--config").arg(ring.eager()).args(["--until", "leader"]);
    let mut nodes = Node::start(&mut program, &ring.eager().with_file_name(""), "all");
    assert_eq!(nodes.end(), Some(0), "{}", nodes.log());
    assert_eq!(nodes.out(), "n2 -> client  leader (1, n2)\n", "{}", nodes.log());
}

#[test]
fn an_offline_build_says_that_crates_are_missing() {
    let home = folder("offline build");
    let package = home.join("ring");
    let mut build = evc(&["build", SPEC, "--no-confirm", "--out"]);
    build.arg(&package).env("CARGO_TARGET_DIR", home.join("target"));
    build.env("CARGO_HOME", home.join("cargo")).env("CARGO_NET_OFFLINE", "true");
    let built = end_of(&mut build, b"");
    assert_eq!((built.status, built.out.as_str()), (Some(2), ""), "{}", built.err);
    let fetch = format!("`cargo fetch` in `{}`", package.display());
    assert!(built.err.contains("cargo could not download"), "{}", built.err);
    assert!(built.err.contains(&fetch) && !built.err.contains("remove it"), "{}", built.err);
}
