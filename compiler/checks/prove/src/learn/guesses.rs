//! Learns lemmas from guesses: `evc_guess` enumerates the short clauses that hold in random runs,
//! and a search picks those that the claims need, and that are inductive together.
//!
//! Reading order: `abstraction` encodes the guesses and the claims; `session` talks to the solver;
//! `search` finds the lemmas.

mod abstraction;
mod search;
mod session;

use std::collections::BTreeSet;

use evc_guess::{Guess, Guesser, Predicate};
use evc_hir::Expr;
use evc_solver::{Control, Judgement, ProveError, Solver, Verdict};
use evc_spec::Analysis;

use self::abstraction::Abstraction;
use self::search::{Outcome, Progress, Search};
use self::session::Session;
use super::{LearningTask, Lemmas, task_with_proof};
use crate::claim::Atom;
use crate::proof::prove_and_list_used;
use crate::theory::problem::Problem;

/// The maximum size of a guess in each round of the search. There are few small guesses, and they
/// often suffice.
const SIZES: [usize; 4] = [3, 4, 5, 6];

/// The maximum work of the solver in all rounds, in the units of z3.
const WORK_MAX: u64 = 60_000_000;

/// The maximum work for guessing in all rounds, in the units of `evc_guess`.
const GUESSING_WORK_MAX: u64 = 10_000_000_000;

impl LearningTask<'_> {
    /// Searches in rounds with increasingly large guesses, and returns the lemmas that prove the
    /// most `claims`. `plain` and `problem` are the specification without lemmas.
    pub(super) fn learn_from_guesses(
        &self,
        plain: &Analysis,
        problem: &Problem,
        claims: &[String],
        solver: &mut Solver,
    ) -> Result<Option<Lemmas>, ProveError> {
        let observed = observed_classes(problem, claims);
        let guessing_work = GUESSING_WORK_MAX / self.saving;
        let Some(mut guesser) = Guesser::new(plain, &observed, guessing_work, self.analyse) else {
            return Ok(None);
        };
        let mut best: Option<Lemmas> = None;
        let mut progress = Progress::default();
        let mut work_left = WORK_MAX / self.saving;
        for size in SIZES {
            guesser.guess_up_to(size);
            let is_last = Some(&size) == SIZES.last() || !guesser.has_work_left();
            // Each round leaves at least half of the work to the later ones.
            let work = if is_last { work_left } else { work_left / 2 };
            let Some(outcome) = self.search_among_guesses(&guesser, claims, work, solver)? else {
                break;
            };
            work_left = work_left.saturating_sub(outcome.work);
            if outcome.progress > progress && !outcome.lemmas.is_empty() {
                let guesses = outcome.lemmas.iter().map(|index| &guesser.guesses()[*index]);
                let lemmas =
                    self.confirm_and_drop_unused(&guesser, guesses.collect(), claims, solver)?;
                let proves_enough = |lemmas: &Lemmas| {
                    best.as_ref().is_none_or(|best| lemmas.claims.len() >= best.claims.len())
                };
                if let Some(lemmas) = lemmas.filter(proves_enough) {
                    progress = outcome.progress;
                    best = Some(lemmas);
                }
            }
            if is_last || best.as_ref().is_some_and(|best| best.claims.len() == claims.len()) {
                break;
            }
        }
        Ok(best)
    }

    /// Searches the guesses generated so far for lemmas that prove `claims`, within the limit
    /// `work`. Returns `None` if the theory cannot express the guesses.
    fn search_among_guesses(
        &self,
        guesser: &Guesser<'_>,
        claims: &[String],
        work: u64,
        solver: &mut Solver,
    ) -> Result<Option<Outcome>, ProveError> {
        let guesses = guesser.guesses();
        let literals = guesses.iter().flat_map(|guess| &guess.literals);
        let predicates: BTreeSet<&Predicate> = literals.map(|it| &it.predicate).collect();
        let predicates: Vec<Predicate> = predicates.into_iter().cloned().collect();
        let Some((stated, kept)) = guesser.analyse_predicates(&predicates) else { return Ok(None) };
        let predicates: Vec<&Predicate> = kept.iter().map(|index| &predicates[*index]).collect();
        let Ok(problem) = Problem::new(&task_with_proof(&stated, &[])?) else { return Ok(None) };
        let abstraction =
            Abstraction::new(&problem, &predicates, guesses, claims, self.proved, solver)?;
        let Some(abstraction) = abstraction else { return Ok(None) };
        let mut session = Session::open(solver, &abstraction.background)?;
        let outcome = Search::new(&abstraction, &mut session, work).find_lemmas()?;
        session.close()?;
        Ok(Some(outcome))
    }

    /// Checks `guesses` with the ordinary prover. If all `claims` follow, drops the guesses that
    /// this prover did not use: it makes guesses of its own, and so needs fewer than the search
    /// does.
    fn confirm_and_drop_unused(
        &self,
        guesser: &Guesser<'_>,
        mut guesses: Vec<&Guess>,
        claims: &[String],
        solver: &mut Solver,
    ) -> Result<Option<Lemmas>, ProveError> {
        let confirmed = self.confirm_with_prover(guesser, &guesses, claims, solver)?;
        let Some(Confirmed { lemmas, used }) = confirmed else { return Ok(None) };
        let is_complete = |lemmas: &Lemmas| lemmas.claims.len() == claims.len();
        if !is_complete(&lemmas) || used.len() == guesses.len() {
            return Ok(Some(lemmas));
        }
        guesses = used.into_iter().map(|position| guesses[position]).collect();
        let fewer = self.confirm_with_prover(guesser, &guesses, claims, solver)?;
        Ok(Some(fewer.map(|fewer| fewer.lemmas).filter(is_complete).unwrap_or(lemmas)))
    }

    /// Runs the ordinary prover on `claims`, with `guesses` as lemmas. Returns `None` unless it
    /// proves all the lemmas.
    fn confirm_with_prover(
        &self,
        guesser: &Guesser<'_>,
        guesses: &[&Guess],
        claims: &[String],
        solver: &mut Solver,
    ) -> Result<Option<Confirmed>, ProveError> {
        let text = guesser.write_lemmas(guesses);
        let analysis = (self.analyse)(&text);
        if !analysis.has_no_errors() {
            return Ok(None);
        }
        let task = task_with_proof(&analysis, claims)?;
        let (findings, used) = prove_and_list_used(&task, solver, &Control::QUIET)?;
        let names = guesser.name_lemmas(guesses);
        let mut proved = Vec::new();
        for Judgement { name, verdict, .. } in findings.judgements {
            match verdict {
                Verdict::Proved if claims.contains(&name) => proved.push(name),
                Verdict::Proved => {}
                _ if names.contains(&name) => return Ok(None),
                _ => {}
            }
        }
        let used = (0..names.len()).filter(|position| used.contains(&names[*position])).collect();
        Ok(Some(Confirmed { lemmas: Lemmas { text, claims: proved }, used }))
    }
}

/// Guesses that the ordinary prover has proved.
struct Confirmed {
    lemmas: Lemmas,
    /// The positions of the guesses that the proofs of the claims used.
    used: Vec<usize>,
}

/// Returns the classes whose past values are read by the named `claims`.
fn observed_classes<'p>(problem: &'p Problem, claims: &[String]) -> Vec<&'p Expr> {
    let conjectures = problem.conjectures.iter().filter(|it| claims.contains(&it.name));
    let mut indices = BTreeSet::new();
    for claim in conjectures.filter_map(|conjecture| conjecture.claim.as_ref().ok()) {
        for atom in claim.matrix().atoms() {
            if let Atom::Observes { class, .. } = atom {
                indices.insert(*class);
            }
        }
    }
    let classes = indices.into_iter().map(|index| &problem.translation.classes[index]);
    classes.filter(|class| class.has_history).map(|class| &class.expr).collect()
}
