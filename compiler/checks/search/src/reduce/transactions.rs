//! Transactions: what a node does until others can notice it counts as one step.
//!
//! Many steps of a process only change its own state: it notes a vote, for example. Such a *quiet*
//! step does not affect others, and nothing that others do prevents it later. So in every run it
//! can be postponed until its node takes a step that others notice, and states in between need not
//! be combined with those of other nodes (R. Lipton, "Reduction: a method of proving properties of
//! parallel programs", 1975). A *transaction* is a step that others notice, with the quiet steps of
//! the same node before it.
//!
//! If the last step would have the same effect without one of the quiet steps, that quiet step can
//! be postponed further. So a transaction has only the quiet steps that it needs. This matters most
//! with liars, who can tell each node anything at any time.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Process;

use crate::ids::{ComponentId, EventId, Id as _, IdVec, NodeId, SightId};
use crate::lies::Fact;
use crate::observer::{Monitor, Observer};
use crate::space::collapse::{CollapsedStates, Lack, Missing, Successors};
use crate::space::component::LocalTransition;
use crate::space::interner::Pairs;
use crate::space::steps::TransitionCache;

/// The maximum number of components that quiet steps may reach from one component. A process can
/// take infinitely many quiet steps, and many messages can be noted in many combinations.
const QUIET_MAX: usize = 1 << 14;

/// Whether steps with some sights change nothing for a search, wherever in a run they happen.
pub(crate) type Ignores<'a> = dyn Fn(&Monitor, &[SightId]) -> bool + 'a;

/// The marks of the paths to a state. It decides which sights matter there.
pub(crate) type View = Vec<u64>;

/// A transaction of a component.
struct Transaction {
    /// Its last step.
    last: LocalTransition,
    /// The facts that its lies need, sorted.
    needs: Vec<Fact>,
}

/// The transactions of a component.
#[derive(Default)]
struct Known {
    all: Vec<Transaction>,
    /// The facts that no state had, so that the lies that need them were left out.
    lacks: BTreeSet<Fact>,
    /// Whether some state has such a fact now.
    is_outdated: bool,
}

/// The transactions of all components that a search has explored.
pub(crate) struct Transactions {
    /// The views, numbered.
    views: BTreeMap<View, u32>,
    /// For each node, the index of the transactions of each component in each view.
    cache: IdVec<NodeId, Pairs>,
    all: Vec<Known>,
    /// The facts that liars know in some state, and the number of components that were searched for
    /// them.
    learned: (BTreeSet<Fact>, usize),
    /// Whether the quiet steps of some component were too many.
    are_too_many: bool,
    /// The sights of quiet steps, each with the number of rules that it had when they were found.
    ignored: BTreeMap<SightId, usize>,
    /// The number of changes to the monitor's rules that are taken into account.
    changes: usize,
    bytes: u64,
}

/// A component that a node reaches by quiet steps.
struct Passed {
    place: ComponentId,
    /// The facts that the lies before it need, sorted.
    needs: Vec<Fact>,
    /// The indices of earlier components from which a quiet step leads here, with the facts of that
    /// step.
    from: Vec<(usize, Vec<Fact>)>,
}

impl Transactions {
    /// No transactions, for a system with `nodes` nodes.
    pub(crate) fn new(nodes: usize) -> Self {
        Self {
            views: BTreeMap::new(),
            cache: (0..nodes).map(|_| Pairs::new()).collect(),
            all: Vec::new(),
            learned: (BTreeSet::new(), 0),
            are_too_many: false,
            ignored: BTreeMap::new(),
            changes: 0,
            bytes: 0,
        }
    }

    /// Whether a sight that was ignored may matter now, because the observer has added rules.
    pub(crate) fn are_outdated(&mut self, rules: &Monitor) -> bool {
        if self.changes == rules.changes() {
            return false;
        }
        self.changes = rules.changes();
        self.ignored.iter().any(|(sight, count)| rules.rules_of(*sight) != *count)
    }

    /// Whether a node can do so much unnoticed that transactions are of no use, and some are
    /// missing.
    pub(crate) fn are_too_many(&self) -> bool {
        self.are_too_many
    }

    /// Records the facts that liars know in the states reached so far.
    pub(crate) fn learn(&mut self, collapsed: &CollapsedStates) {
        let (learned, searched) = &mut self.learned;
        let mut new = BTreeSet::new();
        *searched += collapsed.facts_from(*searched, &mut |fact| {
            if learned.insert(fact) {
                new.insert(fact);
            }
        });
        for known in self.all.iter_mut().filter(|_| !new.is_empty()) {
            known.is_outdated |= !known.lacks.is_disjoint(&new);
        }
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes + self.cache.iter().map(Pairs::bytes).sum::<u64>()
    }

    fn of(&self, node: NodeId, place: ComponentId, view: &[u64]) -> Option<&[Transaction]> {
        let view = self.views.get(view)?;
        let known = &self.all[self.cache[node].get((place.number(), *view))? as usize];
        (!known.is_outdated).then_some(&known.all)
    }

    /// Appends the states to which transactions lead from a state.
    pub(crate) fn successors(
        &self,
        collapsed: &CollapsedStates,
        row: &[u32],
        view: &[u64],
        found: &mut Successors,
    ) {
        for (node, place) in collapsed.nodes_of(row) {
            let Some(transactions) = self.of(node, place, view) else {
                let what = Lack::Transactions;
                found.missing.push(Missing { column: node.column(), place, what });
                continue;
            };
            for Transaction { last, needs } in transactions {
                if collapsed.are_known(needs, row) {
                    collapsed.end(node, *last, row, found);
                }
            }
        }
    }

    /// Finds the transactions of a component. `ignores` says which sights do not matter in the
    /// view.
    pub(crate) fn find<P: Process>(
        &mut self,
        node: NodeId,
        place: ComponentId,
        view: &[u64],
        ignores: &Ignores<'_>,
        collapsed: &mut CollapsedStates,
        cache: &mut TransitionCache<'_, P>,
        watcher: &mut dyn Observer<P>,
    ) {
        if self.of(node, place, view).is_some() {
            return;
        }
        let known = loop {
            let changes = watcher.rules().changes();
            let passed = Vec::new();
            let ended = Vec::new();
            let lacks = BTreeSet::new();
            let learned = &self.learned.0;
            let collapsed = &mut *collapsed;
            let mut search = Quiet { node, ignores, learned, collapsed, passed, ended, lacks };
            search.run(place, cache, watcher);
            self.are_too_many |= search.passed.len() > QUIET_MAX;
            let all = search.needed(cache, watcher);
            // A step that was seen for the first time may have added rules for steps that were
            // judged before.
            if watcher.rules().changes() != changes {
                continue;
            }
            for event in search.inside() {
                for sight in search.collapsed.sights(search.collapsed.event(event)) {
                    // Earlier decisions to ignore a sight were made under the rules of that time.
                    let count = || watcher.rules().rules_of(*sight);
                    self.ignored.entry(*sight).or_insert_with(count);
                }
            }
            break Known { all, lacks: search.lacks, is_outdated: false };
        };
        let facts: usize = known.all.iter().map(|transaction| transaction.needs.len()).sum();
        self.bytes +=
            (known.all.len() * size_of::<Transaction>() + facts * size_of::<Fact>()) as u64;
        let next = self.views.len() as u32;
        let view = *self.views.entry(view.to_vec()).or_insert(next);
        let key = (place.number(), view);
        match self.cache[node].get(key) {
            Some(index) => self.all[index as usize] = known,
            None => {
                self.cache[node].insert(key, self.all.len() as u32);
                self.all.push(known);
            }
        }
    }
}

/// The search for the transactions of a component.
struct Quiet<'s> {
    node: NodeId,
    ignores: &'s Ignores<'s>,
    /// The facts that liars know in some state.
    learned: &'s BTreeSet<Fact>,
    collapsed: &'s mut CollapsedStates,
    passed: Vec<Passed>,
    /// The steps that others notice, each with the index of the component before it.
    ended: Vec<(usize, LocalTransition)>,
    /// The facts that some lies need but liars know in no state. These lies are left out.
    lacks: BTreeSet<Fact>,
}

impl Quiet<'_> {
    /// Follows all quiet steps.
    fn run<P: Process>(
        &mut self,
        place: ComponentId,
        cache: &mut TransitionCache<'_, P>,
        watcher: &mut dyn Observer<P>,
    ) {
        self.passed.push(Passed { place, needs: Vec::new(), from: Vec::new() });
        let mut numbers = BTreeMap::from([(place, vec![0])]);
        let mut at = 0;
        while at < self.passed.len() && self.passed.len() <= QUIET_MAX {
            for step in self.steps(self.passed[at].place, cache, watcher) {
                let facts = self.collapsed.needs(step.event).to_vec();
                let lacks: Vec<Fact> =
                    facts.iter().filter(|fact| !self.learned.contains(fact)).copied().collect();
                if !lacks.is_empty() {
                    self.lacks.extend(lacks);
                    continue;
                }
                if !self.is_quiet(step, watcher.rules()) {
                    self.ended.push((at, step));
                    continue;
                }
                let needs = union(&self.passed[at].needs, &facts);
                let same: &mut Vec<usize> = numbers.entry(step.after).or_default();
                match same.iter().find(|other| is_subset(&self.passed[**other].needs, &needs)) {
                    Some(other) if *other > at => self.passed[*other].from.push((at, facts)),
                    Some(_) => {}
                    None => {
                        same.push(self.passed.len());
                        let from = vec![(at, facts)];
                        self.passed.push(Passed { place: step.after, needs, from });
                    }
                }
            }
            at += 1;
        }
    }

    /// The local transitions of a component.
    fn steps<P: Process>(
        &mut self,
        place: ComponentId,
        cache: &mut TransitionCache<'_, P>,
        watcher: &mut dyn Observer<P>,
    ) -> Vec<LocalTransition> {
        if self.collapsed.known_steps(self.node, place).is_none() {
            self.collapsed.look(self.node, place, None, cache, watcher);
        }
        self.collapsed.known_steps(self.node, place).expect("they were computed").to_vec()
    }

    fn is_quiet(&self, step: LocalTransition, rules: &Monitor) -> bool {
        let event = self.collapsed.event(step.event);
        self.collapsed.stays_inside(event) && (self.ignores)(rules, self.collapsed.sights(event))
    }

    /// The events that have sights and change nothing outside the node. They include all quiet
    /// events with sights.
    fn inside(&self) -> Vec<EventId> {
        let mut events = Vec::new();
        for passed in &self.passed {
            let steps = self.collapsed.known_steps(self.node, passed.place).unwrap_or_default();
            let inside = steps.iter().filter(|step| {
                let event = self.collapsed.event(step.event);
                self.collapsed.stays_inside(event) && !self.collapsed.sights(event).is_empty()
            });
            events.extend(inside.map(|step| step.event));
        }
        events.sort_unstable();
        events.dedup();
        events
    }

    /// The transactions in which every quiet step makes a difference to the last step.
    fn needed<P: Process>(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        watcher: &mut dyn Observer<P>,
    ) -> Vec<Transaction> {
        let mut found: BTreeMap<(u32, u32), Vec<Vec<Fact>>> = BTreeMap::new();
        for (at, last) in std::mem::take(&mut self.ended) {
            let needs = union(&self.passed[at].needs, self.collapsed.needs(last.event));
            if self.is_postponed(at, last, &needs, cache, watcher) {
                continue;
            }
            let alike = found.entry((last.event.number(), last.after.number())).or_default();
            if !alike.iter().any(|other| is_subset(other, &needs)) {
                alike.retain(|other| !is_subset(&needs, other));
                alike.push(needs);
            }
        }
        let made = found.into_iter().flat_map(|((event, after), all)| {
            let last =
                LocalTransition { after: ComponentId::new(after), event: EventId::new(event) };
            all.into_iter().map(move |needs| Transaction { last, needs })
        });
        made.collect()
    }

    /// Whether a transaction has a quiet step that could as well follow the last step.
    fn is_postponed<P: Process>(
        &mut self,
        at: usize,
        last: LocalTransition,
        needs: &[Fact],
        cache: &mut TransitionCache<'_, P>,
        watcher: &mut dyn Observer<P>,
    ) -> bool {
        for number in 0..self.passed[at].from.len() {
            let (before, facts) = self.passed[at].from[number].clone();
            if !is_subset(&facts, needs) || !is_subset(&self.passed[before].needs, needs) {
                continue;
            }
            let earlier = self.steps(self.passed[before].place, cache, watcher);
            let earlier =
                earlier.iter().find(|step| self.collapsed.are_alike(step.event, last.event));
            let Some(earlier) = earlier.copied() else { continue };
            if !is_subset(self.collapsed.needs(earlier.event), needs) {
                continue;
            }
            let then = self.steps(earlier.after, cache, watcher);
            let follows = |step: &LocalTransition| {
                step.after == last.after
                    && is_subset(self.collapsed.needs(step.event), needs)
                    && self.is_quiet(*step, watcher.rules())
            };
            if earlier.after == last.after || then.iter().any(follows) {
                return true;
            }
        }
        false
    }
}

/// Whether all facts of a sorted list are in another one.
fn is_subset(some: &[Fact], all: &[Fact]) -> bool {
    some.iter().all(|fact| all.binary_search(fact).is_ok())
}

fn union(some: &[Fact], more: &[Fact]) -> Vec<Fact> {
    let mut all = [some, more].concat();
    all.sort_unstable();
    all.dedup();
    all
}
