//! `evc sim`: simulates runs deterministically.

use std::io::Write;
use std::path::Path;

use evc_driver::Analysis;
use evc_ir::System;

use crate::deployment::{analyse, deploy, lower, runnable};
use crate::discovery::{self, Pair};
use crate::failure::{Outcome, environment, write_with};
use crate::output::{Output, print};

mod adversary;
mod arguments;
mod attack;
mod crash;
mod engine;
mod environment;
mod injection;
mod interactive;
mod many;
mod network;
mod recording;
mod replay;
mod seeds;
mod shown;
mod simulation;
pub mod verdicts;

pub use arguments::Arguments;
pub use many::Survey;
pub use simulation::Run;

use arguments::Engine;
use recording::Needs;
use replay::Recorded;
use shown::Finished;
use simulation::Simulation;
use verdicts::Claims;

/// Simulates the requested runs, and prints the results.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification: file, configuration } =
        discovery::usual(Path::new(&arguments.file), arguments.config.as_deref())?;
    let arguments = &Arguments { file, config: Some(configuration.clone()), ..arguments.clone() };
    arguments.agree()?;
    let analysis = analyse(&arguments.file, output)?;
    arguments.inputs(&analysis).protect(arguments.trace.iter().chain(&arguments.chart))?;
    let system = lowered(&analysis, arguments.engine, output)?;
    let mut deployment = deploy(analysis, &configuration, output)?;
    deployment.allow(arguments.failures.failures())?;
    let recorded = Recorded::open(&arguments.replay, &deployment.config, arguments.interactive)?;
    let liars = match &recorded {
        Some(recorded) => recorded.head.liars.clone(),
        None => adversary::liars(arguments, &deployment)?,
    };
    let deployment = if liars.is_empty() { deployment } else { deployment.with_liars(&liars) };
    let simulation = Simulation {
        arguments,
        deployment: &deployment,
        environment: environment::read(arguments, &deployment, output)?,
        scheme: adversary::Scheme::new(arguments, &deployment)?,
        script: recorded.as_ref(),
        deliveries: None,
        seed: arguments.seed,
        keeps_states: arguments.shows_states(),
        needs: Needs::STEPS,
    };
    if let Some(claim) = &arguments.attack {
        return attack::run(&simulation, system.as_ref(), claim, output);
    }
    if let Some(runs) = arguments.runs {
        return survey(&simulation, system.as_ref(), runs, output);
    }
    let claims = Claims::of(&deployment, &arguments.check, arguments.no_claims)?;
    let simulation = Simulation { needs: needs(arguments, claims.is_some()), ..simulation };
    let run = engine::run(&simulation, system.as_ref(), output)?;
    remark(recorded.as_ref().map_or("", |recorded| &recorded.notes));
    remark(&run.notes);
    if let Some(path) = &arguments.trace {
        write_with(path, |out| run.write_trace(out))?;
    }
    let verdicts = claims.map(|claims| claims.judge(&run)).transpose()?;
    let system = system.as_ref();
    let verdicts = verdicts.as_ref();
    Finished { simulation: &simulation, system, run: &run, verdicts }.show()?;
    verdicts.map_or(Ok(()), verdicts::Verdicts::outcome)
}

/// The parts of a single run that are needed after its end.
fn needs(arguments: &Arguments, has_claims: bool) -> Needs {
    let needs_all = has_claims || arguments.chart.is_some() || arguments.engine == Engine::All;
    let events = match (arguments.chart_from, arguments.chart_to) {
        _ if needs_all => Needs::STEPS.events,
        (None, None) => 0..=0,
        (from, to) => from.unwrap_or(0)..=to.unwrap_or(u64::MAX),
    };
    Needs { text: arguments.json || arguments.trace.is_some(), events }
}

/// Lowers the specification. The definition can also run specifications that cannot be lowered.
fn lowered(analysis: &Analysis, engine: Engine, output: &Output) -> Outcome<Option<System>> {
    match engine {
        Engine::Interp | Engine::Native | Engine::All => lower(analysis, output).map(Some),
        Engine::Reference => runnable(analysis, output).map(|()| None),
    }
}

/// Simulates many runs, and shows one that violates a property.
fn survey(
    simulation: &Simulation<'_>,
    system: Option<&System>,
    runs: u64,
    output: &Output,
) -> Outcome {
    let system = system.filter(|_| simulation.arguments.engine == Engine::Interp);
    let Some(system) = system else {
        return Err(environment("`--runs` uses the interpreter: leave out `--engine`"));
    };
    let survey = many::survey(simulation, system, runs)?;
    print(&survey.text())?;
    remark(&survey.notes());
    if let Some(part) = simulation.arguments.part {
        let file = simulation.arguments.network.as_ref();
        let network = file.map(|_| format!("{:?}", simulation.environment));
        part.report(simulation.deployment, network.as_deref(), &survey)?;
    }
    let Some(worst) = survey.worst else { return Ok(()) };
    run(
        &Arguments { seed: worst.seed, runs: None, part: None, ..simulation.arguments.clone() },
        output,
    )
}

/// Prints notes about the run to standard error, one per line.
fn remark(notes: &str) {
    for note in notes.lines() {
        // If standard error is closed, the notes are lost, but the run is still valid.
        let _ = writeln!(std::io::stderr(), "note: {note}");
    }
}
