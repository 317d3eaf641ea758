//! The values of classes at the event of a step.
//!
//! Each machine runs at each location, also where `main` has none. The supported forms only lose
//! values if their inputs do, so the system has no value that the theory lacks. The exception is a
//! state at a client, with which `clients` deals.

use evc_hir::{Builtin, ClassForm, Component, Expr, ExprKind, StateKind};

use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::term::{Clause, Term};
use crate::value::{Elements, Env, Value};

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
            _ => {
                return self.refuse(
                    "such proofs support only `process`, `State`, `Memory`, `o`, `||`, `@`, \
                     the bases of messages, and `Output` in `main`",
                );
            }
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
        let new = if self.theory.is_tracked[machine] || self.theory.has_signatures() {
            self.transition(machine, &old)?
        } else {
            self.unknown("next", old.sort())
        };
        self.path.event.after[machine] = Some(new.clone());
        self.path.node.states[machine] = new.clone();
        Ok(new)
    }

    fn transition(&mut self, machine: usize, old: &Term) -> Evaluated<'h, Term> {
        let env = Env::default();
        let own = &self.outline.machines[machine];
        let mut taken = Vec::new();
        for (function, input) in own.transitions {
            taken.extend(
                self.produced(input, &env)?.clauses.into_iter().map(|clause| (function, clause)),
            );
        }
        let next = match &taken[..] {
            [] => return Ok(old.clone()),
            [(function, clause)] if clause.generators.is_empty() => {
                let args = [
                    self.path.node.location.clone().into(),
                    clause.element.clone(),
                    old.clone().into(),
                ];
                let next = |this: &mut Self| this.handled(function, &args, &env);
                self.branch(function.span, &clause.guard, true, &next, &|_| Ok(old.clone().into()))?
            }
            _ => {
                self.span = own.class.span;
                return self.refuse(
                    "one event may give this state several inputs: such proofs support one",
                );
            }
        };
        self.packed(&next)
    }

    /// Sends what the main class produces, as if all its parts ran at each location.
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
