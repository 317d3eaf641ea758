//! The plan of a takeover: where each part of the new version gets its value. It follows from the
//! two layouts alone.

use std::collections::{BTreeMap, BTreeSet};

use super::growth::{Appendable, Growth, Versions};
use super::layout::{Kind, Layout, Part, Role, Typed, is_ambiguous, is_same_name};
use super::report::{Change, Refusal, RetypedSignature};
use super::ty::Widening;

/// How the states of one version become those of another.
#[derive(Debug)]
pub struct Plan<'l> {
    pub(crate) old: &'l Layout,
    pub(crate) new: &'l Layout,
    /// The parts that may be lost.
    drop: &'l [String],
    /// The pairings of the kinds that can meet, by their old and new numbers.
    pub(crate) pairings: BTreeMap<(usize, usize), Pairing>,
}

/// How the parts of an old kind of machine become those of a new kind.
#[derive(Debug, Default)]
pub(crate) struct Pairing {
    /// The source of each new part.
    pub sources: Vec<Source>,
    /// The numbers of the old parts that must have their initial values, with their full names.
    pub gone: Vec<(usize, String)>,
    pub changes: Vec<Change>,
    /// The reasons why no machine of the old kind can be taken over.
    pub refusals: Vec<Refusal>,
}

/// Where a new part gets its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Initial,
    /// The old part of this number.
    Old(usize),
    /// The old part of this number, whose type has grown or shrunk.
    Grown(usize),
    /// The function of its `carry`, applied to the old part of this number.
    Computed(usize),
}

impl<'l> Plan<'l> {
    /// Matches the parts of two layouts. `drop` names the old parts that may be lost.
    pub fn new(old: &'l Layout, new: &'l Layout, drop: &'l [String]) -> Self {
        let mut plan = Self { old, new, drop, pairings: BTreeMap::new() };
        let mut left = vec![(0, 0)];
        while let Some(kinds) = left.pop() {
            if !plan.pairings.contains_key(&kinds) {
                let pairing = plan.pair(kinds.0, kinds.1, &mut left);
                plan.pairings.insert(kinds, pairing);
            }
        }
        plan
    }

    /// The changes to the parts of a location's machine, then the changes to the parts of spawned
    /// machines. Parts of spawned machines that are simply kept are omitted.
    pub fn changes(&self) -> Vec<Change> {
        let spawned = self.pairings.values().skip(1).flat_map(|pairing| &pairing.changes);
        let spawned: BTreeSet<_> =
            spawned.filter(|change| !matches!(change, Change::Kept(_))).collect();
        self.root().changes.iter().chain(spawned).cloned().collect()
    }

    /// The classes that act at the first event in the new version only. They miss that event,
    /// because it has already happened.
    pub fn missed(&self) -> impl Iterator<Item = &str> {
        let firsts = self.new.firsts.iter().filter(|_| !self.is_one_version());
        firsts.filter(|class| !self.old.firsts.contains(class)).map(String::as_str)
    }

    /// The signed values in the state whose contents get another type, as from a tuple to a record.
    pub fn retyped_signatures(&self) -> BTreeSet<RetypedSignature> {
        let mut found = BTreeSet::new();
        for ((old_kind, new_kind), pairing) in &self.pairings {
            for (part, source) in self.new.kind(*new_kind).parts.iter().zip(&pairing.sources) {
                let (number, expected) = match *source {
                    Source::Old(number) => (number, part.typed.as_ref()),
                    Source::Computed(number) => {
                        let function = part.carry.as_ref().and_then(|it| it.function.as_ref());
                        (number, function.map(|(_, argument)| argument))
                    }
                    // A type grows only if its signed contents stay as they are.
                    Source::Initial | Source::Grown(_) => continue,
                };
                let stored = self.old.kind(*old_kind).part(number).typed.as_ref();
                // A group of sub-processes has no type; its kinds have pairings of their own.
                let (Some(stored), Some(expected)) = (stored, expected) else { continue };
                let old = (&self.old.types, &stored.ty);
                let new = (&self.new.types, &expected.ty);
                for (old, new) in Widening::retyped_signed_contents(old, new) {
                    let part = part.name.clone();
                    found.insert(RetypedSignature { part, old: old.text(), new: new.text() });
                }
            }
        }
        found
    }

    /// Why no state can be taken over.
    pub fn refusals(&self) -> &[Refusal] {
        &self.root().refusals
    }

    /// Why states with running sub-processes of some kinds cannot be taken over.
    pub fn obstacles(&self) -> Vec<Refusal> {
        let mut found = Vec::new();
        for ((old, new), pairing) in &self.pairings {
            for (part, source) in self.new.kind(*new).parts.iter().zip(&pairing.sources) {
                let Source::Old(source) = source else { continue };
                let group = self.old.kind(*old).part(*source);
                let refusals = group.kinds().iter().filter_map(|kind| {
                    self.successor(group, part, *kind).err().filter(|_| !self.drops(&group.name))
                });
                found.extend(
                    refusals.filter(|refusal| !found.contains(refusal)).collect::<Vec<_>>(),
                );
            }
        }
        found
    }

    /// The declared types of both layouts.
    pub(crate) fn versions(&self) -> Versions<'l> {
        Versions { from: &self.old.types, to: &self.new.types }
    }

    pub(crate) fn root(&self) -> &Pairing {
        self.pairings.get(&(0, 0)).expect("the machines of the location are paired")
    }

    /// The new kind for a machine of an old kind, with the pairing of the two kinds, if the machine
    /// can continue.
    pub(crate) fn successor(
        &self,
        old_group: &Part,
        new_group: &Part,
        kind: usize,
    ) -> Result<(usize, &Pairing), Refusal> {
        let refusal = |why: String| Refusal::Running {
            kind: self.old.kind(kind).name.clone(),
            group: old_group.name.clone(),
            why,
        };
        let new = self.namesake(old_group, new_group, kind);
        let new = new.ok_or_else(|| refusal("the new version does not start it there".into()))?;
        let pairing = self.pairings.get(&(kind, new)).expect("kinds that can meet are paired");
        match pairing.refusals.first() {
            None => Ok((new, pairing)),
            Some(Refusal::Running { why, .. }) => Err(refusal(why.clone())),
            Some(Refusal::Type { part, new, .. }) => {
                Err(refusal(format!("`{part}` has another type, `{new}`")))
            }
            Some(Refusal::Renamed { old, new }) => {
                Err(refusal(format!("`{old}` is gone and `{new}` is new")))
            }
            Some(other) => unreachable!("spawned machines have no `carry`: {other}"),
        }
    }

    /// The kind in a new group that has the same name as an old kind. Kinds that share a name are
    /// told apart by their order, if both layouts have the same version.
    fn namesake(&self, old_group: &Part, new_group: &Part, kind: usize) -> Option<usize> {
        let name = &self.old.kind(kind).name;
        let namesakes = |layout: &Layout, group: &Part| -> Vec<usize> {
            group
                .kinds()
                .iter()
                .copied()
                .filter(|other| layout.kind(*other).name == *name)
                .collect()
        };
        let old = namesakes(self.old, old_group);
        let new = namesakes(self.new, new_group);
        let is_certain = old.len() == new.len() && (old.len() == 1 || self.is_one_version());
        let place = old.iter().position(|other| *other == kind).filter(|_| is_certain)?;
        new.get(place).copied()
    }

    fn is_one_version(&self) -> bool {
        self.old.version == self.new.version
    }

    /// Whether the configuration drops the part with this full name.
    pub(crate) fn drops(&self, name: &str) -> bool {
        self.drop.iter().any(|dropped| is_same_name(dropped, name))
    }

    /// Pairs two kinds, and adds the kinds that meet in their groups to `left`.
    fn pair(&self, old: usize, new: usize, left: &mut Vec<(usize, usize)>) -> Pairing {
        let prefix = if old == 0 { String::new() } else { format!("{}.", self.old.kind(old).name) };
        let mut matcher = Matcher {
            plan: self,
            old: self.old.kind(old),
            prefix,
            accounted: BTreeSet::new(),
            pairing: Pairing::default(),
        };
        let parts = &self.new.kind(new).parts;
        for part in parts {
            let source = matcher.source(part);
            if let Source::Old(source) = source {
                let group = matcher.old.part(source);
                let meets = |kind: &usize| Some((*kind, self.namesake(group, part, *kind)?));
                left.extend(group.kinds().iter().filter_map(meets));
            }
            matcher.pairing.sources.push(source);
        }
        matcher.account_for_the_rest(parts);
        matcher.pairing
    }
}

/// A pairing under construction.
struct Matcher<'p> {
    plan: &'p Plan<'p>,
    old: &'p Kind,
    /// The prefix of the names of the parts in reports.
    prefix: String,
    /// The numbers of the old parts that are taken over, or named in a refusal.
    accounted: BTreeSet<usize>,
    pairing: Pairing,
}

impl Matcher<'_> {
    fn is_root(&self) -> bool {
        self.prefix.is_empty()
    }

    fn name(&self, part: &Part) -> String {
        format!("{}{}", self.prefix, part.name)
    }

    /// The source of a new part: the old part with the same name, or else the old part that its
    /// `carry` names. A `carry` takes precedence over the zeros of appended fields.
    fn source(&mut self, part: &Part) -> Source {
        let mut names =
            part.names().filter(|name| !is_ambiguous(name) || self.plan.is_one_version());
        let namesake = names.find_map(|name| {
            self.old.parts.iter().position(|old| {
                let is_alike = (old.role == Role::Constant) == (part.role == Role::Constant);
                is_alike && old.names().any(|known| known == name)
            })
        });
        drop(names);
        if part.role == Role::Constant {
            return match namesake.filter(|_| !self.is_root() && part.initial.is_none()) {
                Some(old) => Source::Old(old),
                None => self.initial(part, "it would have to recompute a constant"),
            };
        }
        if let Some(old) = namesake.filter(|old| self.takes(part, part.typed.as_ref(), *old)) {
            self.pairing.changes.push(Change::Kept(self.name(part)));
            return Source::Old(old);
        }
        if let Some(source) = self.carried(part) {
            return source;
        }
        if let Some(number) = namesake.filter(|_| !self.plan.drops(&self.name(part))) {
            if let Some(growth) = self.growth(self.old.part(number), part) {
                self.accounted.insert(number);
                self.pairing.changes.push(Change::Grown { part: self.name(part), growth });
                return Source::Grown(number);
            }
            let old = self.old.part(number).type_text().to_owned();
            let new = part.type_text().to_owned();
            self.accounted.insert(number);
            self.pairing.refusals.push(Refusal::Type { part: self.name(part), old, new });
            return Source::Initial;
        }
        let declaration = part.declaration();
        let value = part.initial.clone();
        self.pairing
            .changes
            .push(Change::Begins { part: self.prefix.clone() + &declaration, value });
        self.initial(part, &format!("it has no value for `{}`", part.name))
    }

    /// The growth of the type of a part. A stored digest would not fit a record with more fields.
    fn growth(&self, old: &Part, new: &Part) -> Option<Growth> {
        let has_digests = self.plan.old.mentions("Digest") || self.plan.new.mentions("Digest");
        let appendable = if has_digests { Appendable::Constructors } else { Appendable::All };
        self.plan.versions().growth(&old.typed.as_ref()?.ty, &new.typed.as_ref()?.ty, appendable)
    }

    /// The initial value as a source. In a spawned machine, the initial value is known only if it
    /// is a literal.
    fn initial(&mut self, part: &Part, why: &str) -> Source {
        if !self.is_root() && part.typed.is_some() && part.initial.is_none() {
            let kind = self.old.name.clone();
            let why = why.to_owned();
            self.pairing.refusals.push(Refusal::Running { kind, group: String::new(), why });
        }
        Source::Initial
    }

    /// The source that the `carry` of a part names, if the old version has it.
    fn carried(&mut self, part: &Part) -> Option<Source> {
        let carry = part.carry.as_ref()?;
        let number = self.old.parts.iter().position(|old| old.is_called(&carry.from))?;
        let old = self.old.part(number);
        let expected = carry.function.as_ref().map(|(_, typed)| typed).or(part.typed.as_ref());
        if !self.takes(part, expected, number) {
            let expected = expected.map_or("Class", |typed| &typed.text).to_owned();
            let part = part.name.clone();
            let from = old.declaration();
            self.accounted.insert(number);
            self.pairing.refusals.push(Refusal::Carry { part, from, expected });
            return Some(Source::Initial);
        }
        let change = Change::Carried { part: part.name.clone(), from: old.name.clone() };
        self.pairing.changes.push(change);
        Some(if carry.function.is_some() { Source::Computed(number) } else { Source::Old(number) })
    }

    /// Whether a new part takes the old part of that number, as a value of the type `expected` or
    /// as a group. If so, the old part is accounted for.
    fn takes(&mut self, part: &Part, expected: Option<&Typed>, number: usize) -> bool {
        let Some(constructors) = self.lacks(self.old.part(number), expected) else { return false };
        if !constructors.is_empty() {
            self.pairing.changes.push(Change::Narrowed { part: self.name(part), constructors });
        }
        self.accounted.insert(number);
        true
    }

    /// The constructors of an old part that a new type lacks; `None` if the types do not fit.
    fn lacks(&self, old: &Part, new: Option<&Typed>) -> Option<Vec<String>> {
        let old_types = &self.plan.old.types;
        let new_types = &self.plan.new.types;
        match (&old.typed, new) {
            (Some(old), Some(new)) => Widening::lacks((old_types, &old.ty), (new_types, &new.ty)),
            (None, None) => Some(Vec::new()),
            _ => None,
        }
    }

    /// Whether a new part is refused because the old part with the same name has another type.
    fn is_retyped(&self, new: &Part) -> bool {
        let mut refusals = self.pairing.refusals.iter();
        refusals
            .any(|refusal| matches!(refusal, Refusal::Type { part, .. } if *part == self.name(new)))
    }

    /// Decides on the old parts that no new part takes. Arguments and constants record no events,
    /// so nothing is lost with them.
    fn account_for_the_rest(&mut self, new: &[Part]) {
        for (number, old) in self.old.parts.iter().enumerate() {
            if self.accounted.contains(&number)
                || matches!(old.role, Role::Constant | Role::Argument)
            {
                continue;
            }
            let name = self.name(old);
            let fresh = new.iter().zip(&self.pairing.sources).filter(|(part, source)| {
                **source == Source::Initial && part.role != Role::Constant && !self.is_retyped(part)
            });
            let fresh: Vec<&Part> = fresh.map(|(part, _)| part).collect();
            let renamed = fresh.iter().find(|part| self.lacks(old, part.typed.as_ref()).is_some());
            let converted = old.carry.as_ref().filter(|carry| carry.function.is_some());
            let origin =
                converted.and_then(|carry| fresh.iter().find(|part| part.is_called(&carry.from)));
            if self.plan.drops(&name) {
                self.pairing.changes.push(Change::Dropped(name));
            } else if let Some(part) = origin {
                let ty = old.type_text().to_owned();
                let new = self.name(part);
                self.pairing.refusals.push(Refusal::Converted { old: name, ty, new });
            } else if let Some(part) = renamed {
                self.pairing.refusals.push(Refusal::Renamed { old: name, new: self.name(part) });
            } else {
                self.pairing.changes.push(Change::Gone(name.clone()));
                self.pairing.gone.push((number, name));
            }
        }
    }
}
