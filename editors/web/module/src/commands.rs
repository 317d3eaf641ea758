//! The commands of the module. Each prints the same bytes as the program.

use std::path::Path;

use clap::Parser;
use evc_api::discovery::{self, Pair};
use evc_api::{
    Answer, ChartFormat, Deployment, Diagnostics, Error, Host, Result, Specification, sim, verify,
};
use evc_base::Diagnostic;
use evc_driver::explain;
use evc_lsp::Storage;
use evc_options::output::{MessageFormat, Options};
use evc_options::{self as options, check};

use crate::abi::{self, Service};
use crate::files::HostFiles;
use crate::host::Module;

/// The part of evc that needs no installation
#[derive(Parser)]
#[command(name = "evc", version)]
struct Line {
    #[command(flatten)]
    output: Options,
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    Check(check::Arguments),
    Sim(Box<options::sim::Arguments>),
    Verify(Box<options::verify::Arguments>),
    Graph(options::graph::Arguments),
    /// Explain a diagnostic code; without a code, list all codes
    Explain {
        /// The code, as in `EV0101`
        code: Option<String>,
    },
    #[command(external_subcommand)]
    Other(Vec<String>),
}

/// Runs the command with these words after `evc`, and returns its exit status.
pub fn run<'w>(words: impl Iterator<Item = &'w str>) -> u8 {
    let Line { output, command } = match Line::try_parse_from(["evc"].into_iter().chain(words)) {
        Ok(line) => line,
        Err(error) => {
            let service = if error.use_stderr() { Service::Errors } else { Service::Output };
            abi::tell(service, &error.to_string());
            return error.exit_code() as u8;
        }
    };
    let host = Module::new(&output);
    let answer = evc_runtime::stack::ample(|| match &command {
        Command::Check(arguments) => check(arguments, host),
        Command::Sim(arguments) => simulate(arguments, host),
        Command::Verify(arguments) => search(arguments, host),
        Command::Graph(arguments) => graph(arguments, host),
        Command::Explain { code } => explain(code.as_deref()),
        Command::Other(words) => {
            Err(needs_program(&format!("evc {}", words.first().expect("a command has a name"))))
        }
    });
    answer.map(Answer::exit_status).unwrap_or_else(|error| {
        match &error {
            Error::Diagnostics(found) => host.warn(found),
            reason => abi::tell(Service::Errors, &reason.to_string()),
        }
        error.exit_status()
    })
}

/// Prints the diagnostics of a configuration as JSON; none while the specification has errors.
pub fn diagnose(specification: &str, configuration: &str) {
    let reading = Specification::load(HostFiles, specification)
        .and_then(|specification| specification.read_configuration(Path::new(configuration)));
    if let Ok(reading) = reading {
        print(&MessageFormat::Json.render(&reading.sources, &reading.findings, false));
    }
}

fn needs_program(what: &str) -> Error {
    Error::environment(format!("`{what}` needs an installed evc"))
        .help("without one, there are `check`, `sim`, `verify`, `graph` and `explain`")
}

/// Refuses the first of some options that is given.
fn refuse(options: &[(&str, bool)]) -> Result {
    let given = options.iter().find(|(_, is_given)| *is_given);
    given.map_or(Ok(()), |(option, _)| Err(needs_program(option)))
}

fn print(text: &str) {
    abi::tell(Service::Output, text);
}

fn write(path: &Path, text: &str) -> Result {
    let failed = |error| Error::environment(format!("cannot write `{}`: {error}", path.display()));
    HostFiles.write(path, text).map_err(failed)
}

fn load(path: &str, host: Module) -> Result<Specification> {
    Specification::load(HostFiles, path).inspect(|loaded| host.warn(loaded.warnings()))
}

fn deploy(pair: &Pair, host: Module) -> Result<Deployment> {
    let specification = load(&pair.specification, host)?;
    specification.configure(&pair.configuration).inspect(|deployed| host.warn(deployed.warnings()))
}

fn check(arguments: &check::Arguments, host: Module) -> Result<Answer> {
    refuse(&[("--from", arguments.from.is_some())])?;
    let mut answer = Answer::Yes;
    for path in &arguments.files {
        let analysis = evc_driver::analyse(&HostFiles, path)?;
        let found = Diagnostics::new(&analysis.sources, evc_driver::check(&analysis));
        host.warn(&found);
        let has_errors = found.all.iter().any(Diagnostic::is_error);
        if has_errors {
            answer = Answer::No;
        }
        if arguments.types {
            print(&evc_driver::dump::types(&analysis));
        } else if !has_errors {
            print(&check::summary(path, &analysis));
        }
    }
    Ok(answer)
}

fn simulate(arguments: &options::sim::Arguments, host: Module) -> Result<Answer> {
    refuse(&[
        ("--attack", arguments.attack.is_some()),
        ("--interactive", arguments.interactive),
        ("--json", arguments.json),
        ("--part", arguments.part.is_some()),
        ("--trace", arguments.trace.is_some()),
    ])?;
    let file = Path::new(&arguments.file);
    let pair = discovery::usual(&HostFiles, file, arguments.config.as_deref())?;
    arguments.check_compatible()?;
    let deployment = &deploy(&pair, host)?;
    let settings = &arguments.settings();
    let report = match (arguments.mixed(), arguments.runs) {
        (None, None) => evc_api::simulate(deployment, settings, &host)?,
        (Some(mixed), None) => sim::mixed_run(deployment, settings, mixed, &host)?,
        (Some(mixed), Some(runs)) => {
            let report = sim::mixed_runs(deployment, settings, mixed, 0..runs, &host)?;
            if let Some((path, chart)) = arguments.chart.as_ref().zip(report.search.chart()) {
                write(path, &ChartFormat::of(path)?.draw(&chart))?;
            }
            print(&report.text(&host.style()));
            return Ok(report.answer());
        }
        (None, Some(runs)) => {
            let report = sim::survey(deployment, settings, 0..runs, &host)?;
            print(&report.survey.text());
            report.survey.notes().lines().for_each(|note| host.note(note));
            let Some(worst) = report.worst else { return Ok(Answer::Yes) };
            worst
        }
    };
    if let Some(path) = &arguments.chart {
        write(path, &report.picture(ChartFormat::of(path)?))?;
    }
    print(&report.text(&host.style()));
    Ok(report.answer())
}

fn search(arguments: &options::verify::Arguments, mut host: Module) -> Result<Answer> {
    refuse(&[
        ("--agree", arguments.agree),
        ("--disk", arguments.disk.is_some()),
        ("--emit-test", arguments.emit_test.is_some()),
        ("--explore", arguments.explore.is_some()),
        ("--json", arguments.json),
        ("--part", arguments.part.is_some()),
        ("--trace", arguments.trace.is_some()),
    ])?;
    host.tells_progress = arguments.progress;
    let mut worst = Answer::Yes;
    let pairs = discovery::to_verify(&HostFiles, &arguments.path, arguments.config.as_deref())?;
    for (at, pair) in pairs.iter().enumerate() {
        if arguments.config.is_none() {
            let gap = if at == 0 { "" } else { "\n" };
            let name = pair.configuration.file_name().expect("it was found in a folder");
            print(&format!("{gap}configuration: {}\n", name.display()));
        }
        let show = |case: &verify::Case| {
            if let Some((path, chart)) = arguments.chart.as_ref().zip(case.chart()) {
                write(path, &ChartFormat::of(path)?.draw(&chart))?;
            }
            print(&case.text(&host.style()));
            Ok(())
        };
        let report = verify::verify_each(&deploy(pair, host)?, &arguments.settings(), &host, show)?;
        print(&report.conclusion(&host.style()));
        worst = worst.max(report.answer());
    }
    Ok(worst)
}

fn graph(arguments: &options::graph::Arguments, host: Module) -> Result<Answer> {
    let analysis = load(&arguments.file, host)?.into_analysis();
    let system = evc_driver::lower(&analysis);
    print(&arguments.draw(&system.map_err(|found| Diagnostics::new(&analysis.sources, found))?));
    Ok(Answer::Yes)
}

fn explain(code: Option<&str>) -> Result<Answer> {
    match code.map(explain::page) {
        None => print(&explain::list()),
        Some(Ok(page)) => print(page),
        Some(Err(unknown)) => return Err(Error::input(&unknown).help(unknown.help())),
    }
    Ok(Answer::Yes)
}
