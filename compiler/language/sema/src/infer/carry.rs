//! Checks `carry` declarations, which say how a stateful class takes over its value from another
//! version (`upgrades.md` of the manual).

use evc_syntax::ast;
use smol_str::format_smolstr;

use super::Infer;
use crate::hir::{Carry, DefKind};
use crate::names::Entry;
use crate::ty::Con;

impl Infer {
    /// Type-checks `carry X from Old by f` and adds it to the HIR. Only the old version defines
    /// `Old`, so it stays unresolved, and the type of its values is inferred from `f`.
    pub(super) fn declare_carry(
        &mut self,
        part: &ast::Expr,
        from: &ast::Expr,
        by: Option<&ast::Expr>,
    ) {
        let new = self.fresh_type();
        let class = self.hir.types.con(Con::Class, vec![new]);
        let why = Some((part.span, "`carry` takes a class with a state".into()));
        let part = self.check_expr(&self.state_class_of_process(part), class, &why);
        let by = by.map(|function| {
            let loc = self.atomic_type(Con::Loc);
            let old = self.fresh_type();
            let conversion = self.hir.types.arrow(old, new);
            let expected = self.hir.types.arrow(loc, conversion);
            let why = "the function takes the location and the old value, and \
                       returns a value of this class";
            self.check_expr(function, expected, &Some((part.span, why.into())))
        });
        self.resolve_all_overloads();
        self.check_pending_comparisons();
        let from = match &from.kind {
            ast::ExprKind::Lit(ast::Literal::Str(name)) => name.to_string(),
            _ => self.properties.fragments.format_expr(from),
        };
        let from = from.split_whitespace().collect::<Vec<_>>().join(" ");
        self.hir.carries.push(Carry { part, from, by, include: self.unit.include });
    }

    /// If `part` names a process `P`, possibly with arguments, replaces that name by `P'memory`,
    /// the class that holds its state. Returns any other expression unchanged.
    fn state_class_of_process(&self, part: &ast::Expr) -> ast::Expr {
        let kind = match &part.kind {
            ast::ExprKind::Apply(class, argument) => {
                ast::ExprKind::Apply(self.state_class_of_process(class).into(), argument.clone())
            }
            ast::ExprKind::Name(name)
                if let Some(Entry::Global(id)) = self.scope.get(&name.text)
                    && self.hir[id].kind == DefKind::Process =>
            {
                let text = format_smolstr!("{}'memory", name.text);
                ast::ExprKind::Name(ast::Name { text, span: name.span })
            }
            other => other.clone(),
        };
        ast::Expr { kind, span: part.span }
    }
}
