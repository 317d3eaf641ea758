//! The store as its operators see it: with new fronts, killed servers and an upgrade.

#![allow(clippy::unwrap_used, reason = "a test ends at what it does not expect")]

use std::path::Path;
use std::process::Command;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use blobs::Meta;
use evc_cluster::{Addresses, Server};
use evc_net::{Cluster, Config, Inspector, Program, Stopper};
use evc_runtime::{Bytes, Encoded, Loc};
use tempfile::TempDir;

/// The version without `Copy`.
mod before {
    include!(concat!(env!("OUT_DIR"), "/before.rs"));
}

evc_net::program!(Before, "before", before<Bytes, Encoded<Meta>>);

const NODES: [&str; 4] = ["m", "a", "b", "c"];

/// A folder with a configuration whose ports are free.
struct Site {
    folder: TempDir,
    addresses: Addresses,
}

impl Site {
    fn new() -> Self {
        let others = NODES.into_iter().chain(["front-1", "front-2"]);
        let others: String =
            others.map(|name| format!("# http {name} = \"127.0.0.1:1\"\n")).collect();
        let addresses = Addresses::fresh(&(include_str!("../cluster.toml").to_owned() + &others));
        let site = Self { folder: tempfile::tempdir().unwrap(), addresses: addresses.unwrap() };
        std::fs::write(site.path().join("cluster.toml"), site.addresses.text()).unwrap();
        site
    }

    fn path(&self) -> &Path {
        self.folder.path()
    }

    fn http(&self, name: &str) -> &str {
        self.addresses.of(&format!("# http {name}")).unwrap()
    }

    fn start(&self, name: &str, program: &str, arguments: &[&str]) -> Server {
        let mut command = Command::new(program);
        Server::start(name, command.args(arguments).current_dir(self.path()), self.path()).unwrap()
    }

    fn node(&self, name: &str) -> Server {
        let options = ["--config", "cluster.toml", "--data", "data", "--inspect", self.http(name)];
        self.start(
            name,
            env!("CARGO_BIN_EXE_blob-node"),
            &[&options[..], &["--node", name, "--open"]].concat(),
        )
    }

    fn front(&self, name: &str) -> Server {
        self.start(name, env!("CARGO_BIN_EXE_blob-front"), &["cluster.toml", name, self.http(name)])
    }

    /// The response to a request, if the program listens: its status, type and body.
    fn ask(
        &self,
        name: &str,
        method: &str,
        path: &str,
        body: &[u8],
    ) -> Option<(u16, String, Vec<u8>)> {
        let agent = ureq::Agent::config_builder().http_status_as_error(false).build().new_agent();
        let request = ureq::http::Request::builder().method(method).header("content-type", "a/b");
        let request = request.uri(format!("http://{}{path}", self.http(name))).body(body).unwrap();
        let (head, mut body) = agent.run(request).ok()?.into_parts();
        let kind = head.headers.get("content-type").map_or("", |kind| kind.to_str().unwrap());
        Some((head.status.as_u16(), kind.to_owned(), body.read_to_vec().unwrap()))
    }

    /// The first response that is no error of the server.
    fn insist(&self, name: &str, method: &str, path: &str, body: &[u8]) -> (u16, String, Vec<u8>) {
        wait_for(|| self.ask(name, method, path, body).filter(|(status, ..)| *status < 500))
    }

    fn has(&self, front: &str, key: &str, content: &[u8]) -> bool {
        self.insist(front, "GET", key, b"") == (200, "a/b".to_owned(), content.to_vec())
    }

    /// Waits until the master has all servers in the chain, and each has reported the store.
    fn wait_for_all(&self) {
        wait_for(|| {
            let (_, _, json) = self.ask("m", "GET", "/state/m/Master", b"")?;
            let master: serde_json::Value = serde_json::from_slice(&json).ok()?;
            let ready = master.get("ready")?.as_array()?;
            let chain = master.pointer("/view/chain")?.as_array()?;
            let is_ready = |m: &serde_json::Value| {
                ready.contains(&serde_json::json!([m.get("node"), m.get("since")]))
            };
            (chain.len() == 3 && chain.iter().all(is_ready)).then_some(())
        });
    }
}

fn wait_for<T>(mut attempt: impl FnMut() -> Option<T>) -> T {
    for _ in 0..2400 {
        if let Some(result) = attempt() {
            return result;
        }
        thread::sleep(Duration::from_millis(50));
    }
    panic!("the store does not get there");
}

#[test]
fn a_new_front_finds_the_blobs_after_the_head_is_killed() {
    let site = Site::new();
    let [_m, mut a, _b, _c] = NODES.map(|name| site.node(name));
    let _first = site.front("front-1");
    let content: Vec<u8> = (0..=255).cycle().take(100_000).collect();
    assert_eq!(site.insist("front-1", "PUT", "/one", &content).0, 200);
    assert_eq!(site.insist("front-1", "GET", "/two", b"").0, 404);

    a.kill().unwrap();
    let _second = site.front("front-2");
    assert!(site.has("front-2", "/one", &content));
    assert_eq!(site.insist("front-2", "PUT", "/two", b"2").0, 200);
    assert_eq!(site.insist("front-2", "DELETE", "/one", b"").0, 200);

    // The server comes back as the tail, which answers.
    let _a = site.node("a");
    site.wait_for_all();
    assert!(site.has("front-1", "/two", b"2"));
    assert_eq!(site.insist("front-1", "GET", "/one", b"").0, 404);
}

#[test]
fn a_front_needs_a_name_that_the_configuration_admits() {
    let site = Site::new();
    let mut front = Command::new(env!("CARGO_BIN_EXE_blob-front"));
    front.args(["cluster.toml", "other", site.http("front-1")]).current_dir(site.path());
    let ended = front.output().unwrap();
    assert_eq!(ended.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&ended.stderr).contains("`other`"), "{ended:?}");
}

/// A node of the version without `Copy`, on a thread of the test.
struct OldNode {
    stopper: Stopper,
    inspector: Inspector<<Before as Program>::Process>,
    thread: JoinHandle<()>,
}

impl OldNode {
    fn start(site: &Site, name: &str) -> Self {
        let config = Config::read(&site.path().join("cluster.toml")).unwrap();
        let data = Some(site.path().join("data"));
        let at = Loc::new(name);
        let (sender, handles) = std::sync::mpsc::channel();
        let run = async move {
            let program = Before::new(config.values(Before::PARAMETERS).unwrap()).unwrap();
            let nodes = vec![(at, program.at(at).unwrap())];
            let builder = Cluster::builder(&config, program.schema()).nodes(nodes).data(data);
            let cluster = builder.bind().await.unwrap();
            sender.send((cluster.stopper(), cluster.inspector())).unwrap();
            cluster.run().await.unwrap();
        };
        let thread = thread::spawn(|| evc_net::block_on(run).unwrap());
        let (stopper, inspector) = handles.recv().unwrap();
        Self { stopper, inspector, thread }
    }
}

#[test]
fn the_store_gains_a_command_in_one_rolling_upgrade() {
    let site = Site::new();
    let old = NODES.map(|name| OldNode::start(&site, name));
    let _front = site.front("front-1");
    assert_eq!(site.insist("front-1", "PUT", "/old", b"0").0, 200);
    // If `c` has started late, it leaves the chain, and gets the store when it returns.
    let stored = wait_for(|| {
        let server = evc_net::block_on(old[3].inspector.process(Loc::new("c"))).unwrap().unwrap();
        server.state_of_server().store.get(&"old".to_owned()).map(|blob| blob.content.clone())
    });
    assert_eq!(stored, "0");
    let (status, _, reasons) = site.ask("front-1", "POST", "/old/copy/new", b"").unwrap();
    assert_eq!(status, 503, "{}", String::from_utf8_lossy(&reasons));

    let mut new = Vec::new();
    for (name, node) in NODES.into_iter().zip(old) {
        node.stopper.stop();
        node.thread.join().unwrap();
        new.push(site.node(name));
        assert_eq!(site.insist("front-1", "PUT", &format!("/{name}"), name.as_bytes()).0, 200);
        site.wait_for_all();
    }
    assert_eq!(site.insist("front-1", "POST", "/old/copy/new", b"").0, 200);
    assert!(site.has("front-1", "/new", b"0"));
    assert!(NODES.iter().all(|name| site.has("front-1", &format!("/{name}"), name.as_bytes())));
}
