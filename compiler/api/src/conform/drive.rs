//! A program in the place of one node, in simulated runs.

use std::fmt;

use evc_base::counted;
use evc_chart::sequence::Chart;
use evc_config::Failures;
use evc_conform::Origin;
use evc_conform::drive::{Driver, Environment, Exchange, Outcome, ProtocolError};
use evc_runtime::rng::Probability;
use evc_runtime::{Value, stack};
use serde::Serialize;

use super::subject::{self, Replay, Subject};
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::json;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::sim::omissions::later_steps;
use crate::style::Style;

/// The greatest number of requests in a run from a client without a limit.
const REQUESTS_MAX: u32 = 10;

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
}

/// A run from which no step can be left out, and whose last answer has no explanation.
pub struct Difference {
    /// The run up to that answer.
    pub run: Replay,
    /// The chart of the run without marks.
    chart: Chart,
    name: String,
    seed: u64,
    transcript: Vec<Exchange>,
    /// The words that name the answer.
    place: String,
    answer: Answer,
    reason: String,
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
        let names = deployment.analysis.hir.params.iter().map(|param| param.name.to_string());
        let mut parameters: Vec<_> = names.zip(deployment.values.iter().cloned()).collect();
        parameters.retain(|(_, value)| !matches!(value, Value::Function(_)));
        let tick_ms = settings.tick_ms;
        let mut driver = Driver { model, node, parameters: &parameters, tick_ms, ask: &mut ask };
        let mut answers = 0;
        let mut cut_runs = 0;
        for seed in (0..settings.runs).map(|run| settings.seed.wrapping_add(run)) {
            match driver.run(&surroundings, seed, settings.steps).map_err(|it| broken(it, seed))? {
                // The first answer is that to `start`.
                Outcome::Followed { answers: count, is_cut } => {
                    answers += count as u64 - 1;
                    cut_runs += u64::from(is_cut);
                }
                Outcome::Differed(found) => {
                    let found = driver.shrink(found).map_err(|it| broken(it, seed))?;
                    return Ok(Tested::differing(Difference::new(&found, seed, subject, settings)));
                }
            }
        }
        if answers == 0 {
            let help =
                "add `[[messages]]` or `[[clients]]` to the configuration, or choose another node";
            return Err(Error::input(format!("`{node}` has had no event in any run")).help(help));
        }
        let report = Report::Followed(format!(
            "{}: the program follows it as {node} in {}, with {}\n",
            deployment.name(),
            counted(settings.runs, "run"),
            counted(answers, "answer")
        ));
        Ok(Tested { report, left_out: beyond_default_limits(deployment, settings, cut_runs) })
    })
}

/// Lists what the limits that the user has not set have kept out of the runs.
fn beyond_default_limits(deployment: &Deployment, settings: &Settings, cut_runs: u64) -> LeftOut {
    let mut left_out = LeftOut::default();
    if cut_runs > 0 && settings.steps == STEPS {
        left_out.add(later_steps(cut_runs, STEPS as u64));
    }
    if deployment.configuration.clients.iter().any(|client| client.times.is_none()) {
        let description = format!("the runs with more than {REQUESTS_MAX} requests of a client");
        let reason = "`[[clients]]` has no `times`";
        left_out.add(Omission::described(OmissionKind::Run, description, reason).accepted());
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

fn broken(broken: ProtocolError, seed: u64) -> Error {
    match broken {
        ProtocolError::Silent { question, reason } => Error::environment(format!(
            "with the seed {seed}, the program does not answer {question}: {reason}"
        )),
        ProtocolError::Malformed(Exchange { question, answer }, reason) => {
            let message = format!(
                "with the seed {seed}, an answer is invalid: {reason}\n  question  {question}\n  \
                 answer    {answer}"
            );
            Error::input(message).help(
                r#"an answer is like {"sends":[{"to":"a","header":"ask","value":1}]}; print other text to standard error"#,
            )
        }
    }
}

impl Difference {
    fn new(
        evc_conform::drive::Difference { transcript, refusal, .. }: &evc_conform::drive::Difference,
        seed: u64,
        subject: &Subject,
        settings: &Settings,
    ) -> Self {
        let name_of = |origin: Origin| format!("answer {}", origin.number);
        let place = name_of(refusal.origin());
        let run = subject.replay(
            &refusal.explanation(),
            settings.keeps_states,
            evc_conform::Places::Needed,
        );
        Self {
            chart: run.chart(),
            run: run.refused(refusal, &place),
            name: subject.deployment.name(),
            seed,
            transcript: transcript.clone(),
            place,
            answer: subject::answer(refusal),
            reason: refusal.report(&subject.model, "the program", &name_of),
        }
    }

    /// Says that no run explains the last answer, and whether that is certain.
    fn verdict(&self) -> String {
        let name = &self.name;
        if self.answer == Answer::Unknown {
            format!("found no run of `{name}` that explains it")
        } else {
            format!("no run of `{name}` explains it")
        }
    }

    fn text(&self, style: &Style) -> String {
        let palette = &style.palette;
        let Self { seed, place, reason, .. } = self;
        let mut text = style.draw(&self.chart) + "\n";
        for (Exchange { question, answer }, number) in self.transcript.iter().zip(1..) {
            text += &format!("{number:3}  asked     {question}\n     answered  {answer}\n");
        }
        let bad = palette.bad;
        text += &format!("\n{place}: {bad}{}{bad:#}\n{reason}", self.verdict());
        text + &format!(
            "no step of this run can be left out; `--seed {seed} --runs 1` repeats it\n"
        )
    }
}

impl Tested {
    fn differing(difference: Difference) -> Self {
        let mut left_out = LeftOut::default();
        if difference.answer == Answer::Unknown {
            let reason = format!("evc has found no run that explains {}", difference.place);
            left_out.add(Omission::described(OmissionKind::Run, "the remaining runs", reason));
        }
        Self { report: Report::Differed(difference.into()), left_out }
    }

    /// [`Answer::No`] if the program differs from the specification. Otherwise the list of what was
    /// left out decides.
    pub fn answer(&self) -> Answer {
        if self.report.answer() == Answer::No { Answer::No } else { self.left_out.answer() }
    }

    /// Returns the text of the report, with the list above its last line.
    pub fn text(&self, style: &Style) -> String {
        self.left_out.above_last_line(&self.report.text(style), style)
    }

    /// Returns the report as one line of JSON. The manual describes the members.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            verdict: &'a str,
            summary: String,
            seed: Option<u64>,
            reason: Option<&'a str>,
        }
        let verdict = match self.answer() {
            Answer::Yes => "followed",
            Answer::Unknown => "incomplete",
            Answer::No => "refused",
        };
        let details = match &self.report {
            Report::Followed(line) => {
                Details { verdict, summary: line.trim_end().to_owned(), seed: None, reason: None }
            }
            Report::Differed(difference) => Details {
                verdict,
                summary: format!("{}: {}", difference.place, difference.verdict()),
                seed: Some(difference.seed),
                reason: Some(difference.reason.trim_end()),
            },
        };
        json::line("drive", self.answer(), &self.left_out, &details)
    }
}

impl Report {
    /// [`Answer::Yes`] if the program follows the specification in all runs.
    pub fn answer(&self) -> Answer {
        match self {
            Self::Followed(_) => Answer::Yes,
            Self::Differed(difference) => difference.answer,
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
