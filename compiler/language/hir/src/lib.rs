//! The typed, resolved tree.
//!
//! Names are resolved to ids, operators are applications, functions of several arguments are nested
//! lambdas, and every expression has its type in [`Hir::types`]. Syntactic sugar is expanded. Event
//! classes remain, because the reference interpreter reads their equations from this tree.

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

/// A whole specification, together with the specifications that it includes.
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
    /// The type abbreviations in order of declaration, starting with the library's.
    pub abbreviations: Vec<Abbreviation>,
    /// The constants. The library's constants are primitives that engines implement by name; other
    /// constants have no value.
    pub constants: Vec<Constant>,
    /// The messages.
    pub messages: Vec<Message>,
    /// The top-level definitions in order of declaration, starting with the library's.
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
    /// The `enable` declarations, which say when actions may happen, in source order.
    pub enables: Vec<Enable>,
    /// The `carry` declarations, which say how states are migrated from another version, in source
    /// order.
    pub carries: Vec<Carry>,
    /// The specifications that this one refines, in order.
    pub refinements: Vec<Refinement>,
    /// What each name refers to in the source files of the specification and its includes, in no
    /// particular order. Only editors need this list.
    pub uses: Vec<Use>,
}

impl Hir {
    /// Returns whether `action` has an `enable` declaration.
    pub fn has_enable(&self, action: MessageId) -> bool {
        self.enables.iter().any(|enable| enable.action == action)
    }

    /// Returns whether an `enable` of `action` has a range of delays, `after t..u`.
    pub fn has_delay_range(&self, action: MessageId) -> bool {
        self.enables.iter().any(|enable| enable.action == action && enable.after.len() > 1)
    }

    /// Returns whether `action` is a deadline, which means that its only `enable` has `within`.
    pub fn is_deadline(&self, action: MessageId) -> bool {
        self.enables.iter().any(|enable| enable.action == action && enable.is_deadline)
    }

    /// Whether there is any guarantee, refinement or property to check. A condition is no claim.
    pub fn has_claims(&self) -> bool {
        self.properties.iter().any(Property::is_claim)
            || !self.guarantees.is_empty()
            || !self.refinements.is_empty()
    }

    /// Whether any action is a deadline.
    pub fn has_deadlines(&self) -> bool {
        self.enables.iter().any(|enable| enable.is_deadline)
    }

    /// Returns whether the class `Local(X, l, h)` occurs in the main class or in a definition
    /// outside the library.
    pub fn uses_local_class(&self) -> bool {
        let mut found = false;
        for expr in self.defs.iter().skip(self.library).map(|def| &def.body).chain(&self.main) {
            expr.for_each_subexpr(&mut |part| {
                found |= matches!(part.kind, ExprKind::Simulated(..))
            });
        }
        found
    }

    /// If `ty` is a library type such as `Map`, returns that type and its type arguments.
    pub fn library_type(&self, ty: TyId) -> Option<(LibraryType, &[TyId])> {
        let View::Con(Con::Named(id, _), args) = self.types.view(ty) else { return None };
        let TypeDefKind::Constant { library, .. } = self.type_defs.get(id.0 as usize)?.kind else {
            return None;
        };
        Some((library?, args))
    }

    /// Returns whether `predicate` holds for a part of `ty`, or of the definition of a declared
    /// type in it.
    pub fn any_type_within(&self, ty: TyId, predicate: &dyn Fn(View<'_>) -> bool) -> bool {
        self.any_type_outside(ty, &BTreeSet::new(), predicate)
    }

    /// Does the same, but does not enter the recursive types in `open` again.
    fn any_type_outside(
        &self,
        ty: TyId,
        open: &BTreeSet<TypeDefId>,
        predicate: &dyn Fn(View<'_>) -> bool,
    ) -> bool {
        let holds_inside = |id: TypeDefId| {
            let holds = |ty| self.any_type_outside(ty, &(open | &BTreeSet::from([id])), predicate);
            match &self[id].kind {
                TypeDefKind::Data(constructors) => constructors.iter().any(|it| holds(it.ty)),
                TypeDefKind::Abstract(inner) => holds(*inner),
                TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                    holds(implementation.ty)
                }
                TypeDefKind::Constant { .. }
                | TypeDefKind::Parameter { .. }
                | TypeDefKind::Unread => false,
            }
        };
        self.types.any_part(ty, &|view| match view {
            _ if predicate(view) => true,
            View::Con(Con::Named(id, _), _) => !open.contains(id) && holds_inside(*id),
            _ => false,
        })
    }

    /// Returns the fields that `r.f` can select when `r` has type `ty`. The type may be a record or
    /// a signed record.
    pub fn selectable_fields(&self, ty: TyId) -> Option<Record<'_>> {
        match self.library_type(ty) {
            Some((LibraryType::Signed, [content])) => self.types.as_record(*content),
            _ => self.types.as_record(ty),
        }
    }

    /// Returns the index of `field` among the [fields](Self::selectable_fields) of `ty`.
    ///
    /// # Panics
    /// If the type has no such field: a tree without errors uses only fields that exist.
    pub fn field_index(&self, ty: TyId, field: &str) -> usize {
        let position = self.selectable_fields(ty).and_then(|record| record.field_index(field));
        position.expect("the type checker accepts only fields that exist")
    }

    /// Returns the element of `values` that belongs to `field`. `values` has one element for each
    /// field of the record type `ty`.
    ///
    /// # Panics
    /// If `ty` has no such field, or `values` is too short.
    pub fn field_value<'v, T>(&self, ty: TyId, field: &str, values: &'v [T]) -> &'v T {
        values.get(self.field_index(ty, field)).expect("a record has a value for each field")
    }

    /// Like [`Self::field_value`], but mutable.
    ///
    /// # Panics
    /// If `ty` has no such field, or `values` is too short.
    pub fn field_value_mut<'v, T>(&self, ty: TyId, field: &str, values: &'v mut [T]) -> &'v mut T {
        values.get_mut(self.field_index(ty, field)).expect("a record has a value for each field")
    }

    /// Returns the definitions that `exprs` use, directly or indirectly.
    pub fn definitions_used_by<'h>(
        &'h self,
        exprs: impl IntoIterator<Item = &'h Expr>,
    ) -> BTreeSet<DefId> {
        let mut found = BTreeSet::new();
        let mut left: Vec<&Expr> = exprs.into_iter().collect();
        while let Some(expr) = left.pop() {
            expr.for_each_subexpr(&mut |part| {
                if let ExprKind::Global(id, _) = part.kind
                    && found.insert(id)
                {
                    left.push(&self[id].body);
                }
            });
        }
        found
    }

    /// Returns the names of the value parameters, followed by the names of the type parameters.
    pub fn parameter_names(&self) -> Vec<&str> {
        let defs = self.type_defs.iter();
        let types = defs.filter(|def| matches!(def.kind, TypeDefKind::Parameter { .. }));
        let values = self.params.iter().map(|param| param.name.as_str());
        values.chain(types.map(|def| def.name.as_str())).collect()
    }
}

/// An occurrence of a name in a source file. The name's declaration is an occurrence too.
#[derive(Clone, Copy, Debug)]
pub struct Use {
    /// The source location of the occurrence.
    pub span: Span,
    /// The declaration that it refers to.
    pub referent: Referent,
    /// The location of the declaration, if the name is declared in a source file.
    pub place: Option<Span>,
    /// The type at this occurrence, if the name denotes a value.
    pub ty: Option<TyId>,
}

/// What a name refers to.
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
    /// A parameter of an included specification, at the point where it receives its argument.
    Argument,
    /// A field of a record.
    Field,
    /// A property.
    Property,
    /// An included specification.
    Include,
    /// A name that the language defines.
    Builtin,
    /// A name whose declaration has an error, or comes later in the file.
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

/// A type abbreviation, `type T = U`. Abbreviations are expanded in types, but all uses of an
/// abbreviation without type variables share one node of [`Types`].
#[derive(Clone, Debug)]
pub struct Abbreviation {
    /// Its name.
    pub name: SmolStr,
    /// The type that it stands for.
    pub scheme: Scheme,
    /// The include that declares it, if it is not the specification itself.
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
        /// The parameter that decides equality. Without a decider, the type has no equality.
        decider: Option<ParamId>,
    },
    /// `constant T : Type`, possibly with a decider.
    Constant {
        /// The constant that decides its equality.
        decider: Option<ConstantId>,
        /// The library type that it denotes, if any.
        library: Option<LibraryType>,
    },
    /// `data D = C1 of T1 | …`; it has no equality.
    Data(Vec<Constructor>),
    /// `abstype T = U with …`: a distinct type that is represented by `U` and has no equality.
    Abstract(TyId),
    /// `S'set` of `[set] S : T`: the set type that the implementation provides. It has no equality.
    Set {
        /// The implementation, of type `T set-sig`.
        implementation: Box<Expr>,
    },
    /// `M'map` of `[map] M : K, V`: the map type that the implementation provides. It has no
    /// equality.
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
    /// Whether it is declared without `of`. Its argument is then `()`, which may be omitted.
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
    /// The specifications that declare it as an input. `None` is the including specification
    /// itself.
    pub input_of: Vec<Option<IncludeId>>,
    /// Its header.
    pub header: Header,
    /// Its fairness, if it is an action that must eventually happen.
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

    /// Returns whether the message is a weakly or strongly fair action. Either kind eventually
    /// happens if it stays enabled.
    pub fn is_fair(&self) -> bool {
        self.fairness.is_some()
    }
}

/// `enable a after t from X`: the action `a` may happen with each value that `X` produces.
///
/// Its meaning is an axiom: if `a'base` observes `v` at an event, then one of the classes that
/// enable `a` observes `v` at that event. These classes depend only on earlier events.
#[derive(Clone, Debug)]
pub struct Enable {
    /// The action.
    pub action: MessageId,
    /// The class of the values with which it may happen, of type `T Class` for `action a : T`.
    pub class: Expr,
    /// The delays in milliseconds, each an `Int`: none, one, or both ends of `after t..u`. Each
    /// value is offered once for each delay.
    pub after: Vec<Expr>,
    /// Whether its single delay is written with `within`, so that the action may be early but never
    /// late.
    pub is_deadline: bool,
    /// The class as formatted evml text.
    pub text: String,
    /// The include that declares it, if it is not the specification itself.
    pub include: Option<IncludeId>,
    /// Its documentation comment.
    pub doc: Option<String>,
    /// The location of the action's name in the declaration.
    pub span: Span,
}

/// `carry X from Old by f`: migrates a state from an older version. If the old version stores no
/// state for `X`, the state becomes `f slf old`, where `old` is the value stored as `Old`.
#[derive(Clone, Debug)]
pub struct Carry {
    /// The class whose state is migrated.
    pub part: Expr,
    /// The name under which the old version stores the state.
    pub from: String,
    /// The function, of type `Loc -> A -> B` for a class of type `B Class`.
    pub by: Option<Expr>,
    /// The include that declares it, if it is not the specification itself.
    pub include: Option<IncludeId>,
}

impl Carry {
    /// Returns the class, followed by the migration function if there is one.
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
    /// The location of the name `F` in the declaration.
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
    /// The location of the action's name in the step.
    pub span: Span,
}

/// The header of a message: a list of tokens.
#[derive(Clone, Debug)]
pub enum Header {
    /// Tokens that are written as a literal.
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
    /// Returns the name in the source declaration. For a state class of a process, this is the name
    /// of the process.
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
    /// `class*`: a class that is declared to produce at most one value per event.
    Single,
    /// `classrec`
    ClassRec,
    /// `process`: the class of the messages that its handlers send.
    Process,
    /// `P'memory` or `P'state` of a process `P`.
    ProcessState,
    /// The value `e` of `let (a, b) = e`, from which the definitions of `a` and `b` are projected.
    /// A specification cannot refer to it by name.
    Whole,
    /// A parameter of an included specification, defined by its argument.
    Argument,
    /// The main class of an included specification.
    Main,
}

/// An included specification.
#[derive(Clone, Debug)]
pub struct Include {
    /// The name after `as`, or else the name of the included specification. If it is nested in an
    /// include with `as`, it is prefixed with that include's name.
    pub name: SmolStr,
    /// The include that contains it, if it is not the specification itself.
    pub parent: Option<IncludeId>,
    /// Its main class, named `<name>_main`.
    pub main: Option<DefId>,
    /// The source location of the `include`.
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
    /// The message `m`, if the head of the property has `all` and its first binder ranges over
    /// `m'undelivered`. The class is then the base class of `m`.
    pub undelivered: Option<MessageId>,
    /// The binders after the first, in a head with `all`.
    pub further: Vec<Binder>,
    /// The class that a progress or memory property is about.
    pub with: Option<With>,
    /// The statement, a `Prop`.
    pub body: Expr,
    /// The assumptions that are declared before the property.
    pub assumptions: Vec<Expr>,
    /// The class parameters, which are assumed to be single-valued. In an included specification,
    /// these are the definitions of their arguments.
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
    /// The nodes after `@`, a `Loc Bag` without variables; `None` for all nodes that run the class.
    pub nodes: Option<Expr>,
    /// The message `m`, if the binder ranges over `m'undelivered`. The class is then the base class
    /// of `m`.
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
    /// The assumptions that are declared above it in the same source file.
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
