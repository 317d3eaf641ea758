//! Type-checks the special forms `any`, `MSG` and `wait`.

use evc_base::Span;
use evc_syntax::ast::{self, Literal};
use smol_str::SmolStr;

use super::{Infer, Reason};
use crate::hir::{Direction, Expr, ExprKind, MessageId};
use crate::names::closest_name;
use crate::problems;
use crate::ty::{Con, TyId};

impl Infer {
    /// Type-checks the hole `any(e)`, which can have any type.
    pub(super) fn infer_hole(&mut self, span: Span, inner: &ast::Expr) -> Expr {
        let inner = self.infer_expr(inner);
        Expr { kind: ExprKind::Any(inner.into()), ty: self.fresh_type(), span }
    }

    /// Type-checks the message value ``MSG(``h``, e)``, whose header must belong to a declared
    /// message.
    pub(super) fn infer_message_value(
        &mut self,
        span: Span,
        header: &ast::Expr,
        body: &ast::Expr,
    ) -> Expr {
        let Some(id) = self.resolve_header(header) else {
            self.infer_expr(body);
            let msg = self.atomic_type(Con::Msg);
            return Expr { ty: msg, ..self.error_expr(span) };
        };
        if self.hir[id].direction == Direction::Action {
            let used = format!("MSG({})", format_header(header));
            self.report(problems::action_is_never_sent(span, &used, &self.hir[id]));
        }
        let ty = self.hir[id].ty;
        let declared = self.hir[id].span;
        let why = Some((declared, "the message with this header has bodies of this type".into()));
        let body = self.check_expr(body, ty, &why);
        self.expr_of_atomic_type(span, ExprKind::Msg(id, body.into()), Con::Msg)
    }

    /// Returns the message that is declared with `header`, or reports an error if there is none.
    /// The parser reports headers that are not literals.
    pub(super) fn resolve_header(&mut self, header: &ast::Expr) -> Option<MessageId> {
        let tokens = header_tokens(header)?;
        let messages = &self.hir.messages;
        let same = messages.iter().position(|message| message.header.literal() == Some(&tokens));
        if let Some(at) = same {
            return Some(MessageId(at as u32));
        }
        let joined = tokens.join(" ");
        let known: Vec<SmolStr> = messages
            .iter()
            .filter_map(|message| Some(message.header.literal()?.join(" ").into()))
            .collect();
        let named = messages.iter().find(|message| message.name == joined);
        let named = named.and_then(|message| Some(message.header.literal()?.join(" ")));
        let similar =
            named.as_deref().or_else(|| closest_name(&joined, known.iter()).map(SmolStr::as_str));
        let found = problems::unknown_header(header.span, &joined, similar);
        self.report(found);
        None
    }

    /// Type-checks `wait(t, e)`: `t` must be an `Int`, and `e` must have the expected type `ty`.
    pub(super) fn check_wait(
        &mut self,
        span: Span,
        seconds: &ast::Expr,
        value: &ast::Expr,
        ty: TyId,
        reason: &Reason,
    ) -> Expr {
        let int = self.atomic_type(Con::Int);
        let why = Some((span, "`wait` takes a number of seconds".into()));
        let seconds = self.check_expr(seconds, int, &why);
        let value = self.check_expr(value, ty, reason);
        Expr { kind: ExprKind::Wait(seconds.into(), value.into()), ty, span }
    }
}

/// Formats the literal `header` in evml syntax: its tokens between double back quotes.
fn format_header(header: &ast::Expr) -> String {
    format!("``{}``", header_tokens(header).unwrap_or_default().join(" "))
}

/// Returns the tokens of `header`, or `None` if it is not a literal list of tokens.
fn header_tokens(header: &ast::Expr) -> Option<Vec<SmolStr>> {
    match &header.kind {
        ast::ExprKind::Lit(Literal::TokenList(tokens)) => Some(tokens.clone()),
        ast::ExprKind::List(elements) => elements
            .iter()
            .map(|element| match &element.kind {
                ast::ExprKind::Lit(Literal::Token(token)) => Some(token.clone()),
                _ => None,
            })
            .collect(),
        _ => None,
    }
}
