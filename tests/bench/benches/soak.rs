//! Whether nodes need no more memory the longer they run: three of them under load for ten minutes,
//! or for as many seconds as `EVC_SOAK_SECONDS` says.
//!
//! The specification remembers one value, and every write starts a sub-process that ends. So what
//! grows is a leak: of the specification's sub-processes, of the generated code or of `evc_net`.
//! The program fails if there is one.

use std::time::Duration;

use evc_net::{Cluster, Config};
use evc_runtime::{Fixed, Loc};
use tokio::time::Instant;

#[path = "network/client.rs"]
mod client;
#[path = "network/frames.rs"]
mod frames;
#[path = "network/programs.rs"]
mod programs;

/// The specification, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod register {
    include!(concat!(env!("OUT_DIR"), "/register.rs"));
}

use client::{Beginning, Client};
use programs::Nodes;
use register::{Messages, Msg, Params};

const NODES: [&str; 3] = ["n1", "n2", "n3"];

/// How long it takes if nobody says otherwise.
const SECONDS: u64 = 600;

/// How many writes are outstanding.
const OUTSTANDING: i64 = 64;

/// How often it is looked at the memory.
const LOOKS: u32 = 20;

/// After so many looks a process has all the memory that it needs.
const LOOKS_TO_BEGIN: usize = 2;

/// How much more memory than then is no leak, in KiB: what an allocator does with its pages.
const SLACK_KIB: u64 = 1024;

fn main() {
    if let Some((_, config, locs)) = programs::role() {
        let config = Config::parse("configuration", &config).expect("this program wrote it");
        return serve(&config, &locs);
    }
    let seconds = std::env::var("EVC_SOAK_SECONDS").map_or(SECONDS, |text| {
        text.parse().expect("EVC_SOAK_SECONDS must be a number of seconds")
    });
    let looks = evc_net::block_on(soak(Duration::from_secs(seconds)));
    let looks = looks.expect("the system gives a runtime");
    let begin = looks.get(LOOKS_TO_BEGIN).expect("there are more");
    let end = looks.last().expect("there are some");
    for ((node, begin), end) in NODES.iter().zip(begin).zip(end) {
        assert!(
            *end <= begin + SLACK_KIB,
            "the memory of {node} grows: {begin} KiB early, {end} KiB at the end"
        );
    }
    println!("\nThe memory is flat.");
}

/// Keeps the nodes busy for that long; the memory of each, from time to time.
async fn soak(duration: Duration) -> Vec<[u64; 3]> {
    let config = programs::config(&NODES);
    let processes = NODES.map(|name| Nodes::start("register", &config, &[name]));
    let config = Config::parse("configuration", &config).expect("this program wrote it");
    let nodes = NODES.map(Loc::new);
    let mut client = Client::open(&config, Messages::new(), Beginning::Handshake, &nodes).await;
    let write = |client: &mut Client<Messages>, number: i64| {
        let to = nodes.get(number as usize % nodes.len()).expect("it is one of them");
        client.send(*to, &Msg::Write(number, -number));
    };
    println!("| time | decisions | {} |\n|---:|---:|---:|---:|---:|", NODES.join(" | "));
    let start = Instant::now();
    let mut looks = Vec::new();
    for number in 1..=OUTSTANDING {
        write(&mut client, number);
    }
    let mut asked = OUTSTANDING;
    let mut written = 0_u64;
    while looks.len() < LOOKS as usize {
        client.flush().await;
        let mut next = Some(client.receive().await);
        while let Some(msg) = next {
            let Msg::Written(_) = msg else { panic!("to the client: {msg:?}") };
            written += 1;
            asked += 1;
            write(&mut client, asked);
            next = client.received();
        }
        if start.elapsed() >= duration * (looks.len() as u32 + 1) / LOOKS {
            let memory = processes.each_ref().map(|process| resident_kib(process.id()));
            let [one, two, three] = memory;
            let seconds = start.elapsed().as_secs_f64();
            println!("| {seconds:.0} s | {written} | {one} KiB | {two} KiB | {three} KiB |");
            looks.push(memory);
        }
    }
    looks
}

/// The resident memory of a process.
fn resident_kib(process: u32) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status"));
    let status = status.expect("the process lives, and the system is Linux, which alone tells");
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let number = line.and_then(|line| line.trim().strip_suffix(" kB"));
    number.and_then(|number| number.parse().ok()).expect("Linux says it in this way")
}

/// Runs the nodes of one process until it is ended.
fn serve(config: &Config, locs: &[String]) {
    let nodes = NODES.iter().map(|name| Loc::new(name)).collect();
    let params = Fixed::new(Params { nodes, client: Loc::new("client") });
    let at = |name: &String| {
        let loc = Loc::new(name);
        (loc, register::at(&params, loc).expect("no fault"))
    };
    let nodes = locs.iter().map(at);
    Cluster::builder(config, Messages::new()).nodes(nodes).run().expect("it runs");
}
