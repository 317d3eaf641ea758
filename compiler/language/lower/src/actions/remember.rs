//! Generates the code for classes with memory: states, and classes that store the last non-empty
//! bag of another class.

use evc_hir::Reset;
use evc_ir::{Expr, ExprKind, Stmt, StmtKind, Ty, VarId};

use crate::actions::SharedBags;
use crate::actions::bag::Bag;
use crate::classes::{Form, NodeId};
use crate::program::value::{Deferred, Env, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Returns the bag that `var` stored before the event, or the result of `default` if that bag
    /// is empty. Also returns the element type `ty`.
    pub(crate) fn read_last_bag(
        &mut self,
        var: VarId,
        default: Option<&Deferred<'a>>,
        ty: &Ty,
    ) -> Lowered<(Bag<'a>, Ty)> {
        let bag_ty = Ty::Bag(ty.clone().into());
        let last = Bag::Dynamic(Expr::new(ExprKind::When(var), bag_ty, self.main_span));
        let bag = match default {
            None => last,
            Some(default) => self.bag_or_default(last, ty, &mut Block::new(), |this, out| {
                let here = vec![this.self_location()];
                this.apply_bag_function(default, here, out)
            })?,
        };
        Ok((bag, ty.clone()))
    }

    /// Stores `bag` in the variable `last` if the bag is not empty. Returns the bag, which the
    /// caller must use for the update to happen.
    pub(crate) fn store_if_nonempty(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        last: VarId,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        if bag.is_empty() {
            return Ok(bag);
        }
        let bag = self.materialize_bag(bag, ty, out)?;
        let all = self.bag_to_expr(bag.clone(), ty)?;
        self.emit_if_nonempty(bag, ty, &StmtKind::Set(last, all), out)
    }

    /// Emits the code that applies `transitions` to the state variable `var`. If the state can have
    /// several values, marks the variable as a bag and requests that the actions be generated
    /// again.
    pub(crate) fn emit_state_update(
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
        let stored = self.read_state(var, ExprKind::When);
        let mut parts = Vec::new();
        for (transition, input) in transitions {
            let of = self.scope().get(*input).ty.clone();
            let bag = self.emit_class(*input, shared, out)?;
            let weight = if bag.is_empty() { 0 } else { self.expr_weight(transition.expr) };
            parts.push(self.flat_map_bag(bag, weight, &of, out, &mut |this, value, out| {
                let function = this.eval(transition.expr, &transition.env, out)?;
                let args = [this.self_location(), value];
                let states = this.apply_pending_reset(var, stored.clone(), out)?;
                if let Bag::Elements(only) = states {
                    let args = args.into_iter().chain(only);
                    let new = this.apply_to_args(function, args, span, out)?;
                    return Ok(Bag::Elements(vec![new]));
                }
                let change = this.apply_to_args(function, args, span, out)?;
                let change = this.bind_once(ANONYMOUS, change, out);
                this.flat_map_bag(states, weight, &ty, out, &mut |this, state, out| {
                    let new = this.apply_function(change.clone(), state, span, out)?;
                    Ok(Bag::Elements(vec![new]))
                })
            })?);
        }
        // The result of the reset stays if no transition fires.
        let mut reset = self.pending_reset(var);
        if reset.is_some() && self.handles_current_message(transitions) {
            reset = None;
        }
        let may_fire = parts.iter().any(|part| part.size_bounds().1 != Some(0));
        let mut is_stored_as_bag = false;
        let new = match reset {
            None => Bag::union_of(parts),
            Some(_) if !may_fire => {
                parts.push(self.apply_pending_reset(var, stored, out)?);
                Bag::union_of(parts)
            }
            Some((reset, _)) => {
                is_stored_as_bag = self.passes.stored_layout && reset.counts_in_layout;
                // The stored layout also includes the scratch variables that a union of bags needs.
                let fired =
                    if is_stored_as_bag { Bag::Joined(parts) } else { Bag::union_of(parts) };
                self.bag_or_default(fired, &ty, out, |this, out| {
                    this.apply_pending_reset(var, stored, out)
                })?
            }
        };
        if is_bag {
            let new = self.store_if_nonempty(new, &ty, var, out)?;
            return self.evaluate_bag_for_faults(new, out);
        }
        if is_stored_as_bag || new.size_bounds().1.is_none_or(|most| most > 1) {
            // The variable must be able to hold the states of several transitions.
            self.scope().again = true;
            if let Some(slot) = self.scope().slots.get_mut(var.index()) {
                slot.is_bag = true;
            }
            return Ok(());
        }
        self.emit_for_each(new, out, &mut |this, value, out| {
            let value = this.reify_value(value, span)?;
            this.charge_expr(&value)?;
            out.push(Stmt { kind: StmtKind::Set(var, value), span });
            Ok(())
        })
    }

    /// Returns whether the input of one of `transitions` is the base class of the current message.
    fn handles_current_message(&mut self, transitions: &[(Deferred<'a>, NodeId)]) -> bool {
        let trigger = self.action.trigger;
        transitions.iter().any(|(_, input)| {
            matches!(self.scope().get(*input).form, Form::Base(id, false) if Some(id) == trigger)
        })
    }

    /// Returns the reset of `var`, if the variable is volatile and the current event is a restart.
    fn pending_reset(&mut self, var: VarId) -> Option<(&'a Reset, Env<'a>)> {
        let trigger = self.action.trigger;
        self.scope()
            .resets
            .get(&var)
            .filter(|(reset, _)| Some(reset.restart_message()) == trigger)
            .cloned()
    }

    /// Applies the reset of `var` to the states in `stored` if the current event is a restart.
    /// Otherwise returns `stored` unchanged.
    pub(crate) fn apply_pending_reset(
        &mut self,
        var: VarId,
        stored: Bag<'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let Some((Reset { function, .. }, env)) = self.pending_reset(var) else {
            return Ok(stored);
        };
        let slot = self.scope().slot(var);
        let ty = slot.ty.clone();
        let span = slot.span;
        let weight = self.expr_weight(function);
        self.flat_map_bag(stored, weight, &ty, out, &mut |this, state, out| {
            let function = this.eval(function, &env, out)?;
            let args = [this.self_location(), state];
            Ok(Bag::Elements(vec![this.apply_to_args(function, args, span, out)?]))
        })
    }

    /// Returns the value of the state variable `var` as a bag. `at` is `ExprKind::When` for the
    /// value before the event, or `ExprKind::After`.
    pub(crate) fn read_state(&mut self, var: VarId, at: fn(VarId) -> ExprKind) -> Bag<'a> {
        let slot = self.scope().slot(var);
        let ty = slot.ty.clone();
        let span = slot.span;
        let is_bag = slot.is_bag;
        if is_bag {
            Bag::Dynamic(Expr::new(at(var), Ty::Bag(ty.into()), span))
        } else {
            Bag::Elements(vec![Value::Dynamic(Expr::new(at(var), ty, span))])
        }
    }
}
