//! A program in the place of a node.
//!
//! [`test_program`] simulates random runs around the program. [`searched`] gives it each step that
//! the node takes in a search.

mod difference;
mod histories;
mod questions;
mod searched;

use std::fmt;

use evc_base::counted;
use evc_config::Failures;
use evc_conform::drive::{Coverage, Driver, Environment, Outcome};
use evc_runtime::rng::Probability;
use evc_runtime::stack;
use evc_sim::REQUESTS_MAX;
use serde::Serialize;

pub use difference::Difference;
use difference::{Schedule, broken, verdict};
use questions::{Questions, parameters};
pub use searched::{Searched, searched};

use super::subject::Subject;
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::json;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::sim::omissions::{further_requests, later_steps};
use crate::style::Style;

/// The default for the greatest number of steps of a run.
pub const STEPS: usize = 200;

/// The runs in which a program is tested.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The node that the program replaces.
    pub node: String,
    /// The seed of the first run.
    pub seed: u64,
    /// The number of runs, with consecutive seeds.
    pub runs: u64,
    /// The maximum number of steps of a run.
    pub steps: usize,
    /// The probability that a message between nodes is lost.
    pub drop_rate: Probability,
    /// The probability that such a message arrives twice.
    pub dup_rate: Probability,
    /// The crashes and recoveries that take precedence over `[environment]`.
    pub failures: Failures,
    /// The time that passes for the program each time that it may take an action.
    pub tick_ms: u64,
    /// Whether the states of the processes are recorded, for a chart in HTML.
    pub keeps_states: bool,
}

/// The result of testing a program.
pub enum Report {
    /// The program follows the specification in all runs, as this line says.
    Followed(String),
    /// An answer of the program has no explanation.
    Differed(Box<Difference>),
}

/// The result of testing a program, with the list of what the test has left out.
#[non_exhaustive]
pub struct Tested {
    /// Whether the program has followed the specification as far as it was tested.
    pub report: Report,
    /// What was not tested. It decides the answer unless the program is known to differ.
    pub left_out: LeftOut,
    /// The numbers of the questions, if the program has followed the specification.
    questions: Option<Questions>,
}

/// Like [`test_program`], without the list of what was left out.
///
/// # Errors
/// Those of [`test_program`].
pub fn drive(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    ask: impl FnMut(&str) -> Result<String, String> + Send,
) -> Result<Report> {
    Ok(test_program(deployment, settings, host, ask)?.report)
}

/// Tests a program in the place of a node. `ask` passes a line of JSON to the program, and returns
/// its answer or the reason why there is none.
///
/// # Errors
/// If the settings do not fit the deployment, or the program does not answer as it has to.
pub fn test_program(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    mut ask: impl FnMut(&str) -> Result<String, String> + Send,
) -> Result<Tested> {
    stack::ample_once(|| {
        let subject = &Subject::new(deployment, host)?;
        let model = &subject.model;
        let node = model.node(&settings.node).map_err(Error::input)?;
        let surroundings = surroundings(settings, subject)?;
        let mut driver = Driver {
            model,
            node,
            parameters: &parameters(deployment),
            tick_ms: settings.tick_ms,
            ask: &mut ask,
            coverage: Coverage::default(),
        };
        let mut cut_runs = 0;
        for seed in (0..settings.runs).map(|run| settings.seed.wrapping_add(run)) {
            let schedule = Schedule::Random { seed };
            let broken = |error| broken(error, schedule);
            match driver.run(&surroundings, seed, settings.steps).map_err(broken)? {
                Outcome::Followed { is_cut } => cut_runs += u64::from(is_cut),
                Outcome::Differed(found) => {
                    let found = driver.shrink(found).map_err(broken)?;
                    let keeps_states = settings.keeps_states;
                    let difference = Difference::new(&found, schedule, subject, keeps_states);
                    return Ok(Tested::differing(difference));
                }
            }
        }
        let coverage = driver.coverage;
        if coverage.questions() == 0 {
            let help =
                "add `[[messages]]` or `[[clients]]` to the configuration, or choose another node";
            return Err(Error::input(format!("`{node}` has had no event in any run")).help(help));
        }
        let report = Report::Followed(format!(
            "{}: the program follows it as {node} in {}, with {}\n",
            deployment.name(),
            counted(settings.runs, "run"),
            counted(coverage.questions(), "answer")
        ));
        let mut left_out = beyond_default_limits(deployment, settings, cut_runs);
        let absent = coverage.absent_messages(model);
        let reason = "no run has such a message";
        left_out.add(Omission::named(OmissionKind::Message, absent, reason).accepted());
        Ok(Tested { report, left_out, questions: Some(Questions::of(&coverage)) })
    })
}

/// Lists what the limits that the user has not set have kept out of the runs.
fn beyond_default_limits(deployment: &Deployment, settings: &Settings, cut_runs: u64) -> LeftOut {
    let mut left_out = LeftOut::default();
    if cut_runs > 0 && settings.steps == STEPS {
        left_out.add(later_steps(cut_runs, STEPS as u64));
    }
    if deployment.configuration.clients.iter().any(|client| client.times.is_none()) {
        left_out.add(further_requests());
    }
    left_out
}

fn surroundings(settings: &Settings, subject: &Subject) -> Result<Environment> {
    let mut deployment = (*subject.deployment).clone();
    deployment.allow(settings.failures.clone())?;
    let failures = &deployment.environment;
    let restarting = deployment.config.internal().filter(|node| failures.crashes.includes(*node));
    let restarting: Vec<_> = restarting.map(|node| (node, failures.recovery(node))).collect();
    let clients = deployment.clients(&deployment.program(&subject.system)?.schema())?.into_iter();
    let clients = clients.filter(|client| !client.requests.is_empty());
    Ok(Environment {
        loss: settings.drop_rate,
        duplication: settings.dup_rate,
        is_ordered: failures.is_ordered,
        restarts: if restarting.is_empty() { 0 } else { failures.crashes.count },
        restarting,
        clients: clients
            .map(|client| (client.times.unwrap_or(REQUESTS_MAX), client.requests))
            .collect(),
    })
}

impl Tested {
    fn differing(difference: Difference) -> Self {
        let left_out = difference.left_out();
        Self { report: Report::Differed(difference.into()), left_out, questions: None }
    }

    /// [`Answer::No`] if the program differs from the specification. Otherwise the list of what was
    /// left out decides.
    pub fn answer(&self) -> Answer {
        if self.report.answer() == Answer::No { Answer::No } else { self.left_out.answer() }
    }

    /// Returns the text of the report, with the list above its last line.
    pub fn text(&self, style: &Style) -> String {
        let questions = self.questions.as_ref().map(Questions::text).unwrap_or_default();
        questions + &self.left_out.above_last_line(&self.report.text(style), style)
    }

    /// Returns the report as one line of JSON. The manual describes the members.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            verdict: &'a str,
            summary: String,
            seed: Option<u64>,
            reason: Option<&'a str>,
            questions: Option<&'a Questions>,
        }
        let (summary, difference) = match &self.report {
            Report::Followed(line) => (line.trim_end().to_owned(), None),
            Report::Differed(difference) => (difference.summary(), Some(difference)),
        };
        let details = Details {
            verdict: verdict(self.answer()),
            summary,
            seed: difference.and_then(|difference| difference.seed()),
            reason: difference.map(|difference| difference.reason()),
            questions: self.questions.as_ref(),
        };
        json::line("drive", self.answer(), &self.left_out, &details)
    }
}

impl Report {
    /// [`Answer::Yes`] if the program follows the specification in all runs.
    pub fn answer(&self) -> Answer {
        match self {
            Self::Followed(_) => Answer::Yes,
            Self::Differed(difference) => difference.answer(),
        }
    }

    /// The totals, or the run with the difference.
    pub fn text(&self, style: &Style) -> String {
        match self {
            Self::Followed(line) => line.clone(),
            Self::Differed(difference) => difference.text(style),
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
