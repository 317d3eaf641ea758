//! Groups the transitions that would be drawn alike, so that no arrow hides another.

use crate::machine::automaton::StateMachine;
use crate::machine::text;

/// The transitions of a state that differ only in the bodies and destinations of messages.
pub struct Bundle<'a> {
    /// The kind of message that the process receives.
    pub message: &'a str,
    /// The kinds of messages that it sends.
    pub sent: Vec<&'a str>,
    /// The next state; `None` if it is beyond a bound.
    pub next: Option<usize>,
    /// A description of each transition.
    pub texts: Vec<String>,
}

/// Groups the transitions of `state` that have the same kinds of received and sent messages and the
/// same next state.
pub fn bundle_transitions(machine: &StateMachine, state: usize) -> Vec<Bundle<'_>> {
    let mut bundles: Vec<Bundle<'_>> = Vec::new();
    for transition in machine.transitions(state) {
        let mut sent: Vec<&str> = Vec::new();
        for send in transition.sent {
            if !sent.contains(&send.letter.name.as_str()) {
                sent.push(&send.letter.name);
            }
        }
        let effects = text::describe_effects(&transition).join("; ");
        let colon = if effects.is_empty() { "" } else { ": " };
        let text = format!("{}{colon}{effects}", transition.letter.label);
        let message = transition.letter.name.as_str();
        let next = transition.next;
        let is_alike = |bundle: &&mut Bundle<'_>| {
            bundle.message == message && bundle.next == next && bundle.sent == sent
        };
        match bundles.iter_mut().find(is_alike) {
            Some(bundle) => bundle.texts.push(text),
            None => bundles.push(Bundle { message, sent, next, texts: vec![text] }),
        }
    }
    bundles
}
