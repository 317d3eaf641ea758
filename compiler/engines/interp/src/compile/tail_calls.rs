//! Functions with tail calls, which run as loops in one frame.

use evc_ir::recursion::TailCalls;
use evc_ir::{Expr, ExprKind, LocalId};
use evc_runtime::depth::Turns;
use evc_runtime::{Site, Value};

use super::{Code, Compiler};

/// The outcome of one evaluation of a function's body.
enum Turn {
    /// The function's result.
    Done(Value),
    /// A tail call at that place, which has assigned the parameters.
    Again(Site),
}

impl Compiler<'_> {
    /// The body of a function, evaluated again after each tail call.
    pub(super) fn repeated(&self, tail_calls: TailCalls<'_>, body: &Expr) -> Code<Value> {
        let turn = self.turn(tail_calls, body);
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

    fn turn(&self, tail_calls: TailCalls<'_>, expr: &Expr) -> Code<Turn> {
        if !tail_calls.may_end(expr) {
            let result = self.expr(expr);
            return Box::new(move |frame| result(frame).map(Turn::Done));
        }
        let branch = |expr: &Expr| self.branch(self.turn(tail_calls, expr));
        match &expr.kind {
            ExprKind::Let(pat, value, body) => {
                self.binding(pat, value, || self.turn(tail_calls, body))
            }
            ExprKind::If(condition, yes, no) => {
                self.conditional(condition, yes, no, |branch| self.turn(tail_calls, branch))
            }
            ExprKind::Case(value, arms) => {
                self.choice(value, arms.iter().map(|(shape, arm)| (shape, branch(arm))).collect())
            }
            ExprKind::And(first, last) | ExprKind::Or(first, last) => {
                let deciding = matches!(expr.kind, ExprKind::Or(..));
                let first = self.test(first);
                let last = branch(last);
                Box::new(move |frame| match first(frame)? == deciding {
                    true => Ok(Turn::Done(Value::Bool(deciding))),
                    false => last(frame),
                })
            }
            _ => {
                let args = tail_calls.arguments(expr).expect("no other form ends with a tail call");
                self.tail_call(args, self.site(expr.span))
            }
        }
    }

    /// Assigns the parameters, after all arguments have read their old values.
    fn tail_call(&self, args: &[Expr], site: Site) -> Code<Turn> {
        let args = args.iter().zip((0..).map(LocalId));
        let changed = args.filter(|(arg, param)| arg.kind != ExprKind::Local(*param));
        let changed: Vec<_> = changed.map(|(arg, param)| (param, self.operand(arg))).collect();
        Box::new(move |frame| {
            let mut values = Vec::with_capacity(changed.len());
            for (param, arg) in &changed {
                values.push((*param, arg.value(frame)?));
            }
            values.into_iter().for_each(|(param, value)| frame.scratch.set_local(param, value));
            Ok(Turn::Again(site))
        })
    }
}
