//! Clusters that an earlier version has run, with their configurations, keys and data folders.
//!
//! In each, `count` is 20 and `greeting` is `hello`. In those of 0fb90244, the first server was
//! replaced as the leader, and a command was under way when the servers stopped. In those of
//! e2fec022, the second server was stopped and started once, and in the end all were killed.
//!
//! In those of a762c6d4, the first two servers were stopped and started in turn, so the states of
//! PBFT have the signatures of a change of view. In the end all were killed. On Raft, `early` and
//! `late` have lifetimes of 4,000,000,000 s, and `lock` has one of 1 s, also in the backup. The
//! same holds for those of c90a03d7.
//!
//! The archives lack the files `reserve`, which only hold space on the disk.

use std::fs;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use evc_cluster::{Addresses, Server};

use crate::monitor::with_own_key;

/// The commit of the version that has written the data folders.
const WRITER: &str = "0fb90244";

/// A protocol, with the nodes of each server.
pub struct Layout {
    protocol: &'static str,
    nodes: &'static [&'static [&'static str]],
}

pub const RAFT: Layout = Layout { protocol: "raft", nodes: &[&["s1"], &["s2"], &["s3"]] };

pub const ANERIS: Layout = Layout { protocol: "aneris", nodes: &[&["s1", "s4"], &["s2"], &["s3"]] };

pub const PBFT: Layout = Layout {
    protocol: "pbft",
    nodes: &[&["r1", "p1"], &["r2", "p2"], &["r3", "p3"], &["r4", "p4"]],
};

/// The servers of a stored cluster, on a copy of its files.
pub struct Stored {
    layout: Layout,
    folder: PathBuf,
    options: &'static [&'static str],
    servers: Vec<Server>,
    /// Where the servers answer clients.
    pub ports: Vec<u16>,
}

impl Stored {
    /// Starts all servers with a program, and waits until they listen.
    pub fn start(name: &str, layout: Layout, program: &Path) -> Self {
        Self::start_from(WRITER, name, layout, program)
    }

    /// Does the same with the files that the version of another commit has written.
    pub fn start_from(writer: &str, name: &str, layout: Layout, program: &Path) -> Self {
        let folder =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("kv {name} {}", layout.protocol));
        // An earlier run may have left it.
        drop(fs::remove_dir_all(&folder));
        fs::create_dir_all(&folder).unwrap();
        let archive = format!(
            "{}/tests/servers/upgrade/clusters-{writer}.tar.gz",
            env!("CARGO_MANIFEST_DIR")
        );
        let mut tar = Command::new("tar");
        tar.args(["-xzf", &archive, "--strip-components=1", layout.protocol]);
        assert!(tar.current_dir(&folder).status().unwrap().success());

        // The addresses for clients are given with the others, so that all are different.
        let numbers = 0..layout.nodes.len();
        let listen = numbers.clone().map(|number| format!("# x{number} = \"127.0.0.1:1\"\n"));
        let config = folder.join("cluster.toml");
        let text = fs::read_to_string(&config).unwrap() + &listen.collect::<String>();
        let all = Addresses::fresh(&with_own_key(&text)).unwrap();
        fs::write(&config, all.text()).unwrap();
        let address = |number| all.of(&format!("# x{number}")).unwrap();
        let port = |number| address(number).rsplit_once(':').unwrap().1.parse().unwrap();
        let ports = numbers.clone().map(port).collect();

        let mut stored = Self { layout, folder, options: &[], servers: Vec::new(), ports };
        stored.servers = numbers.map(|number| stored.server(number, program)).collect();
        stored
    }

    /// Stops a server, and starts another program in its place.
    pub fn replace(&mut self, number: usize, program: &Path) {
        assert!(self.servers[number].stop().unwrap().success());
        self.servers[number] = self.server(number, program);
    }

    /// Kills a server, and starts a program in its place.
    pub fn restart(&mut self, number: usize, program: &Path) {
        self.servers[number].kill().unwrap();
        self.servers[number] = self.server(number, program);
    }

    /// Kills all servers on Raft, and begins a new cluster from the stored backup.
    pub fn restore(&mut self, program: &Path) {
        self.servers.clear();
        fs::rename(self.folder.join("data"), self.folder.join("old")).unwrap();
        self.options = &["--restore", "old/s1.backup"];
        self.servers = (0..self.ports.len()).map(|number| self.server(number, program)).collect();
    }

    /// Edits `patience` in the configuration, kills a server, and starts it again.
    pub fn reconfigure(&mut self, number: usize, program: &Path, old: &str, new: &str) {
        let config = self.folder.join("cluster.toml");
        let text = fs::read_to_string(&config).unwrap();
        assert!(text.contains(old), "{text}");
        fs::write(config, text.replace(old, new)).unwrap();
        self.options = &["--change", "patience"];
        self.restart(number, program);
    }

    /// What a server has logged since its start.
    pub fn log(&self, number: usize) -> String {
        self.servers[number].log().unwrap()
    }

    fn server(&self, number: usize, program: &Path) -> Server {
        let port = self.ports[number];
        let mut command = Command::new(program);
        command.current_dir(&self.folder).args(["--protocol", self.layout.protocol]);
        command.args(["--config", "cluster.toml", "--data", "data"]).args(self.options);
        command.args(["--listen", &format!("127.0.0.1:{port}")]);
        command.args(self.layout.nodes[number].iter().flat_map(|node| ["--node", node]));
        command.args(["--timeout", "120000"]);
        let mut server = Server::start(&number.to_string(), &command, &self.folder).unwrap();
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(server.is_running().unwrap(), "{}", server.log().unwrap());
            sleep(Duration::from_millis(5));
        }
        server
    }
}

impl Drop for Stored {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for server in &self.servers {
                println!("---- {}\n{}", server.name(), server.log().unwrap_or_default());
            }
        }
        self.servers.clear();
        drop(fs::remove_dir_all(&self.folder));
    }
}
