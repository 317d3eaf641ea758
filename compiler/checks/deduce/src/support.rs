//! Checks that all state machines, and the other code that steps run, use only supported forms.
//!
//! The check precedes evaluation, because evaluation skips the code on which no lemma depends.

use evc_base::SourceMap;
use evc_hir::ty::{Con, View};
use evc_hir::{Component, Expr, ExprKind};
use evc_solver::Refusal;

use crate::outline::{Form, Outline, proof_definitions, refusal};
use crate::words::{Word, each_reached};

/// The error message for an unsupported form of class.
pub(crate) const CLASS_FORMS: &str = "path-by-path proofs support only `process`, `State`, \
                                      `Memory`, `o`, `||`, `@`, the bases of messages, and \
                                      `Output` in `main`";

/// Checks that the prover supports all state machines and other code in `outline`. Returns the
/// first unsupported part as an error.
pub(crate) fn check_supported_forms(
    outline: &Outline<'_>,
    sources: &SourceMap,
) -> Result<(), Refusal> {
    let hir = outline.hir;
    let mut found = Vec::new();
    let machines = outline.machines.iter().map(|machine| machine.class);
    for machine in machines.clone() {
        if !machine.free_variables().is_empty() {
            let reason = "this state depends on arguments: write it as a `process` without any";
            found.push(refusal(machine.span, reason));
        }
        each_reached(hir, machine, &mut |part| {
            if is_unsupported_class(part) {
                let span = if sources.is_library(part.span) { machine.span } else { part.span };
                found.push(refusal(span, CLASS_FORMS));
            }
        });
    }
    let is_class = |body: &&Expr| matches!(hir.types.view(body.ty), View::Con(Con::Class, _));
    let classes = proof_definitions(hir, sources).map(|(_, body)| body).filter(is_class);
    let functions = outline.lemmas.iter().filter_map(|lemma| match &lemma.form {
        Form::Contract(contract) => Some(&hir[contract.function.id].body),
        _ => None,
    });
    for code in machines.chain(classes).chain(functions) {
        each_reached(hir, code, &mut |part| {
            if matches!(outline.words.word_named_by(part), Some(Word::ValueAt | Word::Invariants)) {
                let reason = "only a lemma can use this word: give a class or a function the state \
                              as an input, such as `Server'memory`";
                found.push(refusal(part.span, reason));
            }
        });
    }
    for (_, body) in proof_definitions(hir, sources) {
        body.for_each_subexpr(&mut |part| {
            if let ExprKind::Global(id, _) = part.kind
                && hir[id].name == "ranking"
                && sources.is_library(hir[id].span)
            {
                let reason = "path-by-path proofs do not support rankings: remove this one, and \
                              list its claim after `only-searched`";
                found.push(refusal(part.span, reason));
            }
        });
    }
    found.into_iter().next().map_or(Ok(()), Err)
}

fn is_unsupported_class(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::ComposeBags(_, inputs) => !inputs.is_empty(),
        ExprKind::Component(_, Component::Verify)
        | ExprKind::Compose(.., Some(_))
        | ExprKind::Delegate(..)
        | ExprKind::Until(..)
        | ExprKind::Default(..)
        | ExprKind::Otherwise(..)
        | ExprKind::Form(..)
        | ExprKind::Simulated(..)
        | ExprKind::ClassRec(..) => true,
        _ => false,
    }
}
