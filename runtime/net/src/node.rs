//! The main loop of a node, which drives one process.
//!
//! Events are handled one at a time: the messages of a takeover, a restart and the boot if there
//! are any, the initial messages in the order of the configuration, then arriving messages.
//! Resulting messages go to the links. A message to the node itself goes to a separate unbounded
//! queue, so that a node never waits for itself, even if its inbox is full. The node alternates
//! between that queue and the inbox, so neither blocks the other. While that queue is long, the two
//! take longer turns, so that peers cannot make the queue grow, and it cannot starve the inbox.
//! If no message waits, the node takes an action that the process offers (`actions`); a busy node
//! does so after each [`EVENTS_IN_A_ROW`] events.
//!
//! A deadline that is due precedes every other event. If handling it causes a run-time error, the
//! node handles nothing more.
//!
//! Any other run-time error is reported, and the node continues with the state before the step. A
//! process that has halted, or a location without one, consumes its messages without effect.

pub(crate) mod actions;
pub(crate) mod destination;
mod durability;
mod events;
mod outbox;
mod peers;
mod post;
mod record;
pub(crate) mod timers;
mod windows;

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use evc_runtime::effects::Send;
use evc_runtime::trace::live::Sent;
use evc_runtime::{Effects, Fault, Header, Loc, Process, Schema, schema};
use evc_store::StoreError;
use tokio::sync::{oneshot, watch};
use tokio::task::{JoinSet, yield_now};
use tokio::time::{Instant, timeout_at};
use tracing::warn;

use crate::admission::Admission;
use crate::handshake::MessageId;
use crate::inbox::{Delivery, Inbox, InboxSender, LOCAL_MESSAGES_MAX};
use crate::journal::entry::Entry;
use crate::journal::snapshot::{Snapshot, Timer, Unacknowledged};
use crate::journal::{CompanionHandle, Held, Journal};
use crate::latch::Latch;
use crate::node::actions::Actions;
use crate::node::timers::{Delayed, Queues};
use crate::report::inspect::Inspections;
use crate::report::metrics;
use crate::report::observe::Reporter;
use crate::signing::unverified::{ProcessCopier, Unverified};
use crate::signing::{Signer, Verifier};
use crate::stop::{Stopper, Stopping};
use crate::transport::guest_links::GuestLinks;
use crate::transport::link::FLUSH_TIME_MAX;
use crate::transport::routes::Routes;
use destination::Destinations;

pub(crate) use durability::Durability;

/// After this number of consecutive events, a node takes an action and writes its log.
const EVENTS_IN_A_ROW: u32 = 64;

/// After this number of events, a node without log or signatures lets other tasks of the program
/// run; other nodes do so after [`EVENTS_IN_A_ROW`]. Links write then, so a longer time slice saves
/// system calls.
const EVENTS_IN_A_TURN: u32 = 4 * EVENTS_IN_A_ROW;

/// How many times a node yields to a full inbox in the same program before it gives up waiting.
/// This many yields let the receiver handle all the messages that it has taken from its inbox.
const TURNS_WHEN_FULL: u32 = 4 * LOCAL_MESSAGES_MAX as u32 / EVENTS_IN_A_TURN;

/// A running node, with its process, inbox, links, timers and journal.
pub(crate) struct Node<P: Process, S: Schema<Msg = P::Msg>> {
    pub reporter: Reporter,
    /// `None` where the specification places no process.
    pub process: Option<P>,
    pub schema: Arc<S>,
    /// The node's private key, if it signs.
    pub signer: Option<Arc<Signer>>,
    /// The public keys of all signers; `None` if the node's messages contain no signed values.
    pub verifier: Option<Arc<Verifier>>,
    pub copier: ProcessCopier,
    pub inbox: Inbox<P::Msg>,
    pub destinations: Destinations<P::Msg>,
    pub routes: Routes,
    pub guest_links: Arc<GuestLinks>,
    /// Requests from inspectors for a copy of the process.
    pub inspections: Inspections<P>,
    /// The signal that the directory has changed.
    pub changes: watch::Receiver<()>,
    /// The queues of the links, for metrics.
    pub link_queues: metrics::Queues,
    /// The tasks of the links, which run until queued messages are written.
    pub links: JoinSet<()>,
    pub stopper: Stopper,
    pub stopping: Stopping,
    pub admission: Arc<Admission>,
    /// The ID of the next message that the node receives from itself.
    pub message_id: MessageId,
    /// The number of events that the node has handled.
    pub events: u64,
    /// Whether the node takes the fast path, because it has no log, trace or signatures.
    pub has_fast_path: bool,
    /// The output after which the run stops.
    pub until: Option<Header>,
    /// Whether the output `until` is being sent.
    pub last: bool,
    pub queues: Queues<P::Msg>,
    pub actions: Actions<P::Msg>,
    /// A message from the inbox that is held back until all due deadlines have been handled.
    pub postponed: Option<Delivery<P::Msg>>,
    /// Whether a deadline has failed with a run-time error, so that the node handles nothing more.
    pub is_stuck: bool,
    /// The last frame that was written; the next one reuses its memory.
    pub frame: Vec<u8>,
    /// Whether messages may be buffered in outboxes, because the node is handling a batch of
    /// events.
    pub is_buffering: bool,
    /// The locations whose outboxes have messages.
    pub unflushed: VecDeque<Loc>,
    /// Its journal, if it has a data folder.
    pub journal: Option<Journal<P::Msg>>,
    /// The tracker of events that must be durable, if the node's log has barriers.
    pub durability: Option<Durability<P>>,
    /// What the reliable links have to send again, until the node runs.
    pub unacknowledged: BTreeMap<Loc, Unacknowledged<P::Msg>>,
    /// The messages with which the process tells its node that it is not left behind, and that it
    /// is, if it has them.
    pub behind_messages: [Option<P::Msg>; 2],
    /// The restart message, until the node has handled it.
    pub restart: Option<P::Msg>,
    /// The node's companion, whose inbox is closed when the node ends.
    pub companion: Option<(CompanionHandle, InboxSender<P::Msg>)>,
    /// Whether the companion has paused the node.
    pub pause: Option<watch::Receiver<bool>>,
}

/// The cause of an event.
#[derive(Clone, Copy)]
enum Cause {
    /// The receipt of a message, with its sender and number; `None` for initial messages.
    Message(Option<(Loc, MessageId)>),
    /// An action, with its index among those that the process offered.
    Action(usize),
}

/// Returns the log entry for an event in which the node `at` handles `msg`.
fn log_entry_for<M>(at: Loc, cause: Cause, msg: &M) -> Entry<&M> {
    match cause {
        Cause::Message(None) => Entry::Initial(msg),
        Cause::Message(Some((from, _))) if from == at => Entry::Own,
        Cause::Message(Some((from, message_id))) => Entry::Received(from, message_id, msg),
        Cause::Action(_) => Entry::Action(msg),
    }
}

/// The next input of a node.
struct Input<M> {
    cause: Cause,
    msg: M,
    /// The signatures that have to be verified, if any.
    unverified: Option<Box<Unverified>>,
}

impl<M> Input<M> {
    fn new(cause: Cause, msg: M) -> Self {
        Self { cause, msg, unverified: None }
    }
}

impl<M> From<Delivery<M>> for Input<M> {
    fn from(Delivery { from, msg, unverified }: Delivery<M>) -> Self {
        Self { cause: Cause::Message(from), msg, unverified }
    }
}

/// The result of an event.
enum Step {
    /// The step succeeded. Contains the run-time error, if computing the new offers failed.
    Done(Option<Fault>),
    /// The message was consumed without effect.
    Halted,
    /// A signature in the message is invalid.
    Refused,
    Faulted(Fault),
}

/// A message that cannot be sent yet, because its destination's queue is full.
struct Blocked<M> {
    to: Loc,
    sent: Sent,
    /// The message itself, if it is handed over in memory. Its encoding is in [`Node::frame`].
    msg: Option<M>,
}

/// The unsent messages of an event, starting with the first that met a full queue.
struct Backlog<M> {
    first: Blocked<M>,
    rest: Vec<(Sent, Send<M>)>,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Handles `first`, then arriving messages, until the run stops; then writes queued messages.
    ///
    /// # Errors
    /// If the node cannot keep its state on disk any more. It then sends no message that follows
    /// from an event that it would forget.
    pub async fn run(mut self, first: Vec<P::Msg>) -> Result<(), StoreError> {
        self.refill_windows();
        let is_admitted = self.admission.wait_until_admitted(&mut self.stopping).await;
        if is_admitted {
            self.run_event_loop(first).await;
        }
        let has_folder = self.journal.is_some();
        let kept = if !is_admitted && schema::restart(&*self.schema).is_some() {
            self.keep_log_and_wait().await
        } else if self.admission.is_excluded() {
            self.wait_as_excluded().await
        } else {
            self.close_journal().await
        };
        if kept.is_err() {
            // Links try to reach their peers until the run stops.
            self.stopper.stop();
        } else if has_folder {
            // These messages will still be handled or sent when the node is started again.
            self.queues = Queues::new();
        }
        self.shut_down().await;
        kept
    }

    /// Handles `first`, then arriving messages, until the run stops or the node is excluded.
    async fn run_event_loop(&mut self, first: Vec<P::Msg>) {
        let mut fx = Effects::new();
        if let (Some(fault), Some(recorder)) = (self.refresh_offers(), &self.reporter.recorder) {
            recorder.record_offer_fault(self.reporter.at, &fault);
        }
        if self.events > 0 {
            self.actions.expire_deadlines();
        }
        if self.queues.own.front().is_some_and(|msg| *self.schema.header(msg) == Header::upgraded())
        {
            self.queues.own_first = 1;
            let input = self.take_own_message().expect("the message waits");
            let backlog = self.handle_input(input, &mut fx);
            self.send_backlog(backlog).await;
        }
        if let Some(restart) = self.restart.take() {
            let backlog = self.handle_input(Input::new(Cause::Message(None), restart), &mut fx);
            // An event that the log has lost may have begun a deadline long ago.
            self.actions.expire_deadlines();
            self.send_backlog(backlog).await;
        }
        for msg in first {
            while self.events > 0
                && let Some(deadline) = self.take_due_deadline()
            {
                let backlog = self.handle_input(deadline, &mut fx);
                self.send_backlog(backlog).await;
                yield_now().await;
                if self.stopping.is_set() {
                    return;
                }
            }
            if self.is_stuck {
                break;
            }
            let backlog = self.handle_input(Input::new(Cause::Message(None), msg), &mut fx);
            self.send_backlog(backlog).await;
        }
        let mut interruption = self.stop_or_change_latch();
        while let Some(input) = self.next_input(&mut interruption).await {
            self.is_buffering = self.has_fast_path;
            let backlog = self.handle_input_batch(input, &mut fx);
            self.is_buffering = false;
            self.flush_outboxes();
            self.send_backlog(backlog).await;
        }
    }

    /// Closes the journal without changing the log, and waits until the run stops. A snapshot in
    /// place of the log would hide from a later migration that the node has not handled its restart
    /// yet.
    async fn keep_log_and_wait(&mut self) -> Result<(), StoreError> {
        if let Some(journal) = self.journal.take() {
            journal.discard().await?;
        }
        self.stopping.wait().await;
        Ok(())
    }

    /// Drops the messages that an excluded node holds, and waits until the run stops.
    async fn wait_as_excluded(&mut self) -> Result<(), StoreError> {
        if let Some(journal) = self.journal.take() {
            drop(journal.close().await?);
        }
        self.stopping.wait().await;
        Ok(())
    }

    /// Writes the events that the node has handled to its log, and sends the messages held for
    /// them.
    async fn close_journal(&mut self) -> Result<(), StoreError> {
        let _storing = self.stopper.begin_storing();
        if self.wait_for_snapshot().await && self.journal.as_ref().is_some_and(Journal::has_events)
        {
            self.journal.iter_mut().for_each(Journal::close_epoch);
            // With a snapshot, another version of the specification can start without replaying
            // events.
            self.save_snapshot();
            self.wait_for_snapshot().await;
        }
        if let Some(journal) = self.journal.take() {
            for held in journal.close().await? {
                self.carry_out_held(held).await;
            }
        }
        Ok(())
    }

    /// Waits until the snapshot in progress is on disk, however long that takes. Returns `false` if
    /// logging has ended, or the node's companion does not deliver its state in time.
    async fn wait_for_snapshot(&mut self) -> bool {
        let deadline = Instant::now() + FLUSH_TIME_MAX;
        loop {
            self.send_durable_messages().await;
            let Some(journal) = self.journal.as_ref().filter(|journal| !journal.has_ended()) else {
                return false;
            };
            if !journal.is_saving() {
                return true;
            }
            let changed = journal.changed();
            if !journal.awaits_client() {
                changed.await;
            } else if timeout_at(deadline, changed).await.is_err()
                && self.journal.as_ref().is_some_and(Journal::awaits_client)
            {
                let at = self.reporter.at;
                warn!(
                    "{at}: its client does not answer, so the node stores only its events, not \
                     its state"
                );
                return false;
            }
        }
    }

    /// Starts to replace the node's log by a snapshot of its current state.
    fn save_snapshot(&mut self) {
        let windows = self.copy_windows();
        let (Some(journal), Some(process)) = (&mut self.journal, &self.process) else { return };
        let timers = self.queues.delayed.iter().map(|Reverse(delayed)| {
            let Delayed { due, number, to, msg, sent } = delayed;
            let due = journal.age_at(*due);
            (*number, Timer { due, to: *to, msg: msg.clone(), sent: *sent })
        });
        let snapshot = Snapshot {
            process: process.clone(),
            own: self.queues.own.clone(),
            timers: timers.collect(),
            delays: self.queues.delays,
            age: journal.age_at(Instant::now()),
            events: self.events,
            received: self.message_id.number,
            counts: journal.counts.clone(),
            clients: BTreeMap::new(),
            outputs: BTreeMap::new(),
            unacknowledged: BTreeMap::new(),
        };
        let schema = Arc::clone(&self.schema);
        journal.save_snapshot(self.companion.as_ref().map(|(handle, _)| handle), move |clients| {
            let windows = windows.into_iter().map(|(to, window)| (to, window.decode(&*schema)));
            Snapshot { clients, unacknowledged: windows.collect(), ..snapshot }.to_bytes(&*schema)
        });
    }

    /// Sends the held messages whose events are durable, and lets those events be acknowledged.
    async fn send_durable_messages(&mut self) {
        self.journal.iter_mut().for_each(Journal::report_receipts);
        while let Some(held) = self.journal.as_mut().and_then(Journal::release_next) {
            self.carry_out_held(held).await;
        }
    }

    /// Carries out one item that the journal has held back: a message, a gap in the sequence
    /// numbers, or a callback.
    async fn carry_out_held(&mut self, held: Held<P::Msg>) {
        match held {
            Held::Message(to, msg, sent) => {
                if let Err(blocked) = self.send_now(to, msg, sent) {
                    self.retry_blocked(*blocked).await;
                }
            }
            Held::Gap(to, count) => self.skip_sequence_numbers(to, count),
            Held::Call(call) => call(),
        }
    }

    /// Sends the remaining messages of an event that met a full queue, waiting for room where
    /// necessary.
    async fn send_backlog(&mut self, backlog: Option<Box<Backlog<P::Msg>>>) {
        let Some(backlog) = backlog else { return };
        let Backlog { first, rest } = *backlog;
        self.retry_blocked(first).await;
        for (sent, Send { delay_ms, to, msg }) in rest {
            if delay_ms > 0 {
                self.queues.push_delayed(delay_ms, to, msg, sent);
            } else if let Err(blocked) = self.send_when_durable(to, msg, sent) {
                self.retry_blocked(*blocked).await;
            }
        }
    }

    /// Waits for the next message or action to handle, and meanwhile sends due messages, flushes
    /// the log and serves inspections. Returns `None` when the run stops, the node is excluded, or
    /// logging has failed.
    async fn next_input(&mut self, interruption: &mut Latch) -> Option<Input<P::Msg>> {
        self.queues.events_in_a_row += 1;
        let mut is_busy = false;
        if self.queues.events_in_a_row.is_multiple_of(EVENTS_IN_A_ROW) {
            is_busy = true;
            if let Some(journal) = &mut self.journal {
                if journal.has_ended() {
                    return None;
                }
                journal.flush_if_needed();
            }
            if !self.has_fast_path || self.queues.events_in_a_row >= EVENTS_IN_A_TURN {
                self.queues.events_in_a_row = 0;
                self.apply_directory_changes();
                if let Ok(reply) = self.inspections.try_recv() {
                    self.answer_inspection(reply);
                }
                yield_now().await;
            }
        }
        let mut has_yielded = false;
        loop {
            if self.stopping.is_set() || self.admission.is_excluded() {
                return None;
            }
            self.send_durable_messages().await;
            self.send_due_timers().await;
            if self.journal.as_ref().is_some_and(Journal::needs_snapshot) {
                self.save_snapshot();
                // With an empty log, a later version would assume that the node was stopped
                // cleanly.
                self.journal.iter_mut().for_each(Journal::append_barrier);
            }
            // A client that has ended does not keep the node waiting.
            let is_set = |pause: &mut watch::Receiver<bool>| {
                *pause.borrow_and_update() && pause.has_changed().is_ok()
            };
            let is_paused = self.pause.as_mut().is_some_and(is_set);
            let is_full =
                is_paused || self.is_stuck || self.journal.as_ref().is_some_and(Journal::is_full);
            let next = if is_full {
                None
            } else if is_busy {
                self.take_action().or_else(|| self.take_waiting_input())
            } else {
                self.take_waiting_input().or_else(|| self.take_action())
            };
            if next.is_some() {
                return next;
            }
            if !has_yielded && self.journal.as_ref().is_some_and(Journal::is_urgent) {
                // Messages that have arrived in the meantime are written together with the rest.
                has_yielded = true;
                yield_now().await;
                continue;
            }
            // Reset the count only when the node is idle, so that a message after each yield cannot
            // postpone writing the log.
            self.queues.events_in_a_row = 0;
            let changed = self.journal.as_mut().map(|journal| {
                journal.flush_if_needed();
                journal.changed()
            });
            let kept = async {
                match changed {
                    Some(changed) => changed.await,
                    None => std::future::pending().await,
                }
            };
            let flush = self.journal.as_ref().and_then(Journal::flush_deadline);
            let action = if is_full { None } else { self.actions.next_due() };
            let due = [self.queues.next_due(), action, flush];
            let due = due.into_iter().flatten().min();
            let resumed = async {
                match self.pause.as_mut() {
                    Some(pause) if is_paused => drop(pause.changed().await),
                    _ => std::future::pending().await,
                }
            };
            tokio::select! {
                () = &mut *interruption => {
                    self.apply_directory_changes();
                    *interruption = self.stop_or_change_latch();
                }
                () = resumed => {}
                Some(reply) = self.inspections.recv() => self.answer_inspection(reply),
                () = self.queues.wakeup.wait_until(due) => {}
                () = kept => if self.journal.as_ref().is_some_and(Journal::has_ended) {
                    return None;
                },
                delivery = self.inbox.next(), if !is_full => {
                    let delivery = delivery?;
                    if self.admission.is_excluded() {
                        return None;
                    }
                    if !self.actions.has_deadlines() {
                        return Some(delivery.into());
                    }
                    self.postponed = Some(delivery);
                }
            }
        }
    }

    /// Sends a copy of the process to the inspector's `reply` channel, as soon as all events so far
    /// are durable.
    fn answer_inspection(&mut self, reply: oneshot::Sender<Option<P>>) {
        let process = self.process.clone();
        // The caller may have given up.
        let show = move || drop(reply.send(process));
        match &mut self.journal {
            Some(journal) => journal.call_when_durable(Box::new(show)),
            None => show(),
        }
    }

    /// Takes an action that can happen now, if there is one.
    fn take_action(&mut self) -> Option<Input<P::Msg>> {
        self.actions.take_ready().map(|(index, msg)| Input::new(Cause::Action(index), msg))
    }

    /// Takes a deadline that is due, if there is one.
    fn take_due_deadline(&mut self) -> Option<Input<P::Msg>> {
        let deadline = self.actions.has_deadlines().then(|| self.actions.take_deadline())?;
        deadline.map(|(index, msg)| Input::new(Cause::Action(index), msg))
    }

    /// Takes a due deadline or a waiting message, alternating between the node's messages to itself
    /// and its inbox.
    #[inline(always)]
    fn take_waiting_input(&mut self) -> Option<Input<P::Msg>> {
        if self.actions.has_deadlines() {
            return self.take_deadline_or_message();
        }
        self.take_alternating(|node| node.inbox.take())
    }

    /// Takes a due deadline, or else a waiting message. The deadlines are checked after the message
    /// has been taken from the inbox.
    #[inline(never)]
    fn take_deadline_or_message(&mut self) -> Option<Input<P::Msg>> {
        if self.is_stuck {
            return None;
        }
        self.postponed = self.postponed.take().or_else(|| self.inbox.take());
        self.take_due_deadline().or_else(|| self.take_alternating(|node| node.postponed.take()))
    }

    /// Takes a message either from the node's queue to itself or from `others`, depending on whose
    /// turn it is.
    #[inline(always)]
    fn take_alternating(
        &mut self,
        others: impl FnOnce(&mut Self) -> Option<Delivery<P::Msg>>,
    ) -> Option<Input<P::Msg>> {
        if (self.queues.own_first == 0 || self.queues.own.is_empty())
            && let Some(delivery) = others(self)
        {
            self.queues.count_message_of_others();
            return Some(delivery.into());
        }
        self.take_own_message()
    }

    /// Takes the oldest message that the node has sent to itself.
    #[inline(always)]
    fn take_own_message(&mut self) -> Option<Input<P::Msg>> {
        let Queues { own, own_first, .. } = &mut self.queues;
        let msg = own.pop_front()?;
        *own_first = own_first.saturating_sub(1);
        let from = Some((self.reporter.at, self.message_id));
        self.message_id.number += 1;
        Some(Input::new(Cause::Message(from), msg))
    }

    /// Sends the delayed messages that are due, and records each in the journal and the trace.
    async fn send_due_timers(&mut self) {
        if self.queues.delayed.is_empty() {
            return;
        }
        let now = Instant::now();
        while let Some(Delayed { to, msg, sent, number, .. }) = self.queues.pop_due(now) {
            if let Some(journal) = &mut self.journal {
                journal.record(&*self.schema, &Entry::Due(number));
                journal.append_barrier();
            }
            if let Some(recorder) = &self.reporter.recorder {
                recorder.record_departure(self.reporter.at, sent);
            }
            if let Err(blocked) = self.send_when_durable(to, msg, sent) {
                self.retry_blocked(*blocked).await;
            }
        }
    }

    /// Stops accepting messages, and waits until the links have written queued messages or given
    /// up.
    async fn shut_down(self) {
        let Self {
            reporter, mut inbox, destinations, mut links, queues, postponed, routes, ..
        } = self;
        drop(destinations);
        inbox.close();
        // Peers keep what a node with a data folder has not handled.
        let peers_repeat = routes.backpressure.is_some() && routes.admission.folder().is_some();
        let is_repeated = |(from, _)| peers_repeat && routes.directory.is_node(from);
        let unhandled = postponed.into_iter().chain(std::iter::from_fn(|| inbox.take()));
        let lost = unhandled.filter(|delivery| !delivery.from.is_some_and(is_repeated)).count();
        let mut left = BTreeMap::from([(reporter.at, queues.own.len() + lost)]);
        for Reverse(delayed) in queues.delayed {
            *left.entry(delayed.to).or_default() += 1;
        }
        for (to, messages) in left {
            reporter.report_unsent_at_stop(to, messages);
        }
        while let Some(ended) = links.join_next().await {
            if let Err(error) = ended {
                tracing::error!("a link's task ended because of a bug in this program: {error}");
            }
        }
    }
}
