//! A holder that is paused or killed beyond its lease does not answer from it.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder, root};

/// The lease begins with a client's request, and the holder says whether it lasts.
const SPECIFICATION: &str = r"specification holder
parameter user : Loc
parameter trust : Int
input take : Unit
input read : Unit
output holds : Bool
action lapse : Unit
process Holder = \slf. false
  on take slf () _ = (true, {holds'send user true})
  on read slf () holds = {holds'send user holds}
  on lapse slf () _ = false ;;
enable lapse within trust from (\slf. \holds. {() | holds}) o Holder'memory ;;
main Holder
";

/// Lets a node with a lease of this length take it, interrupts the node, and returns its answer.
fn answer_after(name: &str, trust_ms: u64, interrupt: fn(&mut Node, &dyn Fn() -> Node)) -> String {
    let home = folder(&format!("leases {name}"));
    let [a, user] = [(); 2].map(|()| free_port());
    let config = format!(
        "[locations]\na = '127.0.0.1:{a}'\nuser = '127.0.0.1:{user}'\n\
         [groups]\nexternal = ['user']\n[parameters]\nuser = 'user'\ntrust = '{trust_ms}'\n"
    );
    fs::write(home.join("holder.evml"), SPECIFICATION).expect("the folder is new");
    fs::write(home.join("holder.toml"), config).expect("the folder is new");
    let files = ["holder.evml", "--config", "holder.toml"];
    let start = || {
        let mut command = evc(&["run", "--data", "data"]);
        let node = Node::start(command.args(files).current_dir(&home), &home, "a");
        wait_for("the folder", || node.log().contains("data/").then_some(()));
        node
    };
    let ask = |header| {
        let mut command = evc(&["send"]);
        command.args(files).args(["--to", "a", "--timeout", "120", "--wait", "holds", header]);
        end_of(command.current_dir(&home), b"").out
    };
    let mut node = start();
    assert_eq!(ask("take"), "a  holds true\n");
    interrupt(&mut node, &start);
    ask("read")
}

const HOUR_MS: u64 = 3_600_000;

#[test]
#[ignore = "slow"]
fn a_lease_lasts_until_its_node_is_killed() {
    assert_eq!(answer_after("kept", HOUR_MS, |_, _| ()), "a  holds true\n");
    let restart = |node: &mut Node, start: &dyn Fn() -> Node| {
        node.kill();
        *node = start();
    };
    assert_eq!(answer_after("killed", HOUR_MS, restart), "a  holds false\n");
}

/// The read waits in the socket of the paused cache, so it is the first thing that the cache finds.
#[test]
#[ignore = "slow"]
fn a_paused_cache_of_the_example_refuses_a_read_after_a_write() {
    let home = folder("leases paused");
    let example = root().join("examples/lease");
    let mut config = evc_tests::read(&example.join("caches.toml"));
    for port in ["7190", "7191", "7192"] {
        config = config.replace(&format!(":{port}\""), &format!(":{}\"", free_port()));
    }
    let gateway = format!("127.0.0.1:{}", free_port());
    fs::write(home.join("caches.toml"), config.replace("requests = \"2\"", "requests = \"1000\""))
        .expect("the folder is new");
    fs::copy(example.join("caches.evml"), home.join("caches.evml")).expect("the folder is new");
    let start = |name, more: &[&str]| {
        let mut command = evc(&["run", "caches.evml", "--config", "caches.toml", "--node", name]);
        Node::start(command.args(more).current_dir(&home), &home, name)
    };
    let _keeper = start("keeper", &["--gateway", &gateway, "--open"]);
    let cache = start("c", &[]);
    let mut client = wait_for("the gateway", || TcpStream::connect(&gateway).ok());
    let mut lines = BufReader::new(client.try_clone().expect("it is open")).lines();
    writeln!(client, r#"{{"type":"subscribe"}}"#).expect("it is open");
    let mut send = |to: &str, header: &str, value: &str| {
        let line = format!(r#""to":"{to}","header":"{header}","value":{value}"#);
        writeln!(client, r#"{{"type":"send",{line}}}"#).expect("it is open");
    };
    let mut next = |kind: &str| {
        let is_it = |line: &String| line.starts_with(&format!(r#"{{"type":"{kind}""#));
        lines.by_ref().map(|line| line.expect("it is open")).find(is_it).expect("the gateway runs")
    };
    wait_for("a lease", || {
        send("c", "read", "1");
        next("message").contains(r#""answer","value":[1,0]"#).then_some(())
    });

    cache.signal("STOP");
    send("keeper", "write", "[2,7]");
    assert!(next("message").contains(r#""answer","value":[2,7]"#));
    send("c", "read", "3");
    next("queued");
    cache.signal("CONT");
    let answer = next("message");
    assert!(answer.contains(r#""refusal","value":3"#) || answer.contains("[3,7]"), "{answer}");
}
