//! The comparison of each system of a random specification: those of the interpreter, of Rust, of
//! the variant without passes, and of a proof.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use evc_driver::{Analysis, FewerPasses};
use evc_ir::System;
use evc_lower::Passes;
use evc_lower::observe::Method;
use evc_runtime::rng::Rng;
use evc_solver::Solver;
use evc_solver::Task;

use super::{FILE, compare, from_text, kind, lowered, mistakes, runs, text};
use crate::tests::kit::solver;
use crate::{Sameness, same_as_proved, same_by_method};

/// How often each kind of system has had each result.
type Counts = BTreeMap<(&'static str, &'static str), usize>;

/// The result for each system of a specification, with the system if it can run.
fn compare_all(
    analysis: &Analysis,
    solver: &mut Solver,
) -> [(&'static str, Sameness, Option<System>); 4] {
    let Analysis { hir, sources, file, .. } = analysis;
    let usual = lowered(analysis);
    let mut by_method = |name, system: System, method| {
        let sameness = same_by_method(hir, &system, method, FILE, solver);
        (name, sameness.expect("the solver answers"), Some(system))
    };
    let kept = &evc_driver::kept_records(&usual);
    let FewerPasses { system: without_passes, passes, .. } = FewerPasses::lower(analysis, &usual);
    let as_written = evc_driver::lower_keeping_functions(analysis, &usual);
    let method = if as_written == usual {
        Method::FOR_PROOFS
    } else {
        Method { passes: Passes::AS_WRITTEN, kept }
    };
    let rust = by_method("rust", as_written, method);
    let no_passes = by_method("no-passes", without_passes, Method { passes, kept: &[] });
    let interpreter = by_method("interpreter", usual, Method::FOR_PROOFS);
    let task = Task { hir, sources, file: *file, proof: None, selected: &[] };
    let proof = same_as_proved(&task, solver).expect("the solver answers");
    [interpreter, rust, no_passes, ("proof", proof, None)]
}

/// Checks a specification: no system differs from its classes, a system that is proved runs like
/// the interpreter's, and so does a system with a random mistake if it is proved.
fn check(seed: u64, specification: &str, counts: &mut Counts, solver: &mut Solver) {
    let analysis = from_text(specification);
    let usual = lowered(&analysis);
    let differs = |system: &System| runs::differ(&usual, system, &analysis.sources);
    let mut is_proved = false;
    for (name, sameness, system) in compare_all(&analysis, solver) {
        let context = format!("seed {seed}, {name}: {}\n{specification}", text(&sameness));
        assert!(!matches!(sameness, Sameness::Differs(_)), "{context}");
        if matches!(sameness, Sameness::Equal) {
            assert!(!system.as_ref().is_some_and(differs), "{context}");
            is_proved |= name == "interpreter";
        }
        *counts.entry((name, kind(&sameness))).or_default() += 1;
    }
    if is_proved && !usual[usual.root].actions.is_empty() {
        let wrong = mistakes::mistaken(&usual, &mut Rng::new(seed));
        let sameness = compare(&analysis, &wrong, solver);
        let is_missed = matches!(sameness, Sameness::Equal) && differs(&wrong);
        assert!(
            !is_missed,
            "seed {seed}:\n{specification}\n{}",
            evc_ir::text::print_system(&wrong)
        );
        *counts.entry(("a mistake", kind(&sameness))).or_default() += 1;
    }
}

/// The random specification of a seed, if its main class has sub-processes.
fn with_delegation(seed: u64) -> Option<(u64, String)> {
    let specification = evc_random::specification(&mut Rng::new(seed));
    let system = lowered(&from_text(&specification));
    let mut groups = system.machines.iter().flat_map(|machine| &machine.groups);
    groups.any(|group| !group.hints.delegations.is_empty()).then_some((seed, specification))
}

#[test]
fn random_specifications_do_not_differ() {
    let Some(mut solver) = solver() else { return };
    let mut equal = 0;
    for seed in 0..100 {
        let specification = evc_random::specification(&mut Rng::new(seed));
        let analysis = from_text(&specification);
        let sameness = compare(&analysis, &lowered(&analysis), &mut solver);
        assert!(!matches!(sameness, Sameness::Differs(_)), "{}\n{specification}", text(&sameness));
        equal += usize::from(matches!(sameness, Sameness::Equal));
    }
    assert!(equal >= 30, "only {equal} are equal");
}

#[test]
fn no_system_of_a_random_delegation_differs() {
    let Some(mut solver) = solver() else { return };
    let mut counts = Counts::new();
    for (seed, specification) in (0..).filter_map(with_delegation).take(20) {
        check(seed, &specification, &mut counts, &mut solver);
    }
    for name in ["interpreter", "rust", "no-passes", "proof"] {
        assert!(counts.get(&(name, "equal")) >= Some(&4), "too few are proved: {counts:?}");
    }
}

#[test]
#[ignore = "campaign"]
#[expect(clippy::disallowed_methods, reason = "the length of a campaign is a time of the clock")]
fn delegations_for_long() {
    let Some(mut solver) = solver() else { return };
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<u64>().unwrap());
    let time = Duration::from_secs(number("EVC_SECONDS").unwrap_or(60));
    let first = number("EVC_SEED").unwrap_or(0);
    println!("seeds from {first} on, for {} s", time.as_secs());
    let began = Instant::now();
    let mut counts = Counts::new();
    let seeds = (first..).take_while(|_| began.elapsed() < time);
    for (seed, specification) in seeds.filter_map(with_delegation) {
        check(seed, &specification, &mut counts, &mut solver);
    }
    println!("{counts:#?}");
}
