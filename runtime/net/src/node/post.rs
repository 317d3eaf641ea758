//! Passes the messages of a node to their destinations.

use evc_runtime::trace::live::Sent;
use evc_runtime::{Effects, Header, Loc, Process, Schema};

use super::{Blocked, Node, TURNS_WHEN_FULL};
use crate::directory::destination::{Destination, LocalChannel};
use crate::node::inbox::{Delivery, PushError};
use crate::report::observe::Loss;
use crate::transport::frame;

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Sends a message if its queue has space, or reports it as lost.
    pub(super) fn post(
        &mut self,
        to: Loc,
        msg: P::Msg,
        sent: Sent,
    ) -> Result<(), Box<Blocked<P::Msg>>> {
        self.reporter.counters.sending(|| self.schema.header(&msg));
        let authentic = self.schema.authentic(&msg);
        let msg = if authentic && self.signer.is_none() {
            self.reporter.unsigned(to);
            self.schema.mark(msg, false)
        } else {
            msg
        };
        if to == self.reporter.at {
            self.reporter.counters.sent(1);
            self.queues.own.push_back(msg);
            return Ok(());
        }
        let destination = match self.destinations.get_mut(to) {
            Some(destination) if !(destination.external && self.guest_links.has_links()) => {
                destination
            }
            _ => {
                self.follow_directory();
                let Some(destination) = self.destinations.get_mut(to) else {
                    self.skip_unplaced(to, 1);
                    self.lost(to, Some(self.schema.header(&msg)), Loss::NoPlace, sent);
                    return Ok(());
                };
                destination
            }
        };
        if destination.external {
            self.reporter.flush_trace();
            let header = self.schema.header(&msg);
            if self.reporter.observer.wants_outputs() {
                self.reporter.observer.output(
                    self.reporter.at,
                    to,
                    header,
                    &self.schema.body(&msg),
                );
            }
            self.last = self.until.as_ref() == Some(header);
        }
        let signer = self.signer.as_deref();
        let signed = self.verifier.as_ref().map_or(Ok(()), |verifier| {
            verifier.sign_values(&*self.schema, &msg, || signer.ok_or(verifier.missing_key()))
        });
        // Only logs and traces need the number of a message, and nodes with either use no local
        // channels to other nodes.
        let from = (self.reporter.at, self.message_id);
        // The header of a message that is lost because of its content.
        let mut refused = None;
        let posted = match (signed, &mut destination.local_channel) {
            (Err(error), _) => {
                refused = Some(self.schema.header(&msg).clone());
                Err(Loss::Signature(error))
            }
            (Ok(()), Some(LocalChannel::Client(client))) => {
                let delivery = Delivery { from: Some(from), msg, unverified: None };
                let is_delivered = client.push(delivery);
                is_delivered.then(|| self.reporter.counters.sent(1)).ok_or(Loss::Stopped)
            }
            (Ok(()), local_channel) => {
                let encode = |out: &mut Vec<u8>| self.schema.encode(&msg, out);
                let written = match signer.filter(|_| authentic) {
                    Some(signer) => {
                        frame::write(&mut self.frame, |out| signer.sign_message(to, out, encode))
                    }
                    None => frame::write(&mut self.frame, encode),
                };
                match (written, local_channel) {
                    (Err(error), _) => {
                        refused = Some(self.schema.header(&msg).clone());
                        Err(Loss::TooLong(error))
                    }
                    // The frame only gives the message's length, so that the limits of links apply.
                    (Ok(()), Some(LocalChannel::Node(node))) => {
                        match node.push(from, msg, self.frame.len()) {
                            Ok(()) => {
                                self.reporter.counters.sent(1);
                                Ok(())
                            }
                            Err(PushError::Closed) => Err(Loss::Stopped),
                            Err(PushError::Full(msg)) => {
                                return Err(Blocked { to, sent, msg: Some(msg) }.into());
                            }
                        }
                    }
                    (Ok(()), _) => destination.link.push(&self.frame),
                }
            }
        };
        match posted {
            Ok(()) => {}
            Err(Loss::QueueFull) => return Err(Blocked { to, sent, msg: None }.into()),
            Err(loss) => self.lost(to, refused.as_ref(), loss, sent),
        }
        self.stop_if_last();
        Ok(())
    }

    /// Makes one signature for all new values in the messages that the process sends, if there are
    /// several.
    pub(super) fn sign_together(&self, fx: &Effects<P::Msg>) {
        let (Some(verifier), Some(signer)) = (&self.verifier, &self.signer) else { return };
        if fx.sends().len() > 1 {
            // A node never signs a message to itself.
            let others = fx.sends().iter().filter(|send| send.to != self.reporter.at);
            verifier.sign_together(signer, &*self.schema, others.map(|send| &send.msg));
        }
    }

    /// Sends a message whose queue was full, after other tasks have run.
    pub(super) async fn retry(&mut self, Blocked { to, sent, msg }: Blocked<P::Msg>) {
        let from = (self.reporter.at, self.message_id);
        let destination = self.destinations.get_mut(to).expect("a queue has a destination");
        let posted = match (destination, msg) {
            (Destination { local_channel: Some(LocalChannel::Node(node)), .. }, Some(msg)) => {
                let handed = node.send(from, msg, self.frame.len(), TURNS_WHEN_FULL).await;
                handed.map(|()| self.reporter.counters.sent(1))
            }
            (Destination { link, .. }, _) => link.send(&self.frame).await,
        };
        if let Err(loss) = posted {
            self.lost(to, None, loss, sent);
        }
        self.stop_if_last();
    }

    /// Ends the run after the output of [`Options::until`], which is already queued and will still
    /// be sent.
    fn stop_if_last(&mut self) {
        if std::mem::take(&mut self.last) {
            self.stopper.stop();
        }
    }

    pub(super) fn lost(&self, to: Loc, header: Option<&Header>, loss: Loss, sent: Sent) {
        let loss = &self.reported(to, loss);
        self.reporter.lost_named(to, header, loss);
        if let Some(destination) = self.destinations.get(to) {
            destination.link.skip(1);
        }
        if let Some(recorder) = &self.reporter.recorder {
            recorder.lost(self.reporter.at, sent, &loss.to_string());
        }
    }
}
