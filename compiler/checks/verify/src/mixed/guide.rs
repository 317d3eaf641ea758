//! The guide: the steps of a trace that are possible in the scope, as a run that others resume.

use std::collections::BTreeMap;

use evc_deployment::advice::{
    self, Advice, AdvisedStep, Content, Followed, RecordedMessage, StepKind,
};
use evc_interp::{Message, Messages};
use evc_runtime::rng::Rng;
use evc_runtime::trace::Posted;
use evc_runtime::{Loc, Process, Schema};
use evc_search::{Lie, Pending, System, Transition, Walk, Work};

use super::monitors::Monitors;
use super::runner::Operation;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// A run that has followed some advice.
pub(super) struct Guide {
    operations: Vec<Operation>,
    /// The indices of the nodes that stop for good, as far as the bounds allow that.
    pub(super) stopped: Vec<usize>,
    pub(super) followed: Followed,
}

/// The part of a guide with which a run begins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    Whole,
    RandomPrefix,
}

impl Extent {
    /// The extent for the run with a number. The first run has the whole guide, so that the old
    /// mistake is reported before any other.
    pub(super) fn of_run(number: u64) -> Self {
        if number.is_multiple_of(2) { Self::Whole } else { Self::RandomPrefix }
    }
}

impl Guide {
    /// Follows some advice in the system of a worker, whose monitors see nothing of that.
    pub(super) fn new(
        task: &Task<'_>,
        advice: &Advice,
        system: &System<DifferentialProcess>,
        monitors: &Monitors,
    ) -> Self {
        let mut follower = Follower {
            task,
            walk: Walk::new(system),
            monitors,
            schema: task.plain.schema(),
            operations: Vec::new(),
            later: &advice.steps,
            down: BTreeMap::new(),
        };
        let mut followed = Followed::new(advice);
        while let Some(step) = follower.later.split_off_first() {
            followed.count(follower.take(&step.kind).is_some());
        }
        let stops = &task.bounds.stops;
        let stopped = follower.down.keys().filter(|node| stops.includes(**node));
        let stopped = stopped.filter_map(|node| follower.walk.node(*node));
        let stopped = stopped.take(stops.count as usize).collect();
        Self { operations: follower.operations, stopped, followed }
    }

    /// The first operations of a run that has at most `depth_max` steps.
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

/// The lies of the advice of a task that its liars can tell, if they have the signatures.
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

/// A lie of a trace; `None` if it is no message, or its sender is honest in this scope.
fn typed_lie(task: &Task<'_>, by: Loc, lie: &Posted, schema: &Messages) -> Option<Lie<Message>> {
    let msg = advice::message(lie, &task.deployment.config, schema)?;
    task.deployment.liars.contains(&by).then_some(Lie { by, to: lie.to, msg })
}

/// The number of copies that a trace has made of a message, and has neither delivered nor lost. A
/// walk makes a duplicate only when the message arrives.
type Copies = u32;

/// A walk along some advice. A method that takes a step returns `None` if that is not possible.
struct Follower<'a> {
    task: &'a Task<'a>,
    walk: Walk<'a, DifferentialProcess, Copies>,
    monitors: &'a Monitors,
    schema: Messages,
    operations: Vec<Operation>,
    /// The steps of the advice after the current one.
    later: &'a [AdvisedStep],
    /// The nodes that are down in the trace, each with the messages that have reached it since.
    /// These are lost if the node recovers, because a restart of a walk takes no time.
    down: BTreeMap<Loc, Vec<&'a RecordedMessage>>,
}

impl<'a> Follower<'a> {
    fn take(&mut self, kind: &'a StepKind) -> Option<()> {
        match kind {
            StepKind::Deliver(message) => self.deliver(message),
            StepKind::Act { at, content, .. } => self.act(*at, content),
            StepKind::Lie(by, lie) => self.tell(*by, lie),
            // A node loses its messages to itself only in a restart, which has removed them.
            StepKind::Lose(message) if message.from == Some(message.to) => Some(()),
            StepKind::Lose(message) => self.lose(message),
            StepKind::Duplicate(message) => {
                let index = self.find(message, |_| true)?;
                let may_duplicate = self.walk.system().network().duplicate > 0;
                may_duplicate.then(|| *self.walk.tag(index) += 1)
            }
            // A node that takes no more steps is only slow, which any scope allows.
            StepKind::Crash(node) => self.down.insert(*node, Vec::new()).is_none().then_some(()),
            StepKind::Recover(node, _) => self.restart(*node),
        }
    }

    fn deliver(&mut self, message: &'a RecordedMessage) -> Option<()> {
        if let Some(missed) = self.down.get_mut(&message.to) {
            missed.push(message);
            return Some(());
        }
        let node = self.walk.node(message.to)?;
        // A walk keeps no messages for a node that handles none.
        if self.walk.process(node).is_none_or(Process::halted) {
            return Some(());
        }
        let has_begun = self.begin(node);
        if message.from.is_none() && message.content.as_ref().is_some_and(Content::begins_node) {
            return has_begun;
        }
        let index = self.find(message, |index| self.walk.allows(Transition::Take(index)))?;
        if *self.walk.tag(index) > 0 && self.walk.allows(Transition::Duplicate(index)) {
            *self.walk.tag(index) -= 1;
            return self.make(Transition::Duplicate(index));
        }
        self.make(Transition::Take(index))
    }

    fn act(&mut self, at: Loc, content: &Content) -> Option<()> {
        let node = self.walk.node(at)?;
        self.begin(node);
        let is_meant = |job: &Pending<Message, Copies>| {
            let Work::Action(action) = &job.work else { return false };
            job.to == node
                && *self.schema.header(action) == content.header
                && content.has_body(&action.body)
        };
        let index = self.walk.pending().iter().position(is_meant)?;
        self.make(Transition::Take(index))
    }

    fn tell(&mut self, by: Loc, lie: &Posted) -> Option<()> {
        let Lie { to, msg, .. } = typed_lie(self.task, by, lie, &self.schema)?;
        if self.down.contains_key(&to) {
            return Some(());
        }
        self.begin(self.walk.node(to)?);
        let lies = self.walk.system().lies();
        let is_meant = |index: &usize| {
            let (told, _) = &lies.all()[*index];
            told.to == to && lies.stands_for(told, &msg)
        };
        let mut transitions = (0..lies.all().len()).filter(is_meant).map(Transition::Lie);
        let transition = transitions.find(|transition| self.walk.allows(*transition))?;
        self.make(transition)
    }

    fn lose(&mut self, message: &RecordedMessage) -> Option<()> {
        let index = self.find(message, |_| true)?;
        if *self.walk.tag(index) > 0 {
            *self.walk.tag(index) -= 1;
            return Some(());
        }
        // A request that never arrives is one that its client has not sent.
        if self.walk.pending()[index].flight()?.turn.is_request() {
            return Some(());
        }
        if self.walk.system().network().waits() {
            return self.make(Transition::Lose(index));
        }
        self.operations.push(Operation::Forget(index));
        self.walk.forget(index);
        Some(())
    }

    /// Restarts a node that is down, with the state that the scope gives it.
    fn restart(&mut self, loc: Loc) -> Option<()> {
        for message in self.down.remove(&loc)? {
            // If the network cannot lose the message, it is late instead.
            self.lose(message);
        }
        let network = self.walk.system().network();
        let environment = &self.task.deployment.environment;
        // The scope has no crashes if its restarts are only delays.
        let is_delay = network.crash == 0
            && environment.crashes.count > 0
            && environment.crashes.includes(loc);
        if is_delay { Some(()) } else { self.make(Transition::Crash(self.walk.node(loc)?)) }
    }

    /// Lets a node handle the message of its boot or its restart, if it has one.
    fn begin(&mut self, node: usize) -> Option<()> {
        let is_boot = |job: &Pending<Message, Copies>| job.to == node && job.work == Work::Boot;
        let index = self.walk.pending().iter().position(is_boot)?;
        self.make(Transition::Take(index))
    }

    /// The index of the oldest possible message with the sender, the receiver and the header of a
    /// recorded one. One with an equal body comes first.
    fn find(
        &self,
        recorded: &RecordedMessage,
        is_possible: impl Fn(usize) -> bool,
    ) -> Option<usize> {
        let Some(content) = &recorded.content else { return self.find_unneeded(recorded.to) };
        let to = self.walk.node(recorded.to)?;
        let from = match recorded.from {
            Some(sender) => Some(self.walk.node(sender)?),
            None => None,
        };
        let mut oldest = None;
        for (index, job) in self.walk.pending().iter().enumerate() {
            let Some(flight) = job.flight() else { continue };
            let has_header = *self.schema.header(&flight.msg) == content.header;
            if job.to == to && job.from == from && has_header && is_possible(index) {
                if content.is_equal(&flight.msg.body, flight.msg.authentic) {
                    return Some(index);
                }
                oldest = oldest.or(Some(index));
            }
        }
        oldest
    }

    /// The index of a first message to a node that no later step delivers. A trace does not record
    /// the content of such a message.
    fn find_unneeded(&self, to: Loc) -> Option<usize> {
        let is_first = |job: &Pending<Message, Copies>| {
            job.from.is_none()
                && job.flight().is_some_and(|it| it.to == to && !it.turn.is_request())
        };
        let pending = self.walk.pending();
        pending.iter().position(|job| {
            let Some(msg) = job.msg().filter(|_| is_first(job)) else { return false };
            let is_equal = |content: &Content| {
                content.header == *self.schema.header(msg)
                    && content.is_equal(&msg.body, msg.authentic)
            };
            let delivers = |step: &&AdvisedStep| {
                let StepKind::Deliver(it) = &step.kind else { return false };
                it.from.is_none() && it.to == to && it.content.as_ref().is_some_and(is_equal)
            };
            let equal = pending.iter().filter(|other| is_first(other) && other.msg() == Some(msg));
            equal.count() > self.later.iter().filter(delivers).count()
        })
    }

    fn make(&mut self, transition: Transition) -> Option<()> {
        if !self.walk.allows(transition) {
            return None;
        }
        self.operations.push(Operation::Make(transition));
        let monitors = self.monitors;
        // The runs that resume the guide meet a fault again, and report it.
        let _fault = self.walk.make(transition, &mut |_, sends| {
            sends.retain(|send| !monitors.is_observation(&send.msg));
        });
        Some(())
    }
}
