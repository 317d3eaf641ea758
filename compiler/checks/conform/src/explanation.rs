//! The run that a search has found, as a linear sequence of events.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use crate::line::Origin;
use crate::model::{Kind, Model};
use crate::pattern::format_shortened;
use crate::printer::Printer;
use crate::run::Histories;
use crate::run::entry::{Entry, Trigger};

/// The events of a run in a causal order that is close to the order of the lines.
pub struct Explanation {
    /// The events, in order.
    events: Vec<OrderedEvent>,
}

struct OrderedEvent {
    node: Loc,
    entry: Rc<Entry>,
    /// The next line of the node, if it has one. An inferred event is reported before that line.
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

/// Describes an event without naming its node, as in `receives copy 1 from p`.
pub(crate) fn describe_event(model: &Model, trigger: &Trigger) -> String {
    let shown = |message: &Message| {
        let body = Printer::for_body(model, Kind::of(message)).format_value(&message.body);
        format!("{} {}", model.name_of(message), format_shortened(&body))
    };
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
    /// Builds an explanation from the events of the lines whose `order` is less than `end`, and
    /// from all events in their causal past.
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
            // The stack of a depth-first search for the entries that have to come first.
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
                    events.push(OrderedEvent { node, entry: Rc::clone(entry), next });
                }
            }
        }
        Self { events }
    }

    /// Returns the history entries that contain an event, each with its node.
    pub(crate) fn events(&self) -> impl Iterator<Item = (Loc, &Rc<Entry>)> {
        self.events.iter().map(|ordered| (ordered.node, &ordered.entry))
    }

    /// Returns the events that the search inferred because the log omits them, in the order of the
    /// run.
    pub fn inferred(&self, model: &Model) -> Vec<Inferred> {
        let inferred = |OrderedEvent { node, entry, next }: &OrderedEvent| {
            let trigger = entry.inferred_trigger()?;
            let name = model.name_of(trigger.message()?).to_owned();
            Some(Inferred {
                name,
                text: format!("{node} {}", describe_event(model, trigger)),
                before: *next,
            })
        };
        self.events.iter().filter_map(inferred).collect()
    }
}
