//! Folders that released versions of evc have written, each with a state and later events.

use std::fs;
use std::path::{Path, PathBuf};

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder, root};
use crate::site::logs;
use crate::versions::edited;

/// The folders of formats 1 and 2, with the sum that `n1` has in them.
const FOLDERS: [(&str, i64); 2] = [("data", 10), ("data-780aadfc", 7)];

/// A folder with a copy of the data of `n1`, its specification, and a new version `new.evml`.
fn copy(data: &str, test: &str) -> PathBuf {
    let released = root().join("compiler/cli/tests/released");
    let copy = folder(&format!("upgrades/{test} {data}"));
    fs::create_dir_all(copy.join("data/n1")).expect("the folder can be written");
    for entry in fs::read_dir(released.join(data).join("n1")).expect("it is in the repository") {
        let entry = entry.expect("the folder can be read");
        fs::copy(entry.path(), copy.join("data/n1").join(entry.file_name())).expect("it is a file");
    }
    let read = |name| fs::read_to_string(released.join(name)).expect("it is in the repository");
    let free = |text: String, port| text.replace(port, &free_port().to_string());
    let config = ["7300", "7301", "7302"].into_iter().fold(read("sum.toml"), free);
    let edits = [
        ("input add", "input reset : Unit\ninput add"),
        ("class Sum", "class Total"),
        ("(report o Sum)", "(report o Total)"),
        ("let others", "carry Total from Sum by \\slf. \\sum. 100 * sum ;;\nlet others"),
    ];
    let new = edited(&read("sum.evml"), &edits);
    for (name, text) in [("sum.evml", read("sum.evml")), ("new.evml", new), ("sum.toml", config)] {
        fs::write(copy.join(name), text).expect("the folder can be written");
    }
    copy
}

fn start(folder: &Path, version: &[&str]) -> Node {
    let mut command = evc(&["run", "--config", "sum.toml", "--data", "data", "--node", "n1"]);
    Node::start(command.args(version).current_dir(folder), folder, "n1")
}

/// Adds 1000 at a node, and waits for this total.
fn adds(node: &Node, folder: &Path, total: i64) {
    logs(node, "goes on after");
    let mut send = evc(&["send", "sum.evml", "--config", "sum.toml", "--to", "n1", "add", "1000"]);
    assert_eq!(end_of(send.current_dir(folder), b"").status, Some(0));
    wait_for("the total", || node.out().contains(&format!("total {total}\n")).then_some(()));
}

#[test]
#[ignore = "slow"]
fn the_same_specification_goes_on() {
    for (data, sum) in FOLDERS {
        let folder = copy(data, "same");
        adds(&start(&folder, &["sum.evml"]), &folder, sum + 1000);
        adds(&start(&folder, &["sum.evml"]), &folder, sum + 2000);
    }
}

#[test]
#[ignore = "slow"]
fn a_new_version_takes_over_if_it_is_told_the_old_one() {
    for (data, sum) in FOLDERS {
        let folder = copy(data, "new");
        let mut refused = start(&folder, &["new.evml"]);
        assert_eq!(refused.end(), Some(2));
        assert!(refused.log().contains("`--from`"), "{}", refused.log());
        adds(&start(&folder, &["new.evml", "--from", "sum.evml"]), &folder, 100 * sum + 1000);
    }
}
