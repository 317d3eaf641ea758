//! Four replicas of PBFT and one proxy, in memory. Signatures are only computed on a network.

use evc_runtime::{Bag, Fixed, Function, Loc};

use self::generated::{Msg, Node, Params};
use crate::cluster::Cluster;
use crate::queue::Queue;

#[allow(dead_code, reason = "a module offers more than one program uses")]
mod generated {
    include!(concat!(env!("OUT_DIR"), "/pbft.rs"));
}

/// The processes. Their service counts the requests.
pub struct Pbft {
    queue: Queue<Node<i64, i64, i64>>,
    proxy: Loc,
}

impl Pbft {
    pub fn new() -> Self {
        let replicas = ["r1", "r2", "r3", "r4"].map(Loc::new);
        let [proxy, client] = ["proxy", "client"].map(Loc::new);
        let count = |count: i64| Ok((count + 1, count + 1));
        let params = Fixed::new(Params {
            same_op: Function::equality(),
            same_result: Function::equality(),
            same_value: Function::equality(),
            first_value: 0,
            perform: Function::new(move |_| Ok(Function::new(move |_| Ok(Function::new(count))))),
            only_reads: Function::new(|_| Ok(false)),
            replicas: replicas.to_vec(),
            faults: 1,
            proxies: Bag::from([proxy]),
            client: Function::new(move |_| Ok(client)),
            patience: 0,
            views: 0,
            requests: 0,
            interval: 4,
            window: 8,
        });
        let at = |loc| generated::at(&params, loc).ok().flatten().expect("it has a process");
        Self { queue: Queue::new(replicas.into_iter().chain([proxy]), at, &Msg::Boot), proxy }
    }
}

impl Cluster for Pbft {
    fn propose(&mut self, cmd: i64) {
        self.queue.send(self.proxy, Msg::Ask(cmd));
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        if let Msg::Result(count) = self.queue.output().expect("a request is outstanding") {
            decided.push(count);
        }
    }
}
