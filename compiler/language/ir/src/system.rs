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
    /// The name of its file, without directories. Faults and generated code refer to it.
    pub file: SmolStr,
    /// The types it declares, with unique names.
    pub types: Vec<TypeDef>,
    /// The names that declarations give to record types. Two types may have the same name.
    pub records: BTreeMap<Ty, SmolStr>,
    /// The abbreviations of types, whose names generated code keeps.
    pub aliases: Vec<Alias>,
    /// The constants that have become literals, whose names generated code keeps.
    pub constants: Vec<Constant>,
    /// The parameters, in order of declaration.
    pub params: Vec<Param>,
    /// The messages, in order of declaration.
    pub messages: Vec<Message>,
    /// The functions.
    pub functions: Vec<Function>,
    /// The procedures. Only a system that [updates in place](crate::in_place) has some.
    pub procedures: Vec<Procedure>,
    /// The machines.
    pub machines: Vec<Machine>,
    /// The machine that is installed at locations.
    pub root: MachineId,
    /// How parts of that machine get their values from another version.
    pub carries: Vec<Carry>,
    /// The classes of that machine that act only at its first event, with their places.
    pub firsts: Vec<(SmolStr, Span)>,
    /// The classes and constants of the text, after which generated code names its parts.
    pub definitions: Vec<Definition>,
    /// A digest of the texts that determine what it does; 0 if it has no texts.
    pub version: u128,
}

impl System {
    /// The definition whose text has a source location.
    pub fn definition_at(&self, span: Span) -> Option<&Definition> {
        self.definitions.iter().find(|definition| definition.span.contains(span))
    }

    /// The constructors of a data type; none for other types.
    pub fn constructors(&self, name: &str) -> &[(SmolStr, Ty)] {
        match self.types.iter().find(|def| def.name == name).map(|def| &def.kind) {
            Some(TypeKind::Data(constructors)) => constructors,
            _ => &[],
        }
    }

    /// The type of a direct part of the values of a type, if they can have that part.
    pub fn part<'t>(&'t self, ty: &'t Ty, selector: Selector) -> Option<&'t Ty> {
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

    /// The number of the constructor that an expression applies, and its argument.
    pub fn construction<'e>(&self, expr: &'e Expr) -> Option<(u32, &'e Expr)> {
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

    /// Whether a type contains a type parameter, outside messages.
    pub fn has_type_parameter(&self, ty: &Ty) -> bool {
        let is_parameter = |name: &SmolStr| {
            self.types.iter().any(|def| def.name == *name && def.kind == TypeKind::Parameter)
        };
        self.any_type(ty, &mut |part| matches!(part, Ty::Named(name) if is_parameter(name)))
    }

    /// Whether a condition holds for a type or for any type in it, including declared ones.
    pub fn any_type(&self, ty: &Ty, holds: &mut dyn FnMut(&Ty) -> bool) -> bool {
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

/// A definition of the text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Definition {
    /// The extent of its text.
    pub span: Span,
    /// Its name.
    pub name: SmolStr,
    /// What it defines.
    pub kind: DefinitionKind,
}

/// The kind of a definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DefinitionKind {
    /// `process`
    Process,
    /// `class`
    Class,
    /// `let`, without arguments.
    Value,
}

/// The name by which other versions of a specification know a variable or a group. It is derived
/// from the use of the class that has the variable or group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartName {
    /// The name if no other part of the machine has it.
    pub short: SmolStr,
    /// The name if another part has the same short name.
    pub long: SmolStr,
}

/// How a part gets its value from another version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Carry {
    /// The part.
    pub part: PartName,
    /// The name of the old part.
    pub from: SmolStr,
    /// The function from the location and the old value to the new one.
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
    /// An abstract type with its representation. After lowering, no expression has it.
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

/// The direction of a message: its senders and receivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// From the environment to machines.
    Input,
    /// Between machines.
    Internal,
    /// From machines to the environment.
    Output,
    /// To a machine, without a sender: it may arrive whenever the machine offers it.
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
    /// Whether clients may send it. An input that an included text sends, too, has the direction
    /// [`Direction::Internal`].
    pub is_input: bool,
    /// Whether it is an action whose wait is drawn between the paces with which it is offered.
    pub has_range: bool,
    /// Whether it is an action that may happen before its pace is over, but not later.
    pub is_deadline: bool,
    /// The declared type of its body as evml text, followed by the data types in it, if it contains
    /// a `Nat`. In a [`Ty`], a `Nat` is an integer.
    pub naturals: Option<String>,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

/// The header of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Header {
    /// These tokens.
    Literal(Vec<SmolStr>),
    /// A list of tokens that depends on parameters. The expression has no locals.
    Computed(Expr),
}

impl Message {
    /// Whether a node receives it when it has restarted. It is an input, but cannot be sent.
    pub fn is_restart(&self) -> bool {
        self.header.literal().is_some_and(|tokens| tokens == ["evc", "restarted"])
    }
}

impl Header {
    /// The tokens, if they do not depend on parameters.
    pub fn literal(&self) -> Option<&[SmolStr]> {
        match self {
            Self::Literal(tokens) => Some(tokens),
            Self::Computed(_) => None,
        }
    }
}

/// A pure function, which may refer to itself and to all others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Function {
    /// Its name, unique in the system.
    pub name: SmolStr,
    /// The number of its parameters, which are the first of its locals.
    pub params: usize,
    /// Its local variables.
    pub locals: Vec<Local>,
    /// Its body, which has neither state nor location.
    pub body: Expr,
    /// Whether its text names itself. Engines limit the nested applications of such functions,
    /// also if a pass has removed the recursive call.
    pub is_recursive: bool,
    /// The places of its tail calls. The text decides which calls these are, because inlining and
    /// passes can move further calls to the end of the body.
    pub tail_calls: Vec<Span>,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

impl Function {
    /// Whether it only gives consecutive integers. Generated code builds no list for them.
    pub fn is_range(&self) -> bool {
        !self.is_recursive && matches!(self.body.kind, ExprKind::Primitive(Primitive::FromUpto, _))
    }
}

/// A function as statements. Where the function returns the next version of a record, the procedure
/// changes that record in place. Where it returns instructions, the procedure sends them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Procedure {
    /// The function, whose name and parameters it has.
    pub function: FunctionId,
    /// The record that it changes, if any.
    pub target: Option<Target>,
    /// Its local variables.
    pub locals: Vec<Local>,
    /// Its statements, which have neither state nor location.
    pub body: Vec<Stmt>,
}

/// The parameter that a procedure borrows mutably.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The parameter.
    pub param: LocalId,
    /// The part of the installed machine's state that all callers pass for it.
    pub home: Place,
    /// The parts of the parameter that the procedure may write.
    pub writes: BTreeSet<Place>,
    /// The parameter that callers store in it, if any.
    pub resident: Option<Resident>,
}

/// A parameter that a procedure finds in its target, so that the argument needs no copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resident {
    /// The parameter.
    pub param: LocalId,
    /// A payload of a field of the target, or an entry whose key is another parameter.
    pub place: Expr,
}

impl Procedure {
    /// Whether a parameter is the target or resides in it, so that its argument is a place.
    pub fn is_place(&self, param: LocalId) -> bool {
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
    /// The name by which other versions know it.
    pub class: SmolStr,
    /// The type of the values that it yields to the machine that spawned it; `None` if it sends
    /// messages itself.
    pub yields: Option<Ty>,
    /// The local variables of its placement and initial values.
    pub locals: Vec<Local>,
    /// A condition on its location, its arguments and the parameters. Where it does not hold, the
    /// machine does not exist.
    pub placement: Expr,
    /// Its state variables. The first of them may be arguments.
    pub vars: Vec<StateVar>,
    /// The groups of machines that it spawns.
    pub groups: Vec<Group>,
    /// Its actions: at most one for each trigger.
    pub actions: Vec<Action>,
}

impl Machine {
    /// The number of its arguments, which are its first variables.
    pub fn arguments(&self) -> usize {
        self.vars.iter().take_while(|var| var.init.is_none()).count()
    }

    /// The action at a trigger.
    pub fn action(&self, trigger: Trigger) -> Option<&Action> {
        self.actions.iter().find(|action| action.trigger == trigger)
    }

    /// The action for a message: the message's own, or the one for any other message.
    pub fn on(&self, message: MessageId) -> Option<&Action> {
        self.action(Trigger::Receive(message)).or_else(|| self.action(Trigger::Other))
    }

    /// The actions that it may run when `parent` steps it in the action at a trigger. At
    /// [`Trigger::Other`], these include its actions for messages for which `parent` has none.
    pub fn reactions(&self, parent: &Self, trigger: Trigger) -> Vec<&Action> {
        let is_other = |action: &&Action| match action.trigger {
            Trigger::Receive(_) => parent.action(action.trigger).is_none(),
            own => own == Trigger::Other,
        };
        match trigger {
            Trigger::Receive(message) => self.on(message).into_iter().collect(),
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
    /// Its names as a part: one for each class that shares it, and none if it records no events.
    pub parts: Vec<PartName>,
    /// For a tuple, a name for each component, unique in the variable; empty otherwise.
    pub fields: Vec<SmolStr>,
    /// Its initial value, a function of the location, the parameters and the variables before it.
    /// `None` for an argument, which is set when the machine is spawned and never changes.
    pub init: Option<Expr>,
    /// Whether a restart resets it, or some of its fields. The action for the restart has the code
    /// for that, and uses only the value after the reset.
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
    /// Its names as a part.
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
    /// A condition on the message and the state before the event, without which the action does not
    /// happen.
    pub guard: Option<Expr>,
    /// A necessary condition for any effect: these arguments of the machine equal these expressions
    /// over the message, which cannot fault. The body implies it.
    pub key: Vec<(VarId, Expr)>,
    /// The local variables of all these parts.
    pub locals: Vec<Local>,
    /// Its statements, in order.
    pub body: Vec<Stmt>,
}

impl Action {
    /// Whether it has an effect only at the first event of its machine.
    pub fn only_begins(&self) -> bool {
        self.body.iter().all(|stmt| match &stmt.kind {
            StmtKind::If(condition, _, no) => no.is_empty() && condition.needs_first(),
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
        /// The location that it simulates, if that is not its own.
        at: Option<Expr>,
        /// Its arguments.
        args: Vec<Expr>,
    },
    /// Lets the machines of a group handle the event in the order in which they were spawned,
    /// except those that have already done so.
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
    /// A statement that only a system that [updates in place](crate::in_place) has.
    InPlace(InPlace),
}

/// The statements that change a record in place. Its variable is never [set](StmtKind::Set), and
/// *after* reads its current value.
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
        /// How a later fault finds the old value.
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
        /// The read of that local.
        local: Expr,
        /// Its value.
        value: Expr,
    },
}

/// A change of a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Edit {
    /// Replaces its value by the operand.
    Assign,
    /// Gives a key of a map a value.
    Insert,
    /// Removes a key of a map.
    Remove,
    /// Replaces a key of a map by an equal one, whose bags may have another order.
    ReplaceKey,
    /// Puts an element before a list or bag.
    Prepend,
    /// Puts the elements of a list after those of a list or bag.
    Append,
    /// Keeps only that many of the first elements of a list.
    Take,
    /// Removes that many of the first elements of a list.
    Drop,
}

impl Edit {
    /// Returns the primitive whose result it stores, if it shortens a list.
    pub fn as_cut(self) -> Option<Primitive> {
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

/// The way in which a write is undone after a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Save {
    /// No fault can follow it.
    Needless,
    /// The place is [plain](Ty::is_plain) and not partial, and is copied when the event begins.
    OnEntry,
    /// It adds what it overwrites to an undo log.
    Logged,
}

impl InPlace {
    /// Its expressions, in order of evaluation.
    pub fn exprs(&self) -> Vec<&Expr> {
        match self {
            Self::Write { place, operands, .. } => operands.iter().chain([place]).collect(),
            Self::Run(_, args) => args.iter().collect(),
            Self::Narrow(place) => vec![place],
            Self::Declare(_) => Vec::new(),
            Self::Initialise { local, value } => vec![value, local],
        }
    }

    /// Its expressions, mutable.
    pub fn exprs_mut(&mut self) -> Vec<&mut Expr> {
        match self {
            Self::Write { place, operands, .. } => operands.iter_mut().chain([place]).collect(),
            Self::Run(_, args) => args.iter_mut().collect(),
            Self::Narrow(place) => vec![place],
            Self::Declare(_) => Vec::new(),
            Self::Initialise { local, value } => vec![value, local],
        }
    }

    /// The expression of the place that it borrows mutably, if any.
    pub fn changed(&self, procedures: &[Procedure]) -> Option<&Expr> {
        match self {
            Self::Write { place, .. } => Some(place),
            Self::Run(id, args) => args.get(id.of(procedures).target.as_ref()?.param.index()),
            Self::Narrow(_) | Self::Declare(_) | Self::Initialise { .. } => None,
        }
    }

    /// The local that it initialises, if any.
    pub fn initialised_local(&self) -> Option<LocalId> {
        let Self::Initialise { local, .. } = self else { return None };
        let ExprKind::Local(id) = local.kind else { panic!("only a local is initialised") };
        Some(id)
    }

    /// That place.
    pub fn place(&self, procedures: &[Procedure]) -> Option<Place> {
        Some(Place::of(self.changed(procedures)?).expect("only places are changed"))
    }

    /// That place as a part of the installed machine's state, if the statement is in an action, or
    /// in the procedure `owner`.
    pub fn home(&self, system: &System, owner: Option<&Procedure>) -> Option<Place> {
        let place = self.place(&system.procedures)?;
        let target = owner.and_then(|owner| owner.target.as_ref());
        Some(target.map(|target| target.home.join(&place.path)).unwrap_or(place))
    }

    /// The parts of that place which it may write.
    pub fn writes(&self, procedures: &[Procedure]) -> Vec<Place> {
        let Some(place) = self.place(procedures) else { return Vec::new() };
        let Self::Run(id, _) = self else { return vec![place] };
        let parts = id.of(procedures).target.iter().flat_map(|target| &target.writes);
        parts.map(|part| place.join(&part.path)).collect()
    }

    /// The end of a `match` in code that gets systems from lowering.
    ///
    /// # Panics
    /// Always.
    pub fn unexpected(&self) -> ! {
        panic!("only the generator of Rust gets a system that updates in place")
    }
}

impl ProcedureId {
    /// Its entry in a table of procedures.
    pub fn of(self, procedures: &[Procedure]) -> &Procedure {
        procedures.get(self.index()).expect("an id comes from its own table")
    }
}
