//! `evc sim`: simulates runs deterministically.

use std::path::Path;

use evc_api::discovery::{self, Pair};
use evc_api::parts::{MixedTally, Origin};
use evc_api::sim::{self, MixedReport, Report};
use evc_api::{ChartFormat, Deployment, Disk, Host};
pub use evc_options::sim::Arguments;

use crate::deployment::{configure, load};
use crate::failure::{Outcome, answered, write, write_with};
use crate::host::{Local, disk};
use crate::output::{Output, print, print_with};
use crate::overwrite::Inputs;
use crate::terminal;

mod interactive;

use interactive::Person;

/// Simulates the requested runs, and prints the results.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification: file, configuration } =
        discovery::usual(&Disk, Path::new(&arguments.file), arguments.config.as_deref())?;
    arguments.check_compatible()?;
    let specification = load(&file, output)?;
    let inputs = Inputs::of(specification.analysis()).and([&configuration]);
    let inputs = inputs.and(&arguments.network).and(&arguments.replay);
    inputs.protect(arguments.trace.iter().chain(&arguments.chart))?;
    let deployment = &configure(&specification, &configuration, output)?;
    let settings = &arguments.settings();
    let host = &Local { disk: Some(disk::temporary()), ..Local::new(output) };

    if let Some(attack) = &arguments.attack() {
        let report = sim::attack(deployment, settings, attack, host);
        host.status.clear();
        let report = report?;
        report.run.iter().try_for_each(|run| write_files(run, arguments))?;
        if arguments.json {
            report.series.iter().try_for_each(|series| print(&series.to_string()))?;
            report.run.iter().try_for_each(|run| print_with(|out| run.write_json(out)))?;
        }
        print(&if arguments.json { report.json() } else { report.text(&terminal::style()) })?;
        return answered(report.answer());
    }
    let share = arguments.runs.map(|runs| arguments.part.map_or(0..runs, |part| part.share(runs)));
    if let Some(mixed) = arguments.mixed() {
        let Some(share) = share else {
            return show(&sim::mixed_run(deployment, settings, mixed, host)?, arguments);
        };
        let report = sim::mixed_runs(deployment, settings, mixed, share, host)?;
        return show_mixed(&report, deployment, arguments);
    }
    if let Some(share) = share {
        let report = sim::survey(deployment, settings, share, host);
        host.status.clear();
        let report = report?;
        print(&report.survey.text())?;
        report.survey.notes().lines().for_each(|note| host.note(note));
        if let Some(part) = arguments.part {
            let network = report.network.as_deref();
            let origin = Origin { deployment, arguments: terminal::arguments(), network };
            print(&part.line(origin, &report.survey))?;
        }
        return report.worst.map_or(Ok(()), |worst| show(&worst, arguments));
    }
    let report = match arguments.interactive {
        true => sim::play(deployment, settings, host, &Person { inputs }),
        false => evc_api::simulate(deployment, settings, host),
    };
    show(&report?, arguments)
}

/// Writes the files of the run that mixed runs have found, and prints their results.
fn show_mixed(report: &MixedReport, deployment: &Deployment, arguments: &Arguments) -> Outcome {
    if let Some((path, trace)) = arguments.trace.as_ref().zip(report.search.trace()) {
        write(path, &trace.to_json_lines())?;
    }
    if let Some((path, chart)) = arguments.chart.as_ref().zip(report.search.chart()) {
        write(path, &ChartFormat::of(path)?.draw(&chart))?;
    }
    print(&report.text(&terminal::style()))?;
    if let Some(part) = arguments.part {
        let origin = Origin { deployment, arguments: terminal::arguments(), network: None };
        print(&part.line(origin, &MixedTally::of(&report.search, report.answer())))?;
    }
    answered(report.answer())
}

/// Writes the files of a run, and prints the run.
fn show(report: &Report, arguments: &Arguments) -> Outcome {
    write_files(report, arguments)?;
    match arguments.json {
        true => print_with(|out| report.write_json(out))?,
        false => print(&report.text(&terminal::style()))?,
    }
    answered(report.answer())
}

fn write_files(report: &Report, arguments: &Arguments) -> Outcome {
    if let Some(path) = &arguments.trace {
        write_with(path, |out| report.write_trace(out))?;
    }
    match &arguments.chart {
        Some(path) => write(path, &report.picture(ChartFormat::of(path)?)),
        None => Ok(()),
    }
}
