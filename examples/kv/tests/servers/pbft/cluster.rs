//! The processes.

use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use evc_cluster::{Addresses, Proxy, Server};
use evc_net::config::PublicKey;
use evc_net::signing::{portable, public_key};
use rcgen::{KeyPair, PKCS_ED25519};

use crate::store::Work;

/// `pbft.toml` as four processes, each with a replica and a proxy.
pub struct Cluster {
    folder: PathBuf,
    servers: Vec<Server>,
    /// From the first replica to the second.
    link: Proxy,
    work: Arc<Work>,
}

/// The table of public keys of all nodes, whose private keys are in `folder` then.
fn keys(folder: &Path) -> String {
    std::fs::create_dir_all(folder).unwrap();
    let names = ["r1", "r2", "r3", "r4", "p1", "p2", "p3", "p4"];
    let line = |name: &str| {
        let path = folder.join(format!("{name}.key"));
        let pair = KeyPair::generate_for(&PKCS_ED25519).unwrap();
        std::fs::write(&path, portable(&pair.serialize_pem()).unwrap()).unwrap();
        format!("{name} = \"{}\"\n", PublicKey::write(&public_key(&path).unwrap()))
    };
    format!("\n[signers]\n{}", names.map(line).concat())
}

impl Cluster {
    /// Starts the servers, of which one may have a replica that lies.
    pub fn start(name: &str, liar: Option<&str>) -> Self {
        let folder =
            std::env::temp_dir().join(format!("evc-kv-{}-pbft-{name}", std::process::id()));
        let signers = keys(&folder.join("keys"));
        // The addresses for clients are given with the others, so that all are different.
        let listen = ["x1", "x2", "x3", "x4"].map(|name| format!("{name} = \"127.0.0.1:1\"\n"));
        let text =
            format!("{}{signers}#####\n{}", include_str!("../../../pbft.toml"), listen.concat());
        let both = Addresses::fresh(&text).unwrap();
        let (text, more) = both.text().split_once("#####").unwrap();
        let all = Addresses::new(text);
        let listen = Addresses::new(more);
        let link = Proxy::start(all.of("r2").unwrap()).unwrap();
        let far = all.with("r2", &link.address().to_string());
        std::fs::write(folder.join("all.toml"), all.text()).unwrap();
        std::fs::write(folder.join("r1.toml"), far.text()).unwrap();

        let start = |number: u32| {
            let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
            let config = if number == 1 { "r1.toml" } else { "all.toml" };
            let replica = format!("r{number}");
            let proxy = format!("p{number}");
            command.args(["--protocol", "pbft", "--config"]).arg(folder.join(config));
            command.args(["--node", &replica, "--node", &proxy]);
            command.args(["--listen", listen.of(&format!("x{number}")).unwrap()]);
            if liar == Some(&replica) {
                command.args(["--liar", &replica]);
            }
            Server::start(&replica, &command, &folder).unwrap()
        };
        let servers = (1..=4).map(start).collect();
        let port = |name| listen.of(name)?.rsplit_once(':')?.1.parse().ok();
        let ports: Vec<u16> = ["x1", "x2", "x3", "x4"].into_iter().filter_map(port).collect();
        // So that the clients are spread over all servers.
        for port in &ports {
            while TcpStream::connect(("127.0.0.1", *port)).is_err() {
                sleep(Duration::from_millis(5));
            }
        }
        Self { folder, servers, link, work: Arc::new(Work { ports, ..Work::default() }) }
    }

    pub fn work(&self) -> Arc<Work> {
        Arc::clone(&self.work)
    }

    pub fn link(&self) -> &Proxy {
        &self.link
    }

    pub fn server(&self, number: usize) -> &Server {
        &self.servers[number]
    }

    pub fn kill(&mut self, number: usize) {
        self.servers[number].kill().unwrap();
    }

    /// Where the servers answer that run.
    pub fn left(&mut self) -> Vec<u16> {
        let servers = self.servers.iter_mut().zip(&self.work.ports);
        let running =
            servers.filter_map(|(server, port)| server.is_running().unwrap().then_some(*port));
        running.collect()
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
