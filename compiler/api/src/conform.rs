//! Checks that the runs of another program conform to a specification.
//!
//! [`conform`] searches for a run of the specification that explains a log, and evaluates the
//! claims on that run. [`follow`] does the same for lines that the caller reads as they are
//! written. [`drive`] tests a program that replaces one node, by sending it events and checking its
//! answers. All three compare the program with a [`Subject`]. [`propose`] drafts a mapping for a
//! log.

mod claims;
pub mod drive;
mod examination;
mod late;
mod log;
mod proposal;
mod report;
mod subject;
mod text;

pub use claims::answer_for_verdict as claim_answer;
pub use examination::{Ending, Settings, conform, follow};
pub use log::Log;
pub use proposal::propose;
pub use report::Report;
pub use subject::{Replay, Subject};

pub use crate::source::{check_plain, read_line, unreadable};
