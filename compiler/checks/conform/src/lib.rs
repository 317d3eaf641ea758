//! Conformance of programs that evc has not generated: trace validation, and model-based testing.
//!
//! A run *explains* a log if each node has the events that its lines state, in the order of the
//! lines. Processes share nothing but messages, so the history of each node is kept on its own. A
//! lost message is one that no line receives, and the order between nodes follows from the
//! messages.
//!
//! Reading order: a [`Model`] is the specification with its configuration. `records` finds the
//! objects in the text of a log, and a [`Reader`] turns them into [`Line`]s, which contain
//! `pattern`s. A [`Mapping`] describes a program's own format, and a [`Survey`] proposes one. `run`
//! holds the histories and the messages in flight, and `ways` lists how a line can extend a
//! history. [`Search`] chooses among the ways: by backtracking if the log has all events, and by
//! editing the past of a node if the log may omit some. The result is a [`Refusal`] or an
//! [`Explanation`]. The simulator replays an explanation to make its trace, so a bug in the search
//! cannot make evc accept an impossible run. [`Precedence`] tells which part of the order of that
//! run the log establishes. [`drive`] produces the lines by asking a program.
//!
//! # Terms
//!
//! - A *statement* is what a line says about an event or a send.
//! - An *entry* is an element of the history of a node: a line, an event, or both.
//! - A *way* is an entry that would explain the next line of a node.
//! - An *inferred* event is one that no line states.
//! - A *stuttering* event leaves the state of its node unchanged.
//! - A message is *owed* if its send has been taken back while its receipt is still in the run.

mod actions;
pub mod drive;
mod envelope;
mod events;
mod explanation;
mod json;
mod line;
mod mapping;
mod merge;
mod model;
mod native;
mod pattern;
mod precedence;
mod probes;
mod proposal;
mod reader;
mod records;
mod refusal;
mod replay;
mod run;
mod search;
mod stamp;
#[cfg(test)]
mod tests;
mod text;
mod ways;

pub use explanation::{Explanation, Inferred};
pub use line::{Line, Origin};
pub use mapping::Mapping;
pub use merge::merge;
pub use model::{Kind, Model, Setting};
pub use precedence::Precedence;
pub use probes::Probes;
pub use proposal::Survey;
pub use reader::{Content, Reader, Totals, UnknownLine};
pub use records::LINE_BYTES_MAX;
pub use refusal::{Certainty, Refusal, Split};
pub use replay::Places;
pub use search::{Options, Search};
pub use text::{Unread, Unreadable};
