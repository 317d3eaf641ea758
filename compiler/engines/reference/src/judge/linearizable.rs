//! Evaluates the library's `linearizable` on a run.
//!
//! The run may not determine whether an answer precedes a request: an output with a delay leaves at
//! an unknown later time, and a log may leave the order of two nodes open. The more answers precede
//! a request, the fewer linearizations there are. So the history is certainly linearizable if it is
//! linearizable with each request as late as possible. It is certainly not linearizable if the
//! check fails even with each request as early as possible.

use std::collections::{BTreeMap, btree_map};

use evc_base::Span;
use evc_runtime::{Loc, Value};

use super::{Decided, Judge, POSSIBLE_RESULTS, Shown, Sighting, Trouble};
use crate::comparable::Datum;
use crate::linearizability::{Conflict, Effect, History, Stop};
use crate::meaning::Meaning;
use crate::partial::Gap;

/// A request or an answer.
struct Entry {
    /// The index of its event in the run.
    at: usize,
    is_answer: bool,
    /// Whether it is an output with a delay.
    is_delayed: bool,
    call: Datum,
    /// The operation or the result.
    value: Datum,
}

/// The index of the first entry that no linearization explains, and the reason.
type Failed = (usize, Stop<Datum, Trouble>);

/// The direction in which requests are moved.
#[derive(Clone, Copy)]
enum Bound {
    Earliest,
    Latest,
}

impl Judge<'_> {
    /// Returns whether the run is linearizable. `args` are the arguments of `linearizable`: the
    /// classes of requests and answers, the initial state, and the transition function.
    pub(super) fn is_linearizable(&mut self, args: &[Meaning], span: Span) -> Decided<bool> {
        let [Meaning::Class(requests), Meaning::Class(answers), first, perform] = args else {
            return Err(self.reference.ill_typed(span).into());
        };
        let mut entries = Vec::new();
        for (at, event) in self.run.events().iter().enumerate() {
            for (class, is_answer) in [(requests, false), (answers, true)] {
                for value in self.values_at_event(class, at)?.iter() {
                    let pair = Datum::new(value.clone()).and_then(|value| value.pair());
                    let (call, value) = pair.ok_or(Trouble::Functions)?;
                    entries.push(Entry {
                        at,
                        is_answer,
                        is_delayed: event.is_delayed,
                        call,
                        value,
                    });
                }
            }
        }
        let answers = entries.iter().filter(|entry| entry.is_answer);
        let results: BTreeMap<_, _> =
            answers.rev().map(|answer| (&answer.call, &answer.value)).collect();
        self.has_answers |= !results.is_empty();
        let first = Datum::new(first.clone()).ok_or(Trouble::Functions)?;
        let is_answered = |call: &Datum| results.contains_key(call);
        let follow = |order: &[&Entry], results: &BTreeMap<&Datum, &Datum>| -> Result<(), Failed> {
            let mut history = History::new(first.clone());
            for (index, Entry { call, value, is_answer, .. }) in order.iter().enumerate() {
                // Many linearizations have the same state.
                let mut effects: BTreeMap<(Datum, Datum), Effect<Datum>> = BTreeMap::new();
                let mut object = |call: &Datum, operation: &Datum, state: &Datum| {
                    let effect = match effects.entry((operation.clone(), state.clone())) {
                        btree_map::Entry::Occupied(known) => known.into_mut(),
                        btree_map::Entry::Vacant(new) => {
                            let effect =
                                self.reference.apply_operation(perform, operation, state, span)?;
                            new.insert(effect.ok_or(Trouble::Functions)?)
                        }
                    };
                    let is_right = results.get(call).is_none_or(|result| **result == effect.result);
                    Ok(is_right.then(|| effect.clone()))
                };
                let added = match is_answer {
                    true => history.add_answer(call, value, &mut object),
                    false if is_answered(call) => {
                        history.add_request(call.clone(), value.clone()).map_err(Stop::Conflict)
                    }
                    false => history
                        .add_abandoned_request(call.clone(), value.clone())
                        .map_err(Stop::Conflict),
                };
                added.map_err(|stop| (index, stop))?;
            }
            Ok(())
        };
        let open = if entries.iter().any(|entry| entry.is_delayed) {
            Trouble::Delayed
        } else {
            Trouble::Open(Gap::Time)
        };
        let own: Vec<&Entry> = entries.iter().collect();
        let is_own = |order: &[&Entry]| order.iter().zip(&own).all(|(a, b)| std::ptr::eq(*a, *b));
        // The first pass uses the results that calls return later, which prunes most
        // linearizations.
        let mut failed = match follow(&own, &results) {
            Ok(()) => {
                let latest = self.with_requests_moved(&entries, Bound::Latest);
                let holds = is_own(&latest) || follow(&latest, &results).is_ok();
                return if holds { Ok(true) } else { Err(open) };
            }
            Err((_, Stop::TooMany)) => return Err(Trouble::Spent),
            Err((_, Stop::Object(trouble))) => return Err(trouble),
            Err((index, Stop::Conflict(conflict))) => (index, conflict),
        };
        let earliest = self.with_requests_moved(&entries, Bound::Earliest);
        if !is_own(&earliest) {
            let Err((index, Stop::Conflict(conflict))) = follow(&earliest, &results) else {
                return Err(open);
            };
            failed = (index, conflict);
        }
        // A second pass runs without these results: its conflict is at the first wrong answer, and
        // lists all results that were possible.
        let (index, conflict) = match follow(&earliest, &BTreeMap::new()) {
            Err((index, Stop::Conflict(conflict))) => (index, conflict),
            _ => failed,
        };
        self.record_conflict(earliest.split_at(index + 1).0, conflict);
        Ok(false)
    }

    /// Returns `entries` reordered so that each request is as early or as late as the known order
    /// of events allows, according to `bound`.
    fn with_requests_moved<'e>(&self, entries: &'e [Entry], bound: Bound) -> Vec<&'e Entry> {
        let run = self.run;
        let end = entries.len();
        let is_last = |entry: &Entry| match bound {
            Bound::Earliest => entry.is_delayed && entry.is_answer,
            Bound::Latest => entry.is_delayed && !entry.is_answer,
        };
        let mut answers: BTreeMap<Loc, Vec<(usize, usize)>> = BTreeMap::new();
        for (index, entry) in entries.iter().enumerate() {
            if entry.is_answer && !is_last(entry) {
                answers.entry(run.node_of_event(entry.at)).or_default().push((index, entry.at));
            }
        }
        // Entries have the positions 1, 4, 7 and so on, which leaves room before and after each.
        let position = |index: usize, entry: &Entry| {
            let own = 3 * index + 1;
            match bound {
                _ if is_last(entry) => 3 * end,
                _ if entry.is_answer => own,
                Bound::Earliest => {
                    let passed = answers.values().filter_map(|all| {
                        all.get(all.partition_point(|(_, at)| run.is_earlier(*at, entry.at)))
                    });
                    passed.map(|(index, _)| 3 * index).fold(own, usize::min)
                }
                Bound::Latest => {
                    let is_later = |at: usize| at == entry.at || run.is_earlier(entry.at, at);
                    let passed = answers.values().filter_map(|all| {
                        all.split_at(all.partition_point(|(_, at)| !is_later(*at))).0.last()
                    });
                    passed.map(|(index, _)| 3 * index + 2).fold(own, usize::max)
                }
            }
        };
        let mut placed: Vec<_> =
            entries.iter().enumerate().map(|(index, it)| (position(index, it), it)).collect();
        placed.sort_by_key(|(position, _)| *position);
        placed.into_iter().map(|(_, entry)| entry).collect()
    }

    /// Records as the violation the request and answers of the last call in `entries`, and the
    /// results that the call could have had.
    fn record_conflict(&mut self, entries: &[&Entry], conflict: Conflict<Datum>) {
        let (last, earlier) = entries.split_last().expect("an entry has the conflict");
        let first = |is_answer: bool| {
            earlier.iter().find(|entry| entry.call == last.call && entry.is_answer == is_answer)
        };
        let earlier_answer = if last.is_answer { first(true) } else { None };
        let shown = [first(false), earlier_answer, Some(last)];
        let sighting = |entry: &&Entry| {
            let name = if entry.is_answer { "answer" } else { "request" };
            let value =
                Value::tuple([&entry.call, &entry.value].map(|datum| datum.structure().clone()));
            Sighting {
                event: self.event_place(entry.at),
                name: name.into(),
                value: Shown::Value(value),
            }
        };
        self.conflict.sightings = shown.into_iter().flatten().map(sighting).collect();
        if let Conflict::Result(possible) = conflict
            && !possible.is_empty()
        {
            let possible = possible.iter().map(|result| result.structure().clone()).collect();
            let possible = Shown::Value(Value::Bag(possible));
            self.conflict.variables = vec![(POSSIBLE_RESULTS.to_owned(), possible)];
        }
    }
}
