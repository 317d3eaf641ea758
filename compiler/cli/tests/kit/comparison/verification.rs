//! The searches of `evc verify` for a case, without the report.

use std::path::Path;

use evc_driver::Disk;
use evc_interp::Program;
use evc_reference::{Claim, Reference};
use evc_verify::{Bounds, Findings, Scope};

use super::super::claims::{find, reference};
use super::super::line::Line;
use super::super::progress::Watch;
use super::case::{Case, Compared};
use crate::deployment::lower;
use crate::failure::Failure;

/// A case whose command line and files are resolved.
pub struct Verification {
    line: Line,
    pub scope: Scope,
    pub reference: Reference,
    /// The goal, or else the claims of the text.
    pub claims: Vec<Claim>,
}

impl Verification {
    /// The verification of a case with further options.
    pub fn new(case: &Case, more: &[&str]) -> Compared<Self> {
        let line = Line::of(case.words(more));
        let analysis = evc_driver::analyse(&Disk, &case.path("f.evml")).expect("it was written");
        assert!(analysis.is_sound(), "{:?}", analysis.diagnostics);
        let config = case.path("f.toml");
        let resolved = line.arguments.scope(analysis, Path::new(&config), &line.output);
        let (scope, goal) = resolved.map_err(told)?;
        let scope = scope.cases().next().expect("there is a set of liars");
        let reference = reference(&scope.deployment).map_err(told)?;
        let claims = goal.map_or_else(|| reference.claims(), |goal| vec![goal]);
        Ok(Self { line, scope, reference, claims })
    }

    /// The compiled specification.
    pub fn program(&self) -> Compared<Program> {
        let deployment = &self.scope.deployment;
        let system = lower(&deployment.analysis, &self.line.output).map_err(told)?;
        deployment.program(&system).map_err(|error| told(error.into()))
    }

    /// The findings for some claims.
    pub fn search(&self, claims: &[Claim]) -> Compared<Findings> {
        let Self { line: Line { output, arguments }, scope, reference, .. } = self;
        // A search counts its own memory. That of the process is shared with other tests.
        let watch =
            &Watch::new(&Bounds { memory_max_bytes: u64::MAX, ..scope.bounds.clone() }, false);
        let found = find(scope, reference, claims, watch, arguments.engine, output);
        let (findings, _) = found.map_err(told)?;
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

/// The text of a failure.
pub fn told(failure: Failure) -> String {
    match failure {
        Failure::Input(reason) | Failure::Environment(reason) => format!("error: {reason}"),
        Failure::Reported | Failure::Incomplete => "it is refused".to_owned(),
    }
}
