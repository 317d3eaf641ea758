//! Serialises the reports of verifications as JSON. The manual describes the fields.

use evc_deployment::reached::Reached;
use evc_search::Limit;
use evc_verify::{Conclusion, Judgement, RunCounts, Stall, Status};
use serde::Serialize;

use super::case::Case;
use super::report::{Abandoned, Report};
use super::text::verdict_name;
use super::{ends, unreached};
use crate::advice;
use crate::answer::Answer;
use crate::json::{self, Raw, Verdict};
use crate::style::Style;

#[derive(Serialize)]
struct Verification<'a> {
    specification: String,
    configuration: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    scenario: Option<&'a str>,
    #[serde(flatten)]
    verdict: Verdict,
    searches: Vec<Search<'a>>,
}

/// The JSON form of one search, that is, of a `Case`.
#[derive(Serialize)]
pub(crate) struct Search<'a> {
    liars: Vec<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    goal: Option<&'a str>,
    answer: Answer,
    #[serde(flatten)]
    verdict: Verdict,
    states: u64,
    /// A value of `--max-states` that suffices for the verdicts.
    states_needed: u64,
    transitions: u64,
    depth: u32,
    /// The limit that has ended the search.
    limit: Option<String>,
    /// The claims of the search that has reached that limit.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    claims_at_limit: Vec<String>,
    /// The number of states outside the bound, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    cut_states: Option<u64>,
    claims: Vec<Claim<'a>>,
    unreached: Option<unreached::Member<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ends: Option<ends::Member>,
    #[serde(skip_serializing_if = "Option::is_none")]
    followed: Option<advice::Member>,
    #[serde(skip_serializing_if = "Reached::is_empty")]
    reached: &'a Reached,
    run: Option<Run>,
    #[serde(skip_serializing_if = "Option::is_none")]
    mixed: Option<Mixed>,
}

/// The mixed runs of a case.
#[derive(Serialize)]
struct Mixed {
    runs: u64,
    steps: u64,
    /// The seed of the mixed run that has the counterexample or the stall.
    seed: Option<u64>,
    stall: Option<Run>,
}

#[derive(Serialize)]
struct Claim<'a> {
    claim: String,
    kind: &'a str,
    verdict: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tried: Vec<Sample>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    assumptions: Vec<String>,
}

#[derive(Serialize)]
struct Sample {
    r#type: String,
    values: usize,
}

/// A counterexample, or a run to the goal.
#[derive(Serialize)]
struct Run {
    /// The violated claim or lemma; `None` for a run-time error or a goal.
    claim: Option<String>,
    explanation: String,
    trace: Vec<Raw>,
}

impl Report {
    /// The report as one line of JSON.
    pub fn json(&self) -> String {
        let last = self.last();
        let deployment = &last.scope.deployment;
        let details = Verification {
            specification: deployment.name(),
            configuration: &deployment.config.file,
            scenario: self.scenario.as_deref(),
            verdict: Verdict::from_report_text(
                &(last.last_line() + &self.conclusion(&Style::PLAIN)),
            ),
            searches: self.cases.iter().map(Case::json).collect(),
        };
        json::report_line("verify", self.answer(), &self.left_out, &details)
    }
}

impl Abandoned {
    /// The report as one line of JSON, without searches.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            #[serde(flatten)]
            verdict: Verdict,
            searches: [Search<'a>; 0],
            unsearched: &'a [String],
        }
        let verdict = Verdict::from_report_text(&self.to_string());
        let details = Details { verdict, searches: [], unsearched: &self.unsearched };
        json::report_line("verify", Answer::Unknown, &self.left_out(), &details)
    }
}

impl Case {
    /// Returns this case as an entry of the JSON report.
    pub(crate) fn json(&self) -> Search<'_> {
        let coverage = self.coverage();
        let claims = if self.goal.is_none() { self.findings.claims.as_slice() } else { &[] };
        let lemma = self.findings.false_lemma.as_ref().map(|lemma| lemma.name.clone());
        let run = self.findings.found.as_ref().map(|found| {
            let claim = if self.goal.is_none() { found.claim.as_ref() } else { None };
            Run {
                claim: claim.map(|(claim, _)| self.reference.name(*claim)).or(lemma.clone()),
                explanation: self.explain_run(found).trim_end().to_owned(),
                trace: json::trace_lines(&found.trace),
            }
        });
        let lemma = lemma.map(|claim| Claim {
            claim,
            kind: "lemma",
            verdict: "violated",
            reason: None,
            tried: Vec::new(),
            assumptions: Vec::new(),
        });
        let limit = match self.findings.conclusion() {
            Conclusion::Cut(limit, _) => Some(limit_for_programs(limit)),
            _ => None,
        };
        Search {
            liars: self.liars().iter().map(|liar| liar.name()).collect(),
            goal: self.goal.as_deref(),
            answer: self.answer(),
            verdict: Verdict::from_report_text(&self.last_line()),
            states: coverage.states,
            states_needed: self.findings.states_needed.max(coverage.states),
            transitions: coverage.transitions,
            depth: coverage.depth,
            claims_at_limit: if limit.is_some() { self.claims_at_limit() } else { Vec::new() },
            limit,
            cut_states: self.cut_states(),
            claims: claims
                .iter()
                .map(|judgement| self.claim_entry(judgement))
                .chain(lemma)
                .collect(),
            unreached: self.unreached_items(),
            ends: self.ended_run_counts(),
            followed: self.findings.followed.as_ref().map(advice::Member::from_followed),
            reached: &self.findings.reached,
            run,
            mixed: self.findings.mixed.map(|counts| self.mixed_runs_entry(counts)),
        }
    }

    /// Returns the JSON entry for the mixed runs: their counts, and the seed and run of any
    /// suspected stall.
    fn mixed_runs_entry(&self, RunCounts { runs, steps, .. }: RunCounts) -> Mixed {
        let stall = self.findings.stall.as_ref();
        let run = |stall: &Stall| Run {
            claim: stall.found.claim.as_ref().map(|(claim, _)| self.reference.name(*claim)),
            explanation: self.explain_suspected_stall(stall).trim_end().to_owned(),
            trace: json::trace_lines(&stall.found.trace),
        };
        let seed = self.findings.seed.or(stall.map(|stall| stall.seed));
        Mixed { runs, steps, seed, stall: stall.map(run) }
    }

    /// Returns the JSON entry for the verdict on one claim.
    fn claim_entry<'a>(&self, Judgement { claim, status, .. }: &'a Judgement) -> Claim<'a> {
        let (reason, samples) = match status {
            Status::Held(samples) | Status::Vacuous(samples) => (None, Some(samples)),
            Status::Unsupposed(reason) | Status::NotEvaluated(reason) => (Some(&**reason), None),
            Status::Covered | Status::Unasked | Status::Violated => (None, None),
        };
        let tried = samples.into_iter().flat_map(|samples| samples.iter());
        Claim {
            claim: self.reference.name(*claim),
            kind: self.reference.kind(*claim),
            verdict: verdict_name(status),
            reason,
            tried: tried
                .map(|(ty, count)| Sample { r#type: ty.to_string(), values: *count })
                .collect(),
            assumptions: self.reference.assumed(*claim).iter().map(ToString::to_string).collect(),
        }
    }
}

/// Returns the value of the field `limit`. Programs tell limits apart by these words, so the words
/// stay as they were released, whatever the text report says.
fn limit_for_programs(limit: Limit) -> String {
    match limit {
        Limit::States(max) => format!("there are more than {max} states"),
        Limit::Depth(1) => "some states are more than 1 step away".to_owned(),
        Limit::Depth(max) => format!("some states are more than {max} steps away"),
        Limit::Memory(max) => format!("the search needs more than {max} bytes of memory"),
        Limit::Disk(why) => format!("the visited states cannot be written to disk: {why}"),
        Limit::Time(1) => "the search needs more than a second".to_owned(),
        Limit::Time(max) => format!("the search needs more than {max} seconds"),
        Limit::Endless => "liveness properties were only checked on runs that end".to_owned(),
        Limit::Standstill => "nodes can exchange messages without a delay forever, and runs in \
                              which a delay ends after that are not explored"
            .to_owned(),
        Limit::Copies => limit.to_string(),
        Limit::Vain(steps) => format!("the last {steps} steps found no new state"),
        Limit::Runs(1) => "one run does not cover all states".to_owned(),
        Limit::Runs(runs) => format!("{runs} runs do not cover all states"),
        Limit::Stopped | Limit::Observer | Limit::Misled | Limit::Reduced => {
            "the search was stopped".to_owned()
        }
    }
}
