//! The base classes that a class depends on.

use std::collections::BTreeSet;

use evc_hir::{Component, Expr, ExprKind, Hir, MessageId};

/// Returns the messages whose base classes `expr` uses, directly or through definitions.
pub(crate) fn base_messages(hir: &Hir, expr: &Expr) -> BTreeSet<MessageId> {
    let mut messages = BTreeSet::new();
    let mut visited = BTreeSet::new();
    let mut left = vec![expr];
    while let Some(expr) = left.pop() {
        expr.for_each_subexpr(&mut |part| match part.kind {
            ExprKind::Component(id, Component::Base | Component::Verify) => {
                messages.insert(id);
            }
            ExprKind::Global(id, _) if visited.insert(id) => left.push(&hir[id].body),
            _ => {}
        });
    }
    messages
}
