//! Random claims about random protocols. The verdict of `evc verify` must equal the verdict that
//! the definition of the language gives on all runs, and must not depend on reductions or on other
//! claims. A faster comparison checks only the translation of claims, on single runs. No run may
//! violate a claim that `evc prove` proves. The definition itself is compared with formulas whose
//! truth is known. `laws` relate the verdicts of two verifications.
//!
//! The ordinary tests check a few protocols, and `.ci/campaign` checks others for as long as one
//! wants. Each difference is printed with the command that reproduces it; its files are kept.

#![expect(clippy::indexing_slicing, reason = "a wrong number has to fail the test")]

use std::collections::BTreeMap;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};

// The allocator of the command, with which searches are faster.
use evc_allocator as _;
use evc_random::{Protocol, formulas, protocol, reducible, stateful};
use evc_runtime::rng::Rng;

use self::case::{Case, Compared};
use self::input::Input;
use self::laws::LAWS;
use super::campaign::{self, now};
use crate::solver::has_solver;

mod arguments;
mod bounds;
mod case;
mod contexts;
mod deadlines;
mod fairness;
mod following;
mod heads;
mod input;
pub mod interruption;
mod invariants;
pub mod laws;
mod lemmas;
mod mixed;
mod options;
mod oracle;
mod pairs;
mod provers;
mod quorums;
mod reductions;
mod relations;
mod restarts;
mod selections;
mod shortcuts;
mod symmetry;
mod translation;
mod unreached;
mod verification;
mod witnesses;

/// The number of protocols in the ordinary tests.
const PROTOCOLS: u64 = 16;

/// A generator of protocols, and what is compared for each.
#[derive(Clone, Copy)]
struct Comparison {
    generate: fn(&mut Rng) -> Protocol,
    /// Returns the verdicts or a difference.
    compare: fn(&Case) -> Compared<Vec<String>>,
}

const VERDICTS: Comparison = Comparison { generate: protocol, compare: witnesses::verdicts };
const STATES: Comparison = Comparison { generate: about_states, ..VERDICTS };
const INVARIANTS: Comparison =
    Comparison { generate: |rng| stateful::protocol(rng).protocol, compare: invariants::compare };
const HEADS: Comparison = Comparison { generate: heads::protocol, compare: heads::compare };
const BOUNDS: Comparison = Comparison { compare: bounds::compare, ..HEADS };
const PROOFS_ABOUT_STATES: Comparison = Comparison { generate: about_states, ..PROOFS };
const RELATIONS: Comparison =
    Comparison { generate: contexts::protocol, compare: relations::check };
const UPGRADES: Comparison =
    Comparison { generate: evc_random::bare, compare: relations::check_upgrades };
const RESTARTS: Comparison =
    Comparison { generate: evc_random::restarting, compare: restarts::check };
const REDUCTIONS: Comparison = Comparison { generate: reducible, compare: reductions::compare };
const QUORUMS: Comparison = Comparison { generate: quorums::protocol, compare: quorums::compare };
const SYMMETRY: Comparison =
    Comparison { generate: evc_random::located::located, compare: symmetry::compare };
const RESIDUALS: Comparison = Comparison { generate: protocol, compare: witnesses::translations };
const MONITORS: Comparison = Comparison { generate: protocol, compare: mixed::monitors };
const PROOFS: Comparison = Comparison { generate: protocol, compare: witnesses::proofs };
const PROOFS_OF_FORMULAS: Comparison = Comparison { generate: formulas, ..PROOFS };
const LEMMAS: Comparison = Comparison { generate: with_proof, compare: lemmas::twins };
const PROVERS: Comparison = Comparison { generate: evc_random::bounded, compare: provers::compare };
const FAIRNESS: Comparison =
    Comparison { generate: fairness::protocol, compare: fairness::verdicts };
const FAIRNESS_WITH_DEADLINES: Comparison =
    Comparison { compare: fairness::beside_deadlines, ..FAIRNESS };
const ARGUMENTS: Comparison =
    Comparison { generate: evc_random::keyed, compare: arguments::truths };
const DEADLINES: Comparison =
    Comparison { generate: deadlines::protocol, compare: deadlines::simulations };
const RELATIONS_OF_DEADLINES: Comparison =
    Comparison { generate: deadlines::protocol, ..RELATIONS };
const UNREACHED: Comparison = Comparison { generate: protocol, compare: unreached::check };
const FOLLOWING: Comparison =
    Comparison { generate: with_failures, compare: following::check_simulated_runs };
const COUNTEREXAMPLES: Comparison =
    Comparison { generate: with_any_end, compare: following::check_counterexamples };
const SHORTCUTS: Comparison =
    Comparison { generate: with_counted_messages, compare: relations::check_shortcuts };
const TRUTHS: Comparison = Comparison { generate: formulas, compare: witnesses::truths };

/// A protocol with repeated messages, or with interchangeable replicas.
fn reducible(rng: &mut Rng) -> Protocol {
    if rng.below(2) == 0 { reducible::repeating(rng) } else { reducible::replicated(rng) }
}

/// A protocol with global invariants. It has other claims only if it has volatile state, too.
fn about_states(rng: &mut Rng) -> Protocol {
    let mut protocol = protocol(rng);
    if rng.below(2) == 0 {
        evc_random::add_restarts(&mut protocol, rng);
    } else {
        let words = ["guarantee", "invariant", "ordering", "consistency", "memory", "progress"];
        protocol.specification = heads::without_lines(&protocol.specification, &words);
    }
    evc_random::add_global_invariants(&mut protocol, rng);
    protocol
}

/// A protocol with the failures and liars of its options, and perhaps with volatile state.
fn with_failures(rng: &mut Rng) -> Protocol {
    if rng.below(4) == 0 { evc_random::restarting(rng) } else { protocol(rng) }
}

/// A protocol with any features, or one whose counterexamples often have a cycle.
fn with_any_end(rng: &mut Rng) -> Protocol {
    if rng.below(3) == 0 { fairness::protocol(rng) } else { contexts::protocol(rng) }
}

/// A protocol with any features and heads about the whole system, or, since those take much longer,
/// more often a producer and a consumer.
fn with_counted_messages(rng: &mut Rng) -> Protocol {
    if rng.below(3) == 0 { contexts::protocol_with_heads(rng) } else { evc_random::flow(rng) }
}

/// A protocol with lemmas, or with the proof of a refinement.
fn with_proof(rng: &mut Rng) -> Protocol {
    if rng.below(3) == 0 { evc_random::refinement(rng) } else { evc_random::lemmas(rng) }
}

/// How often each verdict was given, the number of protocols, and of those with a difference.
#[derive(Debug, Default)]
struct Tally {
    verdicts: BTreeMap<String, u64>,
    protocols: u64,
    differences: u64,
}

/// Checks the protocols with these seeds.
fn compare(seeds: impl Iterator<Item = u64>, folder: &str, comparison: Comparison) -> Tally {
    compare_with(&[], seeds, folder, comparison)
}

/// The same with further options.
fn compare_with(
    options: &[&str],
    seeds: impl Iterator<Item = u64>,
    folder: &str,
    comparison: Comparison,
) -> Tally {
    let folder = std::env::temp_dir().join(format!("evc-{folder}-{}", std::process::id()));
    let mut tally = Tally::default();
    for seed in seeds {
        let began = now();
        tally.protocols += 1;
        let mut protocol = (comparison.generate)(&mut Rng::new(seed));
        protocol.options.extend(options.iter().map(ToString::to_string));
        let input = Input::new(protocol);
        let case = Case::new(input, seed, &folder.join(seed.to_string())).written();
        let compared = catch_unwind(AssertUnwindSafe(|| (comparison.compare)(&case)));
        let seconds = now().duration_since(began).as_secs();
        let is_slow = seconds > 10;
        if is_slow {
            println!("seed {seed} takes {seconds} s: {}", case.command(&[]));
        }
        match compared.unwrap_or_else(|_| Err("it panics".to_owned())) {
            Ok(verdicts) => {
                for word in verdicts {
                    *tally.verdicts.entry(word).or_default() += 1;
                }
                if !is_slow {
                    fs::remove_dir_all(&case.folder).expect("its files are there");
                }
            }
            Err(difference) => {
                tally.differences += 1;
                println!("seed {seed}: {difference}\n  {}\n", case.command(&[]));
            }
        }
        if seed.is_multiple_of(1000) {
            println!("seed {seed}: {tally:?}");
        }
    }
    tally
}

/// One protocol for each comparison that needs no solver. The slow tests try more, and check that
/// the protocols reach each kind of verdict.
mod first_seed {
    use super::*;

    const FIRST_LAW: Comparison = Comparison {
        generate: protocol,
        compare: |case| relations::check_some(case, |at| at == 0),
    };

    /// Compares protocols until one of them has a verdict.
    fn compare_first(folder: &str, comparison: Comparison) {
        let has_verdict = |seed| {
            let tally = compare(seed..=seed, folder, comparison);
            assert_eq!(tally.differences, 0, "see above");
            !tally.verdicts.is_empty()
        };
        assert!((0..PROTOCOLS).any(has_verdict), "nothing was compared");
    }

    macro_rules! tests {
        ($($name:ident: $comparison:ident,)+) => {$(
            #[test]
            fn $name() {
                compare_first(concat!("first-", stringify!($name)), $comparison);
            }
        )+};
    }

    tests! {
        bounds: BOUNDS,
        counterexamples: COUNTEREXAMPLES,
        deadlines: DEADLINES,
        fairness: FAIRNESS,
        following: FOLLOWING,
        heads: HEADS,
        invariants: INVARIANTS,
        laws: FIRST_LAW,
        monitors: MONITORS,
        quorums: QUORUMS,
        reductions: REDUCTIONS,
        residuals: RESIDUALS,
        restarts: RESTARTS,
        symmetry: SYMMETRY,
        truths: TRUTHS,
        unreached: UNREACHED,
        verdicts: VERDICTS,
    }
}

#[test]
#[ignore = "slow"]
fn verdicts_are_those_of_the_definition_on_all_runs() {
    let tally = compare(0..PROTOCOLS, "verdicts", VERDICTS);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["held, all runs", "violated, all runs", "vacuous, all runs"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 5), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn verdicts_on_global_invariants_and_restarts_are_those_of_the_definition() {
    let tally = compare(0..PROTOCOLS, "states", STATES);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["held, all runs", "violated, all runs"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 2), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn heads_on_all_agree_with_the_definition_the_older_heads_and_the_queue() {
    let tally = compare(0..PROTOCOLS, "heads", HEADS);
    assert_eq!(tally.differences, 0, "see above");
    for word in [
        "claims: held, all runs",
        "claims: violated, all runs",
        "condition: held, all runs",
        "condition: violated, all runs",
        "twins: invariant verified",
        "twins: invariant violated",
        "twins: convergence verified",
        "twins: convergence violated",
        "upgrade: verified",
        "upgrade: violated",
        &format!("queue: {}", heads::EQUAL_QUEUE),
    ] {
        assert!(tally.verdicts.contains_key(word), "{word}: {tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn verdicts_inside_a_bound_are_those_of_the_definition() {
    let tally = compare(0..PROTOCOLS, "bounds", BOUNDS);
    assert_eq!(tally.differences, 0, "see above");
    for word in [
        "definition: held, all runs",
        "definition: violated, all runs",
        "definition: vacuous, all runs",
        "a bound that is always true: verified",
        "a bound that is always true: violated",
        "no bound: violated",
        "mixed runs: violated",
        "random runs: verified",
        "cut states: verified",
        "cut states: violated",
    ] {
        assert!(tally.verdicts.contains_key(word), "{word}: {tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn global_invariants_are_about_the_variables_of_the_machines() {
    let tally = compare(0..PROTOCOLS, "invariants", INVARIANTS);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["verified", "violated", "twins: verified", "twins: violated"] {
        assert!(tally.verdicts.contains_key(verdict), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn verdicts_on_infinite_runs_are_those_of_all_fair_cycles() {
    let tally = compare(0..8 * PROTOCOLS, "fairness", FAIRNESS);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in [fairness::NEEDS_STRONG, fairness::STRONG_CYCLE] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 5), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn each_timed_simulation_is_a_run_of_the_checker() {
    let tally = compare(0..2 * PROTOCOLS, "deadlines", DEADLINES);
    assert_eq!(tally.differences, 0, "see above");
    for word in [deadlines::RESTRICTED, deadlines::NEEDS_DRIFT] {
        assert!(tally.verdicts.contains_key(word), "{word}: {tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_laws_of_restarts_hold() {
    // A restart as a delay, a computed header, a late lie, a volatile old version, a stuck state.
    let tally = compare([0, 3, 5, 6, 8].into_iter(), "restarts", RESTARTS);
    assert_eq!(tally.differences, 0, "see above");
    for law in [restarts::CRASH, restarts::LIAR] {
        let word = format!("{}: {}", law.name, relations::VIOLATED);
        assert!(tally.verdicts.contains_key(&word), "{word}: {tally:?}");
    }
    assert!(tally.verdicts.contains_key(restarts::ANY_NUMBER), "{tally:?}");
}

#[test]
#[ignore = "slow"]
fn following_an_unchanged_text_is_a_replay() {
    let tally = compare(0..2 * PROTOCOLS, "following", FOLLOWING);
    assert_eq!(tally.differences, 0, "see above");
    for word in following::KINDS {
        assert!(tally.verdicts.contains_key(word), "{word}: {tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn replaying_or_following_a_counterexample_violates_its_claim() {
    let tally = compare(0..3 * PROTOCOLS, "counterexamples", COUNTEREXAMPLES);
    assert_eq!(tally.differences, 0, "see above");
    for word in
        following::FOUND_AGAIN.into_iter().chain([following::WITH_LIE, following::WITH_STOP])
    {
        assert!(tally.verdicts.contains_key(word), "{word}: {tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn shortcuts_for_lies_causes_and_copies_change_no_verdict() {
    let tally = compare(0..PROTOCOLS / 2, "shortcuts", SHORTCUTS);
    assert_eq!(tally.differences, 0, "see above");
    for law in laws::OF_SHORTCUTS {
        let word = format!("{}: {}", law.name, relations::VIOLATED);
        assert!(tally.verdicts.contains_key(&word), "{word}: {tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn no_run_has_what_never_happens() {
    let tally = compare(0..2 * PROTOCOLS, "unreached", UNREACHED);
    assert_eq!(tally.differences, 0, "see above");
    for word in [unreached::NAMED, unreached::EXACT] {
        assert!(tally.verdicts.get(word).is_some_and(|count| *count >= 5), "{tally:?}");
    }
}

#[test]
#[ignore = "long"]
fn each_law_compares_a_violation() {
    let folder = std::env::temp_dir().join(format!("evc-laws-{}", std::process::id()));
    let mut missing: Vec<&str> = LAWS.iter().map(|law| law.name).collect();
    for seed in 0..8 * PROTOCOLS {
        let input = Input::new(contexts::protocol(&mut Rng::new(seed)));
        let drawn = relations::draw(&input, seed);
        let case = Case::new(input, seed, &folder.join(seed.to_string()));
        let compared = relations::check_some(&case, |at| missing.contains(&drawn[at].0.name));
        let words = compared.unwrap_or_else(|difference| panic!("seed {seed}: {difference}"));
        missing.retain(|law| !words.contains(&format!("{law}: {}", relations::VIOLATED)));
    }
    assert!(missing.is_empty(), "these laws compare no violation: {missing:?}");
    fs::remove_dir_all(folder).expect("the files are there");
}

#[test]
#[ignore = "slow"]
fn laws_hold_for_each_pair_of_features() {
    let folder = std::env::temp_dir().join(format!("evc-pairs-{}", std::process::id()));
    for pairs::Drawn { seed, index } in pairs::cover() {
        let input = Input::new(contexts::protocol(&mut Rng::new(seed)));
        let case = Case::new(input, seed, &folder.join(seed.to_string()));
        let compared = relations::check_some(&case, |at| at == index);
        compared.unwrap_or_else(|difference| panic!("seed {seed}: {difference}"));
    }
    fs::remove_dir_all(folder).expect("the files are there");
}

#[test]
#[ignore = "slow"]
fn verdicts_on_claims_with_class_arguments_are_true() {
    let tally = compare(0..PROTOCOLS / 2, "arguments", ARGUMENTS);
    assert_eq!(tally.differences, 0, "see above");
    for claim in ["now", "later", "early", evc_random::KEY_OF_DATA, evc_random::KEY_OF_PARTS] {
        for verdict in [relations::VERIFIED, relations::VIOLATED] {
            assert!(tally.verdicts.contains_key(&format!("{claim}: {verdict}")), "{tally:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_deadline_that_changes_nothing_changes_no_fair_run() {
    let tally = compare(0..2 * PROTOCOLS, "beside-deadlines", FAIRNESS_WITH_DEADLINES);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in [relations::VERIFIED, relations::VIOLATED] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 5), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn reductions_of_large_searches_change_no_verdict() {
    use reductions::{REANALYSIS, SATURATION, SYMMETRY};
    let tally = compare(0..2 * PROTOCOLS, "reductions", REDUCTIONS);
    assert_eq!(tally.differences, 0, "see above");
    for reduction in [REANALYSIS, SATURATION, SYMMETRY] {
        for verdict in [relations::VERIFIED, relations::VIOLATED] {
            let word = format!("{reduction}: {verdict}");
            assert!(tally.verdicts.contains_key(&word), "{word}: {tally:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn searches_of_quorums_agree_with_an_explorer_of_their_own() {
    use quorums::{EXACT, FAULT, LATE, LATE_FAULT, LATE_WITH_RESTARTS, RESTARTS, SATURATION};
    use relations::{VERIFIED, VIOLATED};
    let tally = compare(0..6 * PROTOCOLS, "quorums", QUORUMS);
    assert_eq!(tally.differences, 0, "see above");
    let mut words = [EXACT, FAULT, LATE_FAULT, quorums::SHORTEST].map(str::to_owned).to_vec();
    for feature in [SATURATION, RESTARTS, "global invariant", "invariant", "guarantee"] {
        words.extend([VERIFIED, VIOLATED].map(|verdict| format!("{feature}: {verdict}")));
    }
    let violated = [LATE, LATE_WITH_RESTARTS, quorums::SYMMETRY, "refinement"];
    words.extend(violated.map(|it| format!("{it}: {VIOLATED}")));
    words.push(format!("guarantee: {}", quorums::VACUOUS));
    for word in words {
        assert!(tally.verdicts.get(&word).is_some_and(|count| *count >= 3), "{word}: {tally:#?}");
    }
}

#[test]
#[ignore = "slow"]
fn symmetry_renames_locations_in_values() {
    let tally = compare(0..PROTOCOLS, "symmetry", SYMMETRY);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in [relations::VERIFIED, relations::VIOLATED] {
        for group in [symmetry::WHOLE, symmetry::SMALLER] {
            assert!(tally.verdicts.contains_key(&format!("{group}: {verdict}")), "{tally:?}");
        }
    }
    assert!(tally.verdicts.contains_key(symmetry::PLACED), "{tally:?}");
}

/// Each folder has a protocol that the generator once drew, and on which a search was wrong.
#[test]
fn rare_protocols_have_the_verdicts_of_the_definition() {
    let folders = fs::read_dir(evc_tests::root().join("tests/random/rare")).expect("it is there");
    for folder in folders.map(|entry| entry.expect("it can be read").path()) {
        let read = |name| evc_tests::read(&folder.join(name));
        let protocol = Protocol {
            specification: read("f.evml"),
            refined: Some(read("g.evml")),
            configuration: read("f.toml"),
            options: read("options.txt").lines().map(str::to_owned).collect(),
            truths: None,
            proofs: Vec::new(),
        };
        let case = Case::new(Input::new(protocol), 0, &folder);
        witnesses::verdicts(&case).unwrap_or_else(|wrong| panic!("{}: {wrong}", case.command(&[])));
    }
}

#[test]
#[ignore = "slow"]
fn residuals_decide_single_runs_as_the_definition_does() {
    let tally = compare(0..4 * PROTOCOLS, "residuals", RESIDUALS);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["held", "violated", "violated for good"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 100), "{tally:?}");
    }
    let missed = tally.verdicts.get(translation::FINAL_FOR_RESIDUALS).unwrap_or(&0);
    assert!(10 * missed <= tally.verdicts["violated for good"], "{tally:?}");
}

#[test]
#[ignore = "slow"]
fn mixed_runs_notice_what_the_definition_finds_on_them() {
    let tally = compare(0..PROTOCOLS / 2, "monitors", MONITORS);
    assert_eq!(tally.differences, 0, "see above");
    for monitor in ["joins", "residuals"] {
        for verdict in ["held", "violated"] {
            let count = tally.verdicts.get(&format!("{monitor}: {verdict}"));
            assert!(count.is_some_and(|count| *count >= 3), "{tally:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn verdicts_on_formulas_over_many_types_are_true() {
    let tally = compare(0..2 * PROTOCOLS, "truths", TRUTHS);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["held", "violated"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 100), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn no_run_violates_a_proved_claim() {
    if !has_solver() {
        return;
    }
    for comparison in [PROOFS, PROOFS_OF_FORMULAS] {
        let tally = compare(0..PROTOCOLS / 2, "proofs", comparison);
        assert_eq!(tally.differences, 0, "see above");
        for verdict in ["proved", "violated"] {
            assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 3), "{tally:?}");
        }
    }
}

#[test]
#[ignore = "long"]
fn no_run_violates_a_proved_lemma() {
    if !has_solver() {
        return;
    }
    let tally = compare(0..24, "lemmas", LEMMAS);
    assert_eq!(tally.differences, 0, "see above");
    assert!(tally.verdicts.contains_key(lemmas::REFUTED), "{tally:#?}");
    assert!(tally.verdicts.contains_key(lemmas::REFUTED_BY_MIXED), "{tally:#?}");
    for word in lemmas::WORDS {
        for result in ["proved", "violated"] {
            assert!(tally.verdicts.contains_key(&format!("{word}: {result}")), "{tally:#?}");
        }
    }
}

#[test]
#[ignore = "campaign"]
fn lemmas_for_long() {
    if has_solver() {
        compare_for_long("lemmas-for-long", LEMMAS);
    }
}

#[test]
#[ignore = "slow"]
fn both_provers_agree_with_searches() {
    if !has_solver() {
        return;
    }
    let tally = compare(0..8, "provers", PROVERS);
    assert_eq!(tally.differences, 0, "see above");
    for subject in ["f.proof, global", "paths.proof, outputs", "liars.proof, local"] {
        for result in ["proved and verified", "not proved"] {
            assert!(tally.verdicts.contains_key(&format!("{subject}: {result}")), "{tally:#?}");
        }
    }
}

#[test]
#[ignore = "campaign"]
fn provers_for_long() {
    if has_solver() {
        compare_for_long("provers-for-long", PROVERS);
    }
}

#[test]
#[ignore = "campaign"]
fn proofs_for_long() {
    if has_solver() {
        compare_for_long("proofs-for-long", PROOFS);
    }
}

#[test]
#[ignore = "campaign"]
fn proved_formulas_for_long() {
    if has_solver() {
        compare_for_long("proved-formulas-for-long", PROOFS_OF_FORMULAS);
    }
}

#[test]
#[ignore = "campaign"]
fn verdicts_for_long() {
    compare_for_long("verdicts-for-long", VERDICTS);
}

#[test]
#[ignore = "campaign"]
fn states_for_long() {
    compare_for_long("states-for-long", STATES);
}

#[test]
#[ignore = "campaign"]
fn heads_for_long() {
    compare_for_long("heads-for-long", HEADS);
}

#[test]
#[ignore = "campaign"]
fn bounds_for_long() {
    compare_for_long("bounds-for-long", BOUNDS);
}

#[test]
#[ignore = "campaign"]
fn invariants_for_long() {
    // Each of its searches has to end, so there is no limit in time.
    let tally = compare(campaign::seeds(PROTOCOLS), "invariants-for-long", INVARIANTS);
    println!("{tally:#?}");
    assert_eq!(tally.differences, 0, "see above");
}

#[test]
#[ignore = "campaign"]
fn proofs_about_states_for_long() {
    if has_solver() {
        compare_for_long("proofs-about-states-for-long", PROOFS_ABOUT_STATES);
    }
}

#[test]
#[ignore = "campaign"]
fn fairness_for_long() {
    compare_for_long("fairness-for-long", FAIRNESS);
}

#[test]
#[ignore = "campaign"]
fn fairness_with_deadlines_for_long() {
    compare_for_long("fairness-with-deadlines-for-long", FAIRNESS_WITH_DEADLINES);
}

#[test]
#[ignore = "campaign"]
fn arguments_for_long() {
    compare_for_long("arguments-for-long", ARGUMENTS);
}

#[test]
#[ignore = "campaign"]
fn unreached_for_long() {
    compare_for_long("unreached-for-long", UNREACHED);
}

#[test]
#[ignore = "campaign"]
fn following_for_long() {
    compare_for_long("following-for-long", FOLLOWING);
}

#[test]
#[ignore = "campaign"]
fn counterexamples_for_long() {
    compare_for_long("counterexamples-for-long", COUNTEREXAMPLES);
}

#[test]
#[ignore = "campaign"]
fn shortcuts_for_long() {
    compare_for_long("shortcuts-for-long", SHORTCUTS);
}

#[test]
#[ignore = "campaign"]
fn laws_for_long() {
    compare_for_long("laws-for-long", RELATIONS);
}

#[test]
#[ignore = "campaign"]
fn crashes_for_long() {
    compare_for_long("crashes-for-long", RESTARTS);
}

#[test]
#[ignore = "campaign"]
fn upgrades_for_long() {
    compare_for_long("upgrades-for-long", UPGRADES);
}

#[test]
#[ignore = "campaign"]
fn deadlines_for_long() {
    compare_for_long("deadlines-for-long", DEADLINES);
}

#[test]
#[ignore = "campaign"]
fn laws_of_deadlines_for_long() {
    compare_for_long("laws-of-deadlines-for-long", RELATIONS_OF_DEADLINES);
}

#[test]
#[ignore = "campaign"]
fn reductions_for_long() {
    compare_for_long("reductions-for-long", REDUCTIONS);
}

#[test]
#[ignore = "campaign"]
fn quorums_for_long() {
    // Each of its searches has to end, so there is no limit in time.
    let tally = compare(campaign::seeds(6 * PROTOCOLS), "quorums-for-long", QUORUMS);
    println!("{tally:#?}");
    assert_eq!(tally.differences, 0, "see above");
}

#[test]
#[ignore = "campaign"]
fn symmetry_for_long() {
    compare_for_long("symmetry-for-long", SYMMETRY);
}

#[test]
#[ignore = "campaign"]
fn residuals_for_long() {
    compare_for_long("residuals-for-long", RESIDUALS);
}

#[test]
#[ignore = "campaign"]
fn monitors_for_long() {
    compare_for_long("monitors-for-long", MONITORS);
}

#[test]
#[ignore = "campaign"]
fn truths_for_long() {
    compare_for_long("truths-for-long", TRUTHS);
}

/// Checks protocols for as long as the environment variables say.
fn compare_for_long(folder: &str, comparison: Comparison) {
    // A rare claim takes minutes. A limit in time can only leave its verdict open.
    let tally = compare_with(&["--time", "2"], campaign::seeds(PROTOCOLS), folder, comparison);
    let verdicts: u64 = tally.verdicts.values().sum();
    println!("{folder}: {verdicts} verdicts: {tally:#?}");
    assert_eq!(tally.differences, 0, "see above");
}
