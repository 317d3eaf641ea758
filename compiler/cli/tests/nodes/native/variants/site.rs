//! A configuration of 2/3-consensus with data folders, at which the variants run, and its client.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use evc_interp::Messages;
use evc_net::{Client, Config};
use evc_runtime::{Header, Loc, Schema, Value, text};
use evc_tests::Spec;

use super::programs::{TWO_THIRDS, program};
use crate::cluster::{Node, free_port, wait_for};
use crate::command::{folder, root, run_in};

/// Only a broken program takes so long.
const LIMIT: Duration = Duration::from_secs(120);

/// The time after which the client repeats its requests.
const PAUSE: Duration = Duration::from_millis(100);

/// Four voters and a client on free ports.
pub struct Site {
    folder: PathBuf,
}

impl Site {
    /// A site without data or first messages, whose nodes repeat their votes after `patience` ms.
    pub fn new(name: &str, patience: u32) -> Self {
        let example = fs::read_to_string(root().join("examples/two-thirds/four.toml"));
        let example = example.expect("the example is there");
        let (text, _) = example.split_once("[[messages]]").expect("it has proposals");
        assert!(text.contains("patience = \"0\""), "{text}");
        let text = text.replace("patience = \"0\"", &format!("patience = \"{patience}\""));
        // The tests send internal messages as a client.
        let text = text.replace("only-inputs = true", "only-inputs = false");
        let text = (7300..=7304).fold(text, |text, port| {
            text.replace(&format!(":{port}\""), &format!(":{}\"", free_port()))
        });
        let folder = folder(name);
        fs::write(folder.join("four.toml"), text).expect("a new folder");
        Self { folder }
    }

    /// Its client, which is a learner.
    pub async fn learner(&self) -> Learner {
        let config = Config::read(&self.folder.join("four.toml")).expect("the example is right");
        let schema = Spec::load(&root().join(TWO_THIRDS)).program(&config).schema();
        let client = Client::open(&config, Loc::new("client"), schema.clone()).await;
        Learner { client: client.expect("its port is free"), schema }
    }

    /// Starts a node with its data folder, and waits until it has opened that.
    pub fn start(&self, node: &str, variant: &str) -> Node {
        let mut command = Command::new(program(variant));
        command.args(["--config", "four.toml", "--data", "data", "--node", node]);
        command.arg("--without-peers");
        let node = Node::start(command.current_dir(&self.folder), &self.folder, node);
        wait_for("the start", || {
            let log = node.log();
            assert!(!log.contains("error:"), "{variant}: {log}");
            (log.contains("goes on after") || log.contains("keeps its state")).then_some(())
        });
        node
    }

    /// The report of `evc log` on the data folders.
    pub fn report(&self) -> String {
        let ended = run_in(&self.folder, &["log", "data"]);
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.out
    }
}

/// The command of a slot, as a node tells it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    /// The node.
    pub from: Loc,
    /// The slot.
    pub slot: i64,
    /// Its command.
    pub cmd: i64,
}

/// The client of a site.
pub struct Learner {
    client: Client<Messages>,
    schema: Messages,
}

impl Learner {
    /// Sends a message to a running node. Names in the body are locations.
    pub async fn send(&self, to: &str, header: &str, body: &str) {
        let body = text::eval(body, &|name| Some(Value::Loc(Loc::new(name))));
        let header = Header::new(header.split(' '));
        let msg = self.schema.message(&header, &body.expect("it is a value"));
        let sent = self.client.send(Loc::new(to), &msg.expect("it is declared"), LIMIT).await;
        sent.expect("the node runs");
    }

    /// The next decision, unless there is a pause.
    pub async fn decision(&mut self) -> Option<Decision> {
        let (from, _, body) = self.client.receive(PAUSE).await?;
        let Value::Tuple(parts) = &body else { panic!("{body} is no decision") };
        let [Value::Int(slot), Value::Int(cmd)] = parts[..] else { panic!("{body} is no pair") };
        Some(Decision { from, slot, cmd })
    }
}
