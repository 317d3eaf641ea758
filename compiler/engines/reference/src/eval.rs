//! Evaluates expressions, call by value.
//!
//! A well-typed specification never encounters a value of the wrong shape here. An ill-typed
//! external value causes a run-time error of kind [`FaultKind::IllTyped`].

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{
    AbstractFunction, ClassForm, Component, Connective, DataFunction, DefId, DefKind, Expr,
    ExprKind, FunctionName, MessageId, Pat, SelfReference, TypeDefId, TypeDefKind, aggregate,
    class_combinator, conversion, global_name, literal, logical_form,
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
        let level = if self.program.sources.is_library(expr.span) {
            Level::enter()
        } else {
            Level::enter_at(expr.span)
        };
        match level {
            Some(_) => stack::grow_if_needed(|| self.eval_form(expr, env)),
            None => Err(self.fault_at(FaultKind::TooDeep, expr.span)),
        }
    }

    /// Evaluates `expr` according to its kind. `eval` has already checked the nesting depth.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_form(&self, expr: &Expr, env: &Env) -> Evaluated {
        match &expr.kind {
            ExprKind::Tuple(parts) => self
                .eval_all(parts, env)
                .map(Meaning::tuple)
                .inspect(|tuple| self.note_tuple(tuple)),
            ExprKind::Record(parts) => self.eval_record(expr, parts, env),
            ExprKind::Update(record, fields) => self.eval_record_update(record, fields, env),
            ExprKind::Access(record, field) => self.eval_field_access(record, field, env),
            ExprKind::Elements(collection) => self.generator_elements(expr, collection, env),
            ExprKind::Member(value, list) => self.is_member(value, list, env).map(Meaning::bool),
            ExprKind::List(parts) => self.eval_all(parts, env).map(Meaning::list),
            ExprKind::Bag(parts) => Ok(Meaning::Bag(self.eval_all(parts, env)?.into())),
            ExprKind::ToBag(list) => self.eval_to_bag(list, env),
            // Identities at run time; the pause of `wait` does not affect the result.
            ExprKind::ToInt(inner) | ExprKind::Wait(_, inner) => self.eval(inner, env),
            ExprKind::Apply(function, argument) => {
                self.eval_application(function, argument, env, expr.span)
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.eval(value, env)?;
                self.eval(body, &self.bind_pattern(pat, value, env.clone())?)
            }
            ExprKind::LetRec(local, function, body) => {
                self.eval(body, &self.bind_letrec(*local, function, env.clone()))
            }
            ExprKind::If(condition, yes, no) => {
                self.eval(if self.eval_bool(condition, env)? { yes } else { no }, env)
            }
            ExprKind::Case(value, arms) => {
                let (arm, env) = self.select_arm(value, arms, env, expr.span)?;
                self.eval(arm, &env)
            }
            ExprKind::Logic(Connective::BOOLEAN_AND, a, b) => {
                Ok(Meaning::bool(self.eval_bool(a, env)? && self.eval_bool(b, env)?))
            }
            ExprKind::Logic(Connective::BOOLEAN_OR, a, b) => {
                Ok(Meaning::bool(self.eval_bool(a, env)? || self.eval_bool(b, env)?))
            }
            ExprKind::Operation(implementation, operation) => {
                self.select_operation(implementation, *operation, env)
            }
            ExprKind::Msg(message, body) => {
                let body = self.eval(body, env)?;
                self.build_message(*message, &body, false, None, expr.span)
            }
            ExprKind::Lambda(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..) => Ok(self.make_closure(expr, env)),
            ExprKind::Component(_, Component::Base | Component::Verify) | class_combinator!() => {
                self.eval_class_form(expr, env)
            }
            ExprKind::Local(..)
            | global_name!()
            | literal!()
            | ExprKind::Type(_)
            | ExprKind::Any(_)
            | ExprKind::Error => self.eval_leaf(expr, env),
        }
    }

    /// Evaluates an expression that has no subexpressions to evaluate, such as a literal or a name.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_leaf(&self, expr: &Expr, env: &Env) -> Evaluated {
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
                let param = self.param_value(*id);
                param.ok_or_else(|| self.ill_typed(span))
            }
            ExprKind::Global(id, _) => self.global_value(*id),
            ExprKind::Constant(id, _) => {
                let constant = &self.program.hir[*id];
                if constant.library
                    && let Some(primitive) = Primitive::from_name(&constant.name)
                {
                    self.apply_primitive(primitive, Vec::new(), span)
                } else {
                    Err(self.fault_at(FaultKind::NoValue(constant.name.to_string()), span))
                }
            }
            ExprKind::Builtin(builtin) => match self.program.hir.types.view(expr.ty) {
                View::Con(Con::Arrow | Con::Deq, [operand, ..]) => {
                    Ok(unapplied_operator(Operator::Builtin(*builtin, *operand)))
                }
                View::Var | View::Generic(_) | View::Con(..) => Err(self.ill_typed(span)),
            },
            ExprKind::Component(message, component) => {
                let sender = Sender { message: *message, component: *component, delay_span: span };
                Ok(unapplied_operator(Operator::Sender(sender)))
            }
            ExprKind::Data(ty, index, function) => self.data_operator(*ty, *index, *function, span),
            ExprKind::Abstract(_, AbstractFunction::Abstract | AbstractFunction::Represent) => {
                Ok(unapplied_operator(Operator::Identity))
            }
            ExprKind::Any(_) => Err(self.fault_at(FaultKind::Hole, span)),
            ExprKind::Operation(..)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | class_combinator!()
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | logical_form!()
            | ExprKind::Error => Err(self.ill_typed(span)),
        }
    }

    /// Builds the class that the class expression `expr` denotes. Its operands become separate
    /// classes.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_class_form(&self, expr: &Expr, env: &Env) -> Evaluated {
        let part = |expr: &Expr| self.eval_class(expr, env);
        let parts = |exprs: &[Expr]| exprs.iter().map(part).collect::<Result<Vec<_>, _>>();
        let shared = |expr: &Expr| self.program.shared_copy(expr);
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
                let reset =
                    reset.as_ref().map(|reset| (reset.restart_message(), shared(&reset.function)));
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
            | global_name!()
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | logical_form!()
            | ExprKind::Error => return Err(self.ill_typed(expr.span)),
        };
        Ok(self.new_class(form, env, expr.span))
    }

    /// Returns the run-time error for a value of the wrong type at `span`.
    pub(crate) fn ill_typed(&self, span: Span) -> Fault {
        self.fault_at(FaultKind::IllTyped, span)
    }

    /// Returns the value of the top-level definition `id`, which is evaluated only once. So all
    /// uses of a class definition share one class.
    pub(crate) fn global_value(&self, id: DefId) -> Evaluated {
        let def = &self.program.hir[id];
        let cell = self.program.globals.get(id.0 as usize);
        let cell = cell.ok_or_else(|| self.ill_typed(def.body.span))?;
        let evaluate = || match def.kind {
            DefKind::LetRec if FunctionName::Global(id).occurs_in(&def.body) => {
                Ok(Meaning::Closure(Arc::new(Closure {
                    code: self.program.shared_copy(&def.body),
                    env: Env::default(),
                    recursive: Some(FunctionName::Global(id)),
                })))
            }
            _ => self.eval(&def.body, &Env::default()),
        };
        cell.get_or_init(|| Ok(self.with_probe(id, evaluate()?))).clone()
    }

    /// Creates a class of the given `form` with a new ID.
    fn new_class(&self, form: Form, env: &Env, span: Span) -> Meaning {
        let id = self.program.classes.fetch_add(1, Ordering::Relaxed);
        let env = env.clone();
        let span = self.span_in_specification(span);
        Meaning::Class(Arc::new(Class { id, form, env, span, heard: OnceLock::new() }))
    }

    /// Evaluates `expr`, which has a class type, to its class.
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

    /// Captures `env` with the function or proposition `expr`, without evaluating `expr`.
    pub(crate) fn make_closure(&self, expr: &Expr, env: &Env) -> Meaning {
        let code = self.program.shared_copy(expr);
        let env = env.clone();
        let closure = Arc::new(Closure { code, env, recursive: None });
        match expr.kind {
            ExprKind::Lambda(..) | ExprKind::ClassRec(..) => Meaning::Closure(closure),
            _ => Meaning::Proposition(closure),
        }
    }

    pub(crate) fn eval_bool(&self, expr: &Expr, env: &Env) -> Result<bool, Fault> {
        self.eval(expr, env)?.as_bool().ok_or_else(|| self.ill_typed(expr.span))
    }

    pub(crate) fn eval_all(&self, exprs: &[Expr], env: &Env) -> Result<Vec<Meaning>, Fault> {
        exprs.iter().map(|expr| self.eval(expr, env)).collect()
    }

    /// Evaluates `list` and returns its elements as a bag.
    fn eval_to_bag(&self, list: &Expr, env: &Env) -> Evaluated {
        match self.eval(list, env)? {
            Meaning::List(list) => Ok(Meaning::Bag(list.elements().into())),
            _ => Err(self.ill_typed(list.span)),
        }
    }

    /// Evaluates `value` and returns the body of the first of `arms` that matches it, with `env`
    /// extended by the pattern's variables.
    pub(crate) fn select_arm<'e>(
        &self,
        value: &Expr,
        arms: &'e [(Pat, Expr)],
        env: &Env,
        span: Span,
    ) -> Result<(&'e Expr, Env), Fault> {
        let value = self.eval(value, env)?;
        for (pat, body) in arms {
            if let Some(env) = self.match_pattern(pat, &value, env.clone())? {
                return Ok((body, env));
            }
        }
        Err(self.ill_typed(span))
    }

    /// Returns the operator that performs `function` for constructor number `index` of the data
    /// type `ty`.
    fn data_operator(
        &self,
        ty: TypeDefId,
        index: u32,
        function: DataFunction,
        span: Span,
    ) -> Evaluated {
        let TypeDefKind::Data(constructors) = &self.program.hir[ty].kind else {
            return Err(self.ill_typed(span));
        };
        let variant = constructors.get(index as usize).ok_or_else(|| self.ill_typed(span))?;
        Ok(unapplied_operator(Operator::Data(function, Tok::new(&variant.name))))
    }

    fn eval_application(
        &self,
        function: &Expr,
        argument: &Expr,
        env: &Env,
        span: Span,
    ) -> Evaluated {
        let function = match self.eval(function, env)? {
            // The first argument of `m''send` is the delay. Record its span, so that a negative
            // delay is reported there.
            Meaning::Operator(Operator::Sender(sender), args) if args.is_empty() => {
                let sender = Sender { delay_span: argument.span, ..sender };
                Meaning::Operator(Operator::Sender(sender), args)
            }
            function => function,
        };
        let argument = self.eval(argument, env)?;
        self.apply(&function, argument, span)
    }

    /// Applies the curried `function` to each of `args` in turn.
    pub(crate) fn apply_all(
        &self,
        function: Meaning,
        args: impl IntoIterator<Item = Meaning>,
        span: Span,
    ) -> Evaluated {
        args.into_iter().try_fold(function, |function, arg| self.apply(&function, arg, span))
    }

    /// Applies `function` to `argument`. `span` is the source location of the application.
    pub(crate) fn apply(&self, function: &Meaning, argument: Meaning, span: Span) -> Evaluated {
        match function {
            Meaning::Closure(closure) => match &closure.code.kind {
                ExprKind::Lambda(pat, body) => {
                    let env = self.bind_pattern(pat, argument, closure.env.clone())?;
                    match (&body.kind, closure.recursive) {
                        (_, None) => {
                            stack::with_user_span(self.span_in_specification(span), || {
                                self.eval(body, &env)
                            })
                        }
                        // The body is evaluated only when the function has all its arguments.
                        (ExprKind::Lambda(..), recursive) => {
                            let code = self.program.shared_copy(body);
                            Ok(Meaning::Closure(Arc::new(Closure { code, env, recursive })))
                        }
                        // Only specifications define recursive functions.
                        (_, Some(name)) => {
                            stack::with_nested_call(|| self.eval_recursive_body(name, body, env))
                                .unwrap_or_else(|| Err(self.fault_at(FaultKind::TooDeep, span)))
                        }
                    }
                }
                _ => Ok(self.new_class(
                    Form::Recursive(closure.clone(), argument),
                    &closure.env,
                    span,
                )),
            },
            Meaning::Operator(operator, args) => {
                if let Meaning::Faulty(fault) = argument {
                    return Err((*fault).clone());
                }
                let args = args.iter().cloned().chain([argument]).collect();
                self.apply_operator(operator, args, span)
            }
            _ => Err(self.ill_typed(span)),
        }
    }

    /// Evaluates the classes `X` and `Y` of `classrec F p = X || Y >>= F`, with `p` bound to
    /// `value`.
    pub(crate) fn recursive_parts(
        &self,
        function: &Closure,
        value: &Meaning,
        span: Span,
    ) -> Result<(Part, Part), Fault> {
        let ExprKind::ClassRec(pat, x, y) = &function.code.kind else {
            return Err(self.ill_typed(span));
        };
        let env = self.bind_pattern(pat, value.clone(), function.env.clone())?;
        Ok((self.eval_class(x, &env)?, self.eval_class(y, &env)?))
    }

    /// Builds a message with the header of declaration `id` and the given `body`.
    pub(crate) fn build_message(
        &self,
        id: MessageId,
        body: &Meaning,
        authentic: bool,
        delay_span: Option<Span>,
        span: Span,
    ) -> Evaluated {
        let body = self.export_value(body, self.program.hir[id].ty, span);
        let body = body.ok_or_else(|| self.ill_typed(span))?;
        let header = self.header(id).clone();
        let content = evc_runtime::value::Msg { header, body, authentic };
        Ok(Meaning::Msg(Arc::new(crate::meaning::Message { content, delay_span })))
    }
}

/// Returns `operator` as a function value that has received no arguments yet.
fn unapplied_operator(operator: Operator) -> Meaning {
    Meaning::Operator(operator, [].into())
}

impl crate::Program {
    /// Returns a reference-counted copy of `expr`, which closures and classes can keep. Each copy
    /// is created once and looked up by the address of `expr`. That address is stable: every
    /// evaluated expression is part of the program, of an [adopted](Reference::adopt) expression or
    /// of such a copy, and none of them is dropped or changed while the program exists.
    pub(crate) fn shared_copy(&self, expr: &Expr) -> Arc<Expr> {
        let address = std::ptr::from_ref(expr).addr();
        let mut shared = self.shared.lock().unwrap_or_else(PoisonError::into_inner);
        let copy = shared.entry(address).or_insert_with(|| Arc::new(expr.clone()));
        assert!(
            copy.span == expr.span && copy.ty == expr.ty,
            "an earlier expression at this address was evaluated without being adopted"
        );
        copy.clone()
    }
}
