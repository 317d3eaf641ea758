//! `carry`: how a part gets its value from another version (`upgrades.md` of the manual).

use evc_syntax::ast;
use smol_str::format_smolstr;

use super::Infer;
use crate::hir::{Carry, DefKind};
use crate::names::Entry;
use crate::ty::Con;

impl Infer {
    /// `carry X from Old by f`. Only the old text defines `Old`, so it remains a name, and the type
    /// of its values is the one that `f` needs.
    pub(super) fn carry(&mut self, part: &ast::Expr, from: &ast::Expr, by: Option<&ast::Expr>) {
        let new = self.fresh();
        let class = self.hir.types.con(Con::Class, vec![new]);
        let why = Some((part.span, "`carry` takes a class with a state".into()));
        let part = self.check(&self.with_state(part), class, &why);
        let by = by.map(|function| {
            let loc = self.atom(Con::Loc);
            let old = self.fresh();
            let conversion = self.hir.types.arrow(old, new);
            let expected = self.hir.types.arrow(loc, conversion);
            let why = "the function takes the location and the old value, and \
                       returns a value of this class";
            self.check(function, expected, &Some((part.span, why.into())))
        });
        self.settle_overloads();
        self.settle_comparisons();
        let from = match &from.kind {
            ast::ExprKind::Lit(ast::Literal::Str(name)) => name.to_string(),
            _ => self.properties.fragments.expr(from),
        };
        let from = from.split_whitespace().collect::<Vec<_>>().join(" ");
        self.hir.carries.push(Carry { part, from, by, include: self.unit.include });
    }

    /// The class with the state of a process, if an expression names one; otherwise the expression.
    fn with_state(&self, part: &ast::Expr) -> ast::Expr {
        let kind = match &part.kind {
            ast::ExprKind::Apply(class, argument) => {
                ast::ExprKind::Apply(self.with_state(class).into(), argument.clone())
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
