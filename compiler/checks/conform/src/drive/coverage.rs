//! What the runs with a program have covered.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::Direction;
use evc_runtime::Header;

use super::schedule::Step;
use crate::model::{Kind, Model};
use crate::run::Run;
use crate::run::entry::Entry;

/// The questions to a program and the messages of some runs.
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
    /// The indices of the variables that some event of the program has changed, while its answer
    /// has not shown their whole values.
    unshown: BTreeSet<usize>,
}

impl Coverage {
    /// Returns the number of the questions, apart from those that start a run.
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

    /// Returns the names of the states that have changed without a comparison with the program.
    pub fn uncompared_states<'m>(&self, model: &'m Model) -> Vec<&'m str> {
        let variables = model.variables.iter().enumerate();
        let unshown = variables.filter(|(index, _)| self.unshown.contains(index));
        unshown.map(|(_, (name, _))| name.as_str()).collect()
    }

    /// Counts the question that a step at the program's node asks.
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

    /// Notes the messages of a finished run.
    pub(super) fn note_messages(&mut self, run: &Run<'_>) {
        for entry in run.histories.values().flatten() {
            let received = entry.event.as_ref().and_then(|event| event.trigger.message());
            let sent = entry.sent().iter().map(|envelope| &envelope.message);
            self.occurred.extend(sent.chain(received).filter_map(Kind::of));
        }
    }

    /// Notes the variables that differ between two entries of the program's node, unless the line
    /// of the later entry shows their whole values.
    pub(super) fn note_unshown_changes(&mut self, before: &Entry, after: &Entry) {
        let (Some(old), Some(new)) = (&before.state.after.machine, &after.state.after.machine)
        else {
            return;
        };
        let shown = after.line.iter().flat_map(|line| &line.state);
        let whole: BTreeSet<usize> = shown
            .filter(|(_, pattern)| pattern.value().is_some())
            .map(|(index, _)| *index)
            .collect();
        for (index, (old, new)) in old.variables().iter().zip(new.variables()).enumerate() {
            if old != new && !whole.contains(&index) {
                self.unshown.insert(index);
            }
        }
    }
}
