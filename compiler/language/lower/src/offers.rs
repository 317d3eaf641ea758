//! Offers actions: steps that a process takes by itself.
//!
//! The class after `from` sees only values from before an event. So it is evaluated between events,
//! where nothing is updated, and each of its values becomes a message that the machine may handle
//! next although it has no sender. The states that it remembers are updated at every event, like
//! those of the main class.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Pat, Stmt, StmtKind, Trigger, Ty};

use crate::actions::SharedBags;
use crate::actions::bag::Bag;
use crate::classes::halting::Time;
use crate::classes::{Form, Node, NodeId};
use crate::conditions::{bool_literal, collect_conjuncts, conjoin, is_bool_literal, not};
use crate::program::builder::ActionBuilder;
use crate::program::value::Value;
use crate::{Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Returns a node that combines the class `main`, which exists under `condition`, with the
    /// memories of the `enable` classes. Returns `main` in a spawned machine, or if there is no
    /// `enable`.
    pub(crate) fn add_offer_memories(&mut self, main: NodeId, condition: &Expr) -> Lowered<NodeId> {
        if self.scopes.len() > 1 || self.hir.enables.is_empty() {
            return Ok(main);
        }
        let absent = self.halting_condition(main, Time::Start, &BTreeSet::new());
        let placed = conjoin(condition.clone(), not(absent));
        let mut offers = Vec::new();
        let mut memories = BTreeSet::new();
        for enable in &self.hir.enables {
            let class = self.lower_class_under(&placed, &enable.class, &Default::default())?;
            self.collect_memories(class, &mut memories);
            offers.push(class);
        }
        self.scope().offers = offers;
        let Node { ty, span, .. } = &*self.scope().get(main);
        let form = Form::Remembering(main, memories.into_iter().collect());
        Ok(self.scope().add_node(Node { form, ty: ty.clone(), span: *span }))
    }

    /// Adds to `found` the memories on which the class `id` depends, each guarded by the condition
    /// that the class exists.
    fn collect_memories(&mut self, id: NodeId, found: &mut BTreeSet<NodeId>) {
        let node = self.scope().get(id);
        if node.is_memory() {
            found.insert(id);
            return;
        }
        let mut inside = BTreeSet::new();
        for input in node.inputs() {
            self.collect_memories(input, &mut inside);
        }
        let exists = not(self.halting_condition(id, Time::Start, &BTreeSet::new()));
        if is_bool_literal(&exists, true) {
            found.append(&mut inside);
            return;
        }
        for memory in inside {
            let Node { ty, span, .. } = &*self.scope().get(memory);
            let ty = ty.clone();
            let span = *span;
            let form = Form::Guard(exists.clone(), memory);
            found.insert(self.scope().add_node(Node { form, ty, span }));
        }
    }

    /// Emits the class `main` and the updates of `memories`, and returns the values of `main`.
    pub(crate) fn emit_with_memories(
        &mut self,
        main: NodeId,
        memories: &[NodeId],
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let bag = self.emit_class(main, shared, out)?;
        for memory in memories {
            let values = self.emit_class(*memory, shared, out)?;
            self.evaluate_bag_for_faults(values, out)?;
        }
        Ok(bag)
    }

    /// Returns the condition under which a process is running. A machine that observes other
    /// classes also exists where there is no process.
    fn process_alive_condition(&mut self, root: NodeId) -> Expr {
        let span = self.main_span;
        let Form::Observed(main, _, ended) = self.scope().get(root).form else {
            return bool_literal(true, span);
        };
        let exists = not(self.halting_condition(main, Time::Start, &BTreeSet::new()));
        let has_ended = ended.map(|ended| Expr::new(ExprKind::When(ended), Ty::Bool, span));
        has_ended.map_or(exists.clone(), |ended| conjoin(exists, not(ended)))
    }

    /// Generates the IR action that runs between events and offers the enabled actions. Returns
    /// `None` if the machine has no `enable`.
    pub(crate) fn build_offer_action(
        &mut self,
        root: NodeId,
        placement: &Expr,
    ) -> Lowered<Option<ir::Action>> {
        let offers = self.scope().offers.clone();
        if offers.is_empty() {
            return Ok(None);
        }
        let lives = self.process_alive_condition(root);
        self.action = ActionBuilder { at_event: true, is_offer: true, ..ActionBuilder::default() };
        let hir = self.hir;
        let mut body = Block::new();
        for (class, enable) in offers.into_iter().zip(&hir.enables) {
            let mut plan = self.build_plan(class);
            collect_conjuncts(placement, &mut plan.certain);
            collect_conjuncts(&lives, &mut plan.certain);
            self.scope().asked = BTreeMap::new();
            let mut shared = SharedBags::new(&plan);
            self.evaluate_shared(None, &mut shared, &mut body)?;
            let bag = self.emit_class(class, &mut shared, &mut body)?;
            self.emit_for_each(bag, &mut body, &mut |this, value, out| {
                this.emit_offer(enable, value, out)
            })?;
        }
        self.scope().asked = BTreeMap::new();
        let draft = std::mem::take(&mut self.action);
        let mut whole = self.destructure_states(&draft);
        if is_bool_literal(&lives, true) {
            whole.append(&mut body);
        } else {
            let span = lives.span;
            whole.push(Stmt { kind: StmtKind::If(lives, body, Block::new()), span });
        }
        let guard = None;
        let key = Vec::new();
        let locals = draft.locals;
        let trigger = Trigger::Offer;
        let pattern = Pat::Wild;
        Ok(Some(ir::Action { trigger, pattern, guard, key, locals, body: whole }))
    }

    /// Emits code that offers the action of `enable` with `value`, once for each of its delays.
    fn emit_offer(
        &mut self,
        enable: &'a hir::Enable,
        value: Value<'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let span = enable.span;
        let unpaced = enable.after.is_empty().then_some(None);
        for pace in enable.after.iter().map(Some).chain(unpaced) {
            let delay = pace.map(|pace| self.eval_to_expr(pace, &Default::default(), out));
            let delay = delay.transpose()?;
            let body = self.reify_value(value.clone(), span)?;
            let to = Expr::new(ExprKind::SelfLoc, Ty::Loc, span);
            let message = ir::MessageId(enable.action.0);
            let kind = StmtKind::Send { delay, to, message, body, signed: false };
            out.push(Stmt { kind, span });
        }
        Ok(())
    }
}
