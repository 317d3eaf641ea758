//! Learns lemmas from counterexamples to induction.
//!
//! The types of a specification suggest predicates about messages, states and parameters. The front
//! end translates their text, and a search finds universal clauses over them.
//!
//! | term | is |
//! |---|---|
//! | predicate | a boolean expression of evml with parameters |
//! | cube | a conjunction of predicates and their negations, over variables |
//! | diagram | the cube of all literals that a model makes true of some values |
//! | lemma | the statement that a cube holds for no values |
//! | sample | a state that counts as reachable |
//! | target | the states that a claim or a lemma excludes |
//!
//! Reading order: `predicates` and `cube` define the formulas; `language` derives the predicates
//! from the types, and `abstraction` encodes them; `session` talks to the solver; `simulation`
//! makes `samples`; `consecution` finds counterexamples to induction; `search` finds the lemmas;
//! `names` and `text` write them.

mod abstraction;
mod consecution;
mod cube;
mod language;
mod names;
mod predicates;
mod samples;
mod search;
mod session;
mod simulation;
mod text;

use std::io;

use evc_solver::{Control, ProveError, Solver, Verdict};
use evc_spec::Analysis;

use self::abstraction::Abstraction;
use self::cube::Cube;
use self::language::{Language, derive_language};
use self::names::Names;
use self::search::Search;
use self::session::Session;
use self::text::{LIBRARY, Writer};
use super::{LearningTask, Lemmas, task_with_proof};
use crate::proof::prove;
use crate::theory::problem::Problem;

/// The maximum number of predicates.
const PREDICATES_MAX: usize = 200;

/// The maximum work of the searches, in z3's units. The simulation before a search may use half as
/// much work as that search.
const WORK_MAX: u64 = 80_000_000;

impl LearningTask<'_> {
    /// Returns lemmas from which at least one of the `claims` follows. `plain` and `problem` are
    /// the specification without lemmas.
    pub(super) fn learn_from_counterexamples(
        &self,
        plain: &Analysis,
        problem: &Problem,
        claims: &[String],
        solver: &mut Solver,
    ) -> Result<Option<Lemmas>, ProveError> {
        let Self { proved, analyse, saving, .. } = *self;
        let names = &Names::from_sources(&plain.sources);
        let can_import = |name: &&str| analyse(&format!("import {name}")).has_no_errors();
        let missing = LIBRARY.into_iter().filter(can_import).collect();
        let Language { predicates, helpers } =
            derive_language(&plain.hir, names, &problem.translation.classes);
        let writer = Writer { names, helpers: &helpers, missing };

        let can_change = predicates.iter().any(|predicate| !predicate.kind.is_rigid());
        if !can_change || predicates.len() > PREDICATES_MAX {
            return Ok(None);
        }
        let stated = analyse(&writer.write_predicate_statements(&predicates));
        // This fails if the specification hides a name that a predicate needs, or has a state that
        // the theory cannot express.
        let Some(problem) =
            task_with_proof(&stated, &[]).ok().and_then(|task| Problem::new(&task).ok())
        else {
            return Ok(None);
        };
        let Some(abstraction) = Abstraction::new(&problem, &predicates, claims, proved, solver)?
        else {
            return Ok(None);
        };
        let Learned { claims, cubes, .. } =
            search_with_restart(&abstraction, WORK_MAX / saving, solver)?;
        if cubes.is_empty() {
            return Ok(None);
        }

        let text = writer.write_lemmas(&abstraction.predicates, &cubes);
        let findings = prove(&task_with_proof(&analyse(&text), &claims)?, solver, &Control::QUIET)?;
        let is_proved = findings.judgements.iter().all(|it| matches!(it.verdict, Verdict::Proved));
        Ok(is_proved.then_some(Lemmas { text, claims }))
    }
}

/// The result of the searches for some claims.
struct Learned {
    /// The names of the claims that follow from the lemmas.
    claims: Vec<String>,
    /// The cubes of the lemmas.
    cubes: Vec<Cube>,
    /// Whether the work limit was reached.
    has_run_out: bool,
}

/// Searches for the lemmas of all claims. A search either succeeds soon, or wastes its work on
/// wrong guesses. So after half of `work` it restarts with another solver seed (Gomes, Selman and
/// Kautz 1998).
fn search_with_restart(
    abstraction: &Abstraction,
    work: u64,
    solver: &mut Solver,
) -> io::Result<Learned> {
    let first = search_once(abstraction, work / 2, solver)?;
    if !first.has_run_out || first.claims.len() == abstraction.claims.len() {
        return Ok(first);
    }
    solver.seed += 1;
    let second = search_once(abstraction, work / 2, solver);
    solver.seed -= 1;
    second.map(|second| if second.claims.len() > first.claims.len() { second } else { first })
}

/// Collects samples by simulation, then searches for the lemmas of each claim in turn, within the
/// limit `work`.
fn search_once(abstraction: &Abstraction, work: u64, solver: &mut Solver) -> io::Result<Learned> {
    let samples = simulation::sample_random_runs(abstraction, work / 2, solver)?;
    let mut session = Session::open(solver, &abstraction.background, false)?;
    let mut search = Search::new(abstraction, &mut session, samples, work);
    let mut established = Vec::new();
    for claim in 0..abstraction.claims.len() {
        if search.establish_claim(claim)? {
            established.push(claim);
        }
    }
    let has_run_out = !search.has_work_left();
    let claims = established.iter().map(|claim| abstraction.claims[*claim].name.clone()).collect();
    let cubes = search.minimal_lemma_cubes(&established)?;
    session.close()?;
    Ok(Learned { claims, cubes, has_run_out })
}
