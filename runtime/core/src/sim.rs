//! A deterministic simulator: processes, a network between them, and an environment that schedules
//! messages and injects failures.
//!
//! The [`World`] controls time, order and randomness, to which processes have no access. Every
//! choice depends on the seed and the [`Options`], so equal worlds produce the same [`Trace`], byte
//! for byte, and two engines can be compared event by event. [`World::choose`] lets the caller make
//! a choice, and [`World::replay`] repeats a recorded run.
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

/// The settings of a simulated run: its seed, its schedule and its failures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The seed of all random choices.
    pub seed: u64,
    /// The policy that selects the next message to deliver.
    pub schedule: Schedule,
    /// The delays and failures of the network.
    pub network: Network,
    /// Which nodes crash, and when. A crash is a step of its own.
    pub crashes: Vec<Crash>,
    /// Whether every node receives a boot message first.
    pub boot: bool,
}

impl Options {
    /// Returns options without failures: messages are delivered in FIFO order, nothing is lost,
    /// duplicated or delayed, and no node crashes. Nodes receive a boot message if `boot` is set.
    pub fn calm(boot: bool) -> Self {
        let network = Network::PERFECT;
        let crashes = Vec::new();
        Self { seed: 0, schedule: Schedule::Fifo, network, crashes, boot }
    }
}

/// One step of a simulation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A message was received.
    Event(Box<Record>),
    /// A message was lost or duplicated, or a node crashed or recovered.
    Incident(Incident),
}

#[derive(Clone)]
struct Node<P> {
    loc: Loc,
    process: Option<P>,
    /// The initial state of the process.
    origin: Option<P>,
    crashed: bool,
    /// The incarnation of the node: how many times it has recovered with its initial state.
    life: u32,
}

/// The result of [`World::take_next_step`]. The record of an event is passed separately, because
/// the caller may not need it.
enum Advance {
    Event,
    Incident(Incident),
}

/// An optional callback that receives the record of an event.
type Recorder<'r> = Option<&'r mut dyn FnMut(Record)>;

/// Processes at their locations, with the messages in flight between them.
#[derive(Clone)]
pub struct World<P: Process, S: Schema<Msg = P::Msg>> {
    schema: S,
    nodes: Vec<Node<P>>,
    places: Places,
    in_flight: InFlight<P::Msg>,
    /// The boot and restart messages that nodes must handle before all other messages, in order.
    boots: VecDeque<Ticket>,
    /// The messages that are about to be duplicated.
    copies: VecDeque<Ticket>,
    offers: Offers<P::Msg>,
    clocks: Clocks,
    rng: Rng,
    network: Network,
    schedule: Schedule,
    boot: bool,
    /// Whether the time of the current step is imposed by a trace or by the caller, so that the
    /// clock must not advance.
    following: bool,
    plan: Plan,
    now_ms: u64,
    /// For each FIFO link, the arrival time of its latest message.
    latest_ms: BTreeMap<(NodeId, NodeId), u64>,
    steps: u64,
    totals: Summary,
    /// The effects buffer, which is reused for all events to avoid allocations.
    fx: Effects<P::Msg>,
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// Creates a simulation of `nodes`, each with its process, and of the `external` locations.
    ///
    /// A node without a process behaves as if its process had halted. Locations should be distinct:
    /// of duplicates, the first is used, and nodes take precedence over external locations. Planned
    /// crashes of locations that are not nodes are ignored.
    pub fn new(
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        external: Vec<Loc>,
        options: Options,
    ) -> Self {
        Self::drifting(schema, nodes, external, options, 0)
    }

    /// Like [`World::new`], but the clock of each node runs slow by up to `drift` percent.
    pub fn drifting(
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        external: Vec<Loc>,
        options: Options,
        drift: u32,
    ) -> Self {
        let mut places = Places::with_capacity(nodes.len() + external.len());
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
            world.send_boot_message(node);
            world.refresh_offers(node, false);
        }
        world
    }

    /// Injects `msg` for the node `to` from outside the system. Returns false, and sends nothing,
    /// if `to` is not a node.
    ///
    /// With the timed schedule, the message arrives immediately, after the messages that were
    /// posted before it. It is already waiting at its node when the run starts, so no link delays
    /// it.
    pub fn post(&mut self, to: Loc, msg: P::Msg) -> bool {
        match self.places.get(to) {
            Some(Place::Node(node)) => {
                self.put_in_flight(0, None, node, None, msg);
                if self.steps == 0 {
                    self.offers.schedule_after_messages(self.in_flight.sent_count());
                }
                true
            }
            Some(Place::External) | None => false,
        }
    }

    /// Like [`World::post`], but the message arrives after `delay_ms` milliseconds. Only the timed
    /// schedule uses the delay.
    pub fn post_after(&mut self, delay_ms: u64, to: Loc, msg: P::Msg) -> bool {
        match self.node_id(to) {
            Some(node) if delay_ms > 0 => {
                self.put_in_flight(delay_ms, None, node, None, msg);
                true
            }
            _ => self.post(to, msg),
        }
    }

    /// Returns the virtual time of the next step in milliseconds, or `None` if nothing more can
    /// happen.
    pub fn next_ms(&mut self) -> Option<u64> {
        let is_idle = self.in_flight.len() == 0
            && !self.plan.has_pending_recovery()
            && self.offers.is_empty();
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
        let due =
            [self.in_flight.next_due_ms(), self.offers.next_due_ms(), self.next_planned_time_ms()];
        due.into_iter().flatten().min().map(|ms| ms.max(self.now_ms))
    }

    /// Takes one step and returns its record. Returns `None` if no message is in flight, no node
    /// will recover, and no process offers an action.
    pub fn step(&mut self) -> Option<Step> {
        let mut record = None;
        Some(match self.take_next_step(Some(&mut |made| record = Some(Box::new(made))))? {
            Advance::Event => Step::Event(record.expect("every event is recorded when asked")),
            Advance::Incident(incident) => Step::Incident(incident),
        })
    }

    /// Runs until nothing more can happen, but for at most `steps_max` steps, and returns the
    /// trace.
    pub fn run(&mut self, steps_max: u64) -> Trace {
        let mut records = Vec::new();
        let mut incidents = Vec::new();
        let end = self.steps.saturating_add(steps_max);
        while self.steps < end {
            match self.take_next_step(Some(&mut |made| records.push(made))) {
                Some(Advance::Event) => {}
                Some(Advance::Incident(incident)) => incidents.push(incident),
                None => break,
            }
        }
        Trace::new(records, self.summary()).with_incidents(incidents)
    }

    /// Like [`World::run`], but returns only the totals. It records no trace, so only the processes
    /// allocate memory.
    pub fn run_untraced(&mut self, steps_max: u64) -> Summary {
        let end = self.steps.saturating_add(steps_max);
        while self.steps < end && self.take_next_step(None).is_some() {}
        self.summary()
    }

    /// Returns the counts of events, outputs and failures so far.
    pub fn summary(&self) -> Summary {
        Summary { pending: self.in_flight.len() as u64, ..self.totals }
    }

    /// The number of steps so far.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// Returns the virtual time in milliseconds. For schedules that ignore time, this is the number
    /// of steps.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// Returns the schema of the messages.
    pub fn schema(&self) -> &S {
        &self.schema
    }

    /// Returns the process at `loc`, even if its node has crashed.
    pub fn process(&self, loc: Loc) -> Option<&P> {
        self.node(self.node_id(loc)?).process.as_ref()
    }

    /// The state variables of every process, in the order of the nodes.
    pub fn states(&self) -> Vec<(Loc, Vec<(String, Value)>)> {
        let state = |node: &Node<P>| Some((node.loc, node.process.as_ref()?.state()));
        self.nodes.iter().filter_map(state).collect()
    }

    /// Returns the location of each node, in order, with a flag that is true if the node has
    /// crashed and not recovered.
    pub fn nodes(&self) -> Vec<(Loc, bool)> {
        self.nodes.iter().map(|node| (node.loc, node.crashed)).collect()
    }

    /// Returns the planned crashes that have not happened, as two lists: the crashes that are not
    /// yet due, and the crashes that were skipped because the node was already down.
    pub fn crashes_left(&self) -> (Vec<Crash>, Vec<Crash>) {
        self.plan.remaining_crashes()
    }

    /// Takes the next step of the schedule, and passes the record of an event to `record`. Returns
    /// `None` if nothing more can happen.
    fn take_next_step(&mut self, record: Recorder<'_>) -> Option<Advance> {
        if let Some(ticket) = self.copies.pop_front() {
            return Some(Advance::Incident(self.duplicate_message(ticket)));
        }
        if self.in_flight.len() == 0 && !self.plan.has_pending_recovery() && self.offers.is_empty()
        {
            return None;
        }
        self.advance_clock(self.now_ms);
        if let Some(incident) = self.run_plan_due_by_step() {
            return Some(Advance::Incident(incident));
        }
        if let Some(flight) = self.take_next_boot_message() {
            return Some(self.deliver_or_lose(flight, record));
        }
        if let Some(incident) = self.run_plan_due_by_time() {
            return Some(Advance::Incident(incident));
        }
        if !self.offers.is_empty()
            && let Some(next) = self.due_deadline().or_else(|| self.next_action())
        {
            self.perform_action(next, record);
            return Some(Advance::Event);
        }
        let flight = self.in_flight.take_next(&mut self.rng)?;
        self.advance_clock(flight.due_ms);
        Some(self.deliver_or_lose(flight, record))
    }

    /// Takes the next boot or restart message that is still in flight.
    fn take_next_boot_message(&mut self) -> Option<Flight<P::Msg>> {
        while let Some(ticket) = self.boots.pop_front() {
            let flight = self.in_flight.take_by_ticket(ticket);
            if flight.is_some() {
                return flight;
            }
        }
        None
    }

    /// Delivers the message `flight`, or records its loss if the network has dropped it or a
    /// restart has discarded it.
    #[inline]
    fn deliver_or_lose(&mut self, flight: Flight<P::Msg>, record: Recorder<'_>) -> Advance {
        if flight.lost || self.is_stale_self_message(&flight) {
            return Advance::Incident(self.lose_message(flight));
        }
        self.deliver_message(flight, None, record);
        Advance::Event
    }

    /// Advances the virtual time to `ms`, or by one millisecond per step for schedules that ignore
    /// time. Does nothing if the time of the step is imposed.
    fn advance_clock(&mut self, ms: u64) {
        if !self.following {
            self.now_ms = self.now_ms.max(if self.is_timed() { ms } else { self.steps });
        }
    }

    fn is_timed(&self) -> bool {
        self.schedule == Schedule::Timed
    }

    /// Puts a copy of the message with `ticket` in flight, and returns the incident for the trace.
    fn duplicate_message(&mut self, ticket: Ticket) -> Incident {
        self.advance_clock(self.now_ms);
        let original = self.in_flight.get(ticket).expect("nothing is taken before it is copied");
        let mut copy = original.clone();
        let message = original.id;
        let cause = original.cause;
        copy.departs_ms = copy.departs_ms.max(self.now_ms);
        let to = self.node(copy.to).loc;
        self.apply_network(&mut copy);
        let copy = self.in_flight.insert_scheduled(copy).id();
        self.totals.duplicated += 1;
        self.record_incident(Happening::Duplicated { message, copy, to, cause })
    }

    /// Counts the loss of the message `flight`, and returns the incident for the trace.
    fn lose_message(&mut self, flight: Flight<P::Msg>) -> Incident {
        self.totals.lost += 1;
        let to = self.node(flight.to).loc;
        self.record_incident(Happening::Lost { message: flight.id, to, cause: flight.cause })
    }

    /// Counts `happening` as a step, and returns it as an incident with the current step number and
    /// time.
    fn record_incident(&mut self, happening: Happening) -> Incident {
        let incident = Incident { step: self.steps, time_ms: self.now_ms, happening };
        self.steps += 1;
        incident
    }

    /// Returns whether `flight` is a message that a node sent to itself before it restarted with
    /// its initial state.
    fn is_stale_self_message(&self, flight: &Flight<P::Msg>) -> bool {
        flight.local && self.node(flight.to).life != flight.life
    }

    /// Returns the ID of the node at `loc`, or `None` if `loc` is not a node.
    fn node_id(&self, loc: Loc) -> Option<NodeId> {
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

    /// Lets the destination node handle the message `flight`, performs its sends, and updates its
    /// offered actions. If the message is an action, `action` is its index among the offered
    /// actions.
    fn deliver_message(
        &mut self,
        flight: Flight<P::Msg>,
        action: Option<usize>,
        record: Recorder<'_>,
    ) {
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
                    if let Some(made) = &mut made {
                        made.fault = Some(fault.clone());
                    }
                }
            },
            None => {
                if let Some(made) = &mut made {
                    made.halted = true;
                }
            }
        }
        for (index, send) in fx.drain().enumerate() {
            let sends = made.as_mut().map(|made| &mut made.sends);
            self.dispatch_send(to, Cause { event, send: index }, send, sends);
        }
        self.fx = fx;
        // After a run-time error the state is unchanged, and the offers are not recomputed. So an
        // action that has failed is not taken again in this state.
        if has_changed {
            let offer_fault = self.refresh_offers(to, action.is_some());
            if let Some(made) = &mut made {
                made.offer_fault.clone_from(&offer_fault);
            }
            if is_restart {
                self.offers.expire_deadlines(to, self.now_ms);
            }
        }
        if let (Some(made), Some(record)) = (made, record) {
            record(made);
        }
    }

    /// Performs one `send` of the node `from`: puts the message in flight, or counts it as an
    /// output. Appends a record of the send to `records`, if given.
    fn dispatch_send(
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
            Some(Place::Node(to)) => self.put_in_flight(delay_ms, Some(from), to, Some(cause), msg),
            Some(Place::External) => self.totals.outputs += 1,
            None => {}
        }
    }

    /// Puts a boot message for `node` in flight, if the options enable boot messages.
    fn send_boot_message(&mut self, node: NodeId) {
        if self.boot {
            self.send_first_message(node, self.schema.boot());
        }
    }

    /// Puts `msg` in flight as the message that `node` must handle before all others.
    fn send_first_message(&mut self, node: NodeId, msg: P::Msg) {
        let mut flight = self.new_flight(0, Some(node), node, None, msg);
        flight.linked = false;
        self.boots.push_back(self.in_flight.insert_unscheduled(flight));
    }

    /// Returns whether `node` has yet to handle its boot or restart message.
    fn awaits_first_message(&self, node: NodeId) -> bool {
        let mut first = self.boots.iter().filter_map(|ticket| self.in_flight.get(*ticket));
        first.any(|flight| flight.to == node && !self.is_stale_self_message(flight))
    }

    /// Builds the in-flight entry for `msg`, which departs after `delay_ms`. The effects of the
    /// network are not yet applied.
    #[inline]
    fn new_flight(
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

    /// Sends `msg` through the network: puts it in flight, and schedules the duplicates that the
    /// network makes.
    #[inline]
    fn put_in_flight(
        &mut self,
        delay_ms: u64,
        from: Option<NodeId>,
        to: NodeId,
        cause: Option<Cause>,
        msg: P::Msg,
    ) {
        let mut flight = self.new_flight(delay_ms, from, to, cause, msg);
        let copies = self.apply_network(&mut flight);
        let ticket = self.in_flight.insert_scheduled(flight);
        for _ in 0..copies {
            self.copies.push_back(ticket);
        }
    }

    /// Applies the network's loss, delay and ordering to `flight`, and returns the number of
    /// duplicates to make.
    #[inline]
    fn apply_network(&mut self, flight: &mut Flight<P::Msg>) -> u32 {
        if flight.local || self.network.layers().is_empty() {
            return 0;
        }
        let from = flight.from.map(|from| self.node(from).loc);
        let to = self.node(flight.to).loc;
        let link = Link { from, to, departs_ms: flight.departs_ms, timed: self.is_timed() };
        let passage = self.network.apply_layers(link, &mut self.rng);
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
