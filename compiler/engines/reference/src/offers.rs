//! The actions that a process offers.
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
    /// The actions that may happen at the next event, in the order of the declarations.
    pub fn offers(&mut self) -> Result<Vec<Instruction>, Fault> {
        let reference = self.reference;
        let o = self.past.order();
        let e = self.past.len();
        let mut offers = Vec::new();
        for (class, enable) in reference.offering()?.iter().zip(&reference.program.hir.enables) {
            let id = enable.action;
            let to = self.past.loc;
            let ty = reference.program.hir[id].ty;
            for value in self.class(class, &o, e)?.iter() {
                let paces = reference.paces(enable)?;
                let body = reference.leave(value, ty, enable.span);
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

    /// Evaluates the memories on which offers depend at an event: they are updated there, even if
    /// no other class needs them.
    pub fn remember_for_offers(&mut self, e: usize) -> Result<(), Fault> {
        let o = self.past.order();
        let classes = self.reference.offering()?;
        let update = &|here: &mut Self, memory: &Class| here.class(memory, &o, e).map(drop);
        classes.iter().try_for_each(|class| self.memories(class, &o, e, update))
    }

    /// Evaluates the initial states of the memories on which offers depend, when a process is
    /// installed.
    pub fn install_for_offers(&mut self) -> Result<(), Fault> {
        let o = self.past.order();
        let loc = self.past.loc;
        let classes = self.reference.offering()?;
        let install = &|here: &mut Self, memory: &Class| here.reference.install(memory, loc);
        classes.iter().try_for_each(|class| self.memories(class, &o, 0, install))
    }

    /// Does something with each memory of a class, except in parts that have halted at an event.
    fn memories(
        &mut self,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
        act: &dyn Fn(&mut Self, &Class) -> Result<(), Fault>,
    ) -> Result<(), Fault> {
        if self.halted(class, o, e)? {
            return Ok(());
        }
        let mut all =
            |parts: &[Part]| parts.iter().try_for_each(|part| self.memories(part, o, e, act));
        match &class.form {
            Form::State(..) | Form::Prior(_) => act(self, class),
            Form::Compose(_, inputs) | Form::ComposeBags(_, inputs) => all(inputs),
            Form::Parallel(x, y) | Form::Otherwise(x, y) => {
                self.memories(x, o, e, act)?;
                self.memories(y, o, e, act)
            }
            Form::Default(x, _) => self.memories(x, o, e, act),
            Form::At(x, _) => self.memories(&*self.reference.there(x, class)?, o, e, act),
            Form::OnLoc(inner) => {
                self.memories(&*self.reference.on_loc(inner, class, o.loc)?, o, e, act)
            }
            Form::Null => Ok(()),
            _ => panic!("type checking refuses other classes behind `from`"),
        }
    }
}

impl Reference {
    /// The classes that offer actions, in the order of their declarations.
    pub(crate) fn offering(&self) -> Result<Arc<[Part]>, Fault> {
        let enables = &self.program.hir.enables;
        let evaluate =
            || enables.iter().map(|it| self.eval_class(&it.class, &Env::default())).collect();
        self.program.offering.get_or_init(evaluate).clone()
    }

    /// How long an action waits after it has become possible, in milliseconds; for a range, both
    /// ends.
    fn paces(&self, enable: &Enable) -> Result<Vec<u64>, Fault> {
        match &enable.after[..] {
            [] => Ok(vec![0]),
            paces => paces.iter().map(|pace| self.pace(pace)).collect(),
        }
    }

    fn pace(&self, after: &Expr) -> Result<u64, Fault> {
        let delay = self.eval(after, &Env::default())?.as_int();
        let delay = delay.ok_or_else(|| self.ill_typed(after.span))?;
        u64::try_from(delay).map_err(|_| self.fault(FaultKind::NegativeDelay(delay), after.span))
    }
}
