//! `evc conform` with lines in evc's own form: explanations, refusals, inference and growing files.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::process::Stdio;

use expect_test::expect;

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
        note: b.log:4: this line ends in the middle of its JSON object; evc ignores this line, because it is the last of its file
        s: the log matches a run of the specification; 2 lines explained by 2 events of 2 nodes; 1 other line skipped, such as b.log:1
          b.log:1 was skipped, because evc found no key that identifies an event or state
        0 messages sent but never received; no unlogged event was inferred
        invariant small: held at each node separately
        left out: 1 line, because evc has found no event or state there
        left out: the last line of `b.log`, because it seems to be cut off
    "#]]
    .assert_eq(&(ended.err + &ended.out));
}

#[test]
fn a_wrong_send_is_refused_with_a_chart_up_to_it() {
    let sketch =
        relay("send", "a receives add 3; b receives pass 3; b sends sum 4; a receives add 5");
    let out = sketch.ends(1, "conform log --chart run.txt");
    expect![[r#"
        log:3: no run of the specification `s` explains this line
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
        (&[br#"{"node":"b","rece"#], "no line of `b.log` describes an event or state"),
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
        log:4: no run of the specification `s` explains this line
          the log:            b sends sum 3
          the specification:  no send of b is due, and none of its actions sends this message
          the latest event of b (line 2): it receives pass 3 from a
          the state of b since line 2:
            Sum = {total := 3; count := 1}
          help: b already sent such a message at line 2; each send may be logged only once, before the node's next event
    "#]]
    .assert_eq(&String::from_utf8_lossy(&output.stdout));
}

/// The program writes a wrong line to its old file, after the new one was created.
#[test]
fn a_rotated_file_is_still_followed() {
    let sketch = relay("rotated", "a receives add 3");
    let mut command = sketch.command("conform log - --follow --patience 0");
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    // No pipe holds this much. So evc reads its input, and has opened the file before it.
    child.stdin.take().unwrap().write_all(&[b' '; 2 << 20]).unwrap();
    let path = sketch.folder.join("log");
    let mut old = OpenOptions::new().append(true).open(&path).unwrap();
    fs::rename(&path, sketch.folder.join("log.1")).unwrap();
    fs::write(&path, "").unwrap();
    old.write_all(lines("b receives pass 3; b sends sum 4").as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    let out = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.code() == Some(1) && out.starts_with("log:3: no run"), "{out}");
}

#[test]
fn half_a_last_line_of_a_pipe_is_ignored() {
    let log = lines("a receives add 3") + "{\"node\":\"b\",\"rece";
    let sketch = relay("half", "a receives add 3");
    let ended = end_of(&mut sketch.command("conform - --follow"), log.as_bytes());
    assert_eq!(ended.status, Some(0));
    expect![[r#"
        note: -:2: this line ends in the middle of its JSON object; evc ignores this line, because it is the last of its file
        s: the log matches a run of the specification; 1 line explained
        left out: the last line of `-`, because it seems to be cut off
        left out: the claims of the specification, because `--follow` is given
    "#]]
    .assert_eq(&(ended.err + &ended.out));
}

/// There are more lines than the search remembers.
#[test]
fn a_pipe_is_followed_to_its_end() {
    let log = lines("a receives add 0; b receives pass; b sends sum 0").repeat(4_000);
    let told = "s: the log matches a run of the specification; 12000 lines explained\n\
                left out: the claims of the specification, because `--follow` is given\n";
    let ended = end_of(
        &mut relay("pipe", "a receives add 3").command("conform - --follow"),
        log.as_bytes(),
    );
    assert_eq!((ended.status, &*ended.out), (Some(0), told));
}

#[test]
#[ignore = "slow"]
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
    assert!(followed.out.contains("discards old alternatives"), "{}", followed.out);
    let whole = end_of(&mut sketch.command("conform - --no-claims"), log.as_bytes());
    assert_eq!(whole.status, Some(0));
}
