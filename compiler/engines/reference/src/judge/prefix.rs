//! Decides whether a truth value on a cut run is final, so that no later event changes it.
//!
//! Atoms about the events of the run keep their truth values. So only a quantifier over events can
//! change, when a future event is a witness of `exists` or refutes `forall`. Its body is evaluated
//! with a [`Placeholder`] for this event. Only one thing is known about it: it is neither an event
//! of the run nor a cause of such an event. Where that is not enough to tell, a truth value is not
//! final.

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, LocalId, Pat, Quantifier};

use super::path::locals;
use super::proposition::Truth;
use super::{Decided, Judge, Trouble, Violation};
use crate::meaning::{Env, Meaning, Operator, Placeholder, Primitive};
use crate::stack::{self, Level};

/// Whether a proposition can have a truth value in a continuation of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Prospect {
    Never,
    /// Only if it has that truth value already.
    AsNow,
    /// A future event may give it that truth value.
    Open,
}

/// What is asked of a proposition.
#[derive(Clone, Copy)]
struct Goal {
    /// The truth value that it should get.
    truth: bool,
    /// Whether quantifiers bind placeholders, so that the work does not grow with the run.
    is_symbolic: bool,
}

impl Goal {
    fn not(self) -> Self {
        Self { truth: !self.truth, ..self }
    }

    /// The prospect of a truth value that cannot change.
    fn given(self, truth: bool) -> Prospect {
        if truth == self.truth { Prospect::AsNow } else { Prospect::Never }
    }
}

/// A proposition, with what is asked of it.
type Subgoal<'e> = (Goal, &'e Expr);

impl Judge<'_> {
    /// Whether `truth`, to which a proposition has just been evaluated, is final. If it is false
    /// and final, no later event invalidates the stored counterexample.
    pub(super) fn is_final(&mut self, truth: bool, expr: &Expr, env: &Env) -> Decided<bool> {
        let goal = Goal { truth: !truth, is_symbolic: true };
        if !self.run.is_cut() || self.prospect(goal, expr, env, &[])? != Prospect::Open {
            return Ok(true);
        }
        self.counterexample.clear();
        self.conflict = Violation::default();
        Ok(self.prospect(Goal { is_symbolic: false, ..goal }, expr, env, &[])? == Prospect::Never)
    }

    /// The prospect of an expression that is applied to some arguments.
    fn prospect(
        &mut self,
        goal: Goal,
        expr: &Expr,
        env: &Env,
        args: &[Meaning],
    ) -> Decided<Prospect> {
        let _level = Level::enter().ok_or(Trouble::Spent)?;
        let prospect = stack::go_on(|| self.prospect_of_form(goal, expr, env, args))?;
        Ok(match self.reference.program.hir.types.view(expr.ty) {
            // A boolean contains no quantifier.
            View::Con(Con::Bool, _) => prospect.min(Prospect::AsNow),
            _ => prospect,
        })
    }

    fn prospect_of_form(
        &mut self,
        goal: Goal,
        expr: &Expr,
        env: &Env,
        args: &[Meaning],
    ) -> Decided<Prospect> {
        let reference = self.reference;
        let is_true = Goal { truth: true, ..goal };
        match (&expr.kind, args) {
            (ExprKind::Logic(Connective::And(_), a, b), _) => {
                self.join(goal.truth, [(goal, a), (goal, b)], env)
            }
            (ExprKind::Logic(Connective::Or(_), a, b), _) => {
                self.join(!goal.truth, [(goal, a), (goal, b)], env)
            }
            (ExprKind::Logic(Connective::Implies, a, b), _) => {
                self.join(!goal.truth, [(goal.not(), a), (goal, b)], env)
            }
            (ExprKind::Logic(Connective::Iff, a, b), _) => {
                let if_true = self.join(true, [(is_true, a), (goal, b)], env)?;
                Ok(if_true.max(self.join(true, [(is_true.not(), a), (goal.not(), b)], env)?))
            }
            (ExprKind::Quantified(quantifier, variables, body), _) => {
                self.prospect_of_quantifier(goal, *quantifier, variables, body, env)
            }
            (ExprKind::Observes(..), _) => now(goal, self.truth(expr, env)),
            (ExprKind::Holds(truth), _) => self.prospect(goal, truth, env, &[]),
            (ExprKind::Global(id, _), _) if self.is_proposition(*id) => {
                self.prospect(goal, &reference.program.hir[*id].body, &Env::default(), &[])
            }
            (ExprKind::Apply(function, argument), _) => {
                let args = [&[self.argument(argument, env)], args].concat();
                self.prospect(goal, function, env, &args)
            }
            (ExprKind::Lambda(pat, body), [argument, others @ ..]) => {
                self.prospect(goal, body, &self.bound(pat, argument, env), others)
            }
            (ExprKind::Let(pat, value, body), _) => {
                self.prospect(goal, body, &self.bound(pat, &self.argument(value, env), env), args)
            }
            (ExprKind::If(condition, yes, no), _) => {
                let mut best = Prospect::Never;
                for (taken, branch) in [(is_true, yes), (is_true.not(), no)] {
                    if self.prospect(taken, condition, env, &[])? != Prospect::Never {
                        best = best.max(self.prospect(goal, branch, env, args)?);
                    }
                }
                Ok(best)
            }
            (ExprKind::Case(value, arms), _) => {
                let value = self.symbolic(value, env);
                let mut best = Prospect::Never;
                for (pat, body) in arms {
                    let inner = match reference.matches(pat, &value, env.clone()) {
                        Ok(Some(inner)) => {
                            return Ok(best.max(self.prospect(goal, body, &inner, args)?));
                        }
                        Ok(None) => continue,
                        Err(_) => with_placeholders(pat, env),
                    };
                    best = best.max(self.prospect(goal, body, &inner, args)?);
                }
                Ok(best)
            }
            _ => self.prospect_of_value(goal, &self.symbolic(expr, env), args, expr.span),
        }
    }

    /// The prospect of meeting both goals if `needs_all`, and otherwise either goal.
    fn join(&mut self, needs_all: bool, parts: [Subgoal; 2], env: &Env) -> Decided<Prospect> {
        let mut best = Prospect::Never;
        for (goal, expr) in parts {
            match self.prospect(goal, expr, env, &[])? {
                Prospect::Never if needs_all => return Ok(Prospect::Never),
                prospect => best = best.max(prospect),
            }
            if !needs_all && !goal.is_symbolic && best != Prospect::Never {
                break;
            }
        }
        Ok(best)
    }

    /// The prospect of a value that is applied to some arguments.
    fn prospect_of_value(
        &mut self,
        goal: Goal,
        value: &Meaning,
        args: &[Meaning],
        span: Span,
    ) -> Decided<Prospect> {
        match value {
            Meaning::Proposition(closure) | Meaning::Closure(closure)
                if closure.recursive.is_none() =>
            {
                return self.prospect(goal, &closure.code, &closure.env, args);
            }
            Meaning::Operator(Operator::Builtin(builtin, _), given) => {
                match (builtin, &[given, args].concat()[..]) {
                    (Builtin::Negation | Builtin::Not, [operand]) => {
                        return self.prospect_of_value(goal.not(), operand, &[], span);
                    }
                    (Builtin::Before | Builtin::LocallyBefore, [a, b]) if is_later(a, b) => {
                        return Ok(goal.given(false));
                    }
                    (Builtin::Equal | Builtin::Unequal, [a, b])
                        if is_later(a, b) || is_later(b, a) =>
                    {
                        return Ok(goal.given(*builtin == Builtin::Unequal));
                    }
                    (Builtin::Before | Builtin::LocallyBefore, events)
                        if events.iter().any(is_placeholder) =>
                    {
                        return Ok(Prospect::AsNow);
                    }
                    _ => {}
                }
            }
            // A history that is not linearizable stays so.
            Meaning::Operator(Operator::Primitive(Primitive::Linearizable), _) => {
                if !goal.truth {
                    return Ok(Prospect::Open);
                }
                if goal.is_symbolic || args.iter().any(is_placeholder) {
                    return Ok(Prospect::AsNow);
                }
            }
            _ => {}
        }
        if is_placeholder(value) || args.iter().any(is_placeholder) {
            return Ok(Prospect::Open);
        }
        if args.is_empty() {
            return now(goal, self.decide(value, span));
        }
        let result = self.reference.apply_all(value.clone(), args.iter().cloned(), span);
        self.prospect_of_value(goal, &result.unwrap_or(ANY_VALUE), &[], span)
    }

    fn prospect_of_quantifier(
        &mut self,
        goal: Goal,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Decided<Prospect> {
        let Some((variable, others)) = variables.split_first() else {
            return self.prospect(goal, body, env, &[]);
        };
        let with = |judge: &mut Self, goal: Goal, value: &Meaning| {
            let inner = env.clone().with(*variable, value.clone());
            judge.prospect_of_quantifier(goal, quantifier, others, body, &inner)
        };
        let ty = self.reference.program.hir[*variable].scheme.ty;
        let is_event =
            matches!(self.reference.program.hir.types.view(ty), View::Con(Con::Event, _));
        let needs_all = goal.truth == (quantifier == Quantifier::Forall);
        let symbolic = Goal { is_symbolic: true, ..goal };

        let future = Meaning::Placeholder(Placeholder::FutureEvent);
        if is_event
            && !needs_all
            && with(self, symbolic, &future)? != Prospect::Never
            && (goal.is_symbolic || with(self, goal, &future)? != Prospect::Never)
        {
            return Ok(Prospect::Open);
        }
        let any = if is_event { Meaning::Placeholder(Placeholder::PastEvent) } else { ANY_VALUE };
        let of_any = with(self, symbolic, &any)?;
        if goal.is_symbolic {
            // If there is no value, `forall` is true whatever its body says.
            return Ok(if needs_all { of_any.max(Prospect::AsNow) } else { of_any });
        }
        let is_known = |local: &LocalId| !env.get(*local).as_ref().is_some_and(is_placeholder);
        if of_any != Prospect::Open && locals(body).iter().all(is_known) {
            return now(goal, self.quantified(quantifier, variables, body, env));
        }
        if needs_all {
            // A value that refutes the goal in every continuation refutes it now.
            for value in self.range(*variable, others, body, !goal.truth, env)?.values.iter() {
                self.counterexample.clear();
                if with(self, goal, value)? == Prospect::Never {
                    match quantifier {
                        Quantifier::Forall => {
                            self.counterexample.insert(0, (*variable, value.clone()));
                        }
                        Quantifier::Exists => self.counterexample.clear(),
                    }
                    return Ok(Prospect::Never);
                }
            }
            return Ok(Prospect::Open);
        }
        let values = match self.reference.few(ty) {
            Some(few) => few.into(),
            None if is_event => self.events.clone(),
            None => [ANY_VALUE].into(),
        };
        for value in values.iter() {
            if with(self, goal, value)? != Prospect::Never {
                return Ok(Prospect::Open);
            }
        }
        self.counterexample.clear();
        Ok(Prospect::Never)
    }

    /// The value of an expression; a placeholder if the expression faults or needs the value of a
    /// placeholder.
    fn symbolic(&self, expr: &Expr, env: &Env) -> Meaning {
        if let ExprKind::Local(id, _) = expr.kind
            && let Some(placeholder @ Meaning::Placeholder(_)) = env.get(id)
        {
            return placeholder;
        }
        self.reference.eval(expr, env).unwrap_or(ANY_VALUE)
    }

    /// The value of an expression that a pattern binds. A proposition is not evaluated yet.
    fn argument(&self, expr: &Expr, env: &Env) -> Meaning {
        match self.reference.program.hir.types.view(expr.ty) {
            View::Con(Con::Prop, _) => self.reference.closure(expr, env),
            _ => self.symbolic(expr, env),
        }
    }

    /// The environment with the variables of a pattern that matches every value.
    fn bound(&self, pat: &Pat, value: &Meaning, env: &Env) -> Env {
        let inner = self.reference.bind(pat, value.clone(), env.clone());
        inner.unwrap_or_else(|_| with_placeholders(pat, env))
    }
}

const ANY_VALUE: Meaning = Meaning::Placeholder(Placeholder::Value);

/// The prospect of a proposition that no future event changes, from its evaluation.
fn now(goal: Goal, evaluated: Decided) -> Decided<Prospect> {
    match evaluated {
        Ok(Truth { holds, certain: true }) => Ok(goal.given(holds)),
        Err(trouble @ (Trouble::Spent | Trouble::Open(_))) => Err(trouble),
        Ok(Truth { certain: false, .. }) | Err(_) => Ok(Prospect::AsNow),
    }
}

/// The environment with a placeholder for each variable of a pattern.
fn with_placeholders(pat: &Pat, env: &Env) -> Env {
    let mut inner = env.clone();
    pat.each_variable(&mut |variable| inner = inner.clone().with(variable, ANY_VALUE));
    inner
}

fn is_placeholder(value: &Meaning) -> bool {
    matches!(value, Meaning::Placeholder(_))
}

/// Whether one value is a future event, and the other an event of the run.
fn is_later(one: &Meaning, other: &Meaning) -> bool {
    matches!(one, Meaning::Placeholder(Placeholder::FutureEvent))
        && matches!(other, Meaning::Event(..) | Meaning::Placeholder(Placeholder::PastEvent))
}
