//! One log in all forms in which services write it: each gives the result of the clean one.

use std::fs;
use std::io::Write;
use std::path::Path;

use expect_test::expect;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};

use crate::command::{Ended, end_of, evc, folder, root};

/// The index of the line of the example that has a wrong sum.
const WRONG: usize = 6;

fn example(name: &str) -> String {
    evc_tests::read(&root().join("examples/counter").join(name))
}

/// The log of the example, in which the backup has added a request twice unless it `is_right`.
fn log(is_right: bool) -> Vec<Value> {
    let text = example("counter.log");
    let text = if is_right { text.replace(":10}", ":5}").replace(":12}", ":7}") } else { text };
    text.lines().map(|line| serde_json::from_str(line).expect("it is JSON")).collect()
}

/// Runs the command on a log, with lines before the mapping of the example.
fn conform(name: &str, keys: &str, log: &[u8], more: &[&str]) -> Ended {
    let home = folder(&format!("forms {name}"));
    fs::write(home.join("a.log"), log).expect("the folder is new");
    let mapping = example("counter-map.toml");
    let mapping = if keys.starts_with('[') { mapping + keys } else { format!("{keys}\n{mapping}") };
    fs::write(home.join("map.toml"), mapping).expect("the folder is new");
    in_folder(&home, more)
}

fn in_folder(home: &Path, more: &[&str]) -> Ended {
    let mut command = evc(&["conform"]);
    command.arg(root().join("examples/counter")).args(["--map", "map.toml", "a.log"]).args(more);
    end_of(command.current_dir(home), b"")
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).expect("it writes to memory");
    encoder.finish().expect("it writes to memory")
}

fn members(line: &Value) -> impl Iterator<Item = (&String, &Value)> {
    line.as_object().expect("it is an object").iter()
}

fn logfmt(line: &Value) -> String {
    members(line).map(|(name, value)| format!("{name}={value} ")).collect()
}

fn docker(text: &str) -> String {
    json!({"log": text, "stream": "stdout", "time": "2025-03-01T12:00:00.5Z"}).to_string()
}

fn otlp(line: &Value) -> Value {
    let attribute = |(key, value): (&String, &Value)| match value {
        Value::String(_) => json!({"key": key, "value": {"stringValue": value}}),
        _ => json!({"key": key, "value": {"intValue": value.to_string()}}),
    };
    json!({"timeUnixNano": "1", "attributes": members(line).map(attribute).collect::<Vec<_>>()})
}

fn pretty(value: &Value) -> String {
    serde_json::to_string_pretty(value).expect("it is JSON")
}

const PLAIN: &str = r#"pattern = '^\S+ \[(?<host>\w+)\] (?<msg>[a-z ]+)(:| #(?<seq>\d+):) '"#;

/// A form for each line: its name, keys of the mapping, and the text of a line.
type Form = (&'static str, &'static str, fn(&Value) -> String);

const FORMS: [Form; 20] = [
    ("compose", "", |line| format!("backup-1  | {line}")),
    ("syslog", "", |line| format!("<14>Mar  1 12:00:00 host counter[7]: {line}")),
    ("colours", "", |line| format!("\x1b[32mINFO\x1b[0m \x1b[2m{line}\x1b[0m")),
    ("kubernetes", "", |line| format!("2025-03-01T12:00:00.5Z stdout F {line}")),
    ("kubernetes in parts", "", |line| {
        let text = line.to_string();
        let (first, rest) = text.split_at(9);
        format!("2025-03-01T12:00:00Z stdout P {first}\n2025-03-01T12:00:00Z stdout F {rest}")
    }),
    ("docker", "", |line| docker(&format!("{line}\n"))),
    ("docker in parts", "", |line| {
        let text = format!(r#"{{"pad":"{}",{}"#, "x".repeat(20_000), &line.to_string()[1..]) + "\n";
        let (first, rest) = text.split_at(16_384);
        format!("{}\n{}", docker(first), docker(rest))
    }),
    ("docker by its member", "event = 'log'", |line| docker(&format!("{line}\n"))),
    ("logfmt", "", logfmt),
    ("coloured logfmt in docker", "", |line| {
        docker(&format!("\x1b[1mINFO\x1b[0m {}\n", logfmt(line)))
    }),
    ("a string", "event = 'a.b'", |line| json!({"a": {"b": format!("INFO {line}")}}).to_string()),
    ("an array", "event = 'a.b'", |line| json!({"a": [{"b": [line]}]}).to_string()),
    ("clean", "", Value::to_string),
    ("several lines", "", pretty),
    ("fractions", "", |line| line.to_string().replace("5,", "5.0,").replace("0}", "0.0}")),
    ("python", "", |line| {
        format!(r#"{{"ms": NaN, "u": "\ud83d", "v": -Infinity, {}"#, &line.to_string()[1..])
    }),
    ("nulls", "", |line| {
        let absent = if line.get("sum").is_some() { "other" } else { "sum" };
        format!(r#"{{"{absent}":null,{}"#, &line.to_string()[1..])
    }),
    ("opentelemetry", "", |line| {
        json!({"resourceLogs": [{"scopeLogs": [{"logRecords": [otlp(line)]}]}]}).to_string()
    }),
    ("plain text", PLAIN, |line| {
        let seq = line.get("seq").map(|seq| format!(" #{seq}")).unwrap_or_default();
        let rest =
            members(line).filter(|(name, _)| ["amount", "sum", "peer"].contains(&name.as_str()));
        let rest: String = rest.map(|(name, value)| format!(" {name}={value}")).collect();
        format!("12:00 [{}] {}{seq}: ok{rest}", line["host"], line["msg"]).replacen('"', "", 4)
    }),
    ("a node in the prefix", r"pattern = '^(?<host>\w+)-1 +\|'", |line| {
        let host = line["host"].as_str().expect("it is a text");
        format!("{host}-1 | {}", line.to_string().replace("\"host\"", "\"other\""))
    }),
];

/// Checks a form, in which the wrong line begins in a line with a number.
fn check(name: &str, keys: &str, written: impl Fn(&[Value]) -> Vec<u8>, refusal: &str) {
    let right = conform(name, keys, &written(&log(true)), &[]);
    let clean = "counter: the log matches a run of the specification; \
                 13 lines explained by 10 events of 2 nodes\n\
                 1 message sent but never received; no unlogged event was inferred\n";
    assert_eq!((right.status, &*right.out, &*right.err), (Some(0), clean, ""), "{name}");
    let wrong = conform(name, keys, &written(&log(false)), &[]);
    assert_eq!(wrong.status, Some(1), "{name}: {}{}", wrong.out, wrong.err);
    assert!(wrong.out.starts_with(refusal), "{name}: {}{}", wrong.out, wrong.err);
    assert!(wrong.out.contains("b has Backup.sum = 10"), "{name}: {}", wrong.out);
}

#[test]
#[ignore = "slow"]
fn each_form_of_lines_gives_the_result_of_the_clean_log() {
    for (name, keys, form) in FORMS {
        let written = |log: &[Value]| {
            log.iter().map(|line| form(line) + "\n").collect::<String>().into_bytes()
        };
        let number =
            written(&log(false)[..WRONG]).iter().filter(|byte| **byte == b'\n').count() + 1;
        check(
            name,
            keys,
            written,
            &format!("a.log:{number}: no run of the specification `counter` explains this line"),
        );
    }
}

#[test]
fn so_does_each_form_of_files() {
    let lines = |log: &[Value]| log.iter().map(|line| format!("{line}\n")).collect::<String>();
    let in_two =
        |log: &[Value]| [&log[..3], &log[3..]].map(|part| gzip(lines(part).as_bytes())).concat();
    check("gzip", "", in_two, "a.log:7: ");
    let item = "a.log:1: no run of the specification `counter` explains item 7 of this line";
    check("one array", "", |log| Value::from(log).to_string().into(), item);
    let batch = |log: &[Value]| {
        let records: Vec<_> = log.iter().map(otlp).collect();
        json!({"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}).to_string().into()
    };
    check("one batch", "", batch, item);
    let number = pretty(&log(false)[..WRONG].into()).lines().count();
    let array = |log: &[Value]| pretty(&log.into());
    check("a pretty array", "", |log| array(log).into(), &format!("a.log:{number}: "));
    let joined =
        |log: &[Value]| array(log).replace("},\n  {", "}, {").replacen("[\n  {", "[{", 1).into();
    check("a joined array", "", joined, &format!("a.log:{}: ", number - WRONG - 1));
}

#[test]
fn what_cannot_be_read_is_named() {
    let first = r#"{"amount":5,"host":"p","msg":"got request"}"#;
    let mut damaged = gzip(first.as_bytes());
    damaged.truncate(20);
    let cases: [(&str, &str, Vec<u8>); 10] = [
        ("text", "", "12:00 the primary has started\n".into()),
        ("unsigned", "", first.replace('5', "18091059109996920133").into()),
        ("used NaN", "", first.replace('5', "NaN").into()),
        ("cut before another", "", format!("{{\"amount\":5,\n{first}").into()),
        ("cut at the end", "", format!("{first}\n{{\n  \"amount\": 5,\n  \"ho").into()),
        ("damaged", "", damaged),
        ("unmatched", PLAIN, "12:00 [p] got request: amount=5\n12:00 <b> got entry #1\n".into()),
        ("no group", "pattern = 'a(b)'", first.into()),
        ("no expression", "pattern = '(?<a>b'", first.into()),
        (
            "skipped",
            "",
            format!("up on port=80\n{first}\n{{\"msg\":\"gc\"}}\nmsg=gc\nbye\n").into(),
        ),
    ];
    let said = cases.map(|(name, keys, log)| {
        let ended = conform(name, keys, &log, &[]);
        let err = ended.err.lines().filter(|line| !line.is_empty()).take(3);
        let err: String = err
            .take_while(|line| !line.starts_with("warning"))
            .map(|line| format!("{line}\n"))
            .collect();
        format!("== {name}: {:?}\n{}{err}", ended.status, ended.out)
    });
    expect![[r#"
        == text: Some(1)
        error: no line of the log describes an event or state of the specification
               a.log:1: 12:00 the primary has started
          help: no line is JSON or logfmt; to read plain text, set `pattern` to a regular expression in a mapping (`--map`)
        == unsigned: Some(1)
        error: a.log:1: the value of `amount`: expected an integer that fits 64 bits with a sign, found 18091059109996920133
        == used NaN: Some(1)
        error: a.log:1: the value of `amount`: expected an integer, found "NaN"
        == cut before another: Some(1)
        error: a.log:1: this line ends in the middle of its JSON object
        == cut at the end: Some(0)
        counter: the log matches a run of the specification; 1 line explained by 3 events of 2 nodes
        1 message sent but never received; no unlogged event was inferred
        left out: the last line of `a.log`, because it seems to be cut off
        note: a.log:2: this line ends in the middle of its JSON object; evc ignores this line, because it is the last of its file
        == damaged: Some(1)
        error: `a.log` is compressed with gzip, and damaged: incomplete deflate stream
          help: `gzip -dc` extracts the undamaged part
        == unmatched: Some(1)
        error: a.log:2: this line mentions `got entry`, but no `pattern` of the mapping matches it
        == no group: Some(1)
        error[EV0401]: this regular expression has no named group
          ┌─ map.toml:1:12
          │
        == no expression: Some(1)
        error[EV0401]: this regular expression is wrong: unclosed group
          ┌─ map.toml:1:12
          │
        == skipped: Some(0)
        counter: the log matches a run of the specification; 1 line explained by 3 events of 2 nodes; 4 other lines skipped, such as a.log:1
          a.log:1 was skipped, and 1 similar line too, because evc found no key that identifies an event or state
          a.log:3 was skipped, and 1 similar line too, because the mapping has no entry for `gc`
        1 message sent but never received; no unlogged event was inferred
        left out: 4 lines, because evc has found no event or state there
    "#]].assert_eq(&said.concat());
}

#[cfg(unix)]
#[test]
fn a_file_without_end_is_refused_within_a_gigabyte() {
    let home = folder("forms without end");
    fs::write(home.join("map.toml"), example("counter-map.toml")).expect("the folder is new");
    let limited = || {
        let mut shell = std::process::Command::new("sh");
        shell.args([
            "-c",
            r#"ulimit -v 1048576 && exec "$@""#,
            "-",
            env!("CARGO_BIN_EXE_evc"),
            "conform",
        ]);
        shell.arg(root().join("examples/counter")).args(["--map", "map.toml", "a.log"]);
        let ended = end_of(shell.current_dir(&home), b"");
        format!("{:?} {}", ended.status, ended.err)
    };
    fs::write(home.join("a.log"), gzip(&b"x\n".repeat(1 << 20)).repeat(2048))
        .expect("the folder is new");
    let expanding = limited();
    fs::File::create(home.join("a.log"))
        .and_then(|file| file.set_len(1 << 30))
        .expect("it is sparse");
    expect![[r#"
        Some(1) error: `a.log` expands to more than 512 MiB
          help: decompress it first, if it is a log
        Some(1) error: a.log:1: a line has more than 64 MiB
          help: write each object on a line of its own
    "#]]
    .assert_eq(&(expanding + &limited()));
    fs::remove_file(home.join("a.log")).expect("it is there");
}

#[test]
fn a_mapping_gives_the_value_of_a_missing_member() {
    let mut lines = log(true);
    lines[11].as_object_mut().expect("it is an object").remove("sum");
    let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
    let status = |keys| conform("missing", keys, text.as_bytes(), &[]).status;
    assert_eq!(status(""), Some(0));
    assert_eq!(status("[missing]\nsent = { sum = 9 }\n'sent ack' = { sum = 0 }"), Some(1));
    assert_eq!(status("[missing]\n'sent ack' = { sum = 7 }"), Some(0));
    assert_eq!(status("[missing]\n'*' = { sum = 7 }"), Some(1));
}

#[test]
fn a_mapping_leaves_out_a_state_or_a_field() {
    let text = example("counter.log");
    let ended =
        |keys: &str| conform("uncompared", &format!("[uncompared]\n{keys}"), text.as_bytes(), &[]);
    assert_eq!(ended("'sent ack' = 'Backup'").status, Some(0));
    assert_eq!(ended("sent = ['Primary', 'Backup.sum']").status, Some(0));
    assert_eq!(ended("'sent ack' = 'Backup.position'").status, Some(1));
    assert_eq!(ended("'got ack' = 'Backup'").status, Some(1));
    assert!(ended("sent = 'Backup.sun'").err.contains("did you mean `sum`?"));
}

#[test]
fn a_statement_names_its_node() {
    let home = folder("forms nodes");
    let text: String = log(true).iter().map(|line| format!("{line}\n")).collect();
    fs::write(home.join("a.log"), text.replace(r#""host":"p","#, "")).expect("the folder is new");
    let status = |node: &str| {
        let statements = ["receives add", "sends copy ", "receives copied"];
        let named = |text: String, old: &&str| {
            text.replace(&format!("\"{old}"), &format!("\"{node} {old}"))
        };
        let mapping = statements.iter().fold(example("counter-map.toml"), named);
        fs::write(home.join("map.toml"), mapping).expect("the folder is new");
        let ended = in_folder(&home, &[]);
        (ended.status, ended.err.lines().next().unwrap_or("").to_owned())
    };
    assert_eq!(status("p"), (Some(0), String::new()));
    expect![[r#"
        (Some(1), "error: a.log:1: this line does not name its node, and its file is not named after a node")
        (Some(1), "error[EV0402]: `q` is not a node: the nodes are `p`, `b`")
    "#]].assert_eq(&format!("{:?}\n{:?}\n", status(""), status("q")));
}

#[test]
fn a_proposed_mapping_counts_the_lines_that_it_leaves_out() {
    let log = r#"10:00 Received {u p {"type":"add","value":1}}
{"host":"p","msg":"got add","amount":5}
{"host":"p","msg":"sent copy","amount":5}

plain text
{"host":"p","msg":"got"#;
    let proposed = conform("unread-proposal", "", log.as_bytes(), &["--propose"]);
    expect![[r##"
        # A first mapping. Remove the `#` before each entry that you complete.
        # left out: 3 lines not read, because evc finds no `msg` there; a `pattern` can describe other lines
        #   a.log:1: 10:00 Received {u p {"type":"add","value":1}}
        name = "$msg""##]].assert_eq(&proposed.out.lines().take(4).collect::<Vec<_>>().join("\n"));
}

#[test]
fn a_proposed_mapping_lists_the_lines_and_can_be_completed() {
    let text =
        example("counter.log").replace("sent ack", "SendCopied").replace("\"seq\"", "\"position\"");
    let text = text.replace("sent entry", "sent copy").replace("got entry", "got copy");
    let proposed = conform("proposal", "", text.as_bytes(), &["--propose"]);
    expect![[r##"
        # A first mapping. Remove the `#` before each entry that you complete.
        name = "$msg"
        node = "$host"

        [state]
        # "Primary" = "{last := _; open := _}"
        # "Backup" = "{position := $position; sum := $sum}"

        # The statements that the entries below can use:
        #   receives add _   where the body is Int
        #   receives or sends copy {position := _; amount := _}   where the body is {position : Int; amount : Int}
        #   receives or sends copied _   where the body is Int
        #   sends total _   where the body is Int
        #   does repeat {position := _; amount := _}   where the body is {position : Int; amount : Int}
        [lines]

        # 2 lines with $amount = 5
        # "got request" = ""

        # 3 lines with $amount = 5, $peer = "b", $position = 1
        # "sent copy" = "sends copy {position := $position; amount := $amount}"

        # 3 lines with $amount = 5, $position = 1
        # "got copy" = "receives copy {position := $position; amount := $amount}"

        # 3 lines with $position = 1, $sum = 5
        # "SendCopied" = "sends copied _"

        # 2 lines with $position = 1
        # "got ack" = ""
    "##]].assert_eq(&proposed.out);

    let home = folder("forms completed");
    let completed =
        proposed.out.replace("# \"got request\" = \"", "\"got request\" = \"receives add $amount");
    fs::write(home.join("map.toml"), completed.replace("\n# \"", "\n\""))
        .expect("the folder is new");
    fs::write(home.join("a.log"), text).expect("the folder is new");
    let ended = in_folder(&home, &[]);
    assert!(
        ended.out.contains("no run of the specification `counter` explains"),
        "{}{}",
        ended.out,
        ended.err
    );
}
