//! Snapshots: the state of a node as it is stored on disk, to replace the events before it.
//!
//! A snapshot consists of these parts, encoded as in [`evc_runtime::wire`]:
//!
//! - how long the node has run, in milliseconds; how many events there have been; how many messages
//!   it has received from itself, how many have been delayed, and how many of its initial ones it
//!   has handled;
//! - each location to which it has sent something, with the number of messages;
//! - each location from which it has received something, with the number of its run and of the next
//!   message;
//! - its messages to itself, as values;
//! - its delayed messages: the number, when it is due, the destination, the event and the send from
//!   which it comes, and the message as a value;
//! - the state of the process, with its length;
//! - each client that keeps its state with that of the node, with its state;
//! - after a takeover: each external location, with the messages to it since those states;
//! - if the log has had a barrier: the epoch;
//! - if a reliable link has a window: each such peer, with the number below which messages are
//!   dropped, and its unacknowledged messages as values. The unit stands for a lost message.
//!
//! If one of the last three parts is there, so are those before it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use evc_runtime::trace::live::Sent;
use evc_runtime::value::Msg;
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Header, Loc, Process, Schema, Value, schema};

use super::barriers::Epoch;
use crate::handshake::MessageId;

/// A delayed message.
#[derive(Clone)]
pub(crate) struct Timer<M> {
    /// The age of the node, in milliseconds, at which the message is due.
    pub due: u64,
    pub to: Loc,
    pub msg: M,
    /// The event that sent it.
    pub sent: Sent,
}

/// The last messages to a peer, which it may not have received.
pub(crate) struct Unacknowledged<M> {
    /// The messages up to the last one that the node has sent. `None` keeps the number of a lost
    /// one.
    pub messages: VecDeque<Option<M>>,
    /// The number below which the link has dropped messages, because the peer was away.
    pub dropped_before: u64,
}

impl<M> Default for Unacknowledged<M> {
    fn default() -> Self {
        Self { messages: VecDeque::new(), dropped_before: 0 }
    }
}

/// The counts of the messages that a node has sent and received.
#[derive(Clone, Default)]
pub(crate) struct MessageCounts {
    /// How many initial messages the node has handled.
    pub initial: usize,
    /// How many messages the node has sent to each location.
    pub sent: BTreeMap<Loc, u64>,
    /// For each sender, its run ID and the sequence number of its next message.
    pub next_received: BTreeMap<Loc, MessageId>,
    pub epoch: Epoch,
}

impl MessageCounts {
    /// Returns the next safe sequence number for each location that the node has sent to. It
    /// exceeds the numbers of all logged messages, and of all that the node may have sent after the
    /// end of its log.
    pub fn next_numbers(&self) -> BTreeMap<Loc, u64> {
        self.next_numbers_in(self.epoch.closed())
    }

    /// Returns, for each location that the node has sent to, the sequence number that the next
    /// message would have in `epoch`.
    pub fn next_numbers_in(&self, epoch: Epoch) -> BTreeMap<Loc, u64> {
        self.sent.iter().map(|(to, sent)| (*to, sent + epoch.offset())).collect()
    }

    /// Counts a message without a sender as an initial message, unless it is the restart message.
    pub fn record_initial(&mut self, header: &Header) {
        self.initial += usize::from(!header.is_restarted());
    }

    /// Records a received message.
    pub fn record_received(&mut self, from: Loc, MessageId { run, number }: MessageId) {
        self.next_received.insert(from, MessageId { run, number: number.wrapping_add(1) });
    }
}

/// The whole state of a node: its process, its local messages and timers, and its counts.
pub(crate) struct Snapshot<P, M> {
    pub process: P,
    /// The messages that the node has sent to itself and not handled yet.
    pub own: VecDeque<M>,
    /// Delayed messages by their numbers.
    pub timers: BTreeMap<u64, Timer<M>>,
    /// How many messages have been delayed.
    pub delays: u64,
    /// How long the node has run, in milliseconds.
    pub age: u64,
    pub events: u64,
    /// How many messages the node has received from itself.
    pub received: u64,
    pub counts: MessageCounts,
    /// The saved states of the clients in the node's program.
    pub clients: BTreeMap<Loc, Vec<u8>>,
    /// The messages sent to each external location since the clients' states were saved.
    pub outputs: BTreeMap<Loc, VecDeque<M>>,
    /// What the reliable links have to send again.
    pub unacknowledged: BTreeMap<Loc, Unacknowledged<M>>,
}

/// A node's state in a form that any version can read: the bytes of the process, and messages as
/// values.
pub(crate) type Stored<'b> = Snapshot<&'b [u8], Arc<Msg>>;

impl<P, M> Snapshot<P, M> {
    /// The state of a node that starts for the first time.
    pub fn initial(process: P) -> Self {
        Self {
            process,
            own: VecDeque::new(),
            timers: BTreeMap::new(),
            delays: 0,
            age: 0,
            events: 0,
            received: 0,
            counts: MessageCounts::default(),
            clients: BTreeMap::new(),
            outputs: BTreeMap::new(),
            unacknowledged: BTreeMap::new(),
        }
    }

    /// Replaces the process by `process`, and maps all messages with `convert`. A message for which
    /// `convert` returns `None` is dropped.
    pub fn convert_with<Q, N>(
        self,
        process: Q,
        convert: impl Fn(M) -> Option<N>,
    ) -> Snapshot<Q, N> {
        let all = |messages: VecDeque<M>| messages.into_iter().filter_map(&convert).collect();
        let timers =
            self.timers.into_iter().filter_map(|(number, Timer { due, to, msg, sent })| {
                Some((number, Timer { due, to, msg: convert(msg)?, sent }))
            });
        let unacknowledged = self.unacknowledged.into_iter().map(|(to, window)| {
            let messages = window.messages.into_iter().map(|msg| convert(msg?)).collect();
            (to, Unacknowledged { messages, dropped_before: window.dropped_before })
        });
        Snapshot {
            process,
            unacknowledged: unacknowledged.collect(),
            own: all(self.own),
            timers: timers.collect(),
            delays: self.delays,
            age: self.age,
            events: self.events,
            received: self.received,
            counts: self.counts,
            clients: self.clients,
            outputs: self.outputs.into_iter().map(|(loc, messages)| (loc, all(messages))).collect(),
        }
    }
}

impl<P: Process> Snapshot<P, P::Msg> {
    /// Encodes the snapshot for storage on disk.
    pub fn to_bytes<S: Schema<Msg = P::Msg>>(&self, schema: &S) -> Vec<u8> {
        let MessageCounts { initial, sent, next_received, epoch } = &self.counts;
        let mut out = Vec::new();
        for number in [self.age, self.events, self.received, self.delays, *initial as u64] {
            wire::put_u64(number, &mut out);
        }
        wire::put_len(sent.len(), &mut out);
        for (loc, number) in sent {
            wire::put_loc(*loc, &mut out);
            wire::put_u64(*number, &mut out);
        }
        wire::put_len(next_received.len(), &mut out);
        for (loc, MessageId { run, number }) in next_received {
            wire::put_loc(*loc, &mut out);
            wire::put_u64(*run, &mut out);
            wire::put_u64(*number, &mut out);
        }
        let value = |msg| schema::to_value(schema, msg, schema.authentic(msg));
        wire::put_len(self.own.len(), &mut out);
        for msg in &self.own {
            value(msg).encode(&mut out);
        }
        wire::put_len(self.timers.len(), &mut out);
        for (number, Timer { due, to, msg, sent }) in &self.timers {
            wire::put_u64(*number, &mut out);
            wire::put_u64(*due, &mut out);
            wire::put_loc(*to, &mut out);
            wire::put_u64(sent.event, &mut out);
            wire::put_u64(sent.send as u64, &mut out);
            value(msg).encode(&mut out);
        }
        let mut process = Vec::new();
        self.process.save(&mut process);
        put_bytes(&process, &mut out);
        wire::put_len(self.clients.len(), &mut out);
        for (loc, state) in &self.clients {
            wire::put_loc(*loc, &mut out);
            put_bytes(state, &mut out);
        }
        let has_windows = !self.unacknowledged.is_empty();
        let has_epoch = has_windows || *epoch != Epoch::default();
        if has_epoch || self.outputs.values().any(|messages| !messages.is_empty()) {
            wire::put_len(self.outputs.len(), &mut out);
            for (loc, messages) in &self.outputs {
                wire::put_loc(*loc, &mut out);
                wire::put_len(messages.len(), &mut out);
                for msg in messages {
                    value(msg).encode(&mut out);
                }
            }
        }
        if has_epoch {
            epoch.encode(&mut out);
        }
        if has_windows {
            wire::put_len(self.unacknowledged.len(), &mut out);
            for (to, Unacknowledged { messages, dropped_before }) in &self.unacknowledged {
                wire::put_loc(*to, &mut out);
                wire::put_u64(*dropped_before, &mut out);
                wire::put_len(messages.len(), &mut out);
                for msg in messages {
                    msg.as_ref().map_or(Value::Unit, value).encode(&mut out);
                }
            }
        }
        out
    }
}

impl<'b> Stored<'b> {
    /// Decodes a snapshot from `bytes`.
    pub fn from_bytes(bytes: &'b [u8]) -> Result<Self, WireError> {
        let mut snapshot = Self::initial(&[]);
        let mut input = Reader::trusting(bytes);
        let input = &mut input;
        (snapshot.age, snapshot.events) = (input.take_u64()?, input.take_u64()?);
        (snapshot.received, snapshot.delays) = (input.take_u64()?, input.take_u64()?);
        snapshot.counts.initial = take_usize(input)?;
        for _ in 0..input.take_len()? {
            snapshot.counts.sent.insert(input.take_loc()?, input.take_u64()?);
        }
        for _ in 0..input.take_len()? {
            let loc = input.take_loc()?;
            let message_id = MessageId { run: input.take_u64()?, number: input.take_u64()? };
            snapshot.counts.next_received.insert(loc, message_id);
        }
        for _ in 0..input.take_len()? {
            snapshot.own.push_back(take_message(input)?);
        }
        for _ in 0..input.take_len()? {
            let number = input.take_u64()?;
            let due = input.take_u64()?;
            let to = input.take_loc()?;
            let sent = Sent { event: input.take_u64()?, send: take_usize(input)? };
            let msg = take_message(input)?;
            snapshot.timers.insert(number, Timer { due, to, msg, sent });
        }
        snapshot.process = take_bytes(input)?;
        for _ in 0..input.take_len()? {
            let loc = input.take_loc()?;
            snapshot.clients.insert(loc, take_bytes(input)?.to_vec());
        }
        for _ in 0..if input.remaining() > 0 { input.take_len()? } else { 0 } {
            let loc = input.take_loc()?;
            let messages = (0..input.take_len()?).map(|_| take_message(input));
            snapshot.outputs.insert(loc, messages.collect::<Result<_, _>>()?);
        }
        if input.remaining() > 0 {
            snapshot.counts.epoch = Epoch::decode(input)?;
        }
        for _ in 0..if input.remaining() > 0 { input.take_len()? } else { 0 } {
            let to = input.take_loc()?;
            let dropped_before = input.take_u64()?;
            let messages = (0..input.take_len()?).map(|_| take_message_or_loss(input));
            let messages = messages.collect::<Result<_, _>>()?;
            snapshot.unacknowledged.insert(to, Unacknowledged { messages, dropped_before });
        }
        match input.remaining() {
            0 => Ok(snapshot),
            left => Err(WireError::TrailingBytes(left)),
        }
    }
}

/// Reads from the encoded snapshot `state` how long the node had run, in milliseconds.
pub(crate) fn read_age(state: &[u8]) -> Result<u64, WireError> {
    Reader::trusting(state).take_u64()
}

/// Reads from the encoded snapshot `state` how many events it covers.
pub(crate) fn read_event_count(state: &[u8]) -> Result<u64, WireError> {
    let mut input = Reader::trusting(state);
    input.take_u64()?;
    input.take_u64()
}

/// Reads a message. It was stored as a value, so that other versions can read it, too.
fn take_message(input: &mut Reader<'_>) -> Result<Arc<Msg>, WireError> {
    take_message_or_loss(input)?.ok_or(WireError::CarriedMessage)
}

/// Reads a message, or the unit that stands for a lost one.
fn take_message_or_loss(input: &mut Reader<'_>) -> Result<Option<Arc<Msg>>, WireError> {
    match Value::decode(input)? {
        Value::Msg(msg) => Ok(Some(msg)),
        Value::Unit => Ok(None),
        _ => Err(WireError::CarriedMessage),
    }
}

fn put_bytes(bytes: &[u8], out: &mut Vec<u8>) {
    wire::put_len(bytes.len(), out);
    out.extend_from_slice(bytes);
}

fn take_bytes<'b>(input: &mut Reader<'b>) -> Result<&'b [u8], WireError> {
    let length = take_usize(input)?;
    input.take_bytes(length)
}

fn take_usize(input: &mut Reader<'_>) -> Result<usize, WireError> {
    usize::try_from(input.take_u64()?).map_err(|_| WireError::Overlong)
}
