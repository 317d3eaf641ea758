//! Evaluates expressions of the IR on symbolic values.
//!
//! A step that fails at run time is not an event, so a failing expression may have any value.
//! Integers are unbounded here, which gives the same result for every step without an overflow.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Binary, Expr, ExprKind, FunctionId, Pat, Shape, Ty, Unary};

use self::calls::Equation;
use self::folds::Quantifier;
use crate::logic::context::Constructor;
use crate::logic::term::{Term, variable_names};
use crate::logic::value::{Form, Generator, Locals, Scope, Value};

mod calls;
mod collections;
mod folds;
mod intrinsics;

/// The process and the event that expressions read.
#[derive(Clone)]
pub(crate) struct Process<'a> {
    pub(crate) loc: Term,
    /// Whether the event is the first of the process.
    pub(crate) is_first: Term,
    pub(crate) before: Vec<Value<'a>>,
    /// The state variables with the updates so far.
    pub(crate) after: Vec<Value<'a>>,
}

impl<'a> Process<'a> {
    /// Creates a process at `loc` whose state variables have the values `state` and have not been
    /// updated.
    pub(crate) fn new(loc: &Term, is_first: Term, state: Vec<Value<'a>>) -> Self {
        Self { loc: loc.clone(), is_first, before: state.clone(), after: state }
    }
}

/// An evaluation in progress.
pub(crate) struct Evaluation<'s, 'a> {
    pub(crate) scope: Scope<'s, 'a>,
    /// The process whose code is being evaluated; `None` in the functions of claims.
    pub(crate) process: Option<Process<'a>>,
    pub(crate) locals: Locals<'a>,
    equations: Vec<Equation>,
    /// The functions in `equations` that have called themselves so far.
    recurring: BTreeSet<FunctionId>,
    /// The quantified formulas built so far, each with its parts.
    quantifiers: BTreeMap<Term, Quantifier>,
    /// The number of calls so far.
    calls: usize,
    /// The number of list folds that enclose the current expression. Their step functions avoid
    /// unknown values, so that equal folds have equal terms.
    folds: usize,
}

impl<'s, 'a> Evaluation<'s, 'a> {
    pub(crate) fn new(scope: Scope<'s, 'a>, process: Option<Process<'a>>) -> Self {
        Self {
            scope,
            process,
            locals: Locals::new(),
            equations: Vec::new(),
            recurring: BTreeSet::new(),
            quantifiers: BTreeMap::new(),
            calls: 0,
            folds: 0,
        }
    }

    pub(crate) fn process(&mut self) -> &mut Process<'a> {
        self.process.as_mut().expect("only the code of a machine reads its location and state")
    }

    /// Returns the terms for the state variables, including the updates so far.
    pub(crate) fn next_state(&mut self) -> Vec<Term> {
        let after = self.process().after.clone();
        after.iter().map(|value| self.scope.term_of(value)).collect()
    }

    pub(crate) fn eval_to_term(&mut self, expr: &'a Expr) -> Term {
        let value = self.eval_expr(expr);
        self.scope.term_of(&value)
    }

    /// Returns an unknown value in place of `expr`, which the theory cannot express.
    fn abstract_as_unknown(&mut self, expr: &Expr) -> Value<'a> {
        let symbol = self.declare_abstraction(expr);
        Value::from_term(&expr.ty, Term::apply(symbol, variable_names(&self.scope.bound)))
    }

    /// Declares the Skolem function that replaces `expr`, and returns its symbol. Records the span
    /// of `expr`, so that counterexamples can name it.
    fn declare_abstraction(&mut self, expr: &Expr) -> String {
        let Scope { context, bound } = &mut self.scope;
        let symbol = context.declare_skolem("unknown", bound, &expr.ty);
        context.symbols.mark_abstracted(&symbol, expr.span);
        symbol
    }

    pub(crate) fn bind_pattern(&mut self, pat: &Pat, value: Value<'a>) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => {
                self.locals.insert(*id, value);
            }
            Pat::Tuple(pats) => {
                let parts = self.scope.components(&value);
                assert_eq!(pats.len(), parts.len(), "a pattern has a part for each component");
                for (pat, part) in pats.iter().zip(parts.iter()) {
                    self.bind_pattern(pat, part.clone());
                }
            }
        }
    }

    /// Binds the patterns of `shape` to the parts of `value`, and returns the formula that `value`
    /// has that shape.
    pub(crate) fn match_shape(&mut self, shape: &Shape, value: &Value<'a>, types: &[Ty]) -> Term {
        let whole = self.scope.term_of(value);
        let label = match shape {
            Shape::Inl(_) => "inl",
            Shape::Inr(_) => "inr",
            Shape::Data(name, _) => name,
            Shape::Nil | Shape::Cons(..) => {
                self.scope.context.list_constructors(&value.ty);
                if *shape == Shape::Nil { "nil" } else { "cons" }
            }
        };
        let Some(constructor) = self.find_constructor(&value.ty, label) else {
            let args = [Value::from_term(&value.ty, whole)];
            for (pat, ty) in shape.pats().into_iter().zip(types) {
                let part = self.scope.apply_uninterpreted(&format!("get {label}"), &args, ty);
                self.bind_pattern(pat, Value::from_term(ty, part));
            }
            return self.scope.apply_uninterpreted(&format!("is {label}"), &args, &Ty::Bool);
        };
        for (at, (pat, ty)) in shape.pats().into_iter().zip(&constructor.fields).enumerate() {
            self.bind_pattern(pat, Value::from_term(ty, constructor.select_field(at, &whole)));
        }
        constructor.test_term(&whole)
    }

    /// Returns the argument type of the constructor that `shape` matches, if `ty` is a data type.
    /// Otherwise the list is empty.
    pub(crate) fn shape_argument_types(&self, shape: &Shape, ty: &Ty) -> Vec<Ty> {
        let (Shape::Data(label, _), Ty::Named(name)) = (shape, ty) else { return Vec::new() };
        let declared =
            self.scope.context.system.types.iter().find(|declared| declared.name == *name);
        let Some(evc_ir::TypeKind::Data(all)) = declared.map(|declared| &declared.kind) else {
            panic!("`{name}` is no data type");
        };
        all.iter().filter(|(name, _)| name == label).map(|(_, ty)| ty.clone()).collect()
    }

    fn find_constructor(&mut self, ty: &Ty, label: &str) -> Option<Constructor> {
        self.scope.context.constructors(ty).into_iter().find(|known| known.label == label)
    }

    // Evaluates `expr` to a symbolic value.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(crate) fn eval_expr(&mut self, expr: &'a Expr) -> Value<'a> {
        let ty = &expr.ty;
        let of = |form| Value { ty: ty.clone(), form };
        let term = match &expr.kind {
            ExprKind::Unit => self.scope.context.constructors(ty)[0].build([]),
            ExprKind::Bool(value) => Term::new(value),
            ExprKind::Int(value) => Term::int(*value),
            ExprKind::Str(text) | ExprKind::Tok(text) => self.scope.context.intern_text(text),
            ExprKind::SelfLoc => self.process().loc.clone(),
            ExprKind::First => self.process().is_first.clone(),
            ExprKind::Local(id) | ExprKind::Lazy(id) => return self.locals[id].clone(),
            ExprKind::Param(id)
                if let Some(interpretation) = self.scope.context.interpretations.get(id) =>
            {
                return self.apply_intrinsic(interpretation.clone(), Vec::new(), ty);
            }
            ExprKind::Param(id) => self.scope.parameter_term(id.index(), ty),
            ExprKind::When(id) => return self.process().before[id.index()].clone(),
            ExprKind::After(id) => return self.process().after[id.index()].clone(),
            ExprKind::Tuple(parts) => {
                return of(Form::Tuple(parts.iter().map(|part| self.eval_expr(part)).collect()));
            }
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let elements =
                    parts.iter().map(|part| Generator::single_element(self.eval_expr(part)));
                return of(Form::Elements(elements.collect()));
            }
            ExprKind::Inl(inner) => self.eval_constructor(ty, "inl", inner),
            ExprKind::Inr(inner) => self.eval_constructor(ty, "inr", inner),
            ExprKind::Data(label, inner) => self.eval_constructor(ty, label, inner),
            ExprKind::Message(id, body, _) => {
                return of(Form::Message(*id, self.eval_expr(body).into()));
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.eval_expr(value);
                self.bind_pattern(pat, value);
                return self.eval_expr(body);
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.eval_to_term(condition);
                let yes = self.eval_expr(yes);
                let no = self.eval_expr(no);
                return self.scope.if_then_else(&condition, &yes, &no);
            }
            ExprKind::Case(value, arms) => return self.eval_case(value, arms),
            ExprKind::And(a, b) => match self.eval_to_term(a) {
                a if a.is_literal(false) => a,
                a => a.and(&self.eval_to_term(b)),
            },
            ExprKind::Or(a, b) => match self.eval_to_term(a) {
                a if a.is_literal(true) => a,
                a => a.or(&self.eval_to_term(b)),
            },
            ExprKind::Unary(operator, operand) => return self.eval_unary(*operator, operand, ty),
            ExprKind::Binary(operator, a, b) => return self.eval_binary(*operator, a, b, ty),
            ExprKind::Primitive(primitive, args) => {
                return self.eval_primitive(expr, *primitive, args);
            }
            ExprKind::Each(pat, source, body) => {
                return of(Form::Elements(self.eval_flat_map(pat, source, body)));
            }
            ExprKind::Fold(fold) => return self.eval_fold(expr, fold),
            ExprKind::Invoke(id, args) => {
                let args = args.iter().map(|arg| self.eval_expr(arg)).collect();
                return self.invoke_function(*id, args);
            }
            ExprKind::Lambda(pat, body) => {
                return of(Form::Closure(pat, body, self.locals.clone().into()));
            }
            ExprKind::Call(function, arg) => return self.eval_call(expr, function, arg),
            ExprKind::Real(_) | ExprKind::Authentic | ExprKind::Childless(_) => {
                return self.abstract_as_unknown(expr);
            }
            // A run-time error in a claim is a likely reason for a failed proof, so the report
            // names it.
            ExprKind::Fault(_) if self.process.is_none() => return self.abstract_as_unknown(expr),
            ExprKind::Fault(_) => return self.scope.unknown_value(ty),
        };
        self.scope.value_from_term(ty, term)
    }

    /// Evaluates `inner`, and applies the constructor `label` of `ty` to it. Uses an uninterpreted
    /// function if the sort is not a datatype.
    fn eval_constructor(&mut self, ty: &Ty, label: &str, inner: &'a Expr) -> Term {
        let inner = self.eval_expr(inner);
        match self.find_constructor(ty, label) {
            Some(constructor) => constructor.build([&self.scope.term_of(&inner)]),
            None => self.scope.apply_uninterpreted(&format!("build {label}"), &[inner], ty),
        }
    }

    fn eval_case(&mut self, value: &'a Expr, arms: &'a [(Shape, Expr)]) -> Value<'a> {
        let value = Value::from_term(&value.ty, self.eval_to_term(value));
        let mut chosen: Option<Value<'a>> = None;
        for (shape, body) in arms.iter().rev() {
            let test =
                self.match_shape(shape, &value, &self.shape_argument_types(shape, &value.ty));
            let body = self.eval_expr(body);
            chosen = Some(match chosen {
                Some(later) => self.scope.if_then_else(&test, &body, &later),
                None => body,
            });
        }
        chosen.expect("each type has a shape")
    }

    fn eval_unary(&mut self, operator: Unary, operand: &'a Expr, ty: &Ty) -> Value<'a> {
        let value = self.eval_expr(operand);
        let term = match operator {
            Unary::Not => self.scope.term_of(&value).not(),
            Unary::Negate => Term::apply("-", [&self.scope.term_of(&value)]),
            Unary::IsLeft => {
                let whole = self.scope.term_of(&value);
                self.scope.context.constructors(&value.ty)[0].test_term(&whole)
            }
            Unary::IsEmpty => match &value.form {
                Form::Elements(all) => Term::any(
                    all.iter()
                        .map(|generator| Term::exists(&generator.variables, &generator.guard)),
                )
                .not(),
                _ => self.scope.context.list_constructors(&value.ty)[0]
                    .test_term(&self.scope.term_of(&value)),
            },
            Unary::ToBag | Unary::ToList => return Value { ty: ty.clone(), form: value.form },
            Unary::Payload(_) => panic!("only the generator of Rust gets partial places"),
            Unary::Field(at) => return self.scope.components(&value)[at as usize].clone(),
        };
        self.scope.value_from_term(ty, term)
    }

    fn eval_binary(&mut self, operator: Binary, a: &'a Expr, b: &'a Expr, ty: &Ty) -> Value<'a> {
        let size = if operator == Binary::Add { self.eval_incremented_size(a) } else { None };
        let a = size.unwrap_or_else(|| self.eval_expr(a));
        let b = self.eval_expr(b);
        let elements = |all| Value { ty: ty.clone(), form: Form::Elements(all) };
        let term = match operator {
            Binary::Add
            | Binary::Subtract
            | Binary::Multiply
            | Binary::Less
            | Binary::Greater
            | Binary::AtMost
            | Binary::AtLeast => {
                Term::apply(operator.symbol(), [&self.scope.term_of(&a), &self.scope.term_of(&b)])
            }
            // SMT `div` rounds toward zero, as evml does, only if the dividend is not negative.
            Binary::Divide => {
                let a = self.scope.term_of(&a);
                let b = self.scope.term_of(&b);
                let negated = Term::apply("div", [&Term::apply("-", [&a]), &b]);
                let is_negative = Term::apply("<", [&a, &Term::int(0)]);
                is_negative
                    .if_then_else(&Term::apply("-", [&negated]), &Term::apply("div", [&a, &b]))
            }
            Binary::Equal => self.scope.encode_equality(&a, &b),
            Binary::Unequal => self.scope.encode_equality(&a, &b).not(),
            Binary::Contains if self.scope.context.equality_is_identity(&b.ty) => {
                let sought = self.scope.term_of(&b);
                self.scope.encode_contains(&a, &sought)
            }
            Binary::Contains => self.scope.apply_uninterpreted("contains", &[a, b], ty),
            Binary::Cons
                if matches!(b.form, Form::Term(_))
                    && self.scope.context.equality_is_identity(ty) =>
            {
                self.scope.context.list_constructors(ty)[1]
                    .build([&self.scope.term_of(&a), &self.scope.term_of(&b)])
            }
            Binary::Cons => {
                return elements(
                    [vec![Generator::single_element(a)], self.scope.element_generators(&b)]
                        .concat(),
                );
            }
            Binary::Append if self.folds > 0 && matches!(a.form, Form::Term(_)) => {
                let [front, back] = [a, b].map(|list| self.scope.term_of(&list));
                self.scope.context.append_term(ty, &front, &back)
            }
            Binary::Append => {
                return elements(
                    [self.scope.element_generators(&a), self.scope.element_generators(&b)].concat(),
                );
            }
        };
        self.scope.value_from_term(ty, term)
    }
}
