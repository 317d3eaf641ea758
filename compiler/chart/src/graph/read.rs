//! Derives graphs from message automata.

use evc_ir::{Action, Direction, MessageId, System, Trigger};

use super::parts::{Part, parts};
use super::{Block, Graph};

/// The label of actions at the first event of a machine.
const AT_FIRST: &str = "at the first event";

/// The label of actions for messages that have no action of their own.
const ANYTHING: &str = "on anything else";

/// The machines of a system, with their state variables and their actions for each message. Arrows
/// point to spawned machines.
pub fn machines(system: &System) -> Graph {
    let mut graph = Graph { title: system.name.to_string(), ..Graph::default() };
    let parts = parts(system);
    graph.boxes = parts.iter().map(|part| block(system, part)).collect();
    for (from, part) in parts.iter().enumerate() {
        let later = part.actions().flat_map(|action| {
            let when = at(system, action.trigger);
            part.later(action).spawns.into_iter().map(move |spawned| (spawned, when.clone()))
        });
        let start = part.start().spawns.into_iter().map(|spawned| (spawned, AT_FIRST.to_owned()));
        for (spawned, when) in start.chain(later) {
            let places = parts.iter().enumerate().filter(|(_, other)| other.id == spawned);
            places.for_each(|(to, _)| graph.connect(from, to, &*when));
        }
    }
    graph
}

fn block(system: &System, part: &Part<'_>) -> Block {
    let machine = part.machine;
    let given = machine.arguments();
    let reaches: Vec<_> = part.actions().map(|action| part.reach(action)).collect();
    let changes =
        |at: usize| reaches.iter().any(|reach| reach.changes.iter().any(|id| id.index() == at));
    // The variables of other roles are omitted.
    let vars =
        machine.vars.iter().enumerate().filter(|(at, _)| part.known.is_empty() || changes(*at));
    let state = vars.map(|(index, var)| {
        let word = if index < given { "given " } else { "" };
        format!("{word}{} : {}", var.name, var.ty)
    });
    let mut lines: Vec<String> = state.collect();
    let start = part.words(system, &part.start());
    if !start.is_empty() {
        lines.push(format!("{AT_FIRST}: {start}"));
    }
    let acts = |action: &&Action| part.later(action).acts;
    lines.extend(part.actions().filter(acts).map(|action| {
        let does = part.words(system, &part.later(action));
        let when = at(system, action.trigger);
        if does.is_empty() { when } else { format!("{when}: {does}") }
    }));
    Block { title: part.title.clone(), lines, outside: false }
}

/// The flow of messages: a box for each message with the machines that handle it, and an arrow to
/// each message that they may send in reaction.
pub fn flow(system: &System) -> Graph {
    let mut graph = Graph { title: system.name.to_string(), ..Graph::default() };
    for part in &parts(system) {
        for action in part.actions() {
            let reach = part.reach(action);
            let later = part.later(action);
            if later.acts {
                let from = cause(&mut graph, system, action.trigger);
                graph
                    .boxes
                    .get_mut(from)
                    .into_iter()
                    .for_each(|block| block.handled_by(&part.title));
                later.sends.iter().for_each(|id| lead(&mut graph, system, from, *id));
            }
            let at_first: Vec<_> = reach.sends.difference(&later.sends).collect();
            if at_first.is_empty() {
                continue;
            }
            let from = match action.trigger {
                // The first event of a spawned machine is the message that caused the spawn.
                Trigger::Receive(_) if part.id != system.root => {
                    let from = cause(&mut graph, system, action.trigger);
                    graph
                        .boxes
                        .get_mut(from)
                        .into_iter()
                        .for_each(|block| block.handled_by(&part.title));
                    from
                }
                _ => graph.found(AT_FIRST, || Block::new(AT_FIRST)),
            };
            at_first.into_iter().for_each(|id| lead(&mut graph, system, from, *id));
        }
    }
    graph
}

/// The box for the trigger of an action.
fn cause(graph: &mut Graph, system: &System, trigger: Trigger) -> usize {
    match trigger {
        Trigger::Receive(id) => message(graph, system, id),
        Trigger::Other | Trigger::Offer => {
            let title = at(system, trigger);
            graph.found(&title, || Block::new(&title))
        }
    }
}

/// The box of a message.
fn message(graph: &mut Graph, system: &System, id: MessageId) -> usize {
    let message = &system[id];
    graph.found(&message.name, || {
        let mut block = Block::new(&message.name);
        block.outside = matches!(message.direction, Direction::Input | Direction::Output);
        match message.direction {
            Direction::Input => block.lines.push("from outside".to_owned()),
            Direction::Output => block.lines.push("to the outside".to_owned()),
            Direction::Action => block.lines.push("happens by itself".to_owned()),
            Direction::Internal => {}
        }
        block
    })
}

/// Adds an arrow to a message.
fn lead(graph: &mut Graph, system: &System, from: usize, to: MessageId) {
    let to = message(graph, system, to);
    graph.join(from, to);
}

/// Describes the trigger of an action.
fn at(system: &System, trigger: Trigger) -> String {
    match trigger {
        Trigger::Receive(id) => format!("on {}", system[id].name),
        Trigger::Other => ANYTHING.to_owned(),
        Trigger::Offer => "between events".to_owned(),
    }
}
