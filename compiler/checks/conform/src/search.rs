//! The search for a run that explains a log.
//!
//! The search takes the earliest line that has a candidate, so the receipt of a message waits for
//! its send. At a dead end, it goes back to the latest choice (`backtrack`) or, if the log may omit
//! events, edits the history of a node (`infer`).

mod backtrack;
mod infer;
mod repair;
mod revise;
mod stuttering;
mod undone;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use crate::candidates::candidates_for_line;
use crate::explanation::Explanation;
use crate::line::{Line, Origin, Statement};
use crate::model::{Kind, Model};
use crate::refusal::{Certainty, Refusal, Split};
use crate::run::Run;
use crate::run::envelope::Envelope;
use crate::timestamp::Timestamp;
use backtrack::Trail;

/// The limit on the steps of all inference in a log: `INFERENCE_FACTOR` times the limit at one dead
/// end, plus `STEPS_PER_LINE` for each line.
const INFERENCE_FACTOR: u64 = 4;
const STEPS_PER_LINE: u64 = 200;

/// The options of a search.
#[derive(Clone, Debug)]
pub struct Options {
    /// The kinds of messages whose events the log may omit.
    pub omits: BTreeSet<Kind>,
    /// Whether a message may be received several times.
    pub has_duplicates: bool,
    /// The number of steps that the search may take without getting further in the log.
    pub steps_max: u64,
}

impl Default for Options {
    fn default() -> Self {
        Self { omits: BTreeSet::new(), has_duplicates: false, steps_max: 1_000_000 }
    }
}

/// A kind of message whose sends a node has logged after later events.
#[derive(Clone, Debug)]
pub struct LoggedLate {
    /// The node.
    pub node: Loc,
    /// The name of the message.
    pub name: String,
    /// Whether some send of this kind was never logged. A stale message may then be mistaken for
    /// the missing one.
    pub lacks_line: bool,
}

/// The lines of a node that are not explained yet.
#[derive(Default)]
struct Queue {
    lines: VecDeque<Rc<Line>>,
    /// If the first line had no candidate when it was last tried, the value of the inbox's
    /// `additions` at that time.
    blocked_at: Option<u64>,
    /// The lowest ID of a message that the first line may receive. It is above 0 if the line has to
    /// wait for a later send.
    min_message_id: u64,
    /// Whether `infer_in_order` has already been tried for the first line.
    is_deferred: bool,
}

/// An incremental search: lines can be added between the calls of [`Self::explain`].
pub struct Search<'m> {
    pub(crate) run: Run<'m>,
    options: Options,
    queues: BTreeMap<Loc, Queue>,
    trail: Trail,
    /// The number of lines that were added.
    added: usize,
    /// Whether all lines come from one file. If so, they are probably in the order of the events.
    is_one_file: bool,
    /// The latest line that was added for each node.
    latest: BTreeMap<Loc, (Origin, Option<Timestamp>)>,
    split: Option<Split>,
    /// The value of the step counter at which inference gives up.
    step_limit: u64,
    /// The replacements of guessed inputs so far, so that none is repeated. Each consists of the
    /// order of the line that needed it, the index of the event, and the new input.
    revisions: BTreeSet<(u64, usize, Message)>,
}

/// The result of trying the first line of each node.
enum Progress {
    Advanced,
    /// All lines that are due are explained.
    Finished,
    DeadEnd,
}

impl<'m> Search<'m> {
    /// Creates a search to which no lines have been added yet.
    pub fn new(model: &'m Model, options: Options) -> Self {
        Self {
            run: Run::new(model, options.has_duplicates),
            queues: model.nodes().map(|node| (node, Queue::default())).collect(),
            trail: Trail::default(),
            added: 0,
            is_one_file: true,
            latest: BTreeMap::new(),
            split: None,
            step_limit: 0,
            revisions: BTreeSet::new(),
            options,
        }
    }

    /// Appends a line to the queue of its node.
    pub fn add(&mut self, line: Line) {
        self.added += 1;
        self.is_one_file &= line.origin.file == 0;
        if let Some((first, timestamp)) =
            self.latest.insert(line.node, (line.origin, line.timestamp))
            && first.file != line.origin.file
            && !timestamp
                .zip(line.timestamp)
                .is_some_and(|(first, second)| first.is_earlier(second))
        {
            self.split.get_or_insert(Split { node: line.node, first, second: line.origin });
        }
        self.queue_mut(line.node).lines.push_back(Rc::new(line));
    }

    /// Returns the first two lines of a node that are in different files and whose order is only
    /// assumed, if there are any.
    pub fn split(&self) -> Option<Split> {
        self.split
    }

    /// Explains all lines whose [order](crate::Origin::order) is below `due`. Also explains later
    /// lines as far as that needs no backtracking or inference; they may depend on lines that are
    /// not added yet.
    ///
    /// # Errors
    /// If the search finds no run. The refusal names the line at the farthest dead end. The search
    /// cannot be continued then.
    pub fn explain(&mut self, due: u64) -> Result<(), Box<Refusal>> {
        self.explain_in_order(due).map_err(|mut refusal| {
            let mut entries = refusal.histories.get(&refusal.node()).into_iter().flatten();
            if entries.next_back().is_some_and(|entry| entry.state.late.has_overflowed) {
                refusal.certainty = Certainty::Limited;
            }
            refusal.certainty = self.split.map_or(refusal.certainty, Certainty::Assumed);
            refusal
        })
    }

    /// Explains the lines whose order is below `due`, by backtracking or by inferring events at
    /// each dead end.
    fn explain_in_order(&mut self, due: u64) -> Result<(), Box<Refusal>> {
        self.trail.reset_for_new_lines();
        let lines = (self.added - self.explained_line_count()) as u64;
        let steps = self.options.steps_max.saturating_mul(INFERENCE_FACTOR);
        self.step_limit = steps.saturating_add(self.run.steps() + lines * STEPS_PER_LINE);
        loop {
            match self.explain_next_line(due) {
                Progress::Advanced => {}
                Progress::Finished => return Ok(()),
                Progress::DeadEnd if self.options.omits.is_empty() => self.backtrack()?,
                Progress::DeadEnd if self.infer_at_dead_end(due) => {}
                Progress::DeadEnd => {
                    let refusal = Refusal::new(&self.run, &self.line_to_blame());
                    return Err(Refusal { certainty: Certainty::Limited, ..refusal }.into());
                }
            }
        }
    }

    /// Returns the number of lines of `file` that have been added but not yet explained.
    pub fn backlog(&self, file: usize) -> usize {
        let lines = self.queues.values().flat_map(|queue| &queue.lines);
        lines.filter(|line| line.origin.file == file).count()
    }

    /// Bounds memory use: afterwards, only the last `count` lines can be revised, and only the last
    /// `count` messages to each node can be received. [`Self::explanation`] is then no longer
    /// available.
    pub fn forget(&mut self, count: usize) {
        self.trail.forget(count);
        self.revisions.clear();
        self.trail.is_truncated |= self.run.forget(count + 1);
    }

    /// Returns the run that explains the lines so far.
    pub fn explanation(&self) -> Explanation {
        Explanation::new(&self.run.histories, u64::MAX)
    }

    /// Returns the kinds of the sends that are logged late in the run so far.
    pub fn logged_late(&self) -> Vec<LoggedLate> {
        let model = self.run.model;
        let mut all = Vec::new();
        for node in model.nodes() {
            let state = self.run.state(node);
            all.extend(state.late.logged.iter().map(|kind| LoggedLate {
                node,
                name: model.declaration(*kind).name.clone(),
                lacks_line: state.late.has_unlogged_send(*kind, &state.unlogged),
            }));
        }
        all
    }

    fn queue_mut(&mut self, node: Loc) -> &mut Queue {
        self.queues.get_mut(&node).expect("the node of a line is one of the model")
    }

    /// Returns the first unexplained line of each node, the earliest first.
    fn first_pending_lines(&self) -> Vec<Rc<Line>> {
        let heads = self.queues.values().filter_map(|queue| queue.lines.front());
        let mut heads: Vec<_> = heads.cloned().collect();
        heads.sort_by_key(|line| line.origin.order);
        heads
    }

    /// Returns the number of lines that are explained so far.
    fn explained_line_count(&self) -> usize {
        self.added - self.queues.values().map(|queue| queue.lines.len()).sum::<usize>()
    }

    /// Explains the earliest line that has a candidate. Reports a dead end if no progress is
    /// possible and a line whose order is below `due` is unexplained.
    fn explain_next_line(&mut self, due: u64) -> Progress {
        let heads = self.first_pending_lines();
        for (index, line) in heads.iter().enumerate() {
            let node = line.node;
            let additions = self.run.inbox(node).additions;
            let is_receipt = matches!(line.statement, Statement::Receives(_));
            let Queue { blocked_at, min_message_id, .. } = *self.queue_mut(node);
            if blocked_at.is_none_or(|then| is_receipt && then != additions) {
                let mut candidates =
                    candidates_for_line(&self.run, line, &|envelope| envelope.id >= min_message_id);
                candidates
                    .retain(|candidate| min_message_id == 0 || candidate.received().is_some());
                if !candidates.is_empty() {
                    return self.choose_first_candidate(line, candidates);
                }
                self.queue_mut(node).blocked_at = Some(additions);
            }
            // No other node can help a line that is not a receipt.
            let needs_backtracking = !is_receipt && self.options.omits.is_empty();
            if needs_backtracking && line.origin.order < due && !self.trail.is_second_pass {
                return Progress::DeadEnd;
            }
            let is_next = index == 0 && self.is_one_file && line.origin.order < due;
            if is_next && !self.options.omits.is_empty() && self.infer_in_order(line) {
                return Progress::Advanced;
            }
        }
        match heads.first() {
            Some(line) if line.origin.order < due => Progress::DeadEnd,
            _ => Progress::Finished,
        }
    }

    /// Removes the first line from the queue of `node`, after it has been explained.
    fn dequeue_line(&mut self, node: Loc) {
        let queue = self.queue_mut(node);
        queue.lines.pop_front();
        *queue = Queue { lines: std::mem::take(&mut queue.lines), ..Queue::default() };
    }

    /// Lets the first line of each node be tried again. This is needed after any change to the run
    /// except appending an entry.
    fn unblock_all_queues(&mut self) {
        for queue in self.queues.values_mut() {
            queue.blocked_at = None;
        }
    }

    /// Returns the line that is most likely to have caused a dead end. The other blocked lines
    /// probably wait for messages that depend on it.
    fn line_to_blame(&self) -> Rc<Line> {
        let heads = self.first_pending_lines();
        let is_blocked = |line: &&Rc<Line>| {
            self.queues.get(&line.node).is_some_and(|it| it.blocked_at.is_some())
        };
        let is_suspect = |line: &&Rc<Line>| match &line.statement {
            Statement::Receives(wanted) => {
                let is_finished = |peer| heads.iter().all(|head| head.node != peer);
                let is_similar = |envelope: &Rc<Envelope>| {
                    Kind::of(&envelope.message) == Some(wanted.kind) && envelope.from == wanted.peer
                };
                let latest = self
                    .run
                    .inbox(line.node)
                    .all()
                    .rev()
                    .find(|envelope| envelope.from == wanted.peer);
                wanted.peer.is_none_or(is_finished) || latest.is_some_and(is_similar)
            }
            _ => true,
        };
        let blocked = || heads.iter().filter(is_blocked);
        let is_one_file = self.is_one_file;
        let local = blocked().find(|line| !matches!(line.statement, Statement::Receives(_)));
        let local = if self.options.omits.is_empty() || !is_one_file { local } else { None };
        let likely = if is_one_file { local } else { local.or_else(|| blocked().find(is_suspect)) };
        Rc::clone(
            likely.or_else(|| blocked().next()).or(heads.first()).expect("a dead end has a line"),
        )
    }
}
