//! The report text for mixed runs: their coverage, their seed, and a suspected stall.

use evc_base::{count_with_noun, join_with_and};
use evc_search::Limit;
use evc_verify::{End, Found, RunCounts, Stall};

use super::case::Case;
use super::covered::{describe_sampled_environment, named};
use super::explanation::render_chart_and_steps;
use crate::style::Style;
use crate::verdicts::violation_facts;

/// The maximum number of events that the chart of a stall shows.
const STALL_EVENTS_MAX: u64 = 100;

/// Describes the coverage of mixed runs, as in `12 mixed runs (random schedules and failures), 300
/// steps`.
pub(crate) fn describe_coverage(RunCounts { runs, steps, calm, judged }: RunCounts) -> String {
    let mut text = format!(
        "{} (random schedules and failures), {}",
        count_with_noun(runs, "mixed run"),
        count_with_noun(steps, "step")
    );
    if calm > 0 {
        let runs = count_with_noun(calm, "run");
        text.push_str(&format!("; to check liveness, {runs} had no failures towards the end"));
    }
    if 0 < judged && judged < runs {
        text.push_str(&format!("; some properties were checked on only {judged} of the runs"));
    }
    text
}

impl Case {
    /// The line that says how to repeat the mixed run with the counterexample or the stall.
    pub(super) fn how_to_repeat_line(&self) -> String {
        let stall = self.findings.stall.as_ref().map(|stall| stall.seed);
        let Some(seed) = self.findings.seed.or(stall) else { return String::new() };
        if self.findings.mixed.is_some_and(|counts| counts.runs == 0) {
            return "This is the run of the trace.\n".to_owned();
        }
        let repeats = |found: &Found| matches!(found.end, End::Repeated { .. });
        let is_endless = stall.is_some() || self.findings.found.as_ref().is_some_and(repeats);
        let how = match self.scope.bounds.mixing.is_alone() {
            _ if self.findings.false_lemma.is_some() => {
                ": the same command reproduces it".to_owned()
            }
            _ if self.findings.followed.is_some() => {
                ", using the trace as a guide: the same command reproduces it".to_owned()
            }
            _ if self.findings.is_resumed => {
                " by branching off an earlier random run: the same command reproduces it".to_owned()
            }
            // Without `--runs`, a simulation shows the run, but looks for no cycle or stall.
            true if is_endless => format!(": `--seed {seed} --runs 1` reproduces it"),
            true => format!(": `--seed {seed}` reproduces it"),
            // Byzantine nodes take their values from the other search, so the seed alone does not
            // repeat the run.
            false if self.findings.lying.is_some() => String::new(),
            false => format!(": `--search mixed --seed {seed}` reproduces it"),
        };
        format!("Random testing found this run{how}.\n")
    }

    /// Renders the beginning of a run that seems to stall, and the reason for suspecting a stall.
    pub(super) fn render_stall(&self, stall: &Stall, style: &Style) -> String {
        let chart = self.brief_chart().expect("a run has a chart").folded(STALL_EVENTS_MAX);
        format!(
            "\n{}\n{}{}\n",
            render_chart_and_steps(&chart, style),
            self.explain_suspected_stall(stall),
            self.how_to_repeat_line()
        )
    }

    /// Returns the sentences that say which liveness obligation stays open in a run that seems to
    /// stall.
    pub(super) fn explain_suspected_stall(&self, Stall { found, steps, .. }: &Stall) -> String {
        let (claim, violation) = found.claim.as_ref().expect("a stall has a claim");
        let kind = self.reference.kind_in_words(*claim);
        let name = self.reference.name(*claim);
        let facts = join_with_and(&violation_facts(violation, self.reference.hir()));
        let facts = if facts.is_empty() { facts } else { format!("Here {facts}.\n") };
        let stops = match found.stopped.len() {
            0 => String::new(),
            1 => format!("{} stops for good. ", named(&found.stopped)),
            _ => format!("{} stop for good. ", named(&found.stopped)),
        };
        format!(
            "This run may violate the {kind} `{name}`: it seems to stall.\n{facts}{stops}The run \
             goes on for {} without failures, and `{}` does not become true.\nNo state repeats, so \
             this is only a suspicion; to wait for more steps, raise `--calm`.\n",
            count_with_noun(*steps, "step"),
            self.reference.conclusion(*claim)
        )
    }

    /// Describes the result of a search that consisted only of mixed runs and found no
    /// counterexample.
    pub(crate) fn describe_mixed_result(&self) -> String {
        let what = match self.findings.stall {
            Some(_) => "a run seems to stall",
            None => "no mixed run has a violation",
        };
        format!(
            "{what}, {}{}",
            describe_sampled_environment(self.scope.bounds.given),
            self.clauses_on_cut_runs()
        )
    }

    /// Returns the `incomplete:` verdict for a search that consisted only of mixed runs and ended
    /// at `limit`.
    pub(super) fn mixed_verdict(&self, limit: Limit) -> String {
        let reason = match limit {
            Limit::Time(seconds) => format!("mixed runs do not cover all states in {seconds} s"),
            _ => "mixed runs do not cover all states".to_owned(),
        };
        format!("incomplete: {reason}; {}", self.describe_mixed_result())
    }
}
