//! `evc machine`: numbers, pictures, and what is wrong with its arguments.

use std::fs;

use expect_test::{expect, expect_file};
use serde_json::Value;

use crate::command::{Ended, folder, root, run};

const COMMIT: [&str; 4] =
    ["machine", "examples/commit/commit.evml", "--config", "examples/commit/four.toml"];

/// Runs the command for the commit protocol.
fn commit(options: &[&str]) -> Ended {
    run(&[&COMMIT[..], options].concat())
}

/// What the command prints for a specification of `tests/specs`, with a configuration to which some
/// text is added.
fn specified(name: &str, added: &str, options: &[&str]) -> String {
    let folder = folder(&format!("machine of {name}"));
    let config = fs::read_to_string(root().join(format!("tests/specs/{name}.toml")));
    let path = folder.join("machine.toml");
    fs::write(&path, config.expect("it is there") + added).expect("the folder can be written");
    let spec = format!("tests/specs/{name}.evml");
    let path = path.to_str().expect("a path is text");
    let ended = run(&[&["machine", &spec, "--config", path], options].concat());
    assert_eq!((ended.status, ended.err.as_str()), (Some(0), ""));
    ended.out
}

#[test]
fn a_family_of_machines_has_the_published_numbers_of_states() {
    for (with, reachable, merged) in [("r=4", 48, 33), ("r=7", 115, 85), ("r = 13", 327, 261)] {
        let ended = commit(&["--with", with, "--format", "json"]);
        assert_eq!((ended.status, ended.err.as_str()), (Some(0), ""));
        let machine: Value = serde_json::from_str(&ended.out).expect("it is JSON");
        assert_eq!(machine["reachable"], reachable, "{with}");
        assert_eq!(machine["states"].as_array().map(Vec::len), Some(merged), "{with}");
    }
}

#[test]
fn the_text_says_what_has_happened_and_what_is_missing() {
    let text = commit(&[]).out;
    let state = text.split("\n\nstate ").find(|state| state.starts_with("T/2/F/0/F/F/F"));
    expect![[r#"
        T/2/F/0/F/F/F
          put received, votes received 2, commits received 0
          false: vote sent, commit sent, could choose, has chosen
          waits for 1 × vote, then sends vote, commit; or for 2 × commit, then sends vote, commit and
            finishes; or for 1 × free, then sends vote, commit, occupied

          vote    -> state T/3/T/0/T/F/F, because `enough`, `joins` and `commits` are true
                  sends vote to b, c, d
                  sends commit to b, c, d
          commit  -> state T/2/F/1/F/F/F, because `finishes` is false
          free    -> state T/2/T/0/T/T/T, because `chooses` and `commits` are true
                  sends vote to b, c, d
                  sends commit to b, c, d
                  sends occupied a to others"#]]
    .assert_eq(state.expect("there is such a state"));
}

/// The pictures and the module in the repository are those of today.
#[test]
#[ignore = "slow"]
fn documents_show_the_machines_of_today() {
    let picture = commit(&["--format", "svg"]).out;
    expect_file!["../../../../../examples/commit/four.svg"].assert_eq(&picture);
    let table = commit(&["--at", "a", "--format", "rust"]).out;
    expect_file!["../../../../../tests/codegen/commit-table.rs"].assert_eq(&table);

    let options = ["--at", "server", "--bound", "last_given=1", "--bound", "holder=1"];
    let lease = specified("lease", "", &[&options[..], &["--format", "svg"]].concat());
    expect_file!["../../../../../tests/goldens/lease.svg"].assert_eq(&lease);
    let only = r#"
[verify.only]
"two_phase_commit prepare" = '\txn. txn = 1'
"two_phase_commit verdict" = '\(txn, commits). txn = 1'
"#;
    let member = specified("two_phase_commit", only, &["--at", "r1", "--format", "svg"]);
    expect_file!["../../../../../tests/goldens/member.svg"].assert_eq(&member);
    let only = "\n[verify.only]\n\"paxos_synod retry\" = '\\x. false'\n";
    let acceptor = specified("paxos_synod", only, &["--at", "a1", "--format", "svg"]);
    expect_file!["../../../../../stdlib/doc/reference/acceptor.svg"].assert_eq(&acceptor);
}

#[test]
fn the_name_of_a_file_selects_the_format() {
    let folder = folder("machines");
    for (name, begin) in [
        ("m.txt", "commit at a with r = 4"),
        ("m.svg", "<svg "),
        ("m.html", "<!doctype html>"),
        ("m.dot", "digraph "),
        ("m.mmd", "flowchart TD"),
        ("m.rs", "//! commit at a"),
        ("m.json", "{\"specification\":\"commit\""),
    ] {
        let path = folder.join(name);
        let ended = commit(&["--out", path.to_str().expect("a path is text")]);
        assert_eq!((ended.status, ended.out.as_str(), ended.err.as_str()), (Some(0), "", ""));
        let written = fs::read_to_string(path).expect("the file is written");
        assert!(written.starts_with(begin), "{name}: {}", written.lines().next().unwrap_or(""));
    }
    let ended = commit(&["--out", "machine.pdf"]);
    assert_eq!(ended.status, Some(2));
    expect![[r#"
        error: cannot infer the format from the file name `machine.pdf`
          help: choose a format with `--format`
    "#]]
    .assert_eq(&ended.err);
}

#[test]
fn wrong_arguments_are_explained() {
    let mut errors = String::new();
    for options in [
        &["--with", "q=4"][..],
        &["--with", "r"],
        &["--with", "r=true"],
        &["--at", "e"],
        &["--at", "others"],
        &["--bound", "votes=3"],
        &["--bound", "many"],
        &["--with", "r=1000", "--max-states", "2000"],
    ] {
        let ended = commit(options);
        let status = ended.status.expect("the command ends by itself");
        errors += &format!("{} (status {status})\n{}", options.join(" "), ended.err);
    }
    expect![[r#"
        --with q=4 (status 1)
        error: the specification has no parameter `q`
          help: the parameters are `r`, `replicas`, `others`
        --with r (status 2)
        error: `--with r` is not a name and a value
          help: write `--with NAME=VALUE`
        --with r=true (status 1)
        error[EV0201]: type mismatch
          ┌─ --with r:1:1
          │
        1 │ true
          │ ^^^^ this is `Bool`
          │
          = expected `Int`
               found `Bool`
          = help: to turn a `Bool` into a number, write `if b then 1 else 0`

        --at e (status 1)
        error: examples/commit/four.toml: no location is named `e`: the locations are `a`, `b`, `c`, `d`, `others`
        --at others (status 1)
        error: `others` is external: the specification puts no process there
          help: choose a location that is not external
        --bound votes=3 (status 1)
        error: no process has a variable `votes`
          help: the variables are `Progress.put_received`, `Progress.votes_received`, `Progress.vote_sent`, `Progress.commits_received`, `Progress.commit_sent`, `Progress.could_choose`, `Progress.has_chosen`
        --bound many (status 2)
        error: `--bound many` has no number
          help: write `--bound 3` for all variables, or `--bound NAME=3` for one
        --with r=1000 --max-states 2000 (status 1)
        error: the process at `a` has more than 2000 states: the variables `Progress.votes_received`, `Progress.commits_received` grow
          help: set a bound, as in `--bound Progress.votes_received=3`, or allow more states with `--max-states`
    "#]].assert_eq(&errors);
    let lease = ["machine", "tests/specs/lease.evml", "--config", "tests/specs/lease.toml"];
    expect![[r#"
        error: the specification has 3 kinds of process, and this command shows only one
          help: choose a process with `--at server`; one location of each kind: `server`, `store`, `c1`
    "#]]
    .assert_eq(&run(&lease).err);
}
