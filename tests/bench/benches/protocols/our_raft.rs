//! Three servers of our Raft, as the crate `evc-log` has it. Like a node, each is asked for its
//! actions after every event.

use std::collections::VecDeque;

use evc_runtime::{Bag, Datum, Effects, Fixed, Function, Loc, Process};

use crate::cluster::Cluster;
use crate::raft_server::{self, Msg, Node, Params};

/// The servers, of which the first leads, with the messages between them.
pub struct OurRaft<Cmd: Datum> {
    servers: Vec<(Loc, Node<Cmd, ()>)>,
    waiting: VecDeque<(Loc, Msg<Cmd, ()>)>,
    fx: Effects<Msg<Cmd, ()>>,
    proposed: i64,
}

fn constant<A: Datum, B: Clone + Send + Sync + 'static>(result: B) -> Function<A, B> {
    Function::new(move |_| Ok(result.clone()))
}

impl<Cmd: Datum> OurRaft<Cmd> {
    pub fn new() -> Self {
        let locs = ["s1", "s2", "s3"].map(Loc::new);
        let client = Loc::new("client");
        let params = Fixed::new(Params {
            same_cmd: Function::equality(),
            same_value: Function::equality(),
            initial: (),
            apply: constant(constant(())),
            inherited: 0,
            founders: Bag::from(locs),
            clients: Bag::from([client]),
            fetcher: constant(client),
            period: 50,
            timeout: 300,
            polls: true,
            size: constant(8),
            batch: 1 << 20,
            interval: 4 << 20,
            window: 8,
            defers: true,
            may_campaign: constant(constant(true)),
            may_fill: constant(true),
        });
        let server = |loc| raft_server::at(&params, loc).ok().flatten().expect("it has a server");
        let servers = locs.map(|loc| (loc, server(loc))).into();
        let mut cluster =
            Self { servers, waiting: VecDeque::new(), fx: Effects::new(), proposed: 0 };
        cluster.step(0, Msg::TimeOut(0, false));
        while !cluster.waiting.is_empty() {
            cluster.deliver();
        }
        cluster
    }

    /// Lets a server handle a message. Only the outputs of the first one are kept.
    fn step(&mut self, index: usize, msg: Msg<Cmd, ()>) {
        let (_, server) = self.servers.get_mut(index).expect("there are three");
        server.step(msg, &mut self.fx).expect("nothing faults");
        let sends =
            self.fx.drain().filter(|send| index == 0 || !matches!(send.msg, Msg::Applied(..)));
        self.waiting.extend(sends.map(|send| (send.to, send.msg)));
        server.offer(&mut self.fx).expect("nothing faults");
        self.fx.clear();
    }

    fn request(&mut self, cmd: Cmd) {
        self.proposed += 1;
        self.step(0, Msg::Request(self.proposed, cmd));
    }

    /// Delivers a message, and returns the command if the first server has applied one.
    fn deliver(&mut self) -> Option<Cmd> {
        let (to, msg) = self.waiting.pop_front().expect("something is outstanding");
        match (self.servers.iter().position(|(loc, _)| *loc == to), msg) {
            (Some(index), msg) => self.step(index, msg),
            (None, Msg::Applied(_, cmd, ())) => return Some(cmd),
            (None, _) => {}
        }
        None
    }
}

impl Cluster for OurRaft<i64> {
    fn propose(&mut self, cmd: i64) {
        self.request(cmd);
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        decided.extend(self.deliver());
    }
}

/// The same with all commands that wait in one entry, as `evc-log` proposes them.
pub struct Batched(pub OurRaft<Vec<i64>>, pub Vec<i64>);

impl Cluster for Batched {
    fn propose(&mut self, cmd: i64) {
        self.1.push(cmd);
    }

    fn flush(&mut self) {
        if !self.1.is_empty() {
            self.0.request(std::mem::take(&mut self.1));
        }
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        decided.extend(self.0.deliver().into_iter().flatten());
    }
}
