//! The report of a proof as JSON. The manual describes the members.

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

/// Whether one system is compiled as defined.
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
    fn of(text: &str) -> Self {
        let verdict = json::lead(text);
        let reason = text.strip_prefix(verdict).and_then(|rest| rest.strip_prefix(": "));
        Self { verdict: verdict.to_owned(), reason: reason.map(str::to_owned) }
    }
}

impl Report {
    /// The report as one line of JSON.
    pub fn json(&self) -> String {
        let compiled = self.sameness.as_ref().map(|it| text::sameness(it, &self.sources).1);
        let conclusion = match &self.given_up {
            Some(reason) => text::given_up(reason, &[], &Style::PLAIN.palette),
            None => self.section(Section::Conclusion, &Style::PLAIN),
        };
        let last = compiled.as_ref().filter(|_| conclusion.is_empty()).unwrap_or(&conclusion);
        let details = Proof {
            file: &self.path,
            verdict: Verdict::of(last),
            compiled: compiled.as_deref().map(Words::of),
            systems: self
                .systems
                .iter()
                .map(|compared| System {
                    system: compared.lowering.name(),
                    words: Words::of(&text::sameness(&compared.sameness, &self.sources).1),
                })
                .collect(),
            learned: self.learned.as_ref().map(|learned| &*learned.path),
            guessed: self.guessed.as_ref().map(|guessed| &*guessed.text),
            method: self.verdicts.as_ref().and_then(text::method),
            searched: self.verdicts.as_ref().map_or(&[], |verdicts| &verdicts.searched),
            claims: self
                .verdicts
                .iter()
                .flat_map(claims)
                .chain(self.interim.iter().filter_map(interim))
                .collect(),
            assumptions: self.verdicts.iter().flat_map(Verdicts::assumptions).collect(),
            impossible: self.findings().map_or(&[], |findings| &findings.impossible),
            trial: self.verdicts.as_ref().map(text::search),
            search: self.search().map(|search| search.json()),
        };
        json::line("prove", self.answer(), &self.left_out(), &details)
    }
}

fn claims(verdicts: &Verdicts) -> impl Iterator<Item = Claim<'_>> {
    verdicts.findings.judgements.iter().enumerate().map(|(index, judgement)| Claim {
        claim: &judgement.name,
        kind: text::kind(judgement),
        words: Words::of(&text::claim(verdicts, index).1),
        assumptions: &judgement.assumed,
    })
}

/// The result for a lemma or a claim when the time was up. That for a step is none.
fn interim(Outcome { subject, words }: &Outcome) -> Option<Claim<'_>> {
    let (kind, claim) = subject.split_once(' ').filter(|(kind, _)| *kind != "step")?;
    Some(Claim { claim, kind, words: Words::of(&format!("not proved: {words}")), assumptions: &[] })
}
