//! Takes the claims of a specification to their verdicts.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::slice::from_ref;

use evc_base::{Diagnostic, codes};
use evc_ir::Ty;

use crate::assumption::Assumption;
use crate::candidates::{Candidate, Generator, Origin};
use crate::claim::{Claim, Formula, Reading, Refusal, Relation};
use crate::counterexample::{Counterexample, Named};
use crate::induction::{Assumptions, Condition, Failure, Induction};
use crate::moment::{Moment, Runs, Step};
use crate::problem::{Goal, Problem, Task, declared, name};
use crate::process::Solver;
use crate::statement::{Statement, Vocabulary};
use crate::term::Term;
use crate::theory::Theory;
use crate::vacuity::{Group, Remaining};

/// The result for one claim.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// It holds in every run.
    Proved,
    /// Its induction fails.
    NotProved(Box<Counterexample>),
    /// Its induction fails, but it may need the claim with this name, whose induction failed
    /// earlier.
    Dependent(String),
    /// Its assumptions contradict each other.
    Vacuous,
    /// It holds only because no message can be received.
    NoStep,
    /// It cannot be stated.
    NotEvaluated(Refusal),
}

/// A claim with its verdict.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The keyword of its declaration.
    pub kind: &'static str,
    /// Its name.
    pub name: String,
    /// Whether it belongs to the proof, not to the specification.
    pub is_lemma: bool,
    /// Whether it uses none of the words of proofs, so that a search can check it.
    pub is_about_runs: bool,
    /// The verdict.
    pub verdict: Verdict,
    /// The name of each `assume` on which it rests, if it is proved or vacuous.
    pub assumed: Vec<String>,
    /// The messages and actions that only its own assumptions exclude.
    pub impossible: Vec<String>,
}

/// The results for a specification.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// The invariants of the proof that were tried, then the selected claims.
    pub judgements: Vec<Judgement>,
    /// The assumptions of all claims that are proved or vacuous.
    pub assumed: Vec<Assumption>,
    /// The messages and actions that no process can ever receive.
    pub impossible: Vec<String>,
}

impl Findings {
    /// The assumptions of the judgement with an index.
    pub fn assumed_by(&self, index: usize) -> Vec<Assumption> {
        let is_used = |assumption: &&Assumption| match assumption {
            Assumption::Declared { name, .. } => self.judgements[index].assumed.contains(name),
            _ => true,
        };
        self.assumed.iter().filter(is_used).cloned().collect()
    }
}

/// Why there are no verdicts.
#[derive(Debug)]
pub enum ProveError {
    /// The specification or its proof cannot be lowered.
    NotLowered(Vec<Diagnostic>),
    /// A selected claim does not exist.
    UnknownClaim {
        /// Its name.
        name: String,
        /// The names of all claims.
        known: Vec<String>,
    },
    /// The solver has failed, or has not answered in time.
    Solver(io::Error),
}

impl From<io::Error> for ProveError {
    fn from(error: io::Error) -> Self {
        Self::Solver(error)
    }
}

/// Tries to prove the selected claims of a specification, each with the help of the others.
///
/// # Errors
/// If the specification cannot be compiled, has no such claim, or the solver fails.
pub fn prove(task: &Task<'_>, solver: &mut Solver) -> Result<Findings, ProveError> {
    let problem = Problem::new(task).map_err(ProveError::NotLowered)?;
    let goals = &problem.goals;
    if let Some(name) =
        task.selected.iter().find(|name| goals.iter().all(|goal| goal.name != **name))
    {
        let known = goals.iter().map(|goal| goal.name.clone()).collect();
        return Err(ProveError::UnknownClaim { name: name.clone(), known });
    }
    let is_selected = |goal: &Goal| task.selected.is_empty() || task.selected.contains(&goal.name);

    let vocabulary = problem.vocabulary();
    let theory = &mut problem.theory();
    vocabulary.interpret(theory, None);
    let runs = &theory.runs();
    check_states(&problem, runs)?;
    let assumptions = &assumptions(theory, vocabulary, runs, &problem.excuse);
    let mut generator = Generator { theory, vocabulary, runs, made: Vec::new() };
    generator.states();
    generator.locations();
    generator.spawns();
    generator.receipts();
    for (index, goal) in goals.iter().enumerate() {
        let Ok(claim) = &goal.claim else { continue };
        // A lemma stands below all assumptions, but a claim that needs it may not.
        let has_fewer = |other: &Goal| {
            is_selected(other) && other.claim.is_ok() && !goal.assumed().is_subset(&other.assumed())
        };
        if goal.is_lemma && goals.iter().any(has_fewer) {
            generator.unconditional(index, claim);
        }
        generator.claim(index, claim);
    }
    generator.silence();
    let candidates = &generator.made;
    let mut induction = Induction {
        theory,
        runs,
        assumptions,
        candidates,
        solver,
        invariants: BTreeSet::new(),
        shown: BTreeMap::new(),
    };
    let search = search(&mut induction, goals, &is_selected)?;

    let mut judgements = BTreeMap::new();
    for (index, goal) in goals.iter().enumerate() {
        if is_selected(goal) || goal.is_lemma && search.has_used_lemmas {
            let verdict = match &goal.claim {
                Ok(claim) => {
                    verdict(&mut induction, vocabulary, goals, index, claim, &search.failures)?
                }
                Err(refusal) => Verdict::NotEvaluated(refusal.clone()),
            };
            let Goal { kind, is_lemma, is_about_runs, .. } = *goal;
            let name = goal.name.clone();
            let judgement = Judgement {
                kind,
                name,
                is_lemma,
                is_about_runs,
                verdict,
                assumed: Vec::new(),
                impossible: Vec::new(),
            };
            judgements.insert(index, judgement);
        }
    }
    confirmed(&mut induction, &problem, judgements)
}

/// Looks for vacuity in the claims that are inductive, and adds their assumptions. `judgements` has
/// the indices of the goals.
fn confirmed(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    mut judgements: BTreeMap<usize, Judgement>,
) -> Result<Findings, ProveError> {
    let Problem { goals, translation, .. } = problem;
    let is_proved = |index: &usize| matches!(judgements[index].verdict, Verdict::Proved);
    let proved: BTreeSet<usize> = judgements.keys().copied().filter(is_proved).collect();
    let mut groups = BTreeMap::from([(BTreeSet::new(), Vec::new())]);
    proved.iter().for_each(|index| groups.entry(goals[*index].assumed()).or_default().push(*index));

    let mut findings = Findings { assumed: problem.assumed.clone(), ..Findings::default() };
    let common = problem.assumed.iter().filter_map(|assumption| match assumption {
        Assumption::Declared { name, .. } => Some(name.clone()),
        _ => None,
    });
    let handled = &handled(induction, problem);
    let mut own = BTreeMap::new();
    // The group without assumptions of its own is the first.
    for (places, members) in &groups {
        let claim = members.first().and_then(|index| goals[*index].claim.as_ref().ok());
        let excuse = claim.map_or(Formula::Any(Vec::new()), |claim| claim.excuse.clone());
        let has = |candidate: &Candidate| match candidate.origin {
            Origin::Claim(goal) | Origin::View(goal) => {
                proved.contains(&goal) && goals[goal].assumed().is_subset(places)
            }
            Origin::Stronger(_) => true,
            Origin::States | Origin::Locations | Origin::Silence => false,
        };
        let excuse = Formula::Any(vec![problem.excuse.clone(), excuse]);
        let mut restricted = Induction {
            assumptions: &assumptions(
                induction.theory,
                problem.vocabulary(),
                induction.runs,
                &excuse,
            ),
            theory: induction.theory,
            solver: induction.solver,
            invariants: induction.invariants.clone(),
            shown: induction.shown.clone(),
            ..*induction
        };
        let has_assumptions = !places.is_empty() || !problem.assumed.is_empty();
        let (verdict, mut impossible) =
            match restricted.remaining(&Group { has_assumptions, handled, has: &has })? {
                Remaining::Nothing => (Verdict::Vacuous, Vec::new()),
                Remaining::NoStep(impossible) => (Verdict::NoStep, impossible),
                Remaining::Without(impossible) => (Verdict::Proved, impossible),
            };
        if places.is_empty() {
            findings.impossible.clone_from(&impossible);
        }
        impossible.retain(|name| !findings.impossible.contains(name));
        let assumed = claim.map_or(&[][..], |claim| &claim.assumed);
        own.extend(assumed.iter().map(|expr| (expr.span, declared(&translation.hir, expr))));
        let names = assumed.iter().map(|expr| name(&translation.hir, expr));
        let names: Vec<String> = names.chain(common.clone()).collect();
        for index in members {
            let judgement = judgements.get_mut(index).expect("a member has a judgement");
            judgement.verdict = verdict.clone();
            judgement.assumed.clone_from(&names);
            judgement.impossible.clone_from(&impossible);
        }
    }
    findings.assumed.extend(own.into_values().chain(problem.implicit(induction.theory)));
    findings.judgements = judgements.into_values().collect();
    Ok(findings)
}

/// For each step, the condition that the main class handles its message at its location. It is true
/// for a message that the main class ignores.
fn handled(induction: &mut Induction<'_, '_>, problem: &Problem) -> Vec<Term> {
    let Induction { theory, runs, .. } = induction;
    let condition = |step: &Step| {
        let hosts = problem.hosts.as_ref()?;
        let formula = hosts.formulas.get(&evc_hir::MessageId(step.message?.0))?;
        let location = theory.script.variable("host", &Ty::Loc);
        let is_host = Statement::new(theory, problem.vocabulary(), &runs.before, &BTreeMap::new())
            .open(&[(hosts.location, location.clone())], formula);
        Some(is_host.with(&[location], from_ref(&step.loc)))
    };
    runs.steps.iter().map(condition).map(|is_host| is_host.unwrap_or(Term::new(true))).collect()
}

/// Checks that `value-at` is only applied to states.
pub(crate) fn check_states(problem: &Problem, runs: &Runs) -> Result<(), ProveError> {
    let moments: Vec<&Moment> = [&runs.start, &runs.before]
        .into_iter()
        .chain(runs.steps.iter().map(|step| &step.after))
        .collect();
    let mut found = Vec::new();
    for reading in problem.translation.readings.values() {
        if let Reading::Moment { relation: Relation::Value, class, span } = reading
            && moments.iter().any(|moment| moment.values[*class].is_none())
        {
            let message = "expected a state, found a class that does not always have one value";
            found.push(
                Diagnostic::error(codes::NOT_A_STATE, *span, message)
                    .help("use `was-observed` for its past values"),
            );
        }
    }
    if found.is_empty() { Ok(()) } else { Err(ProveError::NotLowered(found)) }
}

/// The assumptions at each moment, from the formula that one of them is false.
pub(crate) fn assumptions(
    theory: &mut Theory<'_>,
    vocabulary: Vocabulary<'_>,
    runs: &Runs,
    excuse: &Formula,
) -> Assumptions {
    let mut at = |moment| {
        let term = Statement::new(theory, vocabulary, moment, &BTreeMap::new()).formula(excuse);
        Term::new(theory.script.define("assumed", &[], &Ty::Bool, &term.not()))
    };
    Assumptions {
        start: at(&runs.start),
        before: at(&runs.before),
        after: runs.steps.iter().map(|step| at(&step.after)).collect(),
    }
}

/// The end of the search for invariants.
struct Search {
    /// The candidates that were dropped in the last stage, in that order.
    failures: Vec<Failure>,
    has_used_lemmas: bool,
}

/// Extends the invariants in stages until the selected claims are among them. Claims about one
/// process come first, because they need few other facts.
fn search(
    induction: &mut Induction<'_, '_>,
    goals: &[Goal],
    is_selected: &dyn Fn(&Goal) -> bool,
) -> io::Result<Search> {
    let candidates = induction.candidates;
    let those = |is_wanted: &dyn Fn(Origin) -> bool| -> BTreeSet<usize> {
        (0..candidates.len()).filter(|number| is_wanted(candidates[*number].origin)).collect()
    };
    let wanted =
        those(&|origin| matches!(origin, Origin::Claim(goal) if is_selected(&goals[goal])));
    let local = those(&|origin| match origin {
        Origin::Claim(goal) | Origin::View(goal) => goals[goal].is_local,
        Origin::States => true,
        Origin::Locations | Origin::Stronger(_) | Origin::Silence => false,
    });
    induction.extend(&local, false)?;
    if wanted.is_subset(&induction.invariants) {
        return Ok(Search { failures: Vec::new(), has_used_lemmas: false });
    }
    induction.extend(&those(&|origin| origin == Origin::Locations), false)?;
    let rest = those(&|origin| match origin {
        Origin::Claim(goal) | Origin::View(goal) | Origin::Stronger(goal) => {
            goals[goal].is_lemma || is_selected(&goals[goal])
        }
        Origin::States | Origin::Locations | Origin::Silence => false,
    });
    Ok(Search { failures: induction.extend(&rest, true)?, has_used_lemmas: true })
}

/// The verdict on the goal with an index, as far as the induction decides it.
fn verdict(
    induction: &mut Induction<'_, '_>,
    vocabulary: Vocabulary<'_>,
    goals: &[Goal],
    index: usize,
    claim: &Claim,
    failures: &[Failure],
) -> io::Result<Verdict> {
    let candidates = induction.candidates;
    let origin = |failure: &Failure| candidates[failure.candidate].origin;
    let Some(at) = failures.iter().position(|failure| origin(failure) == Origin::Claim(index))
    else {
        let is_it = |number: &usize| candidates[*number].origin == Origin::Claim(index);
        assert!(
            induction.invariants.iter().any(is_it),
            "a claim that was not dropped is an invariant"
        );
        return Ok(Verdict::Proved);
    };
    for failure in &failures[..at] {
        if let Origin::Claim(goal) = origin(failure)
            && goals[goal].is_lemma
        {
            return Ok(Verdict::Dependent(goals[goal].name.clone()));
        }
    }
    // The boot message only shows a state that violates the claim. A view shows how that state
    // arises.
    let is_boot = |failure: &Failure| match failure.condition {
        Condition::Step(step) => induction.runs.steps[step].message.is_none(),
        Condition::Start | Condition::Consequence => false,
    };
    let view = failures.iter().find(|failure| origin(failure) == Origin::View(index));
    let failure = view.filter(|_| is_boot(&failures[at])).unwrap_or(&failures[at]);
    let names = names(induction.theory, vocabulary, claim, &candidates[failure.candidate]);
    Ok(Verdict::NotProved(induction.counterexample(failure, &names)?.into()))
}

/// The variables of a claim as the text calls them.
fn names(
    theory: &mut Theory<'_>,
    vocabulary: Vocabulary<'_>,
    claim: &Claim,
    candidate: &Candidate,
) -> Vec<Named> {
    let ids = vocabulary.variables(theory, &claim.variables, &candidate.views);
    let named = ids.iter().zip(&candidate.variables).map(|((id, _), variable)| {
        let name = vocabulary.translation.hir[*id].name.to_string();
        if !vocabulary.translation.locations.contains_key(id) {
            return Named { name, ty: variable.ty.clone(), term: variable.name.clone() };
        }
        let name = if name.is_empty() { name } else { format!("location {name}") };
        Named { name, ty: Ty::Loc, term: theory.location(&variable.name) }
    });
    named.collect()
}
