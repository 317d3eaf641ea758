//! Compares the verdicts of a verification with the verdicts that its configuration expects.

use evc_base::{count_with_noun, join_with_and};
use evc_config::{Expected, ExpectedGoal};
use evc_verify::Status;

use super::case::Case;
use super::omissions::{self, weakest_status};
use super::selection::Expectation;
use super::text::verdict_name;
use crate::answer::Answer;
use crate::left_out::LeftOut;

/// The result of comparing actual with expected verdicts.
pub(super) struct Comparison {
    /// [`Answer::Unknown`] if the searches have left open whether an expectation is right.
    pub answer: Answer,
    /// The result, in words.
    pub words: String,
}

impl Comparison {
    /// Compares the verdicts in `cases` with the `expectations` for claims and with the expected
    /// `goals`. Unless an expectation is refuted, `left_out` determines the answer.
    pub(super) fn check_expectations(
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
            let expected = ExpectedGoal::result_name(*is_reached);
            match omissions::combined_answer(own.expect("each selected goal has a search")) {
                Answer::Unknown => {
                    undecided
                        .push(format!("the search has not decided whether `{name}` is {expected}"));
                }
                answer if (answer == Answer::Yes) == *is_reached => {}
                Answer::Yes | Answer::No => {
                    let found = ExpectedGoal::result_name(!is_reached);
                    refuted.push(format!("`{name}` is `{found}`, but `{expected}` was expected"));
                }
            }
        }
        for Expectation { claim, name, verdict } in expectations {
            let status = weakest_status(cases, *claim);
            let found = verdict_name(status);
            if found == verdict.as_str() {
                continue;
            }
            let words = format!(
                "`{name}` has the verdict `{found}`, but `{}` was expected",
                verdict.as_str()
            );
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
            return Self::new(
                Answer::Yes,
                "as expected",
                vec![summarise_expectations(expectations, goals)],
            );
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

/// Describes a counterexample of `case` that violates no claim: a false lemma or a run-time error.
/// Returns `None` if there is no such counterexample.
fn failure_without_claim(case: &Case) -> Option<&'static str> {
    let found = case.findings.found.as_ref()?;
    if case.findings.false_lemma.is_some() {
        Some("a lemma is false")
    } else if found.claim.is_none() {
        Some("a step has a run-time error")
    } else {
        None
    }
}

/// Summarises the expected verdicts in one phrase. Claims that hold are only counted; other claims
/// and goals are named.
fn summarise_expectations(expectations: &[Expectation], goals: &[ExpectedGoal]) -> String {
    let others = expectations.iter().filter(|it| it.verdict != Expected::Held);
    let describe = |Expectation { name, verdict, .. }: &Expectation| {
        if *verdict == Expected::NoViolationFound {
            format!("`{name}` has the verdict `{}`", verdict.as_str())
        } else {
            format!("`{name}` is {}", verdict.as_str())
        }
    };
    let mut parts: Vec<_> = others.map(describe).collect();
    let held = expectations.len() - parts.len();
    let result = |it: &ExpectedGoal| {
        format!("`{}` is {}", it.name.text, ExpectedGoal::result_name(it.is_reached))
    };
    parts.extend(goals.iter().map(result));
    parts.extend((held > 0).then(|| format!("{} held", count_with_noun(held as u64, "claim"))));
    join_with_and(&parts)
}
