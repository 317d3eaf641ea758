//! Implicit conversions between types (`types.md` of the manual).
//!
//! There are four, all determined by the outermost form of the two types: from `Nat` to `Int`, from
//! a literal to `Nat`, from a decider to its function, and from a predicate with a boolean result
//! to one with a proposition.

use smol_str::SmolStr;

use super::{Infer, Reason};
use crate::hir::{Builtin, Expr, ExprKind, Pat, PatKind};
use crate::ty::{Con, TyId, View};

/// The conversion to the expected type.
enum Coercion {
    /// A `Nat` is used as an `Int`.
    ToInt,
    /// A non-negative integer literal is used as a `Nat`.
    Natural,
    /// An equality decider is used as its comparison function. Contains the type of the first
    /// operand.
    Function(TyId),
    /// A function that returns a `Bool` is used as one that returns a `Prop`. Contains the number
    /// of its arguments.
    Predicate(usize),
}

impl Infer {
    /// Converts `found` to the type `expected` with an implicit conversion if one applies.
    /// Otherwise unifies the two types and reports any mismatch.
    pub(super) fn coerce_to(&mut self, found: Expr, expected: TyId, reason: &Reason) -> Expr {
        match self.find_coercion(&found, expected) {
            None => {
                self.unify(found.span, expected, found.ty, reason);
                found
            }
            Some(Coercion::ToInt) => {
                let span = found.span;
                let kind = ExprKind::ToInt(found.into());
                Expr { kind, ty: expected, span }
            }
            Some(Coercion::Natural) => Expr { ty: expected, ..found },
            Some(Coercion::Function(operand)) => {
                let decider = self.hir.types.con(Con::Deq, [operand]);
                self.unify(found.span, decider, found.ty, reason);
                let function = self.function_of_decider(found, operand);
                self.coerce_to(function, expected, reason)
            }
            Some(Coercion::Predicate(arguments)) => {
                let bool = self.atomic_type(Con::Bool);
                let wanted = self.replace_result_type(expected, arguments, bool);
                self.unify(found.span, wanted, found.ty, reason);
                self.lift_to_proposition(found, arguments)
            }
        }
    }

    /// Returns the type `function` with its result after `arguments` arguments replaced by
    /// `result`.
    fn replace_result_type(&mut self, function: TyId, arguments: usize, result: TyId) -> TyId {
        match self.hir.types.view(function) {
            View::Con(Con::Arrow, [from, to]) if arguments > 0 => {
                let from = *from;
                let to = *to;
                let to = self.replace_result_type(to, arguments - 1, result);
                self.hir.types.arrow(from, to)
            }
            _ => result,
        }
    }

    /// Returns the implicit conversion that turns `found` into the type `expected`, if any.
    fn find_coercion(&self, found: &Expr, expected: TyId) -> Option<Coercion> {
        let types = &self.hir.types;
        let View::Con(wanted, args) = types.view(expected) else { return None };
        let View::Con(given, _) = types.view(found.ty) else { return None };
        match (wanted, given, args) {
            (Con::Int, Con::Nat, _) => Some(Coercion::ToInt),
            (Con::Nat, Con::Int, _) if matches!(found.kind, ExprKind::Int(0..)) => {
                Some(Coercion::Natural)
            }
            (Con::Arrow, Con::Deq, [operand, _]) => Some(Coercion::Function(*operand)),
            (Con::Arrow, Con::Arrow, _) => {
                self.predicate_arity(expected, found.ty).map(Coercion::Predicate)
            }
            _ => None,
        }
    }

    /// If the function type `found` returns a `Bool` where `expected` returns a `Prop`, returns the
    /// number of arguments before that result.
    fn predicate_arity(&self, expected: TyId, found: TyId) -> Option<usize> {
        let mut expected = expected;
        let mut found = found;
        let mut arguments = 0;
        loop {
            match (self.hir.types.view(expected), self.hir.types.view(found)) {
                (View::Con(Con::Arrow, [_, wanted]), View::Con(Con::Arrow, [_, given])) => {
                    (expected, found) = (*wanted, *given);
                    arguments += 1;
                }
                (View::Con(Con::Prop, _), View::Con(Con::Bool, _)) => return Some(arguments),
                _ => return None,
            }
        }
    }

    /// Builds `eqof decider`, the function that compares two values of type `decided`.
    fn function_of_decider(&mut self, decider: Expr, decided: TyId) -> Expr {
        let span = decider.span;
        let bool = self.atomic_type(Con::Bool);
        let types = &mut self.hir.types;
        let rest = types.arrow(decided, bool);
        let ty = types.arrow(decided, rest);
        let equal_by = types.arrow(decider.ty, ty);
        let equal_by = Expr { kind: ExprKind::Builtin(Builtin::EqualBy), ty: equal_by, span };
        Expr { kind: ExprKind::Apply(equal_by.into(), decider.into()), ty, span }
    }

    /// Turns `function`, which returns a `Bool` after `arguments` arguments, into a function that
    /// returns a `Prop`. With two arguments, `f` becomes `\x0 x1. f x0 x1 holds`.
    fn lift_to_proposition(&mut self, function: Expr, arguments: usize) -> Expr {
        let span = function.span;
        let mut pats = Vec::new();
        let mut body = function;
        for at in 0..arguments {
            let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(body.ty) else { break };
            let from = *from;
            let to = *to;
            let local = self.add_local(SmolStr::new(format!("x{at}")), from, span);
            pats.push(Pat { kind: PatKind::Var(local), ty: from, span });
            let argument = Expr { kind: ExprKind::Local(local, Vec::new()), ty: from, span };
            let kind = ExprKind::Apply(body.into(), argument.into());
            body = Expr { kind, ty: to, span };
        }
        let prop = self.atomic_type(Con::Prop);
        let holds = Expr { kind: ExprKind::Holds(body.into()), ty: prop, span };
        pats.into_iter().rev().fold(holds, |body, pat| {
            let ty = self.hir.types.arrow(pat.ty, body.ty);
            Expr { kind: ExprKind::Lambda(pat.into(), body.into()), ty, span }
        })
    }
}
