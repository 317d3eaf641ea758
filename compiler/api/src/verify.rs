//! Model checking: searches all runs of one configuration.
//!
//! [`verify`] searches the reachable states for a run that violates a claim, or that reaches a
//! goal. Its [`Report`] has a [`Case`] for each set of Byzantine nodes, or a single case if there
//! are none. [`agree`] compares generated
//! Rust with the interpreter in the same states.
//!
//! Reading order: `settings` and `selection` resolve what to check, `search` runs the cases one
//! after the other, and `case` holds the results. `omissions` lists what the searches have left
//! out, and derives the answer; `skipped_files` does so for the files of a directory. `text`,
//! `explanation` and `covered` render a case as text, and `json` renders the same facts for
//! programs. `comparison` checks the verdicts that a configuration expects. `steps` lists the steps
//! of selected nodes for `evc drive`.

mod agreement;
mod bound;
mod case;
mod comparison;
pub(crate) mod condition;
mod covered;
mod emitted;
mod ends;
mod explanation;
mod explorer;
mod inherited;
mod json;
mod lemmas;
mod mixed;
mod omissions;
mod reach;
mod report;
mod search;
mod selection;
mod settings;
mod skipped_files;
mod steps;
mod tally;
#[cfg(test)]
mod tests;
mod text;
mod unreached;
mod unreduced;
mod upgrade;
mod vacuity;
mod vacuous;

pub use agreement::{Agreement, agree};
pub use case::Case;
pub use evc_config::{Byzantine, Limits};
pub use evc_search::{Delays, Keeping, Strategy};
pub use evc_verify::{Findings, Mixing, Settings as SearchSettings, Share, Shortcut, Status};
pub use explorer::{Explored, Explorer, NoRun};
pub(crate) use inherited::inherited_omissions;
pub(crate) use json::Search as SearchJson;
pub(crate) use mixed::describe_coverage as mixed_coverage;
pub use report::{Abandoned, Report};
pub use search::{find, verify};
pub use selection::OTHERS_SELECTED;
pub use settings::{Engine, Question, Settings, Task};
pub use skipped_files::skipped_files;
pub(crate) use steps::{NodeSteps, collect_node_steps};
pub use tally::Tally;
pub use upgrade::Upgrade;
pub use vacuous::VacuousClaims;
