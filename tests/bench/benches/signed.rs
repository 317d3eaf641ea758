//! What messages cost a node: with a signed value in each, which it has to verify, and without.
//! Values that were signed at one event share a signature.
//!
//! A node signs the values first, and this program keeps the frames. Then it writes them to another
//! node at once, as any node could that passes them on, and waits until that has taken all.

use std::fmt::Write;
use std::net::SocketAddr;
use std::ops::Range;
use std::thread;

use evc_bench::processor_time;
use evc_net::handshake::{self, AcceptPolicy, Hello, MessageId, Proof, RestartGuard, TAKEN};
use evc_net::{Cluster, Config, frame, signing};
use evc_runtime::{Effects, Fault, Loc, Process, Schema, Signed, Value};
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::Instant;

/// How many messages are signed at a time: fewer than may wait for a link.
const BATCH: i64 = 1000;

/// How many messages a round has, and how many rounds there are.
const MESSAGES: i64 = 20_000;
const ROUNDS: i64 = 5;

/// How many messages come again. The node remembers more.
const AGAIN: i64 = 5_000;

/// The private key of the first test in RFC 8032.
const KEY: &str = "-----BEGIN PRIVATE KEY-----\n\
                   MC4CAQAwBQYDK2VwBCIEIJ1hsZ3v/VpguoRK9JLsLMREScVpezJpGXA7rAMcrn9g\n\
                   -----END PRIVATE KEY-----\n";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Boot,
    /// Asks for signed values.
    Make(i64, i64),
    Plain(i64),
    Passed(Signed<i64>),
}

evc_runtime::schema! {
    /// The messages.
    struct Messages of Msg;
    0 make ["make"] "Int * Int" => Make(first, count),
    1 plain ["plain"] "Int" => Plain(n),
    2 passed ["passed"] "Int Signed" => Passed(value),
}

/// Signs numbers, and takes what comes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Node(Loc);

impl Process for Node {
    type Msg = Msg;

    fn step(&mut self, msg: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        if let Msg::Make(first, count) = msg {
            let client = Loc::new("client");
            let numbers = first..first + count;
            for n in numbers {
                fx.send(client, Msg::Passed(Signed::new(self.0, n)));
            }
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn main() {
    let config = config();
    let nodes = config.clone();
    thread::spawn(move || {
        let running = async {
            let node = |name| (Loc::new(name), Some(Node(Loc::new(name))));
            let nodes = vec![node("a"), node("b")];
            let config = &config;
            let cluster = Cluster::builder(config, Messages::new()).nodes(nodes).bind().await;
            cluster.expect("its ports are free").run().await.expect("it runs");
        };
        evc_net::block_on(running).expect("the system gives a runtime");
    });
    evc_net::block_on(measure(&nodes)).expect("the system gives a runtime");
}

async fn measure(config: &Config) {
    let mut plain = Vec::new();
    for n in 0..MESSAGES {
        plain.extend(framed(&Msg::Plain(n)));
    }
    let alone = make(config, 0..MESSAGES * ROUNDS + AGAIN, 1).await;
    let (new, again) = alone.split_at((MESSAGES * ROUNDS) as usize);
    let begin = MESSAGES * ROUNDS + AGAIN;
    let shared = make(config, begin..begin + MESSAGES * ROUNDS, BATCH).await;
    println!("| a node takes messages | each second | processor time for each |\n|---|---:|---:|");
    let rounds = (0..ROUNDS).map(|_| plain.clone()).collect();
    report("without signed values", MESSAGES, rounds, config).await;
    for (what, made) in
        [("with a signed value in each", new), ("with one of 1000 that share a signature", &shared)]
    {
        let rounds = made.chunks(MESSAGES as usize).map(<[_]>::concat).collect();
        report(what, MESSAGES, rounds, config).await;
    }
    let again = again.concat();
    take(config, &again).await;
    let rounds = (0..ROUNDS).map(|_| again.clone()).collect();
    report("with one that it has verified before", AGAIN, rounds, config).await;
}

/// Prints the median rate of some rounds, and the processor time of all threads, which does not
/// depend on what else the machine does.
async fn report(what: &str, messages: i64, rounds: Vec<Vec<u8>>, config: &Config) {
    let mut times = Vec::new();
    let before = processor_time();
    for round in rounds {
        let start = Instant::now();
        take(config, &round).await;
        times.push(start.elapsed());
    }
    let spent = (processor_time() - before).as_secs_f64() * 1e6;
    let each = spent / (messages * times.len() as i64) as f64;
    times.sort();
    let median = times.get(times.len() / 2).expect("there are rounds");
    let rate = messages as f64 / median.as_secs_f64();
    println!("| {what} | {rate:.0} | {each:.1} µs |");
}

/// Writes frames to `b`, and waits until it has taken all.
async fn take(config: &Config, frames: &[u8]) {
    let mut stream = introduce(config, "b").await;
    stream.write_all(frames).await.expect("the node reads");
    stream.shutdown().await.expect("the node reads");
    let answer = stream.read_u8().await;
    assert!(matches!(answer, Ok(TAKEN)), "the node takes everything: {answer:?}");
}

/// Frames with these numbers, which `a` has signed, so many at each event.
async fn make(config: &Config, numbers: Range<i64>, together: i64) -> Vec<Vec<u8>> {
    let own = config.named("client").expect("the configuration has it");
    let socket = TcpListener::bind(&own.address).await.expect("its port is free");
    let mut asking = introduce(config, "a").await;
    let ask = |first: i64| -> Vec<u8> {
        let events = (first..first + BATCH).step_by(together as usize);
        events.flat_map(|first| framed(&Msg::Make(first, together))).collect()
    };
    asking.write_all(&ask(numbers.start)).await.expect("the node reads");
    let (stream, _) = socket.accept().await.expect("the system accepts connections");
    let mut stream = BufReader::new(stream);
    let known = config.places.iter().map(|place| place.loc).collect();
    let fingerprint = Messages::new().fingerprint();
    let policy = AcceptPolicy {
        fingerprint,
        at: own.loc,
        known,
        restart_guard: RestartGuard::default(),
        acknowledging_run: None,
    };
    let accepted = handshake::accept(&mut stream, &policy, &Proof::NotAsked).await;
    accepted.expect("the node is one of the configuration");
    let mut frames = Vec::new();
    let mut payload = Vec::new();
    while numbers.start + (frames.len() as i64) < numbers.end {
        let more = frame::read(&mut stream, &mut payload).await;
        assert!(matches!(more, Ok(true)), "the node sends all: {more:?}");
        frames.push(frame::frame(|out| out.extend(&payload)).expect("it came in a frame"));
        let next = numbers.start + frames.len() as i64;
        if frames.len() as i64 % BATCH == 0 && next < numbers.end {
            asking.write_all(&ask(next)).await.expect("the node reads");
        }
    }
    frames
}

fn framed(msg: &Msg) -> Vec<u8> {
    frame::frame(|out| Messages::new().encode(msg, out)).expect("it is short")
}

/// A connection to a node as the client.
async fn introduce(config: &Config, to: &str) -> TcpStream {
    let to = config.named(to).expect("the configuration has it");
    let mut stream = loop {
        // The node may not have started yet.
        match TcpStream::connect(&to.address).await {
            Ok(stream) => break stream,
            Err(_) => tokio::task::yield_now().await,
        }
    };
    let fingerprint = Messages::new().fingerprint();
    let from = Loc::new("client");
    let hello = Hello { fingerprint, from, to: to.loc, first: MessageId::begin() };
    handshake::dial(&mut stream, hello).await.expect("the node accepts");
    stream
}

/// The locations on free ports, with a key for `a`.
fn config() -> Config {
    let folder = std::env::temp_dir().join(format!("evc-signed-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the system has a folder for such files");
    let key = folder.join("a.key");
    std::fs::write(&key, KEY).expect("the folder is new");
    let mut public = String::new();
    for byte in signing::public_key(&key).expect("it is a key") {
        write!(public, "{byte:02x}").expect("a string takes any text");
    }
    let sockets = [(); 3].map(|()| std::net::TcpListener::bind("127.0.0.1:0"));
    let free = sockets.map(|socket| socket.and_then(|socket| socket.local_addr()));
    let [a, b, client]: [SocketAddr; 3] = free.map(|address| address.expect("a port is free"));
    let text = format!(
        "only-inputs = false\nboot = false\nkeys = '{}/{{name}}.key'\n[locations]\na = '{a}'\nb = '{b}'\n\
         client = '{client}'\n[groups]\nexternal = ['client']\n[signers]\na = '{public}'\n",
        folder.display()
    );
    Config::parse("configuration", &text).expect("this program wrote it")
}
