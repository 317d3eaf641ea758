//! Small protocols in the style of the tutorial are proved without a proof file.

use super::Files;
use crate::solver::has_solver;

fn check(names: &[&str]) {
    if !has_solver() {
        return;
    }
    for name in names {
        let files = Files::new(name, &format!("compiler/cli/tests/unaided/{name}"));
        let text = files.text("prove p.evml", 0);
        assert!(text.ends_with("\nproved, for any number of processes\n"), "{name}: {text}");
    }
}

#[test]
#[ignore = "long"]
fn services_are_proved_unaided() {
    check(&["client_server", "lock_server", "dispenser", "versions", "baton"]);
}

#[test]
#[ignore = "long"]
fn a_commit_and_an_election_are_proved_unaided() {
    check(&["two_phase", "chang_roberts"]);
}
