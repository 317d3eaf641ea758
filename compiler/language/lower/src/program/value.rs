//! The values of partial evaluation, which record what is known about an expression at compile
//! time.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_base::Span;
use evc_hir::ty::{GenericId, TyId};
use evc_hir::{self as hir, Builtin, Component, DataFunction};
use evc_ir::{Expr, ExprKind, FunctionId, Ty, Unary, visit};

use crate::program::primitive::Library;

/// A value during partial evaluation.
#[derive(Clone, Debug)]
pub(crate) enum Value<'a> {
    /// A run-time expression.
    Dynamic(Expr),
    /// A flat tuple of two or more components.
    Tuple(Vec<Value<'a>>),
    /// A record of this type, with the values of its fields.
    Record(Ty, Vec<Value<'a>>),
    /// A list whose elements have no run-time form: classes.
    List(Vec<Value<'a>>),
    /// A function of the program.
    Closure(Rc<Closure<'a>>),
    /// A built-in, library or IR function, with the arguments applied so far.
    Operator(Rc<Operator<'a>>, Vec<Value<'a>>),
    /// An event class.
    Class(Rc<ClassValue<'a>>),
}

/// A function with its environment: a lambda, or the function of a `classrec`.
#[derive(Clone, Debug)]
pub(crate) struct Closure<'a> {
    pub code: &'a hir::Expr,
    pub env: Env<'a>,
}

/// A function that is not a closure: a built-in, library or IR function.
#[derive(Clone, Debug)]
pub(crate) struct Operator<'a> {
    pub kind: OperatorKind,
    /// Its type, and the environment for the generic types in it.
    pub ty: TyId,
    pub env: Env<'a>,
    /// For a function of the system, its definition, if that could also be inlined.
    pub definition: Option<hir::DefId>,
}

/// The kind of an `Operator`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OperatorKind {
    /// A built-in function.
    Builtin(Builtin),
    /// A library function that engines implement.
    Library(Library),
    /// A sending component of a message.
    Send(hir::MessageId, Component),
    /// A function of a data constructor.
    Data(hir::TypeDefId, u32, DataFunction),
    /// The conversion between an abstract type and its representation.
    Represent,
    /// A function of the system, with the values that it captures.
    Function(FunctionId, Vec<Expr>),
}

/// An event class.
#[derive(Clone, Debug)]
pub(crate) enum ClassValue<'a> {
    /// A class form with its environment.
    Form(&'a hir::Expr, Env<'a>),
    /// A conditional or `case` between classes, which is decided at run time.
    Choice(&'a hir::Expr, Env<'a>),
    /// `F v`, where a `classrec` defines `F`.
    Recursive(Rc<Closure<'a>>, Value<'a>),
}

impl<'a> ClassValue<'a> {
    /// The expression that defines it, with its environment.
    pub fn code(&self) -> (&'a hir::Expr, &Env<'a>) {
        match self {
            Self::Form(code, env) | Self::Choice(code, env) => (code, env),
            Self::Recursive(closure, _) => (closure.code, &closure.env),
        }
    }
}

/// An expression with its environment, to be evaluated at events.
#[derive(Clone, Debug)]
pub(crate) struct Deferred<'a> {
    pub expr: &'a hir::Expr,
    pub env: Env<'a>,
}

/// The environment of an expression: the values of its variables, and its generic types.
#[derive(Clone, Debug, Default)]
pub(crate) struct Env<'a> {
    locals: Rc<BTreeMap<hir::LocalId, Bound<'a>>>,
    generics: Rc<BTreeMap<GenericId, Ty>>,
    /// Whether this is the body of a recursive function that returns classes. Its unfolding then
    /// ends at run-time decisions.
    pub unfolds: bool,
    /// The location that run-time errors report, if a class was created in this environment.
    pub made_at: Option<Span>,
    /// The user's definition that the expression belongs to. Library code belongs to the definition
    /// that uses it.
    pub owner: Option<hir::DefId>,
    /// Inside the library, the environment of the call in the definition `owner`.
    pub caller: Option<Rc<Env<'a>>>,
}

/// The value of a local variable.
#[derive(Clone, Debug)]
pub(crate) enum Bound<'a> {
    /// A value.
    Value(Value<'a>),
    /// A polymorphic variable of a pattern. The definition is evaluated again at each use.
    General(&'a hir::Pat, &'a hir::Expr, Env<'a>),
    /// A recursive function, which may refer to itself.
    Recursive(&'a hir::Expr, Env<'a>),
}

impl<'a> Env<'a> {
    pub fn lookup_local(&self, id: hir::LocalId) -> Option<&Bound<'a>> {
        self.locals.get(&id)
    }

    pub fn bind(&mut self, id: hir::LocalId, bound: Bound<'a>) {
        Rc::make_mut(&mut self.locals).insert(id, bound);
    }

    pub fn lookup_generic(&self, id: GenericId) -> Option<Ty> {
        self.generics.get(&id).cloned()
    }

    /// The same environment with additional generic types.
    pub fn with_generics(&self, more: impl IntoIterator<Item = (GenericId, Ty)>) -> Self {
        let mut generics = self.generics.clone();
        Rc::make_mut(&mut generics).extend(more);
        Self { generics, ..self.clone() }
    }

    /// The same environment without variables.
    pub fn without_locals(&self) -> Self {
        Self { locals: Rc::default(), caller: None, ..self.clone() }
    }
}

impl Value<'_> {
    /// Returns whether the value only compares or refers to existing values, so that it is cheap to
    /// evaluate.
    pub fn is_cheap(&self) -> bool {
        match self {
            Self::Dynamic(expr) => is_cheap(expr),
            Self::Tuple(parts) | Self::Record(_, parts) => parts.iter().all(Self::is_cheap),
            _ => false,
        }
    }

    /// Returns whether evaluating the value may fail at run time.
    pub fn may_fault(&self) -> bool {
        match self {
            Self::Dynamic(expr) => expr.may_fault(),
            Self::Tuple(parts)
            | Self::Record(_, parts)
            | Self::List(parts)
            | Self::Operator(_, parts) => parts.iter().any(Self::may_fault),
            Self::Closure(_) | Self::Class(_) => false,
        }
    }
}

/// Returns the tuple of `parts`, or the part itself if there is only one.
pub(crate) fn tuple_or_single(parts: Vec<Value<'_>>) -> Value<'_> {
    match <[Value<'_>; 1]>::try_from(parts) {
        Ok([only]) => only,
        Err(rest) => Value::Tuple(rest),
    }
}

/// Whether an expression only compares or refers to existing values.
pub(crate) fn is_cheap(expr: &Expr) -> bool {
    let cheap = match &expr.kind {
        ExprKind::Tuple(_) | ExprKind::And(..) | ExprKind::Or(..) => true,
        ExprKind::Unary(op, _) => matches!(op, Unary::Not | Unary::Field(_)),
        ExprKind::Binary(op, a, _) => op.is_comparison() && has_cheap_comparison(&a.ty),
        _ => expr.is_atomic(),
    };
    cheap && visit::parts(expr).into_iter().all(is_cheap)
}

/// Whether comparing values of a type takes constant time.
fn has_cheap_comparison(ty: &Ty) -> bool {
    match ty {
        Ty::Tuple(parts) | Ty::Record(_, parts) => parts.iter().all(has_cheap_comparison),
        ty => matches!(ty, Ty::Unit | Ty::Bool | Ty::Int | Ty::Loc | Ty::Tok),
    }
}
