//! Generated servers are killed and started again while a client works: they apply the same
//! commands, and lose none.
//!
//! The client repeats itself until it has its answers, so the speed of the machine decides nothing.

#![allow(clippy::unwrap_used, reason = "a test ends at what it does not expect")]

#[allow(dead_code, reason = "a client needs only the messages")]
mod spec {
    include!(concat!(env!("OUT_DIR"), "/raft-server.rs"));
}

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use evc_cluster::{Addresses, Server};
use evc_net::{Client, Config, block_on};
use evc_runtime::{Datum, Fixed, Loc, Map, Value};

use spec::{Messages, Msg, Params};

const FOUNDERS: [&str; 3] = ["s1", "s2", "s3"];

/// Only a broken program takes so long.
const LIMIT: Duration = Duration::from_secs(120);

/// After so long without an answer the client asks again.
const PAUSE: Duration = Duration::from_millis(300);

/// How often it asks at most.
const TRIES: usize = 400;

/// More commands than the `interval` of the configuration: who misses them needs a snapshot.
const MANY: usize = 20;

/// What a server has applied at an index.
#[derive(Clone, Debug, PartialEq)]
enum Entry {
    Command { number: i64, sum: i64 },
    Members(BTreeSet<Loc>),
}

/// The servers, and what their client has heard.
struct Cluster {
    folder: PathBuf,
    running: BTreeMap<&'static str, Server>,
    client: Client<Messages>,
    /// The entries by their index, each with the servers that have told it.
    log: BTreeMap<i64, (Entry, BTreeSet<Loc>)>,
    /// The last command. All are different, and greater than those of the configuration.
    number: i64,
}

impl Cluster {
    async fn new(folder: PathBuf) -> Self {
        let path = folder.join("cluster.toml");
        let addresses = Addresses::fresh(include_str!("../../cluster.toml")).unwrap();
        std::fs::write(&path, addresses.text()).unwrap();
        let config = Config::read(&path).unwrap();
        let values = config.values(<Params>::NAMES).unwrap();
        let messages = Messages::of(&Fixed::new(<Params>::from_values(&values).unwrap())).unwrap();
        let client = Client::open(&config, Loc::new("client"), messages).await.unwrap();
        Self { folder, running: BTreeMap::new(), client, log: BTreeMap::new(), number: 100 }
    }

    fn start(&mut self, name: &'static str) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-node"));
        command.args(["--config", "cluster.toml", "--data", "data", "--node", name]);
        let server = Server::start(name, command.current_dir(&self.folder), &self.folder);
        self.running.insert(name, server.unwrap());
    }

    fn kill(&mut self, name: &str) {
        let mut server = self.running.remove(name).unwrap();
        assert!(server.is_running().unwrap(), "{name} has ended: {}", server.log().unwrap());
        server.kill().unwrap();
    }

    /// Sends a new command, and returns it.
    async fn request(&mut self, to: &str) -> i64 {
        self.number += 1;
        let request = Msg::Request(Value::Int(self.number));
        self.client.send(Loc::new(to), &request, LIMIT).await.unwrap();
        self.number
    }

    /// Listens until all of `servers` have applied such an entry, and returns its index; or until
    /// nothing is heard for a while.
    async fn listen(&mut self, servers: &[&str], is_it: impl Fn(&Entry) -> bool) -> Option<i64> {
        loop {
            let (from, header, body) = self.client.receive(PAUSE).await?;
            let (index, entry) = if header.to_string() == "applied" {
                let (index, number, sum) = <(i64, i64, i64)>::from_value(&body).unwrap();
                (index, Entry::Command { number, sum })
            } else {
                let (index, members) = <(i64, Map<Loc, ()>)>::from_value(&body).unwrap();
                (index, Entry::Members(members.iter().map(|(member, ())| *member).collect()))
            };
            let (known, by) = self.log.entry(index).or_insert((entry.clone(), BTreeSet::new()));
            assert_eq!(*known, entry, "{from} differs from {by:?} at {index}");
            by.insert(from);
            if is_it(&entry) && servers.iter().all(|server| by.contains(&Loc::new(server))) {
                return Some(index);
            }
        }
    }

    /// Sends commands until all of `servers` have applied one.
    async fn agree(&mut self, servers: &[&str]) {
        let last = self.log.keys().next_back().copied().unwrap_or_default();
        let first = self.number + 1;
        for to in servers.iter().cycle().take(TRIES) {
            self.request(to).await;
            let is_new =
                |entry: &Entry| matches!(entry, Entry::Command { number, .. } if *number >= first);
            if let Some(index) = self.listen(servers, is_new).await {
                assert!(index > last, "a new command has the index {index}, not after {last}");
                return;
            }
        }
        panic!("{servers:?} apply no command: see {}", self.folder.display());
    }

    /// Asks all servers for a change until one of them has applied it.
    async fn change(&mut self, change: Msg, members: &[&str]) {
        let wanted = Entry::Members(members.iter().map(|member| Loc::new(member)).collect());
        for _ in 0..TRIES {
            for to in self.running.keys() {
                self.client.send(Loc::new(to), &change, LIMIT).await.unwrap();
            }
            if self.listen(&[], |entry| *entry == wanted).await.is_some() {
                return;
            }
        }
        panic!("{members:?} do not become the members: see {}", self.folder.display());
    }

    /// Each sum contains all commands that were applied before it, and no command comes twice. The
    /// client may have missed some, whose servers were killed.
    fn check_sums(&self) {
        let mut before = 0;
        let mut numbers = BTreeSet::new();
        for (index, (entry, _)) in &self.log {
            if let Entry::Command { number, sum } = *entry {
                assert!(sum >= before + number, "{sum} at {index} lacks some of {before}");
                assert!(numbers.insert(number), "{number} is applied again at {index}");
                before = sum;
            }
        }
    }
}

async fn work_and_kill(folder: PathBuf) {
    let mut cluster = Cluster::new(folder).await;
    FOUNDERS.into_iter().for_each(|name| cluster.start(name));
    cluster.agree(&FOUNDERS).await;

    // One after the other, so the leader too, each while commands are under way.
    for victim in FOUNDERS {
        for to in FOUNDERS {
            cluster.request(to).await;
        }
        cluster.kill(victim);
        let others: Vec<_> = cluster.running.keys().copied().collect();
        for _ in 0..MANY {
            cluster.agree(&others).await;
        }
        cluster.start(victim);
        cluster.agree(&FOUNDERS).await;
    }

    FOUNDERS.into_iter().for_each(|name| cluster.kill(name));
    FOUNDERS.into_iter().for_each(|name| cluster.start(name));
    cluster.agree(&FOUNDERS).await;

    // In the end, one founder and the new member are a majority.
    let newcomer = Loc::new("s4");
    cluster.start("s4");
    cluster.change(Msg::Join(newcomer), &["s1", "s2", "s3", "s4"]).await;
    cluster.change(Msg::Leave(Loc::new("s1")), &["s2", "s3", "s4"]).await;
    cluster.kill("s1");
    cluster.agree(&["s2", "s3", "s4"]).await;
    cluster.kill("s2");
    cluster.agree(&["s3", "s4"]).await;

    let (_, (_, by)) = cluster.log.first_key_value().unwrap();
    assert!(!by.contains(&newcomer), "the new member has got the whole log, not a snapshot");
    cluster.check_sums();
}

#[test]
fn servers_survive_kills_and_changes_of_the_members() {
    let folder = std::env::temp_dir().join(format!("evc-raft-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    block_on(work_and_kill(folder.clone())).unwrap();
    std::fs::remove_dir_all(&folder).unwrap();
}
