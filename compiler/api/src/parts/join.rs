//! Adds up the results of the parts of a search.

use std::collections::BTreeMap;

use evc_base::counted;
use evc_driver::Files;
use evc_sim::{Counterexample, Survey};
use serde::Deserialize;

use super::mixed_tally::MixedTally;
use super::part::{FORMAT, REPORT_START, Report};
use crate::answer::Answer;
use crate::error::{Error, Result};
use crate::verify::Tally;

/// The greatest number of missing parts that are named.
const MISSING_MAX: usize = 10;

/// The sum of the results of some parts.
pub struct Joined {
    /// Without a violation, it is [`Answer::Unknown`] if a part is missing or a claim was not
    /// evaluated.
    pub answer: Answer,
    /// The numbers of parts, runs or states, and the verdicts.
    pub text: String,
    /// The shortest run with a violation; otherwise one that seems to stall.
    pub worst: Option<Counterexample>,
}

/// The results of `evc sim` or `evc verify`.
#[derive(Deserialize)]
#[serde(untagged)]
enum Results {
    Runs(Survey),
    Search(Tally),
    Mixed(MixedTally),
}

impl Results {
    fn worst(&self) -> Option<&Counterexample> {
        match self {
            Self::Runs(survey) => survey.worst.as_ref(),
            Self::Search(tally) => tally.worst.as_ref(),
            Self::Mixed(tally) => tally.worst.as_ref(),
        }
    }

    fn join(&mut self, other: Self) -> Result {
        match (self, other) {
            (Self::Runs(survey), Self::Runs(other)) => survey.join(other),
            (Self::Search(tally), Self::Search(other)) => tally.join(other),
            (Self::Mixed(tally), Self::Mixed(other)) => tally.join(other),
            _ => return Err(Error::input("the parts have results of different commands")),
        }
        Ok(())
    }
}

/// A report with its file and line.
struct Placed {
    place: String,
    report: Report<Results>,
}

/// Adds up the lines of parts in some files.
///
/// # Errors
/// If a line is damaged, or the parts belong to different searches.
pub fn join(files: &dyn Files, paths: &[String]) -> Result<Joined> {
    let all = read(files, paths)?;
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
        Results::Mixed(tally) => {
            text += &tally.text();
            tally.suffices() && missing.is_empty()
        }
    };
    if !missing.is_empty() {
        let more = if absent > missing.len() { ", …" } else { "" };
        text += &format!("missing parts: {}{more}\n", missing.join(", "));
    }
    let answer = match sum.worst() {
        Some(_) => Answer::No,
        None if is_complete => Answer::Yes,
        None => Answer::Unknown,
    };
    let stall = if let Results::Mixed(tally) = &sum { tally.stall.as_ref() } else { None };
    Ok(Joined { answer, text, worst: sum.worst().or(stall).cloned() })
}

/// The reports in some files, whose other lines are ignored.
fn read(files: &dyn Files, paths: &[String]) -> Result<Vec<Placed>> {
    let mut all = Vec::new();
    for file in paths {
        let text = files.load(file)?;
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
                return Err(Error::input(format!(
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
fn count_parts(all: &[Placed]) -> Result<u32> {
    let Some(Placed { place: first, report }) = all.first() else {
        return Err(Error::input("no part has reported its results in these files")
            .help("name the output of `evc sim --part` or `evc verify --part`"));
    };
    let differs = |other: &&Placed| {
        other.report.search != report.search || other.report.part.count != report.part.count
    };
    match all.iter().find(differs) {
        Some(Placed { place, .. }) => Err(Error::input(format!(
            "{place}: expected a part of the search at {first}, found another search"
        ))
        .help("all parts need the same options, texts and version of evc")),
        None => Ok(report.part.count),
    }
}
