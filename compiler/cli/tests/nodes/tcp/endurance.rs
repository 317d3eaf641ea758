//! Nodes with TLS and data folders, whose connections are cut within writes and which are killed.
//!
//! ```text
//! EVC_ROUNDS=1000 cargo test --release --test nodes endurance -- --ignored --nocapture
//! ```

use std::fs;
use std::path::PathBuf;

use evc_cluster::{Addresses, Proxy, Server};
use evc_runtime::rng::Rng;

use crate::cluster::wait_for;
use crate::command::{evc, folder, root, run_in};

/// The number of rounds unless `EVC_ROUNDS` gives another. Each has a cut and a kill.
const ROUNDS: usize = 15;

/// The length of an item, and of a burst of `relay.evml`.
const ITEM_BYTES: usize = 4_000;
const BURST_BYTES: u64 = 200 * ITEM_BYTES as u64;

const CONFIGURATION: &str = r#"
[locations]
a = "127.0.0.1:1"
b = "127.0.0.1:2"
client = "127.0.0.1:3"
[groups]
external = ["client"]
[tls]
[[messages]]
to = "a"
header = "start"
value = "()"
[parameters]
a = "a"
b = "b"
client = "client"
"#;

/// A node that reaches the other one through a proxy.
struct Relay {
    folder: PathBuf,
    proxy: Proxy,
    server: Server,
}

impl Relay {
    fn new(folder: PathBuf, addresses: &Addresses, name: &str, peer: &str) -> Self {
        let proxy = Proxy::start(addresses.of(peer).expect("it is a location"));
        let proxy = proxy.expect("there is a free port");
        let own = addresses.with(peer, &proxy.address().to_string());
        fs::write(folder.join(format!("{name}.toml")), own.text()).expect("a new folder");
        Self { server: start(&folder, name), folder, proxy }
    }

    /// Its log and outputs, without any refusal of a node.
    fn log(&self) -> String {
        let log = self.server.log().expect("the log was made before the node");
        let refusal =
            log.lines().find(|line| line.contains("was started") || line.contains("error:"));
        assert_eq!(refusal, None, "in the log of {}", self.server.name());
        log
    }

    fn restart(&mut self) {
        self.server.kill().expect("it runs");
        self.log();
        self.server = start(&self.folder, self.server.name());
    }
}

fn start(folder: &std::path::Path, name: &str) -> Server {
    let mut command = evc(&["run", "--node", name, "--config", &format!("{name}.toml")]);
    command.args(["--data", "data"]).arg(root().join("compiler/cli/tests/nodes/tcp/relay.evml"));
    Server::start(name, command.current_dir(folder), folder).expect("evc is built")
}

/// The number of acknowledged items in the last report of `a`, which must report no violation.
fn acknowledged(a: &Relay) -> Option<u64> {
    let log = a.log();
    let mut reports =
        log.lines().filter_map(|line| line.split_once("report (")?.1.strip_suffix(')'));
    let (count, violations) = reports.next_back()?.split_once(", ").expect("it is a triple");
    assert_eq!(violations, "0, 0", "items handled twice, and acknowledgements forgotten");
    Some(count.parse().expect("it is a number"))
}

/// Waits until further items are acknowledged, and returns their total.
fn progress(a: &Relay) -> u64 {
    let before = wait_for("a report", || acknowledged(a));
    wait_for("an acknowledgement", || acknowledged(a).filter(|now| *now > before))
}

#[test]
#[ignore = "slow"]
fn cuts_and_kills_repeat_nothing_and_lose_nothing_acknowledged() {
    let rounds = std::env::var("EVC_ROUNDS").map_or(ROUNDS, |text| text.parse().expect("a number"));
    let folder = folder("endurance");
    let text = format!("{CONFIGURATION}padding = '\"{}\"'\n", "x".repeat(ITEM_BYTES));
    let addresses = Addresses::fresh(&text).expect("there are free ports");
    fs::write(folder.join("all.toml"), addresses.text()).expect("a new folder");
    let certified = run_in(&folder, &["certs", "--config", "all.toml"]);
    assert_eq!(certified.status, Some(0), "{}", certified.err);
    let mut b = Relay::new(folder.clone(), &addresses, "b", "a");
    let mut a = Relay::new(folder, &addresses, "a", "b");
    let mut rng = Rng::new(1);
    for _ in 0..rounds {
        progress(&a);
        a.proxy.cut_after(rng.below(BURST_BYTES).try_into().expect("it is small"));
        wait_for("the cut", || a.proxy.is_cut().then_some(()));
        b.proxy.cut();
        a.proxy.mend();
        b.proxy.mend();
        progress(&a);
        let victims = rng.below(3);
        if victims != 0 {
            a.restart();
        }
        if victims != 1 {
            b.restart();
        }
    }
    let items = progress(&a);
    b.log();
    println!("{rounds} rounds with a cut and a kill; {items} items acknowledged");
}
