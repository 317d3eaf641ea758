//! A replica that may lie: to see that clients do not notice.
//!
//! It follows the specification, but tells each of the others something else: that it votes for
//! another batch, that it has other data, and as the primary that there is nothing to do. Clients
//! it tells wrong results.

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
    /// The process `node` at `at`, which may lie.
    pub fn new(at: Loc, node: Node, lies: bool) -> Self {
        Self { at, node, lies }
    }

    /// The message that it sends to `to` instead of the right one. Only some replicas get its
    /// proposals.
    fn lie(&self, to: Loc, msg: Message, is_told: bool) -> Message {
        let other = Digest::of(&to);
        match msg {
            Msg::ReplyTo(reply) => {
                let reply = reply.content();
                let wrong = ReplyTo { result: reply.result.wrong(), ..*reply };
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
                let msg = match send.to == self.at {
                    true => send.msg,
                    false => self.lie(send.to, send.msg, index.is_multiple_of(2)),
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
