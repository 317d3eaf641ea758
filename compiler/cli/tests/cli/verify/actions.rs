//! Verdicts on specifications whose processes take steps by themselves, and on networks that never
//! forget a message.

use std::fs;

use crate::command::{SPEC, folder, run};

/// The algorithm of three acceptors that vote in three ballots for one of two values.
const VOTING: &str = "compiler/cli/tests/cli/verify/actions/voting.evml";

#[test]
#[ignore = "slow"]
fn an_algorithm_over_shared_variables_has_its_published_number_of_states() {
    let ended = run(&["verify", VOTING]);
    assert_eq!(ended.status, Some(0), "{ended:?}");
    assert!(ended.out.contains("\nvoting: 6962 states, 27726 transitions"), "{}", ended.out);
    assert!(ended.out.contains("\nguarantee agreement: held\n"), "{}", ended.out);
}

#[test]
#[ignore = "slow"]
fn a_run_of_actions_shows_why_a_claim_is_violated() {
    let folder = folder("careless voting");
    let careful = fs::read_to_string(crate::command::root().join(VOTING)).expect("it is there");
    // Now acceptors vote for whatever value, if no other has a vote in the same ballot.
    let careless = careful.replace("\n  & safe_at s b v", "");
    assert_ne!(careless, careful);
    let path = folder.join("voting.evml");
    fs::write(&path, careless).expect("the folder can be written");
    let path = path.to_str().expect("the path is text");
    let config = VOTING.replace("evml", "toml");
    let ended = run(&["verify", path, "--config", &config]);
    assert_eq!(ended.status, Some(1), "{ended:?}");
    assert!(ended.out.contains("guarantee agreement: violated"), "{}", ended.out);
    // Two votes in one ballot choose a value, and two in another one choose the other.
    let votes = ended.out.matches("vote_for (").count();
    assert!(votes >= 4, "{}", ended.out);
}

#[test]
fn actions_have_no_time() {
    let ended = run(&["verify", VOTING, "--delays", "timed"]);
    assert_eq!(ended.status, Some(2), "{ended:?}");
    assert!(ended.err.contains("`--delays timed` cannot be combined with actions"), "{ended:?}");
}

#[test]
#[ignore = "slow"]
fn a_network_that_never_forgets_covers_any_number_of_duplicates() {
    let ended = run(&["verify", SPEC, "--dup", "any", "--without=proof,alike,order,saturation"]);
    assert_eq!(ended.status, Some(0), "{ended:?}");
    assert!(ended.out.contains("any number of messages may be duplicated"), "{}", ended.out);
    assert!(ended.out.contains("are delayed, lost or duplicated"), "{}", ended.out);
}
