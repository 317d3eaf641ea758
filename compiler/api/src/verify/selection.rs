//! The selection of the claims that a verification checks, with the verdicts that they have to get.

use std::path::Path;

use evc_base::{Diagnostic, codes};
use evc_config::{Expectation, Expected, Scenario, Suite};
use evc_driver::config::Override;
use evc_reference::{NoClaim, Reference};

use super::settings::{Question, Settings};
use crate::deployment::{Deployment, read};
use crate::error::{Diagnostics, Error, Result, claim_help};

/// The claims of a verification, and whether it is a test. The default is all claims, without
/// expectations. A search for a goal ignores the selection.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Selection {
    /// The claims or propositions that are checked instead of all claims, if any are named.
    pub only: Vec<String>,
    /// Whether the answer says if the verdicts are those of `[verify.expect]`, where the
    /// configuration has that table.
    pub has_expectations: bool,
    scenario: Option<Scenario>,
}

/// A selection, applied to a verification.
pub(super) struct Selected {
    /// The deployment with the parameters of the scenario, if there is one.
    pub deployment: Option<Deployment>,
    /// The settings with the failures of the scenario, and with each proposition that is named.
    pub settings: Settings,
    /// The names of the claims, each with the verdict that it has to get; `None` for all claims.
    pub claims: Option<Vec<(String, Expected)>>,
    /// Whether the configuration states these verdicts.
    pub is_test: bool,
}

impl Selection {
    /// The same selection in each scenario of a configuration that checks one of its claims, or a
    /// proposition that the settings name.
    pub fn scenarios(&self, deployment: &Deployment, settings: &Settings) -> Vec<Self> {
        let is_checked =
            |name: &String| matches!(&settings.question, Question::Claims(it) if it.contains(name));
        let is_named = |name: &String| self.only.contains(name) || is_checked(name);
        let is_selected = |it: &Expectation| self.only.is_empty() || is_named(&it.claim.text);
        let all = deployment.configuration.suite.scenarios.iter();
        let wanted = all.filter(|scenario| scenario.expectations.iter().any(is_selected));
        wanted.map(|scenario| Self { scenario: Some(scenario.clone()), ..self.clone() }).collect()
    }

    /// The name of its scenario, if it has one.
    pub fn scenario(&self) -> Option<&str> {
        self.scenario.as_ref().map(|scenario| &*scenario.name)
    }

    /// Resolves the names, and lays the scenario below the settings.
    pub(super) fn apply(&self, deployment: &Deployment, settings: &Settings) -> Result<Selected> {
        let mut selected =
            Selected { deployment: None, settings: settings.clone(), claims: None, is_test: false };
        let suite = &deployment.configuration.suite;
        let is_suite = self.scenario.is_some() || self.has_expectations && !suite.is_empty();
        let Question::Claims(checked) = &settings.question else { return Ok(selected) };
        if self.only.is_empty() && !is_suite {
            return Ok(selected);
        }
        let reference = &deployment.reference()?;
        check_names(suite, reference, deployment)?;
        let mut table = suite.expectations.as_ref().filter(|_| self.has_expectations);
        if let Some(scenario) = &self.scenario {
            table = Some(&scenario.expectations);
            selected.deployment = Some(with_parameters(deployment, scenario)?);
            selected.settings.search.failures =
                settings.search.failures.clone().or(&scenario.failures);
        }
        let expected = |name: &String| {
            let found = table?.iter().find(|expectation| expectation.claim.text == *name);
            found.map(|expectation| expectation.verdict)
        };
        let asked = [&self.only[..], checked].concat();
        let listed = table.into_iter().flatten().map(|expectation| &expectation.claim.text);
        let named: Vec<String> = asked.iter().chain(listed).cloned().collect();
        let claims = evc_sim::claims(reference, &named)?;
        let names = claims.into_iter().map(|claim| reference.name(claim));
        let names = names.filter(|name| self.only.is_empty() || asked.contains(name));
        let with_verdict = |name: String| {
            let verdict = expected(&name).or(self.scenario.is_none().then_some(Expected::Held))?;
            Some((name, verdict))
        };
        selected.claims = Some(names.filter_map(with_verdict).collect());
        selected.is_test = is_suite;
        selected.settings.question = Question::Claims(named);
        Ok(selected)
    }
}

impl Selected {
    /// The names of the claims of each search; `None` for all claims. A violation ends a search, so
    /// each claim that has to be violated gets a search of its own.
    pub(super) fn searches(&self) -> Vec<Option<Vec<String>>> {
        let Some(claims) = &self.claims else { return vec![None] };
        let (violated, others): (Vec<_>, Vec<_>) =
            claims.iter().partition(|(_, verdict)| *verdict == Expected::Violated);
        let mut searches: Vec<_> =
            violated.iter().map(|(name, _)| Some(vec![name.clone()])).collect();
        if searches.is_empty() || !others.is_empty() {
            searches.push(Some(others.iter().map(|(name, _)| name.clone()).collect()));
        }
        searches
    }
}

/// Checks that each name in the tables of a suite is that of a claim or a proposition.
fn check_names(suite: &Suite, reference: &Reference, deployment: &Deployment) -> Result {
    let tables = suite.expectations.iter().chain(suite.scenarios.iter().map(|it| &it.expectations));
    let error = |Expectation { claim, .. }: &Expectation| {
        let error: NoClaim = reference.claim(&claim.text).err()?;
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, claim.span, error.to_string());
        Some(found.here("not a claim").help(claim_help(&error)))
    };
    let errors: Vec<_> = tables.flatten().filter_map(error).collect();
    match errors.is_empty() {
        true => Ok(()),
        false => Err(Error::from(Diagnostics::new(&deployment.warnings().sources, errors))),
    }
}

/// A deployment with the parameters of a scenario. Its own overrides take precedence.
fn with_parameters(deployment: &Deployment, scenario: &Scenario) -> Result<Deployment> {
    let mut overrides = Vec::new();
    for (name, value) in &scenario.with {
        overrides.push(Override { name: name.text.clone(), value: value.as_str().to_owned() });
    }
    overrides.extend(deployment.configuration.overrides.iter().cloned());
    let path = Path::new(&deployment.config.file);
    let reading = read(&*deployment.files, deployment.analysis.clone(), path, &overrides)?;
    Deployment::new(deployment.files.clone(), reading)
}
