//! The typed, resolved tree.
//!
//! Names are resolved to ids, operators are applications, functions of several arguments are nested
//! lambdas, and every expression has its type in [`Hir::types`]. Syntactic sugar is gone. Event
//! classes are still there, because the reference evaluator reads their equations from this tree.

mod connective;
mod expr;
mod generics;
mod ids;
mod library;
pub mod meaning;
pub mod normal;
pub mod scope;
mod selection;
pub mod semantics;
mod source;
pub mod ty;
pub mod valueless;
mod walk;

use std::collections::BTreeSet;

use evc_base::Span;
pub use evc_syntax::ast::{ClassForm, Direction, Fairness, PropertyKind, Quantifier, StateKind};
use smol_str::SmolStr;

pub use crate::connective::{Connective, Spelling};
pub use crate::expr::{
    AbstractFunction, Builtin, Component, DataFunction, Expr, ExprKind, FunctionName, Operation,
    Pat, PatKind, Reset, SelfReference,
};
pub use crate::ids::{ConstantId, DefId, IncludeId, LocalId, MessageId, ParamId, PropertyId};
pub use crate::library::LibraryType;
pub use crate::selection::Selection;
pub use crate::source::Source;
pub use crate::ty::TypeDefId;
use crate::ty::{Con, Record, Scheme, TyId, Types, View};
pub use crate::walk::BinderRef;

/// A whole specification, with all that it includes.
///
/// Declarations of included specifications are in the same lists as the specification's own: value
/// parameters have become definitions of their arguments, type parameters are replaced by their
/// arguments, and messages with equal headers are shared.
#[derive(Clone, Debug, Default)]
pub struct Hir {
    /// The name after `specification`.
    pub name: Option<SmolStr>,
    /// All types.
    pub types: Types,
    /// The value parameters.
    pub params: Vec<Param>,
    /// The declared types.
    pub type_defs: Vec<TypeDef>,
    /// The abbreviations of types, in order: first those of the library.
    pub abbreviations: Vec<Abbreviation>,
    /// The constants: those of the library are its primitives, which engines know by name; others
    /// have no value.
    pub constants: Vec<Constant>,
    /// The messages.
    pub messages: Vec<Message>,
    /// The top-level definitions, in order: first those of the library.
    pub defs: Vec<Def>,
    /// How many of the definitions belong to the library.
    pub library: usize,
    /// Every local variable of every definition.
    pub locals: Vec<Local>,
    /// The included specifications, in the order of the declarations.
    pub includes: Vec<Include>,
    /// The properties, in order.
    pub properties: Vec<Property>,
    /// The propositions named by `guarantee`, in order.
    pub guarantees: Vec<Guarantee>,
    /// The propositions named by `assume`, in order.
    pub assumptions: Vec<Expr>,
    /// The predicates of all subset types `{x : T | P}`, which have no effect at run time.
    pub predicates: Vec<Expr>,
    /// The main class.
    pub main: Option<Expr>,
    /// When actions may happen, in order.
    pub enables: Vec<Enable>,
    /// How parts get their values from another version, in order.
    pub carries: Vec<Carry>,
    /// The specifications that this one refines, in order.
    pub refinements: Vec<Refinement>,
    /// The meaning of every name in the texts of the specification and its includes, in no
    /// particular order. Engines do not need it; editors do.
    pub uses: Vec<Use>,
}

impl Hir {
    /// Whether an `enable` says when an action may happen.
    pub fn is_enabled(&self, action: MessageId) -> bool {
        self.enables.iter().any(|enable| enable.action == action)
    }

    /// Whether an `enable` of the action has a range, `after t..u`.
    pub fn has_range(&self, action: MessageId) -> bool {
        self.enables.iter().any(|enable| enable.action == action && enable.after.len() > 1)
    }

    /// Whether an action is a deadline: its only `enable` has `within`.
    pub fn is_deadline(&self, action: MessageId) -> bool {
        self.enables.iter().any(|enable| enable.action == action && enable.is_deadline)
    }

    /// Whether any action is a deadline.
    pub fn has_deadlines(&self) -> bool {
        self.enables.iter().any(|enable| enable.is_deadline)
    }

    /// Whether `Local` occurs in the main class or in a definition.
    pub fn has_local(&self) -> bool {
        let mut found = false;
        for expr in self.defs.iter().skip(self.library).map(|def| &def.body).chain(&self.main) {
            expr.each(&mut |part| found |= matches!(part.kind, ExprKind::Simulated(..)));
        }
        found
    }

    /// Which type of the library a type is, with its arguments.
    pub fn library_type(&self, ty: TyId) -> Option<(LibraryType, &[TyId])> {
        let View::Con(Con::Named(id, _), args) = self.types.view(ty) else { return None };
        let TypeDefKind::Constant { library, .. } = self.type_defs.get(id.0 as usize)?.kind else {
            return None;
        };
        Some((library?, args))
    }

    /// The fields that a dot can select from a value of a type: those of a record, or of the
    /// content of a signed record.
    pub fn fields(&self, ty: TyId) -> Option<Record<'_>> {
        match self.library_type(ty) {
            Some((LibraryType::Signed, [content])) => self.types.record(*content),
            _ => self.types.record(ty),
        }
    }

    /// The place of a field among the [fields](Self::fields) of a type.
    ///
    /// # Panics
    /// If the type has no such field: a tree without errors uses only fields that exist.
    pub fn position(&self, ty: TyId, field: &str) -> usize {
        let position = self.fields(ty).and_then(|record| record.position(field));
        position.expect("the type checker accepts only fields that exist")
    }

    /// The value of a field, given one value for each field of the record type `ty`.
    ///
    /// # Panics
    /// If there is none.
    pub fn field<'v, T>(&self, ty: TyId, field: &str, values: &'v [T]) -> &'v T {
        values.get(self.position(ty, field)).expect("a record has a value for each field")
    }

    /// Like [`Self::field`], but mutable.
    ///
    /// # Panics
    /// If there is none.
    pub fn field_mut<'v, T>(&self, ty: TyId, field: &str, values: &'v mut [T]) -> &'v mut T {
        values.get_mut(self.position(ty, field)).expect("a record has a value for each field")
    }

    /// The definitions that some expressions use, directly or indirectly.
    pub fn definitions_in<'h>(
        &'h self,
        exprs: impl IntoIterator<Item = &'h Expr>,
    ) -> BTreeSet<DefId> {
        let mut found = BTreeSet::new();
        let mut left: Vec<&Expr> = exprs.into_iter().collect();
        while let Some(expr) = left.pop() {
            expr.each(&mut |part| {
                if let ExprKind::Global(id, _) = part.kind
                    && found.insert(id)
                {
                    left.push(&self[id].body);
                }
            });
        }
        found
    }

    /// The names of the parameters, and then those of the type parameters.
    pub fn parameter_names(&self) -> Vec<&str> {
        let defs = self.type_defs.iter();
        let types = defs.filter(|def| matches!(def.kind, TypeDefKind::Parameter { .. }));
        let values = self.params.iter().map(|param| param.name.as_str());
        values.chain(types.map(|def| def.name.as_str())).collect()
    }
}

/// An occurrence of a name in a text, including its declaration.
#[derive(Clone, Copy, Debug)]
pub struct Use {
    /// Its place.
    pub span: Span,
    /// The declaration that it refers to.
    pub referent: Referent,
    /// Its declaration, if it is in a text.
    pub place: Option<Span>,
    /// Its type here, if it is a value.
    pub ty: Option<TyId>,
}

/// The meaning of a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Referent {
    /// A local variable.
    Local(LocalId),
    /// A top-level definition.
    Def(DefId),
    /// A value parameter.
    Param(ParamId),
    /// A constant.
    Constant(ConstantId),
    /// An overloaded constant.
    Overloaded,
    /// A message or one of its components.
    Message(MessageId, Option<Component>),
    /// A function of a data type's constructor.
    Constructor(DataFunction),
    /// An operation of a `[set]` or `[map]` parameter.
    Operation,
    /// A type, or a function of an abstract type.
    Type,
    /// A parameter of an included text, where it gets its argument.
    Argument,
    /// A field of a record.
    Field,
    /// A property.
    Property,
    /// An included text.
    Include,
    /// A name that the language defines.
    Builtin,
    /// A name whose declaration has an error, or follows later.
    Unread,
}

macro_rules! declarations {
    ($($id:ident => $field:ident: $item:ty;)*) => {$(
        impl std::ops::Index<$id> for Hir {
            type Output = $item;

            fn index(&self, id: $id) -> &$item {
                self.$field.get(id.0 as usize).expect("an id comes from its own tree")
            }
        }
    )*};
}

declarations! {
    ParamId => params: Param;
    ConstantId => constants: Constant;
    MessageId => messages: Message;
    DefId => defs: Def;
    LocalId => locals: Local;
    IncludeId => includes: Include;
    PropertyId => properties: Property;
    TypeDefId => type_defs: TypeDef;
}

/// A value parameter.
#[derive(Clone, Debug)]
pub struct Param {
    /// Its name.
    pub name: SmolStr,
    /// Its type, without variables.
    pub ty: TyId,
    /// The proposition after `|`, which may mention the parameter; it has no effect at run time.
    pub constraint: Option<Expr>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

/// `type T = U`. Types do not mention abbreviations, but each use of one without variables is the
/// same node of [`Types`].
#[derive(Clone, Debug)]
pub struct Abbreviation {
    /// Its name.
    pub name: SmolStr,
    /// The type that it stands for.
    pub scheme: Scheme,
    /// The `include` of its text, if it is in an included one.
    pub include: Option<IncludeId>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

/// A declared type.
#[derive(Clone, Debug)]
pub struct TypeDef {
    /// Its name.
    pub name: SmolStr,
    /// How many types it takes.
    pub arity: usize,
    /// Its kind.
    pub kind: TypeDefKind,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

/// The kind of a declared type.
#[derive(Clone, Debug)]
pub enum TypeDefKind {
    /// `parameter T : Type`, possibly with the decider that `=` uses.
    Parameter {
        /// The parameter with the decider; without one, the type has no equality.
        decider: Option<ParamId>,
    },
    /// `constant T : Type`, possibly with a decider.
    Constant {
        /// The constant that decides its equality.
        decider: Option<ConstantId>,
        /// Which type of the library it is.
        library: Option<LibraryType>,
    },
    /// `data D = C1 of T1 | …`; it has no equality.
    Data(Vec<Constructor>),
    /// `abstype T = U with …`: `U` as another type, which has no equality.
    Abstract(TyId),
    /// `S'set` of `[set] S : T`: the sets of the implementation, without equality.
    Set {
        /// The implementation, of type `T set-sig`.
        implementation: Box<Expr>,
    },
    /// `M'map` of `[map] M : K, V`: the maps of the implementation, without equality.
    Map {
        /// The implementation, of type `(K, V) map-sig`.
        implementation: Box<Expr>,
    },
    /// A type whose declaration is being read.
    Unread,
}

/// A constructor of a data type.
#[derive(Clone, Debug)]
pub struct Constructor {
    /// Its name.
    pub name: SmolStr,
    /// The type of its argument.
    pub ty: TyId,
    /// Whether it is declared without `of`. Its argument is then `()`, which a text may leave out.
    pub is_constant: bool,
    /// Where its name is declared.
    pub span: Span,
}

/// A constant: a name with a type and, if it is in the library, a value that engines implement.
#[derive(Clone, Debug)]
pub struct Constant {
    /// Its name; for an overloaded constant the name of the chosen alternative.
    pub name: SmolStr,
    /// Its type.
    pub scheme: Scheme,
    /// Whether the library declares it.
    pub library: bool,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

/// A message declaration.
#[derive(Clone, Debug)]
pub struct Message {
    /// Its name.
    pub name: SmolStr,
    /// Its direction in the whole system: a message that one specification sends and another
    /// receives is internal.
    pub direction: Direction,
    /// The texts that declare it as an input. `None` is the specification itself.
    pub input_of: Vec<Option<IncludeId>>,
    /// Its header.
    pub header: Header,
    /// Its fairness, if it is an action that has to happen in the end.
    pub fairness: Option<Fairness>,
    /// The type of its body.
    pub ty: TyId,
    /// The first include that declares it, if it is not the specification itself.
    pub include: Option<IncludeId>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

impl Message {
    /// The header of the input that a node receives when it has restarted with its state.
    pub const RESTARTED: [&str; 2] = ["evc", "restarted"];

    /// Whether it is an action that eventually happens if it stays enabled. A strongly fair one
    /// does, too.
    pub fn is_fair(&self) -> bool {
        self.fairness.is_some()
    }
}

/// `enable a after t from X`: the action `a` may happen with each value that `X` has.
///
/// Its meaning is an axiom: if `a'base` observes `v` at an event, then one of the classes that
/// enable `a` observes `v` at that event. These classes depend only on earlier events.
#[derive(Clone, Debug)]
pub struct Enable {
    /// The action.
    pub action: MessageId,
    /// The class of the values with which it may happen, of type `T Class` for `action a : T`.
    pub class: Expr,
    /// The paces in milliseconds, each an `Int`: none, one, or both ends of `after t..u`. Each
    /// value is offered once for each pace.
    pub after: Vec<Expr>,
    /// Whether its one pace follows `within`: the action may be early, but is never late.
    pub is_deadline: bool,
    /// The class as formatted evml text.
    pub text: String,
    /// The include that declares it, if it is not the specification itself.
    pub include: Option<IncludeId>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where it names the action.
    pub span: Span,
}

/// `carry X from Old by f`: if the old version has no part for the state of `X`, this state is
/// `f slf old`, where `old` is the value of that version's part `Old`.
#[derive(Clone, Debug)]
pub struct Carry {
    /// The class whose state gets a value.
    pub part: Expr,
    /// The name of the old part.
    pub from: String,
    /// The function, of type `Loc -> A -> B` for a class of type `B Class`.
    pub by: Option<Expr>,
    /// The include that declares it, if it is not the specification itself.
    pub include: Option<IncludeId>,
}

impl Carry {
    /// The expressions in it.
    pub fn exprs(&self) -> impl Iterator<Item = &Expr> {
        std::iter::once(&self.part).chain(&self.by)
    }
}

/// `refines F where … with a from X and b from Y`: each run of this specification is a run of `F`.
///
/// `F` is one process. It takes no step but the actions named here. Consider the events of a run
/// of this specification, of all locations, in the order of the run. At each event, the steps are
/// taken in the order written: for each value `v` that the class of a step produces at that event,
/// in the order of the bag, the action happens in `F` with the value `v`. Where no class produces,
/// `F` does not change.
///
/// The claim is that each of these actions is enabled in `F` directly before it happens: one of the
/// classes in [`Hir::enables`] of [`Self::spec`] observes `v` at the next event of `F`.
///
/// If one of the steps is the receipt of a message, `F` is distributed: it has a process wherever
/// its main class puts one, and an event at a location takes the steps at that location of `F`. An
/// input can be received at any time. An internal message can be received with the value `v`, any
/// number of times, if a process of `F` has sent it to that location with that value before.
#[derive(Clone, Debug)]
pub struct Refinement {
    /// The name of `F`.
    pub name: SmolStr,
    /// `F`, a whole specification with messages, definitions and a main class of its own. It has
    /// the value parameters of this specification, with the same ids, and gets the same values for
    /// them; its own parameters are defined by the arguments after `where`. Types have the same
    /// ids as in this specification. It contains no claims: those of `F` are judged for `F` alone.
    pub spec: Box<Hir>,
    /// The arguments after `where`, as expressions of this specification. Engines need only
    /// [`Self::spec`], which contains them.
    pub args: Vec<Expr>,
    /// The steps of `F`, in the order written.
    pub steps: Vec<Step>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where it names `F`.
    pub span: Span,
}

impl Refinement {
    /// Whether `F` has several processes, which send messages to each other.
    pub fn is_distributed(&self) -> bool {
        self.steps.iter().any(|step| self.spec[step.action].direction != Direction::Action)
    }
}

/// `a from X` in a [`Refinement`].
#[derive(Clone, Debug)]
pub struct Step {
    /// The action, or the message that is received. It belongs to the refined specification.
    pub action: MessageId,
    /// The class of the values with which the action happens. It belongs to this specification.
    pub class: Expr,
    /// The class as formatted evml text.
    pub text: String,
    /// Where it names the action.
    pub span: Span,
}

/// The header of a message: a list of tokens.
#[derive(Clone, Debug)]
pub enum Header {
    /// Tokens that are literal in the text.
    Literal(Vec<SmolStr>),
    /// An expression of type `Tok List` over the parameters.
    Computed(Box<Expr>),
}

impl Header {
    /// The tokens, if they are literal.
    pub fn literal(&self) -> Option<&[SmolStr]> {
        match self {
            Self::Literal(tokens) => Some(tokens),
            Self::Computed(_) => None,
        }
    }
}

/// A top-level definition.
#[derive(Clone, Debug)]
pub struct Def {
    /// Its name.
    pub name: SmolStr,
    /// The keyword of its declaration.
    pub kind: DefKind,
    /// Its type.
    pub scheme: Scheme,
    /// Its value; functions are lambdas. A recursive one refers to itself by its id.
    pub body: Expr,
    /// The include that defines it, if it is not the specification itself.
    pub include: Option<IncludeId>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

impl Def {
    /// The name of its declaration. For a state class of a process, this is the name of the
    /// process.
    pub fn declared_name(&self) -> &str {
        match (self.kind, self.name.rsplit_once('\'')) {
            (DefKind::ProcessState, Some((process, _))) => process,
            _ => &self.name,
        }
    }
}

/// The keyword of a definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DefKind {
    /// `let`, or a binding of `abstype`.
    Let,
    /// `letrec`
    LetRec,
    /// `class`
    Class,
    /// `class*`: produces at most one value per event, according to its author.
    Single,
    /// `classrec`
    ClassRec,
    /// `process`: what its handlers send.
    Process,
    /// `P'memory` or `P'state` of a process `P`.
    ProcessState,
    /// The value of `let (a, b) = e`, from which the definitions of `a` and `b` are taken. No text
    /// can name it.
    Whole,
    /// A parameter of an included specification, defined by its argument.
    Argument,
    /// The main class of an included specification.
    Main,
}

/// An included specification.
#[derive(Clone, Debug)]
pub struct Include {
    /// The name after `as`, or else that of its specification. Inside an include with `as`, the
    /// name of that include precedes it.
    pub name: SmolStr,
    /// The include that contains it, if it is not the specification itself.
    pub parent: Option<IncludeId>,
    /// Its main class, named `<name>_main`.
    pub main: Option<DefId>,
    /// The place of the `include`.
    pub span: Span,
}

/// A property declaration (`properties.md` of the manual).
#[derive(Clone, Debug)]
pub struct Property {
    /// Its name.
    pub name: SmolStr,
    /// The form of its statement.
    pub kind: PropertyKind,
    /// The variables of the class's arguments, over which the statement quantifies.
    pub variables: Vec<LocalId>,
    /// The class observed, applied to its arguments.
    pub class: Expr,
    /// Whether the class stands for `State (…)`, rather than `Memory (…)` or another form.
    pub is_state: bool,
    /// The pattern for the value at the first event or node, or for the map of all nodes' values.
    pub first: Pat,
    /// The pattern for the value at the second event or node.
    pub second: Option<Pat>,
    /// The nodes of a global invariant, a `Loc Bag` without variables; `None` for all nodes.
    pub nodes: Option<Expr>,
    /// For an invariant about the map of all nodes' values, the function that builds this map from
    /// a function of the location and a bag of locations.
    pub tabulation: Option<Expr>,
    /// The message, if the first binder of a head with `all` is about its undelivered copies. The
    /// class is then the base class of that message.
    pub undelivered: Option<MessageId>,
    /// The binders after the first, in a head with `all`.
    pub further: Vec<Binder>,
    /// The class that a progress or memory property is about.
    pub with: Option<With>,
    /// The statement, a `Prop`.
    pub body: Expr,
    /// The assumptions declared so far.
    pub assumptions: Vec<Expr>,
    /// The class parameters, which are assumed to be single-valued; in an included specification,
    /// the definitions of their arguments.
    pub single_valued: Vec<Expr>,
    /// Its patterns and statements as formatted evml text.
    pub text: PropertyText,
    /// The include that declares it, if it is not the specification itself.
    pub include: Option<IncludeId>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// Where its name is declared.
    pub span: Span,
}

/// `all m in X @ nodes`, in the head of a property about several nodes.
#[derive(Clone, Debug)]
pub struct Binder {
    /// The pattern for the map of the nodes' values, or for the bag of undelivered messages.
    pub pattern: Pat,
    /// The class.
    pub class: Expr,
    /// The nodes after `@`, a `Loc Bag` without variables; `None` for all that run the class.
    pub nodes: Option<Expr>,
    /// The message, if the binder is about its undelivered copies. The class is then the base class
    /// of that message.
    pub undelivered: Option<MessageId>,
    /// Its parts as evml text.
    pub text: BinderText,
}

/// The parts of a binder as evml text.
#[derive(Clone, Debug)]
pub struct BinderText {
    /// The pattern.
    pub pattern: String,
    /// The class with its arguments, or `m'undelivered`.
    pub class: String,
    /// The nodes after `@`.
    pub nodes: String,
}

/// A proposition that the specification claims.
#[derive(Clone, Debug)]
pub struct Guarantee {
    /// The proposition.
    pub proposition: Expr,
    /// The assumptions that its text declares above it.
    pub assumptions: Vec<Expr>,
}

impl Guarantee {
    /// The proposition, followed by the assumptions.
    pub fn exprs(&self) -> impl Iterator<Item = &Expr> {
        [&self.proposition].into_iter().chain(&self.assumptions)
    }
}

/// The class that a progress or memory property is about.
#[derive(Clone, Debug)]
pub struct With {
    /// The pattern for its value; absent in plain progress.
    pub pattern: Option<Pat>,
    /// The class.
    pub class: Expr,
    /// `and condition (s). Q` of progress: a pattern for the state, and the condition, a `Prop`.
    pub condition: Option<(Pat, Expr)>,
}

/// The parts of a property declaration as evml text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PropertyText {
    /// The pattern for the value at the first event.
    pub first: String,
    /// The pattern for the value at the second event.
    pub second: String,
    /// The class with its arguments.
    pub class: String,
    /// The nodes after `@`.
    pub nodes: String,
    /// The pattern for the value of the class after `with`.
    pub input: String,
    /// The class after `with`.
    pub with: String,
    /// The pattern for the state in the condition.
    pub state: String,
    /// The condition.
    pub condition: String,
    /// The statement.
    pub body: String,
}

/// A local variable.
#[derive(Clone, Debug)]
pub struct Local {
    /// Its name.
    pub name: SmolStr,
    /// Its type.
    pub scheme: Scheme,
    /// Where it is bound.
    pub span: Span,
}
