//! Detects syntax from other languages that has a different meaning in evml, and reports it with an
//! error that shows the evml syntax.

use evc_base::Span;
use evc_syntax::ast::{self, Literal};

use super::Infer;
use crate::hir::{Component, Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Reports an error and returns `true` if the bag literal `bag` is meant as a record, as
    /// `{a = 1}`, `{a : x}` or `{a; b}` may be.
    pub(super) fn reject_bag_meant_as_record(&mut self, bag: &[ast::Expr], expected: TyId) -> bool {
        let Some((name, sign)) = bag.first().and_then(as_apparent_field) else { return false };
        let is_meant = match self.hir.types.as_record(expected) {
            Some(record) => record.field_type(&name.text).is_some(),
            None => {
                sign.is_some()
                    && self.scope.get(&name.text).is_none()
                    && self.unit.records.iter().any(|record| record.has_field(name))
            }
        };
        if is_meant {
            self.report(problems::field_without_assignment(name, sign));
        }
        is_meant
    }

    /// Reports an error and returns `true` if the application is a record literal preceded by a
    /// type name, as in `R {a := 1}`.
    pub(super) fn reject_named_record_literal(
        &mut self,
        function: &ast::Expr,
        argument: &ast::Expr,
    ) -> bool {
        let (ast::ExprKind::Name(name), ast::ExprKind::Record(_)) =
            (&function.kind, &argument.kind)
        else {
            return false;
        };
        let is_type = self.scope.get(&name.text).is_none() && self.is_type_name(&name.text);
        if is_type {
            self.report(problems::record_with_name(name));
        }
        is_type
    }

    /// Reports an error and returns `true` if the implication `left => e` is meant as a function,
    /// because `left` is an undeclared variable.
    pub(super) fn reject_arrow_function(&mut self, left: &ast::Expr) -> bool {
        let ast::ExprKind::Name(name) = &left.kind else { return false };
        let is_unknown = self.scope.get(&name.text).is_none()
            && !self.unread
            && !self.declared.contains_key(&name.text)
            && name.text.starts_with(char::is_lowercase)
            && self.spelling.suggest_similar(&name.text, self.scope.names()).is_none();
        if is_unknown {
            self.report(problems::arrow_function(name));
        }
        is_unknown
    }

    /// Explains the errors from index `before` on if they come from `r.x` or `pair.1`, where the
    /// dot was parsed as list cons and not as field access. Returns whether it explained them.
    pub(super) fn explain_dot_as_cons(
        &mut self,
        before: usize,
        left: &Expr,
        dot: &ast::Name,
        right: &ast::Expr,
    ) -> bool {
        let mut first = right;
        while let ast::ExprKind::Apply(inner, _)
        | ast::ExprKind::Access(inner, _)
        | ast::ExprKind::Infix(inner, ..)
        | ast::ExprKind::Row(inner, _) = &first.kind
        {
            first = inner;
        }
        let is_tight = left.span.end == dot.span.start && dot.span.end == first.span.start;
        if dot.text != "." || !is_tight || self.diagnostics.len() == before {
            return false;
        }
        if let ast::ExprKind::Name(name) = &first.kind {
            self.undeclared.add_unknown_field_use(name.span, name);
        }
        let is_tuple = matches!(self.hir.types.view(left.ty), View::Con(Con::Product, _));
        let found = match &first.kind {
            ast::ExprKind::Lit(Literal::Int(_)) if is_tuple => {
                problems::numbered_tuple_access(dot.span.to(first.span))
            }
            ast::ExprKind::Name(name) if self.unit.records.is_empty() => {
                let first = self.diagnostics.get_mut(before).expect("there is an error");
                first.notes.push(problems::dot_is_cons_note(&name.text));
                return true;
            }
            ast::ExprKind::Name(name) => {
                let fields = self.unit.records.iter().flat_map(|record| record.fields.iter());
                problems::field_of_no_record(name, evc_base::closest_name(&name.text, fields))
                    .note(problems::dot_is_cons_note(&name.text))
            }
            _ => return false,
        };
        self.diagnostics.truncate(before);
        self.report(found);
        true
    }

    /// If `function` names a definition that contains `m'send x y` with two variables as arguments,
    /// returns the span of that send. Such a send determines the types of both variables, even if
    /// they are in the wrong order.
    pub(super) fn find_send_of_variables(&self, function: &Expr) -> Option<Span> {
        let ExprKind::Global(id, _) = function.kind else { return None };
        let mut found = None;
        self.hir[id].body.for_each_subexpr(&mut |part| {
            if let (Expr { kind: ExprKind::Component(_, Component::Send), .. }, args) =
                part.head_and_args()
                && let [to, body] = args[..]
                && matches!((&to.kind, &body.kind), (ExprKind::Local(..), ExprKind::Local(..)))
            {
                found.get_or_insert(part.span);
            }
        });
        found
    }
}

/// If the bag `element` looks like a record field (`a = 1`, `a : x` or `a`), returns the name and
/// the `=` or `:` after it.
fn as_apparent_field(element: &ast::Expr) -> Option<(&ast::Name, Option<&'static str>)> {
    let (name, sign) = match &element.kind {
        ast::ExprKind::Infix(left, op, _) if op.text == "=" => (&**left, Some("=")),
        ast::ExprKind::Ascribe(left, _) => (&**left, Some(":")),
        _ => (element, None),
    };
    if let ast::ExprKind::Name(name) = &name.kind { Some((name, sign)) } else { None }
}
