//! Transactions: the internal steps of a node are merged with its next visible step.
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
//! matters most for nodes that collect quorums, and with Byzantine nodes, which can send anything
//! to any node at any time.
//!
//! With saturation, a step that only consumes a message or a request is not part of any
//! transaction: the state before it covers the state after it.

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
use balance::Balance;

mod balance;

/// The maximum work spent on following internal steps from one component. A process can take
/// infinitely many internal steps, and each step can leave one more message in its component.
const INTERNAL_MAX: u64 = 1 << 14;

/// With saturation, following the internal steps from one component may double the cached steps and
/// components, or else add this many. [`INTERNAL_MAX`] alone would come late for a leader that
/// appends to its log in internal steps, because it has an action for each entry and each follower.
const NEW_ENTRIES_MIN: u64 = 1 << 13;

/// With saturation, a transaction has at most this many internal steps. A quorum needs far fewer. A
/// node that counts to thousands would give even a search of a few states a counterexample that
/// takes minutes to build and to confirm.
const LENGTH_MAX: u32 = 128;

/// A callback that decides whether the search for transactions continues, given the bytes that it
/// has allocated so far.
pub(crate) type GoesOn<'a> = dyn FnMut(u64) -> ControlFlow<Limit> + 'a;

/// A predicate that says whether steps with the given labels have no effect on a search, wherever
/// in a run they happen.
pub(crate) type Ignores<'a> = dyn Fn(&Monitor, &[LabelId]) -> bool + 'a;

/// The marks of a state, or its stage. They determine which labels matter in that state.
pub(crate) type View = Vec<u64>;

/// A transaction of a component.
struct Transaction {
    /// The last step of the transaction, which is visible to other nodes or the observer.
    last: LocalTransition,
    /// The facts that the transaction's Byzantine messages require, sorted.
    needs: Vec<Fact>,
}

/// The transactions of a component.
#[derive(Default)]
struct Known {
    all: Vec<Transaction>,
    /// The required facts that no state contained yet. The Byzantine messages that require them
    /// were left out.
    unknown_facts: BTreeSet<Fact>,
    /// Whether some state now contains one of the `unknown_facts`, so that the entry must be
    /// recomputed.
    is_outdated: bool,
}

/// The transactions of all components that a search has explored.
#[derive(Default)]
pub(crate) struct Transactions {
    /// For each view, the transactions of the components of each node.
    known: BTreeMap<View, IndexMap<(NodeId, ComponentId), Known, FixedState>>,
    /// The facts that Byzantine nodes know in some state, and the number of components that were
    /// scanned for facts.
    learned: (BTreeSet<Fact>, usize),
    /// The labels of internal steps, each with the number of rules that it had when they were
    /// found.
    ignored: BTreeMap<LabelId, usize>,
    /// The monitor's change count when the ignored labels were last checked.
    changes: usize,
    /// Whether the search also has saturation, so that steps to covered states are left out.
    saturates: bool,
    balance: Balance,
    bytes: u64,
}

/// A component that a node reaches by internal steps.
struct Intermediate {
    component: ComponentId,
    /// The number of internal steps on the shortest way to this component.
    distance: u32,
    /// The facts that the Byzantine messages on the way to this component require, sorted.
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

    /// Returns the work spent on finding transactions, as an equivalent number of states.
    pub(crate) fn work_done(&self) -> u64 {
        self.balance.work_done()
    }

    /// Returns the smallest state limit that allows the work spent on finding transactions.
    pub(crate) fn states_needed(&self) -> u64 {
        self.balance.states_needed()
    }

    /// Returns whether transactions are worth their cost in a search that has explored `states`
    /// states and taken `transactions` transactions.
    pub(crate) fn are_worthwhile(&self, states: u64, transactions: u64) -> bool {
        self.balance.is_worthwhile(states, transactions)
    }

    /// Whether a label that was ignored may matter now, because the observer has added rules.
    pub(crate) fn are_outdated(&mut self, rules: &Monitor) -> bool {
        if self.changes == rules.change_count() {
            return false;
        }
        self.changes = rules.change_count();
        self.ignored.iter().any(|(label, count)| rules.rule_count(*label) != *count)
    }

    /// Records the facts that Byzantine nodes know in the states reached so far, and invalidates
    /// the transactions that lacked one of the new facts.
    pub(crate) fn record_new_facts(&mut self, collapsed: &CollapsedStates) {
        let (learned, searched) = &mut self.learned;
        let mut new = BTreeSet::new();
        *searched += collapsed.scan_facts_from(*searched, &mut |fact| {
            if learned.insert(fact) {
                new.insert(fact);
            }
        });
        if new.is_empty() {
            return;
        }
        for known in self.known.values_mut().flat_map(IndexMap::values_mut) {
            known.is_outdated |= !known.unknown_facts.is_disjoint(&new);
        }
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the cached transactions of `component` under `view`, or `None` if they are missing
    /// or outdated.
    fn cached_transactions(
        &self,
        node: NodeId,
        component: ComponentId,
        view: &[u64],
    ) -> Option<&[Transaction]> {
        let known = self.known.get(view)?.get(&(node, component))?;
        (!known.is_outdated).then_some(&known.all)
    }

    /// Appends to `found` the states to which transactions lead from the state `row`. A component
    /// whose transactions are not cached is reported in `found.missing`.
    pub(crate) fn append_successors(
        &self,
        collapsed: &CollapsedStates,
        row: &[u32],
        view: &[u64],
        found: &mut Successors,
    ) {
        for (node, component) in collapsed.node_components(row) {
            let Some(transactions) = self.cached_transactions(node, component, view) else {
                let what = MissingEntry::Transactions;
                found.missing.push(Missing { column: node.column(), component, what });
                continue;
            };
            for Transaction { last, needs } in transactions {
                if collapsed.are_facts_known(needs, row) {
                    collapsed.append_if_in_budget(node, *last, row, found);
                }
            }
        }
    }

    /// Computes and caches the transactions of `component`. `ignores` says which labels do not
    /// matter under `view`. Breaks with [`Limit::Reduced`] if the node has too many internal steps.
    pub(crate) fn compute_for_component<P: Process>(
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
            let changes = observer.rules().change_count();
            let mut search = InternalSteps {
                node,
                saturates: self.saturates,
                balance: &mut self.balance,
                ignores,
                learned: &self.learned.0,
                collapsed,
                cache,
                observer,
                intermediate: Vec::new(),
                ended: Vec::new(),
                unknown_facts: BTreeSet::new(),
            };
            search.explore_from(component, goes_on)?;
            let all = search.minimal_transactions();
            // Labelling a new step may have added monitor rules that affect steps classified
            // earlier, so the search is repeated.
            if search.observer.rules().change_count() != changes {
                continue;
            }
            for label in search.labels_of_silent_steps() {
                // Earlier decisions to ignore a label were made under the rules of that time.
                self.ignored
                    .entry(label)
                    .or_insert_with(|| search.observer.rules().rule_count(label));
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
    balance: &'s mut Balance,
    ignores: &'s Ignores<'s>,
    /// The facts that Byzantine nodes know in some state.
    learned: &'s BTreeSet<Fact>,
    collapsed: &'s mut CollapsedStates,
    cache: &'s mut TransitionCache<'c, P>,
    observer: &'s mut dyn Observer<P>,
    intermediate: Vec<Intermediate>,
    /// The visible steps that end a transaction, each with the index of the intermediate component
    /// before it.
    ended: Vec<(usize, LocalTransition)>,
    /// The facts that some Byzantine messages require, but that no state contains. These messages
    /// are left out.
    unknown_facts: BTreeSet<Fact>,
}

impl<P: Process> InternalSteps<'_, '_, P> {
    /// Follows all internal steps from `component`, and collects the intermediate components and
    /// the visible steps that leave them.
    fn explore_from(
        &mut self,
        component: ComponentId,
        goes_on: &mut GoesOn<'_>,
    ) -> ControlFlow<Limit> {
        self.intermediate.push(Intermediate {
            component,
            distance: 0,
            needs: Vec::new(),
            from: Vec::new(),
        });
        let mut numbers = BTreeMap::from([(component, vec![0])]);
        let work_max = self.collapsed.work_done() + INTERNAL_MAX;
        let first_entries = self.cached_entries();
        let entries_max = first_entries + first_entries.max(NEW_ENTRIES_MIN);
        let first_bytes = self.collapsed.bytes() + self.cache.bytes();
        let mut at = 0;
        while at < self.intermediate.len() {
            if self.collapsed.work_done() + self.intermediate.len() as u64 > work_max {
                return ControlFlow::Break(Limit::Reduced);
            }
            let distance = self.intermediate[at].distance;
            // With Byzantine nodes, a search in single steps has already proved too large.
            if self.saturates && (distance > LENGTH_MAX || self.cached_entries() > entries_max) {
                return ControlFlow::Break(Limit::Reduced);
            }
            goes_on((self.collapsed.bytes() + self.cache.bytes()).saturating_sub(first_bytes))?;
            let source = self.intermediate[at].component;
            let steps = self.local_transitions(source);
            if at == 0 {
                self.balance.record_source(self.node, source, steps.len());
            }
            self.balance.record_passed(self.node, source, steps.len());
            for step in steps {
                if self.saturates && self.only_consumes_message(source, step) {
                    continue;
                }
                let facts = self.collapsed.required_facts(step.event).to_vec();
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
                let needs = sorted_union(&self.intermediate[at].needs, &facts);
                let same: &mut Vec<usize> = numbers.entry(step.after).or_default();
                match same.iter().find(|other| is_subset(&self.intermediate[**other].needs, &needs))
                {
                    Some(other) if *other > at => self.intermediate[*other].from.push((at, facts)),
                    Some(_) => {}
                    None => {
                        same.push(self.intermediate.len());
                        let from = vec![(at, facts)];
                        self.intermediate.push(Intermediate {
                            component: step.after,
                            distance: distance + 1,
                            needs,
                            from,
                        });
                    }
                }
            }
            at += 1;
        }
        ControlFlow::Continue(())
    }

    /// Returns the number of steps and components that the whole search has computed.
    fn cached_entries(&self) -> u64 {
        self.cache.step_count() as u64 + self.collapsed.components_and_uncached_steps()
    }

    /// Returns the local transitions of `component`, and computes them first if necessary.
    fn local_transitions(&mut self, component: ComponentId) -> Vec<LocalTransition> {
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

    /// Returns whether `step` only consumes a message or a request, so that `source` covers its
    /// result.
    fn only_consumes_message(&self, source: ComponentId, step: LocalTransition) -> bool {
        let event = self.collapsed.event(step.event);
        let contents = |component| self.collapsed.component(self.node, component);
        self.collapsed.sends_nothing(event)
            && compare_components(contents(step.after), contents(source))
                .is_some_and(Ordering::is_le)
            && (self.ignores)(self.observer.rules(), self.collapsed.labels(event))
    }

    /// Returns whether `step` affects only its own node and has no label that matters.
    fn is_internal(&self, step: LocalTransition) -> bool {
        let event = self.collapsed.event(step.event);
        self.collapsed.is_node_local(event)
            && (self.ignores)(self.observer.rules(), self.collapsed.labels(event))
    }

    /// Returns the labels of the explored steps that send nothing. They include all labels that
    /// were ignored.
    fn labels_of_silent_steps(&self) -> impl Iterator<Item = LabelId> {
        let steps = |it: &Intermediate| self.collapsed.known_steps(self.node, it.component);
        let steps = self.intermediate.iter().filter_map(steps).flatten();
        let events = steps.map(|step| self.collapsed.event(step.event));
        let inside = events.filter(|event| self.collapsed.sends_nothing(event));
        inside.flat_map(|event| self.collapsed.labels(event)).copied()
    }

    /// Returns the transactions in which every internal step makes a difference to the last step.
    fn minimal_transactions(&mut self) -> Vec<Transaction> {
        let mut found: BTreeMap<(EventId, ComponentId), Vec<Vec<Fact>>> = BTreeMap::new();
        for (at, last) in std::mem::take(&mut self.ended) {
            let needs = sorted_union(
                &self.intermediate[at].needs,
                self.collapsed.required_facts(last.event),
            );
            if self.has_postponable_step(at, last, &needs) {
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

    /// If `step` duplicates a message, returns the plain delivery of that message from `source`,
    /// which commutes with the same steps. Otherwise returns `step`. The budget may allow no
    /// duplicate, and the observer must not see the steps that would follow a duplicate.
    fn delivery_for_duplicate(
        &mut self,
        source: ComponentId,
        step: LocalTransition,
    ) -> LocalTransition {
        let Event { kind, pending, .. } = *self.collapsed.event(step.event);
        if kind != Kind::Duplicate {
            return step;
        }
        let steps = self.local_transitions(source);
        let delivery = steps.into_iter().find(|other| {
            let event = self.collapsed.event(other.event);
            event.kind == Kind::Deliver && event.pending == pending
        });
        delivery.expect("a message that can be duplicated can also be delivered")
    }

    /// Returns whether the transaction that ends with `last` from the intermediate component `at`
    /// has an internal step that could just as well follow `last`.
    fn has_postponable_step(&mut self, at: usize, last: LocalTransition, needs: &[Fact]) -> bool {
        let last = self.delivery_for_duplicate(self.intermediate[at].component, last);
        for number in 0..self.intermediate[at].from.len() {
            let (before, facts) = self.intermediate[at].from[number].clone();
            if !is_subset(&facts, needs) || !is_subset(&self.intermediate[before].needs, needs) {
                continue;
            }
            let earlier = self.local_transitions(self.intermediate[before].component);
            let earlier = earlier
                .iter()
                .find(|step| self.collapsed.have_same_effects(step.event, last.event));
            let Some(earlier) = earlier.copied() else { continue };
            if !is_subset(self.collapsed.required_facts(earlier.event), needs) {
                continue;
            }
            let then = self.local_transitions(earlier.after);
            let follows = |step: &LocalTransition| {
                step.after == last.after
                    && is_subset(self.collapsed.required_facts(step.event), needs)
                    && self.is_internal(*step)
            };
            if earlier.after == last.after || then.iter().any(follows) {
                return true;
            }
        }
        false
    }
}

/// Returns whether every fact of `some` is in the sorted list `all`.
fn is_subset(some: &[Fact], all: &[Fact]) -> bool {
    some.iter().all(|fact| all.binary_search(fact).is_ok())
}

fn sorted_union(some: &[Fact], more: &[Fact]) -> Vec<Fact> {
    let mut all = [some, more].concat();
    all.sort_unstable();
    all.dedup();
    all
}
