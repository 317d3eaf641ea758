//! Checks the binders in the head of a property, such as `on all m in X'state and all w in
//! work'undelivered`.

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
    /// Resolves the class and the nodes that `binder` ranges over. It is used for all binders of a
    /// property except the first.
    pub(super) fn resolve_binder_source(&mut self, binder: &ast::Binder) -> Source {
        let nodes = binder.nodes.as_ref().map(|nodes| self.check_node_set(nodes));
        let name = &binder.class;
        match self.resolve_undelivered(name, binder.nodes.as_ref()) {
            Some((message, class)) => Source { class, nodes, undelivered: Some(message) },
            None => {
                Source { class: self.infer_name(name.span, &name.text), nodes, undelivered: None }
            }
        }
    }

    /// Type-checks the pattern of `binder` against its resolved `source` and brings its variables
    /// into scope. It is used for all binders of a property except the first.
    pub(super) fn check_binder(&mut self, binder: &ast::Binder, source: Source) -> Binder {
        let Source { class, nodes, undelivered } = source;
        let value = self.observed_element_type(&class, &binder.class.text);
        let pattern = self.check_pattern_after_all(
            &binder.pattern,
            &binder.class,
            value,
            undelivered.is_some(),
        );
        let print = &mut self.properties.fragments;
        let text = BinderText {
            pattern: print.format_pattern(&binder.pattern),
            class: binder.class.text.to_string(),
            nodes: binder.nodes.as_ref().map(|nodes| print.format_expr(nodes)).unwrap_or_default(),
        };
        Binder { pattern, class, nodes, undelivered, text }
    }

    /// Type-checks the pattern that follows `all` in a binder. For values of type `T`, the pattern
    /// matches a `(Loc, T) Map`, or a `(Loc * T) Bag` if the values are the bodies of undelivered
    /// messages.
    pub(super) fn check_pattern_after_all(
        &mut self,
        pattern: &ast::Pattern,
        class: &ast::Name,
        value: TyId,
        is_undelivered: bool,
    ) -> Pat {
        let (ty, because) = if is_undelivered {
            let loc = self.atomic_type(Con::Loc);
            let message = self.hir.types.con(Con::Product, [loc, value]);
            let bag = self.hir.types.con(Con::Bag, [message]);
            (bag, "this is a bag of the receivers and the bodies of the messages")
        } else {
            let (_, map) = self.build_tabulation(class.span, value);
            (map, "`all` stands for a map from the nodes to the values of this class")
        };
        self.check_binding_pattern(pattern, ty, &Some((class.span, because.into())))
    }

    /// Returns the message `work` and its base class for the name `work'undelivered`, unless the
    /// specification defines that name itself.
    pub(super) fn resolve_undelivered(
        &mut self,
        name: &ast::Name,
        nodes: Option<&ast::Expr>,
    ) -> Option<(MessageId, Expr)> {
        let message = self.message_of_undelivered(name.span, &name.text)?;
        let place = self.unit.message_span(message).unwrap_or(self.hir[message].span);
        self.record_name_use(name.span, Referent::Message(message, None), Some(place), None);
        let declared = &self.hir[message];
        if declared.direction != Direction::Internal {
            let found = problems::undelivered_is_not_internal(name.span, declared);
            self.report(found);
        } else if let Some(nodes) = nodes {
            self.report(problems::undelivered_at_nodes(nodes.span, &name.text));
        }
        Some((message, self.build_component_ref(name.span, message, Component::Base)))
    }

    /// Returns the message `work` for the name `work'undelivered`, unless that name is defined.
    pub(super) fn message_of_undelivered(&self, span: Span, name: &str) -> Option<MessageId> {
        let stem = name.strip_suffix(UNDELIVERED)?;
        if self.scope.get(name).is_some() {
            return None;
        }
        match self.lookup_value(span, &format!("{stem}'base")) {
            Some(Entry::Component(message, _)) => Some(message),
            _ => self.unit.find_message(stem),
        }
    }
}
