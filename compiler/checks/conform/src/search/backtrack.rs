//! Chronological backtracking, for logs that have all events.
//!
//! A line that logs only a part of a message may refer to a message that is sent later. As in
//! dynamic partial-order reduction (C. Flanagan, P. Godefroid, 2005), such a line waits only if
//! some continuation has sent another message that matches it.
//!
//! The first pass backtracks as soon as a line has no candidate, and so can miss such a message.
//! The second pass therefore lets the other nodes continue first. A log is certainly rejected when
//! the search has no choice left.

use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

use evc_runtime::Loc;

use super::undone::UndoneSends;
use super::{Progress, Queue, Search};
use crate::line::{Line, Statement};
use crate::refusal::{Certainty, Refusal};
use crate::run::entry::Entry;
use crate::run::envelope::{Envelope, fingerprint};

/// A choice point: how the first unexplained line of a node was handled.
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
    /// The states from which the search has failed, each as its number of explained lines and its
    /// fingerprint.
    failed: BTreeSet<(usize, u64)>,
    undone: UndoneSends,
    /// The farthest dead end, with the order of its earliest unexplained line, and the number of
    /// explained lines.
    farthest: Option<((u64, usize), Refusal)>,
    /// The value of the step counter at which the search gives up.
    step_limit: u64,
    /// Whether this is the second pass.
    pub is_second_pass: bool,
    /// Whether backtracking has undone a line that could instead wait for a later message.
    has_races: bool,
    /// Whether `forget` has dropped choices with alternatives, or messages in flight.
    pub is_truncated: bool,
}

impl Trail {
    /// Clears the cache of failed states and the results of earlier backtracking, because newly
    /// added lines may send further messages.
    pub fn reset_for_new_lines(&mut self) {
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

/// Returns whether `line` is a receipt that might be explained differently once more messages have
/// been sent.
fn may_wait(line: &Line) -> bool {
    let Statement::Receives(wanted) = &line.statement else { return false };
    line.is_optional || wanted.peer.is_none() || wanted.body.exact_value().is_none()
}

impl Search<'_> {
    /// Explains `line` with the first of `candidates`, and keeps the others for backtracking.
    /// Reports a dead end if the search has already failed from this state.
    pub(super) fn choose_first_candidate(
        &mut self,
        line: &Rc<Line>,
        mut candidates: Vec<Entry>,
    ) -> Progress {
        let has_alternatives = candidates.len() > 1 || may_wait(line);
        if has_alternatives && self.is_known_dead_end() {
            return Progress::DeadEnd;
        }
        candidates.reverse();
        let min_message_id = self.queue_mut(line.node).min_message_id;
        self.take_next_candidate(Choice {
            line: Rc::clone(line),
            others: Some(candidates),
            has_alternatives,
            min_message_id,
        });
        Progress::Advanced
    }

    /// Appends the next untried candidate of `choice` to the run.
    fn take_next_candidate(&mut self, mut choice: Choice) {
        let node = choice.line.node;
        let candidate = choice.others.as_mut().and_then(Vec::pop).expect("there is a candidate");
        choice.others.iter_mut().for_each(Vec::shrink_to_fit);
        self.run.push(node, candidate);
        self.dequeue_line(node);
        if self.options.omits.is_empty() {
            self.trail.choices.push_back(choice);
        }
    }

    /// Undoes choices back to the latest one that has an alternative, and takes the alternative.
    pub(super) fn backtrack(&mut self) -> Result<(), Box<Refusal>> {
        let earliest =
            self.first_pending_lines().first().expect("a dead end has a line").origin.order;
        let progress = (earliest, self.explained_line_count());
        let is_farther = self.trail.farthest.as_ref().is_none_or(|(known, _)| progress > *known);
        if is_farther && !self.trail.is_second_pass {
            self.trail.farthest = Some((progress, Refusal::new(&self.run, &self.line_to_blame())));
            self.trail.step_limit = self.run.steps().saturating_add(self.options.steps_max);
        }
        if self.run.steps() >= self.trail.step_limit {
            return Err(self.take_farthest_refusal(Certainty::Limited));
        }
        self.unblock_all_queues();
        while let Some(choice) = self.trail.choices.pop_back() {
            let has_alternatives = choice.has_alternatives;
            self.undo_choice(&choice);
            match &choice.others {
                Some(others) if !others.is_empty() => self.take_next_candidate(choice),
                Some(_) if self.has_race(&choice.line) => {
                    self.queue_mut(choice.line.node).min_message_id = self.run.next_id();
                    self.trail.choices.push_back(Choice { others: None, ..choice });
                }
                _ => {
                    if has_alternatives {
                        self.trail.failed.insert((self.explained_line_count(), self.fingerprint()));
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
        Err(self.take_farthest_refusal(if self.trail.is_truncated {
            Certainty::Recent
        } else {
            Certainty::Certain
        }))
    }

    /// Reverts `choice`: undoes its entry, if it added one, and puts its line back in the queue.
    fn undo_choice(&mut self, choice: &Choice) {
        let node = choice.line.node;
        self.queue_mut(node).min_message_id = choice.min_message_id;
        if choice.others.is_some() {
            let entry = self.run.pop(node);
            for sent in entry.sent() {
                self.trail.undone.add(sent);
            }
            self.queue_mut(node).lines.push_front(Rc::clone(&choice.line));
        }
    }

    /// Returns whether a branch that backtracking has undone sent a message that matches `line` and
    /// is not in flight now.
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
        later.any(|sent| {
            present
                .iter()
                .all(|other| !other.has_same_content_and_target(sent) || other.from != sent.from)
        })
    }

    /// Returns whether the search has already failed from the current state.
    fn is_known_dead_end(&self) -> bool {
        if self.trail.failed.is_empty() {
            return false;
        }
        let explained = self.explained_line_count();
        let is_known =
            self.trail.failed.range((explained, 0)..=(explained, u64::MAX)).next().is_some();
        is_known && self.trail.failed.contains(&(explained, self.fingerprint()))
    }

    /// Returns a hash of everything that the rest of the search depends on.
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

    /// Takes the refusal that was recorded at the farthest dead end, and gives it `certainty`.
    fn take_farthest_refusal(&mut self, certainty: Certainty) -> Box<Refusal> {
        let (_, refusal) = self.trail.farthest.take().expect("the first dead end was recorded");
        Refusal { certainty, ..refusal }.into()
    }
}
