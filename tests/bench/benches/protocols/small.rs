//! Ping-pong and the election in a ring, whose state is a few numbers.

use evc_runtime::{Fixed, Function, Loc, Process};

use crate::by_hand::{Candidate, Player};
use crate::queue::Queue;
use crate::runs::{Done, Engine, Run};
use crate::spec::{ping_pong, ring};

/// Ping-pong: a command is a round.
pub struct PingPong {
    places: [Loc; 2],
    client: Loc,
    params: Fixed<ping_pong::Params>,
}

impl PingPong {
    pub fn new() -> Self {
        let [alice, bob, client] = ["alice", "bob", "client"].map(Loc::new);
        let params = Fixed::new(ping_pong::Params { alice, bob, client });
        Self { places: [alice, bob], client, params }
    }

    fn play<P: Process<Msg = ping_pong::Msg>>(&self, rounds: i64, at: impl Fn(Loc) -> P) -> Done {
        let mut queue = Queue::new(self.places.into_iter(), at, &ping_pong::Msg::Boot);
        let [alice, _] = self.places;
        queue.send(alice, ping_pong::Msg::Play(rounds));
        let decided = match queue.output() {
            Some(ping_pong::Msg::Over(pongs)) => vec![(1, pongs)],
            other => panic!("to the client: {other:?}"),
        };
        Done { decided, messages: queue.messages }
    }

    fn player(&self, loc: Loc) -> Player {
        let [alice, bob] = self.places;
        let client = self.client;
        if loc == alice { Player::Alice { bob, client, pongs: 0 } } else { Player::Bob { alice } }
    }
}

impl Run for PingPong {
    fn engines(&self) -> Vec<Engine<'_>> {
        let generated = |loc| ping_pong::at(&self.params, loc).expect("no fault");
        vec![
            ("Rust by hand", Box::new(|rounds, _| self.play(rounds, |loc| self.player(loc)))),
            (
                "generated Rust",
                Box::new(move |rounds, _| self.play(rounds, |loc| generated(loc).expect("placed"))),
            ),
        ]
    }
}

/// The election in a ring of seven: a command is an epoch.
pub struct Ring {
    nodes: [Loc; 7],
    client: Loc,
    params: Fixed<ring::Params>,
}

/// Identifiers that go up and down along the ring.
fn uid(loc: Loc) -> i64 {
    loc.name().bytes().last().map_or(0, |digit| i64::from(digit) * 5 % 7)
}

impl Ring {
    pub fn new() -> Self {
        let nodes = ["n1", "n2", "n3", "n4", "n5", "n6", "n7"].map(Loc::new);
        let client = Loc::new("client");
        let uid = Function::new(|loc| Ok(uid(loc)));
        let params = ring::Params { nodes: nodes.into_iter().collect(), uid, client };
        Self { nodes, client, params: Fixed::new(params) }
    }

    fn elect<P: Process<Msg = ring::Msg>>(&self, epochs: i64, at: impl Fn(Loc) -> P) -> Done {
        let mut queue = Queue::new(self.nodes.into_iter(), at, &ring::Msg::Boot);
        let mut decided = Vec::new();
        for epoch in 1..=epochs {
            for (loc, successor) in self.nodes.iter().zip(self.nodes.iter().cycle().skip(1)) {
                queue.send(*loc, ring::Msg::Config(epoch, *successor));
            }
            let [first, ..] = self.nodes;
            queue.send(first, ring::Msg::Choose);
            while let Some(msg) = queue.output() {
                match msg {
                    ring::Msg::Leader(epoch, leader) => decided.push((epoch, uid(leader))),
                    other => panic!("to the client: {other:?}"),
                }
            }
        }
        Done { decided, messages: queue.messages }
    }

    fn candidate(&self, own: Loc) -> Candidate {
        let uid = uid(own);
        let client = self.client;
        let successor = own;
        let epoch = 0;
        let voted = false;
        let elected = false;
        Candidate { own, uid, client, epoch, successor, voted, elected }
    }
}

impl Run for Ring {
    fn engines(&self) -> Vec<Engine<'_>> {
        let generated = |loc| ring::at(&self.params, loc).expect("no fault");
        vec![
            ("Rust by hand", Box::new(|epochs, _| self.elect(epochs, |loc| self.candidate(loc)))),
            (
                "generated Rust",
                Box::new(move |epochs, _| {
                    self.elect(epochs, |loc| generated(loc).expect("placed"))
                }),
            ),
        ]
    }
}
