//! Replays the events of a log: the process reaches the same state, and the node has the same
//! messages to itself and the same timers.
//!
//! Messages to other nodes are kept for reliable links, which send them again with the same
//! numbers. Those to external locations are kept for clients in the same program, whose saved
//! states do not include them.

use evc_runtime::trace::SendRecord;
use evc_runtime::trace::live::{Origin, Sent};
use evc_runtime::wire::Reader;
use evc_runtime::{Effects, Fault, Loc, Process, Record, Schema, Send};

use crate::handshake::MessageId;
use crate::journal::entry::{self, Entry};
use crate::journal::snapshot::{Snapshot, Timer};
use crate::versions::renumbering::Renumbering;

/// An event of a node, as a replay reports it.
#[derive(Clone, Debug)]
pub enum Happened {
    /// The node handled a message or took an action.
    Event(Record, Origin),
    /// A delayed message became due, and was sent to its destination or to the node itself.
    Departed(Sent),
}

/// A callback for each event, with the age of the node in milliseconds.
pub(crate) type EventCallback<'s> = &'s mut (dyn FnMut(u64, Happened) + 's);

/// A node whose events are replayed.
pub(crate) struct Replay<'a, 's, P: Process, S> {
    pub at: Loc,
    /// The node's run ID.
    pub run: u64,
    pub schema: &'a S,
    pub signs: bool,
    /// Whether the node had reliable links when it wrote the current log.
    pub is_reliable: bool,
    /// The state so far. Its `outputs` have an entry for each external location.
    pub snapshot: Snapshot<P, P::Msg>,
    pub fx: Effects<P::Msg>,
    pub on_event: Option<EventCallback<'s>>,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Replay<'_, '_, P, S> {
    /// Replays the events in `batch`. `numbers` translates the batch's message numbers to this
    /// version's, if they differ.
    pub fn replay_batch(
        &mut self,
        batch: &[u8],
        numbers: Option<&Renumbering>,
    ) -> Result<(), String> {
        let mut input = Reader::trusting(batch);
        while input.remaining() > 0 {
            let (pause, entry) =
                entry::take_entry(self.schema, numbers, &mut input).map_err(|error| {
                    format!("event {} cannot be decoded: {error}", self.snapshot.events)
                })?;
            self.snapshot.age = self.snapshot.age.saturating_add(pause);
            self.replay_entry(entry)?;
        }
        Ok(())
    }

    /// Replays one entry.
    pub fn replay_entry(&mut self, entry: Entry<P::Msg>) -> Result<(), String> {
        let origin = self.on_event.is_some().then(|| self.event_origin(&entry)).transpose()?;
        let snapshot = &mut self.snapshot;
        let absent = format!("event {} receives a message that was never sent", snapshot.events);
        let msg = match entry {
            Entry::Initial(msg) => {
                snapshot.counts.record_initial(self.schema.header(&msg));
                msg
            }
            Entry::Received(from, message_id, msg) => {
                snapshot.counts.record_received(from, message_id);
                msg
            }
            Entry::Own => {
                snapshot.received += 1;
                snapshot.own.pop_front().ok_or(absent)?
            }
            Entry::Action(msg) => msg,
            Entry::Barrier => {
                snapshot.counts.epoch.advance();
                // Only a node with lossy links logs barriers, and each changes the numbers.
                self.is_reliable = false;
                snapshot.unacknowledged.clear();
                return Ok(());
            }
            Entry::Due(number) => {
                let timer = snapshot.timers.remove(&number).ok_or(absent)?;
                if let Some(on_event) = &mut self.on_event {
                    on_event(snapshot.age, Happened::Departed(timer.sent));
                }
                self.replay_send(timer.to, timer.msg);
                return Ok(());
            }
        };
        let seen = origin.map(|origin| (origin, msg.clone()));
        let halted = snapshot.process.halted();
        let done = if halted { Ok(()) } else { snapshot.process.step(msg, &mut self.fx) };
        // A step that fails leaves the state unchanged and sends nothing.
        if done.is_err() {
            self.fx.clear();
        }
        if let Some((origin, msg)) = seen {
            self.report_event(origin, &msg, halted, done.err());
        }
        let snapshot = &mut self.snapshot;
        let event = snapshot.events;
        snapshot.events += 1;
        let mut fx = std::mem::take(&mut self.fx);
        for (send, Send { delay_ms, to, msg }) in fx.drain().enumerate() {
            if delay_ms == 0 {
                self.replay_send(to, msg);
                continue;
            }
            let snapshot = &mut self.snapshot;
            snapshot.delays += 1;
            let due = snapshot.age.saturating_add(delay_ms);
            snapshot
                .timers
                .insert(snapshot.delays, Timer { due, to, msg, sent: Sent { event, send } });
        }
        self.fx = fx;
        Ok(())
    }

    /// Returns where the event in `entry` came from, for a trace. Fails if it is an action that the
    /// process does not offer.
    fn event_origin(&self, entry: &Entry<P::Msg>) -> Result<Origin, String> {
        Ok(match entry {
            Entry::Initial(_) | Entry::Due(_) | Entry::Barrier => Origin::Start,
            Entry::Received(from, _, _) if self.snapshot.outputs.contains_key(from) => {
                Origin::Client(*from)
            }
            Entry::Received(from, MessageId { run, number }, _) => {
                Origin::Node { from: *from, run: *run, number: *number }
            }
            Entry::Own => {
                let run = self.run;
                let number = self.snapshot.received;
                Origin::Node { from: self.at, run, number }
            }
            Entry::Action(msg) => {
                let mut fx = Effects::new();
                let offered = self
                    .snapshot
                    .process
                    .offer(&mut fx)
                    .ok()
                    .and_then(|()| fx.sends().iter().position(|offer| offer.msg == *msg));
                let absent =
                    || format!("event {} is an action that is not offered", self.snapshot.events);
                Origin::Action(offered.ok_or_else(absent)?)
            }
        })
    }

    /// Builds the trace record of an event, and passes it to the callback.
    fn report_event(&mut self, origin: Origin, msg: &P::Msg, halted: bool, fault: Option<Fault>) {
        let at = self.at;
        let schema = self.schema;
        let age = self.snapshot.age;
        let sends = self.fx.sends().iter().map(|Send { delay_ms, to, msg }| SendRecord {
            to: *to,
            delay_ms: *delay_ms,
            header: schema.header(msg).clone(),
            value: schema.body(msg),
            signed: schema.authentic(msg),
            external: self.snapshot.outputs.contains_key(to),
            unknown: false,
        });
        let record = Record {
            step: 0,
            event: self.snapshot.events,
            time_ms: age,
            message: 0,
            loc: at,
            cause: None,
            header: schema.header(msg).clone(),
            value: schema.body(msg),
            signed: schema.authentic(msg),
            sends: sends.collect(),
            halted,
            fault,
            action: None,
            liar: None,
            offer_fault: None,
        };
        if let Some(on_event) = &mut self.on_event {
            on_event(age, Happened::Event(record, origin));
        }
    }

    /// Replays the sending of `msg`: queues it if it goes to the node itself, and otherwise counts
    /// and keeps it.
    fn replay_send(&mut self, to: Loc, msg: P::Msg) {
        let is_forged = self.schema.authentic(&msg) && !self.signs;
        let msg = if is_forged { self.schema.mark(msg, false) } else { msg };
        if to == self.at {
            self.snapshot.own.push_back(msg);
            return;
        }
        *self.snapshot.counts.sent.entry(to).or_default() += 1;
        if let Some(outputs) = self.snapshot.outputs.get_mut(&to) {
            outputs.push_back(msg);
        } else if self.is_reliable {
            self.snapshot.unacknowledged.entry(to).or_default().messages.push_back(Some(msg));
        }
    }
}
