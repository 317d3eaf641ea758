//! Type-checks the list after `only-searched` in a proof. It is the only expression that can name a
//! property or a refinement, which are not values.

use evc_base::Span;
use evc_syntax::ast;
use smol_str::{SmolStr, format_smolstr};

use super::Infer;
use crate::hir::{Expr, ExprKind, IncludeId, Referent};
use crate::names::Entry;
use crate::ty::Con;

impl Infer {
    /// Type-checks `only-searched [a; b]`, or returns `None` for any other application. The name of
    /// a property or a refinement becomes a hole with its qualified name, such as
    /// ``any(`paxos_ordered`)``.
    pub(super) fn check_only_searched(
        &mut self,
        span: Span,
        function: &Expr,
        list: &ast::Expr,
    ) -> Option<Expr> {
        let ExprKind::Constant(id, _) = function.kind else { return None };
        let ast::ExprKind::List(elements) = &list.kind else { return None };
        if self.hir[id].name != "only-searched" {
            return None;
        }
        let proposition = self.atomic_type(Con::Prop);
        let ty = self.hir.types.con(Con::List, vec![proposition]);
        let unit = self.atomic_type(Con::Unit);
        let expected = self.hir.types.arrow(ty, unit);
        // A specification may declare its own constant with this name.
        if !self.hir.types.is_same(expected, function.ty) {
            return None;
        }

        let reason = Some((function.span, "`only-searched` takes the names of claims".into()));
        let mut claims = Vec::new();
        for element in elements {
            if let ast::ExprKind::Name(name) = &element.kind {
                if let Some((full_name, place)) = self.find_property_or_refinement(&name.text) {
                    self.record_name_use(name.span, Referent::Property, Some(place), None);
                    let token =
                        self.expr_of_atomic_type(name.span, ExprKind::Tok(full_name), Con::Tok);
                    let kind = ExprKind::Any(token.into());
                    claims.push(Expr { kind, ty: proposition, span: name.span });
                    continue;
                }
                // The refinements of an included file are not analysed, so their names are unknown.
                if self.unit.include.is_some() && self.lookup_value(name.span, &name.text).is_none()
                {
                    continue;
                }
            }
            claims.push(self.check_expr(element, proposition, &reason));
        }
        let list = Expr { kind: ExprKind::List(claims), ty, span: list.span };
        Some(Expr { kind: ExprKind::Apply(function.clone().into(), list.into()), ty: unit, span })
    }

    /// Returns the qualified name and the source location of the property or refinement that the
    /// current file calls `name`. Returns `None` if a guarantee with that name shadows it.
    fn find_property_or_refinement(&self, name: &str) -> Option<(SmolStr, Span)> {
        let hir = &self.hir;
        if let Some(Entry::Global(id)) = self.scope.get(name)
            && hir
                .guarantees
                .iter()
                .any(|it| matches!(it.proposition.kind, ExprKind::Global(other, _) if other == id))
        {
            return None;
        }
        let qualified = |include: Option<IncludeId>, name: &str| match include {
            Some(id) => format_smolstr!("{}_{name}", hir[id].name),
            None => name.into(),
        };
        let sought = qualified(self.unit.include, name);
        let properties = hir.properties.iter().filter(|property| property.is_claim());
        let properties = properties.map(|it| (qualified(it.include, &it.name), it.span));
        let refinements = hir.refinements.iter().map(|it| (it.name.clone(), it.span));
        properties.chain(refinements).find(|(full_name, _)| *full_name == sought)
    }
}
