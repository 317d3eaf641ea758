//! Conformance of programs that evc has not generated: trace validation, and model-based testing.
//!
//! A run *explains* a log if each node has the events that its lines state, in the order of the
//! lines. Processes share nothing but messages, so the history of each node is stored separately. A
//! message counts as lost if no line receives it, and the order between nodes follows from the
//! messages.
//!
//! # Terms
//!
//! - A *statement* says that a node receives or sends a message, takes an action, or restarts. A
//!   [`Line`] holds one statement, so a line of text may become several.
//! - A *member* is a field of a JSON object: a key with its value, as in RFC 8259.
//! - A *record* is a line of text, or all the lines that one JSON object or one match of a regular
//!   expression spans.
//! - A *payload* is the part of a record's object that the mapping reads.
//! - A *torn* line is the incomplete line that a killed program leaves at the end of its file.
//! - A *guess* is the interpretation that evc chooses where a log is ambiguous.
//! - An *entry* is an element of the history of a node: a line, an event, or both.
//! - A *candidate* is an entry that would explain the next line of a node.
//! - An *inferred* event is one that the log omits.
//! - A *stuttering* event leaves the state of its node unchanged.
//! - An *orphan* message is received in the run, but its send has been undone. The term comes from
//!   rollback recovery.
//! - A *late* send is logged after a later event of its node.
//! - A *probe* is a message that asks a process whether it offers one particular action.
//! - A *refusal* is the verdict that no run explains a line.
//!
//! # Reading order
//!
//! 1. A [`Model`] is the specification with its configuration.
//! 2. `records` joins the lines of a log, `parts` splits a record, and `events` turns the parts
//!    into `object`s. An object records what could not be parsed, so that an unparsed key never
//!    counts as missing, and `hiding` finds keys that are nested in its values. A [`Reader`] turns
//!    objects into [`Line`]s, which contain `pattern`s. A [`Mapping`] describes a program's own log
//!    format, and a [`LogSample`] proposes a mapping.
//! 3. `run` holds the histories and the messages in flight, and `candidates` lists the entries that
//!    can extend a history.
//! 4. [`Search`] chooses among the candidates. It backtracks if the log has all events, and edits
//!    the history of a node if the log may omit some. The result is a [`Refusal`] or an
//!    [`Explanation`].
//! 5. The simulator replays an explanation to produce its trace, so a bug in the search cannot make
//!    evc accept an impossible run. [`Precedence`] holds the orderings between the events of that
//!    run that follow from the log.
//! 6. [`drive`] gets the lines from a running program instead of a log.

mod candidates;
mod container;
pub mod drive;
mod events;
mod explanation;
mod guess;
mod hiding;
mod json;
mod line;
mod mapping;
mod merge;
mod model;
mod native;
mod object;
mod parts;
mod pattern;
mod payloads;
mod precedence;
mod printer;
mod probes;
mod proposal;
mod reader;
mod records;
mod refusal;
mod replay;
mod run;
mod search;
mod summary;
mod syslog;
#[cfg(test)]
mod tests;
mod text;
mod timestamp;

pub use explanation::{Explanation, Inferred};
pub use guess::Guess;
pub use line::{Line, Origin};
pub use mapping::Mapping;
pub use merge::{LogError, Merged};
pub use model::{Kind, Model, Setting};
pub use precedence::Precedence;
pub use probes::Probes;
pub use proposal::LogSample;
pub use reader::{Content, FileEnd, Reader, Totals, UnknownLine};
pub use records::LINE_BYTES_MAX;
pub use refusal::{Certainty, Refusal, Split};
pub use replay::Places;
pub use search::{LoggedLate, Options, Search};
pub use text::{Unread, Unreadable};
