//! `evc verify`. Verdicts on small specifications are case files in `tests/verdicts`.

mod actions;
mod distributed_refinements;
mod environments;
mod explorer;
mod forgetting;
mod growth;
mod halted;
mod heads;
mod liars;
mod limits;
mod mixed;
mod options;
mod outputs;
#[cfg(unix)]
mod parts;
mod published;
mod quantifiers;
mod quorums;
mod refinements;
mod replay;
mod reports;
