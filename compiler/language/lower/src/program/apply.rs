//! Applies functions, and converts function values to run-time expressions.

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{self as hir, Builtin, Component, DataFunction, TypeDefKind};
use evc_ir::{self as ir, Binary, Expr, ExprKind, Pat, Reason, Ty, Unary};

use crate::program::value::{ClassValue, Operator, OperatorKind, Value, tuple_or_single};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Applies `function` to `argument`. A closure is inlined, an operator collects arguments until
    /// it has all of them, and a run-time function becomes a call.
    pub(crate) fn apply_function(
        &mut self,
        function: Value<'a>,
        argument: Value<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match function {
            Value::Closure(closure) => match &closure.code.kind {
                hir::ExprKind::Lambda(pat, body) => {
                    let mut env = closure.env.clone();
                    self.bind_pattern(pat, argument, &mut env, out)?;
                    self.eval(body, &env, out)
                }
                _ => {
                    let argument = self.bind_once(ANONYMOUS, argument, out);
                    Ok(Value::Class(ClassValue::Recursive(closure, argument).into()))
                }
            },
            Value::Operator(operator, mut args) => {
                args.push(argument);
                if args.len() < self.operator_arity(&operator) {
                    return Ok(Value::Operator(operator, args));
                }
                self.apply_operator(&operator, args, span, out)
            }
            Value::Dynamic(function) => {
                let Ty::Function(_, to) = &function.ty else {
                    return Err(self.report_unsupported(span, "this application"));
                };
                let to = (**to).clone();
                let argument = self.reify_value(argument, span)?;
                let kind = ExprKind::Call(function.into(), argument.into());
                Ok(Value::Dynamic(Expr::new(kind, to, span)))
            }
            Value::Tuple(_) | Value::Record(..) | Value::List(_) | Value::Class(_) => {
                Err(self.report_unsupported(span, "this application"))
            }
        }
    }

    /// Applies the curried `function` to each of `args` in turn.
    pub(crate) fn apply_to_args(
        &mut self,
        function: Value<'a>,
        args: impl IntoIterator<Item = Value<'a>>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut value = function;
        for arg in args {
            value = self.apply_function(value, arg, span, out)?;
        }
        Ok(value)
    }

    /// Returns the number of arguments that `operator` needs before it can be evaluated.
    fn operator_arity(&self, operator: &Operator<'a>) -> usize {
        match &operator.kind {
            OperatorKind::Builtin(builtin) => match builtin {
                Builtin::Not
                | Builtin::Negate
                | Builtin::First
                | Builtin::Second
                | Builtin::Inl
                | Builtin::Inr
                | Builtin::IsLeft
                | Builtin::EqualBy
                | Builtin::Negation
                | Builtin::Location => 1,
                _ => 2,
            },
            OperatorKind::Library(function) => function.arity(),
            OperatorKind::Send(_, component) => match component {
                Component::SendAfter | Component::BroadcastAfter => 3,
                _ => 2,
            },
            OperatorKind::Data(..) | OperatorKind::Represent => 1,
            OperatorKind::Function(id, around) => self.functions.param_count(*id) - around.len(),
        }
    }

    /// Applies `operator` to `args`, which are all its arguments.
    pub(crate) fn apply_operator(
        &mut self,
        operator: &Operator<'a>,
        args: Vec<Value<'a>>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match &operator.kind {
            OperatorKind::Builtin(builtin) => {
                self.apply_builtin(*builtin, operator, args, span, out)
            }
            OperatorKind::Library(function) => {
                self.apply_library_primitive(*function, operator, args, span, out)
            }
            OperatorKind::Send(message, component) => {
                self.build_send_instruction(*message, *component, args, span, out)
            }
            OperatorKind::Data(id, index, function) => {
                self.apply_data_function(*id, *index, *function, args, span)
            }
            OperatorKind::Represent => Ok(tuple_or_single(args)),
            OperatorKind::Function(..)
                if let Some(id) = operator.definition
                    && self.passes.inline
                    && !self.is_outlined(id)
                    && self.is_cheaper_inlined(operator, &args) =>
            {
                let closure = self.eval(&self.hir[id].body, &operator.env, out)?;
                self.apply_to_args(closure, args, span, out)
            }
            OperatorKind::Function(id, around) => {
                let mut exprs = around.clone();
                for arg in args {
                    exprs.push(self.reify_value(arg, span)?);
                }
                let ty = self.functions.result_ty(*id);
                Ok(Value::Dynamic(Expr::new(ExprKind::Invoke(*id, exprs), ty, span)))
            }
        }
    }

    /// Builds the send instruction `(delay, destination, message)` for a component such as
    /// `m'send`. For a broadcast, builds a bag with one instruction for each location.
    fn build_send_instruction(
        &mut self,
        message: hir::MessageId,
        component: Component,
        args: Vec<Value<'a>>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut exprs = Vec::new();
        for arg in args {
            exprs.push(self.reify_value(arg, span)?);
        }
        let (Some(body), Some(to)) = (exprs.pop(), exprs.pop()) else {
            return Err(self.report_unsupported(span, "this instruction"));
        };
        let delay = exprs.pop().unwrap_or_else(|| Expr::new(ExprKind::Int(0), Ty::Int, span));
        let signed = matches!(component, Component::Sign | Component::SignAll);
        let instruction = |delay: Expr, to: Expr, body: Expr| {
            let at = body.span;
            let kind = ExprKind::Message(ir::MessageId(message.0), body.into(), signed);
            let parts = vec![delay, to, Expr::new(kind, Ty::Msg, at)];
            Expr::new(ExprKind::Tuple(parts), Ty::instruction(), span)
        };
        if matches!(component, Component::Send | Component::SendAfter | Component::Sign) {
            return Ok(Value::Dynamic(instruction(delay, to, body)));
        }
        // Body and delay are evaluated first, even if there are no locations.
        let body = self.bind_once(ANONYMOUS, Value::Dynamic(body), out);
        let delay = self.bind_once(ANONYMOUS, Value::Dynamic(delay), out);
        let body = self.reify_value(body, span)?;
        let delay = self.reify_value(delay, span)?;
        let id = self.action.add_local("to", Ty::Loc);
        let each = instruction(delay, Expr::new(ExprKind::Local(id), Ty::Loc, to.span), body);
        let ty = Ty::Bag(Ty::instruction().into());
        let each = Expr::new(ExprKind::Bag(vec![each]), ty.clone(), span);
        let kind = ExprKind::Each(Pat::Local(id), to.into(), each.into());
        Ok(Value::Dynamic(Expr::new(kind, ty, span)))
    }

    /// Applies `C`, `is_C` or `get_C` to `args`, where `C` is constructor `index` of the data type
    /// `id`. `is_C` and `get_C` become a `case`.
    fn apply_data_function(
        &mut self,
        id: hir::TypeDefId,
        index: u32,
        function: DataFunction,
        args: Vec<Value<'a>>,
        span: Span,
    ) -> Lowered<Value<'a>> {
        let hir = self.hir;
        let ty = self.lower_data_type(id);
        let TypeDefKind::Data(constructors) = &hir[id].kind else {
            return Err(self.report_unsupported(span, "this constructor"));
        };
        let Some(variant) = constructors.get(index as usize) else {
            return Err(self.report_unsupported(span, "this constructor"));
        };
        let value = self.reify_value(tuple_or_single(args), span)?;
        if function == DataFunction::Build {
            let kind = ExprKind::Data(variant.name.clone(), value.into());
            return Ok(Value::Dynamic(Expr::new(kind, ty, span)));
        }
        let part = self.lower_type(variant.ty, &Default::default());
        let mut arms = Vec::new();
        for other in constructors {
            let is_own = other.name == variant.name;
            let (pat, kind, ty) = match (function, is_own) {
                (DataFunction::Get, true) => {
                    let id = self.action.add_local(ANONYMOUS, part.clone());
                    (Pat::Local(id), ExprKind::Local(id), part.clone())
                }
                (DataFunction::Get, false) => {
                    let name = smol_str::format_smolstr!("get_{}", variant.name);
                    (Pat::Wild, ExprKind::Fault(Reason::WrongConstructor(name)), part.clone())
                }
                _ => (Pat::Wild, ExprKind::Bool(is_own), Ty::Bool),
            };
            arms.push((ir::Shape::Data(other.name.clone(), pat), Expr::new(kind, ty, span)));
        }
        let ty = if function == DataFunction::Get { part } else { Ty::Bool };
        Ok(Value::Dynamic(Expr::new(ExprKind::Case(value.into(), arms), ty, span)))
    }

    /// Applies `builtin` to `args`, which are all its arguments.
    fn apply_builtin(
        &mut self,
        builtin: Builtin,
        operator: &Operator<'a>,
        mut args: Vec<Value<'a>>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match builtin {
            Builtin::First | Builtin::Second => {
                return self.apply_projection(builtin, tuple_or_single(args), span, out);
            }
            // A decider is represented by its comparison function.
            Builtin::EqualBy => return Ok(tuple_or_single(args)),
            Builtin::Equal | Builtin::Unequal | Builtin::Decider => {
                let (Some(b), Some(a)) = (args.pop(), args.pop()) else {
                    return Err(self.report_unsupported(span, "this comparison"));
                };
                let a = self.reify_value(a, span)?;
                let b = self.reify_value(b, span)?;
                let ty = match self.hir.types.view(operator.ty) {
                    View::Con(Con::Arrow | Con::Deq, [operand, ..]) => *operand,
                    _ => operator.ty,
                };
                let ty = self.lower_type(ty, &operator.env);
                let same = self.equality_test(&ty, a, b, span, out);
                return Ok(Value::Dynamic(match (builtin, same.kind) {
                    (Builtin::Unequal, ExprKind::Binary(Binary::Equal, a, b)) => {
                        Expr::new(ExprKind::Binary(Binary::Unequal, a, b), Ty::Bool, span)
                    }
                    (Builtin::Unequal, kind) => {
                        let same =
                            Expr { kind, ty: Ty::Bool, span, origin: evc_ir::Origin::Negated };
                        Expr::new(ExprKind::Unary(Unary::Not, same.into()), Ty::Bool, span)
                    }
                    (_, kind) => Expr::new(kind, Ty::Bool, span),
                }));
            }
            _ => {}
        }
        let mut exprs = Vec::new();
        for arg in args {
            exprs.push(self.reify_value(arg, span)?);
        }
        let mut exprs = exprs.into_iter();
        match (exprs.next(), exprs.next()) {
            (Some(a), Some(b)) => self.apply_binary_builtin(builtin, a, b, span),
            (Some(a), None) => {
                Ok(Value::Dynamic(self.apply_unary_builtin(builtin, a, operator, span)))
            }
            _ => Err(self.report_unsupported(span, "this operator")),
        }
    }

    /// Applies the unary `builtin` to `a`. Folds negated literals, and `isl` of a known
    /// constructor.
    fn apply_unary_builtin(
        &mut self,
        builtin: Builtin,
        a: Expr,
        operator: &Operator<'a>,
        span: Span,
    ) -> Expr {
        let (kind, ty) = match (builtin, a.kind) {
            // A negated literal is a literal: `~ 1` needs no arithmetic at run time.
            (Builtin::Negate, ExprKind::Int(value)) if value != i64::MIN => {
                (ExprKind::Int(-value), Ty::Int)
            }
            (Builtin::IsLeft, ExprKind::Inl(part)) if !part.may_fault() => {
                (ExprKind::Bool(true), Ty::Bool)
            }
            (Builtin::IsLeft, ExprKind::Inr(part)) if !part.may_fault() => {
                (ExprKind::Bool(false), Ty::Bool)
            }
            (builtin, kind) => {
                let a = Box::new(Expr { kind, ..a });
                match builtin {
                    Builtin::Negate => (ExprKind::Unary(Unary::Negate, a), Ty::Int),
                    Builtin::Not => (ExprKind::Unary(Unary::Not, a), Ty::Bool),
                    Builtin::IsLeft => (ExprKind::Unary(Unary::IsLeft, a), Ty::Bool),
                    Builtin::Inl | Builtin::Inr => {
                        let sum = match self.hir.types.view(operator.ty) {
                            View::Con(Con::Arrow, [_, sum]) => *sum,
                            _ => operator.ty,
                        };
                        let sum = self.lower_type(sum, &operator.env);
                        let is_left = builtin == Builtin::Inl;
                        (if is_left { ExprKind::Inl(a) } else { ExprKind::Inr(a) }, sum)
                    }
                    // Expressions that occur only in propositions have no run-time meaning.
                    _ => (ExprKind::Unit, Ty::Unit),
                }
            }
        };
        Expr::new(kind, ty, span)
    }

    /// Applies the binary `builtin` to `a` and `b`. For example, `a . [b]` becomes `[a, b]`.
    fn apply_binary_builtin(
        &mut self,
        builtin: Builtin,
        a: Expr,
        b: Expr,
        span: Span,
    ) -> Lowered<Value<'a>> {
        let (op, ty) = match builtin {
            Builtin::Add => (Binary::Add, Ty::Int),
            Builtin::Subtract => (Binary::Subtract, Ty::Int),
            Builtin::Multiply => (Binary::Multiply, Ty::Int),
            Builtin::Divide => (Binary::Divide, Ty::Int),
            Builtin::Less => (Binary::Less, Ty::Bool),
            Builtin::Greater => (Binary::Greater, Ty::Bool),
            Builtin::AtMost => (Binary::AtMost, Ty::Bool),
            Builtin::AtLeast => (Binary::AtLeast, Ty::Bool),
            Builtin::Cons => match b.kind {
                ExprKind::List(elements) => {
                    let elements = std::iter::once(a).chain(elements).collect();
                    return Ok(Value::Dynamic(Expr::new(ExprKind::List(elements), b.ty, span)));
                }
                _ => (Binary::Cons, b.ty.clone()),
            },
            Builtin::Append => (Binary::Append, b.ty.clone()),
            // Expressions that occur only in propositions have no run-time meaning.
            _ => return Ok(Value::Dynamic(Expr::new(ExprKind::Unit, Ty::Unit, span))),
        };
        let kind = ExprKind::Binary(op, a.into(), b.into());
        Ok(Value::Dynamic(Expr::new(kind, ty, span)))
    }

    /// Applies `fst` or `snd` to `pair`. The other component is still evaluated if it may fail at
    /// run time.
    fn apply_projection(
        &mut self,
        builtin: Builtin,
        pair: Value<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut parts = match pair {
            Value::Tuple(parts) => parts.into_iter(),
            Value::Dynamic(expr) => self.destructure(expr, &[], out).into_iter(),
            _ => return Err(self.report_unsupported(span, "this access to a part of a pair")),
        };
        let first = parts.next();
        let rest = tuple_or_single(parts.collect());
        match (builtin, first) {
            (Builtin::First, Some(first)) => {
                self.evaluate_for_faults(rest, out);
                Ok(first)
            }
            (_, first) => {
                if let Some(first) = first {
                    self.evaluate_for_faults(first, out);
                }
                Ok(rest)
            }
        }
    }

    /// Converts the compile-time `value` to an IR expression. Functions become lambdas, and a class
    /// is an error.
    pub(crate) fn reify_value(&mut self, value: Value<'a>, span: Span) -> Lowered<Expr> {
        match value {
            Value::Dynamic(expr) => Ok(expr),
            Value::Tuple(parts) => {
                let mut exprs = Vec::new();
                for part in parts {
                    exprs.push(self.reify_value(part, span)?);
                }
                let ty = Ty::Tuple(exprs.iter().map(|expr| expr.ty.clone()).collect());
                Ok(Expr::new(ExprKind::Tuple(exprs), ty, span))
            }
            Value::Record(ty, parts) => {
                let exprs = parts.into_iter().map(|part| self.reify_value(part, span));
                Ok(Expr::new(ExprKind::Tuple(exprs.collect::<Lowered<_>>()?), ty, span))
            }
            Value::Closure(closure) => {
                let hir::ExprKind::Lambda(pat, _) = &closure.code.kind else {
                    return self.fail_unsupported(span, "a class as a value at run time");
                };
                let from = self.lower_type(pat.ty, &closure.env);
                let name = self.pat_name(pat);
                self.eta_expand(Value::Closure(closure.clone()), &name, from, span)
            }
            // The arguments so far are evaluated now, not at each application.
            Value::Operator(..) if value.may_fault() => {
                self.build_closed_expr(span, |this, out| Ok(this.bind_if_faulting(value, out)))
            }
            Value::Operator(operator, args) => {
                let from = match &operator.kind {
                    OperatorKind::Function(id, around) => {
                        self.functions.param_ty(*id, around.len() + args.len())
                    }
                    _ => {
                        let ty = self.lower_type(operator.ty, &operator.env);
                        nth_argument_ty(&ty, args.len())
                    }
                };
                self.eta_expand(Value::Operator(operator, args), ANONYMOUS, from, span)
            }
            Value::List(_) | Value::Class(_) => {
                self.fail_unsupported(span, "a class as a value at run time")
            }
        }
    }

    /// Returns the IR lambda `\name. function name`, whose parameter has the type `from`.
    fn eta_expand(
        &mut self,
        function: Value<'a>,
        name: &str,
        from: Ty,
        span: Span,
    ) -> Lowered<Expr> {
        let id = self.action.add_local(name, from.clone());
        let argument = Value::Dynamic(Expr::new(ExprKind::Local(id), from.clone(), span));
        let written = self.library_span_or(&function, span);
        let body = self.without_call_site(written, |this| {
            this.build_closed_expr(written, |this, out| {
                this.apply_function(function, argument, written, out)
            })
        })?;
        let ty = Ty::Function(from.into(), body.ty.clone().into());
        Ok(Expr::new(ExprKind::Lambda(Pat::Local(id), body.into()), ty, span))
    }

    /// Returns the name of the variable if `pat` is one, and `ANONYMOUS` otherwise.
    pub(crate) fn pat_name(&self, pat: &hir::Pat) -> smol_str::SmolStr {
        match pat.kind {
            hir::PatKind::Var(id) => self.hir[id].name.clone(),
            _ => ANONYMOUS.into(),
        }
    }
}

/// Returns the type of argument `index` of the curried function type `ty`.
fn nth_argument_ty(ty: &Ty, index: usize) -> Ty {
    match ty {
        Ty::Function(from, _) if index == 0 => (**from).clone(),
        Ty::Function(_, to) => nth_argument_ty(to, index - 1),
        _ => Ty::Unit,
    }
}
