//! `evc history`.

mod forms;

use std::path::PathBuf;

use expect_test::expect;

use crate::command::{end_of, evc, folder};
use crate::laws::campaign::now;

/// What the command says about a history on its standard input.
fn said(arguments: &[&str], history: &str) -> String {
    let ended = end_of(evc(&["history"]).args(arguments).arg("-"), history.as_bytes());
    format!("{}{}[{:?}]\n", ended.out, ended.err, ended.status)
}

const STALE: &str = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :write 3\n1 :info :write :timed-out\n\
    0 :invoke :cas [1 2]\n2 :invoke :read nil\n2 :ok :read 1\n0 :ok :cas [1 2]\n\
    0 :invoke :write 1\n0 :fail :write 1\n2 :invoke :read nil\n2 :ok :read 1\n";

#[test]
fn a_violation_is_shown_as_a_few_calls() {
    let call = |process, function, value, result| {
        let entry = |kind, value| {
            format!("{{:process {process} :type :{kind} :f :{function} :key 7 :value {value}}}\n")
        };
        entry("invoke", value) + &entry("ok", result)
    };
    let append = |process, text| call(process, "append", text, text);
    let lost = [
        append(0, "\"a\""),
        append(1, "\"b\""),
        call(2, "get", "nil", "\"ab\""),
        call(0, "get", "nil", "\"a\""),
    ];
    let enqueue = |element| call(0, "enqueue", element, element);
    let dequeue = |element| call(1, "dequeue", "nil", element);
    let overtaken = [enqueue("1"), enqueue("2"), enqueue("3"), dequeue("1"), dequeue("3")];
    let all = [
        said(&["register"], STALE),
        said(&["register", "--json"], STALE),
        said(&["register"], &STALE.replace(":fail", ":info")),
        said(&["kv"], &lost.concat()),
        said(&["queue"], &overtaken.concat()),
    ];
    expect![[r#"
        -:12: not linearizable: no order explains these 2 calls
          process 1  write 3     line 3       ├┄┄┄┄┄┄┄┄┄
          process 0  cas 1 to 2  lines 5-8      ├─┤
          process 2  read → 1    lines 11-12        ├─┤
          The violation does not depend on the value before these calls. Dashed calls have an unknown outcome; the violation remains whether or not they take effect.
        [Some(1)]
        {"command":"history","answer":"no","status":1,"file":"-","verdict":"not linearizable","summary":"-:12: not linearizable: no order explains these 2 calls","calls":[{"process":0,"key":null,"call":"cas 1 to 2","invoked":5,"completed":8},{"process":2,"key":null,"call":"read → 1","invoked":11,"completed":12}],"keys":0,"keys_in_values":false,"initial":"nil","skipped":0}
        [Some(1)]
        -: linearizable: 4 calls succeeded, 0 failed, 2 unknown; initial value nil
        [Some(0)]
        -:8: not linearizable: no order explains these 2 calls of the key 7
          process 2  get → "ab"  lines 5-6  ├─┤
          process 0  get → "a"   lines 7-8      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -:10: not linearizable: no order explains these 3 calls of the key 7
          process 0  enqueue 2    lines 3-4   ├─┤
          process 0  enqueue 3    lines 5-6       ├─┤
          process 1  dequeue → 3  lines 9-10          ├─┤
          The queue begins empty. Calls with other elements do not matter.
        [Some(1)]
    "#]].assert_eq(&all.concat());
}

#[test]
fn a_picture_keeps_values_as_text() {
    let path = folder("history picture").join("calls.svg");
    let history = STALE.replace(" 3\n", " \"<b>&\"\n");
    said(&["register", "--chart", path.to_str().expect("a path is text")], &history);
    let picture = evc_tests::read(&path);
    assert!(
        picture.contains("write &quot;&lt;b&gt;&amp;&quot;") && picture.contains("class=\"wrong\""),
        "{picture}"
    );
}

#[test]
fn what_is_no_history_is_refused() {
    let deep = format!("0 :invoke :write {}{}\n", "[".repeat(100_000), "]".repeat(100_000));
    let texts = [
        "",
        "0 :invoke :read nil\n0 :fail :read nil\n",
        "0 :ok :read 1\n",
        "0 :invoke :read nil\n0 :invoke :read nil\n",
        "0 :invoke :read nil\n0 :ok :write 1\n",
        "0 :invoke :read nil\n0 :ok :read\n",
        "0 :invoke :cas 1\n",
        "0 :invoke :add 1\n",
        "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok\n",
        "[{:process 0 :type :invoke :f :read}\n 5]",
        "{:type :invoke :f :read}",
        &deep,
    ];
    expect![[r#"
        error: `-` has no call
          help: evc expects lines like `0 :invoke :read nil`, or `{:process 0, :type :invoke, :f :read}`
        [Some(1)]
        -: vacuous: 0 calls succeeded, 1 failed, 0 unknown; initial value nil
        left out: all calls, because none has succeeded
        [Some(3)]
        error: -:1: process 0 completes a call that it has not invoked
        [Some(1)]
        error: -:2: process 0 invokes a call while its call from line 1 is still open
        [Some(1)]
        error: -:2: expected the completion of the `:read` from line 1, found `:write`
        [Some(1)]
        error: -:2: expected a function and a value after `:ok`, as in `:read nil`
        [Some(1)]
        error: -:1: expected `[OLD NEW]` after `:cas`, found `1`
        [Some(1)]
        error: -:1: this kind of object supports `:read`, `:write`, `:cas`, but not `:add`
        [Some(1)]
        error: -:2: the map that begins here does not end
        [Some(1)]
        error: -:2: expected a map with `:process`, `:type` and `:f`, found `5`
        [Some(1)]
        error: -:1: this map has no `:process`
        [Some(1)]
        error: -:1: this value has more than 128 levels
        [Some(1)]
    "#]]
    .assert_eq(&texts.map(|text| said(&["register"], text)).concat());
}

/// `EVC_HISTORIES` names a folder with the test data of Porcupine, and their verdicts in
/// `verdicts.txt`: lines such as `kv/c01-ok.txt linearizable`.
#[test]
#[ignore = "needs published histories"]
fn published_histories_get_their_verdicts() {
    let folder = PathBuf::from(std::env::var_os("EVC_HISTORIES").expect("the variable is set"));
    let verdicts = evc_tests::read(&folder.join("verdicts.txt"));
    let mut registers = std::time::Duration::ZERO;
    for (file, verdict) in verdicts.lines().filter_map(|line| line.split_once(' ')) {
        let object = if file.starts_with("kv/") { "kv" } else { "register" };
        let began = now();
        let ended = end_of(evc(&["history", object, file]).current_dir(&folder), b"");
        let time = now().duration_since(began);
        assert_eq!(
            ended.status,
            Some(i32::from(verdict != "linearizable")),
            "{}{}",
            ended.out,
            ended.err
        );
        assert!(ended.out.lines().count() <= 16, "{}", ended.out);
        if object == "kv" { println!("{file}: {time:.2?}") } else { registers += time }
    }
    println!("all registers: {registers:.2?}");
}
