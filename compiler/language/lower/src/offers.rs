//! Offers actions: steps that a process takes by itself.
//!
//! The class behind `from` sees only values from before an event. So it is evaluated between
//! events, where nothing is updated, and each of its values becomes a message that the machine may
//! handle next although it has no sender. The states that it remembers are updated at every event,
//! like those of the main class.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Pat, Stmt, StmtKind, Trigger, Ty};

use crate::actions::SharedBags;
use crate::actions::bag::Bag;
use crate::classes::halting::Time;
use crate::classes::{Form, Node, NodeId};
use crate::conditions::{both, conjuncts, is, not, truth};
use crate::program::builder::ActionBuilder;
use crate::program::value::Value;
use crate::{Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Adds the memories of the classes that offer actions to the main class, which exists only
    /// under a condition.
    pub(crate) fn remembering(&mut self, main: NodeId, condition: &Expr) -> Lowered<NodeId> {
        if self.scopes.len() > 1 || self.hir.enables.is_empty() {
            return Ok(main);
        }
        let absent = self.halted(main, Time::Start, &BTreeSet::new());
        let placed = both(condition.clone(), not(absent));
        let mut offers = Vec::new();
        let mut memories = BTreeSet::new();
        for enable in &self.hir.enables {
            let class = self.class_given(&placed, &enable.class, &Default::default())?;
            self.memories(class, &mut memories);
            offers.push(class);
        }
        self.scope().offers = offers;
        let Node { ty, span, .. } = &*self.scope().get(main);
        let form = Form::Remembering(main, memories.into_iter().collect());
        Ok(self.scope().push(Node { form, ty: ty.clone(), span: *span }))
    }

    /// Finds the memories on which a class depends, and guards each by the condition that the class
    /// exists.
    fn memories(&mut self, id: NodeId, found: &mut BTreeSet<NodeId>) {
        let node = self.scope().get(id);
        if node.is_memory() {
            found.insert(id);
            return;
        }
        let mut inside = BTreeSet::new();
        node.inputs().into_iter().for_each(|input| self.memories(input, &mut inside));
        let exists = not(self.halted(id, Time::Start, &BTreeSet::new()));
        if is(&exists, true) {
            found.append(&mut inside);
            return;
        }
        for memory in inside {
            let Node { ty, span, .. } = &*self.scope().get(memory);
            let ty = ty.clone();
            let span = *span;
            let form = Form::Guard(exists.clone(), memory);
            found.insert(self.scope().push(Node { form, ty, span }));
        }
    }

    /// Evaluates the main class and the memories.
    pub(crate) fn remember_all(
        &mut self,
        main: NodeId,
        memories: &[NodeId],
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let bag = self.emit(main, shared, out)?;
        for memory in memories {
            let values = self.emit(*memory, shared, out)?;
            self.evaluate_bag_for_faults(values, out)?;
        }
        Ok(bag)
    }

    /// The condition under which there is a process: the machine also exists without one if it
    /// observes other classes.
    fn lives(&mut self, root: NodeId) -> Expr {
        let span = self.main_span;
        let Form::Observed(main, _, ended) = self.scope().get(root).form else {
            return truth(true, span);
        };
        let exists = not(self.halted(main, Time::Start, &BTreeSet::new()));
        let has_ended = ended.map(|ended| Expr::new(ExprKind::When(ended), Ty::Bool, span));
        has_ended.map_or(exists.clone(), |ended| both(exists, not(ended)))
    }

    /// The action that offers actions between events, if the machine has any to offer.
    pub(crate) fn offering(
        &mut self,
        root: NodeId,
        placement: &Expr,
    ) -> Lowered<Option<ir::Action>> {
        let offers = self.scope().offers.clone();
        if offers.is_empty() {
            return Ok(None);
        }
        let lives = self.lives(root);
        self.action = ActionBuilder { at_event: true, is_offer: true, ..ActionBuilder::default() };
        let hir = self.hir;
        let mut body = Block::new();
        for (class, enable) in offers.into_iter().zip(&hir.enables) {
            let mut plan = self.plan(class);
            conjuncts(placement, &mut plan.certain);
            conjuncts(&lives, &mut plan.certain);
            self.scope().asked = BTreeMap::new();
            let mut shared = SharedBags::new(&plan);
            self.evaluate_shared(None, &mut shared, &mut body)?;
            let bag = self.emit(class, &mut shared, &mut body)?;
            self.each_element(bag, &mut body, &mut |this, value, out| {
                this.offer(enable, value, out)
            })?;
        }
        self.scope().asked = BTreeMap::new();
        let draft = std::mem::take(&mut self.action);
        let mut whole = self.prologue(&draft);
        if is(&lives, true) {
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

    /// Offers an action with a value, once for each pace.
    fn offer(&mut self, enable: &'a hir::Enable, value: Value<'a>, out: &mut Block) -> Lowered<()> {
        let span = enable.span;
        let unpaced = enable.after.is_empty().then_some(None);
        for pace in enable.after.iter().map(Some).chain(unpaced) {
            let delay = pace.map(|pace| self.eval_expr(pace, &Default::default(), out));
            let delay = delay.transpose()?;
            let body = self.reify(value.clone(), span)?;
            let to = Expr::new(ExprKind::SelfLoc, Ty::Loc, span);
            let message = ir::MessageId(enable.action.0);
            let kind = StmtKind::Send { delay, to, message, body, signed: false };
            out.push(Stmt { kind, span });
        }
        Ok(())
    }
}
