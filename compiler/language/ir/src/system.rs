//! Systems, machines and actions.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use smol_str::SmolStr;

use crate::expr::{Expr, ExprKind, Pat, Primitive, Shape};
use crate::hints::Hints;
pub use crate::ids::{
    FunctionId, GroupId, LocalId, MachineId, MessageId, ParamId, ProcedureId, VarId,
};
use crate::named::{Alias, Constant};
use crate::place::{Place, Selector};
use crate::ty::Ty;

macro_rules! tables {
    ($($owner:ident.$field:ident[$id:ident]: $item:ty;)*) => {$(
        impl std::ops::Index<$id> for $owner {
            type Output = $item;

            fn index(&self, id: $id) -> &$item {
                self.$field.get(id.index()).expect("an id comes from its own table")
            }
        }
    )*};
}

tables! {
    System.params[ParamId]: Param;
    System.messages[MessageId]: Message;
    System.functions[FunctionId]: Function;
    System.procedures[ProcedureId]: Procedure;
    System.machines[MachineId]: Machine;
    Machine.vars[VarId]: StateVar;
    Machine.groups[GroupId]: Group;
    Action.locals[LocalId]: Local;
}

/// A specification as message automata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct System {
    /// The name of the specification, or that of its file if it has no name.
    pub name: SmolStr,
    /// The name of the specification's file, without directories. Run-time errors and generated
    /// code refer to it.
    pub file: SmolStr,
    /// The types it declares, with unique names.
    pub types: Vec<TypeDef>,
    /// The names that declarations give to record types. Two types may have the same name.
    pub records: BTreeMap<Ty, SmolStr>,
    /// The abbreviations of types, whose names generated code keeps.
    pub aliases: Vec<Alias>,
    /// The constants that have been replaced by literals. Generated code keeps their names.
    pub constants: Vec<Constant>,
    /// The parameters, in order of declaration.
    pub params: Vec<Param>,
    /// What nodes check about the values of the parameters.
    pub constraints: Vec<Constraint>,
    /// The messages, in order of declaration.
    pub messages: Vec<Message>,
    /// The functions.
    pub functions: Vec<Function>,
    /// The procedures. The list is empty unless the system [updates in place](crate::in_place).
    pub procedures: Vec<Procedure>,
    /// The machines.
    pub machines: Vec<Machine>,
    /// The machine that is installed at locations.
    pub root: MachineId,
    /// How the stored parts of the root machine get their values from another version of the
    /// specification.
    pub carries: Vec<Carry>,
    /// The classes of the root machine that act only at its first event, with their source
    /// locations.
    pub firsts: Vec<(SmolStr, Span)>,
    /// The classes and constants of the specification. Generated code names its parts after them.
    pub definitions: Vec<Definition>,
    /// A digest of the source files that determine the system's behaviour, or 0 if it has no source
    /// files.
    pub version: u128,
}

impl System {
    /// Iterates over the expressions that are evaluated once, from the parameters alone: computed
    /// headers and constraints.
    pub fn parameter_exprs(&self) -> impl Iterator<Item = &Expr> {
        let headers = self.messages.iter().filter_map(|message| match &message.header {
            Header::Computed(header) => Some(header),
            Header::Literal(_) => None,
        });
        headers.chain(self.constraints.iter().map(|constraint| &constraint.holds))
    }

    /// Iterates over the [`Self::parameter_exprs`], which the caller may change.
    pub fn parameter_exprs_mut(&mut self) -> impl Iterator<Item = &mut Expr> {
        let headers = self.messages.iter_mut().filter_map(|message| match &mut message.header {
            Header::Computed(header) => Some(header),
            Header::Literal(_) => None,
        });
        headers.chain(self.constraints.iter_mut().map(|constraint| &mut constraint.holds))
    }

    /// Returns the definition whose source text contains `span`.
    pub fn definition_at(&self, span: Span) -> Option<&Definition> {
        self.definitions.iter().find(|definition| definition.span.contains(span))
    }

    /// Returns the constructors of the data type `name`, or an empty slice if it is not a data
    /// type.
    pub fn constructors(&self, name: &str) -> &[(SmolStr, Ty)] {
        match self.types.iter().find(|def| def.name == name).map(|def| &def.kind) {
            Some(TypeKind::Data(constructors)) => constructors,
            _ => &[],
        }
    }

    /// Returns the type of the field, payload or map entry that `selector` selects from a value of
    /// type `ty`, if such a value can have that part.
    pub fn type_of_part<'t>(&'t self, ty: &'t Ty, selector: Selector) -> Option<&'t Ty> {
        match (selector, ty) {
            (Selector::Field(at), _) => ty.components()?.get(at as usize),
            (Selector::Payload(at), Ty::Sum(..)) => ty.parts().get(at as usize).copied(),
            (Selector::Payload(at), Ty::Named(name)) => {
                self.constructors(name).get(at as usize).map(|(_, argument)| argument)
            }
            (Selector::Entry, Ty::Map(_, value)) => Some(value),
            _ => None,
        }
    }

    /// If `expr` applies a constructor (including `inl` and `inr`), returns the constructor's index
    /// and its argument.
    pub fn as_constructor_application<'e>(&self, expr: &'e Expr) -> Option<(u32, &'e Expr)> {
        match (&expr.kind, &expr.ty) {
            (ExprKind::Inl(payload), _) => Some((0, payload)),
            (ExprKind::Inr(payload), _) => Some((1, payload)),
            (ExprKind::Data(constructor, payload), Ty::Named(name)) => {
                let number = self.constructors(name).iter().position(|it| it.0 == *constructor)?;
                Some((number as u32, payload))
            }
            _ => None,
        }
    }

    /// Returns whether `ty` contains a type parameter. The bodies of messages are not searched.
    pub fn has_type_parameter(&self, ty: &Ty) -> bool {
        let is_parameter = |name: &SmolStr| {
            self.types.iter().any(|def| def.name == *name && def.kind == TypeKind::Parameter)
        };
        self.any_nested_type(ty, &mut |part| matches!(part, Ty::Named(name) if is_parameter(name)))
    }

    /// Returns whether `holds` is true for `ty` or for any type nested in it, including the
    /// arguments of the constructors of data types.
    pub fn any_nested_type(&self, ty: &Ty, holds: &mut dyn FnMut(&Ty) -> bool) -> bool {
        let mut seen = BTreeSet::new();
        let mut left = vec![ty];
        while let Some(ty) = left.pop() {
            if holds(ty) {
                return true;
            }
            left.extend(ty.parts());
            if let Ty::Named(name) = ty
                && seen.insert(name)
            {
                left.extend(self.constructors(name).iter().map(|(_, ty)| ty));
            }
        }
        false
    }
}

/// A top-level definition in the specification.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Definition {
    /// The extent of its source text.
    pub span: Span,
    /// Its name.
    pub name: SmolStr,
    /// What it defines.
    pub kind: DefinitionKind,
}

/// The kind of a definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DefinitionKind {
    /// A `process` definition.
    Process,
    /// A `class` definition.
    Class,
    /// A `let` definition without arguments.
    Value,
}

/// The name by which other versions of a specification identify a stored variable or group. It is
/// derived from the use of the class that has the variable or group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartName {
    /// The name that is used if no other part of the machine has the same short name.
    pub short: SmolStr,
    /// The name that is used if another part has the same short name.
    pub long: SmolStr,
}

/// A `carry` declaration: how a stored variable or group gets its value from another version of the
/// specification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Carry {
    /// The variable or group that receives the value.
    pub part: PartName,
    /// The name of the part in the old version.
    pub from: SmolStr,
    /// The function that computes the new value from the location and the old value, if there is
    /// one.
    pub function: Option<FunctionId>,
}

/// A declared type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypeDef {
    /// Its name.
    pub name: SmolStr,
    /// Its definition.
    pub kind: TypeKind,
}

/// The kind of a declared type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TypeKind {
    /// A type that a configuration sets; its values are opaque to the system.
    Parameter,
    /// A data type: its constructors, each with the type of its argument.
    Data(Vec<(SmolStr, Ty)>),
    /// An abstract type with its representation. After lowering, no expression has such a type.
    Abstract(Ty),
}

/// A value that a configuration sets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Param {
    /// Its name.
    pub name: SmolStr,
    /// Its type.
    pub ty: Ty,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

/// The constraint of a parameter or an assumption, as far as the parameters decide it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Constraint {
    /// What it is, such as ``the constraint of the parameter `faults` ``.
    pub what: String,
    /// A Boolean without locals. If it is false, so is the proposition.
    pub holds: Expr,
    /// Where the proposition stands.
    pub span: Span,
}

/// The direction of a message: its senders and receivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// From the environment to machines.
    Input,
    /// Between machines.
    Internal,
    /// From machines to the environment.
    Output,
    /// An action, which has no sender: it may arrive at a machine whenever the machine offers it.
    Action,
}

/// A kind of message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// Its name.
    pub name: SmolStr,
    /// Which way it travels.
    pub direction: Direction,
    /// Its header.
    pub header: Header,
    /// The type of its body.
    pub ty: Ty,
    /// Whether clients may send the message. An input that an included file also sends has the
    /// direction [`Direction::Internal`].
    pub is_input: bool,
    /// Whether the message is an action whose wait is picked at random between the paces with which
    /// it is offered.
    pub has_range: bool,
    /// Whether the message is an action that may happen before its pace has elapsed, but not later.
    pub is_deadline: bool,
    /// If the body contains a `Nat`, its declared type in evml syntax, followed by the data types
    /// in it. A [`Ty`] cannot say this, because there a `Nat` is an integer.
    pub naturals: Option<String>,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

/// The header of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Header {
    /// A fixed list of tokens.
    Literal(Vec<SmolStr>),
    /// A list of tokens that depends on parameters. The expression has no locals.
    Computed(Expr),
}

impl Message {
    /// Returns whether this is the message that a node receives after a restart. It is an input,
    /// but cannot be sent.
    pub fn is_restart(&self) -> bool {
        self.header.literal_tokens().is_some_and(|tokens| tokens == ["evc", "restarted"])
    }
}

impl Header {
    /// Returns the tokens of the header, if they do not depend on parameters.
    pub fn literal_tokens(&self) -> Option<&[SmolStr]> {
        match self {
            Self::Literal(tokens) => Some(tokens),
            Self::Computed(_) => None,
        }
    }
}

/// A pure function, which may call itself and all other functions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Function {
    /// Its name, unique in the system.
    pub name: SmolStr,
    /// The number of its parameters, which are the first of its locals.
    pub params: usize,
    /// Its local variables.
    pub locals: Vec<Local>,
    /// Its body, which reads neither the state nor the location.
    pub body: Expr,
    /// Whether its source text refers to the function itself. Engines limit the depth of nested
    /// calls of such functions, even if a pass has removed the recursive call.
    pub is_recursive: bool,
    /// The source locations of its tail calls. The specification decides which calls these are,
    /// because inlining and passes can move further calls to the end of the body.
    pub tail_calls: Vec<Span>,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

impl Function {
    /// Returns whether the function only returns a range of consecutive integers. Generated code
    /// builds no list for such a range.
    pub fn is_range(&self) -> bool {
        !self.is_recursive && matches!(self.body.kind, ExprKind::Primitive(Primitive::FromUpto, _))
    }
}

/// A function that has been translated to statements. Where the function returns the next version
/// of a record, the procedure changes that record in place. Where it returns instructions, the
/// procedure sends them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Procedure {
    /// The function that the procedure was made from. It supplies the name and the parameters.
    pub function: FunctionId,
    /// The record that it changes, if any.
    pub target: Option<Target>,
    /// Its local variables.
    pub locals: Vec<Local>,
    /// Its statements, which read neither the state variables nor the location.
    pub body: Vec<Stmt>,
}

/// The parameter that a procedure borrows mutably.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The parameter.
    pub param: LocalId,
    /// The part of the installed machine's state that all callers pass for this parameter.
    pub home: Place,
    /// The parts of the parameter that the procedure may write.
    pub writes: BTreeSet<Place>,
    /// Another parameter whose argument the callers store inside the target before the call, if
    /// any.
    pub resident: Option<Resident>,
}

/// A parameter whose argument the caller stores inside the procedure's target, so that it needs no
/// copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resident {
    /// The parameter.
    pub param: LocalId,
    /// Where the argument is stored: a payload of a field of the target, or a map entry whose key
    /// is another parameter.
    pub place: Expr,
}

impl Procedure {
    /// Returns whether `param` is the target or is stored inside it, so that its argument is a
    /// place.
    pub fn is_place_param(&self, param: LocalId) -> bool {
        let Some(target) = &self.target else { return false };
        target.param == param || target.resident.as_ref().is_some_and(|it| it.param == param)
    }
}

/// A message automaton.
///
/// The root machine of a system is installed at locations. Machines spawn others, which handle
/// events at the same location, beginning with the event at which they were spawned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Machine {
    /// Its name, unique in the system.
    pub name: SmolStr,
    /// The name by which other versions of the specification identify it.
    pub class: SmolStr,
    /// The type of the values that it yields to the machine that spawned it; `None` if it sends
    /// messages itself.
    pub yields: Option<Ty>,
    /// The local variables of its placement and initial values.
    pub locals: Vec<Local>,
    /// A condition on its location, its arguments and the parameters. Where it does not hold, the
    /// machine does not exist.
    pub placement: Expr,
    /// Its state variables. Its arguments, if any, come first.
    pub vars: Vec<StateVar>,
    /// The groups of machines that it spawns.
    pub groups: Vec<Group>,
    /// Its actions: at most one for each trigger.
    pub actions: Vec<Action>,
}

impl Machine {
    /// Returns the number of the machine's arguments, which are its first variables.
    pub fn argument_count(&self) -> usize {
        self.vars.iter().take_while(|var| var.init.is_none()).count()
    }

    /// Returns the action that has exactly this `trigger`, if any.
    pub fn action_with_trigger(&self, trigger: Trigger) -> Option<&Action> {
        self.actions.iter().find(|action| action.trigger == trigger)
    }

    /// Returns the action that handles `message`: the action for that message, or else the fallback
    /// for all other messages.
    pub fn action_for_message(&self, message: MessageId) -> Option<&Action> {
        self.action_with_trigger(Trigger::Receive(message))
            .or_else(|| self.action_with_trigger(Trigger::Other))
    }

    /// Returns the actions that this machine may run when `parent` steps it in the action for
    /// `trigger`. For [`Trigger::Other`], they include this machine's actions for the messages that
    /// `parent` has no action for.
    pub fn actions_when_stepped(&self, parent: &Self, trigger: Trigger) -> Vec<&Action> {
        let is_other = |action: &&Action| match action.trigger {
            Trigger::Receive(_) => parent.action_with_trigger(action.trigger).is_none(),
            own => own == Trigger::Other,
        };
        match trigger {
            Trigger::Receive(message) => self.action_for_message(message).into_iter().collect(),
            Trigger::Other => self.actions.iter().filter(is_other).collect(),
            Trigger::Offer => Vec::new(),
        }
    }
}

/// A state variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateVar {
    /// Its name, unique in the machine.
    pub name: SmolStr,
    /// Its type.
    pub ty: Ty,
    /// The names under which it is stored: one for each class that shares it, and none if it
    /// records no events.
    pub parts: Vec<PartName>,
    /// For a tuple, a name for each component, unique in the variable; empty otherwise.
    pub fields: Vec<SmolStr>,
    /// Its initial value, a function of the location, the parameters and the variables before it.
    /// `None` for an argument, which is set when the machine is spawned and never changes.
    pub init: Option<Expr>,
    /// Whether a restart resets the variable or some of its fields. The action for the restart
    /// contains the code that does so, and reads only the value after the reset.
    pub is_volatile: bool,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

/// The machines that a machine has spawned, in the order of spawning. They may be of several kinds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// Its name, unique in the machine.
    pub name: SmolStr,
    /// The names under which the group is stored.
    pub parts: Vec<PartName>,
    /// The kinds of machines in it.
    pub machines: Vec<MachineId>,
    /// The classes that these machines stand for.
    pub hints: Hints,
}

/// The trigger of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Trigger {
    /// The receipt of a message.
    Receive(MessageId),
    /// The receipt of any message for which the machine has no action, such as the boot message.
    Other,
    /// No event. Between events, the machine says which messages of direction
    /// [`Direction::Action`] it may receive next.
    Offer,
}

/// The reaction of a machine to an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// Its trigger.
    pub trigger: Trigger,
    /// Destructures the body of the message; `Wild` if there is none.
    pub pattern: Pat,
    /// A condition on the message and the state before the event. The action happens only if it
    /// holds.
    pub guard: Option<Expr>,
    /// Equalities that must hold for the action to have any effect. Each pairs an argument of the
    /// machine with an expression over the message that cannot fail. The body checks them too.
    pub key: Vec<(VarId, Expr)>,
    /// The local variables of the pattern, the guard, the key and the body.
    pub locals: Vec<Local>,
    /// Its statements, in order.
    pub body: Vec<Stmt>,
}

impl Action {
    /// Returns whether the action has an effect only at the first event of its machine.
    pub fn acts_only_at_first_event(&self) -> bool {
        self.body.iter().all(|stmt| match &stmt.kind {
            StmtKind::If(condition, _, no) => no.is_empty() && condition.requires_first_event(),
            _ => false,
        })
    }
}

/// A local variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Local {
    /// Its name, which need not be unique.
    pub name: SmolStr,
    /// Its type.
    pub ty: Ty,
}

/// A statement with its source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stmt {
    /// Its form.
    pub kind: StmtKind,
    /// Its source location.
    pub span: Span,
}

/// The forms of statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StmtKind {
    /// Binds parts of a value for the statements that follow in the block.
    Let(Pat, Expr),
    /// A conditional.
    If(Expr, Vec<Stmt>, Vec<Stmt>),
    /// A match on the shape of a value. There is one block for each shape of the value's type, in
    /// the order of [`Shape`] or of the constructors.
    Case(Expr, Vec<(Shape, Vec<Stmt>)>),
    /// Runs a block for each element of a list or bag, in order. The block sets no variable.
    For(Pat, Expr, Vec<Stmt>),
    /// Sets the value of a state variable after the event; at most once on each path.
    Set(VarId, Expr),
    /// Sends a message.
    Send {
        /// The delay in milliseconds, if any.
        delay: Option<Expr>,
        /// The destination.
        to: Expr,
        /// The kind of message.
        message: MessageId,
        /// Its body.
        body: Expr,
        /// Whether it is signed.
        signed: bool,
    },
    /// Sends an instruction value: a delay in milliseconds, a destination and a message.
    Perform(Expr),
    /// Yields a value to the machine that spawned this one.
    Yield(Expr),
    /// Spawns a machine in a group, if its placement holds.
    Spawn {
        /// The group.
        group: GroupId,
        /// The kind of machine.
        machine: MachineId,
        /// The location that the new machine simulates, if that is not its own.
        at: Option<Expr>,
        /// Its arguments.
        args: Vec<Expr>,
    },
    /// Lets the machines of a group handle the event, in the order in which they were spawned.
    /// Machines that have already handled it are skipped.
    Step {
        /// The group.
        group: GroupId,
        /// The message that they receive instead of that of the event.
        message: Option<Expr>,
        /// Binds the bag of the values that they yield. If `None`, they yield or send on behalf of
        /// this machine.
        into: Option<LocalId>,
    },
    /// Halts the machine after this event.
    Stop,
    /// A statement that occurs only in a system that [updates in place](crate::in_place).
    InPlace(InPlace),
}

/// The statements that change a record in place. The variable that holds the record is never
/// [set](StmtKind::Set), and *after* reads its current value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InPlace {
    /// Evaluates the operands, and then changes a place.
    Write {
        /// The [`Place`], in a state variable or in the target of a procedure.
        place: Expr,
        /// The change.
        edit: Edit,
        /// Its operands.
        operands: Vec<Expr>,
        /// How the old value is restored if a run-time error follows.
        save: Save,
    },
    /// Runs a procedure. The argument for its target is a place.
    Run(ProcedureId, Vec<Expr>),
    /// States that a payload or an entry exists, because a match around the statement has found it.
    /// It needs no code.
    Narrow(Expr),
    /// Binds a local without a value. Each path [initialises](Self::Initialise) it before it reads
    /// it, so the branches of a conditional can both write places and give a result.
    Declare(Pat),
    /// Gives a declared local its value.
    Initialise {
        /// An expression that names the declared local.
        local: Expr,
        /// Its value.
        value: Expr,
    },
}

/// A change of a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Edit {
    /// Replaces the value of the place by the operand.
    Assign,
    /// Sets a key of a map to a value.
    Insert,
    /// Removes a key of a map.
    Remove,
    /// Replaces a key of a map by an equal key, whose bags may be ordered differently.
    ReplaceKey,
    /// Prepends an element to a list or bag.
    Prepend,
    /// Appends the elements of a list to a list or bag.
    Append,
    /// Keeps only the first elements of a list. The operand is their number.
    Take,
    /// Removes the first elements of a list. The operand is their number.
    Drop,
}

impl Edit {
    /// If the edit shortens a list, returns the corresponding primitive, `Take` or `Drop`.
    pub fn as_sublist_primitive(self) -> Option<Primitive> {
        match self {
            Self::Take => Some(Primitive::Take),
            Self::Drop => Some(Primitive::Drop),
            Self::Assign
            | Self::Insert
            | Self::Remove
            | Self::ReplaceKey
            | Self::Prepend
            | Self::Append => None,
        }
    }
}

/// How a write is undone after a run-time error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Save {
    /// Nothing is saved, because no run-time error can follow the write.
    Needless,
    /// The place is [plain](Ty::is_plain) and not partial, and is copied when the event begins.
    OnEntry,
    /// The write adds the value that it overwrites to an undo log.
    Logged,
}

impl InPlace {
    /// Returns the statement's expressions, in order of evaluation.
    pub fn exprs(&self) -> Vec<&Expr> {
        match self {
            Self::Write { place, operands, .. } => operands.iter().chain([place]).collect(),
            Self::Run(_, args) => args.iter().collect(),
            Self::Narrow(place) => vec![place],
            Self::Declare(_) => Vec::new(),
            Self::Initialise { local, value } => vec![value, local],
        }
    }

    /// Returns mutable references to the statement's expressions, in order of evaluation.
    pub fn exprs_mut(&mut self) -> Vec<&mut Expr> {
        match self {
            Self::Write { place, operands, .. } => operands.iter_mut().chain([place]).collect(),
            Self::Run(_, args) => args.iter_mut().collect(),
            Self::Narrow(place) => vec![place],
            Self::Declare(_) => Vec::new(),
            Self::Initialise { local, value } => vec![value, local],
        }
    }

    /// Returns the expression for the place that the statement borrows mutably: the place that it
    /// writes, or the argument for the procedure's target.
    pub fn changed_expr(&self, procedures: &[Procedure]) -> Option<&Expr> {
        match self {
            Self::Write { place, .. } => Some(place),
            Self::Run(id, args) => args.get(id.look_up(procedures).target.as_ref()?.param.index()),
            Self::Narrow(_) | Self::Declare(_) | Self::Initialise { .. } => None,
        }
    }

    /// Returns the local that the statement initialises, if any.
    pub fn initialised_local(&self) -> Option<LocalId> {
        let Self::Initialise { local, .. } = self else { return None };
        let ExprKind::Local(id) = local.kind else { panic!("only a local is initialised") };
        Some(id)
    }

    /// Returns the place that the statement borrows mutably, if any.
    pub fn changed_place(&self, procedures: &[Procedure]) -> Option<Place> {
        Some(Place::from_expr(self.changed_expr(procedures)?).expect("only places are changed"))
    }

    /// Returns the place that the statement changes, as a part of the installed machine's state.
    /// `owner` is the procedure that contains the statement, or `None` if it is in an action.
    pub fn changed_state_place(&self, system: &System, owner: Option<&Procedure>) -> Option<Place> {
        let place = self.changed_place(&system.procedures)?;
        let target = owner.and_then(|owner| owner.target.as_ref());
        Some(target.map(|target| target.home.join(&place.path)).unwrap_or(place))
    }

    /// Returns the places that the statement may write. For the run of a procedure, these are the
    /// parts of its target that the procedure writes.
    pub fn written_places(&self, procedures: &[Procedure]) -> Vec<Place> {
        let Some(place) = self.changed_place(procedures) else { return Vec::new() };
        let Self::Run(id, _) = self else { return vec![place] };
        let parts = id.look_up(procedures).target.iter().flat_map(|target| &target.writes);
        parts.map(|part| place.join(&part.path)).collect()
    }

    /// Reports an in-place statement in code that handles only systems that do not update in place.
    /// It is meant for the `InPlace` arm of a `match`.
    ///
    /// # Panics
    /// Always.
    pub fn panic_unexpected(&self) -> ! {
        panic!("only the generator of Rust gets a system that updates in place")
    }
}

impl ProcedureId {
    /// Returns the procedure with this ID in `procedures`.
    pub fn look_up(self, procedures: &[Procedure]) -> &Procedure {
        procedures.get(self.index()).expect("an id comes from its own table")
    }
}
