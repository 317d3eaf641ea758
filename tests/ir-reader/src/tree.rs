//! The syntax tree: unresolved names and untyped expressions.

use evc_base::Span;
use smol_str::SmolStr;

use evc_ir::expr::{ExprKind, FoldKind};
use evc_ir::system::{Direction, TypeKind};
use evc_ir::text::context::Form;
use evc_ir::ty::Ty;

/// A name.
#[derive(Clone, Debug)]
pub(super) struct Name {
    pub text: SmolStr,
    /// Distinguishes locals with the same name; 0 if no number is written.
    pub number: u32,
    /// Whether it is quoted, and so not a keyword.
    pub quoted: bool,
    pub span: Span,
}

/// A pattern.
#[derive(Clone, Debug)]
pub(super) enum Pat {
    Wild,
    Local(Name),
    Tuple(Vec<Pat>, Span),
}

/// A pattern for one alternative of a type.
#[derive(Clone, Debug)]
pub(super) struct Shape {
    pub kind: ShapeKind,
    pub span: Span,
}

/// The alternative.
#[derive(Clone, Debug)]
pub(super) enum ShapeKind {
    Inl(Pat),
    Inr(Pat),
    Nil,
    Cons(Pat, Pat),
    Data(Name, Pat),
}

/// An expression.
#[derive(Clone, Debug)]
pub(super) struct Node {
    pub kind: Kind,
    pub span: Span,
    /// The height of the tree below it, in expressions.
    pub height: usize,
}

/// The forms of expression.
#[derive(Clone, Debug)]
pub(super) enum Kind {
    /// An expression that needs no context, with its type.
    Leaf(ExprKind, Ty),
    /// A local, state variable or parameter.
    Name(Name),
    Lazy(Name),
    Param(Name),
    After(Name),
    Childless(Name),
    Form(Form, Vec<Node>),
    /// A name with an argument: a constructor, or a function value.
    Applied(Name, Box<Node>),
    /// A library function or a function of the system.
    Invoke(Name, Vec<Node>),
    Message(Name, Box<Node>, bool),
    Let(Pat, Box<Node>, Box<Node>),
    Case(Box<Node>, Vec<(Shape, Node)>),
    Each(Pat, Box<Node>, Box<Node>),
    Fold(Box<Fold>),
    Lambda(Pat, Box<Node>),
    /// A field of a record.
    Field(Box<Node>, Name),
    /// An expression with its type.
    Typed(Box<Node>, Ty),
}

/// A fold.
#[derive(Clone, Debug)]
pub(super) struct Fold {
    pub kind: FoldKind,
    pub state: Pat,
    pub start: Node,
    pub element: Pat,
    pub tail: Pat,
    pub list: Node,
    pub step: Node,
}

impl Kind {
    /// The direct parts of the expression.
    pub fn parts(&self) -> Vec<&Node> {
        match self {
            Self::Leaf(..)
            | Self::Name(_)
            | Self::Lazy(_)
            | Self::Param(_)
            | Self::After(_)
            | Self::Childless(_) => Vec::new(),
            Self::Form(_, parts) | Self::Invoke(_, parts) => parts.iter().collect(),
            Self::Applied(_, part)
            | Self::Message(_, part, _)
            | Self::Lambda(_, part)
            | Self::Field(part, _)
            | Self::Typed(part, _) => vec![part],
            Self::Let(_, a, b) | Self::Each(_, a, b) => vec![a, b],
            Self::Case(value, arms) => {
                std::iter::once(&**value).chain(arms.iter().map(|(_, arm)| arm)).collect()
            }
            Self::Fold(fold) => vec![&fold.start, &fold.list, &fold.step],
        }
    }
}

/// A statement.
#[derive(Clone, Debug)]
pub(super) struct Stmt {
    pub kind: StmtKind,
    pub span: Span,
}

/// The forms of statement.
#[derive(Clone, Debug)]
pub(super) enum StmtKind {
    Let(Pat, Node),
    If(Node, Vec<Stmt>, Vec<Stmt>),
    Case(Node, Vec<(Shape, Vec<Stmt>)>),
    For(Pat, Node, Vec<Stmt>),
    Set(Name, Node),
    Send { signed: bool, message: Name, body: Node, to: Node, delay: Option<Node> },
    Perform(Node),
    Yield(Node),
    Spawn { machine: Name, args: Vec<Node>, at: Option<Node>, group: Name },
    Step { group: Name, message: Option<Node>, into: Option<(Name, Option<Ty>)> },
    Stop,
}

/// A whole text.
#[derive(Clone, Debug, Default)]
pub(super) struct File {
    pub name: SmolStr,
    pub file: SmolStr,
    /// The machine that is installed at locations, if it is not the first.
    pub root: Option<Name>,
    pub types: Vec<(Name, TypeKind)>,
    pub params: Vec<(Name, Ty)>,
    pub messages: Vec<Message>,
    pub functions: Vec<Function>,
    pub machines: Vec<Machine>,
    /// The types that the text refers to.
    pub named: Vec<Name>,
}

/// The declaration of a message.
#[derive(Clone, Debug)]
pub(super) struct Message {
    pub name: Name,
    pub direction: Direction,
    pub has_range: bool,
    pub is_deadline: bool,
    pub header: Header,
    pub ty: Ty,
}

/// A header.
#[derive(Clone, Debug)]
pub(super) enum Header {
    Literal(Vec<SmolStr>),
    Computed(Node),
}

/// A function.
#[derive(Clone, Debug)]
pub(super) struct Function {
    pub name: Name,
    pub params: Vec<(Name, Ty)>,
    pub result: Ty,
    /// `None` if it has an error.
    pub body: Option<Node>,
}

/// A machine.
#[derive(Clone, Debug)]
pub(super) struct Machine {
    pub name: Name,
    pub yields: Option<Ty>,
    pub placement: Node,
    /// Its arguments, then its other variables.
    pub vars: Vec<Var>,
    pub groups: Vec<(Name, Vec<Name>)>,
    pub actions: Vec<Action>,
    pub frames: Vec<Frame>,
}

/// A state variable.
#[derive(Clone, Debug)]
pub(super) struct Var {
    pub name: Name,
    pub ty: Ty,
    pub fields: Vec<SmolStr>,
    pub init: Option<Node>,
}

/// The trigger of an action.
#[derive(Clone, Debug)]
pub(super) enum Trigger {
    Receive(Name, Pat),
    Other,
    Offer,
}

/// An action.
#[derive(Clone, Debug)]
pub(super) struct Action {
    pub trigger: Trigger,
    pub guard: Option<Node>,
    pub key: Vec<(Name, Node)>,
    /// `None` if it has an error.
    pub body: Option<Vec<Stmt>>,
}

/// A frame condition.
#[derive(Clone, Debug)]
pub(super) struct Frame {
    /// The triggers of the only actions that may do it, without their patterns.
    pub only: Vec<Trigger>,
    /// Whether it says which actions send a message, rather than which affect a variable.
    pub sends: bool,
    /// The variable or message.
    pub what: Name,
    pub span: Span,
}
