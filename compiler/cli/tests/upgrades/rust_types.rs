//! Nodes with a Rust type: its name and its version, and the commands that talk to such nodes.

use std::fs;
use std::path::{Path, PathBuf};

use evc_runtime::{Bytes, Datum, Encoded, Parameter};
use expect_test::expect;

use crate::cluster::free_port;
use crate::command::{Ended, end_of, evc, folder, root};
use crate::notes::{by_path, changed, moved, named, start, start_from, unnamed};

/// A folder with the specification and a configuration, in which `a` begins with one note.
fn site(name: &str) -> PathBuf {
    site_of(name, r#"["user", "b"]"#)
}

/// The same with these external locations.
fn site_of(name: &str, external: &str) -> PathBuf {
    let folder = folder(&format!("upgrades/notes {name}"));
    let [a, b, user] = [(); 3].map(|()| free_port());
    let config = format!(
        "[locations]\na = \"127.0.0.1:{a}\"\nb = \"127.0.0.1:{b}\"\nuser = \"127.0.0.1:{user}\"\n\
         [groups]\nexternal = {external}\n\
         [parameters]\nNote = \"String\"\nuser = \"user\"\nbase = \"0\"\n\
         [[messages]]\nto = \"a\"\nheader = \"put\"\nvalue = '\"hello\"'\n"
    );
    fs::write(folder.join("notes.toml"), config).expect("the folder is new");
    fs::write(folder.join("notes.evml"), include_str!("notes.evml")).expect("the folder is new");
    folder
}

/// A site with a copy of the folder of `a`. The copy of a running node's folder is what a kill
/// leaves behind.
fn site_with(name: &str, data: &Path) -> PathBuf {
    let site = site(name);
    fs::create_dir_all(site.join("data/a")).expect("the folder is new");
    for entry in fs::read_dir(data.join("a")).expect("the node has a folder") {
        let entry = entry.expect("the folder can be read");
        if entry.file_name() != "reserve" && entry.file_name() != "origin" {
            fs::copy(entry.path(), site.join("data/a").join(entry.file_name())).expect("a file");
        }
    }
    site
}

/// The data of an older evc, whose types had no names: a state with one note, and events after it,
/// with a second note.
fn released() -> PathBuf {
    root().join("compiler/cli/tests/released/notes")
}

fn command(site: &Path, first: &[&str], more: &[&str]) -> Ended {
    let mut command = evc(first);
    end_of(command.args(["notes.evml", "--config", "notes.toml"]).args(more).current_dir(site), b"")
}

fn send(site: &Path, to: &str, more: &[&str]) -> Ended {
    command(site, &["send"], &[&["--from", "user", "--to", to, "--timeout", "120"], more].concat())
}

/// The last answer of a node that is asked for the number of its notes.
fn count(site: &Path, node: &str) -> String {
    let told = send(site, node, &["request", "Count ()", "--wait", "count"]);
    told.out.lines().last().map_or(told.err.clone(), str::to_owned)
}

/// The reasons why a node has not started.
fn reasons<T>(started: Result<T, String>) -> String {
    let error = started.err().expect("the node is refused");
    error.lines().filter(|line| line.starts_with("- ")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_folder_of_an_older_evc_opens_after_its_type_is_named_and_then_moved() {
    let first = site_with("named", &released());
    let node = start::<named::Note>(&first, "a").expect("the path is the same");
    assert_eq!(count(&first, "a"), "a  count 2");
    let killed = site_with("killed", &first.join("data"));
    drop(node);
    for site in [first, killed] {
        let _node = start::<moved::Note>(&site, "a").expect("the name is the same");
        assert_eq!(count(&site, "a"), "a  count 2");
    }
}

/// After the first kill, the folder has logs with the old path and with the new one.
#[test]
fn a_node_is_killed_before_and_after_its_type_has_moved() {
    let before = site("before the move");
    let _node = start::<named::Note>(&before, "a").expect("the folder is new");
    assert_eq!(count(&before, "a"), "a  count 1");
    let mut data = before.join("data");
    for name in ["moved once", "moved again", "moved a third time"] {
        let site = site_with(name, &data);
        let _node = start::<moved::Note>(&site, "a").expect("the name is the same");
        assert_eq!(count(&site, "a"), "a  count 1");
        data = site_with(&format!("{name} and killed"), &site.join("data")).join("data");
    }
}

#[test]
fn a_type_that_has_moved_without_a_name_takes_its_old_path() {
    let site = site_with("path", &released());
    let with_events = reasons(start::<moved::Note>(&site, "a"));
    let node = start::<by_path::Note>(&site, "a").expect("the name is the old path");
    assert_eq!(count(&site, "a"), "a  count 2");
    drop(node);
    expect![[r#"
        - one program has the Rust types `(upgrades::notes::named::Note,)`, and the other the Rust types `(upgrades::notes::moved::Note,)`. If a type has only moved, give it its old path as `Datum::TYPE_NAME`
        - in the old version, the state contains values of `upgrades::notes::named::Note`, which this program does not have. If the type has only moved, give it its old path as `Datum::TYPE_NAME`. If it has a new `TYPE_VERSION`, add a `Predecessor` with the old type
    "#]].assert_eq(&(with_events + &reasons(start::<unnamed::Note>(&site, "a"))));
}

#[test]
fn another_version_of_a_type_needs_the_old_type() {
    let first = site("version");
    let node = start::<named::Note>(&first, "a").expect("the folder is new");
    assert_eq!(count(&first, "a"), "a  count 1");
    let killed = site_with("version killed", &first.join("data"));
    drop(node);
    let mut refusals = String::new();
    for site in [first, killed] {
        refusals += &reasons(start::<changed::Note>(&site, "a"));
        let _node = start_from::<changed::Note, moved::Note>(&site, "a").expect("it converts");
        assert_eq!(count(&site, "a"), "a  count 1");
    }
    expect![[r#"
        - in the old version, the state contains values of `upgrades::notes::named::Note`, which this program does not have. If the type has only moved, give it its old path as `Datum::TYPE_NAME`. If it has a new `TYPE_VERSION`, add a `Predecessor` with the old type
        - one program has the Rust types `(upgrades::notes::named::Note,)`, and the other the Rust types `(upgrades::notes::changed::Note@2,)`. A type needs the same `Datum::TYPE_NAME` and `TYPE_VERSION` in both
    "#]].assert_eq(&refusals);
}

#[test]
fn a_service_that_is_killed_starts_with_other_parameters() {
    let site = site_with("parameters", &released());
    let config = fs::read_to_string(site.join("notes.toml")).expect("the test has written it");
    let config = config.replace("base = \"0\"", "base = \"40\"");
    fs::write(site.join("notes.toml"), config).expect("the folder can be written");
    let _node = start::<named::Note>(&site, "a").expect("it takes over from itself");
    assert_eq!(count(&site, "a"), "a  count 42");
}

#[test]
fn nodes_work_together_while_a_type_moves() {
    let site = site_of("peers", r#"["user"]"#);
    let _a = start::<named::Note>(&site, "a").expect("the folder is new");
    let _b = start::<moved::Note>(&site, "b").expect("the folder is new");
    let shared = |from, to| send(&site, from, &["share", to, "--wait", "count"]).out;
    assert_eq!([shared("a", "b"), shared("b", "a")], ["b  count 1\n", "a  count 2\n"]);
}

#[test]
fn commands_send_and_show_payloads() {
    fn said<T: Datum + Parameter>(name: &str) -> String {
        let site = site(name);
        let _node = start::<T>(&site, "a").expect("the folder is new");
        let sent = send(&site, "a", &["request", r#"Put "[\"é\"]""#]);
        assert_eq!(sent.status, Some(0), "{}", sent.err);
        let shown = send(&site, "a", &["show", "--wait", "twice"]);
        let state = command(&site, &["log", "data"], &["--state"]);
        [shown.out, shown.err, state.out, state.err].concat()
    }
    expect![[r#"
        a  first (7, bytes "[\"Ã©\"]")
        a  twice (bytes "[\"Ã©\"]", bytes "[\"Ã©\"]")
        a: Notes = [bytes "[\"Ã©\"]"; bytes "hello"]
        a  first (7, json "[\"é\"]")
        a  twice (json "[\"é\"]", json "[\"é\"]")
        a: Notes = [json "[\"é\"]"; json "hello"]
    "#]]
    .assert_eq(&(said::<Bytes>("bytes") + &said::<Encoded<Vec<String>>>("json")));
}

#[test]
fn commands_show_the_values_of_rust_types_as_bytes() {
    let site = site("commands");
    let _node = start::<named::Note>(&site, "a").expect("the folder is new");
    let shown = send(&site, "a", &["show", "--wait", "twice"]).out;
    let refused = send(&site, "a", &["request", "Put \"text\""]);
    assert_eq!(refused.status, Some(1));
    let traced = command(&site, &["log", "data"], &["--trace", "a.jsonl"]);
    assert_eq!(traced.status, Some(1));
    let logs = [site.clone(), site_with("old log", &released())].map(|site| {
        let log = command(&site, &["log", "data"], &[]);
        assert_eq!(log.status, Some(0), "{}", log.err);
        let lines = log.out.lines().skip(1);
        let untimed = lines.map(|line| line.split_once(" ms  ").map_or(line, |(_, event)| event));
        untimed.map(|line| format!("{line}\n")).collect::<String>()
    });
    expect![[r#"
        a  first (7, bytes "hello\000")
        a  twice bytes "hello\000hello\000"
        error: the body contains a value for which the nodes have a Rust type
          help: for `Bytes` and `Encoded`, set the type parameter to `String` in the configuration, and write a string; send other types from a Rust program
        error: evc cannot replay the events of `a`, because only that node's program has the Rust types `(upgrades::notes::named::Note,)`
          help: leave out `--from` and `--trace`
          its program has the Rust types `(upgrades::notes::named::Note,)`, so sends are not shown
        evc boot ()  (at the start)
        put bytes "hello\000"  (at the start)
        show ()  (from user)
          its program has the Rust types `(upgrades::notes::named::Note,)`, so sends are not shown
        request Count  (from user)
        request Put (bytes "world\000")  (from user)
        request Count  (from user)
          an older evc has written this log: `bytes` may include later events
    "#]].assert_eq(&[shown, refused.err, traced.err, logs.concat()].concat());
}
