//! Counts the random runs that reach each condition and each handler.
//!
//! A run reaches a handler if one of its messages or actions occurs at a node that has the handler.

use evc_reference::Reference;
use evc_reference::handlers::PlacedHandler;
use evc_runtime::{Header, Loc};
use serde::{Deserialize, Serialize};

use crate::Deployment;

/// The number of least-reached handlers that the report lists.
const RAREST_HANDLERS: usize = 5;

/// The numbers of runs that have reached each condition and each handler.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Reached {
    /// The number of runs that were counted.
    runs: u64,
    conditions: Vec<ConditionCount>,
    handlers: Vec<HandlerCount>,
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
struct ConditionCount {
    condition: String,
    reached: u64,
    not_evaluated: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
struct HandlerCount {
    process: String,
    on: String,
    reached: u64,
}

impl HandlerCount {
    /// Returns whether both counts are for the same handler of the same process.
    fn is_same_handler(&self, other: &Self) -> bool {
        self.process == other.process && self.on == other.on
    }
}

impl Reached {
    /// Whether there is nothing to report.
    pub fn is_empty(&self) -> bool {
        self.runs == 0 || self.conditions.is_empty() && self.handlers.is_empty()
    }

    /// Adds the counts of other runs. Runs with other Byzantine nodes may have other handlers.
    pub fn merge(&mut self, Self { runs, conditions, handlers }: Self) {
        self.runs += runs;
        for other in conditions {
            match self.conditions.iter_mut().find(|own| own.condition == other.condition) {
                Some(own) => {
                    own.reached += other.reached;
                    own.not_evaluated += other.not_evaluated;
                }
                None => self.conditions.push(other),
            }
        }
        for other in handlers {
            match self.handlers.iter_mut().find(|own| own.is_same_handler(&other)) {
                Some(own) => own.reached += other.reached,
                None => self.handlers.push(other),
            }
        }
    }

    /// Formats the report: one line with all conditions, and one with the least-reached handlers. A
    /// line without entries is left out.
    pub fn to_text(&self) -> String {
        if self.is_empty() {
            return String::new();
        }
        let runs = evc_base::count_with_noun(self.runs, "run");
        let mut conditions = Vec::new();
        for ConditionCount { condition, reached, not_evaluated } in &self.conditions {
            let mut words = format!("`{condition}` in {reached} of {runs}");
            if *not_evaluated > 0 {
                words.push_str(&format!(" (not evaluated in {not_evaluated})"));
            }
            conditions.push(words);
        }
        let mut rarest: Vec<&HandlerCount> = self.handlers.iter().collect();
        rarest.sort_by_key(|handler| handler.reached);
        rarest.truncate(RAREST_HANDLERS);
        let words = |HandlerCount { process, on, reached }: &HandlerCount| {
            format!("`on {on}` of `{process}` in {reached} of {runs}")
        };
        let handlers: Vec<String> = rarest.into_iter().map(words).collect();
        let mut text = String::new();
        for (title, items) in
            [("conditions reached", conditions), ("handlers reached least often", handlers)]
        {
            if !items.is_empty() {
                text.push_str(&format!("{title}: {}\n", items.join(", ")));
            }
        }
        text
    }
}

/// A kind of event that reaches a handler.
struct Trigger {
    node: Loc,
    header: Header,
    /// The index of the handler.
    handler: usize,
}

/// Counts how many runs of one deployment reach each condition and each handler.
pub struct Counter {
    reached: Reached,
    triggers: Vec<Trigger>,
}

impl Counter {
    /// Creates a counter for all handlers of `deployment`, and for the named `conditions`.
    pub fn new(deployment: &Deployment, reference: &Reference, conditions: Vec<String>) -> Self {
        let unreached = |condition| ConditionCount { condition, reached: 0, not_evaluated: 0 };
        let conditions = conditions.into_iter().map(unreached).collect();
        let nodes: Vec<Loc> = deployment.config.internal().collect();
        let mut handlers: Vec<HandlerCount> = Vec::new();
        let mut triggers = Vec::new();
        for PlacedHandler { handler: found, include, .. } in reference.placed_handlers(&nodes) {
            // Handlers with the same name count as one, because a report cannot tell them apart.
            let include = include.map(|id| format!("{}_", reference.hir()[id].name));
            let process = include.unwrap_or_default() + &found.process;
            let count = HandlerCount { process, on: found.class, reached: 0 };
            let known = handlers.iter().position(|other| other.is_same_handler(&count));
            let handler = known.unwrap_or(handlers.len());
            if known.is_none() {
                handlers.push(count);
            }
            for header in found.messages.iter().map(|message| reference.header(*message)) {
                let trigger = |node: &Loc| Trigger { node: *node, header: header.clone(), handler };
                triggers.extend(found.nodes.iter().map(trigger));
            }
        }
        Self { reached: Reached { runs: 0, conditions, handlers }, triggers }
    }

    /// Counts one run, given the node and header of each of its `events`. `conditions` says for
    /// each condition whether the run reached it, or has `None` if that is unknown.
    pub fn count_run<'h>(
        &mut self,
        events: impl Iterator<Item = (Loc, &'h Header)>,
        conditions: &[Option<bool>],
    ) {
        let reached = &mut self.reached;
        assert_eq!(conditions.len(), reached.conditions.len(), "each condition has a result");
        reached.runs += 1;
        for (count, is_reached) in reached.conditions.iter_mut().zip(conditions) {
            count.reached += u64::from(*is_reached == Some(true));
            count.not_evaluated += u64::from(is_reached.is_none());
        }
        // Most handlers are reached early, so most events are compared with few triggers.
        let mut awaited: Vec<&Trigger> = self.triggers.iter().collect();
        for (node, header) in events {
            while let Some(found) =
                awaited.iter().find(|it| it.node == node && it.header == *header)
            {
                let handler = found.handler;
                reached.handlers.get_mut(handler).expect("a trigger has a handler").reached += 1;
                awaited.retain(|trigger| trigger.handler != handler);
            }
            if awaited.is_empty() {
                break;
            }
        }
    }

    /// Returns the counts for all runs so far.
    pub fn into_reached(self) -> Reached {
        self.reached
    }
}
