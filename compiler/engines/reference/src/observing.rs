//! Runs a process and evaluates further classes at each event, to cross-check a compiled program.
//!
//! A search reads the values of classes from its compiled processes, so these values must be
//! cross-checked just like the messages that the processes send.

use std::sync::Arc;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, StateKind};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc, Value};

use crate::meaning::{Bag, Env, Form, Part};
use crate::past::{Here, Past};
use crate::{Instruction, Reference, stack};

/// The cost of copying and updating one memoized result of a class, counted in evaluated
/// expressions.
const WORK_OF_RESULT: u64 = 8;

/// A class that is evaluated at each event.
#[derive(Clone, Debug)]
pub struct ObservedClass {
    class: Part,
    /// The type of its values.
    ty: TyId,
    span: Span,
    /// Whether the value before the event is observed. Only a `State` has such a value.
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
    /// The values of each observed class, or `None` if its value before the event is requested and
    /// it is not a `State`.
    pub values: Vec<Option<Vec<Value>>>,
}

/// The number of expressions that may still be evaluated. An evaluation that needs more fails with
/// a run-time error.
#[derive(Clone, Copy, Debug)]
pub struct Fuel(pub u64);

impl Fuel {
    /// Returns whether no fuel is left. If so, the last run-time error may be due only to that.
    pub fn is_spent(self) -> bool {
        self.0 == 0
    }

    /// Runs `evaluate` with this fuel as its work limit, and deducts the work done and a charge for
    /// `past_size` memoized results. Must be called on one of the evaluator's stacks.
    pub(crate) fn run_metered<T>(&mut self, past_size: usize, evaluate: impl FnOnce() -> T) -> T {
        stack::set_work_limit(self.0);
        stack::spend_work(past_size as u64 * WORK_OF_RESULT);
        let result = evaluate();
        self.0 = stack::remaining_work();
        result
    }
}

impl Reference {
    /// Evaluates the closed class expression `expr`, which must live as long as the specification.
    /// If `before` is set, the class's value before each event is observed.
    ///
    /// # Errors
    /// If evaluating `expr` fails.
    ///
    /// # Panics
    /// If the expression is not a class.
    pub fn observed_class(&self, expr: &Expr, before: bool) -> Result<ObservedClass, Fault> {
        let View::Con(Con::Class, [ty]) = self.program.hir.types.view(expr.ty) else {
            panic!("only classes are observed");
        };
        let class = stack::with_large_stack(|| self.eval_class(expr, &Env::default()))?;
        Ok(ObservedClass { class, ty: *ty, span: expr.span, before })
    }
}

impl Observing {
    /// Creates the process at `loc`, before its first event, which also observes `classes`.
    ///
    /// # Errors
    /// If computing the locations of the classes or their initial states fails.
    pub fn new(
        reference: &Reference,
        loc: Loc,
        classes: Arc<[ObservedClass]>,
    ) -> Result<Self, Fault> {
        let mut past = Past::new(loc);
        past.halted = past.install_and_check_absent(reference)?;
        Ok(Self { reference: reference.clone(), classes, past })
    }

    /// Handles `msg` as the next event, and returns the values of the main class and of the
    /// observed classes.
    ///
    /// # Errors
    /// If the main class or an observed class fails. The event then has no effect.
    pub fn receive(&mut self, msg: Msg, fuel: &mut Fuel) -> Result<Produced, Fault> {
        let Self { reference, classes, past } = self;
        let evaluate = |here: &mut Here<'_>, e| {
            fuel.run_metered(here.past.memo_size(), || {
                let (instructions, halted) = here.eval_event(e)?;
                let values = classes.iter().map(|class| here.observed_values(class, e));
                Ok((Produced { instructions, values: values.collect::<Result<_, _>>()? }, halted))
            })
        };
        let (produced, halted) = past.try_add_event(reference, msg, evaluate)?;
        past.halted = halted;
        Ok(produced)
    }

    /// The actions that may happen at the next event.
    ///
    /// # Errors
    /// If computing the actions fails.
    pub fn offers(&self, fuel: &mut Fuel) -> Result<Vec<Instruction>, Fault> {
        let reference = &self.reference;
        if self.past.halted || reference.hir().enables.is_empty() {
            return Ok(Vec::new());
        }
        // Computing offers memoizes results in the history, so it works on a clone.
        let past = &mut self.past.clone();
        stack::with_large_stack_at(past.loc, || {
            fuel.run_metered(past.memo_size(), || Here { reference, past }.offers())
        })
    }

    /// Whether the main class will never produce again, or there is no process.
    pub fn has_halted(&self) -> bool {
        self.past.halted
    }
}

impl Here<'_> {
    /// Returns the values of the `observed` class at event `e`. Returns `None` if its value before
    /// the event is requested and it is not a `State`.
    pub(crate) fn observed_values(
        &mut self,
        observed: &ObservedClass,
        e: usize,
    ) -> Result<Option<Vec<Value>>, Fault> {
        let ObservedClass { class, before, .. } = observed;
        let order = self.past.full_order();
        let after = self.class_values(class, &order, e)?;
        let bag = match &class.form {
            _ if !before => after,
            Form::State(StateKind::State, state) => self.states_before(state, class, &order, e)?,
            _ => return Ok(None),
        };
        self.export_bag(observed, &bag).map(Some)
    }

    /// Returns the states of `machine`, a `State` or `Memory`, after event `e`, or before the first
    /// event if `e` is `None`.
    pub(crate) fn machine_states(
        &mut self,
        machine: &ObservedClass,
        e: Option<usize>,
    ) -> Result<Vec<Value>, Fault> {
        let class = &machine.class;
        let Form::State(_, state) = &class.form else { panic!("a machine has a state") };
        let order = self.past.full_order();
        let states = match e {
            Some(e) => self.states_after(state, class, &order, e)?,
            None => self.states_before(state, class, &order, 0)?,
        };
        self.export_bag(machine, &states)
    }

    /// Converts `bag`, which an observed class has produced, to external values.
    fn export_bag(
        &self,
        ObservedClass { ty, span, .. }: &ObservedClass,
        bag: &Bag,
    ) -> Result<Vec<Value>, Fault> {
        let reference = self.reference;
        let value = |meaning| {
            reference.export_value(meaning, *ty, *span).ok_or_else(|| reference.ill_typed(*span))
        };
        bag.iter().map(value).collect()
    }
}
