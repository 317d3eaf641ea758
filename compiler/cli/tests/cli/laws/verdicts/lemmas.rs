//! Compares the verdicts on random lemmas with those of the definition on their twins.

use std::slice::from_ref;

use evc_api::{Plain, Specification, sim};
use evc_deduce::Refuter;
use evc_driver::{Analysis, Disk};
use evc_prove::prove;
use evc_reference::Run;
use evc_runtime::Loc;
use evc_runtime::rng::Rng;
use evc_runtime::trace::Trace;
use evc_search::Stops;
use evc_solver::{Control, Program, Solver, Task, Verdict};
use evc_verify::Scope;

use super::case::{Case, Compared};
use super::oracle::Runs;
use super::verification::{Verification, told};
use crate::command::{end_of, evc};

/// The intrinsics of proofs. A result is counted for each one in its lemma.
pub const WORDS: [&str; 8] = [
    "holds_",
    "workers",
    "value-at",
    "Subset",
    "ensures (down",
    "ensures (folded",
    "first-observed",
    "refines",
];

/// The result for a lemma that `evc prove` finds to be false without a solver.
pub const REFUTED: &str = "false on a run";

/// The number of the runs on which it tries that.
const REFUTED_RUNS: usize = 4;

/// The result for a lemma that `evc verify --search mixed` finds to be false.
pub const REFUTED_BY_MIXED: &str = "false on a mixed run";

/// One in this many protocols gets such runs.
const MIXED_GAP: u64 = 8;

/// Checks that no run violates the twin of a proved lemma, nor a proved refinement, and that one
/// violates the twin of a lemma that is called false. Returns the results.
pub fn twins(case: &Case) -> Compared<Vec<String>> {
    let verification = Verification::new(case, &[])?;
    let Verification { scope: Scope { deployment, bounds, .. }, reference, claims, .. } =
        &verification;
    let rng = &mut Rng::new(case.seed);
    let runs =
        Runs::new(deployment, &verification.program()?, bounds.network, &Stops::default(), rng);
    let mut violations = vec![None; claims.len()];
    let traces: Vec<Trace> = runs.map_err(told)?.traces().collect();
    let judge = |trace: &Trace| {
        // A lemma holds after each step, and the network may lose all that is in flight.
        let run = Run::of(trace).expect("it was simulated").among(deployment.config.internal());
        reference.judge(&run.ended([]), claims)
    };
    for trace in &traces {
        for (violation, verdict) in violations.iter_mut().zip(judge(trace)) {
            if let evc_reference::Verdict::Violated(_) = verdict {
                violation.get_or_insert_with(|| trace.to_json_lines());
            }
        }
    }

    let names = claims.iter().map(|claim| reference.name(*claim).replace("twin", "lemma"));
    let selected: &Vec<String> = &names.collect();
    let (_, proof) = &case.input.protocol.proofs[0];
    let analysis =
        evc_driver::analyse_with_proof(&Disk, &case.path("f.evml"), &case.path("f.proof"), proof);
    let analysis = analysis.expect("the files are there");
    assert!(analysis.has_no_errors(), "{:#?}", analysis.diagnostics);
    let Analysis { hir, sources, file, included, .. } = &analysis;
    let task = Task { hir, sources, file: *file, proof: included.last().copied(), selected };
    let solver = &mut Solver::start(Program::Z3).expect("the test has found it");
    let findings = prove(&task, solver, &Control::QUIET).map_err(|error| format!("{error:?}"))?;

    let (_, lemmas) = case.input.protocol.proofs.last().expect("there is a proof");
    let nodes: &Vec<Loc> = &deployment.config.internal().collect();
    let clients: &Vec<Loc> = &deployment.config.external().collect();
    let mixed = case.seed.is_multiple_of(MIXED_GAP).then(|| mixed_report(case));
    let mut results = Vec::new();
    for (at, (name, violation)) in selected.iter().zip(violations).enumerate() {
        let judgement = findings.judgements.iter().find(|own| own.name == *name);
        let refuter = Refuter::new(&Task { selected: from_ref(name), ..task }, &deployment.values);
        let refutation =
            refuter.filter(|it| it.unchecked_assumptions().is_empty()).and_then(|it| {
                traces.iter().take(REFUTED_RUNS).find_map(|trace| it.refute(trace, nodes, clients))
            });
        if let Some(refutation) = refutation {
            if violation.is_none() {
                return Err(format!("no run violates the twin of {refutation:?}"));
            }
            results.push(REFUTED.to_owned());
        }
        if mixed.as_ref().is_some_and(|out| out.contains(&format!("lemma {name}: violated"))) {
            let is_proved = judgement.is_some_and(|it| matches!(it.verdict, Verdict::Proved));
            let twin = &judge(&mixed_run(case)?)[at];
            if is_proved || !matches!(twin, evc_reference::Verdict::Violated(_)) {
                return Err(format!(
                    "a mixed run refutes {name}, but it is proved or its twin holds"
                ));
            }
            results.push(REFUTED_BY_MIXED.to_owned());
        }
        let result = match (&judgement.expect("it was selected").verdict, violation) {
            (Verdict::Proved | Verdict::Vacuous | Verdict::NoStep, Some(run)) => {
                return Err(format!("{name} is proved, and this run violates its twin:\n{run}"));
            }
            (Verdict::Proved, None) => "proved",
            (Verdict::NotEvaluated(_), _) => "not evaluated",
            (_, Some(_)) => "violated",
            (_, None) => "open",
        };
        let start = format!("let {} =", name.trim_start_matches("g_"));
        let text = lemmas.lines().find(|line| line.starts_with(&start)).unwrap_or("refines");
        let words = WORDS.iter().filter(|word| text.contains(**word));
        results.extend(words.map(|word| format!("{word}: {result}")));
    }
    Ok(results)
}

/// The report of mixed runs on the lemmas alone. A violated twin would end them earlier.
fn mixed_report(case: &Case) -> String {
    let mut input = case.input.clone();
    for text in input.protocol.refined.iter_mut().chain([&mut input.protocol.specification]) {
        let lines = text.lines().filter(|line| !line.starts_with("guarantee twin"));
        *text = lines.map(|line| format!("{line}\n")).collect();
    }
    let options = ["--search", "mixed", "--runs", "520", "--trace", &case.path("mixed.jsonl")];
    let ended = end_of(evc(&["verify"]).args(case.variant(input, "alone").words(&options)), b"");
    assert_ne!(ended.status, Some(2), "{}", ended.err);
    ended.out
}

/// The counterexample of these runs.
fn mixed_run(case: &Case) -> Compared<Trace> {
    let specification = Specification::load(Disk, &case.path("f.evml")).map_err(told)?;
    let deployment = specification.configure(case.path("f.toml")).map_err(told)?;
    let replay = vec![case.path("mixed.jsonl").into()];
    let settings = sim::Settings { replay, ..sim::Settings::default() };
    Ok(sim::simulate(&deployment, &settings, &Plain).map_err(told)?.trace().clone())
}
