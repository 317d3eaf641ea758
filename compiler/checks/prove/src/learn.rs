//! Learns the lemmas of a proof, so that the user need not write them.
//!
//! There are two methods. `guesses` selects from the short clauses that hold in random runs; it
//! supports integers, majorities and the functions of a specification. If a claim remains unproved,
//! `counterexamples` derives lemmas from the steps that fail, and so finds some clauses with more
//! variables. The result is the source text of a proof. Nothing here is trusted:
//! [`prove`](crate::prove) checks that text like any other proof.

mod counterexamples;
mod guesses;

use evc_guess::Analyse;
use evc_solver::{Program, ProveError, Solver, Task};
use evc_spec::Analysis;

use crate::claim::{Predicate, Source};
use crate::theory::problem::{Conjecture, Problem};

/// The factor by which [`complete`] reduces the work limit.
const SHORTER: u64 = 4;

/// Lemmas that [`prove`](crate::prove) has proved.
pub struct Lemmas {
    /// The source text of the lemmas, as a proof file.
    pub text: String,
    /// The names of the claims that follow from the lemmas. If the list is empty, the lemmas only
    /// show that some steps preserve a claim.
    pub claims: Vec<String>,
}

/// Searches for a proof of the `selected` claims, or of all guarantees if none is selected.
/// `analyse` analyses the specification with the text of a proof.
///
/// Returns `None` if no lemma helps a claim, or if the solver is not z3. The search is limited in
/// the solver's own units of work, so the result does not depend on the speed of the machine.
///
/// # Errors
/// If the specification cannot be compiled, has no such claim, or the solver fails.
pub fn learn(
    selected: &[String],
    analyse: Analyse<'_>,
    solver: &mut Solver,
) -> Result<Option<Lemmas>, ProveError> {
    let learning = LearningTask { selected, proved: &[], analyse, saving: 1 };
    let mut lemmas = learning.find_lemmas(solver)?;
    if let Some(Lemmas { text, claims }) = lemmas.as_mut().filter(|it| !it.claims.is_empty()) {
        *text = format!("(* Learned invariants for `{}`. *)\n\n{text}", claims.join("`, `"));
    }
    Ok(lemmas)
}

/// Runs a shorter version of [`learn`] to find the lemmas that an existing proof lacks, and returns
/// their source text. `analyse` analyses the specification with that proof and some additional
/// text, and `proved` names the claims that already hold. Returns `None` for a proof with stable
/// predicates, which the search does not support.
///
/// # Errors
/// As [`learn`].
pub fn complete(
    selected: &[String],
    proved: &[String],
    analyse: Analyse<'_>,
    solver: &mut Solver,
) -> Result<Option<String>, ProveError> {
    let learning = LearningTask { selected, proved, analyse, saving: SHORTER };
    let found = learning.find_lemmas(solver)?;
    Ok(found.filter(|lemmas| !lemmas.claims.is_empty()).map(|lemmas| lemmas.text))
}

/// A search for lemmas.
struct LearningTask<'l> {
    selected: &'l [String],
    /// The names of the claims that the search may assume.
    proved: &'l [String],
    analyse: Analyse<'l>,
    /// The factor by which the search reduces its work limit.
    saving: u64,
}

impl LearningTask<'_> {
    /// Learns lemmas from guesses and, if a claim remains unproved, from counterexamples. Returns
    /// the lemmas of the method that proves more claims.
    fn find_lemmas(&self, solver: &mut Solver) -> Result<Option<Lemmas>, ProveError> {
        if solver.program() != Program::Z3 {
            return Ok(None);
        }
        let plain = (self.analyse)("");
        let problem =
            Problem::new(&task_with_proof(&plain, &[])?).map_err(ProveError::NotLowered)?;
        let is_defined = |it: &Predicate| matches!(it.source, Source::Definition(_));
        let claims = claims_to_prove(&problem.conjectures, self.selected)?;
        if claims.is_empty() || problem.translation.predicates.iter().any(is_defined) {
            return Ok(None);
        }
        let guessed = self.learn_from_guesses(&plain, &problem, &claims, solver)?;
        let proved = guessed.as_ref().map_or(0, |lemmas| lemmas.claims.len());
        if proved == claims.len() {
            return Ok(guessed);
        }
        let derived = self.learn_from_counterexamples(&plain, &problem, &claims, solver)?;
        Ok(derived.filter(|lemmas| lemmas.claims.len() > proved).or(guessed))
    }
}

/// Builds the prover's task for an analysed specification whose last included file is a proof.
/// Fails if the analysis has errors.
fn task_with_proof<'t>(
    analysis: &'t Analysis,
    selected: &'t [String],
) -> Result<Task<'t>, ProveError> {
    let Analysis { hir, sources, file, included, diagnostics, .. } = analysis;
    if !analysis.has_no_errors() {
        return Err(ProveError::NotLowered(diagnostics.clone()));
    }
    let proof = included.last().expect("the proof is the last of the included files");
    Ok(Task { hir, sources, file: *file, proof: Some(*proof), selected })
}

/// Returns the names of the claims to prove: those in `selected`, or all non-local claims if it is
/// empty. Refinements and untranslatable claims are left out, and an unknown name is an error.
fn claims_to_prove(
    conjectures: &[Conjecture],
    selected: &[String],
) -> Result<Vec<String>, ProveError> {
    let known: Vec<String> = conjectures.iter().map(|conjecture| conjecture.name.clone()).collect();
    if let Some(name) = selected.iter().find(|name| !known.contains(name)) {
        return Err(ProveError::UnknownClaim { name: name.clone(), known });
    }
    let is_selected = |conjecture: &&Conjecture| match selected {
        [] => !conjecture.is_local,
        _ => selected.contains(&conjecture.name),
    };
    let stated = conjectures
        .iter()
        .filter(is_selected)
        .filter(|conjecture| conjecture.claim.is_ok() && !conjecture.is_refinement());
    Ok(stated.map(|conjecture| conjecture.name.clone()).collect())
}
