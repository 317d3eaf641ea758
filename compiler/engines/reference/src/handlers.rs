//! The handlers of processes, with the messages that can make them run, and the nodes at which they
//! can.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::{ClassForm, Component, Def, DefKind, Expr, ExprKind, Hir, IncludeId, MessageId};
use evc_runtime::{Header, Loc};

use crate::Reference;
use crate::heard::parts_at;

/// A handler `on X …` of a process. It runs only at one of its nodes, for one of its messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handler {
    /// The name of the process.
    pub process: String,
    /// `X`, as evml text.
    pub class: String,
    /// The messages at whose events `X` can have a value.
    pub messages: BTreeSet<MessageId>,
    /// The nodes at which the process can be a part of the main class, or of an `enable`.
    pub nodes: Vec<Loc>,
}

/// A handler with its origin in the text.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct PlacedHandler {
    /// The handler.
    pub handler: Handler,
    /// The place of its class.
    pub span: Span,
    /// The include that declares its process, if that is not the specification itself.
    pub include: Option<IncludeId>,
}

impl Reference {
    /// The handlers that only certain messages make run, of the processes that some of these nodes
    /// have. There are none if a class of a node faults, or makes up events for another class.
    pub fn handlers(&self, nodes: &[Loc]) -> Vec<Handler> {
        self.placed_handlers(nodes).into_iter().map(|placed| placed.handler).collect()
    }

    /// The place of the first handler of a node for a header. If the form of the text does not show
    /// one, it is the place of the message's declaration, or else that of the main class.
    pub fn handling(&self, node: Loc, header: &Header) -> Option<Span> {
        let hir = self.hir();
        let Some(id) = self.message_with(header) else { return Some(hir.main.as_ref()?.span) };
        let mut handlers = self.placed_handlers(&[node]).into_iter();
        let handler = handlers.find(|placed| placed.handler.messages.contains(&id));
        Some(handler.map_or(hir[id].span, |placed| placed.span))
    }

    /// The place of the first `enable` of an action.
    pub fn enabling(&self, action: &Header) -> Option<Span> {
        let id = self.message_with(action)?;
        self.hir().enables.iter().find(|enable| enable.action == id).map(|enable| enable.span)
    }

    fn message_with(&self, header: &Header) -> Option<MessageId> {
        self.headers().iter().position(|other| other == header).map(|at| MessageId(at as u32))
    }

    /// The same as [`Self::handlers`], each with its origin.
    pub fn placed_handlers(&self, nodes: &[Loc]) -> Vec<PlacedHandler> {
        let hir = self.hir();
        let parts: Option<Vec<_>> = nodes.iter().map(|loc| parts_at(self, *loc)).collect();
        let Some(parts) = parts else { return Vec::new() };
        let is_process = |def: &&Def| matches!(def.kind, DefKind::Process | DefKind::ProcessState);
        // Each handler can occur in three definitions. Its place in the text identifies it.
        let mut found = BTreeMap::new();
        for def in hir.defs.iter().skip(hir.library).filter(is_process) {
            let whole = def.body.under_lambdas().0;
            let has_it = |parts: &[Span]| parts.iter().any(|part| whole.span.contains(*part));
            let own = nodes.iter().zip(&parts).filter(|(_, parts)| has_it(parts));
            let own: Vec<Loc> = own.map(|(loc, _)| *loc).collect();
            let mut classes = Vec::new();
            handled(whole, &mut classes);
            for class in classes.into_iter().filter(|_| !own.is_empty()) {
                let Some(messages) = triggers(hir, class) else { continue };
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

/// Collects the classes after `on` from one of the definitions that a process stands for.
fn handled<'e>(expr: &'e Expr, classes: &mut Vec<&'e Expr>) {
    match &expr.kind {
        ExprKind::State(_, _, transitions, _) => {
            classes.extend(transitions.iter().map(|(_, it)| it))
        }
        ExprKind::Compose(_, inputs, _) => classes.extend(inputs.first()),
        ExprKind::Let(_, _, outputs) => handled(outputs, classes),
        ExprKind::Parallel(x, y) => [x, y].into_iter().for_each(|part| handled(part, classes)),
        _ => {}
    }
}

/// The messages at whose events a class can have a value; `None` if its form does not say so.
fn triggers(hir: &Hir, class: &Expr) -> Option<BTreeSet<MessageId>> {
    match &class.kind {
        ExprKind::Component(message, Component::Base | Component::Verify) => {
            Some([*message].into())
        }
        ExprKind::Parallel(x, y) => Some(&triggers(hir, x)? | &triggers(hir, y)?),
        ExprKind::Compose(_, inputs, _) => inputs.iter().find_map(|input| triggers(hir, input)),
        ExprKind::At(x, _) | ExprKind::Until(x, _) | ExprKind::Form(ClassForm::Once, x) => {
            triggers(hir, x)
        }
        ExprKind::Global(id, _) => triggers(hir, &hir[*id].body),
        _ => None,
    }
}
