//! Inference of omitted events at a dead end. This module chooses the node whose history is edited,
//! and how far back.

use std::rc::Rc;

use evc_runtime::Loc;

use super::Search;
use super::repair::{Budget, Goal, Repair};
use super::stuttering::StutteringSend;
use crate::candidates::matching_inputs;
use crate::line::{Line, MessagePattern, Statement};

/// The budgets, in the order in which they are tried. Most missing events are close to the line
/// that reveals them, and most of the others need one edit.
const BUDGETS: [Budget; 9] = [
    Budget { lines: 0, messages: 48, states: 0, share: 1 },
    Budget { lines: 6, messages: 24, states: 0, share: 2 },
    Budget { lines: 60, messages: 24, states: 0, share: 2 },
    Budget { lines: 400, messages: 24, states: 0, share: 3 },
    Budget { lines: 0, messages: 48, states: 16, share: 20 },
    Budget { lines: 20, messages: 24, states: 16, share: 40 },
    Budget { lines: 0, messages: 96, states: 256, share: 100 },
    Budget { lines: 80, messages: 48, states: 64, share: 200 },
    Budget { lines: 400, messages: 64, states: 256, share: 400 },
];

/// The number of leading `BUDGETS` that count as cheap. They are tried before other nodes continue
/// with later lines.
const CHEAP_LEVELS: usize = 6;

/// The maximum number of nodes for which the expensive budgets are tried.
const COSTLY_NODES_MAX: usize = 2;

/// The number of a sender's states that are searched for an action that sends a missing message.
const SENDER_STATES_MAX: usize = 1_000;

/// The number of recent entries that are searched for an inferred receipt of a line's message.
const RECENT_ENTRIES: usize = 100;

impl Search<'_> {
    /// Tries to explain the earliest `line` with inferred events, before other nodes continue with
    /// later lines. Returns whether it succeeded.
    pub(super) fn infer_in_order(&mut self, line: &Rc<Line>) -> bool {
        if std::mem::replace(&mut self.queue_mut(line.node).is_deferred, true)
            || self.is_sent_later(line)
        {
            return false;
        }
        (0..CHEAP_LEVELS).any(|level| self.infer_events_for_line(line, level))
            || self.try_revise_input(line)
    }

    /// Tries to explain one line with inferred events when no node can continue. Returns whether it
    /// succeeded.
    pub(super) fn infer_at_dead_end(&mut self, due: u64) -> bool {
        let mut heads = self.first_pending_lines();
        heads.retain(|line| line.origin.order < due);
        // If a line waits for the send of another line, guessing that send does not help.
        heads.retain(|line| !self.is_sent_later(line));
        if self.is_one_file || heads.is_empty() {
            heads = self.first_pending_lines().into_iter().take(1).collect();
        }
        heads.sort_by_key(|line| {
            !self.is_one_file && matches!(line.statement, Statement::Receives(_))
        });
        (0..BUDGETS.len()).any(|level| {
            let count = if level < CHEAP_LEVELS { heads.len() } else { COSTLY_NODES_MAX };
            let mut first = heads.iter().take(count);
            level == CHEAP_LEVELS && first.clone().any(|line| self.try_revise_input(line))
                || first.any(|line| self.infer_events_for_line(line, level))
        })
    }

    /// Tries to replace a guessed input that contradicts `line`, unless the step limit is reached.
    /// Returns whether an input was replaced.
    fn try_revise_input(&mut self, line: &Line) -> bool {
        self.run.steps() < self.step_limit && self.revise_input(line)
    }

    /// Tries to explain `line` with inferred events, within the budget at index `level`. Returns
    /// whether it succeeded.
    fn infer_events_for_line(&mut self, line: &Rc<Line>, level: usize) -> bool {
        if self.run.steps() >= self.step_limit {
            return false;
        }
        let budget = BUDGETS.get(level).expect("each level has a budget");
        let is_found = self.make_message_available(line, budget, level >= CHEAP_LEVELS)
            && self.try_repair(line.node, Goal::Line(line), budget);
        if is_found {
            self.dequeue_line(line.node);
        }
        self.unblock_all_queues();
        is_found
    }

    /// Returns whether `line` is a receipt whose message upcoming lines will send: other nodes'
    /// next lines send at least as many such messages as this node's next lines receive.
    fn is_sent_later(&self, line: &Line) -> bool {
        let Statement::Receives(wanted) = &line.statement else { return false };
        let next = |node: Loc| {
            let lines = self.queues.get(&node).into_iter().flat_map(|queue| &queue.lines);
            lines.take(RECENT_ENTRIES).map(|line| &line.statement)
        };
        let is_alike = |other: &MessagePattern, peer: Option<Loc>| {
            other.kind == wanted.kind
                && other.body.overlaps(&wanted.body)
                && other.peer.zip(peer).is_none_or(|(a, b)| a == b)
        };
        let senders = self
            .run
            .model
            .nodes()
            .filter(|node| *node != line.node && wanted.peer.is_none_or(|it| it == *node));
        let sends = senders.flat_map(next).filter(
            |statement| matches!(statement, Statement::Sends(it) if is_alike(it, Some(line.node))),
        );
        let receipts = next(line.node).filter(
            |statement| matches!(statement, Statement::Receives(it) if is_alike(it, wanted.peer)),
        );
        sends.count() >= receipts.count()
    }

    /// If `line` is a receipt whose message is not in flight, tries to make some node send the
    /// message. Returns whether the line may now be explainable at its node. Unless `is_costly`, a
    /// message that an inferred event has received counts as available.
    fn make_message_available(&mut self, line: &Line, budget: &Budget, is_costly: bool) -> bool {
        let Statement::Receives(wanted) = &line.statement else { return true };
        if line.is_optional {
            return true;
        }
        let run = &self.run;
        let node = line.node;
        let recent = run.history(node).iter().rev().take(RECENT_ENTRIES);
        let mut taken =
            recent.filter(|entry| entry.line.is_none()).filter_map(|entry| entry.received());
        if !run.inbox(node).matching(wanted, |envelope| run.is_deliverable(envelope)).is_empty()
            || !matching_inputs(run.model, node, wanted).is_empty()
            || !is_costly && taken.any(|envelope| wanted.matches(&envelope.message, envelope.from))
        {
            return true;
        }
        let may_send =
            |sender: &Loc| *sender != node && wanted.peer.is_none_or(|peer| peer == *sender);
        let senders: Vec<Loc> = run.model.nodes().filter(may_send).collect();
        let send = MessagePattern { peer: Some(node), ..wanted.clone() };
        let omits = &self.options.omits;
        let stuttering_send = |sender: &Loc| {
            StutteringSend::find_latest(run, omits, *sender, &send, SENDER_STATES_MAX)
        };
        if let Some(stuttering) = senders.iter().find_map(stuttering_send) {
            stuttering.insert(&mut self.run);
            return true;
        }
        let is_sent =
            senders.into_iter().any(|sender| self.try_repair(sender, Goal::Send(&send), budget));
        is_sent || wanted.peer.is_none_or(|peer| peer == node)
    }

    /// Tries to reach `goal` by editing the inferred events in the recent history of `node`.
    /// Returns whether it succeeded.
    fn try_repair(&mut self, node: Loc, goal: Goal<'_>, budget: &Budget) -> bool {
        let upcoming: Vec<Rc<Line>> =
            self.queue_mut(node).lines.iter().take(RECENT_ENTRIES).cloned().collect();
        let steps = self.options.steps_max / 1_000 * budget.share;
        Repair::attempt(&mut self.run, &self.options.omits, node, goal, &upcoming, budget, steps)
    }
}
