//! Lists the handlers of processes, with the messages that can trigger each handler and the nodes
//! at which it can run.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::{ClassForm, Component, Def, DefKind, Expr, ExprKind, Hir, IncludeId, MessageId};
use evc_runtime::{Header, Loc};

use crate::Reference;
use crate::heard::part_spans_at;

/// A handler `on X …` of a process. It runs only at one of its nodes, for one of its messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handler {
    /// The name of the process.
    pub process: String,
    /// `X`, as evml text.
    pub class: String,
    /// The messages on whose receipt `X` can produce a value.
    pub messages: BTreeSet<MessageId>,
    /// The nodes at which the process can be a part of the main class, or of an `enable`.
    pub nodes: Vec<Loc>,
}

/// A handler with its source location.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct PlacedHandler {
    /// The handler.
    pub handler: Handler,
    /// The span of the class after `on`.
    pub span: Span,
    /// The include that declares its process, if that is not the specification itself.
    pub include: Option<IncludeId>,
}

impl Reference {
    /// Returns the message-triggered handlers of the processes that run at any of `nodes`. Returns
    /// no handlers if a node's class fails to evaluate, or uses `Local` to simulate events for
    /// another class.
    pub fn handlers(&self, nodes: &[Loc]) -> Vec<Handler> {
        self.placed_handlers(nodes).into_iter().map(|placed| placed.handler).collect()
    }

    /// Returns the span of the first handler for `header` at `node`. If the syntax shows no such
    /// handler, returns the span of the message's declaration, or else the span of the main class.
    pub fn handling(&self, node: Loc, header: &Header) -> Option<Span> {
        let hir = self.hir();
        let Some(id) = self.message_with_header(header) else {
            return Some(hir.main.as_ref()?.span);
        };
        let mut handlers = self.placed_handlers(&[node]).into_iter();
        let handler = handlers.find(|placed| placed.handler.messages.contains(&id));
        Some(handler.map_or(hir[id].span, |placed| placed.span))
    }

    /// Returns the span of the first `enable` of `action`.
    pub fn enabling(&self, action: &Header) -> Option<Span> {
        let id = self.message_with_header(action)?;
        self.hir().enables.iter().find(|enable| enable.action == id).map(|enable| enable.span)
    }

    fn message_with_header(&self, header: &Header) -> Option<MessageId> {
        self.headers().iter().position(|other| other == header).map(|at| MessageId(at as u32))
    }

    /// Returns the same handlers as [`Self::handlers`], each with its source location.
    pub fn placed_handlers(&self, nodes: &[Loc]) -> Vec<PlacedHandler> {
        let hir = self.hir();
        let parts: Option<Vec<_>> = nodes.iter().map(|loc| part_spans_at(self, *loc)).collect();
        let Some(parts) = parts else { return Vec::new() };
        let is_process = |def: &&Def| matches!(def.kind, DefKind::Process | DefKind::ProcessState);
        // Each handler can occur in three definitions, so it is identified by its span.
        let mut found = BTreeMap::new();
        for def in hir.defs.iter().skip(hir.library).filter(is_process) {
            let whole = def.body.strip_lambdas().0;
            let has_it = |parts: &[Span]| parts.iter().any(|part| whole.span.contains(*part));
            let own = nodes.iter().zip(&parts).filter(|(_, parts)| has_it(parts));
            let own: Vec<Loc> = own.map(|(loc, _)| *loc).collect();
            if own.is_empty() {
                continue;
            }
            let mut classes = Vec::new();
            collect_handled_classes(whole, &mut classes);
            for class in classes {
                let Some(messages) = triggering_messages(hir, class) else { continue };
                let process = def.declared_name().to_owned();
                let class_text = self.program.sources.quote(class.span);
                let text = class_text.split_whitespace().collect::<Vec<_>>().join(" ");
                let handler = Handler { process, class: text, messages, nodes: own.clone() };
                let key = (class.span, handler.messages.clone());
                found
                    .insert(key, PlacedHandler { handler, span: class.span, include: def.include });
            }
        }
        found.into_values().collect()
    }
}

/// Adds the class after each `on` to `classes`. `expr` is one of the definitions that a process
/// expands to.
fn collect_handled_classes<'e>(expr: &'e Expr, classes: &mut Vec<&'e Expr>) {
    match &expr.kind {
        ExprKind::State(_, _, transitions, _) => {
            classes.extend(transitions.iter().map(|(_, it)| it))
        }
        ExprKind::Compose(_, inputs, _) => classes.extend(inputs.first()),
        ExprKind::Let(_, _, outputs) => collect_handled_classes(outputs, classes),
        ExprKind::Parallel(x, y) => {
            for part in [x, y] {
                collect_handled_classes(part, classes);
            }
        }
        _ => {}
    }
}

/// Returns the messages on whose receipt `class` can produce a value, or `None` if its syntax does
/// not determine them.
fn triggering_messages(hir: &Hir, class: &Expr) -> Option<BTreeSet<MessageId>> {
    match &class.kind {
        ExprKind::Component(message, Component::Base | Component::Verify) => {
            Some([*message].into())
        }
        ExprKind::Parallel(x, y) => {
            Some(&triggering_messages(hir, x)? | &triggering_messages(hir, y)?)
        }
        ExprKind::Compose(_, inputs, _) => {
            inputs.iter().find_map(|input| triggering_messages(hir, input))
        }
        ExprKind::At(x, _) | ExprKind::Until(x, _) | ExprKind::Form(ClassForm::Once, x) => {
            triggering_messages(hir, x)
        }
        ExprKind::Global(id, _) => triggering_messages(hir, &hir[*id].body),
        _ => None,
    }
}
