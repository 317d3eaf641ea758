//! Clients that ask for one thing after the other, each through its proxy.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Duration;

use evc_net::{Config, EmbeddedClient};
use evc_runtime::Loc;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::{Instant, timeout};

use crate::configuration::{GROUPS, proxies};
use crate::{Messages, Msg, Op, cluster};

/// How many bytes a request has.
const REQUEST_BYTES: usize = 1000;

/// For how long an answer may be missing.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(60);

/// What clients have seen.
#[derive(Default)]
pub struct Work {
    pub time: Duration,
    /// When each answer came, and how long it took.
    answers: Vec<(Duration, Duration)>,
}

impl Work {
    /// Adds what others have seen at the same time.
    fn join(&mut self, others: Self) {
        self.time = self.time.max(others.time);
        self.answers.extend(others.answers);
    }

    /// Adds what was seen later.
    pub fn continue_with(&mut self, later: Self) {
        let after = |(at, took)| (self.time + at, took);
        self.answers.extend(later.answers.into_iter().map(after));
        self.time += later.time;
    }

    pub fn answers(&self) -> u32 {
        self.answers.len() as u32
    }

    pub fn rate(&self) -> f64 {
        f64::from(self.answers()) / self.time.as_secs_f64()
    }

    /// The time in which that share of the answers came, in milliseconds.
    pub fn quantile(&self, share: f64) -> f64 {
        let mut times: Vec<_> = self.answers.iter().map(|(_, took)| *took).collect();
        times.sort_unstable();
        let index = (times.len() as f64 * share) as usize;
        times.get(index).expect("there are answers").as_secs_f64() * 1e3
    }

    /// The longest time without an answer.
    pub fn silence(&self) -> Duration {
        let mut times: Vec<_> = self.answers.iter().map(|(at, _)| *at).collect();
        times.push(Duration::ZERO);
        times.sort_unstable();
        let pauses = times.iter().zip(times.iter().skip(1)).map(|(one, next)| *next - *one);
        pauses.max().expect("there are answers")
    }
}

/// Says how many clients should work, and for how long.
type Order = (usize, Duration);

/// All clients, which share some threads.
pub struct Clients(Vec<(UnboundedSender<Order>, Receiver<Work>)>);

impl Clients {
    /// Starts them, and their proxies.
    pub fn start(config: &Config) -> Self {
        let start = |group| {
            let (orders, ordered) = unbounded_channel();
            let (done, works) = channel();
            let config = config.clone();
            std::thread::spawn(move || {
                evc_net::block_on(serve(&config, group, ordered, done)).expect("it can be run");
            });
            (orders, works)
        };
        Self((0..GROUPS).map(start).collect())
    }

    /// Has so many clients work for that time, and waits for the last answers.
    pub fn work(&self, clients: u8, time: Duration) -> Work {
        for (group, (orders, _)) in self.0.iter().enumerate() {
            let share = (0..usize::from(clients)).filter(|client| client % GROUPS == group);
            orders.send((share.count(), time)).expect("the clients live");
        }
        let mut all = Work::default();
        for (_, works) in self.0.iter() {
            all.join(works.recv().expect("the clients live"));
        }
        all
    }
}

/// Runs the clients and proxies of a group, until nobody can give orders.
async fn serve(
    config: &Config,
    group: usize,
    mut orders: UnboundedReceiver<Order>,
    done: Sender<Work>,
) {
    let own: Vec<String> = proxies().into_iter().skip(group).step_by(GROUPS).collect();
    let mut cluster = cluster(config, &own).await;
    let node = cluster.client(config, Loc::new(&format!("client{group}"))).await;
    let mut node = node.expect("its port is free");
    tokio::spawn(cluster.run());
    let request: Op = "r".repeat(REQUEST_BYTES).into();
    while let Some((clients, time)) = orders.recv().await {
        let proxies: Vec<Loc> = own.iter().take(clients).map(|name| Loc::new(name)).collect();
        if done.send(work(&mut node, &request, &proxies, time).await).is_err() {
            return;
        }
    }
}

async fn work(
    node: &mut EmbeddedClient<Messages>,
    request: &Op,
    proxies: &[Loc],
    time: Duration,
) -> Work {
    let ask = |node: &mut EmbeddedClient<Messages>, proxy| {
        node.send(proxy, &Msg::Ask(Arc::clone(request))).expect("the proxy takes it");
        Instant::now()
    };
    let start = Instant::now();
    let mut asked: BTreeMap<Loc, Instant> =
        proxies.iter().map(|proxy| (*proxy, ask(node, *proxy))).collect();
    let mut answers = Vec::new();
    while !asked.is_empty() {
        let answer = timeout(ANSWER_TIME_MAX, node.receive()).await;
        let (proxy, _) = answer.expect("there is an answer").expect("the nodes run");
        let now = Instant::now();
        answers.push((now - start, now - asked.remove(&proxy).expect("it was asked")));
        if start.elapsed() < time {
            asked.insert(proxy, ask(node, proxy));
        }
    }
    Work { time: start.elapsed(), answers }
}

/// The external location that gets the results of a proxy. Others get none, but nodes compute it
/// for all locations.
pub fn client_of(at: Loc) -> Loc {
    let number = at.name().trim_start_matches(char::is_alphabetic).parse();
    let number: usize = number.expect("all names end with a number");
    Loc::new(&format!("client{}", (number + GROUPS - 1) % GROUPS))
}
