//! Machines as text: for each state what has happened, what the process waits for, and its
//! transitions.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use evc_deployment::columns::lines;
use evc_runtime::Value;
use evc_runtime::text::Written;

use crate::machine::automaton::{Sent, StateMachine, Transition};
use crate::machine::reasons::Reason;
use crate::machine::states::{Variable, words};

/// The greatest length of a line.
const COLUMNS_MAX: usize = 100;

/// The machine as text.
pub fn text(machine: &StateMachine) -> String {
    let mut out = String::new();
    heading(machine, &mut out);
    glossary(machine, &mut out);
    for state in 0..machine.states.len() {
        out.push('\n');
        describe(machine, state, &mut out);
    }
    out
}

/// A summary of the machine, in a line or two.
pub fn summary(machine: &StateMachine) -> String {
    let StateMachine { specification, loc, parameters, reachable, states, .. } = machine;
    // Functions cannot be printed.
    let parameters = parameters.iter().filter(|param| !matches!(param.1, Value::Function(_)));
    let parameters =
        parameters.map(|(name, value)| format!("{name} = {}", Written::untyped(value)));
    let parameters: Vec<String> = parameters.collect();
    let with = if parameters.is_empty() { "" } else { " with " };
    let parameters = parameters.join(", ");
    let merged = match reachable - states.len() {
        0 => String::new(),
        _ => format!(", merged from {reachable}"),
    };
    let count = count(states.len(), "state");
    format!("{specification} at {loc}{with}{parameters}: {count}{merged}")
}

/// Writes the summary of the machine, and how its states are named.
pub fn heading(machine: &StateMachine, out: &mut String) {
    wrapped(out, "", "  ", &summary(machine));
    let names = machine.states.first().into_iter().flatten().map(|var| var.name.as_str());
    let names: Vec<&str> = names.collect();
    let is_named = machine.names.first().is_some_and(|name| name.contains('/'));
    if is_named {
        wrapped(out, "", "  ", &format!("The name of a state consists of {}.", names.join(", ")));
    }
}

/// The messages with their documentation.
pub fn glossary(machine: &StateMachine, out: &mut String) {
    let sent = machine.sent.iter().flatten().map(|sent| &sent.letter);
    let steps = machine.table.all_steps();
    let got: BTreeSet<usize> = steps.iter().map(|step| step.message as usize).collect();
    let got = got.into_iter().filter_map(|message| machine.letters.get(message));
    let mut known: Vec<(&str, &str)> = Vec::new();
    for letter in got.chain(sent) {
        if let Some(doc) = letter.doc.as_deref()
            && !known.iter().any(|(name, _)| *name == letter.name)
        {
            known.push((&letter.name, doc));
        }
    }
    if known.is_empty() {
        return;
    }
    out.push('\n');
    let width = known.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
    for (name, doc) in known {
        let margin = " ".repeat(width + 4);
        wrapped(out, &format!("  {name:width$}  "), &margin, doc);
    }
}

/// A state with its transitions.
pub fn describe(machine: &StateMachine, state: usize, out: &mut String) {
    let name = machine.names.get(state).map_or("", String::as_str);
    let _ = writeln!(out, "state {name}{}", if state == 0 { ", the initial one" } else { "" });
    for line in happened(machine.states.get(state).map_or(&[], Vec::as_slice)) {
        wrapped(out, "  ", "    ", &line);
    }
    if machine.table.steps(state).is_empty() {
        out.push_str("  finished: it ignores all messages\n");
        return;
    }
    let waits = prospects(machine, state);
    if !waits.is_empty() {
        wrapped(out, "  ", "    ", &format!("waits for {}", waits.join("; ")));
    }
    out.push('\n');
    let width = machine.transitions(state).map(|step| step.letter.label.chars().count()).max();
    for transition in machine.transitions(state) {
        write_transition(machine, &transition, width.unwrap_or(0), out);
    }
}

/// Describes a state in the words of the specification. Variables that differ between the states
/// that were merged come last.
pub fn happened(state: &[Variable]) -> Vec<String> {
    let part = |var: &Variable| match var.value {
        Value::Bool(_) => words(&var.name),
        _ => format!("{} {}", words(&var.name), var.spelling.write(&var.common)),
    };
    let parts = |holds: fn(&Variable) -> bool| -> String {
        let parts: Vec<String> = state.iter().filter(|var| holds(var)).map(part).collect();
        parts.join(", ")
    };
    let yes = parts(|var| !var.is_open() && var.value != Value::Bool(false));
    let no = parts(|var| !var.is_open() && var.value == Value::Bool(false));
    let any: Vec<String> =
        state.iter().filter(|var| var.is_open()).map(|var| words(&var.name)).collect();
    let lines = [("", yes), ("not: ", no), ("no longer matters: ", any.join(", "))];
    let lines = lines.into_iter().filter(|(_, line)| !line.is_empty());
    lines.map(|(head, line)| format!("{head}{line}")).collect()
}

/// For each message, how many copies of it make the process send something or finish, if the
/// process gets no other message.
pub fn prospects(machine: &StateMachine, state: usize) -> Vec<String> {
    let mut found = Vec::new();
    for letter in &machine.letters {
        let mut at = state;
        let mut needed = 0;
        // A run without an effect can only be as long as there are states.
        while needed <= machine.states.len() {
            let Some(step) = machine.transitions(at).find(|step| step.letter == letter) else {
                break;
            };
            needed += 1;
            let Some(next) = step.next else { break };
            let ends = machine.table.steps(next).is_empty();
            if !step.sent.is_empty() || ends {
                let mut effects: Vec<String> = Vec::new();
                let mut sent: Vec<&str> = Vec::new();
                for send in step.sent {
                    if !sent.contains(&send.letter.name.as_str()) {
                        sent.push(&send.letter.name);
                    }
                }
                if !sent.is_empty() {
                    effects.push(format!("send {}", sent.join(", ")));
                }
                if ends {
                    effects.push("finish".to_owned());
                }
                found.push(format!("{needed} × {} to {}", letter.label, effects.join(" and ")));
                break;
            }
            at = next;
        }
    }
    found
}

fn write_transition(
    machine: &StateMachine,
    transition: &Transition<'_>,
    width: usize,
    out: &mut String,
) {
    let label = &transition.letter.label;
    let next = match transition.next {
        Some(next) => machine.names.get(next).map_or("", String::as_str),
        None => "a state beyond the bound",
    };
    let because = because(transition.reasons);
    let margin = " ".repeat(width + 4);
    wrapped(out, &format!("  {label:width$}  "), &margin, &format!("-> {next}{because}"));
    for effect in effects(transition) {
        wrapped(out, &margin, &format!("{margin}  "), &effect);
    }
}

/// The conditions that hold, or the first one that does not.
pub fn because(reasons: &[Reason]) -> String {
    let held = reasons.iter().filter(|reason| reason.holds).map(|reason| reason.condition.as_str());
    let held: Vec<&str> = held.collect();
    match (held.as_slice(), reasons.first()) {
        ([], None) => String::new(),
        ([], Some(Reason { condition, .. })) => {
            let is_compound = condition.contains('&') || condition.contains(" or ");
            match is_compound {
                true => format!(", because not ({condition})"),
                false => format!(", because not {condition}"),
            }
        }
        (held, _) => format!(", because {}", held.join(", ")),
    }
}

/// The effects of a transition besides the change of the state.
pub fn effects(transition: &Transition<'_>) -> Vec<String> {
    let send = |sent: &Sent| {
        let to: Vec<&str> = sent.to.iter().map(|to| to.name()).collect();
        let delay = match sent.delay_ms {
            0 => String::new(),
            delay => format!(" after {delay} ms"),
        };
        format!("sends {} to {}{delay}", sent.letter.label, to.join(", "))
    };
    let fault = transition.fault.iter().map(|fault| format!("faults: {fault}"));
    transition.sent.iter().map(send).chain(fault).collect()
}

/// Writes a text in lines, the first after `head` and the others after `margin`.
fn wrapped(out: &mut String, head: &str, margin: &str, text: &str) {
    for line in lines(head, margin, text, COLUMNS_MAX) {
        let _ = writeln!(out, "{line}");
    }
}

/// A number with a noun.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
