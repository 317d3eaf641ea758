//! Tests a program against the steps that its node takes in a state-space search of the
//! specification.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{count_with_noun, join_with_and};
use evc_config::Failures;
use evc_conform::Model;
use evc_conform::drive::{Coverage, Driver, Outcome};
use evc_interp::Message;
use evc_runtime::{Loc, stack};
use evc_verify::SearchedSteps;
use serde::Serialize;

use super::difference::{Difference, Schedule, json_verdict, protocol_error};
use super::histories::{History, NodeHistories, Purpose};
use super::questions::{Questions, json_parameters};
use crate::answer::Answer;
use crate::conform::subject::Subject;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::json::{self, Raw};
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::style::Style;
use crate::verify;

/// The maximum number of histories that are sent to a program. That many take a few minutes.
const HISTORIES_MAX: usize = 200_000;

/// The result of verifying a specification's claims and then comparing a program with the
/// specification's steps.
pub struct Searched {
    verification: verify::Report,
    comparison: Comparison,
    /// What the verification or the comparison has not covered.
    left_out: LeftOut,
}

enum Comparison {
    /// The specification violates a claim, so it cannot serve as the reference for a program.
    Skipped,
    Followed {
        summary: String,
        counts: Counts,
        questions: Questions,
    },
    Differed(Box<Difference>),
}

/// The number of histories played for each purpose.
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

/// Verifies a specification, and then tests a program on each step that `nodes` take in the
/// specification's runs. `failures` override those of the configuration. `ask` passes a line of
/// JSON to the program, and returns its answer or the reason why there is none.
///
/// # Errors
/// If a node does not exist, has no event or takes an action, or if the program does not answer as
/// it has to.
pub fn verify_and_test_program(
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

        let mut settings = verify::Settings { ignores_list: true, ..verify::Settings::default() };
        settings.search.failures = failures.clone();
        let verification = verify::verify(deployment, &settings, host)?;
        let mut left_out = verification.left_out().clone();
        if verification.answer() == Answer::No {
            let reason = "the specification itself fails verification";
            left_out.add(Omission::described(OmissionKind::Run, "the program", reason));
            return Ok(Searched { verification, comparison: Comparison::Skipped, left_out });
        }

        let searched = verify::collect_node_steps(
            &subject.deployment,
            &subject.system,
            &nodes,
            failures,
            host,
        )?;
        let requests = received_messages(&subject.model, &searched.steps)?;
        subject.model.allow_requests(requests);
        let restart_message = subject.model.restart_message();
        let sources = NodeHistories::for_all_nodes(&searched, restart_message.as_ref());
        let length_max = sources.iter().map(NodeHistories::length_max).max().unwrap_or(0);
        let mut histories = (1..=length_max).flat_map(|length| {
            sources.iter().flat_map(move |source| source.histories_of_length(length))
        });

        let parameters = json_parameters(deployment);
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
                driver.play_history(&events).map_err(|it| protocol_error(it, Schedule::Search))?;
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
            let reason = format!("evc tests at most {HISTORIES_MAX} histories");
            missing_steps.add(Omission::described(
                OmissionKind::Run,
                "the longer histories",
                reason,
            ));
        }
        left_out.add_all(&missing_steps);
        for source in sources.iter().filter(|source| !source.has_restarts()) {
            let description = format!("the restarts of `{}`", source.node());
            let reason =
                "a restart can change the node's state, and the configuration allows no restart";
            left_out.add(Omission::described(OmissionKind::Run, description, reason).accepted());
        }
        let uncompared = coverage.uncompared_states(&subject.model);
        let reason = "the program's answers do not report the whole value under the key `state`";
        left_out.add(Omission::named(OmissionKind::State, uncompared, reason).accepted());
        let is_whole = missing_steps.answer() == Answer::Yes;
        let summary =
            success_summary(deployment, &nodes, counts, is_whole) + &searched.clause_on_bound;
        let comparison = Comparison::Followed {
            summary,
            counts,
            questions: Questions::from_coverage(&coverage),
        };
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

/// Returns the last line of the report for a program that followed all histories. `is_whole` says
/// whether the histories covered all searched steps.
fn success_summary(
    deployment: &Deployment,
    nodes: &BTreeSet<Loc>,
    counts: Counts,
    is_whole: bool,
) -> String {
    let names: Vec<String> = nodes.iter().map(Loc::to_string).collect();
    format!(
        "{}: the program matches the specification of {} in {} ({}), in {} from a state reached \
         by another path, and in {} after a restart",
        deployment.name(),
        join_with_and(&names),
        count_with_noun(counts.transitions, "local transition"),
        if is_whole { "all that were searched" } else { "but there are more" },
        count_with_noun(counts.second_steps, "step"),
        count_with_noun(counts.after_restart, "step")
    )
}

impl Searched {
    /// Returns [`Answer::Yes`] if all claims are verified and the program followed all steps.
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

    /// Renders the report on the claims as text, followed by the report on the program.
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

    /// Returns the report as one line of JSON. The manual describes the fields.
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
            verdict: json_verdict(self.answer()),
            summary: String::new(),
            reason: None,
            questions: None,
            histories: None,
            verification: json::raw_json(self.verification.json().trim_end()),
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
        json::report_line("drive", self.answer(), &self.left_out, &details)
    }
}
