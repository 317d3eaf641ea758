//! Random histories get the verdict of a plain search of all orders, by each method.

use std::collections::{BTreeMap, VecDeque};

use evc_runtime::rng::Rng;

use crate::all_orders::{self, Decision};
use crate::decision::{witness_by_all_orders, witness_by_one_order};
use crate::edn::{self, Notation};
use crate::sequential::Start;
use crate::{Call, History, Object, Operation, Text, Verdict, Witness, check, one_order};

const OBJECTS: [Object; 3] = [Object::Register, Object::Store, Object::Queue];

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

/// The size of a history.
struct Size {
    processes: u64,
    calls: u64,
    /// One of so many results is arbitrary.
    results_for_mistake: u64,
}

/// The history of an object that sometimes gives a wrong result.
fn history(object: Object, first: Option<&str>, size: &Size, rng: &mut Rng) -> Vec<Entry> {
    let keys = 1 + rng.below(2);
    let begin = || Plain { value: first.map(str::to_owned), ..Plain::default() };
    let is_unique = rng.below(2) == 0;
    let quoted =
        |text: &str| if object == Object::Store { format!("{text:?}") } else { text.to_owned() };
    let mut states: BTreeMap<u64, Plain> = BTreeMap::new();
    let mut entries = Vec::new();
    // The open call of each process, and its completion once it has happened.
    let mut open: BTreeMap<u64, (Entry, Operation, Option<Entry>)> = BTreeMap::new();
    let mut invoked = 0;
    for _ in 0..4 * size.calls - 2 {
        let process = rng.below(size.processes);
        let mut value =
            || if is_unique { rng.below(invoked + 1) } else { rng.below(3) }.to_string();
        let [other, any] = [value(), value()];
        let new = if is_unique { invoked.to_string() } else { any };
        match open.remove(&process) {
            None if invoked < size.calls => {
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
                let state = states.entry(key).or_insert_with(begin);
                let first = state.queue.front().map_or("nil".to_owned(), String::clone);
                let happens = rng.below(8) > 0 && state.perform(object, &operation);
                let value = match operation {
                    Operation::Read(_) | Operation::Dequeue(_)
                        if rng.below(size.results_for_mistake) == 0 =>
                    {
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

/// A random history with its first value. It has its keys in `:key`, or in its values.
fn drawn(object: Object, size: &Size, seed: u64) -> (String, Option<Text>, Vec<Call>) {
    let rng = &mut Rng::new(seed);
    let has_first = object != Object::Queue && rng.below(2) == 0;
    let first = has_first.then(|| Text::from(rng.below(3).to_string()));
    let is_paired = rng.below(2) == 0;
    let line = |(process, kind, f, key, value): Entry| {
        let start = format!(":process {process}, :type :{kind}, :f :{f}");
        if is_paired {
            format!("{{{start}, :value [{key} {value}]}}\n")
        } else {
            format!("{{{start}, :key {key}, :value {value}}}\n")
        }
    };
    let text: String = history(object, first.as_deref(), size, rng).into_iter().map(line).collect();
    let calls = History::read(object, &text, Some(is_paired)).unwrap().calls;
    (text, first, calls)
}

fn of_key(calls: &[Call], key: &str) -> Vec<Call> {
    calls.iter().filter(|call| call.key.as_deref() == Some(key)).cloned().collect()
}

/// Whether the calls of one key have an order. Both methods have to agree.
fn by_both_methods(object: Object, calls: &[Call], start: &Start, text: &str) -> bool {
    let mut work = usize::MAX;
    let has_order = one_order::has_linearization(object, calls, start, &mut work).unwrap();
    let expected = if has_order { Decision::Linearizable } else { Decision::Violated };
    assert_eq!(
        all_orders::decide_linearizability(object, calls, start),
        expected,
        "{start:?}\n{text}"
    );
    has_order
}

/// The states of all keys with one value.
fn states(value: Option<&str>) -> BTreeMap<Option<String>, Plain> {
    let state = Plain { value: value.map(str::to_owned), ..Plain::default() };
    ["0", "1"].map(|key| (Some(key.to_owned()), state.clone())).into()
}

/// Whether a witness has calls of the history, and no order.
fn is_proof(object: Object, witness: &Witness, first: Option<&str>, calls: &[Call]) -> bool {
    let shown = Vec::from_iter(witness.calls.iter().chain(&witness.others));
    let mut values = vec![first];
    if witness.is_from_any_state {
        values.extend([None, Some("0"), Some("1"), Some("2"), Some("5"), Some("01"), Some("12")]);
    }
    values.into_iter().all(|value| !has_order(object, &shown, &states(value)))
        && witness.calls.iter().all(|call| calls.contains(call))
}

#[test]
fn random_histories_agree_with_a_search_of_all_orders() {
    let size = Size { processes: 3, calls: 8, results_for_mistake: 4 };
    for object in OBJECTS {
        let mut violated = 0;
        for seed in 0..1500 {
            let (text, first, calls) = drawn(object, &size, seed);
            let start = first.clone().map_or(Start::Empty, Start::Value);
            let oracle = |calls: &[Call]| {
                has_order(object, &Vec::from_iter(calls), &states(first.as_deref()))
            };
            let mut witnesses = Vec::new();
            for calls in ["0", "1"].map(|key| of_key(&calls, key)) {
                let has_order = by_both_methods(object, &calls, &start, &text);
                assert_eq!(has_order, oracle(&calls), "{start:?}\n{text}");
                if !has_order {
                    witnesses.push(witness_by_all_orders(object, calls.clone(), &start));
                    assert_eq!(
                        witnesses.last(),
                        Some(&witness_by_one_order(object, calls, &start))
                    );
                }
            }
            for witness in &witnesses {
                assert!(is_proof(object, witness, first.as_deref(), &calls), "{witness:?}\n{text}");
            }
            assert_eq!(witnesses.is_empty(), oracle(&calls), "{text}");
            violated += usize::from(!witnesses.is_empty());
            let expected =
                witnesses.into_iter().next().map_or(Verdict::Linearizable, Verdict::Violated);
            assert_eq!(check(object, first.clone(), &calls), expected, "{text}");
        }
        assert!((250..1250).contains(&violated), "{object:?}: {violated}");
    }
}

/// These histories are too long for the plain search, and have more calls that are open at once.
#[test]
fn both_methods_agree_on_longer_histories() {
    for object in OBJECTS {
        // A queue has the most states.
        let calls = if object == Object::Queue { 12 } else { 22 };
        let size = Size { processes: 5, calls, results_for_mistake: 5 };
        let mut violated = 0;
        for seed in 0..500 {
            let (text, first, calls) = drawn(object, &size, seed);
            let calls = of_key(&calls, "0");
            let start = first.map_or(Start::Empty, Start::Value);
            violated += usize::from(!by_both_methods(object, &calls, &start, &text));
            if object != Object::Queue {
                by_both_methods(object, &calls, &Start::Any, &text);
            }
        }
        assert!((50..450).contains(&violated), "{object:?}: {violated}");
    }
}

#[test]
fn a_search_without_enough_work_has_no_answer() {
    let text = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 2\n";
    let calls = History::read(Object::Register, text, None).unwrap().calls;
    let search =
        |mut work| one_order::has_linearization(Object::Register, &calls, &Start::Empty, &mut work);
    assert_eq!([0, 10, 1000].map(search), [None, None, Some(false)]);
}

#[test]
fn values_are_equal_as_in_clojure() {
    let classes: &[&[&str]] = &[
        &["1", "+1", "1N", "0x1", "2r1", "2/2", "#_ 2 1"],
        &["1.0", "1.", "10e-1", "1E0"],
        &["1M", "1.00M", "10e-1M"],
        &["100M", "1e2M"],
        &["0.05M", "5E-2M"],
        &["0.05"],
        &["-1"],
        &["0", "-0"],
        &["0.0", "-0.0"],
        &["1/2", "2/4"],
        &["18446744073709551616", "18446744073709551616N"],
        &["18446744073709551617"],
        &["##NaN"],
        &["\"1\"", "\"\\u0031\""],
        &["\\1", "\\u0031"],
        &["\\space", "\\u0020"],
        &["\"\\f\\b😀\"", "\"\\u000c\\u0008\\ud83d\\ude00\""],
        &[":a"],
        &["a"],
        &["\"a\""],
        &["nil"],
        &["\"nil\""],
        &["[1 [2]]", "(1, (2N))"],
        &["[\"a\" \"b\"]"],
        &["[\"a\\\" \\\"b\"]"],
        &["#{1 [2]}", "#{(2) 1}"],
        &["{:a 1 :b [2]}", "{:b (2), :a 1}"],
        &["#a [1]", "#a(1)"],
        &["#b [1]"],
    ];
    let value = |text: &str| {
        let (value, rest) = edn::read(text, Notation::Edn).unwrap();
        assert_eq!(rest, "", "{text}");
        value
    };
    let all =
        || (0..).zip(classes).flat_map(|(class, texts)| texts.iter().map(move |it| (class, *it)));
    for (class, text) in all() {
        assert_eq!(value(text).find_incomparable_part(), None);
        for (other_class, other) in all() {
            let is_equal = value(text).to_string() == value(other).to_string();
            assert_eq!(is_equal, class == other_class, "{text} and {other}");
        }
    }
    for text in
        ["010", "1x", "1/0", "1e999", "[\"\\q\"]", "\"\\ud83d\"", "\"\u{fffd}\"", "{1 2 1 3}"]
    {
        assert!(value(text).find_incomparable_part().is_some(), "{text}");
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
        r#"[{"process": 0, "type": "invoke", "f": "read", "value": [7, null]},
            {"process": "nemesis", "type": "info", "f": "start"},
            {"process":0,"type":"ok","f":"read","value":[7,3]}]"#,
    ];
    let [first, others @ ..] =
        forms.map(|text| History::read(Object::Register, text, None).unwrap().calls);
    assert!(
        matches!(&first[..], [Call { key: Some(key), operation: Operation::Read(Some(found)), .. }]
        if **key == *"7" && **found == *"3")
    );
    assert_eq!(others, [first.clone(), first.clone(), first]);
}

/// Each of these writes has a value that some read finds, but only one is needed at a time.
#[test]
fn uncertain_calls_cost_nothing_until_a_read_needs_them() {
    let write = |n| format!("{n} :invoke :write {n}\n{n} :info :write :timed-out\n");
    let read = |n| format!("0 :invoke :read nil\n0 :ok :read {n}\n");
    let text: String = (1..=500).map(write).chain((1..=500).rev().map(read)).collect();
    let verdict = |text: &str| {
        check(Object::Register, None, &History::read(Object::Register, text, None).unwrap().calls)
    };
    assert_eq!(verdict(&text), Verdict::Linearizable);
    // The reads of 3, 2, 1 and 2. Without the first, the register could have begun with 2.
    assert!(matches!(verdict(&(text + &read(2))), Verdict::Violated(it) if it.calls.len() == 4));
}
