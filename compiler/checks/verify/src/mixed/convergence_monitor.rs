//! Monitors a convergence claim in the calm phase of a run, by testing whether the current state is
//! legitimate.

use std::collections::BTreeMap;

use evc_claims::Refused;
use evc_interp::Message;
use evc_runtime::Loc;
use evc_search::{Observation, StateJudge};

use crate::rounds::convergence::States;
use crate::system::process::DifferentialProcess;

/// Tracks the values that the class of a convergence claim has at the nodes.
pub(super) struct ConvergenceMonitor {
    pub(super) judge: States,
    /// The cached observation of each node, which is valid until the node takes a step.
    pub(super) current: BTreeMap<Loc, Option<u32>>,
    /// The step since which the state is illegitimate.
    pub(super) open_since: Option<usize>,
}

impl ConvergenceMonitor {
    /// Tests whether the running `processes` are in a legitimate state after `step` steps, and
    /// updates `open_since`.
    pub(super) fn check_legitimacy<'p>(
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
