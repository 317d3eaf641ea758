//! Decides whether a truth value on a truncated run is final, that is, whether no later event can
//! change it.
//!
//! Atoms about the events of the run keep their truth values. So only a quantifier over events can
//! change, when a future event is a witness of `exists` or refutes `forall`. Its body is evaluated
//! with a [`Placeholder`] for this event. Only one thing is known about the future event: it is
//! neither an event of the run nor a cause of such an event. If that is not enough to decide, the
//! truth value does not count as final.

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, LocalId, Pat, Quantifier};

use super::path::mentioned_locals;
use super::proposition::Truth;
use super::{Decided, Judge, Trouble, Violation};
use crate::meaning::{Env, Meaning, Operator, Placeholder, Primitive};
use crate::stack::{self, Level};

/// Whether a proposition can have a given truth value in some continuation of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Prospect {
    Never,
    /// Only if the proposition already has that truth value.
    AsNow,
    /// A future event may give the proposition that truth value.
    Open,
}

/// The truth value that a proposition should get, and how to check whether it can.
#[derive(Clone, Copy)]
struct Goal {
    /// The required truth value.
    truth: bool,
    /// Whether quantifiers bind placeholders, so that the work does not grow with the run.
    is_symbolic: bool,
}

impl Goal {
    fn not(self) -> Self {
        Self { truth: !self.truth, ..self }
    }

    /// Returns the prospect of this goal for a proposition whose value is fixed at `truth`.
    fn prospect_if_fixed(self, truth: bool) -> Prospect {
        if truth == self.truth { Prospect::AsNow } else { Prospect::Never }
    }
}

/// A proposition with its goal.
type Subgoal<'e> = (Goal, &'e Expr);

impl Judge<'_> {
    /// Returns whether `truth`, to which `expr` has just been evaluated, holds in every
    /// continuation of the run. If `truth` is false and final, no later event invalidates the
    /// stored counterexample.
    pub(super) fn is_final(&mut self, truth: bool, expr: &Expr, env: &Env) -> Decided<bool> {
        let goal = Goal { truth: !truth, is_symbolic: true };
        if !self.run.is_cut() || self.prospect_of_expr(goal, expr, env, &[])? != Prospect::Open {
            return Ok(true);
        }
        self.counterexample.clear();
        self.conflict = Violation::default();
        Ok(self.prospect_of_expr(Goal { is_symbolic: false, ..goal }, expr, env, &[])?
            == Prospect::Never)
    }

    /// Returns whether `expr`, applied to `args`, can meet `goal` in some continuation of the run.
    fn prospect_of_expr(
        &mut self,
        goal: Goal,
        expr: &Expr,
        env: &Env,
        args: &[Meaning],
    ) -> Decided<Prospect> {
        let _level = Level::enter().ok_or(Trouble::Spent)?;
        let prospect = stack::grow_if_needed(|| self.prospect_of_form(goal, expr, env, args))?;
        Ok(match self.reference.program.hir.types.view(expr.ty) {
            // A boolean contains no quantifier.
            View::Con(Con::Bool, _) => prospect.min(Prospect::AsNow),
            _ => prospect,
        })
    }

    /// Computes the prospect of `expr` according to its kind. `prospect_of_expr` has already
    /// checked the nesting depth.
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
                self.prospect_of_pair(goal.truth, [(goal, a), (goal, b)], env)
            }
            (ExprKind::Logic(Connective::Or(_), a, b), _) => {
                self.prospect_of_pair(!goal.truth, [(goal, a), (goal, b)], env)
            }
            (ExprKind::Logic(Connective::Implies, a, b), _) => {
                self.prospect_of_pair(!goal.truth, [(goal.not(), a), (goal, b)], env)
            }
            (ExprKind::Logic(Connective::Iff, a, b), _) => {
                let if_true = self.prospect_of_pair(true, [(is_true, a), (goal, b)], env)?;
                Ok(if_true.max(self.prospect_of_pair(
                    true,
                    [(is_true.not(), a), (goal.not(), b)],
                    env,
                )?))
            }
            (ExprKind::Quantified(quantifier, variables, body), _) => {
                self.prospect_of_quantifier(goal, *quantifier, variables, body, env)
            }
            (ExprKind::Observes(..), _) => prospect_of_result(goal, self.truth_value(expr, env)),
            (ExprKind::Holds(truth), _) => self.prospect_of_expr(goal, truth, env, &[]),
            (ExprKind::Global(id, _), _) if self.is_proposition(*id) => {
                self.prospect_of_expr(goal, &reference.program.hir[*id].body, &Env::default(), &[])
            }
            (ExprKind::Apply(function, argument), _) => {
                let args = [&[self.eval_argument(argument, env)], args].concat();
                self.prospect_of_expr(goal, function, env, &args)
            }
            (ExprKind::Lambda(pat, body), [argument, others @ ..]) => self.prospect_of_expr(
                goal,
                body,
                &self.bind_or_placeholders(pat, argument, env),
                others,
            ),
            (ExprKind::Let(pat, value, body), _) => self.prospect_of_expr(
                goal,
                body,
                &self.bind_or_placeholders(pat, &self.eval_argument(value, env), env),
                args,
            ),
            (ExprKind::If(condition, yes, no), _) => {
                let mut best = Prospect::Never;
                for (taken, branch) in [(is_true, yes), (is_true.not(), no)] {
                    if self.prospect_of_expr(taken, condition, env, &[])? != Prospect::Never {
                        best = best.max(self.prospect_of_expr(goal, branch, env, args)?);
                    }
                }
                Ok(best)
            }
            (ExprKind::Case(value, arms), _) => {
                let value = self.eval_or_placeholder(value, env);
                let mut best = Prospect::Never;
                for (pat, body) in arms {
                    let inner = match reference.match_pattern(pat, &value, env.clone()) {
                        Ok(Some(inner)) => {
                            return Ok(best.max(self.prospect_of_expr(goal, body, &inner, args)?));
                        }
                        Ok(None) => continue,
                        Err(_) => with_placeholders(pat, env),
                    };
                    best = best.max(self.prospect_of_expr(goal, body, &inner, args)?);
                }
                Ok(best)
            }
            _ => {
                self.prospect_of_value(goal, &self.eval_or_placeholder(expr, env), args, expr.span)
            }
        }
    }

    /// Returns the prospect of meeting both goals in `parts` if `needs_all` is set, and otherwise
    /// of meeting either.
    fn prospect_of_pair(
        &mut self,
        needs_all: bool,
        parts: [Subgoal; 2],
        env: &Env,
    ) -> Decided<Prospect> {
        let mut best = Prospect::Never;
        for (goal, expr) in parts {
            match self.prospect_of_expr(goal, expr, env, &[])? {
                Prospect::Never if needs_all => return Ok(Prospect::Never),
                prospect => best = best.max(prospect),
            }
            if !needs_all && !goal.is_symbolic && best != Prospect::Never {
                break;
            }
        }
        Ok(best)
    }

    /// Returns whether `value`, applied to `args`, can meet `goal` in some continuation of the run.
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
                return self.prospect_of_expr(goal, &closure.code, &closure.env, args);
            }
            Meaning::Operator(Operator::Builtin(builtin, _), given) => {
                match (builtin, &[given, args].concat()[..]) {
                    (Builtin::Negation | Builtin::Not, [operand]) => {
                        return self.prospect_of_value(goal.not(), operand, &[], span);
                    }
                    (Builtin::Before | Builtin::LocallyBefore, [a, b]) if is_later(a, b) => {
                        return Ok(goal.prospect_if_fixed(false));
                    }
                    (Builtin::Equal | Builtin::Unequal, [a, b])
                        if is_later(a, b) || is_later(b, a) =>
                    {
                        return Ok(goal.prospect_if_fixed(*builtin == Builtin::Unequal));
                    }
                    (Builtin::Before | Builtin::LocallyBefore, events)
                        if events.iter().any(is_placeholder) =>
                    {
                        return Ok(Prospect::AsNow);
                    }
                    _ => {}
                }
            }
            // A history that is not linearizable never becomes linearizable.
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
            return prospect_of_result(goal, self.decide_value(value, span));
        }
        let result = self.reference.apply_all(value.clone(), args.iter().cloned(), span);
        self.prospect_of_value(goal, &result.unwrap_or(ANY_VALUE), &[], span)
    }

    /// Returns whether `body`, quantified over `variables`, can meet `goal` in some continuation of
    /// the run.
    fn prospect_of_quantifier(
        &mut self,
        goal: Goal,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Decided<Prospect> {
        let Some((variable, others)) = variables.split_first() else {
            return self.prospect_of_expr(goal, body, env, &[]);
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
        if of_any != Prospect::Open && mentioned_locals(body).iter().all(is_known) {
            return prospect_of_result(
                goal,
                self.eval_quantifier(quantifier, variables, body, env),
            );
        }
        if needs_all {
            // A value that refutes the goal in every continuation refutes it now.
            for value in
                self.quantifier_range(*variable, others, body, !goal.truth, env)?.values.iter()
            {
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
        let values = match self.reference.values_if_few(ty) {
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

    /// Evaluates `expr`. Returns a placeholder if the evaluation fails or needs the value of a
    /// placeholder.
    fn eval_or_placeholder(&self, expr: &Expr, env: &Env) -> Meaning {
        if let ExprKind::Local(id, _) = expr.kind
            && let Some(placeholder @ Meaning::Placeholder(_)) = env.get(id)
        {
            return placeholder;
        }
        self.reference.eval(expr, env).unwrap_or(ANY_VALUE)
    }

    /// Evaluates `expr`, a function argument or the value of a `let`. A proposition is kept
    /// unevaluated, as a closure.
    fn eval_argument(&self, expr: &Expr, env: &Env) -> Meaning {
        match self.reference.program.hir.types.view(expr.ty) {
            View::Con(Con::Prop, _) => self.reference.make_closure(expr, env),
            _ => self.eval_or_placeholder(expr, env),
        }
    }

    /// Returns `env` with the irrefutable pattern `pat` bound to `value`. If binding fails, the
    /// pattern's variables become placeholders.
    fn bind_or_placeholders(&self, pat: &Pat, value: &Meaning, env: &Env) -> Env {
        let inner = self.reference.bind_pattern(pat, value.clone(), env.clone());
        inner.unwrap_or_else(|_| with_placeholders(pat, env))
    }
}

const ANY_VALUE: Meaning = Meaning::Placeholder(Placeholder::Value);

/// Returns the prospect of `goal` for a proposition that no future event changes, given its
/// `evaluated` result.
fn prospect_of_result(goal: Goal, evaluated: Decided) -> Decided<Prospect> {
    match evaluated {
        Ok(Truth { holds, certain: true }) => Ok(goal.prospect_if_fixed(holds)),
        Err(trouble @ (Trouble::Spent | Trouble::Open(_))) => Err(trouble),
        Ok(Truth { certain: false, .. }) | Err(_) => Ok(Prospect::AsNow),
    }
}

/// The environment with a placeholder for each variable of a pattern.
fn with_placeholders(pat: &Pat, env: &Env) -> Env {
    let mut inner = env.clone();
    pat.for_each_variable(&mut |variable| inner = inner.clone().with(variable, ANY_VALUE));
    inner
}

fn is_placeholder(value: &Meaning) -> bool {
    matches!(value, Meaning::Placeholder(_))
}

/// Returns whether `one` is a future event and `other` is an event of the run.
fn is_later(one: &Meaning, other: &Meaning) -> bool {
    matches!(one, Meaning::Placeholder(Placeholder::FutureEvent))
        && matches!(other, Meaning::Event(..) | Meaning::Placeholder(Placeholder::PastEvent))
}
