//! The search for a run to which a claim applies. A claim without such a run is vacuous.
//!
//! The other searches only know that the claim applies to some sequence of their steps. Most claims
//! apply to most long runs, so this search goes depth first in a random order. From time to time it
//! jumps to another state, with the same chance for each residual. That favours the few states in
//! which a part of the hypotheses is true. If there is no such run, it visits every state.

use std::collections::BTreeMap;

use evc_claims::{Formula, Refused, Samples, Truth};
use evc_reference::Claim;
use evc_runtime::rng::Rng;
use evc_search::{Choice, Progress};

use super::{Node, PROGRESS_STATES, Search};
use crate::error::Outcome;
use crate::monitor::Application;
use crate::scope::supervisor::{Meter, check_search_limit};
use crate::system::task::Task;

/// The number of states that are visited for each instance of a claim before any gets more.
const FIRST_STATES: u64 = 2_000;

/// The number of steps after which the search jumps to another state.
const JUMP_STEPS: usize = 200;

/// A state that still has untried choices.
struct BranchPoint {
    /// Its index among the states.
    node: usize,
    /// The number of choices that were tried.
    tried: usize,
}

/// Searches for a run to which one of the `instances` of a claim applies, and returns an empty list
/// if there is one. Otherwise returns every instance, with a reason if some runs were not searched
/// within `states_max` states.
pub(crate) fn search_vacuous_instances(
    task: &Task<'_>,
    instances: &[Application],
    states_max: u64,
    meter: &mut dyn Meter,
) -> Outcome<Vec<(Claim, Option<Refused>)>> {
    let first = (instances.len() > 1).then_some(FIRST_STATES.min(states_max));
    let mut obstacles = BTreeMap::new();
    for states_max in first.into_iter().chain([states_max]) {
        for Application { claim, observable } in instances {
            if obstacles.get(&claim.claim) == Some(&None) {
                continue;
            }
            let mut search = Search::new(task, observable.clone(), claim.clone())?;
            let found = search.find_application(states_max, meter);
            observable.check_stepping_errors()?;
            if found == Ok(true) {
                return Ok(Vec::new());
            }
            let obstacle = search.observable.observations.obstacle().or(found.err());
            obstacles.insert(claim.claim, obstacle);
        }
    }
    Ok(obstacles.into_iter().collect())
}

impl Search<'_> {
    /// Returns whether some run leads to a residual that is true if the run ends there, which shows
    /// that the claim applies.
    fn find_application(
        &mut self,
        states_max: u64,
        meter: &mut dyn Meter,
    ) -> Result<bool, Refused> {
        let mut residual = self.first.residual;
        self.nodes.insert(self.first.clone());
        let mut branch_points =
            BTreeMap::from([(residual, vec![BranchPoint { node: 0, tried: 0 }])]);
        let mut rng = Rng::new(0);
        let mut steps = 0;
        while !branch_points.is_empty() {
            steps += 1;
            self.check_limits(steps, states_max, meter)?;
            let jumps = steps.is_multiple_of(JUMP_STEPS);
            if jumps || !branch_points.contains_key(&residual) {
                let place = rng.below(branch_points.len() as u64) as usize;
                residual = *branch_points.keys().nth(place).expect("it is less than their number");
            }
            let stack = branch_points.get_mut(&residual).expect("the residual has forks");
            let place =
                if jumps { rng.below(stack.len() as u64) as usize } else { stack.len() - 1 };
            let BranchPoint { node, tried } = stack.swap_remove(place);
            let successors = self.successors_in_turn(node, tried)?;
            stack.extend(successors.is_some().then_some(BranchPoint { node, tried: tried + 1 }));
            if stack.is_empty() {
                branch_points.remove(&residual);
            }
            let before = residual;
            for after in successors.into_iter().flatten() {
                let next = after.residual;
                if next == Formula::FALSE || !self.nodes.insert(after) {
                    continue;
                }
                let automaton = &mut self.claim.violation.automaton;
                if next != before
                    && automaton.is_true_at_end(next, &mut Samples::new()) != Truth::False
                {
                    return Ok(true);
                }
                branch_points
                    .entry(next)
                    .or_default()
                    .push(BranchPoint { node: self.nodes.len() - 1, tried: 0 });
                // The search follows a step that makes a difference to the claim.
                if next != before {
                    residual = next;
                }
            }
        }
        Ok(false)
    }

    /// Returns the successors of state `at` under its choice with index `turn`, or `None` if all
    /// its choices were tried. The choices are in random order, but failures and Byzantine messages
    /// come last.
    fn successors_in_turn(&mut self, at: usize, turn: usize) -> Result<Option<Vec<Node>>, Refused> {
        let node = self.nodes[at].clone();
        let choices = self.choices(&node);
        let mut rng = Rng::new(at as u64);
        let is_failure =
            |choice: &_| !matches!(choice, Choice::Boot(_) | Choice::Deliver(_) | Choice::Act(..));
        let ranks = choices.iter().map(|choice| (is_failure(choice), rng.next_u64()));
        let mut order: Vec<_> = ranks.zip(0..choices.len()).collect();
        if turn >= order.len() {
            return Ok(None);
        }
        let (_, (_, index), _) = order.select_nth_unstable(turn);
        let (successors, _) = self.successors(&node, &choices[*index])?;
        Ok(Some(successors))
    }

    /// Reports the progress after `steps` steps. Returns an error if a limit is hit.
    fn check_limits(
        &self,
        steps: usize,
        states_max: u64,
        meter: &mut dyn Meter,
    ) -> Result<(), Refused> {
        let states = self.nodes.len() as u64;
        let progress = Progress { states, transitions: steps as u64, ..Progress::default() };
        let is_due = steps.is_multiple_of(PROGRESS_STATES);
        check_search_limit(&progress, states_max, is_due, meter).map_or(Ok(()), |limit| {
            Err(Refused::new(format!(
                "no run violates it, but it may be vacuous: evc found no run to which it applies, \
                 and stopped looking because {limit}"
            )))
        })
    }
}
