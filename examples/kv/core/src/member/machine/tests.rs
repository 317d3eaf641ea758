//! Scripts one after the other, and their replies.

use std::collections::BTreeSet;

use evc_log::{StateMachine, WriteTo};

use super::{Machine, OVER_QUOTA, Script, Watch};
use crate::budget::Budget;
use crate::member::clock::Clock;
use crate::member::time::{LEAD, Report};
use crate::resp::put_request;

fn machine() -> Machine {
    Machine::new(Budget::new(1 << 20), Clock::of_machine())
}

/// A script of commands that `;` separates.
fn script(time: u64, text: &str) -> Script {
    let mut requests = Vec::new();
    for line in text.split("; ") {
        put_request(&line.split(' ').map(str::as_bytes).collect::<Vec<_>>(), &mut requests);
    }
    Script { time, quota: u64::MAX, requests, ..Script::default() }
}

/// The replies to a script. The machine goes through a snapshot first.
fn apply(machine: &mut Machine, script: Script) -> String {
    let mut bytes = Vec::new();
    machine.snapshot().unwrap().write_to(&mut bytes).unwrap();
    machine.restore(machine.index(), &mut &bytes[..]).unwrap();
    match machine.apply(machine.index() + 1, script).unwrap() {
        Some(replies) => String::from_utf8(replies.bytes).unwrap().trim_end().replace("\r\n", " "),
        None => "aborted".to_owned(),
    }
}

#[test]
fn conditions_decide_whether_a_key_is_set() {
    let text = "SET a 1 XX; SET a 2 NX; SET a 3 nx; SETNX a 4; SETNX b 5; SET a 6 XX; MGET a b";
    assert_eq!(apply(&mut machine(), script(0, text)), "$-1 +OK $-1 :0 :1 +OK *2 $1 6 $1 5");
}

#[test]
fn keys_expire_by_the_time_of_scripts_which_never_goes_back() {
    let mut machine = machine();
    let mut at = |time, text| apply(&mut machine, script(time, text));
    at(1000, "SET a 1 PX 500; SETEX b 2 1; SET c 1 EX 1; SET d 1 EX 1; SET e 1 EX 1");
    assert_eq!(
        at(1100, "INCR a; PTTL a; TTL b; SET c 2; PERSIST d; TTL d"),
        ":2 :400 :2 +OK :1 :-1"
    );
    assert_eq!(at(1499, "SET e 2 KEEPTTL; GET a"), "+OK $1 2");
    assert_eq!(at(1500, "TTL a; SET a 7 NX; EXPIRE a 0; EXPIRE a 9"), ":-2 +OK :1 :0");
    assert_eq!(at(3000, "EXISTS a b c d e; DBSIZE"), ":2 :2");
    assert_eq!(at(1000, "PEXPIRE c 5; PTTL c; GET b"), ":1 :5 $-1");
}

/// A script with a report. Each letter of `voters` is a name.
fn report(member: &str, count: u64, voters: &str, text: &str) -> Script {
    let voters = voters.chars().map(String::from).collect();
    Script { report: Some(Report { member: member.to_owned(), count, voters }), ..script(0, text) }
}

#[test]
fn the_time_is_the_count_that_a_majority_of_the_voters_has_reached() {
    let mut machine = machine();
    assert_eq!(apply(&mut machine, report("a", 0, "abc", "SET k 1 PX 90; PTTL k")), "+OK :90");
    let mut left =
        |member, count, voters| apply(&mut machine, report(member, LEAD + count, voters, "PTTL k"));
    assert_eq!(left("a", 30, "abc"), ":90");
    assert_eq!(left("d", 30, "abc"), ":90", "a learner does not count");
    assert_eq!(left("b", 10, "abc"), ":80");
    assert_eq!(left("a", 0, "abc"), ":80");
    assert_eq!(left("c", 90, "abc"), ":60");
    assert_eq!(left("d", 90, "abcd"), ":60", "a half is no majority");
    assert_eq!(left("a", 50, "abd"), ":40", "a former voter does not count");
    assert_eq!(left("b", 90, "abd"), ":-2");
}

#[test]
fn the_first_report_ends_timestamps() {
    let mut machine = machine();
    let old = script(1000, "SET k 1 PX 500");
    assert_eq!(Machine::required_version(&old), 0);
    apply(&mut machine, old);
    let first = report("a", 0, "a", "PTTL k");
    assert_eq!(Machine::required_version(&first), 1);
    assert_eq!(apply(&mut machine, first), ":500");
    assert_eq!(apply(&mut machine, script(9000, "PTTL k")), ":500");
}

#[test]
fn every_change_of_a_watched_key_aborts_a_script() {
    let cases = [
        ("SET a 1", "SET b 1; GET a", "+OK"),
        ("SET b 1", "SET b 2", "+OK"),
        ("SET a 1", "SET a 1", "aborted"),
        ("SET a 1", "DEL a", "aborted"),
        ("SET a 1", "EXPIRE a 9", "aborted"),
        ("SET a 1 PX 2", "GET b", "aborted"),
        ("SET b 1", "SET a 1; DEL a", "aborted"),
    ];
    for (before, between, expected) in cases {
        let mut machine = machine();
        apply(&mut machine, script(1, before));
        let watches = vec![Watch { key: b"a".to_vec(), since: machine.index() }];
        apply(&mut machine, script(2, between));
        let watching = Script { watches, ..script(3, "SET c 1") };
        assert_eq!(apply(&mut machine, watching), expected, "{before}, then {between}");
    }
}

#[test]
fn a_scan_finds_each_key_that_stays() {
    let mut machine = machine();
    for number in 0..60 {
        apply(&mut machine, script(0, &format!("MSET stays{number} 1 goes{number} 1")));
    }
    let mut found = BTreeSet::new();
    let mut cursor = "0".to_owned();
    for round in 0.. {
        let reply = apply(&mut machine, script(0, &format!("SCAN {cursor} MATCH s* COUNT 7")));
        cursor = reply.split(' ').nth(2).unwrap().to_owned();
        for key in reply.split(' ').filter(|word| word.starts_with(char::is_alphabetic)) {
            assert!(key.starts_with("stays") && found.insert(key.to_owned()), "{key}");
        }
        apply(&mut machine, script(0, &format!("DEL goes{round}; SET new{round} 1")));
        if cursor == "0" {
            break;
        }
    }
    assert_eq!(found.len(), 60);
}

#[test]
fn the_quota_refuses_all_writes_of_a_script_that_adds() {
    let mut machine = machine();
    let mut limited = |text| apply(&mut machine, Script { quota: 200, ..script(0, text) });
    assert_eq!(limited("SET a 1; SET b 1"), "+OK +OK");
    assert_eq!(limited("DEL a; SET c 1; GET a"), format!("-{OVER_QUOTA} -{OVER_QUOTA} $1 1"));
    assert_eq!(limited("DEL a"), ":1");
    assert_eq!(limited("SET c 1"), "+OK");
}
