//! Nodes that are killed and started again with the same data folder.

use std::fs;
use std::path::PathBuf;
use std::process::Stdio;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{Ended, end_of, evc, folder, root, run, run_in};

#[test]
#[ignore = "slow"]
fn a_killed_node_goes_on_with_its_state() {
    let folder = folder("killed");
    let released = root().join("compiler/cli/tests/released");
    let spec = released.join("sum.evml");
    let text = fs::read_to_string(released.join("sum.toml")).expect("it is in the repository");
    let text = ["7300", "7301", "7302"]
        .iter()
        .fold(text, |text, port| text.replace(port, &free_port().to_string()));
    let config = folder.join("sum.toml");
    fs::write(&config, text).expect("it can be written");
    let [spec, config] = [&spec, &config].map(|path| path.to_str().expect("a path is text"));
    let data = folder.join("data");
    let data = data.to_str().expect("a path is text");
    let start = || {
        let command = ["run", spec, "--config", config, "--node", "n1", "--data", data];
        let node = Node::start(evc(&command).arg("--without-peers"), &folder, "n1");
        wait_for("the node's start", || {
            let log = node.log();
            (log.contains("keeps its state") || log.contains("goes on")).then_some(())
        });
        node
    };
    // The configuration contains a first message with 1, which counts only once.
    for total in [3, 5, 7] {
        let node = start();
        let add = ["send", spec, "--config", config, "--to", "n1", "add", "2", "--wait", "total"];
        let told = run(&add);
        // The total of the first message may come first.
        let last = told.out.lines().last().map(str::to_owned);
        let told = match last.as_deref() {
            Some("n1  total 1") => wait_for("the total", || {
                node.out().contains("total 3").then(|| "n1  total 3".to_owned())
            }),
            _ => last.unwrap_or(told.err),
        };
        assert_eq!(told, format!("n1  total {total}"), "{}", node.log());
        // This kills it.
        drop(node);
    }
    let shown = run(&["log", data, spec, "--config", config]);
    assert!(shown.out.contains("-> client  total 7\n"), "{}{}", shown.out, shown.err);

    for entry in std::fs::read_dir(format!("{data}/n1")).expect("the node has a folder") {
        let path = entry.expect("it can be read").path();
        let file = path.to_str().expect("a path is text");
        let refused = run(&["log", data, spec, "--config", config, "--trace", file]);
        assert!(refused.err.contains("is an input of this command"), "{file}: {}", refused.err);
    }
    assert_eq!(run(&["log", data, spec, "--config", config]).out, shown.out);
}

/// Runs the sum three times with a data folder and some options, and asks for its trace. Each run
/// ends with a stored state.
fn trace_after_stops(name: &str, options: &str) -> (PathBuf, Ended) {
    let folder = folder(name);
    let released = root().join("compiler/cli/tests/released");
    fs::copy(released.join("sum.evml"), folder.join("sum.evml")).expect("it is in the repository");
    let text = fs::read_to_string(released.join("sum.toml")).expect("it is in the repository");
    let text = ["7300", "7301", "7302"]
        .iter()
        .fold(text, |text, port| text.replace(port, &free_port().to_string()));
    fs::write(folder.join("sum.toml"), text).expect("it can be written");
    let command = |line: &str| {
        let mut command = evc(&line.split_whitespace().collect::<Vec<_>>());
        command.args(["--config", "sum.toml"]).current_dir(&folder);
        command
    };
    // The first run ends at the total of the configuration's message, and the others at one `add`.
    let start =
        format!("run sum.evml --node n1 --data data --without-peers --until total {options}");
    assert_eq!(end_of(&mut command(&start), b"").status, Some(0));
    for _ in 0..2 {
        let mut node = command(&start)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .expect("evc is built");
        wait_for("the node's start", || {
            (end_of(&mut command("send sum.evml --to n1 add 2"), b"").status == Some(0))
                .then_some(())
        });
        assert!(node.wait().expect("it was started").success());
    }
    let traced = end_of(&mut command("log data sum.evml --trace run.jsonl"), b"");
    (folder, traced)
}

#[test]
#[ignore = "slow"]
fn a_history_has_the_events_that_states_have_replaced() {
    let (folder, traced) = trace_after_stops("history", "--history");
    assert!(traced.status == Some(0) && traced.out.contains("a snapshot after"), "{}", traced.err);
    let replay = ["sim", "sum.evml", "--config", "sum.toml", "--replay", "run.jsonl"];
    let replayed = run_in(&folder, &replay);
    assert_eq!(replayed.status, Some(0), "{}", replayed.err);
    assert!(
        replayed.out.contains("total 1") && replayed.out.contains("total 5"),
        "{}",
        replayed.out
    );

    let (_, traced) = trace_after_stops("no history", "");
    assert!(traced.status == Some(1) && traced.err.contains("`--history`"), "{}", traced.err);
}

#[test]
#[ignore = "slow"]
fn a_history_that_lacks_a_log_names_it() {
    let (folder, _) = trace_after_stops("history with a gap", "--history");
    let entries = fs::read_dir(folder.join("data/n1")).unwrap().map(|entry| entry.unwrap().path());
    let mut logs: Vec<PathBuf> = entries
        .filter(|path| path.file_name().unwrap().to_string_lossy().starts_with("log-"))
        .collect();
    logs.sort();
    fs::remove_file(&logs[1]).unwrap();
    let log = ["log", "data", "sum.evml", "--config", "sum.toml"];
    assert_eq!(run_in(&folder, &log).status, Some(0));
    let traced = run_in(&folder, &[&log[..], &["--trace", "gap.jsonl"]].concat());
    let name = logs[1].file_name().unwrap().to_str().unwrap();
    assert!(traced.err.contains(&format!("{name}` is missing")), "{}", traced.err);
}
