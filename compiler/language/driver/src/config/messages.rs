//! Checks a configuration's initial messages and clients, and the nodes that it declares as failing
//! or Byzantine.

use evc_base::{Diagnostic, Span, codes};
use evc_config::{Byzantine, Content, Document, Format, Header, Text, Word};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{self as hir, Component, Direction, ExprKind, MessageId};
use evc_spec::{Client, Forgotten, UNRECOGNISED};
use smol_str::SmolStr;

use super::check::Checker;
use super::{Initial, Value};

impl Checker {
    /// Checks the initial messages of `document` and stores those without errors.
    pub(super) fn check_initial_messages(&mut self, document: &Document) {
        for message in &document.messages {
            let errors = self.error_count();
            if let Some(to) = &message.to {
                self.check_destination(to);
            }
            let content = match &message.content {
                Content::Empty => Some(None),
                Content::Full { header: Some(header), value: Some(value), .. }
                    if header.tokens == UNRECOGNISED =>
                {
                    let unit = self.configuration.hir.types.atom(Con::Unit);
                    self.check_value_expr(value, unit, &[]);
                    Some(None)
                }
                Content::Full { header, ty, value } => self
                    .check_message_content(header.as_ref(), ty.as_ref(), value.as_ref())
                    .map(Some),
            };
            if let Some(error) = self.configuration.places.unsignable_error(message.signed) {
                self.found.push(error);
            } else if let (Some(span), Some(content)) = (message.signed, &content) {
                self.require_signature_check(content.as_ref().map(|(id, _)| *id), span);
            }
            if let Some(content) = content
                && self.error_count() == errors
            {
                self.configuration.messages.push(Initial {
                    to: message.to.as_ref().map(|to| to.text.clone()),
                    message: content,
                    signed: message.signed.is_some(),
                    at: message.at.clone(),
                    span: message.span,
                });
            }
        }
    }

    /// Checks the destinations and request bodies of `client`, and stores the client if they have
    /// no errors.
    pub(super) fn check_client(&mut self, client: &evc_config::Client) {
        let errors = self.error_count();
        for to in &client.to {
            self.check_destination(to);
        }
        let header = client.header.as_ref();
        let bodies = client
            .values
            .iter()
            .map_while(|value| self.check_message_content(header, None, Some(value)));
        let bodies: Vec<(MessageId, Value)> = bodies.collect();
        if let Some(error) = self.configuration.places.unsignable_error(client.signed) {
            self.found.push(error);
        } else if let (Some(span), Some((id, _))) = (client.signed, bodies.first()) {
            self.require_signature_check(Some(*id), span);
        }
        if self.error_count() > errors {
            return;
        }
        let mut requests = Vec::new();
        for to in &client.to {
            requests.extend(bodies.iter().map(|body| Initial {
                to: Some(to.text.clone()),
                message: Some(body.clone()),
                signed: client.signed.is_some(),
                at: None,
                span: client.span,
            }));
        }
        let at = client.at.clone();
        self.configuration.clients.push(Client { requests, times: client.times, at });
    }

    /// Checks that every location that `document` stops, crashes or disconnects is a node.
    pub(super) fn check_failing_nodes(&mut self, document: &Document) {
        for name in &document.failing {
            self.require_node(name, "fail");
        }
    }

    /// Type-checks and stores the `only` predicates of `document`, which select by their bodies the
    /// messages that are followed.
    pub(super) fn check_only_predicates(&mut self, document: &Document) {
        for (header, holds) in &document.only {
            let Some(id) = self.find_message_by_header(&header.tokens) else {
                self.report_unknown_header(header, "message");
                continue;
            };
            let body = self.hir()[id].ty;
            if self.mentions_unset_type(body) {
                continue;
            }
            let errors = self.error_count();
            let types = &mut self.configuration.hir.types;
            let truth = types.atom(Con::Bool);
            let ty = types.arrow(body, truth);
            let holds = self.check_value_expr(holds, ty, &[]);
            if self.error_count() == errors {
                self.configuration.only.push((id, holds));
            }
        }
    }

    /// Type-checks and stores the functions of `[verify.forget]`, which say what may be forgotten.
    pub(super) fn check_forget_functions(&mut self, document: &Document) {
        for (header, function) in &document.forget {
            let Some((forgotten, value)) = self.resolve_forget_key(header) else {
                self.report_unknown_header(header, "message");
                let found = self.found.last_mut().expect("it was reported");
                found.notes.push(
                    "a key of `[verify.forget]` must be a header or the name of a class".into(),
                );
                continue;
            };
            if self.mentions_unset_type(value) {
                continue;
            }
            let errors = self.error_count();
            let types = &mut self.configuration.hir.types;
            let round = types.atom(Con::Int);
            let parts = [types.con(Con::List, [round]), types.fresh_variable(0)];
            let result = types.product(&parts);
            let ty = types.arrow(value, result);
            let function = self.check_value_expr(function, ty, &[]);
            if self.error_count() == errors {
                self.configuration.forget.push((forgotten, function));
            }
        }
    }

    /// Resolves a key of `[verify.forget]` to the message with that `header` or the class with that
    /// name, and returns it with the type of its values.
    fn resolve_forget_key(&self, header: &Header) -> Option<(Forgotten, TyId)> {
        let hir = self.hir();
        if let Some(id) = self.find_message_by_header(&header.tokens) {
            return Some((Forgotten::Message(id), hir[id].ty));
        }
        let class = hir.defs.iter().rfind(|def| header.tokens == [def.name.as_str()])?;
        // For a process, the relevant values are those of its state, not those that it sends.
        let state = format!("{}'state", class.name);
        let state =
            hir.defs.iter().rfind(|def| class.kind == hir::DefKind::Process && def.name == state);
        match hir.types.view(state.unwrap_or(class).scheme.ty) {
            View::Con(Con::Class, [value]) => Some((Forgotten::Class(class.name.clone()), *value)),
            _ => None,
        }
    }

    /// Checks that each location that is declared Byzantine is a node.
    pub(super) fn check_byzantine_nodes(&mut self) {
        let Some(Byzantine::These(liars)) = self.configuration.verify.byzantine.clone() else {
            return;
        };
        for (text, span) in liars {
            self.require_node(&Word { text, span }, "lie");
        }
    }

    /// Reports an error unless `word` is a declared location that is not external. `verb` says in
    /// the message what its process would do, such as "fail".
    fn require_node(&mut self, word: &Word, verb: &str) {
        let Word { text: name, span } = word;
        if self.require_location(word)
            && let Some(group) = self.configuration.places.external_span(name)
        {
            let message = format!("`{name}` is external: no process runs there that could {verb}");
            let found = Diagnostic::error(codes::EXTERNAL_LOCATION, *span, message);
            let found = found.here("external").label(group, "made external here");
            self.found.push(found.help("name a location that is not in `external`"));
        }
    }

    /// Reports an error unless `to`, the destination of a message, is a declared location that is
    /// not external.
    fn check_destination(&mut self, to: &Word) {
        if !self.require_location(to) {
            return;
        }
        let Word { text: name, span } = to;
        if let Some(group) = self.configuration.places.external_span(name) {
            let message = format!("`{name}` is external: no process handles its messages");
            let found = Diagnostic::error(codes::EXTERNAL_LOCATION, *span, message);
            let help = match self.configuration.places.format {
                Format::Toml => "send the message to a location that is not in `external`",
                Format::Emlc => "send the message to a location of a group that is not external",
            };
            let found = found.here("external").label(group, "made external here").help(help);
            self.found.push(found);
        }
    }

    /// Reports an error at `span` unless some class checks the signature of `message` with
    /// `'verify`.
    fn require_signature_check(&mut self, message: Option<MessageId>, span: Span) {
        let hir = self.hir();
        let mut found = false;
        for expr in hir.defs.iter().map(|def| &def.body).chain(&hir.main) {
            expr.for_each_subexpr(&mut |part| {
                if let ExprKind::Component(id, Component::Verify) = part.kind {
                    found |= Some(id) == message;
                }
            });
        }
        if !found {
            let text = "no class checks whether this message is signed";
            let found = Diagnostic::error(codes::BAD_SIGNATURE, span, text);
            self.found.push(
                found.here("this has no effect").help(
                    "use the message's `'verify` in the specification, or leave out `signed`",
                ),
            );
        }
    }

    /// Checks the `header`, the optional type `ty` and the body `value` of a message. Returns the
    /// declared message and the typed body.
    fn check_message_content(
        &mut self,
        header: Option<&Header>,
        ty: Option<&Text>,
        value: Option<&Text>,
    ) -> Option<(MessageId, Value)> {
        let header = header?;
        let Some(id) = self.find_message_by_header(&header.tokens) else {
            self.report_unknown_header(header, "input");
            return None;
        };
        let message = &self.hir()[id];
        let body = message.ty;
        let declared = message.span;
        if message.direction == Direction::Action {
            let title = format!("`{}` is an action, which cannot be sent", message.name);
            let found = Diagnostic::error(codes::ACTION_IS_NEVER_SENT, header.span, title);
            let found = found.here("cannot be sent").label(declared, "declared here");
            self.found.push(found.help("remove the message: the run itself chooses actions"));
            return None;
        }
        if message.direction == Direction::Output && !self.is_received(&header.tokens) {
            let title = format!("`{}` is an output: no process receives it", message.name);
            let found = Diagnostic::error(codes::UNKNOWN_MESSAGE, header.span, title);
            let found = found.here("would be ignored").label(declared, "declared here");
            self.found.push(found.help("send an `input`"));
            return None;
        }
        if self.mentions_unset_type(body) {
            return None;
        }
        if let Some(ty) = ty {
            self.check_written_type(ty, body, declared);
        }
        Some((id, self.check_value_expr(value?, body, &[])))
    }

    /// Reports an error if the type `written` beside a message's body is not `wanted`, the declared
    /// body type.
    fn check_written_type(&mut self, written: &Text, wanted: TyId, declared: Span) {
        let Some(ty) = self.parse_and_resolve_type(written) else { return };
        let mut types = self.hir().types.clone();
        if types.unify(wanted, ty).is_ok() {
            return;
        }
        let wanted = types.show(wanted);
        let given = types.show(ty);
        let message = "this is not the type of the message's bodies";
        let found = Diagnostic::error(codes::TYPE_MISMATCH, written.span(), message);
        let found = found.here(format!("this is `{given}`")).label(declared, "declared here");
        let found = found.expected(format!("`{wanted}`"), format!("`{given}`"));
        self.found.push(found.help(format!("write `{wanted}`")));
    }

    /// Returns the declared message whose header consists of `tokens`.
    fn find_message_by_header(&self, tokens: &[String]) -> Option<MessageId> {
        let same = |message: &hir::Message| {
            self.configuration.header_tokens(message).is_some_and(|header| header == tokens)
        };
        let at = self.hir().messages.iter().position(same)?;
        Some(MessageId(at as u32))
    }

    /// Returns whether some class may receive messages with the header `tokens`.
    fn is_received(&self, tokens: &[String]) -> bool {
        let hir = self.hir();
        let mut is_received = false;
        for body in hir.defs.iter().map(|def| &def.body).chain(&hir.main) {
            body.for_each_subexpr(&mut |part| {
                if let ExprKind::Component(id, Component::Base | Component::Verify) = part.kind {
                    let header = self.configuration.header_tokens(&hir[id]);
                    is_received |= header.is_none_or(|header| header == tokens);
                }
            });
        }
        is_received
    }

    /// Reports that no message has `header`, and lists the existing headers. If `what` is "input",
    /// only those of inputs are listed.
    fn report_unknown_header(&mut self, header: &Header, what: &str) {
        let text = header.tokens.join(" ");
        let declared = self.hir().messages.iter();
        let is_meant = |direction| what != "input" || direction == Direction::Input;
        let inputs = declared.clone().filter(|message| is_meant(message.direction));
        let inputs: Vec<SmolStr> = inputs
            .filter_map(|message| Some(self.configuration.header_tokens(message)?.join(" ").into()))
            .collect();
        let unknown =
            declared.filter(|message| self.configuration.header_tokens(message).is_none());
        let unknown: Vec<_> = unknown.map(|message| &message.name).collect();
        let help = evc_base::unknown_name_hint(&text, what, &format!("{what}s"), &inputs);
        let message = match text.as_str() {
            "" => "the header is empty".to_owned(),
            text => format!("no message has the header `{text}`"),
        };
        let mut found = Diagnostic::error(codes::UNKNOWN_MESSAGE, header.span, message);
        if !unknown.is_empty() {
            found = found.note(format!(
                "the headers of {} are not known here: their parameters are not token lists",
                evc_base::quoted_list(&unknown)
            ));
        }
        self.found.push(found.here("unknown header").help(help));
    }
}
