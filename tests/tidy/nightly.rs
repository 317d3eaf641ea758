//! The nightly workflow runs every campaign of `.ci/campaign`, and plants the mistakes of the
//! simulation.

use evc_tests::{read, root};

/// Returns the names in the script's line `names=(interpreter rust …)`, sorted.
fn campaigns_of_script(script: &str) -> Vec<&str> {
    let list = script.lines().find_map(|line| line.strip_prefix("names=(")?.strip_suffix(')'));
    let mut names: Vec<&str> = list.expect("the script lists its campaigns").split(' ').collect();
    names.sort_unstable();
    names
}

/// Returns the entries of the workflow's lists, such as `run long` for the line `- run long`.
fn entries(workflow: &str) -> impl Iterator<Item = &str> {
    workflow.lines().filter_map(|line| line.trim().strip_prefix("- "))
}

/// Returns the names in the workflow's lines `- campaign kv raft=300`, sorted.
fn campaigns_of_workflow(workflow: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for arguments in entries(workflow).filter_map(|entry| entry.strip_prefix("campaign ")) {
        for argument in arguments.split(' ') {
            names.push(argument.split_once('=').map_or(argument, |(name, _count)| name));
        }
    }
    names.sort_unstable();
    names
}

#[test]
fn the_workflow_runs_each_campaign_once() {
    let script = read(&root().join(".ci/campaign"));
    let workflow = read(&root().join(".github/workflows/nightly.yml"));
    assert_eq!(campaigns_of_workflow(&workflow), campaigns_of_script(&script));
}

#[test]
fn the_workflow_runs_the_long_tests_and_plants_the_mistakes() {
    let workflow = read(&root().join(".github/workflows/nightly.yml"));
    for command in ["run long", "simulate --mistakes"] {
        assert!(entries(&workflow).any(|entry| entry == command), "nightly.yml lacks `{command}`");
    }
}

#[test]
fn a_campaign_in_a_comment_does_not_count() {
    let workflow = "  - campaign raft=5 kv\n  # - campaign log\n  - run: .ci/campaign logs\n";
    assert_eq!(campaigns_of_workflow(workflow), ["kv", "raft"]);
}
