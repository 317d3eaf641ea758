//! Transactions: the internal steps of a node count as one with its next visible step.
//!
//! Many steps of a process only change its own state: it notes a vote, for example. Such an
//! *internal* step does not affect other nodes, and none of their steps disables it. So in every
//! run it can be postponed until its node takes a step that others notice, and states in between
//! need not be combined with those of other nodes (R. Lipton, "Reduction: a method of proving
//! properties of parallel programs", 1975). A *transaction* is a step that others notice, with the
//! internal steps of the same node before it.
//!
//! If the last step would have the same effect without one of the internal steps, that internal
//! step can be postponed further. So a transaction has only the internal steps that it needs. This
//! matters most for nodes that collect quorums, and with liars, who can tell each node anything at
//! any time.
//!
//! With saturation, a step that only uses up a message or a request is no part of any transaction:
//! the state before it covers the state after it.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use evc_runtime::Process;
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use crate::ids::{ComponentId, EventId, LabelId, NodeId};
use crate::lies::Fact;
use crate::observer::{Monitor, Observer};
use crate::reduce::saturation::compare_components;
use crate::report::Limit;
use crate::space::collapse::{CollapsedStates, Event, Missing, MissingEntry, Successors};
use crate::space::component::LocalTransition;
use crate::space::kind::Kind;
use crate::space::steps::TransitionCache;

/// The maximum work for the components that internal steps reach from one component. A process can
/// take infinitely many internal steps, and each can leave one more message in its component.
const INTERNAL_MAX: u64 = 1 << 14;

/// The number of local transitions that are examined in the time of one state.
const STEPS_FOR_STATE: u64 = 16;

/// Whether the search for these components goes on after it has taken so many bytes.
pub(crate) type GoesOn<'a> = dyn FnMut(u64) -> ControlFlow<Limit> + 'a;

/// Whether steps with some labels change nothing for a search, wherever in a run they happen.
pub(crate) type Ignores<'a> = dyn Fn(&Monitor, &[LabelId]) -> bool + 'a;

/// The marks of the paths to a state, or its stage. They decide which labels matter there.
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
    unknown_facts: BTreeSet<Fact>,
    /// Whether some state has such a fact now.
    is_outdated: bool,
}

/// The transactions of all components that a search has explored.
#[derive(Default)]
pub(crate) struct Transactions {
    /// For each view, the transactions of the components of each node.
    known: BTreeMap<View, IndexMap<(NodeId, ComponentId), Known, FixedState>>,
    /// The facts that liars know in some state, and the number of components that were searched for
    /// them.
    learned: (BTreeSet<Fact>, usize),
    /// The labels of internal steps, each with the number of rules that it had when they were
    /// found.
    ignored: BTreeMap<LabelId, usize>,
    /// The number of changes to the monitor's rules that are taken into account.
    changes: usize,
    /// Whether the search also has saturation, so that steps to covered states are left out.
    saturates: bool,
    /// The number of local transitions that the searches for transactions have looked at.
    examined_steps: u64,
    bytes: u64,
}

/// A component that a node reaches by internal steps.
struct Intermediate {
    component: ComponentId,
    /// The facts that the lies before it need, sorted.
    needs: Vec<Fact>,
    /// The indices of earlier components from which an internal step leads here, with the facts of
    /// that step.
    from: Vec<(usize, Vec<Fact>)>,
}

impl Transactions {
    /// Creates the empty table for a search with or without saturation.
    pub(crate) fn new(saturates: bool) -> Self {
        Self { saturates, ..Self::default() }
    }

    /// Returns the work of finding the transactions, as a number of states.
    pub(crate) fn work(&self) -> u64 {
        self.examined_steps / STEPS_FOR_STATE
    }

    /// Whether a label that was ignored may matter now, because the observer has added rules.
    pub(crate) fn are_outdated(&mut self, rules: &Monitor) -> bool {
        if self.changes == rules.changes() {
            return false;
        }
        self.changes = rules.changes();
        self.ignored.iter().any(|(label, count)| rules.rules_of(*label) != *count)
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
        let views = self.known.values_mut().filter(|_| !new.is_empty());
        for known in views.flat_map(IndexMap::values_mut) {
            known.is_outdated |= !known.unknown_facts.is_disjoint(&new);
        }
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    fn of(&self, node: NodeId, component: ComponentId, view: &[u64]) -> Option<&[Transaction]> {
        let known = self.known.get(view)?.get(&(node, component))?;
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
        for (node, component) in collapsed.nodes_of(row) {
            let Some(transactions) = self.of(node, component, view) else {
                let what = MissingEntry::Transactions;
                found.missing.push(Missing { column: node.column(), component, what });
                continue;
            };
            for Transaction { last, needs } in transactions {
                if collapsed.are_known(needs, row) {
                    collapsed.end(node, *last, row, found);
                }
            }
        }
    }

    /// Finds the missing transactions of a component. `ignores` says which labels do not matter in
    /// the view. The limit is [`Limit::Reduced`] if the node has too many internal steps.
    pub(crate) fn find<P: Process>(
        &mut self,
        node: NodeId,
        component: ComponentId,
        view: &[u64],
        ignores: &Ignores<'_>,
        collapsed: &mut CollapsedStates,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
        goes_on: &mut GoesOn<'_>,
    ) -> ControlFlow<Limit> {
        let known = loop {
            let changes = observer.rules().changes();
            let mut search = InternalSteps {
                node,
                saturates: self.saturates,
                examined_steps: &mut self.examined_steps,
                ignores,
                learned: &self.learned.0,
                collapsed,
                cache,
                observer,
                intermediate: Vec::new(),
                ended: Vec::new(),
                unknown_facts: BTreeSet::new(),
            };
            search.run(component, goes_on)?;
            let all = search.needed();
            // A step that was seen for the first time may have added rules for steps that were
            // judged before.
            if search.observer.rules().changes() != changes {
                continue;
            }
            for label in search.inner_labels() {
                // Earlier decisions to ignore a label were made under the rules of that time.
                self.ignored
                    .entry(label)
                    .or_insert_with(|| search.observer.rules().rules_of(label));
            }
            break Known { all, unknown_facts: search.unknown_facts, is_outdated: false };
        };
        let facts: usize = known.all.iter().map(|transaction| transaction.needs.len()).sum();
        let size = size_of::<Known>() + size_of_val(&known.all[..]) + facts * size_of::<Fact>();
        self.bytes += size as u64;
        self.known.entry(view.to_vec()).or_default().insert((node, component), known);
        ControlFlow::Continue(())
    }
}

/// The search for the transactions of a component.
struct InternalSteps<'s, 'c, P: Process> {
    node: NodeId,
    saturates: bool,
    examined_steps: &'s mut u64,
    ignores: &'s Ignores<'s>,
    /// The facts that liars know in some state.
    learned: &'s BTreeSet<Fact>,
    collapsed: &'s mut CollapsedStates,
    cache: &'s mut TransitionCache<'c, P>,
    observer: &'s mut dyn Observer<P>,
    intermediate: Vec<Intermediate>,
    /// The steps that others notice, each with the index of the component before it.
    ended: Vec<(usize, LocalTransition)>,
    /// The facts that some lies need but liars know in no state. These lies are left out.
    unknown_facts: BTreeSet<Fact>,
}

impl<P: Process> InternalSteps<'_, '_, P> {
    /// Follows all internal steps.
    fn run(&mut self, component: ComponentId, goes_on: &mut GoesOn<'_>) -> ControlFlow<Limit> {
        self.intermediate.push(Intermediate { component, needs: Vec::new(), from: Vec::new() });
        let mut numbers = BTreeMap::from([(component, vec![0])]);
        let work_max = self.collapsed.work() + INTERNAL_MAX;
        let first_bytes = self.collapsed.bytes() + self.cache.bytes();
        let mut at = 0;
        while at < self.intermediate.len() {
            if self.collapsed.work() + self.intermediate.len() as u64 > work_max {
                return ControlFlow::Break(Limit::Reduced);
            }
            goes_on((self.collapsed.bytes() + self.cache.bytes()).saturating_sub(first_bytes))?;
            for step in self.steps(self.intermediate[at].component) {
                *self.examined_steps += 1;
                if self.saturates && self.only_uses_up(self.intermediate[at].component, step) {
                    continue;
                }
                let facts = self.collapsed.needs(step.event).to_vec();
                let unknown_facts: Vec<Fact> =
                    facts.iter().filter(|fact| !self.learned.contains(fact)).copied().collect();
                if !unknown_facts.is_empty() {
                    self.unknown_facts.extend(unknown_facts);
                    continue;
                }
                if !self.is_internal(step) {
                    self.ended.push((at, step));
                    continue;
                }
                let needs = union(&self.intermediate[at].needs, &facts);
                let same: &mut Vec<usize> = numbers.entry(step.after).or_default();
                match same.iter().find(|other| is_subset(&self.intermediate[**other].needs, &needs))
                {
                    Some(other) if *other > at => self.intermediate[*other].from.push((at, facts)),
                    Some(_) => {}
                    None => {
                        same.push(self.intermediate.len());
                        let from = vec![(at, facts)];
                        self.intermediate.push(Intermediate { component: step.after, needs, from });
                    }
                }
            }
            at += 1;
        }
        ControlFlow::Continue(())
    }

    /// The local transitions of a component.
    fn steps(&mut self, component: ComponentId) -> Vec<LocalTransition> {
        if self.collapsed.known_steps(self.node, component).is_none() {
            self.collapsed.compute_transitions(
                self.node,
                component,
                None,
                self.cache,
                self.observer,
            );
        }
        self.collapsed.known_steps(self.node, component).expect("they were computed").to_vec()
    }

    /// Whether a step only uses up a message or a request, so that its source covers its result.
    fn only_uses_up(&self, source: ComponentId, step: LocalTransition) -> bool {
        let event = self.collapsed.event(step.event);
        let contents = |component| self.collapsed.component(self.node, component);
        self.collapsed.sends_nothing(event)
            && compare_components(contents(step.after), contents(source))
                .is_some_and(Ordering::is_le)
            && (self.ignores)(self.observer.rules(), self.collapsed.labels(event))
    }

    fn is_internal(&self, step: LocalTransition) -> bool {
        let event = self.collapsed.event(step.event);
        self.collapsed.stays_inside(event)
            && (self.ignores)(self.observer.rules(), self.collapsed.labels(event))
    }

    /// The labels of the events that send nothing, among them all that were ignored.
    fn inner_labels(&self) -> impl Iterator<Item = LabelId> {
        let steps = |it: &Intermediate| self.collapsed.known_steps(self.node, it.component);
        let steps = self.intermediate.iter().filter_map(steps).flatten();
        let events = steps.map(|step| self.collapsed.event(step.event));
        let inside = events.filter(|event| self.collapsed.sends_nothing(event));
        inside.flat_map(|event| self.collapsed.labels(event)).copied()
    }

    /// The transactions in which every internal step makes a difference to the last step.
    fn needed(&mut self) -> Vec<Transaction> {
        let mut found: BTreeMap<(EventId, ComponentId), Vec<Vec<Fact>>> = BTreeMap::new();
        for (at, last) in std::mem::take(&mut self.ended) {
            let needs = union(&self.intermediate[at].needs, self.collapsed.needs(last.event));
            if self.is_postponed(at, last, &needs) {
                continue;
            }
            let alike = found.entry((last.event, last.after)).or_default();
            if !alike.iter().any(|other| is_subset(other, &needs)) {
                alike.retain(|other| !is_subset(&needs, other));
                alike.push(needs);
            }
        }
        let made = found.into_iter().flat_map(|((event, after), all)| {
            let last = LocalTransition { after, event };
            all.into_iter().map(move |needs| Transaction { last, needs })
        });
        made.collect()
    }

    /// Replaces a duplicate by the delivery of its message, which commutes with the same steps. The
    /// budget may allow no duplicate, and the observer must not see the steps that would follow
    /// one.
    fn delivery_for_duplicate(
        &mut self,
        source: ComponentId,
        step: LocalTransition,
    ) -> LocalTransition {
        let Event { kind, pending, .. } = *self.collapsed.event(step.event);
        if kind != Kind::Duplicate {
            return step;
        }
        let steps = self.steps(source);
        let delivery = steps.into_iter().find(|other| {
            let event = self.collapsed.event(other.event);
            event.kind == Kind::Deliver && event.pending == pending
        });
        delivery.expect("a message that can be duplicated can also be delivered")
    }

    /// Whether a transaction has an internal step that could as well follow the last step.
    fn is_postponed(&mut self, at: usize, last: LocalTransition, needs: &[Fact]) -> bool {
        let last = self.delivery_for_duplicate(self.intermediate[at].component, last);
        for number in 0..self.intermediate[at].from.len() {
            let (before, facts) = self.intermediate[at].from[number].clone();
            if !is_subset(&facts, needs) || !is_subset(&self.intermediate[before].needs, needs) {
                continue;
            }
            let earlier = self.steps(self.intermediate[before].component);
            let earlier =
                earlier.iter().find(|step| self.collapsed.are_alike(step.event, last.event));
            let Some(earlier) = earlier.copied() else { continue };
            if !is_subset(self.collapsed.needs(earlier.event), needs) {
                continue;
            }
            let then = self.steps(earlier.after);
            let follows = |step: &LocalTransition| {
                step.after == last.after
                    && is_subset(self.collapsed.needs(step.event), needs)
                    && self.is_internal(*step)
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
