//! A short search that the user has not asked for. It prints nothing unless its caller says so.

use evc_reference::{Claim, Reference};
use evc_verify::{Findings, Scope};

use super::Engine;
use super::claims::{find, reference};
use super::output::{Files, Printer};
use super::progress::Watch;
use crate::answer::Answer;
use crate::failure::Outcome;
use crate::output::{Output, print};

/// A search that has ended.
pub struct Brief {
    /// The runs that it was about.
    pub scope: Scope,
    /// The evaluator for the claims.
    pub reference: Reference,
    /// Its results.
    pub findings: Findings,
}

impl Brief {
    /// Searches for violations of the claims that meet a condition.
    pub fn search(
        scope: Scope,
        is_wanted: impl Fn(&Reference, Claim) -> bool,
        output: &Output,
    ) -> Outcome<Self> {
        let reference = reference(&scope.deployment)?;
        let mut claims = reference.claims();
        claims.retain(|claim| is_wanted(&reference, *claim));
        let watch = &Watch::new(&scope.bounds, false);
        let (findings, _) = find(&scope, &reference, &claims, watch, Engine::Interp, output)?;
        watch.limits.end();
        Ok(Self { scope, reference, findings })
    }

    /// Prints the results after an empty line, as `evc verify` does.
    pub fn print(&self, output: &Output) -> Outcome<Answer> {
        let Self { scope, reference, findings } = self;
        print("\n")?;
        let files = Files::default();
        Printer { scope, reference, goal: None, versions: None, files, output }.print(findings)
    }
}
