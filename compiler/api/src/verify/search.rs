//! Searches for runs that violate the claims of a specification.

use std::path::PathBuf;

use evc_deployment::advice::Advice;
use evc_reference::{Claim, Reference};
use evc_runtime::remote::Remote;
use evc_runtime::stack;
use evc_search::Delays;
use evc_verify::{Engines, Findings, Lemmas, Scope, Share, Supervisor, Unhandled, VerifyError};

use super::case::Case;
use super::lemmas::ProofFile;
use super::omissions::{self, Demand};
use super::report::Report;
use super::selection::Selection;
use super::settings::{Engine, Question, Settings, Task, scope};
use crate::advice;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Error, Result};
use crate::host::{Host, with_generated};
use crate::specification::lower;

/// Checks the claims of a specification in every reachable state, or looks for a run to a goal.
///
/// # Errors
/// If the settings do not fit the deployment, or the specification cannot be compiled.
pub fn verify(deployment: &Deployment, settings: &Settings, host: &dyn Host) -> Result<Report> {
    verify_each(deployment, settings, host, |_| Ok(()))
}

/// Like [`verify`], for other commands: it ignores `claims` and `bound` in `[verify]`.
pub(crate) fn verify_all_claims(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
) -> Result<Report> {
    verify_selected(&deployment.without_bound(), settings, &Selection::all_claims(), host, |_| {
        Ok(())
    })
}

/// Like [`verify`], and calls `show` with each case as soon as its search has ended.
///
/// # Errors
/// Also those of `show`.
pub fn verify_each(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    show: impl FnMut(&Case) -> Result + Send,
) -> Result<Report> {
    verify_selected(deployment, settings, &Selection::default(), host, show)
}

/// Like [`verify_each`], for some of the claims, or with the verdicts that they have to get.
///
/// # Errors
/// Also if the selection or the configuration names something that is not a claim.
pub fn verify_selected(
    deployment: &Deployment,
    settings: &Settings,
    selection: &Selection,
    host: &dyn Host,
    show: impl FnMut(&Case) -> Result + Send,
) -> Result<Report> {
    search_cases(deployment, settings, selection, None, host, show)
}

/// Like [`verify_selected`], with mixed runs that take a trace as advice, and without another
/// search. Half of the runs resume all steps of the trace that are possible, and half a random
/// prefix of them. A run of real nodes has one file for each program.
///
/// # Errors
/// Also if the settings have an upgrade, or the trace is that of another specification.
pub fn follow(
    deployment: &Deployment,
    settings: &Settings,
    selection: &Selection,
    trace: &[PathBuf],
    host: &dyn Host,
    show: impl FnMut(&Case) -> Result + Send,
) -> Result<Report> {
    if settings.upgrade.is_some() {
        return Err(Error::environment("a trace does not say when nodes turn to a new version")
            .help("leave out `--from` or `--follow`"));
    }
    let mut settings = settings.clone();
    settings.search.route = None;
    settings.search.mixing.share = Share::All;
    // A bound could cut the trace short, and its mistake would then seem to be mended.
    search_cases(&deployment.without_bound(), &settings, selection, Some(trace), host, show)
}

/// Reads the trace that mixed runs follow, and lets its requests arrive in a scope.
fn read_advice(
    trace: &[PathBuf],
    deployment: &Deployment,
    scope: &mut Scope,
    host: &dyn Host,
) -> Result<Advice> {
    let mut advice = advice::read(trace, deployment, host)?;
    // A scope with timed delays cannot have clients.
    if scope.bounds.network.delays != Delays::Timed {
        let program = scope.deployment.program(&lower(&scope.deployment.analysis)?)?;
        advice.add_clients(&mut scope.deployment, &program.schema())?;
    }
    Ok(advice)
}

/// Searches with one set of liars after the other. Mixed runs follow the trace, if there is one.
fn search_cases(
    deployment: &Deployment,
    settings: &Settings,
    selection: &Selection,
    trace: Option<&[PathBuf]>,
    host: &dyn Host,
    mut show: impl FnMut(&Case) -> Result + Send,
) -> Result<Report> {
    stack::ample_once(|| {
        let selected = selection.apply(deployment, settings)?;
        let deployment = selected.deployment.as_ref().unwrap_or(deployment);
        let settings = &selected.settings;
        let mut task = settings.resolve(deployment, host)?;
        let advice = trace.map(|trace| read_advice(trace, deployment, &mut task.scope, host));
        let advice = advice.transpose()?;
        let supervisor = host.supervisor(&task.scope.bounds);
        let search = |task: &Task, scope: Scope, wanted: Option<&[Claim]>| -> Result<Case> {
            supervisor.resume();
            let reference = scope.deployment.reference()?;
            let mut claims = task.claims(&reference)?;
            let count = claims.len();
            claims.retain(|claim| wanted.is_none_or(|wanted| wanted.contains(claim)));
            // A draft of a proof must not change the verdict of an exhaustive search.
            let checks_lemmas = scope.bounds.mixing.share == Share::All
                && advice.is_none()
                && task.goal.is_none()
                && claims.len() == count
                && scope.upgrade.is_none();
            let proof = || ProofFile::of(&scope.deployment, &*deployment.files, host);
            let proof = checks_lemmas.then(proof).flatten();
            let lemmas = proof.as_ref().map(|proof| proof as &dyn Lemmas);
            let mixed = MixedInput { lemmas, advice: advice.as_ref() };
            let engine = settings.engine;
            let findings =
                find_with(&scope, &reference, &claims, mixed, engine, &*supervisor, host)?;
            supervisor.pause();
            let goal = task.goal().map(str::to_owned);
            let upgrade = settings.upgrade.clone();
            Ok(Case { scope, reference, findings, goal, upgrade, is_last: false })
        };
        let goals = &selected.goals[..];
        let verdicts = |expectations| Demand::Verdicts { expectations, goals };
        let demand = selected.expectations().map_or(Demand::AllRuns, verdicts);
        let sets_of_liars = task.scope.liars.len();
        let mut goal_tasks = Vec::new();
        for goal in goals {
            let question = Question::Reach(goal.name.text.clone());
            goal_tasks.push(Settings { question, ..settings.clone() }.resolve(deployment, host)?);
        }
        let mut searches: Vec<_> = goal_tasks.iter().map(|task| (task, None)).collect();
        searches.extend(selected.searches().into_iter().map(|wanted| (&task, wanted)));
        let mut left_out = selected.left_out.clone();
        let mut cases = Vec::new();
        for (number, (task, wanted)) in (1..).zip(&searches) {
            let mut same_claims = Vec::new();
            for scope in task.scope.cases() {
                let mut case = search(task, scope, wanted.as_deref())?;
                let ends_search = case.is_decisive() || same_claims.len() + 1 == sets_of_liars;
                case.is_last = ends_search && number == searches.len();
                show(&case)?;
                same_claims.push(case);
                if ends_search {
                    break;
                }
            }
            left_out.add_all(&omissions::left_out(&same_claims, demand));
            cases.append(&mut same_claims);
        }
        let scenario = selection.scenario().map(str::to_owned);
        let mut report = Report { cases, sets_of_liars, scenario, comparison: None, left_out };
        if let Some(expectations) = selected.expectations() {
            report.compare(expectations, goals);
        }
        Ok(report)
    })
}

/// Searches one [case](Scope::cases) of a scope for violations of some claims.
///
/// # Errors
/// If the specification cannot be compiled, or the engines differ.
pub fn find(
    scope: &Scope,
    reference: &Reference,
    claims: &[Claim],
    engine: Engine,
    supervisor: &dyn Supervisor,
    host: &dyn Host,
) -> Result<Findings> {
    find_with(scope, reference, claims, MixedInput::default(), engine, supervisor, host)
}

/// The input that only mixed runs use.
#[derive(Clone, Copy, Default)]
struct MixedInput<'a> {
    /// The lemmas that they also check.
    lemmas: Option<&'a dyn Lemmas>,
    /// The trace that they follow.
    advice: Option<&'a Advice>,
}

/// Like [`find`], with further input for mixed runs.
fn find_with(
    scope: &Scope,
    reference: &Reference,
    claims: &[Claim],
    MixedInput { lemmas, advice }: MixedInput<'_>,
    engine: Engine,
    supervisor: &dyn Supervisor,
    host: &dyn Host,
) -> Result<Findings> {
    let deployment = &scope.deployment;
    let find = |generated: Option<&Remote>| {
        let unhandled = Unhandled::with_claims(!claims.is_empty());
        let engines = Engines { supervisor, generated, unhandled, lemmas, advice };
        evc_verify::verify(&engines, scope, reference, claims).map_err(|error| match error {
            VerifyError::NotLowered(found) => {
                Diagnostics::new(&deployment.analysis.sources, found).into()
            }
            error => error.into(),
        })
    };
    match engine {
        Engine::Interp => find(None),
        Engine::Native => {
            let system = lower(&deployment.analysis)?;
            // Building the program does not count towards the time limit.
            supervisor.pause();
            with_generated(host, deployment, &system, |remote| {
                supervisor.resume();
                find(Some(remote))
            })
        }
    }
}

impl Case {
    /// A search without liars that the user has not asked for, for the claims that meet a
    /// condition.
    pub(crate) fn brief(
        search: evc_verify::Settings,
        mut deployment: evc_deployment::Deployment,
        is_wanted: impl Fn(&Reference, Claim) -> bool,
        host: &dyn Host,
    ) -> Result<Self> {
        // A bound is only for `evc verify`, whose report names it.
        deployment.configuration.suite.bound = None;
        let scope = scope(search, deployment, host)?;
        let reference = scope.deployment.reference()?;
        let mut claims = reference.claims();
        claims.retain(|claim| is_wanted(&reference, *claim));
        let supervisor = host.supervisor(&scope.bounds);
        let findings = find(&scope, &reference, &claims, Engine::Interp, &*supervisor, host)?;
        Ok(Self { scope, reference, findings, goal: None, upgrade: None, is_last: true })
    }
}
