//! Finds the largest inductive subset of the candidates (Flanagan and Leino 2001, "Houdini").
//!
//! A candidate stays if it meets initiation and consecution: it holds in the initial state, and all
//! candidates before a step imply it after the step. It also stays if the earlier candidates imply
//! it in the same state. The others are dropped, and this repeats until a fixed point. The
//! remaining candidates hold in every run.

pub(crate) mod method;
pub(crate) mod obligation;
pub(crate) mod stages;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::mem::take;

use evc_solver::Solver;

use crate::invariants::candidates::{Candidate, Origin};
use crate::logic::query::{Answer, GOAL, Query};
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::Term;
use crate::theory::Theory;
use crate::theory::stable;
use crate::theory::state::Transitions;
use method::{Attempt, Method, triggers};
use obligation::{Assumptions, Condition, Obligation};

/// The proof of a verification condition.
#[derive(Clone)]
pub(crate) struct Discharged {
    pub(crate) attempt: &'static dyn Attempt,
    /// The premises in the unsat core.
    pub(crate) core: BTreeSet<usize>,
    /// Whether the goal is in the unsat core, in which case the proof is not considered vacuous.
    pub(crate) needs_goal: bool,
}

/// A verification condition that was not discharged.
pub(crate) struct Failure {
    pub(crate) candidate: usize,
    pub(crate) condition: Condition,
    /// The candidates that were still assumed.
    pub(crate) premises: BTreeSet<usize>,
}

/// The callbacks and settings through which a user observes and controls the thorough passes of an
/// induction.
#[derive(Clone, Copy)]
pub(crate) struct Supervision<'s> {
    /// Called with each candidate just before it is tried, even in a quick pass.
    pub(crate) begins: &'s dyn Fn(&Candidate),
    /// Called with each required candidate after it was tried, and with the condition that failed,
    /// if any.
    pub(crate) ends: &'s dyn Fn(&Candidate, Option<Condition>),
    /// Whether a required candidate is assumed without a proof.
    pub(crate) grants: &'s dyn Fn(&Candidate) -> bool,
    /// Whether a pass ends, and adds no invariant, as soon as a claim or a lemma fails.
    pub(crate) stops_at_failure: bool,
}

impl Supervision<'_> {
    pub(crate) const NONE: Self =
        Self { begins: &|_| (), ends: &|_, _| (), grants: &|_| false, stops_at_failure: false };
}

/// An induction over the steps of a theory. Candidates are identified by their indices.
pub(crate) struct Induction<'i, 'a> {
    pub(crate) theory: &'i mut Theory<'a>,
    pub(crate) transitions: &'i Transitions,
    pub(crate) assumptions: &'i Assumptions,
    pub(crate) candidates: &'i [Candidate],
    pub(crate) solver: &'i mut Solver,
    pub(crate) supervision: &'i Supervision<'i>,
    /// The candidates that hold in every run.
    pub(crate) invariants: BTreeSet<usize>,
    /// The verification conditions that were discharged, by their candidates.
    pub(crate) discharged: BTreeMap<(usize, Condition), Discharged>,
    /// For each step, the proved facts that stable predicates stay true. Each fact is paired with
    /// the predicate's atom in the post-state.
    pub(crate) monotonicity: BTreeMap<usize, Vec<(Term, Term)>>,
}

impl<'i, 'a> Induction<'i, 'a> {
    /// Creates an induction with no invariants yet.
    pub(crate) fn new(
        theory: &'i mut Theory<'a>,
        transitions: &'i Transitions,
        assumptions: &'i Assumptions,
        candidates: &'i [Candidate],
        solver: &'i mut Solver,
    ) -> Self {
        Self {
            theory,
            transitions,
            assumptions,
            candidates,
            solver,
            supervision: &Supervision::NONE,
            invariants: BTreeSet::new(),
            discharged: BTreeMap::new(),
            monotonicity: BTreeMap::new(),
        }
    }

    /// Proves that no step makes the atom of a stable predicate false, and records that for later
    /// queries. Returns the first step for which the proof fails.
    pub(crate) fn prove_stable(&mut self, atom: usize) -> io::Result<Option<Failure>> {
        let Candidate { variables, before, after, .. } = &self.candidates[atom];
        let premises = self.invariants.clone();
        for (step, after) in after.iter().enumerate().filter(|(_, after)| *after != before) {
            let condition = Condition::Consecution(step);
            if !self.try_discharge(atom, condition, &premises, triggers::STABILITY)? {
                return Ok(Some(Failure { candidate: atom, condition, premises }));
            }
            let fact =
                stable::monotonicity_fact(&mut self.theory.context, variables, before, after);
            self.monotonicity.entry(step).or_default().push((after.clone(), fact));
        }
        Ok(None)
    }

    /// Adds the largest inductive subset of `candidates` to the invariants. Returns the failures of
    /// the other candidates, in the order in which they were dropped. If `is_thorough` is false,
    /// this is a quick pass that uses only the attempts meant for guesses.
    pub(crate) fn add_inductive_subset(
        &mut self,
        candidates: &BTreeSet<usize>,
        method: &dyn Fn(&Candidate) -> &'static Method,
        is_thorough: bool,
    ) -> io::Result<Vec<Failure>> {
        let mut alive = &self.invariants | candidates;
        let mut failures = Vec::new();
        loop {
            let known = failures.len();
            // The guesses come first, so that no long attempt relies on a false guess.
            let mut open: Vec<usize> = alive.difference(&self.invariants).copied().collect();
            open.sort_by_key(|candidate| self.candidates[*candidate].is_required);
            for candidate in open {
                let is_thorough = is_thorough && self.candidates[candidate].is_required;
                if is_thorough && failures.len() > known {
                    break;
                }
                let is_failed = |failure: &Failure| {
                    matches!(self.candidates[failure.candidate].origin, Origin::Claim(_))
                };
                let subject = &self.candidates[candidate];
                if is_thorough && (self.supervision.grants)(subject) {
                    continue;
                }
                (self.supervision.begins)(subject);
                let method = method(subject);
                let method =
                    if failures.iter().any(is_failed) { method.after_failure } else { None }
                        .unwrap_or(method);
                let failed = self.first_failed_condition(candidate, &alive, method, is_thorough)?;
                if is_thorough {
                    (self.supervision.ends)(subject, failed);
                }
                let Some(condition) = failed else { continue };
                failures.push(Failure { candidate, condition, premises: alive.clone() });
                alive.remove(&candidate);
                if is_thorough
                    && self.supervision.stops_at_failure
                    && failures.iter().any(is_failed)
                {
                    return Ok(failures);
                }
            }
            if failures.len() == known {
                self.invariants = alive;
                return Ok(failures);
            }
        }
    }

    /// Returns the claim indices `claims` together with all claims that their proofs use, found by
    /// following unsat cores transitively.
    pub(crate) fn claims_used_by(&self, mut claims: BTreeSet<usize>) -> BTreeSet<usize> {
        let claim_of = |candidate: usize| match self.candidates[candidate].origin {
            Origin::Claim(claim) | Origin::View(claim) | Origin::Stronger(claim) => Some(claim),
            _ => None,
        };
        let mut used = BTreeSet::new();
        loop {
            let known = used.len();
            let is_required = |candidate: &&usize| {
                self.candidates[**candidate].is_required
                    && claim_of(**candidate).is_some_and(|claim| claims.contains(&claim))
            };
            used.extend(self.invariants.iter().filter(is_required));
            for ((candidate, _), Discharged { core, .. }) in &self.discharged {
                if used.contains(candidate) && core.is_subset(&self.invariants) {
                    used.extend(core);
                }
            }
            if used.len() == known {
                return claims;
            }
            claims.extend(used.iter().filter_map(|candidate| claim_of(*candidate)));
        }
    }

    /// Tries to discharge all verification conditions of `candidate`, assuming the candidates
    /// `alive`. Returns the first condition that fails, if any.
    fn first_failed_condition(
        &mut self,
        candidate: usize,
        alive: &BTreeSet<usize>,
        method: &Method,
        is_thorough: bool,
    ) -> io::Result<Option<Condition>> {
        let Candidate { before, after, .. } = &self.candidates[candidate];
        let changing = after.iter().enumerate().filter(|(_, after)| *after != before);
        let mut open: Vec<Condition> =
            changing.map(|(step, _)| Condition::Consecution(step)).collect();
        open.insert(0, Condition::Initiation);
        open.retain(|condition| !self.is_discharged(candidate, *condition, alive));
        // The formula of a refinement is `true`, so deriving it would prove nothing about steps.
        let method = &if self.candidates[candidate].is_about_steps() {
            Method {
                view: &[],
                consequence: &[],
                second_consequence: &[],
                last_resort: &[],
                ..*method
            }
        } else {
            *method
        };
        if open.is_empty() || self.is_discharged(candidate, Condition::Consequence, alive) {
            return Ok(None);
        }
        let attempts = if is_thorough { method.step } else { method.guess };
        let derivation = match self.candidates[candidate].origin {
            _ if is_thorough => method.consequence,
            Origin::View(_) => method.view,
            _ => &[],
        };
        // A lemma about a recursive function needs an induction on a number, and not on steps.
        let symbols = &self.theory.context.symbols;
        let is_recursive =
            is_thorough && !symbols.optional_axioms_in(AxiomGroup::Clauses, [before]).is_empty();
        let derivation = [derivation, if is_recursive { method.last_resort } else { &[] }].concat();
        if self.try_discharge(candidate, Condition::Consequence, alive, &derivation)? {
            return Ok(None);
        }
        let mut second_consequence = method.second_consequence;
        for condition in open {
            if self.try_discharge(candidate, condition, alive, attempts)? {
                continue;
            }
            if !is_thorough {
                return Ok(Some(condition));
            }
            if self.try_discharge(
                candidate,
                Condition::Consequence,
                alive,
                take(&mut second_consequence),
            )? {
                break;
            }
            if !self.try_discharge(candidate, condition, alive, method.long_step)? {
                let follows = self.try_discharge(
                    candidate,
                    Condition::Consequence,
                    alive,
                    method.last_resort,
                )?;
                return Ok((!follows).then_some(condition));
            }
        }
        Ok(None)
    }

    /// Returns whether `condition` of `candidate` already has a proof that uses only premises in
    /// `alive`.
    fn is_discharged(
        &self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
    ) -> bool {
        self.discharged
            .get(&(candidate, condition))
            .is_some_and(|discharged| discharged.core.is_subset(alive))
    }

    /// Builds the query of `attempt` for `condition` of `candidate`. The query asserts that the
    /// goal has the value `truth`: false to prove the condition, and true to check for vacuity.
    pub(crate) fn build_query(
        &mut self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempt: &dyn Attempt,
        truth: bool,
    ) -> Query {
        attempt.query(&mut Obligation {
            context: &mut self.theory.context,
            transitions: self.transitions,
            assumptions: self.assumptions,
            candidates: self.candidates,
            invariants: &self.invariants,
            alive,
            monotonicity: &self.monotonicity,
            candidate,
            condition,
            truth,
        })
    }

    /// Runs `attempts` in order to discharge a verification condition, and records the first proof.
    /// Returns whether any attempt succeeded.
    fn try_discharge(
        &mut self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempts: &[&'static dyn Attempt],
    ) -> io::Result<bool> {
        let mut asked = Vec::new();
        for attempt in attempts {
            let query = self.build_query(candidate, condition, alive, *attempt, false);
            let premises = query.premises.iter().filter(|(number, _)| *number != GOAL);
            let asking =
                (premises.cloned().collect::<Vec<_>>(), query.facts.len(), attempt.effort());
            if asked.contains(&asking) {
                continue;
            }
            asked.push(asking);
            match query.solve(self.solver, &self.theory.context.symbols, attempt.effort())? {
                Answer::Unsat(mut core) => {
                    let needs_goal = core.remove(&GOAL);
                    self.discharged.insert(
                        (candidate, condition),
                        Discharged { attempt: *attempt, core, needs_goal },
                    );
                    return Ok(true);
                }
                Answer::Model { is_certain: true, .. } if attempt.has_all_premises() => {
                    break;
                }
                Answer::Model { .. } | Answer::Unknown => {}
            }
        }
        Ok(false)
    }
}
