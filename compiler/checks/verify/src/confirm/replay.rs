//! Replays the run of a counterexample with the simulator.
//!
//! The simulator has no budgets and keeps every message, even beyond the limit on equal messages or
//! to a halted node. The system that was searched is therefore stepped alongside it, and determines
//! which choices are possible and which messages are in flight.

use std::collections::{BTreeMap, BTreeSet};
use std::{iter, slice};

use evc_deployment::history::Journal;
use evc_deployment::posted_from_message;
use evc_interp::{Message, Messages};
use evc_runtime::sim::{Options, Pending, Schedule, Step, World};
use evc_runtime::trace::{self, Happening, Posted, Trace};
use evc_runtime::{Header, Loc, Process, Record, Schema, Send, Value};
use evc_search::{Choice, Delays, DeliveryConstraint, Flight, Lie, Links, State, System};

use crate::error::{Outcome, other_error};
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
    /// For each choice, the index of its first step in the trace.
    first_steps: Vec<u64>,
    /// The choices that are possible at the end.
    pub(crate) next: Vec<Choice<Message>>,
    /// Whether a message waits for time to pass at the end.
    pub(crate) waits: bool,
    /// Which message was chosen at each point where equal messages had different causes.
    copies: Vec<CopyChoice>,
}

/// The choice among equal messages with different causes.
#[derive(Clone, Copy)]
struct CopyChoice {
    chosen: usize,
    count: usize,
}

impl Replayed {
    /// Returns whether any step of the run fails at run time.
    pub(crate) fn has_fault(&self) -> bool {
        let mut records = self.trace.records().iter();
        records.any(|record| record.fault.is_some() || record.offer_fault.is_some())
    }

    /// Returns the index of the first trace step of the choice at index `choice`, or the total
    /// number of steps if there is no such choice.
    pub(crate) fn first_step_of_choice(&self, choice: usize) -> u64 {
        let steps = self.trace.records().len() + self.trace.incidents().len();
        self.first_steps.get(choice).copied().unwrap_or(steps as u64)
    }

    /// Returns the next combination of choices among equal messages to try, or `None` if this
    /// replay used the last.
    pub(crate) fn next_copy_choices(&self) -> Option<Vec<usize>> {
        let last = self.copies.iter().rposition(|copies| copies.chosen + 1 < copies.count)?;
        let mut next: Vec<usize> =
            self.copies[..=last].iter().map(|copies| copies.chosen).collect();
        next[last] += 1;
        Some(next)
    }
}

impl Setup<'_> {
    /// Replays `choices` of the environment in the simulator.
    ///
    /// # Errors
    /// If some of the choices are impossible.
    pub fn replay(&self, choices: &[Choice<Message>]) -> Outcome<Replayed> {
        self.replay_with_copies(choices, &[], &[])
    }

    /// Replays `choices`, and fails if one is impossible. Wherever equal messages have different
    /// causes, `copies` says which message is meant. Once `copies` is used up, the oldest message
    /// is taken. The messages that the choices `afterwards` need stay in flight.
    pub(crate) fn replay_with_copies(
        &self,
        choices: &[Choice<Message>],
        afterwards: &[Choice<Message>],
        copies: &[usize],
    ) -> Outcome<Replayed> {
        let replayed = self.simulate(choices, afterwards, copies)?;
        match choices.get(replayed.choices.len()) {
            None => Ok(replayed),
            Some(_) => Err(other_error(
                "a run that the search found cannot be replayed; this is a bug in evc: please \
                 report it",
            )),
        }
    }

    /// Replays `choices`, skipping those that are impossible.
    pub(crate) fn replay_possible(&self, choices: &[Choice<Message>]) -> Outcome<Replayed> {
        self.simulate(choices, &[], &[])
    }

    /// Replays the possible ones of `choices`, with the arguments of [`Self::replay_with_copies`].
    fn simulate(
        &self,
        choices: &[Choice<Message>],
        afterwards: &[Choice<Message>],
        copies: &[usize],
    ) -> Outcome<Replayed> {
        let mut simulation = GuidedSimulation::new(self, copies)?;
        for choice in choices {
            simulation.reserve_request(choice);
        }
        let mut journal = Journal::new(simulation.world.states(), self.deployment.remembered());
        let is_timed = self.network.delays == Delays::Timed;
        let mut made = Vec::new();
        let mut first_steps = Vec::new();
        let all = [choices, afterwards].concat();
        for (at, choice) in choices.iter().enumerate() {
            let choice = &unmerged_choice(choice, &simulation.state);
            let Some(first) = simulation.apply_choice(choice, &all[at + 1..])? else {
                continue;
            };
            made.push(choice.clone());
            first_steps.push(first as u64);
            for step in &simulation.steps[first..] {
                match step {
                    Step::Event(record) => {
                        let time_ms = is_timed.then_some(record.time_ms);
                        journal.enter(record.loc, simulation.state_variables(record.loc), time_ms);
                    }
                    Step::Incident(incident) => {
                        if let Happening::Recovered(loc, _) = incident.happening {
                            journal.begin_anew(loc, simulation.state_variables(loc));
                        }
                    }
                }
            }
        }
        let turns: Vec<_> = simulation.state.in_flight().map(|(flight, _)| flight.turn).collect();
        Ok(Replayed {
            trace: simulation.take_trace(),
            journal,
            choices: made,
            first_steps,
            next: simulation.possible_choices(),
            waits: turns.iter().any(|turn| matches!(turn, DeliveryConstraint::Later(_))),
            copies: simulation.copies,
        })
    }
}

/// A guided simulation: the simulator follows given choices, and the searched system says which are
/// possible.
pub(crate) struct GuidedSimulation<'a> {
    setup: Setup<'a>,
    /// The messages that processes have sent. They are recorded only if there are Byzantine nodes.
    sent_messages: BTreeSet<Message>,
    system: System<DifferentialProcess>,
    state: State<DifferentialProcess>,
    world: World<Interpreted, Messages>,
    /// The steps of the simulator so far.
    steps: Vec<Step>,
    /// The time in the system, in milliseconds. The simulator advances its time only when a message
    /// arrives.
    now_ms: u128,
    /// The due times that are too late for the simulator's clock to represent, keyed by the sending
    /// event and the index of the send.
    late: BTreeMap<(u64, usize), u128>,
    /// The messages that are in flight in the simulator but not in the system.
    gone: BTreeSet<u64>,
    /// The requests of clients that were posted to the simulator.
    posted: Vec<Posted>,
    /// The posted requests that have not arrived, each with its message ID in the simulator.
    reserved: Vec<(Flight<Message>, u64)>,
    /// The requested choices among equal messages. `copies` has the choices that were made.
    wanted: &'a [usize],
    copies: Vec<CopyChoice>,
}

impl<'a> GuidedSimulation<'a> {
    /// The simulation before any step. `copies` is as for [`Setup::replay_with_copies`].
    pub(crate) fn new(setup: &Setup<'a>, copies: &'a [usize]) -> Outcome<Self> {
        let Setup { deployment, program, network, .. } = *setup;
        let config = &deployment.config;
        let nodes = setup.install_plain_processes()?;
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
        let (system, _) = setup.build_system(None)?;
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
        simulation.sync_with_system();
        Ok(simulation)
    }

    /// Returns the choices that are possible next, except for actions that have just failed at run
    /// time.
    pub(crate) fn possible_choices(&self) -> Vec<Choice<Message>> {
        let mut choices = self.system.choices(&self.state);
        choices.retain(|choice| match choice {
            Choice::Act(loc, action) => self.offer_index(*loc, action).is_some(),
            _ => true,
        });
        choices
    }

    /// Returns the index of `action` among the actions that `loc` offers in the simulator, or
    /// `None` if it has failed at run time in this state. The searched system keeps offering such
    /// an action, which has no effect.
    fn offer_index(&self, loc: Loc, action: &Message) -> Option<usize> {
        let schema = self.world.schema();
        let header = schema.header(action);
        let body = schema.body(action);
        let mut offered = self.world.offered().into_iter();
        let offer =
            offered.find(|offer| offer.at == loc && offer.header == *header && offer.value == body);
        offer.map(|offer| offer.place)
    }

    /// The number of copies of a message that are in flight in the system.
    fn copies_in_flight(&self, flight: &Flight<Message>) -> u64 {
        self.state.in_flight().filter(|(other, _)| *other == flight).map(|(_, count)| count).sum()
    }

    /// If `choice` delivers a client request, posts that request to the simulator. A trace can be
    /// replayed if all its requests were posted before its first step.
    fn reserve_request(&mut self, choice: &Choice<Message>) {
        let Choice::Deliver(flight) = choice else { return };
        if flight.turn.is_request() {
            self.posted.push(posted_from_message(self.world.schema(), flight.to, &flight.msg));
            self.world.post(flight.to, flight.msg.clone());
            let number = self.world.pending().last().expect("it was posted").message;
            self.reserved.push((flight.clone(), number));
        }
    }

    /// Removes the request `flight` from the reserved requests, and returns its message ID in the
    /// simulator. Posts the request first if it was not reserved.
    fn take_request_id(&mut self, flight: &Flight<Message>) -> u64 {
        let place =
            self.reserved.iter().position(|(other, _)| other == flight).unwrap_or_else(|| {
                self.reserve_request(&Choice::Deliver(flight.clone()));
                self.reserved.len() - 1
            });
        self.reserved.remove(place).1
    }

    /// Removes the steps recorded so far, and returns them as a trace.
    pub(crate) fn take_trace(&mut self) -> Trace {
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

    /// Returns the state variables at `loc`, or an empty list if it has no process.
    fn state_variables(&self, loc: Loc) -> Vec<(String, Value)> {
        self.world.process(loc).map(Process::state).unwrap_or_default()
    }

    /// Applies `choice` to the system and the simulator, and returns the index of its first step,
    /// or `None` if it is impossible. `later` has the choices that will follow.
    pub(crate) fn apply_choice(
        &mut self,
        choice: &Choice<Message>,
        later: &[Choice<Message>],
    ) -> Outcome<Option<usize>> {
        let Some(taken) = self.system.take_choice(&self.state, choice) else { return Ok(None) };
        let mut steps = Vec::new();
        if let Choice::Lie(lie) = choice {
            steps.push(self.send_lie(lie)?);
        }
        for choice in self.simulator_choices(choice, later) {
            steps.push(self.world.choose(choice).map_err(other_error)?);
        }
        for step in &steps {
            if let Step::Event(record) = step {
                self.mark_excluded_sends(record.event, &taken.sends);
                self.record_late_due_times(record);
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
        self.sync_with_system();
        let first = self.steps.len();
        self.steps.extend(steps);
        Ok(Some(first))
    }

    /// Delivers the Byzantine message `lie` in the simulator. It can represent several messages, of
    /// which perhaps only one is possible in this run: Byzantine nodes cannot forge signatures, so
    /// they can only replay signed messages.
    fn send_lie(&mut self, lie: &Lie<Message>) -> Outcome<Step> {
        let is_meant =
            |msg: &&Message| self.setup.lies.is_some_and(|lies| lies.stands_for(lie, msg));
        let heard: Vec<Message> = self.sent_messages.iter().filter(is_meant).cloned().collect();
        let sent =
            heard.iter().chain([&lie.msg]).find_map(|msg| self.find_honest_copy(lie.to, msg));
        let step = match sent {
            Some(honest) => self.world.choose(trace::Choice::Deliver(honest)),
            None => {
                let msg = heard.first().unwrap_or(&lie.msg).clone();
                self.world.lie(lie.by, lie.to, msg)
            }
        };
        step.map_err(other_error)
    }

    /// Translates a `choice` of the searched system into choices of the simulator.
    fn simulator_choices(
        &mut self,
        choice: &Choice<Message>,
        later: &[Choice<Message>],
    ) -> Vec<trace::Choice> {
        match choice {
            Choice::Deliver(flight) if flight.turn.is_request() => {
                vec![trace::Choice::Deliver(self.take_request_id(flight))]
            }
            Choice::Boot(loc) => {
                let pending = self.world.pending().into_iter().rev();
                let mut boots = pending.filter(|pending| is_boot(pending) && pending.to == *loc);
                let boot = boots.next().expect("a node that boots has a boot message");
                vec![trace::Choice::Deliver(boot.message)]
            }
            Choice::Deliver(flight) if !self.leaves_duplicate(flight, later) => {
                vec![trace::Choice::Deliver(self.find_message_id(flight))]
            }
            Choice::Act(loc, action) => {
                let place = self.offer_index(*loc, action);
                place.map(|place| trace::Choice::Act(*loc, place)).into_iter().collect()
            }
            // The simulator determines the actions after each event, and records the fault there.
            Choice::Offer(_) => Vec::new(),
            // A Byzantine message is not in flight, so the simulator has nothing to choose.
            Choice::Lie(_) => Vec::new(),
            Choice::Deliver(flight) | Choice::Duplicate(flight) => {
                let message = self.find_message_id(flight);
                vec![trace::Choice::Duplicate(message), trace::Choice::Deliver(message)]
            }
            Choice::Lose(flight) => vec![trace::Choice::Lose(self.find_message_id(flight))],
            Choice::Crash(loc) => {
                let recovery = self.system.recovery(*loc);
                vec![trace::Choice::Crash(*loc), trace::Choice::Recover(*loc, recovery)]
            }
        }
    }

    /// Decides whether the simulator duplicates `flight` as it arrives, which it does if the
    /// message stays in flight and is needed again. A duplicate is spare if an equal message is
    /// sent in time: one of the two would be left at the end, so only a later variant has it.
    fn leaves_duplicate(&mut self, flight: &Flight<Message>, later: &[Choice<Message>]) -> bool {
        let network = self.system.network();
        let is_last = network.keeps(flight) && self.copies_in_flight(flight) == 1;
        if !is_last || !is_needed_later(flight, later) {
            return false;
        }
        let is_spare = network.expects && self.is_sent_again(flight, later);
        !is_spare || self.choose_variant(2) == 1
    }

    /// Returns whether `flight`, once it has arrived, is sent again before a `later` choice needs
    /// it.
    fn is_sent_again(&self, flight: &Flight<Message>, later: &[Choice<Message>]) -> bool {
        let delivery = Choice::Deliver(flight.clone());
        let is_unrelated = |it: &&Choice<Message>| !is_needed_later(flight, slice::from_ref(it));
        let mut state = self.state.clone();
        iter::once(&delivery).chain(later.iter().take_while(is_unrelated)).any(|choice| {
            if let Some(taken) = self.system.take_choice(&state, &unmerged_choice(choice, &state)) {
                state = taken.state;
            }
            due_copy(flight, &state).is_some()
        })
    }

    /// Returns which of `count` possibilities the requested variant takes next, and records that.
    fn choose_variant(&mut self, count: usize) -> usize {
        let chosen =
            self.wanted.get(self.copies.len()).map_or(0, |wanted| *wanted.min(&(count - 1)));
        self.copies.push(CopyChoice { chosen, count });
        chosen
    }

    /// Returns the simulator's ID of `msg` if a process or a client has sent it to `to`, but the
    /// searched system leaves it to the Byzantine nodes. They need not send it again.
    fn find_honest_copy(&self, to: Loc, msg: &Message) -> Option<u64> {
        let schema = self.world.schema();
        // A node that restarts forgets its messages to itself.
        let is_meant = |pending: &Pending| {
            pending.to == to && pending.from != Some(to) && has_same_content(schema, msg, pending)
        };
        self.simulator_only_messages().find(is_meant).map(|pending| pending.message)
    }

    /// The messages that are in flight only in the simulator.
    fn simulator_only_messages(&self) -> impl Iterator<Item = Pending> {
        self.world.pending().into_iter().filter(|pending| self.gone.contains(&pending.message))
    }

    /// Returns the simulator's ID of the message `flight`. If equal messages have different causes,
    /// picks the requested copy and records the choice.
    fn find_message_id(&mut self, flight: &Flight<Message>) -> u64 {
        let mut all = self.pending_messages();
        // If a message stays in flight, the system has only one copy, however often it was sent.
        if self.system.network().keeps(flight) {
            all.extend(self.simulator_only_messages());
        }
        let mut causes = BTreeSet::new();
        all.retain(|pending| {
            self.is_same_message(flight, pending)
                && causes.insert(pending.cause.map(|cause| cause.event))
        });
        let has_choice = all.len() > 1 && !matches!(flight.turn, DeliveryConstraint::Link(_));
        let chosen = if has_choice { self.choose_variant(all.len()) } else { 0 };
        all.get(chosen)
            .expect("the world has every message that is in flight in the system")
            .message
    }

    /// Marks the messages that `event` sends in the simulator but that are missing from `sends`,
    /// because `[verify.only]` excludes them.
    fn mark_excluded_sends(&mut self, event: u64, sends: &[Send<Message>]) {
        let schema = self.world.schema();
        let is_sent = |pending: &Pending| {
            sends
                .iter()
                .any(|send| send.to == pending.to && has_same_content(schema, &send.msg, pending))
        };
        let mut sent = self.pending_messages();
        sent.retain(|pending| {
            pending.cause.is_some_and(|cause| cause.event == event) && !is_sent(pending)
        });
        self.gone.extend(sent.iter().map(|pending| pending.message));
    }

    /// Records the due times of the messages that `record` sends, where they are too late for the
    /// simulator's clock to represent.
    fn record_late_due_times(&mut self, record: &Record) {
        if self.system.network().delays != Delays::Timed {
            return;
        }
        for pending in self.pending_messages().iter().filter(|pending| pending.due_ms == u64::MAX) {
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

    /// Advances the time as the searched system does, and marks the simulator's messages that are
    /// not in flight in that system.
    fn sync_with_system(&mut self) {
        let boots = self.state.processes().any(|(loc, _)| self.state.awaits_boot(loc));
        if self.system.network().delays == Delays::Timed && !boots {
            let listens = |pending: &Pending| {
                self.state.process(pending.to).is_some_and(|process| !process.halted())
            };
            let pending = self.pending_messages().into_iter();
            let next_ms = pending.filter(listens).map(|pending| self.due_ms(&pending)).min();
            // If no message is in flight, no time passes.
            self.now_ms = self.now_ms.max(next_ms.unwrap_or(self.now_ms));
        }
        let in_flight = self.state.in_flight();
        let mut in_flight: Vec<_> =
            in_flight.filter(|(flight, _)| !flight.turn.is_request()).collect();
        let mut gone = Vec::new();
        for pending in self.pending_messages() {
            let mut same = in_flight.iter_mut();
            match same.find(|(flight, count)| *count > 0 && self.is_same_message(flight, &pending))
            {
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
    fn pending_messages(&self) -> Vec<Pending> {
        let mut pending = self.world.pending();
        let is_request =
            |pending: &Pending| self.reserved.iter().any(|(_, it)| *it == pending.message);
        pending.retain(|pending| {
            !self.gone.contains(&pending.message) && !is_boot(pending) && !is_request(pending)
        });
        pending
    }

    /// Returns whether the simulator's message `pending` corresponds to the searched system's
    /// message `flight`.
    fn is_same_message(&self, flight: &Flight<Message>, pending: &Pending) -> bool {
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
        is_there
            && flight.lossy == is_lossy
            && has_same_content(self.world.schema(), &flight.msg, pending)
    }
}

/// Translates a `choice` of a search into the corresponding choice in `state`. A search that merges
/// equal messages may treat a message as already delivered, although a copy is still due here.
fn unmerged_choice(
    choice: &Choice<Message>,
    state: &State<DifferentialProcess>,
) -> Choice<Message> {
    let due = |flight: &Flight<Message>| {
        let is_again = flight.turn == DeliveryConstraint::Again;
        let due = is_again.then(|| due_copy(flight, state)).flatten();
        due.unwrap_or_else(|| flight.clone())
    };
    match choice {
        Choice::Deliver(flight) => Choice::Deliver(due(flight)),
        Choice::Lose(flight) => Choice::Lose(due(flight)),
        other => other.clone(),
    }
}

/// Returns the copy of `flight` that has yet to arrive in `state`, if there is one.
fn due_copy(
    flight: &Flight<Message>,
    state: &State<DifferentialProcess>,
) -> Option<Flight<Message>> {
    let due = Flight { turn: DeliveryConstraint::Free, ..flight.clone() };
    state.in_flight().any(|(other, _)| *other == due).then_some(due)
}

/// Returns whether one of the `later` choices needs a copy of the message `flight`.
pub(crate) fn is_needed_later(flight: &Flight<Message>, later: &[Choice<Message>]) -> bool {
    later.iter().any(|choice| match choice {
        Choice::Deliver(other) | Choice::Duplicate(other) | Choice::Lose(other) => {
            (other.to, other.local, &other.msg) == (flight.to, flight.local, &flight.msg)
                && other.lossy == flight.lossy
                && !other.turn.is_request()
        }
        _ => false,
    })
}

/// Returns whether `pending` has the same header, body and signature as `msg`.
fn has_same_content(schema: &Messages, msg: &Message, pending: &Pending) -> bool {
    let is_signed = schema.authentic(msg) == pending.signed;
    is_signed && *schema.header(msg) == pending.header && schema.body(msg) == pending.value
}

/// Returns whether `pending` is a boot message or a restart message.
fn is_boot(pending: &Pending) -> bool {
    // A message from the configuration has no sender, and a message from a process has a cause.
    let is_restart =
        pending.header.is_restarted() && pending.from.is_some() && pending.cause.is_none();
    is_restart || pending.header == Header::boot() && pending.value == Value::Unit
}
