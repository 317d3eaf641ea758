//! The specification `synod` as a model for stateright, written by hand.

use std::borrow::Cow;
use std::collections::BTreeSet;

use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, Envelope, Id, Network, Out};

/// What proposers and acceptors say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Say {
    /// Asks a proposer to propose a value.
    Propose(u8),
    /// Phase one of a ballot.
    Prepare(u8),
    /// The ballot in which an acceptor has accepted, or 0, and the value.
    Promise(u8, u8),
    /// Phase two: the ballot and the value.
    Accept(u8, u8),
    /// The answer.
    Accepted,
}

/// A process.
#[derive(Clone)]
pub enum Member {
    /// Accepts.
    Acceptor,
    /// Proposes, to so many acceptors, in that ballot.
    Proposer {
        /// How many acceptors there are; they have the first numbers.
        acceptors: usize,
        /// How many of them are a majority.
        majority: usize,
        /// Its ballot.
        ballot: u8,
    },
}

/// What a process remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Of an acceptor: the ballot promised, the one in which it has accepted, and the value.
    Acceptor(u8, u8, u8),
    /// Of a proposer.
    Proposer {
        /// How far it is; 3 once it has decided.
        phase: u8,
        /// Who has answered in this phase.
        heard: BTreeSet<Id>,
        /// The greatest ballot heard of in phase one, and the value to propose.
        best: (u8, u8),
    },
}

impl Actor for Member {
    type Msg = Say;
    type Timer = ();
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> State {
        match self {
            Self::Acceptor => State::Acceptor(0, 0, 0),
            Self::Proposer { .. } => {
                State::Proposer { phase: 0, heard: BTreeSet::new(), best: (0, 0) }
            }
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<'_, State>, src: Id, msg: Say, out: &mut Out<Self>) {
        // Always a new state, as stateright leaves a message in flight of which nothing comes.
        match (self, state.to_mut()) {
            (Self::Acceptor, State::Acceptor(promised, accepted, value)) => match msg {
                Say::Prepare(ballot) if *promised < ballot => {
                    *promised = ballot;
                    out.send(src, Say::Promise(*accepted, *value));
                }
                Say::Accept(ballot, its_value) if *promised <= ballot => {
                    (*promised, *accepted, *value) = (ballot, ballot, its_value);
                    out.send(src, Say::Accepted);
                }
                _ => {}
            },
            (
                Self::Proposer { acceptors, majority, ballot },
                State::Proposer { phase, heard, best },
            ) => {
                let all: Vec<Id> = (0..*acceptors).map(Id::from).collect();
                match (msg, *phase) {
                    (Say::Propose(value), 0) => {
                        (*phase, *best) = (1, (0, value));
                        out.broadcast(&all, &Say::Prepare(*ballot));
                    }
                    (Say::Promise(accepted, value), 1) => {
                        heard.insert(src);
                        if accepted > best.0 {
                            *best = (accepted, value);
                        }
                        if heard.len() >= *majority {
                            (*phase, *best) = (2, (0, best.1));
                            heard.clear();
                            out.broadcast(&all, &Say::Accept(*ballot, best.1));
                        }
                    }
                    (Say::Accepted, 2) => {
                        heard.insert(src);
                        if heard.len() >= *majority {
                            *phase = 3;
                            heard.clear();
                        }
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }
}

/// So many acceptors, of which some are a majority, and proposers that each want another value.
/// Links keep order if that is said.
pub fn synod(
    acceptors: usize,
    proposers: usize,
    majority: usize,
    is_ordered: bool,
) -> ActorModel<Member> {
    let outside = Id::from(acceptors + proposers);
    let wishes = (0..proposers).map(|at| {
        let msg = Say::Propose(10 + at as u8);
        Envelope { src: outside, dst: Id::from(acceptors + at), msg }
    });
    let members = (0..proposers).map(|at| {
        let ballot = at as u8 + 1;
        Member::Proposer { acceptors, majority, ballot }
    });
    ActorModel::new((), ())
        .actors((0..acceptors).map(|_| Member::Acceptor))
        .actors(members)
        .init_network(if is_ordered {
            Network::new_ordered(wishes)
        } else {
            Network::new_unordered_nonduplicating(wishes)
        })
        .property(Expectation::Always, "one decision", |_, state| {
            let decided = state.actor_states.iter().filter_map(|state| match &**state {
                State::Proposer { phase: 3, best, .. } => Some(best.1),
                _ => None,
            });
            decided.collect::<BTreeSet<_>>().len() <= 1
        })
}

/// The same as a configuration of the specification.
pub fn configuration(acceptors: usize, proposers: usize, majority: usize) -> String {
    use std::fmt::Write;

    let mut text = "[locations]\nclient = \"127.0.0.1:7000\"\n".to_owned();
    let names = |letter: char, count: usize| -> Vec<String> {
        (0..count).map(|at| format!("{letter}{at}")).collect()
    };
    let accepting = names('a', acceptors);
    let proposing = names('p', proposers);
    for (at, name) in accepting.iter().chain(&proposing).enumerate() {
        let _ = writeln!(text, "{name} = \"127.0.0.1:{}\"", 7001 + at);
    }
    let mut ballot = String::from("0");
    let mut messages = String::new();
    for (at, name) in proposing.iter().enumerate() {
        ballot = format!("if l = {name} then {} else {ballot}", at + 1);
        let _ = write!(
            messages,
            "[[messages]]\nto = \"{name}\"\nheader = \"propose\"\nvalue = \"{}\"\n",
            10 + at
        );
    }
    let accepting = accepting.join("; ");
    let proposing = proposing.join("; ");
    format!(
        "{text}[groups]\nexternal = [\"client\"]\n[parameters]\nacceptors = \"{{{accepting}}}\"\n\
         proposers = \"{{{proposing}}}\"\nmajority = \"{majority}\"\nballot = '\\l. {ballot}'\n\
         client = \"client\"\n{messages}"
    )
}
