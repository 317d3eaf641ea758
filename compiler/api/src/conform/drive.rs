//! A program in the place of one node, in simulated runs.

use std::fmt;

use evc_base::counted;
use evc_chart::sequence::{self, Chart};
use evc_config::Failures;
use evc_conform::Origin;
use evc_conform::drive::{Driver, Environment, Exchange, Outcome, ProtocolError};
use evc_runtime::rng::Probability;
use evc_runtime::{Value, stack};

use super::subject::{self, Replay, Subject};
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::style::Style;

/// The greatest number of requests in a run from a client without a limit.
const REQUESTS_MAX: u32 = 10;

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

/// Tests a program in the place of a node. `ask` passes a line of JSON to the program, and returns
/// its answer or the reason why there is none.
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
        let surroundings = surroundings(settings, subject)?;
        let names = deployment.analysis.hir.params.iter().map(|param| param.name.to_string());
        let mut parameters: Vec<_> = names.zip(deployment.values.iter().cloned()).collect();
        parameters.retain(|(_, value)| !matches!(value, Value::Function(_)));
        let tick_ms = settings.tick_ms;
        let mut driver = Driver { model, node, parameters: &parameters, tick_ms, ask: &mut ask };
        let mut answers = 0;
        for seed in (0..settings.runs).map(|run| settings.seed.wrapping_add(run)) {
            match driver.run(&surroundings, seed, settings.steps).map_err(|it| broken(it, seed))? {
                // The first answer is that to `start`.
                Outcome::Followed(count) => answers += count as u64 - 1,
                Outcome::Differed(found) => {
                    let found = driver.shrink(found).map_err(|it| broken(it, seed))?;
                    return Ok(Report::Differed(
                        Difference::new(&found, seed, subject, settings).into(),
                    ));
                }
            }
        }
        if answers == 0 {
            let help =
                "add `[[messages]]` or `[[clients]]` to the configuration, or choose another node";
            return Err(Error::input(format!("`{node}` has had no event in any run")).help(help));
        }
        Ok(Report::Followed(format!(
            "{}: the program follows it as {node} in {}, with {}\n",
            deployment.name(),
            counted(settings.runs, "run"),
            counted(answers, "answer")
        )))
    })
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

    fn text(&self, Style { palette, columns }: &Style) -> String {
        let Self { name, seed, place, reason, .. } = self;
        let mut text = sequence::painted(&self.chart, *columns, palette) + "\n";
        for (Exchange { question, answer }, number) in self.transcript.iter().zip(1..) {
            text += &format!("{number:3}  asked     {question}\n     answered  {answer}\n");
        }
        let verdict = match self.answer {
            Answer::Unknown => format!("found no run of `{name}` that"),
            _ => format!("no run of `{name}`"),
        };
        let bad = palette.bad;
        text += &format!("\n{place}: {bad}{verdict} explains it{bad:#}\n{reason}");
        text + &format!(
            "no step of this run can be left out; `--seed {seed} --runs 1` repeats it\n"
        )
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
