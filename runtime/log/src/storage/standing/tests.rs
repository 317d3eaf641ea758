//! The standing of the member `s1` after the answers of the other voters.

use evc_runtime::Loc;

use super::Answer::{self, Abstains, Agrees, Ahead, Behind, Differs, Unreachable};
use super::Standing::{Confirmed, Disputed, Unchecked, Undisputed};
use super::{Dispute, Tally};
use crate::storage::chain::Checkpoint;

const OTHER: Checkpoint = Checkpoint { origin: 0, position: 5, hash: 1 };

fn tally(answers: &[Answer]) -> Tally {
    let voters: Vec<Loc> = (1..=answers.len() + 1).map(|it| Loc::new(&format!("s{it}"))).collect();
    let peers = voters[1..].to_vec();
    let answers = peers.iter().copied().zip(answers.iter().copied()).collect();
    let start = Tally::new(voters[0], peers, 5, Dispute::default());
    let mut tally = Tally { leader: Some(voters[0]), voters, answers, ..start };
    tally.update_opponents();
    tally
}

#[test]
fn a_start_needs_a_majority_that_has_compared_the_whole_chain_or_cannot_compare() {
    for (answers, expected) in [
        ([Agrees(5), Differs(OTHER)], Confirmed),
        ([Agrees(4), Differs(OTHER)], Disputed),
        ([Abstains, Differs(OTHER)], Disputed),
        ([Abstains, Unreachable], Confirmed),
        ([Abstains, Ahead], Unchecked),
        ([Agrees(4), Behind], Undisputed),
        ([Unreachable, Unreachable], Undisputed),
    ] {
        assert_eq!(tally(&answers).next_standing(Unchecked, false), expected, "{answers:?}");
    }
}

#[test]
fn silence_neither_confirms_a_member_nor_ends_its_confirmation() {
    let silence = tally(&[Unreachable, Unreachable]);
    assert_eq!(silence.next_standing(Unchecked, true), Undisputed);
    assert_eq!(silence.next_standing(Confirmed, true), Confirmed);
}

#[test]
fn a_dispute_lasts_until_the_peer_agrees_or_leaves_or_a_majority_confirms() {
    for (opponent, answers, expected) in [
        ("s2", [Unreachable, Agrees(5), Agrees(4)], Disputed),
        ("s2", [Abstains, Abstains, Abstains], Disputed),
        ("s2", [Agrees(4), Unreachable, Unreachable], Disputed),
        ("s2", [Agrees(5), Unreachable, Unreachable], Undisputed),
        ("removed", [Unreachable, Unreachable, Unreachable], Undisputed),
        ("s2", [Unreachable, Agrees(5), Agrees(5)], Confirmed),
    ] {
        let mut tally = Tally { opponents: [Loc::new(opponent)].into(), ..tally(&answers) };
        assert_eq!(tally.update_opponents(), expected != Disputed, "{answers:?}");
        assert_eq!(tally.next_standing(Disputed, true), expected, "{answers:?}");
    }
}

#[test]
fn a_removed_member_stays_in_its_dispute() {
    let disputed = tally(&[Differs(OTHER), Unreachable]);
    let mut removed = Tally { is_removed: true, peers: Vec::new(), answers: [].into(), ..disputed };
    assert!(!removed.update_opponents());
    assert_eq!(removed.next_standing(Disputed, true), Disputed);
}

#[test]
fn a_dispute_outlasts_a_crash_that_loses_the_disputed_batch() {
    let dispute = tally(&[Differs(OTHER), Unreachable]).dispute();
    let Tally { at, peers, voters, answers, .. } = tally(&[Agrees(4), Agrees(4)]);
    let mut restarted = Tally { voters, answers, ..Tally::new(at, peers, 4, dispute) };
    assert!(!restarted.update_opponents());
    assert_eq!(restarted.next_standing(Unchecked, true), Disputed);
}

#[test]
fn a_follower_that_reaches_only_the_leader_needs_only_the_leader() {
    let mut tally = tally(&[Agrees(5), Unreachable, Unreachable, Unreachable]);
    assert_eq!(tally.next_standing(Unchecked, true), Undisputed);
    tally.leader = Some(tally.peers[0]);
    assert_eq!(tally.next_standing(Unchecked, true), Confirmed);
}

#[test]
fn only_a_majority_with_one_checkpoint_wins() {
    let tally = tally(&[Unreachable, Unreachable]);
    let first = (tally.peers[0], OTHER);
    let winner = |second| tally.peer_in_majority(&[first, second].into());
    assert_eq!(winner((tally.peers[1], OTHER)), Some(tally.peers[0]));
    assert_eq!(winner((tally.peers[1], Checkpoint { hash: 2, ..OTHER })), None);
    assert_eq!(winner((Loc::new("learner"), OTHER)), None);
}
