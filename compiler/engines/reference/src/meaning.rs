//! The values that expressions denote.

use std::sync::Arc;

use evc_base::Span;
use evc_hir::ty::TyId;
use evc_hir::{Builtin, Component, DataFunction, DefId, Expr, FunctionName, LocalId, MessageId};
use evc_runtime::record::Fields;
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Function, Header, Loc, Tok, Value};
use rpds::RedBlackTreeMapSync;

mod class;
mod primitive;

pub(crate) use class::{Class, Form, OnLoc, Part, State, There};
pub(crate) use primitive::Primitive;

/// The value of an expression of any type. Products are flat, as in [`Value`].
#[derive(Clone, Debug)]
pub(crate) enum Meaning {
    /// An atomic value: `()`, a boolean, integer, real, token, location or string, or a function
    /// inside a value of an abstract type.
    Atom(Value),
    /// A tuple of two components or more, the last of which is no tuple.
    Tuple(Bag),
    /// A record with the values of its fields.
    Record(Fields, Bag),
    /// A list.
    List(List),
    /// A bag, in the order its elements were produced.
    Bag(Bag),
    /// The left injection.
    Inl(Arc<Meaning>),
    /// The right injection.
    Inr(Arc<Meaning>),
    /// A data constructor with its argument.
    Data(Tok, Arc<Meaning>),
    /// A finite map: under the structure of each key, the key and its value.
    Map(RedBlackTreeMapSync<Value, (Meaning, Meaning)>),
    /// A signed value.
    Signed(Arc<Signed>),
    /// A function of the specification.
    Closure(Arc<Closure>),
    /// A partially applied operator.
    Operator(Operator, Bag),
    /// A message.
    Msg(Arc<Message>),
    /// An event class.
    Class(Arc<Class>),
    /// An event of a finished run, by its index, with its location.
    Event(usize, Loc),
    /// A proposition, which is not evaluated at run time: the expression and its environment.
    Proposition(Arc<Closure>),
    /// A fault in the rest of a list, which the library folds lazily: it occurs if the value is
    /// used.
    Faulty(Arc<Fault>),
    /// The value of a variable that stands for many. To evaluate the variable is a fault.
    Placeholder(Placeholder),
}

/// The values that a placeholder stands for.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Placeholder {
    /// Any value of its type.
    Value,
    /// Any event of a cut run.
    PastEvent,
    /// Any event that a continuation of the run adds.
    FutureEvent,
}

/// A value with its signer.
#[derive(Debug)]
pub(crate) struct Signed {
    pub signer: Loc,
    pub content: Meaning,
    /// The original value with its signature, if it came from outside.
    pub received: Option<evc_runtime::Signed<Value>>,
}

/// A sequence of values.
pub(crate) type Bag = Arc<[Meaning]>;

/// A list: a shared sequence without its first elements, so that the tail of a list is not a copy.
#[derive(Clone, Debug)]
pub(crate) struct List {
    all: Bag,
    start: usize,
}

impl List {
    pub fn elements(&self) -> &[Meaning] {
        self.all.get(self.start..).unwrap_or_default()
    }

    /// The list without its first `count` elements.
    pub fn behind(&self, count: usize) -> Self {
        Self { all: self.all.clone(), start: self.all.len().min(self.start + count) }
    }

    /// The first element and the others.
    pub fn split_first(&self) -> Option<(&Meaning, Self)> {
        self.elements().first().map(|first| (first, self.behind(1)))
    }
}

/// An expression with its environment: a closure, if it is a lambda or `classrec`.
#[derive(Debug)]
pub(crate) struct Closure {
    pub code: Arc<Expr>,
    pub env: Env,
    /// The name of the function, if `letrec` defines it: then its recursion is limited.
    pub recursive: Option<FunctionName>,
}

/// A built-in function.
#[derive(Clone, Debug)]
pub(crate) enum Operator {
    /// A built-in function, with the type of its first operand.
    Builtin(Builtin, TyId),
    /// A primitive of the library.
    Primitive(Primitive),
    /// A sending component of a message.
    Sender(Sender),
    /// A function of the data constructor of that name.
    Data(DataFunction, Tok),
    /// An identity at run time: `eqof`, `abs_T`, `rep_T`.
    Identity,
    /// A function from outside.
    Given(Function<Value, Value>, Signature),
    /// The function of a definition whose calls are noted.
    Probed(DefId, Arc<Meaning>),
}

/// The type of a function from outside.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Signature {
    /// A function of that arrow type.
    Arrow(TyId),
    /// A decider on that type.
    Decider(TyId),
    /// A decider of that type with its first operand.
    Decided(TyId),
}

/// A component of a message that creates instructions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sender {
    pub message: MessageId,
    pub component: Component,
    /// The place of the delay, for a fault.
    pub delay_span: Span,
}

/// A message, as an instruction sends it or as it was received.
#[derive(Debug)]
pub(crate) struct Message {
    pub content: Msg,
    /// The place of its delay, if it has one.
    pub delay_span: Option<Span>,
}

impl Meaning {
    pub const UNIT: Self = Self::Atom(Value::Unit);

    /// A tuple, flattened: its last component may be one itself.
    pub fn tuple(mut parts: Vec<Self>) -> Self {
        match parts.pop() {
            Some(Self::Tuple(rest)) => parts.extend(rest.iter().cloned()),
            last => parts.extend(last),
        }
        Self::Tuple(parts.into())
    }

    /// The rest of a tuple: several components, or a single one.
    pub fn rest(parts: &[Self]) -> Self {
        match parts {
            [only] => only.clone(),
            parts => Self::Tuple(parts.into()),
        }
    }

    pub fn list(elements: Vec<Self>) -> Self {
        Self::List(List { all: elements.into(), start: 0 })
    }

    pub fn int(value: i64) -> Self {
        Self::Atom(Value::Int(value))
    }

    pub fn loc(value: Loc) -> Self {
        Self::Atom(Value::Loc(value))
    }

    pub fn bool(value: bool) -> Self {
        Self::Atom(Value::Bool(value))
    }

    /// A value that its process signs.
    pub fn signed(signer: Loc, content: Self) -> Self {
        Self::Signed(Arc::new(Signed { signer, content, received: None }))
    }

    /// `inl value`, or `inr ()` for none.
    pub fn found(value: Option<Self>) -> Self {
        value.map_or_else(|| Self::Inr(Self::UNIT.into()), |value| Self::Inl(value.into()))
    }

    pub fn as_int(&self) -> Option<i64> {
        if let Self::Atom(Value::Int(value)) = self { Some(*value) } else { None }
    }

    pub fn as_bool(&self) -> Option<bool> {
        if let Self::Atom(Value::Bool(value)) = self { Some(*value) } else { None }
    }

    pub fn as_loc(&self) -> Option<Loc> {
        if let Self::Atom(Value::Loc(value)) = self { Some(*value) } else { None }
    }

    /// Splits a tuple into its first component and the rest.
    pub fn as_pair(&self) -> Option<(Self, Self)> {
        let Self::Tuple(parts) = self else { return None };
        parts.split_first().map(|(first, rest)| (first.clone(), Self::rest(rest)))
    }

    pub fn as_bag(&self) -> Option<Bag> {
        if let Self::Bag(elements) = self { Some(elements.clone()) } else { None }
    }

    pub fn as_list(&self) -> Option<&List> {
        if let Self::List(list) = self { Some(list) } else { None }
    }

    /// A list of tokens as a header.
    pub fn as_header(&self) -> Option<Header> {
        let token = |element: &Self| match element {
            Self::Atom(Value::Tok(token)) => Some(token.clone()),
            _ => None,
        };
        let tokens: Option<Vec<_>> = self.as_list()?.elements().iter().map(token).collect();
        Some(Header::new(tokens?.iter().map(Tok::as_str)))
    }
}

/// The environment: the values of the local variables, innermost first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Env(Option<Arc<Binding>>);

#[derive(Debug)]
struct Binding {
    local: LocalId,
    bound: Bound,
    outer: Env,
}

#[derive(Debug)]
enum Bound {
    /// A variable with this value.
    To(Meaning),
    /// The recursive function of that expression, which can refer to itself.
    Recursive(Arc<Expr>),
}

impl Env {
    pub fn get(&self, local: LocalId) -> Option<Meaning> {
        let mut env = self;
        while let Some(binding) = &env.0 {
            if binding.local == local {
                return Some(match &binding.bound {
                    Bound::To(meaning) => meaning.clone(),
                    Bound::Recursive(code) => {
                        let code = code.clone();
                        let env = env.clone();
                        let recursive = Some(FunctionName::Local(local));
                        Meaning::Closure(Arc::new(Closure { code, env, recursive }))
                    }
                });
            }
            env = &binding.outer;
        }
        None
    }

    /// Its variables.
    pub fn locals(&self) -> impl Iterator<Item = LocalId> {
        std::iter::successors(self.0.as_ref(), |it| it.outer.0.as_ref()).map(|it| it.local)
    }

    /// Identifies an environment while it exists.
    pub fn address(&self) -> usize {
        self.0.as_ref().map_or(0, |binding| Arc::as_ptr(binding).addr())
    }

    #[must_use]
    pub fn with(self, local: LocalId, meaning: Meaning) -> Self {
        self.bind(local, Bound::To(meaning))
    }

    /// Adds a variable for the function of that expression, which may refer to itself.
    #[must_use]
    pub fn with_recursive(self, local: LocalId, function: Arc<Expr>) -> Self {
        self.bind(local, Bound::Recursive(function))
    }

    fn bind(self, local: LocalId, bound: Bound) -> Self {
        Self(Some(Arc::new(Binding { local, bound, outer: self })))
    }
}
