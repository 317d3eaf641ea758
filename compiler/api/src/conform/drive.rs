//! Tests a program that replaces one node of a specification.
//!
//! [`drive`] runs the program inside random simulations. [`verify_and_test_program`] makes
//! the program take each step that the node takes in a state-space search.

mod difference;
mod histories;
mod questions;
mod searched;

use std::fmt;

use evc_base::count_with_noun;
use evc_config::Failures;
use evc_conform::drive::{Coverage, Driver, Environment, Outcome};
use evc_runtime::rng::Probability;
use evc_runtime::stack;
use evc_sim::REQUESTS_MAX;
use serde::Serialize;

pub use difference::Difference;
use difference::{Schedule, json_verdict, protocol_error};
use questions::{Questions, json_parameters};
pub use searched::{Searched, verify_and_test_program};

use super::subject::Subject;
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::json;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::sim::omissions::{request_limit_omission, step_limit_omission};
use crate::style::Style;

/// The default maximum number of steps in a run.
pub const STEPS: usize = 200;

/// The settings for the random runs in which a program is tested.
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
    /// The probability that a message between nodes arrives twice.
    pub dup_rate: Probability,
    /// The crash and recovery settings that override `[environment]`.
    pub failures: Failures,
    /// How far the program's clock advances each time the program is given a chance to take an
    /// action.
    pub tick_ms: u64,
    /// Whether the states of the processes are recorded, for a chart in HTML.
    pub keeps_states: bool,
}

/// The result of testing a program.
pub struct Report {
    comparison: Comparison,
    /// What was not tested. It decides the answer unless the program is known to differ.
    pub left_out: LeftOut,
}

enum Comparison {
    /// The program followed the specification in all runs.
    Followed { summary: String, questions: Questions },
    /// No run of the specification explains one of the program's answers.
    Differed(Box<Difference>),
}

/// Tests a program that replaces one node, in random runs. `ask` passes a line of JSON to the
/// program, and returns its answer or the reason why there is none.
///
/// # Errors
/// If the settings do not fit the deployment, or the program does not answer as it has to.
pub fn drive(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    mut ask: impl FnMut(&str) -> Result<String, String> + Send,
) -> Result<Report> {
    stack::ample_once(|| {
        let subject = &Subject::new(deployment, host)?;
        let model = &subject.model;
        let node = model.node(&settings.node).map_err(Error::input)?;
        let surroundings = build_environment(settings, subject)?;
        let mut driver = Driver {
            model,
            node,
            parameters: &json_parameters(deployment),
            tick_ms: settings.tick_ms,
            ask: &mut ask,
            coverage: Coverage::default(),
        };
        let mut cut_runs = 0;
        for seed in (0..settings.runs).map(|run| settings.seed.wrapping_add(run)) {
            let schedule = Schedule::Random { seed };
            let broken = |error| protocol_error(error, schedule);
            match driver.run(&surroundings, seed, settings.steps).map_err(broken)? {
                Outcome::Followed { is_cut } => cut_runs += u64::from(is_cut),
                Outcome::Differed(found) => {
                    let found = driver.shrink(found).map_err(broken)?;
                    let keeps_states = settings.keeps_states;
                    let difference = Difference::new(&found, schedule, subject, keeps_states);
                    return Ok(Report::from_difference(difference));
                }
            }
        }
        let coverage = driver.coverage;
        if coverage.questions() == 0 {
            let help =
                "add `[[messages]]` or `[[clients]]` to the configuration, or choose another node";
            return Err(Error::input(format!("`{node}` has had no event in any run")).help(help));
        }
        let summary = format!(
            "{}: the program matches the specification of node {node} in {}, with {}",
            deployment.name(),
            count_with_noun(settings.runs, "run"),
            count_with_noun(coverage.questions(), "answer")
        );
        let mut left_out = left_out_by_default_limits(deployment, settings, cut_runs);
        let absent = coverage.absent_messages(model);
        let reason = "no run included such a message";
        left_out.add(Omission::named(OmissionKind::Message, absent, reason).accepted());
        let questions = Questions::from_coverage(&coverage);
        Ok(Report { comparison: Comparison::Followed { summary, questions }, left_out })
    })
}

/// Lists what the runs did not cover because of default limits, which the user has not chosen:
/// later steps and further client requests.
fn left_out_by_default_limits(
    deployment: &Deployment,
    settings: &Settings,
    cut_runs: u64,
) -> LeftOut {
    let mut left_out = LeftOut::default();
    if cut_runs > 0 && settings.steps == STEPS {
        left_out.add(step_limit_omission(cut_runs, STEPS as u64));
    }
    if deployment.configuration.clients.iter().any(|client| client.times.is_none()) {
        left_out.add(request_limit_omission());
    }
    left_out
}

/// Builds the simulated environment of the tested program: message loss and duplication, restarts,
/// and client requests.
fn build_environment(settings: &Settings, subject: &Subject) -> Result<Environment> {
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

impl Report {
    fn from_difference(difference: Difference) -> Self {
        let left_out = difference.left_out();
        Self { comparison: Comparison::Differed(difference.into()), left_out }
    }

    /// The run in which the program has differed from the specification, if there is one.
    pub fn difference(&self) -> Option<&Difference> {
        match &self.comparison {
            Comparison::Followed { .. } => None,
            Comparison::Differed(difference) => Some(difference),
        }
    }

    /// Returns [`Answer::No`] if the program differs from the specification. Otherwise the list of
    /// what was left out determines the answer.
    pub fn answer(&self) -> Answer {
        let differs = self.difference().is_some_and(|it| it.answer() == Answer::No);
        if differs { Answer::No } else { self.left_out.answer() }
    }

    /// Renders the report as text, with the list of what was left out above its last line.
    pub fn text(&self, style: &Style) -> String {
        let (head, body) = match &self.comparison {
            Comparison::Followed { summary, questions } => {
                (questions.text(), format!("{summary}\n"))
            }
            Comparison::Differed(difference) => (String::new(), difference.text(style)),
        };
        head + &self.left_out.above_last_line(&body, style)
    }

    /// Returns the report as one line of JSON. The manual describes the fields.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            verdict: &'a str,
            summary: String,
            seed: Option<u64>,
            reason: Option<&'a str>,
            questions: Option<&'a Questions>,
        }
        let (summary, questions) = match &self.comparison {
            Comparison::Followed { summary, questions } => (summary.clone(), Some(questions)),
            Comparison::Differed(difference) => (difference.summary(), None),
        };
        let difference = self.difference();
        let details = Details {
            verdict: json_verdict(self.answer()),
            summary,
            seed: difference.and_then(|difference| difference.seed()),
            reason: difference.map(|difference| difference.reason()),
            questions,
        };
        json::report_line("drive", self.answer(), &self.left_out, &details)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
