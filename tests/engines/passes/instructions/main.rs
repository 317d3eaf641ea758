//! The program whose instructions are counted: a generated module of Paxos decides some commands.

mod paxos;

use std::collections::{BTreeMap, VecDeque};

use evc_runtime::{Effects, Fixed, Function, Loc, Process, Schema, Tok};
use paxos::{Messages, Msg, Params};

/// The number of commands, and how many of them are outstanding at once.
const COMMANDS: i64 = 256;
const OUTSTANDING: i64 = 16;

fn main() {
    let nodes = ["replica", "leader", "a1", "a2", "a3"].map(Loc::new);
    let [replica, leader, acceptors @ ..] = nodes;
    let params = Fixed::new(Params::<i64> {
        cmdeq: Function::equality(),
        leaders: [leader].into_iter().collect(),
        acceptors: acceptors.into_iter().collect(),
        learners: [replica].into_iter().collect(),
        replicas: [replica].into_iter().collect(),
        clients: [Loc::new("client")].into_iter().collect(),
        rank: Function::new(|_| Ok(1)),
        patience: 0,
        history: COMMANDS,
        propose_header: vec![Tok::new("propose")],
        decision_header: vec![Tok::new("decision")],
    });
    let install = |loc| paxos::at(&params, loc).expect("no fault").expect("it has a process");
    let mut processes = BTreeMap::from(nodes.map(|loc| (loc, install(loc))));
    let schema = Messages::new(&params).expect("the headers differ");
    let mut waiting = VecDeque::from(nodes.map(|loc| (loc, schema.boot())));
    let mut requests = (0..COMMANDS).map(|command| (replica, Msg::Request(command)));
    waiting.extend(requests.by_ref().take(OUTSTANDING as usize));
    let mut fx = Effects::new();
    let mut decided = 0;
    while let Some((to, msg)) = waiting.pop_front() {
        if let Some(process) = processes.get_mut(&to) {
            process.step(msg, &mut fx).expect("no fault");
            waiting.extend(fx.drain().map(|send| (send.to, send.msg)));
        } else {
            decided += 1;
            waiting.extend(requests.next());
        }
    }
    assert_eq!(decided, COMMANDS);
}
