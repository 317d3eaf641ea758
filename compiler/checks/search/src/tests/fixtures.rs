//! Small processes that the tests explore, and a second explorer for comparison.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use evc_runtime::{Effects, Fault, FaultKind, Loc, Process, Site, Value};

use crate::model::{Delays, Links, Model, Network};
use crate::system::System;

/// Never stops a search, whatever memory it uses.
pub(crate) fn freely(_: u64) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// The messages of electors.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Say {
    Boot,
    Elect(i64),
    Leader(i64),
}

/// A node of a ring that elects the greatest number, with the algorithm of Chang and Roberts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Elector {
    pub(crate) number: i64,
    pub(crate) next: Loc,
    pub(crate) leads: bool,
    /// Whether it mistakes smaller numbers for its own.
    pub(crate) vain: bool,
}

impl Process for Elector {
    type Msg = Say;

    fn step(&mut self, msg: Say, fx: &mut Effects<Say>) -> Result<(), Fault> {
        match msg {
            Say::Boot => fx.send(self.next, Say::Elect(self.number)),
            Say::Elect(number) if number > self.number => fx.send(self.next, Say::Elect(number)),
            Say::Elect(number) if number == self.number || self.vain => {
                self.leads = true;
                fx.send(client(), Say::Leader(self.number));
            }
            Say::Elect(_) | Say::Leader(_) => {}
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("leads".to_owned(), Value::Bool(self.leads))]
    }
}

/// The location to which elections are reported.
pub(crate) fn client() -> Loc {
    Loc::new("client")
}

/// A ring of nodes with those numbers, which boot.
pub(crate) fn ring(numbers: &[i64], vain: bool, network: Network) -> Model<Elector> {
    let loc = |index: usize| Loc::new(&format!("n{}", index % numbers.len()));
    let node = |(index, number): (usize, &i64)| {
        let next = loc(index + 1);
        (loc(index), Some(Elector { number: *number, next, leads: false, vain }))
    };
    Model {
        nodes: numbers.iter().enumerate().map(node).collect(),
        initial: Vec::new(),
        boot: Some(Say::Boot),
        network,
    }
}

/// A message that counts down from node to node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Token {
    /// The token's name.
    pub(crate) name: u8,
    /// How many more times it is passed.
    pub(crate) hops: i64,
}

/// Passes tokens on, and stores only how many it has handled, up to a limit at which it halts. A
/// token with negative hops makes it fault.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Passer {
    pub(crate) next: Loc,
    /// The number of tokens that it handles before it halts; `None` for no limit.
    pub(crate) left: Option<u32>,
    /// The delay with which it passes a token on, in milliseconds.
    pub(crate) delay_ms: u64,
}

impl Process for Passer {
    type Msg = Token;

    fn step(&mut self, msg: Token, fx: &mut Effects<Token>) -> Result<(), Fault> {
        if msg.hops < 0 {
            fx.send(self.next, msg);
            return Err(overflow());
        }
        self.left = self.left.map(|left| left - 1);
        if msg.hops > 0 {
            fx.send_after(self.delay_ms, self.next, Token { hops: msg.hops - 1, ..msg });
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.left == Some(0)
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// The fault of a passer.
pub(crate) fn overflow() -> Fault {
    Fault::new(FaultKind::Overflow, Site::new("pass.evml", 3, 4))
}

/// Two passers `a` and `b`, with the given tokens in flight to `a`.
pub(crate) fn pair(left: Option<u32>, tokens: &[(u8, i64)], network: Network) -> Model<Passer> {
    let [a, b] = ["a", "b"].map(Loc::new);
    let passer = |next| Some(Passer { next, left, delay_ms: 0 });
    Model {
        nodes: vec![(a, passer(b)), (b, passer(a))],
        initial: tokens
            .iter()
            .map(|(name, hops)| (a, Token { name: *name, hops: *hops }))
            .collect(),
        boot: None,
        network,
    }
}

/// When it boots, tells another node the numbers up to a limit. Stores the numbers that it is told.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Teller {
    pub(crate) to: Loc,
    pub(crate) most: i64,
    /// The delay of each number in milliseconds; 0 for none.
    pub(crate) delays_ms: Vec<u64>,
    pub(crate) heard: Vec<i64>,
}

impl Process for Teller {
    type Msg = i64;

    fn step(&mut self, number: i64, fx: &mut Effects<i64>) -> Result<(), Fault> {
        if number > 0 {
            self.heard.push(number);
            return Ok(());
        }
        for number in 1..=self.most {
            let delay_ms = self.delays_ms.get(number as usize - 1).copied().unwrap_or(0);
            fx.send_after(delay_ms, self.to, number);
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// Tellers `a`, `b` and so on. Each tells the next one the given count of numbers.
pub(crate) fn tellers(most: &[i64], delays_ms: &[u64], network: Network) -> Model<Teller> {
    let loc = |at: usize| Loc::new(["a", "b", "c"][at % most.len()]);
    let teller = |(at, most): (usize, &i64)| {
        let to = loc(at + 1);
        let delays_ms = delays_ms.to_vec();
        (loc(at), Some(Teller { to, most: *most, delays_ms, heard: Vec::new() }))
    };
    Model {
        nodes: most.iter().enumerate().map(teller).collect(),
        initial: Vec::new(),
        boot: Some(0),
        network,
    }
}

/// A message in flight in a whole state.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Sent<M> {
    to: Loc,
    /// The sender, if the message is on a FIFO link.
    link: Option<Loc>,
    msg: M,
    /// Whether the network cannot lose or duplicate it.
    kept: bool,
    /// The remaining delay.
    left_ms: u64,
}

/// A state without shared parts.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Whole<P: Process> {
    processes: BTreeMap<Loc, P>,
    booting: BTreeSet<Loc>,
    /// Sorted, except for messages on FIFO links.
    in_flight: Vec<Sent<P::Msg>>,
    lost: u32,
    duplicated: u32,
}

impl<P: Process> Whole<P> {
    fn receive(&self, model: &Model<P>, loc: Loc, msg: P::Msg) -> Self {
        let mut next = self.clone();
        let mut process = self.processes[&loc].clone();
        let mut fx = Effects::new();
        let Network { links, delays, drop, duplicate, .. } = model.network;
        if process.step(msg, &mut fx).is_ok() {
            next.processes.insert(loc, process);
            for send in fx.drain() {
                let to = send.to;
                let msg = send.msg;
                let delay_ms = send.delay_ms;
                if next.processes.contains_key(&to) {
                    let kept = to == loc && (drop > 0 || duplicate > 0);
                    let link = (links == Links::Fifo && delay_ms == 0).then_some(loc);
                    let left_ms = if delays == Delays::Timed { delay_ms } else { 0 };
                    next.in_flight.push(Sent { to, link, msg, kept, left_ms });
                }
            }
        }
        next.in_flight.retain(|sent| !next.processes[&sent.to].halted());
        next
    }

    /// The normalised state: if nothing else can happen, time has passed, and all messages are
    /// sorted.
    fn representative(mut self, network: Network) -> Self {
        let least = self.in_flight.iter().map(|sent| sent.left_ms).min().unwrap_or(0);
        let acts = |process: &P| {
            let mut fx = Effects::new();
            !process.halted() && process.offer(&mut fx).is_ok() && !fx.sends().is_empty()
        };
        if self.booting.is_empty() && !self.processes.values().any(acts) {
            for sent in &mut self.in_flight {
                sent.left_ms -= least;
            }
        }
        let (free, mut linked): (Vec<_>, Vec<_>) =
            self.in_flight.into_iter().partition(|sent| sent.link.is_none());
        linked.sort_by_key(|sent| (sent.to, sent.link));
        self.in_flight = free;
        self.in_flight.sort();
        if network.duplicate == Network::ANY {
            self.in_flight.dedup_by(|one, other| !one.kept && one == other);
        }
        self.in_flight.extend(linked);
        self
    }

    fn successors(&self, model: &Model<P>) -> Vec<Self> {
        let mut found = Vec::new();
        for (loc, process) in self.processes.iter().filter(|(loc, _)| !self.booting.contains(loc)) {
            let mut fx = Effects::new();
            if !process.halted() && process.offer(&mut fx).is_ok() {
                found.extend(fx.drain().map(|offer| self.receive(model, *loc, offer.msg)));
            }
        }
        for loc in &self.booting {
            let mut next = self.receive(model, *loc, model.boot.clone().unwrap());
            next.booting.remove(loc);
            found.push(next);
        }
        for (index, sent) in self.in_flight.iter().enumerate() {
            let mut earlier = self.in_flight[..index].iter();
            let is_behind =
                earlier.any(|own| own.link.is_some() && (own.to, own.link) == (sent.to, sent.link));
            if is_behind || sent.left_ms > 0 {
                continue;
            }
            let mut without = self.clone();
            without.in_flight.remove(index);
            if !sent.kept && self.lost < model.network.drop {
                found.push(Self { lost: self.lost + 1, ..without.clone() });
            }
            if self.booting.contains(&sent.to) {
                continue;
            }
            let repeats = !sent.kept && sent.link.is_none();
            if repeats && model.network.duplicate == Network::ANY {
                found.push(self.receive(model, sent.to, sent.msg.clone()));
                continue;
            }
            if repeats && self.duplicated < model.network.duplicate {
                let copied = Self { duplicated: self.duplicated + 1, ..self.clone() };
                found.push(copied.receive(model, sent.to, sent.msg.clone()));
            }
            found.push(without.receive(model, sent.to, sent.msg.clone()));
        }
        found.into_iter().map(|next| next.representative(model.network)).collect()
    }
}

/// The number of states of a model, computed without any part of the search: whole states in an
/// ordered set, depth first. Every node must have a process that has not halted.
pub(crate) fn count<P: Process>(model: &Model<P>) -> u64 {
    let process = |(loc, process): &(Loc, Option<P>)| (*loc, process.clone().unwrap());
    let processes: BTreeMap<Loc, P> = model.nodes.iter().map(process).collect();
    let locs = || processes.keys().copied();
    let sent = |(to, msg): &(Loc, P::Msg)| Sent {
        to: *to,
        link: None,
        msg: msg.clone(),
        kept: false,
        left_ms: 0,
    };
    let in_flight = model.initial.iter().map(sent).collect();
    let booting = if model.boot.is_some() { locs().collect() } else { BTreeSet::new() };
    let initial = Whole { processes, booting, in_flight, lost: 0, duplicated: 0 };
    let initial = initial.representative(model.network);
    let mut seen = BTreeSet::from([initial.clone()]);
    let mut open = vec![initial];
    while let Some(state) = open.pop() {
        for next in state.successors(model) {
            if seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
    seen.len() as u64
}

/// The number of states that are reachable by public choices.
pub(crate) fn walked<P: Process>(model: &Model<P>) -> u64 {
    let system = System::new(model.clone()).expect("the model makes sense");
    let mut seen = BTreeSet::from([system.initial().clone()]);
    let mut open = vec![system.initial().clone()];
    while let Some(state) = open.pop() {
        for choice in system.choices(&state) {
            let next = system.take_choice(&state, &choice).expect("it is offered").state;
            if seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
    seen.len() as u64
}
