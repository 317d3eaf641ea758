//! The proofs of the protocols that run, and mistakes that must not be proved.

use std::ops::Range;

use evc_solver::Verdict;

use super::kit::solver;
use super::texts::Texts;

const TWO_THIRDS: &str = "examples/two-thirds/two-thirds";
const PAXOS: &str = "examples/paxos/paxos";
const ANERIS: &str = "examples/aneris/aneris";
const VOTING: &str = "examples/byzantine-paxos/voting";
const PCON: &str = "examples/byzantine-paxos/pcon";
const BYZANTINE: &str = "examples/byzantine-paxos/byzantine";

/// Checks that all claims of some specifications are proved with some seeds of the solver, and that
/// each step is possible.
fn check_proofs(paths: &[&str], seeds: Range<u32>) {
    let Some(solver) = &mut solver() else { return };
    for (path, seed) in paths.iter().flat_map(|path| seeds.clone().map(move |seed| (*path, seed))) {
        solver.seed = seed;
        let findings = Texts::read(path).prove("", solver);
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
fn both_consensus_protocols_are_proved() {
    check_proofs(&[TWO_THIRDS, PAXOS], 0..1);
}

#[test]
#[ignore = "long"]
fn aneris_is_proved() {
    check_proofs(&[ANERIS], 0..5);
}

#[test]
#[ignore = "slow"]
fn the_refinements_are_proved() {
    check_proofs(&[VOTING, PCON, BYZANTINE], 0..1);
}

#[test]
#[ignore = "long"]
fn no_proof_depends_on_the_seed_of_the_solver() {
    check_proofs(&[TWO_THIRDS, PAXOS, VOTING, PCON, BYZANTINE], 1..5);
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
#[ignore = "long"]
fn mistakes_in_two_thirds_are_not_proved() {
    let mistakes = [
        ("let quorum = 2 * faults + 1", "let quorum = 2 * faults"),
        ("round <= own.round", "round < own.round"),
        ("snd (poss-maj cmdeq cmds v.cmd)", "v.cmd"),
        (" & !(map-has slot s.log) ;;", " ;;"),
        ("c = v.cmd] = quorum", "c = v.cmd] = quorum - 1"),
        ("history : Int | (history >= 0)", "history : Int"),
    ];
    check_mistakes(TWO_THIRDS, "agreement", &mistakes);
    check_mistakes(TWO_THIRDS, "final_choice", &[(" or own.is_last then (own", " then (own")]);
    let shifted = ("learners) (slot, v.cmd)", "learners) (slot + 1, v.cmd)");
    check_mistakes(TWO_THIRDS, "validity", &[shifted]);
}

#[test]
#[ignore = "long"]
fn mistakes_in_paxos_are_not_proved() {
    let mistakes = [
        ("if m.ballot = a.ballot_num then", "if true then"),
        ("!(is_decided slot log)", "!(is_learned slot log)"),
        ("active_from := m.first", "active_from := 1"),
        ("2 * count > bag-size", "2 * count >= bag-size"),
        (": !(known below b)", ": known below b"),
        ("imax heard.first m.first", "heard.first"),
        (" | (bag-inject ::Loc leaders ::Int rank)", ""),
    ];
    check_mistakes(PAXOS, "agreement", &mistakes);
}

/// The mistake that lets a client send decisions.
const OPEN_DECISIONS: (&str, &str) = ("internal pax_decision :", "input pax_decision :");

#[test]
#[ignore = "long"]
fn invented_messages_of_aneris_are_not_proved() {
    let Some(solver) = &mut solver() else { return };
    // The lemmas play no part in validity.
    let texts = Texts { proof: None, ..Texts::read(ANERIS) };
    for (right, wrong) in [
        OPEN_DECISIONS,
        ("{(id, inr cmd)}", "{((fst id, snd id + 1), inr cmd)}"),
        ("(order.last + 1, (id, what))", "(order.last + 1, ((monitor, 0), what))"),
    ] {
        assert!(!texts.with(right, wrong).is_proved("validity", solver), "with `{wrong}`");
    }
}

#[test]
#[ignore = "long"]
fn other_orders_of_aneris_are_not_proved() {
    let mistakes = [
        OPEN_DECISIONS,
        ("map-put protocol (slot + 1)", "map-put protocol (slot + 1 + map-size order.decisions)"),
        ("(order.last + 1, (id, what))", "(order.last + map-size order.decisions, (id, what))"),
    ];
    check_mistakes(ANERIS, "agreement", &mistakes);
}

#[test]
#[ignore = "campaign"]
fn wrong_handovers_are_not_proved() {
    let mistakes = [
        (
            "of inr () => inr next ;;",
            "of inr () => if next > 9 then inr next else handed slot (next + 1) order ;;",
        ),
        ("its_slot = slot,\n", "its_slot <= slot,\n"),
        ("map-get {next := 1;", "map-get {next := ~5;"),
    ];
    check_mistakes(ANERIS, "agreement", &mistakes);
}

#[test]
#[ignore = "long"]
fn mistakes_in_refinements_are_not_proved() {
    check_mistakes(VOTING, "consensus", &[("2 * bag-size some >", "2 * bag-size some >=")]);
    check_mistakes(PCON, "voting", &[("m.vote : d < c or d = c & w = v", "m.vote : true")]);
    let many_liars = ("bag-size liars <= tolerated", "bag-size liars < bag-size acceptors");
    check_mistakes(BYZANTINE, "pcon", &[many_liars]);
}
