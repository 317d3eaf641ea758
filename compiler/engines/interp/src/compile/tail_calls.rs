//! Compiles functions with tail calls to loops that run in one frame.

use evc_ir::recursion::TailCalls;
use evc_ir::{Expr, ExprKind, LocalId};
use evc_runtime::depth::Turns;
use evc_runtime::{Site, Value};

use super::{Code, Compiler};

/// The outcome of one evaluation of a function's body.
enum Turn {
    /// The function's result.
    Done(Value),
    /// A tail call at this source location, which has already assigned the parameters.
    Again(Site),
}

impl Compiler<'_> {
    /// Compiles a function's `body` to a loop that evaluates it again after each tail call.
    pub(super) fn compile_tail_loop(&self, tail_calls: TailCalls<'_>, body: &Expr) -> Code<Value> {
        let turn = self.compile_tail_position(tail_calls, body);
        Box::new(move |frame| {
            let mut turns = Turns::new();
            loop {
                match turn(frame)? {
                    Turn::Done(result) => return Ok(result),
                    Turn::Again(site) => turns.next(site)?,
                }
            }
        })
    }

    /// Compiles `expr`, which is in tail position, to code that either returns the result or
    /// prepares a tail call.
    fn compile_tail_position(&self, tail_calls: TailCalls<'_>, expr: &Expr) -> Code<Turn> {
        if !tail_calls.may_end_in_tail_call(expr) {
            let result = self.compile_expr(expr);
            return Box::new(move |frame| result(frame).map(Turn::Done));
        }
        let branch =
            |expr: &Expr| self.instrument_branch(self.compile_tail_position(tail_calls, expr));
        match &expr.kind {
            ExprKind::Let(pat, value, body) => {
                self.compile_let(pat, value, || self.compile_tail_position(tail_calls, body))
            }
            ExprKind::If(condition, yes, no) => self.compile_if(condition, yes, no, |branch| {
                self.compile_tail_position(tail_calls, branch)
            }),
            ExprKind::Case(value, arms) => self.compile_match(
                value,
                arms.iter().map(|(shape, arm)| (shape, branch(arm))).collect(),
            ),
            ExprKind::And(first, last) | ExprKind::Or(first, last) => {
                let deciding = matches!(expr.kind, ExprKind::Or(..));
                let first = self.compile_bool(first);
                let last = branch(last);
                Box::new(move |frame| {
                    if first(frame)? == deciding {
                        Ok(Turn::Done(Value::Bool(deciding)))
                    } else {
                        last(frame)
                    }
                })
            }
            _ => {
                let args = tail_calls
                    .tail_call_arguments(expr)
                    .expect("no other form ends with a tail call");
                self.compile_tail_call(args, self.error_site(expr.span))
            }
        }
    }

    /// Compiles a tail call. The code evaluates all `args` first, because they read the old
    /// parameters, and then assigns the parameters.
    fn compile_tail_call(&self, args: &[Expr], site: Site) -> Code<Turn> {
        let args = args.iter().zip((0..).map(LocalId));
        let changed = args.filter(|(arg, param)| arg.kind != ExprKind::Local(*param));
        let changed: Vec<_> =
            changed.map(|(arg, param)| (param, self.compile_operand(arg))).collect();
        Box::new(move |frame| {
            let mut values = Vec::with_capacity(changed.len());
            for (param, arg) in &changed {
                values.push((*param, arg.evaluate(frame)?));
            }
            for (param, value) in values {
                frame.scratch.set_local(param, value);
            }
            Ok(Turn::Again(site))
        })
    }
}
