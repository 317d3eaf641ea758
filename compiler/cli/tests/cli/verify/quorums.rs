//! The reductions of large searches keep protocols with quorums small.

use crate::command::{end_of, evc, root};

/// Verifies a protocol of the benchmarks, and checks that its last search has at most so many
/// states.
fn assert_verified_within(specification: &str, configuration: &str, states_max: u64) {
    let mut command = evc(&["verify", specification, "-c", configuration, "--search", "breadth"]);
    let ended = end_of(command.arg("--json").current_dir(root().join("tests/bench/specs")), b"");
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    let report: serde_json::Value = serde_json::from_str(&ended.out).expect("it is JSON");
    let states = report.pointer("/searches/0/states").and_then(serde_json::Value::as_u64);
    let states = states.expect("the report counts them");
    assert!(states <= states_max, "{configuration} has {states} states");
}

#[test]
#[ignore = "slow"]
fn stale_messages_and_ignored_requests_cost_few_states() {
    assert_verified_within("mistakes/reported/torn.evml", "mistakes/reported/torn.toml", 70_000);
    for (name, size, states_max) in
        [("reuse", "two", 3_500), ("rollback", "two", 150_000), ("active", "one-term", 2_000)]
    {
        let specification = format!("mistakes/reported/{name}.evml");
        let configuration = format!("searches/quorums/{name}-{size}.toml");
        assert_verified_within(&specification, &configuration, states_max);
    }
}

#[test]
#[ignore = "slow"]
fn the_order_of_votes_costs_few_states() {
    let specification = "searches/quorums/paxos-commit.evml";
    assert_verified_within(specification, "searches/quorums/paxos-commit-two.toml", 4_000);
}

#[test]
#[ignore = "long"]
fn protocols_with_quorums_are_verified_at_larger_sizes() {
    for (name, size, states_max) in [
        ("reuse", "three", 900_000),
        ("rollback", "three", 3_000_000),
        ("active", "two-terms", 25_000),
    ] {
        let specification = format!("mistakes/reported/{name}.evml");
        let configuration = format!("searches/quorums/{name}-{size}.toml");
        assert_verified_within(&specification, &configuration, states_max);
    }
    let specification = "searches/quorums/paxos-commit.evml";
    assert_verified_within(specification, "searches/quorums/paxos-commit.toml", 60_000);
}
