//! `carry`: how a part gets its value from another version (`upgrades.md` of the manual).

use evc_syntax::ast;

use super::Infer;
use crate::hir::Carry;
use crate::ty::Con;

impl Infer {
    /// `carry X from Old by f`. Only the old text defines `Old`, so it remains a name, and the type
    /// of its values is the one that `f` needs.
    pub(super) fn carry(&mut self, part: &ast::Expr, from: &ast::Expr, by: Option<&ast::Expr>) {
        let new = self.fresh();
        let class = self.hir.types.con(Con::Class, vec![new]);
        let why = Some((part.span, "`carry` names a class with a state".into()));
        let part = self.check(part, class, &why);
        let by = by.map(|function| {
            let (loc, old) = (self.atom(Con::Loc), self.fresh());
            let conversion = self.hir.types.arrow(old, new);
            let expected = self.hir.types.arrow(loc, conversion);
            let why =
                "the function gets the location and the old value, and gives one of this class";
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
}
