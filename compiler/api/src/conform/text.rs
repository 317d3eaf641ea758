//! The sentences about an explained log, and about a refused line.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{counted, listed};
use evc_conform::{Certainty, Inferred, Model, Origin, Refusal, Split, Totals, UnknownLine};
use evc_runtime::Record;
use evc_runtime::trace::Trace;

use super::log::{Log, number};

/// The number of inferred events that are listed, unless all are asked for.
const LISTED_MAX: usize = 10;

/// The number of kinds of skipped lines that are named.
const SKIPPED_MAX: usize = 10;

/// The reasons why no run explains a line, and the doubts about that.
pub fn refused(refusal: &Refusal, model: &Model, log: &Log<'_>, is_inferring: bool) -> String {
    let origin = refusal.origin();
    let limited = |limit| format!("{limit}, so such a run may exist; `--steps` allows more");
    let doubt = match refusal.certainty {
        Certainty::Certain => None,
        Certainty::Recent => Some(
            "`--follow` has forgotten old choices or messages; without `--follow`, all are kept"
                .into(),
        ),
        Certainty::Limited if is_inferring => {
            Some(limited("the search for missing events is limited"))
        }
        Certainty::Limited => Some(limited("the search reached its limit")),
        Certainty::Assumed(split) => Some(assumed(split, log)),
    };
    let note = doubt.map(|doubt| format!("  {doubt}\n")).unwrap_or_default();
    let place = |other: Origin| match other.file == origin.file {
        true => format!("line {}", number(other)),
        false => log.place(other),
    };
    format!(
        "{}{note}{}",
        refusal.report(model, "the log", &place),
        skipped(log.reader.unknown(), &place)
    )
}

/// A sentence for each of the first unknown lines, which may be what a run lacks.
fn skipped(unknown: &[UnknownLine], place: &dyn Fn(Origin) -> String) -> String {
    let sentence = |UnknownLine { origin, name, count }: &UnknownLine| {
        let reason = match name {
            Some(name) => format!("the mapping has no `{}`", name.escape_debug()),
            None => "it has no member that evc reads".to_owned(),
        };
        match count - 1 {
            0 => format!("  {} was skipped: {reason}\n", place(*origin)),
            more => {
                format!("  {} was skipped, and {more} more like it: {reason}\n", place(*origin))
            }
        }
    };
    let mut text: String = unknown.iter().take(SKIPPED_MAX).map(sentence).collect();
    if unknown.len() > SKIPPED_MAX {
        text.push_str("  further kinds of lines were skipped\n");
    }
    text
}

/// The sentence about two lines of a node that nothing orders.
pub fn assumed(Split { node, first, second }: Split, log: &Log<'_>) -> String {
    format!(
        "evc assumes that {node} wrote {} before {}: join its files, or order them with `time` in \
         a mapping",
        log.place(first),
        log.place(second)
    )
}

/// The numbers of explained and of skipped lines.
pub fn lines(log: &Log<'_>, by: &str) -> String {
    let Totals { stating, skipped, first_unknown } = log.reader.totals();
    let first = first_unknown.map(|it| format!(", such as {}", log.place(it))).unwrap_or_default();
    let skipped = if skipped == 0 { String::new() } else { format!("; {skipped} skipped{first}") };
    format!("{} explained{by}{skipped}", counted(stating, "line"))
}

/// A line for each fault of an event, or of the offers after it.
pub fn faults(trace: &Trace) -> String {
    let line = |record: &Record| {
        let fault = record.fault.as_ref().or(record.offer_fault.as_ref())?;
        Some(format!("fault at {} in event {}: {fault}\n", record.loc, record.event))
    };
    trace.records().iter().filter_map(line).collect()
}

/// A line for each of the first inferred events, or for all of them.
pub fn listed_inferred(inferred: &[Inferred], log: &Log<'_>, lists_all: bool) -> String {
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

/// The totals of the log and of the run that explains it.
pub fn explained(name: &str, log: &Log<'_>, trace: &Trace, inferred: &[Inferred]) -> String {
    let summary = trace.summary();
    let nodes: BTreeSet<_> = trace.records().iter().map(|record| record.loc).collect();
    let by = format!(
        " by {} of {}",
        counted(summary.events, "event"),
        counted(nodes.len() as u64, "node")
    );
    let mut text = format!("{name}: {}\n", lines(log, &by));
    text.push_str(&skipped(log.reader.unknown(), &|origin| log.place(origin)));
    // A line without an entry may still give a state.
    let mut unlisted = log.reader.unlisted();
    unlisted.retain(|name| log.reader.unknown().iter().all(|it| it.name.as_ref() != Some(name)));
    if !unlisted.is_empty() {
        text.push_str(&format!("the mapping has no entry for {}\n", listed(&unlisted)));
    }
    text.push_str(&faults(trace));
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    inferred.iter().for_each(|event| *counts.entry(&event.name).or_default() += 1);
    let counts: Vec<_> = counts.iter().map(|(name, count)| format!("{count} `{name}`")).collect();
    let inferred = match inferred.len() as u64 {
        0 => "no event inferred".to_owned(),
        count => format!("{} inferred: {}", counted(count, "event"), counts.join(", ")),
    };
    text + &format!("{} never arrived; {inferred}\n", counted(summary.pending, "message"))
}
