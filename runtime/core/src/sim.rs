//! A deterministic simulator: processes, a network between them, and an environment that chooses.
//!
//! The world controls time, order and chance, which processes must not have. Every choice depends
//! on the seed and the [`Options`], so equal worlds give the same [`Trace`], byte for byte, and two
//! engines can be compared event by event. [`World::choose`] makes a choice by hand, and
//! [`World::replay`] repeats a recorded run.
//!
//! A step of the world is an event (the receipt of a message, or an action that a node offers), the
//! loss or duplication of a message, or the crash or recovery of a node. The random and the fifo
//! schedule ignore delays: for them, each step takes a millisecond, and only the order of
//! [deadlines](crate::Schema::is_deadline) and timers is kept.

use std::collections::{BTreeMap, VecDeque};

use crate::effects::{Effects, Send};
use crate::loc::Loc;
use crate::process::Process;
use crate::rng::Rng;
use crate::schema::Schema;
use crate::trace::{Cause, Happening, Incident, Record, SendRecord, Summary, Trace};
use crate::value::Value;

mod choose;
mod clocks;
mod crash;
mod lies;
mod network;
mod offers;
mod places;
mod schedule;
#[cfg(test)]
mod tests;

pub use crate::trace::Recovery;
pub use choose::{Divergence, Made, Pending, Refusal};
pub use crash::{Crash, When};
pub use network::{Delay, Effect, Layer, Links, Network};
pub use offers::Offered;
pub use schedule::Schedule;

use clocks::Clocks;
use crash::Plan;
use network::Link;
use offers::Offers;
use places::{NodeId, Place, Places};
use schedule::{Flight, InFlight, Ticket};

/// The environment of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The seed of all random choices.
    pub seed: u64,
    /// Which message is delivered next.
    pub schedule: Schedule,
    /// The failures of the network.
    pub network: Network,
    /// Which nodes crash, and when. A crash is a step of its own.
    pub crashes: Vec<Crash>,
    /// Whether every node receives a boot message first.
    pub boot: bool,
}

impl Options {
    /// An environment without faults: the oldest message is next, nothing is lost, duplicated or
    /// delayed, no node crashes, and nodes boot if `boot` is set.
    pub fn calm(boot: bool) -> Self {
        let network = Network::PERFECT;
        let crashes = Vec::new();
        Self { seed: 0, schedule: Schedule::Fifo, network, crashes, boot }
    }
}

/// A step of the world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A message was received.
    Event(Box<Record>),
    /// Something else happened.
    Incident(Incident),
}

#[derive(Clone)]
struct Node<P> {
    loc: Loc,
    process: Option<P>,
    /// The initial state of the process.
    origin: Option<P>,
    crashed: bool,
    /// How often it recovered with its initial state.
    life: u32,
}

/// The result of [`World::advance`]. The record of an event is separate, because it may not be
/// needed.
enum Advance {
    Event,
    Incident(Incident),
}

/// Receives the record of an event.
type Recorder<'r> = Option<&'r mut dyn FnMut(Record)>;

/// Processes at their locations, with the messages in flight between them.
#[derive(Clone)]
pub struct World<P: Process, S: Schema<Msg = P::Msg>> {
    schema: S,
    nodes: Vec<Node<P>>,
    places: Places,
    in_flight: InFlight<P::Msg>,
    /// The first messages of nodes that are about to boot, or have just restarted, in order.
    boots: VecDeque<Ticket>,
    /// The messages that are about to be duplicated.
    copies: VecDeque<Ticket>,
    offers: Offers<P::Msg>,
    clocks: Clocks,
    rng: Rng,
    network: Network,
    schedule: Schedule,
    boot: bool,
    /// Whether the time of the current step comes from a recording.
    following: bool,
    plan: Plan,
    now_ms: u64,
    /// When the latest message on an ordered link arrives.
    latest_ms: BTreeMap<(NodeId, NodeId), u64>,
    steps: u64,
    totals: Summary,
    /// Reused for all events, to avoid allocations.
    fx: Effects<P::Msg>,
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// Creates a world of those nodes and external locations.
    ///
    /// If the specification places no process at a node, the node behaves as if its process had
    /// halted. Locations must be distinct: of equal ones, the first counts, and nodes precede
    /// external ones. Crashes of other locations are ignored.
    pub fn new(
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        external: Vec<Loc>,
        options: Options,
    ) -> Self {
        Self::drifting(schema, nodes, external, options, 0)
    }

    /// Like [`World::new`], where the clock of each node is slow by up to `drift` percent.
    pub fn drifting(
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        external: Vec<Loc>,
        options: Options,
        drift: u32,
    ) -> Self {
        let mut places = Places::with_room(nodes.len() + external.len());
        let mut kept = Vec::with_capacity(nodes.len());
        for (loc, process) in nodes {
            if places.add(loc, Place::Node(NodeId::new(kept.len()))) {
                let origin = process.clone();
                kept.push(Node { loc, process, origin, crashed: false, life: 0 });
            }
        }
        for loc in external {
            places.add(loc, Place::External);
        }
        let mut crashes = options.crashes;
        crashes.retain(|crash| matches!(places.get(crash.loc), Some(Place::Node(_))));
        let mut world = Self {
            schema,
            clocks: Clocks::new(kept.len(), drift, options.seed),
            nodes: kept,
            places,
            in_flight: InFlight::new(options.schedule),
            boots: VecDeque::new(),
            copies: VecDeque::new(),
            offers: Offers::new(),
            rng: Rng::new(options.seed),
            network: options.network,
            schedule: options.schedule,
            boot: options.boot,
            following: false,
            plan: Plan::new(crashes),
            now_ms: 0,
            latest_ms: BTreeMap::new(),
            steps: 0,
            totals: Summary::default(),
            fx: Effects::new(),
        };
        for node in (0..world.nodes.len()).map(NodeId::new) {
            world.boot(node);
            world.offer(node, false);
        }
        world
    }

    /// Puts a message in flight that no event has sent. Returns whether its destination is a node;
    /// otherwise nothing is sent.
    ///
    /// In timed order it arrives immediately, after messages that were posted before it: it waits
    /// at its node when the run starts, so no link delays it.
    pub fn post(&mut self, to: Loc, msg: P::Msg) -> bool {
        match self.places.get(to) {
            Some(Place::Node(node)) => {
                self.launch(0, None, node, None, msg);
                if self.steps == 0 {
                    self.offers.wait_for(self.in_flight.puts());
                }
                true
            }
            Some(Place::External) | None => false,
        }
    }

    /// Like [`World::post`], for a message that arrives after a time in milliseconds. Only the
    /// timed schedule looks at the time.
    pub fn post_after(&mut self, delay_ms: u64, to: Loc, msg: P::Msg) -> bool {
        match self.number(to) {
            Some(node) if delay_ms > 0 => {
                self.launch(delay_ms, None, node, None, msg);
                true
            }
            _ => self.post(to, msg),
        }
    }

    /// The time of the next step in milliseconds, if there is such a step.
    pub fn next_ms(&mut self) -> Option<u64> {
        let is_idle = self.in_flight.len() == 0 && !self.plan.goes_on() && self.offers.is_empty();
        if is_idle {
            return None;
        }
        if !self.is_timed() {
            return Some(self.now_ms.max(self.steps));
        }
        let boots = self.boots.iter().any(|ticket| self.in_flight.get(*ticket).is_some());
        if boots || !self.copies.is_empty() {
            return Some(self.now_ms);
        }
        let due = [self.in_flight.due_ms(), self.offers.due_ms(), self.planned_ms()];
        due.into_iter().flatten().min().map(|ms| ms.max(self.now_ms))
    }

    /// Takes one step; `None` if no message is in flight, no node will recover, and no process
    /// offers an action.
    pub fn step(&mut self) -> Option<Step> {
        let mut record = None;
        Some(match self.advance(Some(&mut |made| record = Some(Box::new(made))))? {
            Advance::Event => Step::Event(record.expect("every event is recorded when asked")),
            Advance::Incident(incident) => Step::Incident(incident),
        })
    }

    /// Takes and records up to `steps_max` steps, until nothing more can happen.
    pub fn run(&mut self, steps_max: u64) -> Trace {
        let mut records = Vec::new();
        let mut incidents = Vec::new();
        let end = self.steps.saturating_add(steps_max);
        while self.steps < end {
            match self.advance(Some(&mut |made| records.push(made))) {
                Some(Advance::Event) => {}
                Some(Advance::Incident(incident)) => incidents.push(incident),
                None => break,
            }
        }
        Trace::new(records, self.summary()).with_incidents(incidents)
    }

    /// Like [`World::run`], without a record: only processes allocate.
    pub fn run_untraced(&mut self, steps_max: u64) -> Summary {
        let end = self.steps.saturating_add(steps_max);
        while self.steps < end && self.advance(None).is_some() {}
        self.summary()
    }

    /// The totals so far.
    pub fn summary(&self) -> Summary {
        Summary { pending: self.in_flight.len() as u64, ..self.totals }
    }

    /// The number of steps so far.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// The virtual time in milliseconds; the number of steps for schedules that ignore time.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// The messages' schema.
    pub fn schema(&self) -> &S {
        &self.schema
    }

    /// The process at a location, crashed or not.
    pub fn process(&self, loc: Loc) -> Option<&P> {
        self.node(self.number(loc)?).process.as_ref()
    }

    /// The state variables of every process, in the order of the nodes.
    pub fn states(&self) -> Vec<(Loc, Vec<(String, Value)>)> {
        let state = |node: &Node<P>| Some((node.loc, node.process.as_ref()?.state()));
        self.nodes.iter().filter_map(state).collect()
    }

    /// The nodes, in order, and which of them have crashed and not recovered.
    pub fn nodes(&self) -> Vec<(Loc, bool)> {
        self.nodes.iter().map(|node| (node.loc, node.crashed)).collect()
    }

    /// The crashes of the options that have not happened: first those whose time has not come, then
    /// those whose node had already crashed.
    pub fn crashes_left(&self) -> (Vec<Crash>, Vec<Crash>) {
        self.plan.left()
    }

    fn advance(&mut self, record: Recorder<'_>) -> Option<Advance> {
        if let Some(ticket) = self.copies.pop_front() {
            return Some(Advance::Incident(self.duplicate(ticket)));
        }
        if self.in_flight.len() == 0 && !self.plan.goes_on() && self.offers.is_empty() {
            return None;
        }
        self.tick(self.now_ms);
        if let Some(incident) = self.planned_by_step() {
            return Some(Advance::Incident(incident));
        }
        if let Some(flight) = self.next_boot() {
            return Some(self.arrive(flight, record));
        }
        if let Some(incident) = self.planned_by_time() {
            return Some(Advance::Incident(incident));
        }
        if !self.offers.is_empty()
            && let Some(next) = self.due_deadline().or_else(|| self.next_action())
        {
            self.act(next, record);
            return Some(Advance::Event);
        }
        let flight = self.in_flight.take(&mut self.rng)?;
        self.tick(flight.due_ms);
        Some(self.arrive(flight, record))
    }

    fn next_boot(&mut self) -> Option<Flight<P::Msg>> {
        while let Some(ticket) = self.boots.pop_front() {
            let flight = self.in_flight.redeem(ticket);
            if flight.is_some() {
                return flight;
            }
        }
        None
    }

    /// Ends the transport of a message, delivered or not.
    #[inline]
    fn arrive(&mut self, flight: Flight<P::Msg>, record: Recorder<'_>) -> Advance {
        if flight.lost || self.forgotten(&flight) {
            return Advance::Incident(self.lose(flight));
        }
        self.deliver(flight, None, record);
        Advance::Event
    }

    /// Advances the time to `ms`, or by a millisecond per step for schedules that ignore time.
    fn tick(&mut self, ms: u64) {
        if !self.following {
            self.now_ms = self.now_ms.max(if self.is_timed() { ms } else { self.steps });
        }
    }

    fn is_timed(&self) -> bool {
        self.schedule == Schedule::Timed
    }

    fn duplicate(&mut self, ticket: Ticket) -> Incident {
        self.tick(self.now_ms);
        let original = self.in_flight.get(ticket).expect("nothing is taken before it is copied");
        let mut copy = original.clone();
        let message = original.id;
        let cause = original.cause;
        copy.departs_ms = copy.departs_ms.max(self.now_ms);
        let to = self.node(copy.to).loc;
        self.send_off(&mut copy);
        let copy = self.in_flight.put(copy).id();
        self.totals.duplicated += 1;
        self.incident(Happening::Duplicated { message, copy, to, cause })
    }

    fn lose(&mut self, flight: Flight<P::Msg>) -> Incident {
        self.totals.lost += 1;
        let to = self.node(flight.to).loc;
        self.incident(Happening::Lost { message: flight.id, to, cause: flight.cause })
    }

    fn incident(&mut self, happening: Happening) -> Incident {
        let incident = Incident { step: self.steps, time_ms: self.now_ms, happening };
        self.steps += 1;
        incident
    }

    /// Whether its node sent the message to itself before it restarted.
    fn forgotten(&self, flight: &Flight<P::Msg>) -> bool {
        flight.local && self.node(flight.to).life != flight.life
    }

    fn number(&self, loc: Loc) -> Option<NodeId> {
        match self.places.get(loc) {
            Some(Place::Node(node)) => Some(node),
            Some(Place::External) | None => None,
        }
    }

    fn node(&self, node: NodeId) -> &Node<P> {
        self.nodes.get(node.index()).expect("numbers of nodes come from the list of nodes")
    }

    fn node_mut(&mut self, node: NodeId) -> &mut Node<P> {
        self.nodes.get_mut(node.index()).expect("numbers of nodes come from the list of nodes")
    }

    /// Lets a node handle a message. For an action, `action` is its place among those offered.
    fn deliver(&mut self, flight: Flight<P::Msg>, action: Option<usize>, record: Recorder<'_>) {
        let Flight { id, to, cause, msg, .. } = flight;
        let step = self.steps;
        let event = self.totals.events;
        self.steps += 1;
        self.totals.events += 1;
        let loc = self.node(to).loc;
        let mut made = record.is_some().then(|| Record {
            step,
            event,
            time_ms: self.now_ms,
            message: id,
            loc,
            cause,
            action,
            liar: None,
            header: self.schema.header(&msg).clone(),
            value: self.schema.body(&msg),
            signed: self.schema.authentic(&msg),
            sends: Vec::new(),
            halted: false,
            fault: None,
            offer_fault: None,
        });
        let is_restart = self.totals.recovered > 0 && self.schema.header(&msg).is_restarted();
        let mut fx = std::mem::take(&mut self.fx);
        let node = self.node_mut(to);
        let mut has_changed = false;
        match node.process.as_mut().filter(|process| !node.crashed && !process.halted()) {
            Some(process) => match process.step(msg, &mut fx) {
                Ok(()) => has_changed = true,
                Err(fault) => {
                    fx.clear();
                    self.totals.faults += 1;
                    made.iter_mut().for_each(|made| made.fault = Some(fault.clone()));
                }
            },
            None => made.iter_mut().for_each(|made| made.halted = true),
        }
        for (index, send) in fx.drain().enumerate() {
            let sends = made.as_mut().map(|made| &mut made.sends);
            self.dispatch(to, Cause { event, send: index }, send, sends);
        }
        self.fx = fx;
        // After a fault, the state is as before. An action that faulted is not taken again in this
        // state.
        if has_changed {
            let offer_fault = self.offer(to, action.is_some());
            made.iter_mut().for_each(|made| made.offer_fault.clone_from(&offer_fault));
            if is_restart {
                self.offers.expire(to, self.now_ms);
            }
        }
        if let (Some(made), Some(record)) = (made, record) {
            record(made);
        }
    }

    /// Carries out one send of the node `from`.
    fn dispatch(
        &mut self,
        from: NodeId,
        cause: Cause,
        send: Send<P::Msg>,
        records: Option<&mut Vec<SendRecord>>,
    ) {
        let Send { delay_ms, to, msg } = send;
        let place = self.places.get(to);
        if let Some(records) = records {
            records.push(SendRecord {
                to,
                delay_ms,
                header: self.schema.header(&msg).clone(),
                value: self.schema.body(&msg),
                signed: self.schema.authentic(&msg),
                external: matches!(place, Some(Place::External)),
                unknown: place.is_none(),
            });
        }
        match place {
            Some(Place::Node(to)) => self.launch(delay_ms, Some(from), to, Some(cause), msg),
            Some(Place::External) => self.totals.outputs += 1,
            None => {}
        }
    }

    /// Puts a boot message in flight, if nodes boot.
    fn boot(&mut self, node: NodeId) {
        if self.boot {
            self.begin_with(node, self.schema.boot());
        }
    }

    /// Puts the message in flight that a node handles before all others.
    fn begin_with(&mut self, node: NodeId, msg: P::Msg) {
        let mut flight = self.flight(0, Some(node), node, None, msg);
        flight.linked = false;
        self.boots.push_back(self.in_flight.keep(flight));
    }

    /// Whether a node has still to handle the message of its boot or of its restart.
    fn is_beginning(&self, node: NodeId) -> bool {
        let mut first = self.boots.iter().filter_map(|ticket| self.in_flight.get(*ticket));
        first.any(|flight| flight.to == node && !self.forgotten(flight))
    }

    /// Builds a message that departs after `delay_ms`, before the network has affected it.
    #[inline]
    fn flight(
        &self,
        delay_ms: u64,
        from: Option<NodeId>,
        to: NodeId,
        cause: Option<Cause>,
        msg: P::Msg,
    ) -> Flight<P::Msg> {
        let departs_ms = match from {
            _ if delay_ms == 0 || !self.is_timed() => self.now_ms,
            Some(from) => self.now_ms.saturating_add(self.clocks.duration_ms(from, delay_ms)),
            None => self.now_ms.saturating_add(delay_ms),
        };
        let life = self.node(to).life;
        let local = from == Some(to);
        let lost = false;
        let linked = from.is_some() && delay_ms == 0;
        let due_ms = departs_ms;
        Flight { id: 0, from, to, cause, departs_ms, due_ms, life, local, linked, lost, msg }
    }

    /// Puts a message in flight, and schedules the copies that the network makes of it.
    #[inline]
    fn launch(
        &mut self,
        delay_ms: u64,
        from: Option<NodeId>,
        to: NodeId,
        cause: Option<Cause>,
        msg: P::Msg,
    ) {
        let mut flight = self.flight(delay_ms, from, to, cause, msg);
        let copies = self.send_off(&mut flight);
        let ticket = self.in_flight.put(flight);
        for _ in 0..copies {
            self.copies.push_back(ticket);
        }
    }

    /// Decides what the network does to a message, and returns the number of copies.
    #[inline]
    fn send_off(&mut self, flight: &mut Flight<P::Msg>) -> u32 {
        if flight.local || self.network.layers().is_empty() {
            return 0;
        }
        let from = flight.from.map(|from| self.node(from).loc);
        let to = self.node(flight.to).loc;
        let link = Link { from, to, departs_ms: flight.departs_ms, timed: self.is_timed() };
        let passage = self.network.pass(link, &mut self.rng);
        flight.lost = passage.lost;
        flight.due_ms = flight.departs_ms.saturating_add(passage.delay_ms);
        if let (true, Some(from)) = (passage.ordered, flight.from) {
            let latest_ms = self.latest_ms.entry((from, flight.to)).or_default();
            flight.due_ms = flight.due_ms.max(*latest_ms);
            *latest_ms = flight.due_ms;
        }
        passage.copies
    }
}
