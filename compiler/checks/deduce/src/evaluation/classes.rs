//! Computes the values that classes produce at the event of a step.
//!
//! The theory runs each state machine at every location, even where `main` does not. The supported
//! forms of classes lose values only if their inputs do, so every value of the real system is also
//! a value in the theory. The exception is a state at a client, which the module `clients` handles.

use evc_hir::{Builtin, ClassForm, Component, Expr, ExprKind, StateKind};

use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::support::CLASS_FORMS;
use crate::term::{Clause, Term};
use crate::value::{Elements, Env, Value};

/// A transition function of a state machine, with an input that the event may give it.
pub(super) struct Transition<'h> {
    function: &'h Expr,
    input: Clause<Value<'h>>,
}

impl<'h> Evaluator<'h> {
    /// Returns the values that the class expression `class` produces at the current event.
    pub(super) fn produced_values(
        &mut self,
        class: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Elements<'h>> {
        let sort = Sort::bag(self.sort_of_type(self.hir.value_type(class), env)?);
        let class = self.evaluate(class, env)?;
        self.produced_by(&class, &sort)
    }

    /// Returns the values that the already evaluated `class` produces at the current event, as a
    /// bag of `sort`.
    fn produced_by(&mut self, class: &Value<'h>, sort: &Sort) -> Evaluated<'h, Elements<'h>> {
        let mut values = Elements::new(sort.clone(), Vec::new());
        let (class, env) = match class {
            Value::Class(class, env, _) => (*class, env),
            _ => return self.reject("path-by-path proofs do not support a choice between classes"),
        };
        if !env.is_library {
            self.span = class.span;
        }
        let slf = Value::from(self.path.node.location.clone());
        match &class.kind {
            ExprKind::Null => {}
            ExprKind::Component(id, Component::Base) => {
                if let Some((message, body)) = &self.path.event.message
                    && message == id
                {
                    values.clauses.push(Clause::single(body.clone().into()));
                }
            }
            ExprKind::Parallel(a, b) => {
                values.clauses =
                    [self.produced_values(a, env)?.clauses, self.produced_values(b, env)?.clauses]
                        .concat();
            }
            ExprKind::At(inner, locations) => {
                let locations = self.evaluate(locations, env)?;
                let is_there = self.has_location(&locations)?;
                let inner = self.produced_values(inner, env)?.clauses.into_iter();
                values.clauses = inner.map(|clause| clause.with_guard(&is_there)).collect();
            }
            ExprKind::State(..)
                if let Some((machine, kind)) = self.outline.machine_of_class(class) =>
            {
                let state = match kind {
                    StateKind::Memory => self.path.event.before[machine].clone(),
                    StateKind::State => self.next_state(machine)?,
                };
                values.clauses.push(Clause::single(state.into()));
            }
            ExprKind::Compose(function, inputs, None) => {
                let mut all = Vec::new();
                for input in inputs {
                    all.push(self.produced_values(input, env)?);
                    if all.iter().any(|values| values.clauses.is_empty()) {
                        return Ok(values);
                    }
                }
                values = self.apply_to_combinations(function, &all, &[slf], sort, env)?;
            }
            ExprKind::ComposeBags(function, inputs) if inputs.is_empty() => {
                values = self.apply_to_combinations(function, &[], &[slf], sort, env)?;
            }
            _ => return self.reject(CLASS_FORMS),
        }
        values.is_ordered = false;
        Ok(values)
    }

    /// Returns the condition that the bag `locations` contains the location of the current step.
    fn has_location(&mut self, locations: &Value<'h>) -> Evaluated<'h, Term> {
        let mut conditions = Vec::new();
        for clause in &self.list_elements(locations)?.clauses {
            let clause = self.clause_with_term(clause)?;
            conditions.push(clause.exists(&clause.element.equals(&self.path.node.location)));
        }
        Ok(Term::any(conditions))
    }

    /// Calls `function` with `args` followed by one value from each of `inputs`, and collects the
    /// results for all such combinations.
    fn apply_to_combinations(
        &mut self,
        function: &'h Expr,
        inputs: &[Elements<'h>],
        args: &[Value<'h>],
        sort: &Sort,
        env: &Env<'h>,
    ) -> Evaluated<'h, Elements<'h>> {
        let Some((first, rest)) = inputs.split_first() else {
            let results = self.apply_handler(function, args, env)?;
            return self.list_elements(&results);
        };
        self.flat_map(first, sort, &|this, value| {
            let args = [args, std::slice::from_ref(value)].concat();
            this.apply_to_combinations(function, rest, &args, sort, env).map(Value::from)
        })
    }

    /// Applies the `function` of a class to `args`. A handler that returns a state and messages
    /// occurs in two such functions, as in `\slf. \m. \s. fst (…)`, and is evaluated only once.
    fn apply_handler(
        &mut self,
        function: &'h Expr,
        args: &[Value<'h>],
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let (body, arity) = function.strip_lambdas();
        let terms: Option<Vec<Term>> = args.iter().map(Value::as_term).collect();
        if let (ExprKind::Apply(projection, pair), Some(terms)) = (&body.kind, terms)
            && let ExprKind::Builtin(part @ (Builtin::First | Builtin::Second)) = projection.kind
            && arity == args.len()
            && env.generics.is_empty()
            && function.free_variables().is_empty()
        {
            let at = usize::from(part == Builtin::Second);
            let mut handled = self.path.handled.iter();
            if let Some((.., known)) =
                handled.find(|(own, given, _)| *given == terms && **own == **pair)
            {
                return self.field_at(known, at);
            }
            let mut env = env.clone();
            let mut inner = function;
            for arg in args {
                let ExprKind::Lambda(pat, body) = &inner.kind else {
                    unreachable!("they were counted")
                };
                env = self.bind_pattern(pat, arg, &env)?;
                inner = body;
            }
            let result = self.evaluate(pair, &env)?;
            if !self.scope.is_merging && !self.scope.is_stating {
                self.path.handled.push((pair, terms, result.clone()));
            }
            return self.field_at(&result, at);
        }
        let function = self.evaluate(function, env)?;
        self.apply_all(&function, args)
    }

    /// Returns the state of `machine` after the event. It is an unknown value if no lemma can
    /// depend on it.
    pub(super) fn next_state(&mut self, machine: usize) -> Evaluated<'h, Term> {
        if let Some(known) = &self.path.event.after[machine] {
            return Ok(known.clone());
        }
        let old = self.path.event.before[machine].clone();
        let inputs = self.possible_transitions(machine)?;
        let new = if self.theory.is_tracked[machine] || self.theory.has_signatures() {
            let next = self.apply_transition(&inputs, &old)?;
            self.value_to_term(&next)?
        } else {
            self.fresh_unknown("next", old.sort())
        };
        self.path.event.after[machine] = Some(new.clone());
        self.path.node.states[machine] = new.clone();
        Ok(new)
    }

    /// Returns the inputs that the event may give `machine`, each with its transition function.
    /// Adds the obligation that there is at most one input, since the machine would have a separate
    /// state for each.
    pub(super) fn possible_transitions(
        &mut self,
        machine: usize,
    ) -> Evaluated<'h, Vec<Transition<'h>>> {
        let own = &self.outline.machines[machine];
        let mut all: Vec<Transition<'h>> = Vec::new();
        for (function, class) in own.transitions {
            for input in self.produced_values(class, &Env::default())?.clauses {
                self.span = own.class.span;
                if !input.generators.is_empty() {
                    return self.reject(
                        "one event may give this state several inputs, but path-by-path proofs \
                         support only one",
                    );
                }
                let has_other = Term::any(all.iter().map(|other| other.input.guard.clone()));
                self.require_condition(
                    &input.guard.and(&has_other).not(),
                    "this state gets at most one input: join its inputs into one value",
                );
                all.push(Transition { function, input });
            }
        }
        Ok(all)
    }

    /// Returns the state after the transition that has an input, or `old` if none of `transitions`
    /// has one.
    fn apply_transition(&mut self, transitions: &[Transition<'h>], old: &Term) -> Evaluated<'h> {
        let Some((Transition { function, input }, others)) = transitions.split_first() else {
            return Ok(old.clone().into());
        };
        let args =
            [self.path.node.location.clone().into(), input.element.clone(), old.clone().into()];
        let next = |this: &mut Self| this.apply_handler(function, &args, &Env::default());
        self.evaluate_conditional(function.span, &input.guard, true, &next, &|this| {
            this.apply_transition(others, old)
        })
    }

    /// Returns the condition that `class`, a part of `main`, may send at the node's location the
    /// message that `ghost` records.
    pub(super) fn sender_condition(&mut self, class: &'h Expr, ghost: usize) -> Term {
        match &class.kind {
            ExprKind::Parallel(a, b) => {
                self.sender_condition(a, ghost).or(&self.sender_condition(b, ghost))
            }
            ExprKind::Global(id, _) if !self.is_recursive(*id) => {
                self.sender_condition(&self.hir[*id].body, ghost)
            }
            // If the bag cannot be turned into a term, it may contain any location. The last arm
            // handles that case.
            ExprKind::At(inner, locations)
                if let Ok(locations) = self.evaluate(locations, &Env::default())
                    && let Ok(is_there) = self.has_location(&locations) =>
            {
                is_there.and(&self.sender_condition(inner, ghost))
            }
            _ => Term::bool(self.expression_footprint(class).contains(&ghost)),
        }
    }

    /// Sends the messages that `class`, a part of `main`, produces. A handler may have sent its
    /// messages already, during a transition. So [`Self::record_sends`] applies the location
    /// restriction `@`, and this function does not.
    pub(super) fn run_main(&mut self, class: &'h Expr, env: &Env<'h>) -> Evaluated<'h, ()> {
        let value = self.evaluate(class, env)?;
        if let Value::Class(class, env, _) = &value {
            match &class.kind {
                ExprKind::Parallel(a, b) => {
                    return self.run_main(a, env).and_then(|()| self.run_main(b, env));
                }
                ExprKind::At(inner, _) => return self.run_main(inner, env),
                // `Output` depends on no state, so the step without a message covers its event.
                ExprKind::Form(ClassForm::Output, _) if self.path.event.message.is_some() => {
                    return Ok(());
                }
                ExprKind::Form(ClassForm::Output, function) => {
                    let sent = self.apply_handler(
                        function,
                        &[self.path.node.location.clone().into()],
                        env,
                    )?;
                    return self.record_sends(&sent).map(drop);
                }
                _ => {}
            }
        }
        let sent = self.produced_by(&value, &Sort::bag(Sort::instruction()))?;
        self.record_sends(&sent.into()).map(drop)
    }
}
