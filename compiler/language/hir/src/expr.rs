//! Expressions and patterns, with their types and source locations.

use evc_base::Span;
use evc_syntax::ast::{ClassForm, Quantifier, StateKind};
use smol_str::SmolStr;

use crate::connective::Connective;
use crate::ids::{ConstantId, DefId, LocalId, MessageId, ParamId};
use crate::ty::{TyId, TypeDefId};

/// A pattern with its type and source location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pat {
    /// Its form.
    pub kind: PatKind,
    /// The type of the values that it matches.
    pub ty: TyId,
    /// Its source location.
    pub span: Span,
}

/// The forms of pattern.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PatKind {
    /// Matches anything.
    Wild,
    /// Binds the matched value to a variable.
    Var(LocalId),
    /// Matches `()`.
    Unit,
    /// Destructures a product. The last pattern matches all remaining components.
    Tuple(Vec<Pat>),
    /// Destructures some fields of a record.
    Record(Vec<(SmolStr, Pat)>),
    /// Matches one integer. This form and all following forms occur only in `case`.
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
    /// Matches a data constructor, identified by its type and its index in that type.
    Constructor(TypeDefId, u32, Box<Pat>),
    /// Matches the empty list.
    Nil,
    /// Matches the head and the tail of a non-empty list.
    Cons(Box<Pat>, Box<Pat>),
}

/// An expression with its type and source location.
///
/// Equality and order also compare source locations and type ids, so only exact copies are equal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Expr {
    /// Its form.
    pub kind: ExprKind,
    /// Its type.
    pub ty: TyId,
    /// Its source location.
    pub span: Span,
}

/// The values that a message declaration introduces, such as `m'base` and `m'send`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Component {
    /// `m'base`: the class of its bodies.
    Base,
    /// `m'send`: builds a send instruction from a location and a body.
    Send,
    /// `m''send`: builds a send instruction from a delay in milliseconds, a location and a body.
    SendAfter,
    /// `m'broadcast`: builds a bag of send instructions from locations and a body.
    Broadcast,
    /// `m''broadcast`: builds a bag of send instructions from a delay in milliseconds, locations
    /// and a body.
    BroadcastAfter,
    /// `m'verify`: the class of its bodies in authentic messages.
    Verify,
    /// `m'sign`: builds an authentic send instruction from a location and a body.
    Sign,
    /// `m'bsign`: builds a bag of authentic send instructions from locations and a body.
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
    /// `(op =)`: the equality decider for the type at which it is used
    Decider,
    /// `eqof`: the equality function of a decider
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
    /// `is_C`: tests whether `C` built a value.
    Test,
    /// `get_C`: returns the argument of `C`, and fails at run time if another constructor built the
    /// value.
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
///
/// The macros after this type name groups of forms. A new form breaks every exhaustive `match`,
/// unless it joins a group. So check each use of a group before you add a form to it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExprKind {
    /// A local variable, with the type arguments for its generic variables.
    Local(LocalId, Vec<TyId>),
    /// A top-level definition, with the type arguments for its generic variables.
    Global(DefId, Vec<TyId>),
    /// A value parameter.
    Param(ParamId),
    /// A constant, with the type arguments for its generic variables.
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
    /// `{r with f := a}`: a copy of a record with new values in some fields.
    Update(Box<Expr>, Vec<(SmolStr, Expr)>),
    /// `r.f`: a field of a record or of a signed record.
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
    /// A local recursive function, which is in scope in its own value and in the body.
    LetRec(LocalId, Box<Expr>, Box<Expr>),
    /// A conditional; only the chosen branch is evaluated.
    If(Box<Expr>, Box<Expr>, Box<Expr>),
    /// A `case` expression. The first arm that matches is chosen, and the arms are exhaustive.
    Case(Box<Expr>, Vec<(Pat, Expr)>),
    /// `f o (X1, …, Xn)`, with `Prior(self)` if it is the last component.
    Compose(Box<Expr>, Vec<Expr>, Option<SelfReference>),
    /// `F O (X1, …, Xn)`: the function receives the whole bag of each class.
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

/// Expands to a pattern for a literal: `()`, a boolean, a number, a string or a token. Its value is
/// in the expression itself.
#[macro_export]
macro_rules! literal {
    () => {
        $crate::ExprKind::Int(_)
            | $crate::ExprKind::Real(_)
            | $crate::ExprKind::Bool(_)
            | $crate::ExprKind::Unit
            | $crate::ExprKind::Str(_)
            | $crate::ExprKind::Tok(_)
    };
}

/// Expands to a pattern for a name that is built in or comes from a top-level declaration. It has
/// no subexpressions, and its meaning depends on no local variable.
#[macro_export]
macro_rules! global_name {
    () => {
        $crate::ExprKind::Global(..)
            | $crate::ExprKind::Param(_)
            | $crate::ExprKind::Constant(..)
            | $crate::ExprKind::Builtin(_)
            | $crate::ExprKind::Component(..)
            | $crate::ExprKind::Data(..)
            | $crate::ExprKind::Abstract(..)
    };
}

/// Expands to a pattern for a tuple, a record, a list or a bag that is written part by part. Its
/// value consists of the values of its subexpressions.
#[macro_export]
macro_rules! aggregate {
    () => {
        $crate::ExprKind::Tuple(_)
            | $crate::ExprKind::Record(_)
            | $crate::ExprKind::List(_)
            | $crate::ExprKind::Bag(_)
    };
}

/// Expands to a pattern for a conversion, which presents the contents of its only operand as a
/// list, a bag or an `Int`.
#[macro_export]
macro_rules! conversion {
    () => {
        $crate::ExprKind::Elements(_) | $crate::ExprKind::ToBag(_) | $crate::ExprKind::ToInt(_)
    };
}

/// Expands to a pattern for a combinator of event classes, including `Null`. Its value is always a
/// class. A base class is a name instead, and `classrec` defines a function.
#[macro_export]
macro_rules! class_combinator {
    () => {
        $crate::ExprKind::Compose(..)
            | $crate::ExprKind::ComposeBags(..)
            | $crate::ExprKind::State(..)
            | $crate::ExprKind::Parallel(..)
            | $crate::ExprKind::At(..)
            | $crate::ExprKind::Delegate(..)
            | $crate::ExprKind::Until(..)
            | $crate::ExprKind::Default(..)
            | $crate::ExprKind::Otherwise(..)
            | $crate::ExprKind::Form(..)
            | $crate::ExprKind::Null
            | $crate::ExprKind::Simulated(..)
    };
}

/// Expands to a pattern for a form from which propositions are built: a boolean as a proposition, a
/// connective, a quantifier or an observation. A connective may also join booleans.
#[macro_export]
macro_rules! logical_form {
    () => {
        $crate::ExprKind::Holds(_)
            | $crate::ExprKind::Logic(..)
            | $crate::ExprKind::Quantified(..)
            | $crate::ExprKind::Observes(..)
    };
}

/// `Prior(self)` as the last component of a composition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SelfReference {
    /// The value before the first one: a function from the location to a bag.
    pub default: Option<Box<Expr>>,
    /// Its source location.
    pub span: Span,
}

/// The effect of a restart on a volatile state. The reset precedes the event, so the transitions
/// and the `Memory` see the state after the reset.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reset {
    /// The base class of the input for a restart.
    pub restart: Expr,
    /// The volatile fields; `None` if the whole state is volatile.
    pub fields: Option<Vec<SmolStr>>,
    /// The function that takes the location and the state, and resets the volatile parts to their
    /// initial values.
    pub function: Expr,
    /// Whether the layout of stored states counts the reset as an extra transition. This is true
    /// unless the class of a transition reads the restart. Existing data directories depend on this
    /// rule.
    pub counts_in_layout: bool,
}

impl Reset {
    /// Returns the input message that signals a restart.
    ///
    /// # Panics
    /// If [`Self::restart`] is not a base class.
    pub fn restart_message(&self) -> MessageId {
        let ExprKind::Component(id, _) = self.restart.kind else { panic!("it is a base class") };
        id
    }
}

/// The name that `letrec` gives a function.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FunctionName {
    /// The name of a top-level definition.
    Global(DefId),
    /// The name of a local function.
    Local(LocalId),
}

impl FunctionName {
    /// Returns whether `expr` is a reference to this function.
    pub fn is_named_by(self, expr: &Expr) -> bool {
        match expr.kind {
            ExprKind::Global(id, _) => self == Self::Global(id),
            ExprKind::Local(id, _) => self == Self::Local(id),
            _ => false,
        }
    }

    /// Returns whether this name occurs in `expr`. A `letrec` is recursive only if its name occurs
    /// in its function; otherwise it means the same as a `let`.
    pub fn occurs_in(self, expr: &Expr) -> bool {
        let mut found = self.is_named_by(expr);
        expr.for_each_child(&mut |child| found = found || self.occurs_in(child));
        found
    }
}
