//! Runs under a [steady policy](Policy::steady), which judge no claims. `growth` measures them.

use std::ops::ControlFlow;

use evc_runtime::rng::Rng;
use evc_search::{Faults, Walk};

use super::instrumented::network;
use super::monitors::Monitors;
use super::policy::Policy;
use super::runner::{Runner, Tag};
use super::scheduler::{Continuation, Scheduler};
use crate::error::Outcome;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// A run at its last state.
pub(crate) type SteadyRun<'a> = Walk<'a, DifferentialProcess, Tag>;

/// Makes the run with a seed. `measure` gets the run and its number of steps, at the start and then
/// every `interval` steps. Returns the value with which `measure` ends the run, or `None` if the
/// run ends by itself.
pub(crate) fn steady_run<T>(
    task: &Task<'_>,
    seed: u64,
    interval: u32,
    mut measure: impl FnMut(&SteadyRun<'_>, u32) -> ControlFlow<T>,
) -> Outcome<Option<T>> {
    let (system, _) = task.setup(network(task)).walked_system()?;
    let declared = task.deployment.analysis.hir.messages.len();
    let mut monitors = Monitors::new(Vec::new(), task.plain.schema(), declared, Vec::new());
    let mut runner = Runner::new(&system, &mut monitors, Faults::Allowed);
    let rng = &mut Rng::new(seed);
    let policy = Policy::steady(rng, system.network());
    let mut scheduler = Scheduler::new(&mut runner, rng, &policy, Continuation::Nothing, None);
    let mut steps = 0;
    while scheduler.runner().choices.len() >= steps as usize {
        if let ControlFlow::Break(result) = measure(&scheduler.runner().walk, steps) {
            return Ok(Some(result));
        }
        steps += interval;
        scheduler.run(steps).expect("there are no monitors, and steps may fault");
    }
    Ok(None)
}
