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

/// An application of a relation of the library in which a value has finitely many parts.
pub struct Containment<'e> {
    kind: Contained,
    part: &'e Expr,
    whole: &'e Expr,
}

/// The kinds of part.
#[derive(Clone, Copy)]
enum Contained {
    Element,
    Prefix,
    SubBag,
}

impl<'e> Order<'e> {
    /// What a comparison says if it has that truth value.
    pub fn of(expr: &'e Expr, truth: bool) -> Option<Self> {
        let (head, args) = expr.spine();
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
    /// The relation that an expression applies, if it is one of these.
    pub fn of(reference: &Reference, expr: &'e Expr) -> Option<Self> {
        let (head, args) = expr.spine();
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
    /// The values of the variable for which an atom can have a truth value; `None` if no rule
    /// applies.
    pub(super) fn condition(
        &mut self,
        expr: &Expr,
        truth: bool,
        query: &Query,
        env: &Env,
    ) -> Option<Extent> {
        if let ExprKind::Member(part, whole) = &expr.kind {
            let membership = Containment { kind: Contained::Element, part, whole };
            return truth.then(|| self.contained(&membership, query, env))?;
        }
        let is_direct = query.is_direct();
        let (head, args) = expr.spine();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(builtin @ (Builtin::Equal | Builtin::Unequal)), &[a, b]) => {
                match truth == (*builtin == Builtin::Equal) {
                    true => {
                        self.equated(a, b, query, env).or_else(|| self.equated(b, a, query, env))
                    }
                    false if is_direct => None,
                    false => Some(self.found(a, query, env)?.join(self.found(b, query, env)?)),
                }
            }
            _ if is_direct => None,
            (ExprKind::Builtin(Builtin::IsLeft), [lookup]) if truth => {
                self.keys(lookup, query, env)
            }
            _ if let Some(order) = Order::of(expr, truth) => self.ordered(&order, query, env),
            _ if truth => self.contained(&Containment::of(self.reference, expr)?, query, env),
            _ => None,
        }
    }

    /// The values of the variable in `side` for which it equals `other`.
    fn equated(&mut self, side: &Expr, other: &Expr, query: &Query, env: &Env) -> Option<Extent> {
        let hir = self.reference.hir();
        if self.reference.is_compared_by_structure(side.ty)
            && let Some(steps) = self.reference.path(side, query.variable)
        {
            let known = self.known_value(other, query, env)?;
            return parts(self.reference, [known], &steps).map(Extent::Values);
        }
        let keys = (!query.is_direct()).then(|| self.keys(side, query, env))??;
        let is_left = match (Constructor::of(other), &other.spine().0.kind) {
            (Some((constructor, _)), _) => constructor == Constructor::Left,
            (None, ExprKind::Global(id, _)) if library_name(hir, *id) == Some("some") => true,
            (None, _) => matches!(self.known_value(other, query, env)?, Meaning::Inl(_)),
        };
        is_left.then_some(keys)
    }

    /// The values of the variable outside which an option is `none`.
    fn found(&mut self, option: &Expr, query: &Query, env: &Env) -> Option<Extent> {
        self.keys(option, query, env).or_else(|| match self.known_value(option, query, env)? {
            Meaning::Inr(_) if is_option(self.reference.hir(), option) => Some(Extent::EMPTY),
            _ => None,
        })
    }

    /// The values of the variable for which `map-find` or `nth` finds something.
    pub(super) fn keys(&mut self, lookup: &Expr, query: &Query, env: &Env) -> Option<Extent> {
        let (head, args) = lookup.spine();
        let (ExprKind::Constant(id, _), &[key, whole]) = (&head.kind, &args[..]) else {
            return None;
        };
        let constant =
            Some(&self.reference.program.hir[*id]).filter(|constant| constant.library)?;
        let steps = self.reference.path(key, query.variable)?;
        let keys: Vec<Meaning> =
            match (Primitive::named(&constant.name)?, self.known_value(whole, query, env)?) {
                (Primitive::MapFind, Meaning::Map(entries)) => {
                    entries.values().map(|(key, _)| key.clone()).collect()
                }
                (Primitive::Nth, Meaning::List(list)) => {
                    (0..).take(list.elements().len()).map(Meaning::int).collect()
                }
                _ => return None,
            };
        parts(self.reference, keys, &steps).map(Extent::Values)
    }

    /// The values of the variable for which a value is a part of a known one.
    fn contained(&mut self, relation: &Containment, query: &Query, env: &Env) -> Option<Extent> {
        let steps = self.reference.path(relation.part, query.variable)?;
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
        parts(self.reference, values, &steps).map(Extent::Values)
    }

    /// The numbers for which a comparison is true.
    fn ordered(&mut self, order: &Order, query: &Query, env: &Env) -> Option<Extent> {
        let Order { less, greater, gap } = *order;
        let interval = match self.offset(less, query, env) {
            Some(offset) => {
                let high = self.bounds(greater, query, env)?.high;
                Interval { low: None, high }.shifted(-offset - gap)
            }
            None => {
                let offset = self.offset(greater, query, env)?;
                let low = self.bounds(less, query, env)?.low;
                Interval { low, high: None }.shifted(gap - offset)
            }
        };
        Some(Extent::Between(interval))
    }

    /// The number that an expression adds to the variable, if that is all it does.
    fn offset(&mut self, expr: &Expr, query: &Query, env: &Env) -> Option<i128> {
        let (base, offset) = self.split(expr, query, env)?;
        matches!(base.kind, ExprKind::Local(id, _) if id == query.variable).then_some(offset)
    }

    /// The bounds of the value of an expression.
    fn bounds(&mut self, expr: &Expr, query: &Query, env: &Env) -> Option<Interval> {
        if query.is_known(expr) {
            let number = self.known_number(expr, query, env);
            return Some(Interval { low: number, high: number });
        }
        let (base, offset) = self.split(expr, query, env)?;
        let ExprKind::Local(id, _) = base.kind else { return None };
        Some(query.bounds.get(&id)?.shifted(offset))
    }

    /// An expression without the known numbers that are added to it, and their sum.
    fn split<'e>(&mut self, expr: &'e Expr, query: &Query, env: &Env) -> Option<(&'e Expr, i128)> {
        let (head, args) = expr.spine();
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
        self.split(rest, query, env).map(|(base, offset)| (base, offset + added))
    }

    fn known_number(&self, expr: &Expr, query: &Query, env: &Env) -> Option<i128> {
        self.known_value(expr, query, env)?.as_int().map(i128::from)
    }

    /// The value of an expression, if its variables have values and it does not fault.
    pub(super) fn known_value(&self, expr: &Expr, query: &Query, env: &Env) -> Option<Meaning> {
        query.is_known(expr).then(|| self.reference.eval(expr, env).ok())?
    }
}

/// The parts of some values at a path; `None` if they cannot be compared.
pub(super) fn parts(
    reference: &Reference,
    values: impl IntoIterator<Item = Meaning>,
    steps: &[Step],
) -> Option<BTreeSet<Datum>> {
    values.into_iter().filter_map(|value| reference.taken(&value, steps)).map(Datum::new).collect()
}

/// All bags that a bag contains, if there are few.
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

/// The name of a definition of the library.
fn library_name(hir: &Hir, id: DefId) -> Option<&str> {
    ((id.0 as usize) < hir.library).then(|| hir[id].name.as_str())
}

/// Whether the type of an expression is `T + Unit`.
fn is_option(hir: &Hir, expr: &Expr) -> bool {
    let View::Con(Con::Sum, [_, right]) = hir.types.view(expr.ty) else { return false };
    matches!(hir.types.view(*right), View::Con(Con::Unit, _))
}
