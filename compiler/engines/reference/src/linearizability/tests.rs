use evc_runtime::rng::Rng;

use super::*;

/// A request with its operation, or an answer with its result.
#[derive(Clone, Copy, Debug)]
enum Entry {
    Request(u64, u64),
    Answer(u64, u64),
}

/// A register: 0 reads it, and other operations exchange its value.
fn perform(operation: u64, state: u64) -> Effect<u64> {
    Effect { result: state, state: if operation == 0 { state } else { operation } }
}

/// The verdict on a history. It is the same if the calls without an answer are abandoned.
fn follow(entries: &[Entry]) -> Result<(), Stop<u64, ()>> {
    let verdict = follow_with(entries, &|_| false);
    assert_eq!(follow_with(entries, &|call| !is_answered(entries, call)), verdict, "{entries:?}");
    verdict
}

fn is_answered(entries: &[Entry], call: u64) -> bool {
    entries.iter().any(|entry| matches!(entry, Entry::Answer(other, _) if *other == call))
}

fn follow_with(entries: &[Entry], is_abandoned: &dyn Fn(u64) -> bool) -> Result<(), Stop<u64, ()>> {
    let mut history = History::new(0);
    let mut object = |_: &u64, operation: &u64, state: &u64| Ok(Some(perform(*operation, *state)));
    entries.iter().try_for_each(|entry| match entry {
        Entry::Request(call, operation) if is_abandoned(*call) => {
            history.add_abandoned_request(*call, *operation).map_err(Stop::Conflict)
        }
        Entry::Request(call, operation) => {
            history.add_request(*call, *operation).map_err(Stop::Conflict)
        }
        Entry::Answer(call, result) => history.add_answer(call, result, &mut object),
    })
}

/// The definition: whether the calls that are not `done` can follow in some order.
fn has_order(entries: &[Entry], done: &mut Vec<u64>, state: u64) -> bool {
    let is_left = |entry: &Entry| matches!(entry, Entry::Answer(call, _) if !done.contains(call));
    // A call that is requested after this answer has to wait for it.
    let Some(end) = entries.iter().position(is_left) else { return true };
    entries[..end].iter().any(|entry| {
        let Entry::Request(call, operation) = *entry else { return false };
        let Effect { result, state } = perform(operation, state);
        let differs =
            |entry: &Entry| matches!(*entry, Entry::Answer(own, r) if own == call && r != result);
        if done.contains(&call) || entries.iter().any(differs) {
            return false;
        }
        done.push(call);
        let found = has_order(entries, done, state);
        done.pop();
        found
    })
}

#[test]
fn a_history_is_linearizable_if_some_order_of_its_calls_explains_it() {
    let mut counts = [0; 2];
    for seed in 0..5_000 {
        let mut rng = Rng::new(seed);
        let operations: Vec<u64> = (0..5).map(|_| rng.below(3)).collect();
        let mut entries = Vec::new();
        let mut calls = 0;
        for _ in 0..rng.within(2, 9) {
            if calls < 5 && (calls == 0 || rng.below(2) == 0) {
                calls += 1;
                entries.push(Entry::Request(calls - 1, operations[calls as usize - 1]));
                continue;
            }
            let call = rng.below(calls);
            entries.push(match rng.below(6) {
                0 => Entry::Request(call, operations[call as usize]),
                _ => Entry::Answer(call, rng.below(3)),
            });
        }
        let expected = has_order(&entries, &mut Vec::new(), 0);
        assert_eq!(follow(&entries).is_ok(), expected, "{entries:?}");
        counts[usize::from(expected)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 1_000), "{counts:?}");
}

#[test]
fn a_conflict_says_what_is_wrong() {
    use Entry::{Answer, Request};
    let conflict = |conflict| Err(Stop::Conflict(conflict));
    assert_eq!(follow(&[Request(1, 5), Request(1, 6)]), conflict(Conflict::Reused));
    assert_eq!(follow(&[Request(1, 5), Answer(2, 0)]), conflict(Conflict::Unasked));
    let stale = [Request(1, 5), Answer(1, 0), Request(2, 6), Request(3, 0), Answer(3, 0)];
    assert_eq!(follow(&stale), conflict(Conflict::Result([5, 6].into())));
}

#[test]
fn each_of_many_abandoned_calls_takes_effect_at_most_once() {
    // Fifteen calls write 1, and as many write 2. Then reads see these values in turn.
    let verdict = |reads: u64| {
        let writes = (0..30).map(|call| Entry::Request(call, 1 + call % 2));
        let read = |call| [Entry::Request(call, 0), Entry::Answer(call, 1 + call % 2)];
        let entries: Vec<_> = writes.chain((30..30 + reads).flat_map(read)).collect();
        follow_with(&entries, &|call| call < 30)
    };
    assert_eq!(verdict(30), Ok(()));
    assert_eq!(verdict(31), Err(Stop::Conflict(Conflict::Result([2].into()))));
}
