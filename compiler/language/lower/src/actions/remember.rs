//! Classes with memory: states, and the last non-empty bag of another class.

use evc_ir::{Expr, ExprKind, Stmt, StmtKind, Ty, VarId};

use crate::actions::SharedBags;
use crate::actions::bag::Bag;
use crate::classes::NodeId;
use crate::program::value::{Deferred, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// The bag that a variable stores, or a default if it is empty.
    pub(crate) fn last(
        &mut self,
        var: VarId,
        default: Option<&Deferred<'a>>,
        ty: &Ty,
    ) -> Lowered<(Bag<'a>, Ty)> {
        let bag_ty = Ty::Bag(ty.clone().into());
        let last = Bag::Dynamic(Expr::new(ExprKind::When(var), bag_ty, self.main_span));
        let bag = match default {
            None => last,
            Some(default) => self.otherwise(last, ty, &mut Block::new(), |this, out| {
                let here = vec![this.here()];
                this.applied(default, here, out)
            })?,
        };
        Ok((bag, ty.clone()))
    }

    /// Stores a bag in a variable if the bag is not empty. Returns the bag, which the caller must
    /// use for the update to happen.
    pub(crate) fn remember(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        last: VarId,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        if bag.is_empty() {
            return Ok(bag);
        }
        let bag = self.materialize(bag, ty, out)?;
        let all = self.bag_expr(bag.clone(), ty)?;
        self.guard_with(bag, ty, &StmtKind::Set(last, all), out)
    }

    /// Updates a state variable.
    pub(crate) fn update(
        &mut self,
        var: VarId,
        transitions: &[(Deferred<'a>, NodeId)],
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let slot = self.scope().slot(var);
        let ty = slot.ty.clone();
        let span = slot.span;
        let is_bag = slot.is_bag;
        let bag_ty = Ty::Bag(ty.clone().into());
        let old = Expr::new(ExprKind::When(var), if is_bag { bag_ty } else { ty.clone() }, span);
        let mut parts = Vec::new();
        for (transition, input) in transitions {
            let weight = self.expr_weight(transition.expr);
            let of = self.scope().get(*input).ty.clone();
            let bag = self.emit(*input, shared, out)?;
            parts.push(self.bind_bag(bag, weight, &of, out, &mut |this, value, out| {
                let function = this.eval(transition.expr, &transition.env, out)?;
                let args = [this.here(), value];
                if !is_bag {
                    let args = args.into_iter().chain([Value::Dynamic(old.clone())]);
                    let new = this.apply_all(function, args, span, out)?;
                    return Ok(Bag::Elements(vec![new]));
                }
                let change = this.apply_all(function, args, span, out)?;
                let change = this.bind_once(ANONYMOUS, change, out);
                let states = Bag::Dynamic(old.clone());
                this.bind_bag(states, weight, &ty, out, &mut |this, state, out| {
                    let new = this.apply(change.clone(), state, span, out)?;
                    Ok(Bag::Elements(vec![new]))
                })
            })?);
        }
        let new = Bag::joined(parts);
        if is_bag {
            let new = self.remember(new, &ty, var, out)?;
            return self.evaluate_bag_for_faults(new, out);
        }
        if new.size().1.is_none_or(|most| most > 1) {
            // The variable must be able to hold the states of several transitions.
            self.scope().again = true;
            if let Some(slot) = self.scope().slots.get_mut(var.index()) {
                slot.is_bag = true;
            }
            return Ok(());
        }
        self.each_element(new, out, &mut |this, value, out| {
            let value = this.reify(value, span)?;
            this.charge_expr(&value)?;
            out.push(Stmt { kind: StmtKind::Set(var, value), span });
            Ok(())
        })
    }

    /// The value of a state, before or after the event.
    pub(crate) fn read(&mut self, var: VarId, at: fn(VarId) -> ExprKind) -> Bag<'a> {
        let slot = self.scope().slot(var);
        let ty = slot.ty.clone();
        let span = slot.span;
        let is_bag = slot.is_bag;
        match is_bag {
            true => Bag::Dynamic(Expr::new(at(var), Ty::Bag(ty.into()), span)),
            false => Bag::Elements(vec![Value::Dynamic(Expr::new(at(var), ty, span))]),
        }
    }
}
