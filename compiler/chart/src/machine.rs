//! Presents the processes of a specification as human-readable finite-state machines.
//!
//! [`evc_runtime::machine`] explores a process and merges equivalent states. This module determines
//! which messages the process can receive (`alphabet`), names its states (`states`), finds the
//! growing variable if there are infinitely many states (`growth`), and prints the machine.
//!
//! [`StateMachine::compute`] computes a machine; the other functions turn it into text.

mod alphabet;
mod automaton;
mod conditions;
mod diagram;
mod growth;
mod html;
mod json;
mod picture;
mod reasons;
mod refusal;
mod rust;
mod states;
mod text;

pub use automaton::{Bound, Letter, Options, STATES_MAX, Sent, StateMachine, Transition};
pub use diagram::state_diagram;
pub use html::render_html;
pub use json::render_json;
pub use picture::render_svg;
pub use reasons::Reason;
pub use refusal::Refusal;
pub use rust::render_rust;
pub use states::Variable;
pub use text::render_text;
