//! Diagnoses the indexing syntax of other languages, `m[k]`, which evml parses as `m` applied to a
//! list.
//!
//! In `f m[k]`, the function receives two arguments, which may be intended. So the brackets count
//! as an index only if that reading is ill-typed.

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::{Expr, LibraryType};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Reports an error if `subject` is a map or a list and `list` is `[k]`, as in `m[k]`. Returns
    /// a placeholder of the element type, so that errors in the surrounding code are found too.
    pub(super) fn reject_indexing(
        &mut self,
        span: Span,
        subject: &Expr,
        list: &ast::Expr,
    ) -> Option<Expr> {
        let ast::ExprKind::List(elements) = &list.kind else { return None };
        let [key] = &elements[..] else { return None };
        let element = self.indexed_type(subject.ty)?;
        let found = self.hir.types.show(subject.ty);
        let is_map = self.hir.library_type(subject.ty).is_some();
        self.report(problems::bracket_indexing(subject.span.to(list.span), &found, is_map));
        self.infer_expr(key);
        Some(Expr { ty: element, ..self.error_expr(span) })
    }

    /// Type-checks `function argument` if it has the form `f m[k]`, `f m[k].field` or `m[k].field`,
    /// where `m` is a map or a list. Returns `None` for any other application.
    pub(super) fn infer_indexed_application(
        &mut self,
        span: Span,
        function: &ast::Expr,
        argument: &ast::Expr,
    ) -> Option<Expr> {
        let (callee, subject) = match &function.kind {
            ast::ExprKind::Apply(callee, subject) => (Some(callee), &**subject),
            _ => (None, function),
        };
        if subject.span.end != argument.span.start {
            return None;
        }
        let ty = self.path_type(subject).filter(|ty| self.indexed_type(*ty).is_some())?;
        let lookup = regroup_as_lookup(subject, argument)?;
        let has_field = matches!(argument.kind, ast::ExprKind::Access(..));
        let Some(callee) = callee else { return has_field.then(|| self.infer_expr(&lookup)) };
        let callee = self.infer_expr(callee);
        if has_field || self.cannot_take_subject_and_list(callee.ty, ty) {
            return Some(self.apply_to_argument(span, callee, &lookup));
        }
        let partial = self.apply_to_argument(function.span, callee, subject);
        Some(self.apply_to_argument(span, partial, argument))
    }

    /// Returns the value type of the map type `ty` or the element type of the list type `ty`, and
    /// `None` for other types.
    fn indexed_type(&self, ty: TyId) -> Option<TyId> {
        match (self.hir.types.view(ty), self.hir.library_type(ty)) {
            (View::Con(Con::List, &[element]), _)
            | (_, Some((LibraryType::Map, &[_, element]))) => Some(element),
            _ => None,
        }
    }

    /// Returns the type of `path` if it is a variable or a chain of field accesses on a variable,
    /// such as `s.log`, and the type is known.
    fn path_type(&self, path: &ast::Expr) -> Option<TyId> {
        match &path.kind {
            ast::ExprKind::Name(name) => match self.scope.get(&name.text)? {
                Entry::Local(id) => Some(self.hir[id].scheme.ty),
                Entry::Global(id) => Some(self.hir[id].scheme.ty),
                Entry::Param(id) => Some(self.hir[id].ty),
                _ => None,
            },
            ast::ExprKind::Access(record, field) => {
                self.hir.types.as_record(self.path_type(record)?)?.field_type(&field.text)
            }
            _ => None,
        }
    }

    /// Returns whether the type `function` certainly cannot be applied to a value of type `subject`
    /// and then to a list.
    fn cannot_take_subject_and_list(&self, function: TyId, subject: TyId) -> bool {
        let types = &self.hir.types;
        let differs = |ty: TyId, wanted: &Con| match types.view(ty) {
            View::Con(con, _) => con != wanted,
            View::Var | View::Generic(_) => false,
        };
        let (View::Con(Con::Arrow, &[first, rest]), View::Con(collection, _)) =
            (types.view(function), types.view(subject))
        else {
            return false;
        };
        differs(first, collection)
            || match types.view(rest) {
                View::Con(Con::Arrow, &[second, _]) => differs(second, &Con::List),
                _ => differs(rest, &Con::Arrow),
            }
    }
}

/// Regroups the `subject` `m` and the `argument` `[k].field` as `(m [k]).field`. Returns `None` if
/// `argument` is not `[k]` followed by zero or more field accesses.
fn regroup_as_lookup(subject: &ast::Expr, argument: &ast::Expr) -> Option<ast::Expr> {
    let kind = match &argument.kind {
        ast::ExprKind::List(elements) if elements.len() == 1 => {
            ast::ExprKind::Apply(subject.clone().into(), argument.clone().into())
        }
        ast::ExprKind::Access(record, field) => {
            ast::ExprKind::Access(regroup_as_lookup(subject, record)?.into(), field.clone())
        }
        _ => return None,
    };
    Some(ast::Expr { kind, span: subject.span.to(argument.span) })
}
