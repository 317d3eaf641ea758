//! Records which messages and state variables the test runs of a program have covered.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::Direction;
use evc_runtime::Header;

use super::schedule::Step;
use crate::model::{Kind, Model};
use crate::run::Run;
use crate::run::entry::Entry;

/// Coverage statistics of test runs: the questions sent to the program, and the messages that
/// occurred.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    /// For the name of each message, how often the program has received it.
    pub receipts: BTreeMap<String, u64>,
    /// How often time has passed for the program.
    pub ticks: u64,
    /// How often the program has restarted.
    pub restarts: u64,
    /// The messages that some node has sent or received.
    occurred: BTreeSet<Kind>,
    /// The indices of the state variables that an event of the program changed without the answer
    /// reporting their complete values.
    unshown: BTreeSet<usize>,
}

impl Coverage {
    /// Returns the number of questions sent to the program, excluding those that start a run.
    pub fn questions(&self) -> u64 {
        self.receipts.values().sum::<u64>() + self.ticks + self.restarts
    }

    /// Returns the names of the messages that no node has sent or received.
    pub fn absent_messages<'m>(&self, model: &'m Model) -> Vec<&'m str> {
        let absent = model.kinds().filter(|kind| !self.occurred.contains(kind));
        absent
            .map(|kind| model.declaration(kind))
            .filter(|it| it.direction != Direction::Action && it.header != Header::restarted())
            .map(|declaration| declaration.name.as_str())
            .collect()
    }

    /// Returns the names of the state variables that changed without being fully compared with the
    /// program's state.
    pub fn uncompared_states<'m>(&self, model: &'m Model) -> Vec<&'m str> {
        let variables = model.variables.iter().enumerate();
        let unshown = variables.filter(|(index, _)| self.unshown.contains(index));
        unshown.map(|(_, (name, _))| name.as_str()).collect()
    }

    /// Counts `step`, a step at the program's node, as a receipt, a clock tick or a restart.
    pub(super) fn count_question(&mut self, model: &Model, step: &Step) {
        match step {
            Step::Deliver { message, .. } | Step::Inject { message, .. } => {
                *self.receipts.entry(model.name_of(message).to_owned()).or_default() += 1;
            }
            Step::Time => self.ticks += 1,
            Step::Restart(..) => self.restarts += 1,
            Step::Act(..) => unreachable!("the program chooses its actions itself"),
        }
    }

    /// Records which kinds of messages were sent or received in the finished `run`.
    pub(super) fn record_messages(&mut self, run: &Run<'_>) {
        for entry in run.histories.values().flatten() {
            let received = entry.event.as_ref().and_then(|event| event.trigger.message());
            let sent = entry.sent().iter().map(|envelope| &envelope.message);
            self.occurred.extend(sent.chain(received).filter_map(Kind::of));
        }
    }

    /// Records the state variables that differ between the entries `before` and `after` of the
    /// program's node, unless the line of `after` reports their complete values.
    pub(super) fn record_unreported_changes(&mut self, before: &Entry, after: &Entry) {
        let (Some(old), Some(new)) = (&before.state.after.machine, &after.state.after.machine)
        else {
            return;
        };
        let shown = after.line.iter().flat_map(|line| &line.state);
        let whole: BTreeSet<usize> = shown
            .filter(|(_, pattern)| pattern.exact_value().is_some())
            .map(|(index, _)| *index)
            .collect();
        for (index, (old, new)) in old.variables().iter().zip(new.variables()).enumerate() {
            if old != new && !whole.contains(&index) {
                self.unshown.insert(index);
            }
        }
    }
}
