//! `evc drive` with programs that are a line of the shell. `.ci/conform` runs real ones.

use expect_test::expect;

use crate::command::{Ended, end_of};
use crate::conform::logs::RELAY;
use crate::kit::sketch::{Sketch, first};

mod searched;

/// Drives a script in the place of a node.
fn drive(name: &str, options: &str, script: &str) -> Ended {
    let sketch = Sketch::new(&format!("drive-{name}"), RELAY, &first("a", "add", "3"));
    end_of(sketch.command(&format!("drive {options} --")).args(["sh", "-c", script]), b"")
}

/// A program that passes on a number when it gets `add`.
fn passing(number: i32) -> String {
    let sends = format!(r#"{{"to":"b","header":"pass","value":{number}}}"#);
    format!(
        r#"while read -r q; do case $q in *add*) s='{sends}';; *) s=;; esac; echo "{{\"sends\":[$s]}}"; done"#
    )
}

#[test]
fn a_program_that_follows_the_specification_passes() {
    let ended = drive("right", "--node a --runs 3 --steps 10", &passing(3));
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    expect![[r#"
        the program answered 3 deliveries of `add` and 21 clock ticks
        s: the program matches the specification of node a in 3 runs, with 24 answers
    "#]]
    .assert_eq(&ended.out);
}

#[test]
fn a_difference_is_shown_in_a_short_run() {
    let ended = drive("wrong", "--node a --seed 7", &passing(4));
    assert_eq!(ended.status, Some(1), "{}", ended.err);
    expect![[r#"
        s: recorded schedule, 1 event

                           a                      b       c     user
           0   o─ add 3 ──>│                      │       │       ┊
                           ├┄ pass 3 (pending) ┄  │       │       ┊
                           a                      b       c     user

          1  asked     {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
             answered  {"sends":[]}
          2  asked     {"receives":"add","value":3}
             answered  {"sends":[{"to":"b","header":"pass","value":4}]}

        answer 2: no run of the specification `s` explains this answer
          the program:        a sends pass 4 to b
          the specification:  a sends pass 3 to b
          the latest event of a (answer 2): it receives add 3
          before the mismatch, a is in its initial state
        no step can be removed from this run; `--seed 7 --runs 1` reproduces it
    "#]]
    .assert_eq(&ended.out);
}

#[test]
fn the_default_limits_are_named() {
    let client = "[[clients]]\nto = 'a'\nheader = 'add'\nvalues = ['3']\n";
    let sketch = Sketch::new("drive-limits", RELAY, client);
    let drive = |options: &str| {
        let mut command = sketch.command(&format!("drive --node a --runs 2 {options}--"));
        let ended = end_of(command.args(["sh", "-c", &passing(3)]), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.out
    };
    expect![[r#"
        the program answered 20 deliveries of `add` and 131 clock ticks
        left out: runs in which a client sends more than 10 requests, because that is the limit if `[[clients]]` does not set `times`
        s: the program matches the specification of node a in 2 runs, with 151 answers
        {"command":"drive","answer":"yes","status":0,"verdict":"followed","summary":"s: the program matches the specification of node a in 2 runs, with 151 answers","seed":null,"reason":null,"questions":{"receives":{"add":20},"time":131,"restarts":0},"left_out":[{"kind":"run","names":[],"description":"runs in which a client sends more than 10 requests","reason":"that is the limit if `[[clients]]` does not set `times`","status":0}]}
    "#]].assert_eq(&(drive("") + &drive("--json ")));
}

#[test]
fn a_difference_is_reported_as_json() {
    let ended = drive("json", "--node a --seed 7 --json", &passing(4));
    assert_eq!(ended.status, Some(1), "{}", ended.err);
    expect![[r#"
        {"command":"drive","answer":"no","status":1,"verdict":"refused","summary":"answer 2: no run of the specification `s` explains this answer","seed":7,"reason":"  the program:        a sends pass 4 to b\n  the specification:  a sends pass 3 to b\n  the latest event of a (answer 2): it receives add 3\n  before the mismatch, a is in its initial state","questions":null}
    "#]].assert_eq(&ended.out);
}

/// `b` sends nothing, and divides by what it gets.
#[test]
fn only_a_fault_at_the_driven_node_is_a_difference() {
    let text = "input add : Int internal pass : Int
        process Share = \\slf. 12 on pass slf n s = s / n ;;
        main ((\\slf. \\n. {pass'send b n}) o add'base) @ {a} || Share @ {b}";
    let sketch = Sketch::new("drive-fault", text, &first("a", "add", "0"));
    let drive = |node: &str| {
        let mut command = sketch.command(&format!("drive --node {node} --runs 3 --"));
        end_of(command.args(["sh", "-c", &passing(0)]), b"")
    };
    assert_eq!(drive("a").status, Some(0));
    let ended = drive("b");
    assert!(ended.status == Some(1) && ended.out.contains("has a run-time error"), "{}", ended.out);
}

#[test]
fn a_program_that_breaks_the_protocol_is_reported() {
    let scripts = [
        "exit",
        "read -r q; echo hello",
        r#"read -r q; echo '{"sends":[{"to":"d","header":"pass"}]}'"#,
    ];
    let texts = scripts.map(|script| {
        let ended = drive("broken", "--node a", script);
        format!("{:?} {}", ended.status, ended.err)
    });
    expect![[r#"
        Some(2) error: with the seed 0, the program does not answer {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}: it has ended, or closed its output
        Some(1) error: with the seed 0, the program's answer is invalid: expected a JSON object on one line
          question  {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
          answer    hello
          help: an answer looks like {"sends":[{"to":"a","header":"ask","value":1}]}; print other text to standard error
        Some(1) error: with the seed 0, the program's answer is invalid: expected a location, found "d": the locations are `a`, `b`, `c`, `user`
          question  {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
          answer    {"sends":[{"to":"d","header":"pass"}]}
          help: an answer looks like {"sends":[{"to":"a","header":"ask","value":1}]}; print other text to standard error
    "#]].assert_eq(&texts.concat());
    assert_eq!(drive("broken", "--node a --timeout 0", "exec sleep 100").status, Some(2));
    assert_eq!(drive("broken", "--node user", "exit").status, Some(1));
}

/// The server accepts requests only after ten round trips, and the program never answers one.
#[test]
fn requests_also_come_late_in_a_run() {
    let text = "input begin : Unit input put : Int internal ping : Int internal pong : Int
        output stored : Int
        process Peer = \\slf. ()
          on begin slf () s = {ping'send a 1}
          on pong slf k s = {ping'send a (k + 1) | k < 10} ;;
        process Server = \\slf. false
          on ping slf k is_open = (is_open or k = 10, {pong'send b k})
          on put slf item is_open = {stored'send user item | is_open} ;;
        main Server @ {a} || Peer @ {b}";
    let client = "[[clients]]\nto = 'a'\nheader = 'put'\nvalues = ['1']\ntimes = 1\n";
    let sketch = Sketch::new("drive-late", text, &(first("b", "begin", "()") + client));
    let script = r#"while read -r q; do s=; case $q in *ping*) k=${q#*value\":}; k=${k%%,*}
        s="{\"to\":\"b\",\"header\":\"pong\",\"value\":$k}";; esac; echo "{\"sends\":[$s]}"; done"#;
    let drive = |options: &str| {
        let mut command = sketch.command(&format!("drive --node a --dup-rate 0 {options} --"));
        end_of(command.args(["sh", "-c", script]), b"")
    };
    let ended = drive("--runs 10 --drop-rate 0");
    assert!(ended.status == Some(1) && ended.out.contains("sends stored 1"), "{}", ended.out);
    let ended = drive("--runs 10 --drop-rate 1");
    expect![[r#"
        the program answered 10 deliveries of `put`
        left out: the messages `pong` and `stored`, because no run included such a message
        s: the program matches the specification of node a in 10 runs, with 10 answers
    "#]]
    .assert_eq(&ended.out);
}

#[cfg(target_os = "linux")]
#[test]
fn a_program_that_hangs_leaves_no_child_behind() {
    // The child inherits evc's standard error, so its end is a part of the end of the command.
    let ended = drive("hanging", "--node a --timeout 1", "sleep 100000 & wait");
    assert_eq!(ended.status, Some(2));
    assert!(ended.err.contains("it has written no line for 1 s"), "{}", ended.err);
}
