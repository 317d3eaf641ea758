//! The report text for an explained log and for a rejected line.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{count_with_noun, quoted_list};
use evc_conform::{Certainty, Inferred, Model, Origin, Refusal, Split, Totals, UnknownLine};
use evc_runtime::Record;
use evc_runtime::trace::Trace;

use super::log::{Log, line_number_text};

/// The number of inferred events that are listed, unless all are asked for.
const LISTED_MAX: usize = 10;

/// The maximum number of kinds of skipped lines that the report names.
const SKIPPED_MAX: usize = 10;

/// Returns the text that says why no run explains a line and, if the rejection is uncertain, why
/// such a run may still exist.
pub fn describe_refusal(
    refusal: &Refusal,
    model: &Model,
    log: &Log<'_>,
    is_inferring: bool,
) -> String {
    let origin = refusal.origin();
    let limited = |limit| {
        format!("{limit}, so a matching run may still exist; raise the limit with `--steps`")
    };
    let doubt = match refusal.certainty {
        Certainty::Certain => None,
        Certainty::Recent => Some(
            "a matching run may still exist, because `--follow` discards old alternatives and \
             messages; check the log without `--follow`"
                .into(),
        ),
        Certainty::Limited if is_inferring => {
            Some(limited("the search for missing events is limited"))
        }
        Certainty::Limited => Some(limited("the search reached its limit")),
        Certainty::Assumed(split) => Some(describe_assumed_order(split, log)),
    };
    let note = doubt.map(|doubt| format!("  {doubt}\n")).unwrap_or_default();
    let place = |other: Origin| {
        if other.file == origin.file {
            format!("line {}", line_number_text(other))
        } else {
            log.place(other)
        }
    };
    format!(
        "{}{note}{}",
        refusal.report(model, "the log", &place),
        describe_skipped_lines(log.reader.unknown(), &place)
    )
}

/// Returns a report line for each of the first kinds of skipped log lines. Such a line may contain
/// the event that a run lacks.
fn describe_skipped_lines(unknown: &[UnknownLine], place: &dyn Fn(Origin) -> String) -> String {
    let sentence = |UnknownLine { origin, name, count }: &UnknownLine| {
        let reason = match name {
            Some(name) => format!("the mapping has no entry for `{}`", name.escape_debug()),
            None => "evc found no key that identifies an event or state".to_owned(),
        };
        match count - 1 {
            0 => format!("  {} was skipped, because {reason}\n", place(*origin)),
            more => {
                format!(
                    "  {} was skipped, and {} too, because {reason}\n",
                    place(*origin),
                    count_with_noun(more, "similar line")
                )
            }
        }
    };
    let mut text: String = unknown.iter().take(SKIPPED_MAX).map(sentence).collect();
    if unknown.len() > SKIPPED_MAX {
        text.push_str("  further kinds of lines were skipped\n");
    }
    text
}

/// Returns the sentence that says which order evc assumes for two lines of one node that the log
/// leaves unordered.
pub fn describe_assumed_order(Split { node, first, second }: Split, log: &Log<'_>) -> String {
    format!(
        "evc assumes that {node} wrote {} before {}; to set the order, merge that node's log \
         files, or set `time` in the mapping",
        log.place(first),
        log.place(second)
    )
}

/// Says that the log matches, and counts its lines, as in
/// `12 lines explained; 2 other lines skipped`. `by` is inserted after `explained`.
pub fn describe_line_counts(log: &Log<'_>, by: &str) -> String {
    let Totals { stating, skipped, first_unknown } = log.reader.totals();
    let first = first_unknown.map(|it| format!(", such as {}", log.place(it))).unwrap_or_default();
    let skipped = match skipped {
        0 => String::new(),
        count => format!("; {} skipped{first}", count_with_noun(count, "other line")),
    };
    format!(
        "the log matches a run of the specification; {} explained{by}{skipped}",
        count_with_noun(stating, "line")
    )
}

/// Returns a report line for each run-time error in `trace`, whether in an event or in the offers
/// after it.
pub fn describe_faults(trace: &Trace) -> String {
    let line = |record: &Record| {
        let fault = record.fault.as_ref().or(record.offer_fault.as_ref())?;
        let moment = if record.fault.is_some() { "in" } else { "after" };
        Some(format!(
            "fault at {} {moment} event {} (a run-time error in the specification): {fault}\n",
            record.loc, record.event
        ))
    };
    trace.records().iter().filter_map(line).collect()
}

/// Returns a report line for each of the first inferred events, or for every inferred event if
/// `lists_all` is set.
pub fn list_inferred_events(inferred: &[Inferred], log: &Log<'_>, lists_all: bool) -> String {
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

/// Returns the summary of an explained log: the counts of lines, events, nodes and inferred events,
/// and any run-time errors.
pub fn summarise_explained_log(
    name: &str,
    log: &Log<'_>,
    trace: &Trace,
    inferred: &[Inferred],
) -> String {
    let summary = trace.summary();
    let nodes: BTreeSet<_> = trace.records().iter().map(|record| record.loc).collect();
    let by = format!(
        " by {} of {}",
        count_with_noun(summary.events, "event"),
        count_with_noun(nodes.len() as u64, "node")
    );
    let mut text = format!("{name}: {}\n", describe_line_counts(log, &by));
    text.push_str(&describe_skipped_lines(log.reader.unknown(), &|origin| log.place(origin)));
    // A line that has no entry in the mapping may still report a state.
    let mut unlisted = log.reader.unlisted();
    unlisted.retain(|name| log.reader.unknown().iter().all(|it| it.name.as_ref() != Some(name)));
    if !unlisted.is_empty() {
        text.push_str(&format!(
            "the mapping has no entry for lines named {}, so evc reads only state from them, and \
             no event\n",
            quoted_list(&unlisted)
        ));
    }
    text.push_str(&describe_faults(trace));
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for event in inferred {
        *counts.entry(&event.name).or_default() += 1;
    }
    let counts: Vec<_> = counts.iter().map(|(name, count)| format!("{count} `{name}`")).collect();
    let inferred = match inferred.len() as u64 {
        0 => "no unlogged event was inferred".to_owned(),
        count => {
            format!(
                "evc inferred {}: {}",
                count_with_noun(count, "unlogged event"),
                counts.join(", ")
            )
        }
    };
    text + &format!(
        "{} sent but never received; {inferred}\n",
        count_with_noun(summary.pending, "message")
    )
}
