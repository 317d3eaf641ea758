//! Makes the searches that the options of `evc verify` ask for, and prints the results.

use std::fmt::Display;
use std::path::PathBuf;

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::verify::{self, Case, Selection, Settings, Tally};
use evc_api::{Answer, Chart, ChartFormat, Deployment, Files, Host, Result, Trace};

use super::Arguments;
use super::requests::{Request, requests};
use super::results::Results;
use crate::frontend::{Frontend, Rest, SearchOptions, refuse_without_program};
use crate::loading::{configure, inputs, load};

/// Verifies the requested configurations one after the other, and prints the results.
///
/// # Errors
/// If an option or a file is wrong, or a result cannot be written.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    let options = [
        ("--agree", arguments.agree),
        ("--disk", arguments.disk.is_some()),
        ("--emit-test", arguments.emit_test.is_some()),
        ("--explore", arguments.explore.is_some()),
        ("--json", arguments.json),
        ("--part", arguments.part.is_some()),
        ("--trace", arguments.trace.is_some()),
    ];
    refuse_without_program(frontend, &options)?;
    arguments.check_order()?;
    let mut command = Command { arguments, frontend, writes_runs: true };
    let pairs =
        discovery::to_verify(&frontend.files(), &arguments.path, arguments.config.as_deref())?;
    let requests = requests(&pairs, arguments, frontend)?;
    let configurations = requests.iter().map(|request| &request.pair.configuration);
    let has_scenarios = arguments.selection().has_expectations
        && arguments.config.is_none()
        && frontend.files().is_folder(&arguments.path);
    let mut results = Results::default();
    for (at, Request { pair, overrides, settings, selection }) in requests.iter().enumerate() {
        let Pair { specification, configuration } = pair;
        let name = configuration.file_name().unwrap_or(configuration.as_os_str()).display();
        command.announce(&name, &results)?;
        let specification = overrides.apply(load(specification, frontend)?)?;
        if let Some(program) = frontend.program() {
            let mut inputs =
                inputs(specification.analysis(), pairs.iter().map(|pair| &pair.configuration));
            inputs.extend(pairs.iter().map(|pair| PathBuf::from(&pair.specification)));
            inputs.extend(arguments.from.iter().map(PathBuf::from));
            program.protect(&inputs, &arguments.outputs())?;
        }
        let deployment = &configure(&specification, configuration, frontend)?;
        results.is_suite |=
            selection.has_expectations && !deployment.configuration.suite.is_empty();
        let unsearched = configurations.clone().skip(at + 1);
        let unsearched: Vec<String> = unsearched.map(|path| path.display().to_string()).collect();
        command.writes_runs = results.worst() != Answer::No;
        let answer = command.verify(deployment, settings, selection, &unsearched, &results)?;
        results.add(name.to_string(), answer);
        command.writes_runs = false;
        let scenarios = selection.scenarios(deployment, settings);
        for selection in scenarios.iter().filter(|_| has_scenarios) {
            let name = format!("{name}, scenario {}", selection.scenario().expect("it is one"));
            command.announce(&name, &results)?;
            let answer = command.verify(deployment, settings, selection, &unsearched, &results)?;
            results.add(name, answer);
        }
    }
    if !arguments.json {
        frontend.print(&results.summary(&frontend.style()))?;
    }
    Ok(results.worst())
}

/// A command whose options have been checked.
struct Command<'a, F> {
    arguments: &'a Arguments,
    frontend: &'a F,
    /// Whether a run goes into the files that the options name. The run of a scenario does not,
    /// because it replays only with other parameters. No run replaces that of an earlier failure.
    writes_runs: bool,
}

impl<F: Frontend> Command<'_, F> {
    /// Prints the name of the next verification, unless the user has named its configuration.
    fn announce(&self, name: &dyn Display, results: &Results) -> Result {
        if self.arguments.config.is_some() || self.arguments.json {
            return Ok(());
        }
        let gap = if results.is_empty() { "" } else { "\n" };
        self.frontend.print(&format!("{gap}configuration: {name}\n"))
    }

    /// Makes one verification, which has a host of its own in the installed program.
    fn verify(
        &self,
        deployment: &Deployment,
        settings: &Settings,
        selection: &Selection,
        unsearched: &[String],
        results: &Results,
    ) -> Result<Answer> {
        let Self { arguments, frontend, .. } = *self;
        let Some(program) = frontend.program() else {
            return self.search(deployment, settings, selection, frontend);
        };
        let unsearched = unsearched.to_vec();
        let host = program.search_host(SearchOptions {
            threads: arguments.threads,
            disk: arguments.disk.as_deref(),
            tells_progress: arguments.progress,
            rest: Rest { unsearched, worst: results.worst(), is_json: arguments.json },
        })?;
        match arguments.agree {
            true => self.agree(deployment, &*host),
            false => self.search(deployment, settings, selection, &*host),
        }
    }

    /// Searches with one set of liars after the other, and prints the results as they come.
    fn search(
        &self,
        deployment: &Deployment,
        settings: &Settings,
        selection: &Selection,
        host: &dyn Host,
    ) -> Result<Answer> {
        let Self { arguments, frontend, .. } = *self;
        let show = |case: &Case| self.show(case);
        let report = verify::verify_selected(deployment, settings, selection, host, show)?;
        frontend.print_report(
            arguments.json,
            |style| report.conclusion(style),
            |out| out.write_all(report.json().as_bytes()),
        )?;
        if let (Some(part), Some(program)) = (arguments.part, frontend.program()) {
            let origin = Origin { deployment, arguments: program.arguments(), network: None };
            frontend.print(&if report.last().scope.bounds.mixing.is_alone() {
                part.line(origin, &MixedTally::of(&report, report.answer()))
            } else {
                part.line(origin, &Tally::of(&report, arguments.seed()))
            })?;
        }
        Ok(report.answer())
    }

    /// Writes the files of a search that has ended, and prints its results.
    fn show(&self, case: &Case) -> Result {
        let Self { arguments, frontend, writes_runs } = *self;
        if writes_runs {
            self.write_run(case.trace(), || case.chart())?;
        }
        if writes_runs
            && frontend.program().is_some()
            && let Some(path) = &arguments.emit_test
            && let Some(test) = case.rust_test()?
        {
            frontend.write(path, &test)?;
        }
        if !arguments.json {
            if let Some(symmetry) = case.symmetry().filter(|_| arguments.progress) {
                frontend.print(&format!("{symmetry}\n"))?;
            }
            frontend.print(&case.text(&frontend.style()))?;
        }
        if let (Some(port), Some(program)) = (arguments.explore, frontend.program()) {
            program.explore(case, port)?;
        }
        Ok(())
    }

    /// Compares generated Rust with the interpreter, and prints the result.
    fn agree(&self, deployment: &Deployment, host: &dyn Host) -> Result<Answer> {
        let report = verify::agree(deployment, &self.arguments.settings().search, host)?;
        self.write_run(report.trace(), || report.chart())?;
        self.frontend.print_report(
            self.arguments.json,
            |style| report.text(style),
            |out| out.write_all(report.json().as_bytes()),
        )?;
        Ok(report.answer())
    }

    /// Writes the chart and the trace of a run, if a search has found one.
    fn write_run(&self, trace: Option<&Trace>, chart: impl FnOnce() -> Option<Chart>) -> Result {
        let Self { arguments, frontend, .. } = *self;
        if let Some(path) = &arguments.chart
            && let Some(chart) = chart()
        {
            frontend.write(path, &ChartFormat::of(path)?.draw(&chart))?;
        }
        if frontend.program().is_some()
            && let (Some(path), Some(trace)) = (&arguments.trace, trace)
        {
            frontend.write(path, &trace.to_json_lines())?;
        }
        Ok(())
    }
}
