//! Signed values that three processes pass on.

use std::fs;
use std::path::{Path, PathBuf};

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{Ended, evc, folder, run};

/// `n1` signs what is proposed, `n2` collects it, and `n3` tells the client what it gets from `n2`.
const SPEC: &str = "specification relay

import type Signed
import sign

parameter nodes : Loc Bag
parameter second : Loc
parameter third : Loc
parameter client : Loc

input propose : Int
input vouch : Int Signed
input tell : Unit
internal vote : Int Signed
internal votes : Int Signed List
output noted : Int Signed
output chosen : Int Signed List

class Vote = (\\slf. \\n. {vote'send second (sign slf n)}) o propose'base ;;
class Votes = State (\\slf. [], \\slf. \\v. \\vs. v . vs, vote'base || vouch'base) ;;
class Note = (\\slf. \\v. {noted'send client v}) o (vote'base || vouch'base) ;;
class Tell = (\\slf. \\_. \\vs. {votes'send third vs}) o (tell'base, Votes) ;;
class Choose = (\\slf. \\vs. {chosen'send client vs}) o votes'base ;;
main (Vote || Note || Tell || Choose) @ nodes
";

const CONFIG: &str = "boot = false
[groups]
external = ['client']
[parameters]
nodes = '{n1; n2; n3}'
second = 'n2'
third = 'n3'
client = 'client'
[locations]
";

/// A configuration with the addresses of the nodes, and new keys in its folder.
fn config(folder: &Path, nodes: &str) -> PathBuf {
    fs::create_dir_all(folder).expect("it can be created");
    let config = folder.join("relay.toml");
    let client = free_port();
    let text = format!("{CONFIG}{nodes}client = '127.0.0.1:{client}'\n");
    fs::write(&config, &text).expect("it can be written");
    let made = run(&["keys", "--config", config.to_str().expect("a path is text")]);
    let (_, signers) = made.out.split_once("[signers]").expect("it prints the table");
    fs::write(&config, format!("{text}[signers]{signers}")).expect("it can be written");
    config
}

/// A cluster with its specification and configuration.
struct Relay {
    folder: PathBuf,
    spec: String,
    config: String,
}

impl Relay {
    fn new(name: &str) -> (Self, String) {
        let folder = folder(name);
        let spec = folder.join("relay.evml");
        fs::write(&spec, SPEC).expect("it can be written");
        let addresses = ["n1", "n2", "n3"].map(|n| format!("{n} = '127.0.0.1:{}'\n", free_port()));
        let config = config(&folder, &addresses.concat());
        let text = |path: &Path| path.to_str().expect("a path is text").to_owned();
        (Self { spec: text(&spec), config: text(&config), folder }, addresses.concat())
    }

    fn start(&self, node: &str, more: &[&str]) -> Node {
        let command = ["run", &self.spec, "--config", &self.config, "--node", node];
        let node = Node::start(&mut evc(&[&command, more].concat()), &self.folder, node);
        wait_for("the node's start", || node.log().contains("listening at").then_some(()));
        node
    }

    fn send(&self, to: &str, header: &str, value: &str, wait: &str) -> Ended {
        let command = ["send", &self.spec, "--config", &self.config, "--to", to, header, value];
        run(&[&command[..], &["--wait", wait]].concat())
    }
}

#[test]
#[ignore = "slow"]
fn signed_values_are_passed_on_after_a_node_was_killed() {
    let (relay, _) = Relay::new("signed values");
    let data = relay.folder.join("data");
    let data = ["--data", data.to_str().expect("a path is text")];
    let _others = [relay.start("n1", &[]), relay.start("n3", &[])];
    let second = relay.start("n2", &data);
    assert_eq!(relay.send("n1", "propose", "5", "noted").out, "n2  noted signed n1 5\n");
    let vouched = relay.send("n2", "vouch", "signed client 6", "noted");
    assert_eq!(vouched.out, "n2  noted signed client 6\n");
    let forged = relay.send("n2", "vouch", "signed n1 7", "noted");
    assert_eq!(forged.err, "error: 1:1: only `n1` itself can sign its values\n");
    // This kills it.
    drop(second);
    let second = relay.start("n2", &data);
    let told = relay.send("n2", "tell", "()", "chosen");
    assert_eq!(told.out, "n3  chosen [signed client 6; signed n1 5]\n", "{}", second.log());
}

#[test]
fn a_value_with_another_key_is_refused_and_others_are_replayed() {
    let (relay, addresses) = Relay::new("forged values");
    let traces = ["n1", "n2", "n3"].map(|node| relay.folder.join(format!("{node}.jsonl")));
    let traces = traces.each_ref().map(|path| path.to_str().expect("a path is text"));
    let [_, second, third] = traces;
    // Its configuration contains other keys.
    let own = addresses.lines().next().expect("there are three");
    let elsewhere = format!("n1 = '127.0.0.1:{}'", free_port());
    let folder = relay.folder.join("liar");
    let liars = config(&folder, &addresses.replace(own, &elsewhere));
    let liars = liars.to_str().expect("a path is text").to_owned();
    let liar = Relay { folder, spec: relay.spec.clone(), config: liars };
    let start = |node, trace| relay.start(node, &["--trace", trace, "--without-peers"]);
    let nodes = [start("n2", second), start("n3", third)];
    let lying = liar.start("n1", &["--without-peers"]);
    let sent = ["send", &liar.spec, "--config", &liar.config, "--to", "n1", "propose", "666"];
    assert_eq!(run(&sent).status, Some(0), "{}", lying.log());
    let refused = "a value has an invalid signature: `n1` did not sign it";
    let [second, _] = &nodes;
    wait_for("the refusal", || second.log().contains(refused).then_some(()));
    drop(lying);
    let vouched = relay.send("n2", "vouch", "signed client 6", "noted");
    assert_eq!(vouched.out, "n2  noted signed client 6\n");
    drop(nodes);
    let replay = ["sim", &relay.spec, "--config", &relay.config, "--json", "--replay"];
    let Ended { status, out, err } = run(&[&replay[..], &traces[1..]].concat());
    assert_eq!((status, err.as_str()), (Some(0), ""), "{out}");
    assert!(out.contains(r#""text":"signed client 6""#) && !out.contains("666"), "{out}");
}
