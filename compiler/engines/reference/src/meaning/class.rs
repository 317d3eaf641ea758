//! The denotation of an event class.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};

use evc_base::Span;
use evc_hir::{Expr, MessageId, StateKind};
use evc_runtime::Loc;

use super::{Closure, Env, Meaning};

/// An event class.
#[derive(Debug)]
pub(crate) struct Class {
    /// A number that is unique to this class.
    pub id: u32,
    pub form: Form,
    /// The values of the free variables of its expressions.
    pub env: Env,
    pub span: Span,
    /// The messages whose base classes it contains, computed on first use.
    pub heard: OnceLock<Vec<MessageId>>,
}

/// A class that is a part of another class.
pub(crate) type Part = Arc<Class>;

/// The forms of class.
#[derive(Debug)]
pub(crate) enum Form {
    /// `m'base`
    Base(MessageId),
    /// `m'verify`
    Verify(MessageId),
    /// `f o (X1, …, Xn)`
    Compose(Arc<Expr>, Vec<Part>),
    /// `f o (X1, …, Xn, Prior(self)?init)`, where `init` may be left out.
    Feedback(Arc<Expr>, Vec<Part>, Option<Arc<Expr>>),
    /// `F O (X1, …, Xn)`
    ComposeBags(Arc<Expr>, Vec<Part>),
    /// `State (i, t1, X1, …)` or `Memory (i, t1, X1, …)`
    State(StateKind, State),
    /// `X || Y`
    Parallel(Part, Part),
    /// `X @ ls`
    At(There, Arc<Expr>),
    /// `X >>= F`
    Delegate(Part, Arc<Expr>),
    /// `F v` for `classrec F p = X || Y >>= F`
    Recursive(Arc<Closure>, Meaning),
    /// `X until Y`
    Until(Part, Part),
    /// `Once(X)`
    Once(Part),
    /// `Prior(X)`
    Prior(Part),
    /// `Skip(X)`
    Skip(Part),
    /// `X ? b`
    Default(Part, Arc<Expr>),
    /// `X ?? Y`
    Otherwise(Part, Part),
    /// `Output(f)`
    Output(Arc<Expr>),
    /// `OnLoc(F)`
    OnLoc(OnLoc),
    /// `Local(X, l, h)`
    Simulated(There, Arc<Expr>, Arc<Expr>),
    /// `Null`
    Null,
}

/// The parts of a `State` or `Memory`: `i`, and the pairs `tk`, `Xk`.
#[derive(Debug)]
pub(crate) struct State {
    pub init: Arc<Expr>,
    pub pairs: Vec<(Arc<Expr>, Part)>,
    /// For a volatile state, the input message that signals a restart, and the function `r` that
    /// resets the state.
    pub reset: Option<(MessageId, Arc<Expr>)>,
}

/// The class `X` inside `X @ ls` or `Local(X, l, h)`. It is created lazily, only where it runs.
#[derive(Debug)]
pub(crate) struct There {
    pub class: Arc<Expr>,
    pub made: OnceLock<Part>,
}

/// The function `F` of an `OnLoc(F)`, with the cached class that it returns for each location.
#[derive(Debug)]
pub(crate) struct OnLoc {
    pub function: Arc<Expr>,
    pub at: Mutex<BTreeMap<Loc, Part>>,
}
