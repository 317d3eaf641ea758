//! Compiles the functions of a system, function values, and calls of both.

use std::sync::Arc;

use evc_ir::recursion::TailCalls;
use evc_ir::{Expr, ExprKind, FunctionId, LocalId, Pat, Ty, visit};
use evc_runtime::depth::{beneath, within, within_value};
use evc_runtime::dynamic::Message;
use evc_runtime::{Fault, FaultKind, Value};

use super::operand::Operand;
use super::{Code, Compiler};
use crate::execution::compiled::Function;
use crate::execution::open::{request_open_part, scan_contents, unusable_value_error};
use crate::execution::{Event, Frame, Pool, Scratch};

impl Compiler<'_> {
    /// Compiles a top-level `function`. A body with tail calls becomes a loop.
    pub fn compile_function(&self, id: FunctionId, function: &evc_ir::Function) -> Function {
        let tail_calls = TailCalls::of_function(id, function);
        let body = if tail_calls.may_end_in_tail_call(&function.body) {
            self.compile_tail_loop(tail_calls, &function.body)
        } else {
            self.compile_expr(&function.body)
        };
        Function { locals: function.locals.len(), body }
    }

    /// Compiles a call of the top-level function `id` with `args`.
    pub(super) fn compile_invoke(&self, expr: &Expr, id: FunctionId, args: &[Expr]) -> Code<Value> {
        let args: Vec<_> = args.iter().map(|arg| self.compile_operand(arg)).collect();
        let counts = self.recursion.counts_towards_depth(id);
        let too_deep = self.fault_at(FaultKind::TooDeep, expr.span);
        let invoked = Invoked { id, counts, too_deep };
        let args = match <[Operand; 1]>::try_from(args) {
            Ok([arg]) if !counts => return invoked.cached_unary_call(arg),
            Ok(arg) => arg.into(),
            Err(args) => args,
        };
        Box::new(move |frame| {
            let mut scratch = invoked.take_scratch(frame);
            for (index, arg) in args.iter().enumerate() {
                scratch.set_local(LocalId(index as u32), arg.evaluate(frame)?);
            }
            invoked.run_body(frame, scratch)
        })
    }

    /// Compiles a lambda to code that builds a function value, which captures the variables that
    /// `body` reads.
    pub(super) fn compile_lambda(&self, expr: &Expr, pat: &Pat, body: &Expr) -> Code<Value> {
        let mut bound = Vec::new();
        evc_ir::locals::bound_in_expr(expr, &mut |id| bound.push(id));
        let mut free = Vec::new();
        let mut state = false;
        visit::each_subexpr(body, &mut |part| match part.kind {
            ExprKind::Local(id) | ExprKind::Lazy(id) if !bound.contains(&id) => free.push(id),
            ExprKind::When(_) | ExprKind::After(_) | ExprKind::First | ExprKind::Authentic => {
                state = true;
            }
            _ => {}
        });
        let locals = bound.iter().chain(&free).map(|id| id.index() + 1).max().unwrap_or(0);
        let pat = pat.clone();
        let body = Arc::new(self.compile_expr(body));
        let too_deep = self.fault_at(FaultKind::TooDeep, expr.span);
        Box::new(move |frame| {
            let kept: Vec<(LocalId, Value)> =
                free.iter().map(|id| (*id, frame.local(*id).clone())).collect();
            let faulty = frame.scratch.faulty.clone();
            let when = if state { frame.when.to_vec() } else { Vec::new() };
            let after = if state { frame.scratch.after.clone() } else { Vec::new() };
            let compiled = frame.event.compiled.clone();
            let loc = frame.loc;
            let Event { message, first, is_open, is_vague, .. } = frame.event;
            let authentic = message.authentic;
            let pat = pat.clone();
            let body = body.clone();
            let too_deep = too_deep.clone();
            let apply = move |argument: Value, pool: &mut Pool| -> Result<Value, Fault> {
                let mut scratch = pool.take(locals, 0);
                scratch.after.clone_from(&after);
                if !faulty.is_empty() {
                    scratch.faulty.clone_from(&faulty);
                }
                for (id, value) in &kept {
                    scratch.set_local(*id, value.clone());
                }
                let message = Message { index: None, body: Value::Unit, authentic };
                let plain = Event::new(&compiled, &message, first);
                let event = Event { is_open, is_vague, ..plain };
                let mut inner = Frame::without_effects(event, loc, &when, scratch, pool);
                inner.bind_owned(&pat, argument);
                let result = within_value(|| body(&mut inner));
                let scratch = inner.scratch;
                pool.recycle(scratch);
                result.ok_or_else(|| too_deep.clone())?
            };
            let call = move |argument| Pool::with(|pool| apply(argument, pool));
            Ok(Value::Function(evc_runtime::Function::new(call)))
        })
    }

    /// Compiles a call of a function value. The type of the result is checked, because the function
    /// may come from a configuration.
    pub(super) fn compile_call(
        &self,
        expr: &Expr,
        function: &Expr,
        argument: &Expr,
    ) -> Code<Value> {
        let function = self.compile_expr(function);
        let argument = self.compile_expr(argument);
        let ty = expr.ty.clone();
        let types = self.types.clone();
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        Box::new(move |frame| {
            let function = function(frame)?;
            let function = match &function {
                Value::Function(callee)
                    if !(frame.event.is_open && request_open_part(&function)) =>
                {
                    callee
                }
                _ => return Err(unusable_value_error(&function, &ill_typed)),
            };
            let result = function.call_at(argument(frame)?, ill_typed.site)?;
            // A parameter's function never receives open parts, so it cannot return any.
            let is_right = types.has_type(&result, &ty)
                || frame.event.is_open && scan_contents(&result).open.is_some();
            match ty {
                _ if is_right => Ok(result),
                Ty::Function(..) => {
                    types.coerce_to_type(&result, &ty).ok_or_else(|| ill_typed.clone())
                }
                _ => Err(ill_typed.clone()),
            }
        })
    }
}

/// A call site of a top-level function.
struct Invoked {
    id: FunctionId,
    /// Whether the function is recursive, so that the call counts towards the depth limit.
    counts: bool,
    too_deep: Fault,
}

impl Invoked {
    /// Returns the code for a call with the single argument `arg`. In a search, the code may use a
    /// cached result.
    fn cached_unary_call(self, arg: Operand) -> Code<Value> {
        Box::new(move |frame| {
            let arg = arg.evaluate(frame)?;
            let calls = frame.event.calls;
            if let Some(known) =
                calls.and_then(|calls| calls.cached_result(self.id, frame.loc, &arg))
            {
                return Ok(known);
            }
            let kept = calls.map(|calls| (calls, arg.clone()));
            let mut scratch = self.take_scratch(frame);
            scratch.set_local(LocalId(0), arg);
            let result = self.run_body(frame, scratch)?;
            if let Some((calls, arg)) = kept {
                calls.cache_result(self.id, frame.loc, arg, &result);
            }
            Ok(result)
        })
    }

    fn callee<'a>(&self, frame: &Frame<'a>) -> &'a Function {
        let functions = &frame.event.compiled.functions;
        functions.get(self.id.index()).expect("verified IR names functions")
    }

    /// Takes a buffer for the function's locals, the first of which are its arguments.
    fn take_scratch(&self, frame: &mut Frame<'_>) -> Scratch {
        let locals = self.callee(frame).locals;
        frame.pool.take(locals, 0)
    }

    /// Runs the function's body in a new frame, whose arguments are in `scratch`. An error in the
    /// library gets the source location of this call.
    fn run_body(&self, frame: &mut Frame<'_>, scratch: Scratch) -> Result<Value, Fault> {
        let function = self.callee(frame);
        let mut inner = Frame::without_effects(frame.event, frame.loc, &[], scratch, frame.pool);
        let apply = || (function.body)(&mut inner);
        let result = if self.counts {
            within(apply).ok_or_else(|| self.too_deep.clone())?
        } else {
            beneath(apply)
        };
        let scratch = inner.scratch;
        frame.pool.recycle(scratch);
        result.map_err(|fault| fault.at(self.too_deep.site))
    }
}
