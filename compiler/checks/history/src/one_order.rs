//! Searches depth-first for one linearisation, without visiting a configuration twice (J. Wing, C.
//! Gong, 1993; G. Lowe, 2017).
//!
//! A linearizable history with many open calls has very many orders, so one of them is soon found.
//! Each pruning rule preserves some order, if one exists. So a search that ends without an order
//! proves a violation.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::call::{Call, Moment, Object, Operation, Text};
use crate::sequential::{Sequential, Start, State, observed_value, written_value};

/// The fixed amount of work that is charged for each configuration, besides its contents.
const CONFIGURATION_WORK: usize = 16;

/// A partial linearisation: the calls that remain, and the state so far. Calls are indices into
/// [`Search::calls`].
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Configuration {
    /// The first call that begins only after the completion of some open call.
    next: usize,
    /// The `:ok` calls before `next` that are not yet linearised, sorted by completion.
    open: Vec<usize>,
    state: State,
}

/// A configuration on the path of the search.
struct Frame {
    configuration: Rc<Configuration>,
    /// The sorted indices of the calls with an unknown outcome that have been linearised.
    spent: Rc<[usize]>,
    /// The calls that remain to be tried as the next call, the most promising last.
    untried: Vec<usize>,
}

struct Search<'c> {
    object: Object,
    sequential: Sequential<'c>,
    /// The calls that a linearisation may need, sorted by invocation.
    calls: Vec<&'c Call>,
    /// For each call, the index of the first call with the same operation.
    operations: Vec<usize>,
    uncertain: Vec<usize>,
    /// For each value, the `:ok` calls that observe it.
    finders: BTreeMap<&'c Text, Vec<usize>>,
    /// For each value, the calls that write or enqueue it.
    writers: BTreeMap<&'c Text, Vec<usize>>,
    /// For each call, its [deadline](Sequential::deadline).
    deadlines: Vec<Option<Moment>>,
    /// For each call index, and for the end, the earliest deadline of the calls from that index on.
    later_deadlines: Vec<Option<Moment>>,
}

/// Returns whether the `calls` of one object are linearizable from `start`, or `None` if the budget
/// `work` runs out. A unit of work is about one word of memory, or one inspection of a call.
pub fn has_linearization(
    object: Object,
    calls: &[Call],
    start: &Start,
    work: &mut usize,
) -> Option<bool> {
    let search = Search::new(object, calls);
    let first =
        search.open_overlapping_calls(0, Vec::new(), search.sequential.initial_state(start));
    // A call with an unknown outcome need never take effect, so having used more such calls is
    // never better.
    let mut seen: BTreeMap<Rc<Configuration>, Vec<Rc<[usize]>>> = BTreeMap::new();
    let mut path: Vec<Frame> = Vec::new();
    let mut reached = Some((first, Rc::<[usize]>::from([])));
    loop {
        let mut cost = 1;
        if let Some((configuration, spent)) = reached {
            if configuration.open.is_empty() {
                return Some(true);
            }
            cost +=
                CONFIGURATION_WORK + configuration.open.len() + configuration.state.size_in_words();
            let configuration = Rc::new(configuration);
            let least = seen.entry(Rc::clone(&configuration)).or_default();
            cost += (least.len() + 1) * spent.len();
            if !least.iter().any(|known| is_subset(known, &spent)) {
                least.retain(|known| !is_subset(&spent, known));
                least.push(Rc::clone(&spent));
                let untried = search.next_call_candidates(&configuration, &spent, &mut cost);
                path.push(Frame { configuration, spent, untried });
            }
        }
        *work = work.saturating_sub(cost);
        if *work == 0 {
            return None;
        }
        let Some(frame) = path.last_mut() else { return Some(false) };
        reached = match frame.untried.pop() {
            Some(call) => search.apply_call(frame, call),
            None => {
                path.pop();
                None
            }
        };
    }
}

fn is_subset(part: &[usize], whole: &[usize]) -> bool {
    part.len() <= whole.len() && part.iter().all(|call| whole.binary_search(call).is_ok())
}

/// Returns the first call index that is at least `next` among the `calls` listed for `value`.
fn first_call_from(
    calls: &BTreeMap<&Text, Vec<usize>>,
    value: &Text,
    next: usize,
) -> Option<usize> {
    let calls = calls.get(value)?;
    calls.get(calls.partition_point(|call| *call < next)).copied()
}

impl<'c> Search<'c> {
    fn new(object: Object, calls: &'c [Call]) -> Self {
        let sequential = Sequential::new(object, calls);
        let is_needed = |call: &&Call| call.ended.is_some() || sequential.may_need(&call.operation);
        let mut calls = Vec::from_iter(calls.iter().filter(is_needed));
        calls.sort_by_key(|call| call.began);
        let mut firsts: BTreeMap<&Operation, usize> = BTreeMap::new();
        let mut operations = Vec::new();
        let mut uncertain = Vec::new();
        let mut finders: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        let mut writers: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (number, &call) in calls.iter().enumerate() {
            operations.push(*firsts.entry(&call.operation).or_insert(number));
            if call.ended.is_none() {
                uncertain.push(number);
            } else if let Some(value) = observed_value(&call.operation) {
                finders.entry(value).or_default().push(number);
            }
            if let Some(value) = written_value(&call.operation) {
                writers.entry(value).or_default().push(number);
            }
        }
        let deadlines = Vec::from_iter(calls.iter().map(|call| sequential.deadline(call)));
        let mut later_deadlines = vec![None; calls.len() + 1];
        for (number, own) in deadlines.iter().enumerate().rev() {
            later_deadlines[number] = own.iter().copied().chain(later_deadlines[number + 1]).min();
        }
        Self {
            object,
            sequential,
            calls,
            operations,
            uncertain,
            finders,
            writers,
            deadlines,
            later_deadlines,
        }
    }

    fn operation(&self, call: usize) -> &'c Operation {
        &self.calls[call].operation
    }

    /// Builds a configuration, adding to `open` each `:ok` call from `next` on that begins before
    /// the earliest completion of an open call.
    fn open_overlapping_calls(
        &self,
        mut next: usize,
        mut open: Vec<usize>,
        state: State,
    ) -> Configuration {
        while let Some(call) = self.calls.get(next)
            && open.first().is_none_or(|first| Some(call.began) < self.calls[*first].ended)
        {
            if call.ended.is_some() {
                open.insert(open.partition_point(|it| self.calls[*it].ended < call.ended), next);
            }
            next += 1;
        }
        Configuration { next, open, state }
    }

    /// Linearises `call` next. Returns the new configuration and the uncertain calls used so far,
    /// or `None` if the call is impossible or useless there.
    fn apply_call(&self, frame: &Frame, call: usize) -> Option<(Configuration, Rc<[usize]>)> {
        let Configuration { next, open, state } = &*frame.configuration;
        let state = self.sequential.apply_operation(self.operation(call), state)?;
        let spent = if self.calls[call].ended.is_some() {
            Rc::clone(&frame.spent)
        } else if state == State::Unread {
            return None;
        } else {
            let (before, behind) =
                frame.spent.split_at(frame.spent.partition_point(|it| *it < call));
            [before, &[call], behind].concat().into()
        };
        let open = open.iter().copied().filter(|other| *other != call).collect();
        Some((self.open_overlapping_calls(*next, open, state), spent))
    }

    /// Returns the calls that may be linearised next, the most promising last. Adds the work done
    /// to `cost`.
    fn next_call_candidates(
        &self,
        configuration: &Configuration,
        spent: &[usize],
        cost: &mut usize,
    ) -> Vec<usize> {
        let Configuration { next, open, state } = configuration;
        // A call that is possible now and changes nothing can be linearised at once.
        let observer =
            open.iter().find(|it| self.sequential.is_pure_observation(self.operation(**it), state));
        if let Some(observer) = observer {
            return vec![*observer];
        }
        let begun = &self.uncertain[..self.uncertain.partition_point(|call| call < next)];
        *cost += begun.len();
        let unspent = begun.iter().filter(|call| spent.binary_search(call).is_err());
        // Among calls with the same operation, only the one that completes first is tried: it is
        // the most urgent.
        let mut operations = BTreeSet::new();
        let mut steps = Vec::from_iter(open.iter().chain(unspent).copied());
        steps.retain(|call| operations.insert(self.operations[*call]));
        match self.object {
            Object::Register => self.prune_register_steps(configuration, &mut steps),
            Object::Queue => self.prune_queue_steps(configuration, &mut steps),
            Object::Store => {}
        }
        let urgent = open[0];
        let wanted = observed_value(self.operation(urgent));
        let helps = |call: usize| wanted.is_some() && written_value(self.operation(call)) == wanted;
        steps.sort_by_key(|call| (*call != urgent, !helps(*call)));
        steps.reverse();
        steps
    }

    /// Removes from `steps` the register calls that cannot help to find a linearisation.
    fn prune_register_steps(&self, configuration: &Configuration, steps: &mut Vec<usize>) {
        let Configuration { next, state, .. } = configuration;
        // The value must not be overwritten if a later call observes it, and no call can write it
        // again in time.
        if let State::Value(value) = state
            && let Some(finder) = first_call_from(&self.finders, value, *next)
            && first_call_from(&self.writers, value, *next)
                .is_none_or(|writer| Some(self.calls[writer].began) > self.calls[finder].ended)
            && !steps.iter().any(|call| written_value(self.operation(*call)) == Some(value))
        {
            steps.clear();
        }
        // A call with an unknown outcome can be postponed until another call needs its effect.
        let wanted =
            BTreeSet::from_iter(steps.iter().map(|call| observed_value(self.operation(*call))));
        steps.retain(|call| {
            self.calls[*call].ended.is_some()
                || wanted.contains(&written_value(self.operation(*call)))
        });
    }

    /// Removes from `steps` each enqueue whose element could not be dequeued in time for a later
    /// call.
    fn prune_queue_steps(&self, configuration: &Configuration, steps: &mut Vec<usize>) {
        let deadlines = steps.iter().filter_map(|call| self.deadlines[*call]);
        if let Some(deadline) = deadlines.chain(self.later_deadlines[configuration.next]).min() {
            steps.retain(|call| match self.operation(*call) {
                Operation::Enqueue(element) => {
                    self.sequential.may_dequeue_before(element, deadline)
                }
                _ => true,
            });
        }
    }
}
