//! Machines as JSON, for programs.

use evc_runtime::json::{write_array, write_number, write_str, write_value};

use crate::machine::automaton::{Sent, StateMachine, Transition};

/// Serialises `machine`, with its states and transitions, as a JSON object.
pub fn render_json(machine: &StateMachine) -> String {
    let mut out = String::from("{\"specification\":");
    write_str(&machine.specification, &mut out);
    out.push_str(",\"location\":");
    write_str(machine.loc.name(), &mut out);
    out.push_str(",\"parameters\":");
    let parameters = machine.parameters.iter().map(|(name, value)| (name.as_str(), value));
    write_object(parameters, &mut out);
    out.push_str(",\"reachable\":");
    write_number(machine.reachable, &mut out);
    out.push_str(",\"states\":");
    write_array(0..machine.states.len(), &mut out, |state, out| write_state(machine, state, out));
    out.push_str("}\n");
    out
}

fn write_object<'a>(
    members: impl IntoIterator<Item = (&'a str, &'a evc_runtime::Value)>,
    out: &mut String,
) {
    out.push('{');
    for (at, (name, value)) in members.into_iter().enumerate() {
        if at > 0 {
            out.push(',');
        }
        write_str(name, out);
        out.push(':');
        write_value(value, out);
    }
    out.push('}');
}

fn write_state(machine: &StateMachine, state: usize, out: &mut String) {
    out.push_str("\n{\"state\":");
    write_number(state, out);
    out.push_str(",\"name\":");
    write_str(machine.names.get(state).map_or("", String::as_str), out);
    out.push_str(",\"variables\":");
    let variables = machine.states.get(state).into_iter().flatten();
    write_object(variables.map(|variable| (variable.name.as_str(), &variable.value)), out);
    let varying = machine.states.get(state).into_iter().flatten().filter(|var| var.varies());
    let varying: Vec<&str> = varying.map(|var| var.name.as_str()).collect();
    if !varying.is_empty() {
        out.push_str(",\"varying\":");
        write_array(varying, out, write_str);
    }
    out.push_str(",\"transitions\":");
    write_array(machine.transitions(state), out, write_transition);
    out.push('}');
}

fn write_transition(transition: Transition<'_>, out: &mut String) {
    out.push_str("{\"message\":");
    write_str(&transition.letter.name, out);
    out.push_str(",\"value\":");
    write_value(&transition.letter.body, out);
    out.push_str(",\"sends\":");
    write_array(transition.sent, out, write_sent);
    if let Some(fault) = &transition.fault {
        out.push_str(",\"fault\":");
        write_str(fault, out);
    }
    out.push_str(",\"next\":");
    match transition.next {
        Some(next) => write_number(next, out),
        None => out.push_str("null"),
    }
    out.push('}');
}

fn write_sent(sent: &Sent, out: &mut String) {
    out.push_str("{\"message\":");
    write_str(&sent.letter.name, out);
    out.push_str(",\"value\":");
    write_value(&sent.letter.body, out);
    out.push_str(",\"to\":");
    write_array(&sent.to, out, |to, out| write_str(to.name(), out));
    if sent.delay_ms > 0 {
        out.push_str(",\"delay_ms\":");
        write_number(sent.delay_ms, out);
    }
    out.push('}');
}
