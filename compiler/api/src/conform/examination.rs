//! The search for a run that explains a log.

use std::collections::BTreeSet;
use std::path::PathBuf;

use evc_base::SourceMap;
use evc_conform::{
    Kind, Line, Mapping, Model, Options, Places, Precedence, Reader, Refusal, Search,
};
use evc_driver::Files;
use evc_reference::judge::Obstacle;
use evc_reference::partial::Gap;
use evc_runtime::stack;
use evc_sim::Claims;

use super::log::Log;
use super::report::{Outcome, Report};
use super::subject::{self, Subject};
use super::{claims, late, text};
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Error, Result};
use crate::host::{Host, diagnose};
use crate::sim::omissions::{skipped_claims, skips_claims};
use crate::verdicts;

/// What a user asks about a log.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The files of the log.
    pub logs: Vec<PathBuf>,
    /// A TOML file that says what the lines mean, unless they have evc's own form.
    pub mapping: Option<PathBuf>,
    /// Messages and actions whose events may be missing from the log; `*` for all.
    pub omits: Vec<String>,
    /// Whether a message may be received several times, even if `[environment]` has no duplicates.
    pub has_duplicates: bool,
    /// The maximum number of steps without progress in the log.
    pub steps: Option<u64>,
    /// Propositions to judge besides the claims of the specification.
    pub check: Vec<String>,
    /// Whether to judge only these propositions.
    pub no_claims: bool,
    /// Whether the text lists all inferred events, and not only the first ones.
    pub lists_inferred: bool,
    /// Whether the states of the processes are recorded, for a chart in HTML.
    pub keeps_states: bool,
    /// Whether the trace of the report need not be one that can be replayed. That saves much time
    /// if nodes offer many actions.
    pub is_unreplayed: bool,
}

/// The reason why no more lines are read.
pub enum Ending {
    /// All inputs have ended, or the user has stopped while all lines were explained.
    Read,
    /// A line does not fit.
    Refused(Box<Refusal>),
    /// The user has stopped while this number of statements was neither explained nor refused.
    Interrupted(usize),
}

/// A function that gives the lines of a growing log to a search.
type Feed<'a> = &'a mut (dyn FnMut(&mut Log<'_>, &mut Search<'_>) -> Result<Ending> + Send);

/// Looks for a run that explains a log, and judges the claims on that run.
///
/// # Errors
/// If the log or the mapping cannot be read, or no line says anything about the specification.
pub fn conform(deployment: &Deployment, settings: &Settings, host: &dyn Host) -> Result<Report> {
    stack::ample_once(|| examine(deployment, settings, host, None))
}

/// Explains the lines of a log as they are written. `feed` reads them, and lets the search explain
/// them. The search forgets old lines, so the report has no run and no verdicts on claims.
///
/// # Errors
/// As [`conform`], and those of `feed`.
pub fn follow(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    mut feed: impl FnMut(&mut Log<'_>, &mut Search<'_>) -> Result<Ending> + Send,
) -> Result<Report> {
    stack::ample_once(|| examine(deployment, settings, host, Some(&mut feed)))
}

fn examine(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    feed: Option<Feed<'_>>,
) -> Result<Report> {
    let files = &*deployment.files;
    let mut subject = Subject::new(deployment, host)?;
    let claims = Claims::of(&subject.deployment, &settings.check, settings.no_claims)?;
    let mut sources = SourceMap::new();
    let mapping = mapping(files, settings, &subject.model, &mut sources)?;
    subject.model.allow_late_sends(mapping.late());
    let model = &subject.model;
    let places = if settings.is_unreplayed { Places::Unneeded } else { Places::Needed };
    let has_duplicates = settings.has_duplicates || deployment.environment.dup > 0;
    let options = Options {
        omits: omits(settings, model, &mapping)?,
        has_duplicates,
        steps_max: settings.steps.unwrap_or(Options::default().steps_max),
    };
    let is_inferring = !options.omits.is_empty();
    let mut log = Log { paths: &settings.logs, reader: Reader::new(model, &mapping) };
    let mut search = Search::new(model, options.clone());
    let mut unsorted = None;
    let name = deployment.name();
    let is_following = feed.is_some();
    let ending = match feed {
        Some(feed) => {
            // Only the beginning of the run is replayed: its boot events.
            let faults = text::faults(subject.replay(&search.explanation(), false, places).trace());
            if !faults.is_empty() {
                return Ok(Report::new(name, &log, Outcome::Faulty, faults));
            }
            feed(&mut log, &mut search)?
        }
        None => {
            let merged = log.read(files, host)?;
            merged.lines.into_iter().for_each(|line| search.add(line));
            unsorted = merged.unsorted;
            Ending::Read
        }
    };
    diagnose(host, &sources, log.reader.warnings())?;
    let result = match ending {
        Ending::Read => {
            log.check_understood(&mapping)?;
            search.explain(u64::MAX)
        }
        Ending::Refused(refusal) => Err(refusal),
        Ending::Interrupted(waiting) => {
            let text = format!("interrupted while {waiting} statements were not explained yet\n");
            return Ok(Report::new(name, &log, Outcome::Interrupted, text));
        }
    };
    if let Err(refusal) = result {
        let Refused { refusal, answer, order } = match unsorted {
            Some(lines) => in_either_order(refusal, lines, Search::new(model, options)),
            None => Refused { answer: subject::answer(&refusal), refusal, order: "" },
        };
        let origin = refusal.origin();
        let outcome = Outcome::Refused {
            file: log.path(origin.file).display().to_string(),
            line: origin.number,
            item: origin.item,
            answer,
        };
        let text = text::refused(&refusal, model, &log, is_inferring) + order;
        let replay = || {
            let replay = subject.replay(&refusal.explanation(), settings.keeps_states, places);
            replay.refused(&refusal, &log.place(origin))
        };
        return Ok(Report {
            run: (!is_following).then(replay),
            ..Report::new(name, &log, outcome, text)
        });
    }
    let logged_late = search.logged_late();
    if is_following {
        let text = format!("{name}: {}\n", text::lines(&log, ""));
        let mut report = Report::new(name, &log, Outcome::Explained, text);
        if Claims::exist_in(deployment) {
            report.skipped.add(skipped_claims("--follow", false));
        }
        report.skipped.add(late::unlogged_sends(&logged_late));
        return Ok(report);
    }

    let explanation = search.explanation();
    let mut replay = subject.replay(&explanation, settings.keeps_states, places);
    let judge = |claims: Claims| match search.split() {
        Some(split) => Ok(claims.refuse(Obstacle::Open(Gap::Node(split.node)))),
        None => {
            let precedence =
                Precedence::new(&explanation, model, &mapping, replay.trace(), has_duplicates);
            let headers: Vec<_> = mapping.late().iter().map(|kind| model.header(*kind)).collect();
            let delayed = late::with_delayed_outputs(replay.trace(), &headers);
            claims.judge_in(delayed.as_ref().unwrap_or(&replay.run), claims::order(precedence))
        }
    };
    let mut verdicts = claims.map(judge).transpose()?;
    let omitted = options.omits.iter().map(|kind| model.header(*kind).clone()).collect();
    verdicts.iter_mut().for_each(|verdicts| verdicts.doubt_states(&omitted));
    replay.marked = verdicts.as_ref().and_then(verdicts::violated);
    let inferred = explanation.inferred(model);
    let mut text = text::explained(&name, &log, replay.trace(), &inferred);
    text.push_str(&text::listed_inferred(&inferred, &log, settings.lists_inferred));
    text.extend(search.split().map(|split| text::assumed(split, &log) + "\n"));
    // No line states a boot event or an offer, so their faults are in the run.
    let is_faulty = !text::faults(replay.trace()).is_empty();
    let outcome = if is_faulty { Outcome::Faulty } else { Outcome::Explained };
    let mut report = Report::new(name, &log, outcome, text);
    report.skipped.add(late::unlogged_sends(&logged_late));
    if skips_claims(deployment, settings.no_claims) {
        report.skipped.add(skipped_claims("--no-claims", verdicts.is_some()));
    }
    Ok(Report {
        help: claims::help(verdicts.as_ref().map_or(&[], |it| it.all()), mapping.has_time()),
        inferred: inferred.len(),
        verdicts,
        run: Some(replay),
        ..report
    })
}

/// A refusal with its consequence.
struct Refused {
    refusal: Box<Refusal>,
    answer: Answer,
    /// The line about the orders in which the log was tried, or nothing.
    order: &'static str,
}

/// Tries the lines in the order of their files, after they were refused in the order of their
/// times. Either order may be that of the events, so the answer is no only if both are refused.
fn in_either_order(by_time: Box<Refusal>, unsorted: Vec<Line>, mut search: Search<'_>) -> Refused {
    unsorted.into_iter().for_each(|line| search.add(line));
    let Err(by_file) = search.explain(u64::MAX) else {
        let order = "  a run explains the lines in the order of their files\n";
        return Refused { refusal: by_time, answer: Answer::Unknown, order };
    };
    let is_certain = [&by_time, &by_file].iter().all(|it| subject::answer(it) == Answer::No);
    let answer = if is_certain { Answer::No } else { Answer::Unknown };
    if by_file.origin().order > by_time.origin().order {
        let order = "  this is in the order of the files; sorted by time, an earlier line fails\n";
        Refused { refusal: by_file, answer, order }
    } else {
        let order = "  in the order of the files, a line fails too\n";
        Refused { refusal: by_time, answer, order }
    }
}

/// The mapping of the settings, or that of evc's own form.
pub(super) fn mapping(
    files: &dyn Files,
    settings: &Settings,
    model: &Model,
    sources: &mut SourceMap,
) -> Result<Mapping> {
    let Some(path) = &settings.mapping else { return Ok(Mapping::default()) };
    let text = files.text(path)?;
    let file = sources.add(path.to_string_lossy(), text.clone());
    Mapping::read(model, file, &text).map_err(|found| Diagnostics::new(sources, found).into())
}

fn omits(settings: &Settings, model: &Model, mapping: &Mapping) -> Result<BTreeSet<Kind>> {
    let mut all: BTreeSet<_> = mapping.omits().iter().copied().collect();
    for name in &settings.omits {
        let unknown = |hint| Error::input(format!("there is no message `{name}`")).help(hint);
        all.extend(model.omitted(name).map_err(unknown)?);
    }
    Ok(all)
}
