//! Compiles the [slices](evc_ir::slices) of actions.

use evc_ir::slices::{self, Slice};
use evc_ir::{Action, System, Trigger, VarId};

use super::Compiler;
use crate::execution::layout::Layout;
use crate::execution::plan::{Code, Part, Plan, SHORT_MAX, Sliced};

impl Compiler<'_> {
    /// Divides the actions of the installed machine. Returns `None` if it spawns others, or if it
    /// offers no actions: a search then takes so few steps that dividing is not worthwhile.
    pub fn plan(&self, system: &System) -> Option<Plan> {
        let root = &system[system.root];
        root.action(Trigger::Offer).filter(|_| root.groups.is_empty())?;
        let actions = system.messages.iter().map(|_| None).collect();
        let scattered = slices::scattered(system, root);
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
            let sliced = Some(self.sliced(action, &plan.layout, &mut count)?);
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

    fn sliced(&self, action: &Action, layout: &Layout, count: &mut u32) -> Option<Sliced> {
        let mut part = |reads: Vec<VarId>, code| {
            *count += 1;
            let reads: Vec<_> = reads.into_iter().map(VarId::index).collect();
            let is_whole = |var: &usize| layout.is_whole(*var);
            let is_short = reads.len() <= SHORT_MAX && reads.iter().all(is_whole);
            Part { number: *count, reads, is_short, code }
        };
        let guard = action.guard.as_ref();
        let guard = guard.map(|guard| part(slices::reads_of(guard), Code::Test(self.test(guard))));
        let mut slices = slices::slices(action)?;
        let pattern = action.pattern.clone();
        let locals = action.locals.len();
        // Statements that no part needs may read other variables.
        let reads = slices::reads(&action.body);
        let reads_all = |slice: &Slice| slice.reads.is_empty() || slice.reads == reads;
        if slices.len() > 1 && slices.iter().all(reads_all) {
            // Separate slices would repeat the same computation.
            let effects = slices.iter().map(|slice| slice.effect).collect();
            let whole = part(reads, Code::Effects(effects, self.block(&action.body)));
            return Some(Sliced {
                pattern,
                locals,
                guard,
                factors: Vec::new(),
                parts: vec![whole],
            });
        }
        let factors = slices::factors(action, layout.vars(), &mut slices);
        let mut parts = |slices: Vec<Slice>| -> Vec<Part> {
            let slices = slices.into_iter();
            let part = |Slice { effect, body, reads }| {
                part(reads, Code::Effects(vec![effect], self.block(&body)))
            };
            slices.map(part).collect()
        };
        let factors = parts(factors);
        let parts = parts(slices);
        Some(Sliced { pattern, locals, guard, factors, parts })
    }
}
