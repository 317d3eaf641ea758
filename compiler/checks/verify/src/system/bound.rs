//! The bound of a verification: the condition that `bound` in `[verify]` names.
//!
//! A state is inside the bound if the body of the condition holds there like that of an invariant:
//! for every choice of values. If one choice were enough, as it is for a goal, a small value of a
//! class would let its other values grow.
//!
//! Each process keeps the values that the condition reads, and sends no observations for them, so
//! the observers of claims do not notice a bound.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use evc_claims::{GlobalInvariant, Observed, Refused, StatePredicate};
use evc_deployment::Deployment;
use evc_hir::PropertyKind;
use evc_interp::{Message, Messages};
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc};
use evc_search::{Bound, CutStates, Observation, StateJudge, System};

use crate::error::{Outcome, other_error};
use crate::system::process::DifferentialProcess;
use crate::system::traffic::to_reference_messages;

/// The ID that stands for the values of a process after a run-time error in an observed class.
const UNKNOWN: u32 = u32::MAX;

/// The condition that bounds the states of all searches.
#[derive(Clone)]
pub(crate) struct StateBound {
    name: String,
    /// The specification in which the condition is a global invariant.
    reference: Reference,
    invariant: GlobalInvariant,
    /// A judge that has seen no state.
    judge: BoundJudge,
    pub(crate) cut_states: CutStates,
}

impl StateBound {
    /// Creates the bound for the condition `name`, or returns why no search can test it. `messages`
    /// count as occurring before the first step.
    pub(crate) fn new(
        name: &str,
        deployment: &Deployment,
        schema: Messages,
        messages: Vec<Msg>,
    ) -> Outcome<Result<Self, Refused>> {
        let mut changed = deployment.clone();
        let hir = &mut changed.analysis.hir;
        let id = hir
            .find_condition(name)
            .ok_or_else(|| other_error(format!("`{name}` is not a condition")))?;
        hir.properties[id.0 as usize].kind = PropertyKind::MapInvariant;
        let claim = Claim::Property(id);
        let reference = changed.reference().map_err(other_error)?;
        Ok(reference.at_ease(|reference| {
            let nodes: Vec<Loc> = deployment.config.internal().collect();
            let liars = &deployment.liars;
            let foreign = reference.foreign_states(claim, &nodes, liars).map_err(Refused::new)?;
            if let Some(foreign) = foreign {
                return Err(Refused::new(foreign.rejection_reason()));
            }
            let invariant = GlobalInvariant::new(reference, claim, nodes.into_iter(), liars)?;
            let predicate = StatePredicate::new(reference, claim, messages);
            Ok(Self {
                name: name.to_owned(),
                reference: reference.clone(),
                invariant,
                judge: BoundJudge { claim, predicate, schema, obstacle: Arc::default() },
                cut_states: CutStates::default(),
            })
        }))
    }

    /// Returns the name of the condition.
    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Returns the classes that the condition reads.
    pub(crate) fn observed_classes(&self) -> &[Observed] {
        &self.invariant.observed
    }

    /// Returns the headers of the undelivered messages that the condition reads.
    pub(crate) fn undelivered_headers(&self) -> &BTreeSet<Header> {
        self.judge.predicate.undelivered_headers()
    }

    /// Returns a new judge, which treats exactly the states inside the bound as legitimate.
    pub(crate) fn new_judge(&self) -> BoundJudge {
        self.judge.clone()
    }

    /// Restricts `system` to the states inside the bound. Its program has `message_count` messages,
    /// the last of which are the observations of the [classes](Self::observed_classes) of the
    /// condition.
    pub(crate) fn restrict_system(
        &self,
        mut system: System<DifferentialProcess>,
        message_count: usize,
    ) -> System<DifferentialProcess> {
        let first_number = (message_count - self.observed_classes().len()) as u32;
        let numbered = vec![(self.invariant.clone(), first_number)];
        system.update_initial_processes(|loc, process| process.track_bound_values(&numbered, loc));
        let judge = self.new_judge();
        system.with_bound(Bound {
            judge: Arc::new(move || Box::new(judge.clone())),
            cut_states: self.cut_states.clone(),
        })
    }

    /// Returns whether, according to the reference interpreter, `run` stays inside the bound
    /// throughout.
    pub(crate) fn contains_run(&self, run: &Run) -> bool {
        let verdicts =
            self.reference.at_ease(|reference| reference.judge(run, &[self.invariant.claim]));
        matches!(verdicts[..], [Verdict::Held(_) | Verdict::Vacuous(_)])
    }

    /// Returns an error if the condition could not be evaluated in some state so far.
    pub(crate) fn check_evaluation_errors(&self) -> Outcome {
        self.judge
            .obstacle
            .get()
            .map_or(Ok(()), |reason| Err(other_error(self.failure_message(reason))))
    }

    /// Formats the error message that the bound cannot be evaluated, for `reason`.
    pub(crate) fn failure_message(&self, reason: &Refused) -> String {
        format!("the bound `{}` cannot be evaluated: {reason}", self.name)
    }
}

/// Tests states against a bound. A state in which the condition cannot be evaluated counts as
/// inside.
#[derive(Clone)]
pub(crate) struct BoundJudge {
    claim: Claim,
    predicate: StatePredicate,
    schema: Messages,
    /// The first reason why the condition could not be evaluated, in any search.
    obstacle: Arc<OnceLock<Refused>>,
}

impl BoundJudge {
    /// Whether the state with these processes and undelivered messages is outside the bound.
    pub(crate) fn is_outside_bound<'p>(
        &mut self,
        processes: impl Iterator<Item = (Loc, &'p DifferentialProcess)>,
        undelivered: &[(Loc, Message)],
    ) -> bool {
        let observe = |(loc, process)| Some((loc, self.observe(loc, process)?));
        let nodes = processes.filter_map(observe).collect();
        !self.is_legitimate(&Observation { nodes, undelivered: undelivered.to_vec() })
    }
}

impl StateJudge<DifferentialProcess> for BoundJudge {
    fn observe(&mut self, _: Loc, process: &DifferentialProcess) -> Option<u32> {
        let values = process.bound_valuation().map(|valuation| valuation.values_for(self.claim));
        Some(values.map_or(UNKNOWN, |values| self.predicate.intern_node_values(values)))
    }

    fn is_legitimate(&mut self, Observation { nodes, undelivered }: &Observation<Message>) -> bool {
        if nodes.iter().any(|(_, number)| *number == UNKNOWN) {
            return true;
        }
        let truth =
            self.predicate.holds(nodes, &to_reference_messages(undelivered, &self.schema), None);
        if let Some(reason) = &self.predicate.obstacle {
            self.obstacle.get_or_init(|| reason.clone());
        }
        truth != Some(false)
    }
}
