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
use super::settings::{Engine, Question, Settings, Task, resolve_scope};
use super::vacuous::VacuousClaims;
use crate::advice;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Error, Result};
use crate::host::{Host, with_generated_program};
use crate::specification::lower_to_automata;

/// Checks the claims of a specification in every reachable state, or looks for a run to a goal.
///
/// # Errors
/// If the settings do not fit the deployment, they or the configuration name something that is not
/// a claim, or the specification cannot be compiled.
pub fn verify(deployment: &Deployment, settings: &Settings<'_>, host: &dyn Host) -> Result<Report> {
    if settings.follow.is_empty() {
        return search_cases(deployment, settings, host);
    }
    if settings.upgrade.is_some() {
        return Err(Error::environment("a trace does not record when nodes are upgraded")
            .help("leave out `--from` or `--follow`"));
    }
    let mut settings = settings.clone();
    settings.search.route = None;
    settings.search.mixing.share = Share::All;
    // A bound could cut the trace short, so that its bug would wrongly appear to be fixed.
    search_cases(&deployment.without_bound(), &settings, host)
}

/// Reads the trace that mixed runs follow, and adds its client requests to `scope`.
fn read_advice_into_scope(
    trace: &[PathBuf],
    deployment: &Deployment,
    scope: &mut Scope,
    host: &dyn Host,
) -> Result<Advice> {
    let mut advice = advice::read_advice(trace, deployment, host)?;
    // A scope with timed delays cannot have clients.
    if scope.bounds.network.delays != Delays::Timed {
        let program = scope.deployment.program(&lower_to_automata(&scope.deployment.analysis)?)?;
        advice.add_clients(&mut scope.deployment, &program.schema())?;
    }
    Ok(advice)
}

/// Runs a search for each set of Byzantine nodes in turn, and builds the report.
fn search_cases(
    deployment: &Deployment,
    settings: &Settings<'_>,
    host: &dyn Host,
) -> Result<Report> {
    stack::ample_once(|| {
        let selected = settings.select(deployment)?;
        let deployment = selected.deployment.as_ref().unwrap_or(deployment);
        let settings = &selected.settings;
        let mut task = settings.resolve(deployment, host)?;
        let trace = Some(&settings.follow).filter(|trace| !trace.is_empty());
        let advice =
            trace.map(|trace| read_advice_into_scope(trace, deployment, &mut task.scope, host));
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
            let proof = || ProofFile::for_deployment(&scope.deployment, &*deployment.files, host);
            let proof = checks_lemmas.then(proof).flatten();
            let lemmas = proof.as_ref().map(|proof| proof as &dyn Lemmas);
            let mixed = MixedInput { lemmas, advice: advice.as_ref() };
            let engine = settings.engine;
            let findings = find_with_mixed_input(
                &scope,
                &reference,
                &claims,
                mixed,
                engine,
                &*supervisor,
                host,
            )?;
            supervisor.pause();
            let goal = task.goal_name().map(str::to_owned);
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
        searches.extend(selected.claims_per_search().into_iter().map(|wanted| (&task, wanted)));
        let mut left_out = selected.left_out.clone();
        let mut cases = Vec::new();
        for (number, (task, wanted)) in (1..).zip(&searches) {
            let mut same_claims = Vec::new();
            for scope in task.scope.cases() {
                let mut case = search(task, scope, wanted.as_deref())?;
                let ends_search = case.is_decisive() || same_claims.len() + 1 == sets_of_liars;
                case.is_last = ends_search && number == searches.len();
                if let Some(on_case) = settings.on_case {
                    on_case(&case)?;
                }
                same_claims.push(case);
                if ends_search {
                    break;
                }
            }
            left_out.add_all(&omissions::search_omissions(&same_claims, demand));
            cases.append(&mut same_claims);
        }
        let scenario = settings.scenario().map(str::to_owned);
        let mut report = Report {
            cases,
            sets_of_liars,
            scenario,
            comparison: None,
            left_out,
            vacuity_line: None,
        };
        if let Some(expectations) = selected.expectations() {
            report.apply_expectations(expectations, goals);
        }
        if !settings.is_one_of_several {
            let mut vacuous = VacuousClaims::default();
            vacuous.record(report.cases());
            report.leave_out_vacuous(&vacuous);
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
    find_with_mixed_input(scope, reference, claims, MixedInput::default(), engine, supervisor, host)
}

/// The input that only mixed runs use.
#[derive(Clone, Copy, Default)]
struct MixedInput<'a> {
    /// The lemmas that mixed runs check in addition to the claims.
    lemmas: Option<&'a dyn Lemmas>,
    /// The trace that mixed runs follow.
    advice: Option<&'a Advice>,
}

/// Searches one case like [`find`], with lemmas to check or a trace to follow in mixed runs.
fn find_with_mixed_input(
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
            let system = lower_to_automata(&deployment.analysis)?;
            // Building the program does not count towards the time limit.
            supervisor.pause();
            with_generated_program(host, deployment, &system, |remote| {
                supervisor.resume();
                find(Some(remote))
            })
        }
    }
}

impl Case {
    /// Runs a search on behalf of another command, for the claims that `is_wanted` accepts. It has
    /// no Byzantine nodes, and ignores the configuration's `bound`.
    pub(crate) fn run_auxiliary_search(
        search: evc_verify::Settings,
        mut deployment: evc_deployment::Deployment,
        is_wanted: impl Fn(&Reference, Claim) -> bool,
        host: &dyn Host,
    ) -> Result<Self> {
        // A bound is only for `evc verify`, whose report names it.
        deployment.configuration.suite.bound = None;
        let scope = resolve_scope(search, deployment, host)?;
        let reference = scope.deployment.reference()?;
        let mut claims = reference.claims();
        claims.retain(|claim| is_wanted(&reference, *claim));
        let supervisor = host.supervisor(&scope.bounds);
        let findings = find(&scope, &reference, &claims, Engine::Interp, &*supervisor, host)?;
        Ok(Self { scope, reference, findings, goal: None, upgrade: None, is_last: true })
    }
}
