//! Evaluates expressions, call by value.
//!
//! A well-typed specification never encounters a value of the wrong shape here. A wrong value from
//! outside is a fault of kind [`FaultKind::IllTyped`].

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{
    AbstractFunction, ClassForm, Component, Connective, DataFunction, DefId, DefKind, Expr,
    ExprKind, FunctionName, MessageId, Pat, SelfReference, TypeDefId, TypeDefKind,
};
use evc_runtime::{Fault, FaultKind, Tok, Value};

use crate::Reference;
use crate::meaning::{
    Class, Closure, Env, Form, Meaning, OnLoc, Operator, Part, Primitive, Sender, State, There,
};
use crate::stack::{self, Level};

type Evaluated = Result<Meaning, Fault>;

impl Reference {
    /// The value of an expression in the environment `env`.
    pub(crate) fn eval(&self, expr: &Expr, env: &Env) -> Evaluated {
        let level = match self.program.sources.is_library(expr.span) {
            true => Level::enter(),
            false => Level::at(expr.span),
        };
        match level {
            Some(_) => stack::go_on(|| self.eval_form(expr, env)),
            None => Err(self.fault(FaultKind::TooDeep, expr.span)),
        }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_form(&self, expr: &Expr, env: &Env) -> Evaluated {
        match &expr.kind {
            ExprKind::Tuple(parts) => {
                self.each(parts, env).map(Meaning::tuple).inspect(|tuple| self.note_tuple(tuple))
            }
            ExprKind::Record(parts) => self.record(expr, parts, env),
            ExprKind::Update(record, fields) => self.updated(record, fields, env),
            ExprKind::Access(record, field) => self.access(record, field, env),
            ExprKind::Elements(collection) => self.generated(expr, collection, env),
            ExprKind::Member(value, list) => self.is_member(value, list, env).map(Meaning::bool),
            ExprKind::List(parts) => self.each(parts, env).map(Meaning::list),
            ExprKind::Bag(parts) => Ok(Meaning::Bag(self.each(parts, env)?.into())),
            ExprKind::ToBag(list) => self.to_bag(list, env),
            // Identities at run time; the pause of `wait` does not affect the result.
            ExprKind::ToInt(inner) | ExprKind::Wait(_, inner) => self.eval(inner, env),
            ExprKind::Apply(function, argument) => {
                self.application(function, argument, env, expr.span)
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.eval(value, env)?;
                self.eval(body, &self.bind(pat, value, env.clone())?)
            }
            ExprKind::LetRec(local, function, body) => {
                self.eval(body, &self.with_function(*local, function, env.clone()))
            }
            ExprKind::If(condition, yes, no) => {
                self.eval(if self.truth(condition, env)? { yes } else { no }, env)
            }
            ExprKind::Case(value, arms) => {
                let (arm, env) = self.arm(value, arms, env, expr.span)?;
                self.eval(arm, &env)
            }
            ExprKind::Logic(Connective::BOOLEAN_AND, a, b) => {
                Ok(Meaning::bool(self.truth(a, env)? && self.truth(b, env)?))
            }
            ExprKind::Logic(Connective::BOOLEAN_OR, a, b) => {
                Ok(Meaning::bool(self.truth(a, env)? || self.truth(b, env)?))
            }
            ExprKind::Operation(implementation, operation) => {
                self.operation(implementation, *operation, env)
            }
            ExprKind::Msg(message, body) => {
                let body = self.eval(body, env)?;
                self.message(*message, &body, false, None, expr.span)
            }
            ExprKind::Lambda(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..) => Ok(self.closure(expr, env)),
            ExprKind::Component(_, Component::Base | Component::Verify)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..) => self.class_form(expr, env),
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Any(_)
            | ExprKind::Error => self.leaf(expr, env),
        }
    }

    /// An expression without subexpressions that are evaluated.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn leaf(&self, expr: &Expr, env: &Env) -> Evaluated {
        let span = expr.span;
        let atom = |value| Ok(Meaning::Atom(value));
        match &expr.kind {
            ExprKind::Unit | ExprKind::Type(_) => atom(Value::Unit),
            ExprKind::Int(value) => atom(Value::Int(*value)),
            ExprKind::Real(digits) => atom(Value::Real(digits.as_str().into())),
            ExprKind::Bool(value) => atom(Value::Bool(*value)),
            ExprKind::Str(text) => atom(Value::Str(text.as_str().into())),
            ExprKind::Tok(text) => atom(Value::Tok(Tok::new(text))),
            ExprKind::Local(id, _) => match env.get(*id) {
                Some(Meaning::Faulty(fault)) => Err((*fault).clone()),
                Some(Meaning::Placeholder(_)) | None => Err(self.ill_typed(span)),
                Some(value) => Ok(value),
            },
            ExprKind::Param(id) => {
                let param = self.param(*id);
                param.ok_or_else(|| self.ill_typed(span))
            }
            ExprKind::Global(id, _) => self.global(*id),
            ExprKind::Constant(id, _) => {
                let constant = &self.program.hir[*id];
                match Primitive::named(&constant.name).filter(|_| constant.library) {
                    Some(primitive) => self.primitive(primitive, Vec::new(), span),
                    None => Err(self.fault(FaultKind::NoValue(constant.name.to_string()), span)),
                }
            }
            ExprKind::Builtin(builtin) => match self.program.hir.types.view(expr.ty) {
                View::Con(Con::Arrow | Con::Deq, [operand, ..]) => {
                    Ok(operator(Operator::Builtin(*builtin, *operand)))
                }
                View::Var | View::Generic(_) | View::Con(..) => Err(self.ill_typed(span)),
            },
            ExprKind::Component(message, component) => {
                let sender = Sender { message: *message, component: *component, delay_span: span };
                Ok(operator(Operator::Sender(sender)))
            }
            ExprKind::Data(ty, index, function) => self.data(*ty, *index, *function, span),
            ExprKind::Abstract(_, AbstractFunction::Abstract | AbstractFunction::Represent) => {
                Ok(operator(Operator::Identity))
            }
            ExprKind::Any(_) => Err(self.fault(FaultKind::Hole, span)),
            ExprKind::Operation(..)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::Member(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => Err(self.ill_typed(span)),
        }
    }

    /// A class, whose parts are separate classes.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn class_form(&self, expr: &Expr, env: &Env) -> Evaluated {
        let part = |expr: &Expr| self.eval_class(expr, env);
        let parts = |exprs: &[Expr]| exprs.iter().map(part).collect::<Result<Vec<_>, _>>();
        let shared = |expr: &Expr| self.program.shared(expr);
        let form = match &expr.kind {
            ExprKind::Component(message, Component::Base) => Form::Base(*message),
            ExprKind::Component(message, Component::Verify) => Form::Verify(*message),
            ExprKind::Compose(function, inputs, None) => {
                Form::Compose(shared(function), parts(inputs)?)
            }
            ExprKind::Compose(function, inputs, Some(SelfReference { default, span: _ })) => {
                let init = default.as_deref().map(shared);
                Form::Feedback(shared(function), parts(inputs)?, init)
            }
            ExprKind::ComposeBags(function, inputs) => {
                Form::ComposeBags(shared(function), parts(inputs)?)
            }
            ExprKind::State(kind, init, pairs, reset) => {
                let pairs = pairs.iter().map(|(tr, input)| Ok((shared(tr), part(input)?)));
                let pairs = pairs.collect::<Result<_, Fault>>()?;
                let reset = reset.as_ref().map(|reset| (reset.message(), shared(&reset.function)));
                Form::State(*kind, State { init: shared(init), pairs, reset })
            }
            ExprKind::Parallel(x, y) => Form::Parallel(part(x)?, part(y)?),
            ExprKind::At(x, locations) => {
                let there = There { class: shared(x), made: OnceLock::new() };
                Form::At(there, shared(locations))
            }
            ExprKind::Delegate(x, function) => Form::Delegate(part(x)?, shared(function)),
            ExprKind::Until(x, y) => Form::Until(part(x)?, part(y)?),
            ExprKind::Default(x, default) => Form::Default(part(x)?, shared(default)),
            ExprKind::Otherwise(x, y) => Form::Otherwise(part(x)?, part(y)?),
            ExprKind::Form(ClassForm::Once, x) => Form::Once(part(x)?),
            ExprKind::Form(ClassForm::Prior, x) => Form::Prior(part(x)?),
            ExprKind::Form(ClassForm::Skip, x) => Form::Skip(part(x)?),
            ExprKind::Form(ClassForm::Output, function) => Form::Output(shared(function)),
            ExprKind::Form(ClassForm::OnLoc, function) => {
                let at = Mutex::new(BTreeMap::new());
                Form::OnLoc(OnLoc { function: shared(function), at })
            }
            ExprKind::Simulated(x, loc, header) => {
                let there = There { class: shared(x), made: OnceLock::new() };
                Form::Simulated(there, shared(loc), shared(header))
            }
            ExprKind::Null => Form::Null,
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::Member(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Abstract(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => return Err(self.ill_typed(expr.span)),
        };
        Ok(self.class(form, env, expr.span))
    }

    pub(crate) fn ill_typed(&self, span: Span) -> Fault {
        self.fault(FaultKind::IllTyped, span)
    }

    /// The value of a top-level definition. All uses of a class share one class.
    pub(crate) fn global(&self, id: DefId) -> Evaluated {
        let def = &self.program.hir[id];
        let cell = self.program.globals.get(id.0 as usize);
        let cell = cell.ok_or_else(|| self.ill_typed(def.body.span))?;
        let evaluate = || match def.kind {
            DefKind::LetRec if FunctionName::Global(id).occurs_in(&def.body) => {
                Ok(Meaning::Closure(Arc::new(Closure {
                    code: self.program.shared(&def.body),
                    env: Env::default(),
                    recursive: Some(FunctionName::Global(id)),
                })))
            }
            _ => self.eval(&def.body, &Env::default()),
        };
        cell.get_or_init(|| Ok(self.with_probe(id, evaluate()?))).clone()
    }

    fn class(&self, form: Form, env: &Env, span: Span) -> Meaning {
        let id = self.program.classes.fetch_add(1, Ordering::Relaxed);
        let env = env.clone();
        let span = self.own_place(span);
        Meaning::Class(Arc::new(Class { id, form, env, span, heard: OnceLock::new() }))
    }

    /// The class of an expression with a class type.
    pub(crate) fn eval_class(&self, expr: &Expr, env: &Env) -> Result<Part, Fault> {
        let meaning = self.eval(expr, env)?;
        self.as_class(meaning, expr.span)
    }

    pub(crate) fn as_class(&self, meaning: Meaning, span: Span) -> Result<Part, Fault> {
        match meaning {
            Meaning::Class(class) => Ok(class),
            _ => Err(self.ill_typed(span)),
        }
    }

    /// A function or a proposition.
    pub(crate) fn closure(&self, expr: &Expr, env: &Env) -> Meaning {
        let code = self.program.shared(expr);
        let env = env.clone();
        let closure = Arc::new(Closure { code, env, recursive: None });
        match expr.kind {
            ExprKind::Lambda(..) | ExprKind::ClassRec(..) => Meaning::Closure(closure),
            _ => Meaning::Proposition(closure),
        }
    }

    pub(crate) fn truth(&self, expr: &Expr, env: &Env) -> Result<bool, Fault> {
        self.eval(expr, env)?.as_bool().ok_or_else(|| self.ill_typed(expr.span))
    }

    pub(crate) fn each(&self, exprs: &[Expr], env: &Env) -> Result<Vec<Meaning>, Fault> {
        exprs.iter().map(|expr| self.eval(expr, env)).collect()
    }

    fn to_bag(&self, list: &Expr, env: &Env) -> Evaluated {
        match self.eval(list, env)? {
            Meaning::List(list) => Ok(Meaning::Bag(list.elements().into())),
            _ => Err(self.ill_typed(list.span)),
        }
    }

    /// The first arm of a `case` that matches a value, with the variables of its pattern.
    pub(crate) fn arm<'e>(
        &self,
        value: &Expr,
        arms: &'e [(Pat, Expr)],
        env: &Env,
        span: Span,
    ) -> Result<(&'e Expr, Env), Fault> {
        let value = self.eval(value, env)?;
        for (pat, body) in arms {
            if let Some(env) = self.matches(pat, &value, env.clone())? {
                return Ok((body, env));
            }
        }
        Err(self.ill_typed(span))
    }

    fn data(&self, ty: TypeDefId, index: u32, function: DataFunction, span: Span) -> Evaluated {
        let TypeDefKind::Data(constructors) = &self.program.hir[ty].kind else {
            return Err(self.ill_typed(span));
        };
        let variant = constructors.get(index as usize).ok_or_else(|| self.ill_typed(span))?;
        Ok(operator(Operator::Data(function, Tok::new(&variant.name))))
    }

    fn application(&self, function: &Expr, argument: &Expr, env: &Env, span: Span) -> Evaluated {
        let function = match self.eval(function, env)? {
            // The first argument of `m''send` is the delay; a negative delay is reported at its
            // place.
            Meaning::Operator(Operator::Sender(sender), args) if args.is_empty() => {
                let sender = Sender { delay_span: argument.span, ..sender };
                Meaning::Operator(Operator::Sender(sender), args)
            }
            function => function,
        };
        let argument = self.eval(argument, env)?;
        self.apply(&function, argument, span)
    }

    /// A function applied to arguments, one after the other.
    pub(crate) fn apply_all(
        &self,
        function: Meaning,
        args: impl IntoIterator<Item = Meaning>,
        span: Span,
    ) -> Evaluated {
        args.into_iter().try_fold(function, |function, arg| self.apply(&function, arg, span))
    }

    /// A function applied to an argument; `span` is the application.
    pub(crate) fn apply(&self, function: &Meaning, argument: Meaning, span: Span) -> Evaluated {
        match function {
            Meaning::Closure(closure) => match &closure.code.kind {
                ExprKind::Lambda(pat, body) => {
                    let env = self.bind(pat, argument, closure.env.clone())?;
                    match (&body.kind, closure.recursive) {
                        (_, None) => {
                            stack::applied_at(self.own_place(span), || self.eval(body, &env))
                        }
                        // The body is evaluated only when the function has all its arguments.
                        (ExprKind::Lambda(..), recursive) => {
                            let code = self.program.shared(body);
                            Ok(Meaning::Closure(Arc::new(Closure { code, env, recursive })))
                        }
                        // Only specifications define recursive functions.
                        (_, Some(name)) => stack::recur(|| self.recursive_body(name, body, env))
                            .unwrap_or_else(|| Err(self.fault(FaultKind::TooDeep, span))),
                    }
                }
                _ => Ok(self.class(Form::Recursive(closure.clone(), argument), &closure.env, span)),
            },
            Meaning::Operator(operator, args) => {
                if let Meaning::Faulty(fault) = argument {
                    return Err((*fault).clone());
                }
                let args = args.iter().cloned().chain([argument]).collect();
                self.operate(operator, args, span)
            }
            _ => Err(self.ill_typed(span)),
        }
    }

    /// `X[v]` and `Y[v]` of the function that `classrec F p = X || Y >>= F` defines.
    pub(crate) fn recursive_parts(
        &self,
        function: &Closure,
        value: &Meaning,
        span: Span,
    ) -> Result<(Part, Part), Fault> {
        let ExprKind::ClassRec(pat, x, y) = &function.code.kind else {
            return Err(self.ill_typed(span));
        };
        let env = self.bind(pat, value.clone(), function.env.clone())?;
        Ok((self.eval_class(x, &env)?, self.eval_class(y, &env)?))
    }

    /// A message with a declared header.
    pub(crate) fn message(
        &self,
        id: MessageId,
        body: &Meaning,
        authentic: bool,
        delay_span: Option<Span>,
        span: Span,
    ) -> Evaluated {
        let body = self.leave(body, self.program.hir[id].ty, span);
        let body = body.ok_or_else(|| self.ill_typed(span))?;
        let header = self.header(id).clone();
        let content = evc_runtime::value::Msg { header, body, authentic };
        Ok(Meaning::Msg(Arc::new(crate::meaning::Message { content, delay_span })))
    }
}

/// A built-in function, without arguments.
fn operator(operator: Operator) -> Meaning {
    Meaning::Operator(operator, [].into())
}

impl crate::Program {
    /// A copy of an expression that outlives the traversal of its tree. Each is created once and
    /// identified by its address, which is stable: everything that is evaluated is a part of the
    /// program or of such a copy, and neither is dropped or changed while the program exists.
    pub(crate) fn shared(&self, expr: &Expr) -> Arc<Expr> {
        let address = std::ptr::from_ref(expr).addr();
        let mut shared = self.shared.lock().unwrap_or_else(PoisonError::into_inner);
        shared.entry(address).or_insert_with(|| Arc::new(expr.clone())).clone()
    }
}
