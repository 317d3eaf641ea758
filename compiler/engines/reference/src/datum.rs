//! Values and expressions outside of a run.
//!
//! The analysis of claims evaluates expressions on values that classes have produced, and needs to
//! know which of these values are equal.

use std::sync::{Arc, PoisonError};

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, LocalId};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Tok, Value};

pub use crate::comparable::Datum;
use crate::judge::{self, Occurring, WORK_MAX};
use crate::linearizability::Effect;
use crate::meaning::{Env, Meaning};
use crate::past::{Here, Past};
use crate::run::{Output, Run};
use crate::{Reference, boundary, stack};

/// The first number that is tried as an unused value. It is far above the numbers that protocols
/// count to.
const UNUSED_MIN: i64 = 1_000_000;

/// Why an expression has no value that can be compared.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoDatum {
    /// Its evaluation fails at run time.
    #[error("{0}")]
    Fault(Fault),
    /// It contains a function.
    #[error("it compares functions, which evc cannot do")]
    Function,
    /// It is a proposition that cannot be decided.
    #[error("{0}")]
    Undecided(judge::Obstacle),
}

/// Why the values of a class at an output are unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unseen {
    /// The values depend on earlier outputs.
    #[error("the search does not record outputs, so it cannot observe a class that remembers them")]
    Remembered,
    /// The class fails at run time at that output.
    #[error("{0}")]
    Fault(Fault),
    /// The values contain functions.
    #[error("it compares functions, which evc cannot do")]
    Function,
}

impl Reference {
    /// Runs code that evaluates expressions, on a sufficiently large stack.
    pub fn at_ease<T: Send>(&self, evaluate: impl FnOnce(&Self) -> T + Send) -> T {
        stack::with_large_stack(|| evaluate(self))
    }

    /// Keeps `expr` alive as long as the specification. An expression that is not part of the
    /// specification must be adopted before it is evaluated.
    pub fn adopt(&self, expr: Expr) -> Arc<Expr> {
        let expr = Arc::new(expr);
        let mut adopted = self.program.adopted.lock().unwrap_or_else(PoisonError::into_inner);
        adopted.push(expr.clone());
        expr
    }

    /// Evaluates `expr` with the given values of its `variables`. `expr` can be a proposition that
    /// does not refer to events.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If `expr` has no comparable value.
    pub fn evaluate<'d>(
        &self,
        expr: &Expr,
        variables: impl IntoIterator<Item = (LocalId, &'d Datum)>,
    ) -> Result<Datum, NoDatum> {
        stack::set_work_limit(WORK_MAX);
        let bind = |env: Env, (local, value): (_, &Datum)| env.with(local, value.meaning.clone());
        let env = variables.into_iter().fold(Env::default(), bind);
        let meaning = match self.eval(expr, &env).map_err(NoDatum::Fault)? {
            Meaning::Proposition(closure) => {
                let truth = judge::decide_without_events(self, &closure.code, &closure.env);
                return truth.map(Datum::bool).map_err(NoDatum::Undecided);
            }
            meaning => meaning,
        };
        Datum::new(meaning).ok_or(NoDatum::Function)
    }

    /// Applies the transition `function` of a sequential object to `operation` and `state`, and
    /// returns the result and the next state.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If the function fails, or returns a value that contains a function.
    pub fn perform(
        &self,
        function: &Expr,
        operation: &Datum,
        state: &Datum,
    ) -> Result<Effect<Datum>, NoDatum> {
        stack::set_work_limit(WORK_MAX);
        let meaning = self.eval(function, &Env::default()).map_err(NoDatum::Fault)?;
        let effect = self.apply_operation(&meaning, operation, state, function.span);
        effect.map_err(NoDatum::Fault)?.ok_or(NoDatum::Function)
    }

    /// Applies `function` to `operation` and `state`, and returns the result and the next state, or
    /// `None` if they contain functions.
    pub(crate) fn apply_operation(
        &self,
        function: &Meaning,
        operation: &Datum,
        state: &Datum,
        span: Span,
    ) -> Result<Option<Effect<Datum>>, Fault> {
        let args = [operation.meaning.clone(), state.meaning.clone()];
        let pair = Datum::new(self.apply_all(function.clone(), args, span)?);
        Ok(pair.and_then(|pair| pair.pair()).map(|(result, state)| Effect { result, state }))
    }

    /// Converts `datum` to a run-time value of type `ty`, as processes store it. Returns `None` if
    /// it contains a function.
    pub fn exported(&self, datum: &Datum, ty: TyId, span: Span) -> Option<Value> {
        self.export_value(&datum.meaning, ty, span)
    }

    /// Converts a `value` that a class of type `class` has produced. Returns `None` if the value
    /// has the wrong type.
    pub fn produced(&self, class: TyId, value: &Value) -> Option<Datum> {
        let View::Con(Con::Class, [ty]) = self.program.hir.types.view(class) else { return None };
        self.datum(*ty, value)
    }

    /// Converts a run-time `value` to a `Datum`. Returns `None` if it does not have type `ty`, or
    /// contains a function.
    pub fn datum(&self, ty: TyId, value: &Value) -> Option<Datum> {
        Datum::new(boundary::import_value(self, value, ty)?)
    }

    /// Returns the values that `class` produces at `output`.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If the values cannot be determined; `Unseen` lists the reasons.
    pub fn produced_at(&self, class: &Expr, output: &Output) -> Result<Vec<Datum>, Unseen> {
        stack::set_work_limit(WORK_MAX);
        let Output { to, msg, .. } = output;
        let class = self.eval_class(class, &Env::default()).map_err(Unseen::Fault)?;
        if self.depends_on_earlier_outputs(&class, *to, &msg.header).map_err(Unseen::Fault)? {
            return Err(Unseen::Remembered);
        }
        let mut past = Past::with_events(*to, vec![msg.clone()]).with_outside(true);
        let order = past.full_order();
        let mut here = Here { reference: self, past: &mut past };
        let bag = here.class_values(&class, &order, 0).map_err(Unseen::Fault)?;
        bag.iter().cloned().map(Datum::new).collect::<Option<_>>().ok_or(Unseen::Function)
    }

    /// The locations of the deployment, if they are known.
    pub fn locations(&self) -> Option<Vec<Datum>> {
        let locations = self.program.locations.get()?;
        Some(locations.iter().map(|loc| Datum::loc(*loc)).collect())
    }

    /// Returns whether a variable of type `ty` can equal `value`. Returns `None` if `value` is
    /// [fresh](Datum::fresh) and stands for values both inside and outside the type.
    pub fn has_value(&self, ty: TyId, value: &Datum) -> Option<bool> {
        (!self.is_nat(ty) || !value.is_fresh()).then(|| self.type_contains(ty, &value.meaning))
    }

    /// All values of a type, if there are few.
    pub fn all_values(&self, ty: TyId) -> Option<Vec<Datum>> {
        self.values_if_few(ty)?.into_iter().map(Datum::new).collect()
    }

    /// Returns all values of `ty`, if they [can be listed](Self::is_listable).
    pub fn listed_values(&self, ty: TyId) -> Option<Vec<Datum>> {
        self.values_if_listable(ty)?.into_iter().map(Datum::new).collect()
    }
}

/// The values that occur in some runs, by their types.
#[derive(Clone, Debug)]
pub struct Universe {
    occurring: Occurring,
}

impl Universe {
    /// Collects the values in `messages` and in the parameters, and the locations of the
    /// deployment.
    pub fn new(reference: &Reference, messages: &[Msg]) -> Self {
        let locations = reference.program.locations.get().into_iter().flatten();
        let run = Run::excerpt(locations.map(|loc| (*loc, None)), messages);
        Self { occurring: Occurring::from_run(reference, &run) }
    }

    /// Adds a `value` that a class of type `class` has produced.
    pub fn add(&mut self, reference: &Reference, class: TyId, value: &Datum) {
        let View::Con(Con::Class, [ty]) = reference.program.hir.types.view(class) else {
            panic!("the type checker accepts only classes here");
        };
        self.add_value(reference, *ty, value);
    }

    /// Adds a `value` of type `ty`.
    pub fn add_value(&mut self, reference: &Reference, ty: TyId, value: &Datum) {
        self.occurring.add(reference, &value.meaning, ty);
    }

    /// Adds the body of a message.
    pub fn add_message(&mut self, reference: &Reference, msg: &Msg) {
        self.occurring.add_message(reference, msg);
    }

    /// Returns a value of type `ty` that does not occur in the runs, or `None` if no such value is
    /// known. Its parts do not occur either, unless their types are small. Different `number`s give
    /// different values.
    pub fn unused_value(&self, reference: &Reference, ty: TyId, number: usize) -> Option<Datum> {
        let View::Con(con, args) = reference.program.hir.types.view(ty) else { return None };
        let part = |ty: &TyId| match reference.all_values(*ty) {
            Some(all) => all.into_iter().next(),
            None => self.unused_value(reference, *ty, number),
        };
        let parts = || args.iter().map(part).collect::<Option<Vec<_>>>();
        let atom: fn(i64) -> Value = match con {
            Con::Int | Con::Nat => Value::Int,
            Con::String => |index| Value::Str(format!("other {index}").as_str().into()),
            Con::Tok => |index| Value::Tok(Tok::new(&format!("other{index}"))),
            Con::Product => return Some(Datum::tuple(parts()?)),
            Con::Record(_) => return Some(Datum::record(reference.fields(ty), parts()?)),
            _ => return None,
        };
        let occurring = self.values(reference, ty).unwrap_or_default();
        let atoms = (UNUSED_MIN..).filter_map(|index| Datum::new(Meaning::Atom(atom(index))));
        atoms.filter(|atom| !occurring.contains(atom)).nth(number)
    }

    /// Returns the values of type `ty` that occur, or `None` if none occurs or they cannot be
    /// compared.
    pub fn values(&self, reference: &Reference, ty: TyId) -> Option<Vec<Datum>> {
        let values = self.occurring.values_of_type(reference, ty)?;
        values.into_iter().map(Datum::new).collect()
    }
}
