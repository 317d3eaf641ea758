//! Specifications that refine others.

use expect_test::expect;

use crate::command::{file, folder, run};

/// Each epoch of the ring of `examples/leader-ring` is a run of the message automaton, with the
/// links that the epoch has.
#[test]
#[ignore = "slow"]
fn the_epochs_of_a_ring_refine_the_automaton() {
    let ended = run(&["verify", "examples/ring-automaton"]);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    let is_said = |line: &&str| ["This run", "Here", "So "].iter().any(|it| line.starts_with(it));
    let said: Vec<_> = ended.out.lines().filter(is_said).collect();
    expect![[r#"
        This run is not allowed by the specification `automaton`; every run with fewer than 6 steps is allowed.
        Here `ballot` is 17 in event 5 at n2, `Done` is true and `X` is false.
        So `ballot` is not enabled in `automaton`.
        This run is not allowed by the specification `automaton`; every run with fewer than 10 steps is allowed.
        Here `vote` is () in event 8 at n2, `Done` is true and `X` is false.
        So `vote` is not enabled in `automaton`."#]]
    .assert_eq(&said.join("\n"));
}

const CONSENSUS: &str = include_str!("refinements/consensus.evml");
const VOTING: &str = include_str!("refinements/voting.evml");

/// With three acceptors, two values and three ballots, other checkers find 6,962 states. Here is
/// one more: before the process has started.
#[test]
#[ignore = "slow"]
fn voting_refines_consensus() {
    let folder = folder("voting");
    file(&folder, "consensus.evml", CONSENSUS);
    let voting = file(&folder, "voting.evml", VOTING);
    let config = file(&folder, "voting.toml", include_str!("refinements/voting.toml"));
    let found = run(&["verify", &voting, "--config", &config]).out;
    assert!(found.starts_with("voting: 6963 states, "), "{found}");
    let many = ["--schedule", "random", "--steps", "60", "--runs", "60"];
    let simulated = |spec: &str| run(&[&["sim", spec, "--config", &config], &many[..]].concat());
    let held = simulated(&voting);
    assert!(held.out.ends_with("refines consensus: held in 60 runs\n"), "{}{}", held.out, held.err);
    // Acceptors that vote for any value choose several.
    let careless = VOTING.replace("safe (joined, votes) (b, v)\n", "true\n");
    assert_ne!(careless, VOTING);
    let (raise, _) = careless.split_once("enable raise").expect("acceptors join ballots");
    let (_, rest) = careless.split_once("enable vote").expect("acceptors vote");
    let careless = format!("{raise}enable raise from Null ;;\nenable vote{rest}");
    let careless = simulated(&file(&folder, "careless.evml", &careless));
    let verdict = "`choose` is not enabled in the specification `consensus`\n  where Chosen = [";
    assert!(careless.out.contains(verdict), "{}{}", careless.out, careless.err);
}
