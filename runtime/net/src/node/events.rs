//! Executes the events of a node: steps its process, and takes care of the log, the trace and
//! signatures.

use evc_runtime::{Effects, Fault, Process, Schema, Send};
use tokio::time::Instant;
use tracing::level_filters::LevelFilter;
use tracing::{Level, error, trace, trace_span};

use super::{Backlog, Cause, EVENTS_IN_A_ROW, Input, Node, Step, log_entry_for};
use crate::inbox::Delivery;
use crate::journal::Journal;
use crate::node::actions::Pacing;

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Handles the input `first`. On the fast path, continues with waiting messages until
    /// [`Self::next_input`] has to send a timer, take an action or yield. Returns the messages that
    /// met a full queue, if any.
    #[inline(never)]
    pub(super) fn handle_input_batch(
        &mut self,
        first: Input<P::Msg>,
        fx: &mut Effects<P::Msg>,
    ) -> Option<Box<Backlog<P::Msg>>> {
        let mut backlog = self.handle_input(first, fx);
        let is_observed = self.is_observed();
        loop {
            let events = self.queues.events_in_a_row + 1;
            if backlog.is_some()
                || !self.has_fast_path
                || events.is_multiple_of(EVENTS_IN_A_ROW)
                || self.stopping.is_set()
                || self.queues.next_due().is_some_and(|due| due <= Instant::now())
            {
                return backlog;
            }
            if is_observed || self.actions.has_deadlines() || !self.queues.own.is_empty() {
                let input = self.take_waiting_input()?;
                backlog = self.handle_input(input, fx);
            } else {
                // The usual case, in which a message goes straight from the inbox to the process.
                let Delivery { from, msg, .. } = self.inbox.take()?;
                self.queues.own_first = 1;
                self.step_fast_path(Cause::Message(from), msg, fx);
                backlog = self.end_event(fx);
            }
            self.queues.events_in_a_row = events;
        }
    }

    /// Handles `input`, and sends the resulting messages up to the first one whose queue is full.
    /// Returns the unsent messages, if any.
    #[inline(never)]
    pub(super) fn handle_input(
        &mut self,
        input: Input<P::Msg>,
        fx: &mut Effects<P::Msg>,
    ) -> Option<Box<Backlog<P::Msg>>> {
        if self.has_fast_path && !self.is_observed() {
            self.step_fast_path(input.cause, input.msg, fx);
        } else {
            self.step_slow_path(input, fx);
        }
        self.end_event(fx)
    }

    /// Whether the observer or the program's log shows each event.
    #[inline(always)]
    fn is_observed(&self) -> bool {
        self.reporter.observer.wants_events() || LevelFilter::current() == LevelFilter::TRACE
    }

    /// Steps the process with `msg`, without verifying signatures or recording anything.
    #[inline(always)]
    fn step_fast_path(&mut self, cause: Cause, msg: P::Msg, fx: &mut Effects<P::Msg>) {
        self.reporter.counters.count_event(|| self.schema.header(&msg));
        let Some(process) = self.process.as_mut().filter(|process| !process.halted()) else {
            return;
        };
        let is_deadline = matches!(cause, Cause::Action(_)) && self.schema.is_deadline(&msg);
        let stepped = process.step(msg, fx);
        self.conclude_step(cause, is_deadline, stepped, fx);
    }

    /// Steps the process with `input`, including logging, tracing and signatures.
    #[inline(never)]
    fn step_slow_path(&mut self, input: Input<P::Msg>, fx: &mut Effects<P::Msg>) {
        if let Some(journal) = &mut self.journal {
            journal
                .record(&*self.schema, &log_entry_for(self.reporter.at, input.cause, &input.msg));
        }
        let cause = input.cause;
        match self.reporter.recorder.clone() {
            Some(recorder) => self.step_and_record(&recorder, input, fx),
            None => drop(self.step_process(input, fx)),
        }
        if self.needs_barrier(cause, fx.sends()) {
            self.journal.iter_mut().for_each(Journal::append_barrier);
        }
        self.sign_together(fx);
    }

    /// Returns whether the last event must be durable before later messages are sent. That is so if
    /// the specification handles restarts, and a restart would not compensate for the loss of the
    /// event. Timers and messages to the node itself survive a restart, and no initial message
    /// arrives twice, so events that involve them always count.
    fn needs_barrier(&mut self, cause: Cause, sends: &[Send<P::Msg>]) -> bool {
        let (Some(durability), Some(process)) = (&mut self.durability, &self.process) else {
            return false;
        };
        let at = self.reporter.at;
        let was_kept = match cause {
            Cause::Message(from) => from.is_none_or(|(from, _)| from == at),
            Cause::Action(_) => false,
        };
        let is_kept = |send: &Send<P::Msg>| send.delay_ms > 0 || send.to == at;
        durability.update_and_detect_change(process) || was_kept || sends.iter().any(is_kept)
    }

    /// Updates the actions that the process offers. If that causes a run-time error, reports and
    /// returns it, and no actions are offered.
    pub(super) fn refresh_offers(&mut self) -> Option<Fault> {
        let pacing = |action: &P::Msg| match action {
            _ if self.schema.is_deadline(action) => Pacing::Deadline,
            _ if self.schema.has_range(action) => Pacing::Range,
            _ => Pacing::Fixed,
        };
        let fault = self.actions.refresh_offers(self.process.as_ref()?, pacing).err()?;
        self.reporter.report_fault(&fault);
        Some(fault)
    }

    /// Lets the process handle a message or an action, and returns the result.
    pub(super) fn step_process(&mut self, input: Input<P::Msg>, fx: &mut Effects<P::Msg>) -> Step {
        let Input { cause, msg, unverified } = input;
        self.reporter.counters.count_event(|| self.schema.header(&msg));
        if self.reporter.observer.wants_events() {
            let header = self.schema.header(&msg);
            let body = self.schema.body(&msg);
            let from = match cause {
                Cause::Message(from) => from.map(|(from, _)| from),
                Cause::Action(_) => None,
            };
            self.reporter.observer.event(self.reporter.at, from, header, &body);
        }
        let Some(process) = self.process.as_mut().filter(|process| !process.halted()) else {
            return Step::Halted;
        };
        let is_deadline = matches!(cause, Cause::Action(_)) && self.schema.is_deadline(&msg);
        let span = tracing::enabled!(Level::TRACE).then(|| {
            let header = self.schema.header(&msg);
            trace!("{}: {header} {}", self.reporter.at, self.schema.body(&msg));
            trace_span!("step", node = %self.reporter.at, header = %header).entered()
        });
        let stepped = match (&unverified, &self.verifier) {
            (Some(unverified), Some(verifier)) => unverified.step_and_verify(
                verifier,
                self.inbox.unverified_signatures(),
                &mut self.copier,
                process,
                msg,
                fx,
            ),
            _ => Some(process.step(msg, fx)),
        };
        drop(span);
        let Some(stepped) = stepped else { return Step::Refused };
        self.conclude_step(cause, is_deadline, stepped, fx)
    }

    /// Refreshes the offered actions after a successful step, or reports the step's run-time error.
    #[inline(always)]
    fn conclude_step(
        &mut self,
        cause: Cause,
        is_deadline: bool,
        stepped: Result<(), Fault>,
        fx: &mut Effects<P::Msg>,
    ) -> Step {
        if matches!(cause, Cause::Message(Some((from, _))) if from != self.reporter.at) {
            self.actions.reset_consecutive_count();
        }
        match stepped {
            Ok(()) => Step::Done(self.refresh_offers()),
            // The state is unchanged. A failed action would fail again, so it is not offered again
            // before another event.
            Err(fault) => {
                fx.clear();
                self.reporter.report_fault(&fault);
                if is_deadline {
                    self.is_stuck = true;
                    error!(
                        "{}: a deadline has faulted, so the node handles nothing more",
                        self.reporter.at
                    );
                }
                Step::Faulted(fault)
            }
        }
    }
}
