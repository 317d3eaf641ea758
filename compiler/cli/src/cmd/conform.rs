//! `evc conform`: looks for a run that explains the log of a program.

mod follow;
mod log;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use evc_base::{SourceMap, counted, listed};
use evc_conform::{Certainty, Inferred, Mapping, Model, Options, Reader, Refusal, Search, Totals};

use super::sim::Run;
use super::sim::verdicts::{Claims, Verdicts};
use crate::conformance::{self, Files};
use crate::deployment::Session;
use crate::discovery::{self, Pair};
use crate::failure::{Failure, Outcome, environment, input};
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::terminal;
use log::Log;

/// The number of inferred events that are listed, unless all are asked for.
const LISTED_MAX: usize = 10;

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

/// Explains a log, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let Pair { specification, configuration } =
        discovery::usual(Path::new(&arguments.file), arguments.config.as_deref())?;
    let session = Session::open(&specification, &configuration, output)?;
    let inputs = Inputs::of(&session.analysis).and([&configuration]);
    arguments.files.check(&inputs.and(&arguments.logs).and(&arguments.map))?;
    let claims = Claims::of(&session, &arguments.check, arguments.no_claims)?;
    let model = conformance::model(&session)?;
    let mut sources = SourceMap::new();
    let mapping = arguments
        .map
        .as_ref()
        .map(|path| mapping(path, &model, &mut sources, output))
        .transpose()?;
    let options = Options {
        omits: omits(arguments, &model, mapping.as_ref())?,
        has_duplicates: arguments.dup || session.environment.dup > 0,
        steps_max: arguments.steps,
    };
    let is_inferring = !options.omits.is_empty();
    let mut log = Log { paths: &arguments.logs, reader: Reader::new(&model, mapping.as_ref()) };
    let mut search = Search::new(&model, options);
    let result = match arguments.follow {
        true => follow::follow(&mut log, &mut search, arguments.patience)?,
        false => log.read(&mut search).map(|()| search.explain(u64::MAX))?,
    };
    output.report(&sources, &log.reader.warnings())?;
    let name = session.name();
    if let Err(refusal) = result {
        print(&refused(&refusal, &name, &model, &log, is_inferring))?;
        if arguments.files.are_wanted() {
            let run = arguments.files.run(&session, &model, &refusal.explanation());
            let mark = conformance::mark(&run, &refusal, &log.place(refusal.origin()));
            arguments.files.write(&session, &run, Some(&mark))?;
        }
        return Err(if refusal.certainty == Certainty::Limited {
            Failure::Incomplete
        } else {
            Failure::Reported
        });
    }
    if log.reader.totals().stating == 0 {
        return Err(nothing_stated(&log.reader, mapping.is_some()));
    }
    if arguments.follow {
        return print(&format!("{name}: {}\n", lines(&log.reader, "")));
    }
    let explanation = search.explanation();
    let run = arguments.files.run(&session, &model, &explanation);
    let verdicts = claims.map(|claims| claims.judge(&run)).transpose()?;
    arguments.files.write(
        &session,
        &run,
        verdicts.as_ref().and_then(Verdicts::violated).as_ref(),
    )?;
    let inferred = explanation.inferred(&model);
    print(&explained(&name, &log.reader, &run, &inferred))?;
    let shown = if arguments.inferred { inferred.len() } else { LISTED_MAX };
    for event in inferred.iter().take(shown) {
        let before = event.before.map(|origin| format!("before {}", log.place(origin)));
        print(&format!("  {}: {}\n", before.as_deref().unwrap_or("at the end"), event.text))?;
    }
    if inferred.len() > shown {
        print(&format!("  and {} more, which `--inferred` lists\n", inferred.len() - shown))?;
    }
    let Some(verdicts) = verdicts else { return Ok(()) };
    print(&verdicts.text(&terminal::output_palette()))?;
    verdicts.outcome()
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
    mapping: Option<&Mapping>,
) -> Outcome<BTreeSet<evc_conform::Kind>> {
    let mut all: BTreeSet<_> = mapping.into_iter().flat_map(Mapping::omits).copied().collect();
    for name in &arguments.omits {
        let unknown = |hint| input(format!("there is no message `{name}`")).help(hint);
        all.extend(model.omitted(name).map_err(unknown)?);
    }
    Ok(all)
}

/// The failure for a log that any specification would explain.
fn nothing_stated(reader: &Reader<'_>, has_mapping: bool) -> Failure {
    let help = match (has_mapping, &reader.unlisted()[..]) {
        (false, _) => {
            let line = r#"{"node":"a","receives":"ask","value":1}"#;
            format!("a line is like {line}; describe other lines with `--map`")
        }
        (true, []) => "compare `event`, `name` and `skip` of the mapping with the lines".to_owned(),
        (true, names) => {
            format!("the lines are named {}: list them under `[lines]`", listed(names))
        }
    };
    input("no line of the log says anything about the specification").help(help)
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
    let (verdict, note) = match refusal.certainty {
        Certainty::Certain => (format!("no run of `{name}` explains this line"), ""),
        Certainty::Recent => (
            format!("found no run of `{name}` that explains this line"),
            "  `--follow` has forgotten old choices or messages; without it, all are kept\n",
        ),
        Certainty::Limited => (
            format!("found no run of `{name}` that explains this line"),
            match is_inferring {
                true => {
                    "  the search for missing events is limited, so there may be one; `--steps` allows more\n"
                }
                false => {
                    "  the search reached its limit, so there may be one; `--steps` allows more\n"
                }
            },
        ),
    };
    let place = |other: evc_conform::Origin| match other.file == origin.file {
        true => format!("line {}", other.number),
        false => log.place(other),
    };
    format!(
        "{}: {bad}{verdict}{bad:#}\n{}{note}",
        log.place(origin),
        refusal.report(model, "the log", &place)
    )
}

/// The numbers of explained and of skipped lines.
fn lines(reader: &Reader<'_>, by: &str) -> String {
    let Totals { stating, skipped } = reader.totals();
    let skipped = if skipped == 0 { String::new() } else { format!("; {skipped} skipped") };
    format!("{} explained{by}{skipped}", counted(stating, "line"))
}

fn explained(name: &str, reader: &Reader<'_>, run: &Run, inferred: &[Inferred]) -> String {
    let summary = run.trace.summary();
    let nodes: BTreeSet<_> = run.trace.records().iter().map(|record| record.loc).collect();
    let by = format!(
        " by {} of {}",
        counted(summary.events, "event"),
        counted(nodes.len() as u64, "node")
    );
    let mut text = format!("{name}: {}\n", lines(reader, &by));
    if let names @ [_, ..] = &reader.unlisted()[..] {
        text.push_str(&format!("the mapping has no entry for {}\n", listed(names)));
    }
    for record in run.trace.records() {
        if let Some(fault) = record.fault.as_ref().or(record.offer_fault.as_ref()) {
            text.push_str(&format!("fault at {} in event {}: {fault}\n", record.loc, record.event));
        }
    }
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    inferred.iter().for_each(|event| *counts.entry(&event.name).or_default() += 1);
    let counts: Vec<_> = counts.iter().map(|(name, count)| format!("{count} `{name}`")).collect();
    let inferred = match inferred.len() as u64 {
        0 => "no event inferred".to_owned(),
        count => format!("{} inferred: {}", counted(count, "event"), counts.join(", ")),
    };
    text + &format!("{} never arrived; {inferred}\n", counted(summary.pending, "message"))
}
