//! The comparison of the verdicts of a verification with those that its configuration expects.

use evc_base::{counted, joined};
use evc_config::{Expected, ExpectedGoal};
use evc_verify::Status;

use super::case::Case;
use super::omissions::{self, weakest_status};
use super::selection::Expectation;
use super::text::verdict_name;
use crate::answer::Answer;
use crate::left_out::LeftOut;

/// The result of a comparison.
pub(super) struct Comparison {
    /// [`Answer::Unknown`] if the searches have left open whether an expectation is right.
    pub answer: Answer,
    /// The result, in words.
    pub words: String,
}

impl Comparison {
    /// Compares the verdicts of some searches with those that are expected of their claims and
    /// goals. Unless an expectation is refuted, the list of what was left out decides.
    pub(super) fn of(
        expectations: &[Expectation],
        goals: &[ExpectedGoal],
        cases: &[Case],
        left_out: &LeftOut,
    ) -> Self {
        let mut refuted = Vec::new();
        let mut undecided = Vec::new();
        for ExpectedGoal { name, is_reached, .. } in goals {
            let name = &name.text;
            let mut searches = cases.chunk_by(|one, other| one.goal == other.goal);
            let own = searches
                .find(|cases| cases.first().is_some_and(|it| it.goal.as_ref() == Some(name)));
            let expected = ExpectedGoal::word(*is_reached);
            match omissions::answer(own.expect("each selected goal has a search")) {
                Answer::Unknown => {
                    undecided
                        .push(format!("the search has not decided whether `{name}` is {expected}"));
                }
                answer if (answer == Answer::Yes) == *is_reached => {}
                Answer::Yes | Answer::No => {
                    let found = ExpectedGoal::word(!is_reached);
                    refuted.push(format!("`{name}` is `{found}`, not `{expected}`"));
                }
            }
        }
        for Expectation { claim, name, verdict } in expectations {
            let status = weakest_status(cases, *claim);
            let found = verdict_name(status);
            if found == verdict.words() {
                continue;
            }
            let words = format!("`{name}` has the verdict `{found}`, not `{}`", verdict.words());
            match status {
                Status::Held(_) | Status::Violated | Status::Vacuous(_) | Status::Unsupposed(_) => {
                    refuted.push(words);
                }
                Status::Covered | Status::Unasked | Status::NotEvaluated(_) => {
                    undecided.push(words)
                }
            }
        }
        refuted.extend(cases.iter().filter_map(failure_without_claim).map(str::to_owned));
        if !refuted.is_empty() {
            return Self::new(Answer::No, "unexpected", refuted);
        }
        if left_out.answer() == Answer::Yes {
            assert!(undecided.is_empty(), "the list has each claim that is undecided");
            return Self::new(Answer::Yes, "as expected", vec![summary(expectations, goals)]);
        }
        if undecided.is_empty() {
            let open = left_out.omissions().iter().filter(|it| it.answer() != Answer::Yes);
            undecided.extend(open.map(|omission| omission.reason().to_owned()));
        }
        Self::new(Answer::Unknown, "incomplete", undecided)
    }

    fn new(answer: Answer, lead: &str, mut reasons: Vec<String>) -> Self {
        reasons.dedup();
        Self { answer, words: format!("{lead}: {}", reasons.join("; ")) }
    }
}

/// Describes the counterexample of a search, if it has one that violates no claim.
fn failure_without_claim(case: &Case) -> Option<&'static str> {
    let found = case.findings.found.as_ref()?;
    if case.findings.false_lemma.is_some() {
        Some("a lemma is false")
    } else if found.claim.is_none() {
        Some("a step faults")
    } else {
        None
    }
}

/// The verdicts in a few words. The claims that hold are only counted.
fn summary(expectations: &[Expectation], goals: &[ExpectedGoal]) -> String {
    let others = expectations.iter().filter(|it| it.verdict != Expected::Held);
    let mut parts: Vec<_> =
        others.map(|it| format!("`{}` {}", it.name, it.verdict.words())).collect();
    let held = expectations.len() - parts.len();
    let result =
        |it: &ExpectedGoal| format!("`{}` {}", it.name.text, ExpectedGoal::word(it.is_reached));
    parts.extend(goals.iter().map(result));
    parts.extend((held > 0).then(|| format!("{} held", counted(held as u64, "claim"))));
    joined(&parts)
}
