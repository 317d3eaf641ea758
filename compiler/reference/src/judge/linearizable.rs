//! Evaluates the library's `linearizable` on a run.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_runtime::Value;

use super::{Decided, Judge, Shown, Sighting, Trouble};
use crate::datum::Datum;
use crate::linearizability::{Conflict, History, Stop};
use crate::meaning::Meaning;

/// A request or an answer.
struct Entry {
    /// Its event, by index.
    at: usize,
    is_answer: bool,
    call: Datum,
    /// The operation or the result.
    value: Datum,
}

/// The first entry that no linearization explains, by index.
type Failed = (usize, Stop<Datum, Trouble>);

impl Judge<'_> {
    /// Whether the run is linearizable, for these arguments of `linearizable`.
    pub(super) fn is_linearizable(&mut self, args: &[Meaning], span: Span) -> Decided<bool> {
        let [Meaning::Class(requests), Meaning::Class(answers), first, perform] = args else {
            return Err(self.reference.ill_typed(span).into());
        };
        let mut entries = Vec::new();
        for at in 0..self.run.events().len() {
            for (class, is_answer) in [(requests, false), (answers, true)] {
                for value in self.observed(class, at)?.iter() {
                    let pair = Datum::new(value.clone()).and_then(|value| value.pair());
                    let (call, value) = pair.ok_or(Trouble::Functions)?;
                    entries.push(Entry { at, is_answer, call, value });
                }
            }
        }
        let answers = entries.iter().filter(|entry| entry.is_answer);
        let results: BTreeMap<_, _> =
            answers.rev().map(|answer| (&answer.call, &answer.value)).collect();
        self.has_answers |= !results.is_empty();
        let first = Datum::new(first.clone()).ok_or(Trouble::Functions)?;
        let follow = |results: &BTreeMap<&Datum, &Datum>| -> Result<(), Failed> {
            let mut history = History::new(first.clone());
            let mut object = |call: &Datum, operation: &Datum, state: &Datum| {
                let effect = self.reference.effect(perform, operation, state, span)?;
                let effect = effect.ok_or(Trouble::Functions)?;
                let is_right = results.get(call).is_none_or(|result| **result == effect.result);
                Ok(is_right.then_some(effect))
            };
            entries.iter().enumerate().try_for_each(
                |(index, Entry { call, value, is_answer, .. })| {
                    let added = match is_answer {
                        true => history.answer(call, value, &mut object),
                        false => {
                            history.request(call.clone(), value.clone()).map_err(Stop::Conflict)
                        }
                    };
                    added.map_err(|stop| (index, stop))
                },
            )
        };
        // The first pass knows the results that calls get later, which leaves few linearizations.
        // After a conflict, a second pass runs without these results: its conflict is at the first
        // wrong answer, and lists all results that were possible.
        let (index, conflict) = match follow(&results) {
            Ok(()) => return Ok(true),
            Err((_, Stop::TooMany)) => return Err(Trouble::Spent),
            Err((_, Stop::Object(trouble))) => return Err(trouble),
            Err((index, Stop::Conflict(conflict))) => match follow(&BTreeMap::new()) {
                Err((index, Stop::Conflict(conflict))) => (index, conflict),
                _ => (index, conflict),
            },
        };
        self.explain(entries.split_at(index + 1).0, conflict);
        Ok(false)
    }

    /// Records the entries of the last call of a history, and the results that it could have had.
    fn explain(&mut self, entries: &[Entry], conflict: Conflict<Datum>) {
        let (last, earlier) = entries.split_last().expect("an entry has the conflict");
        let first = |is_answer: bool| {
            earlier.iter().find(|entry| entry.call == last.call && entry.is_answer == is_answer)
        };
        let shown = [first(false), first(true).filter(|_| last.is_answer), Some(last)];
        let sighting = |entry: &Entry| {
            let name = if entry.is_answer { "answer" } else { "request" };
            let value =
                Value::tuple([&entry.call, &entry.value].map(|datum| datum.structure().clone()));
            Sighting { event: self.place(entry.at), name: name.into(), value: Shown::Value(value) }
        };
        self.conflict.sightings = shown.into_iter().flatten().map(sighting).collect();
        if let Conflict::Result(possible) = conflict
            && !possible.is_empty()
        {
            let possible = possible.iter().map(|result| result.structure().clone()).collect();
            let possible = Shown::Value(Value::Bag(possible));
            self.conflict.variables = vec![("possible results".to_owned(), possible)];
        }
    }
}
