//! Builds the records of a node's events for a live trace.

use evc_runtime::effects::Send;
use evc_runtime::trace::SendRecord;
use evc_runtime::trace::live::Origin;
use evc_runtime::{Effects, Process, Record, Schema};

use super::{Cause, Input, Node, Step};
use crate::handshake::MessageId;
use crate::report::recorder::Recorder;

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Steps the process with `input`, and writes the event with its result to `recorder`.
    pub(super) fn step_and_record(
        &mut self,
        recorder: &Recorder,
        input: Input<P::Msg>,
        fx: &mut Effects<P::Msg>,
    ) {
        let origin = self.event_origin(input.cause);
        let mut record = self.new_event_record(recorder, &input.msg);
        match self.step_process(input, fx) {
            Step::Done(fault) => record.offer_fault = fault,
            Step::Halted => record.halted = true,
            Step::Refused => unreachable!("listeners verify what is recorded"),
            Step::Faulted(fault) => record.fault = Some(fault),
        }
        record.sends = fx.sends().iter().map(|send| self.record_of_send(send)).collect();
        recorder.record_event(&record, origin);
    }

    /// Creates the trace record of an event that receives `msg`, without its result and sends.
    fn new_event_record(&self, recorder: &Recorder, msg: &P::Msg) -> Record {
        Record {
            step: 0,
            event: 0,
            time_ms: recorder.elapsed_ms(),
            message: 0,
            loc: self.reporter.at,
            cause: None,
            header: self.schema.header(msg).clone(),
            value: self.schema.body(msg),
            signed: self.schema.authentic(msg),
            sends: Vec::new(),
            halted: false,
            fault: None,
            action: None,
            liar: None,
            offer_fault: None,
        }
    }

    /// Returns the trace record of one `send`.
    fn record_of_send(&self, send: &Send<P::Msg>) -> SendRecord {
        let destination = self.destinations.get(send.to);
        SendRecord {
            to: send.to,
            delay_ms: send.delay_ms,
            header: self.schema.header(&send.msg).clone(),
            value: self.schema.body(&send.msg),
            signed: self.schema.authentic(&send.msg),
            external: self.is_external(send.to),
            unknown: destination.is_none()
                && !self.is_external(send.to)
                && send.to != self.reporter.at,
        }
    }

    /// Returns where an event with this `cause` came from, for the trace.
    fn event_origin(&self, cause: Cause) -> Origin {
        let from = match cause {
            Cause::Message(from) => from,
            Cause::Action(index) => return Origin::Action(index),
        };
        match from {
            None => Origin::Start,
            Some((from, _)) if self.is_external(from) => Origin::Client(from),
            Some((from, MessageId { run, number })) => Origin::Node { from, run, number },
        }
    }
}
