//! Passes the messages of a node to their destinations.

use evc_runtime::trace::live::Sent;
use evc_runtime::{Effects, Header, Loc, Process, Schema, Send};

use super::{Backlog, Blocked, Node, TURNS_WHEN_FULL};
use crate::frame;
use crate::inbox::{Delivery, PushError};
use crate::journal::Journal;
use crate::node::destination::{Destination, LocalChannel};
use crate::queue::Room;
use crate::report::observe::Loss;

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Counts the event, and sends its messages up to the first one whose queue is full. Returns
    /// the unsent messages, if any.
    #[inline(always)]
    pub(super) fn end_event(&mut self, fx: &mut Effects<P::Msg>) -> Option<Box<Backlog<P::Msg>>> {
        let event = self.events;
        self.events += 1;
        if fx.sends().is_empty() { None } else { self.send_all(event, fx) }
    }

    /// Sends, delays or holds back each message in `fx`, up to the first one whose queue is full.
    /// Returns the unsent messages, if any.
    #[inline(never)]
    fn send_all(&mut self, event: u64, fx: &mut Effects<P::Msg>) -> Option<Box<Backlog<P::Msg>>> {
        let mut sends = fx.drain();
        let mut sent = Sent { event, send: 0 };
        while let Some(Send { delay_ms, to, msg }) = sends.next() {
            if delay_ms > 0 {
                self.queues.push_delayed(delay_ms, to, msg, sent);
            } else if let Some(journal) = self.journal_holding_for(to) {
                journal.hold_message(to, msg, sent);
            } else if let Err(first) = self.send_now_inline(to, msg, sent) {
                let later = (sent.send + 1..).map(|send| Sent { event, send });
                return Some(Box::new(Backlog { first: *first, rest: later.zip(sends).collect() }));
            }
            sent.send += 1;
        }
        None
    }

    /// Returns the journal, if messages to `to` must be held back until their events are durable.
    #[inline(always)]
    fn journal_holding_for(&mut self, to: Loc) -> Option<&mut Journal<P::Msg>> {
        if to == self.reporter.at { None } else { self.journal.as_mut() }
    }

    /// Sends `msg` to `to` as soon as the events that caused it are durable. Fails if it can be
    /// sent at once but the queue is full.
    pub(super) fn send_when_durable(
        &mut self,
        to: Loc,
        msg: P::Msg,
        sent: Sent,
    ) -> Result<(), Box<Blocked<P::Msg>>> {
        let Some(journal) = self.journal_holding_for(to) else {
            return self.send_now(to, msg, sent);
        };
        journal.hold_message(to, msg, sent);
        Ok(())
    }

    /// Sends `msg` to `to` without waiting for the journal, or reports it as lost. Fails if the
    /// destination's queue is full.
    #[inline(never)]
    pub(super) fn send_now(
        &mut self,
        to: Loc,
        msg: P::Msg,
        sent: Sent,
    ) -> Result<(), Box<Blocked<P::Msg>>> {
        self.send_now_inline(to, msg, sent)
    }

    /// Implements [`Self::send_now`]. It is a separate function so that it can be inlined into the
    /// loop over an event's messages.
    #[inline(always)]
    fn send_now_inline(
        &mut self,
        to: Loc,
        msg: P::Msg,
        sent: Sent,
    ) -> Result<(), Box<Blocked<P::Msg>>> {
        self.reporter.counters.count_send_attempt(|| self.schema.header(&msg));
        let authentic = self.schema.authentic(&msg);
        let msg = if authentic && self.signer.is_none() {
            self.reporter.report_unsigned(to);
            self.schema.mark(msg, false)
        } else {
            msg
        };
        if to == self.reporter.at {
            if let [Some(no), Some(yes)] = &self.behind_messages
                && (msg == *no || msg == *yes)
            {
                self.reporter.report_left_behind(msg == *yes);
            }
            self.reporter.counters.count_sent(1);
            self.queues.own.push_back(msg);
            return Ok(());
        }
        let destination = match self.destinations.get_mut(to) {
            Some(destination) if !(destination.external && self.guest_links.has_links()) => {
                destination
            }
            _ => {
                // Flush first, because applying directory changes may replace the destination of an
                // outbox.
                self.flush_outboxes();
                self.apply_directory_changes();
                let Some(destination) = self.destinations.get_mut(to) else {
                    self.skip_numbers_without_link(to, 1);
                    self.record_loss(to, Some(self.schema.header(&msg)), Loss::NoPlace, sent);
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
        if let Some(verifier) = &self.verifier
            && let Err(error) = verifier
                .sign_values(&*self.schema, &msg, || signer.ok_or(verifier.missing_key_error()))
        {
            self.drop_unsendable(to, msg, Loss::Signature(error), sent);
            return Ok(());
        }
        if let Some(LocalChannel::Client(_)) = destination.local_channel {
            return self.enqueue(to, msg, sent);
        }
        // For a node of this program, the frame serves only to measure the message, so that the
        // limits of links apply. Flat messages need no frame, since the limit on the number of
        // messages suffices.
        let encode = |out: &mut Vec<u8>| self.schema.encode(&msg, out);
        let written = match signer {
            Some(signer) if authentic => {
                frame::write(&mut self.frame, |out| signer.sign_message(to, out, encode))
            }
            _ if destination.local_channel.is_some() && self.schema.is_flat(&msg) => {
                self.frame.clear();
                Ok(())
            }
            _ => frame::write(&mut self.frame, encode),
        };
        if let Err(error) = written {
            self.drop_unsendable(to, msg, Loss::TooLong(error), sent);
            return Ok(());
        }
        if let Some(journal) = self.journal.as_mut().filter(|_| !destination.external) {
            journal.count_sent_bytes(self.frame.len());
        }
        let Destination { outbox, local_channel, .. } = destination;
        if !self.is_buffering || self.last || !outbox.try_reserve(self.frame.len()) {
            return self.enqueue(to, msg, sent);
        }
        if outbox.message_count() == 1 {
            self.unflushed.push_back(to);
        }
        if local_channel.is_some() {
            let from = Some((self.reporter.at, self.message_id));
            outbox.deliveries.push_back(Delivery { from, msg, unverified: None });
        } else {
            outbox.frames.extend_from_slice(&self.frame);
        }
        Ok(())
    }

    /// Flushes the outboxes, and then puts `msg` into the queue of its destination `to`.
    /// [`Node::frame`] holds the encoded message, if the destination needs it.
    #[inline(never)]
    fn enqueue(&mut self, to: Loc, msg: P::Msg, sent: Sent) -> Result<(), Box<Blocked<P::Msg>>> {
        self.flush_outboxes();
        let Destination { link, local_channel, outbox, .. } =
            self.destinations.get_mut(to).expect("a queue has a destination");
        outbox.set_room(Room::NONE);
        // Only logs and traces need the number of a message, and nodes with either use no local
        // channels to other nodes.
        let from = (self.reporter.at, self.message_id);
        let posted = match local_channel {
            Some(LocalChannel::Client(client)) => {
                let is_delivered =
                    client.push(Delivery { from: Some(from), msg, unverified: None });
                is_delivered.then(|| self.reporter.counters.count_sent(1)).ok_or(Loss::Stopped)
            }
            Some(LocalChannel::Node(node)) => match node.push(from, msg, self.frame.len()) {
                Ok(()) => {
                    self.reporter.counters.count_sent(1);
                    outbox.set_room(node.remaining_room());
                    Ok(())
                }
                Err(PushError::Closed) => Err(Loss::Stopped),
                Err(PushError::Full(msg)) => {
                    return Err(Blocked { to, sent, msg: Some(msg) }.into());
                }
            },
            None if self.is_buffering => {
                link.push(&self.frame).map(|()| outbox.set_room(link.remaining_room()))
            }
            None => link.push(&self.frame),
        };
        match posted {
            Ok(()) => {}
            Err(Loss::QueueFull) => return Err(Blocked { to, sent, msg: None }.into()),
            Err(loss) => self.record_loss(to, None, loss, sent),
        }
        self.stop_if_last();
        Ok(())
    }

    /// Moves the messages of all outboxes to their destinations.
    pub(super) fn flush_outboxes(&mut self) {
        while let Some(to) = self.unflushed.pop_front() {
            let Destination { link, local_channel, outbox, .. } =
                self.destinations.get_mut(to).expect("an outbox has a destination");
            let messages = outbox.message_count();
            let is_open = match local_channel {
                Some(LocalChannel::Node(node)) => outbox.flush_to_node(node),
                _ => outbox.flush_to_link(link),
            };
            if !is_open {
                // A node that buffers has neither a trace nor a log, which would record the loss.
                let loss = self.loss_to_report(to, Loss::Stopped);
                for _ in 0..messages {
                    self.reporter.report_loss(to, &loss);
                }
            } else if local_channel.is_some() {
                self.reporter.counters.count_sent(messages);
            }
        }
    }

    /// Reports `msg` as lost because of its content, and stops the run if it was the final output.
    #[cold]
    fn drop_unsendable(&mut self, to: Loc, msg: P::Msg, loss: Loss, sent: Sent) {
        self.record_loss(to, Some(self.schema.header(&msg)), loss, sent);
        self.stop_if_last();
    }

    /// Signs all new values in the messages of `fx` with one shared signature, if there are several
    /// messages.
    pub(super) fn sign_together(&self, fx: &Effects<P::Msg>) {
        let (Some(verifier), Some(signer)) = (&self.verifier, &self.signer) else { return };
        if fx.sends().len() > 1 {
            // A node never signs a message to itself.
            let others = fx.sends().iter().filter(|send| send.to != self.reporter.at);
            verifier.sign_together(signer, &*self.schema, others.map(|send| &send.msg));
        }
    }

    /// Retries a message whose queue was full, after letting other tasks run. Reports it as lost if
    /// that fails, too.
    pub(super) async fn retry_blocked(&mut self, Blocked { to, sent, msg }: Blocked<P::Msg>) {
        let from = (self.reporter.at, self.message_id);
        let destination = self.destinations.get_mut(to).expect("a queue has a destination");
        let posted = match (destination, msg) {
            (Destination { local_channel: Some(LocalChannel::Node(node)), .. }, Some(msg)) => {
                let handed = node.send(from, msg, self.frame.len(), TURNS_WHEN_FULL).await;
                handed.map(|()| self.reporter.counters.count_sent(1))
            }
            (Destination { link, .. }, _) => link.push_with_retries(&self.frame).await,
        };
        if let Err(loss) = posted {
            self.record_loss(to, None, loss, sent);
        }
        self.stop_if_last();
    }

    /// Stops the run if the output of [`Options::until`] has just been queued. That output will
    /// still be sent.
    fn stop_if_last(&mut self) {
        if std::mem::take(&mut self.last) {
            self.stopper.stop();
        }
    }

    /// Reports that a message to `to` is lost, skips its sequence number, and records the loss in
    /// the trace.
    pub(super) fn record_loss(&self, to: Loc, header: Option<&Header>, loss: Loss, sent: Sent) {
        let loss = &self.loss_to_report(to, loss);
        self.reporter.report_loss_with_header(to, header, loss);
        if let Some(destination) = self.destinations.get(to) {
            destination.link.skip_sequence_numbers(1);
        }
        if let Some(recorder) = &self.reporter.recorder {
            recorder.record_loss(self.reporter.at, sent, &loss.to_string());
        }
    }
}
