//! The words for mixed runs: their coverage, their seed, and a suspected stall.

use evc_base::{counted, joined};
use evc_search::Limit;
use evc_verify::{End, Found, RunCounts, Stall};

use super::case::Case;
use super::covered::{environment, named};
use super::explanation::steps;
use crate::style::Style;
use crate::verdicts::facts;

/// The greatest number of events that the chart of a stall shows.
const STALL_EVENTS_MAX: u64 = 100;

/// The numbers of mixed runs and of their steps.
pub(crate) fn coverage(RunCounts { runs, steps, calm, judged }: RunCounts) -> String {
    let mut text = format!("{}, {}", counted(runs, "mixed run"), counted(steps, "step"));
    if calm > 0 {
        text.push_str(&format!("; {calm} went on without failures"));
    }
    if 0 < judged && judged < runs {
        text.push_str(&format!("; some properties were judged on only {judged} of the runs"));
    }
    text
}

impl Case {
    /// The line that says how to repeat the mixed run with the counterexample or the stall.
    pub(super) fn repetition(&self) -> String {
        let stall = self.findings.stall.as_ref().map(|stall| stall.seed);
        let Some(seed) = self.findings.seed.or(stall) else { return String::new() };
        let repeats = |found: &Found| matches!(found.end, End::Repeated { .. });
        let is_endless = stall.is_some() || self.findings.found.as_ref().is_some_and(repeats);
        let how = match self.scope.bounds.mixing.is_alone() {
            _ if self.findings.false_lemma.is_some() => ": the same command repeats it".to_owned(),
            _ if self.findings.followed.is_some() => {
                " by following the trace: the same command repeats it".to_owned()
            }
            _ if self.findings.is_resumed => {
                " by resuming an earlier one: the same command repeats it".to_owned()
            }
            // Without `--runs`, a simulation shows the run, but looks for no cycle or stall.
            true if is_endless => format!(": `--seed {seed} --runs 1` repeats it"),
            true => format!(": `--seed {seed}` repeats it"),
            // Liars take their values from the other search.
            false if self.findings.lying.is_some() => String::new(),
            false => format!(": `--search mixed --seed {seed}` repeats it"),
        };
        format!("A mixed run has found this{how}.\n")
    }

    /// The beginning of a run that seems to stall, and the reason for the suspicion.
    pub(super) fn stall(&self, stall: &Stall, style: &Style) -> String {
        let chart = self.brief_chart().expect("a run has a chart").folded(STALL_EVENTS_MAX);
        format!("\n{}\n{}{}\n", steps(&chart, style), self.suspicion(stall), self.repetition())
    }

    /// The sentences that say which obligation has stayed open.
    pub(super) fn suspicion(&self, Stall { found, steps, .. }: &Stall) -> String {
        let (claim, violation) = found.claim.as_ref().expect("a stall has a claim");
        let kind = self.reference.kind(*claim);
        let name = self.reference.name(*claim);
        let facts = joined(&facts(violation, self.reference.hir()));
        let facts = if facts.is_empty() { facts } else { format!("Here {facts}.\n") };
        let stops = match found.stopped.len() {
            0 => String::new(),
            1 => format!("{} stops for good. ", named(&found.stopped)),
            _ => format!("{} stop for good. ", named(&found.stopped)),
        };
        format!(
            "This run may violate the {kind} `{name}`: it seems to stall.\n{facts}{stops}The run \
             goes on for {} without failures, and `{}` does not become true.\nNo state repeats, so \
             this is only a suspicion; with a greater `--calm`, evc waits longer.\n",
            counted(*steps, "step"),
            self.reference.conclusion(*claim)
        )
    }

    /// The result of mixed runs without another search and without a counterexample.
    pub(crate) fn mixed_result(&self) -> String {
        let what = match self.findings.stall {
            Some(_) => "a stall is suspected",
            None => "no mixed run has a violation",
        };
        format!("{what}, {}{}", environment(self.scope.bounds.given), self.clause_on_bound())
    }

    /// The verdict on such runs, which have ended at a limit.
    pub(super) fn mixed_verdict(&self, limit: Limit) -> String {
        let reason = match limit {
            Limit::Time(seconds) => format!("mixed runs do not cover all states in {seconds} s"),
            _ => "mixed runs do not cover all states".to_owned(),
        };
        format!("incomplete: {reason}; {}", self.mixed_result())
    }
}
