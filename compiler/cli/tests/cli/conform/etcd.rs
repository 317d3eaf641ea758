//! `evc conform` on the log that etcd publishes, which is not in the repository, and on long logs.
//!
//! `EVC_ETCD_LOG` names the file. The tests whose names begin with `figures` print measurements;
//! `.ci/figures` runs them.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use evc_runtime::rng::Rng;
use serde_json::{Value, json};

/// The events of the lines.
fn log() -> Vec<Value> {
    let path = std::env::var_os("EVC_ETCD_LOG").expect("EVC_ETCD_LOG names the log");
    let text = std::fs::read_to_string(path).expect("the log can be read");
    let parse = |line| serde_json::from_str::<Value>(line).expect("a line is JSON");
    text.lines().map(parse).filter_map(|line| line.get("event").cloned()).collect()
}

/// The result of a command.
struct Ended {
    status: Option<i32>,
    out: String,
    seconds: f64,
}

fn written(name: &str, events: &[Value]) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("etcd-{name}"));
    let text: String =
        events.iter().map(|event| format!("{}\n", json!({"event": event}))).collect();
    std::fs::write(&path, text).expect("the folder can be written");
    path
}

fn program() -> PathBuf {
    env!("CARGO_BIN_EXE_evc").into()
}

fn examples() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples")
}

#[expect(clippy::disallowed_methods, reason = "figures are printed, and decide nothing")]
fn evc(command: &str, arguments: &[&str], files: &[PathBuf]) -> Ended {
    let mut process = Command::new(program());
    process.current_dir(examples().join("raft"));
    process.args([command, "raft.evml", "--config", "etcd.toml"]).args(arguments).args(files);
    let start = Instant::now();
    let output = process.output().expect("the program starts");
    let out = String::from_utf8([output.stdout, output.stderr].concat()).expect("it writes text");
    Ended { status: output.status.code(), out, seconds: start.elapsed().as_secs_f64() }
}

fn conform(name: &str, events: &[Value], options: &[&str]) -> Ended {
    evc("conform", &[&["--map", "etcd-map.toml"], options].concat(), &[written(name, events)])
}

/// The number of the line that is refused.
fn refused_line(ended: &Ended) -> Option<usize> {
    if ended.status != Some(1) {
        return None;
    }
    let (place, _) = ended.out.split_once(": no run of")?;
    place.rsplit_once(':')?.1.parse().ok()
}

/// A copy of a line, counted from 1, with other values at some pointers.
fn changed(log: &[Value], number: usize, changes: &[(&str, Value)]) -> Value {
    let mut line = log.get(number - 1).expect("the log has this line").clone();
    for (pointer, value) in changes {
        *line.pointer_mut(pointer).expect("the line has this member") = value.clone();
    }
    line
}

#[test]
#[ignore = "needs etcd's log"]
fn the_log_is_explained_by_a_run_that_can_be_replayed() {
    let trace = Path::new(env!("CARGO_TARGET_TMPDIR")).join("etcd-trace");
    let ended = conform("whole", &log(), &["--trace", trace.to_str().expect("the path is text")]);
    let expected = "raft: the log matches a run of the specification; \
        4799 lines explained by 2706 events of 9 nodes; 89 other lines skipped\n\
        126 messages sent but never received; no unlogged event was inferred\n\
        guarantee one_leader: held\nguarantee same_log: held\n";
    assert_eq!((ended.status, &*ended.out), (Some(0), expected));
    let replayed = evc("sim", &["--no-claims", "--replay"], &[trace]);
    assert_eq!(replayed.status, Some(0), "{}", replayed.out);
}

#[test]
#[ignore = "needs etcd's log"]
fn five_mistakes_are_refused_at_their_lines() {
    let log = log();
    let second_vote = [("/state/term", json!(2)), ("/state/vote", json!("2"))];
    let candidate = [("/nid", json!("3")), ("/state/vote", json!("3"))];
    let from = ("/msg/from", json!("3"));
    let two_votes = vec![
        changed(&log, 76, &candidate),
        changed(&log, 77, &[&candidate[..], &[from.clone(), ("/msg/to", json!("5"))]].concat()),
        changed(&log, 84, &[&second_vote[..], &[from]].concat()),
        changed(&log, 88, &[&second_vote[..], &[("/msg/to", json!("3"))]].concat()),
    ];
    let mut unasked = changed(&log, 3505, &[("/name", json!("SendAppendEntriesResponse"))]);
    unasked["msg"] = json!({
        "type": "MsgAppResp", "term": 2, "from": "6", "to": "2", "index": 91, "reject": false,
    });
    // For each mistake: the number of lines before it, the number that it replaces, and its lines.
    let mistakes = [
        (91, 0, two_votes),
        (125, 1, vec![changed(&log, 126, &[("/state/commit", json!(6))])]),
        (1226, 1, vec![changed(&log, 1227, &[("/state/term", json!(1))])]),
        (1018, 1, vec![changed(&log, 1019, &[("/log", json!(37))])]),
        (3505, 0, vec![unasked]),
    ];
    for (before, replaced, lines) in mistakes {
        let ended =
            conform("mistake", &[&log[..before], &lines, &log[before + replaced..]].concat(), &[]);
        assert_eq!(refused_line(&ended), Some(before + lines.len()), "{}", ended.out);
    }
}

#[test]
#[ignore = "needs etcd's log"]
fn missing_lines_are_inferred() {
    let mut rng = Rng::new(1);
    let mut log = log();
    log.truncate(500);
    log.retain(|_| rng.below(20) > 0);
    assert_eq!(conform("holes", &log, &["--no-claims"]).status, Some(1));
    let ended = conform("holes", &log, &["--no-claims", "--omits", "*"]);
    assert_eq!(ended.status, Some(0), "{}", ended.out);
}

#[test]
#[ignore = "needs etcd's log and minutes"]
fn figures_of_changed_numbers() {
    let log = log();
    let mut rng = Rng::new(1);
    let mut noticed = 0;
    for _ in 0..150 {
        // The first 75 lines are skipped.
        let number = rng.within(76, log.len() as u64) as usize;
        let line = &log[number - 1];
        let of_message: &[&str] = match line.pointer("/msg/type").and_then(Value::as_str) {
            Some("MsgApp") => &["term", "index", "logTerm", "entries", "commit"],
            Some("MsgAppResp") => &["term", "index"],
            Some("MsgHeartbeat") => &["term", "commit"],
            Some(_) => &["term"],
            None => &[],
        };
        let of_state = ["/state/term", "/state/commit", "/log"].map(str::to_owned);
        let pointers: Vec<_> =
            of_message.iter().map(|name| format!("/msg/{name}")).chain(of_state).collect();
        let pointer = &pointers[rng.below(pointers.len() as u64) as usize];
        let old = line.pointer(pointer).and_then(Value::as_i64).expect("it is a number");
        let new = if old == 0 || rng.below(2) == 0 { old + 1 } else { old - 1 };
        let mut mutant = log.clone();
        mutant[number - 1] = changed(&log, number, &[(pointer, json!(new))]);
        let ended = conform("mutant", &mutant, &["--no-claims"]);
        match refused_line(&ended) {
            Some(line) if line == number => noticed += 1,
            _ => {
                println!("line {number}, {pointer} {old} to {new}: {:?}", ended.out.lines().next())
            }
        }
    }
    println!("{noticed} of 150 changed numbers are refused at their lines");
    assert!(noticed * 100 >= 150 * 95);
}

#[test]
#[ignore = "needs etcd's log and minutes"]
fn figures_of_holes() {
    let log = log();
    let show = |name: &str, events: &[Value], options: &[&str]| {
        let ended = conform("figures", events, options);
        println!("{name}: status {:?} after {:.1} s", ended.status, ended.seconds);
        assert!(matches!(ended.status, Some(0 | 3)), "{}", ended.out);
    };
    show("all lines", &log, &[]);
    let inferring = ["--no-claims", "--omits", "*"];
    for start in ["Send", "Receive"] {
        let kept = log
            .iter()
            .filter(|line| !line["name"].as_str().is_some_and(|it| it.starts_with(start)));
        show(&format!("no line `{start}…`"), &kept.cloned().collect::<Vec<_>>(), &inferring);
    }
    for seed in 0..8 {
        let mut rng = Rng::new(seed);
        let kept: Vec<_> = log.iter().filter(|_| rng.below(20) > 0).cloned().collect();
        show(&format!("5 % missing, seed {seed}"), &kept, &inferring);
    }
}

/// The log of `examples/counter` for so many requests, with five lines for each.
fn counter_log(requests: u64) -> PathBuf {
    let lines = (1..=requests).flat_map(|seq| {
        [
            json!({"host": "p", "msg": "got request", "amount": 1}),
            json!({"host": "p", "msg": "sent entry", "seq": seq, "amount": 1, "peer": "b"}),
            json!({"host": "b", "msg": "got entry", "seq": seq, "amount": 1}),
            json!({"host": "b", "msg": "sent ack", "seq": seq, "sum": seq}),
            json!({"host": "p", "msg": "got ack", "seq": seq}),
        ]
    });
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("counter-log");
    let text: String = lines.map(|line| format!("{line}\n")).collect();
    std::fs::write(&path, text).expect("the folder can be written");
    path
}

#[test]
#[ignore = "needs a machine of its own"]
fn figures_of_long_logs() {
    for (requests, option) in [(20_000, "--no-claims"), (20_000, "--follow"), (200_000, "--follow")]
    {
        let log = std::fs::File::open(counter_log(requests)).expect("it was written");
        let mut process = Command::new("time");
        process.current_dir(examples().join("counter")).stdin(log);
        process.args(["-f", &format!("{} lines, {option}: %e s, %M KiB", 5 * requests)]);
        process.arg(program()).args(["conform", ".", "--map", "counter-map.toml", "-", option]);
        assert!(process.status().expect("GNU time is installed").success());
    }
}
