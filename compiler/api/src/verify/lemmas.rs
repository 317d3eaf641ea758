//! The proof file beside a specification, whose lemmas mixed runs check.

use std::sync::{Once, OnceLock};

use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_prove::Task;
use evc_verify::{LemmaJudge, Lemmas};

use crate::host::Host;
use crate::lemmas::Checks;
use crate::proof::{proof_path, with_proof};

/// A proof file. A short search needs no lemmas, so it is analysed at its first use.
pub(super) struct ProofFile<'a> {
    files: &'a dyn Files,
    host: &'a dyn Host,
    deployment: &'a Deployment,
    /// The path of the specification.
    file: &'a str,
    /// The specification with the proof; `None` if that has errors.
    analysis: OnceLock<Option<Analysis>>,
    note: Once,
}

impl<'a> ProofFile<'a> {
    /// The proof of the specification of a deployment, if it has one.
    pub(super) fn of(
        deployment: &'a Deployment,
        files: &'a dyn Files,
        host: &'a dyn Host,
    ) -> Option<Self> {
        let Analysis { sources, file, .. } = &deployment.analysis;
        let file = sources.source(*file).path();
        let exists = !files.load(&proof_path(file)).is_err_and(|error| error.is_not_found());
        let analysis = OnceLock::new();
        exists.then_some(Self { files, host, deployment, file, analysis, note: Once::new() })
    }

    /// The checks of some lemmas, or why there are none.
    fn checks(&self, selected: &[String]) -> Result<Checks<'_>, &'static str> {
        let path = proof_path(self.file);
        let analyse =
            || with_proof(self.files, self.file, &path, &self.files.load(&path).ok()?).ok();
        let proof = self.analysis.get_or_init(analyse).as_ref();
        let proof = proof.ok_or("it has errors, which `evc prove` shows")?;
        let Analysis { hir, sources, file, included, .. } = proof;
        let task = Task { hir, sources, file: *file, proof: included.last().copied(), selected };
        let checks = Checks::new(self.files, proof, task, self.deployment).ok_or(
            "they need a configuration with the parameters of the proof, and a lemma that runs can \
             check",
        )?;
        let is_covered = self.deployment.liars.is_empty() || checks.cover_liars();
        is_covered.then_some(checks).ok_or("the proof is not about liars")
    }
}

impl Lemmas for ProofFile<'_> {
    fn judge(&self, only: Option<&str>) -> Option<LemmaJudge<'_>> {
        match self.checks(only.map(str::to_owned).as_slice()) {
            Ok(checks) => Some(Box::new(move |trace| checks.false_lemma(self.deployment, trace))),
            Err(reason) => {
                let note = format!("runs check no lemma of `{}`: {reason}", proof_path(self.file));
                self.note.call_once(|| self.host.note(&note));
                None
            }
        }
    }
}
