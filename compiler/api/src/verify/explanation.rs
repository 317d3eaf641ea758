//! Explains a run that a search has found.

use evc_base::{count_with_noun, join_with_and};
use evc_chart::sequence::{self, Chart};
use evc_hir::Hir;
use evc_reference::Claim;
use evc_reference::judge::{FalsePart, Violation};
use evc_verify::{End, FalseLemma, Found, Length};

use super::case::Case;
use super::covered::named;
use super::{emitted, reach};
use crate::error::Result;
use crate::style::Style;
use crate::verdicts::violation_facts;

/// The maximum number of events for which each step of a run is described.
const STEPS_EVENTS_MAX: u64 = 100;

/// Renders `chart` for a terminal, followed by a list of the effects of each step.
pub(super) fn render_chart_and_steps(chart: &Chart, style: &Style) -> String {
    let list = sequence::render_steps(&chart.folded(STEPS_EVENTS_MAX), &style.palette);
    format!("{}\n{list}", style.render_chart(chart))
}

/// Returns the sentence that says which `part` of `conclusion` is false at the end of a run. If
/// that is the whole conclusion, the sentence gives only the values, and is empty without any.
fn explain_final_state(part: &FalsePart, conclusion: &str, hir: &Hir) -> String {
    if part.text != conclusion {
        return format!("At the end, {}.\n", part.to_typed_text(hir));
    }
    if part.values.is_empty() {
        return String::new();
    }
    let values = part.values.iter();
    let values = values.map(|(term, it)| format!("`{term}` is {}", it.to_typed_text(term, hir)));
    format!("At the end, {}.\n", join_with_and(&Vec::from_iter(values)))
}

impl Case {
    /// Generates a Rust test from the counterexample, for a project that contains the specification
    /// as Rust. Returns `None` without a counterexample.
    ///
    /// # Errors
    /// If the specification cannot be compiled to Rust.
    pub fn rust_test(&self) -> Result<Option<String>> {
        let Some(found) = &self.findings.found else { return Ok(None) };
        let claim = found.claim.as_ref();
        let claim =
            claim.map(|(claim, _)| (self.reference.kind(*claim), self.reference.name(*claim)));
        let lemma = self.findings.false_lemma.as_ref().map(|lemma| ("lemma", lemma.name.clone()));
        let claim = claim.or(lemma);
        emitted::generate_rust_test(&self.scope.deployment, found, claim, &self.explain_run(found))
            .map(Some)
    }

    /// Returns the sentences that say why the run `found` is a counterexample, or how it reaches
    /// the goal.
    pub(super) fn explain_run(&self, found: &Found) -> String {
        match &found.claim {
            Some((_, violation)) if let Some(goal) = &self.goal => {
                reach::explain_reached_goal(goal, violation, found, self.reference.hir())
            }
            Some((claim, violation)) => self.explain_violation(*claim, violation, found),
            None if let Some(FalseLemma { name, words, facts, .. }) =
                &self.findings.false_lemma =>
            {
                let facts = if facts.is_empty() {
                    ""
                } else {
                    &format!("Here {}.\n", join_with_and(facts))
                };
                format!(
                    "This run violates the lemma `{name}`: {words}.\n{facts}Either the lemma is \
                     wrong, or further steps can violate a claim that rests on it.\n"
                )
            }
            None => {
                let fault = found.trace.records().iter().rev().find_map(|record| {
                    let fault = record.fault.as_ref().or(record.offer_fault.as_ref())?;
                    Some(format!("event {} at {}: {fault}", record.event, record.loc))
                });
                let fault = fault.expect("a run that violates no claim has a fault");
                let least = match found.length {
                    Length::Shortest => " No shorter run has a run-time error.",
                    Length::Needed => " No earlier step can be removed.",
                    Length::Any => "",
                };
                format!("This run ends with a run-time error in {fault}.{least}\n")
            }
        }
    }

    /// Explains how the run `found` violates `claim`: which events show the violation, and which
    /// part of the claim is false there.
    fn explain_violation(&self, claim: Claim, violation: &Violation, found: &Found) -> String {
        let name = self.reference.name(claim);
        let kind = self.reference.kind_in_words(claim);
        let hir = self.reference.hir();
        let facts = join_with_and(&violation_facts(violation, hir));
        let conclusion = self.reference.conclusion(claim);
        let steps = count_with_noun(found.choices.len() as u64, "step");
        let least = match (found.end, found.length) {
            (End::Repeated { .. }, _) => String::new(),
            (End::Any, _) if found.choices.is_empty() => " in its initial state".to_owned(),
            (_, Length::Shortest) if violation.disabled.is_some() && found.choices.len() == 1 => {
                "; every shorter run is allowed".to_owned()
            }
            (_, Length::Shortest) if violation.disabled.is_some() => {
                format!("; every run with fewer than {steps} is allowed")
            }
            (_, Length::Shortest) if found.choices.len() == 1 => "; no shorter run does".to_owned(),
            (_, Length::Shortest) => {
                format!("; no run with fewer than {steps} does")
            }
            (_, Length::Any) => String::new(),
            (_, Length::Needed) => "; no step can be removed from the run".to_owned(),
        };
        let mut part = violation.part.as_ref();
        let why = match found.end {
            _ if let Some((action, other)) = &violation.disabled => {
                format!("So `{action}` is not enabled in `{other}`.")
            }
            End::Any if let Some(own) = part.take_if(|part| part.definition.is_none()) => {
                format!("So {}.", own.to_typed_text(hir))
            }
            End::Any if let Some(own) = part.take() => {
                format!("So `{conclusion}` is false, because {}.", own.to_typed_text(hir))
            }
            End::Any => format!("So `{conclusion}` is false."),
            End::Over => {
                let but = if found.stopped.is_empty() { "" } else { " to the other nodes" };
                let so = match self.reference.is_convergence(claim) {
                    true if self.findings.postponed.is_empty() => {
                        format!("so nothing changes any more, but `{conclusion}` is false")
                    }
                    true => format!("and `{conclusion}` is false"),
                    false => format!("and `{conclusion}` is still false"),
                };
                format!("No message is in flight{but}, {so}.")
            }
            End::Repeated { steps, could_keep, .. } => {
                let repeats = match steps {
                    1 => "The last step repeats".to_owned(),
                    _ => format!("The last {steps} steps repeat"),
                };
                let (never, fulfilled) = if self.reference.is_convergence(claim) {
                    ("is false at some point of each repetition", "true for good")
                } else {
                    ("never becomes true", "true")
                };
                let others = match could_keep {
                    Some(true) => format!(
                        " At any point, other steps could make it {fulfilled}, but this run avoids \
                         them."
                    ),
                    Some(false) => format!(" No other steps could make it {fulfilled}."),
                    None => String::new(),
                };
                let rounds = if self.scope.deployment.configuration.forget.is_empty() {
                    ""
                } else {
                    " (apart from the data that `[verify.forget]` drops)"
                };
                format!("{repeats} forever{rounds}, and `{conclusion}` {never}.{others}")
            }
        };
        let facts = if facts.is_empty() { facts } else { format!("Here {facts}.\n") };
        let stops = match found.stopped.len() {
            0 => String::new(),
            1 => format!("{} stops for good. ", named(&found.stopped)),
            _ => format!("{} stop for good. ", named(&found.stopped)),
        };
        let what = match claim {
            Claim::Refinement(_) => {
                format!("This run is not allowed by the specification `{name}`{least}.")
            }
            // Most keywords of properties, such as `progress`, do not name a claim by themselves.
            Claim::Property(_) if kind != "invariant" => {
                format!("This run violates the {kind} property `{name}`{least}.")
            }
            _ => format!("This run violates the {kind} `{name}`{least}."),
        };
        let part = part.map(|part| explain_final_state(part, &conclusion, hir));
        let part = part.unwrap_or_default();
        let fairness =
            self.explain_starved_action(found.end) + &self.explain_postponed_actions(found.end);
        format!("{what}\n{facts}{stops}{why}\n{part}{fairness}")
    }

    /// Returns the sentence that names the enabled actions that the run never takes because they
    /// are not fair. It is empty if there are none.
    fn explain_postponed_actions(&self, end: End) -> String {
        let name = |id: &_| format!("`{}`", self.reference.hir().message_name(*id));
        let names: Vec<String> = self.findings.postponed.iter().map(name).collect();
        let enabled = match &names[..] {
            [] => return String::new(),
            [name] => format!("{name} is enabled, but is not"),
            _ => format!("{} are enabled, but none is", join_with_and(&names)),
        };
        let goes = if end == End::Over { "end here" } else { "go on like this" };
        format!("{enabled} a `fair action`, so the run may {goes}.\n")
    }

    /// Returns the sentence that names a fair action that the run's cycle starves. It is empty if
    /// there is none.
    fn explain_starved_action(&self, end: End) -> String {
        let End::Repeated { starved: Some(action), .. } = end else { return String::new() };
        let name = &self.reference.hir()[action].name;
        format!(
            "The action `{name}` is enabled again and again, but not continuously, so it need not \
             happen unless it is declared as a `strongly fair action`.\n"
        )
    }
}
