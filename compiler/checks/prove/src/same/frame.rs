//! Evaluates expressions of the IR on symbolic values.

use std::rc::Rc;

use evc_ir::recursion::Recursion;
use evc_ir::{
    Expr, ExprKind, Fold, FoldKind, FunctionId, LocalId, Pat, Shape, System, Ty, TypeKind,
};

use crate::claim::{Translated, reject_claim};
use crate::logic::term::Term;
use crate::same::operations::Operand;
use crate::same::symbolic::{Direction, Encoder, Function, Value};

/// A system, with the analysis of which of its functions are recursive.
pub(super) struct Code<'a> {
    pub(super) system: &'a System,
    pub(super) recursion: Recursion,
}

impl<'a> Code<'a> {
    pub(super) fn new(system: &'a System) -> Self {
        Self { system, recursion: Recursion::analyse(&system.functions) }
    }
}

/// The circumstances of an event, which are the same for the classes and the IR.
pub(super) struct Event {
    pub(super) loc: Term,
    /// Whether the event is the first at its location.
    pub(super) is_first: Term,
    /// Whether the event's message is signed by a process.
    pub(super) is_authentic: Term,
}

/// A local variable and its value, linked to the bindings that were made before it.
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

    pub(super) fn bind_pattern(&mut self, encoder: &mut Encoder<'a>, pat: &Pat, value: Value<'a>) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => self.bind_local(*id, value),
            Pat::Tuple(pats) => {
                let parts = encoder.components(&value);
                assert_eq!(pats.len(), parts.len(), "a pattern has a part for each component");
                for (pat, part) in pats.iter().zip(parts) {
                    self.bind_pattern(encoder, pat, part);
                }
            }
        }
    }

    fn local_value(&self, id: LocalId) -> Value<'a> {
        let mut all =
            std::iter::successors(self.locals.as_deref(), |binding| binding.outer.as_deref());
        all.find(|binding| binding.id == id)
            .expect("a local is bound before it is read")
            .value
            .clone()
    }

    /// Binds the patterns of `shape` to the parts of `whole`, a term of type `ty`, and returns the
    /// formula that `whole` has that shape.
    pub(super) fn match_shape(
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
                let part = encoder.value_from_term(ty, constructor.select_field(at, whole));
                self.bind_pattern(encoder, pat, part);
            }
            return encoder.name_if_long(&Ty::Bool, constructor.test_term(whole));
        }
        let argument = self.constructor_argument_type(ty, label);
        let part = encoder.apply_uninterpreted(&format!("get {label}"), &[(ty, whole)], argument);
        self.bind_pattern(encoder, shape.pats()[0], Value::Term(argument.clone(), part));
        encoder.apply_uninterpreted(&format!("is {label}"), &[(ty, whole)], &Ty::Bool)
    }

    /// Returns the argument type of the constructor `label` of the data type `ty`.
    fn constructor_argument_type(&self, ty: &Ty, label: &str) -> &'a Ty {
        let mut types = self.code.system.types.iter();
        let declared = types.find(|declared| *ty == Ty::Named(declared.name.clone()));
        let Some(TypeKind::Data(constructors)) = declared.map(|declared| &declared.kind) else {
            panic!("`{ty}` is no data type");
        };
        let found = constructors.iter().find_map(|(name, ty)| (name == label).then_some(ty));
        found.expect("a constructor is one of its type")
    }

    pub(super) fn eval_to_term(
        &self,
        encoder: &mut Encoder<'a>,
        expr: &'a Expr,
    ) -> Translated<Term> {
        let value = self.eval_expr(encoder, expr)?;
        encoder.term_of(&value, &expr.ty)
    }

    pub(super) fn eval_operand(
        &self,
        encoder: &mut Encoder<'a>,
        expr: &'a Expr,
    ) -> Translated<Operand<'a, 'a>> {
        Ok(Operand { ty: &expr.ty, value: self.eval_expr(encoder, expr)? })
    }

    fn eval_all(&self, encoder: &mut Encoder<'a>, exprs: &'a [Expr]) -> Translated<Vec<Value<'a>>> {
        exprs.iter().map(|expr| self.eval_expr(encoder, expr)).collect()
    }

    // Evaluates `expr` to a symbolic value.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(super) fn eval_expr(
        &self,
        encoder: &mut Encoder<'a>,
        expr: &'a Expr,
    ) -> Translated<Value<'a>> {
        encoder.span = expr.span;
        encoder.count_visit()?;
        let ty = &expr.ty;
        let of = |term| Value::Term(ty.clone(), term);
        Ok(match &expr.kind {
            ExprKind::Unit => of(encoder.unit_term()),
            ExprKind::Bool(value) => of(Term::new(value)),
            ExprKind::Int(value) => of(Term::int(*value)),
            ExprKind::Real(digits) => {
                encoder.apply_unmodelled_operation(&format!("real {digits}"), &[], ty)?
            }
            ExprKind::Str(text) | ExprKind::Tok(text) => of(encoder.context.intern_text(text)),
            ExprKind::SelfLoc => of(self.event.loc.clone()),
            ExprKind::First => of(self.event.is_first.clone()),
            ExprKind::Authentic => of(self.event.is_authentic.clone()),
            ExprKind::Childless(group) => match self.childless.get(group.index()) {
                Some(is_childless) => of(is_childless.clone()),
                None => return reject_claim(expr.span, "a group is tested outside an action"),
            },
            ExprKind::Local(id) | ExprKind::Lazy(id) => self.local_value(*id),
            ExprKind::Param(id) => {
                of(encoder.named_constant(&format!("parameter {}", id.index()), ty))
            }
            ExprKind::When(id) => self.before[id.index()].clone(),
            ExprKind::After(id) => self.after[id.index()].clone(),
            ExprKind::Tuple(parts) => Value::Tuple(self.eval_all(encoder, parts)?.into()),
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                Value::Joined(self.eval_all(encoder, parts)?.into_iter().map(Value::one).collect())
            }
            ExprKind::Inl(inner) => self.eval_constructor(encoder, ty, "inl", inner)?,
            ExprKind::Inr(inner) => self.eval_constructor(encoder, ty, "inr", inner)?,
            ExprKind::Data(label, inner) => self.eval_constructor(encoder, ty, label, inner)?,
            ExprKind::Message(id, body, is_signed) => {
                let body = self.eval_expr(encoder, body)?;
                encoder.message_value(*id, &body, *is_signed)?
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.eval_expr(encoder, value)?;
                self.make_closure(pat, body)(encoder, value)?
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.eval_to_term(encoder, condition)?;
                encoder.eval_conditional(
                    &condition,
                    |encoder| self.eval_expr(encoder, yes),
                    |encoder| self.eval_expr(encoder, no),
                )?
            }
            ExprKind::Case(value, arms) => {
                let whole = self.eval_to_term(encoder, value)?;
                self.eval_case(encoder, &value.ty, &whole, arms)?
            }
            ExprKind::And(left, right) => {
                let left = self.eval_to_term(encoder, left)?;
                let right =
                    encoder.under_condition(&left, |encoder| self.eval_to_term(encoder, right))?;
                encoder.value_from_term(ty, left.and(&right))
            }
            ExprKind::Or(left, right) => {
                let left = self.eval_to_term(encoder, left)?;
                let right = encoder
                    .under_condition(&left.not(), |encoder| self.eval_to_term(encoder, right))?;
                encoder.value_from_term(ty, left.or(&right))
            }
            ExprKind::Unary(operator, arg) => {
                let arg = self.eval_operand(encoder, arg)?;
                encoder.apply_unary(*operator, arg)?
            }
            ExprKind::Binary(operator, left, right) => {
                let args = [self.eval_operand(encoder, left)?, self.eval_operand(encoder, right)?];
                encoder.apply_binary(*operator, args, ty)?
            }
            ExprKind::Primitive(primitive, args) => {
                let args = args.iter().map(|arg| self.eval_operand(encoder, arg));
                let args = args.collect::<Translated<Vec<_>>>()?;
                encoder.apply_primitive(*primitive, &args, ty)?
            }
            ExprKind::Each(pat, source, body) => {
                let source = self.eval_expr(encoder, source)?;
                encoder.flat_map_sequence(&source, &self.make_closure(pat, body))?
            }
            ExprKind::Fold(fold) => self.eval_fold(encoder, fold, ty)?,
            ExprKind::Invoke(id, args) => {
                let args = self.eval_all(encoder, args)?;
                self.invoke_function(encoder, *id, args)?
            }
            ExprKind::Lambda(pat, body) => Value::Function(self.make_closure(pat, body)),
            ExprKind::Call(function, arg) => {
                let function = self.eval_expr(encoder, function)?;
                let arg = self.eval_expr(encoder, arg)?;
                encoder.call_function_value(&function, &arg)?
            }
            ExprKind::Fault(_) => encoder.apply_unmodelled_operation("fault", &[], ty)?,
        })
    }

    /// Returns the closure that binds its argument to `pat` and evaluates `body` in this frame.
    fn make_closure(&self, pat: &'a Pat, body: &'a Expr) -> Function<'a> {
        let outer = self.clone();
        Rc::new(move |encoder, value| {
            let mut frame = outer.clone();
            frame.bind_pattern(encoder, pat, value);
            frame.eval_expr(encoder, body)
        })
    }

    fn eval_constructor(
        &self,
        encoder: &mut Encoder<'a>,
        ty: &Ty,
        label: &str,
        inner: &'a Expr,
    ) -> Translated<Value<'a>> {
        let args = [self.eval_operand(encoder, inner)?];
        match encoder.context.constructors(ty).iter().find(|known| known.label == label) {
            Some(constructor) => {
                let built = constructor.build(&encoder.operand_terms(&args)?);
                Ok(encoder.value_from_term(ty, built))
            }
            None => encoder.apply_unmodelled_operation(&format!("build {label}"), &args, ty),
        }
    }

    fn eval_case(
        &self,
        encoder: &mut Encoder<'a>,
        ty: &Ty,
        whole: &Term,
        arms: &'a [(Shape, Expr)],
    ) -> Translated<Value<'a>> {
        let ((shape, body), later) = arms.split_first().expect("each type has a shape");
        let mut frame = self.clone();
        let test = frame.match_shape(encoder, shape, ty, whole);
        if later.is_empty() {
            return frame.eval_expr(encoder, body);
        }
        encoder.eval_conditional(
            &test,
            |encoder| frame.eval_expr(encoder, body),
            |encoder| self.eval_case(encoder, ty, whole, later),
        )
    }

    /// Evaluates `fold`, whose result has the type `ty`. If the fold writes a list or reads the
    /// tail, that list becomes a second component of its state.
    fn eval_fold(
        &self,
        encoder: &mut Encoder<'a>,
        fold: &'a Fold,
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        let list = self.eval_expr(encoder, &fold.list)?;
        let start = self.eval_expr(encoder, &fold.start)?;
        let step = |frame: &Self, encoder: &mut Encoder<'a>, element, state| {
            let mut frame = frame.clone();
            frame.bind_pattern(encoder, &fold.state, state);
            frame.bind_pattern(encoder, &fold.element, element);
            frame.eval_expr(encoder, &fold.step)
        };
        let pair = |state, list| Value::Tuple([state, list].into());
        let direction = match fold.kind {
            FoldKind::Forward | FoldKind::Writing => Direction::Forward,
            FoldKind::Backward => Direction::Backward,
        };
        if fold.kind == FoldKind::Writing {
            let start = pair(start, Value::empty());
            return encoder.fold_sequence(
                direction,
                &list,
                ty,
                start,
                &|encoder, element, both| {
                    let [state, written] = split_pair(encoder, &both);
                    let next = step(self, encoder, element, state)?;
                    let [state, more] = split_pair(encoder, &next);
                    Ok(pair(state, Value::Joined([written, more].into())))
                },
            );
        }
        if fold.tail == Pat::Wild {
            return encoder.fold_sequence(
                direction,
                &list,
                ty,
                start,
                &|encoder, element, state| step(self, encoder, element, state),
            );
        }
        let both_ty = Ty::Tuple([ty.clone(), fold.list.ty.clone()].into());
        let start = pair(start, Value::empty());
        let both = encoder.fold_sequence(
            direction,
            &list,
            &both_ty,
            start,
            &|encoder, element, both| {
                let [state, tail] = split_pair(encoder, &both);
                let mut frame = self.clone();
                frame.bind_pattern(encoder, &fold.tail, tail.clone());
                let state = step(&frame, encoder, element.clone(), state)?;
                Ok(pair(state, Value::Joined([Value::one(element), tail].into())))
            },
        )?;
        let [state, _] = split_pair(encoder, &both);
        Ok(state)
    }

    /// Evaluates a call of the function `id`. A recursive function is left uninterpreted, and is
    /// identified by its name and type.
    pub(super) fn invoke_function(
        &self,
        encoder: &mut Encoder<'a>,
        id: FunctionId,
        args: Vec<Value<'a>>,
    ) -> Translated<Value<'a>> {
        if !self.code.recursion.may_recurse(id) {
            return self.eval_function_body(encoder, id, args);
        }
        let function = &self.code.system[id];
        let args = function.locals.iter().zip(args);
        let args: Vec<_> = args.map(|(local, value)| Operand { ty: &local.ty, value }).collect();
        encoder.apply_unmodelled_operation(
            &format!("function {}", function.name),
            &args,
            &function.body.ty,
        )
    }

    /// Evaluates the body of the function `id` on `args`, even if the function is recursive.
    pub(super) fn eval_function_body(
        &self,
        encoder: &mut Encoder<'a>,
        id: FunctionId,
        args: Vec<Value<'a>>,
    ) -> Translated<Value<'a>> {
        let function = &self.code.system[id];
        assert_eq!(args.len(), function.params, "a function gets all its arguments");
        let mut frame = Self { locals: None, ..self.clone() };
        for (id, arg) in (0..).map(LocalId).zip(args) {
            frame.bind_local(id, arg);
        }
        frame.eval_expr(encoder, &function.body)
    }
}

/// Splits `pair` into its two components.
fn split_pair<'a>(encoder: &mut Encoder<'a>, pair: &Value<'a>) -> [Value<'a>; 2] {
    encoder.components(pair).try_into().ok().expect("a pair has two components")
}
