//! Selects the claims that a verification checks, and their expected verdicts.

use std::path::Path;

use evc_base::{Diagnostic, codes};
use evc_config::{Expected, ExpectedGoal, Scenario, Suite, Word};
use evc_driver::config::Override;
use evc_reference::{Claim, NoClaim, Reference};

use super::reach;
use super::settings::{Question, Settings};
use crate::deployment::{Deployment, load_configuration};
use crate::error::{Diagnostics, Error, Result, claim_help};
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The reason for leaving out a claim that the configuration does not list.
const OTHERS_LISTED: &str = "`claims` in `[verify]` selects other claims";

/// The reason given for a claim, scenario or specification that [`Settings::only`] does not select.
pub const OTHERS_SELECTED: &str = "`--only` selects other claims";

/// A claim with its expected verdict. Several claims can have the same name.
pub(super) struct Expectation {
    pub claim: Claim,
    pub name: String,
    pub verdict: Expected,
}

/// The claims, goals and settings to verify.
pub(super) struct Selected<'a> {
    /// The deployment with the parameters of the scenario, if there is one.
    pub deployment: Option<Deployment>,
    /// The settings, extended by the scenario's failures and by all named propositions.
    pub settings: Settings<'a>,
    /// The selected claims with their expected verdicts; `None` selects all claims.
    pub claims: Option<Vec<Expectation>>,
    /// The goals, each with the expected result of its search.
    pub goals: Vec<ExpectedGoal>,
    /// Whether a scenario is verified. A scenario checks only what it names.
    is_scenario: bool,
    /// The claims that are not selected.
    pub left_out: LeftOut,
    /// Whether the configuration states the expected verdicts.
    pub is_test: bool,
}

impl<'a> Settings<'a> {
    /// Returns a copy of these settings for each scenario of the configuration. If `only` names
    /// claims, it keeps only the scenarios that check one of them or a proposition of the question.
    pub fn scenarios(&self, deployment: &Deployment) -> Vec<Self> {
        let is_checked =
            |name: &String| matches!(&self.question, Question::Claims(it) if it.contains(name));
        let is_named = |name: &String| self.only.contains(name) || is_checked(name);
        let is_selected = |it: &evc_config::Expectation| is_named(&it.claim.text);
        let all = deployment.configuration.suite.scenarios.iter();
        let wanted =
            all.filter(|it| self.only.is_empty() || it.expectations.iter().any(is_selected));
        wanted.map(|scenario| Self { scenario: Some(scenario.clone()), ..self.clone() }).collect()
    }

    /// The name of the scenario, if one is verified.
    pub fn scenario(&self) -> Option<&str> {
        self.scenario.as_ref().map(|scenario| &*scenario.name)
    }

    /// Resolves the selected names to claims and goals, and applies the scenario. The other
    /// settings take precedence over the scenario.
    pub(super) fn select(&self, deployment: &Deployment) -> Result<Selected<'a>> {
        let mut selected = Selected {
            deployment: None,
            settings: self.clone(),
            claims: None,
            goals: Vec::new(),
            is_scenario: self.scenario.is_some(),
            left_out: LeftOut::default(),
            is_test: false,
        };
        let suite = &deployment.configuration.suite;
        let is_suite = self.scenario.is_some() || self.has_expectations && !suite.is_empty();
        let Question::Claims(checked) = &self.question else { return Ok(selected) };
        let (only, others_selected) = self.chosen_names(suite);
        if only.is_empty() && !is_suite {
            return Ok(selected);
        }
        let reference = &deployment.reference()?;
        check_suite_names(suite, reference, deployment)?;
        let mut table = if self.has_expectations { suite.expectations.as_ref() } else { None };
        if let Some(scenario) = &self.scenario {
            table = Some(&scenario.expectations);
            selected.deployment = Some(with_scenario_parameters(deployment, scenario)?);
            selected.settings.search.failures = self.search.failures.clone().or(&scenario.failures);
        }
        let expected = |name: &String| {
            let found = table?.iter().find(|expectation| expectation.claim.text == *name);
            found.map(|expectation| expectation.verdict)
        };
        let asked = [&only[..], checked].concat();
        reach::reject_condition_names(&deployment.analysis.hir, &asked)?;
        let listed = table.into_iter().flatten().map(|expectation| &expectation.claim.text);
        let named: Vec<String> = asked.iter().chain(listed).cloned().collect();
        let mut expectations = Vec::new();
        for claim in evc_sim::claims_including_named(reference, &named)? {
            let name = reference.name(claim);
            let verdict = expected(&name).or(self.scenario.is_none().then_some(Expected::Held));
            let reason = match verdict {
                Some(verdict) if only.is_empty() || asked.contains(&name) => {
                    expectations.push(Expectation { claim, name, verdict });
                    continue;
                }
                Some(_) => others_selected,
                None => "a scenario checks only the claims in its `expect`",
            };
            selected.left_out.add(Omission::named(OmissionKind::Claim, [name], reason).accepted());
        }
        if is_suite {
            for goal in suite.goals.iter().filter(|it| it.scenario.as_deref() == self.scenario()) {
                if self.only.is_empty() {
                    selected.goals.push(goal.clone());
                } else {
                    let name = &goal.name.text;
                    let omission = Omission::named(OmissionKind::Claim, [name], OTHERS_SELECTED);
                    selected.left_out.add(omission.accepted());
                }
            }
        }
        selected.claims = Some(expectations);
        selected.is_test = is_suite;
        selected.settings.question = Question::Claims(named);
        Ok(selected)
    }

    /// Returns the names to check instead of all claims, and the reason for leaving out the other
    /// claims. A scenario names its own claims, so the configuration's list does not apply to it.
    fn chosen_names(&self, suite: &Suite) -> (Vec<String>, &'static str) {
        if !self.only.is_empty() || self.scenario.is_some() || self.ignores_list {
            return (self.only.clone(), OTHERS_SELECTED);
        }
        (suite.claims.iter().map(|claim| claim.text.clone()).collect(), OTHERS_LISTED)
    }
}

impl Selected<'_> {
    /// Groups the claims into searches; `None` means all claims. A violation ends a search, so each
    /// claim that is expected to be violated gets its own search.
    pub(super) fn claims_per_search(&self) -> Vec<Option<Vec<Claim>>> {
        let Some(expectations) = &self.claims else { return vec![None] };
        let mut searches = Vec::new();
        let mut others = Vec::new();
        for Expectation { claim, verdict, .. } in expectations {
            if *verdict == Expected::Violated {
                searches.push(Some(vec![*claim]));
            } else {
                others.push(*claim);
            }
        }
        // A search for a goal allows run-time errors. So even without claims, one search is added
        // to look for them.
        let has_only_goals = self.is_scenario && !self.goals.is_empty();
        if searches.is_empty() && !has_only_goals || !others.is_empty() {
            searches.push(Some(others));
        }
        searches
    }

    /// Returns the verdicts that the configuration states, if the verification is a test.
    pub(super) fn expectations(&self) -> Option<&[Expectation]> {
        if self.is_test { self.claims.as_deref() } else { None }
    }
}

/// Checks that each name in `suite` denotes a claim, a proposition or a goal, as its expected
/// verdict requires. Also checks that the list `claims` contains every claim of `[verify.expect]`.
fn check_suite_names(suite: &Suite, reference: &Reference, deployment: &Deployment) -> Result {
    let tables = suite.expectations.iter().chain(suite.scenarios.iter().map(|it| &it.expectations));
    let hir = &deployment.analysis.hir;
    let error = |claim: &Word| {
        let error: NoClaim = reference.claim(&claim.text).err()?;
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, claim.span, error.to_string());
        let name = &claim.text;
        let help = if hir.find_condition(name).is_some() {
            format!("a condition claims nothing: write `{name} = \"reached\"` in `[verify.expect]`")
        } else {
            claim_help(&error)
        };
        Some(found.here("not a claim").help(help))
    };
    let mut errors: Vec<_> = suite.claims.iter().filter_map(error).collect();
    for evc_config::Expectation { claim, verdict } in tables.flatten() {
        let name = &claim.text;
        if reference.claim(name).is_err() && reach::is_goal(hir, name) {
            let message = format!("`{name}` is something that happens in a run, not a claim");
            let found = Diagnostic::error(codes::CONFIG_SYNTAX, claim.span, message);
            let help = format!("write `{name} = \"reached\"` or `{name} = \"unreachable\"`");
            errors.push(found.here(format!("cannot be `{}`", verdict.as_str())).help(help));
        } else {
            errors.extend(error(claim));
        }
    }
    errors.extend(suite.goals.iter().filter_map(|goal| reach::error_in_expectation(hir, goal)));
    for evc_config::Expectation { claim, .. } in suite.expectations.iter().flatten() {
        let name = &claim.text;
        let is_listed = suite.claims.is_empty() || suite.claims.iter().any(|it| it.text == *name);
        if !is_listed && reference.claim(name).is_ok() {
            let message = format!("a verdict is expected of `{name}`, but `claims` leaves it out");
            let found = Diagnostic::error(codes::CONFIG_SYNTAX, claim.span, message);
            errors.push(found.here("never checked").help(format!("add `\"{name}\"` to `claims`")));
        }
    }
    if errors.is_empty() {
        Ok(())
    } else {
        Err(Error::from(Diagnostics::new(&deployment.warnings().sources, errors)))
    }
}

/// Reloads `deployment` with the parameters of `scenario`. The deployment's own overrides take
/// precedence.
fn with_scenario_parameters(deployment: &Deployment, scenario: &Scenario) -> Result<Deployment> {
    let mut overrides = Vec::new();
    for (name, value) in &scenario.with {
        overrides.push(Override { name: name.text.clone(), value: value.as_str().to_owned() });
    }
    overrides.extend(deployment.configuration.overrides.iter().cloned());
    let path = Path::new(&deployment.config.file);
    let reading =
        load_configuration(&*deployment.files, deployment.analysis.clone(), path, &overrides)?;
    Deployment::new(deployment.files.clone(), reading)
}
