//! The binders in a head such as `on all m in X'state and all w in work'undelivered`.

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::{Binder, BinderText, Component, Direction, Expr, MessageId, Pat, Referent};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, TyId};

/// The suffix of the name for the undelivered copies of a message.
const UNDELIVERED: &str = "'undelivered";

/// The part of a binder after its `in`.
pub(super) struct Source {
    class: Expr,
    nodes: Option<Expr>,
    undelivered: Option<MessageId>,
}

impl Infer {
    /// Resolves the class and the nodes of a binder after the first.
    pub(super) fn source(&mut self, binder: &ast::Binder) -> Source {
        let nodes = binder.nodes.as_ref().map(|nodes| self.nodes(nodes));
        let name = &binder.class;
        match self.undelivered(name, binder.nodes.as_ref()) {
            Some((message, class)) => Source { class, nodes, undelivered: Some(message) },
            None => Source { class: self.name(name.span, &name.text), nodes, undelivered: None },
        }
    }

    /// Adds the variables of a binder after the first to the scope.
    pub(super) fn binder(&mut self, binder: &ast::Binder, source: Source) -> Binder {
        let Source { class, nodes, undelivered } = source;
        let value = self.observed_type(&class, &binder.class.text);
        let pattern =
            self.pattern_after_all(&binder.pattern, &binder.class, value, undelivered.is_some());
        let print = &mut self.properties.fragments;
        let text = BinderText {
            pattern: print.pattern(&binder.pattern),
            class: binder.class.text.to_string(),
            nodes: binder.nodes.as_ref().map(|nodes| print.expr(nodes)).unwrap_or_default(),
        };
        Binder { pattern, class, nodes, undelivered, text }
    }

    /// Checks the pattern after `all`. For values of type `T`, it matches a `(Loc, T) Map`, or a
    /// `(Loc * T) Bag` if they are the bodies of undelivered messages.
    pub(super) fn pattern_after_all(
        &mut self,
        pattern: &ast::Pattern,
        class: &ast::Name,
        value: TyId,
        is_undelivered: bool,
    ) -> Pat {
        let (ty, because) = if is_undelivered {
            let loc = self.atom(Con::Loc);
            let message = self.hir.types.con(Con::Product, [loc, value]);
            let bag = self.hir.types.con(Con::Bag, [message]);
            (bag, "this is a bag of the receivers and the bodies of the messages")
        } else {
            let (_, map) = self.tabulation(class.span, value);
            (map, "`all` stands for a map from the nodes to the values of this class")
        };
        self.pat(pattern, ty, &Some((class.span, because.into())))
    }

    /// Returns the message `work` and its base class for the name `work'undelivered`, unless the
    /// specification defines that name itself.
    pub(super) fn undelivered(
        &mut self,
        name: &ast::Name,
        nodes: Option<&ast::Expr>,
    ) -> Option<(MessageId, Expr)> {
        let message = self.message_of_undelivered(name.span, &name.text)?;
        let place = self.unit.place(message).unwrap_or(self.hir[message].span);
        self.note(name.span, Referent::Message(message, None), Some(place), None);
        let declared = &self.hir[message];
        if declared.direction != Direction::Internal {
            let found = problems::undelivered_is_not_internal(name.span, declared);
            self.report(found);
        } else if let Some(nodes) = nodes {
            self.report(problems::undelivered_at_nodes(nodes.span, &name.text));
        }
        Some((message, self.component(name.span, message, Component::Base)))
    }

    /// Returns the message `work` for the name `work'undelivered`, unless that name is defined.
    pub(super) fn message_of_undelivered(&self, span: Span, name: &str) -> Option<MessageId> {
        let stem = name.strip_suffix(UNDELIVERED).filter(|_| self.scope.get(name).is_none())?;
        match self.entry(span, &format!("{stem}'base")) {
            Some(Entry::Component(message, _)) => Some(message),
            _ => self.unit.message(stem),
        }
    }
}
