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
    /// A tuple of two or more components, the last of which is not a tuple.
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
    /// A finite map. Each entry holds the key and its value, and is stored under the key's
    /// canonical form.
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
    /// A deferred run-time error from a right fold, which the library evaluates lazily. It is
    /// raised if the value is used.
    Faulty(Arc<Fault>),
    /// A symbolic value that stands for many values. Evaluating a variable that is bound to it is a
    /// run-time error.
    Placeholder(Placeholder),
}

/// The values that a placeholder stands for.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Placeholder {
    /// Any value of its type.
    Value,
    /// Any event of a truncated run.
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

/// A list, stored as a suffix of a shared sequence, so that taking the tail needs no copy.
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
    pub fn without_first(&self, count: usize) -> Self {
        Self { all: self.all.clone(), start: self.all.len().min(self.start + count) }
    }

    /// The first element and the others.
    pub fn split_first(&self) -> Option<(&Meaning, Self)> {
        self.elements().first().map(|first| (first, self.without_first(1)))
    }
}

/// An expression with its environment: a closure, if it is a lambda or `classrec`.
#[derive(Debug)]
pub(crate) struct Closure {
    pub code: Arc<Expr>,
    pub env: Env,
    /// The name of the function, if `letrec` defines it. Its recursion depth is then limited.
    pub recursive: Option<FunctionName>,
}

/// A built-in function.
#[derive(Clone, Debug)]
pub(crate) enum Operator {
    /// A built-in function, with the type of its first operand.
    Builtin(Builtin, TyId),
    /// A primitive of the library.
    Primitive(Primitive),
    /// A message's sending function, such as `m'send`.
    Sender(Sender),
    /// The function that builds, tests for or unwraps the data constructor with this name.
    Data(DataFunction, Tok),
    /// An identity at run time: `eqof`, `abs_T`, `rep_T`.
    Identity,
    /// An external function, such as the value of a parameter.
    Given(Function<Value, Value>, Signature),
    /// The function of a definition whose calls are recorded by a probe.
    Probed(DefId, Arc<Meaning>),
}

/// The type of an external function.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Signature {
    /// A function with this arrow type.
    Arrow(TyId),
    /// An equality decider for this type.
    Decider(TyId),
    /// An equality decider for this type that has received its first operand.
    Decided(TyId),
}

/// A function of a message that creates send instructions, such as `m'send` or `m'broadcast`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sender {
    pub message: MessageId,
    pub component: Component,
    /// The span of the delay, for reporting a negative delay.
    pub delay_span: Span,
}

/// A message, as an instruction sends it or as it was received.
#[derive(Debug)]
pub(crate) struct Message {
    pub content: Msg,
    /// The span of its delay, if it has one.
    pub delay_span: Option<Span>,
}

impl Meaning {
    pub const UNIT: Self = Self::Atom(Value::Unit);

    /// Builds a flat tuple from `parts`. If the last part is itself a tuple, its components are
    /// spliced in.
    pub fn tuple(mut parts: Vec<Self>) -> Self {
        match parts.pop() {
            Some(Self::Tuple(rest)) => parts.extend(rest.iter().cloned()),
            last => parts.extend(last),
        }
        Self::Tuple(parts.into())
    }

    /// Returns the trailing components `parts` of a tuple as one value: the component itself if
    /// there is only one, and otherwise a tuple.
    pub fn tuple_tail(parts: &[Self]) -> Self {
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

    /// Creates a value with `content` that `signer` has signed.
    pub fn signed(signer: Loc, content: Self) -> Self {
        Self::Signed(Arc::new(Signed { signer, content, received: None }))
    }

    /// Converts `Some(value)` to `inl value`, and `None` to `inr ()`.
    pub fn from_option(value: Option<Self>) -> Self {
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
        parts.split_first().map(|(first, rest)| (first.clone(), Self::tuple_tail(rest)))
    }

    pub fn as_bag(&self) -> Option<Bag> {
        if let Self::Bag(elements) = self { Some(elements.clone()) } else { None }
    }

    pub fn as_list(&self) -> Option<&List> {
        if let Self::List(list) = self { Some(list) } else { None }
    }

    /// Converts a list of tokens to a message header.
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
    /// A recursive function defined by this expression, which can refer to itself.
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

    /// Returns the bound variables, innermost first.
    pub fn locals(&self) -> impl Iterator<Item = LocalId> {
        std::iter::successors(self.0.as_ref(), |it| it.outer.0.as_ref()).map(|it| it.local)
    }

    /// Returns an address that identifies the environment while it exists.
    pub fn address(&self) -> usize {
        self.0.as_ref().map_or(0, |binding| Arc::as_ptr(binding).addr())
    }

    #[must_use]
    pub fn with(self, local: LocalId, meaning: Meaning) -> Self {
        self.bind(local, Bound::To(meaning))
    }

    /// Returns the environment with `local` bound to the recursive `function`, which may refer to
    /// `local`.
    #[must_use]
    pub fn with_recursive(self, local: LocalId, function: Arc<Expr>) -> Self {
        self.bind(local, Bound::Recursive(function))
    }

    fn bind(self, local: LocalId, bound: Bound) -> Self {
        Self(Some(Arc::new(Binding { local, bound, outer: self })))
    }
}
