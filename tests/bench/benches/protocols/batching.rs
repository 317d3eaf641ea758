//! The Paxos that batches, with as many nodes as the example without batches.

use evc_runtime::{Bag, Fixed, Function, Loc};

use crate::queue::Queue;

#[allow(dead_code, reason = "a module offers more than one program uses")]
mod spec {
    include!(concat!(env!("OUT_DIR"), "/batching.rs"));
}

/// The processes, as generated Rust.
pub struct Batching {
    queue: Queue<spec::Node<i64>>,
    replica: Loc,
    /// The last slot of which the client has heard.
    last: i64,
}

fn locations(names: &[&str]) -> Bag<Loc> {
    names.iter().map(|name| Loc::new(name)).collect()
}

impl Batching {
    /// Boots the processes.
    pub fn start() -> Self {
        let first = Loc::new("l1");
        let params = Fixed::new(spec::Params {
            cmdeq: Function::equality(),
            replicas: locations(&["r1", "r2"]),
            clients: locations(&["client"]),
            leaders: locations(&["l1", "l2"]),
            acceptors: locations(&["a1", "a2", "a3"]),
            rank: Function::new(move |leader| Ok(if leader == first { 1 } else { 2 })),
            patience: 0,
            history: 10_000,
        });
        let all = [&params.replicas, &params.leaders, &params.acceptors].into_iter().flatten();
        let at = |own| spec::at(&params, own).expect("no fault").expect("placed there");
        let mut queue = Queue::new(all.copied(), at, &spec::Msg::Boot);
        assert_eq!(queue.output(), None, "nothing is decided yet");
        Self { queue, replica: Loc::new("r1"), last: 0 }
    }

    /// Asks a replica for a command.
    pub fn submit(&mut self, cmd: i64) {
        self.queue.send(self.replica, spec::Msg::Submit(cmd));
    }

    /// Goes on until the client hears of a batch, and adds its commands if they are new.
    pub fn learn(&mut self, decided: &mut Vec<i64>) {
        let Some(spec::Msg::Perform(slot, batch)) = self.queue.output() else {
            panic!("an outstanding command is performed")
        };
        // Both replicas tell the client.
        if slot > self.last {
            self.last = slot;
            decided.extend(batch);
        }
    }
}
