//! Produces the trace of an explanation. The simulator replays the run, and rejects any impossible
//! step.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use evc_deployment::Remembered;
use evc_deployment::history::Journal;
use evc_interp::{Machine, Message, Messages};
use evc_runtime::sim::{Options, Step, World};
use evc_runtime::trace::{Choice, Happening, Incident, Posted, Record, Trace};
use evc_runtime::{Effects, Fault, Fixed, Loc, Process, Schema, Value};

use crate::explanation::Explanation;
use crate::model::Model;
use crate::probes::Probes;
use crate::run::entry::{Event, Trigger};

/// Whether a trace needs the *place* of each action: its index among the offers of its node. Only a
/// trace with places can be replayed, but listing the offers may take quadratic time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Places {
    /// The trace will be written to a file.
    Needed,
    /// The trace is only used for checking claims and for charts.
    Unneeded,
}

/// The events of a node in order: `Some` for an action, and `None` for any other event.
#[derive(Debug)]
struct Script {
    actions: Vec<Option<Message>>,
    probes: Probes,
}

/// A process with an optional script. With a script, it probes only for its next action, and does
/// not list all offers.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Scripted {
    machine: Machine,
    script: Option<Fixed<Script>>,
    /// The number of its events so far.
    position: usize,
}

impl Process for Scripted {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        self.position += 1;
        self.machine.step(msg, fx)
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let Some(script) = &self.script else { return self.machine.offer(fx) };
        let next = script.actions.get(self.position).and_then(Option::as_ref);
        script.probes.probe_offers(&self.machine, next, fx)
    }

    fn halted(&self) -> bool {
        self.machine.halted()
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.machine.state()
    }
}

impl Explanation {
    /// Replays the run in the simulator and returns its trace. If `remembered` is given, also
    /// returns the states for a chart.
    ///
    /// # Panics
    /// If the simulator rejects a step, which would be a bug in the search.
    pub fn trace(
        &self,
        model: &Model,
        remembered: Option<Arc<Remembered>>,
        places: Places,
    ) -> (Trace, Option<Journal>) {
        let events: Vec<_> =
            self.events().filter_map(|(node, entry)| Some((node, entry.event.as_ref()?))).collect();
        // A restart or a run-time error would reset the position of a script.
        let is_plain =
            |event: &Event| event.fault.is_none() && !matches!(event.trigger, Trigger::Restart(_));
        let is_scripted = places == Places::Unneeded && events.iter().all(|(_, it)| is_plain(it));
        let scripted = |(node, machine): &(Loc, Option<Machine>)| {
            let own = events.iter().filter(|(at, _)| at == node);
            let actions = own.map(|(_, event)| match &event.trigger {
                Trigger::Action(action) => Some(action.clone()),
                _ => None,
            });
            let probes = model.probes.clone();
            let script =
                is_scripted.then(|| Fixed::new(Script { actions: actions.collect(), probes }));
            (*node, machine.clone().map(|machine| Scripted { machine, script, position: 0 }))
        };
        let setting = &model.setting;
        let options = Options::calm(setting.boot);
        let mut world = World::new(
            model.schema.clone(),
            setting.nodes.iter().map(scripted).collect(),
            setting.external.clone(),
            options,
        );
        let boots = model.nodes().zip(0..).collect();
        let first = world.summary().pending;
        let inputs = events.iter().filter_map(|(node, event)| match &event.trigger {
            Trigger::Input(message) => Some((*node, message.clone())),
            _ => None,
        });
        let inputs: Vec<_> = inputs.collect();
        for (to, message) in setting.initial.iter().chain(&inputs) {
            assert!(world.post(*to, message.clone()), "only nodes receive messages");
        }
        let mut receipts = BTreeMap::new();
        for envelope in self.events().filter_map(|(_, entry)| entry.received()) {
            *receipts.entry(envelope.id).or_default() += 1;
        }
        let initial = setting.initial.len() as u64;
        let next = world.summary().pending;
        let mut replay = Replay {
            journal: remembered.map(|remembered| Journal::new(world.states(), remembered)),
            // The initial messages are the first of a run.
            numbers: (0..initial).map(|id| (id, first + id)).collect(),
            inputs: (first + initial..next).collect(),
            records: Vec::new(),
            incidents: Vec::new(),
            world,
            boots,
            receipts,
            next,
        };
        for (node, event) in &events {
            replay.replay_event(*node, event);
        }
        let posted = inputs.iter().map(|(to, message)| Posted {
            to: *to,
            header: model.schema.header(message).clone(),
            text: format!("{:#}", message.body),
            signed: message.authentic,
        });
        let trace = Trace::new(replay.records, replay.world.summary());
        (trace.with_incidents(replay.incidents).with_posted(posted.collect()), replay.journal)
    }
}

/// The state of the simulator while it replays a run.
struct Replay {
    world: World<Scripted, Messages>,
    /// The simulator's IDs of messages: `numbers` maps the search's IDs of messages in flight to
    /// them, `boots` has the boot message of each node, and `inputs` has the remaining inputs.
    numbers: BTreeMap<u64, u64>,
    boots: BTreeMap<Loc, u64>,
    inputs: VecDeque<u64>,
    /// The ID that the simulator will assign to the next message.
    next: u64,
    /// For each message, the number of its receipts that are still to come.
    receipts: BTreeMap<u64, u32>,
    records: Vec<Record>,
    incidents: Vec<Incident>,
    journal: Option<Journal>,
}

impl Replay {
    /// Makes the simulator execute `event` at `node`, and asserts that it sends the same messages
    /// as in the search.
    fn replay_event(&mut self, node: Loc, event: &Event) {
        let choice = match &event.trigger {
            Trigger::Boot => Choice::Deliver(*self.boots.get(&node).expect("each node boots")),
            Trigger::Input(_) => {
                Choice::Deliver(self.inputs.pop_front().expect("each input is posted"))
            }
            Trigger::Receipt(envelope) => {
                let number = self
                    .numbers
                    .remove(&envelope.id)
                    .expect("a message is sent before it is received");
                let left = self.receipts.get_mut(&envelope.id).expect("its receipts are counted");
                *left -= 1;
                if *left > 0 {
                    self.apply_choice(Choice::Duplicate(number));
                    let copy = self.take_next_id();
                    self.numbers.insert(envelope.id, copy);
                }
                Choice::Deliver(number)
            }
            Trigger::Action(action) => {
                let header = self.world.schema().header(action);
                let mut offered = self.world.offered().into_iter();
                let offer = offered.find(|offer| {
                    offer.at == node && offer.header == *header && offer.value == action.body
                });
                self.take_next_id();
                Choice::Act(node, offer.expect("the node offers its action").place)
            }
            Trigger::Restart(recovery) => {
                self.apply_choice(Choice::Crash(node));
                let pending = self.world.summary().pending;
                self.apply_choice(Choice::Recover(node, *recovery));
                if self.world.summary().pending == pending {
                    return;
                }
                Choice::Deliver(self.take_next_id())
            }
        };
        self.apply_choice(choice);
        let sends = &self.records.last().expect("it was an event").sends;
        let is_same = sends.len() == event.sent.len()
            && sends
                .iter()
                .zip(&event.sent)
                .all(|(send, sent)| send.to == sent.to && send.value == sent.message.body);
        assert!(is_same, "the simulator sends what the search has sent");
        for (_, sent) in
            sends.iter().zip(&event.sent).filter(|(send, _)| !send.external && !send.unknown)
        {
            self.numbers.insert(sent.id, self.next);
            self.next += 1;
        }
    }

    /// Returns the simulator's next message ID, and advances the counter.
    fn take_next_id(&mut self) -> u64 {
        self.next += 1;
        self.next - 1
    }

    /// Applies `choice` in the simulator, and records the resulting event or incident.
    fn apply_choice(&mut self, choice: Choice) {
        let step = self.world.choose(choice).expect("the run that was found is possible");
        let state = |node| self.world.process(node).map(Process::state).unwrap_or_default();
        match step {
            Step::Event(record) => {
                if let Some(journal) = &mut self.journal {
                    journal.enter(record.loc, state(record.loc), None);
                }
                self.records.push(*record);
            }
            Step::Incident(incident) => {
                if let (Happening::Recovered(node, _), Some(journal)) =
                    (&incident.happening, &mut self.journal)
                {
                    journal.begin_anew(*node, state(*node));
                }
                self.incidents.push(incident);
            }
        }
    }
}
