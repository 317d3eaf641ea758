//! Finds the assumptions of a proof that a run or a configuration breaks.

use std::collections::BTreeSet;
use std::path::Path;

use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_hir::ty::Scheme;
use evc_hir::{Def, DefId, DefKind, Direction, Expr};
use evc_prove::Assumption;
use evc_reference::judge::Supposition;
use evc_reference::{Claim, Run, Vacuity, Verdict};
use evc_runtime::Value;
use evc_runtime::trace::Trace;

use crate::deployment::read;

/// How a run relates to the assumptions of the proof.
pub enum Breach {
    /// It breaks these assumptions, so the proof is not about it.
    Certain(Vec<Assumption>),
    /// It meets all assumptions but these, which cannot be evaluated on a run.
    Possible(Vec<Assumption>),
    /// It meets all assumptions.
    Absent,
}

/// Checks each assumption on a run of a deployment. The propositions belong to `with_proof`.
/// Without a trace, the run has no events, so only the configuration can break an assumption.
pub fn breach(
    assumed: &[Assumption],
    with_proof: &Analysis,
    files: &dyn Files,
    deployment: &Deployment,
    trace: Option<&Trace>,
) -> Breach {
    let run = trace.map_or_else(Run::default, |it| Run::of(it).expect("evc has made the trace"));
    let config = Path::new(&deployment.config.file);
    let mut broken = Vec::new();
    let mut unknown = Vec::new();
    for assumption in assumed {
        let is_met = match assumption {
            Assumption::Constraint { proposition, .. }
            | Assumption::Declared { proposition, .. } => {
                truth(proposition, with_proof, files, config, &run)
            }
            // A configuration has no other decider than equality.
            Assumption::Decider(_) => Some(true),
            Assumption::InternalToNodes => {
                Some(!trace.is_some_and(|trace| sends_internal_outside(deployment, trace)))
            }
            Assumption::DistinctLocations => Some(!deployment.values.iter().any(repeats_location)),
            Assumption::DistinctValues => Some(!deployment.values.iter().any(repeats_value)),
            Assumption::OneProcess => Some(deployment.config.internal().count() == 1),
            // The search leaves such messages out, and the definition has confirmed the run.
            Assumption::Internal(_) | Assumption::CompiledAsDefined => Some(true),
        };
        match is_met {
            Some(true) => {}
            Some(false) => broken.push(assumption.clone()),
            None => unknown.push(assumption.clone()),
        }
    }
    match (broken.is_empty(), unknown.is_empty()) {
        (false, _) => Breach::Certain(broken),
        (true, false) => Breach::Possible(unknown),
        (true, true) => Breach::Absent,
    }
}

/// The truth of a proposition on a run. It has none if it needs a parameter or a word that only
/// proofs have, or values that do not occur.
pub fn truth(
    proposition: &Expr,
    with_proof: &Analysis,
    files: &dyn Files,
    config: &Path,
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
    let reference = read(files, analysis, config).ok()?.deployment.ok()?.reference().ok()?;
    match reference.judge(run, &[claim]).pop()? {
        Verdict::Held(samples) | Verdict::Vacuous(Vacuity::Nothing(samples)) => {
            samples.is_empty().then_some(true)
        }
        Verdict::Violated(_) => Some(false),
        // The judge looks at the constraint of each parameter of a proposition first.
        Verdict::Vacuous(Vacuity::Supposition(Supposition::Constraint(name), _)) => {
            let parameter =
                with_proof.hir.params.iter().find(|parameter| parameter.name == name)?;
            (parameter.constraint.as_ref()? == proposition).then_some(false)
        }
        Verdict::Vacuous(Vacuity::Supposition(..)) | Verdict::NotEvaluated(_) => None,
    }
}

fn sends_internal_outside(deployment: &Deployment, trace: &Trace) -> bool {
    let messages = deployment.analysis.hir.messages.iter().zip(deployment.headers());
    let internal = messages.filter(|(message, _)| message.direction == Direction::Internal);
    let headers: BTreeSet<_> = internal.map(|(_, header)| header).collect();
    let mut sends = trace.records().iter().flat_map(|record| &record.sends);
    sends.any(|send| send.external && headers.contains(&send.header))
}

fn repeats_location(value: &Value) -> bool {
    let (Value::List(elements) | Value::Bag(elements)) = value else { return false };
    let mut seen = BTreeSet::new();
    elements.iter().any(|element| matches!(element, Value::Loc(loc) if !seen.insert(*loc)))
}

/// Whether a value is a list or bag that has some element twice.
fn repeats_value(value: &Value) -> bool {
    let (Value::List(elements) | Value::Bag(elements)) = value else { return false };
    BTreeSet::from_iter(elements.iter()).len() < elements.len()
}
