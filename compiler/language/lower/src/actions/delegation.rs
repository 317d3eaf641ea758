//! Generates the code for classes that spawn machines.

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Stmt, StmtKind, Ty, VarId};

use crate::actions::SharedBags;
use crate::actions::bag::{Bag, Part};
use crate::classes::{Form, NodeId};
use crate::conditions::{bool_literal, conjoin, is_bool_literal, not};
use crate::machine::Spawner;
use crate::program::builder::BODY;
use crate::program::value::{Closure, Deferred, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Emits the code for the class `id`, whose `form` spawns machines, and returns the values that
    /// the machines yield.
    pub(crate) fn emit_spawning_class(
        &mut self,
        id: NodeId,
        form: &Form<'a>,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let spawner = |group, skips| Spawner { group, at: None, skips };
        let ty = self.scope().get(id).ty.clone();
        let yields = |this: &mut Self, group, ty: &Ty| {
            let is_own = shared.plan.own.contains(&id);
            this.scope().yielded.entry(group).or_insert_with(|| (!is_own).then(|| ty.clone()));
        };
        match form {
            Form::Delegate(source, function, group) => {
                yields(self, *group, &ty);
                let spawner = spawner(*group, false);
                let bag = self.emit_class(*source, shared, out)?;
                self.emit_for_each(bag, out, &mut |this, value, out| {
                    let value = this.bind_once(ANONYMOUS, value, out);
                    let applied = this.eval(function.expr, &function.env, out)?;
                    let span = this.runtime_error_span(function.expr.span);
                    let class = this.apply_function(applied, value, span, out)?;
                    this.spawn_class(class, &spawner, span, out)
                })?;
                Ok(Bag::Children(*group, None))
            }
            Form::Choice(class, group) => {
                yields(self, *group, &ty);
                let mut block = Block::new();
                let class = Value::Class(class.clone().into());
                self.spawn_class(class, &spawner(*group, false), self.main_span, &mut block)?;
                self.emit_at_first_event(block, out);
                Ok(Bag::Children(*group, None))
            }
            Form::Recursive(closure, value, [copies, starters]) => {
                let from = match &closure.code.kind {
                    hir::ExprKind::ClassRec(pat, ..) => self.lower_type(pat.ty, &closure.env),
                    _ => Ty::Unit,
                };
                yields(self, *copies, &ty);
                self.scope().yielded.entry(*starters).or_insert(Some(from));
                let [all, next] = [spawner(*copies, false), spawner(*starters, true)];
                let mut block = Block::new();
                self.spawn_recursive_copy(closure, value.clone(), [&all, &next], &mut block)?;
                self.emit_at_first_event(block, out);
                let started = Bag::Children(*starters, None);
                self.emit_for_each(started, out, &mut |this, value, out| {
                    this.spawn_recursive_copy(closure, value, [&all, &next], out)
                })?;
                // New machines handle the event, too, and yield nothing at it.
                self.evaluate_bag_for_faults(Bag::Children(*starters, None), out)?;
                Ok(Bag::Children(*copies, None))
            }
            Form::Simulated(class, at, header, (group, opened)) => {
                yields(self, *group, &ty);
                self.emit_simulated(class, at, header, *group, *opened, out)
            }
            _ => panic!("only these forms spawn machines"),
        }
    }

    /// Emits `block` so that it runs only at the first event of the machine.
    fn emit_at_first_event(&mut self, block: Block, out: &mut Block) {
        let span = self.main_span;
        out.push(Stmt { kind: StmtKind::If(self.first_event_test(), block, Block::new()), span });
    }

    /// Spawns the machines for `X[v]` and `Y[v]` of the recursive class
    /// `classrec F p = X || Y >>= F`, where `v` is `value`.
    fn spawn_recursive_copy(
        &mut self,
        closure: &Closure<'a>,
        value: Value<'a>,
        [all, next]: [&Spawner; 2],
        out: &mut Block,
    ) -> Lowered<()> {
        let hir::ExprKind::ClassRec(pat, x, y) = &closure.code.kind else {
            return Err(self.report_unsupported(closure.code.span, "this recursive class"));
        };
        let mut env = closure.env.clone();
        let value = self.bind_once(ANONYMOUS, value, out);
        self.bind_pattern(pat, value, &mut env, out)?;
        for (class, spawner) in [(&**x, all), (&**y, next)] {
            let value = self.eval(class, &env, out)?;
            self.spawn_class(value, spawner, class.span, out)?;
        }
        Ok(())
    }

    /// Emits `Local(X, l, h)`, which passes the messages for `l` with the header `h` to a machine
    /// that simulates `X` at that location. The first such message spawns the machine.
    pub(crate) fn emit_simulated(
        &mut self,
        class: &Deferred<'a>,
        at: &Expr,
        header: &Expr,
        group: ir::GroupId,
        opened: VarId,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let span = class.expr.span;
        let Some(trigger) = self.action.trigger else { return Ok(Bag::EMPTY) };
        let carried = Ty::Tuple([Ty::Loc, Ty::Msg].into());
        let body_ty = self.lower_type(self.hir[trigger].ty, &Default::default());
        if body_ty != carried {
            return Ok(Bag::EMPTY);
        }
        let received = self.header_expr(trigger)?;
        let fits = match (&received.kind, &header.kind) {
            (ExprKind::List(a), ExprKind::List(b)) => {
                let same = a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.is_same(b));
                bool_literal(same, span)
            }
            _ => {
                let kind =
                    ExprKind::Binary(ir::Binary::Equal, received.into(), header.clone().into());
                Expr::new(kind, Ty::Bool, span)
            }
        };
        if is_bool_literal(&fits, false) {
            return Ok(Bag::EMPTY);
        }
        let body = Expr::new(ExprKind::Local(BODY), body_ty, span);
        let mut parts = self.destructure(body, &[], out).into_iter();
        let (Some(Value::Dynamic(to)), Some(Value::Dynamic(message))) =
            (parts.next(), parts.next())
        else {
            return Err(self.report_unsupported(span, "this message"));
        };
        let kind = ExprKind::Binary(ir::Binary::Equal, to.into(), at.clone().into());
        let here = conjoin(fits, Expr::new(kind, Ty::Bool, span));
        let mut first = Block::new();
        let mut block = Block::new();
        let spawner = Spawner { group, at: Some(at.clone()), skips: false };
        let class = self.eval(class.expr, &class.env, &mut block)?;
        self.spawn_class(class, &spawner, span, &mut block)?;
        let set = StmtKind::Set(opened, bool_literal(true, span));
        block.push(Stmt { kind: set, span });
        let closed = not(Expr::new(ExprKind::When(opened), Ty::Bool, span));
        first.push(Stmt { kind: StmtKind::If(closed, block, Block::new()), span });
        let bag = Bag::Children(group, Some(message));
        Ok(Bag::If(here, Part::new(first, bag), Part::empty()))
    }
}
