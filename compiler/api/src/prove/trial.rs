//! The trial of a proof: a short search for a run that violates a proved claim. If a verdict
//! assumes that no step faults, a second one looks for a fault.
//!
//! The search is bounded in states, so its result does not depend on the speed of the machine. It
//! leaves out the failures that every proof excludes.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use evc_config::{Failures, Limits, Recoveries};
use evc_deployment::{Deployment, Reading};
use evc_driver::config::Override;
use evc_driver::{Analysis, Files};
use evc_prove::{Assumption, Findings, Judgement, Verdict};
use evc_reference::{Claim, Reference};
use evc_verify::{Settings, Status};

use super::breach::{Breach, assumes_no_faults, breach};
use crate::deployment::read;
use crate::discovery;
use crate::error::{Error, Result};
use crate::host::{Host, diagnose};
use crate::proof::{keep_inputs, restarts_fresh};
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

/// A search with a configuration.
pub struct Searched {
    /// The path of the configuration.
    pub config: PathBuf,
    /// Descriptions of what the configuration allows, but the proof excludes.
    pub excluded: Vec<String>,
    /// The assumptions that the configuration breaks before any event.
    pub broken: Vec<Assumption>,
    /// The search that takes a proof back, or else the one for violations.
    pub brief: Case,
    /// Whether there was also a search for faults.
    pub covers_faults: bool,
    /// The verdicts of the search for violations, by the indices of the claims among the
    /// judgements of the prover.
    pub statuses: BTreeMap<usize, Status>,
    /// The reason why it takes a proof back, if it does.
    pub refutation: Option<Refutation>,
}

/// A reason to take a proof back.
pub enum Refutation {
    /// A run violates the claim with this index among the judgements.
    Run { claim: usize, breach: Breach },
    /// A step of a run faults, although some verdicts assume that none does.
    Fault,
    /// The compiled program differs from the definition of the language.
    Miscompiled,
}

/// The proofs of a trial.
#[derive(Clone, Copy)]
pub struct Subject<'s> {
    /// The files around the specification.
    pub files: &'s dyn Files,
    /// The values that replace those of the configuration.
    pub overrides: &'s [Override],
    /// The specification.
    pub analysis: &'s Analysis,
    /// The specification with its proof, if it has one.
    pub proof: Option<&'s Analysis>,
    /// The verdicts of the prover.
    pub findings: &'s Findings,
}

impl<'s> Subject<'s> {
    /// The claims that are proved and have a truth value on a run.
    fn proved(self) -> impl Iterator<Item = &'s Judgement> {
        let judgements = self.findings.judgements.iter();
        judgements.filter(|it| it.is_about_runs && matches!(it.verdict, Verdict::Proved))
    }

    /// Whether a proved claim has the assumption that no step faults.
    fn assumes_no_faults(self) -> bool {
        let mut judgements = self.findings.judgements.iter().enumerate();
        judgements.any(|(index, judgement)| {
            matches!(judgement.verdict, Verdict::Proved)
                && assumes_no_faults(&self.findings.assumed_by(index))
        })
    }

    /// The index of the judgement on a claim of an analysis, if it is proved. A lemma may have the
    /// name of a claim of the specification.
    fn index(self, analysis: &Analysis, reference: &Reference, claim: Claim) -> Option<usize> {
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
        let found = self.proved().find(|it| it.name == name && it.is_lemma == is_lemma)?;
        self.findings.judgements.iter().position(|judgement| std::ptr::eq(judgement, found))
    }
}

impl Trial {
    /// The search, if it takes a proof back.
    pub fn refuting(&self) -> Option<&Case> {
        let Self::Searched(searched) = self else { return None };
        searched.refutation.as_ref().map(|_| &searched.brief)
    }

    /// Searches with the configuration that is named, or else with one beside the specification:
    /// `SPEC-trial.toml` if that exists. Only a named configuration has to be usable.
    pub fn of(
        subject: Subject<'_>,
        file: &Path,
        named: Option<&Path>,
        host: &dyn Host,
    ) -> Result<Self> {
        if subject.proved().next().is_none() && !subject.assumes_no_faults() {
            return Ok(Self::Skipped("no proved claim can be checked on a run".to_owned()));
        }
        let Some(config) = named.map(Path::to_owned).or_else(|| beside(subject.files, file)) else {
            return Ok(Self::Skipped("no configuration is beside the specification".to_owned()));
        };
        match search(subject, &config, named.is_some(), host) {
            Err(Error::Input(reason) | Error::Environment(reason)) if named.is_none() => Ok(
                Self::Skipped(format!("`{}` cannot be used: {}", config.display(), reason.message)),
            ),
            trial => trial,
        }
    }
}

/// The configuration for the trial of a specification, if the user names none.
pub fn beside(files: &dyn Files, file: &Path) -> Option<PathBuf> {
    discovery::namesake(files, file, "-trial").or_else(|| discovery::first(files, file))
}

fn search(subject: Subject<'_>, config: &Path, is_named: bool, host: &dyn Host) -> Result<Trial> {
    // A proof may declare parameters, which a configuration of the specification lacks.
    let proof = subject.proof.filter(|_| subject.proved().any(|judgement| judgement.is_lemma));
    let read = |text: &Analysis| read(subject.files, text.clone(), config, subject.overrides);
    let with_lemmas = proof.map(read).transpose()?;
    let Reading { sources, findings, deployment } = match with_lemmas {
        Some(reading) if reading.deployment.is_ok() => reading,
        _ => read(subject.analysis)?,
    };
    if is_named {
        diagnose(host, &sources, findings)?;
    }
    let mut deployment = deployment?;
    let mut excluded = Vec::new();
    if deployment.configuration.verify.byzantine.take().is_some() {
        excluded.push("liars".to_owned());
    }
    if has_fresh_restarts(&mut deployment)? {
        excluded.push("restarts without state".to_owned());
    }
    let Deployment { analysis, mut configuration, .. } = deployment;
    let intruders = keep_inputs(&mut configuration);
    excluded.extend(intruders.iter().map(|name| format!("`{name}` from outside")));
    configuration.verify.limits.seconds = None;
    configuration.verify.limits.local = None;
    let deployment = Deployment::prepare(analysis, configuration, sources, Vec::new()).deployment?;

    let recovery = Some(Recoveries { others_keep: true, nodes: Vec::new() });
    let settings = Settings {
        failures: Failures { recovery, ..Failures::default() },
        limits: Limits { states: Some(STATES_MAX), ..Limits::default() },
        // A fault would end the search before it has tried the claims that allow faults.
        allows_faults: true,
        runs: Some(0),
        ..Settings::default()
    };
    let analysis = &deployment.analysis.clone();
    let is_proved =
        |reference: &Reference, claim| subject.index(analysis, reference, claim).is_some();
    let mut brief = Case::brief(settings.clone(), deployment.clone(), is_proved, host)?;
    if brief.findings.claims.is_empty() && !subject.assumes_no_faults() {
        return Ok(Trial::Skipped(format!(
            "`{}` lacks a parameter of the proof",
            config.display()
        )));
    }
    let index = |claim| subject.index(analysis, &brief.reference, claim).expect("it was selected");
    let claims = brief.findings.claims.iter();
    let statuses = claims.map(|it| (index(it.claim), it.status.clone())).collect();
    let text = subject.proof.unwrap_or(subject.analysis);
    let breach = |assumed: &[Assumption], trace| {
        breach(assumed, text, subject.files, &brief.scope.deployment, trace)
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
        let for_faults = Case::brief(settings, deployment, |_, _| false, host)?;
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

/// Whether `evc verify` lets a node of a deployment restart without its state.
pub fn has_fresh_restarts(deployment: &mut Deployment) -> Result<bool> {
    deployment.allow(deployment.configuration.verify.failures.clone())?;
    Ok(restarts_fresh(deployment))
}
