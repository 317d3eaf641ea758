//! Destructures run-time values.

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Pat, Stmt, StmtKind, Ty};

use crate::program::builder::{BODY, tuple_pattern};
use crate::program::value::Value;
use crate::{ANONYMOUS, Block, Lowering};

impl<'a> Lowering<'a> {
    /// Destructures the run-time tuple or record `expr`, and returns its components. New locals are
    /// named after the variables in `pats`.
    ///
    /// The message body and the old value of a state variable are destructured only once in an
    /// action.
    pub(crate) fn destructure(
        &mut self,
        expr: Expr,
        pats: &[hir::Pat],
        out: &mut Block,
    ) -> Vec<Value<'a>> {
        if self.types.reveal_abstract(&expr.ty).field_names().is_some() {
            return self.record_fields(Value::Dynamic(expr), out);
        }
        let Ty::Tuple(types) = self.types.reveal_abstract(&expr.ty) else {
            return vec![Value::Dynamic(expr)];
        };
        if let ExprKind::Tuple(parts) = expr.kind {
            return parts.into_iter().map(Value::Dynamic).collect();
        }
        // The locals of an enclosing `case` do not exist in the value of a constant.
        if self.constants && ir::moves::free_locals(&expr).is_empty() {
            return self.destructure_constant(expr, &types, pats);
        }
        let at_event = self.action.at_event;
        let known = match &expr.kind {
            ExprKind::Local(BODY) if self.action.trigger.is_some() => self.action.body.clone(),
            ExprKind::When(var) if at_event => self.action.when.get(var).cloned(),
            _ => None,
        };
        let ids = known.unwrap_or_else(|| {
            let ids: Vec<_> =
                types.iter().map(|ty| self.action.add_local(ANONYMOUS, ty.clone())).collect();
            match &expr.kind {
                ExprKind::Local(BODY) if self.action.trigger.is_some() => {
                    self.action.body = Some(ids.clone());
                }
                ExprKind::When(var) if at_event => {
                    self.action.when.insert(*var, ids.clone());
                }
                _ => {
                    let pat = tuple_pattern(&ids);
                    let kind = StmtKind::Let(pat, expr.clone());
                    out.push(Stmt { kind, span: expr.span });
                }
            }
            ids
        });
        self.name_components(&ids, pats);
        let local = |(id, ty)| Value::Dynamic(Expr::new(ExprKind::Local(id), ty, expr.span));
        ids.into_iter().zip(types.iter().cloned()).map(local).collect()
    }

    /// Destructures the constant tuple `expr` outside an event, with one constant variable for each
    /// component.
    fn destructure_constant(
        &mut self,
        expr: Expr,
        types: &[Ty],
        pats: &[hir::Pat],
    ) -> Vec<Value<'a>> {
        let scope = self.scope();
        let known = scope.components.iter().find(|(whole, _)| whole.is_same(&expr));
        if let Some((_, parts)) = known.cloned() {
            for part in &parts {
                let ExprKind::When(var) = part.kind else { panic!("a constant is a variable") };
                scope.demand_constant(var);
            }
            return parts.into_iter().map(Value::Dynamic).collect();
        }
        let mut parts = Vec::new();
        for (index, ty) in types.iter().enumerate() {
            let whole = index + 1 < pats.len() || pats.len() == types.len();
            let name = if whole { pats.get(index).map(|pat| self.pat_name(pat)) } else { None };
            let id = self.action.add_local(ANONYMOUS, ty.clone());
            let mut pattern = vec![Pat::Wild; types.len()];
            if let Some(place) = pattern.get_mut(index) {
                *place = Pat::Local(id);
            }
            let part = Expr::new(ExprKind::Local(id), ty.clone(), expr.span);
            let kind = ExprKind::Let(Pat::Tuple(pattern), expr.clone().into(), part.into());
            let init = Expr::new(kind, ty.clone(), expr.span);
            let name = name.unwrap_or_else(|| ANONYMOUS.into());
            parts.push(self.bind_to_local(&name, init, &mut Block::new()));
        }
        self.scope().components.push((expr, parts.clone()));
        parts.into_iter().map(Value::Dynamic).collect()
    }

    /// Names the locals `ids`, which hold the components of a tuple, after the variables in `pats`.
    fn name_components(&mut self, ids: &[ir::LocalId], pats: &[hir::Pat]) {
        for (i, (id, pat)) in ids.iter().zip(pats).enumerate() {
            // The last pattern names a component only if it does not match several.
            let whole = i + 1 < pats.len() || pats.len() == ids.len();
            let hir::PatKind::Var(local) = pat.kind else { continue };
            if !whole {
                continue;
            }
            self.action.rename_if_anonymous(*id, self.variable_name(local));
        }
    }
}
