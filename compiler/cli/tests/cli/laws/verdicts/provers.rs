//! The two provers against each other, and against searches.

use evc_driver::{Analysis, Disk};
use evc_solver::{Control, Judgement, Program, Solver, Task, Verdict};

use super::case::{Case, Compared};
use super::relations::{VIOLATED, verdict};
use super::verification::Verification;

/// The solver's work for one query. A false claim takes all that there is.
const WORK_MAX: u64 = 200_000;

/// The options with which most searches are complete.
const SEARCH: &[&str] = &["--max-states", "20000", "--memory", "256"];

/// Checks that no search violates a claim that one of the proofs shows, and that no proof shows
/// what another one calls vacuous. Returns the result for each proof and claim.
pub fn compare(case: &Case) -> Compared<Vec<String>> {
    let mut results = Vec::new();
    let mut proved = None;
    let mut vacuous = None;
    for (file, text) in &case.input.protocol.proofs {
        let liars: &[&str] = if *file == "liars.proof" { &["--byzantine", "b"] } else { &[] };
        let verification = Verification::new(case, &[liars, SEARCH].concat())?;
        for judgement in judgements(case, file, text)?.iter().filter(|it| !it.is_lemma) {
            let name = &judgement.name;
            let claim = verification.reference.claim(name).expect("the text has this claim");
            let result = match judgement.verdict {
                Verdict::Proved => {
                    proved = Some(file);
                    match verdict(&verification.search(&[claim])?) {
                        VIOLATED => return Err(format!("{file} proves {name}, which is violated")),
                        searched => format!("proved and {searched}"),
                    }
                }
                Verdict::Vacuous | Verdict::NoStep => {
                    vacuous = Some(file);
                    "vacuous".to_owned()
                }
                Verdict::NotEvaluated(_) => "not evaluated".to_owned(),
                _ => "not proved".to_owned(),
            };
            results.push(format!("{file}, {name}: {result}"));
        }
    }
    match proved.zip(vacuous) {
        Some((proved, vacuous)) => Err(format!("{vacuous} is vacuous, but {proved} is not")),
        None => Ok(results),
    }
}

/// The verdicts of the prover that the words of a proof choose.
fn judgements(case: &Case, file: &str, text: &str) -> Compared<Vec<Judgement>> {
    let analysis =
        evc_driver::analyse_with_proof(&Disk, &case.path("f.evml"), &case.path(file), text);
    let analysis = analysis.expect("the files are there");
    assert!(analysis.has_no_errors(), "{:#?}", analysis.diagnostics);
    let Analysis { hir, sources, file, included, .. } = &analysis;
    let task = Task { hir, sources, file: *file, proof: included.last().copied(), selected: &[] };
    let solver = &mut Solver::start(Program::Z3).expect("the test has found it");
    solver.limit_work(WORK_MAX);
    let findings = if evc_deduce::applies(hir, sources) {
        evc_deduce::prove(&task, solver, 0, &Control::QUIET).map(|deduction| deduction.findings)
    } else {
        evc_prove::prove(&task, solver, &Control::QUIET)
    };
    Ok(findings.map_err(|error| format!("{error:?}"))?.judgements)
}
