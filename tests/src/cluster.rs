//! Runs nodes as separate processes on free ports.
//!
//! No test depends on timing: each waits until a condition holds. If a vote is lost because a node
//! could not be reached in time, the test starts another epoch.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

pub use evc_cluster::free_port;

use crate::command::{SPEC, folder, root, run};

/// The interval between two checks of a condition.
const PAUSE: Duration = Duration::from_millis(20);

/// The greatest number of checks: two minutes.
const LOOKS_MAX: usize = 6_000;

/// The greatest number of elections.
const EPOCHS_MAX: usize = 10;

/// The nodes of the ring.
pub const NODES: [&str; 3] = ["n1", "n2", "n3"];

/// Waits until `look` returns a value.
pub fn wait_for<T>(what: &str, look: impl FnMut() -> Option<T>) -> T {
    let found = std::iter::repeat_with(look).take(LOOKS_MAX).find_map(|found| {
        if found.is_none() {
            sleep(PAUSE);
        }
        found
    });
    found.unwrap_or_else(|| panic!("{what} does not happen"))
}

/// A ring of three nodes with its own addresses. No election starts by itself.
pub struct Ring {
    /// The folder of its configuration and logs.
    folder: PathBuf,
    /// The addresses of the nodes.
    addresses: Vec<String>,
    epoch: usize,
}

impl Ring {
    /// The example's ring on free ports, with its files in a folder of this name.
    pub fn new(name: &str) -> Self {
        let example = root().join("examples/leader-ring/three.toml");
        let text = fs::read_to_string(example).expect("the example is there");
        let (mut text, addresses) = NODES.iter().zip(7101..).fold(
            (text, Vec::new()),
            |(text, mut addresses), (_, port)| {
                let address = format!("127.0.0.1:{}", free_port());
                let moved = text.replace(&format!("127.0.0.1:{port}"), &address);
                addresses.push(address);
                (moved, addresses)
            },
        );
        text = text.replace("127.0.0.1:7100", &format!("127.0.0.1:{}", free_port()));
        let choose = "[[messages]]\nto = \"n1\"\nheader = \"choose\"\nvalue = \"()\"\n";
        assert!(text.ends_with(choose), "the example ends with the start of an election");
        let folder = folder(name);
        fs::write(folder.join("calm.toml"), text.trim_end_matches(choose)).expect("a new folder");
        fs::write(folder.join("ring.toml"), text).expect("a new folder");
        Self { folder, addresses, epoch: 1 }
    }

    /// The configuration without an initial election.
    pub fn calm(&self) -> PathBuf {
        self.folder.join("calm.toml")
    }

    /// The configuration in which `n1` starts an election.
    pub fn eager(&self) -> PathBuf {
        self.folder.join("ring.toml")
    }

    /// Gives all nodes new ports in the configurations. Running nodes do not know them yet.
    #[cfg(unix)]
    pub fn relocate(&mut self) {
        self.relocate_to(|_| format!("127.0.0.1:{}", free_port()));
    }

    /// Gives each node the address that `address_of` has for its name.
    #[cfg(unix)]
    pub fn relocate_to(&mut self, address_of: impl Fn(&str) -> String) {
        for (node, address) in NODES.iter().zip(&mut self.addresses) {
            let new = address_of(node);
            for config in [self.folder.join("calm.toml"), self.folder.join("ring.toml")] {
                let text = fs::read_to_string(&config).expect("the ring has written it");
                fs::write(&config, text.replace(&*address, &new)).expect("it can be written");
            }
            *address = new;
        }
    }

    /// Lets each node rejoin without its state.
    pub fn allow_restarts(&self) {
        for path in [self.calm(), self.eager()] {
            let text = fs::read_to_string(&path).expect("the ring has written it");
            fs::write(path, format!("restart = true\n{text}")).expect("it can be written");
        }
    }

    /// Creates certificates, and configurations that use them.
    pub fn certify(&self) {
        for config in [self.calm(), self.eager()] {
            let path = config.to_str().expect("a path is text");
            let made = run(&["certs", "--config", path]);
            assert_eq!(made.status, Some(0), "{}", made.err);
            let (_, lines) = made.out.split_once(":\n\n").expect("it says what to add");
            let text = fs::read_to_string(&config).expect("the ring has written it");
            fs::write(&config, format!("{text}\n{lines}")).expect("it can be written");
        }
    }

    /// The address of a node.
    pub fn address(&self, node: &str) -> &str {
        let found = NODES.iter().zip(&self.addresses).find(|(name, _)| **name == node);
        found.expect("a node of the ring").1
    }

    /// The path of a node's trace.
    pub fn trace(&self, node: &str) -> String {
        let path = self.folder.join(format!("{node}.jsonl"));
        path.to_str().expect("a path is text").to_owned()
    }

    /// Starts a program with `--config`, `--node` and `--trace`, and waits until the node is
    /// reachable.
    pub fn start(&self, program: &Path, first: &[&str], node: &str) -> Node {
        let mut command = Command::new(program);
        command.args(first).arg("--config").arg(self.calm()).args(["--node", node]);
        command.args(["--trace", &self.trace(node)]);
        let node = Node::start(&mut command, &self.folder, node);
        wait_for("a node's listening", || {
            assert!(!node.log().contains("cannot listen"), "{}", node.log());
            is_open(self.address(&node.name)).then_some(())
        });
        node
    }

    /// Sends a message to a node as the client.
    fn send(&self, node: &str, header: &str, body: &str, more: &[&str]) -> Option<String> {
        let config = self.calm();
        let config = config.to_str().expect("a path is text");
        let send = ["send", SPEC, "--config", config, "--to", node, header, body];
        let ended = run(&[&send[..], more].concat());
        (ended.status == Some(0)).then_some(ended.out)
    }

    /// Replays the run of all nodes from their traces, with the simulator and with the definition
    /// of the language. Returns the trace.
    pub fn retold(&self) -> String {
        let config = self.calm();
        let config = config.to_str().expect("a path is text");
        let traces = NODES.map(|node| self.trace(node));
        let again = ["sim", SPEC, "--config", config, "--engine", "all", "--json", "--replay"];
        let told = run(&[&again[..], &traces.each_ref().map(String::as_str)].concat());
        assert_eq!(told.status, Some(0), "{}", told.err);
        told.out
    }

    /// Holds an election, again in later epochs if votes are lost, and checks its result.
    pub fn elect(&mut self) {
        for _ in 0..EPOCHS_MAX {
            let told = self.send("n1", "choose", "()", &["--wait", "leader", "--timeout", "5"]);
            if let Some(told) = told {
                let wanted = format!("n2  leader ({}, n2)", self.epoch);
                assert!(told.lines().any(|line| line == wanted), "{told} instead of {wanted}");
                return;
            }
            self.next_epoch();
        }
        panic!("nobody is elected in {EPOCHS_MAX} epochs");
    }

    /// Starts another epoch at every node.
    pub fn next_epoch(&mut self) {
        self.epoch += 1;
        for (node, successor) in NODES.iter().zip(NODES.iter().cycle().skip(1)) {
            let body = format!("({}, {successor})", self.epoch);
            let sent = self.send(node, "config", &body, &["--timeout", "60"]);
            assert!(sent.is_some(), "{node} is not reached");
        }
    }
}

/// Whether somebody listens at an address.
fn is_open(address: &str) -> bool {
    #[cfg(unix)]
    if let Some(path) = address.strip_prefix("unix:") {
        return std::os::unix::net::UnixStream::connect(path).is_ok();
    }
    std::net::TcpStream::connect(address).is_ok()
}

/// A node in a separate process, which is stopped when this value is dropped.
pub struct Node {
    /// Its name.
    pub name: String,
    child: Child,
    log: PathBuf,
}

impl Node {
    /// Starts a command, and writes its output to files in a folder.
    pub fn start(command: &mut Command, folder: &Path, name: &str) -> Self {
        let log = folder.join(format!("{name}.log"));
        let open = |path: &Path| File::create(path).expect("temporary files can be written");
        let out = open(&log.with_extension("out"));
        command.stdin(Stdio::null()).stdout(out).stderr(open(&log));
        if command.get_current_dir().is_none() {
            command.current_dir(root());
        }
        let child = command.spawn().expect("the program can be started");
        Self { name: name.to_owned(), child, log }
    }

    /// Its log.
    pub fn log(&self) -> String {
        fs::read_to_string(&self.log).expect("the log was made before the node")
    }

    /// Its standard output.
    pub fn out(&self) -> String {
        fs::read_to_string(self.log.with_extension("out")).expect("the file was made before it")
    }

    /// Waits until it ends, and returns its exit status.
    pub fn end(&mut self) -> Option<i32> {
        let ended = || self.child.try_wait().expect("a child can be waited for");
        wait_for("a node's end", ended).code()
    }

    /// The number of its process.
    #[cfg(unix)]
    pub fn id(&self) -> u32 {
        self.child.id()
    }

    /// Sends it the signal with this name.
    #[cfg(unix)]
    pub fn signal(&self, name: &str) {
        let process = self.id().to_string();
        let sent = Command::new("kill").args(["-s", name, &process]).status();
        assert!(sent.expect("there is `kill`").success());
    }

    /// Kills it, which simulates a failure of the machine.
    pub fn kill(&mut self) {
        // The process may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}
