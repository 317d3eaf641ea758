//! Computes the actions that a process offers, that is, the actions that are enabled.
//!
//! `a'base observes v @ e` implies that the class `X` of an `enable a from X` observes `v` at `e`.
//! `X` depends only on the events before `e`, so it can be evaluated before `e` has happened, and
//! even before it is known what `e` will be.

use std::sync::Arc;

use evc_hir::{Enable, Expr};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, FaultKind};

use crate::meaning::{Class, Env, Form, Part};
use crate::past::{Here, Order};
use crate::{Instruction, Reference};

impl Here<'_> {
    /// Returns the actions that may happen at the next event, in the order of their declarations.
    pub fn offers(&mut self) -> Result<Vec<Instruction>, Fault> {
        let reference = self.reference;
        let o = self.past.full_order();
        let e = self.past.len();
        let mut offers = Vec::new();
        for (class, enable) in
            reference.offering_classes()?.iter().zip(&reference.program.hir.enables)
        {
            let id = enable.action;
            let to = self.past.loc;
            let ty = reference.program.hir[id].ty;
            for value in self.class_values(class, &o, e)?.iter() {
                let paces = reference.action_delays(enable)?;
                let body = reference.export_value(value, ty, enable.span);
                let body = body.ok_or_else(|| reference.ill_typed(enable.span))?;
                let header = reference.header(id).clone();
                let content = Msg { header, body, authentic: false };
                for delay_ms in paces {
                    let content = content.clone();
                    offers.push(Instruction { delay_ms, to, message: id, content });
                }
            }
        }
        Ok(offers)
    }

    /// Evaluates at event `e` the states on which offers depend, so that they are updated even if
    /// no other class needs them.
    pub fn update_offer_states(&mut self, e: usize) -> Result<(), Fault> {
        let o = self.past.full_order();
        let classes = self.reference.offering_classes()?;
        let update = &|here: &mut Self, memory: &Class| here.class_values(memory, &o, e).map(drop);
        classes.iter().try_for_each(|class| self.for_each_memory(class, &o, e, update))
    }

    /// Evaluates the initial values of the states on which offers depend, when a process is
    /// installed.
    pub fn check_initial_offer_states(&mut self) -> Result<(), Fault> {
        let o = self.past.full_order();
        let loc = self.past.loc;
        let classes = self.reference.offering_classes()?;
        let install =
            &|here: &mut Self, memory: &Class| here.reference.check_initial_states(memory, loc);
        classes.iter().try_for_each(|class| self.for_each_memory(class, &o, 0, install))
    }

    /// Calls `act` on each `State`, `Memory` or `Prior` in `class`, except in parts that have
    /// halted before event `e`.
    fn for_each_memory(
        &mut self,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
        act: &dyn Fn(&mut Self, &Class) -> Result<(), Fault>,
    ) -> Result<(), Fault> {
        if self.has_halted(class, o, e)? {
            return Ok(());
        }
        let mut all = |parts: &[Part]| {
            parts.iter().try_for_each(|part| self.for_each_memory(part, o, e, act))
        };
        match &class.form {
            Form::State(..) | Form::Prior(_) => act(self, class),
            Form::Compose(_, inputs) | Form::ComposeBags(_, inputs) => all(inputs),
            Form::Parallel(x, y) | Form::Otherwise(x, y) => {
                self.for_each_memory(x, o, e, act)?;
                self.for_each_memory(y, o, e, act)
            }
            Form::Default(x, _) => self.for_each_memory(x, o, e, act),
            Form::At(x, _) => {
                self.for_each_memory(&*self.reference.inner_class(x, class)?, o, e, act)
            }
            Form::OnLoc(inner) => self.for_each_memory(
                &*self.reference.class_for_location(inner, class, o.loc)?,
                o,
                e,
                act,
            ),
            Form::Null => Ok(()),
            _ => panic!("type checking refuses other classes behind `from`"),
        }
    }
}

impl Reference {
    /// Returns the class of each `enable`, in the order of their declarations.
    pub(crate) fn offering_classes(&self) -> Result<Arc<[Part]>, Fault> {
        let enables = &self.program.hir.enables;
        let evaluate =
            || enables.iter().map(|it| self.eval_class(&it.class, &Env::default())).collect();
        self.program.offering.get_or_init(evaluate).clone()
    }

    /// Returns the delay of `enable` in milliseconds: how long its action waits after becoming
    /// possible. For a range, returns both ends.
    fn action_delays(&self, enable: &Enable) -> Result<Vec<u64>, Fault> {
        match &enable.after[..] {
            [] => Ok(vec![0]),
            paces => paces.iter().map(|pace| self.eval_delay(pace)).collect(),
        }
    }

    /// Evaluates the delay `after`, in milliseconds. A negative delay is a run-time error.
    fn eval_delay(&self, after: &Expr) -> Result<u64, Fault> {
        let delay = self.eval(after, &Env::default())?.as_int();
        let delay = delay.ok_or_else(|| self.ill_typed(after.span))?;
        u64::try_from(delay).map_err(|_| self.fault_at(FaultKind::NegativeDelay(delay), after.span))
    }
}
