//! Processes of a specification as finite-state machines, for people.
//!
//! [`evc_runtime::machine`] explores a process and merges equivalent states. This module determines
//! which messages the process can get (`alphabet`), names its states (`states`), finds the growing
//! variable if there are infinitely many states (`growth`), and prints the machine.
//!
//! [`StateMachine::of`] computes a machine; the other functions turn it into text.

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
pub use diagram::diagram;
pub use html::html;
pub use json::json;
pub use picture::picture;
pub use reasons::Reason;
pub use refusal::Refusal;
pub use rust::rust;
pub use states::Variable;
pub use text::text;
