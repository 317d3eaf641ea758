//! Local repair: explains the last lines of one node again, with as few changes to its inferred
//! events as possible.
//!
//! The histories of the other nodes do not change. So the new history has to send every message
//! that they have received from the old history, and has to send it before receiving anything that
//! depends on it.
//!
//! The search is iterative deepening (R. Korf, 1985) on the edit distance. Repeating an inferred
//! event at its old position costs 0, and omitting or adding an event costs 1. An event costs more
//! if it is unlikely, or if it precedes a line that has a candidate without it.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use super::stuttering::StutteringSend;
use crate::candidates::{actions_that_may_send, candidates_for_line, known_inputs};
use crate::line::{Line, MessagePattern, Statement};
use crate::model::Kind;
use crate::run::Run;
use crate::run::entry::{Entry, Trigger};
use crate::run::envelope::{Envelope, fingerprint};

/// The maximum edit distance.
const DISTANCE_MAX: u32 = 12;

/// The cost of inferring a receipt if its send is also missing, or if a later line needs its
/// message.
const UNLIKELY: u32 = 2;

/// The limits of one attempt to repair the history of a node.
pub struct Budget {
    /// The number of lines that are explained again.
    pub lines: usize,
    /// The maximum number of messages in flight, and of actions, to try as an inferred event.
    pub messages: usize,
    /// The number of states of each other node in which stuttering actions are inferred.
    pub states: usize,
    /// The steps that the attempt may take, in thousandths of the search's limit.
    pub share: u64,
}

/// The goal of a repair: what the new history has to achieve.
#[derive(Clone, Copy)]
pub enum Goal<'a> {
    /// The history has to explain one more line.
    Line(&'a Rc<Line>),
    /// The history has to send one more message.
    Send(&'a MessagePattern),
}

/// A line, or the end of the history, with the events that were inferred before it.
#[derive(Default)]
struct Segment {
    inferred: Vec<Trigger>,
    line: Option<Rc<Line>>,
}

/// A position in the old history.
#[derive(Clone, Copy, Hash)]
struct Cursor {
    segment: usize,
    /// The number of the segment's inferred events that have been repeated or omitted so far.
    inferred: usize,
}

/// The causal dependencies of other nodes on the orphans: the received messages whose sends the
/// repair has undone.
#[derive(Default)]
struct Dependencies {
    /// Maps the ID of each orphan to its rank: its position in the order of sends, starting at 1.
    ranks: BTreeMap<u64, usize>,
    /// Maps the ID of each dependent message to the highest rank of an orphan in its causal past.
    messages: BTreeMap<u64, usize>,
    /// For each other node, pairs of a position and a rank, descending in both. The entries from
    /// that position on depend on the orphan with that rank.
    positions: BTreeMap<Loc, Vec<(usize, usize)>>,
}

/// The state of one attempt to repair the history of a node.
pub struct Repair<'a, 'm> {
    run: &'a mut Run<'m>,
    omits: &'a BTreeSet<Kind>,
    node: Loc,
    goal: Goal<'a>,
    budget: &'a Budget,
    segments: Rc<[Segment]>,
    /// The receipts in the node's lines, both in the repaired part and after it.
    logged: Vec<MessagePattern>,
    /// For each orphan, the inferred action that had sent it.
    causes: BTreeMap<u64, Message>,
    dependencies: Dependencies,
    /// The stuttering actions of other nodes, with their ranks. Computed on first use.
    stuttering_sends: Option<Rc<[(StutteringSend, usize)]>>,
    /// A hash of the received messages that match a logged receipt: the sum of their fingerprints.
    received: u64,
    /// The fingerprints of the visited states, each with the largest number of edits that were left
    /// in it.
    visited: BTreeMap<u64, u32>,
    step_limit: u64,
}

impl<'a, 'm> Repair<'a, 'm> {
    /// Tries to reach `goal` within `steps` steps by editing the inferred events in the recent
    /// history of `node`. Returns whether it succeeded; if not, the run is unchanged.
    pub fn attempt(
        run: &'a mut Run<'m>,
        omits: &'a BTreeSet<Kind>,
        node: Loc,
        goal: Goal<'a>,
        upcoming: &[Rc<Line>],
        budget: &'a Budget,
        steps: u64,
    ) -> bool {
        let old = undo_lines(run, node, budget.lines);
        let segments = split_into_segments(&old, goal);
        let lines = segments.iter().filter_map(|segment| segment.line.as_ref()).chain(upcoming);
        let logged = lines.filter_map(|line| match &line.statement {
            Statement::Receives(wanted) => Some(wanted.clone()),
            _ => None,
        });
        let mut causes = BTreeMap::new();
        for entry in &old {
            if let Some(Trigger::Action(action)) = entry.inferred_trigger() {
                causes.extend(entry.sent().iter().map(|sent| (sent.id, action.clone())));
            }
        }
        let mut repair = Self {
            logged: logged.collect(),
            dependencies: Dependencies::from_orphans(run, node),
            step_limit: run.steps().saturating_add(steps),
            segments: segments.into(),
            stuttering_sends: None,
            received: 0,
            visited: BTreeMap::new(),
            run,
            omits,
            node,
            goal,
            budget,
            causes,
        };
        let start = Cursor { segment: 0, inferred: 0 };
        let is_found =
            (0..=DISTANCE_MAX).any(|distance| repair.try_complete_history(start, distance));
        if !is_found {
            for entry in old {
                repair.run.insert(node, repair.run.history(node).len(), entry);
            }
        }
        is_found
    }

    /// Tries to complete the new history from `cursor` with at most `distance` edits. Returns
    /// whether it succeeded.
    fn try_complete_history(&mut self, cursor: Cursor, distance: u32) -> bool {
        let segments = Rc::clone(&self.segments);
        let Some(segment) = segments.get(cursor.segment) else {
            return self.run.orphans.is_empty();
        };
        if self.run.steps() >= self.step_limit || !self.mark_visited(cursor, distance) {
            return false;
        }
        let mut is_stuck = false;
        let is_found = match (segment.inferred.get(cursor.inferred), &segment.line) {
            (Some(trigger), _) => {
                let next = Cursor { inferred: cursor.inferred + 1, ..cursor };
                match self.repeated_trigger(trigger) {
                    Some(trigger) => {
                        self.try_entry(self.inferred_entry(trigger), next, distance)
                            || distance > 0 && self.try_complete_history(next, distance - 1)
                    }
                    None => self.try_complete_history(next, distance),
                }
            }
            (None, Some(line)) => {
                let next = Cursor { segment: cursor.segment + 1, inferred: 0 };
                let candidates = candidates_for_line(self.run, line, &|envelope| {
                    self.can_receive_causally(envelope)
                });
                is_stuck = candidates.is_empty();
                candidates.into_iter().any(|candidate| self.try_entry(candidate, next, distance))
            }
            (None, None) => {
                is_stuck = true;
                self.run.orphans.is_empty() && self.has_sent_goal_message()
            }
        };
        let Some(distance) = distance.checked_sub(u32::from(!is_stuck)) else { return is_found };
        is_found
            || self.try_adding_event(segment, cursor, distance)
            || self.try_adding_stuttering_send(segment, cursor, distance)
    }

    /// Marks the current state as visited. Returns whether it was unvisited, or was visited only
    /// with fewer than `distance` edits left.
    fn mark_visited(&mut self, cursor: Cursor, distance: u32) -> bool {
        self.run.count_step();
        let orphans: Vec<u64> = self.run.orphans.iter().map(|sent| sent.id).collect();
        let state = fingerprint(&(
            cursor,
            self.run.state(self.node),
            orphans,
            self.received,
            self.has_sent_goal_message(),
        ));
        let is_new = self.visited.get(&state).is_none_or(|known| *known < distance);
        if is_new {
            self.visited.insert(state, distance);
        }
        is_new
    }

    /// Appends an entry, and tries to complete the history. Undoes the entry if that fails.
    fn try_entry(&mut self, entry: Entry, cursor: Cursor, distance: u32) -> bool {
        if entry.fault().is_some() {
            return false;
        }
        let logged = entry.received().filter(|envelope| self.has_logged_receipt(envelope));
        let received = self.received;
        self.received = received.wrapping_add(logged.map_or(0, |envelope| envelope.fingerprint()));
        self.run.push(self.node, entry);
        if self.try_complete_history(cursor, distance) {
            return true;
        }
        self.run.pop(self.node);
        self.received = received;
        false
    }

    /// Tries each event that may be inferred at `cursor`, and returns whether one of them lets the
    /// history be completed within `distance` edits.
    fn try_adding_event(&mut self, segment: &Segment, cursor: Cursor, distance: u32) -> bool {
        if distance == 0 {
            return false;
        }
        self.inferable_events().into_iter().any(|trigger| {
            let is_needed =
                matches!(&trigger, Trigger::Receipt(envelope) if self.has_logged_receipt(envelope));
            let cost = if is_needed && !self.run.has_duplicates { UNLIKELY } else { 1 };
            let Some(rest) = distance.checked_sub(cost) else { return false };
            let entry = self.inferred_entry(trigger);
            self.is_relevant(&entry, segment) && self.try_entry(entry, cursor, rest)
        })
    }

    /// Tries to infer the receipt of a message at `cursor`, together with a stuttering action of
    /// another node that sends it. Returns whether the history could then be completed.
    fn try_adding_stuttering_send(
        &mut self,
        segment: &Segment,
        cursor: Cursor,
        distance: u32,
    ) -> bool {
        let Some(rest) = distance.checked_sub(UNLIKELY) else { return false };
        self.stuttering_sends().iter().any(|(stuttering, rank)| {
            if stuttering.envelope.receipts.get() > 0
                || !self.has_sent_up_to(*rank)
                || self.run.steps() >= self.step_limit
            {
                return false;
            }
            let entry = self.inferred_entry(Trigger::Receipt(Rc::clone(&stuttering.envelope)));
            if !self.is_relevant(&entry, segment) {
                return false;
            }
            stuttering.insert(self.run);
            let is_found = self.try_entry(entry, cursor, rest);
            if !is_found {
                stuttering.remove(self.run);
            }
            is_found
        })
    }

    /// Returns the stuttering actions of other nodes that send an omitted message to this node,
    /// each with its rank. The result is cached.
    fn stuttering_sends(&mut self) -> Rc<[(StutteringSend, usize)]> {
        let Self { run, omits, node, budget, dependencies, stuttering_sends, .. } = self;
        Rc::clone(stuttering_sends.get_or_insert_with(|| {
            let others = run.model.nodes().filter(|other| other != node);
            let all = others.flat_map(|other| {
                StutteringSend::find_all_to(run, omits, other, *node, budget.states)
            });
            let is_usable = |stuttering: &StutteringSend| {
                is_omitted(omits, &stuttering.envelope.message)
                    && stuttering.is_only_send_to_target()
            };
            let ranked = |stuttering: StutteringSend| {
                let rank = dependencies.rank_at(stuttering.node, stuttering.anchor_position(run));
                (stuttering, rank)
            };
            all.filter(is_usable).map(ranked).collect()
        }))
    }

    /// Returns the entry for the inferred event `trigger` in the node's current state.
    fn inferred_entry(&self, trigger: Trigger) -> Entry {
        self.run.evaluate_inferred_event(self.node, self.run.state(self.node), trigger)
    }

    /// Returns a trigger that repeats `trigger`, an inferred event of the old history, if that
    /// event is possible now.
    fn repeated_trigger(&self, trigger: &Trigger) -> Option<Trigger> {
        match trigger {
            Trigger::Receipt(old) => {
                let wanted = MessagePattern::exactly(&old.message, old.from);
                let allows = |sent: &Envelope| {
                    self.run.is_deliverable(sent) && self.can_receive_causally(sent)
                };
                self.run
                    .inbox(self.node)
                    .matching(&wanted, allows)
                    .into_iter()
                    .next()
                    .map(Trigger::Receipt)
            }
            Trigger::Action(action) => {
                self.current_offers().contains(action).then(|| trigger.clone())
            }
            _ => Some(trigger.clone()),
        }
    }

    fn current_offers(&self) -> Rc<[Message]> {
        self.run.offered_actions(self.node, self.run.state(self.node))
    }

    /// Returns the receipts, actions and inputs that may be inferred in the node's current state.
    fn inferable_events(&self) -> Vec<Trigger> {
        let Self { run, omits, node, budget, .. } = self;
        let model = run.model;
        let mut seen = BTreeSet::new();
        let arrived = run.inbox(*node).all().rev();
        let arrived = arrived.filter(|sent| {
            is_omitted(omits, &sent.message)
                && run.is_deliverable(sent)
                && self.can_receive_causally(sent)
        });
        let arrived = arrived.filter(|sent| seen.insert(&sent.message)).take(budget.messages);
        let mut all: Vec<Trigger> = arrived.cloned().map(Trigger::Receipt).collect();
        all.reverse();

        let mut actions: Vec<Message> =
            run.orphans.iter().filter_map(|sent| self.causes.get(&sent.id)).cloned().collect();
        let offers = self.current_offers();
        actions.retain(|action| offers.contains(action));
        if let Goal::Send(wanted) = self.goal {
            actions.extend(actions_that_may_send(run, *node, run.state(*node), wanted));
        }
        let changes = |action: &&Message| {
            Kind::of(action).is_some_and(|kind| model.declaration(kind).summary.may_change)
        };
        let mut changing = offers.iter().filter(changes).filter(|action| is_omitted(omits, action));
        actions.extend(changing.by_ref().take(budget.messages).cloned());
        all.extend(
            actions.into_iter().filter(|action| is_omitted(omits, action)).map(Trigger::Action),
        );

        all.extend(known_inputs(run, omits, *node).into_iter().map(Trigger::Input));
        all
    }

    /// Returns whether the inferred `entry` changes the state, or sends a message that the repair
    /// can use.
    fn is_relevant(&self, entry: &Entry, segment: &Segment) -> bool {
        let is_useful = |sent: &Rc<Envelope>| {
            let matches = |wanted: &MessagePattern| wanted.matches(&sent.message, Some(sent.to));
            sent.is_local()
                || self.run.orphans.iter().any(|orphan| orphan.has_same_content_and_target(sent))
                || matches!(self.goal, Goal::Send(wanted) if matches(wanted))
                || segment.line.as_ref().is_some_and(
                    |line| matches!(&line.statement, Statement::Sends(it) if matches(it)),
                )
        };
        !Rc::ptr_eq(&entry.state.after, &self.run.state(self.node).after)
            || entry.sent().iter().any(is_useful)
    }

    /// Returns whether the message that the goal requires is in flight. Returns `true` if the goal
    /// is not a send.
    fn has_sent_goal_message(&self) -> bool {
        let Goal::Send(wanted) = self.goal else { return true };
        let to = wanted.peer.expect("the message is for the node of a line");
        let receipt = MessagePattern { peer: Some(self.node), ..wanted.clone() };
        !self.run.inbox(to).matching(&receipt, |_| true).is_empty()
    }

    /// Returns whether some line of the node logs a receipt that matches `envelope`.
    fn has_logged_receipt(&self, envelope: &Envelope) -> bool {
        self.logged.iter().any(|wanted| wanted.matches(&envelope.message, envelope.from))
    }

    /// Returns whether the node can receive `envelope` without creating a cycle in the causal
    /// order.
    fn can_receive_causally(&self, envelope: &Envelope) -> bool {
        self.dependencies.messages.get(&envelope.id).is_none_or(|rank| self.has_sent_up_to(*rank))
    }

    /// Returns whether the new history has already resent all orphans up to `rank`.
    fn has_sent_up_to(&self, rank: usize) -> bool {
        self.run
            .orphans
            .iter()
            .all(|sent| self.dependencies.ranks.get(&sent.id).is_some_and(|other| *other > rank))
    }
}

fn is_omitted(omits: &BTreeSet<Kind>, message: &Message) -> bool {
    Kind::of(message).is_some_and(|kind| omits.contains(&kind))
}

/// Undoes the last `lines` lines of a node, with the inferred events before and after them. Returns
/// the undone entries in order.
fn undo_lines(run: &mut Run<'_>, node: Loc, lines: usize) -> Vec<Rc<Entry>> {
    let history = run.history(node).iter().enumerate().rev();
    let kept = history.filter(|(_, entry)| entry.line.is_some()).nth(lines).map_or(0, |(at, _)| at);
    let mut old: Vec<_> = (kept + 1..run.history(node).len()).map(|_| run.pop(node)).collect();
    old.reverse();
    old
}

/// Splits the undone entries `old` into segments, each of which ends with a line, and adds the
/// goal's line. The last segment has no line.
fn split_into_segments(old: &[Rc<Entry>], goal: Goal<'_>) -> Vec<Segment> {
    let mut segments = Vec::new();
    let mut open = Segment::default();
    for entry in old {
        open.inferred.extend(entry.inferred_trigger().cloned());
        open.line.clone_from(&entry.line);
        if open.line.is_some() {
            segments.push(std::mem::take(&mut open));
        }
    }
    if let Goal::Line(line) = goal {
        segments.push(Segment { line: Some(Rc::clone(line)), ..std::mem::take(&mut open) });
    }
    segments.push(open);
    segments
}

impl Dependencies {
    /// Computes which entries and messages of other nodes causally depend on the orphans of `node`.
    fn from_orphans(run: &Run<'_>, node: Loc) -> Self {
        let mut found = Self::default();
        for (index, orphan) in run.orphans.iter().enumerate().rev() {
            let rank = index + 1;
            found.ranks.insert(orphan.id, rank);
            let mut reached = vec![orphan];
            while let Some(envelope) = reached.pop() {
                let receipts = envelope.receipts.get() as usize;
                if envelope.to == node || receipts == 0 {
                    continue;
                }
                let history = run.history(envelope.to);
                let is_receipt = |entry: &Rc<Entry>| {
                    entry.received().is_some_and(|received| received.id == envelope.id)
                };
                let all = history.iter().enumerate().rev().filter(|(_, entry)| is_receipt(entry));
                // If `forget` has dropped a receipt, all entries may depend on it.
                let start = all.map(|(at, _)| at).nth(receipts - 1).unwrap_or(0);
                let positions = found.positions.entry(envelope.to).or_default();
                let end = positions.last().map_or(history.len(), |(at, _)| *at);
                if start < end {
                    positions.push((start, rank));
                    let sent = history.iter().take(end).skip(start).flat_map(|entry| entry.sent());
                    for sent in sent {
                        found.messages.insert(sent.id, rank);
                        reached.push(sent);
                    }
                }
            }
        }
        found
    }

    /// Returns the highest rank of an orphan in the causal past of the entry of `node` at
    /// `position`, or 0 if there is none.
    fn rank_at(&self, node: Loc, position: usize) -> usize {
        let mut positions = self.positions.get(&node).into_iter().flatten();
        positions.find(|(start, _)| *start <= position).map_or(0, |(_, rank)| *rank)
    }
}
