//! The verdicts on the claims of a specification for the run that explains a log.

use std::sync::Arc;

use evc_conform::Precedence;
use evc_reference::Verdict;
use evc_reference::judge::Obstacle;
use evc_reference::partial::{Gap, PartialOrder};

use crate::answer::Answer;

/// The precedence in a log, as the order on which claims are judged.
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

/// The order on which claims are judged.
pub fn order(precedence: Precedence) -> Arc<dyn PartialOrder> {
    Arc::new(Logged(precedence))
}

/// Whether a log fulfils a claim with this verdict.
pub fn answer(verdict: &Verdict) -> Answer {
    match verdict {
        Verdict::Violated(_) => Answer::No,
        Verdict::NotEvaluated(_) if verdict.is_refusal() => Answer::Unknown,
        // The program may go on after its log, and then fulfil a claim that is not evaluated yet.
        Verdict::Held(_) | Verdict::Vacuous(_) | Verdict::NotEvaluated(_) => Answer::Yes,
    }
}

/// A line with a fix for each part of the order that keeps a claim from being evaluated.
pub fn help(verdicts: &[Verdict], has_time: bool) -> String {
    let has = |gap| verdicts.contains(&Verdict::NotEvaluated(Obstacle::Open(gap)));
    let time = match has_time {
        true => {
            "help: the times of these events are missing or within the `tolerance`, or a message \
                 is received earlier than it is sent\n"
        }
        false => {
            "help: give `--map` a mapping with a key such as `time = \"$time\"`, or write the \
                  lines to one file as they happen\n"
        }
    };
    let cause = "help: log the sender of each receipt, or make the messages differ\n";
    let fixes = [(Gap::Time, time), (Gap::Cause, cause)];
    fixes.into_iter().filter(|(gap, _)| has(*gap)).map(|(_, fix)| fix).collect()
}
