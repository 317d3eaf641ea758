//! Locations are added and retired while a node runs.

use std::fs;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder};

const SPECIFICATION: &str = "specification greet
parameter user : Loc
input visit : Loc
internal hello : Loc
output greeted : Loc
main ((\\slf. \\peer. {hello'send peer slf}) o visit'base)
  || ((\\slf. \\peer. {greeted'send user peer}) o hello'base)
";

fn logs(node: &Node, text: &str) {
    wait_for(text, || node.log().contains(text).then_some(()));
}

#[test]
#[ignore = "slow"]
fn a_node_with_tls_learns_a_location_and_retires_it_for_good() {
    let home = folder("growth");
    let [a, b, user] = [(); 3].map(|()| free_port());
    let new = format!("b = '127.0.0.1:{b}'\n");
    let config = format!(
        "[locations]\na = '127.0.0.1:{a}'\n{new}user = '127.0.0.1:{user}'\n\
         [groups]\nexternal = ['user']\n[parameters]\nuser = 'user'\n"
    );
    let write =
        |name: &str, text: &str| fs::write(home.join(name), text).expect("the folder is new");
    write("greet.evml", SPECIFICATION);
    write("all.toml", &config);
    let run = |arguments: &[&str]| {
        let ended = end_of(evc(arguments).args(["--config", "all.toml"]).current_dir(&home), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.out
    };
    let made = run(&["certs"]);
    let config = format!("{config}\n{}", made.split_once(":\n\n").expect("it says what to add").1);
    write("all.toml", &config);
    let start = |name: &str, config: &str| {
        let mut command = evc(&["run", "greet.evml", "--data", "data", "--config", config]);
        let node = Node::start(command.args(["--node", name]).current_dir(&home), &home, name);
        logs(&node, "data/");
        node
    };
    let visit =
        |from, to| run(&["send", "greet.evml", "--to", from, "--timeout", "120", "visit", to]);
    let is_greeted = |node: &Node, peer: &str| node.out().contains(&format!("greeted {peer}"));

    write("a.toml", &config.replace(&new, ""));
    let mut a = start("a", "a.toml");
    let b = start("b", "all.toml");
    logs(&a, "the peer says it is `b`, which the configuration does not have");
    write("a.toml", &config);
    a.signal("HUP");
    logs(&a, "the location `b` is added");
    visit("a", "b");
    visit("b", "a");
    wait_for("both greetings", || (is_greeted(&a, "b") && is_greeted(&b, "a")).then_some(()));

    write("a.toml", &format!("retired = ['b']\n{config}"));
    a.signal("HUP");
    logs(&a, "the location `b` is retired");
    a.signal("TERM");
    assert_eq!(a.end(), Some(0));
    // The folder remembers it.
    write("a.toml", &config);
    let a = start("a", "a.toml");
    logs(&b, "handles no messages: `a` shows that `b` is retired for good");
    visit("a", "b");
    logs(&a, "to b is lost");
}
