//! Follows an earlier trace, the *advice*, in a simulated run: takes the steps that are still
//! possible, and skips the others.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_deployment::advice::{self, Advice, Content, Ending, Followed, RecordedMessage, StepKind};
use evc_liars::{HonestSignatures, Signature};
use evc_runtime::sim::{Pending, Step, World};
use evc_runtime::trace::{Choice, End, Posted};
use evc_runtime::{Header, Loc, Process, Schema};

use crate::ending::{EndTest, is_complete};
use crate::error::Outcome;

/// The progress of a run along an earlier trace that it follows as advice.
pub(crate) struct Follower<'a, P> {
    advice: &'a Advice,
    deployment: &'a Deployment,
    pub(crate) followed: Followed,
    /// The headers of the boot and restart messages for which the advice has its own steps.
    advised_beginnings: BTreeSet<&'a Header>,
    signatures: HonestSignatures,
    /// The honest signatures that Byzantine nodes can have seen, if there are such nodes.
    known: BTreeSet<Signature>,
    end_test: EndTest<'a, P>,
}

impl<'a, P: Process> Follower<'a, P> {
    /// Creates a follower of `advice` for `world`, which has taken no step yet.
    pub(crate) fn new<S: Schema<Msg = P::Msg>>(
        advice: &'a Advice,
        deployment: &'a Deployment,
        world: &World<P, S>,
        end_test: EndTest<'a, P>,
    ) -> Outcome<Self> {
        let schema = world.schema();
        let signatures = HonestSignatures::new(schema, &deployment.liars);
        let mut known = BTreeSet::new();
        if !deployment.liars.is_empty() {
            for (_, msg) in deployment.without_liars().inputs(schema)? {
                known.extend(signatures.learned_from(schema.header(&msg), &schema.body(&msg)));
            }
        }
        let mut advised_beginnings = BTreeSet::new();
        for step in &advice.steps {
            if let StepKind::Deliver(RecordedMessage { content: Some(content), .. }) = &step.kind
                && content.is_boot_or_restart()
            {
                advised_beginnings.insert(&content.header);
            }
        }
        let followed = Followed::new(advice);
        Ok(Self { advice, deployment, followed, advised_beginnings, signatures, known, end_test })
    }

    /// Takes the next step of the advice that is possible in `world`, skipping impossible steps.
    /// Returns `None` if no such step is left.
    pub(crate) fn step<S: Schema<Msg = P::Msg>>(
        &mut self,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        loop {
            let advised = self.advice.steps.get(self.followed.next_step())?;
            self.end_test.expect_step(self.followed.next_step() as u64, world);
            let mut step = self.deliver_unadvised_boot(&advised.kind, advised.time_ms, world);
            if step.is_none() {
                step = self.try_advised_step(&advised.kind, advised.time_ms, world);
                self.followed.record_step(step.is_some());
            }
            if let Some(step) = step {
                self.learn_signatures(&step);
                self.end_test.record_step(&step, world);
                return Some(step);
            }
        }
    }

    /// Compares the end of the advice with the run in `world`, and records the result. Returns the
    /// end of the run if it is complete or has a cycle.
    pub(crate) fn finish<S: Schema<Msg = P::Msg>>(&mut self, world: &World<P, S>) -> Option<End> {
        if self.followed.next_step() < self.followed.steps {
            return None;
        }
        let end = match self.advice.end {
            End::Cycle { first } if !self.followed.has_taken_all_from(first as usize) => {
                Err(Ending::NoCycle)
            }
            End::Unstated if self.has_open_end(world) => Err(Ending::Unstated),
            _ => self.end_test.finish(world),
        };
        self.followed.ending = end.err().unwrap_or(Ending::Kept);
        end.ok().filter(|end| end.is_known())
    }

    /// Returns whether the run in `world` goes on in a way that a trace without an end leaves open:
    /// its messages have to arrive, or it could end but offers an action.
    fn has_open_end<S: Schema<Msg = P::Msg>>(&self, world: &World<P, S>) -> bool {
        if is_complete(world, self.deployment) {
            !world.offered().is_empty()
        } else {
            self.advice.has_pending
        }
    }

    /// Before the advised step `kind`, delivers a pending boot or restart message to its node, if
    /// only the new specification has that message. A real node handles nothing before it.
    fn deliver_unadvised_boot<S: Schema<Msg = P::Msg>>(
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

    /// Takes the advised step `kind` at `time_ms`, if it is possible in `world`.
    fn try_advised_step<S: Schema<Msg = P::Msg>>(
        &self,
        kind: &StepKind,
        time_ms: u64,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        let choices: Vec<Choice> = match kind {
            StepKind::Deliver(message) => {
                let pending = world.pending();
                let overtakes = |it: &Pending| pending.iter().any(|other| it.is_behind(other));
                let mut found = matching_pending_messages(message, &pending);
                found.retain(|it| !(self.deployment.environment.is_ordered && overtakes(it)));
                found.iter().map(|it| Choice::Deliver(it.message)).collect()
            }
            StepKind::Lose(message) => {
                let pending = world.pending();
                matching_pending_messages(message, &pending)
                    .iter()
                    .map(|it| Choice::Lose(it.message))
                    .collect()
            }
            StepKind::Duplicate(message) => {
                let pending = world.pending();
                let found = matching_pending_messages(message, &pending);
                found.iter().map(|it| Choice::Duplicate(it.message)).collect()
            }
            StepKind::Act { at, place, content } => {
                matching_offered_actions(*at, *place, content, world)
            }
            StepKind::Lie(by, lie) => return self.try_byzantine_message(*by, lie, time_ms, world),
            StepKind::Crash(node) => vec![Choice::Crash(*node)],
            StepKind::Recover(node, recovery) => vec![Choice::Recover(*node, *recovery)],
        };
        choices.into_iter().find_map(|choice| world.choose_at(choice, time_ms).ok())
    }

    /// Delivers the Byzantine message `lie` from `by`. Returns `None` if it is not a valid message,
    /// or needs a signature that no honest location has made in this run.
    fn try_byzantine_message<S: Schema<Msg = P::Msg>>(
        &self,
        by: Loc,
        lie: &Posted,
        time_ms: u64,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        let msg = advice::message_from_posted(lie, &self.deployment.config, world.schema())?;
        let needed = self.signatures.required_to_send(&lie.header, &world.schema().body(&msg));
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

    /// Adds the honest signatures in the messages of `step` to those that the Byzantine nodes know.
    fn learn_signatures(&mut self, step: &Step) {
        let Step::Event(record) = step else { return };
        if self.deployment.liars.is_empty() {
            return;
        }
        self.known.extend(self.signatures.learned_from(&record.header, &record.value));
        for send in &record.sends {
            self.known.extend(self.signatures.learned_from(&send.header, &send.value));
        }
    }
}

/// Returns the `pending` messages that can replace the `recorded` message of a trace, the best
/// first. Among messages with an equal body, the recorded ID wins, so that an unchanged
/// specification repeats the run exactly.
fn matching_pending_messages<'p>(
    recorded: &RecordedMessage,
    pending: &'p [Pending],
) -> Vec<&'p Pending> {
    let sender = |it: &Pending| if it.cause.is_some() { it.from } else { None };
    let on_way = pending.iter().filter(|it| it.to == recorded.to && sender(it) == recorded.from);
    let Some(content) = &recorded.content else {
        return on_way.filter(|it| it.message == recorded.number).collect();
    };
    let (mut equal, others): (Vec<&Pending>, Vec<&Pending>) = on_way
        .filter(|it| it.header == content.header)
        .partition(|it| content.matches_body_and_signing(&it.value, it.signed));
    equal.sort_by_key(|it| it.message != recorded.number);
    equal.extend(others);
    equal
}

/// Returns the actions offered at the node `at` that have the given `content`. The action at the
/// recorded index `place` comes first.
fn matching_offered_actions<P: Process, S: Schema<Msg = P::Msg>>(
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
