//! The vacuity check. Any claim would follow if the assumptions were contradictory, or if no step
//! could happen.
//!
//! A solver finds a contradiction only with the right axioms, terms and effort. So each query that
//! discharged a condition of a claim is run again, with its goal asserted instead of negated. If
//! that is unsatisfiable too, then the goal played no part in the proof (Beer, Ben-David, Eisner
//! and Rodeh 1997, on vacuity). A query with explicit triggers includes its goal as a premise, and
//! is run again only if the unsat core lacks the goal.

use std::collections::BTreeSet;
use std::io;

use evc_ir::Direction;

use crate::induction::method::selection::SELECTION;
use crate::induction::obligation::Condition;
use crate::induction::{Discharged, Induction};
use crate::invariants::candidates::{Candidate, Origin};
use crate::logic::query::{Answer, Effort, Query};
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::Term;
use crate::theory::state::Step;

/// The result of the vacuity check.
pub(crate) enum Vacuity {
    /// The assumptions contradict each other.
    Contradictory,
    /// No message can be received. The list contains the names of the impossible messages.
    NoStep(Vec<String>),
    /// The solver has found no vacuity, but the messages with these names are never received.
    NotFound(Vec<String>),
}

/// The claims that share their assumptions.
pub(crate) struct ClaimGroup<'g> {
    /// Whether the claims have any assumption.
    pub(crate) has_assumptions: bool,
    /// For each step, the condition that a process handles its message.
    pub(crate) handled: &'g [Term],
    /// Returns whether a candidate belongs to one of the claims, or to a claim that they may need.
    pub(crate) has: &'g dyn Fn(&Candidate) -> bool,
}

impl Induction<'_, '_> {
    /// Checks whether the assumptions of `group` are contradictory or make a step impossible. They
    /// must be the assumptions of this induction.
    pub(crate) fn check_vacuity(&mut self, group: &ClaimGroup<'_>) -> io::Result<Vacuity> {
        let start = vec![self.assumptions.start.clone()];
        if self.is_contradictory(start, group.has_assumptions)?
            || self.has_vacuous_proof(Condition::Initiation, group)?
            || self.has_vacuous_proof(Condition::Consequence, group)?
        {
            return Ok(Vacuity::Contradictory);
        }
        // An assumption may allow a step only after an earlier step of the same kind. An induction
        // is needed to show that the first such step never happens.
        if self.assumes_events() {
            let is_never_sent =
                |number: &usize| self.candidates[*number].origin == Origin::NeverSent;
            self.add_inductive_subset(
                &(0..self.candidates.len()).filter(is_never_sent).collect(),
                &|_| &SELECTION,
                false,
            )?;
        }
        let system = self.theory.context.system;
        let steps = &self.transitions.steps;
        let is_output = |step: usize| {
            steps[step].message.is_some_and(|id| system[id].direction == Direction::Output)
        };
        let mut excluded = BTreeSet::new();
        for (step, Step { message, .. }) in steps.iter().enumerate() {
            // Only an assumption can exclude a boot message, or an output that has been sent.
            let is_asked = group.has_assumptions || message.is_some() && !is_output(step);
            if is_asked && self.is_step_impossible(step, group)? {
                excluded.insert(step);
            }
        }
        let possible = self.reachable_steps(&excluded);
        let is_listed =
            |step: &usize| excluded.contains(step) || !possible.contains(step) && !is_output(*step);
        let listed = (0..steps.len()).filter(is_listed).filter_map(|step| steps[step].message);
        let names = listed.map(|id| system[id].name.to_string()).collect();
        let has_step = possible.iter().any(|step| steps[*step].message.is_some());
        Ok(if has_step || excluded.is_empty() {
            Vacuity::NotFound(names)
        } else {
            Vacuity::NoStep(names)
        })
    }

    /// Returns whether a step can change the assumptions, that is, whether they depend on more than
    /// the parameters.
    fn assumes_events(&self) -> bool {
        self.assumptions.after.iter().any(|after| *after != self.assumptions.before)
    }

    /// Returns the reachable steps: those that are not in `excluded`, and whose message is
    /// spontaneous or may be sent by a reachable step.
    fn reachable_steps(&self, excluded: &BTreeSet<usize>) -> BTreeSet<usize> {
        let steps = &self.transitions.steps;
        let mut possible = BTreeSet::new();
        loop {
            let is_enabled = |step: &usize| {
                let Some(id) = steps[*step].message else { return true };
                let sends = |sender: &usize| {
                    steps[*sender].after.sent[id.index()]
                        != self.transitions.before.sent[id.index()]
                };
                self.theory.is_spontaneous(id) || possible.iter().any(sends)
            };
            let allowed = (0..steps.len()).filter(|step| !excluded.contains(step));
            let next: BTreeSet<usize> = allowed.filter(is_enabled).collect();
            if next == possible {
                return possible;
            }
            possible = next;
        }
    }

    /// Returns whether the assumptions and the invariants rule out the step with the index `step`.
    fn is_step_impossible(&mut self, step: usize, group: &ClaimGroup<'_>) -> io::Result<bool> {
        let handled = group.has_assumptions.then(|| group.handled[step].clone());
        let facts = if self.assumes_events() {
            self.assumptions.facts_for_step(self.transitions, step)
        } else {
            vec![self.assumptions.before.clone(), self.transitions.steps[step].guard.clone()]
        };
        let with = |is_wanted: fn(Origin) -> bool| -> Vec<Term> {
            let invariants = self.invariants.iter().map(|number| &self.candidates[*number]);
            let wanted = invariants.filter(|invariant| is_wanted(invariant.origin));
            let wanted = wanted.map(|invariant| invariant.clauses.clone());
            facts.iter().cloned().chain(handled.clone()).chain(wanted).collect()
        };
        let with_all = Query { facts: with(|_| true), ..Query::default() };
        let with_few = with(|origin| origin == Origin::NeverSent);
        Ok(self.is_refuted(&with_all, Effort::RELEVANCY_SHORT)?
            || group.has_assumptions && self.is_contradictory(with_few, self.assumes_events())?
            || self.has_vacuous_proof(Condition::Consecution(step), group)?)
    }

    /// Returns whether the solver finds a contradiction in `facts` together with the axioms.
    fn is_contradictory(&mut self, mut facts: Vec<Term>, uses_mbqi: bool) -> io::Result<bool> {
        for kind in [AxiomGroup::Sizes, AxiomGroup::Subsets] {
            facts.extend(self.theory.context.symbols.optional_axioms_in(kind, &facts));
        }
        let query = Query { facts, ..Query::default() };
        Ok(self.is_refuted(&query, Effort::QUICK)?
            || uses_mbqi && self.is_refuted(&query, Effort::MBQI)?)
    }

    /// Returns whether, for some claim of `group`, the premises that proved `condition` contradict
    /// each other.
    fn has_vacuous_proof(
        &mut self,
        condition: Condition,
        group: &ClaimGroup<'_>,
    ) -> io::Result<bool> {
        for number in self.invariants.clone() {
            let candidate = &self.candidates[number];
            let Some(Discharged { attempt, core, needs_goal: false }) =
                self.discharged.get(&(number, condition)).cloned()
            else {
                continue;
            };
            // A condition whose premises were dropped later is not part of the proof.
            if !candidate.is_required
                || !(group.has)(candidate)
                || !core.is_subset(&self.invariants)
            {
                continue;
            }
            let query = self.build_query(number, condition, &core, attempt, true);
            if self.is_refuted(&query, attempt.effort())? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn is_refuted(&mut self, query: &Query, effort: Effort) -> io::Result<bool> {
        let answer = query.solve(self.solver, &self.theory.context.symbols, effort)?;
        Ok(matches!(answer, Answer::Unsat(_)))
    }
}
