//! Analyses message declarations (`declarations.md` of the manual).

use evc_base::Span;
use evc_syntax::ast::{self, Direction, Fairness};
use smol_str::{SmolStr, format_smolstr};

use super::Infer;
use crate::hir::{Component, DefKind, Expr, ExprKind, Header, Message, MessageId, Referent};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, TyId, Types};

impl Infer {
    /// Returns the input message that signals a restart, if any file has declared it so far.
    fn find_restart_message(&self) -> Option<MessageId> {
        self.headers.get(&Message::RESTARTED.map(SmolStr::from)[..]).copied()
    }

    /// Returns the input message that signals a restart, and declares it at `span` if no file has
    /// declared it yet.
    pub(super) fn ensure_restart_message(&mut self, span: Span) -> MessageId {
        if let Some(id) = self.find_restart_message() {
            return id;
        }
        let id = MessageId(self.hir.messages.len() as u32);
        let tokens = Message::RESTARTED.map(SmolStr::from).to_vec();
        self.headers.insert(tokens.clone(), id);
        let ty = self.atomic_type(Con::Unit);
        self.hir.messages.push(Message {
            name: "restarted".into(),
            direction: Direction::Input,
            input_of: vec![self.unit.include],
            header: Header::Literal(tokens),
            fairness: None,
            ty,
            include: self.unit.include,
            doc: None,
            span,
        });
        id
    }

    /// Analyses a message declaration and binds its components, such as `m'base` and `m'send`. If
    /// another file has a message with the same header, the two are merged.
    pub(super) fn declare_message(
        &mut self,
        item: &ast::Item,
        direction: Direction,
        fairness: Option<Fairness>,
        name: &ast::Name,
        header: Option<&ast::Expr>,
        ty: &ast::Type,
    ) {
        let header = self.resolve_message_header(direction, name, header);
        let written = ty;
        let ty = self.resolve_type(written);
        self.name_record_type(name, written, ty);
        let sound = self.diagnostics.len();
        self.check_pending_comparisons();
        if header.literal().is_some_and(|tokens| tokens == ["evc", "boot"]) {
            self.report(problems::reserved_header(name.span));
        }
        if header.literal().is_some_and(|tokens| tokens == Message::RESTARTED) {
            let unit = self.atomic_type(Con::Unit);
            if direction != Direction::Input || self.hir.types.unify(unit, ty).is_err() {
                self.report(problems::bad_restart_declaration(name.span, &name.text));
            }
        }
        let id = match self.find_message_to_merge(&header, direction, name.span) {
            Some(id) => {
                self.merge_message(id, item, direction, name, ty);
                id
            }
            None => self.add_message(item, direction, fairness, name, header, ty),
        };
        if let Some(message) = self.hir.messages.get_mut(id.0 as usize)
            && direction == Direction::Input
        {
            message.input_of.push(self.unit.include);
        }
        if let Some(first) = self.unit.message_span_by_name(&name.text)
            && sound == self.diagnostics.len()
        {
            self.report(problems::duplicate_message_name(name.span, &name.text, first));
        }
        self.unit.declare_message(name, id);
        let place = self.unit.message_span(id);
        self.record_name_use(name.span, Referent::Message(id, None), place, None);
        self.bind_message_components(id, direction, &name.text);
    }

    /// Returns the message that another file declares with `header`. Reports a duplicate header
    /// instead if the current file declares that message, or if either message is an action, since
    /// no other file can send or receive an action.
    fn find_message_to_merge(
        &mut self,
        header: &Header,
        direction: Direction,
        span: Span,
    ) -> Option<MessageId> {
        let tokens = header.literal()?;
        let id = *self.headers.get(tokens)?;
        let message = &self.hir[id];
        let is_action = [direction, message.direction].contains(&Direction::Action);
        let first = match self.unit.message_span(id) {
            Some(first) => first,
            None if is_action => message.span,
            None => return Some(id),
        };
        self.report(problems::duplicate_header(span, &tokens.join(" "), first));
        None
    }

    /// Adds a new message to the HIR, and indexes it by its header if that is a literal.
    fn add_message(
        &mut self,
        item: &ast::Item,
        direction: Direction,
        fairness: Option<Fairness>,
        name: &ast::Name,
        header: Header,
        ty: TyId,
    ) -> MessageId {
        let id = MessageId(self.hir.messages.len() as u32);
        if let Some(tokens) = header.literal() {
            self.headers.entry(tokens.to_vec()).or_insert(id);
        }
        self.hir.messages.push(Message {
            name: name.text.clone(),
            direction,
            input_of: Vec::new(),
            header,
            fairness,
            ty,
            include: self.unit.include,
            doc: item.doc.clone(),
            span: name.span,
        });
        id
    }

    /// Merges the declaration `item` into the message `id`, which another file declares with the
    /// same header. The body types must agree; if the directions differ, the message becomes
    /// internal.
    fn merge_message(
        &mut self,
        id: MessageId,
        item: &ast::Item,
        direction: Direction,
        name: &ast::Name,
        ty: TyId,
    ) {
        let declared = self.hir[id].ty;
        let first = self.hir[id].span;
        if self.hir.types.unify(declared, ty).is_err() {
            let header = self.hir[id].header.literal().unwrap_or_default().join(" ");
            let found = self.hir.types.show(ty);
            let expected = self.hir.types.show(declared);
            self.report(problems::header_of_another_type(
                name.span,
                &header,
                found.as_str(),
                expected.as_str(),
                first,
            ));
        }
        let is_own = self.unit.include.is_none();
        let Some(message) = self.hir.messages.get_mut(id.0 as usize) else { return };
        if message.direction != direction {
            message.direction = Direction::Internal;
        }
        // The specification's own declaration takes precedence.
        if is_own {
            message.name = name.text.clone();
            message.include = None;
            message.doc = item.doc.clone();
            message.span = name.span;
        }
    }

    /// Type-checks the `written` header of a message, or derives the default header from `name` if
    /// there is none (`declarations.md` of the manual).
    fn resolve_message_header(
        &mut self,
        direction: Direction,
        name: &ast::Name,
        written: Option<&ast::Expr>,
    ) -> Header {
        let Some(written) = written else {
            return Header::Literal(match (&self.unit.spec, direction) {
                (Some(spec), Direction::Internal | Direction::Action) => {
                    vec![spec.clone(), name.text.clone()]
                }
                (None, _) | (_, Direction::Input | Direction::Output) => vec![name.text.clone()],
            });
        };
        let tok = self.atomic_type(Con::Tok);
        let tokens = self.hir.types.con(Con::List, vec![tok]);
        let why = Some((name.span, "a header is a list of tokens".into()));
        let expr = self.check_expr(written, tokens, &why);
        match self.literal_tokens(&expr) {
            Some(tokens) => Header::Literal(tokens),
            None => Header::Computed(expr.into()),
        }
    }

    /// Returns the tokens of `expr` if it is a list of token literals, or the name of a definition
    /// that is such a list.
    pub(super) fn literal_tokens(&self, expr: &Expr) -> Option<Vec<SmolStr>> {
        let mut expr = expr;
        while let ExprKind::Global(id, _) = expr.kind {
            let def = &self.hir[id];
            // Only recursive definitions can name themselves.
            if !matches!(def.kind, DefKind::Let | DefKind::Argument) {
                return None;
            }
            expr = &def.body;
        }
        let ExprKind::List(elements) = &expr.kind else { return None };
        let token = |element: &Expr| match &element.kind {
            ExprKind::Tok(text) => Some(text.clone()),
            _ => None,
        };
        elements.iter().map(token).collect()
    }

    /// Binds the components of the message `id`, such as `name'base` and `name'send`. The
    /// components that an input or an action lacks are bound too, so that using them gives a
    /// helpful error.
    pub(super) fn bind_message_components(
        &mut self,
        id: MessageId,
        direction: Direction,
        name: &SmolStr,
    ) {
        for (suffix, component) in COMPONENTS {
            let exists = match direction {
                Direction::Input => matches!(component, Component::Base | Component::Verify),
                Direction::Action => *component == Component::Base,
                Direction::Internal | Direction::Output => true,
            };
            let entry =
                if exists { Entry::Component(id, *component) } else { Entry::NeverSent(id) };
            self.scope.bind(format_smolstr!("{name}{suffix}"), entry);
        }
    }

    /// Builds a reference to a `component` of the message `id`, such as `m'send`, with its type.
    pub(super) fn build_component_ref(
        &mut self,
        span: Span,
        id: MessageId,
        component: Component,
    ) -> Expr {
        let body = self.hir[id].ty;
        let types = &mut self.hir.types;
        let one = types.atom(Con::Loc);
        let all = types.interface_type();
        let ty = match component {
            Component::Base | Component::Verify => types.con(Con::Class, vec![body]),
            Component::Send | Component::Sign => curried_function_type(types, &[one, body], all),
            Component::SendAfter => {
                let delay = types.atom(Con::Int);
                curried_function_type(types, &[delay, one, body], all)
            }
            Component::Broadcast | Component::SignAll | Component::BroadcastAfter => {
                let locations = types.con(Con::Bag, vec![one]);
                let instructions = types.con(Con::Bag, vec![all]);
                if component == Component::BroadcastAfter {
                    let delay = types.atom(Con::Int);
                    curried_function_type(types, &[delay, locations, body], instructions)
                } else {
                    curried_function_type(types, &[locations, body], instructions)
                }
            }
        };
        Expr { kind: ExprKind::Component(id, component), ty, span }
    }
}

/// Builds the type of a curried function from `arguments` to `result`.
fn curried_function_type(types: &mut Types, arguments: &[TyId], result: TyId) -> TyId {
    arguments.iter().rev().fold(result, |to, from| types.arrow(*from, to))
}

/// The components of a message, each with the suffix that is appended to the message's name.
const COMPONENTS: &[(&str, Component)] = &[
    ("'base", Component::Base),
    ("'verify", Component::Verify),
    ("'send", Component::Send),
    ("''send", Component::SendAfter),
    ("'broadcast", Component::Broadcast),
    ("''broadcast", Component::BroadcastAfter),
    ("'sign", Component::Sign),
    ("'bsign", Component::SignAll),
];
