//! The search for a run that explains a log.

use std::collections::BTreeSet;
use std::path::PathBuf;

use evc_base::{SourceMap, count_with_noun};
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
use crate::host::{Host, warn_or_fail};
use crate::sim::omissions::{skipped_claims_omission, skips_claims};
use crate::verdicts;

/// The settings for checking a log against a specification.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The files of the log.
    pub logs: Vec<PathBuf>,
    /// A TOML file that says what the lines mean. Lines in evc's native format need none.
    pub mapping: Option<PathBuf>,
    /// Messages and actions whose events may be missing from the log; `*` for all.
    pub omits: Vec<String>,
    /// Whether a message may be received several times, even if `[environment]` has no duplicates.
    pub has_duplicates: bool,
    /// The maximum number of steps without progress in the log.
    pub steps: Option<u64>,
    /// Propositions to evaluate in addition to the claims of the specification.
    pub check: Vec<String>,
    /// Whether to skip the specification's claims and evaluate only the propositions in `check`.
    pub no_claims: bool,
    /// Whether the text lists all inferred events, and not only the first ones.
    pub lists_inferred: bool,
    /// Whether the states of the processes are recorded, for a chart in HTML.
    pub keeps_states: bool,
    /// Whether the report's trace may be one that cannot be replayed. Allowing this saves much time
    /// if nodes offer many actions.
    pub is_unreplayed: bool,
}

/// The reason why no more lines are read.
pub enum Ending {
    /// All inputs have ended, or the user stopped the check when all lines so far were explained.
    Read,
    /// The search found no run that explains a line.
    Refused(Box<Refusal>),
    /// The user stopped the check while this many statements were neither explained nor rejected.
    Interrupted(usize),
}

/// A callback that passes the lines of a growing log to a search.
type Feed<'a> = &'a mut (dyn FnMut(&mut Log<'_>, &mut Search<'_>) -> Result<Ending> + Send);

/// Searches for a run that explains a log, and evaluates the claims on that run.
///
/// # Errors
/// If the log or the mapping cannot be read, or no line says anything about the specification.
pub fn conform(deployment: &Deployment, settings: &Settings, host: &dyn Host) -> Result<Report> {
    stack::ample_once(|| check_log(deployment, settings, host, None))
}

/// Checks the lines of a log as they are written. `feed` reads the lines and passes them to the
/// search. The search discards old lines, so the report has no run and no verdicts on claims.
///
/// # Errors
/// As [`conform`], and those of `feed`.
pub fn follow(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    mut feed: impl FnMut(&mut Log<'_>, &mut Search<'_>) -> Result<Ending> + Send,
) -> Result<Report> {
    stack::ample_once(|| check_log(deployment, settings, host, Some(&mut feed)))
}

/// Searches for a run that explains the log, and builds the report. The lines come from `feed` if
/// it is given. Otherwise they come from the log files, and the claims are evaluated too.
fn check_log(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    feed: Option<Feed<'_>>,
) -> Result<Report> {
    let files = &*deployment.files;
    let mut subject = Subject::new(deployment, host)?;
    let claims = Claims::select(&subject.deployment, &settings.check, settings.no_claims)?;
    let mut sources = SourceMap::new();
    let mapping = load_mapping(files, settings, &subject.model, &mut sources)?;
    subject.model.allow_late_sends(mapping.late());
    let model = &subject.model;
    let places = if settings.is_unreplayed { Places::Unneeded } else { Places::Needed };
    let has_duplicates = settings.has_duplicates || deployment.environment.dup > 0;
    let options = Options {
        omits: omitted_kinds(settings, model, &mapping)?,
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
            let faults =
                text::describe_faults(subject.replay(&search.explanation(), false, places).trace());
            if !faults.is_empty() {
                return Ok(Report::new(name, &log, Outcome::Faulty, faults));
            }
            feed(&mut log, &mut search)?
        }
        None => {
            let merged = log.read_and_merge(files, host)?;
            for line in merged.lines {
                search.add(line);
            }
            unsorted = merged.unsorted;
            Ending::Read
        }
    };
    warn_or_fail(host, &sources, log.reader.warnings())?;
    let result = match ending {
        Ending::Read => {
            log.check_understood(&mapping)?;
            search.explain(u64::MAX)
        }
        Ending::Refused(refusal) => Err(refusal),
        Ending::Interrupted(waiting) => {
            let waiting = count_with_noun(waiting as u64, "log statement");
            let text = format!("interrupted with {waiting} still unchecked\n");
            return Ok(Report::new(name, &log, Outcome::Interrupted, text));
        }
    };
    if let Err(refusal) = result {
        let Refused { refusal, answer, order } = match unsorted {
            Some(lines) => retry_in_file_order(refusal, lines, Search::new(model, options)),
            None => Refused { answer: subject::answer_for_refusal(&refusal), refusal, order: "" },
        };
        let origin = refusal.origin();
        let outcome = Outcome::Refused {
            file: log.path(origin.file).display().to_string(),
            line: origin.number,
            item: origin.item,
            answer,
        };
        let text = text::describe_refusal(&refusal, model, &log, is_inferring) + order;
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
        let text = format!("{name}: {}\n", text::describe_line_counts(&log, ""));
        let mut report = Report::new(name, &log, Outcome::Explained, text);
        if Claims::exist_in(deployment) {
            report.skipped.add(skipped_claims_omission("--follow", false));
        }
        report.skipped.add(late::unlogged_sends_omission(&logged_late));
        return Ok(report);
    }

    let explanation = search.explanation();
    let mut replay = subject.replay(&explanation, settings.keeps_states, places);
    let judge = |claims: Claims| match search.split() {
        Some(split) => Ok(claims.leave_unevaluated(Obstacle::Open(Gap::Node(split.node)))),
        None => {
            let precedence =
                Precedence::new(&explanation, model, &mapping, replay.trace(), has_duplicates);
            let headers: Vec<_> = mapping.late().iter().map(|kind| model.header(*kind)).collect();
            let delayed = late::with_delayed_outputs(replay.trace(), &headers);
            claims.judge_partially_ordered(
                delayed.as_ref().unwrap_or(&replay.run),
                claims::to_partial_order(precedence),
            )
        }
    };
    let mut verdicts = claims.map(judge).transpose()?;
    let omitted = options.omits.iter().map(|kind| model.header(*kind).clone()).collect();
    if let Some(verdicts) = &mut verdicts {
        verdicts.doubt_states(&omitted);
    }
    replay.marked = verdicts.as_ref().and_then(verdicts::first_violation_marks);
    let inferred = explanation.inferred(model);
    let mut text = text::summarise_explained_log(&name, &log, replay.trace(), &inferred);
    text.push_str(&text::list_inferred_events(&inferred, &log, settings.lists_inferred));
    text.extend(search.split().map(|split| text::describe_assumed_order(split, &log) + "\n"));
    // Boot events and offers have no log lines, so their run-time errors show up only in the run.
    let is_faulty = !text::describe_faults(replay.trace()).is_empty();
    let outcome = if is_faulty { Outcome::Faulty } else { Outcome::Explained };
    let mut report = Report::new(name, &log, outcome, text);
    report.skipped.add(late::unlogged_sends_omission(&logged_late));
    if skips_claims(deployment, settings.no_claims) {
        report.skipped.add(skipped_claims_omission("--no-claims", verdicts.is_some()));
    }
    Ok(Report {
        help: claims::missing_order_help(
            verdicts.as_ref().map_or(&[], |it| it.all()),
            mapping.has_time(),
        ),
        inferred: inferred.len(),
        verdicts,
        run: Some(replay),
        ..report
    })
}

/// A rejected log line, and the answer that follows from it.
struct Refused {
    refusal: Box<Refusal>,
    answer: Answer,
    /// The report line that says in which orders the log was tried. It is empty if only one order
    /// was tried.
    order: &'static str,
}

/// Retries the lines in file order, after they were rejected in timestamp order. Either order may
/// be the true order of the events, so the answer is `No` only if both are rejected.
fn retry_in_file_order(
    by_time: Box<Refusal>,
    unsorted: Vec<Line>,
    mut search: Search<'_>,
) -> Refused {
    for line in unsorted {
        search.add(line);
    }
    let Err(by_file) = search.explain(u64::MAX) else {
        let order = "  evc tried the lines in two orders: sorted by time, they have this mismatch; \
                     in file order, they match a run\n";
        return Refused { refusal: by_time, answer: Answer::Unknown, order };
    };
    let is_certain =
        [&by_time, &by_file].iter().all(|it| subject::answer_for_refusal(it) == Answer::No);
    let answer = if is_certain { Answer::No } else { Answer::Unknown };
    if by_file.origin().order > by_time.origin().order {
        let order = "  evc tried the lines in two orders: in file order, they have this mismatch; \
                     sorted by time, they have an earlier one\n";
        Refused { refusal: by_file, answer, order }
    } else {
        let order = "  evc tried the lines in two orders: sorted by time, they have this mismatch; \
                     in file order, they have one too\n";
        Refused { refusal: by_time, answer, order }
    }
}

/// Reads the mapping file that `settings` names. Without one, returns the mapping for evc's native
/// log format.
pub(super) fn load_mapping(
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

/// Returns the kinds of messages and actions that may be missing from the log, according to
/// `mapping` and `settings`.
fn omitted_kinds(settings: &Settings, model: &Model, mapping: &Mapping) -> Result<BTreeSet<Kind>> {
    let mut all: BTreeSet<_> = mapping.omits().iter().copied().collect();
    for name in &settings.omits {
        let unknown = |hint| Error::input(format!("there is no message `{name}`")).help(hint);
        all.extend(model.omitted(name).map_err(unknown)?);
    }
    Ok(all)
}
