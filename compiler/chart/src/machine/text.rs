//! Renders state machines as text. For each state, the text says what has happened, what the
//! process waits for, and which transitions it has.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use evc_base::join_with_and;
use evc_deployment::columns::wrap_lines;
use evc_runtime::Value;
use evc_runtime::text::Written;

use crate::machine::automaton::{Sent, StateMachine, Transition};
use crate::machine::reasons::Reason;
use crate::machine::states::{Variable, words};

/// The maximum length of a line.
const COLUMNS_MAX: usize = 100;

/// Renders `machine` as text: a heading, the documented messages, and each state with its
/// transitions.
pub fn render_text(machine: &StateMachine) -> String {
    let mut out = String::new();
    write_heading(machine, &mut out);
    write_message_glossary(machine, &mut out);
    for state in 0..machine.states.len() {
        out.push('\n');
        write_state_description(machine, state, &mut out);
    }
    out
}

/// Returns a one-line summary of `machine`, such as `ring at a with n = 3: 4 states, merged from
/// 9`.
pub fn summary_line(machine: &StateMachine) -> String {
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
pub fn write_heading(machine: &StateMachine, out: &mut String) {
    write_wrapped(out, "", "  ", &summary_line(machine));
    let names = machine.states.first().into_iter().flatten().map(|var| var.name.as_str());
    let names: Vec<&str> = names.collect();
    let is_named = machine.names.first().is_some_and(|name| name.contains('/'));
    if is_named {
        write_wrapped(
            out,
            "",
            "  ",
            &format!("The name of a state consists of {}.", names.join(", ")),
        );
    }
}

/// Writes each documented message that `machine` receives or sends, with its documentation.
pub fn write_message_glossary(machine: &StateMachine, out: &mut String) {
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
        write_wrapped(out, &format!("  {name:width$}  "), &margin, doc);
    }
}

/// Writes the description of `state`: its variables, what it waits for, and its transitions.
pub fn write_state_description(machine: &StateMachine, state: usize, out: &mut String) {
    let name = machine.names.get(state).map_or("", String::as_str);
    let _ = writeln!(out, "state {name}{}", if state == 0 { ", the initial one" } else { "" });
    for line in describe_variables(machine.states.get(state).map_or(&[], Vec::as_slice)) {
        write_wrapped(out, "  ", "    ", &line);
    }
    if machine.table.steps(state).is_empty() {
        out.push_str("  finished: it ignores all messages\n");
        return;
    }
    let waits = describe_awaited_messages(machine, state);
    if !waits.is_empty() {
        write_wrapped(out, "  ", "    ", &format!("waits for {}", waits.join("; or for ")));
    }
    out.push('\n');
    let width = machine.transitions(state).map(|step| step.letter.label.chars().count()).max();
    for transition in machine.transitions(state) {
        write_transition(machine, &transition, width.unwrap_or(0), out);
    }
}

/// Returns lines that describe the variables of `state` in the specification's terms. Variables
/// whose values have nothing in common across the merged states come last.
pub fn describe_variables(state: &[Variable]) -> Vec<String> {
    let part = |var: &Variable| match var.value {
        Value::Bool(_) => words(&var.name),
        _ => format!("{} {}", words(&var.name), var.spelling.write(&var.common)),
    };
    let parts = |holds: fn(&Variable) -> bool| -> String {
        let parts: Vec<String> = state.iter().filter(|var| holds(var)).map(part).collect();
        parts.join(", ")
    };
    let yes = parts(|var| !var.is_unconstrained() && var.value != Value::Bool(false));
    let no = parts(|var| !var.is_unconstrained() && var.value == Value::Bool(false));
    let any: Vec<String> =
        state.iter().filter(|var| var.is_unconstrained()).map(|var| words(&var.name)).collect();
    let lines = [("", yes), ("false: ", no), ("no longer matters: ", any.join(", "))];
    let lines = lines.into_iter().filter(|(_, line)| !line.is_empty());
    lines.map(|(head, line)| format!("{head}{line}")).collect()
}

/// Describes what `state` waits for, as in `2 × vote, then sends commit`. For each message, it
/// counts the copies that make the process send something or finish, if no other message arrives.
pub fn describe_awaited_messages(machine: &StateMachine, state: usize) -> Vec<String> {
    let mut found = Vec::new();
    for letter in &machine.letters {
        let mut at = state;
        let mut needed = 0;
        // A longer run without an effect would repeat a state.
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
                    effects.push(format!("sends {}", sent.join(", ")));
                }
                if ends {
                    effects.push("finishes".to_owned());
                }
                found.push(format!("{needed} × {}, then {}", letter.label, effects.join(" and ")));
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
        Some(next) => format!("state {}", machine.names.get(next).map_or("", String::as_str)),
        None => "a state beyond the bound".to_owned(),
    };
    let because = because_clause(transition.reasons);
    let margin = " ".repeat(width + 4);
    write_wrapped(out, &format!("  {label:width$}  "), &margin, &format!("-> {next}{because}"));
    for effect in describe_effects(transition) {
        write_wrapped(out, &margin, &format!("{margin}  "), &effect);
    }
}

/// Returns a clause `, because …` that lists the `reasons` that hold, or else says that the first
/// one is false. It is empty if there are no reasons.
pub fn because_clause(reasons: &[Reason]) -> String {
    let held = reasons.iter().filter(|reason| reason.holds);
    let held: Vec<String> = held.map(|reason| format!("`{}`", reason.condition)).collect();
    match (held.as_slice(), reasons.first()) {
        ([], None) => String::new(),
        ([], Some(Reason { condition, .. })) => format!(", because `{condition}` is false"),
        ([one], _) => format!(", because {one} is true"),
        (held, _) => format!(", because {} are true", join_with_and(held)),
    }
}

/// Describes the sends and any run-time error of `transition`, as in `sends pong to a, b`.
pub fn describe_effects(transition: &Transition<'_>) -> Vec<String> {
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

/// Writes `text` wrapped into lines. The first line begins with `head`, and the others with
/// `margin`.
fn write_wrapped(out: &mut String, head: &str, margin: &str, text: &str) {
    for line in wrap_lines(head, margin, text, COLUMNS_MAX) {
        let _ = writeln!(out, "{line}");
    }
}

/// Formats `number` with the singular or plural of `noun`, as in `3 states`.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
