//! The gateways of interpreted nodes, with the example of the manual.

use std::fs;
use std::io::BufRead;
use std::path::Path;

use evc_cluster::Addresses;

use crate::cluster::Node;
use crate::command::{evc, folder, root, run};
use crate::gateway::{Peer, values_get_their_types};

const DISPATCH: &str = "examples/word-count/dispatch.evml";

/// A file of the example.
fn example(name: &str) -> String {
    fs::read_to_string(root().join("examples/word-count").join(name)).expect("it is there")
}

/// Starts the dispatcher with a gateway, and with its data in a folder.
fn start(folder: &Path) -> Node {
    let addresses = Addresses::fresh(&example("dispatch.toml")).expect("there are free ports");
    let config = folder.join("dispatch.toml");
    fs::write(&config, addresses.text()).expect("the folder can be written");
    let mut command = evc(&["run", DISPATCH, "--gateway", "worker=127.0.0.1:0", "--open"]);
    command.arg("--config").arg(config).arg("--data").arg(folder.join("data"));
    Node::start(&mut command, folder, "dispatcher")
}

#[test]
fn the_session_of_the_manual_happens_and_its_result_survives_a_kill() {
    let folder = folder("gateway session");
    let mut node = start(&folder);
    let mut peer = Peer::of(&node);
    peer.converse(&example("session.txt"));
    node.kill();
    assert_eq!(peer.0.read_line(&mut String::new()).expect("the system closes the socket"), 0);

    // No message comes a second time before the answer.
    let node = start(&folder);
    Peer::of(&node).converse(
        r#"> {"type":"subscribe"}
< {"type":"subscribed","line":1,"location":"worker"}
> {"type":"send","to":"dispatcher","header":"submit","value":"good morning"}
< {"type":"queued","line":2}
< {"type":"message","from":"dispatcher","header":"result","value":["good morning",2]}
"#,
    );
}

#[test]
fn a_gateway_gives_values_their_types() {
    values_get_their_types("interp", &folder("gateway types"));
}

#[test]
fn an_address_that_is_not_loopback_is_refused() {
    let config = "examples/word-count/dispatch.toml";
    let refused = run(&["run", DISPATCH, "--config", config, "--gateway", "0.0.0.0:0"]);
    assert_eq!(refused.status, Some(2));
    assert!(refused.err.contains("0.0.0.0 is not a loopback address"), "{}", refused.err);
}
