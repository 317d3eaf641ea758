//! The migration plan of an upgrade, which says where each part of the new state takes its value
//! from. It is computed from the two layouts alone.

use std::collections::{BTreeMap, BTreeSet};

use super::growth::{Appendable, Growth, Versions};
use super::layout::{Kind, Layout, Part, Role, Typed, is_ambiguous, is_same_name};
use super::report::{Change, Refusal, RetypedSignature};
use crate::ty::Widening;

/// The plan for migrating stored states from an old version to a new version.
#[derive(Debug)]
pub struct Plan<'l> {
    pub(crate) old: &'l Layout,
    pub(crate) new: &'l Layout,
    /// The names of the old parts that the configuration allows to be discarded.
    drop: &'l [String],
    /// The pairing for each old kind of machine and the new kind that it can become, keyed by their
    /// indices.
    pub(crate) pairings: BTreeMap<(usize, usize), Pairing>,
}

/// How the parts of an old kind of machine map to the parts of a new kind.
#[derive(Debug, Default)]
pub(crate) struct Pairing {
    /// The source of each new part.
    pub sources: Vec<Source>,
    /// The removed parts, which must still have their initial values, each as its index and its
    /// full name.
    pub gone: Vec<(usize, String)>,
    pub changes: Vec<Change>,
    /// The reasons why no machine of the old kind can be taken over.
    pub refusals: Vec<Refusal>,
}

/// Where a part of the new state takes its value from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Initial,
    /// The old part with this index.
    Old(usize),
    /// The old part with this index, whose type has gained or lost trailing fields or constructors.
    Grown(usize),
    /// The result of the part's `carry` function, applied to the old part with this index.
    Computed(usize),
}

impl<'l> Plan<'l> {
    /// Matches the parts of two layouts. `drop` names the old parts that may be lost.
    pub fn new(old: &'l Layout, new: &'l Layout, drop: &'l [String]) -> Self {
        let mut plan = Self { old, new, drop, pairings: BTreeMap::new() };
        let mut left = vec![(0, 0)];
        while let Some(kinds) = left.pop() {
            if !plan.pairings.contains_key(&kinds) {
                let pairing = plan.pair_kinds(kinds.0, kinds.1, &mut left);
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
        self.root_pairing().changes.iter().chain(spawned).cloned().collect()
    }

    /// Returns the classes that act at a location's first event and that only the new version has.
    /// They miss that event, because it has already happened.
    pub fn missed(&self) -> impl Iterator<Item = &str> {
        let firsts = self.new.firsts.iter().filter(|_| !self.is_same_version());
        firsts.filter(|class| !self.old.firsts.contains(class)).map(String::as_str)
    }

    /// Returns the signed values in the state whose content type changes, for example from a tuple
    /// to a record.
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
                    found.insert(RetypedSignature {
                        part,
                        old: old.canonical_text(),
                        new: new.canonical_text(),
                    });
                }
            }
        }
        found
    }

    /// Returns the reasons, if any, that prevent the migration of every state.
    pub fn refusals(&self) -> &[Refusal] {
        &self.root_pairing().refusals
    }

    /// Returns the reasons that prevent a migration only while sub-processes of certain kinds are
    /// running.
    pub fn obstacles(&self) -> Vec<Refusal> {
        let mut found = Vec::new();
        for ((old, new), pairing) in &self.pairings {
            for (part, source) in self.new.kind(*new).parts.iter().zip(&pairing.sources) {
                let Source::Old(source) = source else { continue };
                let group = self.old.kind(*old).part(*source);
                let refusals = group.kinds().iter().filter_map(|kind| {
                    self.successor_kind(group, part, *kind)
                        .err()
                        .filter(|_| !self.is_dropped(&group.name))
                });
                found.extend(
                    refusals.filter(|refusal| !found.contains(refusal)).collect::<Vec<_>>(),
                );
            }
        }
        found
    }

    /// Returns the declared types of the old and the new layout, for converting values.
    pub(crate) fn versions(&self) -> Versions<'l> {
        Versions { from: &self.old.types, to: &self.new.types }
    }

    pub(crate) fn root_pairing(&self) -> &Pairing {
        self.pairings.get(&(0, 0)).expect("the machines of the location are paired")
    }

    /// Returns the new kind that a machine of the old `kind` becomes when `old_group` migrates to
    /// `new_group`, with the pairing of their parts. Fails if such a machine cannot continue.
    pub(crate) fn successor_kind(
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
        let new = self.same_named_kind(old_group, new_group, kind);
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

    /// Returns the kind in `new_group` that has the same name as the old `kind` in `old_group`.
    /// Kinds that share a name are matched by their order, but only if both layouts have the same
    /// version.
    fn same_named_kind(&self, old_group: &Part, new_group: &Part, kind: usize) -> Option<usize> {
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
        let is_certain = old.len() == new.len() && (old.len() == 1 || self.is_same_version());
        if !is_certain {
            return None;
        }
        let place = old.iter().position(|other| *other == kind)?;
        new.get(place).copied()
    }

    fn is_same_version(&self) -> bool {
        self.old.version == self.new.version
    }

    /// Returns whether the configuration discards the part with the full name `name`.
    pub(crate) fn is_dropped(&self, name: &str) -> bool {
        self.drop.iter().any(|dropped| is_same_name(dropped, name))
    }

    /// Matches the parts of the kinds `old` and `new`. Adds the pairs of kinds in their matched
    /// groups to the work list `left`.
    fn pair_kinds(&self, old: usize, new: usize, left: &mut Vec<(usize, usize)>) -> Pairing {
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
            let source = matcher.find_source(part);
            if let Source::Old(source) = source {
                let group = matcher.old.part(source);
                let meets = |kind: &usize| Some((*kind, self.same_named_kind(group, part, *kind)?));
                left.extend(group.kinds().iter().filter_map(meets));
            }
            matcher.pairing.sources.push(source);
        }
        matcher.classify_unmatched_parts(parts);
        matcher.pairing
    }
}

/// A pairing under construction.
struct Matcher<'p> {
    plan: &'p Plan<'p>,
    old: &'p Kind,
    /// The prefix of the names of the parts in reports.
    prefix: String,
    /// The indices of the old parts that are taken over, or named in a reason for rejection.
    accounted: BTreeSet<usize>,
    pairing: Pairing,
}

impl Matcher<'_> {
    fn is_root(&self) -> bool {
        self.prefix.is_empty()
    }

    /// Returns the name of `part` for reports, prefixed with its kind if it belongs to a spawned
    /// machine.
    fn qualified_name(&self, part: &Part) -> String {
        format!("{}{}", self.prefix, part.name)
    }

    /// Determines the source of the new `part`: the old part with the same name, or else the old
    /// part that its `carry` names. A `carry` takes precedence over filling appended fields with
    /// zeros.
    fn find_source(&mut self, part: &Part) -> Source {
        let mut names =
            part.names().filter(|name| !is_ambiguous(name) || self.plan.is_same_version());
        let namesake = names.find_map(|name| {
            self.old.parts.iter().position(|old| {
                let is_alike = (old.role == Role::Constant) == (part.role == Role::Constant);
                is_alike && old.names().any(|known| known == name)
            })
        });
        drop(names);
        if part.role == Role::Constant {
            return match namesake {
                Some(old) if !self.is_root() && part.initial.is_none() => Source::Old(old),
                _ => self.use_initial_value(part, "it would have to recompute a constant"),
            };
        }
        if let Some(old) =
            namesake.filter(|old| self.try_take_old_part(part, part.typed.as_ref(), *old))
        {
            self.pairing.changes.push(Change::Kept(self.qualified_name(part)));
            return Source::Old(old);
        }
        if let Some(source) = self.source_from_carry(part) {
            return source;
        }
        if let Some(number) = namesake
            && !self.plan.is_dropped(&self.qualified_name(part))
        {
            if let Some(growth) = self.type_growth(self.old.part(number), part) {
                self.accounted.insert(number);
                self.pairing
                    .changes
                    .push(Change::Grown { part: self.qualified_name(part), growth });
                return Source::Grown(number);
            }
            let old = self.old.part(number).type_text().to_owned();
            let new = part.type_text().to_owned();
            self.accounted.insert(number);
            self.pairing.refusals.push(Refusal::Type { part: self.qualified_name(part), old, new });
            return Source::Initial;
        }
        let declaration = part.declaration();
        let value = part.initial.clone();
        self.pairing
            .changes
            .push(Change::Begins { part: self.prefix.clone() + &declaration, value });
        self.use_initial_value(part, &format!("it has no value for `{}`", part.name))
    }

    /// Returns the appended fields and constructors by which the types of `old` and `new` differ,
    /// if that is their only difference. Fields may not change if the state contains digests,
    /// because a stored digest would not match the changed record.
    fn type_growth(&self, old: &Part, new: &Part) -> Option<Growth> {
        let has_digests =
            self.plan.old.mentions_type("Digest") || self.plan.new.mentions_type("Digest");
        let appendable = if has_digests { Appendable::Constructors } else { Appendable::All };
        self.plan.versions().growth(&old.typed.as_ref()?.ty, &new.typed.as_ref()?.ty, appendable)
    }

    /// Returns `Source::Initial` for `part`. In a spawned machine, the initial value is only known
    /// if it is a literal; otherwise this rejects the machine for the reason `why`.
    fn use_initial_value(&mut self, part: &Part, why: &str) -> Source {
        if !self.is_root() && part.typed.is_some() && part.initial.is_none() {
            let kind = self.old.name.clone();
            let why = why.to_owned();
            self.pairing.refusals.push(Refusal::Running { kind, group: String::new(), why });
        }
        Source::Initial
    }

    /// Returns the source that the `carry` of `part` names, if the old version has that part. A
    /// type mismatch is recorded as a reason for rejection.
    fn source_from_carry(&mut self, part: &Part) -> Option<Source> {
        let carry = part.carry.as_ref()?;
        let number = self.old.parts.iter().position(|old| old.is_called(&carry.from))?;
        let old = self.old.part(number);
        let expected = carry.function.as_ref().map(|(_, typed)| typed).or(part.typed.as_ref());
        if !self.try_take_old_part(part, expected, number) {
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

    /// Returns whether the new `part` can take over the old part with the index `number`, as a
    /// value of type `expected` or as a group. If so, marks the old part as accounted for.
    fn try_take_old_part(&mut self, part: &Part, expected: Option<&Typed>, number: usize) -> bool {
        let Some(constructors) = self.missing_constructors(self.old.part(number), expected) else {
            return false;
        };
        if !constructors.is_empty() {
            self.pairing
                .changes
                .push(Change::Narrowed { part: self.qualified_name(part), constructors });
        }
        self.accounted.insert(number);
        true
    }

    /// Returns the constructors of the `old` part's type that the type `new` lacks, or `None` if
    /// the types are incompatible.
    fn missing_constructors(&self, old: &Part, new: Option<&Typed>) -> Option<Vec<String>> {
        let old_types = &self.plan.old.types;
        let new_types = &self.plan.new.types;
        match (&old.typed, new) {
            (Some(old), Some(new)) => Widening::lacks((old_types, &old.ty), (new_types, &new.ty)),
            (None, None) => Some(Vec::new()),
            _ => None,
        }
    }

    /// Returns whether the part `new` was rejected because the old part with the same name has
    /// another type.
    fn is_retyped(&self, new: &Part) -> bool {
        let mut refusals = self.pairing.refusals.iter();
        refusals.any(|refusal| {
            matches!(refusal, Refusal::Type { part, .. } if *part == self.qualified_name(new))
        })
    }

    /// Classifies each old part that no new part takes as dropped, converted, renamed or removed.
    /// Arguments and constants are skipped: they record no events, so nothing is lost with them.
    fn classify_unmatched_parts(&mut self, new: &[Part]) {
        for (number, old) in self.old.parts.iter().enumerate() {
            if self.accounted.contains(&number)
                || matches!(old.role, Role::Constant | Role::Argument)
            {
                continue;
            }
            let name = self.qualified_name(old);
            let fresh = new.iter().zip(&self.pairing.sources).filter(|(part, source)| {
                **source == Source::Initial && part.role != Role::Constant && !self.is_retyped(part)
            });
            let fresh: Vec<&Part> = fresh.map(|(part, _)| part).collect();
            let renamed = fresh
                .iter()
                .find(|part| self.missing_constructors(old, part.typed.as_ref()).is_some());
            let converted = old.carry.as_ref().filter(|carry| carry.function.is_some());
            let origin =
                converted.and_then(|carry| fresh.iter().find(|part| part.is_called(&carry.from)));
            if self.plan.is_dropped(&name) {
                self.pairing.changes.push(Change::Dropped(name));
            } else if let Some(part) = origin {
                let ty = old.type_text().to_owned();
                let new = self.qualified_name(part);
                self.pairing.refusals.push(Refusal::Converted { old: name, ty, new });
            } else if let Some(part) = renamed {
                self.pairing
                    .refusals
                    .push(Refusal::Renamed { old: name, new: self.qualified_name(part) });
            } else {
                self.pairing.changes.push(Change::Gone(name.clone()));
                self.pairing.gone.push((number, name));
            }
        }
    }
}
