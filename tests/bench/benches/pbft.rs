//! The cost of tolerating liars: `examples/pbft`, with four replicas that are a process
//! each, and clients that ask for one thing after the other, in signed requests of 1 kB.
//!
//! Each replica has to check the signature of each request. The same run measures what that costs
//! alone, so how many answers these checks would allow. The two take turns, because machines are
//! slower at times. All is measured over TCP, and again over Unix sockets.
//!
//! Each part takes ten seconds, or as many as `EVC_SECONDS` says. If `EVC_SOAK_SECONDS` is set, the
//! program looks at the memory of the replicas instead, for so long. One of them is stopped twice,
//! for a third of that time together. The program fails if their memory grows.

use std::sync::Arc;
use std::time::Duration;

use evc_net::{Cluster, Config};
use evc_runtime::{Fixed, Function, Loc};

#[path = "pbft/checks.rs"]
mod checks;
#[path = "pbft/clients.rs"]
mod clients;
#[path = "pbft/configuration.rs"]
mod configuration;
#[path = "pbft/memory.rs"]
mod memory;
#[path = "pbft/processes.rs"]
mod processes;
#[path = "network/programs.rs"]
mod programs;

/// The specification, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod pbft {
    include!(concat!(env!("OUT_DIR"), "/pbft.rs"));
}

use checks::Checks;
use clients::{Clients, Work};
use configuration::{CLIENTS, REPLICAS, Sockets, proxies};
use programs::Nodes;

type Op = Arc<str>;
type Messages = pbft::Messages<Op, i64, i64>;
type Msg = pbft::Msg<Op, i64, i64>;

/// After what time messages are repeated. A view is given up after twice that time.
const PATIENCE_MS: u64 = 500;

/// In how many turns each part is measured.
const TURNS: u32 = 5;

fn main() {
    if let Some((_, config, locs)) = programs::role() {
        let config = Config::parse("configuration", &config).expect("this program wrote it");
        let work = async { cluster(&config, &locs).await.run().await.expect("it runs") };
        return evc_net::block_on(work).expect("the system gives a runtime");
    }
    let seconds = |name| {
        let text = std::env::var(name).ok()?;
        Some(Duration::from_secs(text.parse().expect("it must be a number of seconds")))
    };
    match seconds("EVC_SOAK_SECONDS") {
        Some(time) => memory::watch(&System::start(Sockets::Tcp), time),
        None => {
            let time = seconds("EVC_SECONDS").unwrap_or(Duration::from_secs(10));
            measure(Sockets::Tcp, time);
            measure(Sockets::Unix, time);
        }
    }
}

/// The nodes at these locations. The service counts requests.
async fn cluster(config: &Config, locs: &[String]) -> Cluster<pbft::Node<Op, i64, i64>, Messages> {
    let count = |count: i64| Ok((count + 1, count + 1));
    let params = Fixed::new(pbft::Params {
        same_op: Function::equality(),
        same_result: Function::equality(),
        same_value: Function::equality(),
        first_value: 0,
        perform: Function::new(move |_| Ok(Function::new(move |_| Ok(Function::new(count))))),
        only_reads: Function::new(|_| Ok(false)),
        replicas: REPLICAS.map(Loc::new).to_vec(),
        faults: 1,
        proxies: proxies().iter().map(|name| Loc::new(name)).collect(),
        client: Function::new(|proxy| Ok(clients::client_of(proxy))),
        patience: PATIENCE_MS.cast_signed(),
        views: 0,
        requests: 0,
        interval: 4,
        window: 8,
    });
    let at = |name: &String| {
        let loc = Loc::new(name);
        (loc, pbft::at(&params, loc).expect("all parameters are defined there"))
    };
    let nodes = locs.iter().map(at);
    Cluster::builder(config, Messages::new()).nodes(nodes).bind().await.expect("its ports are free")
}

/// The replicas, and the clients, which are all in this program.
struct System {
    replicas: Vec<Nodes>,
    clients: Clients,
}

impl System {
    fn start(sockets: Sockets) -> Self {
        let text = configuration::text(sockets);
        let replicas = REPLICAS.map(|name| Nodes::start("pbft", &text, &[name])).into();
        let config = Config::parse("configuration", &text).expect("this program wrote it");
        Self { replicas, clients: Clients::start(&config) }
    }

    /// How much processor time the replicas and the clients have taken.
    fn processor_time(&self) -> Duration {
        let replicas = self.replicas.iter().map(|nodes| processes::processor_time(nodes.id()));
        evc_bench::processor_time() + replicas.sum::<Duration>()
    }
}

/// What the checks of signatures take, and the work of some clients in turns with them.
struct Turns {
    /// How much processor time the checks for one answer take.
    checks: Duration,
    processors: usize,
    work: Work,
    /// How much processor time all have taken for an answer.
    each: Duration,
}

impl Turns {
    fn measure(system: &System, clients: u8, time: Duration) -> Self {
        system.clients.work(clients, time / 10);
        let mut work = Work::default();
        let mut checks = Duration::ZERO;
        let mut spent = Duration::ZERO;
        let mut processors = 0;
        for _ in 0..TURNS {
            let measured = Checks::measure();
            (checks, processors) = (checks + measured.each, measured.processors);
            let before = system.processor_time();
            work.continue_with(system.clients.work(clients, time / TURNS));
            spent += system.processor_time() - before;
        }
        let each = spent / work.answers();
        Self { checks: checks * REPLICAS.len() as u32 / TURNS, processors, work, each }
    }
}

/// Measures the speed with many clients and with one, and then without the first primary.
fn measure(sockets: Sockets, time: Duration) {
    let mut system = System::start(sockets);
    println!("Over {sockets:?}:\n");
    println!("| clients | answers/s | checks alone allow | p50 | p99 | processor time for each |");
    println!("|---|---:|---:|---:|---:|---:|");
    for clients in [CLIENTS, 1] {
        let Turns { checks, processors, work, each } = Turns::measure(&system, clients, time);
        let rate = work.rate();
        let limit = processors as f64 / checks.as_secs_f64();
        let half = work.quantile(0.5);
        let most = work.quantile(0.99);
        let each = each.as_micros();
        println!(
            "| {clients} | {rate:.0} | {limit:.0} | {half:.2} ms | {most:.2} ms | {each} µs |"
        );
    }
    drop(system.replicas.remove(0));
    let silence = system.clients.work(CLIENTS, time).silence().as_millis();
    let view = 2 * PATIENCE_MS;
    let rate = system.clients.work(CLIENTS, time).rate();
    println!("\nWithout the primary, there was no answer for {silence} ms. A view has {view} ms.");
    println!("In the next view, there were {rate:.0} answers/s.\n");
}
