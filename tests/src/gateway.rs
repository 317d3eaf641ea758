//! A client of a gateway, and what the gateways of all engines have to do for it.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::Path;
use std::time::Duration;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc};

/// Only a faulty program takes this long.
const LIMIT: Duration = Duration::from_secs(120);

/// A connection to a gateway.
pub struct Peer(
    /// Its socket.
    pub BufReader<TcpStream>,
);

impl Peer {
    /// Connects to the gateway whose address a node logs.
    pub fn of(node: &Node) -> Self {
        let address = wait_for("the start of a gateway", || {
            let log = node.log();
            assert!(!log.lines().any(|line| line.starts_with("error")), "{log}");
            let (_, rest) = log.split_once("the gateway is at ")?;
            rest.split_once('\n').map(|(address, _)| address.to_owned())
        });
        let stream = TcpStream::connect(address).expect("the gateway listens");
        stream.set_read_timeout(Some(LIMIT)).expect("the socket is open");
        Self(BufReader::new(stream))
    }

    /// Writes the lines of a transcript that begin with `> `, and expects those with `< `.
    pub fn converse(&mut self, transcript: &str) {
        for line in transcript.lines() {
            match line.split_at(2) {
                ("> ", request) => writeln!(self.0.get_mut(), "{request}").expect("it is open"),
                ("< ", expected) => {
                    let mut reply = String::new();
                    self.0.read_line(&mut reply).expect("the gateway replies");
                    assert_eq!(reply.trim_end(), expected);
                }
                _ => panic!("`{line}` is no line of a transcript"),
            }
        }
    }
}

/// A specification whose node compares a request with a value of its configuration.
const COMPARE: &str = "specification compare

data shape = Dot of Unit | Pair of shape * Tok List | Size of Nat

parameter Cmd, same : Type * Cmd Deq
parameter known : Cmd

input ask : Loc * Cmd * (shape + String)
output answer : Bool * Cmd * (shape + String)

parameter node : Loc

let reply slf (client, cmd, rest) = {answer'send client (eqof same cmd known, cmd, rest)} ;;

main (reply o ask'base) @ {node}
";

/// Only the type parameter says that `"put"` is a token, and that `[1,2]` is a list.
const COMPARISONS: &str = r#"> {"type":"subscribe"}
< {"type":"subscribed","line":1,"location":"user"}
> {"type":"send","to":"n1","header":"ask","value":["user",["put",[1,2]],{"inl":{"Pair":[{"Dot":null},["a"]]}}]}
< {"type":"queued","line":2}
< {"type":"message","from":"n1","header":"answer","value":[true,["put",[1,2]],{"inl":{"Pair":[{"Dot":null},["a"]]}}]}
> {"type":"send","to":"n1","header":"ask","value":["user",["put",7],{"inr":"é"}]}
< {"type":"error","line":3,"retry":false,"reason":"value[1][1]: expected an array, found the number 7 (ask : Loc * Cmd * (shape + String))"}
> {"type":"send","to":"n1","header":"ask","value":["user",["get",[]],{"inr":"é"}]}
< {"type":"queued","line":4}
< {"type":"message","from":"n1","header":"answer","value":[false,["get",[]],{"inr":"é"}]}
> {"type":"send","to":"n1","header":"ask","value":["user",["get",[]],{"inl":{"Pair":[{"Size":-1},[]]}}]}
< {"type":"error","line":5,"retry":false,"reason":"the message is not sent to `n1`: expected a `Nat` in `ask`, found -1; `only-inputs = false` in the configuration would allow that"}
> {"type":"send","to":"n1","header":"answer","value":[true,["get",[]],{"inr":""}]}
< {"type":"error","line":6,"retry":false,"reason":"the message is not sent to `n1`: expected an input (`ask`), found `answer`; `only-inputs = false` in the configuration would allow that"}
"#;

/// Checks that the gateway of `evc run` with an engine, started in a folder, gives values the types
/// of the specification and of the configuration, and refuses what clients must not send.
pub fn values_get_their_types(engine: &str, folder: &Path) {
    let config = format!(
        "[locations]\nn1 = '127.0.0.1:{}'\nuser = '127.0.0.1:{}'\n[groups]\nexternal = ['user']\n\
         [parameters]\nCmd = 'Tok * Int List'\nsame = '(op =)'\nknown = '(`put`, [1; 2])'\n\
         node = 'n1'\n",
        free_port(),
        free_port()
    );
    fs::write(folder.join("compare.toml"), config).expect("the folder can be written");
    fs::write(folder.join("compare.evml"), COMPARE).expect("the folder can be written");
    let command = |arguments: &[&str]| {
        let mut command = evc(arguments);
        // The dependencies of generated programs are downloaded by then.
        command.current_dir(folder).env("CARGO_NET_OFFLINE", "true").env_remove("CARGO_TARGET_DIR");
        command
    };
    if engine == "native" {
        // The start of a node has a time limit, so it must not include the build.
        let built = end_of(&mut command(&["build", "compare.evml"]), b"");
        assert_eq!(built.status, Some(0), "{}", built.err);
    }
    let mut run = command(&["run", "compare.evml", "--config", "compare.toml", "--engine", engine]);
    let node = Node::start(run.args(["--gateway", "127.0.0.1:0", "--open"]), folder, "compare");
    Peer::of(&node).converse(COMPARISONS);
}
