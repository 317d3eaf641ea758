//! Times and vector clocks sort lines, and order the calls of several files.

use std::fs;

use evc_runtime::rng::Rng;
use serde_json::{Value, json};

use crate::command::{end_of, evc, folder};

/// A register for each key. A call writes its value, and 0 reads.
const SPECIFICATION: &str = r"specification registers
import linearizable
input call : Int * String * Int
input answer : Int * String * Int
class Calls key = (\slf. \(id, k, value). {(id, value) | k = key}) o call'base ;;
class Answers key = (\slf. \(id, k, value). {(id, value) | k = key}) o answer'base ;;
let perform new old = if new = 0 then (old, old) else (0, new) ;;
let atomic = forall key : String. linearizable (Calls key) (Answers key) 0 perform ;;
guarantee atomic
main Null
";

/// The exit status for a history in which `a` writes and `b` finds a value, at four times. The
/// lines of each file are shuffled, and a call of another key is open.
fn status(name: &str, keys: &str, found: i64, times: [Value; 4]) -> i32 {
    let home = folder(&format!("times {name}"));
    let write =
        |file: &str, text: &str| fs::write(home.join(file), text).expect("the folder is new");
    write("registers.evml", SPECIFICATION);
    write("registers.toml", "[locations]\na = 'localhost:1'\nb = 'localhost:2'\n");
    write("map.toml", &format!("time = '$at'\n{keys}"));
    let [t0, t1, t2, t3] = &times;
    let line = |at: &Value, message, value| json!({"at": at, "receives": message, "value": value});
    let a = [line(t0, "call", json!([1, "k", 5])), line(t1, "answer", json!([1, "k", 0]))];
    let b = [line(t2, "call", json!([2, "k", 0])), line(t3, "answer", json!([2, "k", found]))];
    let other = line(t0, "call", json!([3, "l", 9]));
    let mut statuses = Vec::new();
    for seed in 0..3 {
        let rng = &mut Rng::new(seed);
        for (file, mut lines) in
            [("a.log", [&a[..], std::slice::from_ref(&other)].concat()), ("b.log", b.to_vec())]
        {
            lines.sort_by_cached_key(|_| rng.next_u64());
            write(file, &lines.iter().map(|line| format!("{line}\n")).collect::<String>());
        }
        let mut command =
            evc(&["conform", "registers.evml", "--map", "map.toml", "b.log", "a.log"]);
        let ended = end_of(command.current_dir(&home), b"");
        assert!(ended.out.contains("5 lines explained"), "{}{}", ended.out, ended.err);
        statuses.extend(ended.status);
    }
    statuses.dedup();
    let [status] = statuses[..] else { panic!("{name}: {statuses:?}") };
    status
}

#[test]
fn a_stale_read_is_found_only_beyond_the_tolerance() {
    let times = ["12:00:00,000", "12:00:00,010", "12:00:00,020", "12:00:00,030"];
    let times = times.map(|time| json!(format!("2025-03-01 {time}")));
    let status = |keys, found| status("dates", keys, found, times.clone());
    assert_eq!([status("", 5), status("", 0)], [0, 1]);
    assert_eq!(status("tolerance = 0.009", 0), 1);
    assert_eq!([status("tolerance = 0.011", 5), status("tolerance = 0.011", 0)], [0, 3]);
    // The read may have ended before the write began.
    assert_eq!(status("tolerance = 1", 5), 3);
}

#[test]
fn vector_clocks_order_only_what_they_relate() {
    let after =
        [json!({"a": 1}), json!({"a": 2}), json!({"a": 2, "b": 1}), json!({"a": 2, "b": 2})];
    assert_eq!([5, 0].map(|found| status("after", "", found, after.clone())), [0, 1]);
    let beside = [json!([1, 0]), json!([2, 0]), json!([0, 7]), json!([0, 8])];
    assert_eq!([5, 0].map(|found| status("beside", "", found, beside.clone())), [3, 3]);
}
