//! The body of a recursive function, whose tail calls do not nest.
//!
//! The *ends* of an expression are those of the branches of `if` and `case`, of the body of `let`
//! and `letrec`, and of the right operand of `&` and `or`. Any other expression is its own end. A
//! *tail call* is an end of a function's body that applies the function to all its arguments.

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
    /// A tail call at that place, with the environment for the next evaluation.
    Again(Span, Env),
}

impl Reference {
    /// An environment with the function of a local `letrec`. Only the applications of a function
    /// that names itself count as levels of recursion.
    pub(crate) fn with_function(&self, local: LocalId, function: &Expr, env: Env) -> Env {
        if FunctionName::Local(local).occurs_in(function) {
            return env.with_recursive(local, self.program.shared(function));
        }
        let closure = self.closure(function, &env);
        env.with(local, closure)
    }

    /// The value of the body of the function `name`, whose parameters are bound in `env`.
    pub(crate) fn recursive_body(
        &self,
        name: FunctionName,
        body: &Expr,
        mut env: Env,
    ) -> Result<Meaning, Fault> {
        let mut tail_calls = 0;
        loop {
            match self.turn(name, body, env)? {
                Turn::Done(result) => return Ok(result),
                Turn::Again(span, _) if tail_calls == TAIL_CALLS_MAX => {
                    return Err(self.fault(FaultKind::TooDeep, span));
                }
                Turn::Again(_, next) => env = next,
            }
            tail_calls += 1;
        }
    }

    fn turn(&self, name: FunctionName, mut expr: &Expr, mut env: Env) -> Result<Turn, Fault> {
        loop {
            expr = match &expr.kind {
                ExprKind::Let(pat, value, body) => {
                    env = self.bind(pat, self.eval(value, &env)?, env)?;
                    body
                }
                ExprKind::LetRec(local, function, body) => {
                    env = self.with_function(*local, function, env);
                    body
                }
                ExprKind::If(condition, yes, no) => {
                    if self.truth(condition, &env)? {
                        yes
                    } else {
                        no
                    }
                }
                ExprKind::Case(value, arms) => {
                    let (arm, inner) = self.arm(value, arms, &env, expr.span)?;
                    env = inner;
                    arm
                }
                ExprKind::Logic(connective, first, last) if connective.is_boolean() => {
                    let holds = self.truth(first, &env)?;
                    if holds == (*connective == Connective::BOOLEAN_OR) {
                        return Ok(Turn::Done(Meaning::bool(holds)));
                    }
                    last
                }
                ExprKind::Apply(function, argument) if name.is(expr.spine().0) => {
                    let function = self.eval(function, &env)?;
                    return self.own_call(name, &function, self.eval(argument, &env)?, expr.span);
                }
                _ => return self.eval(expr, &env).map(Turn::Done),
            };
        }
    }

    /// The last application in an end that begins with the function's own name. If the end has more
    /// arguments than the function, this applies the function's result.
    fn own_call(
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
            return Ok(Turn::Again(span, self.bind(pat, argument, closure.env.clone())?));
        }
        self.apply(function, argument, span).map(Turn::Done)
    }
}
