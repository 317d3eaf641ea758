//! `kv` on Raft beside etcd: three servers each on loopback, with disks and their usual settings.
//!
//! Clients are spread over the servers, and write keys of 16 bytes with values of 100. Both systems
//! sync each write before they answer. `ETCD` names the program if it is not on the path.
//!
//! ```text
//! cargo build --release -p kv
//! cargo bench -p evc-bench --features etcd --bench etcd
//! ```

use std::ops::Range;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_bench::table;
use evc_cluster::{Addresses, Server};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

#[path = "etcd/clients.rs"]
mod clients;
#[path = "pbft/processes.rs"]
mod processes;

use clients::{Client, System};

/// How long each system is measured in each of three rounds.
const ROUND: Duration = Duration::from_secs(4);

/// The number of keys at which memory is measured, and how many are written at once.
const KEYS: u64 = 1_000_000;
const KEYS_AT_ONCE: u64 = 100;

/// Three servers, and the addresses of their clients.
struct Cluster {
    system: System,
    servers: Vec<Server>,
    addresses: Vec<String>,
}

impl Cluster {
    fn start(system: System, folder: &Path) -> Self {
        let names = ["s1", "s2", "s3"];
        let places =
            names.map(|name| format!("{name} = \"127.0.0.1:1\"\n# {name} = \"127.0.0.1:1\"\n"));
        let all =
            Addresses::fresh(&format!("[locations]\n{}", places.concat())).expect("ports are free");
        let address = |name: &str| all.of(name).expect("it has an address").to_owned();
        let folder = folder.join(format!("{system:?}"));
        std::fs::create_dir(&folder).expect("the folder is new");
        std::fs::write(folder.join("raft.toml"), all.text()).expect("the folder can be written");
        let members = names.map(|name| format!("{name}=http://{}", address(name))).join(",");
        let start = |name: &str| {
            let clients = address(&format!("# {name}"));
            let (program, options) = match system {
                System::Kv => (
                    std::env::current_exe().expect("it has a path").with_file_name("../kv").into(),
                    format!("--config raft.toml --found --data . --node {name} --listen {clients}"),
                ),
                System::Etcd => (
                    std::env::var_os("ETCD").unwrap_or_else(|| "etcd".into()),
                    format!(
                        "--name {name} --initial-cluster {members} --listen-peer-urls http://{0} \
                         --initial-advertise-peer-urls http://{0} --log-level error \
                         --listen-client-urls http://{clients} --advertise-client-urls http://{clients}",
                        address(name)
                    ),
                ),
            };
            let mut command = Command::new(program);
            command.args(options.split(' ')).current_dir(&folder);
            Server::start(name, &command, &folder).expect("the program is installed")
        };
        let addresses = names.map(|name| address(&format!("# {name}"))).into();
        Self { system, servers: names.map(start).into(), addresses }
    }

    async fn connect(&self, client: usize) -> Client {
        let address = self.addresses.get(client % 3).expect("there are three");
        for _ in 0..600 {
            if let Ok(mut client) = Client::connect(self.system, address).await
                && client.write(0..1).await.is_ok()
            {
                return client;
            }
            sleep(Duration::from_millis(100)).await;
        }
        panic!("{:?} does not answer: {:?}", self.system, self.servers.first().map(Server::log));
    }

    fn processor_time(&self) -> Duration {
        self.servers.iter().map(|server| processes::processor_time(server.id())).sum()
    }

    /// Lets clients write for a round. Returns the processor time of all servers for a write, and
    /// the mean time that a client waits for one.
    async fn measure(&self, clients: Range<usize>) -> [Duration; 2] {
        let mut connected = Vec::new();
        for client in clients {
            connected.push(self.connect(client).await);
        }
        let count = connected.len() as u32;
        let before = self.processor_time();
        let end = Instant::now() + ROUND;
        let mut tasks = JoinSet::new();
        for (number, mut client) in (0..).zip(connected) {
            tasks.spawn(async move {
                let mut writes = 0;
                while Instant::now() < end {
                    let key = number * 1000 + u64::from(writes % 1000_u32);
                    client.write(key..key + 1).await.expect("no server fails");
                    writes += 1;
                }
                writes
            });
        }
        let writes: u32 = tasks.join_all().await.into_iter().sum();
        [(self.processor_time() - before) / writes, ROUND * count / writes]
    }

    /// Writes all keys, and returns the greatest resident memory of a server in KiB.
    async fn fill(&self) -> u64 {
        let mut tasks = JoinSet::new();
        for number in 0..10 {
            let mut client = self.connect(number as usize).await;
            let keys = number * KEYS / 10..(number + 1) * KEYS / 10;
            tasks.spawn(async move {
                for first in keys.step_by(KEYS_AT_ONCE as usize) {
                    client.write(first..first + KEYS_AT_ONCE).await.expect("no server fails");
                }
            });
        }
        tasks.join_all().await;
        let resident = self.servers.iter().map(|server| processes::resident_kib(server.id()));
        resident.max().expect("there are three")
    }
}

/// The medians of three rounds for each cluster. Each server gets the first client of one round.
async fn compare(clusters: &[Cluster; 2], clients: usize) -> [[f64; 2]; 2] {
    let mut rounds = [[Vec::new(), Vec::new()], [Vec::new(), Vec::new()]];
    for first in 0..3 {
        for (cluster, figures) in clusters.iter().zip(&mut rounds) {
            let measured = cluster.measure(first..first + clients).await;
            figures.iter_mut().zip(measured).for_each(|(all, time)| all.push(time));
        }
    }
    rounds.map(|figures| figures.map(|mut all| all.select_nth_unstable(1).1.as_secs_f64() * 1e6))
}

async fn run(folder: &Path) {
    let clusters = [System::Kv, System::Etcd].map(|system| Cluster::start(system, folder));
    let mut rows = Vec::new();
    let mut row = |name: &str, unit: &str, ours: f64, theirs: f64| {
        let both = format!("{ours:.0} and {theirs:.0} {unit}");
        rows.push([name.to_owned(), both, format!("{:.2}", ours / theirs)]);
    };
    let [[our_time, our_wait], [time, wait]] = compare(&clusters, 50).await;
    row("50 clients: processor time of a write", "µs", our_time, time);
    row("50 clients: wait for a write", "µs", our_wait, wait);
    let [[_, our_wait], [_, wait]] = compare(&clusters, 1).await;
    row("1 client: wait for a write", "µs", our_wait, wait);
    let [ours, theirs] = &clusters;
    let ours = ours.fill().await >> 10;
    let theirs = theirs.fill().await >> 10;
    row("1,000,000 keys: memory of a server", "MiB", ours as f64, theirs as f64);
    println!("{}", table(["three servers", "kv and etcd", "ratio"], &rows));
}

fn main() {
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("it can be made");
    evc_net::block_on(run(folder.path())).expect("there is a runtime");
}
