//! Snapshots: the state of a node as it is stored on disk, to replace the events before it.
//!
//! It consists of these parts, in the form of [`evc_runtime::wire`]:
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
//! - if the log has had a barrier: the epoch, after the previous part even if that is empty.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use evc_runtime::trace::live::Sent;
use evc_runtime::value::Msg;
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Header, Loc, Process, Schema, Value, schema};

use super::barriers::Epoch;
use crate::transport::handshake::MessageId;

/// A delayed message.
#[derive(Clone)]
pub(crate) struct Timer<M> {
    /// The age of the node, in milliseconds, at which it is due.
    pub due: u64,
    pub to: Loc,
    pub msg: M,
    /// The event that sent it.
    pub sent: Sent,
}

/// The numbers of the messages that a node has sent and received.
#[derive(Clone, Default)]
pub(crate) struct MessageCounts {
    /// How many initial messages it has handled.
    pub initial: usize,
    /// How many messages it has sent to each location.
    pub sent: BTreeMap<Loc, u64>,
    /// The run of each location from which it has received something, and the number of the next
    /// message.
    pub next_received: BTreeMap<Loc, MessageId>,
    pub epoch: Epoch,
}

impl MessageCounts {
    /// For each location to which the node has sent something, a number that is greater than those
    /// of all these messages, and of all that the node may have sent after the end of its log.
    pub fn next_numbers(&self) -> BTreeMap<Loc, u64> {
        self.numbers_in(self.epoch.closed())
    }

    /// The number that the next message to each of these locations would have in an epoch.
    pub fn numbers_in(&self, epoch: Epoch) -> BTreeMap<Loc, u64> {
        self.sent.iter().map(|(to, sent)| (*to, sent + epoch.offset())).collect()
    }

    /// Records a message that has no sender. That of a restart is no initial message.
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
    /// Messages to itself that it has not handled.
    pub own: VecDeque<M>,
    /// Delayed messages by their numbers.
    pub timers: BTreeMap<u64, Timer<M>>,
    /// How many messages have been delayed.
    pub delays: u64,
    /// How long it has run, in milliseconds.
    pub age: u64,
    pub events: u64,
    /// How many messages it has received from itself.
    pub received: u64,
    pub counts: MessageCounts,
    /// The states of clients in its program.
    pub clients: BTreeMap<Loc, Vec<u8>>,
    /// The messages to each external location since those states.
    pub outputs: BTreeMap<Loc, VecDeque<M>>,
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
        }
    }

    /// The state with another process, and with the messages that `convert` gives.
    pub fn with<Q, N>(self, process: Q, convert: impl Fn(M) -> Option<N>) -> Snapshot<Q, N> {
        let all = |messages: VecDeque<M>| messages.into_iter().filter_map(&convert).collect();
        let timers =
            self.timers.into_iter().filter_map(|(number, Timer { due, to, msg, sent })| {
                Some((number, Timer { due, to, msg: convert(msg)?, sent }))
            });
        Snapshot {
            process,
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
    /// The bytes of the state.
    pub fn save<S: Schema<Msg = P::Msg>>(&self, schema: &S) -> Vec<u8> {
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
        self.own.iter().for_each(|msg| value(msg).encode(&mut out));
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
        let has_epoch = *epoch != Epoch::default();
        if has_epoch || self.outputs.values().any(|messages| !messages.is_empty()) {
            wire::put_len(self.outputs.len(), &mut out);
            for (loc, messages) in &self.outputs {
                wire::put_loc(*loc, &mut out);
                wire::put_len(messages.len(), &mut out);
                messages.iter().for_each(|msg| value(msg).encode(&mut out));
            }
        }
        if has_epoch {
            epoch.put(&mut out);
        }
        out
    }
}

impl<'b> Stored<'b> {
    /// Reads a state.
    pub fn read(bytes: &'b [u8]) -> Result<Self, WireError> {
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
            snapshot.own.push_back(message(input)?);
        }
        for _ in 0..input.take_len()? {
            let number = input.take_u64()?;
            let due = input.take_u64()?;
            let to = input.take_loc()?;
            let sent = Sent { event: input.take_u64()?, send: take_usize(input)? };
            let msg = message(input)?;
            snapshot.timers.insert(number, Timer { due, to, msg, sent });
        }
        snapshot.process = take_bytes(input)?;
        for _ in 0..input.take_len()? {
            let loc = input.take_loc()?;
            snapshot.clients.insert(loc, take_bytes(input)?.to_vec());
        }
        for _ in 0..if input.remaining() > 0 { input.take_len()? } else { 0 } {
            let loc = input.take_loc()?;
            let messages = (0..input.take_len()?).map(|_| message(input));
            snapshot.outputs.insert(loc, messages.collect::<Result<_, _>>()?);
        }
        if input.remaining() > 0 {
            snapshot.counts.epoch = Epoch::take(input)?;
        }
        match input.remaining() {
            0 => Ok(snapshot),
            left => Err(WireError::TrailingBytes(left)),
        }
    }
}

/// How long the node had run when it stored a state, in milliseconds.
pub(crate) fn age(state: &[u8]) -> Result<u64, WireError> {
    Reader::trusting(state).take_u64()
}

/// How many events a state comprises.
pub(crate) fn events(state: &[u8]) -> Result<u64, WireError> {
    let mut input = Reader::trusting(state);
    input.take_u64()?;
    input.take_u64()
}

/// Reads a message. It was stored as a value, so that other versions can read it, too.
fn message(input: &mut Reader<'_>) -> Result<Arc<Msg>, WireError> {
    match Value::decode(input)? {
        Value::Msg(msg) => Ok(msg),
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
