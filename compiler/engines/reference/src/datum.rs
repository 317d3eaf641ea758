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

/// The least number that stands for unused ones. It is far from those that protocols count to.
const UNUSED_MIN: i64 = 1_000_000;

/// Why an expression has no value that can be compared.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoDatum {
    /// Its evaluation faults.
    #[error("{0}")]
    Fault(Fault),
    /// It contains a function.
    #[error("it compares functions")]
    Function,
    /// It is a proposition that cannot be decided.
    #[error("{0}")]
    Undecided(judge::Obstacle),
}

/// Why the values of a class at an output are unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unseen {
    /// They depend on earlier outputs.
    #[error("it observes a class that remembers outputs, and a search does not record outputs")]
    Remembered,
    /// The class faults there.
    #[error("{0}")]
    Fault(Fault),
    /// They contain functions.
    #[error("it compares functions")]
    Function,
}

impl Reference {
    /// Runs code that evaluates expressions, on a sufficiently large stack.
    pub fn at_ease<T: Send>(&self, evaluate: impl FnOnce(&Self) -> T + Send) -> T {
        stack::ample(|| evaluate(self))
    }

    /// Keeps an expression alive as long as the specification. An expression that is no part of the
    /// specification can be evaluated only if it is kept in this way.
    pub fn adopt(&self, expr: Expr) -> Arc<Expr> {
        let expr = Arc::new(expr);
        let mut adopted = self.program.adopted.lock().unwrap_or_else(PoisonError::into_inner);
        adopted.push(expr.clone());
        expr
    }

    /// The value of an expression for these values of its variables. It can be a proposition that
    /// says nothing of events.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If it has none.
    pub fn evaluate<'d>(
        &self,
        expr: &Expr,
        variables: impl IntoIterator<Item = (LocalId, &'d Datum)>,
    ) -> Result<Datum, NoDatum> {
        stack::allow(WORK_MAX);
        let bind = |env: Env, (local, value): (_, &Datum)| env.with(local, value.meaning.clone());
        let env = variables.into_iter().fold(Env::default(), bind);
        let meaning = match self.eval(expr, &env).map_err(NoDatum::Fault)? {
            Meaning::Proposition(closure) => {
                let truth = judge::without_events(self, &closure.code, &closure.env);
                return truth.map(Datum::bool).map_err(NoDatum::Undecided);
            }
            meaning => meaning,
        };
        Datum::new(meaning).ok_or(NoDatum::Function)
    }

    /// The result of the function of a sequential object for an operation and a state.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If it has no value.
    pub fn perform(
        &self,
        function: &Expr,
        operation: &Datum,
        state: &Datum,
    ) -> Result<Effect<Datum>, NoDatum> {
        stack::allow(WORK_MAX);
        let meaning = self.eval(function, &Env::default()).map_err(NoDatum::Fault)?;
        let effect = self.effect(&meaning, operation, state, function.span);
        effect.map_err(NoDatum::Fault)?.ok_or(NoDatum::Function)
    }

    /// The result and the next state that a function returns for an operation and a state; `None`
    /// if they contain functions.
    pub(crate) fn effect(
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

    /// A value of that type as processes have it; `None` if it contains a function.
    pub fn exported(&self, datum: &Datum, ty: TyId, span: Span) -> Option<Value> {
        self.leave(&datum.meaning, ty, span)
    }

    /// A value that a class of that type has produced; `None` if it is not of the type.
    pub fn produced(&self, class: TyId, value: &Value) -> Option<Datum> {
        let View::Con(Con::Class, [ty]) = self.program.hir.types.view(class) else { return None };
        self.datum(*ty, value)
    }

    /// A value of a process as a datum; `None` if it is not of the type, or contains a function.
    pub fn datum(&self, ty: TyId, value: &Value) -> Option<Datum> {
        Datum::new(boundary::enter(self, value, ty)?)
    }

    /// The values that a class produces at an output.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If they are unknown.
    pub fn produced_at(&self, class: &Expr, output: &Output) -> Result<Vec<Datum>, Unseen> {
        stack::allow(WORK_MAX);
        let Output { to, msg, .. } = output;
        let class = self.eval_class(class, &Env::default()).map_err(Unseen::Fault)?;
        if self.remembers(&class, *to, &msg.header).map_err(Unseen::Fault)? {
            return Err(Unseen::Remembered);
        }
        let mut past = Past::of(*to, vec![msg.clone()]).placed(true);
        let order = past.order();
        let mut here = Here { reference: self, past: &mut past };
        let bag = here.class(&class, &order, 0).map_err(Unseen::Fault)?;
        bag.iter().cloned().map(Datum::new).collect::<Option<_>>().ok_or(Unseen::Function)
    }

    /// The locations of the deployment, if they are known.
    pub fn locations(&self) -> Option<Vec<Datum>> {
        let locations = self.program.locations.get()?;
        Some(locations.iter().map(|loc| Datum::loc(*loc)).collect())
    }

    /// Whether `ty` contains `value`, with which a variable of that type is compared. `None` if
    /// `value` is [fresh](Datum::fresh) and stands for values both inside and outside the type.
    pub fn has_value(&self, ty: TyId, value: &Datum) -> Option<bool> {
        (!self.is_nat(ty) || !value.is_fresh()).then(|| self.contains(ty, &value.meaning))
    }

    /// All values of a type, if there are few.
    pub fn all_values(&self, ty: TyId) -> Option<Vec<Datum>> {
        self.few(ty)?.into_iter().map(Datum::new).collect()
    }

    /// All values of a type, if they [can be listed](Self::is_listable).
    pub fn listed_values(&self, ty: TyId) -> Option<Vec<Datum>> {
        self.every_value(ty)?.into_iter().map(Datum::new).collect()
    }
}

/// The values that occur in some runs, by their types.
#[derive(Clone, Debug)]
pub struct Universe {
    occurring: Occurring,
}

impl Universe {
    /// The values in these messages and in parameters, and the locations.
    pub fn new(reference: &Reference, messages: &[Msg]) -> Self {
        let locations = reference.program.locations.get().into_iter().flatten();
        let run = Run::excerpt(locations.map(|loc| (*loc, None)), messages);
        Self { occurring: Occurring::of(reference, &run) }
    }

    /// Adds a value that a class of that type has produced.
    pub fn add(&mut self, reference: &Reference, class: TyId, value: &Datum) {
        let View::Con(Con::Class, [ty]) = reference.program.hir.types.view(class) else {
            panic!("the type checker accepts only classes here");
        };
        self.add_value(reference, *ty, value);
    }

    /// Adds a value of that type.
    pub fn add_value(&mut self, reference: &Reference, ty: TyId, value: &Datum) {
        self.occurring.add(reference, &value.meaning, ty);
    }

    /// Adds the body of a message.
    pub fn add_message(&mut self, reference: &Reference, msg: &Msg) {
        self.occurring.message(reference, msg);
    }

    /// A value of a type that does not occur, and neither do its parts unless they are of small
    /// types. The number distinguishes several. `None` if no such value is known.
    pub fn unused(&self, reference: &Reference, ty: TyId, number: usize) -> Option<Datum> {
        let View::Con(con, args) = reference.program.hir.types.view(ty) else { return None };
        let part = |ty: &TyId| match reference.all_values(*ty) {
            Some(all) => all.into_iter().next(),
            None => self.unused(reference, *ty, number),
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

    /// The values of a type; `None` if none occurs, or they cannot be compared.
    pub fn values(&self, reference: &Reference, ty: TyId) -> Option<Vec<Datum>> {
        let values = self.occurring.values(reference, ty)?;
        values.into_iter().map(Datum::new).collect()
    }
}
