//! Finds the nodes that each binder of a global property covers, and their initial values.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::{BinderRef, Property};
use evc_runtime::{Loc, Value};

use super::convergence::class_element_type;
use crate::judge::{Claim, Decided, Judge, Obstacle, Trouble, WORK_MAX};
use crate::meaning::{Bag, Env, Part};
use crate::past::{Here, Past};
use crate::placement::{ForeignStates, Placement, Presence};
use crate::run::Run;
use crate::{Reference, stack};

/// The nodes of a binder, each with the placement of its class.
type Nodes = BTreeMap<Loc, Placement>;

/// A state binder, with its class and the nodes that it covers.
pub(super) struct Placed<'p> {
    pub(super) binder: BinderRef<'p>,
    pub(super) class: Part,
    pub(super) nodes: Nodes,
}

impl Judge<'_> {
    /// Returns the class and the nodes of each state binder of `property`. `env` binds the
    /// arguments of the classes.
    pub(super) fn resolve_binders<'p>(
        &mut self,
        property: &'p Property,
        env: &Env,
    ) -> Decided<Vec<Placed<'p>>> {
        let mut placed = Vec::new();
        for binder in property.state_binders() {
            let class = self.cached_class(binder.class, env)?;
            placed.push(Placed { binder, nodes: self.binder_nodes(binder, &class)?, class });
        }
        Ok(placed)
    }

    /// Returns the values of `class` at `node` before any event, when each of its states is
    /// initial.
    pub(super) fn initial_values(&self, class: &Part, node: Loc) -> Decided<Bag> {
        let past = &mut Past::new(node);
        let order = past.full_order();
        Ok(Here { reference: self.reference, past }.class_values(class, &order, 0)?)
    }

    /// Returns the nodes that `binder` covers: the honest nodes listed after its `@`, or else all
    /// nodes that run `class`. Fails if one of them is not known to run the class throughout.
    fn binder_nodes(&self, binder: BinderRef<'_>, class: &Part) -> Decided<Nodes> {
        let name = self.reference.formatted_or_source(binder.class_text, binder.class);
        let mut placement = self.reference.placement_by_node(class, self.run.nodes())?;
        placement.retain(|_, placed| placed.presence != Presence::Absent);
        let nodes: BTreeSet<Loc> = match binder.nodes {
            Some(listed) => {
                let bag = self.reference.eval(listed, &Env::default())?;
                let bag = bag.as_bag().expect("`@` takes a bag");
                let listed = bag.iter().map(|node| node.as_loc().expect("`@` takes locations"));
                listed.filter(|node| !self.run.is_liar(*node)).collect()
            }
            None if placement.is_empty() => {
                return Err(Trouble::Unplaced(format!("no honest node runs `{name}`")));
            }
            None => placement.keys().copied().collect(),
        };
        for node in &nodes {
            return Err(Trouble::Unplaced(match placement.get(node).map(|it| it.presence) {
                Some(Presence::Present) => continue,
                Some(Presence::Absent) | None => format!(
                    "`{node}` does not run the class `{name}`: remove `{node}` from the list after \
                     `@` in the claim, or write it in terms of the messages that `{node}` receives"
                ),
                Some(Presence::External) => format!(
                    "`{name}` is computed from outputs, which go to clients, so no node has this \
                     state: write the claim in terms of events, with `observes`"
                ),
                Some(Presence::Doubtful) => format!(
                    "evc cannot tell whether the claim and `main` give `{name}` the same arguments \
                     at `{node}`: define each function or class argument with `let`, and use that \
                     name in both"
                ),
                Some(Presence::Transient) => format!(
                    "`{node}` may have the state `{name}` for only part of a run: keep it outside \
                     `>>=`, `until`, `Once` and `Local`, or write the claim in terms of events"
                ),
            }));
        }
        placement.retain(|node, _| nodes.contains(node));
        Ok(placement)
    }
}

impl Reference {
    /// Returns the nodes that a global invariant covers, each with the values of its class before
    /// any event. `nodes` are the honest nodes of the system. Must run inside
    /// [`Reference::at_ease`].
    ///
    /// # Errors
    /// If these values cannot be computed.
    ///
    /// # Panics
    /// If the claim is not a global invariant about one class, or has variables.
    pub fn first_values(
        &self,
        claim: Claim,
        nodes: impl Iterator<Item = Loc>,
        liars: &[Loc],
    ) -> Result<Vec<(Loc, Vec<Value>)>, Obstacle> {
        let all = self.first_values_of_binders(claim, nodes, liars)?;
        let [only] = <[_; 1]>::try_from(all).expect("the claim has one class");
        Ok(only.into_iter().collect())
    }

    /// Returns the initial values at each node, like [`Self::first_values`], but for every state
    /// binder of a global property.
    ///
    /// # Errors
    /// If these values cannot be computed.
    ///
    /// # Panics
    /// If the claim is not [global](Self::is_global), or has variables.
    pub fn first_values_of_binders(
        &self,
        claim: Claim,
        nodes: impl Iterator<Item = Loc>,
        liars: &[Loc],
    ) -> Result<Vec<BTreeMap<Loc, Vec<Value>>>, Obstacle> {
        let property = self.global_property(claim);
        stack::set_work_limit(WORK_MAX);
        let run = Run::without_events(liars).among(nodes);
        let mut judge = Judge::new(self, &run);
        let mut all = Vec::new();
        for Placed { binder, class, nodes } in judge.resolve_binders(property, &Env::default())? {
            let ty = class_element_type(&judge, binder.class);
            let mut first = BTreeMap::new();
            for node in nodes.into_keys() {
                let values = judge.initial_values(&class, node)?;
                let values =
                    values.iter().map(|value| self.export_value(value, ty, binder.class.span));
                first.insert(node, values.collect::<Option<_>>().ok_or(Obstacle::Functions)?);
            }
            all.push(first);
        }
        Ok(all)
    }

    /// Returns the states that a global property reads at nodes that do not run them, if there are
    /// any. `nodes` are the honest nodes of the system.
    ///
    /// # Errors
    /// If the property cannot be evaluated on these nodes.
    ///
    /// # Panics
    /// If the claim is not [global](Self::is_global), or has variables.
    pub fn foreign_states(
        &self,
        claim: Claim,
        nodes: &[Loc],
        liars: &[Loc],
    ) -> Result<Option<ForeignStates>, Obstacle> {
        let property = self.global_property(claim);
        stack::with_large_stack(|| {
            stack::set_work_limit(WORK_MAX);
            let run = Run::without_events(liars).among(nodes.iter().copied());
            let placed = Judge::new(self, &run).resolve_binders(property, &Env::default())?;
            Ok(self.foreign_states_of(&placed))
        })
    }

    fn global_property(&self, claim: Claim) -> &Property {
        assert!(self.is_global(claim), "other claims have no nodes");
        let Claim::Property(id) = claim else { unreachable!("it is a property") };
        &self.program.hir[id]
    }

    /// Returns the states that the binders read at nodes that do not run them, if there are any.
    /// The result is named after the first class that has such a state.
    pub(super) fn foreign_states_of(&self, placed: &[Placed<'_>]) -> Option<ForeignStates> {
        let mut class = None;
        let mut places: BTreeMap<Span, BTreeSet<Loc>> = BTreeMap::new();
        for Placed { binder, nodes, .. } in placed {
            for (node, placement) in nodes {
                for place in placement.foreign_states.values() {
                    class.get_or_insert_with(|| {
                        self.formatted_or_source(binder.class_text, binder.class)
                    });
                    places.entry(*place).or_default().insert(*node);
                }
            }
        }
        Some(ForeignStates { class: class?, places })
    }
}
