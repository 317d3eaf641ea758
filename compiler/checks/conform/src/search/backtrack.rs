//! Chronological backtracking, for logs that have all events.
//!
//! A line that gives only a part of a message may refer to a message that is sent later. As in
//! dynamic partial-order reduction (C. Flanagan, P. Godefroid, 2005), such a line waits only if
//! some continuation has sent another message that fits it.
//!
//! The first pass backtracks as soon as a line has no way, and so can miss such a message. The
//! second pass therefore lets the other nodes go on first. A refusal is certain when the search has
//! no choice left.

use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

use evc_runtime::Loc;

use super::withdrawn::Withdrawn;
use super::{Progress, Queue, Search};
use crate::line::{Line, Statement};
use crate::refusal::{Certainty, Refusal};
use crate::run::entry::{Entry, Envelope, fingerprint};

/// A decision about the first line of a node.
struct Choice {
    line: Rc<Line>,
    /// The ways that are left, the next one last; `None` if the line was made to wait.
    others: Option<Vec<Entry>>,
    /// Whether there was more than one way, or the line might wait.
    is_open: bool,
    /// The lowest message number that the line could receive before this choice.
    awaited: u64,
}

/// The choices so far, and what is known about those that have failed.
#[derive(Default)]
pub struct Trail {
    choices: VecDeque<Choice>,
    /// The fingerprints of states without a continuation, by their numbers of explained lines.
    failed: BTreeSet<(usize, u64)>,
    withdrawn: Withdrawn,
    /// The farthest dead end, with the order of its earliest unexplained line, and the number of
    /// explained lines.
    farthest: Option<((u64, usize), Refusal)>,
    /// The number of steps at which the search stops.
    deadline: u64,
    /// Whether this is the second pass.
    pub is_thorough: bool,
    /// Whether a line that might wait was taken back.
    has_races: bool,
    /// Whether open choices or messages in flight were forgotten.
    pub is_truncated: bool,
}

impl Trail {
    /// Forgets the failures, because lines that were added since may send further messages.
    pub fn begin(&mut self) {
        self.failed.clear();
        self.withdrawn = Withdrawn::default();
        self.farthest = None;
        self.is_thorough = false;
    }

    /// Keeps only the last `count` choices.
    pub fn forget(&mut self, count: usize) {
        let old = self.choices.drain(..self.choices.len().saturating_sub(count));
        self.is_truncated |= old.into_iter().any(|choice| choice.is_open);
    }
}

/// Whether a line might be explained differently after more messages were sent.
fn may_wait(line: &Line) -> bool {
    let Statement::Receives(wanted) = &line.statement else { return false };
    line.is_optional || wanted.peer.is_none() || wanted.body.value().is_none()
}

impl Search<'_> {
    /// Takes the first way of a line, and remembers the others.
    pub(super) fn choose(&mut self, line: &Rc<Line>, mut ways: Vec<Entry>) -> Progress {
        let is_open = ways.len() > 1 || may_wait(line);
        if is_open && self.has_failed() {
            return Progress::DeadEnd;
        }
        ways.reverse();
        let awaited = self.queue(line.node).awaited;
        self.take(Choice { line: Rc::clone(line), others: Some(ways), is_open, awaited });
        Progress::Advanced
    }

    /// Takes the next way of a choice.
    fn take(&mut self, mut choice: Choice) {
        let node = choice.line.node;
        let way = choice.others.as_mut().and_then(Vec::pop).expect("there is a way");
        choice.others.iter_mut().for_each(Vec::shrink_to_fit);
        self.run.push(node, way);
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
        if is_farther && !self.trail.is_thorough {
            self.trail.farthest = Some((progress, Refusal::new(&self.run, &self.culprit())));
            self.trail.deadline = self.run.steps().saturating_add(self.options.steps_max);
        }
        if self.run.steps() >= self.trail.deadline {
            return Err(self.refusal(Certainty::Limited));
        }
        self.unblock();
        while let Some(choice) = self.trail.choices.pop_back() {
            let is_open = choice.is_open;
            self.undo(&choice);
            match &choice.others {
                Some(others) if !others.is_empty() => self.take(choice),
                Some(_) if self.has_race(&choice.line) => {
                    self.queue(choice.line.node).awaited = self.run.next_id();
                    self.trail.choices.push_back(Choice { others: None, ..choice });
                }
                _ => {
                    if is_open {
                        self.trail.failed.insert((self.explained(), self.fingerprint()));
                    }
                    continue;
                }
            }
            return Ok(());
        }
        if self.trail.has_races && !self.trail.is_thorough {
            self.trail.is_thorough = true;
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
        self.queue(node).awaited = choice.awaited;
        if choice.others.is_some() {
            let entry = self.run.pop(node);
            entry.sent().iter().for_each(|sent| self.trail.withdrawn.add(sent));
            self.queue(node).lines.push_front(Rc::clone(&choice.line));
        }
    }

    /// Whether a continuation has sent a message that fits a line and is not in flight now.
    fn has_race(&mut self, line: &Line) -> bool {
        let Statement::Receives(wanted) = &line.statement else { return false };
        if !may_wait(line) {
            return false;
        }
        self.trail.has_races = true;
        let present =
            self.run.inbox(line.node).fitting(wanted, |envelope| self.run.is_alive(envelope));
        let mut later = self.trail.withdrawn.fitting(line.node, wanted);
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
            let is_awaited = |sent: &&Rc<Envelope>| queue.awaited > 0 && sent.id >= queue.awaited;
            let awaited = inbox.all().rev().take_while(is_awaited).map(|sent| sent.fingerprint());
            let awaited = (queue.awaited > 0).then(|| awaited.fold(0, u64::wrapping_add));
            fingerprint(&(queue.lines.len(), self.run.state(*node), inbox.fingerprint, awaited))
        };
        fingerprint(&self.queues.iter().map(node).collect::<Vec<_>>())
    }

    fn refusal(&mut self, certainty: Certainty) -> Box<Refusal> {
        let (_, refusal) = self.trail.farthest.take().expect("the first dead end was recorded");
        Refusal { certainty, ..refusal }.into()
    }
}
