//! The steps of a proof, from the solver's start to the last search.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use evc_base::Diagnostic;
use evc_config::{Byzantine, Limits};
use evc_deduce::{Cache, Deduction};
use evc_driver::{Analysis, Memory};
use evc_prove::{Assumption, Findings, ProveError, Sameness, Solver, Task, Verdict};
use evc_reference::Reference;
use evc_runtime::stack;

use super::report::{Learned, Report, Section};
use super::text;
use super::trial::{Subject, Trial};
use super::verdicts::Verdicts;
use crate::discovery;
use crate::error::{Diagnostics, Error, Result, suggestion};
use crate::host::Host;
use crate::specification::{Specification, lower};
use crate::verify::Case;

/// The hint for a solver that is missing, or too old.
const INSTALL: &str = "install a recent z3 with `pip install z3-solver`, and put it on the PATH";

/// The limit for the states of the search for a violation of a claim without a proof.
const FEW_STATES: u64 = 20_000;

/// What a user asks of the prover.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The claims to prove; all if none is named.
    pub check: Vec<String>,
    /// Whether to check only that the compiled automaton does what the classes define.
    pub only_same: bool,
    /// The configuration in which to look for a run that violates a claim, proved or not. The
    /// default is the one beside the specification.
    pub configuration: Option<PathBuf>,
}

/// Proves the claims of a specification for any number of processes, with the host's solver. The
/// lemmas are in the file beside the specification that ends in `.proof`.
///
/// # Errors
/// If there is no solver, the lemmas have errors, or the settings name something unknown.
pub fn prove(
    specification: &Specification,
    settings: &Settings,
    host: &dyn Host,
) -> Result<Report> {
    prove_each(specification, settings, host, |_, _| Ok(()))
}

/// Like [`prove`], and calls `show` with each section of the report as soon as it is known, except
/// the conclusion.
///
/// # Errors
/// Also those of `show`.
pub fn prove_each(
    specification: &Specification,
    settings: &Settings,
    host: &dyn Host,
    mut show: impl FnMut(&Report, Section) -> Result + Send,
) -> Result<Report> {
    stack::ample_once(|| {
        let mut report = Report::new(specification.path(), specification.analysis.sources.clone());
        let prover = Prover { specification, settings, host };
        match prover.fill(&mut report, &mut show) {
            Ok(()) => {}
            Err(Stop::Failed(error)) => return Err(error),
            Err(Stop::Late(error)) => {
                let usual = || format!("{error}; `--time` allows more time");
                report.given_up = Some(host.solver_seconds().map_or_else(usual, text::limit));
            }
        }
        Ok(report)
    })
}

/// The error for the first word of a proof file that stands where the prover cannot use it.
#[doc(hidden)]
pub fn misplaced_word(analysis: &Analysis) -> Option<Diagnostic> {
    let Analysis { hir, sources, .. } = analysis;
    if !analysis.is_sound() || !evc_deduce::applies(hir, sources) {
        return None;
    }
    evc_deduce::check(hir, sources).err().map(|error| *error)
}

/// The queries that a host remembers.
struct Remembered<'h>(&'h dyn Host);

impl Cache for Remembered<'_> {
    fn has(&self, query: &str) -> bool {
        self.0.is_refuted(query)
    }

    fn add(&self, query: &str) {
        self.0.refuted(query);
    }
}

/// Why a proof has no verdicts.
enum Stop {
    /// The solver was ended, because it did not answer in time.
    Late(io::Error),
    Failed(Error),
}

impl<E: Into<Error>> From<E> for Stop {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

/// The inputs of a proof.
struct Prover<'a> {
    specification: &'a Specification,
    settings: &'a Settings,
    host: &'a dyn Host,
}

impl Prover<'_> {
    /// Takes all steps, and adds their results to a report.
    fn fill(
        &self,
        report: &mut Report,
        show: &mut dyn FnMut(&Report, Section) -> Result,
    ) -> Result<(), Stop> {
        let Self { specification, settings, host } = *self;
        let analysis = &specification.analysis;
        let system = lower(analysis)?;
        // The errors in the proof come before all that takes time.
        let path = Path::new(specification.path()).with_extension("proof").display().to_string();
        let written = match specification.files.load(&path) {
            _ if settings.only_same => None,
            Ok(text) => Some(text),
            Err(error) if error.is_not_found() => None,
            Err(error) => return Err(error.into()),
        };
        let mut proof = written.as_ref().map(|text| self.with_proof(&path, text)).transpose()?;
        let mut solver = self.start()?;
        let sameness = evc_prove::same(&analysis.hir, &system, &system.file, &mut solver)
            .map_err(|error| stop(error, analysis))?;
        let is_equal = matches!(sameness, Sameness::Equal);
        let differs = matches!(sameness, Sameness::Differs(_));
        report.sameness = Some(sameness);
        show(report, Section::Sameness)?;
        if settings.only_same || differs {
            return Ok(());
        }

        let deduction = self.deduction(proof.as_ref(), &mut solver)?;
        let mut findings = match &deduction {
            Some(deduction) => deduction.findings.clone(),
            None => self.induction(proof.as_ref(), &mut solver)?,
        };
        if proof.is_none()
            && let Some(text) = self.learn(&path, &findings, &mut solver)?
        {
            report.learned = Some(Learned { path: path.clone(), text: text.clone() });
            show(report, Section::Learned)?;
            proof = Some(self.with_proof(&path, &text)?);
            findings = self.induction(proof.as_ref(), &mut solver)?;
        }
        if !is_equal {
            findings.assumed.push(Assumption::CompiledAsDefined);
        }

        let files = &*specification.files;
        let subject = Subject { files, analysis, proof: proof.as_ref(), findings: &findings };
        let file = Path::new(specification.path());
        let trial = Trial::of(subject, file, settings.configuration.as_deref(), host)?;
        let unproved = unproved(&findings);
        let sources = proof.as_ref().unwrap_or(analysis).sources.clone();
        let is_deduced = deduction.is_some();
        let verdicts =
            Verdicts { findings: findings.clone(), deduction, trial, sources, proof: path.clone() };
        report.verdicts = Some(verdicts);
        show(report, Section::Verdicts)?;
        if report.search().is_none() && !unproved.is_empty() {
            report.violation = self.violation(&unproved)?;
        }
        // The search takes seconds, which a user who works on one claim would not want to wait.
        if report.search().is_none()
            && settings.check.is_empty()
            && !is_deduced
            && let Some((written, proof)) = written.zip(proof)
        {
            let text = self.complete(&path, &written, &proof, &findings, &mut solver)?;
            report.guessed = text.map(|text| Learned { path, text });
            show(report, Section::Guessed)?;
        }
        Ok(())
    }

    fn start(&self) -> Result<Solver, Stop> {
        self.host.solver().map_err(|error| match error.kind() {
            ErrorKind::TimedOut => Stop::Late(error),
            ErrorKind::Unsupported => Error::environment(error).help("run `evc prove`").into(),
            _ => Error::environment(error).help(INSTALL).into(),
        })
    }

    /// Analyses the specification with the text of its proof.
    fn with_proof(&self, path: &str, text: &str) -> Result<Analysis> {
        let files = &*self.specification.files;
        let analysis =
            evc_driver::analyse_with_proof(files, self.specification.path(), path, text)?;
        let errors = analysis.diagnostics.iter().filter(|diagnostic| diagnostic.is_error());
        Diagnostics::new(&analysis.sources, errors.cloned().collect()).into_warnings()?;
        Diagnostics::new(&analysis.sources, misplaced_word(&analysis).into_iter().collect())
            .into_warnings()?;
        Ok(analysis)
    }

    /// The task for the specification, which may have been analysed again with a proof.
    fn task<'t>(&'t self, with_proof: Option<&'t Analysis>) -> Task<'t> {
        let Analysis { hir, sources, file, .. } =
            with_proof.unwrap_or(&self.specification.analysis);
        let proof = with_proof.and_then(|analysis| analysis.included.last().copied());
        Task { hir, sources, file: *file, proof, selected: &self.settings.check }
    }

    /// Tries to prove the claims by symbolic execution, if the proof has the words for that.
    fn deduction(
        &self,
        proof: Option<&Analysis>,
        solver: &mut Solver,
    ) -> Result<Option<Deduction>, Stop> {
        let Some(proof) = proof.filter(|it| evc_deduce::applies(&it.hir, &it.sources)) else {
            return Ok(None);
        };
        let progress = |work: &str| self.host.proving(Some(work));
        let deduction = evc_deduce::prove(
            &self.task(Some(proof)),
            solver,
            0,
            &Remembered(self.host),
            &progress,
        );
        self.host.proving(None);
        deduction.map(Some).map_err(|error| stop(error, proof))
    }

    /// Tries to prove the claims by an induction over whole steps.
    fn induction(
        &self,
        with_proof: Option<&Analysis>,
        solver: &mut Solver,
    ) -> Result<Findings, Stop> {
        let progress = |work: &str| self.host.proving(Some(work));
        let findings = evc_prove::prove(&self.task(with_proof), solver, &progress);
        self.host.proving(None);
        findings.map_err(|error| stop(error, with_proof.unwrap_or(&self.specification.analysis)))
    }

    /// Searches for the text of a proof for some of the claims that are not proved.
    fn learn(
        &self,
        path: &str,
        findings: &Findings,
        solver: &mut Solver,
    ) -> Result<Option<String>, Stop> {
        let unproved = unproved(findings);
        if unproved.is_empty() {
            return Ok(None);
        }
        let analysis = &self.specification.analysis;
        let analyse = self.analyser(analysis, path);
        self.host.proving(Some("learning lemmas"));
        let learned = evc_prove::learn(&unproved, &analyse, solver);
        self.host.proving(None);
        learned.map_err(|error| stop(error, analysis))
    }

    /// Searches for lemmas that complete a written proof, if that has lemmas.
    fn complete(
        &self,
        path: &str,
        written: &str,
        proof: &Analysis,
        findings: &Findings,
        solver: &mut Solver,
    ) -> Result<Option<String>, Stop> {
        let names = |is_wanted: fn(&Verdict) -> bool| -> Vec<String> {
            let wanted = findings.judgements.iter().filter(|it| is_wanted(&it.verdict));
            wanted.map(|judgement| judgement.name.clone()).collect()
        };
        let failed = names(has_failed);
        if failed.is_empty() || !findings.judgements.iter().any(|judgement| judgement.is_lemma) {
            return Ok(None);
        }
        let proved = names(|verdict| matches!(verdict, Verdict::Proved));
        let analyse = self.analyser(proof, path);
        let analyse = |text: &str| analyse(&format!("{written}\n{text}"));
        self.host.proving(Some("looking for missing lemmas"));
        let completion = evc_prove::complete(&failed, &proved, &analyse, solver);
        self.host.proving(None);
        match completion {
            // The verdicts stand, also if there is no time for a guess.
            Err(ProveError::Solver(error)) if error.kind() == ErrorKind::TimedOut => Ok(None),
            completion => completion.map_err(|error| stop(error, proof)),
        }
    }

    /// The function that analyses the specification with the text of a proof. It has the texts of
    /// an earlier analysis, because the files may change while a search goes on.
    fn analyser<'s>(&'s self, earlier: &Analysis, path: &'s str) -> impl Fn(&str) -> Analysis + 's {
        let ids = [&earlier.file].into_iter().chain(&earlier.included);
        let sources = ids.map(|id| earlier.sources.source(*id));
        let texts: Memory = sources.map(|source| (&source.name, &*source.text)).collect();
        move |text| {
            evc_driver::analyse_with_proof(&texts, self.specification.path(), path, text)
                .expect("the text is in memory")
        }
    }

    /// Searches a few states for a run that violates one of some claims.
    fn violation(&self, names: &[String]) -> Result<Option<Case>> {
        let Self { specification, settings, host } = *self;
        let file = Path::new(specification.path());
        let named = settings.configuration.as_deref();
        // Without a configuration there is no run to look for.
        let Ok(pair) = discovery::usual(&*specification.files, file, named) else {
            return Ok(None);
        };
        let deployment = specification.configure(&pair.configuration)?;
        host.warn(deployment.warnings());
        let search = evc_verify::Settings {
            limits: Limits { states: Some(FEW_STATES), ..Limits::default() },
            byzantine: Some(Byzantine::Any(0)),
            ..evc_verify::Settings::default()
        };
        let is_wanted = |reference: &Reference, claim| names.contains(&reference.name(claim));
        let case = Case::brief(search, deployment.into_inner(), is_wanted, host)?;
        let is_violated = case.findings.found.as_ref().is_some_and(|found| found.claim.is_some());
        Ok(is_violated.then_some(case))
    }
}

/// The names of the claims of the specification whose induction has failed.
fn unproved(findings: &Findings) -> Vec<String> {
    let claims = findings.judgements.iter().filter(|judgement| !judgement.is_lemma);
    let failed = claims.filter(|claim| has_failed(&claim.verdict));
    failed.map(|claim| claim.name.clone()).collect()
}

/// Whether a verdict says that an induction has failed.
fn has_failed(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::NotProved(_) | Verdict::Dependent(_))
}

fn stop(error: ProveError, analysis: &Analysis) -> Stop {
    match error {
        ProveError::Solver(error) if error.kind() == ErrorKind::TimedOut => Stop::Late(error),
        ProveError::NotLowered(found) => Diagnostics::new(&analysis.sources, found).into(),
        ProveError::UnknownClaim { name, known } => {
            let help =
                suggestion(&name, &known, "name a property, or a proposition after `guarantee`");
            Error::input(format!("there is no claim `{name}`")).help(help).into()
        }
        ProveError::Solver(error) => {
            Error::environment(format!("the solver has failed: {error}")).help(INSTALL).into()
        }
    }
}
