//! Finds the types whose values a claim builds from parts, or whose keys it takes apart.
//!
//! A class that compares its key with `(n, k)` reacts to a pair that may occur in no message,
//! although `n` and `k` do. So does a class that compares the parts of its key one by one. The
//! analysis reads all definitions that the claim names, and does not ask where a value goes.

use std::collections::BTreeSet;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, Component, DataFunction, Expr, ExprKind, Hir, LocalId, Pat, PatKind};

/// The types that a claim composes. A type variable in them stands for any type.
#[derive(Clone, Debug, Default)]
pub(crate) struct Composed(BTreeSet<TyId>);

/// The search for these types.
struct Scan<'h> {
    hir: &'h Hir,
    /// The variables whose values contain a key, or a part of one.
    carriers: &'h BTreeSet<LocalId>,
    /// The variables with which tuple patterns end. A tuple of them is no new value.
    matched: BTreeSet<Vec<LocalId>>,
    types: BTreeSet<TyId>,
}

impl Composed {
    /// The types that some expressions compose, if these variables carry keys.
    pub(crate) fn of(hir: &Hir, exprs: &[&Expr], carriers: &BTreeSet<LocalId>) -> Self {
        let all = reachable(hir, exprs);
        let mut scan = Scan { hir, carriers, matched: BTreeSet::new(), types: BTreeSet::new() };
        all.iter().copied().flat_map(patterns).for_each(|pat| scan.pattern(pat));
        all.into_iter().for_each(|expr| scan.expression(expr));
        Self(scan.types)
    }

    /// Whether a type without variables is among them.
    pub(super) fn contains(&self, hir: &Hir, ty: TyId) -> bool {
        // Each class collects its values in bags.
        matches!(hir.types.view(ty), View::Con(Con::Bag, _))
            || self.0.iter().any(|composed| may_equal(hir, *composed, ty))
    }
}

impl Scan<'_> {
    fn pattern(&mut self, pat: &Pat) {
        let mut has_key = false;
        pat.each_variable(&mut |id| has_key |= self.carriers.contains(&id));
        match &pat.kind {
            PatKind::Tuple(parts) => {
                for (at, ty) in self.suffixes(pat.ty, parts.len()).into_iter().enumerate() {
                    self.matched.extend(parts[at..].iter().map(bound).collect::<Option<Vec<_>>>());
                    self.types.extend(has_key.then_some(ty));
                }
                parts.iter().for_each(|part| self.pattern(part));
            }
            PatKind::Record(fields) => {
                self.types.extend(has_key.then_some(pat.ty));
                fields.iter().for_each(|(_, field)| self.pattern(field));
            }
            PatKind::Cons(first, rest) => {
                // The tail of a list does not count as a value that occurs.
                self.types.insert(pat.ty);
                self.pattern(first);
                self.pattern(rest);
            }
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                self.pattern(inner);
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

    /// Adds the types that an expression composes, apart from those of its operands.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn expression(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Tuple(parts) => {
                for (at, ty) in self.suffixes(expr.ty, parts.len()).into_iter().enumerate() {
                    let variables: Option<Vec<_>> = parts[at..].iter().map(used).collect();
                    if !variables.is_some_and(|variables| self.matched.contains(&variables)) {
                        self.types.insert(ty);
                    }
                }
            }
            ExprKind::Access(whole, _) => self.selection(whole),
            ExprKind::Apply(function, pair) => {
                if let ExprKind::Builtin(Builtin::First | Builtin::Second) = function.kind {
                    self.selection(pair);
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
                self.result(expr.ty);
            }
            ExprKind::Elements(source) => match self.hir.types.view(source.ty) {
                View::Con(Con::List, _) => {}
                View::Con(Con::Bag, _) => self.result(expr.ty),
                View::Con(..) | View::Var | View::Generic(_) => self.all_within(expr.ty),
            },
            ExprKind::Constant(id, _) => self.primitive(self.hir[*id].scheme.ty),
            ExprKind::Component(_, Component::Base | Component::Verify) => {}
            ExprKind::Component(..) | ExprKind::Operation(..) => self.primitive(expr.ty),
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Builtin(_)
            | ExprKind::Data(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Member(..)
            | ExprKind::ToInt(_)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => {}
        }
    }

    /// Adds the type of a value of which a part is selected, if a key may be in it.
    fn selection(&mut self, whole: &Expr) {
        if !whole.free_variables().is_disjoint(self.carriers) {
            self.types.insert(whole.ty);
        }
    }

    /// Adds the type of a value, or that of its result if it is a function.
    fn result(&mut self, ty: TyId) {
        match self.hir.types.view(ty) {
            View::Con(Con::Arrow, [_, result]) => self.result(*result),
            _ => {
                self.types.insert(ty);
            }
        }
    }

    /// Adds the types that a function without a text may build: for its result, and for the
    /// functions that it gets.
    fn primitive(&mut self, ty: TyId) {
        let types = &self.hir.types;
        let View::Con(Con::Arrow, [parameter, result]) = types.view(ty) else {
            return self.all_within(ty);
        };
        if types.any(*parameter, &|view| matches!(view, View::Con(Con::Arrow, _))) {
            self.all_within(*parameter);
        }
        self.primitive(*result);
    }

    /// Adds a type and its parts. A function can only pass on the values of a type variable.
    fn all_within(&mut self, ty: TyId) {
        if let View::Con(_, parts) = self.hir.types.view(ty) {
            self.types.insert(ty);
            parts.iter().for_each(|part| self.all_within(*part));
        }
    }

    /// The types of the nested pairs that make up a tuple of `count` components.
    fn suffixes(&self, tuple: TyId, count: usize) -> Vec<TyId> {
        let rest = |ty: &TyId| match self.hir.types.view(*ty) {
            View::Con(Con::Product, [_, rest]) => Some(*rest),
            _ => None,
        };
        std::iter::successors(Some(tuple), rest).take(count - 1).collect()
    }
}

/// Whether two types are equal for some values of their variables. `Nat` counts as `Int`.
pub(super) fn may_equal(hir: &Hir, one: TyId, other: TyId) -> bool {
    match (hir.types.view(one), hir.types.view(other)) {
        (View::Con(Con::Int | Con::Nat, _), View::Con(Con::Int | Con::Nat, _)) => true,
        (View::Con(con, parts), View::Con(other_con, others)) => {
            con == other_con && parts.iter().zip(others).all(|(a, b)| may_equal(hir, *a, *b))
        }
        _ => true,
    }
}

/// All parts of some expressions, and of the definitions that they name.
fn reachable<'h>(hir: &'h Hir, exprs: &[&'h Expr]) -> Vec<&'h Expr> {
    let mut all = Vec::new();
    let mut visited = BTreeSet::new();
    let mut pending = exprs.to_vec();
    while let Some(next) = pending.pop() {
        next.each(&mut |expr| {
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

/// The patterns of an expression, without those of its operands.
fn patterns(expr: &Expr) -> Vec<&Pat> {
    match &expr.kind {
        ExprKind::Lambda(pat, _) | ExprKind::Let(pat, ..) | ExprKind::ClassRec(pat, ..) => {
            vec![&**pat]
        }
        ExprKind::Case(_, arms) => arms.iter().map(|(pat, _)| pat).collect(),
        _ => Vec::new(),
    }
}

/// The variable that a pattern consists of.
fn bound(pat: &Pat) -> Option<LocalId> {
    if let PatKind::Var(id) = pat.kind { Some(id) } else { None }
}

/// The variable that an expression consists of.
fn used(expr: &Expr) -> Option<LocalId> {
    if let ExprKind::Local(id, _) = expr.kind { Some(id) } else { None }
}
