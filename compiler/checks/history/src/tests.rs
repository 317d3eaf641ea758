//! Random histories get the verdict of a plain search of all orders, in both of Jepsen's forms.

use std::collections::{BTreeMap, VecDeque};

use evc_runtime::rng::Rng;

use crate::{Call, History, Object, Operation, Verdict, check};

/// A register or a string with its value, or a queue with its elements.
#[derive(Clone, Default)]
struct Plain {
    value: Option<String>,
    queue: VecDeque<String>,
}

impl Plain {
    /// Performs an operation. Returns whether it has its result.
    fn perform(&mut self, object: Object, operation: &Operation) -> bool {
        let empty = if object == Object::Store { "" } else { "nil" };
        let value = self.value.get_or_insert_with(|| empty.to_owned());
        match operation {
            Operation::Read(found) => return found.as_deref().is_none_or(|found| found == value),
            Operation::Swap(old, _) if **old != **value => return false,
            Operation::Write(new) | Operation::Swap(_, new) => *value = new.to_string(),
            Operation::Append(rest) => value.push_str(rest),
            Operation::Enqueue(element) => self.queue.push_back(element.to_string()),
            Operation::Dequeue(found) => {
                let first = self.queue.pop_front().unwrap_or_else(|| empty.to_owned());
                return found.as_deref().is_none_or(|found| found == first);
            }
        }
        true
    }
}

/// Whether some order of all certain calls and of any others explains them, from these states.
fn has_order(object: Object, calls: &[&Call], states: &BTreeMap<Option<String>, Plain>) -> bool {
    let is_first = |call: &Call| calls.iter().all(|it| it.ended.is_none_or(|end| end > call.began));
    calls.iter().all(|call| call.ended.is_none())
        || calls.iter().enumerate().filter(|(_, call)| is_first(call)).any(|(at, call)| {
            let mut states = states.clone();
            let state = states.entry(call.key.as_deref().map(str::to_owned)).or_default();
            state.perform(object, &call.operation)
                && has_order(object, &[&calls[..at], &calls[at + 1..]].concat(), &states)
        })
}

/// An entry of a history: a process, a type, a function, a key and a value.
type Entry = (u64, &'static str, &'static str, u64, String);

/// The history of an object that sometimes gives a wrong result.
fn history(object: Object, rng: &mut Rng) -> Vec<Entry> {
    let keys = if object == Object::Queue { 1 } else { 1 + rng.below(2) };
    let is_unique = rng.below(2) == 0;
    let quoted =
        |text: &str| if object == Object::Store { format!("{text:?}") } else { text.to_owned() };
    let mut states: BTreeMap<u64, Plain> = BTreeMap::new();
    let mut entries = Vec::new();
    // The open call of each process, and its completion once it has happened.
    let mut open: BTreeMap<u64, (Entry, Operation, Option<Entry>)> = BTreeMap::new();
    let mut invoked = 0;
    for _ in 0..30 {
        let process = rng.below(3);
        let mut value =
            || if is_unique { rng.below(invoked + 1) } else { rng.below(3) }.to_string();
        let [other, any] = [value(), value()];
        let new = if is_unique { invoked.to_string() } else { any };
        match open.remove(&process) {
            None if invoked < 8 => {
                let text = || new.as_str().into();
                let (function, operation) = match (object, rng.below(5)) {
                    (Object::Register, 0..2) => ("read", Operation::Read(None)),
                    (Object::Register, 2..4) => ("write", Operation::Write(text())),
                    (Object::Register, _) => {
                        ("cas", Operation::Swap(other.as_str().into(), text()))
                    }
                    (Object::Store, 0..2) => ("get", Operation::Read(None)),
                    (Object::Store, 2) => ("put", Operation::Write(text())),
                    (Object::Store, _) => ("append", Operation::Append(text())),
                    (Object::Queue, 0..3) => ("enqueue", Operation::Enqueue(text())),
                    (Object::Queue, _) => ("dequeue", Operation::Dequeue(None)),
                };
                let value = match operation {
                    Operation::Read(_) | Operation::Dequeue(_) => "nil".to_owned(),
                    Operation::Swap(..) => format!("[{other} {new}]"),
                    _ => quoted(&new),
                };
                let entry = (process, "invoke", function, rng.below(keys), value);
                entries.push(entry.clone());
                open.insert(process, (entry, operation, None));
                invoked += 1;
            }
            None => {}
            Some((_, _, Some(completion))) => entries.push(completion),
            Some((entry, operation, None)) => {
                let (_, _, function, key, value) = entry.clone();
                let state = states.entry(key).or_default();
                let first = state.queue.front().map_or("nil".to_owned(), String::clone);
                let happens = rng.below(8) > 0 && state.perform(object, &operation);
                let value = match operation {
                    Operation::Read(_) | Operation::Dequeue(_) if rng.below(4) == 0 => {
                        quoted(&other)
                    }
                    Operation::Read(_) if happens => quoted(state.value.as_ref().unwrap()),
                    Operation::Dequeue(_) => first,
                    _ => value,
                };
                let kind = if rng.below(5) == 0 {
                    "info"
                } else if happens {
                    "ok"
                } else {
                    "fail"
                };
                open.insert(
                    process,
                    (entry, operation, Some((process, kind, function, key, value))),
                );
            }
        }
    }
    entries
}

#[test]
fn random_histories_agree_with_a_search_of_all_orders() {
    for object in [Object::Register, Object::Store, Object::Queue] {
        let mut violated = 0;
        for seed in 0..3000 {
            let line = |(process, kind, f, key, value): Entry| {
                format!(
                    "{{:process {process}, :type :{kind}, :f :{f}, :key {key}, :value {value}}}\n"
                )
            };
            let text: String = history(object, &mut Rng::new(seed)).into_iter().map(line).collect();
            let calls = History::read(object, &text).unwrap().calls;
            let expected = has_order(object, &Vec::from_iter(&calls), &BTreeMap::new());
            match check(object, &calls) {
                Verdict::Linearizable => assert!(expected, "{text}"),
                Verdict::Undecided(_) => panic!("{text}"),
                Verdict::Violated(witness) => {
                    assert!(!expected, "{text}");
                    let shown = Vec::from_iter(witness.calls.iter().chain(&witness.others));
                    let key = shown[0].key.as_deref().map(str::to_owned);
                    let values = ["0", "1", "2", "5", "01", "12"].map(|it| Some(it.to_owned()));
                    let values = values.into_iter().filter(|_| witness.is_from_any_state);
                    for value in values.chain([None]) {
                        let states = [(key.clone(), Plain { value, ..Plain::default() })].into();
                        assert!(!has_order(object, &shown, &states), "{witness:?}\n{text}");
                    }
                    assert!(witness.calls.iter().all(|call| calls.contains(call)), "{text}");
                    violated += 1;
                }
            }
        }
        assert!((500..2500).contains(&violated), "{object:?}: {violated}");
    }
}

#[test]
fn all_forms_of_a_history_have_the_same_calls() {
    let forms = [
        "{:process 0, :type :invoke, :f :read, :value [7 nil]}\n\
         {:process :nemesis, :type :info, :f :start, :value nil}\n\
         {:process 0, :type :ok, :f :read, :value [7 3], :time 12}\n",
        "[#jepsen.history.Op{:process 0 :type :invoke :f :read :key 7} ; a comment\n\
         {:process :nemesis :type :info :f :stop}\n \
         {:value 3 :key 7 :process 0\n :type :ok :f :read}]",
        "\u{feff}INFO [2025-03-01 12:00:00,000] jepsen worker 0 - jepsen.util 0\t:invoke\t:read\t[7 nil]\r\n\
         INFO  jepsen.util - :nemesis\t:info\t:start\t\"cut off\"\r\n\
         0   :ok :read [7 3]\tsome error",
    ];
    let [first, others @ ..] =
        forms.map(|text| History::read(Object::Register, text).unwrap().calls);
    assert!(
        matches!(&first[..], [Call { key: Some(key), operation: Operation::Read(Some(found)), .. }]
        if **key == *"7" && **found == *"3")
    );
    assert_eq!(others, [first.clone(), first]);
}

/// Each of these writes has a value that some read finds, but only one is needed at a time.
#[test]
fn uncertain_calls_cost_nothing_until_a_read_needs_them() {
    let write = |n| format!("{n} :invoke :write {n}\n{n} :info :write :timed-out\n");
    let read = |n| format!("0 :invoke :read nil\n0 :ok :read {n}\n");
    let text: String = (1..=500).map(write).chain((1..=500).rev().map(read)).collect();
    let verdict =
        |text: &str| check(Object::Register, &History::read(Object::Register, text).unwrap().calls);
    assert_eq!(verdict(&text), Verdict::Linearizable);
    // The reads of 3, 2, 1 and 2. Without the first, the register could have begun with 2.
    assert!(matches!(verdict(&(text + &read(2))), Verdict::Violated(it) if it.calls.len() == 4));
}
