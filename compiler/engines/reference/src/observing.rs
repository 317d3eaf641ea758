//! A process together with observed classes, for the confirmation of a compiled program.
//!
//! A search reads the values of classes from its compiled processes, so these values have to be
//! confirmed like the messages that the processes send.

use std::sync::Arc;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, StateKind};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc, Value};

use crate::meaning::{Bag, Env, Form, Part};
use crate::past::{Here, Past};
use crate::{Instruction, Reference, stack};

/// The work of copying and updating one stored result of a class, in evaluated expressions.
const WORK_OF_RESULT: u64 = 8;

/// A class that is evaluated at each event.
#[derive(Clone, Debug)]
pub struct ObservedClass {
    class: Part,
    /// The type of its values.
    ty: TyId,
    span: Span,
    /// Whether its value before the event is observed. Only a `State` has one.
    before: bool,
}

/// The events of a location, with the main class and the observed classes evaluated at each.
#[derive(Clone, Debug)]
pub struct Observing {
    reference: Reference,
    classes: Arc<[ObservedClass]>,
    past: Past,
}

/// The result of an event.
#[derive(Clone, Debug)]
pub struct Produced {
    /// The values of the main class.
    pub instructions: Vec<Instruction>,
    /// The values of each observed class; `None` if the class has no value before an event.
    pub values: Vec<Option<Vec<Value>>>,
}

/// The number of expressions that may still be evaluated. An evaluation that needs more faults.
#[derive(Clone, Copy, Debug)]
pub struct Fuel(pub u64);

impl Fuel {
    /// Whether none is left. The last fault may then have no other cause.
    pub fn is_spent(self) -> bool {
        self.0 == 0
    }

    /// Takes the fuel of an evaluation, which must run on a stack of the evaluator.
    pub(crate) fn burn<T>(&mut self, past_size: usize, evaluate: impl FnOnce() -> T) -> T {
        stack::allow(self.0);
        stack::spend(past_size as u64 * WORK_OF_RESULT);
        let result = evaluate();
        self.0 = stack::allowed();
        result
    }
}

impl Reference {
    /// The class of an expression without variables, which must live as long as the specification.
    ///
    /// # Errors
    /// The fault of the expression.
    ///
    /// # Panics
    /// If the expression is not a class.
    pub fn observed_class(&self, expr: &Expr, before: bool) -> Result<ObservedClass, Fault> {
        let View::Con(Con::Class, [ty]) = self.program.hir.types.view(expr.ty) else {
            panic!("only classes are observed");
        };
        let class = stack::ample(|| self.eval_class(expr, &Env::default()))?;
        Ok(ObservedClass { class, ty: *ty, span: expr.span, before })
    }
}

impl Observing {
    /// A location before its first event.
    ///
    /// # Errors
    /// A fault while the locations of the classes or their initial states are computed.
    pub fn at(
        reference: &Reference,
        loc: Loc,
        classes: Arc<[ObservedClass]>,
    ) -> Result<Self, Fault> {
        let mut past = Past::new(loc);
        past.halted = past.install(reference)?;
        Ok(Self { reference: reference.clone(), classes, past })
    }

    /// Adds an event.
    ///
    /// # Errors
    /// A fault of the main class or of an observed one. The event then has no effect.
    pub fn receive(&mut self, msg: Msg, fuel: &mut Fuel) -> Result<Produced, Fault> {
        let Self { reference, classes, past } = self;
        let evaluate = |here: &mut Here<'_>, e| {
            fuel.burn(here.past.size(), || {
                let (instructions, halted) = here.receive(e)?;
                let values = classes.iter().map(|class| here.values(class, e));
                Ok((Produced { instructions, values: values.collect::<Result<_, _>>()? }, halted))
            })
        };
        let (produced, halted) = past.event(reference, msg, evaluate)?;
        past.halted = halted;
        Ok(produced)
    }

    /// The actions that may happen at the next event.
    ///
    /// # Errors
    /// A fault while they are computed.
    pub fn offers(&self, fuel: &mut Fuel) -> Result<Vec<Instruction>, Fault> {
        let reference = &self.reference;
        if self.past.halted || reference.hir().enables.is_empty() {
            return Ok(Vec::new());
        }
        // Computing offers stores results in the past, so it needs a clone.
        let past = &mut self.past.clone();
        stack::ample_at(past.loc, || fuel.burn(past.size(), || Here { reference, past }.offers()))
    }

    /// Whether the main class will never produce again, or there is no process.
    pub fn halted(&self) -> bool {
        self.past.halted
    }
}

impl Here<'_> {
    /// The values of an observed class at an event.
    pub(crate) fn values(
        &mut self,
        observed: &ObservedClass,
        e: usize,
    ) -> Result<Option<Vec<Value>>, Fault> {
        let ObservedClass { class, before, .. } = observed;
        let order = self.past.order();
        let after = self.class(class, &order, e)?;
        let bag = match &class.form {
            _ if !before => after,
            Form::State(StateKind::State, state) => self.before(state, class, &order, e)?,
            _ => return Ok(None),
        };
        self.left(observed, &bag).map(Some)
    }

    /// The states of a `State` or a `Memory` after an event, or before the first one.
    pub(crate) fn states(
        &mut self,
        machine: &ObservedClass,
        e: Option<usize>,
    ) -> Result<Vec<Value>, Fault> {
        let class = &machine.class;
        let Form::State(_, state) = &class.form else { panic!("a machine has a state") };
        let order = self.past.order();
        let states = match e {
            Some(e) => self.after(state, class, &order, e)?,
            None => self.before(state, class, &order, 0)?,
        };
        self.left(machine, &states)
    }

    fn left(
        &self,
        ObservedClass { ty, span, .. }: &ObservedClass,
        bag: &Bag,
    ) -> Result<Vec<Value>, Fault> {
        let reference = self.reference;
        let value = |meaning| {
            reference.leave(meaning, *ty, *span).ok_or_else(|| reference.ill_typed(*span))
        };
        bag.iter().map(value).collect()
    }
}
