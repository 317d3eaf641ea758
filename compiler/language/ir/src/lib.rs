//! Message automata: the intermediate representation that every engine runs.
//!
//! The IR can be understood without knowing EventML. A [`System`] is a set of [`Machine`]s, and a
//! machine has state variables and actions. An action is triggered by the receipt of a message, or
//! happens by itself when its guard holds. It is a small program that terminates and says which
//! messages are sent, which values the variables get, and which machines are spawned. Within an
//! action, *when* reads a variable before the event and *after* reads it after the event. Updates
//! take effect together when the event has been handled, or not at all if an operation fails with a
//! run-time error (a *fault*).
//!
//! One machine is installed at locations. It may spawn others, which live in its groups and handle
//! the same events, beginning with the one at which they were spawned. A spawned machine sends
//! messages on behalf of the machine that spawned it, or yields values to that machine.
//!
//! Reading order: [`system`], [`expr`] and [`ty`] are the data. [`verify`] checks the rules that
//! every well-formed system satisfies. [`text`] prints systems. [`frames`] computes which actions
//! may change or send what, and [`slices`] computes what each of these effects depends on.
//! [`simplify`] contains the passes that make a system smaller and faster. [`storage`] describes
//! stored states. [`moves`] and [`borrows`] find values that an engine need not copy, and
//! [`recursion`] finds recursive functions. [`in_place`] turns a system into one that changes the
//! [`place`]s of its state directly, and [`validated`] runs it with its checks.

pub mod borrows;
pub mod expr;
pub mod frames;
mod hazards;
pub mod hints;
mod ids;
pub mod in_place;
pub mod locals;
mod lookup;
pub mod moves;
mod named;
pub mod place;
pub mod processes;
pub mod ranges;
pub mod recursion;
pub mod reveal;
mod same;
pub mod simplify;
pub mod slices;
pub mod storage;
pub mod summaries;
pub mod system;
pub mod text;
pub mod ty;
pub mod validated;
pub mod verify;
pub mod visit;

pub use expr::{
    Binary, Expr, ExprKind, Fold, FoldKind, Origin, Pat, Primitive, Reason, Shape, Sublist, Unary,
};
pub use named::{Alias, Constant};
pub use system::{
    Action, Carry, Constraint, Definition, DefinitionKind, Direction, Edit, Function, FunctionId,
    Group, GroupId, Header, InPlace, Local, LocalId, Machine, MachineId, Message, MessageId, Param,
    ParamId, PartName, Procedure, ProcedureId, Resident, Save, StateVar, Stmt, StmtKind, System,
    Target, Trigger, TypeDef, TypeKind, VarId,
};
pub use ty::Ty;
