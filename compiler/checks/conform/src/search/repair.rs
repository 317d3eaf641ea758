//! Explains the last lines of one node again, with the least change to its inferred events.
//!
//! The histories of the other nodes do not change. So the new past has to send every message that
//! they have received from the old past, and has to send it before receiving anything that depends
//! on it. The search is iterative deepening (R. Korf, 1985) on the edit distance: repeating an
//! inferred event at its old place costs 0, and omitting or adding an event costs 1. An event costs
//! more if it is unlikely, or comes before a line that has a way without it.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use super::supply::Supply;
use crate::line::{Described, Line, Statement};
use crate::model::Kind;
use crate::run::Run;
use crate::run::entry::{Entry, Envelope, Trigger, fingerprint};
use crate::ways::{all_inputs, senders, ways};

/// The greatest edit distance.
const DISTANCE_MAX: u32 = 12;

/// The cost of inferring a receipt if its send is also missing, or if a later line needs its
/// message.
const UNLIKELY: u32 = 2;

/// The limits of one attempt.
pub struct Effort {
    /// The number of lines that are explained again.
    pub lines: usize,
    /// The greatest number of messages in flight, and of actions, to try as an inferred event.
    pub messages: usize,
    /// The number of states of each other node in which stuttering actions are inferred.
    pub states: usize,
    /// The steps that the attempt may take, in thousandths of the search's limit.
    pub share: u64,
}

/// What the new past has to achieve.
#[derive(Clone, Copy)]
pub enum Goal<'a> {
    /// It explains one more line.
    Line(&'a Rc<Line>),
    /// It sends one more message.
    Send(&'a Described),
}

/// A line, or the end of the history, with the events that were inferred before it.
#[derive(Default)]
struct Segment {
    inferred: Vec<Trigger>,
    line: Option<Rc<Line>>,
}

/// A place in the old past.
#[derive(Clone, Copy, Hash)]
struct Place {
    segment: usize,
    /// The number of the segment's inferred events that have been repeated or omitted so far.
    inferred: usize,
}

/// The causal order between the owed messages and the other nodes.
#[derive(Default)]
struct Dependencies {
    /// For the number of each owed message, its rank: its position in the order of sends, from 1.
    ranks: BTreeMap<u64, usize>,
    /// For other messages, the greatest rank of an owed message in their past.
    messages: BTreeMap<u64, usize>,
    /// For each other node, pairs of a position and a rank, descending in both. The entries from
    /// that position on depend on the owed message with that rank.
    positions: BTreeMap<Loc, Vec<(usize, usize)>>,
}

/// One attempt.
pub struct Repair<'a, 'm> {
    run: &'a mut Run<'m>,
    omits: &'a BTreeSet<Kind>,
    node: Loc,
    goal: Goal<'a>,
    effort: &'a Effort,
    segments: Rc<[Segment]>,
    /// The receipts that lines of the node state, in the new past and after it.
    stated: Vec<Described>,
    /// For owed messages, the actions that have sent them.
    causes: BTreeMap<u64, Message>,
    dependencies: Dependencies,
    /// The stuttering actions of other nodes, with their ranks. Computed on first use.
    supplies: Option<Rc<[(Supply, usize)]>>,
    /// The sum of the fingerprints of the stated messages that the new past has received.
    received: u64,
    /// The fingerprints of visited states, with the greatest distance that was left in each.
    visited: BTreeMap<u64, u32>,
    deadline: u64,
}

impl<'a, 'm> Repair<'a, 'm> {
    /// Tries to reach a goal within a number of steps. If it fails, the run is as before.
    pub fn attempt(
        run: &'a mut Run<'m>,
        omits: &'a BTreeSet<Kind>,
        node: Loc,
        goal: Goal<'a>,
        upcoming: &[Rc<Line>],
        effort: &'a Effort,
        steps: u64,
    ) -> bool {
        let old = take_back(run, node, effort.lines);
        let segments = segments(&old, goal);
        let lines = segments.iter().filter_map(|segment| segment.line.as_ref()).chain(upcoming);
        let stated = lines.filter_map(|line| match &line.statement {
            Statement::Receives(wanted) => Some(wanted.clone()),
            _ => None,
        });
        let mut causes = BTreeMap::new();
        for entry in &old {
            if let Some(Trigger::Action(action)) = entry.inferred() {
                causes.extend(entry.sent().iter().map(|sent| (sent.id, action.clone())));
            }
        }
        let mut repair = Self {
            stated: stated.collect(),
            dependencies: Dependencies::of(run, node),
            deadline: run.steps().saturating_add(steps),
            segments: segments.into(),
            supplies: None,
            received: 0,
            visited: BTreeMap::new(),
            run,
            omits,
            node,
            goal,
            effort,
            causes,
        };
        let start = Place { segment: 0, inferred: 0 };
        let is_found = (0..=DISTANCE_MAX).any(|distance| repair.search(start, distance));
        if !is_found {
            for entry in old {
                repair.run.insert(node, repair.run.history(node).len(), entry);
            }
        }
        is_found
    }

    /// Whether the history can be completed from a place, with at most `distance` edits. If so,
    /// completes it.
    fn search(&mut self, place: Place, distance: u32) -> bool {
        let segments = Rc::clone(&self.segments);
        let Some(segment) = segments.get(place.segment) else { return self.run.owed.is_empty() };
        if self.run.steps() >= self.deadline || !self.is_new(place, distance) {
            return false;
        }
        let mut is_stuck = false;
        let is_found = match (segment.inferred.get(place.inferred), &segment.line) {
            (Some(trigger), _) => {
                let next = Place { inferred: place.inferred + 1, ..place };
                match self.again(trigger) {
                    Some(trigger) => {
                        self.continues(self.inferred(trigger), next, distance)
                            || distance > 0 && self.search(next, distance - 1)
                    }
                    None => self.search(next, distance),
                }
            }
            (None, Some(line)) => {
                let next = Place { segment: place.segment + 1, inferred: 0 };
                let ways = ways(self.run, line, &|envelope| self.is_causal(envelope));
                is_stuck = ways.is_empty();
                ways.into_iter().any(|way| self.continues(way, next, distance))
            }
            (None, None) => {
                is_stuck = true;
                self.run.owed.is_empty() && self.has_sent()
            }
        };
        let Some(distance) = distance.checked_sub(u32::from(!is_stuck)) else { return is_found };
        is_found
            || self.add_event(segment, place, distance)
            || self.add_supply(segment, place, distance)
    }

    /// Whether the search has not been in this state with as many edits left.
    fn is_new(&mut self, place: Place, distance: u32) -> bool {
        self.run.count_step();
        let owed: Vec<u64> = self.run.owed.iter().map(|sent| sent.id).collect();
        let state =
            fingerprint(&(place, self.run.state(self.node), owed, self.received, self.has_sent()));
        let is_new = self.visited.get(&state).is_none_or(|known| *known < distance);
        if is_new {
            self.visited.insert(state, distance);
        }
        is_new
    }

    /// Whether the history can be completed after an entry.
    fn continues(&mut self, entry: Entry, place: Place, distance: u32) -> bool {
        if entry.fault().is_some() {
            return false;
        }
        let stated = entry.received().filter(|envelope| self.is_stated(envelope));
        let received = self.received;
        self.received = received.wrapping_add(stated.map_or(0, |envelope| envelope.fingerprint()));
        self.run.push(self.node, entry);
        if self.search(place, distance) {
            return true;
        }
        self.run.pop(self.node);
        self.received = received;
        false
    }

    /// Infers one more event at a place.
    fn add_event(&mut self, segment: &Segment, place: Place, distance: u32) -> bool {
        if distance == 0 {
            return false;
        }
        self.candidates().into_iter().any(|trigger| {
            let is_needed =
                matches!(&trigger, Trigger::Receipt(envelope) if self.is_stated(envelope));
            let cost = if is_needed && !self.run.has_duplicates { UNLIKELY } else { 1 };
            let Some(rest) = distance.checked_sub(cost) else { return false };
            let entry = self.inferred(trigger);
            self.matters(&entry, segment) && self.continues(entry, place, rest)
        })
    }

    /// Infers the receipt of a message at a place, and a stuttering action that sends the message.
    fn add_supply(&mut self, segment: &Segment, place: Place, distance: u32) -> bool {
        let Some(rest) = distance.checked_sub(UNLIKELY) else { return false };
        self.supplies().iter().any(|(supply, rank)| {
            if supply.envelope.receipts.get() > 0
                || !self.has_sent_up_to(*rank)
                || self.run.steps() >= self.deadline
            {
                return false;
            }
            let entry = self.inferred(Trigger::Receipt(Rc::clone(&supply.envelope)));
            if !self.matters(&entry, segment) {
                return false;
            }
            supply.insert(self.run);
            let is_found = self.continues(entry, place, rest);
            if !is_found {
                supply.remove(self.run);
            }
            is_found
        })
    }

    fn supplies(&mut self) -> Rc<[(Supply, usize)]> {
        let Self { run, omits, node, effort, dependencies, supplies, .. } = self;
        Rc::clone(supplies.get_or_insert_with(|| {
            let others = run.model.nodes().filter(|other| other != node);
            let all = others.flat_map(|other| Supply::all(run, omits, other, *node, effort.states));
            let is_usable =
                |supply: &Supply| is_omitted(omits, &supply.envelope.message) && supply.is_alone();
            let ranked = |supply: Supply| {
                let rank = dependencies.rank_at(supply.node, supply.position(run));
                (supply, rank)
            };
            all.filter(is_usable).map(ranked).collect()
        }))
    }

    fn inferred(&self, trigger: Trigger) -> Entry {
        self.run.inferred(self.node, self.run.state(self.node), trigger)
    }

    /// The trigger with which an inferred event of the old past can happen now.
    fn again(&self, trigger: &Trigger) -> Option<Trigger> {
        match trigger {
            Trigger::Receipt(old) => {
                let wanted = Described::exactly(&old.message, old.from);
                let allows = |sent: &Envelope| self.run.is_alive(sent) && self.is_causal(sent);
                self.run
                    .inbox(self.node)
                    .fitting(&wanted, allows)
                    .into_iter()
                    .next()
                    .map(Trigger::Receipt)
            }
            Trigger::Action(action) => self.offers().contains(action).then(|| trigger.clone()),
            _ => Some(trigger.clone()),
        }
    }

    fn offers(&self) -> Rc<[Message]> {
        self.run.offers(self.node, self.run.state(self.node))
    }

    /// The events that may be inferred now.
    fn candidates(&self) -> Vec<Trigger> {
        let Self { run, omits, node, effort, .. } = self;
        let model = run.model;
        let mut seen = BTreeSet::new();
        let arrived = run.inbox(*node).all().rev();
        let arrived = arrived.filter(|sent| {
            is_omitted(omits, &sent.message) && run.is_alive(sent) && self.is_causal(sent)
        });
        let arrived = arrived.filter(|sent| seen.insert(&sent.message)).take(effort.messages);
        let mut all: Vec<Trigger> = arrived.cloned().map(Trigger::Receipt).collect();
        all.reverse();

        let mut actions: Vec<Message> =
            run.owed.iter().filter_map(|sent| self.causes.get(&sent.id)).cloned().collect();
        let offers = self.offers();
        actions.retain(|action| offers.contains(action));
        if let Goal::Send(wanted) = self.goal {
            actions.extend(senders(run, *node, run.state(*node), wanted));
        }
        let changes = |action: &&Message| {
            Kind::of(action).is_some_and(|kind| model.of(kind).summary.may_change)
        };
        let mut changing = offers.iter().filter(changes).filter(|action| is_omitted(omits, action));
        actions.extend(changing.by_ref().take(effort.messages).cloned());
        all.extend(
            actions.into_iter().filter(|action| is_omitted(omits, action)).map(Trigger::Action),
        );

        all.extend(all_inputs(run, omits, *node).into_iter().map(Trigger::Input));
        all
    }

    /// Whether an inferred event changes the state, or sends something that is of use.
    fn matters(&self, entry: &Entry, segment: &Segment) -> bool {
        let is_of_use = |sent: &Rc<Envelope>| {
            let fits = |wanted: &Described| wanted.fits(&sent.message, Some(sent.to));
            sent.is_local()
                || self.run.owed.iter().any(|owed| owed.is_like(sent))
                || matches!(self.goal, Goal::Send(wanted) if fits(wanted))
                || segment
                    .line
                    .as_ref()
                    .is_some_and(|line| matches!(&line.statement, Statement::Sends(it) if fits(it)))
        };
        !Rc::ptr_eq(&entry.state.after, &self.run.state(self.node).after)
            || entry.sent().iter().any(is_of_use)
    }

    /// Whether the message of the goal is in flight; true if the goal is not a send.
    fn has_sent(&self) -> bool {
        let Goal::Send(wanted) = self.goal else { return true };
        let to = wanted.peer.expect("the message is for the node of a line");
        let receipt = Described { peer: Some(self.node), ..wanted.clone() };
        !self.run.inbox(to).fitting(&receipt, |_| true).is_empty()
    }

    fn is_stated(&self, envelope: &Envelope) -> bool {
        self.stated.iter().any(|wanted| wanted.fits(&envelope.message, envelope.from))
    }

    /// Whether the node can receive a message without a cycle in the causal order.
    fn is_causal(&self, envelope: &Envelope) -> bool {
        self.dependencies.messages.get(&envelope.id).is_none_or(|rank| self.has_sent_up_to(*rank))
    }

    fn has_sent_up_to(&self, rank: usize) -> bool {
        self.run
            .owed
            .iter()
            .all(|sent| self.dependencies.ranks.get(&sent.id).is_some_and(|other| *other > rank))
    }
}

fn is_omitted(omits: &BTreeSet<Kind>, message: &Message) -> bool {
    Kind::of(message).is_some_and(|kind| omits.contains(&kind))
}

/// Takes back the last `lines` lines of a node, with the events that were inferred after the line
/// before them. Returns these entries in order.
fn take_back(run: &mut Run<'_>, node: Loc, lines: usize) -> Vec<Rc<Entry>> {
    let history = run.history(node).iter().enumerate().rev();
    let kept = history.filter(|(_, entry)| entry.line.is_some()).nth(lines).map_or(0, |(at, _)| at);
    let mut old: Vec<_> = (kept + 1..run.history(node).len()).map(|_| run.pop(node)).collect();
    old.reverse();
    old
}

fn segments(old: &[Rc<Entry>], goal: Goal<'_>) -> Vec<Segment> {
    let mut segments = Vec::new();
    let mut open = Segment::default();
    for entry in old {
        open.inferred.extend(entry.inferred().cloned());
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
    /// Follows the owed messages of a node through the histories of the others.
    fn of(run: &Run<'_>, node: Loc) -> Self {
        let mut found = Self::default();
        for (index, owed) in run.owed.iter().enumerate().rev() {
            let rank = index + 1;
            found.ranks.insert(owed.id, rank);
            let mut reached = vec![owed];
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
                // If a receipt is forgotten, all entries may depend on it.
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

    /// The greatest rank of an owed message in the past of an entry; 0 if there is none.
    fn rank_at(&self, node: Loc, position: usize) -> usize {
        let mut positions = self.positions.get(&node).into_iter().flatten();
        positions.find(|(start, _)| *start <= position).map_or(0, |(_, rank)| *rank)
    }
}
