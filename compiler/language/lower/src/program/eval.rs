//! Evaluates expressions as far as the program determines them.
//!
//! Arguments are evaluated before functions, as in every engine, so that faults occur either in all
//! engines or in none. A run-time value that is bound to a variable becomes a local of the action,
//! so that it is computed once.

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{self as hir, Component, DefKind, Operation};
use evc_ir::{self as ir, Expr, ExprKind, Reason, StmtKind, Ty};

use crate::program::collections::to_bag;
use crate::program::functions::Named;
use crate::program::primitive::Library;
use crate::program::types::holds_class;
use crate::program::value::{
    Bound, ClassValue, Closure, Env, Operator, OperatorKind, Value, whole,
};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// The maximum size of a definition's continuation that is duplicated in each branch of its value.
const REPEATED_MAX: u32 = 40;

/// Continues with the selected expression, in its environment.
pub(crate) type Finish<'k, 'a> =
    &'k dyn Fn(&mut Lowering<'a>, &'a hir::Expr, &Env<'a>, &mut Block) -> Lowered<Value<'a>>;

impl<'a> Lowering<'a> {
    /// Evaluates an expression. Statements that must run before it are appended to `out`.
    pub(crate) fn eval(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        self.enter(expr.span)?;
        let mut value = self.inside(expr.span, |this| this.eval_form(expr, env, out));
        self.leave();
        if let Ok(Value::Dynamic(result)) = &mut value
            && result.ty == Ty::Bool
            && result.span == expr.span
        {
            result.origin = ir::Origin::Written;
        }
        value
    }

    /// Each case is a separate function, so that nested expressions need little stack.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_form(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match &expr.kind {
            hir::ExprKind::Local(id, args) => self.local(*id, args, env, self.at(expr.span), out),
            hir::ExprKind::Global(id, args) => self.global(*id, args, env, out),
            hir::ExprKind::Tuple(parts) => self.tuple(parts, expr, env, out),
            hir::ExprKind::Record(fields) => self.record(expr, fields, env, out),
            hir::ExprKind::Update(record, fields) => self.updated(record, fields, env, out),
            hir::ExprKind::Access(record, field) => self.access(expr, record, field, env, out),
            hir::ExprKind::Elements(collection) => self.generated(expr, collection, env, out),
            hir::ExprKind::List(elements) | hir::ExprKind::Bag(elements) => {
                self.collection(elements, expr, env, out)
            }
            hir::ExprKind::Apply(function, argument) => {
                self.application(expr, [function, argument], env, out)
            }
            hir::ExprKind::Let(pat, value, body) => {
                self.definition(expr, pat, value, body, env, out)
            }
            hir::ExprKind::LetRec(id, function, body) => {
                let mut inside = env.clone();
                inside.bind(*id, Bound::Recursive(function, env.clone()));
                self.eval(body, &inside, out)
            }
            hir::ExprKind::If(condition, yes, no) => {
                self.conditional(expr, [condition, yes, no], env, out)
            }
            hir::ExprKind::Case(value, arms) => self.case(expr, value, arms, env, out),
            hir::ExprKind::ToBag(list) => {
                let list = self.eval_expr(list, env, out)?;
                Ok(Value::Dynamic(to_bag(list, self.at(expr.span))))
            }
            // These have no effect at run time; the delay in `wait` does not concern the
            // specification.
            hir::ExprKind::ToInt(inner) | hir::ExprKind::Wait(_, inner) => {
                self.eval(inner, env, out)
            }
            hir::ExprKind::Logic(hir::Connective::BOOLEAN_AND, a, b) => {
                self.connective(expr, ExprKind::And, a, b, env, out)
            }
            hir::ExprKind::Logic(hir::Connective::BOOLEAN_OR, a, b) => {
                self.connective(expr, ExprKind::Or, a, b, env, out)
            }
            hir::ExprKind::Operation(implementation, operation) => {
                self.operation(implementation, *operation, env, self.at(expr.span), out)
            }
            hir::ExprKind::Msg(id, body) => {
                let body = self.eval_expr(body, env, out)?;
                let kind = ExprKind::Message(ir::MessageId(id.0), body.into(), false);
                Ok(Value::Dynamic(Expr::new(kind, Ty::Msg, self.at(expr.span))))
            }
            hir::ExprKind::Lambda(..) | hir::ExprKind::ClassRec(..) => {
                Ok(Value::Closure(Closure { code: expr, env: env.clone() }.into()))
            }
            hir::ExprKind::Form(hir::ClassForm::OnLoc, function) => {
                let function = self.eval(function, env, out)?;
                let here =
                    Value::Dynamic(Expr::new(ExprKind::SelfLoc, Ty::Loc, self.at(expr.span)));
                self.apply(function, here, self.at(expr.span), out)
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
                Ok(Value::Class(ClassValue::Form(expr, self.of_class(env)).into()))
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
            | hir::ExprKind::Observes(..) => self.atom(expr, env),
        }
    }

    fn application(
        &mut self,
        expr: &'a hir::Expr,
        [function, argument]: [&'a hir::Expr; 2],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if is_branching(function) && !self.gives_class(expr, env) {
            // Apply the function in each branch, to avoid selecting functions at run time.
            let argument = self.eval(argument, env, out)?;
            let argument = self.bind_once(ANONYMOUS, argument, out);
            return self.follow(function, env, out, &|this, function, env, out| {
                let function = this.eval(function, env, out)?;
                this.apply(function, argument.clone(), this.at(expr.span), out)
            });
        }
        let function = self.eval(function, env, out)?;
        let argument = self.eval(argument, env, out)?;
        self.apply(function, argument, self.at(expr.span), out)
    }

    fn definition(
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
        if is_branching(value)
            && !self.is_plain(value.ty)
            && self.polymorphic(pat).is_empty()
            && !self.gives_class(expr, env)
            && self.expr_weight(body) <= REPEATED_MAX
        {
            return self.follow(value, env, out, &|this, value, inner, out| {
                let value = this.eval(value, inner, out)?;
                let mut env = env.clone();
                this.bind(pat, value, &mut env, out)?;
                this.eval(body, &env, out)
            });
        }
        let env = self.define(pat, value, env, out)?;
        self.eval(body, &env, out)
    }

    /// Applies `then` to the value of a conditional or `case`, in each of its branches.
    fn follow(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
        then: Finish<'_, 'a>,
    ) -> Lowered<Value<'a>> {
        match &expr.kind {
            hir::ExprKind::If(condition, yes, no) => {
                let condition = self.eval_expr(condition, env, out)?;
                let yes = self.closed(self.at(expr.span), |this, out| then(this, yes, env, out))?;
                let no = self.closed(self.at(expr.span), |this, out| then(this, no, env, out))?;
                let ty = yes.ty.clone();
                let kind = ExprKind::If(condition.into(), yes.into(), no.into());
                Ok(Value::Dynamic(Expr::new(kind, ty, self.at(expr.span))))
            }
            hir::ExprKind::Case(value, arms) => {
                let value = self.eval(value, env, out)?;
                let value = self.bind_once(ANONYMOUS, value, out);
                let tree = self.decisions(value, arms, env, self.at(expr.span))?;
                self.chosen(tree, self.at(expr.span), out, then)
            }
            _ => then(self, expr, env, out),
        }
    }

    /// Whether values of a type contain neither functions nor instructions, both of which lowering
    /// prefers to know statically.
    fn is_plain(&self, ty: TyId) -> bool {
        let is = |view: View<'_>| matches!(view, View::Con(Con::Arrow | Con::Msg | Con::Deq, _));
        !self.hir.types.any(ty, &is)
    }

    /// An expression without parts to evaluate.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn atom(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Lowered<Value<'a>> {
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
                if let Some((def, args)) = self.implementation(*id) {
                    return self.global(def, args, env, &mut Vec::new());
                }
                let ty = self.param_ty(*id);
                let kind = ExprKind::Param(ir::ParamId(id.0));
                return Ok(Value::Dynamic(Expr::new(kind, ty, self.at(expr.span))));
            }
            hir::ExprKind::Constant(id, _) => {
                let constant = &self.hir[*id];
                match Library::named(&constant.name).filter(|_| constant.library) {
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
        let ty = if kind == ExprKind::Unit { Ty::Unit } else { self.ty(expr.ty, env) };
        Ok(Value::Dynamic(Expr::new(kind, ty, self.at(expr.span))))
    }

    fn collection(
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
        let ty = self.ty(expr.ty, env);
        if holds_class(&ty) {
            return Ok(Value::List(values));
        }
        let mut exprs = Vec::new();
        for value in values {
            exprs.push(self.reify(value, self.at(expr.span))?);
        }
        let is_list = matches!(expr.kind, hir::ExprKind::List(_));
        let kind = if is_list { ExprKind::List(exprs) } else { ExprKind::Bag(exprs) };
        Ok(Value::Dynamic(Expr::new(kind, ty, self.at(expr.span))))
    }

    fn conditional(
        &mut self,
        expr: &'a hir::Expr,
        [condition, yes, no]: [&'a hir::Expr; 3],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if self.gives_class(expr, env) {
            return Ok(Value::Class(ClassValue::Choice(expr, self.of_class(env)).into()));
        }
        let condition = self.eval_expr(condition, env, out)?;
        if let ExprKind::Bool(holds) = condition.kind {
            return self.eval(if holds { yes } else { no }, env, out);
        }
        let yes = self.closed_expr(yes, env)?;
        let no = self.closed_expr(no, env)?;
        let ty = yes.ty.clone();
        let kind = ExprKind::If(condition.into(), yes.into(), no.into());
        Ok(Value::Dynamic(Expr::new(kind, ty, self.at(expr.span))))
    }

    /// Evaluates a `case`, leaving to run time only the tests that the matched value does not
    /// decide.
    fn case(
        &mut self,
        expr: &'a hir::Expr,
        value: &'a hir::Expr,
        arms: &'a [(hir::Pat, hir::Expr)],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if self.gives_class(expr, env) {
            return Ok(Value::Class(ClassValue::Choice(expr, self.of_class(env)).into()));
        }
        let value = self.eval(value, env, out)?;
        let value = self.bind_once(ANONYMOUS, value, out);
        let tree = self.decisions(value, arms, env, self.at(expr.span))?;
        self.chosen(tree, self.at(expr.span), out, &|this, arm, env, out| this.eval(arm, env, out))
    }

    /// Whether the value of an expression is a class or contains one.
    pub(crate) fn gives_class(&mut self, expr: &hir::Expr, env: &Env<'a>) -> bool {
        let may = |view: View<'_>| matches!(view, View::Con(Con::Class, _) | View::Generic(_));
        self.hir.types.any(expr.ty, &may) && holds_class(&self.ty(expr.ty, env))
    }

    /// `&` and `or`, without operands that need not be evaluated.
    fn connective(
        &mut self,
        expr: &'a hir::Expr,
        connect: fn(Box<Expr>, Box<Expr>) -> ExprKind,
        a: &'a hir::Expr,
        b: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let a = self.eval_expr(a, env, out)?;
        let b = self.closed_expr(b, env)?;
        let kind = connect(a.into(), b.into());
        Ok(Value::Dynamic(Expr::new(kind, Ty::Bool, self.at(expr.span))))
    }

    /// An operation of a set or map implementation, which is a tuple of operations in the order of
    /// the library.
    fn operation(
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
            Value::Dynamic(expr) => self.split(expr, &[], out),
            _ => Vec::new(),
        };
        parts.into_iter().nth(place).ok_or_else(|| self.mistaken(span, "this operation"))
    }

    /// Evaluates an expression to a run-time expression.
    pub(crate) fn eval_expr(
        &mut self,
        expr: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Expr> {
        let value = self.eval(expr, env, out)?;
        self.reify(value, self.at(expr.span))
    }

    /// Evaluates an expression to a run-time expression that contains its own definitions.
    pub(crate) fn closed_expr(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Lowered<Expr> {
        self.closed(self.at(expr.span), |this, out| this.eval(expr, env, out))
    }

    /// The result of `compute`, as an expression that contains its own definitions.
    pub(crate) fn closed(
        &mut self,
        span: Span,
        compute: impl FnOnce(&mut Self, &mut Block) -> Lowered<Value<'a>>,
    ) -> Lowered<Expr> {
        let constants = std::mem::replace(&mut self.constants, false);
        let mut out = Block::new();
        let value = compute(self, &mut out).and_then(|value| self.reify(value, span));
        self.constants = constants;
        self.wrap(out, value?)
    }

    /// Puts definitions inside an expression.
    pub(crate) fn wrap(&mut self, first: Block, mut result: Expr) -> Lowered<Expr> {
        self.height(first.len(), result.span)?;
        for stmt in first.into_iter().rev() {
            let StmtKind::Let(pat, value) = stmt.kind else {
                return Err(self.mistaken(stmt.span, "an effect within an expression"));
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

    fn local(
        &mut self,
        id: hir::LocalId,
        args: &[TyId],
        env: &Env<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        match env.local(id).cloned() {
            // If reading a variable faults, the fault belongs to the place of the read.
            Some(Bound::Value(Value::Dynamic(expr))) if expr.is_atomic() => {
                // A constant cannot fault, and is recognised by its own place.
                let span = if self.is_named_constant(&expr) { expr.span } else { span };
                Ok(Value::Dynamic(Expr { span, origin: ir::Origin::Derived, ..expr }))
            }
            Some(Bound::Value(value)) => {
                self.charge_value(&value, span)?;
                Ok(value)
            }
            Some(Bound::General(pat, expr, defined)) => {
                let mut env = self.instantiated(&defined, &self.hir[id].scheme.generics, args, env);
                let value = self.eval(expr, &env, out)?;
                if matches!(pat.kind, hir::PatKind::Var(_)) {
                    return Ok(value);
                }
                self.bind(pat, value, &mut env, out)?;
                self.local(id, args, &env, span, out)
            }
            Some(Bound::Recursive(function, defined)) => {
                let generics = &self.hir[id].scheme.generics;
                let mut env = self.instantiated(&defined, generics, args, env);
                env.bind(id, Bound::Recursive(function, defined));
                let local = &self.hir[id];
                let named =
                    Named { name: &local.name, doc: None, id: hir::FunctionName::Local(id) };
                self.recursive(function, env, named, local.span)
            }
            None => Err(self.mistaken(span, "this use of a variable")),
        }
    }

    /// The library's definition for a parameter that is a map or set implementation, with its type
    /// arguments.
    pub(crate) fn implementation(&self, id: hir::ParamId) -> Option<(hir::DefId, &'a [TyId])> {
        let hir = self.hir;
        let (name, args) = match hir.types.view(hir[id].ty) {
            View::Con(Con::MapSig, args) => ("ordered-map", args),
            View::Con(Con::SetSig, args) => ("ordered-set", args),
            _ => return None,
        };
        let place = hir.defs.iter().take(hir.library).position(|def| def.name == name)?;
        Some((hir::DefId(place as u32), args))
    }

    fn global(
        &mut self,
        id: hir::DefId,
        args: &[TyId],
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let def = &self.hir[id];
        let mut inside = self.instantiated(&Env::default(), &def.scheme.generics, args, env);
        let is_library = (id.0 as usize) < self.hir.library;
        inside.owner = if is_library { env.owner } else { Some(id) };
        if is_library {
            inside.caller = env.caller.clone().or_else(|| Some(env.clone().into()));
        }
        let named =
            Named { name: &def.name, doc: def.doc.as_ref(), id: hir::FunctionName::Global(id) };
        if def.kind == DefKind::LetRec {
            return self.recursive(&def.body, inside, named, def.span);
        }
        if is_library && let Some(primitive) = self.sublist_primitive(&def.name) {
            let kind = OperatorKind::Library(Library::Primitive(primitive));
            let operator = Operator { kind, ty: def.body.ty, env: inside, definition: None };
            return Ok(Value::Operator(operator.into(), Vec::new()));
        }
        if self.is_computed(id, &inside)
            && let Value::Operator(constant, args) =
                self.function(&def.body, &inside, named, None, def.span)?
        {
            return self.operate(&constant, args, def.span, out);
        }
        if self.is_called(id, &inside) {
            return self.function(&def.body, &inside, named, Some(id), def.span);
        }
        let value = self.eval(&def.body, &inside, out)?;
        if let Value::Dynamic(result) = &value
            && !is_library
        {
            self.name_constant(def, result);
        }
        Ok(value)
    }

    /// Records the name of a definition if its own text gives a literal.
    fn name_constant(&mut self, def: &hir::Def, value: &Expr) {
        if let Some(value) = ir::Constant::literal(value)
            && def.body.span.contains(value.span)
            && !self.is_named_constant(&value)
        {
            let name = def.declared_name().into();
            self.named_constants.push(ir::Constant { name, value, doc: def.doc.clone() });
        }
    }

    fn is_named_constant(&self, expr: &Expr) -> bool {
        self.named_constants.iter().any(|constant| constant.is(expr))
    }

    /// An environment in which the generic types of a definition are instantiated for a use. A
    /// recursive reference has no type arguments and keeps those of its context.
    pub(crate) fn instantiated(
        &mut self,
        defined: &Env<'a>,
        generics: &[evc_hir::ty::GenericId],
        args: &[TyId],
        env: &Env<'a>,
    ) -> Env<'a> {
        let types = generics.iter().enumerate().filter_map(|(index, generic)| {
            let ty = match args.get(index) {
                Some(ty) => self.ty(*ty, env),
                None => env.generic(*generic)?,
            };
            Some((*generic, ty))
        });
        let types: Vec<_> = types.collect();
        defined.with_generics(types)
    }

    /// A flat tuple, as its type requires: the last component of a product may be a product itself.
    fn tuple(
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
        let wanted = match self.ty(expr.ty, env) {
            Ty::Tuple(types) => types.len(),
            _ => values.len(),
        };
        if values.len() < wanted {
            match values.pop() {
                Some(Value::Tuple(tail)) => values.extend(tail),
                Some(Value::Dynamic(last)) => values.extend(self.split(last, &[], out)),
                last => values.extend(last),
            }
        }
        Ok(Value::Tuple(values))
    }

    /// Evaluates a definition and binds its pattern.
    pub(crate) fn define(
        &mut self,
        pat: &'a hir::Pat,
        value: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Env<'a>> {
        let mut inside = env.clone();
        let polymorphic = self.polymorphic(pat);
        if matches!(pat.kind, hir::PatKind::Var(_)) && !polymorphic.is_empty() {
            self.force_general(value, env, out)?;
        } else {
            let value = self.eval(value, env, out)?;
            self.bind(pat, value, &mut inside, out)?;
        }
        for id in polymorphic {
            inside.bind(id, Bound::General(pat, value, env.clone()));
        }
        Ok(inside)
    }

    /// The variables of a pattern whose types have generic parts.
    fn polymorphic(&self, pat: &hir::Pat) -> Vec<hir::LocalId> {
        let mut found = Vec::new();
        pat.each_variable(&mut |id| found.push(id));
        found.retain(|id| !self.hir[*id].scheme.generics.is_empty());
        found
    }

    /// Binds the variables of a pattern.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(crate) fn bind(
        &mut self,
        pat: &hir::Pat,
        value: Value<'a>,
        env: &mut Env<'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        match &pat.kind {
            hir::PatKind::Wild | hir::PatKind::Unit => self.evaluate_for_faults(value, out),
            hir::PatKind::Var(id) => {
                if let Value::Dynamic(Expr { kind: ExprKind::Local(local), .. }) = value
                    && !self.place.is_library(pat.span)
                {
                    self.action.name_element(local, &self.hir[*id].name);
                }
                let value = self.bind_once(self.variable_name(*id), value, out);
                env.bind(*id, Bound::Value(value));
            }
            hir::PatKind::Tuple(pats) => {
                let mut parts = match value {
                    Value::Tuple(parts) => parts,
                    Value::Dynamic(expr) => self.split(expr, pats, out),
                    Value::Record(..)
                    | Value::List(_)
                    | Value::Closure(_)
                    | Value::Operator(..)
                    | Value::Class(_) => {
                        return Err(self.mistaken(pat.span, "this match on a value"));
                    }
                };
                // The last pattern matches all remaining components.
                let rest = parts.split_off((pats.len() - 1).min(parts.len()));
                parts.push(whole(rest));
                for (pat, part) in pats.iter().zip(parts) {
                    self.bind(pat, part, env, out)?;
                }
            }
            hir::PatKind::Record(fields) => {
                let value = self.bind_once(ANONYMOUS, value, out);
                let parts = self.fields_of(value, out);
                for (field, inner) in fields {
                    let part = self.hir.field(pat.ty, field, &parts).clone();
                    self.bind(inner, part, env, out)?;
                }
            }
            hir::PatKind::Int(_)
            | hir::PatKind::Bool(_)
            | hir::PatKind::Str(_)
            | hir::PatKind::Tok(_)
            | hir::PatKind::Inl(_)
            | hir::PatKind::Inr(_)
            | hir::PatKind::Constructor(..)
            | hir::PatKind::Nil
            | hir::PatKind::Cons(..) => return Err(self.mistaken(pat.span, "this pattern")),
        }
        Ok(())
    }
}

/// Whether an expression selects one of several at run time.
fn is_branching(expr: &hir::Expr) -> bool {
    matches!(expr.kind, hir::ExprKind::If(..) | hir::ExprKind::Case(..))
}
