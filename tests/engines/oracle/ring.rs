//! The election of `examples/leader-ring` as a model for stateright, written by hand.

use std::borrow::Cow;

use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, Envelope, Id, Network, Out};

/// What the processes of the ring say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Say {
    /// The epoch, and who comes next.
    Config(u8, Id),
    /// Asks for an election.
    Choose,
    /// A vote: the epoch, and for whom.
    Propose(u8, u8),
}

/// A process of the ring.
#[derive(Clone)]
pub struct Candidate {
    /// Its identifier.
    pub uid: u8,
}

/// What it remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ring {
    epoch: u8,
    next: Id,
    voted: bool,
    elected: bool,
}

impl Actor for Candidate {
    type Msg = Say;
    type Timer = ();
    type State = Ring;
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, _: &mut Out<Self>) -> Ring {
        Ring { epoch: 0, next: id, voted: false, elected: false }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<'_, Ring>, _: Id, msg: Say, out: &mut Out<Self>) {
        // Always a new state, as stateright leaves a message in flight of which nothing comes.
        let state = state.to_mut();
        match msg {
            Say::Config(epoch, next) if epoch > state.epoch => {
                *state = Ring { epoch, next, voted: false, elected: false };
            }
            Say::Choose if state.epoch > 0 => self.vote(state, out),
            Say::Propose(epoch, vote) if epoch == state.epoch => {
                self.vote(state, out);
                if vote > self.uid {
                    out.send(state.next, Say::Propose(epoch, vote));
                }
                state.elected |= vote == self.uid;
            }
            Say::Config(..) | Say::Choose | Say::Propose(..) => {}
        }
    }
}

impl Candidate {
    fn vote(&self, state: &mut Ring, out: &mut Out<Self>) {
        if !state.voted {
            state.voted = true;
            out.send(state.next, Say::Propose(state.epoch, self.uid));
        }
    }
}

/// A ring of those identifiers, in which each node starts an election. Links keep order if that is
/// said, but for those from outside, where every message has a sender of its own.
pub fn ring(uids: &[u8], is_ordered: bool) -> ActorModel<Candidate> {
    let to = |at: usize, client: usize, msg| Envelope {
        src: Id::from(uids.len() + client),
        dst: Id::from(at % uids.len()),
        msg,
    };
    let configs = (0..uids.len()).map(|at| {
        let next = Id::from((at + 1) % uids.len());
        to(at, 0, Say::Config(1, next))
    });
    let chooses = (0..uids.len()).map(|at| to(at, 1, Say::Choose));
    let begin = configs.chain(chooses);
    ActorModel::new((), ())
        .actors(uids.iter().map(|uid| Candidate { uid: *uid }))
        .init_network(if is_ordered {
            Network::new_ordered(begin)
        } else {
            Network::new_unordered_nonduplicating(begin)
        })
        .property(Expectation::Always, "one leader", |_, state| {
            state.actor_states.iter().filter(|ring| ring.elected).count() <= 1
        })
}

/// The same ring as a configuration of the specification.
pub fn configuration(uids: &[u8]) -> String {
    use std::fmt::Write;

    let count = uids.len();
    let mut text = "[locations]\nclient = \"127.0.0.1:7000\"\n".to_owned();
    let mut uid = String::from("0");
    let mut messages = String::new();
    for (at, own) in uids.iter().enumerate() {
        let _ = writeln!(text, "n{at} = \"127.0.0.1:{}\"", 7001 + at);
        uid = format!("if l = n{at} then {own} else {uid}");
        let next = (at + 1) % count;
        for (header, value) in [("config", format!("(1, n{next})")), ("choose", "()".to_owned())] {
            let _ = write!(
                messages,
                "[[messages]]\nto = \"n{at}\"\nheader = \"{header}\"\nvalue = \"{value}\"\n"
            );
        }
    }
    let nodes: Vec<_> = (0..count).map(|at| format!("n{at}")).collect();
    let nodes = nodes.join("; ");
    format!(
        "{text}[groups]\nexternal = [\"client\"]\n[parameters]\nnodes = \"{{{nodes}}}\"\n\
         uid = '\\l. {uid}'\nclient = \"client\"\n{messages}"
    )
}
