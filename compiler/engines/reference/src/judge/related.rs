//! Looks up events by the values that they share with known events.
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
use super::path::{Step, mentioned_locals};
use super::{Judge, Trouble};
use crate::Reference;
use crate::constructor::Constructor;
use crate::equality::structure;
use crate::meaning::{Env, Meaning, Part};

/// The indexes of the events of a run.
#[derive(Debug, Default)]
pub(super) struct Relations {
    /// The values of each class at all events, by class ID, or `None` if they are not known for all
    /// events.
    bags: BTreeMap<u32, Option<Bags>>,
    indexes: BTreeMap<Sought, Arc<Index>>,
}

/// For each event, an ID of the bag that a class produces there. Equal bags have equal IDs.
type Bags = Arc<[u32]>;

/// Describes an index, and is the key under which it is cached.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Sought {
    class: u32,
    /// The paths to the parts that form the lookup key.
    parts: Vec<Vec<Step>>,
    /// The path to the compared part, if there is one.
    compared: Option<Vec<Step>>,
    /// Everything that the proposition reads of the event, if that is completely known.
    asked: Option<Asked>,
}

/// Everything that a proposition reads of an event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Asked {
    /// The IDs of the classes whose values it reads at the event.
    classes: Vec<u32>,
    /// Whether it reads the event's location.
    location: bool,
}

/// The premises that must hold for a proposition to have the deciding truth value. They come only
/// from the parts of the proposition that are evaluated first and cannot fail.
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

/// An observation `c observes v @ e`.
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

/// Where the value of a known part comes from.
enum Source<'a> {
    Known(&'a Value),
    /// The path to the part in the value at a known event.
    Seen(&'a [Step]),
}

/// The known parts of a value, each with its path.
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
    /// Returns the path to `variable` in the observed value, if it occurs there.
    pub fn path_to(&self, variable: LocalId) -> Option<&[Step]> {
        let is_it = |leaf: &Leaf| matches!(leaf, Leaf::Variable(local) if *local == variable);
        self.parts.iter().find(|(_, leaf)| is_it(leaf)).map(|(steps, _)| &steps[..])
    }

    /// Returns the parts of the observed value that are known: constants, and variables that the
    /// observation `other` also binds.
    fn known_parts<'a>(&'a self, other: Option<&'a Self>) -> Shared<'a> {
        let source = |leaf: &'a Leaf| match leaf {
            Leaf::Known(value) => Some(Source::Known(value)),
            Leaf::Variable(variable) => other?.path_to(*variable).map(Source::Seen),
        };
        let parts = self.parts.iter();
        parts.filter_map(|(steps, leaf)| Some((&steps[..], source(leaf)?))).collect()
    }

    /// Returns the first comparison in `all` between a part of the observed value and a known
    /// value, which may come from the observation `other`.
    fn first_comparison<'a>(
        &'a self,
        other: Option<&'a Self>,
        all: &'a [(Leaf, Comparison, Leaf)],
    ) -> Option<Compared<'a>> {
        let steps = |leaf: &Leaf| match leaf {
            Leaf::Variable(variable) => self.path_to(*variable),
            Leaf::Known(_) => None,
        };
        let source = |leaf: &'a Leaf| match leaf {
            Leaf::Known(value) => Some(Source::Known(value)),
            Leaf::Variable(variable) => other?.path_to(*variable).map(Source::Seen),
        };
        all.iter().find_map(|(one, comparison, two)| {
            let turned = || Some((steps(two)?, comparison.converse(), source(one)?));
            let straight = steps(one).zip(source(two));
            straight.map(|(steps, source)| (steps, *comparison, source)).or_else(turned)
        })
    }
}

impl Source<'_> {
    /// Returns the value of the part, given the value `seen` at the known event. Returns `None` if
    /// `seen` has another shape.
    fn resolve(&self, reference: &Reference, seen: &Meaning) -> Option<Value> {
        match self {
            Self::Known(value) => Some((*value).clone()),
            Self::Seen(steps) => structure(&reference.follow_path(seen, steps)?),
        }
    }
}

impl Judge<'_> {
    /// Uses an index to find the candidates for the first of the `unbound` variables: all events
    /// that can give `body` the truth value `decisive`. Returns `None` if the indexes do not help.
    pub(super) fn related_events(
        &mut self,
        unbound: &[LocalId],
        body: &Expr,
        decisive: bool,
        env: &Env,
    ) -> Option<Arc<[Meaning]>> {
        let variable = *unbound.first()?;
        if self.is_excerpt || self.tries_all || !self.is_event_variable(variable) {
            return None;
        }
        let mut premises = Premises { unbound: unbound.to_vec(), ..Premises::default() };
        self.collect_premises(body, decisive, env, &mut premises);
        // An unbounded variable would be sampled, and the result could then depend on the sample.
        if !premises.unbound.iter().all(|local| self.is_bounded(*local, &premises.observed)) {
            return None;
        }
        let Link { own, other, shared, compared } = premises.best_link(variable)?;
        let seen = match other {
            Some(other) => {
                let Meaning::Event(at, _) = env.get(other.event)? else { return None };
                self.values_at_event(&other.class, at).ok()?
            }
            None => [Meaning::UNIT].into(),
        };
        let asked = self.reads_of_event(variable, body, &premises.unbound, env);
        let sought = Sought {
            class: own.class.id,
            parts: shared.iter().map(|(steps, _)| steps.to_vec()).collect(),
            compared: compared.as_ref().map(|(steps, ..)| steps.to_vec()),
            asked,
        };
        let index = self.get_or_build_index(&own.class, sought)?;
        let moments = premises.ordering_constraints(variable, env);
        let mut found: BTreeSet<usize> = BTreeSet::new();
        for seen in seen.iter() {
            let key = shared.iter().map(|(_, source)| source.resolve(self.reference, seen));
            // A value of another form does not match the other observation.
            let Some(key) = key.collect::<Option<Vec<_>>>() else { continue };
            let known = match &compared {
                Some((_, comparison, source)) => match source.resolve(self.reference, seen) {
                    Some(value) => Some((*comparison, value)),
                    None => continue,
                },
                None => None,
            };
            let known = known.as_ref().map(|(comparison, value)| (*comparison, value));
            index.find_events(self.run, &key, &moments, known, &mut found);
        }
        found.into_iter().map(|at| self.events.get(at).cloned()).collect()
    }

    pub(super) fn is_event_variable(&self, variable: LocalId) -> bool {
        let hir = &self.reference.program.hir;
        matches!(hir.types.view(hir[variable].scheme.ty), View::Con(Con::Event, _))
    }

    /// Returns whether all relevant values of `variable` are tried: it ranges over events, or one
    /// of `observed` binds it.
    pub(super) fn is_bounded(&self, variable: LocalId, observed: &[Observed]) -> bool {
        self.is_event_variable(variable)
            || observed.iter().any(|seen| seen.path_to(variable).is_some())
    }

    /// Adds to `found` the premises that must hold for `expr` to have the value `truth`. Returns
    /// whether the premises of later expressions may be added too.
    pub(super) fn collect_premises(
        &mut self,
        expr: &Expr,
        truth: bool,
        env: &Env,
        found: &mut Premises,
    ) -> bool {
        match &expr.kind {
            ExprKind::Observes(class, value, event) if truth => {
                let observed = self.observation_premise(class, value, event, env, &found.unbound);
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
                self.collect_premises(a, of_a, env, found)
                    && self.collect_premises(b, truth, env, found)
            }
            ExprKind::Logic(connective, ..) if !connective.is_boolean() => false,
            ExprKind::Quantified(quantifier, variables, body)
                if truth == (*quantifier == Quantifier::Exists) =>
            {
                found.unbound.extend(variables);
                self.collect_premises(body, truth, env, found);
                false
            }
            ExprKind::Holds(inner) => self.collect_premises(inner, truth, env, found),
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation | Builtin::Not)) =>
            {
                self.collect_premises(operand, !truth, env, found)
            }
            _ => {
                let is_plain = self.is_plain_comparison(expr, env, &found.unbound);
                if is_plain {
                    self.add_comparison_premise(expr, truth, env, found);
                }
                is_plain
            }
        }
    }

    /// Adds to `found` the comparison or the order of events that holds if `expr` has the value
    /// `truth`. `expr` must be [a plain comparison](Self::is_plain_comparison).
    fn add_comparison_premise(&self, expr: &Expr, truth: bool, env: &Env, found: &mut Premises) {
        let (head, args) = expr.head_and_args();
        let (ExprKind::Builtin(builtin), [a, b]) = (&head.kind, &args[..]) else { return };
        if let Some(comparison) = Comparison::from_builtin(*builtin) {
            let comparison = if truth { comparison } else { comparison.not() };
            let leaf = |expr| self.to_leaf(expr, env, &found.unbound);
            if let (Some(a), Some(b)) = (leaf(a), leaf(b)) {
                found.compared.push((a, comparison, b));
            }
        } else if let (true, ExprKind::Local(a, _), ExprKind::Local(b, _)) =
            (truth, &a.kind, &b.kind)
        {
            found.ordered.push((*a, *b, *builtin == Builtin::LocallyBefore));
        }
    }

    /// Converts `class observes value @ event` to a premise. Returns `None` if its evaluation could
    /// fail.
    fn observation_premise(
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
        if !is_known || mentioned_locals(class).iter().any(|local| unbound.contains(local)) {
            return None;
        }
        let mut parts = Vec::new();
        self.collect_leaves(value, env, unbound, &mut Vec::new(), &mut parts)?;
        let class = self.cached_class(class, env).ok()?;
        self.bag_ids(&class)?;
        Some(Observed { class, event, parts })
    }

    /// Splits the expression `value` into its atomic parts, and adds each to `found` with its path.
    /// Returns `None` if its evaluation could fail.
    fn collect_leaves(
        &self,
        value: &Expr,
        env: &Env,
        unbound: &[LocalId],
        steps: &mut Vec<Step>,
        found: &mut Vec<(Vec<Step>, Leaf)>,
    ) -> Option<()> {
        let mut into = |part: &Expr, step: Step| {
            steps.push(step);
            let known = self.collect_leaves(part, env, unbound, steps, found);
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
            ExprKind::ToInt(part) => return self.collect_leaves(part, env, unbound, steps, found),
            _ => {}
        }
        found.push((steps.clone(), self.to_leaf(value, env, unbound)?));
        Some(())
    }

    /// Converts `expr` to a `Leaf`: an unbound variable, or its value. Returns `None` if it is
    /// neither.
    fn to_leaf(&self, expr: &Expr, env: &Env, unbound: &[LocalId]) -> Option<Leaf> {
        match expr.kind {
            ExprKind::Local(local, _) if unbound.contains(&local) => Some(Leaf::Variable(local)),
            _ if mentioned_locals(expr).iter().any(|local| unbound.contains(local)) => None,
            _ => Some(Leaf::Known(structure(&self.reference.eval(expr, env).ok()?)?)),
        }
    }

    /// Returns whether the proposition or Boolean `expr` only compares values that are available,
    /// so that it is certainly true or false.
    fn is_plain_comparison(&self, expr: &Expr, env: &Env, unbound: &[LocalId]) -> bool {
        let is_there = |expr: &Expr| {
            let of = match &expr.kind {
                ExprKind::Apply(function, event)
                    if matches!(function.kind, ExprKind::Builtin(Builtin::Location)) =>
                {
                    event
                }
                _ => expr,
            };
            self.to_leaf(of, env, unbound).is_some()
        };
        let (head, args) = expr.head_and_args();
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
            | Builtin::Greater => self.is_scalar_type(a.ty),
            _ => false,
        };
        is_comparison && is_there(a) && is_there(b)
    }

    /// Returns whether `ty` is the type of events, locations, integers, natural numbers or
    /// Booleans.
    fn is_scalar_type(&self, ty: TyId) -> bool {
        let view = self.reference.program.hir.types.view(ty);
        matches!(view, View::Con(Con::Event | Con::Loc | Con::Int | Con::Nat | Con::Bool, _))
    }

    /// Returns what `body` reads of the event `variable`, if that is only the event's location and
    /// the values of known classes there.
    fn reads_of_event(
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
        body.for_each_subexpr(&mut |part| match &part.kind {
            ExprKind::Local(local, _) if *local == variable => uses += 1,
            ExprKind::Observes(class, _, event) if is_it(event) => {
                known += 1;
                let is_known =
                    |local: &LocalId| !unbound.contains(local) && env.get(*local).is_some();
                let class =
                    Some(class).filter(|class| mentioned_locals(class).iter().all(is_known));
                let class = class.and_then(|class| self.cached_class(class, env).ok());
                match class.filter(|class| self.bag_ids(class).is_some()) {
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

    /// Returns an ID for the bag of `class` at each event, if all these bags are known and
    /// comparable. The result is cached.
    fn bag_ids(&mut self, class: &Part) -> Option<Bags> {
        if let Some(known) = self.relations.bags.get(&class.id) {
            return known.clone();
        }
        let mut numbers = BTreeMap::new();
        let mut bags = Some(Vec::new());
        for at in 0..self.run.events().len() {
            let bag = match self.values_at_event(class, at) {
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

    /// Returns the index of the events at which `class` produces values, keyed by the parts that
    /// `sought` names. It is built on first use.
    fn get_or_build_index(&mut self, class: &Part, sought: Sought) -> Option<Arc<Index>> {
        if let Some(index) = self.relations.indexes.get(&sought) {
            return Some(index.clone());
        }
        let mut index = Index::default();
        let mut known = BTreeSet::new();
        for at in 0..self.run.events().len() {
            let alike = match &sought.asked {
                Some(asked) => Some(self.event_signature(asked, at)?),
                None => None,
            };
            for value in self.values_at_event(class, at).ok()?.iter() {
                let part =
                    |steps: &Vec<Step>| structure(&self.reference.follow_path(value, steps)?);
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
        index.build_trees();
        let index = Arc::new(index);
        self.relations.indexes.insert(sought, index.clone());
        Some(index)
    }

    /// Returns what `asked` reads of event `at`. A proposition cannot distinguish events for which
    /// the results are equal.
    fn event_signature(
        &self,
        asked: &Asked,
        at: usize,
    ) -> Option<(Vec<u32>, Option<evc_runtime::Loc>)> {
        let number = |class: &u32| self.relations.bags.get(class)?.as_ref()?.get(at).copied();
        let numbers = asked.classes.iter().map(number).collect::<Option<Vec<_>>>()?;
        Some((numbers, asked.location.then(|| self.run.event(at).loc)))
    }
}

impl Premises {
    /// The observations at an event.
    pub fn observations_at(&self, event: LocalId) -> impl Iterator<Item = &Observed> {
        self.observed.iter().filter(move |seen| seen.event == event)
    }

    /// Chooses the best lookup for the event `variable`: the observation at that event that has the
    /// most known parts. An observation at a known event may supply some of these parts.
    fn best_link(&self, variable: LocalId) -> Option<Link<'_>> {
        let mut best: Option<Link<'_>> = None;
        for own in self.observations_at(variable) {
            let known = self.observed.iter().filter(|other| !self.unbound.contains(&other.event));
            for other in [None].into_iter().chain(known.map(Some)) {
                let shared = own.known_parts(other);
                let compared = own.first_comparison(other, &self.compared);
                let link = Link { own, other, shared, compared };
                if best.as_ref().is_none_or(|best| best.selectivity() < link.selectivity()) {
                    best = Some(link);
                }
            }
        }
        best
    }

    /// Returns the ordering constraints between the event `variable` and known events.
    fn ordering_constraints(&self, variable: LocalId, env: &Env) -> Vec<Moment> {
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
    /// Returns a score for comparing links: the number of known parts, then whether there is a
    /// comparison.
    fn selectivity(&self) -> (usize, bool) {
        (self.shared.len(), self.compared.is_some())
    }
}
