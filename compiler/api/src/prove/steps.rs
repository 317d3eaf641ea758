//! The steps of a proof, from the solver's start to the last search.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use evc_config::{Byzantine, Limits};
use evc_deduce::Deduction;
use evc_driver::{Analysis, is_proof_warning, snapshot};
use evc_ir::System;
use evc_prove::{Lemmas, Sameness};
use evc_reference::Reference;
use evc_runtime::stack;
use evc_solver::{
    Assumption, Control, Findings, Progress, ProveError, Refusal, Solver, Task, Verdict,
};

use super::compiled::{Compared, Lowering};
use super::interim::Interim;
use super::report::{Learned, Report, Section};
use super::runs::{FalseLemma, RUNS, Runs};
use super::searched::remove_only_searched_claims;
use super::text;
use super::trial::{Subject, Trial};
use super::verdicts::{Verdicts, withdraw_false_lemma};
use crate::discovery;
use crate::error::{Diagnostics, Error, Result, unknown_name_help};
use crate::host::Host;
use crate::proof::{analyse_proof_file, proof_path};
use crate::specification::{Specification, lower_to_automata};
use crate::verify::Case;

/// The hint for a solver that is missing, or too old.
const INSTALL: &str = "install a recent z3 with `pip install z3-solver`, and put it on the PATH";

/// The maximum number of states in the search for a run that violates an unproved claim.
const FEW_STATES: u64 = 20_000;

/// The settings of a proof.
#[derive(Clone)]
#[non_exhaustive]
pub struct Settings<'a> {
    /// The claims to prove; all if none is named.
    pub check: Vec<String>,
    /// Whether to check only that the compiled automata do what the classes define.
    pub only_same: bool,
    /// The configuration in which to look for a run that violates a claim, proved or not. The
    /// default is the one beside the specification.
    pub configuration: Option<PathBuf>,
    /// The number of the simulated runs on which the lemmas are checked before the solver starts.
    pub runs: u64,
    /// Whether only the lemmas and claims that the settings name are tried, with all others
    /// assumed. The result then does not count as a proof.
    pub is_alone: bool,
    /// Whether the first lemma or claim that fails ends the proof, without any search.
    pub stops_at_failure: bool,
    /// Receives each section of the report, except the conclusion, as soon as it is available. An
    /// error ends the proof.
    pub on_section: Option<&'a OnSection<'a>>,
}

type OnSection<'a> = dyn Fn(&Report, Section) -> Result + Sync + 'a;

impl Default for Settings<'_> {
    fn default() -> Self {
        Self {
            check: Vec::new(),
            only_same: false,
            configuration: None,
            runs: RUNS,
            is_alone: false,
            stops_at_failure: false,
            on_section: None,
        }
    }
}

/// Proves the claims of a specification for any number of processes, with the host's solver. The
/// lemmas are in the file beside the specification that ends in `.proof`.
///
/// # Errors
/// If there is no solver, the lemmas have errors, or the settings name something unknown.
pub fn prove(
    specification: &Specification,
    settings: &Settings<'_>,
    host: &dyn Host,
) -> Result<Report> {
    let mut show = |report: &Report, section| {
        settings.on_section.map_or(Ok(()), |on_section| on_section(report, section))
    };
    stack::ample_once(|| {
        let mut report = Report::new(specification.path(), specification.analysis.sources.clone());
        let interim = &Interim::new(host);
        let prover = Prover { specification, settings, host, interim };
        report.is_only_sameness = settings.only_same;
        report.unselected = prover.unselected_claims();
        match prover.run_all_phases(&mut report, &mut show) {
            Ok(()) => {}
            Err(Stop::Failed(error)) => return Err(error),
            Err(Stop::Late(error)) => {
                let usual = || format!("{error}; `--time` allows more time");
                report.given_up = Some(host.solver_seconds().map_or_else(usual, text::limit));
                if report.verdicts.is_none() {
                    report.interim = interim.results.take();
                }
            }
        }
        Ok(report)
    })
}

/// Why a proof has no verdicts.
enum Stop {
    /// The solver was killed because it did not answer in time.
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
    settings: &'a Settings<'a>,
    host: &'a dyn Host,
    interim: &'a Interim<'a>,
}

impl Prover<'_> {
    /// Runs all phases of the proof, adds their results to `report`, and passes each finished
    /// section to `show`.
    fn run_all_phases(
        &self,
        report: &mut Report,
        show: &mut dyn FnMut(&Report, Section) -> Result,
    ) -> Result<(), Stop> {
        let Self { specification, settings, host, interim } = *self;
        let analysis = &specification.analysis;
        let system = lower_to_automata(analysis)?;
        // Errors in the proof file are reported before any slow work starts.
        let path = proof_path(specification.path());
        if settings.only_same {
            return self.compare_systems_only(&system, &path, report, show);
        }
        let written = match specification.files.load(&path) {
            Ok(text) => Some(text),
            Err(error) if error.is_not_found() => None,
            Err(error) => return Err(error.into()),
        };
        let mut proof =
            written.as_ref().map(|text| self.analyse_with_proof(&path, text)).transpose()?;
        if let Some(Analysis { sources, diagnostics, .. }) = &proof {
            let warnings = diagnostics.iter().filter(|found| is_proof_warning(sources, found));
            self.host.warn(&Diagnostics::new(sources, warnings.cloned().collect()));
        }
        let searched = match &mut proof {
            Some(proof) if settings.check.is_empty() => remove_only_searched_claims(proof)?,
            _ => Vec::new(),
        };
        let searches = !settings.is_alone && !settings.stops_at_failure;
        let mut false_lemma = None;
        if let Some(proof) = &proof
            && let Some(lemma) = self.find_false_lemma(proof, &system)?
        {
            // In a plain proof, the other lemmas and claims may not need this one.
            let goes_on = searches && !evc_deduce::applies(&proof.hir, &proof.sources);
            let mut claims = if goes_on { Vec::new() } else { self.selected_claims() };
            claims.retain(|(_, name)| !searched.contains(name));
            let verdicts =
                Verdicts::from_false_lemma(lemma, claims, specification.path(), proof, &path);
            let unproved = unproved_claim_names(&verdicts.findings);
            report.verdicts = Some(verdicts);
            show(report, Section::Verdicts)?;
            if !goes_on {
                if searches && !unproved.is_empty() {
                    report.violation = self.search_for_violation(&unproved)?;
                }
                return Ok(());
            }
            false_lemma = report.verdicts.take().and_then(|verdicts| verdicts.false_lemma);
        }

        let mut solver = self.start_solver()?;
        if !settings.is_alone {
            self.compare_programs(&system, report, &mut solver)?;
            self.compare_proved_system(proof.as_ref(), report, &mut solver)?;
            show(report, Section::Sameness)?;
        }
        if matches!(report.sameness, Some(Sameness::Differs(_))) {
            return Ok(());
        }

        let deduction = self.prove_symbolically(proof.as_ref(), &mut solver)?;
        let mut findings = match &deduction {
            Some(deduction) => deduction.findings.clone(),
            None => self.prove_by_induction(proof.as_ref(), &mut solver)?,
        };
        let mut partial = None;
        if proof.is_none()
            && searches
            && let Some(Lemmas { text, claims }) =
                self.learn_lemmas(&path, &findings, &mut solver)?
        {
            let learned = Learned { path: path.clone(), text: text.clone() };
            if !claims.is_empty() {
                report.learned = Some(learned);
                show(report, Section::Learned)?;
            } else {
                // The lemmas are not saved: a proof file would stop later proofs from learning,
                // even after the specification is fixed.
                partial = Some(learned);
            }
            proof = Some(self.analyse_with_proof(&path, &text)?);
            // The lemmas observe additional classes, so the proof is about a different system.
            self.compare_proved_system(proof.as_ref(), report, &mut solver)?;
            if matches!(report.sameness, Some(Sameness::Differs(_))) {
                return Ok(show(report, Section::Sameness)?);
            }
            findings = self.prove_by_induction(proof.as_ref(), &mut solver)?;
        }
        if !report.systems.iter().all(Compared::is_proved) {
            findings.assumed.push(Assumption::CompiledAsDefined);
        }

        if let Some(lemma) = &false_lemma {
            withdraw_false_lemma(&mut findings, lemma);
        }

        let files = &*specification.files;
        let overrides = &specification.overrides;
        let subject =
            Subject { files, overrides, analysis, proof: proof.as_ref(), findings: &findings };
        let file = Path::new(specification.path());
        let trial = Trial::run(subject, file, settings.configuration.as_deref(), host)?;
        let unproved = unproved_claim_names(&findings);
        let sources = proof.as_ref().unwrap_or(analysis).sources.clone();
        let may_lack_lemmas = deduction.is_none() && false_lemma.is_none();
        let verdicts = Verdicts {
            findings: findings.clone(),
            deduction,
            choosing_word: proof
                .as_ref()
                .and_then(|it| evc_deduce::choosing_word(&it.hir, &it.sources)),
            searched,
            false_lemma,
            shows_run: false,
            failed: interim.failed.take(),
            trial,
            path: specification.path().to_owned(),
            sources,
            proof: path.clone(),
        };
        report.verdicts = Some(verdicts);
        show(report, Section::Verdicts)?;
        if searches && report.search().is_none() && !unproved.is_empty() {
            report.violation = self.search_for_violation(&unproved)?;
        }
        if partial.is_some() && report.search().is_none() {
            report.guessed = partial;
            report.has_used_guesses = true;
            show(report, Section::Guessed)?;
        }
        // Looking for missing lemmas takes seconds, too long for a user who is working on one
        // claim.
        if searches
            && report.search().is_none()
            && settings.check.is_empty()
            && may_lack_lemmas
            && let Some((written, proof)) = written.zip(proof)
        {
            let text = self.find_missing_lemmas(&path, &written, &proof, &findings, &mut solver)?;
            report.guessed = text.map(|text| Learned { path, text });
            show(report, Section::Guessed)?;
        }
        Ok(())
    }

    /// Compares the compiled systems, including all program variants, with the classes, and proves
    /// no claims.
    fn compare_systems_only(
        &self,
        system: &System,
        path: &str,
        report: &mut Report,
        show: &mut dyn FnMut(&Report, Section) -> Result,
    ) -> Result<(), Stop> {
        let mut solver = self.start_solver()?;
        self.compare_programs(system, report, &mut solver)?;
        let proof = match self.specification.files.load(path) {
            Ok(text) => self.analyse_with_proof(path, &text).and_then(|mut proof| {
                remove_only_searched_claims(&mut proof)?;
                Ok(Some(proof))
            }),
            Err(error) if error.is_not_found() => Ok(None),
            Err(error) => Err(error.into()),
        };
        match proof {
            Ok(proof) => self.compare_proved_system(proof.as_ref(), report, &mut solver)?,
            // The other systems do not depend on the proof, which may be a draft.
            Err(_) => report.add_system(self.unchecked_proof_system()),
        }
        Ok(show(report, Section::Sameness)?)
    }

    /// Compares the executable systems with the classes, and adds the results to `report`.
    fn compare_programs(
        &self,
        system: &System,
        report: &mut Report,
        solver: &mut Solver,
    ) -> Result<(), Stop> {
        let analysis = &self.specification.analysis;
        let all =
            Compared::check_program_systems(analysis, system, self.settings.only_same, solver);
        for compared in all.map_err(|error| stop_reason(error, analysis))? {
            report.add_system(compared);
        }
        Ok(())
    }

    /// Compares the system that a plain proof reasons about with the classes. A proof by symbolic
    /// execution needs no comparison, because it reads the classes directly.
    fn compare_proved_system(
        &self,
        proof: Option<&Analysis>,
        report: &mut Report,
        solver: &mut Solver,
    ) -> Result<(), Stop> {
        if proof.is_some_and(|it| evc_deduce::applies(&it.hir, &it.sources)) {
            return Ok(());
        }
        let compared = match evc_prove::same_as_proved(&self.prover_task(proof), solver) {
            Ok(sameness) => Compared { lowering: Lowering::Proof, sameness },
            Err(ProveError::NotLowered(_)) if self.settings.only_same => {
                self.unchecked_proof_system()
            }
            Err(error) => {
                return Err(stop_reason(error, proof.unwrap_or(&self.specification.analysis)));
            }
        };
        // A location in the proof file can only be shown with the proof's source map, which
        // includes the specification's files.
        if let Some(proof) = proof {
            report.sources = proof.sources.clone();
        }
        report.add_system(compared);
        Ok(())
    }

    /// Returns a "not checked" result for the proof's system, for use when the proof file has
    /// errors.
    fn unchecked_proof_system(&self) -> Compared {
        let main = self.specification.analysis.hir.main.as_ref();
        let span = main.expect("a specification with a system has a main class").span;
        let reason = "the proof has errors, which `evc prove` shows without `--same`".to_owned();
        Compared {
            lowering: Lowering::Proof,
            sameness: Sameness::NotChecked(Refusal { span, reason }),
        }
    }

    /// Checks the lemmas on simulated runs, and returns the first lemma found to be false.
    fn find_false_lemma(&self, proof: &Analysis, system: &System) -> Result<Option<FalseLemma>> {
        let Self { specification, settings, host, .. } = *self;
        // An unknown name in `--check` skips the runs; the prover reports it later.
        let claims = self.selected_claims();
        let is_known = |name: &String| {
            claims.iter().any(|(_, claim)| claim == name)
                || proof.hir.defs.iter().any(|def| def.name == name)
                || proof.hir.properties.iter().any(|property| property.name == name)
        };
        if settings.runs == 0 || !settings.check.iter().all(is_known) {
            return Ok(None);
        }
        let mut task = self.prover_task(Some(proof));
        // With ghost state or contracts, each claim needs all lemmas.
        if !settings.is_alone && evc_deduce::applies(&proof.hir, &proof.sources) {
            task.selected = &[];
        }
        let runs = Runs { host, specification, system, proof, task };
        let lemma = runs.find_false_lemma(settings.configuration.as_deref(), settings.runs);
        host.proving(None);
        lemma
    }

    /// The keyword and the name of each selected claim of the specification.
    fn selected_claims(&self) -> Vec<(&'static str, String)> {
        let check = &self.settings.check;
        let mut claims = self.all_claims();
        claims.retain(|(_, name)| check.is_empty() || check.contains(name));
        claims
    }

    /// Returns the names of the claims that are not selected.
    fn unselected_claims(&self) -> Vec<String> {
        let check = &self.settings.check;
        if check.is_empty() {
            return Vec::new();
        }
        let names = self.all_claims().into_iter().map(|(_, name)| name);
        names.filter(|name| !check.contains(name)).collect()
    }

    /// Returns the keyword and the name of each claim of the specification.
    fn all_claims(&self) -> Vec<(&'static str, String)> {
        let Analysis { hir, sources, .. } = &self.specification.analysis;
        let names = Reference::definitions(hir, sources, &vec![None; hir.params.len()]);
        let names = names.expect("no parameter has a wrong value");
        names.claims().into_iter().map(|claim| (names.kind(claim), names.name(claim))).collect()
    }

    /// Calls `prove` with a `Control` that carries the settings and collects progress.
    fn with_prover_control<T>(&self, prove: impl FnOnce(&Control<'_>) -> T) -> T {
        let Settings { is_alone, stops_at_failure, .. } = *self.settings;
        let progress = &|progress: Progress<'_>| self.interim.handle_progress(progress);
        // The failures of an earlier induction are obsolete once a new one starts.
        self.interim.failed.take();
        let result = prove(&Control { is_alone, stops_at_failure, progress });
        self.host.proving(None);
        result
    }

    fn start_solver(&self) -> Result<Solver, Stop> {
        self.host.solver().map_err(|error| match error.kind() {
            ErrorKind::TimedOut => Stop::Late(error),
            ErrorKind::Unsupported => Error::environment(error).help("run `evc prove`").into(),
            _ => Error::environment(error).help(INSTALL).into(),
        })
    }

    /// Analyses the specification together with the proof source `text`, whose file name is `path`.
    fn analyse_with_proof(&self, path: &str, text: &str) -> Result<Analysis> {
        analyse_proof_file(&*self.specification.files, self.specification.path(), path, text)
    }

    /// Builds the prover's task from the analysis `with_proof`, or from the specification alone if
    /// there is no proof.
    fn prover_task<'t>(&'t self, with_proof: Option<&'t Analysis>) -> Task<'t> {
        let Analysis { hir, sources, file, .. } =
            with_proof.unwrap_or(&self.specification.analysis);
        let proof = with_proof.and_then(|analysis| analysis.included.last().copied());
        Task { hir, sources, file: *file, proof, selected: &self.settings.check }
    }

    /// Tries to prove the claims by symbolic execution. Returns `None` unless the proof uses a
    /// keyword that selects this method.
    fn prove_symbolically(
        &self,
        proof: Option<&Analysis>,
        solver: &mut Solver,
    ) -> Result<Option<Deduction>, Stop> {
        let Some(proof) = proof.filter(|it| evc_deduce::applies(&it.hir, &it.sources)) else {
            return Ok(None);
        };
        let task = self.prover_task(Some(proof));
        let deduction =
            self.with_prover_control(|control| evc_deduce::prove(&task, solver, 0, control));
        deduction.map(Some).map_err(|error| stop_reason(error, proof))
    }

    /// Tries to prove the claims by an induction over whole steps.
    fn prove_by_induction(
        &self,
        with_proof: Option<&Analysis>,
        solver: &mut Solver,
    ) -> Result<Findings, Stop> {
        let task = self.prover_task(with_proof);
        let findings = self.with_prover_control(|control| evc_prove::prove(&task, solver, control));
        findings
            .map_err(|error| stop_reason(error, with_proof.unwrap_or(&self.specification.analysis)))
    }

    /// Searches for lemmas that prove some of the unproved claims, and returns them as the source
    /// of a proof file.
    fn learn_lemmas(
        &self,
        path: &str,
        findings: &Findings,
        solver: &mut Solver,
    ) -> Result<Option<Lemmas>, Stop> {
        let unproved = unproved_claim_names(findings);
        if unproved.is_empty() {
            return Ok(None);
        }
        let analysis = &self.specification.analysis;
        let analyse = self.proof_analyser(analysis, path);
        self.host.proving(Some("learning lemmas"));
        let learned = evc_prove::learn(&unproved, &analyse, solver);
        self.host.proving(None);
        learned.map_err(|error| stop_reason(error, analysis))
    }

    /// Searches for lemmas that complete the proof `written`, and returns their source text.
    /// Returns `None` at once if nothing failed or the proof has no lemmas.
    fn find_missing_lemmas(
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
        let analyse = self.proof_analyser(proof, path);
        let analyse = |text: &str| analyse(&format!("{written}\n{text}"));
        self.host.proving(Some("looking for missing lemmas"));
        let completion = evc_prove::complete(&failed, &proved, &analyse, solver);
        self.host.proving(None);
        match completion {
            // The verdicts remain valid even if there is no time left to guess lemmas.
            Err(ProveError::Solver(error)) if error.kind() == ErrorKind::TimedOut => Ok(None),
            completion => completion.map_err(|error| stop_reason(error, proof)),
        }
    }

    /// Returns a function that analyses the specification with a given proof text. It uses the
    /// source files of the analysis `earlier`, because the files on disk may change during a
    /// search.
    fn proof_analyser<'s>(
        &'s self,
        earlier: &Analysis,
        path: &'s str,
    ) -> impl Fn(&str) -> Analysis + 's {
        let texts = snapshot::loader_from_files(&snapshot::capture_files(earlier));
        move |text| {
            evc_driver::analyse_with_proof(&texts, self.specification.path(), path, text)
                .expect("the text is in memory")
        }
    }

    /// Runs a small state-space search for a run that violates one of the claims `names`.
    fn search_for_violation(&self, names: &[String]) -> Result<Option<Case>> {
        let Self { specification, settings, host, .. } = *self;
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
        let case = Case::run_auxiliary_search(search, deployment.into_inner(), is_wanted, host)?;
        let is_violated = case.findings.found.as_ref().is_some_and(|found| found.claim.is_some());
        Ok(is_violated.then_some(case))
    }
}

/// Returns the names of the specification's claims whose induction failed.
fn unproved_claim_names(findings: &Findings) -> Vec<String> {
    let claims = findings.judgements.iter().filter(|judgement| !judgement.is_lemma);
    let failed = claims.filter(|claim| has_failed(&claim.verdict));
    failed.map(|claim| claim.name.clone()).collect()
}

/// Whether a verdict says that an induction has failed.
fn has_failed(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::NotProved(_) | Verdict::Dependent(_))
}

/// Converts a prover error into the reason why the proof stops: a timeout, or an error for the
/// user.
fn stop_reason(error: ProveError, analysis: &Analysis) -> Stop {
    match error {
        ProveError::Solver(error) if error.kind() == ErrorKind::TimedOut => Stop::Late(error),
        ProveError::NotLowered(found) => Diagnostics::new(&analysis.sources, found).into(),
        ProveError::UnknownClaim { name, known } => {
            let help = unknown_name_help(
                &name,
                &known,
                "name a property, or a proposition after `guarantee`",
            );
            Error::input(format!("there is no claim `{name}`")).help(help).into()
        }
        ProveError::Solver(error) => {
            Error::environment(format!("the solver has failed: {error}")).help(INSTALL).into()
        }
    }
}
