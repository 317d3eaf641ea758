//! The equations of the event classes.
//!
//! `X(e)` is the bag that class `X` produces at event `e` of the ordering in which it runs.
//! `first(e)` means that no event of the location precedes `e` in that ordering, `pred(e)` is the
//! preceding one, and `⊎` concatenates bags. The order of a bag does not affect the meaning of a
//! specification; all engines keep the order in which the equations list elements, so that runs can
//! be compared.
//!
//! Expressions inside a class are evaluated where its equation names them, anew at each event. A
//! class that has halted (see `halting`) produces nothing and evaluates nothing. Its parts may also
//! belong to another class, and are then still evaluated for that class.

use std::slice::from_ref;
use std::sync::{Arc, PoisonError};

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{Expr, MessageId, StateKind};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, FaultKind, Loc};

use crate::boundary::import_value;
use crate::meaning::{Bag, Class, Closure, Form, Meaning, OnLoc, Part, State, There};
use crate::past::{Copy, Here, Key, Known, Order, What};
use crate::probing::Note;
use crate::{Instruction, Reference};

impl Here<'_> {
    /// Computes `main(e)`: the instructions of event `e`, each a triple of a delay in milliseconds,
    /// a destination and a message. A negative delay is a run-time error.
    pub fn main(&mut self, e: usize) -> Result<Vec<Instruction>, Fault> {
        let main = self.reference.main()?;
        let triples = self.class_values(&main, &self.past.full_order(), e)?;
        triples.iter().map(|triple| self.reference.to_instruction(triple, main.span)).collect()
    }

    /// Computes `X(e)`: the bag that `class` produces at event `e` of the ordering `o`. The result
    /// is memoized.
    pub fn class_values(&mut self, class: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        let key = memo_key(class, o, What::Produced);
        if let Some(Known::Bag(bag)) = self.past.memoized(e, &key) {
            return Ok(bag);
        }
        let bag = match &class.form {
            _ if !self.can_observe(class, o, e) || self.has_halted(class, o, e)? => [].into(),
            Form::Base(message) => self.eval_base(*message, class, o, e)?,
            Form::Verify(message) => self.eval_verified_base(*message, class, o, e)?,
            Form::Compose(function, inputs) => {
                let bags = self.input_values(inputs, o, e)?;
                self.reference.apply_to_combinations(function, &bags, class, o.loc)?
            }
            Form::Feedback(function, inputs, init) => {
                self.eval_feedback(function, inputs, init.as_deref(), class, o, e)?
            }
            Form::ComposeBags(function, inputs) => {
                self.eval_compose_bags(function, inputs, class, o, e)?
            }
            Form::State(_, state) if !self.has_happened(e) => {
                self.states_before(state, class, o, e)?
            }
            Form::State(StateKind::State, state) => self.states_after(state, class, o, e)?,
            Form::State(StateKind::Memory, state) => {
                self.states_after(state, class, o, e)?;
                self.eval_memory(state, class, o, e)?
            }
            Form::Parallel(x, y) => self.eval_parallel(x, y, o, e)?,
            // At locations outside `ls`, `X @ ls` has halted, so the first arm has handled it.
            Form::At(x, _) => self.class_values(&*self.reference.inner_class(x, class)?, o, e)?,
            Form::Delegate(..) | Form::Recursive(..) => self.eval_subprocesses(class, o, e)?,
            Form::Until(x, y) => self.eval_until(x, y, o, e)?,
            Form::Once(x) => self.class_values(x, o, e)?,
            Form::Prior(x) => self.eval_prior(x, o, e)?,
            Form::Skip(x) => self.eval_skip(x, o, e)?,
            Form::Default(x, default) => self.eval_default(x, default, class, o, e)?,
            Form::Otherwise(x, y) => self.eval_otherwise(x, y, o, e)?,
            Form::Output(function) => self.reference.bag_for_location(function, class, o.loc)?,
            Form::OnLoc(inner) => {
                let x = self.reference.class_for_location(inner, class, o.loc)?;
                self.class_values(&x, o, e)?
            }
            Form::Simulated(x, loc, header) => self.eval_simulated(x, loc, header, class, o, e)?,
            Form::Null => [].into(),
        };
        self.past.memoize(e, key, Known::Bag(bag.clone()));
        Ok(bag)
    }

    /// Returns whether `class` can produce values at event `e`. At an external location, a class
    /// observes an output only if it contains the base class of that output.
    fn can_observe(&self, class: &Class, o: &Order, e: usize) -> bool {
        let hears = |msg: &Msg| self.reference.listens_to(class, &msg.header);
        !self.past.is_outside || self.past.message_at(o, e).is_none_or(hears)
    }

    /// Returns whether event `e` is in the history, rather than being the next event. Offers and
    /// global invariants are evaluated at the next event, to read the current states.
    fn has_happened(&self, e: usize) -> bool {
        e < self.past.len()
    }

    /// Computes `X1(e), …, Xn(e)`: the bag of each class in `inputs` at event `e`.
    fn input_values(
        &mut self,
        inputs: &[Part],
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Vec<Bag>, Fault> {
        inputs.iter().map(|input| self.class_values(input, o, e)).collect()
    }

    /// Evaluates a base class: `m'base(e) = {body(info(e))}` if the header of `info(e)` equals that
    /// of `m`, token by token, else `{}`.
    fn eval_base(
        &self,
        message: MessageId,
        class: &Class,
        o: &Order,
        e: usize,
    ) -> Result<Bag, Fault> {
        let reference = self.reference;
        let Some(msg) =
            self.past.message_at(o, e).filter(|m| m.header == *reference.header(message))
        else {
            return Ok([].into());
        };
        let body = import_value(reference, &msg.body, reference.program.hir[message].ty);
        Ok([body.ok_or_else(|| reference.ill_typed(class.span))?].into())
    }

    /// Evaluates a verified base class: `m'verify(e) = m'base(e)` if `info(e)` is authentic, else
    /// `{}`.
    fn eval_verified_base(
        &self,
        message: MessageId,
        class: &Class,
        o: &Order,
        e: usize,
    ) -> Result<Bag, Fault> {
        match self.past.message_at(o, e) {
            Some(msg) if msg.authentic => self.eval_base(message, class, o, e),
            _ => Ok([].into()),
        }
    }

    /// Evaluates a composition with `Prior(self)`: `R(e) = ⊎ {f loc(e) x1 … xn s | x1 ∈ X1(e), …,
    /// xn ∈ Xn(e), s ∈ prev}`. Here `prev = R(e')` for the last `e' <loc e` with `R(e') ≠
    /// {}`. If there is no such event, `prev` is `init loc(e)`, or `{}` without an `init`.
    fn eval_feedback(
        &mut self,
        function: &Expr,
        inputs: &[Part],
        init: Option<&Expr>,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let mut bags = self.input_values(inputs, o, e)?;
        let prev = self.latest_values_before(class, o, e)?;
        bags.push(match init {
            Some(init) if prev.is_empty() => self.reference.bag_for_location(init, class, o.loc)?,
            _ => prev,
        });
        self.reference.apply_to_combinations(function, &bags, class, o.loc)
    }

    /// Evaluates a general composition: `(F O (X1, …, Xn))(e) = F loc(e) X1(e) … Xn(e)`.
    fn eval_compose_bags(
        &mut self,
        function: &Expr,
        inputs: &[Part],
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let bags = self.input_values(inputs, o, e)?;
        let args = [Meaning::loc(o.loc)].into_iter().chain(bags.into_iter().map(Meaning::Bag));
        let function = self.reference.eval(function, &class.env)?;
        let made = self.reference.apply_all(function, args, class.span)?.as_bag();
        made.ok_or_else(|| self.reference.ill_typed(class.span))
    }

    /// Returns the values of a state after event `e`. Every transition that fires is applied to the
    /// old states, so there are several states after an event at which several transitions fire.
    ///
    /// `State(i, t1, X1, …)(e) = Step(e)` if that is not `{}`, else `Pre(e)`. Here
    /// `Step(e) = {u s | u ∈ U(e), s ∈ Pre(e)}` and `U(e) = ⊎k {tk loc(e) x | x ∈ Xk(e)}`, in the
    /// order of the pairs.
    pub fn states_after(
        &mut self,
        state: &State,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        if self.past.frozen_states.contains(&class.id) {
            return Ok([self.reference.initial_state(state, class, o.loc)?].into());
        }
        let key = memo_key(class, o, What::After);
        if let Some(Known::Bag(states)) = self.past.memoized(e, &key) {
            return Ok(states);
        }
        let pre = self.eval_memory(state, class, o, e)?;
        let mut pending = Vec::new();
        for (transition, input) in &state.pairs {
            let place = transition.span;
            for value in self.class_values(input, o, e)?.iter() {
                let transition = self.reference.eval(transition, &class.env)?;
                let args = [Meaning::loc(o.loc), value.clone()];
                pending.push((self.reference.apply_all(transition, args, class.span)?, place));
            }
        }
        let mut step = Vec::new();
        for (update, place) in &pending {
            for old in pre.iter() {
                self.reference.record_note(|| Some(Note::Handler(*place)));
                step.push(self.reference.apply(update, old.clone(), class.span)?);
            }
        }
        let states: Bag = if step.is_empty() { pre } else { step.into() };
        self.past.memoize(e, key, Known::Bag(states.clone()));
        Ok(states)
    }

    /// Returns `Pre(e)`: the values of a state that the transitions of event `e` start from.
    ///
    /// `Memory(i, t1, X1, …)(e) = Pre(e) = {r loc(e) s | s ∈ Stored(e)}` if the state is volatile
    /// with the reset `r` and `e` is a restart, else `Stored(e)`.
    fn eval_memory(
        &mut self,
        state: &State,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let stored = self.states_before(state, class, o, e)?;
        let Some((restart, reset)) = &state.reset else { return Ok(stored) };
        if self.eval_base(*restart, class, o, e)?.is_empty() {
            return Ok(stored);
        }
        self.reference.record_note(|| Some(Note::Handler(reset.span)));
        let reset = self.reference.eval(reset, &class.env)?;
        let reset = self.reference.apply(&reset, Meaning::loc(o.loc), class.span)?;
        stored.iter().map(|old| self.reference.apply(&reset, old.clone(), class.span)).collect()
    }

    /// Returns the stored values of a state just before event `e`: `Stored(e) = {i loc(e)}` if
    /// `first(e)`, else `State(i, t1, X1, …)(pred(e))`. A [takeover](crate::upgrade) by a new
    /// version may replace the value.
    pub fn states_before(
        &mut self,
        state: &State,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let takeover =
            self.past.takeover.as_ref().filter(|takeover| takeover.place == e && o.from == 0);
        if let Some(value) = takeover.and_then(|takeover| takeover.states.get(&class.span)) {
            let types = &self.reference.program.hir.types;
            let meaning = match types.view(state.init.ty) {
                View::Con(Con::Arrow, [_, ty]) => import_value(self.reference, value, *ty),
                _ => None,
            };
            return Ok([meaning.ok_or_else(|| self.reference.ill_typed(class.span))?].into());
        }
        match self.past.preceding_event(o, e) {
            None => Ok([self.reference.initial_state(state, class, o.loc)?].into()),
            Some(pred) => self.states_after(state, class, o, pred),
        }
    }

    /// Evaluates a parallel composition: `(X || Y)(e) = X(e) ⊎ Y(e)`.
    fn eval_parallel(
        &mut self,
        x: &Class,
        y: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let x = self.class_values(x, o, e)?;
        let y = self.class_values(y, o, e)?;
        Ok(x.iter().chain(y.iter()).cloned().collect())
    }

    /// Evaluates a delegation or a recursive class by concatenating the bags of its sub-processes,
    /// oldest first: `X(e) = ⊎ {C(eo.e', e) | C a sub-process that some e' <=loc e started}`.
    fn eval_subprocesses(&mut self, class: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        let mut bag = Vec::new();
        for copy in &*self.subprocesses_at(class, o, e)? {
            bag.extend(self.class_values(&copy.class, &copy.order, e)?.iter().cloned());
        }
        Ok(bag.into())
    }

    /// Returns the sub-processes of `class` that may produce values at event `e` or later: first
    /// the earlier ones that have not halted, then the ones that `e` starts.
    fn subprocesses_at(
        &mut self,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Arc<[Copy]>, Fault> {
        let key = memo_key(class, o, What::Copies);
        if let Some(Known::Copies(copies)) = self.past.memoized(e, &key) {
            return Ok(copies);
        }
        let mut copies = self.subprocesses_before(class, o, e)?;
        copies.extend(match &class.form {
            Form::Delegate(x, function) => self.start_delegates(x, function, class, o, e)?,
            Form::Recursive(function, _) => {
                self.start_recursive_copies(function, &copies, o, e, class.span)?
            }
            _ => Vec::new(),
        });
        let copies: Arc<[Copy]> = copies.into();
        self.past.memoize(e, key, Known::Copies(copies.clone()));
        Ok(copies)
    }

    /// Returns the sub-processes of `class` that started before event `e` and have not halted. A
    /// recursive class `F v` starts with the sub-process for `v`.
    pub fn subprocesses_before(
        &mut self,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Vec<Copy>, Fault> {
        let earlier = match (self.past.preceding_event(o, e), &class.form) {
            (Some(pred), _) => self.subprocesses_at(class, o, pred)?,
            (None, Form::Recursive(function, value)) => {
                [self.reference.new_recursive_copy(function, value, o, class.span)?].into()
            }
            (None, _) => [].into(),
        };
        let mut alive = Vec::new();
        for copy in &*earlier {
            if !self.has_subprocess_halted(copy, e)? {
                alive.push(copy.clone());
            }
        }
        Ok(alive)
    }

    /// Returns the sub-processes `F x` that a delegation starts at event `e`.
    ///
    /// `(X >>= F)(e) = ⊎ {(F x)(eo.e', e) | e' <=loc e, x ∈
    /// X(e')}`, ordered by `e'` and then as in `X(e')`.
    fn start_delegates(
        &mut self,
        x: &Class,
        function: &Expr,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Vec<Copy>, Fault> {
        let mut started = Vec::new();
        for value in self.class_values(x, o, e)?.iter() {
            let function = self.reference.eval(function, &class.env)?;
            let copy = self.reference.apply(&function, value.clone(), class.span)?;
            let class = self.reference.as_class(copy, class.span)?;
            started.push(Copy { class, starter: None, order: ordering_from(o, e) });
        }
        Ok(started)
    }

    /// Returns the sub-processes that a recursive class starts at event `e`.
    ///
    /// `F v` is the least solution of `F v = X[v] || (Skip(Y[v]) >>= F)`. So each sub-process for a
    /// `v`, started by some `e' <loc e`, starts a sub-process for each `w ∈ Y[v](eo.e', e)`, oldest
    /// first.
    fn start_recursive_copies(
        &mut self,
        function: &Arc<Closure>,
        copies: &[Copy],
        o: &Arc<Order>,
        e: usize,
        span: Span,
    ) -> Result<Vec<Copy>, Fault> {
        let mut started = Vec::new();
        for copy in copies {
            let Some(starter) = &copy.starter else { continue };
            for value in self.eval_skip(starter, &copy.order, e)?.iter() {
                let copy = self.reference.new_recursive_copy(
                    function,
                    value,
                    &ordering_from(o, e),
                    span,
                )?;
                if let Some(starter) = &copy.starter {
                    self.class_values(starter, &copy.order, e)?;
                }
                started.push(copy);
            }
        }
        Ok(started)
    }

    /// Evaluates `(X until Y)(e) = X(e)` if `Y(e') = {}` for all `e' <loc e`, else `{}`. The class
    /// halts after the first event at which `Y` produces a value.
    fn eval_until(&mut self, x: &Class, y: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        let bag = self.class_values(x, o, e)?;
        // The values of `Y` matter only for halting, but an error in `Y` belongs to this event.
        self.class_values(y, o, e)?;
        Ok(bag)
    }

    /// Evaluates `Prior(X)(e) = X(e')` for the last `e' <loc e` with `X(e') ≠ {}`, or `{}` if there
    /// is no such event.
    fn eval_prior(&mut self, x: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        if self.has_happened(e) {
            self.latest_values(x, o, e)?;
        }
        self.latest_values_before(x, o, e)
    }

    /// Returns the latest non-empty bag that class `x` produced at or before event `e`, or `{}` if
    /// there is none.
    fn latest_values(&mut self, x: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        let key = memo_key(x, o, What::Last);
        if let Some(Known::Bag(bag)) = self.past.memoized(e, &key) {
            return Ok(bag);
        }
        let mut bag = self.class_values(x, o, e)?;
        if bag.is_empty() {
            bag = self.latest_values_before(x, o, e)?;
        }
        self.past.memoize(e, key, Known::Bag(bag.clone()));
        Ok(bag)
    }

    /// Returns the latest non-empty bag that class `x` produced before event `e`, or `{}` if there
    /// is none.
    fn latest_values_before(&mut self, x: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        match self.past.preceding_event(o, e) {
            None => Ok([].into()),
            Some(pred) => self.latest_values(x, o, pred),
        }
    }

    /// Evaluates `Skip(X)(e) = {}` if `first(e)`, else `X(e)`.
    fn eval_skip(&mut self, x: &Class, o: &Arc<Order>, e: usize) -> Result<Bag, Fault> {
        let bag = self.class_values(x, o, e)?;
        Ok(if self.past.preceding_event(o, e).is_none() { [].into() } else { bag })
    }

    /// Evaluates `(X ? b)(e) = X(e)` if that is not `{}`, else `b loc(e)`.
    fn eval_default(
        &mut self,
        x: &Class,
        default: &Expr,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let bag = self.class_values(x, o, e)?;
        if bag.is_empty() {
            self.reference.bag_for_location(default, class, o.loc)
        } else {
            Ok(bag)
        }
    }

    /// Evaluates `(X ?? Y)(e) = X(e)` if that is not `{}`, else `Y(e)`.
    fn eval_otherwise(
        &mut self,
        x: &Class,
        y: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let x = self.class_values(x, o, e)?;
        let y = self.class_values(y, o, e)?;
        Ok(if x.is_empty() { y } else { x })
    }

    /// Evaluates `Local(X, l, h)(e)`, which runs `X` as a simulated process at location `l`. The
    /// events of that process are the messages `m` received as `(l, m)` with the header `h`. The
    /// result is `X(e)` in that ordering if `e` is one of these events, else `{}`.
    fn eval_simulated(
        &mut self,
        x: &There,
        loc: &Expr,
        header: &Expr,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
    ) -> Result<Bag, Fault> {
        let inside = self.reference.simulated_ordering(loc, header, class, o)?;
        match self.past.message_at(&inside, e) {
            Some(_) => self.class_values(&*self.reference.inner_class(x, class)?, &inside, e),
            None => Ok([].into()),
        }
    }
}

/// Returns `eo.e`: the ordering `o` without the location's events before `e`.
fn ordering_from(o: &Order, e: usize) -> Arc<Order> {
    Arc::new(Order { from: e, ..o.clone() })
}

/// Returns the key under which the result `what` of `class` in the ordering `o` is memoized.
pub(crate) fn memo_key(class: &Class, o: &Arc<Order>, what: What) -> Key {
    Key { class: class.id, order: o.clone(), what }
}

impl Reference {
    /// Applies `function` to every combination of one value from each of `bags`, and concatenates
    /// the results. This is simple composition: `(f o (X1, …, Xn))(e) = ⊎ {f loc(e) x1 … xn | x1 ∈
    /// X1(e), …, xn ∈ Xn(e)}`, with `x1` changing slowest and `xn` fastest.
    fn apply_to_combinations(
        &self,
        function: &Expr,
        bags: &[Bag],
        class: &Class,
        loc: Loc,
    ) -> Result<Bag, Fault> {
        let mut choices = vec![vec![Meaning::loc(loc)]];
        for values in bags {
            let mut longer = Vec::new();
            for choice in choices {
                longer.extend(values.iter().map(|value| [&choice[..], from_ref(value)].concat()));
            }
            choices = longer;
        }
        let mut bag = Vec::new();
        for args in choices {
            self.record_note(|| Some(Note::Handler(function.span)));
            let function = self.eval(function, &class.env)?;
            let made = self.apply_all(function, args, class.span)?.as_bag();
            let made = made.ok_or_else(|| self.ill_typed(class.span))?;
            bag.extend(made.iter().cloned());
        }
        Ok(bag.into())
    }

    /// Applies `function` to `loc` and returns the resulting bag. This computes
    /// `Output(f)(e) = f loc(e)` if `first(e)`, after which that class has halted. It also computes
    /// the default bags of `?` and `Prior(self)?`.
    fn bag_for_location(&self, function: &Expr, class: &Class, loc: Loc) -> Result<Bag, Fault> {
        let function = self.eval(function, &class.env)?;
        let made = self.apply(&function, Meaning::loc(loc), class.span)?.as_bag();
        made.ok_or_else(|| self.ill_typed(class.span))
    }

    /// Returns the class `X` inside `X @ ls` or `Local(X, l, h)`. It is created on first use, so
    /// that it is evaluated only where it runs.
    pub(crate) fn inner_class(&self, x: &There, class: &Class) -> Result<Part, Fault> {
        if let Some(made) = x.made.get() {
            return Ok(made.clone());
        }
        let made = self.eval_class(&x.class, &class.env)?;
        Ok(x.made.get_or_init(|| made).clone())
    }

    /// Returns the class `F loc` that `OnLoc(F)` stands for at `loc`, and caches it:
    /// `OnLoc(F)(e) = (F loc(e))(e)`.
    pub(crate) fn class_for_location(
        &self,
        inner: &OnLoc,
        class: &Class,
        loc: Loc,
    ) -> Result<Part, Fault> {
        let known = || inner.at.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(class) = known().get(&loc) {
            return Ok(class.clone());
        }
        let function = self.eval(&inner.function, &class.env)?;
        let made = self.apply(&function, Meaning::loc(loc), class.span)?;
        let made = self.as_class(made, class.span)?;
        Ok(known().entry(loc).or_insert(made).clone())
    }

    /// Returns the event ordering of the simulated process in `Local(X, l, h)`, derived from the
    /// outer ordering `o`.
    pub(crate) fn simulated_ordering(
        &self,
        loc: &Expr,
        header: &Expr,
        class: &Class,
        o: &Order,
    ) -> Result<Arc<Order>, Fault> {
        let at = self.eval(loc, &class.env)?.as_loc().ok_or_else(|| self.ill_typed(loc.span))?;
        let carrier = self.eval(header, &class.env)?.as_header();
        let carrier = carrier.ok_or_else(|| self.ill_typed(header.span))?;
        let inside = o.inside.iter().cloned().chain([(carrier, at)]).collect();
        Ok(Arc::new(Order { from: o.from, loc: at, inside }))
    }

    /// Creates the sub-process of a recursive class for `value`. It consists of `X[v]` and `Y[v]`,
    /// and runs on the ordering `order`.
    fn new_recursive_copy(
        &self,
        function: &Closure,
        value: &Meaning,
        order: &Arc<Order>,
        span: Span,
    ) -> Result<Copy, Fault> {
        let (class, starter) = self.recursive_parts(function, value, span)?;
        Ok(Copy { class, starter: Some(starter), order: order.clone() })
    }

    /// Converts a triple of delay, destination and message to an `Instruction`. A negative delay is
    /// a run-time error.
    fn to_instruction(&self, triple: &Meaning, span: Span) -> Result<Instruction, Fault> {
        let Meaning::Tuple(parts) = triple else { return Err(self.ill_typed(span)) };
        let [delay, to, Meaning::Msg(msg)] = &parts[..] else {
            return Err(self.ill_typed(span));
        };
        let (Some(delay), Some(to)) = (delay.as_int(), to.as_loc()) else {
            return Err(self.ill_typed(span));
        };
        let delay_ms = u64::try_from(delay).map_err(|_| {
            self.fault_at(FaultKind::NegativeDelay(delay), msg.delay_span.unwrap_or(span))
        })?;
        let message = self.find_declaration(&msg.content).ok_or_else(|| self.ill_typed(span))?;
        Ok(Instruction { delay_ms, to, message, content: msg.content.clone() })
    }

    /// Returns the initial value of `state` at `loc`, which is `i loc(e)` in the equations.
    pub(crate) fn initial_state(
        &self,
        state: &State,
        class: &Class,
        loc: Loc,
    ) -> Result<Meaning, Fault> {
        let init = self.eval(&state.init, &class.env)?;
        self.apply(&init, Meaning::loc(loc), class.span)
    }

    /// Returns whether `loc` is in the bag that `ls` evaluates to.
    pub(crate) fn is_among(&self, loc: Loc, ls: &Expr, class: &Class) -> Result<bool, Fault> {
        let among = self.eval(ls, &class.env)?.as_bag().ok_or_else(|| self.ill_typed(ls.span))?;
        Ok(among.iter().any(|other| other.as_loc() == Some(loc)))
    }
}
