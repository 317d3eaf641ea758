//! Evaluates expressions as far as the program determines them.
//!
//! Arguments are evaluated before functions, as in every engine, so that run-time errors occur
//! either in all engines or in none. A run-time value that is bound to a variable becomes a local
//! of the action, so that it is computed once.

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{self as hir, Component, DefKind, Operation};
use evc_ir::{self as ir, Expr, ExprKind, Reason, StmtKind, Ty};

use crate::program::collections::to_bag;
use crate::program::functions::Named;
use crate::program::primitive::Library;
use crate::program::types::contains_class;
use crate::program::value::{Bound, ClassValue, Closure, Env, Operator, OperatorKind, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// The maximum size of a `let` body that is duplicated into each branch of the bound value.
const REPEATED_MAX: u32 = 40;

/// A continuation that receives the selected branch and its environment.
pub(crate) type Finish<'k, 'a> =
    &'k dyn Fn(&mut Lowering<'a>, &'a hir::Expr, &Env<'a>, &mut Block) -> Lowered<Value<'a>>;

impl<'a> Lowering<'a> {
    /// Partially evaluates `expr` in `env`. Statements that must run before the result is used are
    /// appended to `out`.
    pub(crate) fn eval(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        self.enter_nested(expr.span)?;
        let mut value = self.with_call_site(expr.span, |this| this.eval_form(expr, env, out));
        self.leave_nested();
        if let Ok(Value::Dynamic(result)) = &mut value
            && result.ty == Ty::Bool
            && result.span == expr.span
        {
            result.origin = ir::Origin::Written;
        }
        value
    }

    /// Evaluates `expr` according to its kind. Each case is a separate function, so that nested
    /// expressions need little stack.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_form(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match &expr.kind {
            hir::ExprKind::Local(id, args) => {
                self.eval_local(*id, args, env, self.runtime_error_span(expr.span), out)
            }
            hir::ExprKind::Global(id, args) => self.eval_global(*id, args, env, out),
            hir::ExprKind::Tuple(parts) => self.eval_tuple(parts, expr, env, out),
            hir::ExprKind::Record(fields) => self.eval_record(expr, fields, env, out),
            hir::ExprKind::Update(record, fields) => {
                self.eval_record_update(record, fields, env, out)
            }
            hir::ExprKind::Access(record, field) => {
                self.eval_field_access(expr, record, field, env, out)
            }
            hir::ExprKind::Elements(collection) => {
                self.eval_generator_source(expr, collection, env, out)
            }
            hir::ExprKind::List(elements) | hir::ExprKind::Bag(elements) => {
                self.eval_collection(elements, expr, env, out)
            }
            hir::ExprKind::Apply(function, argument) => {
                self.eval_application(expr, [function, argument], env, out)
            }
            hir::ExprKind::Let(pat, value, body) => self.eval_let(expr, pat, value, body, env, out),
            hir::ExprKind::LetRec(id, function, body) => {
                let mut inside = env.clone();
                inside.bind(*id, Bound::Recursive(function, env.clone()));
                self.eval(body, &inside, out)
            }
            hir::ExprKind::If(condition, yes, no) => {
                self.eval_if(expr, [condition, yes, no], env, out)
            }
            hir::ExprKind::Case(value, arms) => self.eval_case(expr, value, arms, env, out),
            hir::ExprKind::ToBag(list) => {
                let list = self.eval_to_expr(list, env, out)?;
                Ok(Value::Dynamic(to_bag(list, self.runtime_error_span(expr.span))))
            }
            // These have no effect at run time; the delay in `wait` does not concern the
            // specification.
            hir::ExprKind::ToInt(inner) | hir::ExprKind::Wait(_, inner) => {
                self.eval(inner, env, out)
            }
            hir::ExprKind::Logic(hir::Connective::BOOLEAN_AND, a, b) => {
                self.eval_short_circuit(expr, ExprKind::And, a, b, env, out)
            }
            hir::ExprKind::Logic(hir::Connective::BOOLEAN_OR, a, b) => {
                self.eval_short_circuit(expr, ExprKind::Or, a, b, env, out)
            }
            hir::ExprKind::Operation(implementation, operation) => self.eval_collection_operation(
                implementation,
                *operation,
                env,
                self.runtime_error_span(expr.span),
                out,
            ),
            hir::ExprKind::Msg(id, body) => {
                let body = self.eval_to_expr(body, env, out)?;
                let kind = ExprKind::Message(ir::MessageId(id.0), body.into(), false);
                Ok(Value::Dynamic(Expr::new(kind, Ty::Msg, self.runtime_error_span(expr.span))))
            }
            hir::ExprKind::Lambda(..) | hir::ExprKind::ClassRec(..) => {
                Ok(Value::Closure(Closure { code: expr, env: env.clone() }.into()))
            }
            hir::ExprKind::Form(hir::ClassForm::OnLoc, function) => {
                let function = self.eval(function, env, out)?;
                let here = Value::Dynamic(Expr::new(
                    ExprKind::SelfLoc,
                    Ty::Loc,
                    self.runtime_error_span(expr.span),
                ));
                self.apply_function(function, here, self.runtime_error_span(expr.span), out)
            }
            hir::ExprKind::Component(_, Component::Base | Component::Verify)
            | hir::ExprKind::Compose(..)
            | hir::ExprKind::ComposeBags(..)
            | hir::ExprKind::State(..)
            | hir::ExprKind::Parallel(..)
            | hir::ExprKind::At(..)
            | hir::ExprKind::Delegate(..)
            | hir::ExprKind::Until(..)
            | hir::ExprKind::Default(..)
            | hir::ExprKind::Otherwise(..)
            | hir::ExprKind::Form(..)
            | hir::ExprKind::Null
            | hir::ExprKind::Simulated(..) => {
                Ok(Value::Class(ClassValue::Form(expr, self.env_with_call_site(env)).into()))
            }
            hir::ExprKind::Param(_)
            | hir::ExprKind::Constant(..)
            | hir::ExprKind::Builtin(_)
            | hir::ExprKind::Component(..)
            | hir::ExprKind::Data(..)
            | hir::ExprKind::Abstract(..)
            | hir::ExprKind::Int(_)
            | hir::ExprKind::Real(_)
            | hir::ExprKind::Bool(_)
            | hir::ExprKind::Unit
            | hir::ExprKind::Str(_)
            | hir::ExprKind::Tok(_)
            | hir::ExprKind::Type(_)
            | hir::ExprKind::Any(_)
            | hir::ExprKind::Error
            | hir::ExprKind::Member(..)
            | hir::ExprKind::Holds(_)
            | hir::ExprKind::Logic(..)
            | hir::ExprKind::Quantified(..)
            | hir::ExprKind::Observes(..) => self.eval_atom(expr, env),
        }
    }

    /// Evaluates the application of `function` to `argument`. For example, `(if c then f else g) x`
    /// becomes `if c then f x else g x`.
    fn eval_application(
        &mut self,
        expr: &'a hir::Expr,
        [function, argument]: [&'a hir::Expr; 2],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if is_branching(function) && !self.evaluates_to_class(expr, env) {
            // Apply the function in each branch, to avoid selecting functions at run time.
            let argument = self.eval(argument, env, out)?;
            let argument = self.bind_once(ANONYMOUS, argument, out);
            return self.continue_in_branches(function, env, out, &|this, function, env, out| {
                let function = this.eval(function, env, out)?;
                this.apply_function(
                    function,
                    argument.clone(),
                    this.runtime_error_span(expr.span),
                    out,
                )
            });
        }
        let function = self.eval(function, env, out)?;
        let argument = self.eval(argument, env, out)?;
        self.apply_function(function, argument, self.runtime_error_span(expr.span), out)
    }

    /// Evaluates `let pat = value in body`.
    fn eval_let(
        &mut self,
        expr: &'a hir::Expr,
        pat: &'a hir::Pat,
        value: &'a hir::Expr,
        body: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if let Some(inside) = self.outline_local(pat, value, body, env)? {
            return self.eval(body, &inside, out);
        }
        // Copy a small body into each branch of the value, so that its functions and instructions
        // stay known at compile time.
        if is_branching(value)
            && !self.is_plain_data(value.ty)
            && self.polymorphic_variables(pat).is_empty()
            && !self.evaluates_to_class(expr, env)
            && self.expr_weight(body) <= REPEATED_MAX
        {
            return self.continue_in_branches(value, env, out, &|this, value, inner, out| {
                let value = this.eval(value, inner, out)?;
                let mut env = env.clone();
                this.bind_pattern(pat, value, &mut env, out)?;
                this.eval(body, &env, out)
            });
        }
        let env = self.eval_binding(pat, value, env, out)?;
        self.eval(body, &env, out)
    }

    /// Pushes the continuation `then` into each branch of `expr`, if that is an `if` or `case`. For
    /// example, `if c then a else b` becomes `if c then k a else k b`, where `k` is `then`.
    fn continue_in_branches(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
        then: Finish<'_, 'a>,
    ) -> Lowered<Value<'a>> {
        match &expr.kind {
            hir::ExprKind::If(condition, yes, no) => {
                let condition = self.eval_to_expr(condition, env, out)?;
                let yes = self
                    .build_closed_expr(self.runtime_error_span(expr.span), |this, out| {
                        then(this, yes, env, out)
                    })?;
                let no = self
                    .build_closed_expr(self.runtime_error_span(expr.span), |this, out| {
                        then(this, no, env, out)
                    })?;
                let ty = yes.ty.clone();
                let kind = ExprKind::If(condition.into(), yes.into(), no.into());
                Ok(Value::Dynamic(Expr::new(kind, ty, self.runtime_error_span(expr.span))))
            }
            hir::ExprKind::Case(value, arms) => {
                let value = self.eval(value, env, out)?;
                let value = self.bind_once(ANONYMOUS, value, out);
                let tree =
                    self.compile_match(value, arms, env, self.runtime_error_span(expr.span))?;
                self.eval_decision_tree(tree, self.runtime_error_span(expr.span), out, then)
            }
            _ => then(self, expr, env, out),
        }
    }

    /// Returns whether `ty` contains neither functions nor messages. Lowering prefers to keep both
    /// known at compile time.
    fn is_plain_data(&self, ty: TyId) -> bool {
        let is = |view: View<'_>| matches!(view, View::Con(Con::Arrow | Con::Msg | Con::Deq, _));
        !self.hir.types.any_part(ty, &is)
    }

    /// Evaluates an expression that has no subexpressions to evaluate, such as a literal, a
    /// parameter or a built-in function.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_atom(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Lowered<Value<'a>> {
        let operator = |kind| {
            let ty = expr.ty;
            let env = env.without_locals();
            Ok(Value::Operator(Operator { kind, ty, env, definition: None }.into(), Vec::new()))
        };
        let kind = match &expr.kind {
            hir::ExprKind::Int(value) => ExprKind::Int(*value),
            hir::ExprKind::Real(digits) => ExprKind::Real(digits.clone()),
            hir::ExprKind::Bool(value) => ExprKind::Bool(*value),
            hir::ExprKind::Str(text) => ExprKind::Str(text.clone()),
            hir::ExprKind::Tok(text) => ExprKind::Tok(text.clone()),
            hir::ExprKind::Param(id) => {
                // Configurations can select only the library's implementation of maps and sets.
                if let Some((def, args)) = self.library_implementation(*id) {
                    return self.eval_global(def, args, env, &mut Vec::new());
                }
                let ty = self.param_ty(*id);
                let kind = ExprKind::Param(ir::ParamId(id.0));
                return Ok(Value::Dynamic(Expr::new(kind, ty, self.runtime_error_span(expr.span))));
            }
            hir::ExprKind::Constant(id, _) => {
                let constant = &self.hir[*id];
                let function =
                    if constant.library { Library::from_name(&constant.name) } else { None };
                match function {
                    Some(Library::MapEmpty) => {
                        ExprKind::Primitive(ir::Primitive::MapEmpty, Vec::new())
                    }
                    Some(function) => return operator(OperatorKind::Library(function)),
                    None => ExprKind::Fault(Reason::NoValue(constant.name.clone())),
                }
            }
            hir::ExprKind::Builtin(builtin) => return operator(OperatorKind::Builtin(*builtin)),
            hir::ExprKind::Component(id, component) => {
                return operator(OperatorKind::Send(*id, *component));
            }
            hir::ExprKind::Data(ty, index, function) => {
                return operator(OperatorKind::Data(*ty, *index, *function));
            }
            hir::ExprKind::Abstract(..) => return operator(OperatorKind::Represent),
            hir::ExprKind::Any(_) => ExprKind::Fault(Reason::Hole),
            // Types and propositions have no run-time meaning.
            hir::ExprKind::Unit
            | hir::ExprKind::Type(_)
            | hir::ExprKind::Member(..)
            | hir::ExprKind::Holds(_)
            | hir::ExprKind::Logic(..)
            | hir::ExprKind::Quantified(..)
            | hir::ExprKind::Observes(..)
            | hir::ExprKind::Error => ExprKind::Unit,
            hir::ExprKind::Local(..)
            | hir::ExprKind::Global(..)
            | hir::ExprKind::Operation(..)
            | hir::ExprKind::Tuple(_)
            | hir::ExprKind::Record(_)
            | hir::ExprKind::Update(..)
            | hir::ExprKind::Access(..)
            | hir::ExprKind::Elements(_)
            | hir::ExprKind::List(_)
            | hir::ExprKind::Bag(_)
            | hir::ExprKind::ToBag(_)
            | hir::ExprKind::ToInt(_)
            | hir::ExprKind::Apply(..)
            | hir::ExprKind::Lambda(..)
            | hir::ExprKind::Let(..)
            | hir::ExprKind::LetRec(..)
            | hir::ExprKind::If(..)
            | hir::ExprKind::Case(..)
            | hir::ExprKind::Compose(..)
            | hir::ExprKind::ComposeBags(..)
            | hir::ExprKind::State(..)
            | hir::ExprKind::Parallel(..)
            | hir::ExprKind::At(..)
            | hir::ExprKind::Delegate(..)
            | hir::ExprKind::Until(..)
            | hir::ExprKind::Default(..)
            | hir::ExprKind::Otherwise(..)
            | hir::ExprKind::Form(..)
            | hir::ExprKind::Null
            | hir::ExprKind::Simulated(..)
            | hir::ExprKind::ClassRec(..)
            | hir::ExprKind::Msg(..)
            | hir::ExprKind::Wait(..) => panic!("`eval_form` evaluates this form"),
        };
        let ty = if kind == ExprKind::Unit { Ty::Unit } else { self.lower_type(expr.ty, env) };
        Ok(Value::Dynamic(Expr::new(kind, ty, self.runtime_error_span(expr.span))))
    }

    /// Evaluates the list or bag literal `expr`. A collection of classes stays a compile-time list.
    fn eval_collection(
        &mut self,
        elements: &'a [hir::Expr],
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut values = Vec::new();
        for element in elements {
            values.push(self.eval(element, env, out)?);
        }
        let ty = self.lower_type(expr.ty, env);
        if contains_class(&ty) {
            return Ok(Value::List(values));
        }
        let mut exprs = Vec::new();
        for value in values {
            exprs.push(self.reify_value(value, self.runtime_error_span(expr.span))?);
        }
        let is_list = matches!(expr.kind, hir::ExprKind::List(_));
        let kind = if is_list { ExprKind::List(exprs) } else { ExprKind::Bag(exprs) };
        Ok(Value::Dynamic(Expr::new(kind, ty, self.runtime_error_span(expr.span))))
    }

    /// Evaluates `if condition then yes else no`. A literal condition selects its branch, and a
    /// choice between classes is deferred.
    fn eval_if(
        &mut self,
        expr: &'a hir::Expr,
        [condition, yes, no]: [&'a hir::Expr; 3],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if self.evaluates_to_class(expr, env) {
            return Ok(Value::Class(ClassValue::Choice(expr, self.env_with_call_site(env)).into()));
        }
        let condition = self.eval_to_expr(condition, env, out)?;
        if let ExprKind::Bool(holds) = condition.kind {
            return self.eval(if holds { yes } else { no }, env, out);
        }
        let yes = self.eval_to_closed_expr(yes, env)?;
        let no = self.eval_to_closed_expr(no, env)?;
        let ty = yes.ty.clone();
        let kind = ExprKind::If(condition.into(), yes.into(), no.into());
        Ok(Value::Dynamic(Expr::new(kind, ty, self.runtime_error_span(expr.span))))
    }

    /// Evaluates a `case`, leaving to run time only the tests that the matched value does not
    /// decide.
    fn eval_case(
        &mut self,
        expr: &'a hir::Expr,
        value: &'a hir::Expr,
        arms: &'a [(hir::Pat, hir::Expr)],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if self.evaluates_to_class(expr, env) {
            return Ok(Value::Class(ClassValue::Choice(expr, self.env_with_call_site(env)).into()));
        }
        let value = self.eval(value, env, out)?;
        let value = self.bind_once(ANONYMOUS, value, out);
        let tree = self.compile_match(value, arms, env, self.runtime_error_span(expr.span))?;
        self.eval_decision_tree(
            tree,
            self.runtime_error_span(expr.span),
            out,
            &|this, arm, env, out| this.eval(arm, env, out),
        )
    }

    /// Returns whether the value of `expr` is a class or contains one.
    pub(crate) fn evaluates_to_class(&mut self, expr: &hir::Expr, env: &Env<'a>) -> bool {
        let may = |view: View<'_>| matches!(view, View::Con(Con::Class, _) | View::Generic(_));
        self.hir.types.any_part(expr.ty, &may) && contains_class(&self.lower_type(expr.ty, env))
    }

    /// Evaluates `a & b` or `a or b`. The definitions that `b` needs stay inside it, so that they
    /// run only if `b` is evaluated.
    fn eval_short_circuit(
        &mut self,
        expr: &'a hir::Expr,
        connect: fn(Box<Expr>, Box<Expr>) -> ExprKind,
        a: &'a hir::Expr,
        b: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let a = self.eval_to_expr(a, env, out)?;
        let b = self.eval_to_closed_expr(b, env)?;
        let kind = connect(a.into(), b.into());
        Ok(Value::Dynamic(Expr::new(kind, Ty::Bool, self.runtime_error_span(expr.span))))
    }

    /// Selects `operation` from a set or map `implementation`, which is a tuple of operations in
    /// the library's order.
    fn eval_collection_operation(
        &mut self,
        implementation: &'a hir::Expr,
        operation: Operation,
        env: &Env<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let is_map = matches!(self.hir.types.view(implementation.ty), View::Con(Con::MapSig, _));
        let place = match (operation, is_map) {
            (Operation::EqualKey | Operation::Member, _) => 0,
            (Operation::Find, _) | (Operation::Empty, false) => 1,
            (Operation::InDomain, _) | (Operation::IsEmpty, false) => 2,
            (Operation::Empty, true) | (Operation::Singleton, _) => 3,
            (Operation::IsEmpty, true) | (Operation::Add, false) => 4,
            (Operation::Update | Operation::Union, _) => 5,
            (Operation::Add, true) | (Operation::Remove, false) => 6,
            (Operation::Remove, true) => 7,
        };
        let operations = self.eval(implementation, env, out)?;
        let parts = match self.bind_if_faulting(operations, out) {
            Value::Tuple(parts) => parts,
            Value::Dynamic(expr) => self.destructure(expr, &[], out),
            _ => Vec::new(),
        };
        parts.into_iter().nth(place).ok_or_else(|| self.report_unsupported(span, "this operation"))
    }

    /// Evaluates `expr`, and converts the result to an IR expression.
    pub(crate) fn eval_to_expr(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Expr> {
        let value = self.eval(expr, env, out)?;
        self.reify_value(value, self.runtime_error_span(expr.span))
    }

    /// Evaluates `expr` to an IR expression that contains its own `let` definitions.
    pub(crate) fn eval_to_closed_expr(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
    ) -> Lowered<Expr> {
        self.build_closed_expr(self.runtime_error_span(expr.span), |this, out| {
            this.eval(expr, env, out)
        })
    }

    /// Runs `compute` on a new block, and returns the result as one expression with the block's
    /// `let` definitions inside it.
    pub(crate) fn build_closed_expr(
        &mut self,
        span: Span,
        compute: impl FnOnce(&mut Self, &mut Block) -> Lowered<Value<'a>>,
    ) -> Lowered<Expr> {
        let constants = std::mem::replace(&mut self.constants, false);
        let mut out = Block::new();
        let value = compute(self, &mut out).and_then(|value| self.reify_value(value, span));
        self.constants = constants;
        self.wrap_in_lets(out, value?)
    }

    /// Wraps `result` in the `let` statements of `first`, giving `let x = … in result`. Any other
    /// statement is an error.
    pub(crate) fn wrap_in_lets(&mut self, first: Block, mut result: Expr) -> Lowered<Expr> {
        self.check_height_limit(first.len(), result.span)?;
        for stmt in first.into_iter().rev() {
            let StmtKind::Let(pat, value) = stmt.kind else {
                return Err(self.report_unsupported(stmt.span, "an effect within an expression"));
            };
            let ty = result.ty.clone();
            result = match (&pat, &result.kind) {
                // `let x = value in x` is `value`.
                (ir::Pat::Local(id), ExprKind::Local(same)) if id == same => value,
                _ => {
                    let kind = ExprKind::Let(pat, value.into(), result.into());
                    Expr::new(kind, ty, stmt.span)
                }
            };
        }
        self.check_height(&result)?;
        Ok(result)
    }

    /// Evaluates a reference to the local variable `id`, with the type arguments `args`.
    fn eval_local(
        &mut self,
        id: hir::LocalId,
        args: &[TyId],
        env: &Env<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match env.lookup_local(id).cloned() {
            // If reading a variable fails, the run-time error reports the location of the read.
            Some(Bound::Value(Value::Dynamic(expr))) if expr.is_atomic() => {
                // A named constant cannot fail, and is recognised by its original span.
                let span = if self.is_named_constant(&expr) { expr.span } else { span };
                Ok(Value::Dynamic(Expr { span, origin: ir::Origin::Derived, ..expr }))
            }
            Some(Bound::Value(value)) => {
                self.charge_value(&value, span)?;
                Ok(value)
            }
            Some(Bound::General(pat, expr, defined)) => {
                let mut env =
                    self.instantiate_env(&defined, &self.hir[id].scheme.generics, args, env);
                let value = self.eval(expr, &env, out)?;
                if matches!(pat.kind, hir::PatKind::Var(_)) {
                    return Ok(value);
                }
                self.bind_pattern(pat, value, &mut env, out)?;
                self.eval_local(id, args, &env, span, out)
            }
            Some(Bound::Recursive(function, defined)) => {
                let generics = &self.hir[id].scheme.generics;
                let mut env = self.instantiate_env(&defined, generics, args, env);
                env.bind(id, Bound::Recursive(function, defined));
                let local = &self.hir[id];
                let named =
                    Named { name: &local.name, doc: None, id: hir::FunctionName::Local(id) };
                self.lower_recursive_function(function, env, named, local.span)
            }
            None => Err(self.report_unsupported(span, "this use of a variable")),
        }
    }

    /// If the parameter `id` is a map or set implementation, returns the library's definition for
    /// it and the type arguments.
    pub(crate) fn library_implementation(
        &self,
        id: hir::ParamId,
    ) -> Option<(hir::DefId, &'a [TyId])> {
        let hir = self.hir;
        let (name, args) = match hir.types.view(hir[id].ty) {
            View::Con(Con::MapSig, args) => ("ordered-map", args),
            View::Con(Con::SetSig, args) => ("ordered-set", args),
            _ => return None,
        };
        let place = hir.defs.iter().take(hir.library).position(|def| def.name == name)?;
        Some((hir::DefId(place as u32), args))
    }

    /// Returns the environment for the body of the definition `id`, which `env` uses with the type
    /// arguments `args`.
    pub(crate) fn env_of_definition(
        &mut self,
        id: hir::DefId,
        args: &[TyId],
        env: &Env<'a>,
    ) -> Env<'a> {
        let generics = &self.hir[id].scheme.generics;
        let mut inside = self.instantiate_env(&Env::default(), generics, args, env);
        let is_library = (id.0 as usize) < self.hir.library;
        inside.owner = if is_library { env.owner } else { Some(id) };
        if is_library {
            inside.caller = env.caller.clone().or_else(|| Some(env.clone().into()));
        }
        inside
    }

    /// Evaluates a reference to the top-level definition `id`, with the type arguments `args`. The
    /// definition is inlined or becomes an IR function.
    fn eval_global(
        &mut self,
        id: hir::DefId,
        args: &[TyId],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let def = &self.hir[id];
        let inside = self.env_of_definition(id, args, env);
        let is_library = (id.0 as usize) < self.hir.library;
        let named =
            Named { name: &def.name, doc: def.doc.as_ref(), id: hir::FunctionName::Global(id) };
        if def.kind == DefKind::LetRec {
            return self.lower_recursive_function(&def.body, inside, named, def.span);
        }
        if is_library && let Some(primitive) = self.sublist_primitive(&def.name) {
            let kind = OperatorKind::Library(Library::Primitive(primitive));
            let operator = Operator { kind, ty: def.body.ty, env: inside, definition: None };
            return Ok(Value::Operator(operator.into(), Vec::new()));
        }
        if self.is_computed_by_function(id, &inside)
            && let Value::Operator(constant, args) =
                self.lower_function(&def.body, &inside, named, None, def.span)?
        {
            return self.apply_operator(&constant, args, def.span, out);
        }
        if self.is_called_not_inlined(id, &inside) {
            return self.lower_function(&def.body, &inside, named, Some(id), def.span);
        }
        let value = self.eval(&def.body, &inside, out)?;
        if let Value::Dynamic(result) = &value
            && !is_library
        {
            self.record_named_constant(def, result);
        }
        Ok(value)
    }

    /// Records `def` as a named constant, if `value` is a literal that is written in the body of
    /// `def`.
    fn record_named_constant(&mut self, def: &hir::Def, value: &Expr) {
        if let Some(value) = ir::Constant::evaluate_to_literal(value)
            && def.body.span.contains(value.span)
            && !self.is_named_constant(&value)
        {
            let name = def.declared_name().into();
            self.named_constants.push(ir::Constant { name, value, doc: def.doc.clone() });
        }
    }

    fn is_named_constant(&self, expr: &Expr) -> bool {
        self.named_constants.iter().any(|constant| constant.is_used_as(expr))
    }

    /// Returns the environment `defined` with `generics` bound to the type arguments `args` of a
    /// use in `env`. A recursive reference has no type arguments, and keeps the types of its
    /// context.
    pub(crate) fn instantiate_env(
        &mut self,
        defined: &Env<'a>,
        generics: &[evc_hir::ty::GenericId],
        args: &[TyId],
        env: &Env<'a>,
    ) -> Env<'a> {
        let types = generics.iter().enumerate().filter_map(|(index, generic)| {
            let ty = match args.get(index) {
                Some(ty) => self.lower_type(*ty, env),
                None => env.lookup_generic(*generic)?,
            };
            Some((*generic, ty))
        });
        let types: Vec<_> = types.collect();
        defined.with_generics(types)
    }

    /// Evaluates a tuple and flattens it to match its type: `(a, (b, c))` becomes `(a, b, c)`.
    fn eval_tuple(
        &mut self,
        parts: &'a [hir::Expr],
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut values = Vec::new();
        for part in parts {
            values.push(self.eval(part, env, out)?);
        }
        let wanted = match self.lower_type(expr.ty, env) {
            Ty::Tuple(types) => types.len(),
            _ => values.len(),
        };
        if values.len() < wanted {
            match values.pop() {
                Some(Value::Tuple(tail)) => values.extend(tail),
                Some(Value::Dynamic(last)) => values.extend(self.destructure(last, &[], out)),
                last => values.extend(last),
            }
        }
        Ok(Value::Tuple(values))
    }
}

/// Returns whether `expr` is an `if` or a `case`.
fn is_branching(expr: &hir::Expr) -> bool {
    matches!(expr.kind, hir::ExprKind::If(..) | hir::ExprKind::Case(..))
}
