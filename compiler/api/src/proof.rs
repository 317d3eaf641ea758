//! Loads proof files, and determines which runs a proof covers.

use std::collections::BTreeSet;

use evc_base::Diagnostic;
use evc_deployment::Deployment;
use evc_driver::config::Configuration;
pub use evc_driver::proof_path;
use evc_driver::{Analysis, Files};
use evc_hir::ty::Scheme;
use evc_hir::{Def, DefId, DefKind, Direction, Expr};
use evc_reference::judge::Supposition;
use evc_reference::{Claim, Run, Vacuity, Verdict};
use evc_runtime::trace::{Record, Trace};

use crate::deployment::reload_configuration;
use crate::error::{Diagnostics, Result};

/// Analyses the specification in `file` together with its proof, whose source is `text` and whose
/// file name is `path`. Fails if either has errors.
pub fn analyse_proof_file(
    files: &dyn Files,
    file: &str,
    path: &str,
    text: &str,
) -> Result<Analysis> {
    let analysis = evc_driver::analyse_with_proof(files, file, path, text)?;
    let errors = analysis.diagnostics.iter().filter(|diagnostic| diagnostic.is_error());
    Diagnostics::new(&analysis.sources, errors.cloned().collect()).into_warnings()?;
    Diagnostics::new(&analysis.sources, misplaced_word(&analysis).into_iter().collect())
        .into_warnings()?;
    Ok(analysis)
}

/// Returns the error for the first proof keyword that appears where the prover cannot use it.
#[doc(hidden)]
pub fn misplaced_word(analysis: &Analysis) -> Option<Diagnostic> {
    let Analysis { hir, sources, .. } = analysis;
    if !analysis.has_no_errors() || !evc_deduce::applies(hir, sources) {
        return None;
    }
    evc_deduce::check(hir, sources).err().map(|error| *error)
}

/// Evaluates `proposition` on `run`. Returns `None` if that needs a parameter or a keyword that
/// exists only in proofs, or values that do not occur in the run.
pub fn evaluate_on_run(
    proposition: &Expr,
    with_proof: &Analysis,
    files: &dyn Files,
    deployment: &Deployment,
    run: &Run,
) -> Option<bool> {
    let mut analysis = with_proof.clone();
    let claim = Claim::Definition(DefId(u32::try_from(analysis.hir.defs.len()).ok()?));
    analysis.hir.defs.push(Def {
        name: "the assumption".into(),
        kind: DefKind::Let,
        scheme: Scheme { generics: Vec::new(), ty: proposition.ty },
        body: proposition.clone(),
        include: None,
        doc: None,
        span: proposition.span,
    });
    let reference = reload_configuration(files, analysis, deployment)
        .ok()?
        .deployment
        .ok()?
        .reference()
        .ok()?;
    match reference.judge(run, &[claim]).pop()? {
        Verdict::Held(samples) | Verdict::Vacuous(Vacuity::Nothing(samples)) => {
            samples.is_empty().then_some(true)
        }
        Verdict::Violated(_) => Some(false),
        // The reference interpreter checks the constraints of a proposition's parameters first. If
        // `proposition` is such a constraint, its failure shows up as a vacuous verdict.
        Verdict::Vacuous(Vacuity::Supposition(Supposition::Constraint(name), _)) => {
            let parameter =
                with_proof.hir.params.iter().find(|parameter| parameter.name == name)?;
            (parameter.constraint.as_ref()? == proposition).then_some(false)
        }
        Verdict::Vacuous(Vacuity::Supposition(..)) | Verdict::NotEvaluated(_) => None,
    }
}

/// Whether a node may restart without its state, which no proof covers.
pub fn may_restart_without_state(deployment: &Deployment) -> bool {
    let environment = &deployment.environment;
    let mut crashing =
        deployment.config.internal().filter(|node| environment.crashes.includes(*node));
    environment.crashes.count > 0 && crashing.any(|node| !environment.kept.contains(&node))
}

/// Removes from `configuration` the external messages that are not declared as inputs, and returns
/// their names.
pub fn remove_non_inputs(configuration: &mut Configuration) -> Vec<String> {
    let Configuration { hir, messages, clients, .. } = configuration;
    let mut removed = Vec::new();
    for list in clients.iter_mut().map(|client| &mut client.requests).chain([messages]) {
        list.retain(|initial| {
            let Some((id, _)) = &initial.message else { return true };
            let message = &hir[*id];
            let is_input =
                message.direction == Direction::Input || message.input_of.contains(&None);
            removed.extend((!is_input).then(|| message.name.to_string()));
            is_input
        });
    }
    clients.retain(|client| !client.requests.is_empty());
    removed.sort();
    removed.dedup();
    removed
}

/// Returns the index of the first event that sends an internal message to a client. A proof may
/// assume that no event does.
pub fn first_internal_output(deployment: &Deployment, trace: &Trace) -> Option<usize> {
    let messages = deployment.analysis.hir.messages.iter().zip(deployment.headers());
    let internal = messages.filter(|(message, _)| message.direction == Direction::Internal);
    let headers: BTreeSet<_> = internal.map(|(_, header)| header).collect();
    let has_one = |record: &Record| {
        record.sends.iter().any(|send| send.external && headers.contains(&send.header))
    };
    trace.records().iter().position(has_one)
}
