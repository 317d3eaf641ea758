//! Converts state machines to graphs.

use crate::graph::{Arrow, Block, Graph};

use crate::machine::automaton::{StateMachine, Transition};
use crate::machine::text;

/// Converts `machine` to a graph with one box per state, and one arrow for all transitions from one
/// state to another. The messages that do not change a state are listed in its box.
pub fn state_diagram(machine: &StateMachine) -> Graph {
    let title = |name: &String| Block { title: name.clone(), lines: Vec::new(), outside: false };
    let mut graph = Graph {
        title: text::summary_line(machine),
        boxes: machine.names.iter().map(title).collect(),
        arrows: Vec::new(),
    };
    for from in 0..machine.states.len() {
        let first = graph.arrows.len();
        for transition in machine.transitions(from) {
            let label = transition_label(&transition);
            let Some(to) = transition.next.filter(|next| *next != from) else {
                let block = graph.boxes.get_mut(from).expect("every state has a box");
                let beyond = if transition.next.is_none() { " → …" } else { "" };
                block.lines.push(format!("{label}{beyond}"));
                continue;
            };
            let arrows = graph.arrows.get_mut(first..).unwrap_or_default();
            match arrows.iter_mut().find(|arrow| arrow.to == to) {
                Some(arrow) => arrow.labels.push(label),
                None => graph.arrows.push(Arrow { from, to, labels: vec![label] }),
            }
        }
    }
    graph
}

/// Returns the label of `transition`: the received message, followed by the sent messages, as in
/// `ping / pong`.
fn transition_label(transition: &Transition<'_>) -> String {
    let mut sent: Vec<&str> =
        transition.sent.iter().map(|send| send.letter.name.as_str()).collect();
    sent.dedup();
    if transition.fault.is_some() {
        sent.push("fault");
    }
    let arrow = if sent.is_empty() { "" } else { " / " };
    format!("{}{arrow}{}", transition.letter.label, sent.join(", "))
}
