//! The run that a search has found, as a trace.
//!
//! The simulator replays the run, and refuses any impossible step.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;

use evc_deployment::Remembered;
use evc_deployment::history::Journal;
use evc_interp::{Machine, Message, Messages};
use evc_runtime::sim::{Options, Step, World};
use evc_runtime::trace::{Choice, Happening, Incident, Posted, Record, Recovery, Trace};
use evc_runtime::{Loc, Process, Schema};

use crate::line::Origin;
use crate::model::Model;
use crate::pattern::brief;
use crate::run::Histories;
use crate::run::entry::{Entry, Event, Trigger};

/// The events of a run in a causal order that is close to the order of the lines.
pub struct Explanation {
    /// Each event with its node, and the node's next line, before which an inferred event is
    /// reported.
    events: Vec<Placed>,
}

struct Placed {
    node: Loc,
    entry: Rc<Entry>,
    /// The next line of the node, if it has one.
    next: Option<Origin>,
}

/// An event that no line states.
#[derive(Clone, Debug)]
pub struct Inferred {
    /// The name of its message.
    pub name: String,
    /// A sentence, such as `b receives copy (1, 5) from p`.
    pub text: String,
    /// The next line of its node, if there is one.
    pub before: Option<Origin>,
}

/// A sentence about an event, without its subject.
pub(crate) fn predicate(model: &Model, trigger: &Trigger) -> String {
    let shown = |message: &Message| format!("{} {}", model.name_of(message), brief(&message.body));
    match trigger {
        Trigger::Boot => "boots".to_owned(),
        Trigger::Receipt(envelope) => match envelope.from {
            Some(from) => format!("receives {} from {from}", shown(&envelope.message)),
            None => format!("receives {}", shown(&envelope.message)),
        },
        Trigger::Input(message) => format!("receives {}", shown(message)),
        Trigger::Action(message) => format!("does {}", shown(message)),
        Trigger::Restart(_) => "restarts".to_owned(),
    }
}

impl Explanation {
    /// The events of the lines whose order is below `end`, and all events in their causal past.
    pub(crate) fn new(histories: &Histories, end: u64) -> Self {
        let mut senders = BTreeMap::new();
        let mut lines = Vec::new();
        for (node, history) in histories {
            for (position, entry) in history.iter().enumerate() {
                senders.extend(entry.sent().iter().map(|sent| (sent.id, (*node, position))));
                match &entry.line {
                    Some(line) if line.origin.order < end => {
                        lines.push((Some(line.origin.order), *node, position))
                    }
                    None if position == 0 => lines.push((None, *node, position)),
                    _ => {}
                }
            }
        }
        lines.sort_unstable();
        let mut done: BTreeMap<Loc, usize> = histories.keys().map(|node| (*node, 0)).collect();
        let mut events = Vec::new();
        for (_, node, position) in lines {
            // The entries that have to come first, the most urgent one last.
            let mut wanted = vec![(node, position)];
            while let Some(&(node, position)) = wanted.last() {
                assert!(wanted.len() <= senders.len() + 1, "the causal order has no cycle");
                let count = |node| *done.get(&node).expect("each node has a history");
                let next = count(node);
                if next > position {
                    wanted.pop();
                    continue;
                }
                let rest = histories.get(&node).and_then(|all| all.get(next..));
                let Some(rest @ [entry, ..]) = rest else { panic!("a position is in its history") };
                let sender = entry.received().and_then(|envelope| senders.get(&envelope.id));
                if let Some(&(sender, at)) = sender.filter(|(sender, at)| count(*sender) <= *at) {
                    wanted.push((sender, at));
                    continue;
                }
                done.insert(node, next + 1);
                if entry.event.is_some() {
                    let next = rest.iter().find_map(|entry| Some(entry.line.as_ref()?.origin));
                    events.push(Placed { node, entry: Rc::clone(entry), next });
                }
            }
        }
        Self { events }
    }

    /// The entries that have an event, each with its node.
    pub(crate) fn events(&self) -> impl Iterator<Item = (Loc, &Rc<Entry>)> {
        self.events.iter().map(|placed| (placed.node, &placed.entry))
    }

    /// The inferred events, in order.
    pub fn inferred(&self, model: &Model) -> Vec<Inferred> {
        let inferred = |Placed { node, entry, next }: &Placed| {
            let trigger = entry.inferred()?;
            let name = model.name_of(trigger.message()?).to_owned();
            Some(Inferred {
                name,
                text: format!("{node} {}", predicate(model, trigger)),
                before: *next,
            })
        };
        self.events.iter().filter_map(inferred).collect()
    }

    /// The trace of the run. With `remembered`, also its states for a chart.
    ///
    /// # Panics
    /// If the simulator refuses a step, which would be a mistake of the search.
    pub fn trace(
        &self,
        model: &Model,
        remembered: Option<Arc<Remembered>>,
    ) -> (Trace, Option<Journal>) {
        let setting = &model.setting;
        let options = Options::calm(setting.boot);
        let mut world = World::new(
            model.schema.clone(),
            setting.nodes.clone(),
            setting.external.clone(),
            options,
        );
        let boots = model.nodes().zip(0..).collect();
        let first = world.summary().pending;
        let events = || {
            self.events
                .iter()
                .filter_map(|placed| Some((placed.node, placed.entry.event.as_ref()?)))
        };
        let inputs = events().filter_map(|(node, event)| match &event.trigger {
            Trigger::Input(message) => Some((node, message.clone())),
            _ => None,
        });
        let inputs: Vec<_> = inputs.collect();
        for (to, message) in setting.initial.iter().chain(&inputs) {
            assert!(world.post(*to, message.clone()), "only nodes receive messages");
        }
        let mut receipts = BTreeMap::new();
        for envelope in self.events.iter().filter_map(|placed| placed.entry.received()) {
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
        events().for_each(|(node, event)| replay.event(node, event));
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

/// The simulator while it replays a run.
struct Replay {
    world: World<Machine, Messages>,
    /// The simulator's numbers of messages. `numbers` has the messages in flight, by their numbers
    /// in the search; `boots` has the boot messages, by node; `inputs` has the remaining inputs.
    numbers: BTreeMap<u64, u64>,
    boots: BTreeMap<Loc, u64>,
    inputs: VecDeque<u64>,
    /// The number that the simulator gives to the next message.
    next: u64,
    /// For each message, the number of its receipts that are still to come.
    receipts: BTreeMap<u64, u32>,
    records: Vec<Record>,
    incidents: Vec<Incident>,
    journal: Option<Journal>,
}

impl Replay {
    fn event(&mut self, node: Loc, event: &Event) {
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
                    self.choose(Choice::Duplicate(number));
                    let copy = self.number();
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
                self.number();
                Choice::Act(node, offer.expect("the node offers its action").place)
            }
            Trigger::Restart(recovery) => {
                self.choose(Choice::Crash(node));
                let pending = self.world.summary().pending;
                self.choose(Choice::Recover(node, *recovery));
                if *recovery == Recovery::Kept || self.world.summary().pending == pending {
                    return;
                }
                Choice::Deliver(self.number())
            }
        };
        self.choose(choice);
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

    fn number(&mut self) -> u64 {
        self.next += 1;
        self.next - 1
    }

    fn choose(&mut self, choice: Choice) {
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
