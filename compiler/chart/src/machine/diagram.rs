//! Machines as graphs of states.

use crate::graph::{Arrow, Block, Graph};

use crate::machine::automaton::{StateMachine, Transition};
use crate::machine::text;

/// The machine as a graph: one box for each state, and one arrow for all transitions from one state
/// to another. Below the name of a state are the messages that do not change it.
pub fn diagram(machine: &StateMachine) -> Graph {
    let title = |name: &String| Block { title: name.clone(), lines: Vec::new(), outside: false };
    let mut graph = Graph {
        title: text::summary(machine),
        boxes: machine.names.iter().map(title).collect(),
        arrows: Vec::new(),
    };
    for from in 0..machine.states.len() {
        let first = graph.arrows.len();
        for transition in machine.transitions(from) {
            let label = label(&transition);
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

/// A message, followed by what the process sends.
fn label(transition: &Transition<'_>) -> String {
    let mut sent: Vec<&str> =
        transition.sent.iter().map(|send| send.letter.name.as_str()).collect();
    sent.dedup();
    if transition.fault.is_some() {
        sent.push("fault");
    }
    let arrow = if sent.is_empty() { "" } else { " / " };
    format!("{}{arrow}{}", transition.letter.label, sent.join(", "))
}
