//! Evaluates the bodies of recursive functions, so that tail calls do not nest.
//!
//! The *tail positions* of an expression are those of the branches of `if` and `case`, of the body
//! of `let` and `letrec`, and of the right operand of `&` and `or`. Any other expression is its own
//! tail position. A *tail call* applies the function to all its arguments in a tail position of its
//! body.

use evc_base::Span;
use evc_hir::{Connective, Expr, ExprKind, FunctionName, LocalId};
use evc_runtime::depth::TAIL_CALLS_MAX;
use evc_runtime::{Fault, FaultKind};

use crate::Reference;
use crate::meaning::{Env, Meaning};

/// The outcome of one evaluation of the body.
enum Turn {
    /// The function's result.
    Done(Meaning),
    /// A tail call at this span, with the environment for the next evaluation of the body.
    Again(Span, Env),
}

impl Reference {
    /// Returns `env` with `local` bound to the `function` of a local `letrec`. Its calls count
    /// towards the recursion limit only if it refers to itself.
    pub(crate) fn bind_letrec(&self, local: LocalId, function: &Expr, env: Env) -> Env {
        if FunctionName::Local(local).occurs_in(function) {
            return env.with_recursive(local, self.program.shared_copy(function));
        }
        let closure = self.make_closure(function, &env);
        env.with(local, closure)
    }

    /// Evaluates the `body` of the recursive function `name`, whose parameters are bound in `env`.
    /// Tail calls run in a loop.
    pub(crate) fn eval_recursive_body(
        &self,
        name: FunctionName,
        body: &Expr,
        mut env: Env,
    ) -> Result<Meaning, Fault> {
        let mut tail_calls = 0;
        loop {
            match self.eval_until_tail_call(name, body, env)? {
                Turn::Done(result) => return Ok(result),
                Turn::Again(span, _) if tail_calls == TAIL_CALLS_MAX => {
                    return Err(self.fault_at(FaultKind::TooDeep, span));
                }
                Turn::Again(_, next) => env = next,
            }
            tail_calls += 1;
        }
    }

    /// Evaluates `expr`, the body of function `name`, until it has a result or reaches a tail call.
    fn eval_until_tail_call(
        &self,
        name: FunctionName,
        mut expr: &Expr,
        mut env: Env,
    ) -> Result<Turn, Fault> {
        loop {
            expr = match &expr.kind {
                ExprKind::Let(pat, value, body) => {
                    env = self.bind_pattern(pat, self.eval(value, &env)?, env)?;
                    body
                }
                ExprKind::LetRec(local, function, body) => {
                    env = self.bind_letrec(*local, function, env);
                    body
                }
                ExprKind::If(condition, yes, no) => {
                    if self.eval_bool(condition, &env)? {
                        yes
                    } else {
                        no
                    }
                }
                ExprKind::Case(value, arms) => {
                    let (arm, inner) = self.select_arm(value, arms, &env, expr.span)?;
                    env = inner;
                    arm
                }
                ExprKind::Logic(connective, first, last) if connective.is_boolean() => {
                    let holds = self.eval_bool(first, &env)?;
                    if holds == (*connective == Connective::BOOLEAN_OR) {
                        return Ok(Turn::Done(Meaning::bool(holds)));
                    }
                    last
                }
                ExprKind::Apply(function, argument) if name.is_named_by(expr.head_and_args().0) => {
                    let function = self.eval(function, &env)?;
                    return self.apply_in_tail_position(
                        name,
                        &function,
                        self.eval(argument, &env)?,
                        expr.span,
                    );
                }
                _ => return self.eval(expr, &env).map(Turn::Done),
            };
        }
    }

    /// Applies `function` to the last `argument` of a call of `name` in tail position. If that
    /// argument completes the call, returns it as a tail call. If the call has more arguments than
    /// the function takes, this applies the function's result.
    fn apply_in_tail_position(
        &self,
        name: FunctionName,
        function: &Meaning,
        argument: Meaning,
        span: Span,
    ) -> Result<Turn, Fault> {
        if let Meaning::Closure(closure) = function
            && closure.recursive == Some(name)
            && let ExprKind::Lambda(pat, body) = &closure.code.kind
            && !matches!(body.kind, ExprKind::Lambda(..))
        {
            return Ok(Turn::Again(span, self.bind_pattern(pat, argument, closure.env.clone())?));
        }
        self.apply(function, argument, span).map(Turn::Done)
    }
}
