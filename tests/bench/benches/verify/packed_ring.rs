//! The election in a ring as a packed model for stateright: no actors, and a few bytes for a node.

use stateright::{Model, Property};

/// The number of nodes.
const NODES: usize = 6;

/// A ring of these identifiers, which are below 8. Each node starts an election.
pub struct PackedRing(pub [u8; NODES]);

/// A node with the messages in flight to it. No message is in flight twice.
#[derive(Clone, Copy, Debug, Default, PartialEq, Hash)]
pub struct Node {
    is_configured: bool,
    has_received_choose: bool,
    has_voted: bool,
    is_elected: bool,
    /// A bit for each identifier for which a vote is in flight.
    votes: u8,
}

/// A message in flight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Message {
    Config,
    Choose,
    Vote(u8),
}

impl Model for PackedRing {
    type State = [Node; NODES];
    type Action = (usize, Message);

    fn init_states(&self) -> Vec<Self::State> {
        vec![[Node::default(); NODES]]
    }

    fn actions(&self, nodes: &Self::State, actions: &mut Vec<Self::Action>) {
        for (at, node) in nodes.iter().enumerate() {
            let config = (!node.is_configured).then_some(Message::Config);
            let choose = (!node.has_received_choose).then_some(Message::Choose);
            let votes = (0..8).filter(|uid| node.votes & (1 << uid) != 0).map(Message::Vote);
            actions.extend(config.into_iter().chain(choose).chain(votes).map(|it| (at, it)));
        }
    }

    fn next_state(&self, nodes: &Self::State, (at, message): Self::Action) -> Option<Self::State> {
        let mut nodes = *nodes;
        let own = *self.0.get(at)?;
        let node = nodes.get_mut(at)?;
        match message {
            Message::Config => node.is_configured = true,
            Message::Choose => node.has_received_choose = true,
            Message::Vote(uid) => node.votes &= !(1 << uid),
        }
        let mut sent = 0;
        if node.is_configured && message != Message::Config {
            sent |= u8::from(!node.has_voted) << own;
            node.has_voted = true;
            if let Message::Vote(uid) = message {
                sent |= u8::from(uid > own) << uid;
                node.is_elected |= uid == own;
            }
        }
        nodes.get_mut((at + 1) % NODES)?.votes |= sent;
        Some(nodes)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let has_one_leader = |_: &Self, nodes: &Self::State| {
            nodes.iter().filter(|node| node.is_elected).count() <= 1
        };
        vec![Property::always("one leader", has_one_leader)]
    }
}
