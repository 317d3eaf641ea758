//! Our Paxos: two replicas, two leaders and three acceptors, as in its example.

use evc_runtime::{Loc, Process, Schema};

use crate::batching::Batching;
use crate::cluster::Cluster;
use crate::queue::Queue;
use crate::systems::{Paxos, System};

/// The processes of the example.
pub struct Ours<P: Process> {
    queue: Queue<P>,
    replica: Loc,
    /// The last slot of which the client has heard.
    last: i64,
}

type Msg = <Paxos as System>::Msg;

/// Processes of generated Rust.
pub fn start(system: &Paxos) -> Ours<impl Process<Msg = Msg>> {
    let places = system.example().config.internal();
    let mut queue = Queue::new(places, |own| system.generated(own), &system.schema().boot());
    assert_eq!(queue.output(), None, "nothing is decided yet");
    Ours { queue, replica: Loc::new("r1"), last: 0 }
}

impl<P: Process<Msg = Msg>> Cluster for Ours<P> {
    fn propose(&mut self, cmd: i64) {
        self.queue.send(self.replica, Msg::Request(cmd));
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        let msg = self.queue.output().expect("something is outstanding");
        let (slot, cmd) = Paxos::told(&msg);
        // Both replicas tell the client.
        if slot > self.last {
            self.last = slot;
            decided.push(cmd);
        }
    }
}

impl Cluster for Batching {
    fn propose(&mut self, cmd: i64) {
        self.submit(cmd);
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        self.learn(decided);
    }
}
