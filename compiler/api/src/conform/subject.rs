//! The specification with which another program is compared, and the runs that explain a program.

use std::sync::Arc;

use evc_chart::sequence::{Chart, Violated};
use evc_conform::{Certainty, Explanation, Model, Places, Probes, Refusal, Setting};
use evc_deployment::install_interpreted;
use evc_driver::Silent;
use evc_ir::System;
use evc_lower::closed_type;
use evc_runtime::trace::Trace;
use evc_sim::Run;

use crate::answer::Answer;
use crate::chart_format::ChartFormat;
use crate::deployment::Deployment;
use crate::drawing::Drawing;
use crate::error::Result;
use crate::host::{Host, warn_or_fail};
use crate::specification::lower_to_automata;

/// A deployment prepared for comparison with another program. Unlike in a normal deployment,
/// processes that send nothing keep their states too.
pub struct Subject {
    /// The deployment.
    pub deployment: Arc<evc_deployment::Deployment>,
    /// The specification as message automata.
    pub system: System,
    /// The processes and messages, in the form that the search for an explaining run uses.
    pub model: Model,
}

impl Subject {
    /// Prepares a deployment for a comparison.
    ///
    /// # Errors
    /// If the specification cannot run with its configuration.
    pub fn new(deployment: &Deployment, host: &dyn Host) -> Result<Self> {
        let mut deployment = deployment.clone_inner();
        Silent::All.keep_states(&mut deployment.analysis.hir);
        let system = lower_to_automata(&deployment.analysis)?;
        let warning = deployment.forgotten_clients(&system);
        warn_or_fail(host, &deployment.analysis.sources, Vec::from_iter(warning))?;
        let (probed, probes) = Probes::add(&system);
        let program = deployment.program(&probed)?;
        let schema = program.schema();
        let hir = &deployment.configuration.hir;
        let types = deployment.configuration.types.iter();
        let setting = Setting {
            nodes: install_interpreted(&program, deployment.config.internal())?,
            external: deployment.config.external().collect(),
            boot: deployment.config.boot,
            initial: deployment.messages(&schema)?,
            requests: deployment.clients(&schema)?.into_iter().flat_map(|it| it.requests).collect(),
            types: types
                .map(|(id, ty)| (hir[*id].name.to_string(), closed_type(hir, *ty)))
                .collect(),
        };
        let model = Model::new(&system, probes, schema, setting);
        Ok(Self { deployment: Arc::new(deployment), system, model })
    }

    /// Replays `explanation` in the simulator. The run is marked as cut short, because the program
    /// may continue after the end of its log.
    pub fn replay(&self, explanation: &Explanation, keeps_states: bool, places: Places) -> Replay {
        let remembered = keeps_states.then(|| self.deployment.remembered());
        let (trace, journal) = explanation.trace(&self.model, remembered, places);
        let run = Run::recorded(trace.with_cut(true), journal);
        Replay { deployment: self.deployment.clone(), run, marked: None }
    }
}

/// A run that explains what a program has done.
pub struct Replay {
    deployment: Arc<evc_deployment::Deployment>,
    pub(super) run: Run,
    /// The events to highlight, which violate a claim or precede a rejected line.
    pub(super) marked: Option<Violated>,
}

impl Replay {
    /// Marks the latest event of the node that `refusal` concerns. `place` names the rejected line.
    #[must_use]
    pub fn refused(self, refusal: &Refusal, place: &str) -> Self {
        let latest =
            self.trace().records().iter().rev().find(|record| record.loc == refusal.node());
        let events = latest.map(|record| (record.event, "last".to_owned())).into_iter().collect();
        let marked = Violated { title: format!("does not explain {place}"), events };
        Self { marked: Some(marked), ..self }
    }

    /// Returns the trace of the run.
    pub fn trace(&self) -> &Trace {
        &self.run.trace
    }

    /// The chart of the whole run.
    pub fn chart(&self) -> Chart {
        let drawing = Drawing::new(&self.deployment, self.trace(), "recorded");
        Drawing { journal: self.run.journal.as_ref(), violated: self.marked.as_ref(), ..drawing }
            .chart()
    }

    /// Renders the chart in `format`. If the run is too long for the format, the picture ends at
    /// the last marked event.
    pub fn picture(&self, format: ChartFormat) -> String {
        let chart = self.chart();
        let marked = self.marked.iter().flat_map(|marked| &marked.events);
        let part = match (format.events_max(), marked.map(|(event, _)| *event).max()) {
            (Some(count), Some(last)) => chart.window(&(last.saturating_sub(count - 1)..=last)),
            (Some(count), None) => chart.folded(count),
            (None, _) => chart,
        };
        format.draw(&part)
    }
}

/// Returns [`Answer::No`] if `refusal` is certain, and [`Answer::Unknown`] if an explaining run may
/// still exist.
pub fn answer_for_refusal(refusal: &Refusal) -> Answer {
    match refusal.certainty {
        Certainty::Certain => Answer::No,
        Certainty::Recent | Certainty::Limited | Certainty::Assumed(_) => Answer::Unknown,
    }
}
