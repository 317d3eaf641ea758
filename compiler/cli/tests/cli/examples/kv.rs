//! The specification of `kv` is linearizable, unless replicas answer reads by themselves. Its
//! lifetimes never end early, and each of their precautions is needed.

use super::failures::copy_examples;
use crate::command::{Ended, folder, root, run, run_in};

#[test]
#[ignore = "slow"]
fn a_read_without_a_broadcast_is_not_linearizable() {
    let copies = folder("kv suite");
    copy_examples(&copies);
    let copy = copies.join("kv");
    // These have a test of their own.
    for name in ["lifetimes.toml", "lifetimes-trial.toml"] {
        std::fs::remove_file(copy.join(name)).expect("it was copied");
    }
    let ended = run_in(&copy, &["verify", "."]);
    assert!(ended.out.ends_with("passed: all 2 verifications\n"), "{}{}", ended.out, ended.err);
    for (with, verdict) in
        [("reads_alone=false", "held in 50 runs"), ("reads_alone=true", "violated")]
    {
        let runs = ["sim", ".", "--schedule", "random", "--runs", "50", "--with", with];
        let ended = run_in(&copy, &runs);
        assert!(ended.out.contains(&format!("atomic: {verdict}\n")), "{}{}", ended.out, ended.err);
    }
}

/// Searches `lifetimes.evml` with a replacement in its text, and without the lemmas of its proof.
fn search(name: &str, [old, new]: [&str; 2], config: &str, options: &[&str]) -> Ended {
    let text = evc_tests::read(&root().join("examples/kv/lifetimes.evml"));
    assert!(text.contains(old), "{old}");
    let path = folder(&format!("{config} {name}")).join("lifetimes.evml");
    std::fs::write(&path, text.replace(old, new)).expect("the folder is new");
    let path = path.to_str().expect("a path is text");
    let config = format!("examples/kv/{config}.toml");
    run(&[&["verify", path, "--config", &config], options].concat())
}

const UNCHANGED: [&str; 2] = ["main", "main"];
const NO_MARGIN: [&str; 2] = ["s.time + lead + length", "s.time + length"];

#[test]
#[ignore = "long"]
fn no_lifetime_ends_early_with_one_fast_clock_of_three() {
    let ended = search("unchanged", UNCHANGED, "lifetimes", &[]);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    assert!(ended.out.contains("never_early: held"), "{}", ended.out);
}

#[test]
#[ignore = "slow"]
fn runs_at_full_size_end_a_lifetime_early_only_with_a_mistake() {
    let options = ["--search", "mixed", "--runs", "20"];
    let ended = search("unchanged", UNCHANGED, "lifetimes-full", &options);
    assert!(ended.out.contains("no mixed run has a violation"), "{}{}", ended.out, ended.err);
    let ended = search("no margin", NO_MARGIN, "lifetimes-full", &options);
    assert!(ended.out.contains("never_early: violated"), "{}{}", ended.out, ended.err);
}

#[test]
#[ignore = "slow"]
fn each_planted_mistake_ends_a_lifetime_early() {
    let mistakes = [
        ("no margin", NO_MARGIN),
        ("a greater lead", ["applied s member + lead", "applied s member + lead + 1"]),
        ("one clock decides", ["forall member in quorum", "exists member in quorum"]),
        ("rounding up", ["(imax time (count s member))", "(imax time (count s member) + 1)"]),
        ("all clocks are fast", ["is_fast m,", "is_fast m or true,"]),
    ];
    for (name, change) in mistakes {
        let ended = search(name, change, "lifetimes-trial", &[]);
        assert_eq!(ended.status, Some(1), "{name}: {}{}", ended.out, ended.err);
        assert!(ended.out.contains("never_early: violated"), "{name}: {}", ended.out);
    }
}
