//! The selection of the claims that a verification checks, with the verdicts that they have to get.

use std::path::Path;

use evc_base::{Diagnostic, codes};
use evc_config::{Expected, ExpectedGoal, Scenario, Suite, Word};
use evc_driver::config::Override;
use evc_reference::{Claim, NoClaim, Reference};

use super::reach;
use super::settings::{Question, Settings};
use crate::deployment::{Deployment, read};
use crate::error::{Diagnostics, Error, Result, claim_help};
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The reason for leaving out a claim that the configuration does not list.
const OTHERS_LISTED: &str = "`claims` in `[verify]` selects other claims";

/// The claims of a verification, and whether it is a test. The default is the claims that the
/// configuration lists, or else all claims, without expectations. A search for a goal ignores the
/// selection.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Selection {
    /// The claims or propositions that are checked instead of the default, if any are named.
    pub only: Vec<String>,
    /// Whether the answer says if the verdicts are those of `[verify.expect]`, where the
    /// configuration has that table.
    pub has_expectations: bool,
    scenario: Option<Scenario>,
    /// Whether the list `claims` of the configuration has no effect.
    ignores_list: bool,
}

/// A claim with the verdict that it has to get. Several claims can have the same name.
pub(super) struct Expectation {
    pub claim: Claim,
    pub name: String,
    pub verdict: Expected,
}

/// A selection, applied to a verification.
pub(super) struct Selected {
    /// The deployment with the parameters of the scenario, if there is one.
    pub deployment: Option<Deployment>,
    /// The settings with the failures of the scenario, and with each proposition that is named.
    pub settings: Settings,
    /// The claims, each with the verdict that it has to get; `None` for all claims.
    pub claims: Option<Vec<Expectation>>,
    /// The goals, each with the result that its search has to have.
    pub goals: Vec<ExpectedGoal>,
    /// Whether it is a scenario, which checks nothing but what it names.
    is_scenario: bool,
    /// The other claims.
    pub left_out: LeftOut,
    /// Whether the configuration states these verdicts.
    pub is_test: bool,
}

impl Selection {
    /// The reason for leaving out a claim, a scenario or a specification to which `only` does not
    /// apply.
    pub const OTHERS_SELECTED: &str = "`--only` selects other claims";

    /// All claims, whichever the configuration lists. Other commands than `evc verify` need that.
    pub(crate) fn all_claims() -> Self {
        Self { ignores_list: true, ..Self::default() }
    }

    /// The same selection in each scenario of a configuration that checks one of its claims, or a
    /// proposition that the settings name.
    pub fn scenarios(&self, deployment: &Deployment, settings: &Settings) -> Vec<Self> {
        let is_checked =
            |name: &String| matches!(&settings.question, Question::Claims(it) if it.contains(name));
        let is_named = |name: &String| self.only.contains(name) || is_checked(name);
        let is_selected = |it: &evc_config::Expectation| is_named(&it.claim.text);
        let all = deployment.configuration.suite.scenarios.iter();
        let wanted =
            all.filter(|it| self.only.is_empty() || it.expectations.iter().any(is_selected));
        wanted.map(|scenario| Self { scenario: Some(scenario.clone()), ..self.clone() }).collect()
    }

    /// The name of its scenario, if it has one.
    pub fn scenario(&self) -> Option<&str> {
        self.scenario.as_ref().map(|scenario| &*scenario.name)
    }

    /// Resolves the names, and lays the scenario below the settings.
    pub(super) fn apply(&self, deployment: &Deployment, settings: &Settings) -> Result<Selected> {
        let mut selected = Selected {
            deployment: None,
            settings: settings.clone(),
            claims: None,
            goals: Vec::new(),
            is_scenario: self.scenario.is_some(),
            left_out: LeftOut::default(),
            is_test: false,
        };
        let suite = &deployment.configuration.suite;
        let is_suite = self.scenario.is_some() || self.has_expectations && !suite.is_empty();
        let Question::Claims(checked) = &settings.question else { return Ok(selected) };
        let (only, others_selected) = self.chosen_names(suite);
        if only.is_empty() && !is_suite {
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
        let asked = [&only[..], checked].concat();
        reach::refuse_conditions(&deployment.analysis.hir, &asked)?;
        let listed = table.into_iter().flatten().map(|expectation| &expectation.claim.text);
        let named: Vec<String> = asked.iter().chain(listed).cloned().collect();
        let mut expectations = Vec::new();
        for claim in evc_sim::claims(reference, &named)? {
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
        let goals = suite.goals.iter().filter(|it| it.scenario.as_deref() == self.scenario());
        for goal in goals.filter(|_| is_suite) {
            if self.only.is_empty() {
                selected.goals.push(goal.clone());
            } else {
                let name = &goal.name.text;
                let omission = Omission::named(OmissionKind::Claim, [name], Self::OTHERS_SELECTED);
                selected.left_out.add(omission.accepted());
            }
        }
        selected.claims = Some(expectations);
        selected.is_test = is_suite;
        selected.settings.question = Question::Claims(named);
        Ok(selected)
    }

    /// The names that are checked instead of all claims, with the reason for leaving out the
    /// others. A scenario names its own claims, so the list of the configuration does not apply.
    fn chosen_names(&self, suite: &Suite) -> (Vec<String>, &'static str) {
        if !self.only.is_empty() || self.scenario.is_some() || self.ignores_list {
            return (self.only.clone(), Self::OTHERS_SELECTED);
        }
        (suite.claims.iter().map(|claim| claim.text.clone()).collect(), OTHERS_LISTED)
    }
}

impl Selected {
    /// The claims of each search; `None` for all claims. A violation ends a search, so each claim
    /// that has to be violated gets a search of its own.
    pub(super) fn searches(&self) -> Vec<Option<Vec<Claim>>> {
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
        // A search for a goal allows faults. So without claims, one search still looks for those.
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

/// Checks that each name in a suite is that of a claim, a proposition or a goal, as its verdict
/// requires, and that the list `claims` leaves out no claim of `[verify.expect]`.
fn check_names(suite: &Suite, reference: &Reference, deployment: &Deployment) -> Result {
    let tables = suite.expectations.iter().chain(suite.scenarios.iter().map(|it| &it.expectations));
    let hir = &deployment.analysis.hir;
    let error = |claim: &Word| {
        let error: NoClaim = reference.claim(&claim.text).err()?;
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, claim.span, error.to_string());
        let name = &claim.text;
        let help = if hir.condition(name).is_some() {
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
            errors.push(found.here(format!("cannot be `{}`", verdict.words())).help(help));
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
