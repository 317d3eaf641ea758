//! Takes those steps of some advice that are possible in a simulated run.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_deployment::advice::{self, Advice, Content, Followed, RecordedMessage, StepKind};
use evc_liars::{HonestSignatures, Signature};
use evc_runtime::sim::{Pending, Step, World};
use evc_runtime::trace::{Choice, Posted};
use evc_runtime::{Header, Loc, Process, Schema};

use crate::error::Outcome;

/// The progress of a run along some advice.
pub(crate) struct Follower<'a> {
    advice: &'a Advice,
    deployment: &'a Deployment,
    pub(crate) followed: Followed,
    /// The headers of the boots and restarts that the advice has steps for.
    advised_beginnings: BTreeSet<&'a Header>,
    signatures: HonestSignatures,
    /// The honest signatures that liars can have seen, if there are liars.
    known: BTreeSet<Signature>,
}

impl<'a> Follower<'a> {
    /// The follower of a world before its first step.
    pub(crate) fn new<P: Process, S: Schema<Msg = P::Msg>>(
        advice: &'a Advice,
        deployment: &'a Deployment,
        world: &World<P, S>,
    ) -> Outcome<Self> {
        let schema = world.schema();
        let signatures = HonestSignatures::new(schema, &deployment.liars);
        let mut known = BTreeSet::new();
        if !deployment.liars.is_empty() {
            for (_, msg) in deployment.without_liars().inputs(schema)? {
                known.extend(signatures.learned(schema.header(&msg), &schema.body(&msg)));
            }
        }
        let mut advised_beginnings = BTreeSet::new();
        for step in &advice.steps {
            if let StepKind::Deliver(RecordedMessage { content: Some(content), .. }) = &step.kind
                && content.begins_node()
            {
                advised_beginnings.insert(&content.header);
            }
        }
        let followed = Followed::new(advice);
        Ok(Self { advice, deployment, followed, advised_beginnings, signatures, known })
    }

    /// Takes the next step that is possible; `None` if the advice has no such step left.
    pub(crate) fn step<P: Process, S: Schema<Msg = P::Msg>>(
        &mut self,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        loop {
            let advised = self.advice.steps.get(self.followed.next_step())?;
            let mut step = self.begin_node(&advised.kind, advised.time_ms, world);
            if step.is_none() {
                step = self.take(&advised.kind, advised.time_ms, world);
                self.followed.count(step.is_some());
            }
            if let Some(step) = step {
                self.learn_signatures(&step);
                return Some(step);
            }
        }
    }

    /// Lets the node of an event first handle its boot or restart, if only the new text has such a
    /// message. No real node handles anything before it.
    fn begin_node<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        kind: &StepKind,
        time_ms: u64,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        let node = match kind {
            _ if !world.boots() => return None,
            StepKind::Deliver(message) => message.to,
            StepKind::Act { at, .. } => *at,
            StepKind::Lie(_, lie) => lie.to,
            StepKind::Lose(_)
            | StepKind::Duplicate(_)
            | StepKind::Crash(_)
            | StepKind::Recover(..) => return None,
        };
        if world.nodes().contains(&(node, true)) {
            return None;
        }
        let mut pending = world.pending();
        pending.retain(|it| it.to == node && it.from == Some(node) && it.cause.is_none());
        pending.retain(|it| !self.advised_beginnings.contains(&it.header));
        pending.iter().find_map(|it| world.choose_at(Choice::Deliver(it.message), time_ms).ok())
    }

    /// Takes a step of the advice, if it is possible.
    fn take<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        kind: &StepKind,
        time_ms: u64,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        let choices: Vec<Choice> = match kind {
            StepKind::Deliver(message) => {
                let pending = world.pending();
                let overtakes = |it: &Pending| pending.iter().any(|other| it.is_behind(other));
                let mut found = candidates(message, &pending);
                found.retain(|it| !(self.deployment.environment.is_ordered && overtakes(it)));
                found.iter().map(|it| Choice::Deliver(it.message)).collect()
            }
            StepKind::Lose(message) => {
                let pending = world.pending();
                candidates(message, &pending).iter().map(|it| Choice::Lose(it.message)).collect()
            }
            StepKind::Duplicate(message) => {
                let pending = world.pending();
                let found = candidates(message, &pending);
                found.iter().map(|it| Choice::Duplicate(it.message)).collect()
            }
            StepKind::Act { at, place, content } => equal_actions(*at, *place, content, world),
            StepKind::Lie(by, lie) => return self.tell(*by, lie, time_ms, world),
            StepKind::Crash(node) => vec![Choice::Crash(*node)],
            StepKind::Recover(node, recovery) => vec![Choice::Recover(*node, *recovery)],
        };
        choices.into_iter().find_map(|choice| world.choose_at(choice, time_ms).ok())
    }

    /// Tells a lie, unless it is no message, or needs a signature that no honest location has made
    /// in this run.
    fn tell<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        by: Loc,
        lie: &Posted,
        time_ms: u64,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        let msg = advice::message(lie, &self.deployment.config, world.schema())?;
        let needed = self.signatures.needed(&lie.header, &world.schema().body(&msg));
        // A value of no known type has no tag, so nodes accept it as any type.
        let is_known = |Signature { value, ty }: &Signature| {
            let mut same = self.known.iter().filter(|known| known.value == *value);
            same.any(|known| ty.is_none() || known.ty.is_none() || known.ty == *ty)
        };
        if !needed.iter().all(is_known) {
            return None;
        }
        Some(world.lie_at(by, lie.to, msg, time_ms).expect("the message goes to a node"))
    }

    /// Lets the liars see the messages of a step.
    fn learn_signatures(&mut self, step: &Step) {
        let Step::Event(record) = step else { return };
        if self.deployment.liars.is_empty() {
            return;
        }
        self.known.extend(self.signatures.learned(&record.header, &record.value));
        for send in &record.sends {
            self.known.extend(self.signatures.learned(&send.header, &send.value));
        }
    }
}

/// The messages in flight that can stand for one of a trace, the best first. Among those with an
/// equal body, the recorded number decides, so that an unchanged text repeats the run exactly.
fn candidates<'p>(recorded: &RecordedMessage, pending: &'p [Pending]) -> Vec<&'p Pending> {
    let sender = |it: &Pending| it.from.filter(|_| it.cause.is_some());
    let on_way = pending.iter().filter(|it| it.to == recorded.to && sender(it) == recorded.from);
    let Some(content) = &recorded.content else {
        return on_way.filter(|it| it.message == recorded.number).collect();
    };
    let (mut equal, others): (Vec<&Pending>, Vec<&Pending>) = on_way
        .filter(|it| it.header == content.header)
        .partition(|it| content.is_equal(&it.value, it.signed));
    equal.sort_by_key(|it| it.message != recorded.number);
    equal.extend(others);
    equal
}

/// The offered actions of a node that have some content. The one at the recorded place comes first.
fn equal_actions<P: Process, S: Schema<Msg = P::Msg>>(
    at: Loc,
    place: usize,
    content: &Content,
    world: &World<P, S>,
) -> Vec<Choice> {
    let mut offered = world.offered();
    offered.retain(|it| it.at == at && it.header == content.header);
    offered.retain(|it| content.has_body(&it.value));
    offered.sort_by_key(|it| it.place != place);
    offered.iter().map(|it| Choice::Act(at, it.place)).collect()
}
