//! Loads the proof file beside a specification, so that mixed runs can check its lemmas.

use std::sync::{Once, OnceLock};

use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_solver::Task;
use evc_verify::{LemmaJudge, Lemmas};

use crate::host::Host;
use crate::lemmas::Checks;
use crate::proof::{analyse_proof_file, proof_path};

/// A proof file that is analysed on first use, because a short search needs no lemmas.
pub(super) struct ProofFile<'a> {
    files: &'a dyn Files,
    host: &'a dyn Host,
    deployment: &'a Deployment,
    /// The path of the specification.
    file: &'a str,
    /// The specification analysed with the proof, or `None` if the analysis has errors.
    analysis: OnceLock<Option<Analysis>>,
    note: Once,
}

impl<'a> ProofFile<'a> {
    /// Returns the proof file for the specification of `deployment`, if that file exists.
    pub(super) fn for_deployment(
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

    /// Prepares checks for the `selected` lemmas, or for all if none is selected. The error says
    /// why runs cannot check them.
    fn lemma_checks(&self, selected: &[String]) -> Result<Checks<'_>, &'static str> {
        let path = proof_path(self.file);
        let analyse =
            || analyse_proof_file(self.files, self.file, &path, &self.files.load(&path).ok()?).ok();
        let proof = self.analysis.get_or_init(analyse).as_ref();
        let proof = proof.ok_or("the file has errors, which `evc prove` shows")?;
        let Analysis { hir, sources, file, included, .. } = proof;
        let task = Task { hir, sources, file: *file, proof: included.last().copied(), selected };
        let checks = Checks::new(self.files, proof, task, self.deployment).ok_or(
            "either the configuration does not fit the parameters of the proof, or evc can \
             evaluate none of the lemmas on its runs",
        )?;
        let is_covered = self.deployment.liars.is_empty() || checks.covers_byzantine_nodes();
        is_covered.then_some(checks).ok_or("the proof does not cover Byzantine nodes")
    }
}

impl Lemmas for ProofFile<'_> {
    fn judge(&self, only: Option<&str>) -> Option<LemmaJudge<'_>> {
        match self.lemma_checks(only.map(str::to_owned).as_slice()) {
            Ok(checks) => {
                Some(Box::new(move |trace| checks.find_false_lemma(self.deployment, trace)))
            }
            Err(reason) => {
                let note = format!(
                    "the lemmas of `{}` are not checked on runs: {reason}",
                    proof_path(self.file)
                );
                self.note.call_once(|| self.host.note(&note));
                None
            }
        }
    }
}
