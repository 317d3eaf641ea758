//! Makes the searches that the options of `evc verify` ask for, and prints the results.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::verify::{self, Case, Selection, Settings, Tally};
use evc_api::{
    Answer, Chart, ChartFormat, Deployment, Files, Host, LeftOut, Omission, OmissionKind, Result,
    Trace,
};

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
    let pairs =
        discovery::to_verify(&frontend.files(), &arguments.path, arguments.config.as_deref())?;
    let requests = requests(&pairs, arguments, frontend)?;
    let files = skipped_files(&pairs, &requests, arguments, frontend)?;
    let mut command = Command {
        arguments,
        frontend,
        writes_runs: true,
        above_verdict: LeftOut::default(),
        above_summary: LeftOut::default(),
    };
    let configurations = requests.iter().map(|request| &request.pair.configuration);
    let runs_scenarios = arguments.config.is_none() && frontend.files().is_folder(&arguments.path);
    let mut results = Results::default();
    for (at, Request { pair, overrides, settings, selection }) in requests.iter().enumerate() {
        let Pair { specification, configuration } = pair;
        let name = file_name(configuration);
        command.announce(&name, &results)?;
        let specification = overrides.apply(load(specification, frontend)?)?;
        if let Some(program) = frontend.program() {
            let mut inputs =
                inputs(specification.analysis(), pairs.iter().map(|pair| &pair.configuration));
            inputs.extend(pairs.iter().map(|pair| PathBuf::from(&pair.specification)));
            inputs.extend(arguments.from.iter().map(PathBuf::from));
            inputs.extend(arguments.follow.iter().cloned());
            program.protect(&inputs, &arguments.outputs())?;
        }
        let deployment = &configure(&specification, configuration, frontend)?;
        results.is_suite |=
            selection.has_expectations && !deployment.configuration.suite.is_empty();
        let unsearched = configurations.clone().skip(at + 1);
        let unsearched: Vec<String> = unsearched.map(|path| path.display().to_string()).collect();
        command.writes_runs = results.worst() != Answer::No;
        let mut scenarios = Vec::new();
        let reason_to_skip = if !arguments.follow.is_empty() {
            "scenarios do not run with `--follow`"
        } else if !selection.has_expectations {
            "scenarios do not run with `--part`, `--reach` or `--agree`"
        } else if runs_scenarios {
            scenarios = selection.scenarios(deployment, settings);
            Selection::OTHERS_SELECTED
        } else {
            "scenarios run only for a folder, without `--config`"
        };
        command.above_verdict = skipped_scenarios(deployment, &scenarios, reason_to_skip);
        for (number, selection) in [selection].into_iter().chain(&scenarios).enumerate() {
            let mut name = name.clone();
            if let Some(scenario) = selection.scenario() {
                name += &format!(", scenario {scenario}");
                command.announce(&name, &results)?;
            }
            let is_last = unsearched.is_empty() && number == scenarios.len();
            if is_last && results.expects_summary() {
                command.above_summary.add_all(&files);
            } else if is_last {
                command.above_verdict.add_all(&files);
            }
            let answer = command.verify(deployment, settings, selection, &unsearched, &results)?;
            results.add(name, answer);
            command.writes_runs = false;
            command.above_verdict = LeftOut::default();
        }
    }
    if !arguments.json {
        frontend.print(&results.summary(&command.above_summary, &frontend.style()))?;
    }
    Ok(results.worst())
}

/// Lists the files that the command does not use, unless the user has named the configuration.
fn skipped_files(
    pairs: &[Pair],
    requests: &[Request<'_>],
    arguments: &Arguments,
    frontend: &impl Frontend,
) -> Result<LeftOut> {
    if arguments.config.is_some() {
        return Ok(LeftOut::default());
    }
    let mut left_out = verify::skipped_files(&frontend.files(), &arguments.path, pairs)?;
    for Pair { configuration, .. } in pairs {
        if requests.iter().all(|request| request.pair.configuration != *configuration) {
            let name = file_name(configuration);
            let reason = Selection::OTHERS_SELECTED;
            left_out.add(Omission::named(OmissionKind::Configuration, [name], reason).accepted());
        }
    }
    Ok(left_out)
}

/// Lists the scenarios of a configuration that are not among those that will run.
fn skipped_scenarios(deployment: &Deployment, running: &[Selection], reason: &str) -> LeftOut {
    let all = deployment.configuration.suite.scenarios.iter().map(|scenario| &*scenario.name);
    let skipped = all.filter(|name| running.iter().all(|it| it.scenario() != Some(name)));
    let mut left_out = LeftOut::default();
    left_out.add(Omission::named(OmissionKind::Scenario, skipped, reason).accepted());
    left_out
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or(path.as_os_str()).display().to_string()
}

/// A command whose options have been checked.
struct Command<'a, F> {
    arguments: &'a Arguments,
    frontend: &'a F,
    /// Whether a run goes into the files that the options name. The run of a scenario does not,
    /// because it replays only with other parameters. No run replaces that of an earlier failure.
    writes_runs: bool,
    /// What the command has left out, and names above the last line of the next report.
    above_verdict: LeftOut,
    /// What the command has left out, and names above its summary. JSON has no summary, so there
    /// the last report has these items, too.
    above_summary: LeftOut,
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
        let mut report = match &arguments.follow[..] {
            [] => verify::verify_selected(deployment, settings, selection, host, show)?,
            trace => verify::follow(deployment, settings, selection, trace, host, show)?,
        };
        report.leave_out(&self.above_verdict);
        let ending = report.ending(&frontend.style());
        report.leave_out(&self.above_summary);
        frontend.print_report(
            arguments.json,
            |_| ending,
            |out| out.write_all(report.json().as_bytes()),
        )?;
        self.explore(report.last())?;
        if let (Some(part), Some(program)) = (arguments.part, frontend.program()) {
            let origin = Origin { deployment, arguments: program.arguments(), network: None };
            let mut texts = report.further_texts(&frontend.files())?;
            for path in &arguments.follow {
                texts.push(frontend.files().text(path)?);
            }
            frontend.print(&if report.last().scope.bounds.mixing.is_alone() {
                part.line_with_texts(origin, &texts, &MixedTally::of(&report, report.answer()))
            } else {
                part.line_with_texts(origin, &texts, &Tally::of(&report, arguments.seed()))
            })?;
        }
        Ok(report.answer())
    }

    /// Writes the files of a search that has ended, and prints its results. Those of the last
    /// search wait for the ending of the report.
    fn show(&self, case: &Case) -> Result {
        let Self { arguments, frontend, writes_runs, .. } = *self;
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
            if !case.is_last() {
                frontend.print(&case.text(&frontend.style()))?;
            }
        }
        if case.is_last() { Ok(()) } else { self.explore(case) }
    }

    /// Serves the page for exploring the states of a search, if the user has asked for that.
    fn explore(&self, case: &Case) -> Result {
        if let (Some(port), Some(program)) = (self.arguments.explore, self.frontend.program()) {
            program.explore(case, port)?;
        }
        Ok(())
    }

    /// Compares generated Rust with the interpreter, and prints the result.
    fn agree(&self, deployment: &Deployment, host: &dyn Host) -> Result<Answer> {
        let mut report = verify::agree(deployment, &self.arguments.settings().search, host)?;
        report.leave_out(&self.above_verdict);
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
