//! `evc verify`. Verdicts on small specifications are case files in `tests/verdicts`.

mod actions;
mod claims;
mod convergence;
mod distributed_refinements;
mod environments;
mod explorer;
mod forgetting;
mod growth;
mod halted;
mod liars;
mod limits;
mod ordered_and_timed;
mod outputs;
#[cfg(unix)]
mod parts;
mod quantifiers;
mod reach;
mod refinements;
mod replay;
mod reports;
mod restarts;
mod soundness;
mod vacuous;
