//! One transaction of `tests/specs/two_phase_commit` as a model for stateright, written by hand.

use std::borrow::Cow;
use std::collections::BTreeSet;

use stateright::actor::{Actor, ActorModel, ActorModelAction, ActorModelState, Id, Out};
use stateright::actor::{Envelope, Network};
use stateright::{Expectation, Model, Property};

/// What the manager, who is the first process, and the members say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Say {
    /// Starts the transaction.
    Begin,
    /// Asks for a vote.
    Prepare,
    /// A vote.
    Vote(bool),
    /// The manager's patience ends.
    Expire,
    /// A member's patience ends.
    Remind,
    /// Asks for the verdict.
    Query,
    /// Whether the transaction commits.
    Verdict(bool),
}

/// A process.
#[derive(Clone)]
pub enum Party {
    /// Collects the votes of so many members.
    Manager(usize),
    /// Votes.
    Member {
        /// Whether it is willing to commit.
        willing: bool,
    },
}

/// What a process knows of the transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Known {
    /// Nothing.
    Nothing,
    /// The manager waits for the votes of these.
    Missing(BTreeSet<Id>),
    /// A member has voted yes.
    Prepared,
    /// Whether it commits.
    Decided(bool),
}

impl Actor for Party {
    type Msg = Say;
    type Timer = ();
    type State = Known;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Known {
        Known::Nothing
    }

    fn on_msg(&self, id: Id, state: &mut Cow<'_, Known>, src: Id, msg: Say, out: &mut Out<Self>) {
        // Always a new state, as stateright leaves a message in flight of which nothing comes.
        let known = state.to_mut();
        match self {
            Self::Manager(members) => {
                let members: Vec<Id> = (1..=*members).map(Id::from).collect();
                let verdict = match (msg, &mut *known) {
                    (Say::Begin, Known::Nothing) => {
                        *known = Known::Missing(members.iter().copied().collect());
                        out.send(id, Say::Expire);
                        out.broadcast(&members, &Say::Prepare);
                        None
                    }
                    (Say::Vote(true), Known::Missing(missing)) => {
                        missing.remove(&src);
                        missing.is_empty().then_some(true)
                    }
                    (Say::Vote(false) | Say::Expire, Known::Missing(_)) => Some(false),
                    (Say::Query, Known::Decided(commits)) => {
                        out.send(src, Say::Verdict(*commits));
                        None
                    }
                    _ => None,
                };
                if let Some(commits) = verdict {
                    *known = Known::Decided(commits);
                    out.broadcast(&members, &Say::Verdict(commits));
                }
            }
            Self::Member { willing } => {
                let manager = Id::from(0);
                match (msg, &*known) {
                    (Say::Prepare, Known::Nothing) if !willing => {
                        *known = Known::Decided(false);
                        out.send(manager, Say::Vote(false));
                    }
                    (Say::Prepare, Known::Nothing | Known::Prepared) => {
                        *known = Known::Prepared;
                        out.send(manager, Say::Vote(true));
                        out.send(id, Say::Remind);
                    }
                    (Say::Prepare, Known::Decided(commits)) => {
                        out.send(manager, Say::Vote(*commits));
                    }
                    (Say::Remind, Known::Prepared) => {
                        out.send(manager, Say::Query);
                        out.send(id, Say::Remind);
                    }
                    (Say::Verdict(commits), Known::Nothing | Known::Prepared) => {
                        *known = Known::Decided(commits);
                    }
                    _ => {}
                }
            }
        }
    }
}

/// Actors in a network that carries a message once at the same time: what is sent while an equal
/// message is in flight is not there twice. Members ask for ever, so there would be endlessly many
/// states without it.
#[derive(Clone)]
pub struct Single(ActorModel<Party>);

impl Model for Single {
    type State = ActorModelState<Party>;
    type Action = ActorModelAction<Say, (), ()>;

    fn init_states(&self) -> Vec<Self::State> {
        self.0.init_states()
    }

    fn actions(&self, state: &Self::State, actions: &mut Vec<Self::Action>) {
        self.0.actions(state, actions);
    }

    fn next_state(&self, state: &Self::State, action: Self::Action) -> Option<Self::State> {
        let mut next = self.0.next_state(state, action)?;
        if let Network::UnorderedNonDuplicating(messages) = &mut next.network {
            for count in messages.values_mut() {
                *count = 1;
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property {
            expectation: Expectation::Always,
            name: "all decide alike",
            condition: |_, state| {
                let decided = state.actor_states.iter().filter_map(|known| match &**known {
                    Known::Decided(commits) => Some(*commits),
                    _ => None,
                });
                decided.collect::<BTreeSet<_>>().len() <= 1
            },
        }]
    }
}

/// Members of which each is willing or not.
pub fn commit(willing: &[bool]) -> Single {
    let outside = Id::from(willing.len() + 1);
    let begin = Envelope { src: outside, dst: Id::from(0), msg: Say::Begin };
    let model = ActorModel::new((), ())
        .actor(Party::Manager(willing.len()))
        .actors(willing.iter().map(|willing| Party::Member { willing: *willing }))
        .init_network(Network::new_unordered_nonduplicating([begin]));
    Single(model)
}

/// The same as a configuration of the specification.
pub fn configuration(willing: &[bool]) -> String {
    use std::fmt::Write;

    let mut text = "[locations]\nclient = \"127.0.0.1:7000\"\nm = \"127.0.0.1:7001\"\n".to_owned();
    let mut said = String::from("true");
    for (at, willing) in willing.iter().enumerate() {
        let _ = writeln!(text, "r{at} = \"127.0.0.1:{}\"", 7002 + at);
        said = format!("if l = r{at} then {willing} else {said}");
    }
    let members: Vec<_> = (0..willing.len()).map(|at| format!("r{at}")).collect();
    let members = members.join("; ");
    format!(
        "{text}[groups]\nexternal = [\"client\"]\n[parameters]\nmanager = \"m\"\n\
         members = \"{{{members}}}\"\nwilling = '\\l. \\txn. {said}'\npatience = \"200\"\n\
         client = \"client\"\n[[messages]]\nto = \"m\"\nheader = \"begin\"\nvalue = \"1\"\n"
    )
}
