//! Expressions and patterns, with their types and places.

use evc_base::Span;
use evc_syntax::ast::{ClassForm, Quantifier, StateKind};
use smol_str::SmolStr;

use crate::connective::Connective;
use crate::ids::{ConstantId, DefId, LocalId, MessageId, ParamId};
use crate::ty::{TyId, TypeDefId};

/// A pattern with its type and place.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pat {
    /// Its form.
    pub kind: PatKind,
    /// The type of what it takes apart.
    pub ty: TyId,
    /// Its place.
    pub span: Span,
}

/// The forms of pattern.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PatKind {
    /// Matches anything.
    Wild,
    /// Names what it matches.
    Var(LocalId),
    /// Matches `()`.
    Unit,
    /// Takes a product apart; the last pattern takes all remaining components.
    Tuple(Vec<Pat>),
    /// Takes some fields of a record.
    Record(Vec<(SmolStr, Pat)>),
    /// Matches one integer; like all following forms, only in `case`.
    Int(i64),
    /// Matches `true` or `false`.
    Bool(bool),
    /// Matches one string.
    Str(SmolStr),
    /// Matches one token.
    Tok(SmolStr),
    /// Matches `inl p`.
    Inl(Box<Pat>),
    /// Matches `inr p`.
    Inr(Box<Pat>),
    /// Matches a data constructor, by its place among those of its type.
    Constructor(TypeDefId, u32, Box<Pat>),
    /// Matches the empty list.
    Nil,
    /// Matches a list with a first element.
    Cons(Box<Pat>, Box<Pat>),
}

/// An expression with its type and place.
///
/// Equality and order are those of copies: they also compare places and the ids of types.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Expr {
    /// Its form.
    pub kind: ExprKind,
    /// Its type.
    pub ty: TyId,
    /// Its place.
    pub span: Span,
}

/// The components of a message declaration that are values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Component {
    /// `m'base`: the class of its bodies.
    Base,
    /// `m'send`: location, body to instruction.
    Send,
    /// `m''send`: delay in milliseconds, location, body to instruction.
    SendAfter,
    /// `m'broadcast`: locations, body to a bag of instructions.
    Broadcast,
    /// `m''broadcast`: delay in milliseconds, locations, body to a bag of instructions.
    BroadcastAfter,
    /// `m'verify`: the class of its bodies in authentic messages.
    Verify,
    /// `m'sign`: location, body to an authentic instruction.
    Sign,
    /// `m'bsign`: locations, body to a bag of authentic instructions.
    SignAll,
}

impl Component {
    /// The suffix of the component's name after the name of the message.
    pub fn suffix(self) -> &'static str {
        match self {
            Self::Base => "'base",
            Self::Verify => "'verify",
            Self::Send => "'send",
            Self::SendAfter => "''send",
            Self::Broadcast => "'broadcast",
            Self::BroadcastAfter => "''broadcast",
            Self::Sign => "'sign",
            Self::SignAll => "'bsign",
        }
    }
}

/// The built-in functions. All are curried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Builtin {
    /// `+`
    Add,
    /// `-`
    Subtract,
    /// `*`
    Multiply,
    /// `/`, truncating toward zero
    Divide,
    /// `~`
    Negate,
    /// `<`
    Less,
    /// `>`
    Greater,
    /// `<=`
    AtMost,
    /// `>=`
    AtLeast,
    /// `=`
    Equal,
    /// `<>`
    Unequal,
    /// `!`
    Not,
    /// `fst`
    First,
    /// `snd`
    Second,
    /// `inl`
    Inl,
    /// `inr`
    Inr,
    /// `isl`
    IsLeft,
    /// `.`: puts an element before a list
    Cons,
    /// `++`
    Append,
    /// `(op =)`: the decider of the type it has here
    Decider,
    /// `eqof`: the function of a decider
    EqualBy,
    /// `not`, of propositions
    Negation,
    /// `location` of an event
    Location,
    /// `before`: the causal order of events
    Before,
    /// `l-before`: the order of the events of a location
    LocallyBefore,
}

/// The names that a data constructor declares (`types.md` of the manual).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DataFunction {
    /// `C`: builds a value.
    Build,
    /// `is_C`: whether a value was built by it.
    Test,
    /// `get_C`: its argument; a fault if another constructor built the value.
    Get,
}

/// The names that an abstract type declares inside its declaration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AbstractFunction {
    /// `abs_T`
    Abstract,
    /// `rep_T`
    Represent,
}

/// The operations of a `[set]` or `[map]` parameter (`declarations.md` of the manual).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Operation {
    /// `S'member`
    Member,
    /// `S'empty` or `M'empty`
    Empty,
    /// `S'isEmpty` or `M'isEmpty`
    IsEmpty,
    /// `S'singleton`
    Singleton,
    /// `S'add` or `M'add`
    Add,
    /// `S'union`
    Union,
    /// `S'remove` or `M'remove`
    Remove,
    /// `M'eqKey`
    EqualKey,
    /// `M'find`
    Find,
    /// `M'inDom`
    InDomain,
    /// `M'update`
    Update,
}

/// The forms of expression.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExprKind {
    /// A local variable, with the instances of its generic types.
    Local(LocalId, Vec<TyId>),
    /// A top-level definition, with the instances of its generic types.
    Global(DefId, Vec<TyId>),
    /// A value parameter.
    Param(ParamId),
    /// A constant, with the instances of its generic types.
    Constant(ConstantId, Vec<TyId>),
    /// A built-in function.
    Builtin(Builtin),
    /// A component of a message.
    Component(MessageId, Component),
    /// A function of a data type's constructor, with the index of the constructor.
    Data(TypeDefId, u32, DataFunction),
    /// A function of an abstract type; the identity at run time.
    Abstract(TypeDefId, AbstractFunction),
    /// An operation of an implementation of sets or maps.
    Operation(Box<Expr>, Operation),
    /// An integer.
    Int(i64),
    /// A real, as written.
    Real(SmolStr),
    /// A boolean.
    Bool(bool),
    /// `()`
    Unit,
    /// A string.
    Str(SmolStr),
    /// A token.
    Tok(SmolStr),
    /// `::T`: a type as an argument, without effect at run time.
    Type(TyId),
    /// A tuple of two components or more.
    Tuple(Vec<Expr>),
    /// A record: the values of its fields, in the order of its type.
    Record(Vec<Expr>),
    /// `{r with f := a}`: a record with other values in some fields.
    Update(Box<Expr>, Vec<(SmolStr, Expr)>),
    /// `r.f`: a field of a record, or of the content of a signed one.
    Access(Box<Expr>, SmolStr),
    /// The list of the values that a generator takes from a [`Source`](crate::Source).
    Elements(Box<Expr>),
    /// Whether the first operand is structurally equal to an element of the second, a list. It
    /// bounds the quantifier of a proposition, and has no value at run time.
    Member(Box<Expr>, Box<Expr>),
    /// A list.
    List(Vec<Expr>),
    /// A bag.
    Bag(Vec<Expr>),
    /// `xs /~`: a list as a bag.
    ToBag(Box<Expr>),
    /// `n #`, or a `Nat` where an `Int` is needed: the identity at run time.
    ToInt(Box<Expr>),
    /// An application.
    Apply(Box<Expr>, Box<Expr>),
    /// A function.
    Lambda(Box<Pat>, Box<Expr>),
    /// A local definition.
    Let(Box<Pat>, Box<Expr>, Box<Expr>),
    /// A local recursive function, which its value and the body may use.
    LetRec(LocalId, Box<Expr>, Box<Expr>),
    /// A conditional; only the chosen branch is evaluated.
    If(Box<Expr>, Box<Expr>, Box<Expr>),
    /// A choice by patterns; the first match is chosen, and there always is one.
    Case(Box<Expr>, Vec<(Pat, Expr)>),
    /// `f o (X1, …, Xn)`, with `Prior(self)` if it is the last component.
    Compose(Box<Expr>, Vec<Expr>, Option<SelfReference>),
    /// `F O (X1, …, Xn)`: the function gets the bags.
    ComposeBags(Box<Expr>, Vec<Expr>),
    /// `State (i, t1, X1, …)` or `Memory (i, t1, X1, …)`, with its reset if it is volatile.
    State(StateKind, Box<Expr>, Vec<(Expr, Expr)>, Option<Box<Reset>>),
    /// `X || Y`
    Parallel(Box<Expr>, Box<Expr>),
    /// `X @ ls`
    At(Box<Expr>, Box<Expr>),
    /// `X >>= F`; also represents `X >> p >> Y`.
    Delegate(Box<Expr>, Box<Expr>),
    /// `X until Y`
    Until(Box<Expr>, Box<Expr>),
    /// `X ? b`, where `b` is a function of the location.
    Default(Box<Expr>, Box<Expr>),
    /// `X ?? Y`
    Otherwise(Box<Expr>, Box<Expr>),
    /// `Once(X)`, `Prior(X)`, `Skip(X)`, `Output(f)` or `OnLoc(F)`
    Form(ClassForm, Box<Expr>),
    /// `Null`
    Null,
    /// `Local(X, l, h)`
    Simulated(Box<Expr>, Box<Expr>, Box<Expr>),
    /// The function that `classrec F p = X || Y >>= F` defines: `p`, `X` and `Y`.
    ClassRec(Box<Pat>, Box<Expr>, Box<Expr>),
    /// `MSG(hdr, e)`: a message with a declared header.
    Msg(MessageId, Box<Expr>),
    /// `wait(t, e)`: `e`, `t` seconds later.
    Wait(Box<Expr>, Box<Expr>),
    /// `any(e)`: an unfinished part of any type, which cannot run.
    Any(Box<Expr>),
    /// A `Bool` as the proposition that it is true.
    Holds(Box<Expr>),
    /// A connective of booleans or of propositions.
    Logic(Connective, Box<Expr>, Box<Expr>),
    /// `forall x y : T. P` or `exists …`
    Quantified(Quantifier, Vec<LocalId>, Box<Expr>),
    /// `c observes v @ e`
    Observes(Box<Expr>, Box<Expr>, Box<Expr>),
    /// An expression with an error that has been reported.
    Error,
}

/// `Prior(self)` as the last component of a composition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SelfReference {
    /// The value before the first one: a function from the location to a bag.
    pub default: Option<Box<Expr>>,
    /// Its place.
    pub span: Span,
}

/// The effect of a restart on a volatile state. It precedes the event, so the transitions and the
/// `Memory` get its result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reset {
    /// The base class of the input for a restart.
    pub restart: Expr,
    /// The volatile fields; `None` if the whole state is volatile.
    pub fields: Option<Vec<SmolStr>>,
    /// The function of the location and the state that gives these parts their first values.
    pub function: Expr,
    /// Whether the layout of stored states counts the reset as one more transition. It does unless
    /// the class of a transition reads the restart. Data folders depend on this rule.
    pub counts_in_layout: bool,
}

impl Reset {
    /// The input for a restart.
    ///
    /// # Panics
    /// If [`Self::restart`] is no base class.
    pub fn message(&self) -> MessageId {
        let ExprKind::Component(id, _) = self.restart.kind else { panic!("it is a base class") };
        id
    }
}

/// The name that `letrec` gives a function.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FunctionName {
    /// That of a definition.
    Global(DefId),
    /// That of a local function.
    Local(LocalId),
}

impl FunctionName {
    /// Whether an expression is this name.
    pub fn is(self, expr: &Expr) -> bool {
        match expr.kind {
            ExprKind::Global(id, _) => self == Self::Global(id),
            ExprKind::Local(id, _) => self == Self::Local(id),
            _ => false,
        }
    }

    /// Whether this name occurs in an expression. A `letrec` is recursive only if its name occurs
    /// in its function; otherwise it means the same as a `let`.
    pub fn occurs_in(self, expr: &Expr) -> bool {
        let mut found = self.is(expr);
        expr.each_child(&mut |child| found = found || self.occurs_in(child));
        found
    }
}
