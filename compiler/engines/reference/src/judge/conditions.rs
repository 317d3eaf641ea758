//! The conditions that restrict a variable: equations, comparisons, and tests of membership.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, DefId, Expr, ExprKind, Hir};

use super::Judge;
use super::path::Step;
use super::query::Query;
use crate::Reference;
use crate::comparable::Datum;
use crate::constructor::Constructor;
use crate::domain::LISTED_MAX;
use crate::equality::structure;
use crate::extent::{Extent, Interval};
use crate::meaning::{Env, Meaning, Primitive};

/// A comparison of numbers: `less + gap <= greater`.
pub(super) struct Order<'e> {
    less: &'e Expr,
    greater: &'e Expr,
    gap: i128,
}

/// A call of a library relation between a part and a whole, such as list membership, where each
/// whole has finitely many parts.
pub struct Containment<'e> {
    kind: Contained,
    part: &'e Expr,
    whole: &'e Expr,
}

/// How the part is contained in the whole.
#[derive(Clone, Copy)]
enum Contained {
    Element,
    Prefix,
    SubBag,
}

impl<'e> Order<'e> {
    /// If `expr` compares numbers, returns the inequality that holds when `expr` has the value
    /// `truth`. For example, a false `a < b` gives `b + 0 <= a`.
    pub fn from_comparison(expr: &'e Expr, truth: bool) -> Option<Self> {
        let (head, args) = expr.head_and_args();
        let (ExprKind::Builtin(builtin), [a, b]) = (&head.kind, &args[..]) else { return None };
        let order = match builtin {
            Builtin::Less => Self { less: a, greater: b, gap: 1 },
            Builtin::AtMost => Self { less: a, greater: b, gap: 0 },
            Builtin::Greater => Self { less: b, greater: a, gap: 1 },
            Builtin::AtLeast => Self { less: b, greater: a, gap: 0 },
            _ => return None,
        };
        let opposite = Self { less: order.greater, greater: order.less, gap: 1 - order.gap };
        Some(if truth { order } else { opposite })
    }
}

impl<'e> Containment<'e> {
    /// Returns the containment that `expr` states, if it calls one of the library's membership,
    /// prefix or sub-bag relations.
    pub fn from_call(reference: &Reference, expr: &'e Expr) -> Option<Self> {
        let (head, args) = expr.head_and_args();
        let ExprKind::Global(id, _) = head.kind else { return None };
        let is_structural = |decider: &Expr, part: &Expr| {
            matches!(decider.kind, ExprKind::Builtin(Builtin::Decider))
                && reference.is_compared_by_structure(part.ty)
        };
        let of = |kind, part, whole| Some(Self { kind, part, whole });
        match (library_name(reference.hir(), id)?, &args[..]) {
            ("l_member", &[part, whole, _])
            | ("bag-member", &[_, part, whole])
            | ("int-list-member", &[part, whole]) => of(Contained::Element, part, whole),
            ("deq-member" | "bag-deq-member", &[decider, part, whole])
                if is_structural(decider, part) =>
            {
                of(Contained::Element, part, whole)
            }
            ("iseg", &[_, part, whole]) => of(Contained::Prefix, part, whole),
            ("sub-bag", &[_, part, whole]) => of(Contained::SubBag, part, whole),
            _ => None,
        }
    }
}

impl Judge<'_> {
    /// Returns the candidates for which the atom `expr` can have the value `truth`, or `None` if no
    /// rule applies.
    pub(super) fn candidates_for_atom(
        &mut self,
        expr: &Expr,
        truth: bool,
        query: &Query,
        env: &Env,
    ) -> Option<Extent> {
        if let ExprKind::Member(part, whole) = &expr.kind {
            let membership = Containment { kind: Contained::Element, part, whole };
            return truth.then(|| self.solve_containment(&membership, query, env))?;
        }
        let is_direct = query.is_direct();
        let (head, args) = expr.head_and_args();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(builtin @ (Builtin::Equal | Builtin::Unequal)), &[a, b]) => {
                match truth == (*builtin == Builtin::Equal) {
                    true => self
                        .solve_equation(a, b, query, env)
                        .or_else(|| self.solve_equation(b, a, query, env)),
                    false if is_direct => None,
                    false => Some(
                        self.candidates_for_some(a, query, env)?
                            .join(self.candidates_for_some(b, query, env)?),
                    ),
                }
            }
            _ if is_direct => None,
            (ExprKind::Builtin(Builtin::IsLeft), [lookup]) if truth => {
                self.candidates_for_lookup(lookup, query, env)
            }
            _ if let Some(order) = Order::from_comparison(expr, truth) => {
                self.solve_inequality(&order, query, env)
            }
            _ if truth => {
                self.solve_containment(&Containment::from_call(self.reference, expr)?, query, env)
            }
            _ => None,
        }
    }

    /// Solves the equation `side = other` for the queried variable, which occurs in `side`.
    fn solve_equation(
        &mut self,
        side: &Expr,
        other: &Expr,
        query: &Query,
        env: &Env,
    ) -> Option<Extent> {
        let hir = self.reference.hir();
        if self.reference.is_compared_by_structure(side.ty)
            && let Some(steps) = self.reference.path_to_variable(side, query.variable)
        {
            let known = self.known_value(other, query, env)?;
            return parts_at_path(self.reference, [known], &steps).map(Extent::Values);
        }
        let keys = (!query.is_direct()).then(|| self.candidates_for_lookup(side, query, env))??;
        let is_left = match (Constructor::of(other), &other.head_and_args().0.kind) {
            (Some((constructor, _)), _) => constructor == Constructor::Left,
            (None, ExprKind::Global(id, _)) if library_name(hir, *id) == Some("some") => true,
            (None, _) => matches!(self.known_value(other, query, env)?, Meaning::Inl(_)),
        };
        is_left.then_some(keys)
    }

    /// Returns the values of the queried variable for which `option` can differ from `none`.
    fn candidates_for_some(&mut self, option: &Expr, query: &Query, env: &Env) -> Option<Extent> {
        self.candidates_for_lookup(option, query, env).or_else(|| {
            match self.known_value(option, query, env)? {
                Meaning::Inr(_) if is_option(self.reference.hir(), option) => Some(Extent::EMPTY),
                _ => None,
            }
        })
    }

    /// Returns the values of the queried variable for which `lookup`, a call of `map-find` or
    /// `nth`, succeeds.
    pub(super) fn candidates_for_lookup(
        &mut self,
        lookup: &Expr,
        query: &Query,
        env: &Env,
    ) -> Option<Extent> {
        let (head, args) = lookup.head_and_args();
        let (ExprKind::Constant(id, _), &[key, whole]) = (&head.kind, &args[..]) else {
            return None;
        };
        let constant =
            Some(&self.reference.program.hir[*id]).filter(|constant| constant.library)?;
        let steps = self.reference.path_to_variable(key, query.variable)?;
        let keys: Vec<Meaning> =
            match (Primitive::from_name(&constant.name)?, self.known_value(whole, query, env)?) {
                (Primitive::MapFind, Meaning::Map(entries)) => {
                    entries.values().map(|(key, _)| key.clone()).collect()
                }
                (Primitive::Nth, Meaning::List(list)) => {
                    (0..).take(list.elements().len()).map(Meaning::int).collect()
                }
                _ => return None,
            };
        parts_at_path(self.reference, keys, &steps).map(Extent::Values)
    }

    /// Returns the values of the queried variable for which `relation` holds, if the value of its
    /// whole is known.
    fn solve_containment(
        &mut self,
        relation: &Containment,
        query: &Query,
        env: &Env,
    ) -> Option<Extent> {
        let steps = self.reference.path_to_variable(relation.part, query.variable)?;
        let whole = self.known_value(relation.whole, query, env)?;
        let elements = match &whole {
            Meaning::List(list) => list.elements(),
            Meaning::Bag(elements) => elements,
            _ => return None,
        };
        let values = match relation.kind {
            Contained::Element => elements.to_vec(),
            Contained::Prefix => {
                let prefix = |length| elements.iter().take(length).cloned().collect();
                (0..=elements.len()).map(prefix).map(Meaning::list).collect()
            }
            Contained::SubBag => sub_bags(elements)?,
        };
        parts_at_path(self.reference, values, &steps).map(Extent::Values)
    }

    /// Returns the interval of values of the queried variable for which the inequality `order` can
    /// hold.
    fn solve_inequality(&mut self, order: &Order, query: &Query, env: &Env) -> Option<Extent> {
        let Order { less, greater, gap } = *order;
        let interval = match self.offset_from_variable(less, query, env) {
            Some(offset) => {
                let high = self.value_bounds(greater, query, env)?.high;
                Interval { low: None, high }.shifted(-offset - gap)
            }
            None => {
                let offset = self.offset_from_variable(greater, query, env)?;
                let low = self.value_bounds(less, query, env)?.low;
                Interval { low, high: None }.shifted(gap - offset)
            }
        };
        Some(Extent::Between(interval))
    }

    /// If `expr` is the queried variable plus a known number, returns that number.
    fn offset_from_variable(&mut self, expr: &Expr, query: &Query, env: &Env) -> Option<i128> {
        let (base, offset) = self.split_offset(expr, query, env)?;
        matches!(base.kind, ExprKind::Local(id, _) if id == query.variable).then_some(offset)
    }

    /// Returns an interval that contains the value of the integer expression `expr`.
    fn value_bounds(&mut self, expr: &Expr, query: &Query, env: &Env) -> Option<Interval> {
        if query.is_known(expr) {
            let number = self.known_number(expr, query, env);
            return Some(Interval { low: number, high: number });
        }
        let (base, offset) = self.split_offset(expr, query, env)?;
        let ExprKind::Local(id, _) = base.kind else { return None };
        Some(query.bounds.get(&id)?.shifted(offset))
    }

    /// Splits `expr` into a base expression and the sum of the known numbers added to it. For
    /// example, `n + 3 - 1` gives `n` and 2.
    fn split_offset<'e>(
        &mut self,
        expr: &'e Expr,
        query: &Query,
        env: &Env,
    ) -> Option<(&'e Expr, i128)> {
        let (head, args) = expr.head_and_args();
        let (rest, added) = match (&head.kind, &args[..]) {
            (ExprKind::ToInt(inner), []) => (&**inner, 0),
            (ExprKind::Builtin(Builtin::Add), &[a, b]) if query.is_known(a) => {
                (b, self.known_number(a, query, env)?)
            }
            (ExprKind::Builtin(Builtin::Add), &[a, b]) => (a, self.known_number(b, query, env)?),
            (ExprKind::Builtin(Builtin::Subtract), &[a, b]) => {
                (a, -self.known_number(b, query, env)?)
            }
            _ => return Some((expr, 0)),
        };
        self.split_offset(rest, query, env).map(|(base, offset)| (base, offset + added))
    }

    fn known_number(&self, expr: &Expr, query: &Query, env: &Env) -> Option<i128> {
        self.known_value(expr, query, env)?.as_int().map(i128::from)
    }

    /// Returns the value of `expr`, if all its variables are bound and its evaluation does not
    /// fail.
    pub(super) fn known_value(&self, expr: &Expr, query: &Query, env: &Env) -> Option<Meaning> {
        query.is_known(expr).then(|| self.reference.eval(expr, env).ok())?
    }
}

/// Returns the part that the path `steps` selects from each of `values`, skipping values that have
/// no such part. Returns `None` if the parts cannot be compared.
pub(super) fn parts_at_path(
    reference: &Reference,
    values: impl IntoIterator<Item = Meaning>,
    steps: &[Step],
) -> Option<BTreeSet<Datum>> {
    values
        .into_iter()
        .filter_map(|value| reference.follow_path(&value, steps))
        .map(Datum::new)
        .collect()
}

/// Returns all sub-bags of the bag `elements`, if there are at most `LISTED_MAX`.
fn sub_bags(elements: &[Meaning]) -> Option<Vec<Meaning>> {
    let mut copies: BTreeMap<_, Vec<Meaning>> = BTreeMap::new();
    for element in elements {
        copies.entry(structure(element)?).or_default().push(element.clone());
    }
    let mut bags = vec![Vec::new()];
    for equal in copies.values() {
        if bags.len() * (equal.len() + 1) > LISTED_MAX {
            return None;
        }
        let with = |count| {
            let added = equal.iter().take(count);
            bags.iter().map(move |bag| bag.iter().chain(added.clone()).cloned().collect())
        };
        bags = (0..=equal.len()).flat_map(with).collect();
    }
    Some(bags.into_iter().map(|bag| Meaning::Bag(bag.into())).collect())
}

/// Returns the name of definition `id`, if it belongs to the library.
fn library_name(hir: &Hir, id: DefId) -> Option<&str> {
    ((id.0 as usize) < hir.library).then(|| hir[id].name.as_str())
}

/// Whether the type of an expression is `T + Unit`.
fn is_option(hir: &Hir, expr: &Expr) -> bool {
    let View::Con(Con::Sum, [_, right]) = hir.types.view(expr.ty) else { return false };
    matches!(hir.types.view(*right), View::Con(Con::Unit, _))
}
