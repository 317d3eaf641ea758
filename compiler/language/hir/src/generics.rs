//! Instantiates generic definitions. Claims need this, because the type of a quantified variable
//! determines the values that it ranges over.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use crate::ty::{GenericId, TyId, View};
use crate::{DefId, DefKind, Expr, ExprKind, Hir, LocalId, PatKind};

/// The maximum number of subexpressions that a definition may have for its uses to be replaced by
/// instances. Without a limit, definitions that use each other could grow exponentially.
const PARTS_MAX: usize = 10_000;

impl Hir {
    /// If a definition contains a generic proposition, replaces each use of the definition by its
    /// instance.
    pub fn instantiate_propositions(&mut self) {
        let mut generic = BTreeSet::new();
        for at in 0..self.defs.len() {
            let id = DefId(at as u32);
            if !generic.is_empty() {
                let mut body = self[id].body.clone();
                self.instantiate_uses(&generic, &mut body);
                self.defs.get_mut(at).expect("no definition is removed").body = body;
            }
            if self[id].kind != DefKind::LetRec && self.has_generic_proposition(&self[id].body) {
                generic.insert(id);
            }
        }
        let mut guarantees = take(&mut self.guarantees);
        let mut assumptions = take(&mut self.assumptions);
        let mut properties = take(&mut self.properties);
        let of_properties = properties.iter_mut().flat_map(|property| {
            let with = property.with.iter_mut().filter_map(|with| with.condition.as_mut());
            let conditions = with.map(|(_, condition)| condition);
            conditions.chain(&mut property.assumptions).chain([&mut property.body])
        });
        let of_guarantees = guarantees.iter_mut().flat_map(|guarantee| {
            [&mut guarantee.proposition].into_iter().chain(&mut guarantee.assumptions)
        });
        for claim in of_guarantees.chain(&mut assumptions).chain(of_properties) {
            self.instantiate_uses(&generic, claim);
        }
        self.guarantees = guarantees;
        self.assumptions = assumptions;
        self.properties = properties;
    }

    /// Returns whether `expr` quantifies over or observes a generic type, and has at most
    /// `PARTS_MAX` subexpressions.
    fn has_generic_proposition(&self, expr: &Expr) -> bool {
        let is_open = |view: View<'_>| matches!(view, View::Generic(_));
        let mut parts = 0;
        let mut found = false;
        expr.for_each_subexpr(&mut |part| {
            parts += 1;
            found |= match &part.kind {
                ExprKind::Quantified(_, ids, _) => {
                    ids.iter().any(|id| self.types.any_part(self[*id].scheme.ty, &is_open))
                }
                ExprKind::Observes(_, value, _) => self.types.any_part(value.ty, &is_open),
                _ => false,
            };
        });
        found && parts <= PARTS_MAX
    }

    /// Replaces each use of one of `defs` in `expr` by the definition's body, instantiated at the
    /// types of that use.
    fn instantiate_uses(&mut self, defs: &BTreeSet<DefId>, expr: &mut Expr) {
        expr.for_each_subexpr_mut(&mut |part| {
            if matches!(part.kind, ExprKind::Global(id, _) if defs.contains(&id)) {
                *part = self.instantiate_head(part);
            }
        });
    }

    /// If the head of the application `expr` is a generic definition other than a `letrec`,
    /// replaces the head by its instantiated body. Otherwise returns a copy of `expr`.
    pub fn instantiate_head(&mut self, expr: &Expr) -> Expr {
        match &expr.kind {
            ExprKind::Apply(function, arg) => Expr {
                kind: ExprKind::Apply(self.instantiate_head(function).into(), arg.clone()),
                ..*expr
            },
            ExprKind::Global(id, types)
                if !types.is_empty() && self[*id].kind != DefKind::LetRec =>
            {
                let generics = self[*id].scheme.generics.iter().copied();
                let types = generics.zip(types.iter().copied()).collect();
                let mut body = self[*id].body.clone();
                body.instantiate(&mut self.types, &types);
                copy_locals(self, &mut body, &types);
                body
            }
            _ => expr.clone(),
        }
    }
}

/// Replaces the local variables of `expr` by fresh copies, and applies the substitution `types` to
/// their types.
fn copy_locals(hir: &mut Hir, expr: &mut Expr, types: &BTreeMap<GenericId, TyId>) {
    let mut copies = BTreeMap::new();
    let mut replace = |id: &mut LocalId| {
        *id = *copies.entry(*id).or_insert_with(|| {
            let mut copy = hir[*id].clone();
            copy.scheme.ty = hir.types.substitute(copy.scheme.ty, types);
            hir.locals.push(copy);
            LocalId(hir.locals.len() as u32 - 1)
        });
    };
    expr.for_each_subexpr_mut(&mut |part| {
        part.for_each_pattern_mut(&mut |pat| {
            if let PatKind::Var(id) = &mut pat.kind {
                replace(id);
            }
        });
        match &mut part.kind {
            ExprKind::Local(id, _) | ExprKind::LetRec(id, ..) => replace(id),
            ExprKind::Quantified(_, ids, _) => ids.iter_mut().for_each(&mut replace),
            _ => {}
        }
    });
}
