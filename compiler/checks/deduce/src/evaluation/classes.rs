//! The values of classes at the event of a step.
//!
//! Each machine runs at each location, also where `main` has none. The supported forms only lose
//! values if their inputs do, so the system has no value that the theory lacks. The exception is a
//! state at a client, with which `clients` deals.

use evc_hir::{Builtin, ClassForm, Component, Expr, ExprKind, StateKind};

use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::support::CLASS_FORMS;
use crate::term::{Clause, Term};
use crate::value::{Elements, Env, Value};

/// A function of a machine, with an input that an event may give it.
pub(super) struct Transition<'h> {
    function: &'h Expr,
    input: Clause<Value<'h>>,
}

impl<'h> Evaluator<'h> {
    /// The values of an expression that is a class.
    pub(super) fn produced(
        &mut self,
        class: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Elements<'h>> {
        let sort = Sort::bag(self.sort(self.hir.value_type(class), env)?);
        let class = self.value(class, env)?;
        self.produced_by(&class, &sort)
    }

    fn produced_by(&mut self, class: &Value<'h>, sort: &Sort) -> Evaluated<'h, Elements<'h>> {
        let mut values = Elements::new(sort.clone(), Vec::new());
        let (class, env) = match class {
            Value::Class(class, env, _) => (*class, env),
            _ => return self.refuse("such proofs do not support a choice between classes"),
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
                    [self.produced(a, env)?.clauses, self.produced(b, env)?.clauses].concat();
            }
            ExprKind::At(inner, locations) => {
                let locations = self.value(locations, env)?;
                let is_there = self.has_location(&locations)?;
                let inner = self.produced(inner, env)?.clauses.into_iter();
                values.clauses = inner.map(|clause| clause.guarded(&is_there)).collect();
            }
            ExprKind::State(..) if let Some((machine, kind)) = self.outline.machine(class) => {
                let state = match kind {
                    StateKind::Memory => self.path.event.before[machine].clone(),
                    StateKind::State => self.next_state(machine)?,
                };
                values.clauses.push(Clause::single(state.into()));
            }
            ExprKind::Compose(function, inputs, None) => {
                let mut all = Vec::new();
                for input in inputs {
                    all.push(self.produced(input, env)?);
                    if all.iter().any(|values| values.clauses.is_empty()) {
                        return Ok(values);
                    }
                }
                values = self.composed(function, &all, &[slf], sort, env)?;
            }
            ExprKind::ComposeBags(function, inputs) if inputs.is_empty() => {
                values = self.composed(function, &[], &[slf], sort, env)?;
            }
            _ => return self.refuse(CLASS_FORMS),
        }
        values.is_ordered = false;
        Ok(values)
    }

    /// The condition that a bag has the location of the step.
    fn has_location(&mut self, locations: &Value<'h>) -> Evaluated<'h, Term> {
        let mut conditions = Vec::new();
        for clause in &self.elements(locations)?.clauses {
            let clause = self.packed_clause(clause)?;
            conditions.push(clause.exists(&clause.element.equals(&self.path.node.location)));
        }
        Ok(Term::any(conditions))
    }

    /// The results of a function for each choice of one value from each input, after `args`.
    fn composed(
        &mut self,
        function: &'h Expr,
        inputs: &[Elements<'h>],
        args: &[Value<'h>],
        sort: &Sort,
        env: &Env<'h>,
    ) -> Evaluated<'h, Elements<'h>> {
        let Some((first, rest)) = inputs.split_first() else {
            let results = self.handled(function, args, env)?;
            return self.elements(&results);
        };
        self.flat_map(first, sort, &|this, value| {
            let args = [args, std::slice::from_ref(value)].concat();
            this.composed(function, rest, &args, sort, env).map(Value::from)
        })
    }

    /// The result of a function of a class. A handler that gives a state and messages is a part of
    /// two such functions, as in `\slf. \m. \s. fst (…)`, and is evaluated only once.
    fn handled(&mut self, function: &'h Expr, args: &[Value<'h>], env: &Env<'h>) -> Evaluated<'h> {
        let (body, arity) = function.under_lambdas();
        let terms: Option<Vec<Term>> = args.iter().map(Value::term).collect();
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
                return self.part(known, at);
            }
            let mut env = env.clone();
            let mut inner = function;
            for arg in args {
                let ExprKind::Lambda(pat, body) = &inner.kind else {
                    unreachable!("they were counted")
                };
                env = self.bind(pat, arg, &env)?;
                inner = body;
            }
            let result = self.value(pair, &env)?;
            if !self.scope.is_merging && !self.scope.is_stating {
                self.path.handled.push((pair, terms, result.clone()));
            }
            return self.part(&result, at);
        }
        let function = self.value(function, env)?;
        self.apply_all(&function, args)
    }

    /// The state of a machine after the event. It is unknown if no lemma can depend on it.
    pub(super) fn next_state(&mut self, machine: usize) -> Evaluated<'h, Term> {
        if let Some(known) = &self.path.event.after[machine] {
            return Ok(known.clone());
        }
        let old = self.path.event.before[machine].clone();
        let inputs = self.transitions(machine)?;
        let new = if self.theory.is_tracked[machine] || self.theory.has_signatures() {
            let next = self.transition(&inputs, &old)?;
            self.packed(&next)?
        } else {
            self.unknown("next", old.sort())
        };
        self.path.event.after[machine] = Some(new.clone());
        self.path.node.states[machine] = new.clone();
        Ok(new)
    }

    /// The inputs that the event may give a machine, each with its function. Requires that it gives
    /// at most one: the machine would have a state for each.
    pub(super) fn transitions(&mut self, machine: usize) -> Evaluated<'h, Vec<Transition<'h>>> {
        let own = &self.outline.machines[machine];
        let mut all: Vec<Transition<'h>> = Vec::new();
        for (function, class) in own.transitions {
            for input in self.produced(class, &Env::default())?.clauses {
                self.span = own.class.span;
                if !input.generators.is_empty() {
                    return self.refuse(
                        "one event may give this state several inputs: such proofs support one",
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

    /// The state after the one transition that has an input, if there is one.
    fn transition(&mut self, transitions: &[Transition<'h>], old: &Term) -> Evaluated<'h> {
        let Some((Transition { function, input }, others)) = transitions.split_first() else {
            return Ok(old.clone().into());
        };
        let args =
            [self.path.node.location.clone().into(), input.element.clone(), old.clone().into()];
        let next = |this: &mut Self| this.handled(function, &args, &Env::default());
        self.branch(function.span, &input.guard, true, &next, &|this| this.transition(others, old))
    }

    /// The condition that a part of `main` may send the message of a ghost at the node's location.
    pub(super) fn is_sender(&mut self, class: &'h Expr, ghost: usize) -> Term {
        match &class.kind {
            ExprKind::Parallel(a, b) => self.is_sender(a, ghost).or(&self.is_sender(b, ghost)),
            ExprKind::Global(id, _) if !self.is_recursive(*id) => {
                self.is_sender(&self.hir[*id].body, ghost)
            }
            // A bag that has no term may have any location, so the last arm takes it.
            ExprKind::At(inner, locations)
                if let Ok(locations) = self.value(locations, &Env::default())
                    && let Ok(is_there) = self.has_location(&locations) =>
            {
                is_there.and(&self.is_sender(inner, ghost))
            }
            _ => Term::bool(self.footprint_in(class).contains(&ghost)),
        }
    }

    /// Sends what the main class produces. A handler may have sent its messages already, as a part
    /// of a transition. So [`Self::send`] applies the `@`, and this function does not.
    pub(super) fn run_main(&mut self, class: &'h Expr, env: &Env<'h>) -> Evaluated<'h, ()> {
        let value = self.value(class, env)?;
        if let Value::Class(class, env, _) = &value {
            match &class.kind {
                ExprKind::Parallel(a, b) => {
                    return self.run_main(a, env).and_then(|()| self.run_main(b, env));
                }
                ExprKind::At(inner, _) => return self.run_main(inner, env),
                // It depends on no state, so the step without a message can stand for its event.
                ExprKind::Form(ClassForm::Output, _) if self.path.event.message.is_some() => {
                    return Ok(());
                }
                ExprKind::Form(ClassForm::Output, function) => {
                    let sent =
                        self.handled(function, &[self.path.node.location.clone().into()], env)?;
                    return self.send(&sent).map(drop);
                }
                _ => {}
            }
        }
        let sent = self.produced_by(&value, &Sort::bag(Sort::instruction()))?;
        self.send(&sent.into()).map(drop)
    }
}
