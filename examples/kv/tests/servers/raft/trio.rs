//! Three machines with a server on Raft each. The others reach a machine through its proxy.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use evc_cluster::{Addresses, Proxy, Server};
use redis::{FromRedisValue, RedisResult, cmd};
use tempfile::TempDir;

use crate::certificates::certify;
use crate::machines::until;
use crate::store::connect;

pub const NAMES: [&str; 3] = ["s1", "s2", "s3"];

/// The machines, by their places in [`NAMES`].
pub struct Trio {
    /// Further options for the servers that start from now on.
    pub options: Vec<String>,
    pub proxies: [Proxy; 3],
    addresses: Addresses,
    servers: [Option<Server>; 3],
    /// The logs of the runs that have ended.
    logs: String,
    folder: TempDir,
}

impl Trio {
    /// A folder with a configuration for each machine. No server runs yet.
    pub fn new(options: &[&str], has_tls: bool) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut text = include_str!("../../../raft.toml").to_owned();
        for kind in ["clients", "metrics"] {
            text.extend(NAMES.map(|name| format!("# {kind} {name} = \"127.0.0.1:1\"\n")));
        }
        if has_tls {
            text += &certify(folder.path());
        }
        let addresses = Addresses::fresh(&text).unwrap();
        let proxies = NAMES.map(|name| Proxy::start(addresses.of(name).unwrap()).unwrap());
        for name in NAMES {
            let others = NAMES.iter().zip(&proxies).filter(|(other, _)| **other != name);
            let own = others.fold(addresses.clone(), |own, (other, proxy)| {
                own.with(other, &proxy.address().to_string())
            });
            fs::write(folder.path().join(format!("{name}.toml")), own.text()).unwrap();
        }
        let options = options.iter().map(|option| (*option).to_owned()).collect();
        Self {
            options,
            proxies,
            addresses,
            servers: [None, None, None],
            logs: String::new(),
            folder,
        }
    }

    /// A new cluster that answers at all its servers.
    pub fn found(options: &[&str], has_tls: bool) -> Self {
        let mut trio = Self::new(options, has_tls);
        for machine in 0..3 {
            trio.start(machine, &["--found"]);
        }
        trio.await_all();
        trio
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn address(&self, kind: &str, machine: usize) -> &str {
        self.addresses.of(&format!("# {kind} {}", NAMES[machine])).unwrap()
    }

    /// Where a server answers clients.
    pub fn port(&self, machine: usize) -> u16 {
        self.address("clients", machine).rsplit_once(':').unwrap().1.parse().unwrap()
    }

    pub fn start(&mut self, machine: usize, options: &[&str]) {
        let name = NAMES[machine];
        let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
        command.args(["--config", &format!("{name}.toml"), "--node", name, "--data", "data"]);
        command.args(["--listen", self.address("clients", machine), "--log-time"]);
        command.args(["--metrics", self.address("metrics", machine)]);
        command.args(&self.options).args(options).current_dir(self.folder.path());
        assert!(self.servers[machine].is_none(), "{name} runs");
        self.servers[machine] = Some(Server::start(name, &command, self.folder.path()).unwrap());
    }

    pub fn server(&mut self, machine: usize) -> &mut Server {
        self.servers[machine].as_mut().unwrap()
    }

    /// Kills a server, which must not have ended by itself.
    pub fn kill(&mut self, machine: usize) {
        assert!(self.server(machine).is_running().unwrap(), "{} has ended", NAMES[machine]);
        self.server(machine).kill().unwrap();
        self.forget(machine);
    }

    /// Waits until a server has ended, and returns its log.
    pub fn await_end(&mut self, machine: usize) -> String {
        until("the server has ended", || !self.server(machine).is_running().unwrap());
        self.forget(machine)
    }

    fn forget(&mut self, machine: usize) -> String {
        let log = self.servers[machine].take().unwrap().log().unwrap();
        self.logs += &format!("---- {}\n{log}", NAMES[machine]);
        log
    }

    /// Kills a server and empties its disk.
    pub fn lose_disk(&mut self, machine: usize) {
        self.kill(machine);
        fs::remove_dir_all(self.path("data").join(NAMES[machine])).unwrap();
    }

    /// Sends a server one command, whose words blanks separate.
    pub fn ask<T: FromRedisValue>(&self, machine: usize, line: &str) -> RedisResult<T> {
        let mut words = line.split(' ');
        let mut command = cmd(words.next().unwrap());
        command.arg(words.collect::<Vec<_>>()).query(&mut connect(self.port(machine))?)
    }

    /// Repeats a command until it succeeds.
    #[track_caller]
    pub fn insist<T: FromRedisValue>(&self, machine: usize, line: &str) -> T {
        let mut reply = None;
        until(&format!("{} performs {line:.60}", NAMES[machine]), || {
            reply = self.ask(machine, line).ok();
            reply.is_some()
        });
        reply.unwrap()
    }

    /// Waits until all servers answer reads.
    pub fn await_all(&self) {
        for machine in 0..3 {
            _ = self.insist::<i64>(machine, "DBSIZE");
        }
    }

    /// A field of a server's `INFO`.
    pub fn info(&self, machine: usize, field: &str) -> String {
        let info: String = self.insist(machine, "INFO");
        info.lines().find_map(|line| line.strip_prefix(&format!("{field}:"))).unwrap().to_owned()
    }

    /// The machine that a server takes for the leader's.
    pub fn leader(&self, asked: usize) -> usize {
        let mut leader = None;
        until("there is a leader", || {
            let name = self.info(asked, "leader");
            leader = NAMES.iter().position(|machine| name.starts_with(machine));
            leader.is_some()
        });
        leader.unwrap()
    }

    /// The command that adds the server on a machine.
    pub fn addition(&self, machine: usize) -> String {
        format!("MEMBER ADD {} {}", NAMES[machine], self.proxies[machine].address())
    }

    /// Waits until a server sees three voters and no other member.
    pub fn await_voters(&self, asked: usize) {
        until("three members vote", || {
            let members: Vec<String> = self.insist(asked, "MEMBER LIST");
            members.len() == 3 && members.iter().all(|member| !member.contains("learner"))
        });
    }

    /// Writes values of 64 KiB to so many keys. Each begins with the number of its key.
    pub fn fill(&self, machine: usize, keys: usize) {
        for key in 0..keys {
            self.insist::<()>(machine, &format!("SET big{key} {}", big(key)));
        }
    }

    /// Checks that a server has the values of [`Self::fill`].
    pub fn has_filling(&self, machine: usize, keys: usize) {
        for key in 0..keys {
            assert!(self.insist::<String>(machine, &format!("GET big{key}")) == big(key), "{key}");
        }
    }

    /// Fills the cluster until each server has replaced the beginning of its log by a snapshot of
    /// all these keys.
    pub fn fill_snapshots(&self, keys: usize) {
        let first = |name| self.path(&format!("data/{name}/batches-{:020}", 1));
        let is_full = |name| {
            let snapshot = fs::metadata(self.path(&format!("data/{name}/snapshot")));
            snapshot.is_ok_and(|snapshot| snapshot.len() > (keys as u64) << 16)
        };
        until("all servers have snapshots", || {
            self.fill(0, keys);
            NAMES.iter().all(|name| is_full(name) && !first(name).exists())
        });
    }

    /// A page of a server's metrics address.
    pub fn page(&self, machine: usize, path: &str) -> String {
        crate::machines::page(self.address("metrics", machine), path).unwrap_or_default()
    }
}

fn big(key: usize) -> String {
    format!("{key:08}").repeat(8 << 10)
}

impl Drop for Trio {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for server in self.servers.iter().flatten() {
                self.logs +=
                    &format!("---- {}\n{}", server.name(), server.log().unwrap_or_default());
            }
            let lines: Vec<&str> = self.logs.lines().collect();
            println!("==== the last logs\n{}", lines[lines.len().saturating_sub(400)..].join("\n"));
        }
    }
}
