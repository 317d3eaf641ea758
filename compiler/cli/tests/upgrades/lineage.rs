//! A switch closes the way back to every version that a node has run.

use std::fs;
use std::path::Path;

use crate::cluster::{Node, free_port};
use crate::command::{end_of, evc, folder};
use crate::site::{logs, stop};

fn text(version: u32) -> String {
    format!(
        "specification relay\nparameter user : Loc\ninput switch : Unit\noutput version : Int\n\
         main (\\slf. \\(). {{version'send user {version}}}) o switch'base\n"
    )
}

fn start(folder: &Path, node: &str, version: u32, more: &[&str]) -> Node {
    let mut command = evc(&["run", &format!("{version}.evml"), "--config", "relay.toml"]);
    Node::start(command.args(["--node", node]).args(more).current_dir(folder), folder, node)
}

#[test]
fn a_switch_refuses_all_older_versions() {
    let folder = &folder("upgrades/lineage");
    let [a, b, user] = [(); 3].map(|()| free_port());
    let config = format!(
        "[locations]\na = \"127.0.0.1:{a}\"\nb = \"127.0.0.1:{b}\"\nuser = \"127.0.0.1:{user}\"\n\
         [groups]\nexternal = [\"user\"]\n[parameters]\nuser = \"user\"\n"
    );
    fs::write(folder.join("relay.toml"), config).expect("the folder is new");
    for version in 1..=5 {
        fs::write(folder.join(format!("{version}.evml")), text(version)).expect("it is new");
    }
    let open = |node, version| {
        let node = start(folder, node, version, &["--data", "data"]);
        logs(&node, "`data/");
        assert!(!node.log().contains("error:"), "{}", node.log());
        node
    };
    for version in 1..=3 {
        stop(open("a", version));
    }
    let a = open("a", 4);
    let b = open("b", 4);
    let mut switch = evc(&["send", "4.evml", "--config", "relay.toml", "--when-upgraded"]);
    let switched = end_of(switch.args(["switch", "--timeout", "120"]).current_dir(folder), b"");
    assert_eq!(switched.status, Some(0), "{}", switched.err);

    // This folder has never had the first version, but the peer knows it.
    stop(b);
    let b = open("b", 1);
    logs(&a, "`b` runs an old version of the specification");
    stop(b);
    stop(a);
    let refuses_all = || {
        for version in 1..=3 {
            let mut node = start(folder, "a", version, &["--data", "data"]);
            assert_eq!(node.end(), Some(2), "{version}");
            assert!(node.log().contains("for good"), "{version}: {}", node.log());
        }
    };
    refuses_all();
    // A later version may be tried, and given up again.
    for version in [5, 4, 5] {
        stop(open("a", version));
    }
    refuses_all();
}
