//! Generates the actions of a machine: what its classes do at the events of one trigger.
//!
//! `emit_class` evaluates each class once per event, before the classes that use it. The values
//! that a class produces form a `bag`. A class that several others use is evaluated before all of
//! them, in the innermost block that contains them, and its bag is shared.

pub(crate) mod bag;
mod childless;
mod delegation;
mod emit;
mod option;
mod remember;
mod spawn;

use std::collections::{BTreeMap, BTreeSet};

use evc_hir as hir;
use evc_ir::simplify::handlers::perform_instruction;
use evc_ir::{self as ir, Expr, ExprKind, Pat, Stmt, StmtKind, Trigger, Ty};

use crate::classes::halting::Time;
use crate::classes::plan::Plan;
use crate::classes::{Form, NodeId};
use crate::conditions::{bool_literal, collect_conjuncts};
use crate::program::builder::{ActionBuilder, BODY, tuple_pattern};
use crate::{Block, Lowered, Lowering};
use bag::{Bag, Part};

/// The bags of shared classes (classes that several others use) that the block under construction
/// has evaluated so far.
#[derive(Clone, Debug)]
pub(crate) struct SharedBags<'p, 'a> {
    /// Precomputed properties of the machine's classes.
    plan: &'p Plan,
    bags: BTreeMap<NodeId, Bag<'a>>,
}

/// When a machine's main class halts, and what the machine does then.
struct Ending {
    /// The condition under which the main class has halted after an event.
    halted: Expr,
    /// The statement that the machine then executes.
    does: StmtKind,
}

impl<'p> SharedBags<'p, '_> {
    /// Creates an empty set of evaluated bags for `plan`.
    pub(crate) fn new(plan: &'p Plan) -> Self {
        Self { plan, bags: BTreeMap::new() }
    }
}

impl<'a> Lowering<'a> {
    /// Generates the actions of a machine whose main class is `root`, and returns them with the
    /// plan that they follow. The machine exists where `placement` holds.
    pub(crate) fn build_actions(
        &mut self,
        root: NodeId,
        placement: &Expr,
    ) -> Lowered<(Vec<ir::Action>, Plan)> {
        let mut plan = self.build_plan(root);
        collect_conjuncts(placement, &mut plan.certain);
        let mut ending = self.main_class_ending(root);
        plan.simplify_condition(&mut ending.halted, &[]);
        loop {
            (self.scope().again, self.scope().asked) = (false, BTreeMap::new());
            let triggers = (0..self.hir.messages.len() as u32).map(|id| Some(hir::MessageId(id)));
            // Messages that cannot affect the main class are handled like undeclared messages.
            let triggers = triggers.filter(|trigger| plan.concerns.is_affected_by(root, *trigger));
            let mut actions = Vec::new();
            for trigger in triggers.chain([None]) {
                // Continue after an error, which has been reported, because other actions may have
                // errors of their own.
                actions.push(self.build_action(root, trigger, &plan, &ending));
            }
            let offering = self.build_offer_action(root, placement);
            // If a state has turned out to need a bag, all actions are generated again.
            if !self.scope().again {
                let actions: Lowered<Vec<_>> = actions.into_iter().collect();
                let mut actions = actions?;
                actions.extend(offering?);
                return Ok((actions, plan));
            }
        }
    }

    /// Generates the action that handles the message `trigger`. `None` stands for all messages
    /// without an action of their own.
    fn build_action(
        &mut self,
        root: NodeId,
        trigger: Option<hir::MessageId>,
        plan: &Plan,
        ending: &Ending,
    ) -> Lowered<ir::Action> {
        self.action = ActionBuilder { at_event: true, trigger, ..ActionBuilder::default() };
        self.scope().scratch_used = 0;
        if let Some(id) = trigger {
            let ty = self.lower_type(self.hir[id].ty, &Default::default());
            let body = self.action.add_local("body", ty);
            self.action.elements.extend(self.passes.simplify.readable.then_some(body));
        }
        let mut shared = SharedBags::new(plan);
        let mut out = Block::new();
        self.evaluate_shared(None, &mut shared, &mut out)?;
        let bag = self.emit_class(root, &mut shared, &mut out)?;
        self.send_or_yield(bag, &mut out)?;
        self.emit_observations(root, &mut shared, &mut out)?;
        childless::hoist_childless_tests(&mut out, &mut self.action);
        self.emit_halt_check(ending, &mut out);
        let draft = std::mem::take(&mut self.action);
        let mut body = self.destructure_states(&draft);
        body.append(&mut out);
        let whole = Pat::Local(BODY);
        let pattern = match (draft.body.as_deref().map(tuple_pattern), trigger) {
            (_, None) => Pat::Wild,
            (None, _) => whole,
            (Some(parts), _) if ir::visit::reads_local(&body, BODY) => {
                body.insert(0, self.destructure_body(parts, &draft));
                whole
            }
            (Some(parts), _) => parts,
        };
        let trigger = trigger.map_or(Trigger::Other, |id| Trigger::Receive(ir::MessageId(id.0)));
        let guard = None;
        let key = Vec::new();
        Ok(ir::Action { trigger, pattern, guard, key, locals: draft.locals, body })
    }

    /// Returns the statements that destructure the state variables whose components the action
    /// `draft` reads.
    pub(crate) fn destructure_states(&mut self, draft: &ActionBuilder) -> Block {
        let mut block = Block::new();
        for (var, parts) in &draft.when {
            let slot = self.scope().slot(*var);
            let ty = slot.ty.clone();
            let span = slot.span;
            let value = Expr::new(ExprKind::When(*var), ty, span);
            block.push(Stmt { kind: StmtKind::Let(tuple_pattern(parts), value), span });
        }
        block
    }

    /// Returns the statement `let parts = body`, for an action that reads the message body both in
    /// parts and as a whole.
    fn destructure_body(&self, parts: Pat, draft: &ActionBuilder) -> Stmt {
        let span = self.main_span;
        let local = draft.locals.get(BODY.index());
        let ty = local.map_or(Ty::Unit, |local| local.ty.clone());
        let body = Expr::new(ExprKind::Local(BODY), ty, span);
        Stmt { kind: StmtKind::Let(parts, body), span }
    }

    /// Emits code that sends or yields each value of `bag`, the bag of the machine's main class.
    fn send_or_yield(&mut self, bag: Bag<'a>, out: &mut Block) -> Lowered<()> {
        let yields = self.scope().yields.is_some();
        let step = |group, message, span| Stmt {
            kind: StmtKind::Step { group, message, into: None },
            span,
        };
        match bag {
            // Other groups yield values, which this machine passes on. An example is `X >>= F` in
            // `((X >>= F) || Y) ? d`, if `Y` is never empty.
            Bag::Children(group, message) if self.scope().yielded.get(&group) == Some(&None) => {
                out.push(step(group, message, self.main_span));
                Ok(())
            }
            Bag::Joined(parts) => {
                parts.into_iter().try_for_each(|part| self.send_or_yield(part, out))
            }
            Bag::If(condition, yes, no) if yes.bag.has_children() || no.bag.has_children() => {
                let span = condition.span;
                let mut block = |part: Part<'a>| {
                    let mut block = part.first;
                    self.send_or_yield(*part.bag, &mut block).map(|()| block)
                };
                let kind = StmtKind::If(condition, block(yes)?, block(no)?);
                out.push(Stmt { kind, span });
                Ok(())
            }
            bag => self.emit_for_each(bag, out, &mut |this, value, out| {
                let value = this.reify_value(value, this.main_span)?;
                this.charge_expr(&value)?;
                if yields {
                    let span = value.span;
                    out.push(Stmt { kind: StmtKind::Yield(value), span });
                } else {
                    perform_instruction(value, out)
                }
                Ok(())
            }),
        }
    }

    /// Returns when the main class `root` halts, and what the machine does then. It stops, unless
    /// it must keep running to observe other classes.
    fn main_class_ending(&mut self, root: NodeId) -> Ending {
        let span = self.main_span;
        let (main, does) = match self.scope().get(root).form {
            Form::Observed(main, _, Some(ended)) => {
                (main, StmtKind::Set(ended, bool_literal(true, span)))
            }
            _ => (root, StmtKind::Stop),
        };
        Ending { halted: self.halting_condition(main, Time::After, &BTreeSet::new()), does }
    }

    /// Emits the check that ends the main class if it has halted at the event.
    fn emit_halt_check(&mut self, Ending { halted, does }: &Ending, out: &mut Block) {
        if !self.passes.death && self.scopes.len() > 1 {
            return;
        }
        let span = self.main_span;
        let stop = vec![Stmt { kind: does.clone(), span }];
        match halted.kind {
            ExprKind::Bool(false) => {}
            ExprKind::Bool(true) => out.extend(stop),
            _ => out.push(Stmt { kind: StmtKind::If(halted.clone(), stop, Block::new()), span }),
        }
    }
}

impl Bag<'_> {
    /// Whether the bag contains values that spawned machines yield directly on behalf of this
    /// machine.
    fn has_children(&self) -> bool {
        match self {
            Self::Elements(_) | Self::Dynamic(_) | Self::Option(_) | Self::Each(..) => false,
            Self::Children(..) => true,
            Self::If(_, yes, no) => yes.bag.has_children() || no.bag.has_children(),
            Self::Case(_, arms) => arms.iter().any(|(_, part)| part.bag.has_children()),
            Self::Joined(parts) => parts.iter().any(Self::has_children),
        }
    }
}
