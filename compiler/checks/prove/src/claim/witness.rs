//! The check that the witness of an existential variable is a value of the variable's type.
//!
//! The sort of a type may contain *junk*: elements that are not values of the type, such as the
//! negative numbers for `Nat`. The solver must not use junk as a witness.

use evc_hir::scope::{Scope, apply_scope, reduce_application};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Connective, Expr, ExprKind, LibraryType, LocalId, Quantifier, TypeDefKind};
use evc_solver::{Call, Witnesses};

use super::{Translated, Translation};

/// The maximum number of nested definitions that the check unfolds.
const DEPTH_MAX: usize = 8;

impl Translation {
    /// Checks that the integers in the witnesses for `variables` have 64 bits. `body` is the body
    /// of their quantifier, in `scope`.
    pub(super) fn check_integer_witnesses(
        &self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        scope: &Scope,
    ) -> Translated<()> {
        // A stable predicate about the state of the proof is a part of that state, so its `forall`
        // covers all integers of the solver, in a premise as in a conclusion.
        if self.is_in_negated_predicate && !self.is_free_of_intrinsics(body) {
            return Ok(());
        }
        let classify = |call: &Expr| match call.head_and_args().0.kind {
            ExprKind::Param(id) if self.is_history_relation(id) => Call::History,
            _ if self.is_free_of_intrinsics(call) => Call::Plain,
            _ => Call::Ghost,
        };
        let mut outer = scope.clone();
        outer.retain(|id, _| !variables.contains(id));
        let witnesses = Witnesses::new(&self.hir, self.is_lemma, &classify);
        witnesses.check_variables(quantifier, variables, &apply_scope(body, &outer))
    }

    /// Returns whether every witness that the solver can choose for the variable `id` is a real
    /// value of its type. `body` is the body of the variable's quantifier.
    pub(super) fn has_only_valid_witnesses(
        &self,
        id: LocalId,
        quantifier: Quantifier,
        body: &Expr,
    ) -> bool {
        let ty = self.hir[id].scheme.ty;
        self.is_always_junk_free(ty)
            || self.restricts_variable(id, quantifier, body, 0)
            || self.is_lemma && !self.has_junk(ty)
    }

    /// Returns whether, in every configuration, each element of the sort of `ty` is a real value of
    /// `ty`, apart from the size of its integers.
    fn is_always_junk_free(&self, ty: TyId) -> bool {
        use Con::{Bool, Int, Loc, Product, Record, Sum, Unit};
        let is_other = |view: View<'_>| {
            !matches!(view, View::Con(Int | Bool | Unit | Loc | Product | Record(_) | Sum, _))
        };
        !self.hir.types.any_part(ty, &is_other)
    }

    /// Returns whether the sort of `ty` contains junk (elements that are not values of `ty`) that a
    /// formula can distinguish from all real values.
    fn has_junk(&self, ty: TyId) -> bool {
        self.hir.any_type_within(ty, &|view| match view {
            View::Con(Con::Nat, _) => true,
            View::Con(Con::Named(id, _), args) => match &self.hir[*id].kind {
                TypeDefKind::Constant { library: Some(LibraryType::Map), .. } => {
                    !self.has_finite_key_type(args)
                }
                TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                    match self.hir.types.view(implementation.ty) {
                        View::Con(_, args) => !self.has_finite_key_type(args),
                        View::Var | View::Generic(_) => true,
                    }
                }
                _ => false,
            },
            _ => false,
        })
    }

    /// Returns whether the key type of a map is finite; `args` are the type arguments of the map.
    /// With an infinite key type, the sort contains junk: maps with infinitely many keys.
    fn has_finite_key_type(&self, args: &[TyId]) -> bool {
        let is_number = |view: View<'_>| matches!(view, View::Con(Con::Int, _));
        args.first().is_some_and(|key| {
            self.is_always_junk_free(*key) && !self.hir.types.any_part(*key, &is_number)
        })
    }

    /// Returns whether the quantifier body `body` restricts the variable `id` to an element of a
    /// collection, a value at an event or a part of a message. `depth` counts the definitions
    /// unfolded so far.
    fn restricts_variable(
        &self,
        id: LocalId,
        quantifier: Quantifier,
        body: &Expr,
        depth: usize,
    ) -> bool {
        let holds = |part: &Expr| self.restricts_variable(id, Quantifier::Exists, part, depth);
        match (&body.kind, quantifier) {
            (ExprKind::Quantified(inner, _, body), _) if *inner == quantifier => {
                self.restricts_variable(id, quantifier, body, depth)
            }
            (ExprKind::Logic(Connective::Implies, premise, rest), Quantifier::Forall) => {
                holds(premise) || self.restricts_variable(id, quantifier, rest, depth)
            }
            (_, Quantifier::Forall) => false,
            (ExprKind::Logic(Connective::And(_), a, b), _) => holds(a) || holds(b),
            (ExprKind::Holds(inner), _) => holds(inner),
            (ExprKind::Member(value, _) | ExprKind::Observes(_, value, _), _) => {
                has_variable_component(id, value)
            }
            _ => match body.head_and_args() {
                (Expr { kind: ExprKind::Param(param), .. }, args) => {
                    self.is_history_relation(*param)
                        && args.iter().any(|arg| has_variable_component(id, arg))
                }
                _ if depth == DEPTH_MAX => false,
                _ => reduce_application(&self.hir, body, Vec::new(), &Scope::new()).is_some_and(
                    |(body, scope)| {
                        self.restricts_variable(
                            id,
                            quantifier,
                            &apply_scope(&body, &scope),
                            depth + 1,
                        )
                    },
                ),
            },
        }
    }
}

/// Returns whether `value` is the variable `id`, or a tuple or record that contains it at any
/// depth.
fn has_variable_component(id: LocalId, value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Local(other, _) => *other == id,
        ExprKind::Tuple(parts) | ExprKind::Record(parts) => {
            parts.iter().any(|part| has_variable_component(id, part))
        }
        _ => false,
    }
}
