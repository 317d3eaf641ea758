//! Evaluates expressions of the IR on symbolic values.

use std::rc::Rc;

use evc_ir::recursion::Recursion;
use evc_ir::{
    Expr, ExprKind, Fold, FoldKind, FunctionId, LocalId, Pat, Shape, System, Ty, TypeKind,
};

use crate::claim::{Translated, refuse};
use crate::same::operations::Operand;
use crate::same::symbolic::{Direction, Encoder, Function, Value};
use crate::term::Term;

/// A system, with the analysis of which of its functions are recursive.
pub(super) struct Code<'a> {
    pub(super) system: &'a System,
    pub(super) recursion: Recursion,
}

impl<'a> Code<'a> {
    pub(super) fn new(system: &'a System) -> Self {
        Self { system, recursion: Recursion::of(&system.functions) }
    }
}

/// The circumstances of an event, which are the same for the classes and the IR.
pub(super) struct Event {
    pub(super) loc: Term,
    /// Whether it is the first of its location.
    pub(super) is_first: Term,
    /// Whether its message is signed by a process.
    pub(super) is_authentic: Term,
}

/// A local variable, with those that were bound before it.
struct Binding<'a> {
    id: LocalId,
    value: Value<'a>,
    outer: Option<Rc<Binding<'a>>>,
}

/// A stack frame: the values that an expression can read.
#[derive(Clone)]
pub(super) struct Frame<'a> {
    code: &'a Code<'a>,
    pub(super) event: Rc<Event>,
    /// The state variables before the event.
    pub(super) before: Rc<[Value<'a>]>,
    /// The state variables with the updates so far.
    pub(super) after: Rc<[Value<'a>]>,
    /// For each group, whether it has no machine now.
    pub(super) childless: Rc<[Term]>,
    locals: Option<Rc<Binding<'a>>>,
}

impl<'a> Frame<'a> {
    pub(super) fn new(code: &'a Code<'a>, event: Rc<Event>, state: &[Value<'a>]) -> Self {
        let childless = [].into();
        Self { code, event, before: state.into(), after: state.into(), childless, locals: None }
    }

    fn bind_local(&mut self, id: LocalId, value: Value<'a>) {
        self.locals = Some(Rc::new(Binding { id, value, outer: self.locals.take() }));
    }

    pub(super) fn bind(&mut self, encoder: &mut Encoder<'a>, pat: &Pat, value: Value<'a>) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => self.bind_local(*id, value),
            Pat::Tuple(pats) => {
                let parts = encoder.components(&value);
                assert_eq!(pats.len(), parts.len(), "a pattern has a part for each component");
                pats.iter().zip(parts).for_each(|(pat, part)| self.bind(encoder, pat, part));
            }
        }
    }

    fn local(&self, id: LocalId) -> Value<'a> {
        let mut all =
            std::iter::successors(self.locals.as_deref(), |binding| binding.outer.as_deref());
        all.find(|binding| binding.id == id)
            .expect("a local is bound before it is read")
            .value
            .clone()
    }

    /// Binds the patterns of a shape, and returns whether a term of a type has that shape.
    pub(super) fn matches(
        &mut self,
        encoder: &mut Encoder<'a>,
        shape: &Shape,
        ty: &Ty,
        whole: &Term,
    ) -> Term {
        let label = match shape {
            Shape::Inl(_) => "inl",
            Shape::Inr(_) => "inr",
            Shape::Nil => "nil",
            Shape::Cons(..) => "cons",
            Shape::Data(label, _) => label,
        };
        let constructors = encoder.context.constructors(ty);
        if let Some(constructor) = constructors.iter().find(|known| known.label == label) {
            for (at, (pat, ty)) in shape.pats().into_iter().zip(&constructor.fields).enumerate() {
                let part = encoder.value(ty, constructor.field(at, whole));
                self.bind(encoder, pat, part);
            }
            return encoder.short(&Ty::Bool, constructor.test(whole));
        }
        let argument = self.argument(ty, label);
        let part = encoder.uninterpreted(&format!("get {label}"), &[(ty, whole)], argument);
        self.bind(encoder, shape.pats()[0], Value::Term(argument.clone(), part));
        encoder.uninterpreted(&format!("is {label}"), &[(ty, whole)], &Ty::Bool)
    }

    /// The type of the argument of a constructor of a data type.
    fn argument(&self, ty: &Ty, label: &str) -> &'a Ty {
        let mut types = self.code.system.types.iter();
        let declared = types.find(|declared| *ty == Ty::Named(declared.name.clone()));
        let Some(TypeKind::Data(constructors)) = declared.map(|declared| &declared.kind) else {
            panic!("`{ty}` is no data type");
        };
        let found = constructors.iter().find_map(|(name, ty)| (name == label).then_some(ty));
        found.expect("a constructor is one of its type")
    }

    pub(super) fn term(&self, encoder: &mut Encoder<'a>, expr: &'a Expr) -> Translated<Term> {
        let value = self.expr(encoder, expr)?;
        encoder.term(&value, &expr.ty)
    }

    pub(super) fn operand(
        &self,
        encoder: &mut Encoder<'a>,
        expr: &'a Expr,
    ) -> Translated<Operand<'a, 'a>> {
        Ok(Operand { ty: &expr.ty, value: self.expr(encoder, expr)? })
    }

    fn values(&self, encoder: &mut Encoder<'a>, exprs: &'a [Expr]) -> Translated<Vec<Value<'a>>> {
        exprs.iter().map(|expr| self.expr(encoder, expr)).collect()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    pub(super) fn expr(&self, encoder: &mut Encoder<'a>, expr: &'a Expr) -> Translated<Value<'a>> {
        encoder.span = expr.span;
        encoder.visit()?;
        let ty = &expr.ty;
        let of = |term| Value::Term(ty.clone(), term);
        Ok(match &expr.kind {
            ExprKind::Unit => of(encoder.unit()),
            ExprKind::Bool(value) => of(Term::new(value)),
            ExprKind::Int(value) => of(Term::int(*value)),
            ExprKind::Real(digits) => encoder.named(&format!("real {digits}"), &[], ty)?,
            ExprKind::Str(text) | ExprKind::Tok(text) => of(encoder.context.text(text)),
            ExprKind::SelfLoc => of(self.event.loc.clone()),
            ExprKind::First => of(self.event.is_first.clone()),
            ExprKind::Authentic => of(self.event.is_authentic.clone()),
            ExprKind::Childless(group) => match self.childless.get(group.index()) {
                Some(is_childless) => of(is_childless.clone()),
                None => return refuse(expr.span, "a group is tested outside an action"),
            },
            ExprKind::Local(id) | ExprKind::Lazy(id) => self.local(*id),
            ExprKind::Param(id) => of(encoder.constant(&format!("parameter {}", id.index()), ty)),
            ExprKind::When(id) => self.before[id.index()].clone(),
            ExprKind::After(id) => self.after[id.index()].clone(),
            ExprKind::Tuple(parts) => Value::Tuple(self.values(encoder, parts)?.into()),
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                Value::Joined(self.values(encoder, parts)?.into_iter().map(Value::one).collect())
            }
            ExprKind::Inl(inner) => self.construct(encoder, ty, "inl", inner)?,
            ExprKind::Inr(inner) => self.construct(encoder, ty, "inr", inner)?,
            ExprKind::Data(label, inner) => self.construct(encoder, ty, label, inner)?,
            ExprKind::Message(id, body, is_signed) => {
                let body = self.expr(encoder, body)?;
                encoder.message(*id, &body, *is_signed)?
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.expr(encoder, value)?;
                self.abstraction(pat, body)(encoder, value)?
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.term(encoder, condition)?;
                encoder.branch(
                    &condition,
                    |encoder| self.expr(encoder, yes),
                    |encoder| self.expr(encoder, no),
                )?
            }
            ExprKind::Case(value, arms) => {
                let whole = self.term(encoder, value)?;
                self.case(encoder, &value.ty, &whole, arms)?
            }
            ExprKind::And(left, right) => {
                let left = self.term(encoder, left)?;
                let right = encoder.under(&left, |encoder| self.term(encoder, right))?;
                encoder.value(ty, left.and(&right))
            }
            ExprKind::Or(left, right) => {
                let left = self.term(encoder, left)?;
                let right = encoder.under(&left.not(), |encoder| self.term(encoder, right))?;
                encoder.value(ty, left.or(&right))
            }
            ExprKind::Unary(operator, arg) => {
                let arg = self.operand(encoder, arg)?;
                encoder.unary(*operator, arg)?
            }
            ExprKind::Binary(operator, left, right) => {
                let args = [self.operand(encoder, left)?, self.operand(encoder, right)?];
                encoder.binary(*operator, args, ty)?
            }
            ExprKind::Primitive(primitive, args) => {
                let args = args.iter().map(|arg| self.operand(encoder, arg));
                let args = args.collect::<Translated<Vec<_>>>()?;
                encoder.primitive(*primitive, &args, ty)?
            }
            ExprKind::Each(pat, source, body) => {
                let source = self.expr(encoder, source)?;
                encoder.each(&source, &self.abstraction(pat, body))?
            }
            ExprKind::Fold(fold) => self.fold(encoder, fold, ty)?,
            ExprKind::Invoke(id, args) => {
                let args = self.values(encoder, args)?;
                self.invoke(encoder, *id, args)?
            }
            ExprKind::Lambda(pat, body) => Value::Function(self.abstraction(pat, body)),
            ExprKind::Call(function, arg) => {
                let function = self.expr(encoder, function)?;
                let arg = self.expr(encoder, arg)?;
                encoder.call(&function, &arg)?
            }
            ExprKind::Fault(_) => encoder.named("fault", &[], ty)?,
        })
    }

    /// The function that binds its argument to `pat` and evaluates `body`.
    fn abstraction(&self, pat: &'a Pat, body: &'a Expr) -> Function<'a> {
        let outer = self.clone();
        Rc::new(move |encoder, value| {
            let mut frame = outer.clone();
            frame.bind(encoder, pat, value);
            frame.expr(encoder, body)
        })
    }

    fn construct(
        &self,
        encoder: &mut Encoder<'a>,
        ty: &Ty,
        label: &str,
        inner: &'a Expr,
    ) -> Translated<Value<'a>> {
        let args = [self.operand(encoder, inner)?];
        match encoder.context.constructors(ty).iter().find(|known| known.label == label) {
            Some(constructor) => {
                let built = constructor.build(&encoder.terms(&args)?);
                Ok(encoder.value(ty, built))
            }
            None => encoder.named(&format!("build {label}"), &args, ty),
        }
    }

    fn case(
        &self,
        encoder: &mut Encoder<'a>,
        ty: &Ty,
        whole: &Term,
        arms: &'a [(Shape, Expr)],
    ) -> Translated<Value<'a>> {
        let ((shape, body), later) = arms.split_first().expect("each type has a shape");
        let mut frame = self.clone();
        let test = frame.matches(encoder, shape, ty, whole);
        if later.is_empty() {
            return frame.expr(encoder, body);
        }
        encoder.branch(
            &test,
            |encoder| frame.expr(encoder, body),
            |encoder| self.case(encoder, ty, whole, later),
        )
    }

    /// A fold. The list that it writes, or the tail that it reads, is a second part of its state.
    fn fold(&self, encoder: &mut Encoder<'a>, fold: &'a Fold, ty: &Ty) -> Translated<Value<'a>> {
        let list = self.expr(encoder, &fold.list)?;
        let start = self.expr(encoder, &fold.start)?;
        let step = |frame: &Self, encoder: &mut Encoder<'a>, element, state| {
            let mut frame = frame.clone();
            frame.bind(encoder, &fold.state, state);
            frame.bind(encoder, &fold.element, element);
            frame.expr(encoder, &fold.step)
        };
        let pair = |state, list| Value::Tuple([state, list].into());
        let direction = match fold.kind {
            FoldKind::Forward | FoldKind::Writing => Direction::Forward,
            FoldKind::Backward => Direction::Backward,
        };
        if fold.kind == FoldKind::Writing {
            let start = pair(start, Value::empty());
            return encoder.fold(direction, &list, ty, start, &|encoder, element, both| {
                let [state, written] = halves(encoder, &both);
                let next = step(self, encoder, element, state)?;
                let [state, more] = halves(encoder, &next);
                Ok(pair(state, Value::Joined([written, more].into())))
            });
        }
        if fold.tail == Pat::Wild {
            return encoder.fold(direction, &list, ty, start, &|encoder, element, state| {
                step(self, encoder, element, state)
            });
        }
        let both_ty = Ty::Tuple([ty.clone(), fold.list.ty.clone()].into());
        let start = pair(start, Value::empty());
        let both = encoder.fold(direction, &list, &both_ty, start, &|encoder, element, both| {
            let [state, tail] = halves(encoder, &both);
            let mut frame = self.clone();
            frame.bind(encoder, &fold.tail, tail.clone());
            let state = step(&frame, encoder, element.clone(), state)?;
            Ok(pair(state, Value::Joined([Value::one(element), tail].into())))
        })?;
        let [state, _] = halves(encoder, &both);
        Ok(state)
    }

    /// The result of a function. A recursive one is uninterpreted, and known by its name and type.
    pub(super) fn invoke(
        &self,
        encoder: &mut Encoder<'a>,
        id: FunctionId,
        args: Vec<Value<'a>>,
    ) -> Translated<Value<'a>> {
        if !self.code.recursion.recurs(id) {
            return self.unfold(encoder, id, args);
        }
        let function = &self.code.system[id];
        let args = function.locals.iter().zip(args);
        let args: Vec<_> = args.map(|(local, value)| Operand { ty: &local.ty, value }).collect();
        encoder.named(&format!("function {}", function.name), &args, &function.body.ty)
    }

    /// The value of the body of a function.
    pub(super) fn unfold(
        &self,
        encoder: &mut Encoder<'a>,
        id: FunctionId,
        args: Vec<Value<'a>>,
    ) -> Translated<Value<'a>> {
        let function = &self.code.system[id];
        assert_eq!(args.len(), function.params, "a function gets all its arguments");
        let mut frame = Self { locals: None, ..self.clone() };
        (0..).map(LocalId).zip(args).for_each(|(id, arg)| frame.bind_local(id, arg));
        frame.expr(encoder, &function.body)
    }
}

/// The components of a pair.
fn halves<'a>(encoder: &mut Encoder<'a>, pair: &Value<'a>) -> [Value<'a>; 2] {
    encoder.components(pair).try_into().ok().expect("a pair has two components")
}
