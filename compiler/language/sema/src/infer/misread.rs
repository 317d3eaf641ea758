//! Forms of other languages that evml reads with another meaning. Each is reported here with an
//! error that shows the evml form.

use evc_base::Span;
use evc_syntax::ast::{self, Literal};

use super::Infer;
use crate::hir::{Component, Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Reports `{a = 1}`, `{a : x}` and `{a; b}` if the bag is meant as a record. Returns whether
    /// it is.
    pub(super) fn is_mistaken_record(&mut self, bag: &[ast::Expr], expected: TyId) -> bool {
        let Some((name, sign)) = bag.first().and_then(field_in_bag) else { return false };
        let is_meant = match self.hir.types.record(expected) {
            Some(record) => record.ty(&name.text).is_some(),
            None => {
                sign.is_some()
                    && self.scope.get(&name.text).is_none()
                    && self.unit.records.iter().any(|record| record.has(name))
            }
        };
        if is_meant {
            self.report(problems::field_without_becomes(name, sign));
        }
        is_meant
    }

    /// Reports `R {a := 1}`. Returns whether the application is that.
    pub(super) fn is_named_record(&mut self, function: &ast::Expr, argument: &ast::Expr) -> bool {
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

    /// Reports `x => e`, where `x` is not declared. Returns whether the implication is that.
    pub(super) fn is_arrow_function(&mut self, left: &ast::Expr) -> bool {
        let ast::ExprKind::Name(name) = &left.kind else { return false };
        let is_unknown = self.scope.get(&name.text).is_none()
            && !self.unread
            && !self.declared.contains_key(&name.text)
            && name.text.starts_with(char::is_lowercase)
            && self.spelling.similar(&name.text, self.scope.names()).is_none();
        if is_unknown {
            self.report(problems::arrow_function(name));
        }
        is_unknown
    }

    /// Explains an error in the right operand of `r.x` or `pair.1`, where the dot is a cons. The
    /// error comes after the first `before` diagnostics. Returns whether there is such an error.
    pub(super) fn explain_cons(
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
            self.undeclared.note_use(name.span, name);
        }
        let is_tuple = matches!(self.hir.types.view(left.ty), View::Con(Con::Product, _));
        let found = match &first.kind {
            ast::ExprKind::Lit(Literal::Int(_)) if is_tuple => {
                problems::numbered_part(dot.span.to(first.span))
            }
            ast::ExprKind::Name(name) if self.unit.records.is_empty() => {
                let first = self.diagnostics.get_mut(before).expect("there is an error");
                first.notes.push(problems::dot_is_a_cons(&name.text));
                return true;
            }
            ast::ExprKind::Name(name) => {
                let fields = self.unit.records.iter().flat_map(|record| record.fields.iter());
                problems::field_of_no_record(name, evc_base::similar(&name.text, fields))
                    .note(problems::dot_is_a_cons(&name.text))
            }
            _ => return false,
        };
        self.diagnostics.truncate(before);
        self.report(found);
        true
    }

    /// The place of `m'send x y` in the definition of a function, if both arguments are variables:
    /// the send determines their types, even if they are in the wrong order.
    pub(super) fn send_of_variables(&self, function: &Expr) -> Option<Span> {
        let ExprKind::Global(id, _) = function.kind else { return None };
        let mut found = None;
        self.hir[id].body.each(&mut |part| {
            if let (Expr { kind: ExprKind::Component(_, Component::Send), .. }, args) = part.spine()
                && let [to, body] = args[..]
                && matches!((&to.kind, &body.kind), (ExprKind::Local(..), ExprKind::Local(..)))
            {
                found.get_or_insert(part.span);
            }
        });
        found
    }
}

/// The name in an element of a bag that looks like a field, and the sign after it.
fn field_in_bag(element: &ast::Expr) -> Option<(&ast::Name, Option<&'static str>)> {
    let (name, sign) = match &element.kind {
        ast::ExprKind::Infix(left, op, _) if op.text == "=" => (&**left, Some("=")),
        ast::ExprKind::Ascribe(left, _) => (&**left, Some(":")),
        _ => (element, None),
    };
    if let ast::ExprKind::Name(name) = &name.kind { Some((name, sign)) } else { None }
}
