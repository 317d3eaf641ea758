//! Sets up the search for the steps of some nodes. It covers the same runs as a verification.

use std::collections::BTreeSet;

use evc_runtime::Loc;

use super::bounded;
use crate::confirm::cover::{SearchedSteps, search_for_steps};
use crate::error::{Outcome, other_error};
use crate::scope::Scope;
use crate::scope::supervisor::Supervisor;
use crate::system::process::Unhandled;
use crate::system::task::{Engines, Task};

/// Visits all states of `scope` inside its bound, and returns the steps that `nodes` take. Steps
/// that fail at run time are left out. `system` is the lowered specification.
///
/// # Errors
/// If the configuration does not describe a system, or no search can keep to its bound.
pub fn searched_steps(
    scope: &Scope,
    system: &evc_ir::System,
    nodes: &BTreeSet<Loc>,
    supervisor: &dyn Supervisor,
) -> Outcome<SearchedSteps> {
    let unhandled = Unhandled::Dropped;
    let engines = Engines { supervisor, generated: None, unhandled, lemmas: None, advice: None };
    let reference = scope.deployment.reference().map_err(other_error)?;
    reference.at_ease(|reference| {
        let mut task = Task::new(&engines, scope, reference.clone(), system)?;
        bounded::apply_bound(&mut task)?.map_err(other_error)?;
        search_for_steps(&task, nodes)
    })
}
