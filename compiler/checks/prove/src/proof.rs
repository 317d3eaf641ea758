//! Takes the claims of a specification to their verdicts.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::slice::from_ref;

use evc_base::{Diagnostic, codes};
use evc_hir::LocalId;
use evc_ir::Ty;

use crate::assumption::Assumption;
use crate::candidates::{Candidate, Generator, Origin};
use crate::claim::{Claim, Formula, Predicate, Reading, Refusal, Relation};
use crate::contracts;
use crate::counterexample::{Counterexample, Named};
use crate::dialogue::Effort;
use crate::induction::{Assumptions, Condition, Failure, Induction};
use crate::moment::{Moment, Runs, Step};
use crate::problem::{Goal, Problem, REFINES, Task, declared, name};
use crate::process::Solver;
use crate::stages::search;
use crate::statement::{Statement, View, Vocabulary};
use crate::term::{Term, Variable};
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
    /// It is a contract that does not follow from the body of the function with this name, or
    /// else from its fold.
    NotEnsured(Option<String>),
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

impl Judgement {
    /// The judgement on a statement of a proof that is no invariant.
    fn auxiliary(name: String, verdict: Verdict) -> Self {
        Self {
            kind: "guarantee",
            name,
            is_lemma: true,
            is_about_runs: false,
            verdict,
            assumed: Vec::new(),
            impossible: Vec::new(),
        }
    }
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
            Assumption::OneProcess => self.judgements[index].kind == REFINES,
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
/// `progress` receives what the prover is working on, in a few words.
///
/// # Errors
/// If the specification cannot be compiled, has no such claim, or the solver fails.
pub fn prove(
    task: &Task<'_>,
    solver: &mut Solver,
    progress: &dyn Fn(&str),
) -> Result<Findings, ProveError> {
    let problem = Problem::new(task).map_err(ProveError::NotLowered)?;
    let goals = &problem.goals;
    let contracts = problem.contracts.iter().map(|contract| contract.name.clone());
    let known: Vec<String> = goals.iter().map(|goal| goal.name.clone()).chain(contracts).collect();
    if let Some(name) = task.selected.iter().find(|name| !known.contains(name)) {
        return Err(ProveError::UnknownClaim { name: name.clone(), known });
    }
    let is_selected = |goal: &Goal| task.selected.is_empty() || task.selected.contains(&goal.name);

    let vocabulary = problem.vocabulary();
    let theory = &mut problem.theory();
    let (runs, conditions) = &problem.runs(theory);
    check_states(&problem, runs)?;
    let assumptions = &assumptions(theory, vocabulary, runs, &problem.excuse);
    let mut generator = Generator { theory, vocabulary, runs, made: Vec::new() };
    generator.stable_atoms();
    generator.states();
    generator.locations();
    generator.spawns();
    generator.receipts();
    for (index, goal) in goals.iter().enumerate() {
        let Ok(claim) = &goal.claim else { continue };
        if goal.is_refinement() {
            conditions.iter().for_each(|action| generator.refinement(index, action));
            continue;
        }
        // A lemma stands below all assumptions, but a claim that needs it may not.
        let has_fewer = |other: &Goal| {
            is_selected(other) && other.claim.is_ok() && !goal.assumed().is_subset(&other.assumed())
        };
        if goal.is_lemma && goals.iter().any(has_fewer) {
            generator.unconditional(index, claim);
        }
        if is_selected(goal) {
            claim.conclusions.iter().for_each(|predicate| generator.places(*predicate));
        }
        generator.claim(index, claim);
    }
    generator.silence();
    for candidate in &mut generator.made {
        if let Origin::Claim(goal) | Origin::View(goal) | Origin::Stronger(goal) = candidate.origin
        {
            candidate.home = Some(goals[goal].home);
        }
    }
    let candidates = &generator.made;
    progress("proving contracts");
    let contracts = judged_contracts(&problem, theory, runs, solver)?;
    let mut induction = Induction::new(theory, runs, assumptions, candidates, solver);
    let show = |candidate: &Candidate| match candidate.origin {
        Origin::Claim(goal) | Origin::View(goal) | Origin::Stronger(goal) => {
            progress(&format!("proving `{}`, {} of {}", goals[goal].name, goal + 1, goals.len()));
        }
        _ => progress("guessing lemmas"),
    };
    induction.progress = &show;
    let search = search(&mut induction, &problem, &is_selected)?;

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
    progress("looking for contradictions");
    induction.progress = &|_| ();
    let mut findings = confirmed(&mut induction, &problem, judgements)?;
    for failure in search.unstable.iter().rev() {
        findings.judgements.insert(0, unstable(&mut induction, &problem, failure)?);
    }
    findings.judgements.splice(..0, contracts);
    Ok(findings)
}

/// Establishes the contracts that the evaluation has proposed, and judges those of the proof.
fn judged_contracts(
    problem: &Problem,
    theory: &mut Theory<'_>,
    runs: &Runs,
    solver: &mut Solver,
) -> io::Result<Vec<Judgement>> {
    let state = |written| contracts::stated(written, theory, problem.vocabulary(), &runs.before);
    let stated: Vec<_> = problem.contracts.iter().map(state).collect();
    for proposed in std::mem::take(&mut theory.script.contracts) {
        contracts::establish(proposed, &mut theory.script, solver, &[Effort::GUESS])?;
    }
    let mut judgements = Vec::new();
    for (written, stated) in problem.contracts.iter().zip(stated) {
        let verdict = match stated {
            Err(refusal) => Verdict::NotEvaluated(refusal),
            Ok((ways, function)) => {
                let mut verdict = Verdict::NotEnsured(function);
                for contract in ways {
                    let efforts = [Effort::GUESS, Effort::CLAUSES];
                    if contracts::establish(contract, &mut theory.script, solver, &efforts)? {
                        verdict = Verdict::Proved;
                        break;
                    }
                }
                verdict
            }
        };
        if !written.home.is_private || !matches!(verdict, Verdict::Proved) {
            judgements.push(Judgement::auxiliary(written.name.clone(), verdict));
        }
    }
    Ok(judgements)
}

/// The judgement on a predicate that the proof calls stable, but a step may make false.
fn unstable(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    failure: &Failure,
) -> io::Result<Judgement> {
    let atom = &induction.candidates[failure.candidate];
    let Origin::Stable(index) = atom.origin else { panic!("only atoms are stabilised") };
    let Predicate { name, params, .. } = &problem.translation.predicates[index];
    let named = |(id, variable): (&LocalId, &Variable)| Named {
        name: problem.translation.hir[*id].name.to_string(),
        ty: variable.ty.clone(),
        term: variable.name.clone(),
    };
    let names: Vec<Named> = params.iter().zip(&atom.variables).map(named).collect();
    let verdict = Verdict::NotProved(induction.counterexample(failure, &names)?.into());
    Ok(Judgement::auxiliary(format!("{name} is stable"), verdict))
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
            _ => false,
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
            growth: induction.growth.clone(),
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
    let is_refined = |index: &usize| goals[*index].is_refinement();
    findings.assumed.extend(proved.iter().any(is_refined).then_some(Assumption::OneProcess));
    judgements.retain(|index, own| {
        !goals[*index].home.is_private || !matches!(own.verdict, Verdict::Proved)
    });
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
    // The boot message only shows a state that violates the claim, and a receipt only that a wrong
    // message was in flight. A view shows the step that makes this state or sends this message.
    let is_cause = |view: &&Failure| match failures[at].condition {
        Condition::Step(step) => induction.runs.steps[step].message.is_none_or(|message| {
            candidates[view.candidate].views.values().any(|it| *it == View::InFlight(message))
        }),
        Condition::Start | Condition::Consequence => false,
    };
    let mut views = failures.iter().filter(|failure| origin(failure) == Origin::View(index));
    let failure = views.find(is_cause).unwrap_or(&failures[at]);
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
