//! A replica that can act as a Byzantine node, to show that clients do not notice.
//!
//! It runs the specification, but falsifies its messages differently for each peer: it votes for
//! another batch, reports other data in checkpoints, and as the primary proposes an empty batch. It
//! sends wrong results to clients.

use evc_runtime::digest::Digest;
use evc_runtime::saved::Storage;
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Effects, Fault, Loc, Process, Signed, Value};

use crate::pbft::service::Node;
use crate::pbft::service::spec::{Checkpoint, Msg, Propose, ReplyTo, Vote};

/// The process at a location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Server {
    at: Loc,
    node: Node,
    lies: bool,
}

type Message = <Node as Process>::Msg;

impl Server {
    /// Wraps the process `node` at `at`. If `lies` is set, its outgoing messages are falsified.
    pub fn new(at: Loc, node: Node, lies: bool) -> Self {
        Self { at, node, lies }
    }

    /// Returns the Byzantine message to send to `to` instead of `msg`. A proposal stays intact if
    /// `is_told`, and is otherwise replaced by an empty batch.
    fn falsify_message(&self, to: Loc, msg: Message, is_told: bool) -> Message {
        let other = Digest::of(&to);
        match msg {
            Msg::ReplyTo(reply) => {
                let reply = reply.content();
                let wrong = ReplyTo { result: reply.result.falsified(), ..*reply };
                Msg::ReplyTo(Signed::new(self.at, wrong))
            }
            Msg::Vote(vote) => {
                Msg::Vote(Signed::new(self.at, Vote { digest: other, ..vote.content().clone() }))
            }
            Msg::Checkpoint(mark) => {
                let number = mark.content().number;
                Msg::Checkpoint(Signed::new(self.at, Checkpoint { number, digest: other }))
            }
            Msg::Propose(Propose { first, .. }) if !is_told => {
                let batch = Vec::new();
                let vote = Vote { digest: Digest::of(&batch), ..first.content().clone() };
                Msg::Propose(Propose { first: Signed::new(self.at, vote), batch })
            }
            msg => msg,
        }
    }
}

impl Process for Server {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        self.node.step(msg, fx)?;
        if self.lies {
            for (index, send) in fx.drain().collect::<Vec<_>>().into_iter().enumerate() {
                let msg = if send.to == self.at {
                    send.msg
                } else {
                    self.falsify_message(send.to, send.msg, index.is_multiple_of(2))
                };
                fx.send_after(send.delay_ms, send.to, msg);
            }
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        self.node.offer(fx)
    }

    fn halted(&self) -> bool {
        self.node.halted()
    }

    fn storage(&self) -> Storage {
        self.node.storage()
    }

    fn save(&self, out: &mut Vec<u8>) {
        self.node.save(out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        self.node.restore(input)
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.node.state()
    }
}
