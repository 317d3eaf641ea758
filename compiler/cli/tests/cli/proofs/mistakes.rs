//! Mistakes in specifications: `evc prove` proves no claim that a run violates.

use std::fs;

use super::{Files, RAFT, TOKEN_RING};
use crate::solver::has_solver;

/// Parts of a specification, each with a wrong one.
const MISTAKES: [(&str, &str); 12] = [
    (" > ", " >= "),
    (" > ", " < "),
    (" = ", " <> "),
    (" & ", " or "),
    (" or ", " & "),
    ("true", "false"),
    ("false", "true"),
    (" + 1", " - 1"),
    (" + 1", ""),
    ("!(", "("),
    (" then ", " or true then "),
    (" then ", " & false then "),
];

/// Plants each mistake at each place of a specification, in turn, until random runs have violated
/// a claim for so many of them. None of these claims may be proved.
fn plant_mistakes(name: &str, path: &str, claims: &[&str], count: usize) {
    if !has_solver() {
        return;
    }
    let files = Files::new(&format!("planted {name}"), path);
    let text = files.read("evml");
    // The configuration is only for the simulator, and no invariants are learned.
    fs::rename(files.folder.join("p.toml"), files.folder.join("runs.txt")).expect("it was copied");
    if !files.folder.join("p.proof").exists() {
        files.write("proof", "");
    }
    let code = text.find("\nlet ").expect("it has definitions");
    let claimed = text.find("---- what holds").expect("the claims have a heading");
    let mut found = 0;
    for (old, new) in MISTAKES {
        for (at, _) in text.match_indices(old).filter(|(at, _)| (code..claimed).contains(at)) {
            files.write("evml", &format!("{}{new}{}", &text[..at], &text[at + old.len()..]));
            let runs =
                files.run("sim p.evml --config runs.txt --runs 10 --steps 80 --dup-rate 0.3").out;
            let Some(claim) = claims.iter().find(|own| runs.contains(&format!(" {own}: violated")))
            else {
                continue;
            };
            let verdict = files.text(&format!("prove p.evml --check {claim}"), 3);
            assert!(verdict.contains(&format!(" {claim}: not proved")), "{old} at {at}: {verdict}");
            found += 1;
            if found == count {
                return;
            }
        }
    }
    panic!("only {found} mistakes violate a claim");
}

#[test]
fn no_mistake_in_a_token_ring_is_proved() {
    let claims = ["admitted", "tickets_grow", "tickets_rise", "seen", "single_use"];
    plant_mistakes("token ring", TOKEN_RING, &claims, 3);
}

#[test]
fn no_mistake_in_raft_is_proved() {
    let claims =
        ["terms_positive", "terms_grow", "votes_stand", "terms_begin", "asked", "election_safety"];
    plant_mistakes("raft", RAFT, &claims, 3);
}

#[test]
fn no_mistake_in_mutual_exclusion_is_proved() {
    let claims = ["clock_ahead", "obliging", "clocks_grow", "requests_tick", "heard"];
    plant_mistakes("ricart", "tests/specs/ricart_agrawala", &claims, 3);
}
