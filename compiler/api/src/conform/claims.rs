//! Helpers for evaluating a specification's claims on the run that explains a log.

use std::sync::Arc;

use evc_conform::Precedence;
use evc_reference::Verdict;
use evc_reference::judge::Obstacle;
use evc_reference::partial::{Gap, PartialOrder};

use crate::answer::Answer;

/// The order of events that a log establishes, wrapped as the partial order on which claims are
/// evaluated.
#[derive(Debug)]
struct Logged(Precedence);

impl PartialOrder for Logged {
    fn is_earlier(&self, one: u64, other: u64) -> bool {
        self.0.is_earlier(one, other)
    }

    fn is_before(&self, one: u64, other: u64) -> Option<bool> {
        self.0.is_before(one, other)
    }
}

/// Wraps a log's `precedence` as the partial order on which claims are evaluated.
pub fn to_partial_order(precedence: Precedence) -> Arc<dyn PartialOrder> {
    Arc::new(Logged(precedence))
}

/// Converts the `verdict` for a claim on a log into an [`Answer`].
pub fn answer_for_verdict(verdict: &Verdict) -> Answer {
    match verdict {
        Verdict::Violated(_) => Answer::No,
        Verdict::NotEvaluated(_) if verdict.is_refusal() => Answer::Unknown,
        // The program may continue after the end of its log, and then satisfy a claim that cannot
        // be evaluated yet.
        Verdict::Held(_) | Verdict::Vacuous(_) | Verdict::NotEvaluated(_) => Answer::Yes,
    }
}

/// Returns a `help:` line for each kind of missing order information (time or causality) that
/// prevents a claim from being evaluated. `has_time` says whether the mapping reads timestamps.
pub fn missing_order_help(verdicts: &[Verdict], has_time: bool) -> String {
    let has = |gap| verdicts.contains(&Verdict::NotEvaluated(Obstacle::Open(gap)));
    let time = if has_time {
        "help: the timestamps do not determine the order: either they are missing, or they \
         differ by at most the mapping's `tolerance`, or they put a receipt before its send\n"
    } else {
        "help: to order the events, either name the timestamp in a mapping (`--map`), as in \
         `time = \"$time\"`, or log all events to one file as they happen\n"
    };
    let cause =
        "help: log the sender of each received message, or make the messages distinguishable\n";
    let fixes = [(Gap::Time, time), (Gap::Cause, cause)];
    fixes.into_iter().filter(|(gap, _)| has(*gap)).map(|(_, fix)| fix).collect()
}
