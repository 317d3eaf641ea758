//! 50 mistakes in specifications: `evc prove` proves no claim that a run violates.

use std::fs;

use super::Files;
use crate::command::root;
use crate::solver::has_solver;

/// The claims that are proved from lemmas. The others have no proof text here, which saves time.
const WITH_LEMMAS: [&str; 5] =
    ["commit_validity", "full", "one_leader", "reported_once", "single_use"];

/// Checks some mistakes. Each has a claim, a text, and the wrong text for its first occurrence. The
/// simulator or the model checker has to find a run that violates the claim.
fn plant(path: &str, config: &str, mistakes: &[(&str, &str, &str)]) {
    if !has_solver() {
        return;
    }
    for (claim, right, wrong) in mistakes {
        let files = Files::new(&format!("planted {}", path.replace('/', " ")), path);
        // The prover would look for a run itself if the configuration had the usual name.
        let config = root().join(path).with_file_name(format!("{config}.toml"));
        fs::copy(config, files.folder.join("p.toml")).expect("the configuration is there");
        fs::rename(files.folder.join("p.toml"), files.folder.join("runs.txt"))
            .expect("it was copied");
        if !WITH_LEMMAS.contains(claim) {
            files.write("proof", "");
        }
        files.edit("evml", right, wrong);

        let finds = |line: &str, report: String| files.run(line).out.contains(&report);
        let sim = "sim p.evml --config runs.txt --runs 10 --steps 80 --dup-rate 0.3";
        let verify = "verify p.evml --config runs.txt --max-states 3000";
        let is_violated = finds(sim, format!(" {claim}: violated"))
            || finds(verify, format!("`{claim}`; no run"));
        assert!(is_violated, "no run violates `{claim}` with `{wrong}`");
        let verdict = files.text(&format!("prove p.evml --check {claim}"), 3);
        assert!(verdict.contains(&format!(" {claim}: not proved")), "`{wrong}`: {verdict}");
    }
}

#[test]
#[ignore = "long"]
fn no_mistake_in_automaton_is_proved() {
    let mistakes = [
        ("one_leader", "e1 = location", "e1 <> location"),
        ("one_leader", r"= Memory (\slf. false, \slf. \v.", r"= Memory (\slf. true, \slf. \v."),
        ("one_leader", r"\x. if x", r"\x. if true or x"),
        ("one_leader", r"\x. if me", r"\x. if true or me"),
        ("one_leader", "slf = v", "slf <> v"),
        ("one_leader", r"\v. if v", r"\v. if true or v"),
    ];
    plant("examples/ring-automaton/automaton", "automaton", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_bakery_is_proved() {
    let mistakes =
        [("visits_grow", "(visit + 1,", "(visit - 1,"), ("visits_rise", "(visit + 1,", "(visit,")];
    plant("tests/specs/bakery", "bakery", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_commit_is_proved() {
    let mistakes = [
        (
            "committed_for_a_reason",
            "commit_sent := false; could_choose",
            "commit_sent := true; could_choose",
        ),
        ("committed_for_a_reason", "enough & !s.commit_sent", "enough or !s.commit_sent"),
        ("committed_for_a_reason", "chooses & s.votes_received", "chooses or s.votes_received"),
        (
            "committed_for_a_reason",
            "votes_needed & !s.commit_sent",
            "votes_needed or !s.commit_sent",
        ),
    ];
    plant("examples/commit/commit", "four", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_leader_ring_is_proved() {
    let mistakes = [
        ("leaders_vote", ":= false},", ":= true},"),
        ("leaders_vote", ":= false}", ":= true}"),
        ("leaders_vote", ":= true;", ":= false;"),
        ("one_leader", "e1 = location", "e1 <> location"),
        ("one_leader", "s.epoch, vote = uid slf,", "s.epoch, vote <> uid slf,"),
        (
            "one_leader",
            "= if epoch = s.epoch then vote_once",
            "= if epoch <> s.epoch then vote_once",
        ),
        ("one_leader", "s.epoch then vote_once", "s.epoch or true then vote_once"),
    ];
    plant("examples/leader-ring/leader-ring", "three", &mistakes);
    plant("examples/leader-ring/leader-ring", "five", &[("one_leader", ":= 0;", ":= 1;")]);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_paxos_synod_is_proved() {
    let mistakes = [
        ("accepted_promised", "(if promised", "(if true or promised"),
        ("promises_grow", " if ballot", " if false & ballot"),
    ];
    plant("tests/specs/paxos_synod", "paxos_synod", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_ping_pong_is_proved() {
    let mistakes = [
        ("full", " if set-size", " if true or set-size"),
        ("reported_once", "in Once(count", "in (count"),
        ("full", "round + 1,", "round - 1,"),
        ("full", "round + 1,", "round,"),
        ("full", "answered = bag-size", "answered <> bag-size"),
    ];
    plant("tests/specs/ping_pong", "ping_pong", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_raft_election_is_proved() {
    let mistakes = [
        ("terms_positive", "((term + 1,", "((term - 1,"),
        ("terms_grow", "later > term", "later < term"),
        ("terms_grow", "role, news + 1),", "role, news - 1),"),
        ("terms_begin", "its_term = term", "its_term <> term"),
        ("terms_begin", "its_news = news", "its_news <> news"),
        ("terms_begin", "& !(is_Leader", "& (is_Leader"),
    ];
    plant("tests/specs/raft_election", "raft_election", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_ricart_agrawala_is_proved() {
    let mistakes = [
        ("clock_ahead", "(clock + 1,", "(clock - 1,"),
        ("obliging", "asked > 0", "asked >= 0"),
        ("obliging", "> 0", "> ~1"),
        ("obliging", "0 & (asked,", "0 or (asked,"),
        ("clock_ahead", "(clock + 1,", "(clock,"),
        ("requests_tick", "asked = 0", "asked <> 0"),
    ];
    plant("tests/specs/ricart_agrawala", "ricart_agrawala", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_token_ring_is_proved() {
    let mistakes = [
        ("tickets_rise", "ticket > last", "ticket < last"),
        ("admitted", "0, false),", "0, true),"),
        ("single_use", r"Output(\slf. if slf", r"Output(\slf. if true or slf"),
        ("single_use", "pause (next slf) (ticket + 1)}", "pause (next slf) (ticket - 1)}"),
        ("single_use", "= if ticket", "= if true or ticket"),
        ("tickets_rise", " if ticket", " if false & ticket"),
    ];
    plant("tests/specs/token_ring", "token_ring", &mistakes);
}

#[test]
#[ignore = "long"]
fn no_mistake_in_two_phase_commit_is_proved() {
    let mistakes = [
        ("stable", "  if map-has txn log", "  if false & map-has txn log"),
        ("commit_validity", "0 then close", "0 or true then close"),
        ("commit_validity", "= 0", "= 1"),
        ("commit_validity", "{(txn, false)}", "{(txn, true)}"),
        ("commit_validity", "=> close txn false book", "=> close txn true book"),
    ];
    plant("tests/specs/two_phase_commit", "two_phase_commit", &mistakes);
}
