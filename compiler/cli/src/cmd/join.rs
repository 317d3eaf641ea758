//! `evc join`: adds up the results of the parts of a search.

use std::collections::BTreeMap;
use std::path::PathBuf;

use evc_api::Answer;
use evc_api::sim::{Counterexample, Survey};
use evc_api::verify::Tally;
use evc_base::counted;
use evc_driver::{Disk, Loader};
use serde::Deserialize;

use crate::failure::{Outcome, answered, environment, input, write};
use crate::output::print;
use crate::overwrite::Inputs;
use crate::part::{FORMAT, REPORT_START, Report};

/// The greatest number of missing parts that are named.
const MISSING_MAX: usize = 10;

/// Join the results of the parts of a search, and keep the shortest counterexample
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Files with the output of `evc sim --part` or `evc verify --part`; `-` for standard input
    #[arg(required = true)]
    files: Vec<String>,
    /// Write the trace of the shortest counterexample to a file, for `evc sim --replay`
    #[arg(long, value_name = "OUT")]
    trace: Option<PathBuf>,
}

/// The results of `evc sim` or `evc verify`.
#[derive(Deserialize)]
#[serde(untagged)]
enum Results {
    Runs(Survey),
    Search(Tally),
}

impl Results {
    fn worst(&self) -> Option<&Counterexample> {
        match self {
            Self::Runs(survey) => survey.worst.as_ref(),
            Self::Search(tally) => tally.worst.as_ref(),
        }
    }

    fn join(&mut self, other: Self) -> Outcome {
        match (self, other) {
            (Self::Runs(survey), Self::Runs(other)) => survey.join(other),
            (Self::Search(tally), Self::Search(other)) => tally.join(other),
            _ => return Err(input("the parts have results of different commands")),
        }
        Ok(())
    }
}

/// A report with its file and line.
struct Placed {
    place: String,
    report: Report<Results>,
}

/// Prints the sum of the results. Without a violation, it is incomplete if a part is missing or a
/// claim was not evaluated.
pub fn run(arguments: &Arguments) -> Outcome {
    Inputs::default().and(&arguments.files).protect(&arguments.trace)?;
    let all = read(&arguments.files)?;
    let count = count_parts(&all)?;
    // A part that was run again counts once. With a limit of time, its results may differ.
    let mut parts: BTreeMap<u32, Results> = BTreeMap::new();
    for Report { part, results, .. } in all.into_iter().map(|placed| placed.report) {
        if parts.get(&part.index).is_none_or(|known| known.worst().is_none()) {
            parts.insert(part.index, results);
        }
    }
    let missing = (0..count).filter(|index| !parts.contains_key(index));
    let missing: Vec<String> = missing.take(MISSING_MAX).map(|index| index.to_string()).collect();
    let absent = count as usize - parts.len();
    let mut text = format!("{} of {}\n", parts.len(), counted(count, "part"));

    let mut results = parts.into_values();
    let mut sum = results.next().expect("a part has reported");
    results.try_for_each(|other| sum.join(other))?;
    let is_complete = match &sum {
        Results::Runs(survey) => {
            text += &survey.text();
            let is_evaluated = survey.is_evaluated();
            if !is_evaluated && survey.worst.is_none() {
                text += "incomplete: some claims were not evaluated in some runs\n";
            }
            is_evaluated && missing.is_empty()
        }
        Results::Search(tally) => {
            text += &tally.text();
            tally.is_complete
        }
    };
    if !missing.is_empty() {
        let more = if absent > missing.len() { ", …" } else { "" };
        text += &format!("missing parts: {}{more}\n", missing.join(", "));
    }
    print(&text)?;
    if let (Some(worst), Some(path)) = (sum.worst(), &arguments.trace) {
        write(path, &worst.trace)?;
    }
    let answer = match sum.worst() {
        Some(_) => Answer::No,
        None if is_complete => Answer::Yes,
        None => Answer::Unknown,
    };
    answered(answer)
}

/// The reports in some files, whose other lines are ignored.
fn read(files: &[String]) -> Outcome<Vec<Placed>> {
    let mut all = Vec::new();
    for file in files {
        let text = Disk.load(file).map_err(environment)?;
        for (line, number) in text.lines().zip(1..) {
            // A log may have the name of a pod or a time before each line.
            let Some(json) = line.find(REPORT_START).and_then(|at| line.get(at..)) else {
                continue;
            };
            let place = format!("{file}:{number}");
            let report = serde_json::from_str::<Report<Results>>(json).ok();
            let is_usable = |report: &Report<_>| {
                report.format == FORMAT && report.part.index < report.part.count
            };
            let Some(report) = report.filter(is_usable) else {
                return Err(input(format!(
                    "{place}: expected the report of a part, found a damaged one"
                ))
                .help("run that part again, with this version of evc"));
            };
            all.push(Placed { place, report });
        }
    }
    Ok(all)
}

/// The number of parts of the one search that all reports belong to.
fn count_parts(all: &[Placed]) -> Outcome<u32> {
    let Some(Placed { place: first, report }) = all.first() else {
        return Err(input("no part has reported its results in these files")
            .help("name the output of `evc sim --part` or `evc verify --part`"));
    };
    let differs = |other: &&Placed| {
        other.report.search != report.search || other.report.part.count != report.part.count
    };
    match all.iter().find(differs) {
        Some(Placed { place, .. }) => Err(input(format!(
            "{place}: expected a part of the search at {first}, found another search"
        ))
        .help("all parts need the same options, texts and version of evc")),
        None => Ok(report.part.count),
    }
}
