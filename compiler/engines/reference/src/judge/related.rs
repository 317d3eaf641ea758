//! Finds events by the values that they have in common with known ones.
//!
//! "No number twice" is about all pairs of events, and a long run has millions of pairs. But only a
//! pair with the same number can make it false. So where a claim observes the value of a class at
//! an event, an index finds the event: by the parts of the value that are already known, by how
//! other parts compare with known values, and by whether the event is earlier or later than a known
//! event. If several events agree in everything that the claim asks of them, the first one is
//! enough.
//!
//! An event is skipped only if it is certain that the claim would neither get the deciding truth
//! value nor fault there. So verdicts and counterexamples are the same as when trying all events
//! one by one; a test compares them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, LocalId, Quantifier};
use evc_runtime::Value;

use super::index::{Comparison, Index, Moment};
use super::path::{Step, locals};
use super::{Judge, Trouble};
use crate::Reference;
use crate::constructor::Constructor;
use crate::equality::structure;
use crate::meaning::{Env, Meaning, Part};

/// The indexes of the events of a run.
#[derive(Debug, Default)]
pub(super) struct Relations {
    /// The values of classes, by number; `None` if they are not known for all events.
    bags: BTreeMap<u32, Option<Bags>>,
    indexes: BTreeMap<Sought, Arc<Index>>,
}

/// A number for the value of a class at each event; equal values have equal numbers.
type Bags = Arc<[u32]>;

/// The key of an index.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Sought {
    class: u32,
    /// The paths to each part.
    parts: Vec<Vec<Step>>,
    /// The path to the compared part, if there is one.
    compared: Option<Vec<Step>>,
    /// The required values, if they are completely known.
    asked: Option<Asked>,
}

/// Everything that a proposition requires of an event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Asked {
    /// The values of these classes there.
    classes: Vec<u32>,
    /// Where it is.
    location: bool,
}

/// The premises that must hold for a proposition to have the deciding truth value. They come only
/// from the parts of the proposition that are evaluated first and cannot fault.
#[derive(Default)]
pub(super) struct Premises {
    /// The unbound variables.
    pub unbound: Vec<LocalId>,
    pub observed: Vec<Observed>,
    /// Comparisons that are true.
    pub compared: Vec<(Leaf, Comparison, Leaf)>,
    /// Pairs of events, the first before the second, and whether both are at the same location.
    pub ordered: Vec<(LocalId, LocalId, bool)>,
}

/// `c observes v @ e`
pub(super) struct Observed {
    pub class: Part,
    pub event: LocalId,
    /// The parts of `v`, with their paths.
    pub parts: Vec<(Vec<Step>, Leaf)>,
}

/// An atomic part of a value.
pub(super) enum Leaf {
    /// An unbound variable.
    Variable(LocalId),
    Known(Value),
}

/// How a part of the required value is known.
enum Source<'a> {
    Known(&'a Value),
    /// The path to it in the value at a known event.
    Seen(&'a [Step]),
}

/// Parts of a value, by path.
type Shared<'a> = Vec<(&'a [Step], Source<'a>)>;

/// The path to a part of the sought value, a comparison, and the value to compare the part with.
type Compared<'a> = (&'a [Step], Comparison, Source<'a>);

/// The criteria by which an event is looked up.
struct Link<'a> {
    /// An observation at the sought event.
    own: &'a Observed,
    /// An observation at a known event.
    other: Option<&'a Observed>,
    /// The parts that are known.
    shared: Shared<'a>,
    compared: Option<Compared<'a>>,
}

impl Observed {
    /// The steps to a variable.
    pub fn steps(&self, variable: LocalId) -> Option<&[Step]> {
        let is_it = |leaf: &Leaf| matches!(leaf, Leaf::Variable(local) if *local == variable);
        self.parts.iter().find(|(_, leaf)| is_it(leaf)).map(|(steps, _)| &steps[..])
    }

    /// The parts that are known, given the observation `other`.
    fn shared<'a>(&'a self, other: Option<&'a Self>) -> Shared<'a> {
        let source = |leaf: &'a Leaf| match leaf {
            Leaf::Known(value) => Some(Source::Known(value)),
            Leaf::Variable(variable) => other?.steps(*variable).map(Source::Seen),
        };
        let parts = self.parts.iter();
        parts.filter_map(|(steps, leaf)| Some((&steps[..], source(leaf)?))).collect()
    }

    /// The first part that is compared with a known value, given the observation `other`.
    fn compared<'a>(
        &'a self,
        other: Option<&'a Self>,
        all: &'a [(Leaf, Comparison, Leaf)],
    ) -> Option<Compared<'a>> {
        let steps = |leaf: &Leaf| match leaf {
            Leaf::Variable(variable) => self.steps(*variable),
            Leaf::Known(_) => None,
        };
        let source = |leaf: &'a Leaf| match leaf {
            Leaf::Known(value) => Some(Source::Known(value)),
            Leaf::Variable(variable) => other?.steps(*variable).map(Source::Seen),
        };
        all.iter().find_map(|(one, comparison, two)| {
            let turned = || Some((steps(two)?, comparison.turned(), source(one)?));
            let straight = steps(one).zip(source(two));
            straight.map(|(steps, source)| (steps, *comparison, source)).or_else(turned)
        })
    }
}

impl Source<'_> {
    /// Its value, given the observation at the known event; `None` if that has another shape.
    fn value(&self, reference: &Reference, seen: &Meaning) -> Option<Value> {
        match self {
            Self::Known(value) => Some((*value).clone()),
            Self::Seen(steps) => structure(&reference.taken(seen, steps)?),
        }
    }
}

impl Judge<'_> {
    /// The candidates for the first unbound variable: all events that can give a proposition the
    /// deciding truth value; `None` if the indexes do not help.
    pub(super) fn related(
        &mut self,
        unbound: &[LocalId],
        body: &Expr,
        decisive: bool,
        env: &Env,
    ) -> Option<Arc<[Meaning]>> {
        let variable = *unbound.first()?;
        if self.is_excerpt || self.tries_all || !self.is_event(variable) {
            return None;
        }
        let mut premises = Premises { unbound: unbound.to_vec(), ..Premises::default() };
        self.premises(body, decisive, env, &mut premises);
        // Otherwise the result could depend on a sample.
        if !premises.unbound.iter().all(|local| self.is_bounded(*local, &premises.observed)) {
            return None;
        }
        let Link { own, other, shared, compared } = premises.closest(variable)?;
        let seen = match other {
            Some(other) => {
                let Meaning::Event(at, _) = env.get(other.event)? else { return None };
                self.observed(&other.class, at).ok()?
            }
            None => [Meaning::UNIT].into(),
        };
        let asked = self.asked(variable, body, &premises.unbound, env);
        let sought = Sought {
            class: own.class.id,
            parts: shared.iter().map(|(steps, _)| steps.to_vec()).collect(),
            compared: compared.as_ref().map(|(steps, ..)| steps.to_vec()),
            asked,
        };
        let index = self.index(&own.class, sought)?;
        let moments = premises.moments(variable, env);
        let mut found: BTreeSet<usize> = BTreeSet::new();
        for seen in seen.iter() {
            let key = shared.iter().map(|(_, source)| source.value(self.reference, seen));
            // A value of another form does not match the other observation.
            let Some(key) = key.collect::<Option<Vec<_>>>() else { continue };
            let known = match &compared {
                Some((_, comparison, source)) => match source.value(self.reference, seen) {
                    Some(value) => Some((*comparison, value)),
                    None => continue,
                },
                None => None,
            };
            let known = known.as_ref().map(|(comparison, value)| (*comparison, value));
            index.find(self.run, &key, &moments, known, &mut found);
        }
        found.into_iter().map(|at| self.events.get(at).cloned()).collect()
    }

    pub(super) fn is_event(&self, variable: LocalId) -> bool {
        let hir = &self.reference.program.hir;
        matches!(hir.types.view(hir[variable].scheme.ty), View::Con(Con::Event, _))
    }

    /// Whether all relevant values of a variable are tried.
    pub(super) fn is_bounded(&self, variable: LocalId, observed: &[Observed]) -> bool {
        self.is_event(variable) || observed.iter().any(|seen| seen.steps(variable).is_some())
    }

    /// Collects what an expression requires for that truth value; returns whether requirements of
    /// later expressions may be added.
    pub(super) fn premises(
        &mut self,
        expr: &Expr,
        truth: bool,
        env: &Env,
        found: &mut Premises,
    ) -> bool {
        match &expr.kind {
            ExprKind::Observes(class, value, event) if truth => {
                let observed = self.premise(class, value, event, env, &found.unbound);
                let is_known = observed.is_some();
                found.observed.extend(observed);
                is_known
            }
            ExprKind::Logic(connective, a, b)
                if let Some(of_a) = match (connective, truth) {
                    (Connective::And(_), true) | (Connective::Implies, false) => Some(true),
                    (Connective::Or(_), false) => Some(false),
                    _ => None,
                } =>
            {
                self.premises(a, of_a, env, found) && self.premises(b, truth, env, found)
            }
            ExprKind::Logic(connective, ..) if !connective.is_boolean() => false,
            ExprKind::Quantified(quantifier, variables, body)
                if truth == (*quantifier == Quantifier::Exists) =>
            {
                found.unbound.extend(variables);
                self.premises(body, truth, env, found);
                false
            }
            ExprKind::Holds(inner) => self.premises(inner, truth, env, found),
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation | Builtin::Not)) =>
            {
                self.premises(operand, !truth, env, found)
            }
            _ => {
                let is_plain = self.is_plain(expr, env, &found.unbound);
                if is_plain {
                    self.relation(expr, truth, env, found);
                }
                is_plain
            }
        }
    }

    /// Notes what an expression that [is plain](Self::is_plain) says of values or events if it has
    /// that truth.
    fn relation(&self, expr: &Expr, truth: bool, env: &Env, found: &mut Premises) {
        let (head, args) = expr.spine();
        let (ExprKind::Builtin(builtin), [a, b]) = (&head.kind, &args[..]) else { return };
        if let Some(comparison) = Comparison::of(*builtin) {
            let comparison = if truth { comparison } else { comparison.not() };
            let leaf = |expr| self.leaf(expr, env, &found.unbound);
            if let (Some(a), Some(b)) = (leaf(a), leaf(b)) {
                found.compared.push((a, comparison, b));
            }
        } else if let (true, ExprKind::Local(a, _), ExprKind::Local(b, _)) =
            (truth, &a.kind, &b.kind)
        {
            found.ordered.push((*a, *b, *builtin == Builtin::LocallyBefore));
        }
    }

    /// An observation whose evaluation cannot fault.
    fn premise(
        &mut self,
        class: &Expr,
        value: &Expr,
        event: &Expr,
        env: &Env,
        unbound: &[LocalId],
    ) -> Option<Observed> {
        let ExprKind::Local(event, _) = event.kind else { return None };
        let is_known =
            unbound.contains(&event) || matches!(env.get(event), Some(Meaning::Event(..)));
        if !is_known || locals(class).iter().any(|local| unbound.contains(local)) {
            return None;
        }
        let mut parts = Vec::new();
        self.parts(value, env, unbound, &mut Vec::new(), &mut parts)?;
        let class = self.class(class, env).ok()?;
        self.bags(&class)?;
        Some(Observed { class, event, parts })
    }

    /// Takes a value apart; `None` if its evaluation could fault.
    fn parts(
        &self,
        value: &Expr,
        env: &Env,
        unbound: &[LocalId],
        steps: &mut Vec<Step>,
        found: &mut Vec<(Vec<Step>, Leaf)>,
    ) -> Option<()> {
        let mut into = |part: &Expr, step: Step| {
            steps.push(step);
            let known = self.parts(part, env, unbound, steps, found);
            steps.pop();
            known
        };
        match &value.kind {
            ExprKind::Tuple(parts) => {
                let last = parts.len() - 1;
                let mut parts = parts.iter().enumerate();
                return parts
                    .try_for_each(|(at, part)| into(part, Step::Component(at, at == last)));
            }
            ExprKind::Record(parts) => {
                let mut parts = parts.iter().enumerate();
                return parts.try_for_each(|(at, field)| into(field, Step::Field(at)));
            }
            ExprKind::Apply(..)
                if let Some((constructor, args)) = Constructor::of(value)
                    && let [arg] = args[..] =>
            {
                return into(arg, Step::Argument(constructor, 0));
            }
            ExprKind::ToInt(part) => return self.parts(part, env, unbound, steps, found),
            _ => {}
        }
        found.push((steps.clone(), self.leaf(value, env, unbound)?));
        Some(())
    }

    /// An unbound variable or the value of an expression; `None` if it has none.
    fn leaf(&self, expr: &Expr, env: &Env, unbound: &[LocalId]) -> Option<Leaf> {
        match expr.kind {
            ExprKind::Local(local, _) if unbound.contains(&local) => Some(Leaf::Variable(local)),
            _ if locals(expr).iter().any(|local| unbound.contains(local)) => None,
            _ => Some(Leaf::Known(structure(&self.reference.eval(expr, env).ok()?)?)),
        }
    }

    /// Whether an expression of type `Prop` or `Bool` only compares existing values, so that it is
    /// certainly true or false.
    fn is_plain(&self, expr: &Expr, env: &Env, unbound: &[LocalId]) -> bool {
        let is_there = |expr: &Expr| {
            let of = match &expr.kind {
                ExprKind::Apply(function, event)
                    if matches!(function.kind, ExprKind::Builtin(Builtin::Location)) =>
                {
                    event
                }
                _ => expr,
            };
            self.leaf(of, env, unbound).is_some()
        };
        let (head, args) = expr.spine();
        let ExprKind::Builtin(builtin) = head.kind else { return false };
        let [a, b] = args[..] else { return false };
        let is_comparison = match builtin {
            // The order of two outputs may be unknown.
            Builtin::Before | Builtin::LocallyBefore => !self.run.has_delays(),
            Builtin::Equal
            | Builtin::Unequal
            | Builtin::Less
            | Builtin::AtMost
            | Builtin::AtLeast
            | Builtin::Greater => self.is_simple(a.ty),
            _ => false,
        };
        is_comparison && is_there(a) && is_there(b)
    }

    fn is_simple(&self, ty: TyId) -> bool {
        let view = self.reference.program.hir.types.view(ty);
        matches!(view, View::Con(Con::Event | Con::Loc | Con::Int | Con::Nat | Con::Bool, _))
    }

    /// The conditions of a proposition on the event of a variable, if they concern only the event's
    /// location and the values of known classes there.
    fn asked(
        &mut self,
        variable: LocalId,
        body: &Expr,
        unbound: &[LocalId],
        env: &Env,
    ) -> Option<Asked> {
        let is_it =
            |expr: &Expr| matches!(expr.kind, ExprKind::Local(local, _) if local == variable);
        let mut uses = 0;
        let mut known = 0;
        let mut location = false;
        let mut classes = BTreeSet::new();
        let mut trouble = false;
        body.each(&mut |part| match &part.kind {
            ExprKind::Local(local, _) if *local == variable => uses += 1,
            ExprKind::Observes(class, _, event) if is_it(event) => {
                known += 1;
                let is_known =
                    |local: &LocalId| !unbound.contains(local) && env.get(*local).is_some();
                let class = Some(class).filter(|class| locals(class).iter().all(is_known));
                let class = class.and_then(|class| self.class(class, env).ok());
                match class.filter(|class| self.bags(class).is_some()) {
                    Some(class) => _ = classes.insert(class.id),
                    None => trouble = true,
                }
            }
            ExprKind::Apply(function, event)
                if is_it(event)
                    && matches!(function.kind, ExprKind::Builtin(Builtin::Location)) =>
            {
                known += 1;
                location = true;
            }
            _ => {}
        });
        let classes = classes.into_iter().collect();
        (uses == known && !trouble).then_some(Asked { classes, location })
    }

    /// The value of a class at each event, if all are known and comparable.
    fn bags(&mut self, class: &Part) -> Option<Bags> {
        if let Some(known) = self.relations.bags.get(&class.id) {
            return known.clone();
        }
        let mut numbers = BTreeMap::new();
        let mut bags = Some(Vec::new());
        for at in 0..self.run.events().len() {
            let bag = match self.observed(class, at) {
                Ok(bag) => bag.iter().map(structure).collect::<Option<Vec<_>>>(),
                Err(Trouble::Spent) => return None,
                Err(_) => None,
            };
            let next = numbers.len() as u32;
            let number = bag.map(|bag| *numbers.entry(bag).or_insert(next));
            bags = bags.zip(number).map(|(mut bags, number)| {
                bags.push(number);
                bags
            });
            if bags.is_none() {
                break;
            }
        }
        let bags = bags.map(Bags::from);
        self.relations.bags.insert(class.id, bags.clone());
        bags
    }

    /// The events at which a class produces, by parts of its value.
    fn index(&mut self, class: &Part, sought: Sought) -> Option<Arc<Index>> {
        if let Some(index) = self.relations.indexes.get(&sought) {
            return Some(index.clone());
        }
        let mut index = Index::default();
        let mut known = BTreeSet::new();
        for at in 0..self.run.events().len() {
            let alike = match &sought.asked {
                Some(asked) => Some(self.alike(asked, at)?),
                None => None,
            };
            for value in self.observed(class, at).ok()?.iter() {
                let part = |steps: &Vec<Step>| structure(&self.reference.taken(value, steps)?);
                let key = sought.parts.iter().map(part).collect::<Option<Vec<_>>>();
                let compared = sought.compared.as_ref().map(part);
                // Values of another shape do not match.
                let (Some(key), None | Some(Some(_))) = (key, &compared) else { continue };
                let compared = compared.flatten();
                let is_new = alike.as_ref().is_none_or(|alike| {
                    known.insert((key.clone(), compared.clone(), alike.clone()))
                });
                if is_new {
                    index.add(key, self.run.event(at).loc, at, compared);
                }
            }
        }
        index.finish();
        let index = Arc::new(index);
        self.relations.indexes.insert(sought, index.clone());
        Some(index)
    }

    /// Groups events for which the same propositions are true.
    fn alike(&self, asked: &Asked, at: usize) -> Option<(Vec<u32>, Option<evc_runtime::Loc>)> {
        let number = |class: &u32| self.relations.bags.get(class)?.as_ref()?.get(at).copied();
        let numbers = asked.classes.iter().map(number).collect::<Option<Vec<_>>>()?;
        Some((numbers, asked.location.then(|| self.run.event(at).loc)))
    }
}

impl Premises {
    /// The observations at an event.
    pub fn at(&self, event: LocalId) -> impl Iterator<Item = &Observed> {
        self.observed.iter().filter(move |seen| seen.event == event)
    }

    /// The observation at the sought event that has the most known parts. An observation at a known
    /// event may supply some of these parts.
    fn closest(&self, variable: LocalId) -> Option<Link<'_>> {
        let mut best: Option<Link<'_>> = None;
        for own in self.at(variable) {
            let known = self.observed.iter().filter(|other| !self.unbound.contains(&other.event));
            for other in [None].into_iter().chain(known.map(Some)) {
                let shared = own.shared(other);
                let compared = own.compared(other, &self.compared);
                let link = Link { own, other, shared, compared };
                if best.as_ref().is_none_or(|best| best.known() < link.known()) {
                    best = Some(link);
                }
            }
        }
        best
    }

    /// The relations of the event of a variable to known events.
    fn moments(&self, variable: LocalId, env: &Env) -> Vec<Moment> {
        let known = |event: LocalId| match env.get(event) {
            Some(Meaning::Event(at, _)) if !self.unbound.contains(&event) => Some(at),
            _ => None,
        };
        let moment = |(first, second, is_local): &(LocalId, LocalId, bool)| {
            let (other, is_later) = match variable {
                _ if *second == variable => (*first, true),
                _ if *first == variable => (*second, false),
                _ => return None,
            };
            Some(Moment { known: known(other)?, is_later, is_local: *is_local })
        };
        self.ordered.iter().filter_map(moment).collect()
    }
}

impl Link<'_> {
    /// How much is known of the event.
    fn known(&self) -> (usize, bool) {
        (self.shared.len(), self.compared.is_some())
    }
}
