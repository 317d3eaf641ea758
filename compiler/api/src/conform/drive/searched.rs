//! A program takes the steps that its stand-in takes in a search.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{counted, joined};
use evc_config::Failures;
use evc_conform::Model;
use evc_conform::drive::{Coverage, Driver, Outcome};
use evc_interp::Message;
use evc_runtime::{Loc, stack};
use evc_verify::SearchedSteps;
use serde::Serialize;

use super::difference::{Difference, Schedule, broken, verdict};
use super::histories::{History, NodeHistories, Purpose};
use super::questions::{Questions, parameters};
use crate::answer::Answer;
use crate::conform::subject::Subject;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::json::{self, Raw};
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::style::Style;
use crate::verify;

/// The greatest number of histories that a program gets. They take some minutes.
const HISTORIES_MAX: usize = 200_000;

/// The verdicts on the claims of a specification, and the comparison of a program with its steps.
pub struct Searched {
    verification: verify::Report,
    comparison: Comparison,
    /// What the verification or the comparison has not covered.
    left_out: LeftOut,
}

enum Comparison {
    /// The specification violates a claim, so its steps are no standard for a program.
    Skipped,
    Followed {
        summary: String,
        counts: Counts,
        questions: Questions,
    },
    Differed(Box<Difference>),
}

/// The numbers of the histories, by their purposes.
#[derive(Clone, Copy, Default, Serialize)]
struct Counts {
    transitions: u64,
    second_steps: u64,
    after_restart: u64,
}

impl Counts {
    fn add(&mut self, purpose: Purpose) {
        match purpose {
            Purpose::Transition => self.transitions += 1,
            Purpose::OtherSender => {}
            Purpose::SecondStep => self.second_steps += 1,
            Purpose::AfterRestart => self.after_restart += 1,
        }
    }
}

/// Verifies a specification, and lets a program take each step that some nodes take in its runs.
/// `failures` take precedence over those of the configuration. `ask` passes a line of JSON to the
/// program, and returns its answer or the reason why there is none.
///
/// # Errors
/// If a node does not exist, has no event or takes an action, or if the program does not answer as
/// it has to.
pub fn searched(
    deployment: &Deployment,
    nodes: &[String],
    failures: &Failures,
    host: &dyn Host,
    mut ask: impl FnMut(&str) -> Result<String, String> + Send,
) -> Result<Searched> {
    stack::ample_once(|| {
        let mut subject = Subject::new(deployment, host)?;
        let nodes = nodes.iter().map(|name| subject.model.node(name).map_err(Error::input));
        let nodes: BTreeSet<Loc> = nodes.collect::<Result<_>>()?;
        if nodes.is_empty() {
            return Err(Error::input("expected a node that the program replaces, found none"));
        }

        let mut settings = verify::Settings::default();
        settings.search.failures = failures.clone();
        let verification = verify::verify_all_claims(deployment, &settings, host)?;
        let mut left_out = verification.left_out().clone();
        if verification.answer() == Answer::No {
            let reason = "the specification itself does not hold";
            left_out.add(Omission::described(OmissionKind::Run, "the program", reason));
            return Ok(Searched { verification, comparison: Comparison::Skipped, left_out });
        }

        let searched =
            verify::searched_steps(&subject.deployment, &subject.system, &nodes, failures, host)?;
        let requests = received_messages(&subject.model, &searched.steps)?;
        subject.model.allow_requests(requests);
        let restart_message = subject.model.restart_message();
        let sources = NodeHistories::of_all_nodes(&searched, restart_message.as_ref());
        let length_max = sources.iter().map(NodeHistories::length_max).max().unwrap_or(0);
        let mut histories = (1..=length_max)
            .flat_map(|length| sources.iter().flat_map(move |source| source.of_length(length)));

        let parameters = parameters(deployment);
        let mut coverage = Coverage::default();
        let mut counts = Counts::default();
        for History { node, events, purpose } in histories.by_ref().take(HISTORIES_MAX) {
            counts.add(purpose);
            let mut driver = Driver {
                model: &subject.model,
                node,
                parameters: &parameters,
                tick_ms: 0,
                ask: &mut ask,
                coverage,
            };
            let outcome =
                driver.play_history(&events).map_err(|it| broken(it, Schedule::Search))?;
            if let Outcome::Differed(found) = outcome {
                let difference = Difference::new(&found, Schedule::Search, &subject, true);
                left_out.add_all(&difference.left_out());
                let comparison = Comparison::Differed(difference.into());
                return Ok(Searched { verification, comparison, left_out });
            }
            coverage = driver.coverage;
        }

        let mut missing_steps = searched.left_out.clone();
        if histories.next().is_some() {
            let reason = format!("evc plays at most {HISTORIES_MAX}");
            missing_steps.add(Omission::described(
                OmissionKind::Run,
                "the longer histories",
                reason,
            ));
        }
        left_out.add_all(&missing_steps);
        for source in sources.iter().filter(|source| !source.has_restarts()) {
            let description = format!("the restarts of `{}`", source.node());
            let reason = "they change its state, and the configuration has none";
            left_out.add(Omission::described(OmissionKind::Run, description, reason).accepted());
        }
        let uncompared = coverage.uncompared_states(&subject.model);
        let reason = "the answers do not show all of `state`";
        left_out.add(Omission::named(OmissionKind::State, uncompared, reason).accepted());
        let summary = summary(deployment, &nodes, counts, missing_steps.is_empty());
        let comparison =
            Comparison::Followed { summary, counts, questions: Questions::of(&coverage) };
        Ok(Searched { verification, comparison, left_out })
    })
}

/// Returns the messages that the nodes receive in their steps.
///
/// # Errors
/// If a node receives none, or takes an action.
fn received_messages(model: &Model, steps: &SearchedSteps) -> Result<BTreeSet<(Loc, Message)>> {
    let mut all = BTreeSet::new();
    for (node, cover) in &steps.covers {
        if cover.transitions.is_empty() {
            let help =
                "add `[[messages]]` or `[[clients]]` to the configuration, or choose another node";
            return Err(Error::input(format!("`{node}` has no event in the search")).help(help));
        }
        for message in cover.steps.iter().flat_map(BTreeMap::keys) {
            if model.is_action(message) {
                let name = model.name_of(message);
                let problem = format!(
                    "`{node}` takes the action `{name}`, and evc cannot make a program take an action"
                );
                return Err(Error::input(problem).help("use `--schedule random` for this node"));
            }
            all.insert((*node, message.clone()));
        }
    }
    Ok(all)
}

/// Returns the last line of the report on a program that has followed all histories.
fn summary(
    deployment: &Deployment,
    nodes: &BTreeSet<Loc>,
    counts: Counts,
    is_whole: bool,
) -> String {
    let names: Vec<String> = nodes.iter().map(Loc::to_string).collect();
    format!(
        "{}: the program follows it as {} in {}, {}; {}; {} after a restart",
        deployment.name(),
        joined(&names),
        counted(counts.transitions, "local transition"),
        if is_whole { "all that were searched" } else { "but there are more" },
        counted(counts.second_steps, "second step"),
        counts.after_restart
    )
}

impl Searched {
    /// [`Answer::Yes`] if all claims are verified, and the program has followed all steps.
    pub fn answer(&self) -> Answer {
        match &self.comparison {
            Comparison::Skipped => Answer::No,
            Comparison::Differed(difference) if difference.answer() == Answer::No => Answer::No,
            Comparison::Differed(_) | Comparison::Followed { .. } => {
                self.verification.answer().max(self.left_out.answer())
            }
        }
    }

    /// Returns the report on the claims.
    pub fn verification(&self) -> &verify::Report {
        &self.verification
    }

    /// Returns the shortest history in which the program differs, if there is one.
    pub fn difference(&self) -> Option<&Difference> {
        let Comparison::Differed(difference) = &self.comparison else { return None };
        Some(difference)
    }

    /// Returns what the verification or the comparison has not covered.
    pub fn left_out(&self) -> &LeftOut {
        &self.left_out
    }

    /// Returns the report on the claims, and then that on the program.
    pub fn text(&self, style: &Style) -> String {
        // The first report lists its own omissions.
        let mut further = LeftOut::default();
        for omission in self.left_out.omissions() {
            if !self.verification.left_out().omissions().contains(omission) {
                further.add(omission.clone());
            }
        }
        let of_claims = self.verification.text(style);
        let of_program = match &self.comparison {
            Comparison::Skipped => return further.above_last_line(&of_claims, style),
            Comparison::Followed { summary, questions, .. } => {
                format!("{}{summary}\n", questions.text())
            }
            Comparison::Differed(difference) => difference.text(style),
        };
        format!("{of_claims}\n{}", further.above_last_line(&of_program, style))
    }

    /// Returns the report as one line of JSON. The manual describes the members.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            verdict: &'a str,
            summary: String,
            reason: Option<&'a str>,
            questions: Option<&'a Questions>,
            histories: Option<Counts>,
            verification: Raw,
        }
        let mut details = Details {
            verdict: verdict(self.answer()),
            summary: String::new(),
            reason: None,
            questions: None,
            histories: None,
            verification: json::raw(self.verification.json().trim_end()),
        };
        match &self.comparison {
            Comparison::Skipped => {
                let text = self.verification.to_string();
                details.verdict = "violated";
                text.lines().last().expect("a report has a line").clone_into(&mut details.summary);
            }
            Comparison::Followed { summary, counts, questions } => {
                details.summary.clone_from(summary);
                details.questions = Some(questions);
                details.histories = Some(*counts);
            }
            Comparison::Differed(difference) => {
                details.summary = difference.summary();
                details.reason = Some(difference.reason());
            }
        }
        json::line("drive", self.answer(), &self.left_out, &details)
    }
}
