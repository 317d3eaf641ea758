//! `evc verify`

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::verify::{self, Case, Tally};
use evc_api::{Answer, Chart, ChartFormat, Deployment, Disk, Trace};
pub use evc_options::verify::Arguments;

use crate::deployment::{configure, load};
use crate::failure::{Failure, Outcome, answered, write};
use crate::host::{Local, Rest, disk};
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::{interruption, terminal};

mod explore;

/// Verifies the requested specifications, and prints the results.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    arguments.check_part()?;
    let mut worst = Answer::Yes;
    let pairs = discovery::to_verify(&Disk, &arguments.path, arguments.config.as_deref())?;
    for (at, Pair { specification, configuration }) in pairs.iter().enumerate() {
        if arguments.config.is_none() && !arguments.json {
            let gap = if at == 0 { "" } else { "\n" };
            let name = configuration.file_name().expect("it was found in a folder");
            print(&format!("{gap}configuration: {}\n", name.display()))?;
        }
        let specification = load(specification, output)?;
        let configurations = pairs.iter().map(|pair| &pair.configuration);
        let inputs = Inputs::of(specification.analysis()).and(configurations.clone());
        inputs.and(&arguments.from).protect(arguments.outputs())?;
        let deployment = configure(&specification, configuration, output)?;
        let unsearched = configurations.skip(at + 1).map(|it| it.display().to_string()).collect();
        let host = Local {
            threads: arguments.threads,
            disk: arguments.disk.as_deref().map(disk::open).transpose()?,
            tells_progress: arguments.progress,
            rest: Some(Rest { unsearched, worst, is_json: arguments.json }),
            ..Local::new(output)
        };
        let ask = if arguments.agree { agree } else { search };
        worst = worst.max(ask(&deployment, arguments, &host)?);
    }
    answered(worst)
}

/// Searches with one set of liars after the other, and prints the results as they come.
fn search(deployment: &Deployment, arguments: &Arguments, host: &Local) -> Outcome<Answer> {
    let show = |case: &Case| show(case, arguments).map_err(Failure::into_error);
    let report = verify::verify_each(deployment, &arguments.settings(), host, show)?;
    print(&if arguments.json { report.json() } else { report.conclusion(&terminal::style()) })?;
    if let Some(part) = arguments.part {
        let origin = Origin { deployment, arguments: terminal::arguments(), network: None };
        print(&match report.last().scope.bounds.mixing.is_alone() {
            true => part.line(origin, &MixedTally::of(&report, report.answer())),
            false => part.line(origin, &Tally::of(&report, arguments.seed())),
        })?;
    }
    Ok(report.answer())
}

fn show(case: &Case, arguments: &Arguments) -> Outcome {
    if let Some((trace, chart)) = case.trace().zip(case.chart()) {
        write_run(trace, &chart, arguments)?;
    }
    if let Some(path) = &arguments.emit_test
        && let Some(test) = case.rust_test()?
    {
        write(path, &test)?;
    }
    if !arguments.json {
        print(&case.text(&terminal::style()))?;
    }
    if let Some(port) = arguments.explore {
        interruption::end_on_signal();
        explore::explore(case, port)?;
    }
    Ok(())
}

/// Compares generated Rust with the interpreter, and prints the result.
fn agree(deployment: &Deployment, arguments: &Arguments, host: &Local) -> Outcome<Answer> {
    let report = verify::agree(deployment, &arguments.settings().search, host)?;
    if let Some((trace, chart)) = report.trace().zip(report.chart()) {
        write_run(trace, &chart, arguments)?;
    }
    print(&if arguments.json { report.json() } else { report.text(&terminal::style()) })?;
    Ok(report.answer())
}

fn write_run(trace: &Trace, chart: &Chart, arguments: &Arguments) -> Outcome {
    if let Some(path) = &arguments.chart {
        write(path, &ChartFormat::of(path)?.draw(chart))?;
    }
    arguments.trace.iter().try_for_each(|path| write(path, &trace.to_json_lines()))
}
