//! The guide: a run made of those steps of a recorded trace (the advice) that are possible in the
//! scope. Other runs resume it.

use std::collections::BTreeMap;

use evc_deployment::advice::{
    self, Advice, AdvisedStep, Content, Followed, RecordedMessage, StepKind,
};
use evc_interp::{Message, Messages};
use evc_runtime::rng::Rng;
use evc_runtime::trace::{End, Posted};
use evc_runtime::{Loc, Process, Schema};
use evc_search::{Choice, DeliveryConstraint, Lie, Pending, System, Transition, Walk, Work};

use super::runner::Operation;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// A run that follows the steps of a recorded trace, as far as they are possible.
pub(super) struct Guide {
    operations: Vec<Operation>,
    /// The indices of the nodes that stop for good, as far as the bounds allow that.
    pub(super) stopped: Vec<usize>,
    pub(super) followed: Followed,
    /// The operations as choices. A message that is forgotten counts as lost.
    pub(super) choices: Vec<Choice<Message>>,
    /// The number of choices before the cycle of the advice, if it has one.
    pub(super) stem: Option<usize>,
}

/// The part of a guide with which a run begins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    Whole,
    RandomPrefix,
}

impl Extent {
    /// Returns the extent for the run with index `number`. The first run uses the whole guide, so
    /// that the recorded bug is reported before any other.
    pub(super) fn of_run(number: u64) -> Self {
        if number.is_multiple_of(2) { Self::Whole } else { Self::RandomPrefix }
    }
}

impl Guide {
    /// Builds a guide by following `advice` in `system`, whose observations `is_observation`
    /// recognises.
    pub(super) fn new(
        task: &Task<'_>,
        advice: &Advice,
        system: &System<DifferentialProcess>,
        is_observation: &dyn Fn(&Message) -> bool,
    ) -> Self {
        let mut follower = Follower {
            task,
            walk: Walk::new(system),
            is_observation,
            choices: Vec::new(),
            schema: task.plain.schema(),
            operations: Vec::new(),
            later: &advice.steps,
            down: BTreeMap::new(),
        };
        let mut followed = Followed::new(advice);
        let mut stem = None;
        let depth_max = task.bounds.depth_max.map_or(usize::MAX, |depth| depth as usize);
        while follower.operations.len() < depth_max
            && let Some(step) = follower.later.split_off_first()
        {
            if advice.end == (End::Cycle { first: followed.next_step() as u64 }) {
                stem = Some(follower.choices.len());
            }
            followed.record_step(follower.follow_step(&step.kind).is_some());
        }
        let stops = &task.bounds.stops;
        let stopped = follower.down.keys().filter(|node| stops.includes(**node));
        let stopped = stopped.filter_map(|node| follower.walk.node_index(*node));
        let stopped = stopped.take(stops.count as usize).collect();
        Self { operations: follower.operations, stopped, followed, choices: follower.choices, stem }
    }

    /// Returns the operations with which a run starts: the whole guide or a random prefix of it,
    /// limited to `depth_max` steps.
    pub(super) fn prefix(
        &self,
        extent: Extent,
        depth_max: Option<u32>,
        rng: &mut Rng,
    ) -> Vec<Operation> {
        let whole = (self.operations.len() as u64).min(depth_max.map_or(u64::MAX, u64::from));
        let length = match extent {
            Extent::Whole => whole,
            Extent::RandomPrefix => rng.within(0, whole),
        };
        self.operations[..length as usize].to_vec()
    }
}

/// Returns the Byzantine messages of the task's advice that its Byzantine nodes can send, provided
/// that they have the signatures.
pub(super) fn advised_lies(task: &Task<'_>) -> Vec<Lie<Message>> {
    let schema = task.plain.schema();
    let mut lies = Vec::new();
    for step in task.advice.iter().flat_map(|advice| &advice.steps) {
        if let StepKind::Lie(by, lie) = &step.kind {
            lies.extend(typed_lie(task, *by, lie, &schema));
        }
    }
    lies
}

/// Converts a Byzantine message of a trace into a typed message. Returns `None` if it is not a
/// valid message, or if its sender `by` is honest in this scope.
fn typed_lie(task: &Task<'_>, by: Loc, lie: &Posted, schema: &Messages) -> Option<Lie<Message>> {
    let msg = advice::message_from_posted(lie, &task.deployment.config, schema)?;
    task.deployment.liars.contains(&by).then_some(Lie { by, to: lie.to, msg })
}

/// The number of copies that a trace has made of a message, and has neither delivered nor lost. A
/// walk makes a duplicate only when the message arrives.
type Copies = u32;

/// A walk that follows the steps of a recorded trace. A method that takes a step returns `None` if
/// the step is impossible.
struct Follower<'a> {
    task: &'a Task<'a>,
    walk: Walk<'a, DifferentialProcess, Copies>,
    is_observation: &'a dyn Fn(&Message) -> bool,
    choices: Vec<Choice<Message>>,
    schema: Messages,
    operations: Vec<Operation>,
    /// The steps of the advice after the current one.
    later: &'a [AdvisedStep],
    /// The nodes that are down in the trace, each with the messages that have reached it since.
    /// These messages are lost if the node recovers, because a restart in a walk takes no time.
    down: BTreeMap<Loc, Vec<&'a RecordedMessage>>,
}

impl<'a> Follower<'a> {
    /// Takes the recorded step `kind` in the walk. Returns `None` if it is impossible.
    fn follow_step(&mut self, kind: &'a StepKind) -> Option<()> {
        match kind {
            StepKind::Deliver(message) => self.follow_delivery(message),
            StepKind::Act { at, content, .. } => self.follow_action(*at, content),
            StepKind::Lie(by, lie) => self.follow_lie(*by, lie),
            // A node loses its messages to itself only in a restart, which has removed them.
            StepKind::Lose(message) if message.from == Some(message.to) => Some(()),
            StepKind::Lose(message) => self.follow_loss(message),
            StepKind::Duplicate(message) => {
                let index = self.find_pending_match(message, |_| true)?;
                let may_duplicate = self.walk.system().network().duplicate > 0;
                may_duplicate.then(|| *self.walk.tag_mut(index) += 1)
            }
            // A node that takes no more steps is only slow, which any scope allows.
            StepKind::Crash(node) => self.down.insert(*node, Vec::new()).is_none().then_some(()),
            StepKind::Recover(node, _) => self.follow_restart(*node),
        }
    }

    /// Delivers the pending message that matches the recorded `message`, or sets it aside if its
    /// receiver is down.
    fn follow_delivery(&mut self, message: &'a RecordedMessage) -> Option<()> {
        if let Some(missed) = self.down.get_mut(&message.to) {
            missed.push(message);
            return Some(());
        }
        let node = self.walk.node_index(message.to)?;
        // A walk keeps no messages for a node that handles none.
        if self.walk.process(node).is_none_or(Process::halted) {
            return Some(());
        }
        let has_begun = self.boot_node(node);
        if message.from.is_none()
            && message.content.as_ref().is_some_and(Content::is_boot_or_restart)
        {
            return has_begun;
        }
        let index =
            self.find_pending_match(message, |index| self.walk.allows(Transition::Take(index)))?;
        if *self.walk.tag_mut(index) > 0 && self.walk.allows(Transition::Duplicate(index)) {
            *self.walk.tag_mut(index) -= 1;
            return self.take_transition(Transition::Duplicate(index));
        }
        self.take_transition(Transition::Take(index))
    }

    /// Takes the enabled action at node `at` that matches `content`.
    fn follow_action(&mut self, at: Loc, content: &Content) -> Option<()> {
        let node = self.walk.node_index(at)?;
        self.boot_node(node);
        let is_meant = |job: &Pending<Message, Copies>| {
            let Work::Action(action) = &job.work else { return false };
            job.to == node
                && *self.schema.header(action) == content.header
                && content.has_body(&action.body)
        };
        let index = self.walk.pending().iter().position(is_meant)?;
        self.take_transition(Transition::Take(index))
    }

    /// Delivers an allowed Byzantine message that represents the recorded `lie` of node `by`.
    fn follow_lie(&mut self, by: Loc, lie: &Posted) -> Option<()> {
        let Lie { to, msg, .. } = typed_lie(self.task, by, lie, &self.schema)?;
        if self.down.contains_key(&to) {
            return Some(());
        }
        self.boot_node(self.walk.node_index(to)?);
        let lies = self.walk.system().lies();
        let is_meant = |index: &usize| {
            let (told, _) = &lies.all()[*index];
            told.to == to && lies.stands_for(told, &msg)
        };
        let mut transitions = (0..lies.all().len()).filter(is_meant).map(Transition::Lie);
        let transition = transitions.find(|transition| self.walk.allows(*transition))?;
        self.take_transition(transition)
    }

    /// Loses the pending message that matches the recorded `message`, or one of its duplicates.
    fn follow_loss(&mut self, message: &RecordedMessage) -> Option<()> {
        let index = self.find_pending_match(message, |_| true)?;
        if *self.walk.tag_mut(index) > 0 {
            *self.walk.tag_mut(index) -= 1;
            return Some(());
        }
        // A request that never arrives is one that its client has not sent.
        if self.walk.pending()[index].flight()?.turn.is_request() {
            return Some(());
        }
        if self.walk.system().network().waits() {
            return self.take_transition(Transition::Lose(index));
        }
        self.choices.push(self.walk.choice_for(Transition::Lose(index)));
        self.operations.push(Operation::Forget(index));
        self.walk.forget_message(index);
        Some(())
    }

    /// Restarts a node that is down, with the state that the scope gives it.
    fn follow_restart(&mut self, loc: Loc) -> Option<()> {
        for message in self.down.remove(&loc)? {
            // If the network cannot lose the message, it is late instead.
            self.follow_loss(message);
        }
        let network = self.walk.system().network();
        let environment = &self.task.deployment.environment;
        // The scope has no crashes if its restarts are only delays.
        let is_delay = network.crash == 0
            && environment.crashes.count > 0
            && environment.crashes.includes(loc);
        if is_delay {
            Some(())
        } else {
            self.take_transition(Transition::Crash(self.walk.node_index(loc)?))
        }
    }

    /// Lets `node` handle its pending boot or restart message, if it has one.
    fn boot_node(&mut self, node: usize) -> Option<()> {
        let is_boot = |job: &Pending<Message, Copies>| job.to == node && job.work == Work::Boot;
        let index = self.walk.pending().iter().position(is_boot)?;
        self.take_transition(Transition::Take(index))
    }

    /// Returns the index of the oldest possible pending message with the same sender, receiver and
    /// header as `recorded`. A message that also has the same body is preferred, and then one that
    /// keeps the order of its link if the recorded one does.
    fn find_pending_match(
        &self,
        recorded: &RecordedMessage,
        is_possible: impl Fn(usize) -> bool,
    ) -> Option<usize> {
        let Some(content) = &recorded.content else { return self.find_unneeded(recorded.to) };
        let to = self.walk.node_index(recorded.to)?;
        let from = match recorded.from {
            Some(sender) => Some(self.walk.node_index(sender)?),
            None => None,
        };
        let matches = self.walk.pending().iter().enumerate().filter_map(|(index, job)| {
            let flight = job.flight()?;
            let has_header = *self.schema.header(&flight.msg) == content.header;
            let is_match = job.to == to && job.from == from && has_header && is_possible(index);
            is_match.then_some((index, flight))
        });
        let best = matches.min_by_key(|(_, flight)| {
            let has_body = content.matches_body_and_signing(&flight.msg.body, flight.msg.authentic);
            let is_ordered = matches!(flight.turn, DeliveryConstraint::Link(_));
            (!has_body, is_ordered == content.is_delayed)
        });
        best.map(|(index, _)| index)
    }

    /// Returns the index of an initial message to `to` that no later step delivers. A trace does
    /// not record the content of such a message.
    fn find_unneeded(&self, to: Loc) -> Option<usize> {
        let is_first = |job: &Pending<Message, Copies>| {
            job.from.is_none()
                && job.flight().is_some_and(|it| it.to == to && !it.turn.is_request())
        };
        let pending = self.walk.pending();
        pending.iter().position(|job| {
            if !is_first(job) {
                return false;
            }
            let Some(msg) = job.msg() else { return false };
            let is_equal = |content: &Content| {
                content.header == *self.schema.header(msg)
                    && content.matches_body_and_signing(&msg.body, msg.authentic)
            };
            let delivers = |step: &&AdvisedStep| {
                let StepKind::Deliver(it) = &step.kind else { return false };
                it.from.is_none() && it.to == to && it.content.as_ref().is_some_and(is_equal)
            };
            let equal = pending.iter().filter(|other| is_first(other) && other.msg() == Some(msg));
            equal.count() > self.later.iter().filter(delivers).count()
        })
    }

    /// Takes `transition` and records it as an operation. Returns `None` if it is not allowed.
    fn take_transition(&mut self, transition: Transition) -> Option<()> {
        if !self.walk.allows(transition) {
            return None;
        }
        self.operations.push(Operation::Make(transition));
        self.choices.push(self.walk.choice_for(transition));
        // A run-time error is ignored here: the runs that resume the guide hit it again and report
        // it.
        let _fault = self.walk.take_transition(transition, &mut |_, sends| {
            sends.retain(|send| !(self.is_observation)(&send.msg));
        });
        Some(())
    }
}
