//! Files of programs, and the runs that they are of.

use expect_test::{Expect, expect};

use super::*;

fn deployment(boot: bool, initial: &[&str]) -> Deployment {
    let locs = |names: &[&str]| names.iter().map(|name| Loc::new(name)).collect();
    Loc::new("user");
    Deployment { nodes: locs(&["a", "b"]), boot, initial: locs(initial) }
}

#[track_caller]
fn check(files: &[&str], deployment: &Deployment, expected: Expect) {
    let names = ["a.jsonl", "b.jsonl", "c.jsonl"];
    let files: Vec<_> = names.into_iter().zip(files.iter().copied()).collect();
    let joined = join(&files, deployment);
    let text = joined.map_or_else(
        |error| format!("{error}\n"),
        |Joined { trace, left_out }| format!("{trace}{left_out} left out\n"),
    );
    expected.assert_eq(&text);
}

const A: &str = r#"{"live":{"version":1,"run":7,"time":1000}}
{"loc":"a","time":5,"from":"user","text":"2","header":["go"],"value":2,"sends":[{"to":"b","delay":0,"header":["x"],"value":1},{"to":"b","delay":9,"header":["x"],"value":2},{"to":"b","delay":0,"header":["x"],"value":3},{"to":"b","delay":0,"header":["x"],"value":4}]}
{"loc":"a","time":6,"lost":0,"send":2,"why":"full"}
{"loc":"a","time":14,"departed":0,"send":1}
"#;

/// Its clock is behind, and it has not received the first message.
const B: &str = r#"{"live":{"version":1,"run":8,"time":100}}
{"loc":"b","time":1,"from":"a","run":7,"number":1,"header":["x"],"value":4,"sends":[]}
{"loc":"b","time":2,"from":"a","run":7,"number":2,"header":["x"],"value":2,"sends":[{"to":"user","delay":0,"header":["y"],"value":2,"external":true}]}
"#;

#[test]
fn causes_count_more_than_clocks_and_losses_are_told() {
    check(
        &[B, A],
        &deployment(false, &[]),
        expect![[r#"
        {"trace":{"version":4}}
        {"posted":"a","header":["go"],"text":"2"}
        {"step":0,"time":905,"event":0,"loc":"a","message":0,"cause":null,"header":["go"],"value":2,"sends":[{"to":"b","delay":0,"header":["x"],"value":1},{"to":"b","delay":9,"header":["x"],"value":2},{"to":"b","delay":0,"header":["x"],"value":3},{"to":"b","delay":0,"header":["x"],"value":4}]}
        {"step":1,"time":905,"lost":1,"to":"b","cause":0,"send":0}
        {"step":2,"time":905,"lost":3,"to":"b","cause":0,"send":2}
        {"step":3,"time":905,"event":1,"loc":"b","message":4,"cause":0,"send":3,"header":["x"],"value":4,"sends":[]}
        {"step":4,"time":905,"event":2,"loc":"b","message":2,"cause":0,"send":1,"header":["x"],"value":2,"sends":[{"to":"user","delay":0,"header":["y"],"value":2,"external":true}]}
        {"summary":{"events":3,"outputs":1,"pending":0,"faults":0,"lost":2,"duplicated":0,"crashed":0,"recovered":0}}
        0 left out
    "#]],
    );
}

/// A line as other programs write it again: sorted, with blanks.
fn sorted(line: &str) -> String {
    let members = json::members(line).unwrap();
    let members: Vec<_> =
        members.into_iter().map(|(name, value)| format!("\"{name}\": {value}")).collect();
    format!("{{ {} }}\n", members.join(", "))
}

#[test]
fn the_order_of_members_means_nothing() {
    let again = |text: &str| text.lines().map(sorted).collect::<String>();
    let joined = |a, b| join(&[("a", a), ("b", b)], &deployment(false, &[]));
    assert_eq!(joined(&again(A), &again(B)), joined(A, B));
}

#[test]
fn a_node_that_starts_again_has_crashed() {
    let start = r#"{"loc":"b","time":0,"from":null,"text":"()","header":["evc","boot"],"value":null,"sends":[]}
{"loc":"b","time":0,"from":null,"text":"6","header":["go"],"value":6,"sends":[{"to":"b","delay":0,"header":["x"],"value":0}]}
"#;
    let own = |run| {
        format!(
            "{{\"loc\":\"b\",\"time\":1,\"from\":\"b\",\"run\":{run},\"number\":0,\
             \"header\":[\"x\"],\"value\":0,\"sends\":[]}}\n"
        )
    };
    let head = |run, time| {
        format!("{{\"live\":{{\"version\":1,\"run\":{run},\"time\":{time}}}}}\n{start}")
    };
    // It was killed while it wrote its last line.
    let text = format!("{}{}{{\"loc\":\"b\",\"ti\n{}{}", head(1, 50), own(1), head(2, 90), own(2));
    check(
        &[&text],
        &deployment(true, &["b"]),
        expect![[r#"
        {"trace":{"version":4}}
        {"posted":"b","header":["go"],"text":"6"}
        {"step":0,"time":0,"event":0,"loc":"b","message":1,"cause":null,"header":["evc","boot"],"value":null,"sends":[]}
        {"step":1,"time":0,"event":1,"loc":"b","message":2,"cause":null,"header":["go"],"value":6,"sends":[{"to":"b","delay":0,"header":["x"],"value":0}]}
        {"step":2,"time":1,"event":2,"loc":"b","message":4,"cause":1,"send":0,"header":["x"],"value":0,"sends":[]}
        {"step":3,"time":1,"crashed":"b"}
        {"step":4,"time":40,"recovered":"b","state":"fresh"}
        {"step":5,"time":40,"event":3,"loc":"b","message":5,"cause":null,"header":["evc","boot"],"value":null,"sends":[]}
        {"step":6,"time":40,"event":4,"loc":"b","message":3,"cause":null,"header":["go"],"value":6,"sends":[{"to":"b","delay":0,"header":["x"],"value":0}]}
        {"step":7,"time":41,"event":5,"loc":"b","message":6,"cause":4,"send":0,"header":["x"],"value":0,"sends":[]}
        {"summary":{"events":6,"outputs":0,"pending":1,"faults":0,"lost":0,"duplicated":0,"crashed":1,"recovered":1}}
        0 left out
    "#]],
    );
}

#[test]
fn actions_are_numbered_when_they_happen() {
    let a = r#"{"live":{"version":1,"run":7,"time":0}}
{"loc":"a","time":0,"offering":"v.evml:1:2: overflow"}
{"loc":"a","time":1,"from":"user","text":"1","header":["go"],"value":1,"sends":[{"to":"a","delay":0,"header":["x"],"value":1}]}
{"loc":"a","time":2,"action":2,"header":["vote"],"value":3,"sends":[{"to":"a","delay":0,"header":["x"],"value":2}]}
{"loc":"a","time":3,"from":"a","run":7,"number":1,"header":["x"],"value":2,"sends":[],"offering":"v.evml:1:2: overflow"}
"#;
    check(
        &[a],
        &deployment(false, &[]),
        expect![[r#"
        {"trace":{"version":5}}
        {"posted":"a","header":["go"],"text":"1"}
        {"step":0,"time":1,"event":0,"loc":"a","message":0,"cause":null,"header":["go"],"value":1,"sends":[{"to":"a","delay":0,"header":["x"],"value":1}]}
        {"step":1,"time":2,"event":1,"loc":"a","message":2,"cause":null,"action":2,"header":["vote"],"value":3,"sends":[{"to":"a","delay":0,"header":["x"],"value":2}]}
        {"step":2,"time":3,"event":2,"loc":"a","message":3,"cause":1,"send":0,"header":["x"],"value":2,"sends":[],"offering":"v.evml:1:2: overflow"}
        {"summary":{"events":3,"outputs":0,"pending":1,"faults":2,"lost":0,"duplicated":0,"crashed":0,"recovered":0}}
        0 left out
    "#]],
    );
}

#[test]
fn what_is_behind_an_unrecorded_message_is_left_out() {
    let cut = A.lines().next().unwrap();
    check(
        &[cut, B],
        &deployment(false, &[]),
        expect![[r#"
        {"trace":{"version":3}}
        {"summary":{"events":0,"outputs":0,"pending":0,"faults":0,"lost":0,"duplicated":0,"crashed":0,"recovered":0}}
        2 left out
    "#]],
    );
    let (early, _) = A.split_once("{\"loc\":\"a\",\"time\":14").unwrap();
    check(
        &[early, B],
        &deployment(false, &[]),
        expect![[r#"
        {"trace":{"version":4}}
        {"posted":"a","header":["go"],"text":"2"}
        {"step":0,"time":905,"event":0,"loc":"a","message":0,"cause":null,"header":["go"],"value":2,"sends":[{"to":"b","delay":0,"header":["x"],"value":1},{"to":"b","delay":9,"header":["x"],"value":2},{"to":"b","delay":0,"header":["x"],"value":3},{"to":"b","delay":0,"header":["x"],"value":4}]}
        {"step":1,"time":905,"lost":1,"to":"b","cause":0,"send":0}
        {"step":2,"time":905,"lost":3,"to":"b","cause":0,"send":2}
        {"step":3,"time":905,"event":1,"loc":"b","message":4,"cause":0,"send":3,"header":["x"],"value":4,"sends":[]}
        {"summary":{"events":2,"outputs":0,"pending":1,"faults":0,"lost":2,"duplicated":0,"crashed":0,"recovered":0}}
        1 left out
    "#]],
    );
}

/// `b` lies: it is told a number, and tells two others.
#[test]
fn what_a_liar_sends_is_told_and_what_it_does_is_not() {
    let honest = r#"{"live":{"version":1,"run":7,"time":1000}}
{"loc":"a","time":5,"from":"user","text":"2","header":["go"],"value":2,"sends":[{"to":"b","delay":0,"header":["x"],"value":1}]}
{"loc":"a","time":9,"from":"b","run":8,"number":1,"header":["x"],"value":8,"sends":[]}
"#;
    let liar = r#"{"live":{"version":2,"run":8,"time":100}}
{"loc":"b","time":1,"from":"a","run":7,"number":0,"lies":["7","8"],"header":["x"],"value":1,"sends":[{"to":"a","delay":0,"header":["x"],"value":7},{"to":"a","delay":0,"header":["x"],"value":8}]}
"#;
    check(
        &[honest, liar],
        &deployment(false, &["b"]),
        expect![[r#"
        {"trace":{"version":6,"liars":["b"]}}
        {"posted":"a","header":["go"],"text":"2"}
        {"step":0,"time":905,"event":0,"loc":"a","message":0,"cause":null,"header":["go"],"value":2,"sends":[{"to":"b","delay":0,"header":["x"],"value":1,"external":true}]}
        {"step":1,"time":909,"event":1,"loc":"a","message":1,"cause":null,"liar":"b","text":"8","header":["x"],"value":8,"sends":[]}
        {"summary":{"events":2,"outputs":1,"pending":0,"faults":0,"lost":0,"duplicated":0,"crashed":0,"recovered":0}}
        0 left out
    "#]],
    );
}

#[test]
fn what_is_wrong_with_files() {
    let set = deployment(false, &[]);
    let said = |files: &[(&str, &str)]| join(files, &set).unwrap_err().to_string();
    let one = |text: &str| said(&[("a.jsonl", text)]);
    assert!(said(&[("b.jsonl", B)]).contains("messages of `a`, whose trace is missing"));
    let not_live = "`a.jsonl` is not a trace that a node wrote with `--trace`";
    assert_eq!(one(""), not_live);
    assert_eq!(one("{\"trace\":{\"version\":3}}"), not_live);
    let newer = B.replace("\"version\":1", "\"version\":3");
    assert_eq!(one(&newer), "`a.jsonl` has version 3, but this program reads versions up to 2");
    let lines = [
        (r#"{"loc":"c","time":1}"#, "the name of a node"),
        (r#"{"loc":"a","from":null}"#, "the `time`"),
        (r#"{"loc":"a","time":1}"#, "the origin of the message"),
        (r#"{"loc":"a","time":1,"from":null}"#, "a `header`"),
        (r#"{"loc":"a","time":1,"from":null,"header":[]}"#, "the `sends`"),
        ("{\"loc\"\n{}", "the form of JSON"),
    ];
    for (line, wanted) in lines {
        let text = format!("{}\n{line}", B.lines().next().unwrap());
        let expected =
            format!("`a.jsonl`: line 2 is not a line of a node's trace: it lacks {wanted}");
        assert_eq!(one(&text), expected);
    }
}
