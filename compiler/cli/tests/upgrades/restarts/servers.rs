//! The servers `a` and `b` of `ids.evml` in two versions, and the identifiers that they give out.

use std::fs;
use std::path::{Path, PathBuf};

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{evc, file, folder, run_in};
use crate::versions::edited;

const IDS: &str = include_str!("../../released/ids.evml");

/// The edits for a version that does not notice restarts, so it cannot make up for a missing one.
pub const DURABLE: &[(&str, &str)] = &[
    ("input restarted, ``evc restarted`` : Unit", ""),
    ("on restarted slf () s = {s with life := s.life + 1}", ""),
    ("volatile Counter.count ;;", ""),
];

/// A way to end a node.
#[derive(Clone, Copy, Debug)]
pub enum Signal {
    Kill,
    Stop,
}

/// The files of the servers, with the versions `old.evml` and `new.evml`.
pub struct Servers {
    folder: PathBuf,
    /// The ports of `a`, `b` and `user`.
    ports: [u16; 3],
    /// The identifiers from the nodes that have ended.
    seen: Vec<String>,
}

impl Servers {
    /// Servers without data. The new version has these edits.
    pub fn new(name: &str, edits: &[(&str, &str)]) -> Self {
        let folder = folder(&format!("upgrades/ids {name}"));
        file(&folder, "old.evml", IDS);
        file(&folder, "new.evml", &edited(IDS, edits));
        Self { folder, ports: std::array::from_fn(|_| free_port()), seen: Vec::new() }
    }

    fn config(&self, servers: &str, stride: u64) -> String {
        let [a, b, user] = self.ports;
        format!(
            "[locations]\na = '127.0.0.1:{a}'\nb = '127.0.0.1:{b}'\nuser = '127.0.0.1:{user}'\n\
             [groups]\nexternal = ['user']\n\
             [parameters]\nservers = '{servers}'\nuser = 'user'\nstride = {stride}\n"
        )
    }

    /// The data folder of a node.
    pub fn data(&self, node: &str) -> PathBuf {
        self.folder.join("data").join(node)
    }

    /// Replaces the data folder of a node by a copy. The node then waits for its peer.
    pub fn replace_by_copy(&self, node: &str) {
        let spare = self.folder.join("copy");
        copy(&self.data(node), &spare);
        fs::remove_dir_all(self.data(node)).expect("the node has run");
        fs::rename(spare, self.data(node)).expect("the place is free");
    }

    /// Starts a node. The arguments name its version.
    pub fn start(&self, node: &str, arguments: &[&str], stride: u64) -> Node {
        let config = file(&self.folder, &format!("{node}.toml"), &self.config("{a; b}", stride));
        let mut command = evc(&["run", "--config", &config, "--data", "data", "--node", node]);
        command.args(["--without-peers", "--change", "stride"]);
        Node::start(command.args(arguments).current_dir(&self.folder), &self.folder, node)
    }

    /// Ends a node, and collects its identifiers.
    pub fn end(&mut self, mut node: Node, signal: Signal) {
        match signal {
            Signal::Kill => node.kill(),
            Signal::Stop => node.signal("TERM"),
        }
        // A program that has no signal handler yet ends without a status, also at a stop.
        assert!(matches!(node.end(), None | Some(0)), "{}", node.log());
        self.seen.extend(identifiers(&node));
    }

    /// Lets a node give out some identifiers, ends it, and returns the first one.
    pub fn live(&mut self, node: &str, arguments: &[&str], stride: u64, signal: Signal) -> String {
        let node = self.start(node, arguments, stride);
        serves(&node, 3);
        let first = identifiers(&node).remove(0);
        self.end(node, signal);
        first
    }

    /// Judges the collected identifiers by the claim of the text: they are the only messages of a
    /// simulation without servers. An error has the report.
    pub fn judge(&self) -> Result<(), String> {
        let message = |id| format!("[[messages]]\nto = 'a'\nheader = 'id'\nvalue = '{id}'\n");
        let messages: String = self.seen.iter().map(message).collect();
        let config = file(&self.folder, "seen.toml", &(self.config("{}", 1) + &messages));
        let ended = run_in(&self.folder, &["sim", "old.evml", "--config", &config]);
        let report = ended.out + &ended.err;
        if report.contains(" 0 messages pending") && report.contains("unique: held") {
            Ok(())
        } else {
            Err(report)
        }
    }
}

/// Waits until a node has given out so many identifiers.
pub fn serves(node: &Node, count: usize) {
    wait_for("an identifier", || {
        assert!(!node.log().contains("error:"), "{}", node.log());
        (identifiers(node).len() >= count).then_some(())
    });
}

/// The identifiers that a node has sent to the user since its start.
fn identifiers(node: &Node) -> Vec<String> {
    let out = node.out();
    let whole = out.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'));
    whole.map(|line| line.split_once("  id ").expect("the only output").1.to_owned()).collect()
}

/// Copies a data folder, without the space that it reserves.
pub fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("the folder can be written");
    for entry in fs::read_dir(from).expect("the node has run") {
        let name = entry.expect("the folder can be read").file_name();
        if name != "reserve" {
            fs::copy(from.join(&name), to.join(&name)).expect("it is a file");
        }
    }
}
