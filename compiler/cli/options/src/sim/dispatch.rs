//! Makes the runs that the options of `evc sim` ask for, and prints the results.

use std::ops::Range;
use std::path::Path;

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::sim::{self, Attack, Mixed, Report, Settings};
use evc_api::{Answer, ChartFormat, Deployment, Result};

use super::Arguments;
use crate::frontend::{Frontend, Program, refuse_without_program};
use crate::loading::{configure, inputs, load};

/// Simulates the requested runs, and prints the results.
///
/// # Errors
/// If an option or a file is wrong, or a result cannot be written.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    let options = [
        ("--attack", arguments.attack.is_some()),
        ("--interactive", arguments.interactive),
        ("--json", arguments.json),
        ("--part", arguments.part.is_some()),
        ("--trace", arguments.trace.is_some()),
    ];
    refuse_without_program(frontend, &options)?;
    let file = Path::new(&arguments.file);
    let Pair { specification, configuration } =
        discovery::usual(&frontend.files(), file, arguments.config.as_deref())?;
    arguments.check_compatible()?;
    let specification = arguments.overrides.apply(load(&specification, frontend)?)?;
    let others = [&configuration].into_iter().chain(&arguments.network).chain(&arguments.replay);
    let inputs = inputs(specification.analysis(), others.chain(&arguments.follow));
    if let Some(program) = frontend.program() {
        let outputs: Vec<_> = arguments.trace.iter().chain(&arguments.chart).collect();
        program.protect(&inputs, &outputs)?;
    }
    let deployment = &configure(&specification, &configuration, frontend)?;
    let settings = &arguments.settings();
    let command = Command { arguments, deployment, settings, frontend };

    if let Some(program) = frontend.program() {
        if let Some(attack) = &arguments.attack() {
            return command.attack(attack, program);
        }
        if arguments.interactive {
            return command.show(&program.play(deployment, settings, &inputs)?);
        }
    }
    if !arguments.follow.is_empty() {
        let report = sim::follow(deployment, settings, &arguments.follow, frontend)?;
        // The JSON of a run is a trace, which has no place for this line.
        report.followed_line().iter().filter(|_| arguments.json).for_each(|it| frontend.note(it));
        return command.show(&report);
    }
    let share = arguments.runs.map(|runs| arguments.part.map_or(0..runs, |part| part.share(runs)));
    match (arguments.mixed(), share) {
        (None, None) => command.show(&evc_api::simulate(deployment, settings, frontend)?),
        (None, Some(share)) => command.survey(share),
        (Some(mixed), None) => {
            command.show(&sim::mixed_run(deployment, settings, mixed, frontend)?)
        }
        (Some(mixed), Some(share)) => command.mixed_runs(mixed, share),
    }
}

/// A command whose files are loaded.
struct Command<'a, F> {
    arguments: &'a Arguments,
    deployment: &'a Deployment,
    settings: &'a Settings,
    frontend: &'a F,
}

impl<F: Frontend> Command<'_, F> {
    /// Attacks a claim, writes the files of the run, and prints the results.
    fn attack(&self, attack: &Attack, program: &dyn Program) -> Result<Answer> {
        let Self { arguments, deployment, settings, frontend } = *self;
        let report = sim::attack(deployment, settings, attack, frontend);
        program.clear_progress();
        let report = report?;
        report.run.iter().try_for_each(|run| self.write_files(run))?;
        frontend.print_report(
            arguments.json,
            |style| report.text(style),
            |out| {
                report.series.iter().try_for_each(|series| write!(out, "{series}"))?;
                report.run.iter().try_for_each(|run| run.write_json(out))?;
                out.write_all(report.json().as_bytes())
            },
        )?;
        Ok(report.answer())
    }

    /// Makes some runs, and prints the numbers of their verdicts and the worst run.
    fn survey(&self, runs: Range<u64>) -> Result<Answer> {
        let Self { arguments, deployment, settings, frontend } = *self;
        let report = sim::survey(deployment, settings, runs, frontend);
        if let Some(program) = frontend.program() {
            program.clear_progress();
        }
        let report = report?;
        frontend.print(&(report.survey.text() + &report.left_out().text(&frontend.style())))?;
        report.survey.notes().lines().for_each(|note| frontend.note(note));
        if let (Some(part), Some(program)) = (arguments.part, frontend.program()) {
            let network = report.network.as_deref();
            let origin = Origin { deployment, arguments: program.arguments(), network };
            frontend.print(&part.line(origin, &report.survey))?;
        }
        report.worst.as_ref().map_or(Ok(report.answer()), |worst| self.show(worst))
    }

    /// Makes some mixed runs, writes the files of the run that they find, and prints the results.
    fn mixed_runs(&self, mixed: Mixed, runs: Range<u64>) -> Result<Answer> {
        let Self { arguments, deployment, settings, frontend } = *self;
        let report = sim::mixed_runs(deployment, settings, mixed, runs, frontend)?;
        if frontend.program().is_some()
            && let (Some(path), Some(trace)) = (&arguments.trace, report.search.trace())
        {
            frontend.write(path, &trace.to_json_lines())?;
        }
        if let Some(path) = &arguments.chart
            && let Some(chart) = report.search.chart()
        {
            frontend.write(path, &ChartFormat::of(path)?.draw(&chart))?;
        }
        frontend.print(&report.text(&frontend.style()))?;
        if let (Some(part), Some(program)) = (arguments.part, frontend.program()) {
            let origin = Origin { deployment, arguments: program.arguments(), network: None };
            let tally = MixedTally::of(&report.search, report.answer());
            let texts = report.search.further_texts(&frontend.files())?;
            frontend.print(&part.line_with_texts(origin, &texts, &tally))?;
        }
        Ok(report.answer())
    }

    /// Writes the files of a run, and prints the run.
    fn show(&self, report: &Report) -> Result<Answer> {
        self.write_files(report)?;
        self.frontend.print_report(
            self.arguments.json,
            |style| report.text(style),
            |out| report.write_json(out),
        )?;
        Ok(report.answer())
    }

    fn write_files(&self, report: &Report) -> Result {
        let Self { arguments, frontend, .. } = *self;
        if let (Some(path), Some(program)) = (&arguments.trace, frontend.program()) {
            program.write_with(path, &|out| report.write_trace(out))?;
        }
        match &arguments.chart {
            Some(path) => frontend.write(path, &report.picture(ChartFormat::of(path)?)),
            None => Ok(()),
        }
    }
}
