//! Finds the types whose values a claim builds from parts, or whose keys it takes apart.
//!
//! A class that compares its key with `(n, k)` reacts to a pair that may occur in no message,
//! although `n` and `k` do. So does a class that compares the parts of its key one by one. The
//! analysis reads all definitions that the claim uses, and is flow-insensitive.

use std::collections::BTreeSet;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Builtin, Component, DataFunction, Expr, ExprKind, Hir, LocalId, Pat, PatKind, class_combinator,
    literal, logical_form,
};

/// The types whose values a claim builds from parts, or whose keys it takes apart. A type variable
/// in them matches any type.
#[derive(Clone, Debug, Default)]
pub(crate) struct Composed(BTreeSet<TyId>);

/// The state of the search for composed types.
struct Scan<'h> {
    hir: &'h Hir,
    /// The variables whose values contain a key, or a part of one.
    carriers: &'h BTreeSet<LocalId>,
    /// The lists of variables with which tuple patterns end. Rebuilding a tuple from such a list
    /// creates no new value.
    matched: BTreeSet<Vec<LocalId>>,
    types: BTreeSet<TyId>,
}

impl Composed {
    /// Finds the types that `exprs` build from parts or take keys apart in. `carriers` are the
    /// variables that contain keys.
    pub(crate) fn find_in(hir: &Hir, exprs: &[&Expr], carriers: &BTreeSet<LocalId>) -> Self {
        let all = reachable_expressions(hir, exprs);
        let mut scan = Scan { hir, carriers, matched: BTreeSet::new(), types: BTreeSet::new() };
        for pat in all.iter().copied().flat_map(own_patterns) {
            scan.scan_pattern(pat);
        }
        for expr in all {
            scan.scan_expression(expr);
        }
        Self(scan.types)
    }

    /// Returns whether `ty`, a type without variables, is composed. A bag type always is.
    pub(super) fn contains(&self, hir: &Hir, ty: TyId) -> bool {
        // Each class collects its values in bags.
        matches!(hir.types.view(ty), View::Con(Con::Bag, _))
            || self.0.iter().any(|composed| may_equal(hir, *composed, ty))
    }
}

impl Scan<'_> {
    /// Adds the types that `pat` takes apart while they may contain a key, and every list type that
    /// it splits.
    fn scan_pattern(&mut self, pat: &Pat) {
        let mut has_key = false;
        pat.for_each_variable(&mut |id| has_key |= self.carriers.contains(&id));
        match &pat.kind {
            PatKind::Tuple(parts) => {
                for (at, ty) in self.tuple_suffix_types(pat.ty, parts.len()).into_iter().enumerate()
                {
                    self.matched.extend(
                        parts[at..].iter().map(pattern_as_variable).collect::<Option<Vec<_>>>(),
                    );
                    self.types.extend(has_key.then_some(ty));
                }
                for part in parts {
                    self.scan_pattern(part);
                }
            }
            PatKind::Record(fields) => {
                self.types.extend(has_key.then_some(pat.ty));
                for (_, field) in fields {
                    self.scan_pattern(field);
                }
            }
            PatKind::Cons(first, rest) => {
                // The tail of a list does not count as a value that occurs.
                self.types.insert(pat.ty);
                self.scan_pattern(first);
                self.scan_pattern(rest);
            }
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                self.scan_pattern(inner);
            }
            PatKind::Wild
            | PatKind::Var(_)
            | PatKind::Unit
            | PatKind::Int(_)
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }

    /// Adds the types that `expr` itself composes, without looking at its operands.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn scan_expression(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Tuple(parts) => {
                for (at, ty) in
                    self.tuple_suffix_types(expr.ty, parts.len()).into_iter().enumerate()
                {
                    let variables: Option<Vec<_>> =
                        parts[at..].iter().map(expr_as_variable).collect();
                    if !variables.is_some_and(|variables| self.matched.contains(&variables)) {
                        self.types.insert(ty);
                    }
                }
            }
            ExprKind::Access(whole, _) => self.add_selected_type(whole),
            ExprKind::Apply(function, pair) => {
                if let ExprKind::Builtin(Builtin::First | Builtin::Second) = function.kind {
                    self.add_selected_type(pair);
                }
            }
            ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::Msg(..)
            | ExprKind::Abstract(..)
            | ExprKind::Data(_, _, DataFunction::Build)
            | ExprKind::Builtin(Builtin::Inl | Builtin::Inr | Builtin::Cons | Builtin::Append) => {
                self.add_result_type(expr.ty);
            }
            ExprKind::Elements(source) => match self.hir.types.view(source.ty) {
                View::Con(Con::List, _) => {}
                View::Con(Con::Bag, _) => self.add_result_type(expr.ty),
                View::Con(..) | View::Var | View::Generic(_) => self.add_type_and_parts(expr.ty),
            },
            ExprKind::Constant(id, _) => self.add_primitive_types(self.hir[*id].scheme.ty),
            ExprKind::Component(_, Component::Base | Component::Verify) => {}
            ExprKind::Component(..) | ExprKind::Operation(..) => self.add_primitive_types(expr.ty),
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Builtin(_)
            | ExprKind::Data(..)
            | literal!()
            | ExprKind::Type(_)
            | ExprKind::Member(..)
            | ExprKind::ToInt(_)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | class_combinator!()
            | ExprKind::ClassRec(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | logical_form!()
            | ExprKind::Error => {}
        }
    }

    /// Adds the type of `whole`, from which a part is selected, if it may contain a key.
    fn add_selected_type(&mut self, whole: &Expr) {
        if !whole.free_variables().is_disjoint(self.carriers) {
            self.types.insert(whole.ty);
        }
    }

    /// Adds `ty`, or its final result type if it is a function type.
    fn add_result_type(&mut self, ty: TyId) {
        match self.hir.types.view(ty) {
            View::Con(Con::Arrow, [_, result]) => self.add_result_type(*result),
            _ => {
                self.types.insert(ty);
            }
        }
    }

    /// Adds the types that a primitive function of type `ty` may build: for its result, and for the
    /// functions that it receives.
    fn add_primitive_types(&mut self, ty: TyId) {
        let types = &self.hir.types;
        let View::Con(Con::Arrow, [parameter, result]) = types.view(ty) else {
            return self.add_type_and_parts(ty);
        };
        if types.any_part(*parameter, &|view| matches!(view, View::Con(Con::Arrow, _))) {
            self.add_type_and_parts(*parameter);
        }
        self.add_primitive_types(*result);
    }

    /// Adds `ty` and all types inside it. Type variables are skipped, since a function can only
    /// pass their values on.
    fn add_type_and_parts(&mut self, ty: TyId) {
        if let View::Con(_, parts) = self.hir.types.view(ty) {
            self.types.insert(ty);
            for part in parts {
                self.add_type_and_parts(*part);
            }
        }
    }

    /// Returns the types of the nested pairs that make up `tuple`, which has `count` components.
    /// For example, `A * B * C` gives itself and `B * C`.
    fn tuple_suffix_types(&self, tuple: TyId, count: usize) -> Vec<TyId> {
        let rest = |ty: &TyId| match self.hir.types.view(*ty) {
            View::Con(Con::Product, [_, rest]) => Some(*rest),
            _ => None,
        };
        std::iter::successors(Some(tuple), rest).take(count - 1).collect()
    }
}

/// Returns whether two types may be equal for some choice of their type variables. `Nat` counts as
/// `Int`.
pub(super) fn may_equal(hir: &Hir, one: TyId, other: TyId) -> bool {
    match (hir.types.view(one), hir.types.view(other)) {
        (View::Con(Con::Int | Con::Nat, _), View::Con(Con::Int | Con::Nat, _)) => true,
        (View::Con(con, parts), View::Con(other_con, others)) => {
            con == other_con && parts.iter().zip(others).all(|(a, b)| may_equal(hir, *a, *b))
        }
        _ => true,
    }
}

/// Returns all subexpressions of `exprs`, and of the definitions that they use.
fn reachable_expressions<'h>(hir: &'h Hir, exprs: &[&'h Expr]) -> Vec<&'h Expr> {
    let mut all = Vec::new();
    let mut visited = BTreeSet::new();
    let mut pending = exprs.to_vec();
    while let Some(next) = pending.pop() {
        next.for_each_subexpr(&mut |expr| {
            all.push(expr);
            if let ExprKind::Global(id, _) = expr.kind
                && visited.insert(id)
            {
                pending.push(&hir[id].body);
            }
        });
    }
    all
}

/// Returns the patterns of `expr` itself, without those in its operands.
fn own_patterns(expr: &Expr) -> Vec<&Pat> {
    match &expr.kind {
        ExprKind::Lambda(pat, _) | ExprKind::Let(pat, ..) | ExprKind::ClassRec(pat, ..) => {
            vec![&**pat]
        }
        ExprKind::Case(_, arms) => arms.iter().map(|(pat, _)| pat).collect(),
        _ => Vec::new(),
    }
}

/// Returns the variable if `pat` is just a variable.
fn pattern_as_variable(pat: &Pat) -> Option<LocalId> {
    if let PatKind::Var(id) = pat.kind { Some(id) } else { None }
}

/// Returns the variable if `expr` is just a local variable.
fn expr_as_variable(expr: &Expr) -> Option<LocalId> {
    if let ExprKind::Local(id, _) = expr.kind { Some(id) } else { None }
}
