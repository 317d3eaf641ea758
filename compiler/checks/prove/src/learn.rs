//! Learns the invariants of a proof, so that the user need not write them.
//!
//! The types of a specification suggest predicates about messages, states and parameters. The front
//! end translates their text, and a search finds universal clauses over them. The result is the
//! text of a proof. Nothing here is trusted: [`prove`] checks that text like a written one.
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

use evc_solver::{Control, Program, ProveError, Solver, Task, Verdict};
use evc_spec::Analysis;

use self::abstraction::Abstraction;
use self::cube::Cube;
use self::language::{Language, language};
use self::names::Names;
use self::search::Search;
use self::session::Session;
use self::text::{LIBRARY, Writer};
use crate::claim::{Predicate, Source};
use crate::problem::{Conjecture, Problem};
use crate::proof::prove;

/// The maximum number of predicates.
const PREDICATES_MAX: usize = 200;

/// The maximum work of the searches, in the units of z3. The simulation before a search gets half
/// as much as that search.
const WORK_MAX: u64 = 80_000_000;

/// The factor by which [`complete`] does less work.
const SHORTER: u64 = 4;

/// Searches for a proof of the `selected` claims, or of all guarantees if none is selected.
/// `analyse` analyses the specification with the text of a proof.
///
/// Returns the text of a proof with which [`prove`] has proved at least one of the claims. Its
/// first line names these claims. There is no text if the search gives up on all claims that need a
/// lemma, or if the solver is not z3. The search is limited in the solver's own units of work, so
/// the result does not depend on the speed of the machine.
///
/// # Errors
/// If the specification cannot be compiled, has no such claim, or the solver fails.
pub fn learn(
    selected: &[String],
    analyse: &dyn Fn(&str) -> Analysis,
    solver: &mut Solver,
) -> Result<Option<String>, ProveError> {
    let learning = LearningTask { selected, proved: &[], analyse, work: WORK_MAX };
    let found = learning.lemmas(solver)?;
    Ok(found.map(|(claims, text)| {
        format!("(* Learned invariants for `{}`. *)\n\n{text}", claims.join("`, `"))
    }))
}

/// Like [`learn`], but a short search for the lemmas that a proof lacks. `analyse` analyses the
/// specification with that proof and a further text, and `proved` names the claims that hold
/// already. There is no text for a proof with stable predicates, which the search does not know.
///
/// # Errors
/// As [`learn`].
pub fn complete(
    selected: &[String],
    proved: &[String],
    analyse: &dyn Fn(&str) -> Analysis,
    solver: &mut Solver,
) -> Result<Option<String>, ProveError> {
    let learning = LearningTask { selected, proved, analyse, work: WORK_MAX / SHORTER };
    Ok(learning.lemmas(solver)?.map(|(_, text)| text))
}

/// A search for lemmas.
struct LearningTask<'l> {
    selected: &'l [String],
    /// The names of the claims that it may assume.
    proved: &'l [String],
    analyse: &'l dyn Fn(&str) -> Analysis,
    /// The work that it may spend, in the units of z3.
    work: u64,
}

impl LearningTask<'_> {
    /// The names of the claims that are proved in the end, and the text of the lemmas.
    fn lemmas(&self, solver: &mut Solver) -> Result<Option<(Vec<String>, String)>, ProveError> {
        let Self { selected, proved, analyse, work } = *self;
        if solver.program() != Program::Z3 {
            return Ok(None);
        }
        let plain = analyse("");
        let problem = Problem::new(&task(&plain, &[])?).map_err(ProveError::NotLowered)?;
        let is_defined = |it: &Predicate| matches!(it.source, Source::Definition(_));
        if problem.translation.predicates.iter().any(is_defined) {
            return Ok(None);
        }
        let claims = claims(&problem.conjectures, selected)?;
        let names = &Names::of(&plain.sources);
        let can_import = |name: &&str| analyse(&format!("import {name}")).is_sound();
        let missing = LIBRARY.into_iter().filter(can_import).collect();
        let Language { predicates, helpers } =
            language(&plain.hir, names, &problem.translation.classes);
        let writer = Writer { names, helpers: &helpers, missing };

        let can_change = predicates.iter().any(|predicate| !predicate.kind.is_rigid());
        if claims.is_empty() || !can_change || predicates.len() > PREDICATES_MAX {
            return Ok(None);
        }
        let stated = analyse(&writer.statements(&predicates));
        // This fails if the specification hides a name that a predicate needs, or has a state that
        // the theory cannot express.
        let Some(problem) = task(&stated, &[]).ok().and_then(|task| Problem::new(&task).ok())
        else {
            return Ok(None);
        };
        let Some(abstraction) = Abstraction::new(&problem, &predicates, &claims, proved, solver)?
        else {
            return Ok(None);
        };
        let Learned { claims, cubes, .. } = search(&abstraction, work, solver)?;
        if cubes.is_empty() {
            return Ok(None);
        }

        let text = writer.lemmas(&abstraction.predicates, &cubes);
        let findings = prove(&task(&analyse(&text), &claims)?, solver, &Control::QUIET)?;
        let is_proved = findings.judgements.iter().all(|it| matches!(it.verdict, Verdict::Proved));
        Ok(is_proved.then_some((claims, text)))
    }
}

/// The task for a specification with a proof.
fn task<'t>(analysis: &'t Analysis, selected: &'t [String]) -> Result<Task<'t>, ProveError> {
    let Analysis { hir, sources, file, included, diagnostics, .. } = analysis;
    if !analysis.is_sound() {
        return Err(ProveError::NotLowered(diagnostics.clone()));
    }
    let proof = included.last().expect("the proof is the last of the included files");
    Ok(Task { hir, sources, file: *file, proof: Some(*proof), selected })
}

/// The names of the claims to be proved.
fn claims(conjectures: &[Conjecture], selected: &[String]) -> Result<Vec<String>, ProveError> {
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
/// wrong guesses. So after half of the work it restarts with another seed of the solver (Gomes,
/// Selman and Kautz 1998).
fn search(abstraction: &Abstraction, work: u64, solver: &mut Solver) -> io::Result<Learned> {
    let first = search_once(abstraction, work / 2, solver)?;
    if !first.has_run_out || first.claims.len() == abstraction.claims.len() {
        return Ok(first);
    }
    solver.seed += 1;
    let second = search_once(abstraction, work / 2, solver);
    solver.seed -= 1;
    second.map(|second| if second.claims.len() > first.claims.len() { second } else { first })
}

/// Searches for the lemmas of one claim after the other.
fn search_once(abstraction: &Abstraction, work: u64, solver: &mut Solver) -> io::Result<Learned> {
    let samples = simulation::simulate(abstraction, work / 2, solver)?;
    let mut session = Session::open(solver, &abstraction.background, false)?;
    let mut search = Search::new(abstraction, &mut session, samples, work);
    let mut established = Vec::new();
    for claim in 0..abstraction.claims.len() {
        if search.establish(claim)? {
            established.push(claim);
        }
    }
    let has_run_out = !search.has_work_left();
    let claims = established.iter().map(|claim| abstraction.claims[*claim].name.clone()).collect();
    let cubes = search.minimised(&established)?;
    session.close()?;
    Ok(Learned { claims, cubes, has_run_out })
}
