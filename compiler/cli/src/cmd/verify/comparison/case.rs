//! One random protocol, and the comparisons of the verdicts on its claims.

use std::fs;
use std::path::{Path, PathBuf};

use evc_check::{Choice, Keeping, Lie, Network, Stops};
use evc_deployment::Deployment;
use evc_driver::{Analysis, Disk};
use evc_interp::Message;
use evc_prove::{Program, Solver, Task, Verdict, prove};
use evc_random::Protocol;
use evc_reference::{Claim, Reference};
use evc_runtime::rng::Rng;
use evc_verify::{Bounds, End, Environment, Findings, Length, Scope, Status};

use super::super::claims::{find, reference};
use super::super::line::Line;
use super::super::progress::Watch;
use super::oracle::{Runs, Witness, random_traces};
use super::translation;
use crate::deployment::lower;
use crate::failure::{Failure, Outcome};
use crate::output::Output;

/// The limits of a search, so that each protocol takes little time.
const LIMITS: [&str; 4] = ["--max-states", "1000", "--memory", "16"];

/// The options of a search with reductions, whose analysis of single processes is short.
pub const REDUCED: &[&str] = &["--local", "300"];

/// A protocol and its files.
pub struct Case {
    pub folder: PathBuf,
    protocol: Protocol,
    seed: u64,
}

/// A protocol that is deployed.
struct Deployed<'a> {
    case: &'a Case,
    deployment: Deployment,
    reference: Reference,
    bounds: Bounds,
    output: Output,
}

/// A result, or the text of a difference.
type Compared<T = ()> = Result<T, String>;

impl Case {
    /// Writes the files of the protocol with that seed.
    pub fn new(protocol: Protocol, seed: u64, folder: &Path) -> Self {
        let folder = folder.join(seed.to_string());
        fs::create_dir_all(&folder).expect("the folder for temporary files can be written");
        let write = |name: &str, text| fs::write(folder.join(name), text).expect("it is there");
        write("f.evml", &protocol.specification);
        write("f.toml", &protocol.configuration);
        protocol.refined.iter().for_each(|text| write("g.evml", text));
        Self { folder, protocol, seed }
    }

    /// The command that verifies the protocol.
    pub fn command(&self, more: &[&str]) -> Vec<String> {
        let path = |name| self.folder.join(name).to_string_lossy().into_owned();
        let mut words = vec!["evc verify".to_owned(), path("f.evml")];
        words.extend(["--config".to_owned(), path("f.toml")]);
        words.extend(self.protocol.options.iter().cloned());
        words.extend(LIMITS.iter().chain(more).map(ToString::to_string));
        words
    }

    /// Compares the verdicts on all claims, and returns them.
    pub fn compare(&self) -> Compared<Vec<String>> {
        let deployed = self.deploy().map_err(told)?;
        let Deployed { deployment, reference, bounds, output, .. } = &deployed;
        let program = lower(&deployment.analysis, output).map_err(told)?;
        let program = deployment.program(&program).map_err(|error| told(error.into()))?;
        let claims = reference.claims();
        let rng = &mut Rng::new(self.seed);
        let mut runs =
            |network| Runs::new(deployment, &program, network, &bounds.stops, rng).map_err(told);
        let own = runs(bounds.lossy())?;
        let harsh = runs(Network { duplicate: 2, crash: 1, ..Network::RELIABLE })?;
        let witnesses =
            own.judge(reference, &claims).into_iter().zip(harsh.judge(reference, &claims));
        let mut alone = Vec::new();
        let mut words = Vec::new();
        for (claim, (witness, harsh)) in claims.iter().zip(witnesses) {
            let findings = deployed.search(&[*claim], REDUCED)?;
            let mut compared = deployed.agrees(&findings, &witness, &harsh, own.is_whole);
            // If these are not all possible runs, only another search can confirm a verdict.
            if !own.is_whole || words.len() % 4 == 0 {
                let plain = deployed.search(&[*claim], &["--plain"])?;
                compared = compared
                    .and_then(|()| deployed.agrees(&plain, &witness, &harsh, own.is_whole))
                    .and_then(|()| same_verdict(&findings, &plain));
            }
            compared.map_err(|difference| format!("{}: {difference}", reference.name(*claim)))?;
            words.push(match &findings.claims[0].status {
                Status::NotEvaluated(reason) => format!("not evaluated: {}", cause(reason)),
                status if own.is_whole => format!("{}, all runs", word(status)),
                status => format!("{}, some runs", word(status)),
            });
            alone.push(findings.claims[0].status.clone());
        }
        let together = deployed.search(&claims, REDUCED)?;
        for (own, alone) in together.claims.iter().zip(alone) {
            if contradict(&own.status, &alone) {
                let both = [word(&own.status), word(&alone)];
                return Err(format!("{}: together and alone {both:?}", reference.name(own.claim)));
            }
        }
        Ok(words)
    }

    /// Compares the verdicts of the definition and of searches with the known truth of each claim,
    /// and returns those of the search with reductions.
    pub fn compare_truths(&self) -> Compared<Vec<String>> {
        let deployed = self.deploy().map_err(told)?;
        let Deployed { deployment, reference, bounds, output, .. } = &deployed;
        let program = lower(&deployment.analysis, output).map_err(told)?;
        let program = deployment.program(&program).map_err(|error| told(error.into()))?;
        let claims = reference.claims();
        let rng = &mut Rng::new(self.seed);
        let runs = Runs::new(deployment, &program, bounds.lossy(), &bounds.stops, rng);
        let witnesses = runs.map_err(told)?.judge(reference, &claims);
        let truths = self.protocol.truths.as_ref().expect("the generator knows them");
        let mut words = Vec::new();
        for ((claim, witness), holds) in claims.iter().zip(witnesses).zip(truths) {
            let wrong = |verdict: &str| {
                Err(format!("{} is {holds}, but {verdict}", reference.name(*claim)))
            };
            match witness {
                Witness { complete: Some(_), .. } if *holds => return wrong("a run violates it"),
                Witness { complete: None, is_decided: true, .. } if !holds => {
                    return wrong("all runs fulfil it");
                }
                _ => {}
            }
            for options in [REDUCED, &["--plain"]] {
                let findings = deployed.search(&[*claim], options)?;
                let status = &findings.claims[0].status;
                let verdict = if status.is_sampled() { SAMPLED } else { word(status) };
                if matches!((holds, verdict), (true, "violated") | (false, "held" | "vacuous")) {
                    return wrong(&format!("{verdict} with {options:?}"));
                }
                words.extend((options == REDUCED).then(|| verdict.to_owned()));
            }
        }
        self.compare_translations()?;
        Ok(words)
    }

    /// Compares what residuals and the definition say of single runs, and returns the verdicts.
    pub fn compare_translations(&self) -> Compared<Vec<String>> {
        let Deployed { deployment, reference, output, .. } = self.deploy().map_err(told)?;
        // A later event can make an assumption false again, which a search does not wait for.
        if self.is_assumed() || !deployment.liars.is_empty() {
            return Ok(Vec::new());
        }
        let program = lower(&deployment.analysis, &output).map_err(told)?;
        let program = deployment.program(&program).map_err(|error| told(error.into()))?;
        let traces =
            random_traces(&deployment, &program, &mut Rng::new(self.seed)).map_err(told)?;
        let mut words = Vec::new();
        for claim in reference.claims() {
            let compare = |own: &Reference| translation::compare(&deployment, own, claim, &traces);
            let verdicts = reference.at_ease(compare)?;
            words.extend(verdicts.into_iter().map(str::to_owned));
        }
        Ok(words)
    }

    /// Checks that no run violates a claim that is proved, and returns the verdicts.
    pub fn compare_proofs(&self) -> Compared<Vec<String>> {
        let Deployed { deployment, reference, output, .. } = &self.deploy().map_err(told)?;
        let deployment = &deployment.with_liars(&[]);
        let Analysis { hir, sources, file, .. } = &deployment.analysis;
        let task = Task { hir, sources, file: *file, proof: None, selected: &[] };
        let solver = &mut Solver::start(Program::Z3).expect("the test has found it");
        let findings = prove(&task, solver).map_err(|error| format!("{error:?}"))?;

        let program = lower(&deployment.analysis, output).map_err(told)?;
        let program = deployment.program(&program).map_err(|error| told(error.into()))?;
        let network = Network { duplicate: 2, ..Network::RELIABLE };
        let runs =
            Runs::new(deployment, &program, network, &Stops::default(), &mut Rng::new(self.seed));
        let claims = reference.claims();
        let witnesses = runs.map_err(told)?.judge(reference, &claims);
        let mut words = Vec::new();
        for (claim, witness) in claims.iter().zip(witnesses) {
            let name = reference.name(*claim);
            let judgement = findings.judgements.iter().find(|own| own.name == name);
            let word = match (&judgement.expect("each claim has a verdict").verdict, witness.prefix)
            {
                (Verdict::Proved | Verdict::Vacuous, Some(run)) => {
                    return Err(format!(
                        "{name} is proved, and this run violates it:\n{}",
                        run.to_json_lines()
                    ));
                }
                (Verdict::Proved | Verdict::Vacuous, None) => "proved",
                (Verdict::NotEvaluated(_), _) => "not evaluated",
                (_, Some(_)) => "violated",
                (_, None) => OPEN,
            };
            words.push(word.to_owned());
        }
        Ok(words)
    }

    /// Whether the specification has an assumption.
    fn is_assumed(&self) -> bool {
        self.protocol.specification.contains("assume ")
    }

    fn deploy(&self) -> Outcome<Deployed<'_>> {
        let Line { output, .. } = Line::of(self.command(&[]).into_iter().skip(1));
        let Scope { deployment, bounds, .. } = self.scope(&[])?;
        Ok(Deployed { case: self, reference: reference(&deployment)?, deployment, bounds, output })
    }

    /// The scope of `evc verify` with further options.
    fn scope(&self, more: &[&str]) -> Outcome<Scope> {
        let Line { output, arguments } = Line::of(self.command(more).into_iter().skip(1));
        let analysis = evc_driver::analyse(&Disk, &self.folder.join("f.evml").to_string_lossy());
        let analysis = analysis.expect("the file is there");
        assert!(analysis.is_sound(), "{:?}", analysis.diagnostics);
        let (scope, _) = arguments.scope(analysis, &self.folder.join("f.toml"), &output)?;
        Ok(scope.cases().next().expect("there is a set of liars"))
    }
}

impl Deployed<'_> {
    /// The findings of `evc verify` with further options.
    fn search(&self, claims: &[Claim], more: &[&str]) -> Compared<Findings> {
        let scope = self.case.scope(more).map_err(told)?;
        let watch = Watch::new(&scope.bounds, false);
        let engine = super::super::Engine::Interp;
        let found = find(&scope, &self.reference, claims, &watch, engine, &self.output);
        let (findings, _) = found.map_err(told)?;
        if let Some(Err(miscompilation)) = &findings.confirmation {
            return Err(format!("with {more:?}: {miscompilation}"));
        }
        match &findings.found {
            Some(found) if findings.is_contradicted => {
                let name = found.claim.as_ref().map(|(claim, _)| self.reference.name(*claim));
                Err(format!("a random run violates {name:?}, which was verified with {more:?}"))
            }
            _ => Ok(findings),
        }
    }

    /// Compares the verdict of a search with the verdicts on single runs, both in the search's
    /// environment and in a harsh environment.
    fn agrees(
        &self,
        findings: &Findings,
        own: &Witness,
        harsh: &Witness,
        is_whole: bool,
    ) -> Compared {
        let judgement = &findings.claims[0];
        let counterexample = match judgement.environment {
            Environment::AnyNetwork => own.prefix.as_ref().or(harsh.prefix.as_ref()),
            Environment::Searched => own.prefix.as_ref(),
            Environment::CompleteRuns if self.bounds.keeping == Keeping::Possible => None,
            Environment::CompleteRuns => own.complete.as_ref(),
        };
        // An assumption speaks of the run so far, so a later event can excuse a violation.
        let is_violated = own.complete.is_some() || self.case.is_assumed() && own.prefix.is_some();
        match (word(&judgement.status), counterexample) {
            (verdict @ ("held" | "vacuous"), Some(run)) => {
                Err(format!("it is {verdict}, and this run violates it:\n{}", run.to_json_lines()))
            }
            ("violated", _) if is_whole && !is_violated && own.is_decided => {
                Err("it is violated, but no run violates it".to_owned())
            }
            ("vacuous", _) if own.applies && matches!(judgement.claim, Claim::Property(_)) => {
                Err("it is vacuous, but applies to a run".to_owned())
            }
            _ => Ok(()),
        }
    }
}

/// The word for all verdicts that say nothing.
const OPEN: &str = "open";

/// The word for a verdict on only some values of a type.
const SAMPLED: &str = "held for the values that occur";

fn word(status: &Status) -> &'static str {
    match status {
        Status::Held(_) => "held",
        Status::Vacuous(_) | Status::Unsupposed(_) => "vacuous",
        Status::Violated => "violated",
        Status::Covered | Status::Unasked | Status::NotEvaluated(_) => OPEN,
    }
}

/// Whether two verdicts on a claim exclude each other. A verdict that names the values for which it
/// holds does not exclude a violation: a random run also tries the values that other claims
/// observe.
fn contradict(one: &Status, other: &Status) -> bool {
    let words = [word(one), word(other)];
    let is_further_value = words.contains(&"violated") && (one.is_sampled() || other.is_sampled());
    words[0] != words[1] && !words.contains(&OPEN) && !is_further_value
}

/// The beginning of the reason for which a claim is not evaluated, without its place.
fn cause(reason: &str) -> String {
    let reason = reason
        .strip_prefix("f.evml:")
        .map_or(reason, |rest| rest.trim_start_matches(|own: char| !own.is_alphabetic()));
    reason.split(' ').take(8).collect::<Vec<_>>().join(" ")
}

/// Compares the verdicts with and without reductions, and the lengths of shortest counterexamples.
fn same_verdict(reduced: &Findings, plain: &Findings) -> Compared {
    let words = [reduced, plain].map(|findings| word(&findings.claims[0].status));
    let lengths = [reduced, plain].map(|findings| {
        let found = findings.found.as_ref().filter(|found| found.length == Length::Shortest);
        let found = found.filter(|found| !matches!(found.end, End::Repeated { .. }))?;
        Some((found.end, found.choices.len()))
    });
    match lengths {
        _ if follows_from_further_lies(reduced, plain) => Ok(()),
        _ if contradict(&reduced.claims[0].status, &plain.claims[0].status) => {
            Err(format!("with and without reductions {words:?}"))
        }
        [Some(one), Some(other)] if one.0 == other.0 && one.1 != other.1 => {
            Err(format!("shortest counterexamples with and without reductions: {lengths:?}"))
        }
        _ => Ok(()),
    }
}

/// Whether a verdict is due to lies that the plain search does not try: such lies are in the
/// counterexample, or may make a claim apply. Reductions take values from the analysis of single
/// processes, which finds more values than occur in runs.
fn follows_from_further_lies(reduced: &Findings, plain: &Findings) -> bool {
    let (Some(all), Some(tried)) = (&reduced.lies, &plain.lies) else { return false };
    let is_further = |told: &Lie<Message>| {
        !tried.all().iter().any(|(lie, _)| lie.to == told.to && tried.stands_for(lie, &told.msg))
    };
    match &reduced.found {
        Some(found) => {
            found.choices.iter().any(|choice| matches!(choice, Choice::Lie(lie) if is_further(lie)))
        }
        None => {
            word(&plain.claims[0].status) == "vacuous"
                && all.all().iter().any(|(lie, _)| is_further(lie))
        }
    }
}

fn told(failure: Failure) -> String {
    match failure {
        Failure::Input(reason) | Failure::Environment(reason) => format!("error: {reason}"),
        Failure::Reported | Failure::Incomplete => "it is refused".to_owned(),
    }
}
