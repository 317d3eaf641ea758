//! `evc conform` with lines in evc's own form: explanations, refusals, inference and growing files.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::process::Stdio;

use expect_test::{Expect, expect};

use crate::command::end_of;
use crate::kit::sketch::Sketch;

/// `a` passes numbers on to `b`, which tells their sum, or halves it by itself.
pub const RELAY: &str = "input add : Int
internal pass : Int
output sum : Int
action halve : Unit
type Sum = {total : Int; count : Int}
process Sum = \\slf. {total := 0; count := 0}
  on pass slf n s = ({total := s.total + n; count := s.count + 1}, {sum'send user (s.total + n)})
  on halve slf () s = {s with total := s.total / 2} ;;
enable halve from (\\slf. \\s. {() | s.total > 1}) o Sum'memory ;;
invariant small on s in Sum'state == s.total < 100 ;;
main ((\\slf. \\n. {pass'send b n}) o add'base) @ {a; c} || Sum @ {b}
";

/// Lines as JSON, from the short form `node verb name value`.
fn lines(text: &str) -> String {
    let line = |line: &str| match line.split(' ').collect::<Vec<_>>()[..] {
        _ if line.starts_with('{') => format!("{line}\n"),
        [node, verb, name] => format!("{{\"node\":\"{node}\",\"{verb}\":\"{name}\"}}\n"),
        [node, verb, name, value] => {
            format!("{{\"node\":\"{node}\",\"{verb}\":\"{name}\",\"value\":{value}}}\n")
        }
        _ => panic!("`{line}` has no short form"),
    };
    text.split("; ").map(line).collect()
}

/// The relay with a file `log`.
fn relay(name: &str, log: &str) -> Sketch {
    let sketch = Sketch::new(&format!("conform-{name}"), RELAY, "");
    fs::write(sketch.folder.join("log"), lines(log)).expect("the folder can be written");
    sketch
}

#[track_caller]
fn check(name: &str, log: &str, options: &str, status: i32, expected: &Expect) {
    expected.assert_eq(&relay(name, log).ends(status, format!("conform log {options}").trim_end()));
}

#[test]
fn the_run_is_a_trace_on_which_claims_are_checked() {
    let sketch = relay(
        "trace",
        "a receives add 3; a receives add 200; b receives pass 200; b sends sum 200",
    );
    expect![[r#"
        s: 4 lines explained by 3 events of 2 nodes
        1 message never arrived; no event inferred
        invariant small: violated
          event 2 at b: s = {total := 200; count := 1}
    "#]]
    .assert_eq(&sketch.ends(1, "conform log --trace run --chart run.html"));
    assert!(sketch.ends(1, "sim --replay run").contains("invariant small: violated"));
    assert!(sketch.ends(0, "conform log --no-claims").starts_with("s: 4 lines"));
}

#[test]
fn a_line_without_a_value_may_mean_a_message_that_is_sent_later() {
    check(
        "later",
        "a receives add 1; b receives pass; b sends sum 2; c receives add 2",
        "",
        0,
        &expect![[r#"
            s: 4 lines explained by 3 events of 3 nodes
            1 message never arrived; no event inferred
            invariant small: held
        "#]],
    );
}

#[test]
fn files_may_be_named_like_their_nodes_and_saved_anyhow() {
    let sketch = relay("files", "a receives add 3");
    fs::write(
        sketch.folder.join("b.log"),
        "\u{feff}starting\r\n\r\n{\"receives\":\"pass\"}\r\n{\"sends\":\"su",
    )
    .unwrap();
    let ended = sketch.run("conform b.log log");
    assert_eq!(ended.status, Some(0));
    expect![[r#"
        note: b.log:4: this line ends within its JSON object; it is the last one, and is ignored
        s: 2 lines explained by 2 events of 2 nodes; 1 skipped, such as b.log:1
        0 messages never arrived; no event inferred
        invariant small: held
    "#]]
    .assert_eq(&(ended.err + &ended.out));
}

#[test]
fn a_wrong_send_is_refused_with_a_chart_up_to_it() {
    let sketch =
        relay("send", "a receives add 3; b receives pass 3; b sends sum 4; a receives add 5");
    let out = sketch.ends(1, "conform log --chart run.txt");
    expect![[r#"
        log:3: no run of `s` explains this line
          the log:            b sends sum 4
          the specification:  b sends sum 3 to user
          the latest event of b (line 2): it receives pass 3 from a
          the state of b since line 2:
            Sum = {total := 3; count := 1}
        s: recorded schedule, 2 events
        does not explain log:3

                             a            b       c     user
             0   o─ add 3 ──>│            │       │       ┊
        last 1               ├─ pass 3 ──>│       │       ┊
                             │            ├─── sum 3 ────>┊
                             a            b       c     user
    "#]]
    .assert_eq(&(out + &fs::read_to_string(sketch.folder.join("run.txt")).unwrap()));
}

#[test]
fn a_wrong_state_is_refused() {
    let log = r#"a receives add 3; b receives pass 3; {"node":"b","state":{"Sum":{"total":4,"count":0}}}"#;
    check(
        "state",
        log,
        "",
        1,
        &expect![[r#"
        log:3: no run of `s` explains this line
          the log:            b has Sum.total = 4
          the specification:  b has Sum.total = 3, and 0 before its latest event
          the latest event of b (line 2): it receives pass 3 from a
          the state of b since line 2:
            Sum = {total := 3; count := 1}
    "#]],
    );
}

#[test]
fn a_message_that_was_not_sent_is_refused() {
    check(
        "unsent",
        "a receives add 3; b receives pass 4",
        "",
        1,
        &expect![[r#"
        log:2: no run of `s` explains this line
          the log:            b receives pass 4
          the specification:  b can receive pass 3 from a
          b is in its initial state
    "#]],
    );
}

#[test]
fn an_action_that_is_not_offered_is_refused() {
    check(
        "action",
        "b does halve",
        "",
        1,
        &expect![[r#"
        log:1: no run of `s` explains this line
          the log:            b does halve ()
          the specification:  b offers no action
          b is in its initial state
    "#]],
    );
}

#[test]
fn duplicates_have_to_be_allowed() {
    let log = "a receives add 3; b receives pass 3; b receives pass 3; b sends sum 6";
    check(
        "twice",
        log,
        "",
        1,
        &expect![[r#"
        log:3: no run of `s` explains this line
          the log:            b receives pass 3
          the specification:  no `pass` is in flight to b
          the latest event of b (line 2): it receives pass 3 from a
          the state of b since line 2:
            Sum = {total := 3; count := 1}
          help: b has received such a message at line 2; `--dup` allows duplicates
    "#]],
    );
    let sketch = relay("twice", log);
    sketch.ends(0, "conform log --dup --trace run");
    assert!(sketch.ends(0, "sim --replay run").contains("1 duplicated"));
}

#[test]
fn a_node_restarts_with_or_without_its_state() {
    let log = |state, sum| {
        format!(
            "a receives add 3; a receives add 1; b receives pass 3; b restarts {state}; b receives pass 1; b sends sum {sum}"
        )
    };
    for (state, sum, status) in [("fresh", 1, 0), ("fresh", 4, 1), ("kept", 1, 1), ("kept", 4, 0)] {
        relay("restart", &log(state, sum)).ends(status, "conform log");
    }
}

#[test]
fn only_events_that_may_be_omitted_are_inferred() {
    let log = "a receives add 8; a receives add 1; b receives pass 1; b sends sum 5";
    check(
        "omits",
        log,
        "--omits pass,halve",
        0,
        &expect![[r#"
        s: 4 lines explained by 5 events of 2 nodes
        0 messages never arrived; 2 events inferred: 1 `halve`, 1 `pass`
          before log:3: b receives pass 8 from a
          before log:3: b does halve ()
        invariant small: held
    "#]],
    );
    check(
        "omits",
        log,
        "--omits pass",
        3,
        &expect![[r#"
        log:4: found no run of `s` that explains this line
          the log:            b sends sum 5
          the specification:  b sends sum 1 to user
          the latest event of b (line 3): it receives pass 1 from a
          the state of b since line 3:
            Sum = {total := 1; count := 1}
          the search for missing events is limited, so such a run may exist; `--steps` allows more
    "#]],
    );
}

/// The first guess for the count is the older message. The sum shows much later that it was the
/// other.
#[test]
fn an_early_wrong_guess_is_repaired() {
    let count = r#"{"node":"b","state":{"Sum":{"count":1}}}; "#.repeat(30);
    let log = format!(
        "a receives add 1; a receives add 7; {count}a receives add 2; b receives pass 2; b sends sum 9"
    );
    check(
        "repair",
        &log,
        "--omits pass",
        0,
        &expect![[r#"
        s: 35 lines explained by 5 events of 2 nodes
        1 message never arrived; 1 event inferred: 1 `pass`
          before log:3: b receives pass 7 from a
        invariant small: held
    "#]],
    );
}

#[test]
fn a_guessed_input_is_replaced_after_it_has_reached_another_node() {
    let sketch = relay("guess", r#"b receives pass; {"node":"b","state":{"Sum":{"total":7}}}"#);
    sketch.configure("[[clients]]\nto = ['a']\nheader = 'add'\nvalues = ['1', '7']");
    let out = sketch.ends(0, "conform log --omits add");
    assert!(out.contains("1 event inferred: 1 `add`\n  at the end: a receives add 7\n"), "{out}");
}

/// Going back makes the first line wait for the other message, while the third line is explained.
#[test]
fn the_line_to_blame_is_the_one_that_no_choice_gets_past() {
    let log =
        "a receives add 1; b receives pass; b sends sum 5; a receives add 2; c receives add 3";
    assert!(relay("blame", log).ends(1, "conform log").starts_with("log:3: "));
}

#[test]
fn lines_without_a_meaning_are_all_reported() {
    let log = r#"a receives ad 3; d receives add 3; b receives halve; a receives add true; {"node":"a",}; {"receives":"add"}"#;
    let ended = relay("meaningless", log).run("conform log");
    assert_eq!(ended.status, Some(1));
    expect![[r#"
        error: log:1: there is no message `ad`: did you mean `add`?
               log:2: `d` is not a node: the nodes are `a`, `b`, `c`
               log:3: `halve` is an action: write `does`
               log:4: the value of `add`: expected an integer, found true
               log:5: this line is not JSON at column 13
               log:6: this line does not name its node, and its file is not named after a node
    "#]]
    .assert_eq(&ended.err);
}

#[test]
fn a_misspelt_member_is_an_error_and_a_foreign_one_is_not() {
    let log = [
        r#"{"node":"a","receives":"add","ts":7,"seconds":2,"stats":{"heap":1}}"#,
        r#"{"node":"a","recieves":"add"}"#,
        r#"{"node":"a","receives":"add","valu":3}"#,
        r#"{"node":"b","receives":"pass","form":"a"}"#,
        r#"{"node":"b","receives":"pass","send":[{"header":"sum"}]}"#,
        r#"{"node":"b","State":{"Sum":{"total":1}}}"#,
        r#"{"node":"b","restart":"kept"}"#,
    ];
    let ended = relay("misspelt", &log.join("; ")).run("conform log");
    assert_eq!(ended.status, Some(1));
    expect![[r#"
        error: log:2: unknown member `recieves`: did you mean `receives`?
               log:3: unknown member `valu`: did you mean `value`?
               log:4: unknown member `form`: did you mean `from`?
               log:5: unknown member `send`: did you mean `sends`?
               log:6: unknown member `State`: did you mean `state`?
               log:7: unknown member `restart`: did you mean `restarts`?
    "#]]
    .assert_eq(&ended.err);
}

#[test]
fn a_log_that_says_nothing_is_no_success() {
    let ended = relay("nothing", r#"{"level":"info"}"#).run("conform log");
    assert_eq!(ended.status, Some(1));
    expect![[r#"
        error: no line of the log says anything about the specification
          help: a line is like {"node":"a","receives":"ask","value":1}; describe other lines with `--map`
    "#]].assert_eq(&ended.err);
}

#[test]
fn bytes_that_are_not_text_hide_no_line() {
    let sketch = relay("bytes", "a receives add 3");
    let wrong = lines("b receives pass 4");
    let wide: Vec<u8> = wrong.bytes().flat_map(|byte| [0, byte]).collect();
    let compressed = b"\x1f\x8b\x08\0\xab\x56\x4a\xcc\n";
    let right = lines("c receives add 1");
    let cases: [(&[&[u8]], &str); 6] = [
        (&[b"\0\0\0", wrong.as_bytes()], "b.log:1: no run"),
        (&[b"\xfe\xff", &wide], "b.log:1: no run"),
        (&[compressed], "`b.log` is compressed with gzip"),
        (&[right.as_bytes(), compressed], "b.log:2: this line is binary"),
        (&[br#"{"node":"b","rece"#], "no line of `b.log` says anything"),
        // Only a line that ends within its object may be the remains of a killed program.
        (&[br#"{"node":"b","receives":"pass","value":true} ok"#], "b.log:1: the value of"),
    ];
    for (parts, expected) in cases {
        fs::write(sketch.folder.join("b.log"), parts.concat()).unwrap();
        let ended = sketch.run("conform log b.log");
        let text = ended.err + &ended.out;
        assert!(ended.status == Some(1) && text.contains(expected), "{expected}: {text}");
    }
    fs::write(sketch.folder.join("b.log"), compressed).unwrap();
    assert!(sketch.run("conform log b.log --follow").err.contains("compressed with gzip"));
}

#[test]
fn the_log_is_not_overwritten() {
    assert_eq!(
        relay("overwrite", "a receives add 3").run("conform log --trace log").status,
        Some(2)
    );
}

#[test]
fn a_growing_file_is_followed_up_to_a_line_that_does_not_fit() {
    let sketch = relay("follow", "a receives add 3");
    let child =
        sketch.command("conform log --follow --patience 0").stdout(Stdio::piped()).spawn().unwrap();
    let mut file = OpenOptions::new().append(true).open(sketch.folder.join("log")).unwrap();
    for byte in lines("b receives pass 3; b sends sum 3; b sends sum 3").bytes() {
        file.write_all(&[byte]).unwrap();
    }
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    expect![[r#"
        log:4: no run of `s` explains this line
          the log:            b sends sum 3
          the specification:  b sends nothing more at this event, and none of its actions sends this message
          the latest event of b (line 2): it receives pass 3 from a
          the state of b since line 2:
            Sum = {total := 3; count := 1}
          help: b has sent such a message at line 2; a send is logged once, before the next event
    "#]]
    .assert_eq(&String::from_utf8_lossy(&output.stdout));
}

/// There are more lines than the search remembers.
#[test]
fn a_pipe_is_followed_to_its_end() {
    let log = lines("a receives add 0; b receives pass; b sends sum 0").repeat(4_000);
    let ended = end_of(
        &mut relay("pipe", "a receives add 3").command("conform - --follow"),
        log.as_bytes(),
    );
    assert_eq!((ended.status, &*ended.out), (Some(0), "s: 12000 lines explained\n"));
}

#[test]
fn a_refusal_says_that_its_message_may_be_forgotten() {
    // With a sender and a value, these lines leave no choice open that could be forgotten.
    let add = |value: u8| {
        lines(&format!(r#"{{"node":"a","receives":"add","value":{value},"from":"user"}}"#))
    };
    let log = [add(1), add(0).repeat(8_000), lines("b receives pass 1")].concat();
    let sketch = relay("forgotten", "a receives add 3");
    let followed = end_of(&mut sketch.command("conform - --follow"), log.as_bytes());
    assert!(followed.out.starts_with("-:8002: found no run"), "{}", followed.out);
    assert_eq!(followed.status, Some(3));
    assert!(followed.out.contains("has forgotten"), "{}", followed.out);
    let whole = end_of(&mut sketch.command("conform - --no-claims"), log.as_bytes());
    assert_eq!(whole.status, Some(0));
}
