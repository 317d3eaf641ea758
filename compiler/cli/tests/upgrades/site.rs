//! A configuration with two nodes and their data folders, at which versions run in turn.

use std::collections::BTreeMap;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{Ended, end_of, evc, folder};
use crate::versions::Version;

/// What runs a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    Interp,
    Native,
}

/// The engines before and after an upgrade. Generated programs take minutes to compile, so they
/// take part only if `EVC_NATIVE` is set, as in `.ci/run long`.
pub fn engines() -> Vec<(Engine, Engine)> {
    let mut all = vec![Engine::Interp];
    if std::env::var_os("EVC_NATIVE").is_some() {
        all.push(Engine::Native);
    }
    all.iter().flat_map(|before| all.iter().map(|after| (*before, *after))).collect()
}

/// The configuration, with the ports of `a`, `b` and `user`, and of the metrics of `a` and `b`.
pub struct Site {
    folder: PathBuf,
    ports: [u16; 5],
}

impl Site {
    /// A site without data, in a folder of this name.
    pub fn new(name: &str) -> Self {
        let ports = std::array::from_fn(|_| free_port());
        let site = Self { folder: folder(&format!("upgrades/{name}")), ports };
        site.configure("", "{}");
        site
    }

    /// Writes the configuration with a first line and a value for `extra`.
    pub fn configure(&self, first: &str, extra: &str) {
        let [a, b, user, ..] = self.ports;
        let text = format!(
            "{first}\n[locations]\na = \"127.0.0.1:{a}\"\nb = \"127.0.0.1:{b}\"\n\
             user = \"127.0.0.1:{user}\"\n[groups]\nexternal = [\"user\"]\n\
             [parameters]\nnodes = \"{{a; b}}\"\nextra = \"{extra}\"\nuser = \"user\"\n"
        );
        fs::write(self.folder.join("bank.toml"), text).expect("the folder can be written");
    }

    fn metrics_port(&self, node: &str) -> u16 {
        if node == "a" { self.ports[3] } else { self.ports[4] }
    }

    /// Starts a node, which may be refused.
    pub fn launch(
        &self,
        node: &str,
        engine: Engine,
        version: Version,
        from: Option<Version>,
    ) -> Node {
        let mut command = match engine {
            Engine::Interp => {
                let mut command = evc(&["run"]);
                command.arg(version.path());
                command.args(from.iter().flat_map(|old| [PathBuf::from("--from"), old.path()]));
                command
            }
            Engine::Native => Command::new(version.program(from)),
        };
        command.arg("--config").arg(self.folder.join("bank.toml"));
        command.arg("--data").arg(self.folder.join("data")).args(["--node", node]);
        // Most tests run only one node, and some change this parameter.
        command.args(["--without-peers", "--change", "extra"]);
        command.args(["--metrics", &format!("127.0.0.1:{}", self.metrics_port(node))]);
        Node::start(&mut command, &self.folder, node)
    }

    /// Starts a node, and waits until it has opened its folder.
    pub fn start(
        &self,
        node: &str,
        engine: Engine,
        version: Version,
        from: Option<Version>,
    ) -> Node {
        let node = self.launch(node, engine, version, from);
        let is_open = |log: &str| log.contains("goes on after") || log.contains("keeps its state");
        let log = wait_for("the start", || {
            Some(node.log()).filter(|log| is_open(log) || log.contains("error:"))
        });
        assert!(is_open(&log), "{log}");
        node
    }

    /// Starts an interpreted node without a data folder.
    pub fn start_anew(&self, node: &str, version: Version) -> Node {
        let mut command = evc(&["run", "--node", node, "--without-peers"]);
        command.arg(version.path()).arg("--config").arg(self.folder.join("bank.toml"));
        Node::start(&mut command, &self.folder, node)
    }

    /// The error with which a node does not start. Its folder must remain as it is.
    pub fn refusal(&self, engine: Engine, version: Version, from: Option<Version>) -> String {
        let before = self.files("a");
        let mut node = self.launch("a", engine, version, from);
        assert_eq!(node.end(), Some(2), "{}", node.log());
        assert!(before == self.files("a"), "the folder has changed");
        let log = node.log();
        let (_, error) = log.split_once("error: ").expect("it says why");
        error.replace(&format!("{}/", self.folder.display()), "")
    }

    /// The files in the folder of a node.
    fn files(&self, node: &str) -> BTreeMap<PathBuf, Vec<u8>> {
        let entries = fs::read_dir(self.folder.join("data").join(node)).expect("the node has run");
        let paths = entries.map(|entry| entry.expect("the folder can be read").path());
        paths.map(|path| (path.clone(), fs::read(path).expect("the file can be read"))).collect()
    }

    /// Runs a command of evc with a version and the configuration.
    pub fn evc(&self, command: &[&str], version: Version, more: &[&str]) -> Ended {
        let mut command = evc(command);
        command.current_dir(&self.folder).arg(version.path()).args(["--config", "bank.toml"]);
        end_of(command.args(more), b"")
    }

    /// Sends messages such as `deposit 5` to a node, as a client with a version.
    pub fn send(&self, version: Version, to: &str, messages: &[&str]) {
        for message in messages {
            let (header, body) = message.split_once(' ').unwrap_or((message, "()"));
            let sent =
                self.evc(&["send"], version, &["--to", to, "--timeout", "120", header, body]);
            assert_eq!(sent.status, Some(0), "{}", sent.err);
        }
    }

    /// Waits until the metrics of a node have a line that begins so and does not end in 0.
    pub fn counts(&self, node: &str, metric: &str) {
        wait_for(metric, || {
            let mut stream = TcpStream::connect(("127.0.0.1", self.metrics_port(node))).ok()?;
            stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").ok()?;
            let mut page = String::new();
            stream.read_to_string(&mut page).ok()?;
            page.lines().any(|line| line.starts_with(metric) && !line.ends_with(" 0")).then_some(())
        });
    }
}

/// Waits for the first output of a node with a header, and returns its body.
pub fn output(node: &Node, header: &str) -> String {
    let start = format!("{} -> user  {header} ", node.name);
    let body =
        |out: String| Some(out.lines().find_map(|line| line.strip_prefix(&start))?.to_owned());
    wait_for(&format!("`{header}`"), || body(node.out()))
}

/// Waits until the log of a node contains a text.
pub fn logs(node: &Node, text: &str) {
    wait_for(text, || node.log().contains(text).then_some(()));
}

/// Stops a node with SIGTERM, so that it stores its state.
pub fn stop(mut node: Node) {
    node.signal("TERM");
    assert_eq!(node.end(), Some(0), "{}", node.log());
}
