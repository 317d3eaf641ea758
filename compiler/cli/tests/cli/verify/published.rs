//! Published models of TLA+ keep their published claims, and lose them with a planted mistake.

use crate::command::{end_of, evc, root};

/// Verifies a model, and checks the exit status and some lines of the report.
fn assert_report(model: &str, options: &[&str], status: i32, lines: &[&str]) {
    let mut command = evc(&["verify", "--search", "breadth"]);
    command.arg(format!("{model}.evml")).arg("-c").arg(format!("{model}.toml")).args(options);
    let ended = end_of(command.current_dir(root().join("tests/bench/specs/tlc")), b"");
    assert_eq!(ended.status, Some(status), "{}{}", ended.out, ended.err);
    for line in lines {
        assert!(ended.out.contains(line), "`{line}` is missing in:\n{}", ended.out);
    }
}

fn assert_mistake_violates(model: &str, claim: &str) {
    let options = ["--with", "mistake=true", "--only", claim];
    assert_report(model, &options, 1, &[&format!("{claim}: violated")]);
}

#[test]
fn echo_builds_a_tree() {
    let lines = [
        "among_neighbours: held",
        "parents: held",
        "children: held",
        "tree: held",
        "finishes: held",
    ];
    assert_report("echo", &[], 0, &lines);
    assert_mistake_violates("echo", "finishes");
}

#[test]
fn safra_detects_termination() {
    assert_report("safra", &[], 0, &["never_early: held", "inductive: held", "noticed: held"]);
    assert_mistake_violates("safra", "never_early");
    assert_mistake_violates("safra", "inductive");
}

#[test]
fn paxos_commit_is_a_transaction_commit() {
    assert_report("commit", &[], 0, &["consistent: held", "decides_once: held", "unanimous: held"]);
    assert_mistake_violates("commit", "unanimous");
}
