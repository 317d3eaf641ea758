//! Makes the searches that the options of `evc verify` ask for, and prints the results.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::verify::{self, Case, Settings, Tally, VacuousClaims};
use evc_api::{
    Answer, Chart, ChartFormat, Deployment, Files, Host, LeftOut, Omission, OmissionKind, Result,
    Trace,
};

use super::Arguments;
use super::requests::{Request, build_requests};
use super::results::Results;
use crate::frontend::{Frontend, Rest, SearchOptions, reject_unless_installed};
use crate::loading::{configure, input_paths, load};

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
    reject_unless_installed(frontend, &options)?;
    arguments.check_search_order()?;
    let pairs =
        discovery::to_verify(&frontend.files(), &arguments.path, arguments.config.as_deref())?;
    let requests = build_requests(&pairs, arguments, frontend)?;
    let files = skipped_files(&pairs, &requests, arguments, frontend)?;
    let mut command = Command {
        arguments,
        frontend,
        writes_runs: true,
        above_verdict: LeftOut::default(),
        above_summary: LeftOut::default(),
        vacuous: VacuousClaims::default(),
        may_pass: false,
        is_alone: false,
    };
    let configurations = requests.iter().map(|request| &request.pair.configuration);
    let runs_scenarios = arguments.config.is_none() && frontend.files().is_folder(&arguments.path);
    let mut results = Results::default();
    for (at, Request { pair, overrides, settings }) in requests.iter().enumerate() {
        let Pair { specification, configuration } = pair;
        let name = file_name(configuration);
        command.print_heading(&name, &results)?;
        let specification = overrides.apply(load(specification, frontend)?)?;
        if let Some(program) = frontend.installed_program() {
            let mut inputs =
                input_paths(specification.analysis(), pairs.iter().map(|pair| &pair.configuration));
            inputs.extend(pairs.iter().map(|pair| PathBuf::from(&pair.specification)));
            inputs.extend(arguments.from.iter().map(PathBuf::from));
            inputs.extend(arguments.follow.iter().cloned());
            program.check_outputs(&inputs, &arguments.output_paths())?;
        }
        let deployment = &configure(&specification, configuration, frontend)?;
        results.is_suite |= settings.has_expectations && !deployment.configuration.suite.is_empty();
        let unsearched = configurations.clone().skip(at + 1);
        let unsearched: Vec<String> = unsearched.map(|path| path.display().to_string()).collect();
        command.writes_runs = results.worst_answer() != Answer::No;
        let mut scenarios = Vec::new();
        let reason_to_skip = if !arguments.follow.is_empty() {
            "scenarios do not run with `--follow`"
        } else if !settings.has_expectations {
            "scenarios do not run with `--part`, `--reach` or `--agree`"
        } else if runs_scenarios {
            scenarios = settings.scenarios(deployment);
            "`--only` selects no claim that is checked there"
        } else {
            "scenarios run only when evc verifies a folder without `--config`"
        };
        command.above_verdict = skipped_scenarios(deployment, &scenarios, reason_to_skip);
        for (number, settings) in [settings].into_iter().chain(&scenarios).enumerate() {
            let mut name = name.clone();
            if let Some(scenario) = settings.scenario() {
                name += &format!(", scenario {scenario}");
                command.print_heading(&name, &results)?;
            }
            let is_last = unsearched.is_empty() && number == scenarios.len();
            if is_last && results.expects_summary() {
                command.above_summary.add_all(&files);
            } else if is_last {
                command.above_verdict.add_all(&files);
            }
            command.is_alone = is_last && results.is_empty();
            command.may_pass = is_last && results.worst_answer() == Answer::Yes;
            let answer = command.verify_one(deployment, settings, &unsearched, &results)?;
            results.add(name, answer);
            command.writes_runs = false;
            command.above_verdict = LeftOut::default();
        }
    }
    let Command { above_summary, vacuous, .. } = &command;
    if !arguments.json {
        frontend.print(&results.summary(above_summary, vacuous, &frontend.style()))?;
    }
    Ok(results.worst_answer().max(vacuous.left_out().answer()))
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
            let reason = verify::OTHERS_SELECTED;
            left_out.add(Omission::named(OmissionKind::Configuration, [name], reason).accepted());
        }
    }
    Ok(left_out)
}

/// Lists the scenarios of `deployment` that are not in `running` as left out, for the given
/// `reason`.
fn skipped_scenarios(deployment: &Deployment, running: &[Settings<'_>], reason: &str) -> LeftOut {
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
    /// Whether a counterexample is written to the files that the options name. A scenario's run is
    /// not, because it replays only with other parameters. Nor may a run overwrite the run of an
    /// earlier failure.
    writes_runs: bool,
    /// The omissions that are listed above the last line of the next report.
    above_verdict: LeftOut,
    /// The omissions that are listed above the command's summary. JSON has no summary, so there the
    /// last report includes them.
    above_summary: LeftOut,
    /// The claims that were vacuous in all verifications so far.
    vacuous: VacuousClaims,
    /// Whether the next verification is the last, and all before it have passed.
    may_pass: bool,
    /// Whether it is the only one, so that no summary follows it.
    is_alone: bool,
}

impl<F: Frontend> Command<'_, F> {
    /// Prints the name of the next verification, unless the user has named its configuration.
    fn print_heading(&self, name: &dyn Display, results: &Results) -> Result {
        if self.arguments.config.is_some() || self.arguments.json {
            return Ok(());
        }
        let gap = if results.is_empty() { "" } else { "\n" };
        self.frontend.print(&format!("{gap}configuration: {name}\n"))
    }

    /// Verifies one configuration or scenario. In the installed `evc`, each verification gets a
    /// host of its own.
    fn verify_one(
        &mut self,
        deployment: &Deployment,
        settings: &Settings<'_>,
        unsearched: &[String],
        results: &Results,
    ) -> Result<Answer> {
        let Self { arguments, frontend, .. } = *self;
        let Some(program) = frontend.installed_program() else {
            return self.run_searches(deployment, settings, frontend);
        };
        let unsearched = unsearched.to_vec();
        let host = program.search_host(SearchOptions {
            threads: arguments.threads,
            disk: arguments.disk.as_deref(),
            tells_progress: arguments.progress,
            rest: Rest { unsearched, worst: results.worst_answer(), is_json: arguments.json },
        })?;
        if arguments.agree {
            self.compare_engines(deployment, &*host)
        } else {
            self.run_searches(deployment, settings, &*host)
        }
    }

    /// Runs one search for each set of Byzantine nodes, and prints the results as they arrive.
    fn run_searches(
        &mut self,
        deployment: &Deployment,
        settings: &Settings<'_>,
        host: &dyn Host,
    ) -> Result<Answer> {
        let Self { arguments, frontend, .. } = *self;
        let output_case = |case: &Case| self.output_case(case);
        let mut settings = settings.clone();
        settings.on_case = Some(&output_case);
        let mut report = verify::verify(deployment, &settings, host)?;
        report.leave_out(&self.above_verdict);
        self.vacuous.record(report.cases());
        let answer = report.answer();
        if self.is_alone {
            report.leave_out_vacuous(&self.vacuous);
        }
        let ending = report.ending(&frontend.style());
        report.leave_out(&self.above_summary);
        if self.may_pass && !self.is_alone {
            report.leave_out_vacuous(&self.vacuous);
        }
        frontend.print_report(
            arguments.json,
            |_| ending,
            |out| out.write_all(report.json().as_bytes()),
        )?;
        self.explore_if_requested(report.last())?;
        if let (Some(part), Some(program)) = (arguments.part, frontend.installed_program()) {
            let origin = Origin { deployment, arguments: program.arguments(), network: None };
            let mut texts = report.additional_input_texts(&frontend.files())?;
            for path in &arguments.follow {
                texts.push(frontend.files().text(path)?);
            }
            frontend.print(&if report.last().scope.bounds.mixing.is_alone() {
                part.line(origin, &texts, &MixedTally::of(&report, report.answer()))
            } else {
                part.line(origin, &texts, &Tally::of(&report, arguments.effective_seed()))
            })?;
        }
        Ok(answer)
    }

    /// Writes the files of the finished search `case`, and prints its results. The results of the
    /// last search are printed later, with the end of the report.
    fn output_case(&self, case: &Case) -> Result {
        let Self { arguments, frontend, writes_runs, .. } = *self;
        if writes_runs {
            self.write_run(case.trace(), || case.chart())?;
        }
        if writes_runs
            && frontend.installed_program().is_some()
            && let Some(path) = &arguments.emit_test
            && let Some(test) = case.rust_test()?
        {
            frontend.write(path, &test)?;
        }
        if !arguments.json {
            if arguments.progress
                && let Some(symmetry) = case.symmetry()
            {
                frontend.print(&format!("{symmetry}\n"))?;
            }
            if !case.is_last() {
                frontend.print(&case.text(&frontend.style()))?;
            }
        }
        if case.is_last() { Ok(()) } else { self.explore_if_requested(case) }
    }

    /// Serves the page for exploring the states of `case`, if `--explore` is given.
    fn explore_if_requested(&self, case: &Case) -> Result {
        if let (Some(port), Some(program)) =
            (self.arguments.explore, self.frontend.installed_program())
        {
            program.serve_explorer(case, port)?;
        }
        Ok(())
    }

    /// Compares generated Rust with the interpreter, and prints the result.
    fn compare_engines(&self, deployment: &Deployment, host: &dyn Host) -> Result<Answer> {
        let mut report = verify::agree(deployment, &self.arguments.to_settings().search, host)?;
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
        if frontend.installed_program().is_some()
            && let (Some(path), Some(trace)) = (&arguments.trace, trace)
        {
            frontend.write(path, &trace.to_json_lines())?;
        }
        Ok(())
    }
}
