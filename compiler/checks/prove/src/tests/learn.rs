//! Learned proofs: true claims get one that the ordinary check accepts, and false claims get none.

use evc_driver::{LoadError, Loader};
use evc_solver::{Control, ProveError, Solver, Task, Verdict};
use evc_spec::Analysis;

use super::kit::{root, solver};
use crate::{learn, prove};

const RING: &str = "examples/ring-automaton/automaton.evml";
const COMMIT: &str = "tests/specs/two_phase_commit.evml";

fn read(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).expect("the specification is there")
}

/// A specification without includes.
struct Text<'t>(&'t str);

impl Loader for Text<'_> {
    fn load(&self, _: &str) -> Result<String, LoadError> {
        Ok(self.0.to_owned())
    }
}

fn analyse(spec: &str, proof: &str) -> Analysis {
    let analysis = evc_driver::analyse_with_proof(&Text(spec), "spec.evml", "spec.proof", proof);
    analysis.expect("the text is in memory")
}

fn names(claims: &[&str]) -> Vec<String> {
    claims.iter().map(|name| (*name).to_owned()).collect()
}

fn learned(spec: &str, claims: &[&str], solver: &mut Solver) -> Option<String> {
    let lemmas = learn(&names(claims), &|proof| analyse(spec, proof), solver);
    lemmas
        .expect("the solver works")
        .filter(|lemmas| !lemmas.claims.is_empty())
        .map(|lemmas| lemmas.text)
}

/// The names of those claims that a proof proves.
fn proved(spec: &str, proof: &str, claims: &[&str], solver: &mut Solver) -> Vec<String> {
    let analysis = analyse(spec, proof);
    assert!(analysis.has_no_errors(), "{proof}");
    let task = Task {
        hir: &analysis.hir,
        sources: &analysis.sources,
        file: analysis.file,
        proof: analysis.included.last().copied(),
        selected: &names(claims),
    };
    let judgements =
        prove(&task, solver, &Control::QUIET).expect("the solver works").judgements.into_iter();
    let proved = judgements.filter(|own| !own.is_lemma && matches!(own.verdict, Verdict::Proved));
    proved.map(|own| own.name).collect()
}

/// A specification with a mistake.
fn planted(spec: &str, right: &str, wrong: &str) -> String {
    assert!(spec.contains(right));
    spec.replace(right, wrong)
}

#[test]
fn the_ring_has_one_leader() {
    let Some(solver) = &mut solver() else { return };
    let claims = ["one_leader"];
    assert!(proved(&read(RING), "", &claims, solver).is_empty());
    let proof = learned(&read(RING), &claims, solver).unwrap();
    assert_eq!(proved(&read(RING), &proof, &claims, solver), claims);
    assert!(proof.matches("guarantee").count() <= 6, "{proof}");
}

#[test]
#[ignore = "long"]
fn two_phase_commit_has_agreement_and_validity() {
    let Some(solver) = &mut solver() else { return };
    let claims = ["agreement", "commit_validity"];
    let proof = learned(&read(COMMIT), &claims, solver).unwrap();
    assert_eq!(proved(&read(COMMIT), &proof, &claims, solver), claims);
    assert!(proof.matches("guarantee").count() <= 25, "{proof}");
}

#[test]
fn a_ring_that_passes_on_all_votes_gets_no_proof() {
    let Some(solver) = &mut solver() else { return };
    let spec = planted(&read(RING), "if v > me slf", "if v <> me slf");
    assert_eq!(learned(&spec, &["one_leader"], solver), None);
}

#[test]
#[ignore = "long"]
fn a_manager_that_commits_at_the_first_yes_gets_no_proof() {
    let Some(solver) = &mut solver() else { return };
    let spec = planted(&read(COMMIT), "if set-size missing = 0", "if yes");
    assert_eq!(learned(&spec, &["commit_validity"], solver), None);
}

#[test]
fn an_unknown_claim_is_an_error() {
    let Some(solver) = &mut solver() else { return };
    let result = learn(&names(&["two_leaders"]), &|proof| analyse(&read(RING), proof), solver);
    assert!(matches!(result, Err(ProveError::UnknownClaim { name, .. }) if name == "two_leaders"));
}
