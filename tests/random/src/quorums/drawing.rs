//! Draws a model: a round of votes, with additions that are hard on reductions.

use evc_runtime::rng::Rng;

use super::model::Effect::{AddVote, ClearVotes, Fault, Output, Set};
use super::model::Field::{Mark, Phase, Round};
use super::model::Term::{Constant, Next, Number, Voters};
use super::model::Test::{At, AtMost, Equal, Less, NotAt};
use super::model::{
    Client, Duplicates, Effect, Field, Kind, Message, Model, Rule, Target, Term, Test, VALUES,
};
use super::{once_in, pick};

/// A random model.
pub fn model(rng: &mut Rng) -> Model {
    let model = Model {
        nodes: pick(&[2, 2, 2, 2, 3, 3, 3, 4], rng),
        rules: Vec::new(),
        timer: None,
        first: Vec::new(),
        clients: Vec::new(),
        boots: once_in(8, rng),
        notices_restarts: false,
        volatile: Vec::new(),
        has_volatile_votes: false,
        crashes: 0,
        crashing: Vec::new(),
        kept: Vec::new(),
        duplicates: Duplicates::AtMost(0),
        copies: None,
        losses: ["--drop 1", "--cuts a:b"].into_iter().filter(|_| once_in(8, rng)).collect(),
    };
    let has_rounds = once_in(2, rng);
    let has_equal_nodes = !once_in(4, rng);
    let mut drawing = Drawing { rng, model, has_rounds, has_equal_nodes };
    drawing.draw_network();
    drawing.add_start();
    drawing.add_votes();
    if drawing.once_in(2) {
        drawing.add_own_steps();
    }
    if drawing.once_in(3) {
        drawing.add_restarts();
    }
    for _ in 0..drawing.pick(&[0, 1, 1, 2, 2, 2, 3, 3]) {
        drawing.add_late_rule();
    }
    if drawing.once_in(4) {
        drawing.weaken_guard();
    }
    drawing.model
}

struct Drawing<'r> {
    rng: &'r mut Rng,
    model: Model,
    /// Whether the numbers of messages are rounds. Otherwise they are instances.
    has_rounds: bool,
    /// Whether the nodes other than the leader are interchangeable.
    has_equal_nodes: bool,
}

fn field(field: Field) -> Term {
    Term::Field(field)
}

fn send(kind: Kind, to: Target, number: Term) -> Effect {
    Effect::Send { kind, to, number, names_sender: true }
}

impl Drawing<'_> {
    fn once_in(&mut self, times: u64) -> bool {
        once_in(times, self.rng)
    }

    fn pick<T: Clone>(&mut self, all: &[T]) -> T {
        pick(all, self.rng)
    }

    fn add(&mut self, kind: Kind, guard: Vec<Test>, effects: Vec<Effect>) {
        self.model.rules.push(Rule { kind, guard, effects });
    }

    /// The leader, all nodes or the others; or any node, if nodes need not be equal.
    fn some_nodes(&mut self) -> Vec<usize> {
        let nodes = self.model.nodes;
        match self.rng.below(if self.has_equal_nodes { 3 } else { 5 }) {
            0 => vec![0],
            1 => (0..nodes).collect(),
            2 => (1..nodes).collect(),
            _ => vec![self.rng.below(nodes as u64) as usize],
        }
    }

    /// A guard that may restrict a rule to some nodes.
    fn place(&mut self) -> Vec<Test> {
        let node = if self.has_equal_nodes { 0 } else { self.pick(&[0, 1, 1]) };
        self.pick(&[vec![], vec![At(node)], vec![NotAt(node)]])
    }

    fn draw_network(&mut self) {
        match self.rng.below(12) {
            0 => self.model.duplicates = Duplicates::AtMost(1),
            1 | 2 => self.model.duplicates = Duplicates::Any,
            _ => {}
        }
        let is_likely = self.model.duplicates == Duplicates::Any;
        if self.once_in(if is_likely { 2 } else { 8 }) {
            self.model.copies = Some(self.pick(&[1, 1, 2]));
        }
    }

    /// Adds the step that asks for votes, and the requests or the timer that cause it.
    fn add_start(&mut self) {
        let is_small = self.model.nodes == 2;
        let count = if self.once_in(if is_small { 2 } else { 4 }) { 2 } else { 1 };
        let voters = if is_small && self.once_in(2) { Target::All } else { Target::Others };
        let mut guard = if self.once_in(3) { Vec::new() } else { vec![At(0)] };
        let mut effects = Vec::new();
        if self.has_rounds {
            guard.push(Less(field(Round), Constant(count)));
            effects.extend([Set(Round, Next(Round)), send(Kind::Ask, voters, Next(Round))]);
            effects.extend(self.once_in(2).then_some(ClearVotes));
            effects.extend(self.once_in(2).then_some(Set(Phase, Constant(1))));
        } else {
            effects.push(send(Kind::Ask, voters, Number));
            if self.once_in(2) {
                guard.push(Less(field(Phase), Constant(count)));
                effects.push(Set(Phase, Next(Phase)));
            }
        }
        if self.has_rounds && self.once_in(3) {
            self.model.timer = Some(guard);
            self.add(Kind::Tick, Vec::new(), effects);
            return;
        }
        self.add(Kind::Start, guard, effects);
        let numbers = if self.has_rounds { vec![0] } else { (1..=count).collect() };
        if self.once_in(3) {
            let first = numbers.iter().map(|number| Message::plain(0, Kind::Start, *number));
            self.model.first.extend(first);
        } else {
            let nodes = if self.once_in(3) { vec![0] } else { (0..self.model.nodes).collect() };
            let times = Some(self.pick(&[1, count, count, 2]));
            self.model.clients.push(Client { kind: Kind::Start, nodes, numbers, times });
        }
    }

    /// Adds the rules by which nodes vote, count votes, and learn the result.
    fn add_votes(&mut self) {
        let vote = send(Kind::Vote, self.pick(&[Target::Peer, Target::Leader]), Number);
        let mut counts = vec![Less(field(Phase), Constant(self.pick(&[2, 3, 3])))];
        let mut learns = vec![Less(field(Phase), Constant(3))];
        if self.has_rounds {
            let is_new = self.pick(&[Less(field(Round), Number), AtMost(field(Round), Number)]);
            self.add(Kind::Ask, vec![is_new], vec![Set(Round, Number), vote]);
            counts.push(Equal(Number, field(Round)));
            learns.push(AtMost(field(Round), Number));
        } else if self.once_in(2) {
            self.add(
                Kind::Ask,
                vec![Less(field(Round), Constant(1))],
                vec![Set(Round, Number), vote],
            );
        } else {
            self.add(Kind::Ask, Vec::new(), vec![vote]);
        }
        let quorum = self.rng.within(1, self.model.nodes as u64 - 1) + u64::from(self.once_in(8));
        let has_quorum = [&counts[..], &[AtMost(Constant(quorum as u8), Voters)]].concat();
        let mut decides = vec![Set(Phase, self.pick(&[Constant(2), Constant(3), Next(Phase)]))];
        decides.extend(self.once_in(2).then_some(ClearVotes));
        decides.extend(self.once_in(2).then_some(Output(Kind::Decided, Number)));
        if !self.once_in(3) {
            decides.push(send(Kind::Commit, Target::Others, Number));
        }
        self.add(Kind::Vote, has_quorum, decides);
        self.add(Kind::Vote, counts, vec![AddVote]);
        let mut learned = vec![Set(Phase, self.pick(&[Constant(3), Next(Phase)]))];
        learned.extend(self.once_in(3).then_some(Set(Mark, Number)));
        learned.extend(self.once_in(3).then_some(Output(Kind::Decided, Number)));
        self.add(Kind::Commit, learns, learned);
    }

    /// Adds steps that only change the state of a node, or only send. Requests or a timer cause
    /// them.
    fn add_own_steps(&mut self) {
        let counter = self.pick(&[Mark, Mark, Phase]);
        let limit = self.pick(&[1, 2, 3]);
        let mut guard = self.place();
        let repeats = self.model.copies.is_some() || self.model.duplicates == Duplicates::Any;
        let is_timer = self.model.timer.is_none() && self.once_in(2);
        let effects = if self.once_in(3) && (repeats || !is_timer) {
            guard.push(self.later_state());
            vec![send(self.pick(&Kind::INTERNAL), Target::Others, field(Round))]
        } else if self.once_in(5) {
            // These steps form a cycle.
            let kind = if is_timer { Kind::Tick } else { Kind::Poke };
            let is_last = [&guard[..], &[Equal(field(Mark), Constant(limit))]].concat();
            self.add(kind, is_last, vec![Set(Mark, Constant(0))]);
            vec![Set(Mark, Next(Mark))]
        } else {
            guard.push(Less(field(counter), Constant(limit)));
            vec![Set(counter, Next(counter))]
        };
        if is_timer {
            self.model.timer = Some(guard);
            self.add(Kind::Tick, Vec::new(), effects);
            return;
        }
        let may_be_endless = repeats || matches!(effects[0], Set(..));
        let times =
            if may_be_endless && self.once_in(4) { None } else { Some(self.pick(&[1, 2, 3])) };
        let nodes = self.some_nodes();
        self.model.clients.push(Client { kind: Kind::Poke, nodes, numbers: vec![1], times });
        self.add(Kind::Poke, guard, effects);
    }

    fn add_restarts(&mut self) {
        let crashing = self.some_nodes();
        self.model.crashes = if crashing.len() == 1 && self.once_in(4) { 2 } else { 1 };
        self.model.kept = match self.rng.below(6) {
            0 | 1 => Vec::new(),
            2 => crashing[..1].to_vec(),
            _ => crashing.clone(),
        };
        self.model.crashing = crashing;
        self.model.notices_restarts = !self.model.kept.is_empty() && !self.once_in(8);
        if !self.model.notices_restarts {
            return;
        }
        self.model.volatile = Field::ALL.into_iter().filter(|_| self.once_in(3)).collect();
        self.model.has_volatile_votes = self.once_in(2);
        if !self.once_in(3) {
            let mut effects = vec![Set(Mark, self.pick(&[Next(Mark), Constant(3)]))];
            if self.once_in(4) {
                effects.push(send(self.pick(&Kind::INTERNAL), Target::Others, field(Round)));
            }
            self.add(Kind::Restarted, Vec::new(), effects);
        }
    }

    /// A test that the initial state fails. Most are about a value that some rule sets.
    fn later_state(&mut self) -> Test {
        let effects = self.model.rules.iter().flat_map(|rule| &rule.effects);
        let changes: Vec<_> = effects
            .filter_map(|effect| if let Set(it, term) = effect { Some((*it, *term)) } else { None })
            .collect();
        let (changed, term) = self.pick(&changes);
        let value = match term {
            Constant(value) if value > 0 => value,
            _ => self.pick(&[1, 1, 1, 2, 2, 3]),
        };
        self.pick(&[
            Equal(field(changed), Constant(value)),
            AtMost(Constant(value), field(changed)),
        ])
    }

    /// Adds a rule for a message that its receiver ignores until a later state.
    fn add_late_rule(&mut self) {
        let kind =
            self.pick(&[Kind::Note, Kind::Note, Kind::Note, Kind::Ask, Kind::Vote, Kind::Commit]);
        let is_first = kind == Kind::Note && self.once_in(2);
        if is_first {
            self.add_first_notes();
        } else if kind == Kind::Note {
            self.add_sender_of_notes();
        }
        let mut guard = vec![self.later_state()];
        if self.model.notices_restarts && self.once_in(3) {
            // Often only a restart leads to such a state.
            guard = vec![AtMost(Constant(self.pick(&[1, 3])), field(Mark))];
        }
        match self.rng.below(6) {
            0 => guard.push(self.later_state()),
            1 => guard.push(Less(Number, field(Round))),
            2 => guard.extend(self.place()),
            _ => {}
        }
        let effects = match self.rng.below(9) {
            0 => vec![Fault],
            5..=7 if is_first => vec![Fault],
            1 | 2 => vec![Output(Kind::Told, self.pick(&[Number, field(Phase), field(Mark)]))],
            3 if kind != Kind::Note => {
                self.add_receiver_of_notes();
                vec![send(Kind::Note, self.pick(&[Target::Peer, Target::Leader]), Number)]
            }
            3 => vec![send(Kind::Commit, self.pick(&[Target::Peer, Target::Others]), Number)],
            4 => vec![Set(self.pick(&[Phase, Round]), Constant(self.pick(&[0, 3])))],
            _ => vec![Set(Mark, self.pick(&[Next(Mark), Constant(2), Constant(3), field(Phase)]))],
        };
        let at = if self.once_in(3) { 0 } else { self.model.rules.len() };
        self.model.rules.insert(at, Rule { kind, guard, effects });
    }

    /// Lets some notes be in flight from the start.
    fn add_first_notes(&mut self) {
        let number = self.model.first.len() as u8 % VALUES;
        let nodes =
            if self.once_in(2) { (0..self.model.nodes).collect() } else { self.some_nodes() };
        let note = |to| Message { to, kind: Kind::Note, number, peer: 0 };
        self.model.first.extend(nodes.into_iter().map(note));
    }

    /// Lets some rule also send a note.
    fn add_sender_of_notes(&mut self) {
        let changes_state = |rule: &Rule| rule.effects.iter().any(|it| matches!(it, Set(..)));
        let rules = self.model.rules.iter().enumerate();
        let senders = rules.filter(|(_, rule)| rule.kind != Kind::Note && changes_state(rule));
        let senders: Vec<usize> = senders.map(|(at, _)| at).collect();
        let to = self.pick(&[Target::Own, Target::Leader, Target::Peer, Target::Others]);
        let number = self.pick(&[Number, Constant(1), field(Round)]);
        let note = Effect::Send { kind: Kind::Note, to, number, names_sender: self.once_in(2) };
        let sender = self.pick(&senders);
        self.model.rules[sender].effects.push(note);
    }

    fn add_receiver_of_notes(&mut self) {
        let guard = if self.once_in(2) { Vec::new() } else { vec![self.later_state()] };
        self.add(Kind::Note, guard, vec![Set(Mark, Next(Mark))]);
    }

    /// Plants a mistake: a rule for an internal message loses a test.
    fn weaken_guard(&mut self) {
        let at = self.rng.below(self.model.rules.len() as u64) as usize;
        let rule = &mut self.model.rules[at];
        if Kind::INTERNAL.contains(&rule.kind) && !rule.guard.is_empty() {
            rule.guard.remove(self.rng.below(rule.guard.len() as u64) as usize);
        }
    }
}
