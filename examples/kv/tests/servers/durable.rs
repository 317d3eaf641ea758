//! The processes, each with a data folder.

use std::net::TcpStream;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use evc_cluster::{Addresses, Server};

use crate::monitor::with_own_key;

/// `servers.toml` as three processes, each with a replica.
pub struct Cluster {
    folder: PathBuf,
    commands: Vec<Command>,
    servers: Vec<Server>,
    ports: Vec<u16>,
}

impl Cluster {
    /// Starts servers, with data folders or without.
    pub fn start(name: &str, has_data: bool) -> Self {
        Self::start_with(name, Path::new(env!("CARGO_BIN_EXE_kv")), has_data, "")
    }

    /// Starts servers of a program, with further tables in their configuration.
    pub fn start_with(name: &str, program: &Path, has_data: bool, tables: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("evc-kv-{}-{name}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        let listen = "\nx1 = \"127.0.0.1:1\"\nx2 = \"127.0.0.1:1\"\nx3 = \"127.0.0.1:1\"\n";
        let text = format!("{}#####{listen}", with_own_key(include_str!("../../servers.toml")));
        // The tests of upgrades start a released program, which does not know this key.
        let text = text.replace("only-inputs = true\n", "");
        let all = Addresses::fresh(&text).unwrap();
        let config = folder.join("servers.toml");
        std::fs::write(&config, all.text().split("#####").next().unwrap().to_owned() + tables)
            .unwrap();
        let addresses = ["x1", "x2", "x3"].map(|name| all.of(name).unwrap());
        let nodes: [&[&str]; 3] = [&["s1", "s4"], &["s2"], &["s3"]];
        let command = |(nodes, address): (&[&str], &&str)| {
            let mut command = Command::new(program);
            command.arg("--config").arg(&config).args(["--listen", address]);
            if has_data {
                command.arg("--data").arg(folder.join("data"));
            }
            command.args(nodes.iter().flat_map(|node| ["--node", node]));
            command
        };
        let commands: Vec<_> = nodes.into_iter().zip(&addresses).map(command).collect();
        let port = |address: &str| address.rsplit_once(':').unwrap().1.parse().unwrap();
        let ports: Vec<u16> = addresses.into_iter().map(port).collect();
        let servers = commands.iter().enumerate();
        let servers = servers
            .map(|(number, command)| Server::start(&number.to_string(), command, &folder).unwrap())
            .collect();
        let mut cluster = Self { folder, commands, servers, ports };
        cluster.wait();
        cluster
    }

    /// Waits until all answer.
    pub fn wait(&mut self) {
        for (server, port) in self.servers.iter_mut().zip(&self.ports) {
            while TcpStream::connect(("127.0.0.1", *port)).is_err() {
                assert!(server.is_running().unwrap(), "{} has ended", server.name());
                sleep(Duration::from_millis(5));
            }
        }
    }

    pub fn ports(&self) -> Vec<u16> {
        self.ports.clone()
    }

    /// The processor time of the servers and of this process, which are their clients, so far.
    pub fn processor_time(&self) -> Duration {
        let own = std::process::id();
        self.servers.iter().map(Server::id).chain([own]).map(processor_time).sum()
    }

    /// Kills processes, and starts them again with the same commands. Returns how many.
    pub fn restart(&mut self, which: Range<usize>) -> usize {
        for server in &mut self.servers[which.clone()] {
            let log = server.log().unwrap();
            assert!(server.is_running().unwrap(), "{} has ended: {log}", server.name());
            server.kill().unwrap();
        }
        for number in which.clone() {
            let name = number.to_string();
            let server = Server::start(&name, &self.commands[number], &self.folder).unwrap();
            self.servers[number] = server;
        }
        which.len()
    }
}

#[allow(dead_code, reason = "only upgrades need these")]
impl Cluster {
    /// Kills a process, starts another program with its arguments, and waits until that answers.
    pub fn replace(&mut self, number: usize, program: &Path) {
        let mut command = Command::new(program);
        command.args(self.commands[number].get_args());
        self.commands[number] = command;
        self.restart(number..number + 1);
        self.wait();
    }

    /// Puts a line before the configuration, for the processes that start from now on.
    pub fn prepend(&self, line: &str) {
        let path = self.folder.join("servers.toml");
        std::fs::write(&path, format!("{line}\n{}", std::fs::read_to_string(&path).unwrap()))
            .unwrap();
    }

    /// What a process has logged since its start.
    pub fn log(&self, number: usize) -> String {
        self.servers[number].log().unwrap()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for server in &self.servers {
                println!("---- {}\n{}", server.name(), server.log().unwrap_or_default());
            }
        }
        self.servers.clear();
        drop(std::fs::remove_dir_all(&self.folder));
    }
}

/// The processor time of a process so far, which Linux counts in hundredths of a second.
fn processor_time(process: u32) -> Duration {
    let text = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap();
    // The name of the program before this may contain spaces.
    let (_, fields) = text.rsplit_once(')').unwrap();
    let fields: Vec<&str> = fields.split_whitespace().collect();
    let ticks: u64 = fields[11..13].iter().map(|ticks| ticks.parse::<u64>().unwrap()).sum();
    Duration::from_millis(ticks * 10)
}
