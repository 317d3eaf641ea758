//! The initial messages and the clients of a configuration, and the nodes that fail or lie.

use evc_base::{Diagnostic, Span, codes};
use evc_config::{Byzantine, Content, Document, Format, Header, Text, Word};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{self as hir, Component, Direction, ExprKind, MessageId};
use evc_spec::{Client, Forgotten, UNRECOGNISED};
use smol_str::SmolStr;

use super::check::Checker;
use super::{Initial, Value};

impl Checker {
    /// Checks the messages of a document.
    pub(super) fn messages(&mut self, document: &Document) {
        for message in &document.messages {
            let errors = self.errors();
            if let Some(to) = &message.to {
                self.destination(to);
            }
            let content = match &message.content {
                Content::Empty => Some(None),
                Content::Full { header: Some(header), value: Some(value), .. }
                    if header.tokens == UNRECOGNISED =>
                {
                    let unit = self.configuration.hir.types.atom(Con::Unit);
                    self.value(value, unit, &[]);
                    Some(None)
                }
                Content::Full { header, ty, value } => {
                    self.content(header.as_ref(), ty.as_ref(), value.as_ref()).map(Some)
                }
            };
            if let Some(error) = self.configuration.places.unsignable(message.signed) {
                self.found.push(error);
            } else if let (Some(span), Some(content)) = (message.signed, &content) {
                self.signature_matters(content.as_ref().map(|(id, _)| *id), span);
            }
            if let Some(content) = content.filter(|_| self.errors() == errors) {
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

    /// Checks the requests of a client.
    pub(super) fn client(&mut self, client: &evc_config::Client) {
        let errors = self.errors();
        client.to.iter().for_each(|to| self.destination(to));
        let header = client.header.as_ref();
        let bodies =
            client.values.iter().map_while(|value| self.content(header, None, Some(value)));
        let bodies: Vec<(MessageId, Value)> = bodies.collect();
        if let Some(error) = self.configuration.places.unsignable(client.signed) {
            self.found.push(error);
        } else if let (Some(span), Some((id, _))) = (client.signed, bodies.first()) {
            self.signature_matters(Some(*id), span);
        }
        if self.errors() > errors {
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

    /// Checks that a location is a node if it stops, crashes or has a link that is cut.
    pub(super) fn failing(&mut self, document: &Document) {
        document.failing.iter().for_each(|name| self.node(name, "fail"));
    }

    /// Checks the predicates that select which messages are followed.
    pub(super) fn only(&mut self, document: &Document) {
        for (header, holds) in &document.only {
            let Some(id) = self.declared(&header.tokens) else {
                self.unknown_header(header, "message");
                continue;
            };
            let body = self.hir()[id].ty;
            if self.is_open(body) {
                continue;
            }
            let errors = self.errors();
            let types = &mut self.configuration.hir.types;
            let truth = types.atom(Con::Bool);
            let ty = types.arrow(body, truth);
            let holds = self.value(holds, ty, &[]);
            if self.errors() == errors {
                self.configuration.only.push((id, holds));
            }
        }
    }

    /// Checks the functions that say what may be forgotten.
    pub(super) fn forget(&mut self, document: &Document) {
        for (header, function) in &document.forget {
            let Some((forgotten, value)) = self.forgotten(header) else {
                self.unknown_header(header, "message");
                let found = self.found.last_mut().expect("it was reported");
                found.notes.push(
                    "a key of `[verify.forget]` must be a header or the name of a class".into(),
                );
                continue;
            };
            if self.is_open(value) {
                continue;
            }
            let errors = self.errors();
            let types = &mut self.configuration.hir.types;
            let round = types.atom(Con::Int);
            let parts = [types.con(Con::List, [round]), types.fresh(0)];
            let result = types.product(&parts);
            let ty = types.arrow(value, result);
            let function = self.value(function, ty, &[]);
            if self.errors() == errors {
                self.configuration.forget.push((forgotten, function));
            }
        }
    }

    /// The message with a header, or the class with that name, and the type of its values.
    fn forgotten(&self, header: &Header) -> Option<(Forgotten, TyId)> {
        let hir = self.hir();
        if let Some(id) = self.declared(&header.tokens) {
            return Some((Forgotten::Message(id), hir[id].ty));
        }
        let class = hir.defs.iter().rfind(|def| header.tokens == [def.name.as_str()])?;
        // The variable of a process has the values of its state, not of what it sends.
        let state = format!("{}'state", class.name);
        let state =
            hir.defs.iter().rfind(|def| class.kind == hir::DefKind::Process && def.name == state);
        match hir.types.view(state.unwrap_or(class).scheme.ty) {
            View::Con(Con::Class, [value]) => Some((Forgotten::Class(class.name.clone()), *value)),
            _ => None,
        }
    }

    /// Checks that each liar is the location of a process.
    pub(super) fn byzantine(&mut self) {
        let Some(Byzantine::These(liars)) = self.configuration.verify.byzantine.clone() else {
            return;
        };
        for (text, span) in liars {
            self.node(&Word { text, span }, "lie");
        }
    }

    /// Checks that a location is a node. `verb` says what its process would do.
    fn node(&mut self, word: &Word, verb: &str) {
        let Word { text: name, span } = word;
        if self.is_location(word)
            && let Some(group) = self.configuration.places.external(name)
        {
            let message = format!("`{name}` is external: no process runs there that could {verb}");
            let found = Diagnostic::error(codes::EXTERNAL_LOCATION, *span, message);
            let found = found.here("external").label(group, "made external here");
            self.found.push(found.help("name a location that is not in `external`"));
        }
    }

    fn destination(&mut self, to: &Word) {
        if !self.is_location(to) {
            return;
        }
        let Word { text: name, span } = to;
        if let Some(group) = self.configuration.places.external(name) {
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

    /// Checks that the specification has a class that recognises a message only if it is signed;
    /// reports an error at `span` if not.
    fn signature_matters(&mut self, message: Option<MessageId>, span: Span) {
        let hir = self.hir();
        let mut found = false;
        hir.defs.iter().map(|def| &def.body).chain(&hir.main).for_each(|expr| {
            expr.each(&mut |part| {
                if let ExprKind::Component(id, Component::Verify) = part.kind {
                    found |= Some(id) == message;
                }
            });
        });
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

    /// Checks the header, the optional type and the body of a message.
    fn content(
        &mut self,
        header: Option<&Header>,
        ty: Option<&Text>,
        value: Option<&Text>,
    ) -> Option<(MessageId, Value)> {
        let header = header?;
        let Some(id) = self.declared(&header.tokens) else {
            self.unknown_header(header, "input");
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
        if self.is_open(body) {
            return None;
        }
        if let Some(ty) = ty {
            self.written_type(ty, body, declared);
        }
        Some((id, self.value(value?, body, &[])))
    }

    /// Checks that the type written beside a body is the declared one, and reports a mismatch.
    fn written_type(&mut self, written: &Text, wanted: TyId, declared: Span) {
        let Some(ty) = self.ty(written) else { return };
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

    /// The message with the given header.
    fn declared(&self, tokens: &[String]) -> Option<MessageId> {
        let same = |message: &hir::Message| {
            self.configuration.tokens_of(message).is_some_and(|header| header == tokens)
        };
        let at = self.hir().messages.iter().position(same)?;
        Some(MessageId(at as u32))
    }

    /// Whether some class receives the messages with a header.
    fn is_received(&self, tokens: &[String]) -> bool {
        let hir = self.hir();
        let mut is_received = false;
        for body in hir.defs.iter().map(|def| &def.body).chain(&hir.main) {
            body.each(&mut |part| {
                if let ExprKind::Component(id, Component::Base | Component::Verify) = part.kind {
                    let header = self.configuration.tokens_of(&hir[id]);
                    is_received |= header.is_none_or(|header| header == tokens);
                }
            });
        }
        is_received
    }

    /// Reports that no message has a header, and lists the existing ones; `what` names their kind:
    /// inputs, or any message.
    fn unknown_header(&mut self, header: &Header, what: &str) {
        let text = header.tokens.join(" ");
        let declared = self.hir().messages.iter();
        let is_meant = |direction| what != "input" || direction == Direction::Input;
        let inputs = declared.clone().filter(|message| is_meant(message.direction));
        let inputs: Vec<SmolStr> = inputs
            .filter_map(|message| Some(self.configuration.tokens_of(message)?.join(" ").into()))
            .collect();
        let unknown = declared.filter(|message| self.configuration.tokens_of(message).is_none());
        let unknown: Vec<_> = unknown.map(|message| &message.name).collect();
        let help = evc_base::alternatives(&text, what, &format!("{what}s"), &inputs);
        let message = match text.as_str() {
            "" => "the header is empty".to_owned(),
            text => format!("no message has the header `{text}`"),
        };
        let mut found = Diagnostic::error(codes::UNKNOWN_MESSAGE, header.span, message);
        if !unknown.is_empty() {
            found = found.note(format!(
                "the headers of {} are not known here: their parameters are not token lists",
                evc_base::listed(&unknown)
            ));
        }
        self.found.push(found.here("unknown header").help(help));
    }
}
