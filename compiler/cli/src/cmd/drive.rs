//! `evc drive`: puts a program in the place of a node in simulated runs.

mod program;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use evc_api::conform::{Subject, refusal_answer};
use evc_api::discovery::{self, Pair};
use evc_api::{Answer, Disk};
use evc_base::counted;
use evc_chart::sequence;
use evc_config::{Failures, Recoveries, Selection};
use evc_conform::Origin;
use evc_conform::drive::{self, Broken, Difference, Driver, Environment, Exchange};
use evc_runtime::rng::Probability;

use crate::deployment::{configure, load};
use crate::failure::{Failure, Outcome, answered, environment, input};
use crate::host::Local;
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::run_files::RunFiles;
use crate::terminal;
use program::Program;

/// The greatest number of requests in a run from a client without a limit.
const REQUESTS_MAX: u32 = 10;

/// Test a program in the place of one node, in simulated runs
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    file: String,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    /// The node that the program replaces
    #[arg(long, value_name = "NODE")]
    node: String,
    /// The seed of the first run
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Make N runs with consecutive seeds
    #[arg(long, value_name = "N", default_value_t = 100,
        value_parser = clap::value_parser!(u64).range(1..))]
    runs: u64,
    /// End each run after N steps
    #[arg(long, value_name = "N", default_value_t = 200)]
    steps: usize,
    /// The probability that a message between nodes is lost, from 0 to 1
    #[arg(long, value_name = "P", default_value = "0.1")]
    drop_rate: Probability,
    /// The probability that a message arrives twice. With `links = "fifo"`, none does
    #[arg(long, value_name = "P", default_value = "0.1")]
    dup_rate: Probability,
    /// Crashes after which a node restarts: a number, names as in `w1,w2`, or `3 of w1,w2`
    /// [default: those of `[environment]`]
    #[arg(long, value_name = "NODES")]
    crashes: Option<Selection>,
    /// The state with which these nodes restart: `fresh` or `kept` [default: fresh]
    #[arg(long, value_name = "STATE")]
    recovery: Option<Recoveries>,
    /// How many milliseconds pass for the program each time that it may take an action
    #[arg(long, value_name = "MS", default_value_t = 50)]
    tick: u64,
    /// How many seconds the program may take for an answer
    #[arg(long, value_name = "SECONDS", default_value_t = 30)]
    timeout: u64,
    #[command(flatten)]
    files: RunFiles,
    /// The program with its arguments
    #[arg(value_name = "PROGRAM", last = true, required = true)]
    command: Vec<OsString>,
}

/// Makes the runs, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification, configuration } =
        discovery::usual(&Disk, Path::new(&arguments.file), arguments.config.as_deref())?;
    let deployment = configure(&load(&specification, output)?, &configuration, output)?;
    let subject = &Subject::new(&deployment, &Local::new(output))?;
    arguments.files.check(&Inputs::of(&deployment.analysis).and([&configuration]))?;
    let model = &subject.model;
    let node = model.node(&arguments.node).map_err(input)?;
    let surroundings = surroundings(arguments, subject)?;
    let names = deployment.analysis.hir.params.iter().map(|param| param.name.to_string());
    let mut parameters: Vec<_> = names.zip(deployment.values.iter().cloned()).collect();
    parameters.retain(|(_, value)| !matches!(value, evc_runtime::Value::Function(_)));
    let mut program = Program::start(&arguments.command, Duration::from_secs(arguments.timeout))?;
    let ask = &mut |question: &str| program.ask(question);
    let mut driver = Driver { model, node, parameters: &parameters, tick_ms: arguments.tick, ask };
    let mut answers = 0;
    for seed in (0..arguments.runs).map(|run| arguments.seed.wrapping_add(run)) {
        match driver.run(&surroundings, seed, arguments.steps).map_err(|it| broken(it, seed))? {
            // The first answer is that to `start`.
            drive::Outcome::Followed(count) => answers += count as u64 - 1,
            drive::Outcome::Differed(difference) => {
                let difference = driver.shorten(difference).map_err(|it| broken(it, seed))?;
                show(arguments, subject, &difference, seed)?;
                return answered(refusal_answer(&difference.refusal));
            }
        }
    }
    if answers == 0 {
        let help =
            "add `[[messages]]` or `[[clients]]` to the configuration, or choose another node";
        return Err(input(format!("`{node}` has had no event in any run")).help(help));
    }
    let runs = counted(arguments.runs, "run");
    print(&format!(
        "{}: the program follows it as {node} in {runs}, with {}\n",
        deployment.name(),
        counted(answers, "answer")
    ))
}

fn surroundings(arguments: &Arguments, subject: &Subject) -> Outcome<Environment> {
    let mut deployment = (*subject.deployment).clone();
    deployment.allow(Failures {
        crashes: arguments.crashes.clone(),
        recovery: arguments.recovery.clone(),
        ..Failures::default()
    })?;
    let failures = &deployment.environment;
    let restarting = deployment.config.internal().filter(|node| failures.crashes.includes(*node));
    let restarting: Vec<_> = restarting.map(|node| (node, failures.recovery(node))).collect();
    let clients = deployment.clients(&deployment.program(&subject.system)?.schema())?.into_iter();
    let clients = clients.filter(|client| !client.requests.is_empty());
    Ok(Environment {
        loss: arguments.drop_rate,
        duplication: arguments.dup_rate,
        is_ordered: failures.is_ordered,
        restarts: if restarting.is_empty() { 0 } else { failures.crashes.count },
        restarting,
        clients: clients
            .map(|client| (client.times.unwrap_or(REQUESTS_MAX), client.requests))
            .collect(),
    })
}

fn broken(broken: Broken, seed: u64) -> Failure {
    match broken {
        Broken::Silent { question, reason } => environment(format!(
            "with the seed {seed}, the program does not answer {question}: {reason}"
        )),
        Broken::Malformed(Exchange { question, answer }, reason) => {
            let message = format!(
                "with the seed {seed}, an answer is invalid: {reason}\n  question  {question}\n  answer    {answer}"
            );
            input(message).help(
                r#"an answer is like {"sends":[{"to":"a","header":"ask","value":1}]}; print other text to standard error"#,
            )
        }
    }
}

/// Prints a run with a difference, and writes its files.
fn show(arguments: &Arguments, subject: &Subject, difference: &Difference, seed: u64) -> Outcome {
    let Difference { dialogue, refusal, .. } = difference;
    let place = |origin: Origin| format!("answer {}", origin.number);
    let run = subject.replay(&refusal.explanation(), arguments.files.show_states());
    let chart = run.chart();
    arguments.files.write(&run.refused(refusal, &place(refusal.origin())))?;
    let palette = terminal::output_palette();
    print(&sequence::painted(&chart, terminal::width(), &palette))?;
    print("\n")?;
    for (Exchange { question, answer }, number) in dialogue.iter().zip(1..) {
        print(&format!("{number:3}  asked     {question}\n     answered  {answer}\n"))?;
    }
    let bad = palette.bad;
    let name = subject.deployment.name();
    let verdict = if refusal_answer(refusal) == Answer::Unknown {
        format!("found no run of `{name}` that")
    } else {
        format!("no run of `{name}`")
    };
    print(&format!("\n{}: {bad}{verdict} explains it{bad:#}\n", place(refusal.origin())))?;
    print(&refusal.report(&subject.model, "the program", &place))?;
    print(&format!("no step of this run can be left out; `--seed {seed} --runs 1` repeats it\n"))
}
