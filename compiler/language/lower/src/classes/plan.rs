//! Analyses the classes of a machine before its actions are generated: which of them share a value,
//! where it is computed, and what halts the machine.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Expr, ExprKind, Unary, VarId};

use crate::Lowering;
use crate::classes::halting::Time;
use crate::classes::triggers::Concerns;
use crate::classes::{Form, NodeId};
use crate::conditions::{
    bool_literal, conjoin, disjoin, have_same_disjuncts, is_bool_literal, not,
};

/// Precomputed properties of a machine's classes.
#[derive(Debug, Default)]
pub(crate) struct Plan {
    /// The classes that use each class, once for each use.
    users: BTreeMap<NodeId, Vec<NodeId>>,
    /// The regions: classes that are evaluated only under a condition.
    pub regions: BTreeSet<NodeId>,
    /// For each class, the innermost region that contains all its uses.
    pub home: BTreeMap<NodeId, Option<NodeId>>,
    /// The classes whose values pass directly to the machine's own output.
    pub own: BTreeSet<NodeId>,
    /// Classes whose first value ends an enclosing class of which they are a part, each with the
    /// flag that records the end: `B` in `(A || B) until B`.
    pub ends: BTreeMap<NodeId, VarId>,
    /// The flags that halt the machine when they are set, so that no variable is needed for them.
    pub fatal: BTreeSet<VarId>,
    /// Conditions that hold wherever the machine exists.
    pub certain: Vec<Expr>,
    /// For each state, the condition under which its class exists.
    pub guards: BTreeMap<VarId, Expr>,
    /// For each class, the events that can affect it.
    pub concerns: Concerns,
    /// The shared classes to evaluate at the start of each region, in order. Each belongs to the
    /// innermost region that contains all its uses.
    pub shared: BTreeMap<Option<NodeId>, Vec<NodeId>>,
}

impl<'a> Lowering<'a> {
    /// Analyses the class graph below `root` to find its regions, shared classes and halting flags.
    pub(crate) fn build_plan(&mut self, root: NodeId) -> Plan {
        let mut plan = Plan::default();
        plan.home.insert(root, None);
        // For each class, the condition on the location under which it exists.
        let mut there_by: BTreeMap<NodeId, Expr> = BTreeMap::new();
        for id in (0..=root.0).rev().map(NodeId) {
            let Some(home) = plan.home.get(&id).copied() else { continue };
            let node = self.scope().get(id);
            // The parts of a halted class are not evaluated. Most classes halt only when their
            // parts have halted, and the parts handle their own halting.
            let is_region = match node.form {
                Form::Guard(..) | Form::Until(..) | Form::Once(..) => true,
                Form::Compose(..) | Form::Feedback(..) => !is_bool_literal(
                    &self.halting_condition(id, Time::Before, &BTreeSet::new()),
                    false,
                ),
                // Where the machine outlives its main class, the memories end with the main class.
                Form::Remembering(..) => id != root,
                _ => false,
            };
            if is_region {
                plan.regions.insert(id);
            }
            let region = if is_region { Some(id) } else { home };
            // Between events, memories are only read.
            let is_settled = self.action.is_offer && node.is_memory();
            let inputs = if is_settled { Vec::new() } else { node.inputs() };
            for input in inputs.iter().copied() {
                plan.users.entry(input).or_default().push(id);
                let known = plan.home.get(&input).copied();
                let shared = known.map_or(region, |known| plan.common_region(known, region));
                plan.home.insert(input, shared);
            }
            let there =
                there_by.get(&id).cloned().unwrap_or_else(|| bool_literal(true, self.main_span));
            if let Form::State(var, _) = &node.form {
                plan.guards.insert(*var, there.clone());
            }
            for (place, input) in inputs.into_iter().enumerate() {
                let inside = self.input_needed_condition(id, place, there.clone());
                let known = there_by.remove(&input);
                let all = match known {
                    Some(known) => disjoin(known, inside),
                    None => inside,
                };
                there_by.insert(input, all);
            }
        }
        self.mark_ending_classes(root, &mut plan);
        self.mark_direct_outputs(root, &mut plan);
        self.mark_halting_flags(root, &mut plan);
        plan.concerns = self.compute_concerns(root);
        for id in (0..root.0).map(NodeId) {
            if plan.is_shared(id)
                && !plan.ends.contains_key(&id)
                && let Some(home) = plan.home.get(&id)
            {
                plan.shared.entry(*home).or_default().push(id);
            }
        }
        plan
    }

    /// Returns the condition under which the class `id` needs its input at index `place` from the
    /// start. `there` is the condition on the location under which the class itself exists.
    fn input_needed_condition(&mut self, id: NodeId, place: usize, there: Expr) -> Expr {
        let is_root = self.scopes.len() == 1;
        match &self.scope().get(id).form {
            Form::Guard(condition, _) => return conjoin(there, condition.clone()),
            // The initial states of a process are evaluated when it is installed, but a sub-process
            // evaluates only what its classes need.
            Form::Compose(..) if !is_root => {}
            // Where no process exists, the memories for its offers are not needed.
            Form::Remembering(..) if place > 0 => {}
            _ => return there,
        }
        conjoin(there, not(self.halting_condition(id, Time::Start, &BTreeSet::new())))
    }

    /// Returns the condition under which some class needs the value of the shared class `id`,
    /// assuming that the region with all its uses is evaluated. A use in a part that has halted
    /// does not need the value.
    pub(crate) fn value_needed_condition(&mut self, id: NodeId, plan: &Plan) -> Expr {
        let home = plan.home.get(&id).copied().flatten();
        // The conditions that are known to hold are the same wherever a region is evaluated.
        let mut known = self.scope().asked.remove(&home).unwrap_or_default();
        let mut asked = self.needed_within_region(id, home, plan, &mut known);
        self.scope().asked.insert(home, known);
        plan.simplify_condition(&mut asked, &self.action.certain);
        asked
    }

    /// Returns the condition under which some user of `id` inside the region `home` is evaluated.
    /// `known` caches the results.
    fn needed_within_region(
        &mut self,
        id: NodeId,
        home: Option<NodeId>,
        plan: &Plan,
        known: &mut BTreeMap<NodeId, Expr>,
    ) -> Expr {
        let users = plan.users.get(&id).cloned().unwrap_or_default();
        if users.is_empty() || Some(id) == home {
            return bool_literal(true, self.main_span);
        }
        if let Some(known) = known.get(&id) {
            return known.clone();
        }
        let mut asked = bool_literal(false, self.main_span);
        for user in users {
            let live = if plan.regions.contains(&user) && Some(user) != home {
                self.region_live_condition(user, plan)
            } else {
                bool_literal(true, self.main_span)
            };
            if !is_bool_literal(&live, false) {
                let around = self.needed_within_region(user, home, plan, known);
                asked = disjoin(asked, conjoin(around, live));
            }
            if is_bool_literal(&asked, true) {
                break;
            }
        }
        known.insert(id, asked.clone());
        asked
    }

    /// Returns the condition under which the region `id` is evaluated at an event, simplified by
    /// the conditions that are known to hold.
    pub(crate) fn region_live_condition(&mut self, id: NodeId, plan: &Plan) -> Expr {
        let mut halted = self.halting_condition(id, Time::Before, &BTreeSet::new());
        plan.simplify_condition(&mut halted, &self.action.certain);
        not(halted)
    }

    /// Records in `plan.ends` each class that both occurs in an enclosing class and ends it, such
    /// as `B` in `(A || B) until B`.
    fn mark_ending_classes(&mut self, root: NodeId, plan: &mut Plan) {
        for id in (0..=root.0).map(NodeId) {
            let Form::Until(inner, other, flag) = self.scope().get(id).form else { continue };
            let is_part = plan.users.get(&other).is_some_and(|users| users.len() == 2);
            if is_part && self.forwards_values_of(inner, other, plan) {
                plan.ends.insert(other, flag);
            }
        }
    }

    /// Returns whether the class `id` produces every value of `part`: it is `part`, or an unshared
    /// `||` that contains `part`.
    fn forwards_values_of(&mut self, id: NodeId, part: NodeId, plan: &Plan) -> bool {
        match self.scope().get(id).form {
            _ if id == part => true,
            Form::Parallel(a, b) if !plan.is_shared(id) => {
                self.forwards_values_of(a, part, plan) || self.forwards_values_of(b, part, plan)
            }
            _ => false,
        }
    }

    /// Records in `plan.own` the spawning classes whose values are used only as values of the
    /// machine's main class.
    fn mark_direct_outputs(&mut self, id: NodeId, plan: &mut Plan) {
        if plan.is_shared(id) {
            return;
        }
        let node = self.scope().get(id);
        let own = |group| (group, self.scopes.last().and_then(|scope| scope.yields.clone()));
        let groups = match &node.form {
            Form::Parallel(a, b) => {
                self.mark_direct_outputs(*a, plan);
                return self.mark_direct_outputs(*b, plan);
            }
            Form::Guard(_, inner)
            | Form::Until(inner, ..)
            | Form::Observed(inner, ..)
            | Form::Remembering(inner, _) => return self.mark_direct_outputs(*inner, plan),
            Form::Delegate(_, _, group)
            | Form::Choice(_, group)
            | Form::Simulated(_, _, _, (group, _))
            | Form::Recursive(_, _, [group, _]) => own(*group),
            _ => return,
        };
        plan.own.insert(id);
        let (group, yields) = groups;
        self.scope().yielded.insert(group, yields);
    }

    /// Records in `plan.fatal` the flags that halt the machine when they are set.
    fn mark_halting_flags(&mut self, root: NodeId, plan: &mut Plan) {
        let flags: Vec<VarId> = (0..=root.0)
            .filter_map(|id| match &self.scope().get(NodeId(id)).form {
                Form::Until(_, _, flag) | Form::Once(_, flag) => Some(*flag),
                _ => None,
            })
            .collect();
        let is_root = self.scopes.len() == 1;
        for flag in flags {
            let ended = BTreeSet::from([flag]);
            if (self.passes.death || is_root)
                && is_bool_literal(&self.halting_condition(root, Time::After, &ended), true)
                && !is_bool_literal(
                    &self.halting_condition(root, Time::After, &BTreeSet::new()),
                    true,
                )
            {
                plan.fatal.insert(flag);
            }
        }
    }
}

impl Plan {
    /// Simplifies `condition` using `certain` and the facts that hold while the machine exists: the
    /// flags that halt it are not set, and its placement holds.
    pub fn simplify_condition(&self, condition: &mut Expr, certain: &[Expr]) {
        let span = condition.span;
        let denied = not(condition.clone());
        let mut known = self.certain.iter().chain(certain);
        let known = known.find_map(|known| {
            if have_same_disjuncts(known, condition) {
                Some(true)
            } else {
                have_same_disjuncts(known, &denied).then_some(false)
            }
        });
        if let Some(holds) = known {
            *condition = bool_literal(holds, span);
            return;
        }
        match &mut condition.kind {
            ExprKind::When(var) | ExprKind::After(var) if self.fatal.contains(var) => {
                *condition = bool_literal(false, span);
            }
            ExprKind::And(a, b) | ExprKind::Or(a, b) => {
                self.simplify_condition(a, certain);
                self.simplify_condition(b, certain);
                let a = (**a).clone();
                let b = (**b).clone();
                *condition = match condition.kind {
                    ExprKind::And(..) => conjoin(a, b),
                    _ => disjoin(a, b),
                };
            }
            ExprKind::Unary(Unary::Not, inner) => {
                self.simplify_condition(inner, certain);
                *condition = not((**inner).clone());
            }
            _ => {}
        }
    }

    /// Returns whether the class `id` is used more than once.
    pub fn is_shared(&self, id: NodeId) -> bool {
        self.users.get(&id).is_some_and(|users| users.len() > 1)
    }

    /// Returns the innermost region that contains the regions `a` and `b`.
    fn common_region(&self, a: Option<NodeId>, b: Option<NodeId>) -> Option<NodeId> {
        let outer = |region: NodeId| self.home.get(&region).copied().flatten();
        let around = |region: Option<NodeId>| std::iter::successors(region, |id| outer(*id));
        let all: BTreeSet<_> = around(a).collect();
        around(b).find(|id| all.contains(id))
    }
}
