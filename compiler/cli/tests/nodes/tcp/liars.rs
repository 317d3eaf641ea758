//! A replica that lies to the others over TCP, while clients use the service.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::sync::Barrier;
use std::thread;
use std::time::{Duration, Instant};

use evc_net::{Client, Config};
use evc_runtime::{Header, Loc, Schema, Value};
use evc_tests::Spec;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{evc, folder, root, run};

/// A service on four replicas, of which one may lie.
const SPEC: &str = "examples/pbft/pbft.evml";

const REPLICAS: [&str; 4] = ["r1", "r2", "r3", "r4"];

/// The one that lies.
const LIAR: &str = "r4";

const PARAMETERS: &str = r#"
[groups]
external = ["client"]

[parameters]
Op = "Int"
same_op = "(op =)"
Result = "Int"
same_result = "(op =)"
Value = "Int"
same_value = "(op =)"
first_value = "0"
perform = '\who. \n. \sum. (sum + n, sum + n)'
only_reads = '\n. n = 0'
replicas = "[r1; r2; r3; r4]"
faults = "1"
client = '\proxy. client'
patience = "20000"
views = "0"
requests = "0"
interval = "8"
window = "32"
"#;

/// How long a client waits for a result.
const PATIENCE: Duration = Duration::from_secs(60);

/// The replicas and some proxies, which have keys.
struct Service {
    folder: PathBuf,
    config: String,
    proxies: Vec<String>,
    nodes: Vec<Node>,
}

impl Service {
    /// Starts it. `liar` are the options of the replica that lies, and `traces` says whether all
    /// nodes record what happens.
    fn start(name: &str, proxies: usize, liar: &[&str], traces: bool) -> Self {
        let folder = folder(name);
        let proxies: Vec<String> = (1..=proxies).map(|number| format!("x{number}")).collect();
        let names = REPLICAS.into_iter().chain(proxies.iter().map(String::as_str));
        let places = names.clone().chain(["client"]);
        let places = places.map(|name| format!("{name} = \"127.0.0.1:{}\"\n", free_port()));
        let places: String = places.collect();
        let known = format!("proxies = \"{{{}}}\"\n", proxies.join("; "));
        let text = format!("[locations]\n{places}{PARAMETERS}{known}");
        let path = folder.join("service.toml");
        fs::write(&path, &text).expect("a new folder");
        let config = path.to_str().expect("a path is text").to_owned();
        let made = run(&["keys", "--config", &config]);
        let (_, signers) = made.out.split_once("[signers]").expect("it prints the table");
        fs::write(&path, format!("{text}\n[signers]{signers}")).expect("it can be written");
        let start = |name: &str| {
            let trace = folder.join(format!("{name}.jsonl"));
            let trace = trace.to_str().expect("a path is text");
            let command = ["run", SPEC, "--config", &config, "--node", name];
            let more = if name == LIAR { liar } else { &[] };
            let trace = if traces { &["--trace", trace][..] } else { &[] };
            let node = Node::start(&mut evc(&[&command, more, trace].concat()), &folder, name);
            wait_for("the node's start", || node.log().contains("listening at").then_some(()));
            node
        };
        let nodes = names.map(start).collect();
        Self { folder, config, proxies, nodes }
    }

    /// Adds 1 through every proxy, again and again, while `goes_on` says so of the number of
    /// results. Each has to be another sum: the replicas perform everything in one order.
    fn add(&self, mut goes_on: impl FnMut(usize) -> bool) -> usize {
        let text = fs::read_to_string(&self.config).expect("it was written");
        let config = Config::parse(&self.config, &text).expect("it is right");
        let schema = Spec::load(&root().join(SPEC)).program(&config).schema();
        let ask = schema.message(&Header::new(["ask"]), &Value::Int(1));
        let ask = ask.expect("the specification has this message");
        let mut sums = BTreeSet::new();
        let adding = async {
            let client = Client::open(&config, Loc::new("client"), schema).await;
            let mut client = client.expect("it can listen");
            for proxy in &self.proxies {
                client.send(Loc::new(proxy), &ask, PATIENCE).await.expect("the proxy runs");
            }
            while goes_on(sums.len()) {
                let told = client.receive(PATIENCE).await;
                let (proxy, _, sum) = told.unwrap_or_else(|| panic!("no result: {}", self.logs()));
                assert!(sums.insert(sum.clone()), "{sum} is the sum twice");
                client.send(proxy, &ask, PATIENCE).await.expect("the proxy runs");
            }
        };
        evc_net::block_on(adding).expect("the system gives a runtime");
        sums.len()
    }

    /// The greatest resident memory of an honest replica, in KiB.
    fn memory(&self) -> u64 {
        let honest = self.nodes.iter().filter(|node| REPLICAS.contains(&node.name.as_str()));
        let resident = honest.filter(|node| node.name != LIAR).map(|node| {
            let status = fs::read_to_string(format!("/proc/{}/status", node.id()));
            let status = status.expect("the node runs, and the system is Linux, which alone tells");
            let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
            let number = line.and_then(|line| line.trim().strip_suffix(" kB"));
            number.and_then(|number| number.parse().ok()).expect("Linux says it in this way")
        });
        resident.max().expect("there are honest replicas")
    }

    fn logs(&self) -> String {
        self.nodes.iter().map(|node| format!("{}:\n{}", node.name, node.log())).collect()
    }

    /// Ends the nodes, and replays their run, in which the properties are judged.
    fn retold(self) -> String {
        let Self { folder, config, nodes, .. } = self;
        let trace = |node: &Node| folder.join(format!("{}.jsonl", node.name)).display().to_string();
        let traces: Vec<String> = nodes.iter().map(trace).collect();
        drop(nodes);
        let replay = ["sim", SPEC, "--config", &config, "--check", "atomic", "--json", "--replay"];
        let traces: Vec<&str> = traces.iter().map(String::as_str).collect();
        let told = run(&[&replay[..], &traces].concat());
        assert_eq!(told.status, Some(0), "{}", told.err);
        told.out
    }
}

#[test]
#[ignore = "slow"]
fn a_liar_among_four_replicas_changes_nothing() {
    let service = Service::start("liar", 2, &["--byzantine", LIAR, "--seed", "1"], true);
    assert!(service.add(|results| results < 8) >= 8);
    let told = service.retold();
    let (first, steps) = told.split_once('\n').expect("a trace has lines");
    // The nodes may have ended with messages in flight.
    assert_eq!(first.replace(r#","cut":true"#, ""), r#"{"trace":{"version":6,"liars":["r4"]}}"#);
    assert!(steps.contains(r#""liar":"r4""#), "it has sent something");
    for claim in [r#""agreement","kind":"guarantee""#, r#""atomic","kind":"let""#] {
        let held = format!(r#"{{"claim":{claim},"verdict":"held""#);
        assert!(steps.contains(&held), "{}", steps.lines().last().unwrap_or_default());
    }
}

/// What a service does in a while.
struct Measured {
    /// How many results clients got in a second.
    rate: f64,
    /// The greatest memory of an honest replica after a quarter of the time and at the end, in KiB.
    memory: [u64; 2],
}

/// Uses a service for some seconds, from when all are `ready`. `liar` are the options of `r4`.
#[expect(clippy::disallowed_methods, reason = "it measures the time")]
fn measure(name: &str, liar: &[&str], seconds: f64, ready: &Barrier) -> Measured {
    let service = Service::start(name, 8, liar, false);
    service.add(|results| results < 16);
    ready.wait();
    let start = Instant::now();
    let mut early = None;
    let results = service.add(|_| {
        let passed = start.elapsed().as_secs_f64();
        if passed > seconds / 4.0 {
            early.get_or_insert_with(|| service.memory());
        }
        passed < seconds
    });
    let rate = results as f64 / start.elapsed().as_secs_f64();
    let memory = [early.expect("there are results after a quarter"), service.memory()];
    ready.wait();
    Measured { rate, memory }
}

/// What a liar costs the others, compared with a fourth honest replica. Both services run at the
/// same time, so that other programs slow down both. `.ci/figures a_minute_with_a_liar` runs it.
#[test]
#[ignore = "needs a machine of its own"]
fn a_minute_with_a_liar_costs_a_fifth_at_most() {
    let ready = Barrier::new(2);
    let run = |name, liar: &'static [&str]| measure(name, liar, 60.0, &ready);
    let (honest, lied_to) = thread::scope(|scope| {
        let honest = scope.spawn(|| run("honest minute", &[]));
        let lied_to = run("lying minute", &["--byzantine", LIAR]);
        (honest.join().expect("the service works"), lied_to)
    });
    for (name, Measured { rate, memory: [early, late] }) in
        [("four honest replicas", &honest), ("one liar", &lied_to)]
    {
        println!("{name}: {rate:.1} results a second, {early} KiB early, {late} KiB at the end");
        assert!(*late < early + early / 4, "the memory grows");
    }
    assert!(lied_to.rate >= 0.8 * honest.rate, "the liar slows the others down");
}

const ANERIS: &str = "examples/byzantine-aneris/byzantine-aneris.evml";

/// A running service of seven servers, the last of which starts late.
struct Aneris {
    folder: PathBuf,
    config: String,
}

impl Aneris {
    /// The example with keys, on free ports.
    fn new(name: &str) -> Self {
        let example = root().join("examples/byzantine-aneris/lossy.toml");
        let text = fs::read_to_string(example).expect("the example is there");
        let text = (7651..=7660).fold(text, |text, port| {
            text.replace(&format!("127.0.0.1:{port}"), &format!("127.0.0.1:{}", free_port()))
        });
        // Nothing is lost, and slow machines need the time for other things.
        let text = text.replace("patience = \"250\"", "patience = \"5000\"");
        let folder = folder(name);
        let path = folder.join("aneris.toml");
        fs::write(&path, &text).expect("a new folder");
        let config = path.to_str().expect("a path is text").to_owned();
        let made = run(&["keys", "--config", &config]);
        let (_, signers) = made.out.split_once("[signers]").expect("it prints the table");
        fs::write(&path, format!("{text}\n[signers]{signers}")).expect("it can be written");
        Self { folder, config }
    }

    fn start(&self, name: &str, nodes: &[&str], more: &[&str]) -> Node {
        let chosen: Vec<_> = nodes.iter().flat_map(|node| ["--node", node]).collect();
        let command = ["run", ANERIS, "--config", &self.config, "--without-peers"];
        let node =
            Node::start(&mut evc(&[&command, &chosen[..], more].concat()), &self.folder, name);
        wait_for("the servers' start", || {
            (node.log().matches("listening at").count() == nodes.len()).then_some(())
        });
        node
    }

    /// Sends something that `from` has signed to a replica.
    fn broadcast(&self, from: &str, to: &str, wish: &str) {
        let send = ["send", ANERIS, "--config", &self.config, "--from", from, "--to", to];
        let signed = format!("signed {from} {wish}");
        let sent = run(&[&send[..], &["broadcast", &signed]].concat());
        assert_eq!(sent.status, Some(0), "{}", sent.err);
    }
}

/// What a replica has delivered to its client, in order.
fn delivered(servers: &Node, link: &str) -> Vec<String> {
    let told = servers.out();
    let own = told.lines().filter_map(|line| line.strip_prefix(link));
    own.map(str::to_owned).collect()
}

#[test]
#[ignore = "slow"]
fn a_running_service_changes_to_a_consensus_that_bears_liars() {
    let aneris = Aneris::new("byzantine aneris");
    let trace = aneris.folder.join("servers.jsonl");
    let trace = trace.to_str().expect("a path is text");
    let honest = ["s1", "s2", "s3", "s4", "s5", "s6"];
    let servers = aneris.start("servers", &honest, &["--trace", trace]);
    let [first, second] = ["s1 -> c1  deliver ", "s2 -> c2  deliver "];
    let wait = |wish: &str| {
        wait_for(wish, || {
            let both = [first, second].map(|link| delivered(&servers, link));
            both.iter().all(|told| told.iter().any(|told| told.contains(wish))).then_some(())
        });
    };
    aneris.broadcast("c1", "s1", "(1, inr 10)");
    wait("signed c1 (1, inr 10)");
    aneris.broadcast("monitor", "s2", "(1, inl `4/5`)");
    wait("signed monitor (1, inl `4/5`)");
    let liar = aneris.start("liar", &["s7"], &["--byzantine", "s7", "--seed", "3"]);
    for number in 1..=5 {
        aneris.broadcast("c2", "s2", &format!("({number}, inr {number})"));
        aneris.broadcast("c1", "s1", &format!("({}, inr {number})", number + 1));
    }
    wait("signed c2 (5, inr 5)");
    wait("signed c1 (6, inr 5)");
    assert!(!liar.log().contains("ERROR"), "{}", liar.log());
    let these = delivered(&servers, first);
    let those = delivered(&servers, second);
    assert!(these.iter().zip(&those).all(|(this, that)| this == that), "{these:?}\n{those:?}");
    let trace = fs::read_to_string(trace).expect("the servers write it");
    assert!(trace.contains(r#""header":["byzantine_aneris","ff_decision"]"#));
}
