//! A protocol as a table of rules, and the step of one process.

/// The maximum number of nodes. The first node is the leader.
pub const NODES_MAX: usize = 4;

/// The number of values that a field or a message can have.
pub const VALUES: u8 = 4;

/// The header of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Boot,
    Restarted,
    // These are inputs.
    Start,
    Poke,
    // This is an action.
    Tick,
    // These are internal messages.
    Ask,
    Vote,
    Commit,
    Note,
    // These are outputs.
    Decided,
    Told,
}

impl Kind {
    pub const INTERNAL: [Self; 4] = [Self::Ask, Self::Vote, Self::Commit, Self::Note];

    pub fn name(self) -> &'static str {
        match self {
            Self::Boot => "boot",
            Self::Restarted => "restarted",
            Self::Start => "start",
            Self::Poke => "poke",
            Self::Tick => "tick",
            Self::Ask => "ask",
            Self::Vote => "vote",
            Self::Commit => "commit",
            Self::Note => "note",
            Self::Decided => "decided",
            Self::Told => "told",
        }
    }
}

/// A message to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Message {
    pub to: usize,
    pub kind: Kind,
    /// A round or an instance.
    pub number: u8,
    /// The node that an internal message names, or else the receiver.
    pub peer: usize,
}

impl Message {
    /// A message that names no other node.
    pub fn plain(to: usize, kind: Kind, number: u8) -> Self {
        Self { to, kind, number, peer: to }
    }
}

/// A number in the state of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    Round,
    Phase,
    Mark,
}

impl Field {
    pub const ALL: [Self; 3] = [Self::Round, Self::Phase, Self::Mark];
}

/// The state of a process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Local {
    fields: [u8; 3],
    /// For each number, the nodes that have voted, as bits.
    votes: [u8; VALUES as usize],
}

impl Local {
    pub fn get(self, field: Field) -> u8 {
        self.fields[field as usize]
    }

    /// A number that no other state has. The function `code` of the text computes the same.
    pub fn code(self) -> u32 {
        let votes = self.votes.iter().rev().fold(0, |code, voters| 16 * code + u32::from(*voters));
        self.fields.iter().rev().fold(votes, |code, value| 4 * code + u32::from(*value))
    }
}

/// A number that a rule computes from the message and the state before it.
#[derive(Clone, Copy, Debug)]
pub enum Term {
    Constant(u8),
    Number,
    Field(Field),
    /// One more than a field, up to the greatest value.
    Next(Field),
    /// The number of votes for the number of the message, with that of its peer.
    Voters,
}

impl Term {
    pub fn value(self, message: Message, state: Local) -> u8 {
        match self {
            Self::Constant(value) => value,
            Self::Number => message.number,
            Self::Field(field) => state.get(field),
            Self::Next(field) => (state.get(field) + 1).min(VALUES - 1),
            Self::Voters => {
                (state.votes[usize::from(message.number)] | 1 << message.peer).count_ones() as u8
            }
        }
    }
}

/// A condition of a rule.
#[derive(Clone, Copy, Debug)]
pub enum Test {
    Equal(Term, Term),
    Less(Term, Term),
    AtMost(Term, Term),
    At(usize),
    NotAt(usize),
}

/// Whether a message and the state before it pass all tests.
pub fn passes(guard: &[Test], message: Message, state: Local) -> bool {
    let value = |term: Term| term.value(message, state);
    guard.iter().all(|test| match *test {
        Test::Equal(left, right) => value(left) == value(right),
        Test::Less(left, right) => value(left) < value(right),
        Test::AtMost(left, right) => value(left) <= value(right),
        Test::At(node) => message.to == node,
        Test::NotAt(node) => message.to != node,
    })
}

/// The receivers of a message.
#[derive(Clone, Copy, Debug)]
pub enum Target {
    All,
    Others,
    Leader,
    Peer,
    /// The node itself, after a delay.
    Own,
}

/// A part of what a rule does.
#[derive(Clone, Copy, Debug)]
pub enum Effect {
    Set(Field, Term),
    AddVote,
    ClearVotes,
    /// The message names its sender, or else the leader.
    Send {
        kind: Kind,
        to: Target,
        number: Term,
        names_sender: bool,
    },
    Output(Kind, Term),
    Fault,
}

/// A branch of a handler. The first rule whose guard holds is taken.
#[derive(Clone, Debug)]
pub struct Rule {
    pub kind: Kind,
    pub guard: Vec<Test>,
    pub effects: Vec<Effect>,
}

/// Requests that share a budget.
pub struct Client {
    pub kind: Kind,
    pub nodes: Vec<usize>,
    pub numbers: Vec<u8>,
    pub times: Option<u8>,
}

impl Client {
    pub fn requests(&self) -> impl Iterator<Item = Message> {
        self.nodes.iter().flat_map(|node| {
            self.numbers.iter().map(|number| Message::plain(*node, self.kind, *number))
        })
    }
}

/// How often the network delivers a message again.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Duplicates {
    AtMost(u8),
    Any,
}

/// A protocol with its environment.
pub struct Model {
    pub nodes: usize,
    pub rules: Vec<Rule>,
    /// The guard that enables the action `tick`, whose number is the round.
    pub timer: Option<Vec<Test>>,
    pub first: Vec<Message>,
    pub clients: Vec<Client>,
    pub boots: bool,
    /// Whether the text declares the input `restarted`.
    pub notices_restarts: bool,
    pub volatile: Vec<Field>,
    pub has_volatile_votes: bool,
    pub crashes: u8,
    /// The nodes that may crash.
    pub crashing: Vec<usize>,
    /// Those of them that restart with their state.
    pub kept: Vec<usize>,
    pub duplicates: Duplicates,
    pub copies: Option<u8>,
    /// Options for losses, which change no verdict on a safety property.
    pub losses: Vec<&'static str>,
}

/// The result of a step.
#[derive(Default)]
pub struct Outcome {
    /// The state that the handler gets, which a restart has reset.
    pub before: Local,
    pub after: Local,
    pub sends: Vec<Message>,
    pub outputs: Vec<(Kind, u8)>,
    pub faults: bool,
}

impl Model {
    /// Whether the crash of a node differs from a pause.
    pub fn may_crash(&self, node: usize) -> bool {
        self.crashing.contains(&node) && (self.notices_restarts || !self.kept.contains(&node))
    }

    pub fn has_restarts(&self) -> bool {
        (0..self.nodes).any(|node| self.may_crash(node))
    }

    /// The step of the receiver of a message.
    pub fn step(&self, message: Message, mut before: Local) -> Outcome {
        if message.kind == Kind::Restarted {
            for field in &self.volatile {
                before.fields[*field as usize] = 0;
            }
            if self.has_volatile_votes {
                before.votes = Local::default().votes;
            }
        }
        let unchanged = || Outcome { before, after: before, ..Outcome::default() };
        let mut outcome = unchanged();
        let applies =
            |rule: &&Rule| rule.kind == message.kind && passes(&rule.guard, message, before);
        let value = |term: Term| term.value(message, before);
        for effect in self.rules.iter().find(applies).iter().flat_map(|rule| &rule.effects) {
            match *effect {
                Effect::Set(field, term) => outcome.after.fields[field as usize] = value(term),
                Effect::AddVote => {
                    outcome.after.votes[usize::from(message.number)] |= 1 << message.peer;
                }
                Effect::ClearVotes => outcome.after.votes = Local::default().votes,
                Effect::Send { kind, to, number, names_sender } => {
                    let peer = if names_sender { message.to } else { 0 };
                    let receivers = (0..self.nodes).filter(|node| match to {
                        Target::All => true,
                        Target::Others => *node != message.to,
                        Target::Leader => *node == 0,
                        Target::Peer => *node == message.peer,
                        Target::Own => *node == message.to,
                    });
                    let number = value(number);
                    outcome.sends.extend(receivers.map(|to| Message { to, kind, number, peer }));
                }
                Effect::Output(kind, term) => outcome.outputs.push((kind, value(term))),
                Effect::Fault => return Outcome { faults: true, ..unchanged() },
            }
        }
        outcome
    }
}
