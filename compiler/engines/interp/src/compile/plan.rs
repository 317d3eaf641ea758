//! Compiles the [slices](evc_ir::slices) of actions.

use evc_ir::slices::{self, Slice};
use evc_ir::{Action, System, Trigger, VarId};

use super::Compiler;
use crate::execution::layout::Layout;
use crate::execution::plan::{Code, Part, Plan, SHORT_MAX, Sliced};

impl Compiler<'_> {
    /// Compiles the actions of the root machine as slices, whose results a search can cache.
    /// Returns `None` if the machine spawns other machines, or if it offers no actions: a search
    /// then takes so few steps that slicing is not worthwhile.
    pub fn compile_plan(&self, system: &System) -> Option<Plan> {
        let root = &system[system.root];
        if !root.groups.is_empty() || root.action_with_trigger(Trigger::Offer).is_none() {
            return None;
        }
        let actions = system.messages.iter().map(|_| None).collect();
        let scattered = slices::split_record_variables(system, root);
        let mut plan = Plan {
            actions,
            other: None,
            offers: None,
            stored: Layout::new(root.vars.iter().map(|var| &var.ty)),
            layout: Layout::new(&scattered.vars),
            opens: false,
        };
        let mut count = 0;
        for action in &scattered.actions {
            let sliced = Some(self.compile_sliced_action(action, &plan.layout, &mut count)?);
            match action.trigger {
                Trigger::Receive(id) => {
                    let slot = plan.actions.get_mut(id.index());
                    *slot.expect("verified IR names messages of its own") = sliced;
                }
                Trigger::Other => plan.other = sliced,
                Trigger::Offer => plan.offers = sliced,
            }
        }
        Some(plan)
    }

    /// Slices `action` and compiles its guard, factors and slices, which it numbers with `count`.
    /// Returns `None` if the action cannot be sliced.
    fn compile_sliced_action(
        &self,
        action: &Action,
        layout: &Layout,
        count: &mut u32,
    ) -> Option<Sliced> {
        let mut part = |reads: Vec<VarId>, code| {
            *count += 1;
            let reads: Vec<_> = reads.into_iter().map(VarId::index).collect();
            let is_whole = |var: &usize| layout.is_single_part(*var);
            let is_short = reads.len() <= SHORT_MAX && reads.iter().all(is_whole);
            Part { number: *count, reads, is_short, code }
        };
        let guard = action.guard.as_ref();
        let guard = guard.map(|guard| {
            part(slices::vars_read_by_expr(guard), Code::Test(self.compile_bool(guard)))
        });
        let mut slices = slices::slice_action(action)?;
        let pattern = action.pattern.clone();
        let locals = action.locals.len();
        // Statements that no part needs may read other variables.
        let reads = slices::vars_read_by_block(&action.body);
        let reads_all = |slice: &Slice| slice.reads.is_empty() || slice.reads == reads;
        if slices.len() > 1 && slices.iter().all(reads_all) {
            // Separate slices would repeat the same computation.
            let effects = slices.iter().map(|slice| slice.effect).collect();
            let whole = part(reads, Code::Effects(effects, self.compile_block(&action.body)));
            return Some(Sliced {
                pattern,
                locals,
                guard,
                factors: Vec::new(),
                parts: vec![whole],
            });
        }
        let factors = slices::extract_factors(action, layout.var_count(), &mut slices);
        let mut parts = |slices: Vec<Slice>| -> Vec<Part> {
            let slices = slices.into_iter();
            let part = |Slice { effect, body, reads }| {
                part(reads, Code::Effects(vec![effect], self.compile_block(&body)))
            };
            slices.map(part).collect()
        };
        let factors = parts(factors);
        let parts = parts(slices);
        Some(Sliced { pattern, locals, guard, factors, parts })
    }
}
