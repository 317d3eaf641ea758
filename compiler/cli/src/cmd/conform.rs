//! `evc conform`: looks for a run that explains the log of a program.

mod claims;
mod follow;
mod log;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use evc_base::{SourceMap, counted, listed};
use evc_conform::{Certainty, Inferred, Mapping, Model, Options, Precedence, Reader, Refusal};
use evc_conform::{Search, Split, Totals, UnknownLine};
use evc_reference::judge::Obstacle;
use evc_reference::partial::Gap;
use evc_runtime::Record;

use super::sim::Run;
use super::sim::verdicts::{Claims, Verdicts};
use crate::answer::Answer;
use crate::conformance::{self, Files};
use crate::deployment::Session;
use crate::discovery::{self, Pair};
use crate::failure::{Failure, Outcome, environment, input};
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::terminal;
use follow::Ending;
use log::Log;

/// The number of inferred events that are listed, unless all are asked for.
const LISTED_MAX: usize = 10;

/// The number of skipped lines that a refusal names.
const SKIPPED_MAX: usize = 5;

/// Check that the log of a program follows a specification
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or the folder that contains it
    file: String,
    /// The files of the log, with one JSON object in each line; `-` for standard input
    #[arg(value_name = "LOG", required = true)]
    logs: Vec<PathBuf>,
    /// The configuration [default: the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    /// A TOML file that says what the lines mean, unless they have evc's own form
    #[arg(long, value_name = "MAPPING")]
    map: Option<PathBuf>,
    /// Messages and actions whose events may be missing from the log, as in `tick,vote`; `*` for
    /// all
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    omits: Vec<String>,
    /// List all inferred events
    #[arg(long)]
    inferred: bool,
    /// Allow a message to be received several times [default: if `[environment]` has duplicates]
    #[arg(long)]
    dup: bool,
    /// Give up after N steps that do not get further in the log
    #[arg(long, value_name = "N", default_value_t = Options::default().steps_max)]
    steps: u64,
    /// Read the files as they grow, until a line does not fit or Ctrl-C. Properties are not checked
    #[arg(long, conflicts_with_all = ["trace", "chart", "check", "inferred"])]
    follow: bool,
    /// With `--follow`, how many milliseconds a line may wait for the lines of other nodes
    #[arg(long, value_name = "MS", default_value_t = 5_000, requires = "follow")]
    patience: u64,
    /// Also check this proposition of the specification on the run; repeatable
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Do not check properties and guarantees, which can take long for long runs
    #[arg(long)]
    no_claims: bool,
    #[command(flatten)]
    files: Files,
}

/// The result for a log.
struct Report {
    /// The lines about the run, or about the refusal.
    text: String,
    verdicts: Option<Verdicts>,
    /// The lines with fixes for claims that were not evaluated.
    help: String,
    answer: Answer,
}

impl Report {
    /// A report without verdicts on claims.
    fn plain(text: String, answer: Answer) -> Self {
        Self { text, verdicts: None, help: String::new(), answer }
    }
}

/// Explains a log, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification, configuration } =
        discovery::usual(Path::new(&arguments.file), arguments.config.as_deref())?;
    let session = Session::open_to_compare(&specification, &configuration, output)?;
    let inputs = Inputs::of(&session.analysis).and([&configuration]);
    arguments.files.check(&inputs.and(&arguments.logs).and(&arguments.map))?;
    let Report { text, verdicts, help, answer } = examine(arguments, &session, output)?;
    print(&text)?;
    if let Some(verdicts) = verdicts {
        print(&verdicts.text(&terminal::output_palette()))?;
    }
    print(&help)?;
    answer.outcome()
}

/// Explains a log, judges the claims on its run, and writes the files of that run.
fn examine(arguments: &Arguments, session: &Session, output: &Output) -> Outcome<Report> {
    let claims = Claims::of(session, &arguments.check, arguments.no_claims)?;
    let model = conformance::model(session)?;
    let mut sources = SourceMap::new();
    let mapping = match &arguments.map {
        Some(path) => mapping(path, &model, &mut sources, output)?,
        None => Mapping::default(),
    };
    let has_duplicates = arguments.dup || session.environment.dup > 0;
    let options = Options {
        omits: omits(arguments, &model, &mapping)?,
        has_duplicates,
        steps_max: arguments.steps,
    };
    let is_inferring = !options.omits.is_empty();
    let mut log = Log { paths: &arguments.logs, reader: Reader::new(&model, &mapping) };
    let mut search = Search::new(&model, options);
    // With `--follow`, only the beginning of the run is replayed: its boot events.
    let start =
        arguments.follow.then(|| arguments.files.run(session, &model, &search.explanation()));
    if let Some(text) = start.map(|run| faults(&run)).filter(|text| !text.is_empty()) {
        return Ok(Report::plain(text, Answer::No));
    }
    let ending = match arguments.follow {
        true => follow::follow(&mut log, &mut search, arguments.patience)?,
        false => {
            log.read(&mut search)?;
            Ending::Read
        }
    };
    output.report(&sources, &log.reader.warnings())?;
    let name = session.name();
    let result = match ending {
        Ending::Read => {
            log.check_understood(&mapping)?;
            search.explain(u64::MAX)
        }
        Ending::Refused(refusal) => Err(refusal),
        Ending::Interrupted(waiting) => {
            let text = format!("interrupted while {waiting} statements were not explained yet\n");
            return Ok(Report::plain(text, Answer::Unknown));
        }
    };
    if let Err(refusal) = result {
        if arguments.files.are_wanted() {
            let run = arguments.files.run(session, &model, &refusal.explanation());
            let mark = conformance::mark(&run, &refusal, &log.place(refusal.origin()));
            arguments.files.write(session, &run, Some(&mark))?;
        }
        let text = refused(&refusal, &name, &model, &log, is_inferring);
        return Ok(Report::plain(text, conformance::answer(&refusal)));
    }
    if arguments.follow {
        return Ok(Report::plain(format!("{name}: {}\n", lines(&log, "")), Answer::Yes));
    }
    let explanation = search.explanation();
    let run = arguments.files.run(session, &model, &explanation);
    let judge = |claims: Claims| match search.split() {
        Some(split) => Ok(claims.refuse(Obstacle::Open(Gap::Node(split.node)))),
        None => {
            let precedence = Precedence::new(&explanation, &model, &run.trace, has_duplicates);
            claims.judge_in(&run, claims::order(precedence))
        }
    };
    let verdicts = claims.map(judge).transpose()?;
    let violated = verdicts.as_ref().and_then(Verdicts::violated);
    arguments.files.write(session, &run, violated.as_ref())?;
    let inferred = explanation.inferred(&model);
    let mut text = explained(&name, &log, &run, &inferred);
    text.push_str(&listed_inferred(&inferred, &log, arguments.inferred));
    text.extend(search.split().map(|split| assumed(split, &log) + "\n"));
    let all = verdicts.as_ref().map_or(&[][..], Verdicts::all);
    let help = claims::help(all, mapping.has_time());
    // No line states a boot event or an offer, so their faults are in the run.
    let of_run = if faults(&run).is_empty() { Answer::Yes } else { Answer::No };
    let answer = all.iter().map(claims::answer).fold(of_run, Answer::max);
    Ok(Report { text, verdicts, help, answer })
}

fn mapping(
    path: &Path,
    model: &Model,
    sources: &mut SourceMap,
    output: &Output,
) -> Outcome<Mapping> {
    let text = evc_driver::loader::read(path).map_err(environment)?;
    let file = sources.add(path.to_string_lossy(), text.clone());
    Mapping::read(model, file, &text).or_else(|found| {
        output.report(sources, &found)?;
        Err(Failure::Reported)
    })
}

fn omits(
    arguments: &Arguments,
    model: &Model,
    mapping: &Mapping,
) -> Outcome<BTreeSet<evc_conform::Kind>> {
    let mut all: BTreeSet<_> = mapping.omits().iter().copied().collect();
    for name in &arguments.omits {
        let unknown = |hint| input(format!("there is no message `{name}`")).help(hint);
        all.extend(model.omitted(name).map_err(unknown)?);
    }
    Ok(all)
}

fn refused(
    refusal: &Refusal,
    name: &str,
    model: &Model,
    log: &Log<'_>,
    is_inferring: bool,
) -> String {
    let bad = terminal::output_palette().bad;
    let origin = refusal.origin();
    let limited = |limit| format!("{limit}, so there may be one; `--steps` allows more");
    let doubt = match refusal.certainty {
        Certainty::Certain => None,
        Certainty::Recent => Some(
            "`--follow` has forgotten old choices or messages; without it, all are kept".into(),
        ),
        Certainty::Limited if is_inferring => {
            Some(limited("the search for missing events is limited"))
        }
        Certainty::Limited => Some(limited("the search reached its limit")),
        Certainty::Assumed(split) => Some(assumed(split, log)),
    };
    let (verdict, note) = match doubt {
        None => (format!("no run of `{name}` explains this line"), String::new()),
        Some(doubt) => {
            (format!("found no run of `{name}` that explains this line"), format!("  {doubt}\n"))
        }
    };
    let place = |other: evc_conform::Origin| match other.file == origin.file {
        true => format!("line {}", other.number),
        false => log.place(other),
    };
    format!(
        "{}: {bad}{verdict}{bad:#}\n{}{note}{}",
        log.place(origin),
        refusal.report(model, "the log", &place),
        skipped(log.reader.unknown(), &place)
    )
}

/// A sentence for each of the first unknown lines, which may be what a run lacks.
fn skipped(unknown: &[UnknownLine], place: &dyn Fn(evc_conform::Origin) -> String) -> String {
    let sentence = |UnknownLine { origin, name }: &UnknownLine| {
        let reason = match name {
            Some(name) => format!("the mapping has no `{}`", name.escape_debug()),
            None => "it has no member that is read".to_owned(),
        };
        format!("  {} was skipped: {reason}\n", place(*origin))
    };
    let mut text: String = unknown.iter().take(SKIPPED_MAX).map(sentence).collect();
    if unknown.len() > SKIPPED_MAX {
        text.push_str("  further kinds of lines were skipped\n");
    }
    text
}

/// The sentence about two lines of a node that nothing orders.
fn assumed(Split { node, first, second }: Split, log: &Log<'_>) -> String {
    format!(
        "evc assumes that {node} wrote {} before {}: join its files, or order them with `time` in \
         a mapping",
        log.place(first),
        log.place(second)
    )
}

/// The numbers of explained and of skipped lines.
fn lines(log: &Log<'_>, by: &str) -> String {
    let Totals { stating, skipped, first_unknown } = log.reader.totals();
    let first = first_unknown.map(|it| format!(", such as {}", log.place(it))).unwrap_or_default();
    let skipped = if skipped == 0 { String::new() } else { format!("; {skipped} skipped{first}") };
    format!("{} explained{by}{skipped}", counted(stating, "line"))
}

/// A line for each fault of an event, or of the offers after it.
fn faults(run: &Run) -> String {
    let line = |record: &Record| {
        let fault = record.fault.as_ref().or(record.offer_fault.as_ref())?;
        Some(format!("fault at {} in event {}: {fault}\n", record.loc, record.event))
    };
    run.trace.records().iter().filter_map(line).collect()
}

/// A line for each of the first inferred events, or for all of them.
fn listed_inferred(inferred: &[Inferred], log: &Log<'_>, lists_all: bool) -> String {
    let shown = if lists_all { inferred.len() } else { LISTED_MAX };
    let mut text = String::new();
    for event in inferred.iter().take(shown) {
        let before = event.before.map(|origin| format!("before {}", log.place(origin)));
        text.push_str(&format!(
            "  {}: {}\n",
            before.as_deref().unwrap_or("at the end"),
            event.text
        ));
    }
    if inferred.len() > shown {
        text.push_str(&format!(
            "  and {} more, which `--inferred` lists\n",
            inferred.len() - shown
        ));
    }
    text
}

fn explained(name: &str, log: &Log<'_>, run: &Run, inferred: &[Inferred]) -> String {
    let summary = run.trace.summary();
    let nodes: BTreeSet<_> = run.trace.records().iter().map(|record| record.loc).collect();
    let by = format!(
        " by {} of {}",
        counted(summary.events, "event"),
        counted(nodes.len() as u64, "node")
    );
    let mut text = format!("{name}: {}\n", lines(log, &by));
    if let names @ [_, ..] = &log.reader.unlisted()[..] {
        text.push_str(&format!("the mapping has no entry for {}\n", listed(names)));
    }
    text.push_str(&faults(run));
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    inferred.iter().for_each(|event| *counts.entry(&event.name).or_default() += 1);
    let counts: Vec<_> = counts.iter().map(|(name, count)| format!("{count} `{name}`")).collect();
    let inferred = match inferred.len() as u64 {
        0 => "no event inferred".to_owned(),
        count => format!("{} inferred: {}", counted(count, "event"), counts.join(", ")),
    };
    text + &format!("{} never arrived; {inferred}\n", counted(summary.pending, "message"))
}
