//! The colours of messages.

use crate::machine::automaton::StateMachine;

/// The colours, for light and dark backgrounds. Colours next to each other differ most.
const COLOURS: [(&str, &str); 8] = [
    ("#0969da", "#58a6ff"),
    ("#cf222e", "#ff7b72"),
    ("#1a7f37", "#3fb950"),
    ("#9a6700", "#d29922"),
    ("#8250df", "#bc8cff"),
    ("#0b7285", "#39c5cf"),
    ("#bf3989", "#f778ba"),
    ("#57606a", "#8b949e"),
];

/// Returns the names of the messages that `machine` receives and then those that it sends, without
/// duplicates. The index of a name determines its colour.
pub fn message_kinds(machine: &StateMachine) -> Vec<&str> {
    let steps = machine.table.all_steps();
    let got = steps.iter().filter_map(|step| machine.letters.get(step.message as usize));
    let mut got: Vec<_> = got.collect();
    got.sort_by_key(|letter| machine.letters.iter().position(|other| other == *letter));
    let sent = machine.sent.iter().flatten().map(|sent| &sent.letter);
    let mut kinds: Vec<&str> = Vec::new();
    for letter in got.into_iter().chain(sent) {
        if !kinds.contains(&letter.name.as_str()) {
            kinds.push(&letter.name);
        }
    }
    kinds
}

/// Returns the number of the CSS colour class for the message `name`.
pub fn colour_class(kinds: &[&str], name: &str) -> usize {
    kinds.iter().position(|kind| *kind == name).unwrap_or(0) % COLOURS.len()
}

/// Returns the CSS rules for all colours: one style sheet for light and one for dark backgrounds.
pub fn colour_style_sheets() -> (String, String) {
    let all = |of: fn(&(&str, &str)) -> String| -> String {
        let class = |(at, colour)| format!(".k{at}{{color:{}}}", of(colour));
        COLOURS.iter().enumerate().map(class).collect()
    };
    (all(|colour| colour.0.to_owned()), all(|colour| colour.1.to_owned()))
}
