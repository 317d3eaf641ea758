//! Chronological backtracking, for logs that have all events.
//!
//! A line that gives only a part of a message may refer to a message that is sent later. As in
//! dynamic partial-order reduction (C. Flanagan, P. Godefroid, 2005), such a line waits only if
//! some continuation has sent another message that matches it.
//!
//! The first pass backtracks as soon as a line has no candidate, and so can miss such a message.
//! The second pass therefore lets the other nodes go on first. A refusal is certain when the search
//! has no choice left.

use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

use evc_runtime::Loc;

use super::undone::UndoneSends;
use super::{Progress, Queue, Search};
use crate::line::{Line, Statement};
use crate::refusal::{Certainty, Refusal};
use crate::run::entry::Entry;
use crate::run::envelope::{Envelope, fingerprint};

/// A decision about the first line of a node.
struct Choice {
    line: Rc<Line>,
    /// The untried candidates, the next one last; `None` if the decision was that the line waits.
    others: Option<Vec<Entry>>,
    /// Whether the line had several candidates, or might wait.
    has_alternatives: bool,
    /// The queue's `min_message_id` before this choice.
    min_message_id: u64,
}

/// The stack of choices, and a cache of the states from which the search has failed.
#[derive(Default)]
pub struct Trail {
    choices: VecDeque<Choice>,
    /// The fingerprints of states without a continuation, by their numbers of explained lines.
    failed: BTreeSet<(usize, u64)>,
    undone: UndoneSends,
    /// The farthest dead end, with the order of its earliest unexplained line, and the number of
    /// explained lines.
    farthest: Option<((u64, usize), Refusal)>,
    /// The value of the step counter at which the search gives up.
    step_limit: u64,
    /// Whether this is the second pass.
    pub is_second_pass: bool,
    /// Whether a line that might wait was undone.
    has_races: bool,
    /// Whether `forget` has dropped choices with alternatives, or messages in flight.
    pub is_truncated: bool,
}

impl Trail {
    /// Clears the cache of failures, because newly added lines may send further messages.
    pub fn begin(&mut self) {
        self.failed.clear();
        self.undone = UndoneSends::default();
        self.farthest = None;
        self.is_second_pass = false;
    }

    /// Keeps only the last `count` choices.
    pub fn forget(&mut self, count: usize) {
        let old = self.choices.drain(..self.choices.len().saturating_sub(count));
        self.is_truncated |= old.into_iter().any(|choice| choice.has_alternatives);
    }
}

/// Whether a line might be explained differently after more messages were sent.
fn may_wait(line: &Line) -> bool {
    let Statement::Receives(wanted) = &line.statement else { return false };
    line.is_optional || wanted.peer.is_none() || wanted.body.value().is_none()
}

impl Search<'_> {
    /// Takes the first candidate of a line, and remembers the others.
    pub(super) fn choose(&mut self, line: &Rc<Line>, mut candidates: Vec<Entry>) -> Progress {
        let has_alternatives = candidates.len() > 1 || may_wait(line);
        if has_alternatives && self.has_failed() {
            return Progress::DeadEnd;
        }
        candidates.reverse();
        let min_message_id = self.queue(line.node).min_message_id;
        self.take(Choice {
            line: Rc::clone(line),
            others: Some(candidates),
            has_alternatives,
            min_message_id,
        });
        Progress::Advanced
    }

    /// Takes the next candidate of a choice.
    fn take(&mut self, mut choice: Choice) {
        let node = choice.line.node;
        let candidate = choice.others.as_mut().and_then(Vec::pop).expect("there is a candidate");
        choice.others.iter_mut().for_each(Vec::shrink_to_fit);
        self.run.push(node, candidate);
        self.dequeue(node);
        if self.options.omits.is_empty() {
            self.trail.choices.push_back(choice);
        }
    }

    /// Undoes choices back to the latest one that has an alternative, and takes the alternative.
    pub(super) fn backtrack(&mut self) -> Result<(), Box<Refusal>> {
        let earliest = self.heads().first().expect("a dead end has a line").origin.order;
        let progress = (earliest, self.explained());
        let is_farther = self.trail.farthest.as_ref().is_none_or(|(known, _)| progress > *known);
        if is_farther && !self.trail.is_second_pass {
            self.trail.farthest = Some((progress, Refusal::new(&self.run, &self.culprit())));
            self.trail.step_limit = self.run.steps().saturating_add(self.options.steps_max);
        }
        if self.run.steps() >= self.trail.step_limit {
            return Err(self.refusal(Certainty::Limited));
        }
        self.unblock();
        while let Some(choice) = self.trail.choices.pop_back() {
            let has_alternatives = choice.has_alternatives;
            self.undo(&choice);
            match &choice.others {
                Some(others) if !others.is_empty() => self.take(choice),
                Some(_) if self.has_race(&choice.line) => {
                    self.queue(choice.line.node).min_message_id = self.run.next_id();
                    self.trail.choices.push_back(Choice { others: None, ..choice });
                }
                _ => {
                    if has_alternatives {
                        self.trail.failed.insert((self.explained(), self.fingerprint()));
                    }
                    continue;
                }
            }
            return Ok(());
        }
        if self.trail.has_races && !self.trail.is_second_pass {
            self.trail.is_second_pass = true;
            self.trail.failed.clear();
            return Ok(());
        }
        Err(self.refusal(if self.trail.is_truncated {
            Certainty::Recent
        } else {
            Certainty::Certain
        }))
    }

    fn undo(&mut self, choice: &Choice) {
        let node = choice.line.node;
        self.queue(node).min_message_id = choice.min_message_id;
        if choice.others.is_some() {
            let entry = self.run.pop(node);
            entry.sent().iter().for_each(|sent| self.trail.undone.add(sent));
            self.queue(node).lines.push_front(Rc::clone(&choice.line));
        }
    }

    /// Whether an undone continuation has sent a message that matches a line and is not in flight
    /// now.
    fn has_race(&mut self, line: &Line) -> bool {
        let Statement::Receives(wanted) = &line.statement else { return false };
        if !may_wait(line) {
            return false;
        }
        self.trail.has_races = true;
        let present = self
            .run
            .inbox(line.node)
            .matching(wanted, |envelope| self.run.is_deliverable(envelope));
        let mut later = self.trail.undone.matching(line.node, wanted);
        later
            .any(|sent| present.iter().all(|other| !other.is_like(sent) || other.from != sent.from))
    }

    /// Whether the current state was found to have no continuation.
    fn has_failed(&self) -> bool {
        if self.trail.failed.is_empty() {
            return false;
        }
        let explained = self.explained();
        let is_known =
            self.trail.failed.range((explained, 0)..=(explained, u64::MAX)).next().is_some();
        is_known && self.trail.failed.contains(&(explained, self.fingerprint()))
    }

    /// A hash of everything that the rest of the search depends on.
    fn fingerprint(&self) -> u64 {
        self.run.count_step();
        let node = |(node, queue): (&Loc, &Queue)| {
            let inbox = self.run.inbox(*node);
            let is_awaited =
                |sent: &&Rc<Envelope>| queue.min_message_id > 0 && sent.id >= queue.min_message_id;
            let awaited = inbox.all().rev().take_while(is_awaited).map(|sent| sent.fingerprint());
            let awaited = (queue.min_message_id > 0).then(|| awaited.fold(0, u64::wrapping_add));
            fingerprint(&(queue.lines.len(), self.run.state(*node), inbox.fingerprint, awaited))
        };
        fingerprint(&self.queues.iter().map(node).collect::<Vec<_>>())
    }

    fn refusal(&mut self, certainty: Certainty) -> Box<Refusal> {
        let (_, refusal) = self.trail.farthest.take().expect("the first dead end was recorded");
        Refusal { certainty, ..refusal }.into()
    }
}
