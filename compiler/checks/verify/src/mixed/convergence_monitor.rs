//! The monitor of a convergence in the calm phase of a run: is the current state legitimate?

use std::collections::BTreeMap;

use evc_claims::Refused;
use evc_interp::Message;
use evc_runtime::Loc;
use evc_search::{Observation, StateJudge};

use crate::rounds::convergence::States;
use crate::system::process::DifferentialProcess;

/// Follows the values that the class of a convergence has at the nodes.
pub(super) struct ConvergenceMonitor {
    pub(super) judge: States,
    /// The judge's observation of each node that has taken no step since.
    pub(super) current: BTreeMap<Loc, Option<u32>>,
    /// The step since which the state is illegitimate.
    pub(super) open_since: Option<usize>,
}

impl ConvergenceMonitor {
    /// Tests the processes that go on, after a number of steps.
    pub(super) fn test<'p>(
        &mut self,
        processes: impl Iterator<Item = (Loc, &'p DifferentialProcess)>,
        undelivered: &[(Loc, Message)],
        step: usize,
    ) -> Result<(), Refused> {
        let observe = |(loc, process)| {
            let known = self.current.entry(loc).or_insert_with(|| self.judge.observe(loc, process));
            known.map(|number| (loc, number))
        };
        let nodes = processes.filter_map(observe).collect();
        let observation = Observation { nodes, undelivered: undelivered.to_vec() };
        let is_open = !self.judge.is_legitimate(&observation);
        self.open_since = is_open.then(|| self.open_since.unwrap_or(step));
        self.judge.predicate.obstacle.clone().map_or(Ok(()), Err)
    }
}
