//! Values and expressions outside of a run.
//!
//! The analysis of claims evaluates expressions on values that classes have produced, and needs to
//! know which of these values are equal.

use std::cmp::Ordering;
use std::sync::{Arc, PoisonError};

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, LocalId};
use evc_runtime::record::Fields;
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc, Value};

use crate::judge::{self, Occurring, WORK_MAX};
use crate::linearizability::Effect;
use crate::meaning::{Env, Meaning};
use crate::past::{Here, Past};
use crate::run::{Output, Run};
use crate::{Reference, boundary, equality, stack};

/// A value of a specification. Equal values have equal structures.
#[derive(Clone, Debug)]
pub struct Datum {
    pub(crate) meaning: Meaning,
    structure: Value,
}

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

impl Datum {
    pub(crate) fn new(meaning: Meaning) -> Option<Self> {
        let structure = equality::structure(&meaning)?;
        Some(Self { meaning, structure })
    }

    /// A boolean.
    pub fn bool(value: bool) -> Self {
        Self { meaning: Meaning::bool(value), structure: Value::Bool(value) }
    }

    /// The value of `()`.
    pub fn unit() -> Self {
        Self { meaning: Meaning::UNIT, structure: Value::Unit }
    }

    /// A location.
    pub fn loc(loc: Loc) -> Self {
        Self { meaning: Meaning::loc(loc), structure: Value::Loc(loc) }
    }

    /// A value that is different from all that occur; the number distinguishes several.
    pub fn fresh(number: usize) -> Self {
        let value = equality::fresh(number);
        Self { meaning: Meaning::Atom(value.clone()), structure: value }
    }

    /// Whether it is [fresh](Self::fresh), so that it may only be compared.
    pub fn is_fresh(&self) -> bool {
        equality::is_fresh(&self.structure)
    }

    /// A tuple of two components or more.
    pub fn tuple(parts: impl IntoIterator<Item = Self>) -> Self {
        let parts = parts.into_iter().map(|part| part.meaning).collect();
        Self::new(Meaning::tuple(parts)).expect("the parts can be compared")
    }

    /// A record with these values.
    pub fn record(fields: Fields, values: impl IntoIterator<Item = Self>) -> Self {
        let values = values.into_iter().map(|value| value.meaning).collect();
        Self::new(Meaning::Record(fields, values)).expect("the values can be compared")
    }

    /// The values of the fields of a record, or the elements of a list.
    pub fn parts(&self) -> Option<Vec<Self>> {
        let parts = match &self.meaning {
            Meaning::Record(_, values) => values,
            Meaning::List(list) => list.elements(),
            _ => return None,
        };
        parts.iter().cloned().map(Self::new).collect()
    }

    /// The left or right injection of it.
    #[must_use]
    pub fn inject(self, is_left: bool) -> Self {
        let meaning = Arc::new(self.meaning);
        let structure = Arc::new(self.structure);
        match is_left {
            true => Self { meaning: Meaning::Inl(meaning), structure: Value::Inl(structure) },
            false => Self { meaning: Meaning::Inr(meaning), structure: Value::Inr(structure) },
        }
    }

    /// The structure that identifies it.
    pub fn structure(&self) -> &Value {
        &self.structure
    }

    /// Its truth value, if it is a boolean.
    pub fn as_bool(&self) -> Option<bool> {
        self.meaning.as_bool()
    }

    /// Splits a tuple into `count` components, the last of which holds the rest of the tuple.
    pub fn components(&self, count: usize) -> Option<Vec<Self>> {
        let Meaning::Tuple(parts) = &self.meaning else { return None };
        let (firsts, rest) = parts.split_at_checked(count.checked_sub(1)?)?;
        let rest = (!rest.is_empty()).then(|| Meaning::rest(rest))?;
        firsts.iter().cloned().chain([rest]).map(Self::new).collect()
    }

    /// The first component of a tuple, and all remaining ones.
    pub fn pair(&self) -> Option<(Self, Self)> {
        let (first, rest) = self.meaning.as_pair()?;
        Self::new(first).zip(Self::new(rest))
    }

    /// The content of a left or right injection, and whether it is a left one.
    pub fn injected(&self) -> Option<(bool, Self)> {
        match &self.meaning {
            Meaning::Inl(inner) => Some((true, Self::new((**inner).clone())?)),
            Meaning::Inr(inner) => Some((false, Self::new((**inner).clone())?)),
            _ => None,
        }
    }
}

impl PartialEq for Datum {
    fn eq(&self, other: &Self) -> bool {
        self.structure == other.structure
    }
}

impl Eq for Datum {}

impl Ord for Datum {
    fn cmp(&self, other: &Self) -> Ordering {
        self.structure.cmp(&other.structure)
    }
}

impl PartialOrd for Datum {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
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

    /// The values of a type; `None` if none occurs, or they cannot be compared.
    pub fn values(&self, reference: &Reference, ty: TyId) -> Option<Vec<Datum>> {
        let values = self.occurring.values(reference, ty)?;
        values.into_iter().map(Datum::new).collect()
    }
}
