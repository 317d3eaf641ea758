//! Generates classes that spawn machines.

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Stmt, StmtKind, Ty, VarId};

use crate::actions::SharedBags;
use crate::actions::bag::{Bag, Part};
use crate::classes::{Form, NodeId};
use crate::conditions::{both, is, not, truth};
use crate::machine::Spawner;
use crate::program::builder::BODY;
use crate::program::value::{Closure, Deferred, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// The bag of a class that spawns machines.
    pub(crate) fn spawning(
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
                let bag = self.emit(*source, shared, out)?;
                self.each_element(bag, out, &mut |this, value, out| {
                    let value = this.bind_once(ANONYMOUS, value, out);
                    let applied = this.eval(function.expr, &function.env, out)?;
                    let span = this.at(function.expr.span);
                    let class = this.apply(applied, value, span, out)?;
                    this.spawn(class, &spawner, span, out)
                })?;
                Ok(Bag::Children(*group, None))
            }
            Form::Choice(class, group) => {
                yields(self, *group, &ty);
                let mut block = Block::new();
                let class = Value::Class(class.clone().into());
                self.spawn(class, &spawner(*group, false), self.main_span, &mut block)?;
                self.at_first(block, out);
                Ok(Bag::Children(*group, None))
            }
            Form::Recursive(closure, value, [copies, starters]) => {
                let from = match &closure.code.kind {
                    hir::ExprKind::ClassRec(pat, ..) => self.ty(pat.ty, &closure.env),
                    _ => Ty::Unit,
                };
                yields(self, *copies, &ty);
                self.scope().yielded.entry(*starters).or_insert(Some(from));
                let [all, next] = [spawner(*copies, false), spawner(*starters, true)];
                let mut block = Block::new();
                self.spawn_copy(closure, value.clone(), [&all, &next], &mut block)?;
                self.at_first(block, out);
                let started = Bag::Children(*starters, None);
                self.each_element(started, out, &mut |this, value, out| {
                    this.spawn_copy(closure, value, [&all, &next], out)
                })?;
                // New machines handle the event, too, and yield nothing at it.
                self.evaluate_bag_for_faults(Bag::Children(*starters, None), out)?;
                Ok(Bag::Children(*copies, None))
            }
            Form::Simulated(class, at, header, (group, opened)) => {
                yields(self, *group, &ty);
                self.simulated(class, at, header, *group, *opened, out)
            }
            _ => panic!("only these forms spawn machines"),
        }
    }

    /// Runs a block only at the first event of the machine.
    fn at_first(&mut self, block: Block, out: &mut Block) {
        let span = self.main_span;
        out.push(Stmt { kind: StmtKind::If(self.first(), block, Block::new()), span });
    }

    /// Spawns the machines for `X[v]` and `Y[v]` of a recursive class.
    fn spawn_copy(
        &mut self,
        closure: &Closure<'a>,
        value: Value<'a>,
        [all, next]: [&Spawner; 2],
        out: &mut Block,
    ) -> Lowered<()> {
        let hir::ExprKind::ClassRec(pat, x, y) = &closure.code.kind else {
            return Err(self.mistaken(closure.code.span, "this recursive class"));
        };
        let mut env = closure.env.clone();
        let value = self.bind_once(ANONYMOUS, value, out);
        self.bind(pat, value, &mut env, out)?;
        for (class, spawner) in [(&**x, all), (&**y, next)] {
            let value = self.eval(class, &env, out)?;
            self.spawn(value, spawner, class.span, out)?;
        }
        Ok(())
    }

    /// `Local(X, l, h)`: messages with the header `h` for `l` are passed to a machine that
    /// simulates `X` at that location.
    pub(crate) fn simulated(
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
        let body_ty = self.ty(self.hir[trigger].ty, &Default::default());
        if body_ty != carried {
            return Ok(Bag::EMPTY);
        }
        let received = self.header_expr(trigger)?;
        let fits = match (&received.kind, &header.kind) {
            (ExprKind::List(a), ExprKind::List(b)) => {
                let same = a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.is_same(b));
                truth(same, span)
            }
            _ => {
                let kind =
                    ExprKind::Binary(ir::Binary::Equal, received.into(), header.clone().into());
                Expr::new(kind, Ty::Bool, span)
            }
        };
        if is(&fits, false) {
            return Ok(Bag::EMPTY);
        }
        let body = Expr::new(ExprKind::Local(BODY), body_ty, span);
        let mut parts = self.split(body, &[], out).into_iter();
        let (Some(Value::Dynamic(to)), Some(Value::Dynamic(message))) =
            (parts.next(), parts.next())
        else {
            return Err(self.mistaken(span, "this message"));
        };
        let kind = ExprKind::Binary(ir::Binary::Equal, to.into(), at.clone().into());
        let here = both(fits, Expr::new(kind, Ty::Bool, span));
        let mut first = Block::new();
        let mut block = Block::new();
        let spawner = Spawner { group, at: Some(at.clone()), skips: false };
        let class = self.eval(class.expr, &class.env, &mut block)?;
        self.spawn(class, &spawner, span, &mut block)?;
        let set = StmtKind::Set(opened, truth(true, span));
        block.push(Stmt { kind: set, span });
        let closed = not(Expr::new(ExprKind::When(opened), Ty::Bool, span));
        first.push(Stmt { kind: StmtKind::If(closed, block, Block::new()), span });
        let bag = Bag::Children(group, Some(message));
        Ok(Bag::If(here, Part::new(first, bag), Part::none()))
    }
}
