//! Makes the runs that the options of `evc sim` ask for, and prints the results.

use std::ops::Range;
use std::path::Path;

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::sim::{self, Attack, Mixed, Report, Settings};
use evc_api::{Answer, ChartFormat, Deployment, Result};

use super::Arguments;
use crate::frontend::{Frontend, Program, reject_unless_installed};
use crate::loading::{configure, input_paths, load};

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
    reject_unless_installed(frontend, &options)?;
    let file = Path::new(&arguments.file);
    let Pair { specification, configuration } =
        discovery::usual(&frontend.files(), file, arguments.config.as_deref())?;
    arguments.check_compatible()?;
    let specification = arguments.overrides.apply(load(&specification, frontend)?)?;
    let others = [&configuration].into_iter().chain(&arguments.network).chain(&arguments.replay);
    let inputs = input_paths(specification.analysis(), others.chain(&arguments.follow));
    if let Some(program) = frontend.installed_program() {
        let outputs: Vec<_> = arguments.trace.iter().chain(&arguments.chart).collect();
        program.check_outputs(&inputs, &outputs)?;
    }
    let deployment = &configure(&specification, &configuration, frontend)?;
    let settings = &arguments.to_settings();
    let command = Command { arguments, deployment, settings, frontend };

    if let Some(program) = frontend.installed_program() {
        if let Some(attack) = &arguments.attack_settings() {
            return command.run_attack(attack, program);
        }
        if arguments.interactive {
            return command
                .output_run(&program.simulate_interactively(deployment, settings, &inputs)?);
        }
    }
    if !arguments.follow.is_empty() {
        let report = sim::follow(deployment, settings, &arguments.follow, frontend)?;
        // With `--json` the output is a trace, which has no place for this line, so it becomes a
        // note.
        if arguments.json
            && let Some(line) = report.followed_line()
        {
            frontend.note(&line);
        }
        return command.output_run(&report);
    }
    let share = arguments.runs.map(|runs| arguments.part.map_or(0..runs, |part| part.share(runs)));
    match (arguments.mixed_settings(), share) {
        (None, None) => command.output_run(&evc_api::simulate(deployment, settings, frontend)?),
        (None, Some(share)) => command.run_survey(share),
        (Some(mixed), None) => {
            command.output_run(&sim::mixed_run(deployment, settings, mixed, frontend)?)
        }
        (Some(mixed), Some(share)) => command.run_mixed(mixed, share),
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
    /// Tries to schedule a run in which a liveness claim stays open, writes the files of that run,
    /// and prints the results.
    fn run_attack(&self, attack: &Attack, program: &dyn Program) -> Result<Answer> {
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

    /// Simulates the runs numbered `runs`, and prints the count of each verdict and the worst run.
    fn run_survey(&self, runs: Range<u64>) -> Result<Answer> {
        let Self { arguments, deployment, settings, frontend } = *self;
        let report = sim::survey(deployment, settings, runs, frontend);
        if let Some(program) = frontend.installed_program() {
            program.clear_progress();
        }
        let report = report?;
        frontend.print(&(report.survey.text() + &report.left_out().text(&frontend.style())))?;
        for note in report.survey.notes().lines() {
            frontend.note(note);
        }
        if let (Some(part), Some(program)) = (arguments.part, frontend.installed_program()) {
            let network = report.network.as_deref();
            let origin = Origin { deployment, arguments: program.arguments(), network };
            frontend.print(&part.line(origin, &[], &report.survey))?;
        }
        report.worst.as_ref().map_or(Ok(report.answer()), |worst| self.output_run(worst))
    }

    /// Makes the randomised runs with injected failures that are numbered `runs`. Writes the files
    /// of any run that they report, and prints the results.
    fn run_mixed(&self, mixed: Mixed, runs: Range<u64>) -> Result<Answer> {
        let Self { arguments, deployment, settings, frontend } = *self;
        let report = sim::mixed_runs(deployment, settings, mixed, runs, frontend)?;
        if frontend.installed_program().is_some()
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
        if let (Some(part), Some(program)) = (arguments.part, frontend.installed_program()) {
            let origin = Origin { deployment, arguments: program.arguments(), network: None };
            let tally = MixedTally::of(&report.search, report.answer());
            let texts = report.search.additional_input_texts(&frontend.files())?;
            frontend.print(&part.line(origin, &texts, &tally))?;
        }
        Ok(report.answer())
    }

    /// Writes the trace and the chart of a run, if requested, and prints its `report`.
    fn output_run(&self, report: &Report) -> Result<Answer> {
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
        if let (Some(path), Some(program)) = (&arguments.trace, frontend.installed_program()) {
            program.write_with(path, &|out| report.write_trace(out))?;
        }
        match &arguments.chart {
            Some(path) => frontend.write(path, &report.picture(ChartFormat::of(path)?)),
            None => Ok(()),
        }
    }
}
