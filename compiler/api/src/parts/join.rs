//! Combines the results of the parts of a search.
//!
//! A *job* consists of all parts with the same `--seed`. Jobs can be combined if they differ only
//! in the seed.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::count_with_noun;
use evc_deployment::reached::Reached;
use evc_driver::Files;
use evc_sim::{Counterexample, Survey};
use serde::{Deserialize, Serialize};

use super::arguments::Arguments;
use super::mixed_tally::MixedTally;
use super::part::{FORMAT, REPORT_START, Report};
use crate::answer::Answer;
use crate::error::{Error, Result};
use crate::json;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::sim::omissions::accepted_survey_omissions;
use crate::style::Style;
use crate::verify::Tally;

/// The maximum number of missing parts that the report names.
const MISSING_MAX: usize = 10;

/// The combined results of several parts of a search.
pub struct Joined {
    /// The overall answer. Without a violation, it is [`Answer::Unknown`] if a part is missing or a
    /// claim was not evaluated.
    pub answer: Answer,
    /// The numbers of parts, runs or states, the verdicts, and what was left out.
    pub text: String,
    /// The shortest run with a violation, or else a run that seems to stall.
    pub worst: Option<Counterexample>,
    /// What the parts have not checked, and the parts that are missing.
    pub left_out: LeftOut,
    /// The number of parts that have reported.
    pub parts: usize,
    reached: Reached,
}

impl Joined {
    /// Returns the report as one line of JSON. The manual describes the fields.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            verdict: &'a str,
            summary: &'a str,
            parts: usize,
            seed: Option<u64>,
            #[serde(skip_serializing_if = "Reached::is_empty")]
            reached: &'a Reached,
        }
        let Self { answer, text, worst, .. } = self;
        let verdict = match answer {
            Answer::Yes => "no violation found",
            Answer::Unknown => "incomplete",
            Answer::No => "violated",
        };
        let summary = text.lines().next().expect("the text begins with the number of parts");
        let seed = worst.as_ref().map(|run| run.seed);
        let details = Details { verdict, summary, parts: self.parts, seed, reached: &self.reached };
        json::report_line("join", *answer, &self.left_out, &details)
    }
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
    /// Returns the shortest run with a violation, if there is one.
    fn worst_run(&self) -> Option<&Counterexample> {
        match self {
            Self::Runs(survey) => survey.worst.as_ref(),
            Self::Search(tally) => tally.worst.as_ref(),
            Self::Mixed(tally) => tally.worst.as_ref(),
        }
    }

    /// Lists what these results leave unchecked. Missing parts are not included.
    fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        let runs = |reason| Omission::described(OmissionKind::Run, "some runs", reason);
        match self {
            Self::Runs(survey) => {
                let names = survey.unevaluated_claims().into_iter().map(|claim| claim.name);
                let reason = "some runs have the verdict `not evaluated`";
                left_out.add(Omission::named(OmissionKind::Claim, names, reason));
                left_out.add_all(&accepted_survey_omissions(survey));
            }
            Self::Search(tally) if tally.worst.is_none() && !tally.is_complete => {
                left_out.add(runs("no part has covered all states"));
            }
            Self::Search(tally) if tally.has_omissions => {
                let description = "what the output of the complete part lists as `left out`";
                let reason = "no part has checked it";
                let omission = Omission::described(OmissionKind::Claim, description, reason);
                left_out.add(omission.accepted());
            }
            Self::Mixed(tally) if tally.worst.is_none() && !tally.is_sufficient() => {
                left_out.add(runs("a part is incomplete, as its output explains"));
            }
            Self::Search(_) | Self::Mixed(_) => {}
        }
        left_out
    }

    /// Merges `other` into these results. Fails if the two come from different kinds of search.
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

/// The report of one part, with the file and line from which it was read.
struct Placed {
    place: String,
    report: Report<Results>,
    arguments: Arguments,
}

impl Placed {
    /// Names the first respect in which this report's search differs from the search of `other`.
    fn first_difference(&self, other: &Self) -> Option<String> {
        if self.report.search.texts != other.report.search.texts {
            Some("source files, configuration and version of evc".to_owned())
        } else if self.report.part.count != other.report.part.count {
            Some("number of parts".to_owned())
        } else {
            self.arguments.first_difference(&other.arguments)
        }
    }

    /// Returns how many consecutive seeds this report's job uses, starting at `--seed`.
    fn seed_count(&self) -> u64 {
        let Report { part, search, .. } = &self.report;
        let of_search = if search.hashes_seed { 1 } else { part.count.into() };
        self.arguments.consecutive_runs().unwrap_or(of_search)
    }
}

/// Reads the result lines of parts from the files `paths`, and combines them into one report.
///
/// # Errors
/// If a line is damaged, the parts belong to different searches, or two jobs have runs in common.
pub fn join(files: &dyn Files, paths: &[String]) -> Result<Joined> {
    let mut left_out = LeftOut::default();
    let all = read_part_reports(files, paths, &mut left_out)?;
    let count = count_parts(&all)?;
    check_seeds_disjoint(&all)?;
    // A part that was run again counts once. Under a time limit its results may differ, so a run
    // with a violation is kept.
    let mut parts: BTreeMap<(u64, u32), Results> = BTreeMap::new();
    for Placed { report, arguments, .. } in all {
        let key = (arguments.seed, report.part.index);
        if parts.get(&key).is_none_or(|known| known.worst_run().is_none()) {
            parts.insert(key, report.results);
        }
    }
    let seeds: BTreeSet<u64> = parts.keys().map(|(seed, _)| *seed).collect();
    let name = |(seed, index): (u64, u32)| match seeds.len() {
        1 => index.to_string(),
        _ => format!("{index} of --seed {seed}"),
    };
    let keys = seeds.iter().flat_map(|seed| (0..count).map(|index| (*seed, index)));
    let missing = keys.filter(|key| !parts.contains_key(key));
    let missing: Vec<String> = missing.take(MISSING_MAX).map(name).collect();
    let total = u64::from(count) * seeds.len() as u64;
    let absent = total - parts.len() as u64;
    let jobs = if seeds.len() > 1 { format!(" of {} jobs", seeds.len()) } else { String::new() };
    let reported = parts.len();
    let head = format!("{reported} of {}{jobs}\n", count_with_noun(total, "part"));

    let mut results = parts.into_values();
    let mut sum = results.next().expect("a part has reported");
    results.try_for_each(|other| sum.join(other))?;
    if absent > 0 {
        let reason = "the input files lack the results";
        let omission = if absent > missing.len() as u64 {
            let description = format!("the {absent} parts {}, …", missing.join(", "));
            Omission::described(OmissionKind::Part, description, reason)
        } else {
            Omission::named(OmissionKind::Part, missing, reason)
        };
        // A part that has visited all states makes the others unnecessary.
        let is_unneeded = matches!(&sum, Results::Search(tally) if tally.is_complete);
        left_out.add(omission.accepted_if(is_unneeded));
    }
    left_out.add_all(&sum.left_out());
    let style = &Style::PLAIN;
    let body = match &sum {
        Results::Runs(survey) => survey.text() + &left_out.text(style),
        Results::Search(tally) => left_out.above_last_line(&tally.text(), style),
        Results::Mixed(tally) => left_out.above_last_line(&tally.text(), style),
    };
    let answer = if sum.worst_run().is_some() { Answer::No } else { left_out.answer() };
    let stall = if let Results::Mixed(tally) = &sum { tally.stall.as_ref() } else { None };
    let worst = sum.worst_run().or(stall).cloned();
    let reached = match sum {
        Results::Runs(survey) => survey.reached,
        Results::Search(_) => Reached::default(),
        Results::Mixed(tally) => tally.reached,
    };
    Ok(Joined { answer, text: head + &body, worst, left_out, parts: reported, reached })
}

/// Reads the reports of parts from the files `paths`, ignoring all other lines. A file without any
/// report is added to `left_out`.
fn read_part_reports(
    files: &dyn Files,
    paths: &[String],
    left_out: &mut LeftOut,
) -> Result<Vec<Placed>> {
    let mut all = Vec::new();
    for file in paths {
        let text = files.load(file)?;
        if !text.contains(REPORT_START) {
            let reason = "no result of a part was found there";
            left_out.add(Omission::named(OmissionKind::File, [file], reason).accepted());
        }
        for (line, number) in text.lines().zip(1..) {
            // In a log, each line may be prefixed with a pod name or a timestamp.
            let Some(json) = line.find(REPORT_START).and_then(|at| line.get(at..)) else {
                continue;
            };
            let place = format!("{file}:{number}");
            let report = serde_json::from_str::<Report<Results>>(json).ok();
            let is_usable = |report: &Report<_>| {
                report.format == FORMAT && report.part.index < report.part.count
            };
            let report = report.filter(is_usable);
            let arguments = report.as_ref().and_then(|it| Arguments::parse(&it.search.arguments));
            let (Some(report), Some(arguments)) = (report, arguments) else {
                return Err(Error::input(format!(
                    "{place}: expected the report of a part, found a damaged one"
                ))
                .help("run that part again, with this version of evc"));
            };
            all.push(Placed { place, report, arguments });
        }
    }
    Ok(all)
}

/// Returns the number of parts into which the search was split. Fails if there is no report, or the
/// reports belong to different searches.
fn count_parts(all: &[Placed]) -> Result<u32> {
    let Some(first) = all.first() else {
        return Err(Error::input("no part has reported its results in these files")
            .help("name the output of `evc sim --part` or `evc verify --part`"));
    };
    match all.iter().find_map(|other| Some((other, first.first_difference(other)?))) {
        Some((other, difference)) => Err(Error::input(format!(
            "{}: expected a part of the search at {}, found another search",
            other.place, first.place
        ))
        .help(format!("all parts need the same {difference}"))),
        None => Ok(first.report.part.count),
    }
}

/// Fails if the seed ranges of two jobs overlap, because their common runs would count twice.
fn check_seeds_disjoint(all: &[Placed]) -> Result {
    let jobs: BTreeMap<_, _> =
        all.iter().map(|it| ((it.arguments.seed, it.seed_count()), it)).collect();
    // The seeds of the last job may wrap around to those of the first.
    for (((seed, seeds), job), ((next, _), other)) in jobs.iter().zip(jobs.iter().cycle().skip(1)) {
        if (1..*seeds).contains(&next.wrapping_sub(*seed)) {
            return Err(Error::input(format!(
                "{}: the job with `--seed {next}` repeats runs of the job with `--seed {seed}` at \
                 {}",
                other.place, job.place
            ))
            .help(format!("give the jobs seeds that are at least {seeds} apart")));
        }
    }
    Ok(())
}
