//! The *trial* cross-checks a proof with a short search for a run that violates a proved claim. If
//! a verdict assumes that no step fails at run time, a second search looks for a run-time error.
//!
//! The search is bounded in states, so its result does not depend on the speed of the machine. It
//! leaves out the failures that every proof excludes.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use evc_config::{Failures, Limits, Recoveries};
use evc_deployment::{Deployment, Reading};
use evc_driver::config::Override;
use evc_driver::{Analysis, Files};
use evc_reference::{Claim, Reference};
use evc_solver::{Assumption, Findings, Judgement, Verdict};
use evc_verify::{Settings, Status};

use super::breach::{Breach, assumes_no_faults, find_broken_assumptions};
use crate::deployment::load_configuration;
use crate::discovery;
use crate::error::{Error, Result};
use crate::host::{Host, warn_or_fail};
use crate::proof::{may_restart_without_state, remove_non_inputs};
use crate::verify::Case;

/// The maximum number of states of the search.
const STATES_MAX: u64 = 2_000;

/// The result of a trial.
pub enum Trial {
    /// There was no search, for this reason.
    Skipped(String),
    /// A search has ended.
    Searched(Box<Searched>),
}

/// The results of a trial search with one configuration.
pub struct Searched {
    /// The path of the configuration.
    pub config: PathBuf,
    /// Descriptions of what the configuration allows, but the proof excludes.
    pub excluded: Vec<String>,
    /// The assumptions that the configuration breaks before any event.
    pub broken: Vec<Assumption>,
    /// The search that invalidates a proof, or else the search for violations.
    pub brief: Case,
    /// Whether a second search looked for run-time errors.
    pub covers_faults: bool,
    /// The verdicts of the search for violations, keyed by each claim's index among the prover's
    /// judgements.
    pub statuses: BTreeMap<usize, Status>,
    /// The reason why the search invalidates a proof, if it does.
    pub refutation: Option<Refutation>,
}

/// The reason why a search invalidates a proof.
pub enum Refutation {
    /// A run violates the claim with this index among the judgements.
    Run { claim: usize, breach: Breach },
    /// A step fails at run time, although some verdicts assume that no step does.
    Fault,
    /// The compiled program differs from the reference interpreter.
    Miscompiled,
}

/// The specification and the proof results that a trial cross-checks.
#[derive(Clone, Copy)]
pub struct Subject<'s> {
    /// The files around the specification.
    pub files: &'s dyn Files,
    /// The parameter values that override those of the configuration.
    pub overrides: &'s [Override],
    /// The specification.
    pub analysis: &'s Analysis,
    /// The specification with its proof, if it has one.
    pub proof: Option<&'s Analysis>,
    /// The verdicts of the prover.
    pub findings: &'s Findings,
}

impl<'s> Subject<'s> {
    /// Returns the judgements that are proved and can be evaluated on a run.
    fn proved_judgements(self) -> impl Iterator<Item = &'s Judgement> {
        let judgements = self.findings.judgements.iter();
        judgements.filter(|it| it.is_about_runs && matches!(it.verdict, Verdict::Proved))
    }

    /// Returns whether a proved claim assumes that no step fails at run time.
    fn assumes_no_faults(self) -> bool {
        let mut judgements = self.findings.judgements.iter().enumerate();
        judgements.any(|(index, judgement)| {
            matches!(judgement.verdict, Verdict::Proved)
                && assumes_no_faults(&self.findings.assumed_by(index))
        })
    }

    /// Returns the index of the prover's judgement on `claim`, if the claim is proved. Lemmas are
    /// told apart by their file, because a lemma may have the same name as a claim of the
    /// specification.
    fn judgement_index(
        self,
        analysis: &Analysis,
        reference: &Reference,
        claim: Claim,
    ) -> Option<usize> {
        let span = match claim {
            Claim::Property(id) => analysis.hir[id].span,
            Claim::Refinement(at) => analysis.hir.refinements.get(at as usize)?.span,
            _ => reference.proposition(claim)?.span,
        };
        let proof =
            self.proof.and_then(|proof| Some(proof.sources.source(*proof.included.last()?)));
        let is_lemma =
            proof.is_some_and(|proof| proof.name == analysis.sources.source(span.file).name);
        let name = reference.name(claim);
        let found =
            self.proved_judgements().find(|it| it.name == name && it.is_lemma == is_lemma)?;
        self.findings.judgements.iter().position(|judgement| std::ptr::eq(judgement, found))
    }
}

impl Trial {
    /// Returns the search if it invalidates a proof.
    pub fn refuting_search(&self) -> Option<&Case> {
        let Self::Searched(searched) = self else { return None };
        searched.refutation.as_ref().map(|_| &searched.brief)
    }

    /// Runs the trial search with the configuration `named`, or else with one beside the
    /// specification, preferably `SPEC-trial.toml`. An unusable configuration skips the trial,
    /// unless the user named it.
    pub fn run(
        subject: Subject<'_>,
        file: &Path,
        named: Option<&Path>,
        host: &dyn Host,
    ) -> Result<Self> {
        if subject.proved_judgements().next().is_none() && !subject.assumes_no_faults() {
            return Ok(Self::Skipped("no claim about runs was proved".to_owned()));
        }
        let Some(config) = named.map(Path::to_owned).or_else(|| beside(subject.files, file)) else {
            return Ok(Self::Skipped(
                "no configuration was found beside the specification".to_owned(),
            ));
        };
        match search_configuration(subject, &config, named.is_some(), host) {
            Err(Error::Input(reason) | Error::Environment(reason)) if named.is_none() => Ok(
                Self::Skipped(format!("`{}` cannot be used: {}", config.display(), reason.message)),
            ),
            trial => trial,
        }
    }
}

/// Returns the default configuration for the trial of the specification `file`: `SPEC-trial.toml`
/// if it exists, or else the first configuration.
pub fn beside(files: &dyn Files, file: &Path) -> Option<PathBuf> {
    discovery::find_config_by_name(files, file, "-trial").or_else(|| discovery::first(files, file))
}

/// Searches the configuration `config`, restricted to what proofs cover, for a violation of a
/// proved claim. If a proof assumes that no step fails, it also searches for a run-time error.
fn search_configuration(
    subject: Subject<'_>,
    config: &Path,
    is_named: bool,
    host: &dyn Host,
) -> Result<Trial> {
    // The proof may declare parameters that the configuration lacks. The search then uses the
    // specification without the proof.
    let has_lemmas = subject.proved_judgements().any(|judgement| judgement.is_lemma);
    let proof = if has_lemmas { subject.proof } else { None };
    let read = |text: &Analysis| {
        load_configuration(subject.files, text.clone(), config, subject.overrides)
    };
    let with_lemmas = proof.map(read).transpose()?;
    let Reading { sources, findings, deployment } = match with_lemmas {
        Some(reading) if reading.deployment.is_ok() => reading,
        _ => read(subject.analysis)?,
    };
    if is_named {
        warn_or_fail(host, &sources, findings)?;
    }
    let mut deployment = deployment?;
    let mut excluded = Vec::new();
    if deployment.configuration.verify.byzantine.take().is_some() {
        excluded.push("Byzantine nodes".to_owned());
    }
    if has_fresh_restarts(&mut deployment)? {
        excluded.push("state loss at restarts".to_owned());
    }
    let Deployment { analysis, mut configuration, .. } = deployment;
    let intruders = remove_non_inputs(&mut configuration);
    excluded
        .extend(intruders.iter().map(|name| format!("`{name}` messages from outside the system")));
    configuration.verify.limits.seconds = None;
    configuration.verify.limits.local = None;
    let deployment = Deployment::prepare(analysis, configuration, sources, Vec::new()).deployment?;

    let recovery = Some(Recoveries { others_keep: true, nodes: Vec::new() });
    let settings = Settings {
        failures: Failures { recovery, ..Failures::default() },
        limits: Limits { states: Some(STATES_MAX), ..Limits::default() },
        // A run-time error would end the search before it has tried the claims that allow such
        // errors.
        allows_faults: true,
        runs: Some(0),
        ..Settings::default()
    };
    let analysis = &deployment.analysis.clone();
    let is_proved = |reference: &Reference, claim| {
        subject.judgement_index(analysis, reference, claim).is_some()
    };
    let mut brief =
        Case::run_auxiliary_search(settings.clone(), deployment.clone(), is_proved, host)?;
    if brief.findings.claims.is_empty() && !subject.assumes_no_faults() {
        return Ok(Trial::Skipped(format!(
            "`{}` does not set all parameters of the proof",
            config.display()
        )));
    }
    let index = |claim| {
        subject.judgement_index(analysis, &brief.reference, claim).expect("it was selected")
    };
    let claims = brief.findings.claims.iter();
    let statuses = claims.map(|it| (index(it.claim), it.status.clone())).collect();
    let text = subject.proof.unwrap_or(subject.analysis);
    let breach = |assumed: &[Assumption], trace| {
        find_broken_assumptions(assumed, text, subject.files, &brief.scope.deployment, trace)
    };
    let broken = match breach(&subject.findings.assumed, None) {
        Breach::Certain(broken) => broken,
        Breach::Possible(_) | Breach::Absent => Vec::new(),
    };
    let mut refutation = match &brief.findings.found {
        _ if matches!(brief.findings.confirmation, Some(Err(_))) => Some(Refutation::Miscompiled),
        Some(found) if let Some((claim, _)) = &found.claim => {
            let claim = index(*claim);
            let breach = breach(&subject.findings.assumed_by(claim), Some(&found.trace));
            Some(Refutation::Run { claim, breach })
        }
        Some(_) | None => None,
    };
    let covers_faults = refutation.is_none() && subject.assumes_no_faults();
    if covers_faults {
        let settings = Settings { allows_faults: false, ..settings };
        let for_faults = Case::run_auxiliary_search(settings, deployment, |_, _| false, host)?;
        refutation = match &for_faults.findings.confirmation {
            Some(Err(_)) => Some(Refutation::Miscompiled),
            _ => for_faults.findings.found.as_ref().map(|_| Refutation::Fault),
        };
        if refutation.is_some() {
            brief = for_faults;
        }
    }
    let config = config.to_owned();
    let searched =
        Searched { config, excluded, broken, brief, covers_faults, statuses, refutation };
    Ok(Trial::Searched(searched.into()))
}

/// Applies the failures of the `[verify]` section to `deployment`, and returns whether a node may
/// then restart without its state.
pub fn has_fresh_restarts(deployment: &mut Deployment) -> Result<bool> {
    deployment.allow(deployment.configuration.verify.failures.clone())?;
    Ok(may_restart_without_state(deployment))
}
