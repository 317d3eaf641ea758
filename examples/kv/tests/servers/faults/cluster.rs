//! The processes.

use std::collections::BTreeMap;
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::sleep;
use std::time::Duration;

use evc_cluster::{Addresses, Proxy, Server};

use crate::monitor;
use crate::store::Work;

/// When replicas hand a slot of 2/3-consensus over to Paxos.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Limit {
    /// Never: the configuration has no `limit`, like those of earlier versions.
    Absent,
    /// If it is open at any tick.
    OneTick,
}

/// A process for each location of `roles.toml`.
pub struct Cluster {
    folder: PathBuf,
    servers: BTreeMap<String, Server>,
    /// Between the first replica and the first voter.
    link: Proxy,
    work: Arc<Work>,
}

impl Cluster {
    pub fn start(name: &str, limit: Limit) -> Self {
        let folder =
            std::env::temp_dir().join(format!("evc-kv-{}-faults-{name}", std::process::id()));
        std::fs::create_dir_all(folder.join("keys")).unwrap();
        std::fs::write(folder.join("keys/monitor.key"), monitor::PRIVATE).unwrap();
        // The addresses for clients are given with the others, so that all are different.
        let text = monitor::with_own_key(include_str!("../../../roles.toml"));
        let usual = "limit = \"10\"\n";
        assert!(text.contains(usual));
        let text =
            text.replace(usual, if limit == Limit::OneTick { "limit = \"1\"\n" } else { "" });
        let more = "r1 = \"127.0.0.1:1\"\nr2 = \"127.0.0.1:1\"\nr3 = \"127.0.0.1:1\"\n";
        let both = Addresses::fresh(&format!("{text}#####{more}")).unwrap();
        let (text, more) = both.text().split_once("#####").unwrap();
        let all = Addresses::new(text);
        let listen = Addresses::new(more);
        let link = Proxy::start(all.of("v1").unwrap()).unwrap();
        let far = all.with("v1", &link.address().to_string());
        std::fs::write(folder.join("roles.toml"), all.text()).unwrap();
        std::fs::write(folder.join("r1.toml"), far.text()).unwrap();

        let names = ["r1", "r2", "r3", "l1", "l2", "a1", "a2", "a3", "v1", "v2", "v3", "v4"];
        let start = |name: &str| {
            let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
            let config = if name == "r1" { "r1.toml" } else { "roles.toml" };
            command.arg("--config").arg(folder.join(config)).args(["--node", name]);
            command.args(["--listen", listen.of(name).unwrap_or("127.0.0.1:1")]);
            (name.to_owned(), Server::start(name, &command, &folder).unwrap())
        };
        let servers = names.into_iter().map(start).collect();
        let port = |name| listen.of(name)?.rsplit_once(':')?.1.parse().ok();
        let ports: Vec<u16> = ["r1", "r2", "r3"].into_iter().filter_map(port).collect();
        // So that the clients are spread over all replicas.
        for port in &ports {
            while TcpStream::connect(("127.0.0.1", *port)).is_err() {
                sleep(Duration::from_millis(5));
            }
        }
        let work = Arc::new(Work { ports, ..Work::default() });
        Self { folder, servers, link, work }
    }

    pub fn work(&self) -> Arc<Work> {
        Arc::clone(&self.work)
    }

    /// What tells how many calls have been answered.
    pub fn answered(&self) -> impl Fn() -> usize + use<> {
        let work = self.work();
        move || work.answered.load(Ordering::Relaxed)
    }

    pub fn end_work(&self) {
        self.work.ended.store(true, Ordering::Relaxed);
    }

    pub fn ports(&self) -> Vec<u16> {
        self.work.ports.clone()
    }

    pub fn link(&self) -> &Proxy {
        &self.link
    }

    pub fn server(&self, name: &str) -> &Server {
        &self.servers[name]
    }

    /// How often the first replica has delivered a swap to Paxos.
    pub fn switches_to_paxos(&self) -> usize {
        let log = self.server("r1").log().unwrap();
        log.lines().filter(|line| line.contains("from now on") && line.contains("paxos")).count()
    }

    pub fn kill(&mut self, name: &str) {
        let server = self.servers.get_mut(name).unwrap();
        assert!(server.is_running().unwrap(), "{name} has ended: {}", server.log().unwrap());
        server.kill().unwrap();
    }

    pub fn swap(&self, number: u32, protocol: &str) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
        command.arg("--config").arg(self.folder.join("roles.toml"));
        let output = command.args(["--swap", &number.to_string(), protocol]).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for server in self.servers.values() {
                println!("---- {}\n{}", server.name(), server.log().unwrap_or_default());
            }
        }
        self.servers.clear();
        drop(std::fs::remove_dir_all(&self.folder));
    }
}
