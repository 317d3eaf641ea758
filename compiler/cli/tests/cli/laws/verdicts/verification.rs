//! The searches of `evc verify` for a case, without the report.

use std::num::NonZeroUsize;

use evc_api::verify::{Engine, find};
use evc_api::{Disk, Error, Host, Specification};
use evc_interp::Program;
use evc_options::verify::Arguments;
use evc_reference::{Claim, Reference};
use evc_verify::{Findings, Scope, Supervisor};

use super::case::{Case, Compared};
use crate::laws::arguments::parse;

/// The text for errors with places.
const REFUSED: &str = "it is refused";

/// A host with the threads of `--threads`, or else one for each core.
struct Threads(Option<NonZeroUsize>);

impl Host for Threads {
    fn threads(&self) -> usize {
        self.0.or_else(|| std::thread::available_parallelism().ok()).map_or(1, NonZeroUsize::get)
    }
}

/// A case whose command line and files are resolved.
pub struct Verification {
    host: Threads,
    pub scope: Scope,
    pub reference: Reference,
    /// The goal, or else the claims of the text.
    pub claims: Vec<Claim>,
}

impl Verification {
    /// The verification of a case with further options.
    pub fn new(case: &Case, more: &[&str]) -> Compared<Self> {
        let arguments: Arguments = parse(["verify".to_owned()].into_iter().chain(case.words(more)));
        let host = Threads(arguments.threads);
        let specification = Specification::load(Disk, &case.path("f.evml")).expect("it is sound");
        let specification = arguments.overrides.apply(specification).map_err(told)?;
        let deployment = specification.configure(case.path("f.toml")).map_err(told)?;
        let task = arguments.to_settings().resolve(&deployment, &host).map_err(told)?;
        let mut scope = task.scope.cases().next().expect("there is a set of liars");
        // These searches end before they reach the usual threshold.
        scope.bounds.thresholds.saturation_states = case.seed % 2 * 10;
        let reference = scope.deployment.reference().map_err(|error| told(error.into()))?;
        let claims = task.goal.map_or_else(|| reference.claims(), |goal| vec![goal]);
        Ok(Self { host, scope, reference, claims })
    }

    /// The compiled specification.
    pub fn program(&self) -> Compared<Program> {
        let deployment = &self.scope.deployment;
        let system = evc_driver::lower(&deployment.analysis).map_err(|_| REFUSED)?;
        deployment.program(&system).map_err(|error| told(error.into()))
    }

    /// The findings for some claims.
    pub fn search(&self, claims: &[Claim]) -> Compared<Findings> {
        self.supervised(claims, &*self.host.supervisor(&self.scope.bounds))
    }

    /// The same with another supervisor.
    pub fn supervised(&self, claims: &[Claim], supervisor: &dyn Supervisor) -> Compared<Findings> {
        let Self { host, scope, reference, .. } = self;
        let found = find(scope, reference, claims, Engine::Interp, supervisor, host);
        let findings = found.map_err(told)?;
        if let Some(Err(miscompilation)) = &findings.confirmation {
            return Err(miscompilation.to_string());
        }
        match &findings.found {
            Some(found) if findings.is_contradicted => {
                let name = found.claim.as_ref().map(|(claim, _)| reference.name(*claim));
                Err(format!("a random run violates {name:?}, which was verified"))
            }
            _ => Ok(findings),
        }
    }
}

/// The text of an error.
pub fn told(error: Error) -> String {
    match error {
        Error::Input(reason) | Error::Environment(reason) => format!("error: {}", reason.message),
        Error::Diagnostics(found) => {
            let errors = found.all.iter().filter(|it| it.is_error());
            errors.fold(REFUSED.to_owned(), |text, error| format!("{text}: {}", error.message))
        }
    }
}
