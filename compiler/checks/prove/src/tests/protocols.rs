//! The proofs of the protocols that run, and mistakes that must not be proved.

use super::kit::solver;
use super::texts::Texts;
use crate::Verdict;

const TWO_THIRDS: &str = "examples/two-thirds/two-thirds";
const PAXOS: &str = "examples/paxos/paxos";
const ANERIS: &str = "examples/aneris/aneris";
const VOTING: &str = "examples/byzantine-paxos/voting";
const PCON: &str = "examples/byzantine-paxos/pcon";
const BYZANTINE: &str = "examples/byzantine-paxos/byzantine";

/// The claims that have proofs, by their specifications. No name stands for all.
const PROVED: [(&str, &str); 6] = [
    (TWO_THIRDS, ""),
    (PAXOS, ""),
    (ANERIS, "validity"),
    (VOTING, ""),
    (PCON, ""),
    (BYZANTINE, ""),
];

/// Checks that all proofs succeed with a seed of the solver, and that each step is possible.
fn check_proofs(seed: u32) {
    let Some(solver) = &mut solver() else { return };
    solver.seed = seed;
    for (path, names) in PROVED {
        let findings = Texts::read(path).prove(names, solver);
        let mut open = findings.judgements.iter();
        let open = open.find(|judgement| !matches!(judgement.verdict, Verdict::Proved));
        assert!(open.is_none(), "{path} with seed {seed}: {open:#?}");
        // Aneris has no replicas of Paxos.
        let impossible: &[&str] = if path == ANERIS { &["request", "lost"] } else { &[] };
        assert_eq!(findings.impossible, impossible, "{path}");
    }
}

#[test]
#[ignore = "slow"]
fn the_protocols_are_proved() {
    check_proofs(0);
}

#[test]
#[ignore = "it takes minutes"]
fn other_seeds_of_the_solver_prove_the_protocols() {
    (1..5).for_each(check_proofs);
}

#[test]
fn validity_needs_no_lemma() {
    let Some(solver) = &mut solver() else { return };
    for path in [TWO_THIRDS, PAXOS] {
        assert!(Texts { proof: None, ..Texts::read(path) }.is_proved("validity", solver), "{path}");
    }
}

/// Checks that a claim is not proved after any of some replacements.
fn check_mistakes(path: &str, name: &str, mistakes: &[(&str, &str)]) {
    let Some(solver) = &mut solver() else { return };
    for (right, wrong) in mistakes {
        let texts = Texts::read(path).with(right, wrong);
        assert!(!texts.is_proved(name, solver), "{path} with `{wrong}` for `{right}`");
    }
}

#[test]
#[ignore = "slow"]
fn the_mistakes_of_the_released_paxos_are_not_proved() {
    let mistakes = [
        ("if m.ballot = a.ballot_num then", "if true then"),
        ("!(is_decided slot log)", "!(is_learned slot log)"),
    ];
    check_mistakes(PAXOS, "agreement", &mistakes);
}

#[test]
#[ignore = "slow"]
fn small_quorums_and_wrong_slots_are_not_proved() {
    let small = ("let quorum = 2 * faults + 1", "let quorum = 2 * faults");
    check_mistakes(TWO_THIRDS, "agreement", &[small]);
    let shifted = ("learners) (slot, v.cmd)", "learners) (slot + 1, v.cmd)");
    check_mistakes(TWO_THIRDS, "validity", &[shifted]);
    check_mistakes(VOTING, "consensus", &[("2 * bag-size some >", "2 * bag-size some >=")]);
}

#[test]
#[ignore = "it takes minutes"]
fn mistakes_in_two_thirds_are_not_proved() {
    let mistakes = [
        ("round <= own.round", "round < own.round"),
        ("snd (poss-maj cmdeq cmds v.cmd)", "v.cmd"),
        (" & !(map-has slot s.log) ;;", " ;;"),
        ("c = v.cmd] = quorum", "c = v.cmd] = quorum - 1"),
        ("history : Int | (history >= 0)", "history : Int"),
    ];
    check_mistakes(TWO_THIRDS, "agreement", &mistakes);
}

#[test]
#[ignore = "it takes minutes"]
fn mistakes_in_paxos_are_not_proved() {
    let mistakes = [
        ("active_from := m.first", "active_from := 1"),
        ("2 * count > bag-size", "2 * count >= bag-size"),
        (": !(known below b)", ": known below b"),
        ("imax heard.first m.first", "heard.first"),
        (" | (bag-inject ::Loc leaders ::Int rank)", ""),
    ];
    check_mistakes(PAXOS, "agreement", &mistakes);
}

#[test]
#[ignore = "it takes minutes"]
fn mistakes_in_aneris_are_not_proved() {
    let mistakes = [
        ("{(id, inr cmd)}", "{((fst id, snd id + 1), inr cmd)}"),
        ("(order.last + 1, (id, what))", "(order.last + 1, ((monitor, 0), what))"),
    ];
    check_mistakes(ANERIS, "validity", &mistakes);
}

#[test]
#[ignore = "it takes minutes"]
fn mistakes_in_refinements_are_not_proved() {
    check_mistakes(PCON, "voting", &[("m.vote : d < c or d = c & w = v", "m.vote : true")]);
    let many_liars = ("bag-size liars <= tolerated", "bag-size liars < bag-size acceptors");
    check_mistakes(BYZANTINE, "pcon", &[many_liars]);
}
