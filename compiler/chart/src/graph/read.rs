//! Derives graphs from message automata.

use evc_ir::{Action, Direction, MessageId, System, Trigger};

use super::parts::{Part, split_into_parts};
use super::{Block, Graph};

/// The label of actions at the first event of a machine.
const AT_FIRST: &str = "at the first event";

/// The label of actions for messages that have no action of their own.
const ANYTHING: &str = "on anything else";

/// Builds the graph of the machines of `system`. Each box shows a machine's state variables and its
/// action for each message, and arrows point to the machines that it spawns.
pub fn machines_graph(system: &System) -> Graph {
    let mut graph = Graph { title: system.name.to_string(), ..Graph::default() };
    let parts = split_into_parts(system);
    graph.boxes = parts.iter().map(|part| machine_box(system, part)).collect();
    for (from, part) in parts.iter().enumerate() {
        let later = part.event_actions().flat_map(|action| {
            let when = describe_trigger(system, action.trigger);
            part.later_effects(action)
                .spawns
                .into_iter()
                .map(move |spawned| (spawned, when.clone()))
        });
        let start = part
            .first_event_effects()
            .spawns
            .into_iter()
            .map(|spawned| (spawned, AT_FIRST.to_owned()));
        for (spawned, when) in start.chain(later) {
            let places = parts.iter().enumerate().filter(|(_, other)| other.id == spawned);
            for (to, _) in places {
                graph.add_labelled_arrow(from, to, &*when);
            }
        }
    }
    graph
}

/// Builds the box for `part`, with a line for each state variable and each action.
fn machine_box(system: &System, part: &Part<'_>) -> Block {
    let machine = part.machine;
    let given = machine.argument_count();
    let reaches: Vec<_> =
        part.event_actions().map(|action| part.possible_effects(action)).collect();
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
    let start = part.describe_effects(system, &part.first_event_effects());
    if !start.is_empty() {
        lines.push(format!("{AT_FIRST}: {start}"));
    }
    let acts = |action: &&Action| part.later_effects(action).acts;
    lines.extend(part.event_actions().filter(acts).map(|action| {
        let does = part.describe_effects(system, &part.later_effects(action));
        let when = describe_trigger(system, action.trigger);
        if does.is_empty() { when } else { format!("{when}: {does}") }
    }));
    Block { title: part.title.clone(), lines, outside: false }
}

/// Builds the message flow graph of `system`. Each message has a box that lists the machines that
/// handle it, and an arrow to each message that they may send in reaction.
pub fn message_flow_graph(system: &System) -> Graph {
    let mut graph = Graph { title: system.name.to_string(), ..Graph::default() };
    for part in &split_into_parts(system) {
        for action in part.event_actions() {
            let reach = part.possible_effects(action);
            let later = part.later_effects(action);
            if later.acts {
                let from = box_for_trigger(&mut graph, system, action.trigger);
                if let Some(block) = graph.boxes.get_mut(from) {
                    block.add_handler(&part.title);
                }
                for id in &later.sends {
                    add_arrow_to_message(&mut graph, system, from, *id);
                }
            }
            let at_first: Vec<_> = reach.sends.difference(&later.sends).collect();
            if at_first.is_empty() {
                continue;
            }
            let from = match action.trigger {
                // The first event of a spawned machine is the message that caused the spawn.
                Trigger::Receive(_) if part.id != system.root => {
                    let from = box_for_trigger(&mut graph, system, action.trigger);
                    if let Some(block) = graph.boxes.get_mut(from) {
                        block.add_handler(&part.title);
                    }
                    from
                }
                _ => graph.find_or_add_box(AT_FIRST, || Block::new(AT_FIRST)),
            };
            for id in at_first {
                add_arrow_to_message(&mut graph, system, from, *id);
            }
        }
    }
    graph
}

/// Returns the index of the box for `trigger`, and adds the box if necessary.
fn box_for_trigger(graph: &mut Graph, system: &System, trigger: Trigger) -> usize {
    match trigger {
        Trigger::Receive(id) => box_for_message(graph, system, id),
        Trigger::Other | Trigger::Offer => {
            let title = describe_trigger(system, trigger);
            graph.find_or_add_box(&title, || Block::new(&title))
        }
    }
}

/// Returns the index of the box for the message `id`, and adds the box if necessary.
fn box_for_message(graph: &mut Graph, system: &System, id: MessageId) -> usize {
    let message = &system[id];
    graph.find_or_add_box(&message.name, || {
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

/// Adds an arrow from the box `from` to the box of the message `to`.
fn add_arrow_to_message(graph: &mut Graph, system: &System, from: usize, to: MessageId) {
    let to = box_for_message(graph, system, to);
    graph.add_arrow(from, to);
}

/// Describes the trigger of an action, as in `on ping` or `between events`.
fn describe_trigger(system: &System, trigger: Trigger) -> String {
    match trigger {
        Trigger::Receive(id) => format!("on {}", system[id].name),
        Trigger::Other => ANYTHING.to_owned(),
        Trigger::Offer => "between events".to_owned(),
    }
}
