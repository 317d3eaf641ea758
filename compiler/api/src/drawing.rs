//! Draws a run of a deployment as a sequence chart.

use evc_chart::sequence::{Chart, Scene, Violated};
use evc_deployment::Deployment;
use evc_deployment::history::{Incident, Journal};
use evc_runtime::Loc;
use evc_runtime::trace::Trace;

/// A run that is to be drawn.
pub struct Drawing<'a> {
    /// The deployment of the run.
    pub deployment: &'a Deployment,
    /// The trace of the run.
    pub trace: &'a Trace,
    /// The states of the processes, if they were recorded.
    pub journal: Option<&'a Journal>,
    /// The failures and other incidents, in the order of their steps.
    pub incidents: Vec<Incident>,
    /// The name of the schedule that chose the steps, such as `recorded`.
    pub schedule: &'a str,
    /// The seed, if the steps depend on it.
    pub seed: Option<u64>,
    /// The events that violate a claim, if there are any.
    pub violated: Option<&'a Violated>,
}

impl<'a> Drawing<'a> {
    /// Creates a drawing of `trace` with its incidents, but without states, seed or marked events.
    pub fn new(deployment: &'a Deployment, trace: &'a Trace, schedule: &'a str) -> Self {
        let incidents = deployment.incidents(trace);
        Self { deployment, trace, journal: None, incidents, schedule, seed: None, violated: None }
    }

    /// Draws the chart with all messages.
    pub fn chart(&self) -> Chart {
        self.build_chart(false)
    }

    /// Draws the chart without the messages that are still in flight at the end, unless they matter
    /// for the violation.
    pub fn brief_chart(&self) -> Chart {
        self.build_chart(true)
    }

    fn build_chart(&self, is_brief: bool) -> Chart {
        let deployment = self.deployment;
        let nodes: Vec<Loc> = deployment.config.internal().collect();
        let external: Vec<Loc> = deployment.config.external().collect();
        let remembered = deployment.remembered();
        let scene = Scene {
            spec: &deployment.name(),
            schedule: self.schedule,
            seed: self.seed,
            nodes: &nodes,
            external: &external,
            incidents: Some(&self.incidents),
            journal: self.journal,
            headers: &deployment.headers(),
            violated: self.violated,
        };
        Chart::spelled(self.trace, &scene, &remembered.spellings, is_brief)
    }
}
