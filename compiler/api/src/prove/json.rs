//! Serialises the report of a proof as JSON. The manual describes the fields.

use serde::Serialize;

use super::interim::Outcome;
use super::report::{Report, Section};
use super::text;
use super::verdicts::Verdicts;
use crate::json::{self, Verdict};
use crate::style::Style;
use crate::verify::SearchJson;

#[derive(Serialize)]
struct Proof<'a> {
    file: &'a str,
    #[serde(flatten)]
    verdict: Verdict,
    compiled: Option<Words>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    systems: Vec<System>,
    learned: Option<&'a str>,
    /// The text of the lemmas that a written proof lacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    guessed: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    method: Option<String>,
    claims: Vec<Claim<'a>>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    searched: &'a [String],
    assumptions: Vec<String>,
    impossible: &'a [String],
    /// The sentence about the search for a violation of a proved claim.
    trial: Option<String>,
    search: Option<SearchJson<'a>>,
}

#[derive(Serialize)]
struct Claim<'a> {
    claim: &'a str,
    kind: &'a str,
    #[serde(flatten)]
    words: Words,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    assumptions: &'a [String],
}

/// Whether one system is compiled correctly.
#[derive(Serialize)]
struct System {
    system: &'static str,
    #[serde(flatten)]
    words: Words,
}

/// A verdict, and the text after its colon.
#[derive(Serialize)]
struct Words {
    verdict: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

impl Words {
    /// Splits a verdict such as `not proved: REASON` into its leading words and its reason.
    fn from_verdict_text(text: &str) -> Self {
        let verdict = json::leading_words(text);
        let reason = text.strip_prefix(verdict).and_then(|rest| rest.strip_prefix(": "));
        Self { verdict: verdict.to_owned(), reason: reason.map(str::to_owned) }
    }
}

impl Report {
    /// The report as one line of JSON.
    pub fn json(&self) -> String {
        let compiled =
            self.sameness.as_ref().map(|it| text::describe_sameness(it, &self.sources).1);
        let conclusion = match &self.given_up {
            Some(reason) => text::render_given_up(reason, &[], &Style::PLAIN.palette),
            None => self.section(Section::Conclusion, &Style::PLAIN),
        };
        let last = match &compiled {
            Some(compiled) if conclusion.is_empty() => compiled,
            _ => &conclusion,
        };
        let details = Proof {
            file: &self.path,
            verdict: Verdict::from_report_text(last),
            compiled: compiled.as_deref().map(Words::from_verdict_text),
            systems: self
                .systems
                .iter()
                .map(|compared| System {
                    system: compared.lowering.name(),
                    words: Words::from_verdict_text(
                        &text::describe_sameness(&compared.sameness, &self.sources).1,
                    ),
                })
                .collect(),
            learned: self.learned.as_ref().map(|learned| &*learned.path),
            guessed: self.guessed.as_ref().map(|guessed| &*guessed.text),
            method: self.verdicts.as_ref().and_then(text::describe_method),
            searched: self.verdicts.as_ref().map_or(&[], |verdicts| &verdicts.searched),
            claims: self
                .verdicts
                .iter()
                .flat_map(claim_entries)
                .chain(self.interim.iter().filter_map(interim_claim_entry))
                .collect(),
            assumptions: self
                .verdicts
                .iter()
                .flat_map(|verdicts| verdicts.describe_assumptions(ToString::to_string))
                .collect(),
            impossible: self.findings().map_or(&[], |findings| &findings.impossible),
            trial: self.verdicts.as_ref().map(text::describe_trial_search),
            search: self.search().map(|search| search.json()),
        };
        json::report_line("prove", self.answer(), &self.left_out(), &details)
    }
}

/// Returns the JSON entry for each lemma and claim in `verdicts`.
fn claim_entries(verdicts: &Verdicts) -> impl Iterator<Item = Claim<'_>> {
    verdicts.findings.judgements.iter().enumerate().map(|(index, judgement)| Claim {
        claim: &judgement.name,
        kind: text::claim_keyword(judgement),
        words: Words::from_verdict_text(&text::final_verdict(verdicts, index).1),
        assumptions: &judgement.assumed,
    })
}

/// Converts a provisional result, recorded before time ran out, into the JSON entry of a lemma or
/// claim. Returns `None` for the result of a step.
fn interim_claim_entry(Outcome { subject, words }: &Outcome) -> Option<Claim<'_>> {
    let (kind, claim) = subject.split_once(' ').filter(|(kind, _)| *kind != "step")?;
    Some(Claim {
        claim,
        kind,
        words: Words::from_verdict_text(&format!("not proved: {words}")),
        assumptions: &[],
    })
}
