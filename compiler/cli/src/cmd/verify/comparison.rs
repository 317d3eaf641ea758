//! Random claims about random protocols. The verdict of `evc verify` must be that of the definition
//! of the language on all runs, and must not depend on reductions or on other claims. A faster
//! comparison checks only the translation of claims, on single runs. No run may violate a claim
//! that `evc prove` proves.
//!
//! The ordinary tests check a few protocols. To check others for some time, starting with a given
//! seed:
//!
//! ```sh
//! export EVC_SECONDS=3600 EVC_SEED=1000
//! cargo test --release -p evc --lib comparison -- --ignored --nocapture
//! ```
//!
//! Each difference is printed with the command that reproduces it; its files are kept.

use std::collections::BTreeMap;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

// The allocator of the command, with which searches are faster.
use evc_allocator as _;

use self::case::{Case, REDUCED};
use self::solver::has_solver;
use super::limits::now;

mod case;
mod oracle;
#[path = "../../../tests/kit/solver.rs"]
mod solver;
mod translation;

/// The number of protocols in the ordinary tests.
const PROTOCOLS: u64 = 16;

/// A comparison, which returns the verdicts or a difference.
type Comparison = fn(&Case) -> Result<Vec<String>, String>;

/// How often each verdict was given, and the number of protocols with a difference.
#[derive(Debug, Default)]
struct Tally {
    verdicts: BTreeMap<String, u64>,
    differences: u64,
}

/// Checks the protocols with these seeds.
fn compare(seeds: impl Iterator<Item = u64>, folder: &str, comparison: Comparison) -> Tally {
    let folder = std::env::temp_dir().join(format!("evc-{folder}-{}", std::process::id()));
    let mut tally = Tally::default();
    for seed in seeds {
        let began = now();
        let case = Case::new(seed, &folder);
        let compared = catch_unwind(AssertUnwindSafe(|| comparison(&case)));
        let seconds = now().duration_since(began).as_secs();
        let is_slow = seconds > 10;
        if is_slow {
            println!("seed {seed} takes {seconds} s: {}", case.command(REDUCED).join(" "));
        }
        match compared.unwrap_or_else(|_| Err("it panics".to_owned())) {
            Ok(verdicts) => {
                verdicts.into_iter().for_each(|word| *tally.verdicts.entry(word).or_default() += 1);
                if !is_slow {
                    fs::remove_dir_all(&case.folder).expect("its files are there");
                }
            }
            Err(difference) => {
                tally.differences += 1;
                println!("seed {seed}: {difference}\n  {}\n", case.command(REDUCED).join(" "));
            }
        }
        if seed.is_multiple_of(1000) {
            println!("seed {seed}: {tally:?}");
        }
    }
    tally
}

#[test]
fn verdicts_are_those_of_the_definition_on_all_runs() {
    let tally = compare(0..PROTOCOLS, "verdicts", Case::compare);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["held, all runs", "violated, all runs", "vacuous, all runs"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 5), "{tally:?}");
    }
}

/// In the first protocol, a shorter run than the first counterexample needs the causal order. In
/// the second, only a run without any number violates a claim about all numbers.
#[test]
fn rare_protocols_have_the_verdicts_of_the_definition() {
    let tally = compare([3_002_619, 3_006_231].into_iter(), "rare", Case::compare);
    assert_eq!(tally.differences, 0, "see above");
}

#[test]
fn residuals_decide_single_runs_as_the_definition_does() {
    let tally = compare(0..4 * PROTOCOLS, "residuals", Case::compare_translations);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["held", "violated", "violated for good"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 100), "{tally:?}");
    }
    let missed = tally.verdicts.get(translation::FINAL_FOR_RESIDUALS).unwrap_or(&0);
    assert!(10 * missed <= tally.verdicts["violated for good"], "{tally:?}");
}

#[test]
fn no_run_violates_a_proved_claim() {
    if !has_solver() {
        return;
    }
    let tally = compare(0..PROTOCOLS, "proofs", Case::compare_proofs);
    assert_eq!(tally.differences, 0, "see above");
    for verdict in ["proved", "violated"] {
        assert!(tally.verdicts.get(verdict).is_some_and(|count| *count >= 3), "{tally:?}");
    }
}

#[test]
#[ignore = "it takes as long as one wants"]
fn proofs_for_long() {
    if has_solver() {
        compare_for_long("proofs-for-long", Case::compare_proofs);
    }
}

#[test]
#[ignore = "it takes as long as one wants"]
fn verdicts_for_long() {
    compare_for_long("verdicts-for-long", Case::compare);
}

#[test]
#[ignore = "it takes as long as one wants"]
fn residuals_for_long() {
    compare_for_long("residuals-for-long", Case::compare_translations);
}

/// Checks protocols for as long as the environment variables say.
fn compare_for_long(folder: &str, comparison: Comparison) {
    let number = |name, otherwise| {
        let text = std::env::var(name).ok();
        text.map_or(otherwise, |text| text.parse().expect("it is set to a number"))
    };
    let time = Duration::from_secs(number("EVC_SECONDS", 60));
    let first = number("EVC_SEED", PROTOCOLS);
    let began = now();
    let seeds = (first..).take_while(|_| now().duration_since(began) < time);
    let tally = compare(seeds, folder, comparison);
    let verdicts: u64 = tally.verdicts.values().sum();
    println!("{verdicts} verdicts in {} s from seed {first}: {tally:#?}", time.as_secs());
    assert_eq!(tally.differences, 0, "see above");
}
