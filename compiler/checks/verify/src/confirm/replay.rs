//! Replays the run of a counterexample with the simulator.
//!
//! The simulator has no budgets and keeps every message, even beyond the maximum number of equal
//! ones or to a halted node. So the system that was searched is stepped, too: it determines which
//! choices are possible and which messages are in flight.

use std::collections::{BTreeMap, BTreeSet};

use evc_deployment::history::Journal;
use evc_deployment::posted;
use evc_interp::{Message, Messages};
use evc_runtime::sim::{Options, Pending, Schedule, Step, World};
use evc_runtime::trace::{self, Happening, Posted, Trace};
use evc_runtime::{Header, Loc, Process, Record, Schema, Send, Value};
use evc_search::{Choice, Delays, DeliveryConstraint, Flight, Lie, Links, State, System};

use crate::error::{Outcome, input};
use crate::system::interpreted::Interpreted;
use crate::system::process::DifferentialProcess;
use crate::system::setup::Setup;

/// A run of the simulator.
pub struct Replayed {
    /// The run.
    pub trace: Trace,
    /// The states of the processes during the run.
    pub journal: Journal,
    /// The choices of the environment.
    pub choices: Vec<Choice<Message>>,
    /// For each of them, the number of its first step in the trace.
    first_steps: Vec<u64>,
    /// The choices that are possible at the end.
    pub(crate) next: Vec<Choice<Message>>,
    /// Whether a message waits for time to pass at the end.
    pub(crate) waits: bool,
    /// Wherever equal messages had different causes, which of them was chosen.
    copies: Vec<CopyChoice>,
}

/// The choice among equal messages with different causes.
#[derive(Clone, Copy)]
struct CopyChoice {
    chosen: usize,
    count: usize,
}

impl Replayed {
    /// Whether a step faults.
    pub(crate) fn has_fault(&self) -> bool {
        let mut records = self.trace.records().iter();
        records.any(|record| record.fault.is_some() || record.offer_fault.is_some())
    }

    /// The number of the first step of the choice with an index, or of all steps if there is no
    /// such choice.
    pub(crate) fn step_of(&self, choice: usize) -> u64 {
        let steps = self.trace.records().len() + self.trace.incidents().len();
        self.first_steps.get(choice).copied().unwrap_or(steps as u64)
    }

    /// The next way to choose among equal messages, if this was not the last one.
    pub(crate) fn next_copies(&self) -> Option<Vec<usize>> {
        let last = self.copies.iter().rposition(|copies| copies.chosen + 1 < copies.count)?;
        let mut next: Vec<usize> =
            self.copies[..=last].iter().map(|copies| copies.chosen).collect();
        next[last] += 1;
        Some(next)
    }
}

impl Setup<'_> {
    /// The run with these choices of the environment.
    ///
    /// # Errors
    /// If some of the choices are impossible.
    pub fn replay(&self, choices: &[Choice<Message>]) -> Outcome<Replayed> {
        self.replay_with(choices, &[])
    }

    /// The run with these choices. Wherever equal messages have different causes, `copies` says
    /// which of them is meant. Once `copies` is used up, the oldest message is taken.
    pub(crate) fn replay_with(
        &self,
        choices: &[Choice<Message>],
        copies: &[usize],
    ) -> Outcome<Replayed> {
        let replayed = self.try_replay(choices, copies)?;
        match choices.get(replayed.choices.len()) {
            None => Ok(replayed),
            Some(_) => Err(input(
                "a run that the search found cannot be replayed; this is a bug in evc: please \
                 report it",
            )),
        }
    }

    /// The run with those of the choices that are possible.
    pub(crate) fn try_replay(
        &self,
        choices: &[Choice<Message>],
        copies: &[usize],
    ) -> Outcome<Replayed> {
        let mut simulation = GuidedSimulation::new(self, copies)?;
        choices.iter().for_each(|choice| simulation.reserve(choice));
        let mut journal = Journal::new(simulation.world.states(), self.deployment.remembered());
        let is_timed = self.network.delays == Delays::Timed;
        let mut made = Vec::new();
        let mut first_steps = Vec::new();
        for (at, choice) in choices.iter().enumerate() {
            let choice = &simulation.unmerged(choice);
            let Some(first) = simulation.make(choice, &choices[at + 1..])? else { continue };
            made.push(choice.clone());
            first_steps.push(first as u64);
            for step in &simulation.steps[first..] {
                match step {
                    Step::Event(record) => {
                        let time_ms = is_timed.then_some(record.time_ms);
                        journal.enter(record.loc, simulation.variables(record.loc), time_ms);
                    }
                    Step::Incident(incident) => {
                        if let Happening::Recovered(loc, _) = incident.happening {
                            journal.begin_anew(loc, simulation.variables(loc));
                        }
                    }
                }
            }
        }
        let turns: Vec<_> = simulation.state.in_flight().map(|(flight, _)| flight.turn).collect();
        Ok(Replayed {
            trace: simulation.trace(),
            journal,
            choices: made,
            first_steps,
            next: simulation.choices(),
            waits: turns.iter().any(|turn| matches!(turn, DeliveryConstraint::Later(_))),
            copies: simulation.copies,
        })
    }
}

/// A guided simulation: the simulator follows given choices, and the searched system says which are
/// possible.
pub(crate) struct GuidedSimulation<'a> {
    setup: Setup<'a>,
    /// The messages that processes have sent, if there are lies.
    sent_messages: BTreeSet<Message>,
    system: System<DifferentialProcess>,
    state: State<DifferentialProcess>,
    world: World<Interpreted, Messages>,
    /// The steps of the simulator so far.
    steps: Vec<Step>,
    /// The time in the system, in milliseconds. The simulator advances its time only when a message
    /// arrives.
    now_ms: u128,
    /// The times at which messages are due, if the simulator's clock ends before them, by the
    /// event that sends each and its index there.
    late: BTreeMap<(u64, usize), u128>,
    /// The messages that are in flight in the simulator but not in the system.
    gone: BTreeSet<u64>,
    /// The requests of clients that were posted to the simulator.
    posted: Vec<Posted>,
    /// The posted requests that have not arrived, each with its number.
    reserved: Vec<(Flight<Message>, u64)>,
    /// The choices among equal messages that are asked for, and those that were made.
    wanted: &'a [usize],
    copies: Vec<CopyChoice>,
}

impl<'a> GuidedSimulation<'a> {
    /// The simulation before any step. `copies` is as for [`Setup::replay_with`].
    pub(crate) fn new(setup: &Setup<'a>, copies: &'a [usize]) -> Outcome<Self> {
        let Setup { deployment, program, network, .. } = *setup;
        let config = &deployment.config;
        let nodes = setup.installed()?;
        let schema = program.schema();
        let external = config.external().collect();
        let schedule = match network.delays {
            Delays::Any => Schedule::Fifo,
            Delays::Timed => Schedule::Timed,
        };
        let options = Options { schedule, ..Options::calm(config.boot) };
        let mut world = World::new(schema.clone(), nodes, external, options);
        for (to, msg, delay_ms) in setup.first_messages()? {
            world.post_after(delay_ms, to, msg);
        }
        let (system, _) = setup.system(None)?;
        let mut simulation = Self {
            setup: *setup,
            sent_messages: BTreeSet::new(),
            state: system.initial().clone(),
            system,
            world,
            steps: Vec::new(),
            now_ms: 0,
            late: BTreeMap::new(),
            gone: BTreeSet::new(),
            posted: Vec::new(),
            reserved: Vec::new(),
            wanted: copies,
            copies: Vec::new(),
        };
        simulation.compare();
        Ok(simulation)
    }

    /// The choices that are possible next, without the actions that have just faulted.
    pub(crate) fn choices(&self) -> Vec<Choice<Message>> {
        let mut choices = self.system.choices(&self.state);
        choices.retain(|choice| match choice {
            Choice::Act(loc, action) => self.offered(*loc, action).is_some(),
            _ => true,
        });
        choices
    }

    /// The index of an action among those that a node offers in the simulator; `None` if it has
    /// faulted in this state. The system goes on offering such an action, which has no effect.
    fn offered(&self, loc: Loc, action: &Message) -> Option<usize> {
        let schema = self.world.schema();
        let header = schema.header(action);
        let body = schema.body(action);
        let mut offered = self.world.offered().into_iter();
        let offer =
            offered.find(|offer| offer.at == loc && offer.header == *header && offer.value == body);
        offer.map(|offer| offer.place)
    }

    /// The choice here that corresponds to a choice of a search. A search that merges equal
    /// messages may treat a message as delivered before, although a copy is still due here.
    fn unmerged(&self, choice: &Choice<Message>) -> Choice<Message> {
        let due = |flight: &Flight<Message>| {
            let due = Flight { turn: DeliveryConstraint::Free, ..flight.clone() };
            let is_due = flight.turn == DeliveryConstraint::Again && self.count(&due) > 0;
            if is_due { due } else { flight.clone() }
        };
        match choice {
            Choice::Deliver(flight) => Choice::Deliver(due(flight)),
            Choice::Lose(flight) => Choice::Lose(due(flight)),
            other => other.clone(),
        }
    }

    /// The number of copies of a message that are in flight in the system.
    fn count(&self, flight: &Flight<Message>) -> u64 {
        self.state.in_flight().filter(|(other, _)| *other == flight).map(|(_, count)| count).sum()
    }

    /// Posts the message of a choice to the simulator, if it is a request of a client. A trace can
    /// be replayed if all its requests were posted before its first step.
    fn reserve(&mut self, choice: &Choice<Message>) {
        let Choice::Deliver(flight) = choice else { return };
        if flight.turn.is_request() {
            self.posted.push(posted(self.world.schema(), flight.to, &flight.msg));
            self.world.post(flight.to, flight.msg.clone());
            let number = self.world.pending().last().expect("it was posted").message;
            self.reserved.push((flight.clone(), number));
        }
    }

    /// The number of a request in the simulator. Posts the request if it was not reserved.
    fn request(&mut self, flight: &Flight<Message>) -> u64 {
        let place =
            self.reserved.iter().position(|(other, _)| other == flight).unwrap_or_else(|| {
                self.reserve(&Choice::Deliver(flight.clone()));
                self.reserved.len() - 1
            });
        self.reserved.remove(place).1
    }

    /// Takes the run so far.
    pub(crate) fn trace(&mut self) -> Trace {
        let mut records = Vec::new();
        let mut incidents = Vec::new();
        for step in self.steps.drain(..) {
            match step {
                Step::Event(record) => records.push(*record),
                Step::Incident(incident) => incidents.push(incident),
            }
        }
        let trace = Trace::new(records, self.world.summary()).with_incidents(incidents);
        trace.with_liars(self.setup.deployment.liars.clone()).with_posted(self.posted.clone())
    }

    /// The state variables at a location; without a process, it has none.
    fn variables(&self, loc: Loc) -> Vec<(String, Value)> {
        self.world.process(loc).map(Process::state).unwrap_or_default()
    }

    /// Takes a choice, if it is possible, and returns the index of its first step. `later` are the
    /// choices after it.
    pub(crate) fn make(
        &mut self,
        choice: &Choice<Message>,
        later: &[Choice<Message>],
    ) -> Outcome<Option<usize>> {
        let Some(taken) = self.system.take(&self.state, choice) else { return Ok(None) };
        let mut steps = Vec::new();
        if let Choice::Lie(lie) = choice {
            steps.push(self.send_lie(lie)?);
        }
        for choice in self.simulator_choices(choice, later) {
            steps.push(self.world.choose(choice).map_err(input)?);
        }
        for step in &steps {
            if let Step::Event(record) = step {
                self.leave_out(record.event, &taken.sends);
                self.note_late(record);
            }
        }
        if let Choice::Act(..) = choice {
            let is_made = !steps.is_empty() || taken.fault.is_some();
            assert!(is_made, "the world has every action that a process offers and can take");
        }
        if self.setup.lies.is_some() {
            self.sent_messages.extend(taken.sends.into_iter().map(|send| send.msg));
        }
        self.state = taken.state;
        self.compare();
        let first = self.steps.len();
        self.steps.extend(steps);
        Ok(Some(first))
    }

    /// Sends a lie. A lie can represent several messages, and perhaps only one of them is possible
    /// in this run: liars cannot forge signatures, so they can only replay signed messages.
    fn send_lie(&mut self, lie: &Lie<Message>) -> Outcome<Step> {
        let is_meant =
            |msg: &&Message| self.setup.lies.is_some_and(|lies| lies.stands_for(lie, msg));
        let heard: Vec<Message> = self.sent_messages.iter().filter(is_meant).cloned().collect();
        let sent = heard.iter().chain([&lie.msg]).find_map(|msg| self.sent(lie.to, msg));
        let step = match sent {
            Some(honest) => self.world.choose(trace::Choice::Deliver(honest)),
            None => {
                let msg = heard.first().unwrap_or(&lie.msg).clone();
                self.world.lie(lie.by, lie.to, msg)
            }
        };
        step.map_err(input)
    }

    /// The simulator's choices for a choice of the system.
    fn simulator_choices(
        &mut self,
        choice: &Choice<Message>,
        later: &[Choice<Message>],
    ) -> Vec<trace::Choice> {
        // In the simulator, a message that stays in flight is duplicated if it is needed again.
        let network = self.system.network();
        let stays = |it| network.keeps(it) && self.count(it) == 1 && is_needed(it, later);
        match choice {
            Choice::Deliver(flight) if flight.turn.is_request() => {
                vec![trace::Choice::Deliver(self.request(flight))]
            }
            Choice::Boot(loc) => {
                let pending = self.world.pending().into_iter().rev();
                let mut boots = pending.filter(|pending| is_boot(pending) && pending.to == *loc);
                let boot = boots.next().expect("a node that boots has a boot message");
                vec![trace::Choice::Deliver(boot.message)]
            }
            Choice::Deliver(flight) if !stays(flight) => {
                vec![trace::Choice::Deliver(self.find(flight))]
            }
            Choice::Act(loc, action) => {
                let place = self.offered(*loc, action);
                place.map(|place| trace::Choice::Act(*loc, place)).into_iter().collect()
            }
            // The simulator determines the actions after each event, and records the fault there.
            Choice::Offer(_) => Vec::new(),
            // It is not in flight, so there is nothing to choose.
            Choice::Lie(_) => Vec::new(),
            Choice::Deliver(flight) | Choice::Duplicate(flight) => {
                let message = self.find(flight);
                vec![trace::Choice::Duplicate(message), trace::Choice::Deliver(message)]
            }
            Choice::Lose(flight) => vec![trace::Choice::Lose(self.find(flight))],
            Choice::Crash(loc) => {
                let recovery = self.system.recovery(*loc);
                vec![trace::Choice::Crash(*loc), trace::Choice::Recover(*loc, recovery)]
            }
        }
    }

    /// The number of a message that a process or a client has sent, if liars replace it in the
    /// system. The liars need not send it again.
    fn sent(&self, to: Loc, msg: &Message) -> Option<u64> {
        let schema = self.world.schema();
        // A node that restarts forgets its messages to itself.
        let is_meant = |pending: &Pending| {
            pending.to == to && pending.from != Some(to) && is(schema, msg, pending)
        };
        self.gone().find(is_meant).map(|pending| pending.message)
    }

    /// The messages that are in flight only in the simulator.
    fn gone(&self) -> impl Iterator<Item = Pending> {
        self.world.pending().into_iter().filter(|pending| self.gone.contains(&pending.message))
    }

    /// The number of a message in flight.
    fn find(&mut self, flight: &Flight<Message>) -> u64 {
        let mut all = self.pending();
        // If a message stays in flight, the system has only one copy, however often it was sent.
        if self.system.network().keeps(flight) {
            all.extend(self.gone());
        }
        let mut causes = BTreeSet::new();
        all.retain(|pending| {
            self.is_same(flight, pending) && causes.insert(pending.cause.map(|cause| cause.event))
        });
        let mut chosen = 0;
        if all.len() > 1 && !matches!(flight.turn, DeliveryConstraint::Link(_)) {
            chosen = self
                .wanted
                .get(self.copies.len())
                .map_or(0, |wanted| *wanted.min(&(all.len() - 1)));
            self.copies.push(CopyChoice { chosen, count: all.len() });
        }
        all.get(chosen)
            .expect("the world has every message that is in flight in the system")
            .message
    }

    /// Records the messages of an event that only the simulator has sent, because `[verify.only]`
    /// excludes them.
    fn leave_out(&mut self, event: u64, sends: &[Send<Message>]) {
        let schema = self.world.schema();
        let is_sent = |pending: &Pending| {
            sends.iter().any(|send| send.to == pending.to && is(schema, &send.msg, pending))
        };
        let mut sent = self.pending();
        sent.retain(|pending| {
            pending.cause.is_some_and(|cause| cause.event == event) && !is_sent(pending)
        });
        self.gone.extend(sent.iter().map(|pending| pending.message));
    }

    /// Records when the messages of an event are due, if that is beyond the simulator's clock.
    fn note_late(&mut self, record: &Record) {
        if self.system.network().delays != Delays::Timed {
            return;
        }
        for pending in self.pending().iter().filter(|pending| pending.due_ms == u64::MAX) {
            if let Some(cause) = pending.cause.filter(|cause| cause.event == record.event) {
                let delay_ms = record.sends[cause.send].delay_ms;
                self.late.insert((cause.event, cause.send), self.now_ms + u128::from(delay_ms));
            }
        }
    }

    /// The time at which a message is due. A duplicate is due with its original.
    fn due_ms(&self, pending: &Pending) -> u128 {
        let late = pending.cause.and_then(|cause| self.late.get(&(cause.event, cause.send)));
        late.copied().unwrap_or(pending.due_ms.into())
    }

    /// Advances the time as in the system, and records which messages are not in flight there.
    fn compare(&mut self) {
        let boots = self.state.processes().any(|(loc, _)| self.state.boots(loc));
        if self.system.network().delays == Delays::Timed && !boots {
            let listens = |pending: &Pending| {
                self.state.process(pending.to).is_some_and(|process| !process.halted())
            };
            let pending = self.pending().into_iter();
            let next_ms = pending.filter(listens).map(|pending| self.due_ms(&pending)).min();
            // If no message is in flight, no time passes.
            self.now_ms = self.now_ms.max(next_ms.unwrap_or(self.now_ms));
        }
        let in_flight = self.state.in_flight();
        let mut in_flight: Vec<_> =
            in_flight.filter(|(flight, _)| !flight.turn.is_request()).collect();
        let mut gone = Vec::new();
        for pending in self.pending() {
            let mut same = in_flight.iter_mut();
            match same.find(|(flight, count)| *count > 0 && self.is_same(flight, &pending)) {
                Some((_, count)) => *count -= 1,
                None => gone.push(pending.message),
            }
        }
        let is_kept = |flight: &Flight<Message>| self.system.network().keeps(flight);
        let is_all = in_flight.iter().all(|(flight, count)| *count == 0 || is_kept(flight));
        assert!(is_all, "the world has every message that is in flight in the system");
        self.gone.extend(gone);
    }

    /// The messages in flight, without boot messages and requests.
    fn pending(&self) -> Vec<Pending> {
        let mut pending = self.world.pending();
        let is_request =
            |pending: &Pending| self.reserved.iter().any(|(_, it)| *it == pending.message);
        pending.retain(|pending| {
            !self.gone.contains(&pending.message) && !is_boot(pending) && !is_request(pending)
        });
        pending
    }

    /// Whether a message of the simulator corresponds to one of the system.
    fn is_same(&self, flight: &Flight<Message>, pending: &Pending) -> bool {
        let network = self.system.network();
        let is_local = pending.from == Some(pending.to) && network.is_harmful();
        let wait_ms = self.due_ms(pending).saturating_sub(self.now_ms);
        let wait_ms = u64::try_from(wait_ms).expect("no message waits longer than its delay");
        let is_late = network.delays == Delays::Timed && wait_ms > 0;
        let turn = match pending.from {
            _ if is_late => DeliveryConstraint::Later(wait_ms),
            Some(from) if pending.linked && network.links == Links::Fifo => {
                DeliveryConstraint::Link(from)
            }
            _ => DeliveryConstraint::Free,
        };
        // The simulator duplicates a message that is delivered again.
        let own_turn = match flight.turn {
            DeliveryConstraint::Again => DeliveryConstraint::Free,
            turn => turn,
        };
        let is_there = (flight.to, flight.local, own_turn) == (pending.to, is_local, turn);
        let is_lossy = pending.from.is_some_and(|from| self.system.may_cut(from, pending.to));
        is_there && flight.lossy == is_lossy && is(self.world.schema(), &flight.msg, pending)
    }
}

/// Whether one of the choices needs a copy of the same message.
pub(crate) fn is_needed(flight: &Flight<Message>, later: &[Choice<Message>]) -> bool {
    later.iter().any(|choice| match choice {
        Choice::Deliver(other) | Choice::Duplicate(other) | Choice::Lose(other) => {
            (other.to, other.local, &other.msg) == (flight.to, flight.local, &flight.msg)
                && other.lossy == flight.lossy
                && !other.turn.is_request()
        }
        _ => false,
    })
}

/// Whether a pending message has this content.
fn is(schema: &Messages, msg: &Message, pending: &Pending) -> bool {
    let is_signed = schema.authentic(msg) == pending.signed;
    is_signed && *schema.header(msg) == pending.header && schema.body(msg) == pending.value
}

/// Whether a pending message is that of a boot or a restart.
fn is_boot(pending: &Pending) -> bool {
    // A message of the configuration has no sender, and that of a process has a cause.
    let is_restart =
        pending.header.is_restarted() && pending.from.is_some() && pending.cause.is_none();
    is_restart || pending.header == Header::boot() && pending.value == Value::Unit
}
