//! The bound of a verification: the condition that `bound` in `[verify]` names.
//!
//! A state is inside the bound if the condition holds there as an invariant would. Each process
//! keeps the values that the condition reads, and sends no observations for them. So the observers
//! of claims do not notice a bound.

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

use crate::error::{Outcome, input};
use crate::system::process::DifferentialProcess;
use crate::system::traffic::addressed;

/// The number that stands for the values of a process after an observed fault.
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
    /// Returns the bound with a name, or why no search can test it. `messages` occur before any
    /// step.
    pub(crate) fn new(
        name: &str,
        deployment: &Deployment,
        schema: Messages,
        messages: Vec<Msg>,
    ) -> Outcome<Result<Self, Refused>> {
        let mut changed = deployment.clone();
        let hir = &mut changed.analysis.hir;
        let id = hir.condition(name).ok_or_else(|| input(format!("`{name}` is no condition")))?;
        hir.properties[id.0 as usize].kind = PropertyKind::MapInvariant;
        let claim = Claim::Property(id);
        let reference = changed.reference().map_err(input)?;
        Ok(reference.at_ease(|reference| {
            let nodes: Vec<Loc> = deployment.config.internal().collect();
            let liars = &deployment.liars;
            let foreign = reference.foreign_states(claim, &nodes, liars).map_err(Refused::new)?;
            if let Some(foreign) = foreign {
                return Err(Refused::new(foreign.refusal()));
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

    /// Returns the classes that the condition reads.
    pub(crate) fn observed(&self) -> &[Observed] {
        &self.invariant.observed
    }

    /// Returns the headers of the undelivered messages that the condition reads.
    pub(crate) fn undelivered_headers(&self) -> &BTreeSet<Header> {
        self.judge.predicate.undelivered_headers()
    }

    /// Returns a judge whose legitimate states are inside the bound.
    pub(crate) fn judge(&self) -> BoundJudge {
        self.judge.clone()
    }

    /// Bounds a system. Its program has so many messages, of which the last ones are the
    /// observations of the [classes](Self::observed) of the condition.
    pub(crate) fn restrict(
        &self,
        mut system: System<DifferentialProcess>,
        message_count: usize,
    ) -> System<DifferentialProcess> {
        let first_number = (message_count - self.observed().len()) as u32;
        let numbered = vec![(self.invariant.clone(), first_number)];
        system.prepare(|loc, process| process.observe_bound(&numbered, loc));
        let judge = self.judge();
        system.with_bound(Bound {
            judge: Arc::new(move || Box::new(judge.clone())),
            cut_states: self.cut_states.clone(),
        })
    }

    /// Whether the definition of the language finds each moment of a run inside the bound.
    pub(crate) fn contains(&self, run: &Run) -> bool {
        let verdicts =
            self.reference.at_ease(|reference| reference.judge(run, &[self.invariant.claim]));
        matches!(verdicts[..], [Verdict::Held(_) | Verdict::Vacuous(_)])
    }

    /// Checks that the condition has had a value in each state so far.
    pub(crate) fn check(&self) -> Outcome {
        self.judge.obstacle.get().map_or(Ok(()), |reason| Err(input(self.failure(reason))))
    }

    /// Says that the condition has no value in some state, for a reason.
    pub(crate) fn failure(&self, reason: &Refused) -> String {
        format!("the bound `{}` cannot be evaluated: {reason}", self.name)
    }
}

/// Tests states against a bound. A state in which the condition has no value counts as inside.
#[derive(Clone)]
pub(crate) struct BoundJudge {
    claim: Claim,
    predicate: StatePredicate,
    schema: Messages,
    /// The first reason why the condition has had no value, in any search.
    obstacle: Arc<OnceLock<Refused>>,
}

impl BoundJudge {
    /// Whether the state with these processes and undelivered messages is outside the bound.
    pub(crate) fn cuts<'p>(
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
        let values = process.bound_valuation().map(|valuation| valuation.of(self.claim));
        Some(values.map_or(UNKNOWN, |values| self.predicate.number(values)))
    }

    fn is_legitimate(&mut self, Observation { nodes, undelivered }: &Observation<Message>) -> bool {
        if nodes.iter().any(|(_, number)| *number == UNKNOWN) {
            return true;
        }
        let truth = self.predicate.holds(nodes, &addressed(undelivered, &self.schema), None);
        if let Some(reason) = &self.predicate.obstacle {
            self.obstacle.get_or_init(|| reason.clone());
        }
        truth != Some(false)
    }
}
