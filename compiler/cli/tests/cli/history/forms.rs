//! The forms that histories have in practice. Each gets its verdict, or an error.

use expect_test::expect;

use super::said;

/// A log in which one process makes calls: each a function, an argument and a result.
fn calls(calls: &[[&str; 3]]) -> String {
    let call = |[function, argument, result]: &[&str; 3]| {
        format!("0 :invoke :{function} {argument}\n0 :ok :{function} {result}\n")
    };
    calls.iter().map(call).collect()
}

/// A call with the same value in both entries.
fn update<'t>(function: &'t str, value: &'t str) -> [&'t str; 3] {
    [function, value, value]
}

fn register(history: &str) -> String {
    said(&["register"], history)
}

#[test]
fn both_entries_of_a_call_count() {
    let late = calls(&[["write", "nil", "3"], ["write", "nil", "4"]]);
    let all = [
        late.clone() + &calls(&[["read", "nil", "nil"]]),
        late.clone() + &calls(&[["read", "nil", "4"]]),
        late + "1 :invoke :write nil\n",
        calls(&[["write", "3", "nil"], ["read", "nil", "3"]]),
        calls(&[["write", "3", "4"]]),
        calls(&[["write", "[7 [nil 3]]", "[7 [1 3]]"], ["read", "[7 [nil nil]]", "[7 [1 3]]"]]),
        calls(&[["cas", "[nil [nil 3]]", "[1 [nil 3]]"]]),
        calls(&[update("write", "[1 5]"), update("write", "[2 6]"), ["read", "[1 nil]", "[2 5]"]]),
        calls(&[["read", "1", "nil"], ["read", "2", "nil"]]),
        "{:process 0 :type :invoke :f :read :key 1}\n{:process 0 :type :ok :f :read :key 2}".into(),
        "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :result 2}".into(),
        "{:process 0 :type :invoke :f :write :value 1 :value 2}".into(),
    ];
    expect![[r#"
        -:6: not linearizable: no order explains these 2 calls
          process 0  write 4     lines 3-4  ├─┤
          process 0  read → nil  lines 5-6      ├─┤
          The violation does not depend on the value before these calls.
          Without its reads of nil, the history is linearizable. Knossos allows such a read at any time; for evc, the register has to hold nil.
        [Some(1)]
        -: linearizable: 3 calls succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        error: -:5: this call may have taken effect, but its value is unknown: the invocation has none, and there is no `:ok`
          help: write the value in the invocation
        [Some(1)]
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        error: -:2: expected the value `3` from the invocation on line 1, found `4`
          help: in both the invocation and its `:ok`, write the value that took effect
        [Some(1)]
        error: -:1: this call has `[VERSION VALUE]`, but evc cannot check versioned values
          help: remove the versions to check only the values
        [Some(1)]
        error: -:1: this call has `[VERSION VALUE]`, but evc cannot check versioned values
          help: remove the versions to check only the values
        [Some(1)]
        error: -:6: expected the key `1` from the invocation on line 5, found `2`
        [Some(1)]
        error: -:3: expected `nil` or the read's result in this invocation, found `2`
          help: if it is a key, write values as `[KEY VALUE]`, without `--keys no`
        [Some(1)]
        error: -:2: expected the key `1` from the invocation on line 1, found `2`
        [Some(1)]
        error: -:2: this `:ok` has no `:value`
          help: write `nil` for no value
        [Some(1)]
        error: -:1: this map has `:value` twice
        [Some(1)]
    "#]]
    .assert_eq(&all.map(|history| register(&history)).concat());
}

#[test]
fn the_report_says_how_pairs_are_read_and_an_option_decides_it() {
    let without_reads = calls(&[update("write", "[1 0]"), update("cas", "[1 [0 2]]")]);
    let writes = calls(&[update("write", "[1 5]"), update("write", "[2 6]")]);
    let keyed = writes.clone() + &calls(&[["read", "[1 nil]", "[1 5]"]]);
    let pairs = writes.clone() + &calls(&[["read", "nil", "[1 5]"]]);
    let queues = [
        update("enqueue", "[:a 1]"),
        update("enqueue", "[:b 2]"),
        ["dequeue", "[:b nil]", "[:b 2]"],
    ];
    let all = [
        register(&without_reads),
        said(&["register", "--keys", "no"], &without_reads),
        register(&(keyed.clone() + "2 :invoke :read nil\n2 :fail :read nil\n")),
        said(&["register", "--json"], &keyed),
        register(&(keyed + "2 :invoke :write 3\n")),
        register(&pairs),
        said(&["register", "--keys", "yes"], &pairs),
        register(&(writes + &calls(&[update("cas", "[[2 6] [2 7]]")]))),
        said(&["queue"], &calls(&queues)),
        register(
            "{:process 0 :type :invoke :f :write :key 1 :value 1}\n{:process 1 :type :invoke :f :write :value 1}",
        ),
    ];
    expect![[r#"
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; 1 key; initial value nil
          Pairs are read as [KEY VALUE]; `--keys no` reads them as values.
        [Some(0)]
        -:4: not linearizable: no order explains these 2 calls
          process 0  write [1 0]     lines 1-2  ├─┤
          process 0  cas 1 to [0 2]  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -: linearizable: 3 calls succeeded, 1 failed, 0 unknown; 2 keys; initial value nil
          Pairs are read as [KEY VALUE]; `--keys no` reads them as values.
        [Some(0)]
        {"command":"history","answer":"yes","status":0,"file":"-","verdict":"linearizable","summary":"-: linearizable: 3 calls succeeded, 0 failed, 0 unknown; 2 keys; initial value nil","calls":[],"keys":2,"keys_in_values":true,"initial":"nil","skipped":0}
        [Some(0)]
        error: -:7: this call has no key, but the call on line 5 has one
          help: say whether values are `[KEY VALUE]`, with `--keys yes` or `--keys no`
        [Some(1)]
        -:6: not linearizable: no order explains these 2 calls
          process 0  write [2 6]   lines 3-4  ├─┤
          process 0  read → [1 5]  lines 5-6      ├─┤
          The violation does not depend on the value before these calls.
          Pairs are read as values; `--keys yes` reads them as [KEY VALUE].
        [Some(1)]
        -: linearizable: 3 calls succeeded, 0 failed, 0 unknown; 2 keys; initial value nil
        [Some(0)]
        error: -:5: evc cannot tell whether this pair is `[KEY VALUE]` or a single value
          help: say whether values are `[KEY VALUE]`, with `--keys yes` or `--keys no`
        [Some(1)]
        -: linearizable: 3 calls succeeded, 0 failed, 0 unknown; 2 keys
          Pairs are read as [KEY VALUE]; `--keys no` reads them as values.
        [Some(0)]
        error: -:2: this call has no key, but the call on line 1 has one
        [Some(1)]
    "#]].assert_eq(&all.concat());
}

#[test]
fn a_log_skips_only_lines_without_a_call() {
    let ends = [
        "1 :invoke :read nil\n\x1b[31m1\t:ok\t:read\t2\x1b[0m\n",
        ":final :invoke :read nil\n:final :ok :read 2\n",
        "1 :invoke :read nil\r1 :ok :read 2\r",
        ":nemesis :info :status [:node 0 :ok :up]\n1 :ok-count 2\n",
        "1 :invoke :read nil\n1 :OK :read 2\n",
        "1 :invoke :read nil\n#033[31m1 :ok :read 2\n",
        "1 :invoke :read nil\n{:process 1, :type :ok, :f :read, :value 2}\n",
        "1 :invoke :read nil\n:nemesis :info :stop nil 1 :ok :read 2\n",
        "1 :invoke :read nil\n1 :ok :read 1 2\n",
    ];
    let start = calls(&[update("write", "1")]);
    let named = said(&["register", "--json"], &format!("{start}{}", ends[1]));
    expect![[r#"
        -:4: not linearizable: no order explains these 2 calls
          process 0  write 1   lines 1-2  ├─┤
          process 1  read → 2  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -:4: not linearizable: no order explains these 2 calls
          process 0       write 1   lines 1-2  ├─┤
          process :final  read → 2  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -:4: not linearizable: no order explains these 2 calls
          process 0  write 1   lines 1-2  ├─┤
          process 1  read → 2  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -: linearizable: 1 call succeeded, 0 failed, 0 unknown; initial value nil; 2 lines without a call
        left out: 2 lines, because evc has found no call there
        [Some(0)]
        error: -:4: `1 :OK :read 2` looks like a call, but is not in Jepsen's log format
          help: write each call on a line of its own, as in `0 :ok :read 1`, or remove this text
        [Some(1)]
        error: -:4: `#033[31m1 :ok :read 2` looks like a call, but is not in Jepsen's log format
          help: write each call on a line of its own, as in `0 :ok :read 1`, or remove this text
        [Some(1)]
        error: -:4: expected a line of Jepsen's log, found a map
          help: use either log lines or maps for all entries; in a file of maps, remove any text before the first map
        [Some(1)]
        error: -:4: `1 :ok :read 2` looks like a call, but is not in Jepsen's log format
          help: write each call on a line of its own, as in `0 :ok :read 1`, or remove this text
        [Some(1)]
        error: -:4: expected the end of the line after the value, found `2`
          help: put a value with several parts in brackets, as in `[1 2]`
        [Some(1)]
        {"command":"history","answer":"no","status":1,"file":"-","verdict":"not linearizable","summary":"-:4: not linearizable: no order explains these 2 calls","calls":[{"process":0,"key":null,"call":"write 1","invoked":1,"completed":2},{"process":":final","key":null,"call":"read → 2","invoked":3,"completed":4}],"keys":0,"keys_in_values":false,"initial":"nil","skipped":0}
        [Some(1)]
    "#]]
        .assert_eq(&(ends.map(|end| register(&format!("{start}{end}"))).concat() + &named));
}

#[test]
fn a_skipped_line_does_not_hide_a_completion() {
    let start = calls(&[update("write", "1")]) + "1 :invoke :read nil\n";
    let ends = [
        "1 | :ok | :read | 2",
        "1\u{a0}:ok\u{a0}:read\u{a0}2",
        "1,ok,read,2",
        "[1] [ok] [read] [2]",
        "INFO x - {:process 1, :type :ok, :f :read, :value 2}",
        r#"INFO x - {"type":"ok","f":"read","value":2,"process":1}"#,
        "INFO x - {:type :ok, :f :read, :value 2,\n :process 1}",
        "INFO x - process=1 type=ok f=read value=2",
        "INFO x - {:type :ok, :f :read, :value 2, :proc",
        "INFO x - {:process 1, :ty",
        "1 :o",
        "1 :",
        "INFO x\n1",
        "1\n:ok\n:read 2",
        "1 :ok :read 1\n2",
        "INFO x - 1,ok,read,2\nINFO x - 1,invoke,read,nil\n1 :ok :read 1",
    ];
    for end in ends {
        let report = register(&format!("{start}{end}\n"));
        assert!(report.starts_with("error: ") && report.contains("looks like a call"), "{report}");
    }
}

#[test]
fn skipped_lines_do_not_hide_a_call() {
    let start = calls(&[update("write", "1")]) + "INFO more\n";
    let invocation = "{:process 0, :type :invoke, :f :read, :value nil}";
    let completion = "{:process 0, :type :ok, :f :read, :value 2}";
    let ends = [
        format!(" {invocation}\n {completion}"),
        format!(" [{invocation} {completion}]\n{}", calls(&[["read", "nil", "1"]])),
        format!("INFO {{:op {invocation}}}\n:nemesis :info :stop nil\nINFO {{:op {completion}}}"),
        "0\n:invoke\n:write 2".to_owned(),
        "2 :inv".to_owned(),
    ];
    for end in ends {
        let report = register(&format!("{start}{end}\n"));
        assert!(report.starts_with("error: -:4: ") && report.contains("like a call"), "{report}");
    }
}

#[test]
fn a_map_may_leave_out_a_result_that_is_nil() {
    let read = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :time 5}\n";
    let write = "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write}\n";
    assert!(register(&format!("{read}{write}")).starts_with("-: linearizable"));
    assert!(register(&format!("{write}{read}")).starts_with("-:4: not linearizable"));
}

#[test]
fn prose_and_quotations_are_no_calls() {
    let start = calls(&[update("write", "1")]) + "1 :invoke :read nil\n";
    let ends = [
        "INFO x - client 3 failed :fail read timed out",
        "WARN retry 2 fail write",
        "INFO 3 ok read responses",
        "INFO x - {:process 1, :type :invoke, :f :read, :value nil}",
        "INFO x - {:process 1, :type :ok, :f :read, :value 1}\n1 :ok :read 1",
        "1 :info :read nil\nWARN crashed in {:process 1, :type :invoke, :f :read}",
        "INFO x - waiting for worker 1",
        "INFO x - {:ops [{:process 0, :type :invoke}\n {:process 0, :type :ok}],\n :valid? true}",
    ];
    for end in ends {
        let report = register(&format!("{start}{end}\n"));
        assert!(report.starts_with("-: linearizable"), "{report}");
    }
}

#[test]
fn the_members_of_a_quoted_message_are_no_call() {
    let start = calls(&[update("write", "4")]) + "1 :invoke :cas [4 3]\n1 :info :cas [4 3]\tsent ";
    let with = |text: &str| register(&format!("{start}{text}\n{}", calls(&[["read", "nil", "3"]])));
    for message in [
        r#"{:key 1, :from 4, :to 3, :type "cas", :msg_id 9}"#,
        "{:msg_id 9 :type :read :key 1}",
        r#"{:dest "n1", :body {:value "3", :type "write", :key 1},"#,
        "{:status :ok, :read 3}",
    ] {
        for gap in ["", "\n\n", "\nINFO maelstrom.net - :recv "] {
            let report = with(&format!("{gap}{message}"));
            assert!(report.starts_with("-: linearizable: 2 calls"), "{report}");
        }
    }
    assert!(with("\n{:key 1,\n :to 3, :type :cas, :from 4,\n :id 9}").starts_with("-: linear"));
    for damaged in [
        "\n{:key 1} 2 :okk :read 5",
        "\nINFO {:key 1\n2 :okk :read 5",
        "\nINFO {\n2 :okk :read 5\nINFO }",
        "\n{:text \"2 :okk :read 5\"}",
        "{:lost [2 :ok :read 5]}",
    ] {
        assert!(with(damaged).contains("looks like a call"), "{damaged}");
    }
}

#[test]
fn the_report_says_if_knossos_would_differ() {
    let stale = calls(&[update("write", "1"), ["read", "nil", "nil"]]);
    let all = [
        register(&stale),
        said(&["register", "--json"], &stale),
        register(&(stale + &calls(&[["read", "nil", "2"]]))),
        register(&calls(&[update("write", "1"), update("cas", "[nil 2]")])),
    ];
    expect![[r#"
        -:4: not linearizable: no order explains these 2 calls
          process 0  write 1     lines 1-2  ├─┤
          process 0  read → nil  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
          Without its reads of nil, the history is linearizable. Knossos allows such a read at any time; for evc, the register has to hold nil.
        [Some(1)]
        {"command":"history","answer":"no","status":1,"file":"-","verdict":"not linearizable","summary":"-:4: not linearizable: no order explains these 2 calls","calls":[{"process":0,"key":null,"call":"write 1","invoked":1,"completed":2},{"process":0,"key":null,"call":"read → nil","invoked":3,"completed":4}],"keys":0,"keys_in_values":false,"initial":"nil","skipped":0,"only_reads_of_nil":true}
        [Some(1)]
        -:4: not linearizable: no order explains these 2 calls
          process 0  write 1     lines 1-2  ├─┤
          process 0  read → nil  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -:4: not linearizable: no order explains these 2 calls
          process 0  write 1       lines 1-2  ├─┤
          process 0  cas nil to 2  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
    "#]].assert_eq(&all.concat());
}

#[test]
fn an_acknowledgement_is_no_value() {
    let updates = calls(&[["write", "1", ":ok"], ["cas", "[1 2]", "true"]]);
    let all = [
        register(&(updates.clone() + &calls(&[["read", "nil", "2"]]))),
        register(&(updates + &calls(&[["read", "nil", "true"]]))),
        register(&calls(&[["write", "[7 1]", "[7 :ok]"], ["read", "[7 nil]", "[7 1]"]])),
        register(&calls(&[["write", "nil", "true"], ["read", "nil", "true"]])),
        register(&calls(&[["cas", "[nil 2]", "false"]])),
        said(&["kv"], &calls(&[["put", "\"a\"", "\"\""]])),
    ];
    expect![[r#"
        -: linearizable: 3 calls succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        -:6: not linearizable: no order explains these 2 calls
          process 0  cas 1 to 2   lines 3-4  ├─┤
          process 0  read → true  lines 5-6      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; 1 key; initial value nil
          Pairs are read as [KEY VALUE]; `--keys no` reads them as values.
        [Some(0)]
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        error: -:2: expected the value `[nil 2]` from the invocation on line 1, found `false`
          help: in both the invocation and its `:ok`, write the value that took effect
        [Some(1)]
        error: -:2: expected the value `"a"` from the invocation on line 1, found `""`
          help: in both the invocation and its `:ok`, write the value that took effect
        [Some(1)]
    "#]]
    .assert_eq(&all.concat());
}

#[test]
fn values_are_compared_as_in_edn() {
    let found =
        |written, read| register(&calls(&[update("write", written), ["read", "nil", read]]));
    let appends = [update("append", "1"), update("append", "2"), ["get", "nil", "[1 2]"]];
    let all = [
        found("[1 2 3]", "(1 2 3)"),
        found("1", "1.0"),
        found("010", "10"),
        said(&["kv"], &calls(&appends)),
    ];
    expect![[r#"
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        -:4: not linearizable: no order explains these 2 calls
          process 0  write 1     lines 1-2  ├─┤
          process 0  read → 1.0  lines 3-4      ├─┤
          The violation does not depend on the value before these calls.
        [Some(1)]
        error: -:1: expected a value in EDN or JSON, found `010`
        [Some(1)]
        error: -:1: the values of a `kv` object must be strings, found `1`
        [Some(1)]
    "#]]
    .assert_eq(&all.concat());
}

#[test]
fn an_option_gives_the_first_value() {
    let zero = calls(&[["read", "nil", "0"], update("cas", "[0 1]")]);
    let appended = calls(&[update("append", "\"b\""), ["get", "nil", "\"ab\""]]);
    let all = [
        register(&zero),
        said(&["register", "--initial", "0"], &zero),
        said(&["register", "--initial", "-1"], &zero),
        said(&["register", "--initial", "0 1"], ""),
        said(&["kv", "--initial", "\"a\""], &appended),
        said(&["kv", "--initial", "a"], ""),
        said(&["queue", "--initial", "[1]"], ""),
    ];
    expect![[r#"
        -:2: not linearizable: no order explains this call
          process 0  read → 0  lines 1-2  ├─┤
          The initial value is nil; `--initial` sets another one.
        [Some(1)]
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; initial value 0
        [Some(0)]
        -:2: not linearizable: no order explains this call
          process 0  read → 0  lines 1-2  ├─┤
          The initial value is -1; `--initial` sets another one.
        [Some(1)]
        error: `--initial`: expected one value in EDN, found `0 1`
        [Some(2)]
        -: linearizable: 2 calls succeeded, 0 failed, 0 unknown; initial value "a"
        [Some(0)]
        error: `--initial`: the values of a `kv` object must be strings, found `a`
        [Some(2)]
        error: `--initial`: a queue begins empty, so it takes no initial value
        [Some(2)]
    "#]]
    .assert_eq(&all.concat());
}

/// Both have too many orders to keep them all.
#[test]
fn one_order_is_found_among_many_clients() {
    let history =
        |name: &str| evc_tests::read(&evc_tests::root().join("tests/histories").join(name));
    let all =
        [register(&history("many-clients.txt")), said(&["queue"], &history("many-at-a-queue.txt"))];
    expect![[r#"
        -: linearizable: 83 calls succeeded, 17 failed, 0 unknown; initial value nil
        [Some(0)]
        -: linearizable: 118 calls succeeded, 2 failed, 0 unknown
        [Some(0)]
    "#]]
    .assert_eq(&all.concat());
}

/// The wrong read ends after the line at which there are too many orders to keep them all.
#[test]
#[ignore = "slow"]
fn a_violation_is_found_among_many_clients() {
    let history = evc_tests::read(&evc_tests::root().join("tests/histories/many-clients.txt"));
    let mut lines = Vec::from_iter(history.lines());
    lines[45] = "14 :ok :read 9";
    expect![[r#"
        -:46: not linearizable: no order explains these 2 calls
          process 14  write 0     lines 5-11   ├─┤
          process 14  read → 9    lines 12-46      ├─────────────┤
          process 16  write 3     line 13            ├┄┄┄┄┄┄┄┄┄┄┄┄┄
          process 9   write 4     line 16              ├┄┄┄┄┄┄┄┄┄┄┄
          process 1   write 3     line 30                ├┄┄┄┄┄┄┄┄┄
          process 2   write 0     line 31                  ├┄┄┄┄┄┄┄
          process 4   cas 4 to 2  line 32                    ├┄┄┄┄┄
          process 19  write 2     line 39                      ├┄┄┄
          The violation does not depend on the value before these calls. Dashed calls have an unknown outcome (3 more not shown); the violation remains whether or not they take effect.
        [Some(1)]
    "#]].assert_eq(&register(&lines.join("\n")));
}

#[test]
fn maps_have_any_literal_and_may_be_json() {
    let invocation = r#"{"process":0,"type":"invoke","f":"write","value":1}"#;
    let completion = invocation.replace("invoke", "ok");
    let write =
        "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write";
    let all = [
        format!(r#"{write}, :error {{:code 5N, :wait 1.5M, :rate ##NaN, :text "a\f\b \u001b"}}}}"#),
        format!("{write}}}\n{{:process :watcher, :type :info, :f :note, :value nil}}"),
        format!("[{invocation},{completion}]"),
        format!("{invocation}\n{completion}\n"),
        format!("[{invocation},\n{completion},\n"),
    ];
    expect![[r#"
        -: linearizable: 1 call succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        -: linearizable: 1 call succeeded, 0 failed, 0 unknown; initial value nil; 1 line without a call
        left out: 1 line, because evc has found no call there
        [Some(0)]
        -: linearizable: 1 call succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        -: linearizable: 1 call succeeded, 0 failed, 0 unknown; initial value nil
        [Some(0)]
        error: -:1: the list that begins here does not end
          help: if the history is complete, close its bracket
        [Some(1)]
    "#]].assert_eq(&all.map(|history| register(&history)).concat());
}
