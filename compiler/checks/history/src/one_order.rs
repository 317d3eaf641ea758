//! The search for one order: depth first, and no configuration twice (J. Wing, C. Gong, 1993;
//! G. Lowe, 2017).
//!
//! A linearizable history with many open calls has very many orders, so one of them is soon found.
//! Each rule that leaves out a step keeps some order, if there is one. So a search that ends
//! without an order proves a violation.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::call::{Call, Moment, Object, Operation, Text};
use crate::sequential::{Sequential, Start, State, expected, left};

/// The work for a configuration, apart from its contents.
const CONFIGURATION_WORK: usize = 16;

/// The progress of an order. Calls have their numbers in [`Search::calls`].
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Configuration {
    /// The first call that begins only after the end of an open one.
    next: usize,
    /// The certain calls before `next` that are not yet in the order, by their completions.
    open: Vec<usize>,
    state: State,
}

/// A configuration on the path of the search.
struct Frame {
    configuration: Rc<Configuration>,
    /// The uncertain calls in the order, by their numbers.
    spent: Rc<[usize]>,
    /// The calls that are still to be tried as the next one, the most promising last.
    untried: Vec<usize>,
}

struct Search<'c> {
    object: Object,
    sequential: Sequential<'c>,
    /// The calls that an order may need, by their invocations.
    calls: Vec<&'c Call>,
    /// For each call, the first one with the same operation.
    operations: Vec<usize>,
    uncertain: Vec<usize>,
    /// For each value, the certain calls that find it.
    finders: BTreeMap<&'c Text, Vec<usize>>,
    /// For each value, the calls that leave it.
    writers: BTreeMap<&'c Text, Vec<usize>>,
    /// For each call, its [deadline](Sequential::deadline).
    deadlines: Vec<Option<Moment>>,
    /// For each call, and for the end, the first deadline from there on.
    later_deadlines: Vec<Option<Moment>>,
}

/// Whether the calls of one object have an order, unless the `work` that is left runs out. A unit
/// of work is about one word of memory, or one look at a call.
pub fn exists(object: Object, calls: &[Call], start: &Start, work: &mut usize) -> Option<bool> {
    let search = Search::new(object, calls);
    let first = search.admit(0, Vec::new(), search.sequential.initial(start));
    // An uncertain call need never take effect, so it is never better to have spent more of them.
    let mut seen: BTreeMap<Rc<Configuration>, Vec<Rc<[usize]>>> = BTreeMap::new();
    let mut path: Vec<Frame> = Vec::new();
    let mut reached = Some((first, Rc::<[usize]>::from([])));
    loop {
        let mut cost = 1;
        if let Some((configuration, spent)) = reached {
            if configuration.open.is_empty() {
                return Some(true);
            }
            cost += CONFIGURATION_WORK + configuration.open.len() + configuration.state.size();
            let configuration = Rc::new(configuration);
            let least = seen.entry(Rc::clone(&configuration)).or_default();
            cost += (least.len() + 1) * spent.len();
            if !least.iter().any(|known| is_subset(known, &spent)) {
                least.retain(|known| !is_subset(&spent, known));
                least.push(Rc::clone(&spent));
                let untried = search.steps(&configuration, &spent, &mut cost);
                path.push(Frame { configuration, spent, untried });
            }
        }
        *work = work.saturating_sub(cost);
        if *work == 0 {
            return None;
        }
        let Some(frame) = path.last_mut() else { return Some(false) };
        reached = match frame.untried.pop() {
            Some(call) => search.after(frame, call),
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

/// The first call from `next` on among those of a value.
fn first_from(calls: &BTreeMap<&Text, Vec<usize>>, value: &Text, next: usize) -> Option<usize> {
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
            } else if let Some(value) = expected(&call.operation) {
                finders.entry(value).or_default().push(number);
            }
            if let Some(value) = left(&call.operation) {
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

    /// The configuration in which all calls are open that begin before the end of an open one.
    fn admit(&self, mut next: usize, mut open: Vec<usize>, state: State) -> Configuration {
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

    /// The configuration and the spent calls after a call, if that can happen.
    fn after(&self, frame: &Frame, call: usize) -> Option<(Configuration, Rc<[usize]>)> {
        let Configuration { next, open, state } = &*frame.configuration;
        let state = self.sequential.after(self.operation(call), state)?;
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
        Some((self.admit(*next, open, state), spent))
    }

    /// The calls that may come next, the most promising last. Adds its work to `cost`.
    fn steps(
        &self,
        configuration: &Configuration,
        spent: &[usize],
        cost: &mut usize,
    ) -> Vec<usize> {
        let Configuration { next, open, state } = configuration;
        // A call that fits and changes nothing has no reason to wait.
        let observer = open.iter().find(|it| self.sequential.observes(self.operation(**it), state));
        if let Some(observer) = observer {
            return vec![*observer];
        }
        let begun = &self.uncertain[..self.uncertain.partition_point(|call| call < next)];
        *cost += begun.len();
        let unspent = begun.iter().filter(|call| spent.binary_search(call).is_err());
        // Of calls with the same operation, the one that ends first has the least time.
        let mut operations = BTreeSet::new();
        let mut steps = Vec::from_iter(open.iter().chain(unspent).copied());
        steps.retain(|call| operations.insert(self.operations[*call]));
        match self.object {
            Object::Register => self.restrict_register(configuration, &mut steps),
            Object::Queue => self.restrict_queue(configuration, &mut steps),
            Object::Store => {}
        }
        let urgent = open[0];
        let wanted = expected(self.operation(urgent));
        let helps = |call: usize| wanted.is_some() && left(self.operation(call)) == wanted;
        steps.sort_by_key(|call| (*call != urgent, !helps(*call)));
        steps.reverse();
        steps
    }

    fn restrict_register(&self, configuration: &Configuration, steps: &mut Vec<usize>) {
        let Configuration { next, state, .. } = configuration;
        // A value stays if a later call finds it, and no call can write it again in time.
        if let State::Value(value) = state
            && let Some(finder) = first_from(&self.finders, value, *next)
            && first_from(&self.writers, value, *next)
                .is_none_or(|writer| Some(self.calls[writer].began) > self.calls[finder].ended)
            && !steps.iter().any(|call| left(self.operation(*call)) == Some(value))
        {
            steps.clear();
        }
        // An uncertain call can wait until another needs its effect.
        let wanted = BTreeSet::from_iter(steps.iter().map(|call| expected(self.operation(*call))));
        steps.retain(|call| {
            self.calls[*call].ended.is_some() || wanted.contains(&left(self.operation(*call)))
        });
    }

    /// Leaves out the enqueue of an element that would be in the way of a later call.
    fn restrict_queue(&self, configuration: &Configuration, steps: &mut Vec<usize>) {
        let deadlines = steps.iter().filter_map(|call| self.deadlines[*call]);
        if let Some(deadline) = deadlines.chain(self.later_deadlines[configuration.next]).min() {
            steps.retain(|call| match self.operation(*call) {
                Operation::Enqueue(element) => self.sequential.may_leave(element, deadline),
                _ => true,
            });
        }
    }
}
