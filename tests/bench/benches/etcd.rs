//! `kv` on Raft beside etcd: three servers each on loopback, with disks and their usual settings.
//!
//! Clients are spread over the servers, and write keys of 16 bytes with values of 100. Both systems
//! sync each write before they answer. `KV` and `ETCD` can name the programs, by absolute paths.
//! Slow disks and failovers need strace and user namespaces. With the argument `failovers`, only
//! those are measured.
//!
//! If `KV_BEFORE` names another build of `kv`, that takes the place of etcd. The speed of etcd
//! varies too much between runs to compare two builds by their ratios to it.
//!
//! ```text
//! cargo build --release -p kv
//! cargo bench -p evc-bench --features etcd --bench etcd
//! ```

use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use evc_bench::table;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

#[path = "etcd/clients.rs"]
mod clients;
#[path = "etcd/failover.rs"]
mod failover;
#[path = "pbft/processes.rs"]
mod processes;
#[path = "etcd/servers.rs"]
mod servers;

use clients::{Client, System};
use failover::Fault;
use servers::{Hardware, Servers};

/// How long each system is measured in each of three rounds.
const ROUND: Duration = Duration::from_secs(4);

/// The number of keys at which memory is measured, and how many are written at once.
const KEYS: u64 = 1_000_000;
const KEYS_AT_ONCE: u64 = 100;

/// The length of most values, and of those on narrow links.
const VALUE_BYTES: usize = 100;
const LONG_VALUE_BYTES: usize = 100_000;

/// The call that a client repeats.
#[derive(Clone, Copy)]
enum Call {
    Read,
    Write { bytes: usize },
}

/// The servers of a system.
struct Cluster {
    system: System,
    servers: Servers,
}

impl Cluster {
    async fn connect(&self, client: usize) -> Client {
        let address = self.servers.addresses.get(client % 3).expect("there are three");
        for _ in 0..600 {
            if let Ok(mut client) = Client::connect(self.system, address).await
                && client.write(0..1, VALUE_BYTES).await.is_ok()
            {
                return client;
            }
            sleep(Duration::from_millis(100)).await;
        }
        panic!("{:?} does not answer:\n{}", self.system, self.servers.logs());
    }

    fn processor_time(&self) -> Duration {
        self.servers.processes.iter().map(|server| processes::processor_time(server.id())).sum()
    }

    /// Lets clients call for a round. Returns the processor time of all servers for a call, and
    /// the mean time that a client waits for one.
    async fn measure(&self, clients: Range<usize>, call: Call) -> [Duration; 2] {
        let mut connected = Vec::new();
        for client in clients {
            connected.push(self.connect(client).await);
        }
        let count = connected.len() as u32;
        let before = self.processor_time();
        let begun = Instant::now();
        let mut tasks = JoinSet::new();
        for (number, mut client) in (0..).zip(connected) {
            tasks.spawn(async move {
                let mut calls = 0;
                while begun.elapsed() < ROUND {
                    let key = number * 1000 + u64::from(calls % 1000_u32);
                    let called = match call {
                        Call::Read => client.read(key).await,
                        Call::Write { bytes } => client.write(key..key + 1, bytes).await,
                    };
                    called.expect("no server fails");
                    calls += 1;
                }
                calls
            });
        }
        let calls: u32 = tasks.join_all().await.into_iter().sum();
        [(self.processor_time() - before) / calls, begun.elapsed() * count / calls]
    }

    /// Writes all keys, and returns the greatest resident memory of a server in KiB.
    async fn fill(&self) -> u64 {
        let mut tasks = JoinSet::new();
        for number in 0..10 {
            let mut client = self.connect(number as usize).await;
            let keys = number * KEYS / 10..(number + 1) * KEYS / 10;
            tasks.spawn(async move {
                for first in keys.step_by(KEYS_AT_ONCE as usize) {
                    client
                        .write(first..first + KEYS_AT_ONCE, VALUE_BYTES)
                        .await
                        .expect("no server fails");
                }
            });
        }
        tasks.join_all().await;
        let resident =
            self.servers.processes.iter().map(|server| processes::resident_kib(server.id()));
        resident.max().expect("there are three")
    }
}

/// The medians of three rounds for each cluster. Each server gets the first client of one round.
async fn compare(clusters: &[Cluster; 2], clients: usize, call: Call) -> [[f64; 2]; 2] {
    let mut rounds = [[Vec::new(), Vec::new()], [Vec::new(), Vec::new()]];
    for first in 0..3 {
        for (cluster, figures) in clusters.iter().zip(&mut rounds) {
            let measured = cluster.measure(first..first + clients, call).await;
            for (all, time) in figures.iter_mut().zip(measured) {
                all.push(time);
            }
        }
    }
    rounds.map(|figures| figures.map(|mut all| all.select_nth_unstable(1).1.as_secs_f64() * 1e6))
}

/// Measures clusters without faults. `row` takes a name, a unit, and the figures of both systems.
async fn compare_healthy(folder: &Path, mut row: impl FnMut(&str, &str, f64, f64)) {
    let start = |hardware| {
        System::compared()
            .map(|system| Cluster { system, servers: Servers::start(system, hardware, folder) })
    };
    let clusters = start(Hardware::Native);
    let write = Call::Write { bytes: VALUE_BYTES };
    let [[our_time, our_wait], [time, wait]] = compare(&clusters, 50, write).await;
    row("50 clients: processor time of a write", "µs", our_time, time);
    row("50 clients: wait for a write", "µs", our_wait, wait);
    let [[_, our_wait], [_, wait]] = compare(&clusters, 1, write).await;
    row("1 client: wait for a write", "µs", our_wait, wait);
    let [ours, theirs] = &clusters;
    let ours = ours.fill().await >> 10;
    let theirs = theirs.fill().await >> 10;
    row("1,000,000 keys: memory of a server", "MiB", ours as f64, theirs as f64);
    drop(clusters);
    for (hardware, name, bytes) in [
        (Hardware::SlowDisks, "syncs of 20 ms", VALUE_BYTES),
        (Hardware::NarrowLinks, "links of 1 MB/s", LONG_VALUE_BYTES),
    ] {
        let clusters = start(hardware);
        let [[_, our_wait], [_, wait]] = compare(&clusters, 1, Call::Write { bytes }).await;
        row(&format!("{name}: wait for a write of {bytes} bytes"), "µs", our_wait, wait);
        let [[_, our_wait], [_, wait]] = compare(&clusters, 1, Call::Read).await;
        row(&format!("{name}: wait for a read"), "µs", our_wait, wait);
    }
}

async fn run(folder: &Path) {
    let mut rows = Vec::new();
    let mut row = |name: &str, unit: &str, ours: f64, theirs: f64| {
        let both = format!("{ours:.0} and {theirs:.0} {unit}");
        rows.push([name.to_owned(), both, format!("{:.2}", ours / theirs)]);
    };
    if std::env::args().all(|argument| argument != "failovers") {
        compare_healthy(folder, &mut row).await;
    }
    for (fault, name) in [(Fault::Kill, "killed leader"), (Fault::HungDisk, "leader's disk hangs")]
    {
        let [ours, theirs] = failover::compare(fault, folder).await;
        row(&format!("{name}: time without answers"), "ms", ours, theirs);
    }
    let systems = System::compared().map(System::name).join(" and ");
    println!("{}", table(["three servers", &systems, "ratio"], &rows));
}

fn main() {
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("it can be made");
    evc_net::block_on(run(folder.path())).expect("there is a runtime");
}
