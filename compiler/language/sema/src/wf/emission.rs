//! Warns about classes that produce at every event, which is probably unintended.
//!
//! A State or Memory has a value at every event of its location. A composition of a single State or
//! Memory also produces at every event: it sends its instruction again at unrelated messages,
//! `Once` and `until` end with the first event, and `>>=` starts a new process at every event. A
//! composition of two, of the state before and after the event, is a good way to react to changes,
//! and is not reported.

use std::collections::BTreeSet;

use evc_base::Diagnostic;

use super::own_exprs;
use crate::hir::{ClassForm, Component, DefId, Expr, ExprKind, Hir, MessageId};
use crate::problems;
use crate::ty::{Con, View};

/// Returns warnings for compositions in the main class that send at every event, and for `Once`,
/// `until` and `>>=` applied to a state.
pub(super) fn collect_warnings(hir: &Hir) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for root in own_exprs(hir) {
        root.for_each_subexpr(&mut |expr| found.extend(diagnose_form_of_state(hir, expr)));
    }
    if let Some(main) = &hir.main {
        let received = Received::messages_of(hir, main);
        let mut emission = Emission { hir, received, seen: BTreeSet::new(), found: Vec::new() };
        emission.visit_class(main);
        found.extend(emission.found);
    }
    found
}

/// Returns a warning if `expr` is a `Once`, `until` or `>>=` that is triggered by a `State` or
/// `Memory`.
fn diagnose_form_of_state(hir: &Hir, expr: &Expr) -> Option<Diagnostic> {
    match &expr.kind {
        ExprKind::Form(ClassForm::Once, class) if is_state(hir, class) => {
            Some(problems::once_of_state(expr.span, class.span))
        }
        ExprKind::Until(_, class) if is_state(hir, class) => {
            Some(problems::until_state(expr.span, class.span))
        }
        ExprKind::Delegate(class, _) if is_state(hir, class) => {
            Some(problems::delegation_by_state(expr.span, class.span))
        }
        _ => None,
    }
}

/// Returns whether `class` is a `State` or `Memory`, directly or through names and applications.
fn is_state(hir: &Hir, class: &Expr) -> bool {
    match &class.head_and_args().0.kind {
        ExprKind::State(..) => true,
        ExprKind::Global(id, _) => {
            let body = hir[*id].body.strip_lambdas().0;
            match &body.kind {
                ExprKind::State(..) => true,
                // Following only earlier definitions rules out cycles.
                ExprKind::Global(next, _) => next < id && is_state(hir, body),
                _ => false,
            }
        }
        _ => false,
    }
}

/// Collects the messages that expressions receive, directly or through definitions.
#[derive(Default)]
struct Received {
    messages: BTreeSet<MessageId>,
    seen: BTreeSet<DefId>,
}

impl Received {
    /// Returns the messages that `root` receives, directly or through definitions.
    fn messages_of(hir: &Hir, root: &Expr) -> BTreeSet<MessageId> {
        let mut received = Self::default();
        received.collect_from(hir, root);
        received.messages
    }

    /// Adds the messages that `root` receives, directly or through definitions not yet visited.
    fn collect_from(&mut self, hir: &Hir, root: &Expr) {
        root.for_each_subexpr(&mut |expr| match &expr.kind {
            ExprKind::Component(id, Component::Base | Component::Verify) => {
                self.messages.insert(*id);
            }
            ExprKind::Global(id, _) if self.seen.insert(*id) => {
                self.collect_from(hir, &hir[*id].body)
            }
            _ => {}
        });
    }
}

/// The traversal from the main class to the compositions that create its instructions.
struct Emission<'h> {
    hir: &'h Hir,
    /// The messages that the specification handles.
    received: BTreeSet<MessageId>,
    seen: BTreeSet<DefId>,
    found: Vec<Diagnostic>,
}

impl<'h> Emission<'h> {
    /// Descends from the class `expr` to the compositions that create its instructions, and checks
    /// each of them.
    fn visit_class(&mut self, expr: &'h Expr) {
        match &expr.kind {
            ExprKind::Parallel(left, right) | ExprKind::Otherwise(left, right) => {
                self.visit_class(left);
                self.visit_class(right);
            }
            ExprKind::At(class, _)
            | ExprKind::Let(_, _, class)
            | ExprKind::Lambda(_, class)
            | ExprKind::Form(ClassForm::Skip | ClassForm::OnLoc, class)
            | ExprKind::Delegate(_, class) => self.visit_class(class),
            ExprKind::Compose(_, inputs, None) => self.check_composition(expr, inputs),
            ExprKind::Apply(..) | ExprKind::Global(..) => {
                let hir = self.hir;
                if let ExprKind::Global(id, _) = &expr.head_and_args().0.kind
                    && hir[*id].include.is_none()
                    && self.seen.insert(*id)
                {
                    self.visit_class(hir[*id].body.strip_lambdas().0);
                }
            }
            _ => {}
        }
    }

    /// Returns whether `class` is a single `State` or `Memory`, possibly mapped through
    /// compositions with one input.
    fn is_mapped_single_state(&self, class: &'h Expr) -> bool {
        let hir = self.hir;
        match &class.kind {
            ExprKind::State(..) => true,
            ExprKind::Compose(_, inputs, None) => {
                matches!(&inputs[..], [input] if self.is_mapped_single_state(input))
            }
            ExprKind::Let(_, _, body) => self.is_mapped_single_state(body),
            // This terminates because a definition refers only to earlier ones, and a recursive
            // definition is not a class form.
            ExprKind::Global(id, _) => self.is_mapped_single_state(&hir[*id].body),
            ExprKind::Apply(..) => match &class.head_and_args().0.kind {
                ExprKind::Global(id, _) => {
                    self.is_mapped_single_state(hir[*id].body.strip_lambdas().0)
                }
                _ => false,
            },
            _ => false,
        }
    }

    /// Adds a warning if the composition `expr` sends instructions from a single state, and the
    /// specification receives a message that does not change that state.
    fn check_composition(&mut self, expr: &'h Expr, inputs: &'h [Expr]) {
        let View::Con(Con::Class, [value]) = self.hir.types.view(expr.ty) else { return };
        if !self.hir.types.is_interface(*value) || !self.is_mapped_single_state(expr) {
            return;
        }
        // Sending at the messages that change the state is intended.
        let hir = self.hir;
        let mut driving = Received::default();
        for input in inputs {
            driving.collect_from(hir, input);
        }
        if let Some(other) = self.received.difference(&driving.messages).next() {
            self.found.push(problems::sends_at_every_event(expr.span, &hir[*other].name));
        }
    }
}
