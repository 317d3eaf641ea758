//! Finds the conditions and the handlers that mixed runs reach.
//!
//! The observations of a monitor are branches of the program, so they change what a corpus learns.
//! A condition must not change the runs. So a second worker repeats each run for the conditions.

use evc_deployment::reached::{Counter, Reached};
use evc_interp::{Message, Messages};
use evc_reference::Claim;
use evc_runtime::{Header, Loc, Schema};
use evc_search::Choice;

use super::instrumented::{Counted, Instrumented};
use super::worker::Worker;
use crate::error::Outcome;
use crate::system::task::Task;

/// Counts the conditions and handlers that the runs of one block reach.
pub(super) struct Reaching<'a> {
    conditions: &'a [Claim],
    /// The worker with the monitors of the conditions, if there are conditions.
    worker: Option<Worker<'a>>,
    counter: Counter,
    schema: Messages,
    /// The nodes that restart with their state.
    kept: Vec<Loc>,
}

impl<'a> Reaching<'a> {
    pub(super) fn new(task: &'a Task<'a>, counted: &'a Counted) -> Outcome<Self> {
        let instrumented: Option<&Instrumented> = counted.conditions.as_deref();
        let conditions = instrumented.map_or(&[][..], |it| &it.claims);
        let names = conditions.iter().map(|condition| task.reference.name(*condition)).collect();
        Ok(Self {
            conditions,
            worker: instrumented.map(|it| Worker::new(task, it, 0)).transpose()?,
            counter: Counter::new(&task.deployment, &task.reference, names),
            schema: task.plain.schema(),
            kept: task.deployment.environment.kept.iter().copied().collect(),
        })
    }

    /// Counts the conditions and handlers that the run with `choices` reaches.
    pub(super) fn count_run(&mut self, choices: &[Choice<Message>]) {
        let Self { conditions, worker, counter, schema, kept } = self;
        let reached = worker.as_mut().map(|worker| worker.find_violated(conditions, choices));
        let boot = &Header::boot();
        let restarted = &Header::restarted();
        let schema = &*schema;
        let mut crashed = Vec::new();
        let events = choices.iter().filter_map(|choice| {
            let header = match choice {
                Choice::Boot(node) if crashed.contains(node) && kept.contains(node) => restarted,
                Choice::Boot(_) => boot,
                Choice::Deliver(flight) | Choice::Duplicate(flight) => schema.header(&flight.msg),
                Choice::Act(_, action) => schema.header(action),
                Choice::Lie(lie) => schema.header(&lie.msg),
                Choice::Crash(node) => {
                    crashed.push(*node);
                    return None;
                }
                Choice::Offer(_) | Choice::Lose(_) => return None,
            };
            Some((choice.loc(), header))
        });
        counter.count_run(events, &reached.unwrap_or_default());
    }

    pub(super) fn into_reached(self) -> Reached {
        self.counter.into_reached()
    }
}
