//! A client that belongs to one node: it runs in the node's program, and the node stores its state.
//!
//! A server that applies commands in the order of a protocol is such a client. Unlike an
//! [`EmbeddedClient`](crate::EmbeddedClient), it receives messages only from its own node. If nodes
//! have a data folder, the folder contains the client's state, too: when the program is started
//! again, the client gets the [last state](Companion::state) that it has saved, and then all
//! messages that followed.

use std::collections::VecDeque;

use evc_runtime::{Loc, Schema};
use tokio::sync::{mpsc, watch};

use crate::clients::embedded::Sender;
use crate::handshake::MessageId;
use crate::inbox::{Delivery, Inbox, LocalSender};
use crate::journal::Request;
use crate::report::observe::Loss;

/// A client that belongs to a node; created by
/// [`Cluster::companion`](crate::Cluster::companion) or
/// [`Cluster::application`](crate::Cluster::application).
pub struct Companion<S: Schema> {
    pub(crate) outbound: Outbound<S>,
    /// Set to `true` to pause the companion's node.
    pub(crate) pause: watch::Sender<bool>,
    pub(crate) inbox: Inbox<S::Msg>,
    /// The last state that the companion saved before the restart.
    pub(crate) state: Option<Vec<u8>>,
    /// The messages that followed the saved state, which are replayed to the companion.
    pub(crate) forgotten: VecDeque<S::Msg>,
    /// Whether the node has run before with its data folder.
    pub(crate) has_run: bool,
    /// The number of messages that the companion has received from the node, over all runs.
    pub(crate) received: u64,
    pub(crate) requests: mpsc::UnboundedReceiver<Request>,
    /// A pending request for the state. It is held back until the companion has received all
    /// messages that precede it.
    pub(crate) request: Option<Request>,
}

/// The channel on which a companion sends.
pub(crate) enum Outbound<S: Schema> {
    /// Links to all nodes.
    Links(Box<Sender<S>>),
    /// The inbox of the companion's own node. `next` holds the companion's location and the ID of
    /// its next message.
    Inbox { node: Loc, inbox: LocalSender<S::Msg>, next: (Loc, MessageId) },
}

/// The next input of a [`Companion`]: a message, or a request for its state.
pub enum Turn<M> {
    /// The node has sent a message.
    Message(M),
    /// The node needs the state of the client after all messages so far.
    Save(Save),
}

/// A node's request for the state of its companion. If the request is dropped, the node keeps all
/// events until the next request.
pub struct Save(Request);

impl Save {
    /// Hands the state to the node, which stores it.
    pub fn with(self, state: Vec<u8>) {
        (self.0.finish)(state);
    }
}

impl<S: Schema> Companion<S> {
    /// Takes the last state that the companion saved before this program was started, if there is
    /// one. A second call returns `None`.
    pub fn state(&mut self) -> Option<Vec<u8>> {
        self.state.take()
    }

    /// Returns whether the node has recovered from its data folder. If so, messages that the
    /// companion sent before the restart may still arrive.
    pub fn has_run(&self) -> bool {
        self.has_run
    }

    /// Returns how many of the next messages are replays, which the node sent after the companion's
    /// last saved state and before the restart.
    pub fn forgotten(&self) -> usize {
        self.forgotten.len()
    }

    /// Queues `msg` for the node `to`. Like all messages on a link, it may be lost.
    ///
    /// # Errors
    /// If there is no such node, its queue is full, the message is longer than a frame, or
    /// [`only-inputs`](crate::inputs) forbids it.
    pub fn send(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        match &mut self.outbound {
            Outbound::Links(sender) => sender.send(to, msg),
            Outbound::Inbox { node, .. } if *node != to => Err(Loss::NoPlace),
            Outbound::Inbox { inbox, next, .. } => {
                let delivery = Delivery { from: Some(*next), msg: msg.clone(), unverified: None };
                next.1.number += 1;
                inbox.push(delivery).then_some(()).ok_or(Loss::Stopped)
            }
        }
    }

    /// Pauses or resumes the node. A companion that is slower than its node uses this to limit its
    /// backlog.
    pub fn pause(&self, is_paused: bool) {
        self.pause.send_if_modified(|was| std::mem::replace(was, is_paused) != is_paused);
    }

    /// Waits for the next message or request for the state; returns `None` when the node has
    /// stopped. Cancelling the future loses nothing.
    pub async fn next(&mut self) -> Option<Turn<S::Msg>> {
        loop {
            if let Some(request) = self.request.take_if(|request| request.after <= self.received) {
                return Some(Turn::Save(Save(request)));
            }
            if let Some(msg) = self.forgotten.pop_front() {
                self.received += 1;
                return Some(Turn::Message(msg));
            }
            tokio::select! {
                // Poll requests first, so that a request is not overtaken by the messages sent
                // after it.
                biased;
                Some(request) = self.requests.recv(), if self.request.is_none() => {
                    self.request = Some(request);
                }
                delivery = self.inbox.next() => {
                    let Delivery { msg, .. } = delivery?;
                    self.received += 1;
                    return Some(Turn::Message(msg));
                }
            }
        }
    }
}
