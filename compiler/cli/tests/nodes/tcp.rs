//! Interpreted nodes over TCP: elections between processes, despite invalid input and crashes.

#[cfg(unix)]
mod access;
#[cfg(unix)]
mod blocked;
mod conditions;
#[cfg(unix)]
mod endurance;
mod gateways;
#[cfg(unix)]
mod growth;
mod inputs;
mod inspection;
#[cfg(unix)]
mod leases;
mod liars;
mod names;
#[cfg(unix)]
mod operations_backups;
#[cfg(unix)]
mod operations_certificates;
#[cfg(unix)]
mod operations_parameters;
#[cfg(unix)]
mod outages;
mod pages;
mod restarts;
mod services;
mod signed_types;
mod values;
#[cfg(unix)]
mod variants;
#[cfg(unix)]
mod volatile;

use std::fs;
use std::io::Write;
use std::net::TcpStream;
use std::path::Path;
use std::process;

use crate::cluster::{NODES, Node, Ring, free_port, wait_for};
use crate::command::{Ended, SPEC, evc, folder, root, run};

/// Starts an interpreted node.
fn start(ring: &Ring, node: &str) -> Node {
    ring.start(Path::new(env!("CARGO_BIN_EXE_evc")), &["run", SPEC], node)
}

#[test]
fn all_nodes_in_one_process_elect_and_stop() {
    let ring = Ring::new("one process");
    let config = ring.eager();
    let config = config.to_str().expect("a path is text");
    let mut command = evc(&["run", SPEC, "--config", config, "--until", "leader"]);
    let folder = ring.eager().with_file_name("");
    let mut node = Node::start(&mut command, &folder, "all");
    assert_eq!(node.end(), Some(0), "{}", node.log());
    assert_eq!(node.out(), "n2 -> client  leader (1, n2)\n", "{}", node.log());
}

#[test]
fn the_warning_about_a_message_that_is_too_long_names_it() {
    let home = folder("too long");
    let specification = format!(
        "specification big\nimport from-upto\nparameter client : Loc\n\
         output snapshot : String List\noutput done : Unit\n\
         main Output (\\slf. {{snapshot'send client [\"{}\" | n in from-upto 0 17000]; \
         done'send client ()}})\n",
        "a".repeat(1000)
    );
    let config = format!(
        "[locations]\nn = '127.0.0.1:{}'\nc = '127.0.0.1:{}'\n\
         [groups]\nexternal = ['c']\n[parameters]\nclient = 'c'\n",
        free_port(),
        free_port()
    );
    fs::write(home.join("big.evml"), specification).expect("a new folder");
    fs::write(home.join("big.toml"), config).expect("a new folder");
    let mut command = evc(&["run", "big.evml", "--config", "big.toml", "--until", "done"]);
    let mut node = Node::start(command.current_dir(&home), &home, "n");
    assert_eq!(node.end(), Some(0), "{}", node.log());
    assert!(
        node.log().contains("n: a message `snapshot` to c is lost: a frame of"),
        "{}",
        node.log()
    );
}

#[test]
fn three_processes_elect_in_two_epochs() {
    let mut ring = Ring::new("three processes");
    let nodes = NODES.map(|node| start(&ring, node));
    ring.elect();
    ring.next_epoch();
    ring.elect();
    let leader = nodes.iter().find(|node| node.name == "n2").expect("it runs");
    assert!(leader.out().lines().count() >= 2, "{}", leader.out());
    for node in &nodes {
        let is_leader = node.name == "n2";
        let told =
            node.out().lines().all(|line| is_leader && line.starts_with("n2 -> client  leader "));
        assert!(told, "{}: {}", node.name, node.out());
    }
}

#[test]
fn certified_nodes_elect_and_hear_nobody_else() {
    let mut ring = Ring::new("certified");
    let open = fs::read_to_string(ring.calm()).expect("the ring has written it");
    ring.certify();
    let nodes = NODES.map(|node| start(&ring, node));
    ring.elect();
    let config = ring.calm().with_file_name("open.toml");
    fs::write(&config, open).expect("it can be written");
    let config = config.to_str().expect("a path is text");
    let refused = run(&["send", SPEC, "--config", config, "--to", "n1", "choose", "()"]);
    assert_eq!(refused.status, Some(2));
    assert!(refused.err.contains("needs a table [tls]"), "{}", refused.err);
    // It depends on timing whether the node reads the client's message before the client
    // disconnects, and so does the logged reason.
    let node = nodes.first().expect("there are three");
    wait_for("the refusal", || node.log().contains("closed: ").then_some(()));
}

#[test]
fn certificates_are_kept_unless_told_otherwise() {
    let ring = Ring::new("certificates");
    let config = ring.calm();
    let config = config.to_str().expect("a path is text");
    let certs = |more: &[&str]| run(&[&["certs", "--config", config], more].concat());
    let made = certs(&[]);
    assert_eq!(made.status, Some(0), "{}", made.err);
    let file = |name: &str| ring.calm().with_file_name("certs").join(name);
    let read = |name: &str| fs::read_to_string(file(name)).expect("it is there");
    let authority = read("authority.pem");
    let first = read("n1.pem");
    #[cfg(unix)]
    for key in ["../certs-private/authority.key", "n1.key", "client.key"] {
        let mode = fs::metadata(file(key)).expect("it is there");
        assert_eq!(std::os::unix::fs::PermissionsExt::mode(&mode.permissions()) & 0o777, 0o600);
    }
    fs::remove_file(file("n2.pem")).expect("it is there");
    assert!(certs(&[]).out.contains("for n2\n"));
    assert_eq!((read("authority.pem"), read("n1.pem")), (authority.clone(), first.clone()));
    fs::remove_file(file("n2.pem")).expect("it is there");
    fs::remove_file(file("../certs-private/authority.key")).expect("it is there");
    let refused = certs(&[]);
    assert_eq!(refused.status, Some(2));
    assert!(refused.err.contains("`--force`"), "{}", refused.err);
    assert_eq!(certs(&["--force"]).status, Some(0));
    assert!(read("authority.pem") != authority && read("n1.pem") != first);
}

/// The location's name ends in a dot and digits, which is not allowed in a certificate's DNS name.
#[test]
fn a_certificate_that_cannot_be_for_its_location_is_made_anew() {
    let folder = folder("certificate names");
    let config = folder.join("names.toml");
    let text = "[locations]\n'replica-1.eu-central.example.org' = 'localhost:1'\na = 'localhost:2'";
    fs::write(&config, text).expect("a new folder");
    let certs = || run(&["certs", "--config", config.to_str().expect("a path is text")]);
    assert_eq!(certs().status, Some(0));
    let digits: String = b"replica-1.eu-central.example.o".map(|b| format!("{b:02x}")).concat();
    let certificate = folder.join(format!("certs/x-{digits}.7267.pem"));
    let made = fs::read(&certificate).expect("it is there");
    assert!(certs().out.starts_with("# all certificates exist"));
    assert!(fs::read(&certificate).expect("it is there") == made);
    // Version 0.1.0 wrote another name into the certificate.
    fs::copy(folder.join("certs/a.pem"), &certificate).expect("both are there");
    assert!(certs().out.contains("for replica-1.eu-central.example.org\n"));
}

#[test]
fn keys_can_be_read_by_other_tools() {
    let folder = folder("keys");
    let config = folder.join("keys.toml");
    fs::write(&config, "[locations]\na = 'localhost:1'").expect("a new folder");
    let keys = |more: &[&str]| {
        let made =
            run(&[&["keys", "--config", config.to_str().expect("a path is text")], more].concat());
        assert_eq!(made.status, Some(0), "{}", made.err);
        made
    };
    let elsewhere = folder.join("elsewhere");
    let line = keys(&["--out", elsewhere.to_str().expect("a path is text")]).out;
    // Behind a table, such a line would be a part of it.
    assert!(line.contains("\n# keys = ") && !line.contains("\nkeys = "), "{line}");
    let made = keys(&[]);
    // What it prints can be appended, and is complete.
    let text = fs::read_to_string(&config).expect("it is there") + &made.out;
    fs::write(&config, text).expect("it is there");
    let again = run(&["keys", "--config", config.to_str().expect("a path is text")]);
    assert_eq!(again.out, "# all keys exist; `--force` replaces them\n", "{}", again.err);
    let key = fs::read_to_string(folder.join("keys/a.key")).expect("it is there");
    // Version 1 of PKCS#8, in which an Ed25519 key has 48 bytes.
    assert!(key.starts_with("-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEI"), "{key}");
}

#[test]
fn lines_of_the_log_can_begin_with_the_time() {
    let ring = Ring::new("time");
    let config = ring.eager();
    let config = config.to_str().expect("a path is text");
    let folder = ring.eager().with_file_name("");
    let log = |name: &str, more: &[&str]| {
        let arguments = ["run", SPEC, "--config", config, "--until", "leader"];
        let mut node = Node::start(&mut evc(&[&arguments, more].concat()), &folder, name);
        assert_eq!(node.end(), Some(0), "{}", node.log());
        assert!(node.log().contains("listening at"), "{}", node.log());
        node.log()
    };
    // A busy machine may cause warnings.
    let levels = ["INFO ", "WARN "];
    let plain = log("plain", &[]);
    let has_level = |line: &str| {
        levels.iter().any(|level| line.strip_prefix(' ').unwrap_or("").starts_with(level))
    };
    assert!(plain.lines().all(has_level), "{plain}");
    let timed = log("timed", &["--log-time"]);
    for line in timed.lines() {
        let (time, rest) =
            line.split_once("  ").expect("the time, and the level in five characters");
        let form: String = time.chars().map(|c| if c.is_ascii_digit() { '0' } else { c }).collect();
        assert_eq!(form, "0000-00-00T00:00:00.000000Z", "{timed}");
        assert!(levels.iter().any(|level| rest.starts_with(level)), "{timed}");
    }
}

#[cfg(unix)]
#[test]
fn nodes_elect_through_unix_sockets() {
    let mut ring = Ring::new("sockets");
    ring.allow_restarts();
    // The folder of the ring may have too long a path.
    let socket = |node: &str| std::env::temp_dir().join(format!("evc-{}-{node}", process::id()));
    ring.relocate_to(|node| format!("unix:{}", socket(node).display()));
    let mut nodes = NODES.map(|node| start(&ring, node));
    ring.elect();
    // A killed node leaves its socket behind.
    if let Some(node) = nodes.get_mut(1) {
        node.kill();
        *node = start(&ring, "n2");
    }
    ring.next_epoch();
    ring.elect();
    for node in &mut nodes {
        let socket = socket(&node.name);
        assert!(socket.exists());
        node.signal("TERM");
        assert_eq!(node.end(), Some(0), "{}", node.log());
        assert!(!socket.exists());
    }
}

#[cfg(unix)]
#[test]
fn signals_end_nodes_in_good_order() {
    for (signal, said) in [("TERM", "stopping: terminated"), ("INT", "stopping: interrupted")] {
        let ring = Ring::new(&format!("signal {signal}"));
        let mut node = start(&ring, "n1");
        node.signal(signal);
        assert_eq!(node.end(), Some(0), "{}", node.log());
        assert!(node.log().contains(said), "{}", node.log());
    }
}

#[cfg(unix)]
#[test]
fn nodes_move_to_the_addresses_of_a_changed_configuration() {
    let mut ring = Ring::new("moves");
    let nodes = NODES.map(|node| start(&ring, node));
    ring.elect();
    ring.relocate();
    for node in nodes.iter() {
        node.signal("HUP");
    }
    ring.next_epoch();
    ring.elect();
    let moved = "is read again: new addresses of n1, n2, n3; other changes need a restart";
    for node in &nodes {
        wait_for("a line in the log about the move", || node.log().contains(moved).then_some(()));
    }
    // A mistake in the configuration changes nothing.
    fs::write(ring.calm(), "[locations]\nn1 = 'nowhere'\n").expect("it can be written");
    let node = nodes.first().expect("there are three");
    node.signal("HUP");
    wait_for("a line in the log about the mistake", || {
        node.log().contains("the addresses stay as they are: ").then_some(())
    });
}

#[test]
fn a_node_can_be_chosen_by_number_and_listen_elsewhere() {
    let ring = Ring::new("elsewhere");
    let config = ring.calm();
    let config = config.to_str().expect("a path is text");
    let address = format!("127.0.0.1:{}", free_port());
    let arguments = ["run", SPEC, "--config", config, "--node-number", "1", "--listen", &address];
    let node = Node::start(&mut evc(&arguments), &ring.calm().with_file_name(""), "second");
    wait_for("the node's listening", || TcpStream::connect(&address).ok());
    // The line is written after the node has begun to listen.
    let listens = format!("n2: listening at {address}");
    wait_for("the line about it", || node.log().contains(&listens).then_some(()));
    let refused = run(&["run", SPEC, "--config", config, "--node-number", "3"]);
    let said = "there is no node number 3: the 3 nodes are numbered from 0";
    assert!(refused.status == Some(1) && refused.err.contains(said), "{}", refused.err);
    let refused = run(&["run", SPEC, "--config", config, "--listen", &address]);
    let said = format!("only one node can listen at {address}: choose it with `--node`");
    assert!(refused.status == Some(2) && refused.err.contains(&said), "{}", refused.err);
}

#[test]
fn noise_is_logged_and_changes_nothing() {
    let mut ring = Ring::new("noise");
    let nodes = NODES.map(|node| start(&ring, node));
    let disturbed = nodes.first().expect("there are three");
    let noises: [&[u8]; 4] = [b"GET / HTTP/1.1\r\n\r\n", &[0; 4096], &[0xff; 100_000], b"evc"];
    for noise in noises {
        let mut stream = TcpStream::connect(ring.address("n1")).expect("the node listens");
        // The node may close the connection before everything is written.
        let _ = stream.write_all(noise);
    }
    wait_for("a line in the log about noise", || {
        let log = disturbed.log();
        log.lines()
            .any(|line| line.contains("n1: connection from") && line.contains("closed"))
            .then_some(())
    });
    ring.elect();
    assert_eq!(disturbed.out(), "", "only the leader tells");
}

#[test]
fn a_node_that_is_killed_comes_back() {
    let mut ring = Ring::new("comes back");
    ring.allow_restarts();
    let mut nodes = NODES.map(|node| start(&ring, node));
    if let Some(node) = nodes.get_mut(1) {
        node.kill();
        *node = start(&ring, "n2");
    }
    ring.elect();
    // The trace of the killed node is included, and the other nodes are still running.
    let told = ring.retold();
    let crashed = "\"crashed\":\"n2\"";
    let recovered = "\"recovered\":\"n2\",\"state\":\"fresh\"";
    assert!(told.contains(crashed) && told.contains(recovered), "{told}");
    assert!(told.contains("\"header\":[\"leader\"]"), "{told}");
    let held = "{\"claim\":\"one_leader\",\"kind\":\"guarantee\",\"verdict\":\"held\"";
    assert!(told.contains(held), "{told}");
}

/// The ping-pong example, relative to the repository's root.
const PING_PONG: &str = "examples/ping-pong/ping-pong.evml";

/// Writes the players of ping-pong on free ports, in the format of EventML's tools, with or without
/// the example's messages. Also returns the address of the first player.
fn players(folder: &Path, messages: bool) -> (String, String) {
    let text = fs::read_to_string(root().join("examples/ping-pong/two.emlc"));
    let text = text.expect("the example is there");
    let ports = [7301, 7302, 7300].map(|port| (port, free_port()));
    let moved = ports.iter().fold(text, |text, (port, free)| {
        text.replace(&format!("127.0.0.1 {port}"), &format!("127.0.0.1 {free}"))
    });
    let (calm, _) = moved.split_once("%messages").expect("the example ends with a message");
    let config = folder.join("two.emlc");
    fs::write(&config, if messages { &moved } else { calm }).expect("a new folder");
    let [(_, first), ..] = ports;
    (config.to_str().expect("a path is text").to_owned(), format!("127.0.0.1:{first}"))
}

#[test]
fn nodes_run_with_a_configuration_of_eventml() {
    let folder = folder("emlc run");
    let (config, _) = players(&folder, true);
    let mut command = evc(&["run", PING_PONG, "--config", &config, "--until", "over"]);
    let mut nodes = Node::start(&mut command, &folder, "all");
    assert_eq!(nodes.end(), Some(0), "{}", nodes.log());
    assert_eq!(nodes.out(), "a -> client  over 3\n", "{}", nodes.log());
}

#[test]
fn a_client_finds_nodes_with_a_configuration_of_eventml() {
    let folder = folder("emlc send");
    let (config, address) = players(&folder, false);
    let nodes = Node::start(&mut evc(&["run", PING_PONG, "--config", &config]), &folder, "all");
    wait_for("a node's listening", || TcpStream::connect(&address).ok());
    let play = ["send", PING_PONG, "--config", &config, "--to", "a", "play", "2", "--wait", "over"];
    let Ended { status, out, err } = run(&play);
    assert_eq!((status, out.as_str()), (Some(0), "a  over 2\n"), "{err}{}", nodes.log());
    let wrong = run(&["send", PING_PONG, "--config", &config, "--to", "a", "play", "bob"]);
    assert_eq!((wrong.status, wrong.out.as_str()), (Some(1), ""));
    assert!(wrong.err.contains("<value>"), "{}", wrong.err);
}

/// Numbers as nested data: `a` forwards data from a client to `b`, which returns them.
const PEANO: &str = "specification peano
parameter a : Loc
parameter b : Loc
parameter client : Loc
data Peano = Zero of Unit | Succ of Peano
input give : Peano
internal pass : Peano
output done : Peano
letrec height p = case p of Zero () => 0 of Succ q => 1 + height q ;;
class Give = (\\slf. \\p. {pass'send b p}) o (give'base) ;;
class Pass = (\\slf. \\p. if height p = ~1 then {} else {done'send client p}) o (pass'base) ;;
main (Give || Pass) @ {a; b}
";

/// Values of any depth can be sent, and the nodes' traces can be read.
#[test]
#[ignore = "slow"]
fn deep_data_travels_and_is_replayed() {
    let folder = folder("peano");
    let path = |name: &str| folder.join(name).to_str().expect("a path is text").to_owned();
    let spec = path("peano.evml");
    let config = path("peano.toml");
    let [a, b, client] = [(); 3].map(|()| free_port());
    let text = format!(
        "boot = false\n[locations]\na = \"127.0.0.1:{a}\"\nb = \"127.0.0.1:{b}\"\n\
         client = \"127.0.0.1:{client}\"\n[groups]\nexternal = [\"client\"]\n\
         [parameters]\na = \"a\"\nb = \"b\"\nclient = \"client\"\n"
    );
    fs::write(&spec, PEANO).expect("a new folder");
    fs::write(&config, text).expect("a new folder");
    let start = |name: &str| {
        let trace = path(&format!("{name}.jsonl"));
        let arguments = ["run", &spec, "--config", &config, "--node", name, "--trace", &trace];
        Node::start(&mut evc(&arguments), &folder, name)
    };
    let nodes = ["a", "b"].map(start);
    let mut sent = 0;
    for levels in [140, 9_999] {
        let value = format!("{}Succ Zero{}", "Succ (".repeat(levels - 1), ")".repeat(levels - 1));
        let send = ["send", &spec, "--config", &config, "--to", "a", "give", &value];
        let back = run(&[&send[..], &["--wait", "done"]].concat());
        let wanted = format!("b  done {value}\n");
        assert!(back.status == Some(0) && back.out == wanted, "{levels}: {:.300}", back.err);
        sent += 1;
    }
    drop(nodes);
    let files = ["a.jsonl", "b.jsonl"].map(path);
    let replay = ["sim", &spec, "--config", &config, "--replay", &files[0], &files[1]];
    let Ended { status, out, err } = run(&replay);
    assert_eq!(status, Some(0), "{err:.300}");
    let last = out.lines().last().unwrap_or_default();
    assert_eq!(
        last,
        format!("{} events, {sent} outputs, 0 messages pending, 0 run-time errors", 2 * sent)
    );
}

#[cfg(unix)]
#[test]
fn a_run_can_end_with_an_internal_message_to_a_client() {
    let folder = folder("until internal");
    let text = fs::read_to_string(root().join("examples/two-thirds/four.toml"));
    let addresses = evc_cluster::Addresses::fresh(&text.expect("the example is there"));
    let config = folder.join("four.toml");
    fs::write(&config, addresses.expect("there are free ports").text()).expect("a new folder");
    let mut command = evc(&["run", "examples/two-thirds/two-thirds.evml", "--until", "decision"]);
    let mut nodes = Node::start(command.arg("--config").arg(config), &folder, "all");
    assert_eq!(nodes.end(), Some(0), "{}", nodes.log());
    assert!(nodes.out().contains(" -> client  decision (1, "), "{}", nodes.out());
}
