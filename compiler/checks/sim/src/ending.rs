//! Decides whether a run that has followed a trace can end as the trace does.
//!
//! The specification may have changed since the trace was written, so its end is only advice, too.
//! A run is complete if nothing has to happen any more. A cycle repeats for ever if it returns to
//! its first state, and is fair if it takes each message and each action that has to happen.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use evc_deployment::Deployment;
use evc_deployment::advice::Ending;
use evc_hir::Fairness;
use evc_runtime::sim::{Pending, Step, World};
use evc_runtime::trace::{End, Happening, Record};
use evc_runtime::{Header, Loc, Process, Schema, Value};
use evc_spec::Forgotten;

/// A message or an action, with the node that takes it.
type Work = (Loc, Header, Value);

/// The messages that have to arrive, in order, by their ordered link if they are on one.
type Queues = BTreeMap<Option<(Loc, Loc)>, Vec<Work>>;

/// How far a pass through a cycle may end from the state in which it began.
#[derive(Clone, Copy)]
pub(crate) enum Tolerance {
    /// It has to return to that state.
    Nothing,
    /// The data of `[verify.forget]` may differ.
    Forgotten,
    /// Another engine has shown that it returns.
    Anything,
}

/// Tests a run for the end of a trace whose steps it takes.
pub(crate) struct EndTest<'a, P> {
    deployment: &'a Deployment,
    end: End,
    /// The IDs of the clients' requests.
    requests: Range<u64>,
    tolerance: Tolerance,
    /// The pass through the cycle, once it has begun.
    pass: Option<Pass<'a, P>>,
}

impl<'a, P: Process> EndTest<'a, P> {
    pub(crate) fn new(
        deployment: &'a Deployment,
        end: End,
        requests: Range<u64>,
        tolerance: Tolerance,
    ) -> Self {
        Self { deployment, end, requests, tolerance, pass: None }
    }

    /// Notes that `world` is about to take the step of the trace with the number `step`.
    pub(crate) fn expect_step<S: Schema<Msg = P::Msg>>(&mut self, step: u64, world: &World<P, S>) {
        if self.end == (End::Cycle { first: step }) {
            self.pass = Some(Pass::begin(world, self.deployment, self.requests.clone()));
        }
    }

    /// Records the `step` that `world` has just taken.
    pub(crate) fn record_step<S: Schema<Msg = P::Msg>>(
        &mut self,
        step: &Step,
        world: &World<P, S>,
    ) {
        if let Some(pass) = &mut self.pass {
            pass.record_step(step, world);
        }
    }

    /// Returns the end of the run in `world`, if it is that of the trace, and otherwise why not.
    pub(crate) fn finish<S: Schema<Msg = P::Msg>>(
        &self,
        world: &World<P, S>,
    ) -> Result<End, Ending> {
        match (self.end, &self.pass) {
            (End::Complete, _) if !is_complete(world, self.deployment) => Err(Ending::NotComplete),
            (End::Cycle { .. }, None) => Err(Ending::NoCycle),
            (End::Cycle { .. }, Some(pass)) => match pass.ending(world) {
                Ending::Kept => Ok(End::Cycle { first: pass.first_step }),
                Ending::OtherState if pass.is_within(self.tolerance, world) => {
                    Ok(End::Cycle { first: pass.first_step })
                }
                ending => Err(ending),
            },
            (end, _) => Ok(end),
        }
    }
}

/// Returns whether nothing has to happen in `world` any more.
pub(crate) fn is_complete<P: Process, S: Schema<Msg = P::Msg>>(
    world: &World<P, S>,
    deployment: &Deployment,
) -> bool {
    due_messages(world).is_empty() && fair_actions(world, deployment).is_empty()
}

/// Returns the messages in flight that a running process has to handle.
fn due_messages<P: Process, S: Schema<Msg = P::Msg>>(world: &World<P, S>) -> Vec<Pending> {
    let nodes = world.nodes();
    let mut pending = world.pending();
    pending.retain(|message| {
        let listens = world.process(message.to).is_some_and(|process| !process.halted());
        listens && nodes.contains(&(message.to, false)) && !message.is_forgotten
    });
    pending
}

/// Returns the fair actions that running nodes offer.
fn fair_actions<P: Process, S: Schema<Msg = P::Msg>>(
    world: &World<P, S>,
    deployment: &Deployment,
) -> BTreeMap<Work, Fairness> {
    let headers = deployment.headers();
    let nodes = world.nodes();
    let mut actions = BTreeMap::new();
    for offer in world.offered() {
        let mut declared = deployment.analysis.hir.messages.iter().zip(&headers);
        let action = declared.find(|(_, header)| **header == offer.header);
        if let Some(fairness) = action.and_then(|(message, _)| message.fairness)
            && nodes.contains(&(offer.at, false))
        {
            actions.insert((offer.at, offer.header, offer.value), fairness);
        }
    }
    actions
}

/// One pass through the cycle of a trace.
struct Pass<'a, P> {
    deployment: &'a Deployment,
    /// The number of its first step in the run.
    first_step: u64,
    first_processes: Vec<Option<P>>,
    first_queues: Queues,
    /// The IDs of the clients' requests.
    requests: Range<u64>,
    /// Whether a request has arrived that no client can repeat for ever.
    uses_up_requests: bool,
    /// The messages in flight before the current step.
    in_flight: Vec<Pending>,
    /// The messages that have arrived or were lost, and the actions that were taken.
    taken: BTreeSet<Work>,
    /// The actions that have to be taken: the weakly fair ones that were enabled throughout, and
    /// the strongly fair ones that were enabled at some point.
    owed: BTreeMap<Work, Fairness>,
}

impl<'a, P: Process> Pass<'a, P> {
    /// Begins a pass in the present state of `world`.
    fn begin<S: Schema<Msg = P::Msg>>(
        world: &World<P, S>,
        deployment: &'a Deployment,
        requests: Range<u64>,
    ) -> Self {
        let mut pass = Self {
            deployment,
            first_step: world.steps(),
            first_processes: processes(world),
            first_queues: Queues::new(),
            requests,
            uses_up_requests: false,
            in_flight: world.pending(),
            taken: BTreeSet::new(),
            owed: fair_actions(world, deployment),
        };
        pass.first_queues = pass.queues(world);
        pass
    }

    /// Records the `step` that `world` has just taken.
    fn record_step<S: Schema<Msg = P::Msg>>(&mut self, step: &Step, world: &World<P, S>) {
        match step {
            Step::Event(event) => {
                self.uses_up_requests |= self.requests.contains(&event.message)
                    && !has_unlimited_client(event, self.deployment);
                self.taken.insert((event.loc, event.header.clone(), event.value.clone()));
            }
            Step::Incident(incident) => {
                if let Happening::Lost { message, .. } = incident.happening {
                    let lost = self.in_flight.iter().find(|it| it.message == message);
                    self.taken.insert(work_of(lost.expect("a lost message was in flight")));
                }
            }
        }
        self.in_flight = world.pending();
        let enabled = fair_actions(world, self.deployment);
        self.owed.retain(|action, fairness| {
            *fairness == Fairness::Strong || enabled.contains_key(action)
        });
        self.owed.extend(enabled.into_iter().filter(|(_, fairness)| *fairness == Fairness::Strong));
    }

    /// Decides whether the pass, which has ended in `world`, can repeat for ever in a fair run.
    fn ending<S: Schema<Msg = P::Msg>>(&self, world: &World<P, S>) -> Ending {
        let queues = self.queues(world);
        let has_kind = |(to, header, _): &Work| {
            queues.values().flatten().any(|other| other.0 == *to && other.1 == *header)
        };
        if self.uses_up_requests || !self.first_queues.values().flatten().all(has_kind) {
            // The next pass would lack a message.
            return Ending::NoCycle;
        }
        if processes(world) != self.first_processes || !has_all_again(&self.first_queues, &queues) {
            return Ending::OtherState;
        }
        let mut due = queues.values().flatten().chain(self.owed.keys());
        if due.all(|work| self.taken.contains(work)) { Ending::Kept } else { Ending::NoCycle }
    }

    /// Returns whether the pass, which has ended in `world`, differs only within `tolerance`.
    fn is_within<S: Schema<Msg = P::Msg>>(
        &self,
        tolerance: Tolerance,
        world: &World<P, S>,
    ) -> bool {
        let forget = &self.deployment.configuration.forget;
        let is_forgotten = |name: &str| {
            forget.iter().any(|(it, _)| matches!(it, Forgotten::Class(class) if class == name))
        };
        let kept_variables = |processes: &[Option<P>]| {
            let mut variables: Vec<_> = processes.iter().flatten().flat_map(P::state).collect();
            variables.retain(|(name, _)| !is_forgotten(name));
            variables
        };
        match tolerance {
            Tolerance::Nothing => false,
            Tolerance::Forgotten => {
                !forget.is_empty()
                    && kept_variables(&self.first_processes) == kept_variables(&processes(world))
            }
            Tolerance::Anything => true,
        }
    }

    fn queues<S: Schema<Msg = P::Msg>>(&self, world: &World<P, S>) -> Queues {
        let mut queues = Queues::new();
        for message in due_messages(world) {
            if !self.requests.contains(&message.message) {
                let is_ordered = self.deployment.environment.is_ordered && message.linked;
                let link = message.from.filter(|_| is_ordered).map(|from| (from, message.to));
                queues.entry(link).or_default().push(work_of(&message));
            }
        }
        queues
    }
}

/// Returns whether a client without `times` sends requests like that of `event`.
fn has_unlimited_client(event: &Record, deployment: &Deployment) -> bool {
    let headers = deployment.headers();
    let clients = deployment.configuration.clients.iter().filter(|it| it.times.is_none());
    clients.flat_map(|client| &client.requests).any(|request| {
        let header = request.message.as_ref().and_then(|(id, _)| headers.get(id.0 as usize));
        header == Some(&event.header) && request.to.as_deref() == Some(event.loc.name())
    })
}

/// Returns whether the messages `first` are in flight `again`. Without an order, further copies may
/// pile up, because the oldest can always be next.
fn has_all_again(first: &Queues, again: &Queues) -> bool {
    let mut ordered = again.clone();
    let mut unordered = ordered.remove(&None).unwrap_or_default();
    let take = |work: &Work| {
        let position = unordered.iter().position(|other| other == work);
        position.map(|at| unordered.swap_remove(at)).is_some()
    };
    first.get(&None).into_iter().flatten().all(take)
        && first.iter().filter(|(link, _)| link.is_some()).eq(&ordered)
}

fn work_of(message: &Pending) -> Work {
    (message.to, message.header.clone(), message.value.clone())
}

/// Returns the processes of the nodes that run.
fn processes<P: Process, S: Schema<Msg = P::Msg>>(world: &World<P, S>) -> Vec<Option<P>> {
    let process = |(node, is_down): (Loc, bool)| world.process(node).filter(|_| !is_down).cloned();
    world.nodes().into_iter().map(process).collect()
}
