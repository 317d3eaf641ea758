//! The check that the witness of an existential variable is a value of the variable's type.
//!
//! The sort of a type may have *junk*: elements that are no values of the type, such as the
//! negative numbers for `Nat`. The solver must not take junk as a witness.

use std::collections::BTreeSet;

use evc_hir::scope::{Scope, reduced, resolved};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Connective, Expr, ExprKind, LibraryType, LocalId, Quantifier, TypeDefId, TypeDefKind,
};

use super::Translation;

/// The maximum number of nested definitions that the check unfolds.
const DEPTH_MAX: usize = 8;

impl Translation {
    /// Whether each witness for the variable `id` is a value of its type. `body` is the body of its
    /// quantifier.
    pub(super) fn has_witness(&self, id: LocalId, quantifier: Quantifier, body: &Expr) -> bool {
        let ty = self.hir[id].scheme.ty;
        self.is_plain(ty)
            || self.binds(id, quantifier, body, 0)
            || self.is_lemma && !self.has_junk(ty, &BTreeSet::new())
    }

    /// Whether the sort of a type is free of junk in every configuration.
    fn is_plain(&self, ty: TyId) -> bool {
        use Con::{Bool, Int, Loc, Product, Record, Sum, Unit};
        let is_other = |view: View<'_>| {
            !matches!(view, View::Con(Int | Bool | Unit | Loc | Product | Record(_) | Sum, _))
        };
        !self.hir.types.any(ty, &is_other)
    }

    /// Whether the sort of a type has junk that a formula can tell from all real values. `open` has
    /// the recursive types that are being visited.
    fn has_junk(&self, ty: TyId, open: &BTreeSet<TypeDefId>) -> bool {
        self.hir.types.any(ty, &|view| match view {
            View::Con(Con::Nat, _) => true,
            View::Con(Con::Named(id, _), args) if !open.contains(id) => {
                let open = &(open | &BTreeSet::from([*id]));
                match &self.hir[*id].kind {
                    TypeDefKind::Data(constructors) => {
                        constructors.iter().any(|constructor| self.has_junk(constructor.ty, open))
                    }
                    TypeDefKind::Abstract(inner) => self.has_junk(*inner, open),
                    TypeDefKind::Constant { library: Some(LibraryType::Map), .. } => {
                        !self.has_few_keys(args)
                    }
                    TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                        let ty = implementation.ty;
                        let View::Con(_, args) = self.hir.types.view(ty) else { return true };
                        !self.has_few_keys(args) || self.has_junk(ty, open)
                    }
                    TypeDefKind::Constant { .. }
                    | TypeDefKind::Parameter { .. }
                    | TypeDefKind::Unread => false,
                }
            }
            _ => false,
        })
    }

    /// Whether the key type of a map is finite; `args` are the arguments of the map's type.
    /// Otherwise the sort has junk: maps with infinitely many keys.
    fn has_few_keys(&self, args: &[TyId]) -> bool {
        let is_number = |view: View<'_>| matches!(view, View::Con(Con::Int, _));
        args.first().is_some_and(|key| self.is_plain(*key) && !self.hir.types.any(*key, &is_number))
    }

    /// Whether the body of a quantifier binds the variable `id` to an element of a collection, a
    /// value at an event or a part of a message. `depth` counts the definitions unfolded so far.
    fn binds(&self, id: LocalId, quantifier: Quantifier, body: &Expr, depth: usize) -> bool {
        let holds = |part: &Expr| self.binds(id, Quantifier::Exists, part, depth);
        match (&body.kind, quantifier) {
            (ExprKind::Quantified(inner, _, body), _) if *inner == quantifier => {
                self.binds(id, quantifier, body, depth)
            }
            (ExprKind::Logic(Connective::Implies, premise, rest), Quantifier::Forall) => {
                holds(premise) || self.binds(id, quantifier, rest, depth)
            }
            (_, Quantifier::Forall) => false,
            (ExprKind::Logic(Connective::And(_), a, b), _) => holds(a) || holds(b),
            (ExprKind::Holds(inner), _) => holds(inner),
            (ExprKind::Member(value, _) | ExprKind::Observes(_, value, _), _) => is_part(id, value),
            _ => match body.spine() {
                (Expr { kind: ExprKind::Param(param), .. }, args) => {
                    self.is_relation(*param) && args.iter().any(|arg| is_part(id, arg))
                }
                _ if depth == DEPTH_MAX => false,
                _ => reduced(&self.hir, body, Vec::new(), &Scope::new()).is_some_and(
                    |(body, scope)| self.binds(id, quantifier, &resolved(&body, &scope), depth + 1),
                ),
            },
        }
    }
}

/// Whether a value is a variable, or has it as a component.
fn is_part(id: LocalId, value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Local(other, _) => *other == id,
        ExprKind::Tuple(parts) | ExprKind::Record(parts) => {
            parts.iter().any(|part| is_part(id, part))
        }
        _ => false,
    }
}
