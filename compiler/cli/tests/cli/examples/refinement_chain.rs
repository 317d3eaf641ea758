//! The chain of specifications that refine each other, with and without mistakes.

use std::fs;
use std::path::{Path, PathBuf};

use expect_test::expect;

use crate::command::{Ended, folder, run};

/// The folder of the specifications that refine each other.
pub(crate) fn chain() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/byzantine-paxos")
}

/// Copies the chain to a folder, with another text in one of its specifications.
pub(crate) fn with(folder: &Path, name: &str, change: (&str, &str)) {
    for entry in fs::read_dir(chain()).expect("the examples are there") {
        let path = entry.expect("it is one").path();
        let Some(ending) = path.extension().filter(|own| *own == "evml" || *own == "toml") else {
            continue;
        };
        let text = fs::read_to_string(&path).expect("it is text");
        let own = path.file_stem().is_some_and(|stem| stem == name) && ending == "evml";
        assert!(!own || text.contains(change.0), "{name} does not say {}", change.0);
        let text = if own { text.replace(change.0, change.1) } else { text };
        let to = folder.join(path.file_name().expect("it has a name"));
        fs::write(to, text).expect("the folder can be written");
    }
}

fn verify(folder: &Path, name: &str) -> Ended {
    let path = |ending: &str| folder.join(format!("{name}{ending}")).display().to_string();
    run(&["verify", &path(".evml"), "--config", &path(".toml")])
}

#[test]
#[ignore = "long"]
fn each_specification_refines_the_one_before() {
    for (name, verdict) in [
        ("voting", "refines consensus: held"),
        ("pcon", "refines voting: held"),
        ("decree", "refines pcon: held"),
    ] {
        let ended = verify(&chain(), name);
        assert!(ended.out.contains(verdict), "{}", ended.out);
        assert!(ended.out.ends_with("even if messages are delayed or lost\n"), "{}", ended.out);
    }
}

#[test]
#[ignore = "long"]
fn a_mistake_is_a_step_that_the_refined_specification_does_not_allow() {
    let mistakes = [
        ("voting", "2 * bag-size some > bag-size acceptors", "2 * bag-size some >= 2"),
        ("pcon", "2 * bag-size some > bag-size acceptors", "2 * bag-size some >= 2"),
        ("pcon", "b >= max-bal s a,", ""),
        ("pcon", "d < c or d = c & w = v", "true"),
        ("pcon", "c <> b", "true"),
    ];
    let mut found = String::new();
    for (at, (name, right, wrong)) in mistakes.into_iter().enumerate() {
        let folder = folder(&format!("mistake-{at}"));
        with(&folder, name, (right, wrong));
        let ended = verify(&folder, name);
        let lines = ended.out.lines().filter(|line| {
            line.starts_with("This run") || line.starts_with("Here") || line.starts_with("refines")
        });
        for line in lines {
            found.push_str(&format!("{line}\n"));
        }
    }
    expect![[r#"
        refines consensus: violated
        This run is not allowed by the specification `consensus`; every run with fewer than 3 steps is allowed.
        Here `choose` is 2 in event 2 at system and `Chosen` is {1}.
        refines voting: violated
        This run is not allowed by the specification `voting`; every run with fewer than 5 steps is allowed.
        Here `vote` is (a1, 1, 2) in event 4 at system and `Voting'memory` is {votes := {->}; max-bal := {a2 -> 1}}.
        refines voting: violated
        This run is not allowed by the specification `voting`; every run with fewer than 8 steps is allowed.
        Here `vote` is (a3, 0, 2) in event 7 at system and `Voting'memory` is {votes := {->}; max-bal := {a1 -> 0; a2 -> 0; a3 -> 1}}.
        refines voting: violated
        This run is not allowed by the specification `voting`; every run with fewer than 13 steps is allowed.
        Here `vote` is (a1, 1, 1) in event 12 at system and `Voting'memory` is {votes := {| (a1, 0, 2) |}; max-bal := {a1 -> 1; a2 -> 1}}.
        refines voting: violated
        This run is not allowed by the specification `voting`; every run with fewer than 9 steps is allowed.
        Here `vote` is (a1, 1, 1) in event 8 at system and `Voting'memory` is {votes := {| (a3, 1, 2) |}; max-bal := {a1 -> 1; a3 -> 1}}.
    "#]]
    .assert_eq(&found);
}

#[test]
#[ignore = "slow"]
fn a_run_is_compared_with_the_refined_specification() {
    let folder = folder("simulated-refinement");
    with(&folder, "voting", ("2 * bag-size some > bag-size acceptors", "2 * bag-size some >= 2"));
    let path = |file: &str| folder.join(file).display().to_string();
    let seed = ["--schedule", "random", "--seed", "1"];
    let arguments = ["sim", &path("voting.evml"), "--config", &path("voting.toml")];
    let ended = run(&[&arguments[..], &seed].concat());
    let verdict = ended.out.split_once("refines ").expect("it is judged").1;
    expect![[r#"
        consensus: held
    "#]]
    .assert_eq(verdict);
}

#[test]
#[ignore = "slow"]
fn a_configuration_belongs_to_the_specification_that_begins_its_name() {
    let folder = folder("several-specifications");
    let copy = |from: &str, to: &str| {
        fs::copy(chain().join(from), folder.join(to)).expect("the folder can be written");
    };
    copy("consensus.evml", "consensus.evml");
    copy("consensus.evml", "other.evml");
    copy("consensus.toml", "consensus-three.toml");
    let verify = |path: &Path| run(&["verify", &path.display().to_string()]);
    assert_eq!(verify(&folder).out.matches("configuration: consensus-three.toml").count(), 1);
    // A specification without a configuration of its own uses those beside it.
    assert_eq!(verify(&folder.join("other.evml")).status, Some(0));
    copy("consensus.toml", "stray.toml");
    let ended = verify(&folder);
    assert_eq!(ended.status, Some(2));
    assert!(ended.err.contains("stray.toml` belongs to none"), "{}", ended.err);
}
