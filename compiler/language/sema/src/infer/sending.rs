//! Finds sends that do not produce an instruction.
//!
//! A send without its body, or a broadcast inside a bag, causes a type error only where the class
//! is used in `main`. The search for the cause starts there.

use std::collections::BTreeSet;

use evc_base::{Diagnostic, Span, codes};

use super::Infer;
use crate::hir::{Component, DefId, Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, View};

impl Infer {
    /// If all diagnostics from index `before` on say that a class in `main` does not produce
    /// instructions, replaces them by one error about the malformed send that causes them.
    pub(super) fn explain_main_mismatch(&mut self, main: &Expr, before: usize) {
        let findings = self.diagnostics.get(before..).unwrap_or_default();
        let Some(first) = findings.first().map(|found| found.primary.span) else { return };
        let is_about_main = |found: &Diagnostic| {
            let expects =
                found.notes.first().is_some_and(|note| note.ends_with("`Interface Class`"));
            found.code == codes::TYPE_MISMATCH && expects && found.primary.span.file == first.file
        };
        if !findings.iter().all(is_about_main) {
            return;
        }
        if let Some(explained) = self.find_malformed_send(main, &mut BTreeSet::new()) {
            let explained = explained.label(first, "`main` is a class of instructions");
            self.diagnostics.truncate(before);
            self.report(explained);
        }
    }

    /// Searches `expr` and the definitions that it uses for a send that does not produce an
    /// instruction, and returns the diagnostic for the first one.
    fn find_malformed_send(&self, expr: &Expr, seen: &mut BTreeSet<DefId>) -> Option<Diagnostic> {
        let mut found = None;
        let mut named = Vec::new();
        expr.for_each_subexpr(&mut |part| {
            if let ExprKind::Bag(elements) = &part.kind {
                let wrong = elements.iter().find_map(|element| self.diagnose_bag_element(element));
                found = found.take().or(wrong);
            }
            if let ExprKind::Global(id, _) = part.kind {
                named.push(id);
            }
        });
        let in_named = |id: DefId, seen: &mut BTreeSet<DefId>| {
            let is_own = id.0 as usize >= self.hir.library;
            (is_own && seen.insert(id))
                .then(|| self.find_malformed_send(&self.hir[id].body, seen))
                .flatten()
        };
        found.or_else(|| named.into_iter().find_map(|id| in_named(id, seen)))
    }

    /// Returns a diagnostic if `element`, an element of a bag literal, is a send that lacks an
    /// argument, or a broadcast, which is itself a bag.
    fn diagnose_bag_element(&self, element: &Expr) -> Option<Diagnostic> {
        let (head, _) = element.head_and_args();
        let ExprKind::Component(message, component) = head.kind else { return None };
        let name = format!("{}{}", self.hir[message].name, component.suffix());
        let place: Span = element.span;
        match self.hir.types.view(element.ty) {
            View::Con(Con::Arrow, [lacks, _]) => {
                let lacks = self.hir.types.show(*lacks);
                let takes = self.hir.types.show(head.ty);
                let written = match component {
                    Component::SendAfter => "delay l value",
                    Component::BroadcastAfter => "delay ls value",
                    Component::Broadcast | Component::SignAll => "ls value",
                    _ => "l value",
                };
                let written = format!("{name} {written}");
                Some(problems::send_without_argument(
                    place,
                    &name,
                    takes.as_str(),
                    lacks.as_str(),
                    &written,
                ))
            }
            View::Con(Con::Bag, _) if is_broadcast(component) => {
                Some(problems::broadcast_in_bag(place, &name))
            }
            _ => None,
        }
    }
}

fn is_broadcast(component: Component) -> bool {
    matches!(component, Component::Broadcast | Component::BroadcastAfter | Component::SignAll)
}
