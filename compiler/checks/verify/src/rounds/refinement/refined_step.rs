//! The steps that a refined specification takes during a step of the refining specification.

use evc_claims::{Refused, Seen};
use evc_hir::ty::{Con, View};
use evc_interp::Message;
use evc_reference::Reference;
use evc_reference::datum::Unseen;
use evc_runtime::{Loc, Value};

/// A step of a refined specification.
pub(crate) struct RefinedStep {
    /// The location of the event at which it happens.
    pub(crate) loc: Loc,
    /// The action or message.
    pub(crate) msg: Message,
}

/// Maps the observed step `seen` to the steps of refinement `index`, in order: first the steps at
/// the receipt of the message, then the steps at each output.
///
/// # Errors
/// If the values of a class at an output are not known.
pub(crate) fn refined_steps_for(
    reference: &Reference,
    index: usize,
    seen: &Seen,
) -> Result<Vec<RefinedStep>, Refused> {
    let refinement = &reference.hir().refinements[index];
    let mut taken = Vec::new();
    let mut take = |loc: Loc, action: u32, body: Value| {
        taken.push(RefinedStep {
            loc,
            msg: Message { index: Some(action), body, authentic: false },
        });
    };
    for (step, values) in refinement.steps.iter().zip(&seen.values) {
        for value in values {
            take(seen.loc, step.action.0, value.clone());
        }
    }
    for output in &seen.outputs {
        for step in &refinement.steps {
            let refused = |unseen| match unseen {
                Unseen::Fault(fault) => Refused::new(fault),
                unseen => Refused::at(reference, step.class.span, unseen),
            };
            let View::Con(Con::Class, [ty]) = reference.hir().types.view(step.class.ty) else {
                panic!("the type checker accepts only classes here");
            };
            for datum in reference.produced_at(&step.class, output).map_err(refused)? {
                let body = reference.exported(&datum, *ty, step.class.span);
                take(output.to, step.action.0, body.ok_or_else(|| refused(Unseen::Function))?);
            }
        }
    }
    Ok(taken)
}
