//! Units: the pairs of a class and a machine that have to do the same.
//!
//! The main class with the root machine is one unit. Each sub-process with a machine that a hint
//! names for it is a further one. The hint also says how the arguments of that machine follow from
//! the values that have started the sub-process.

use std::collections::BTreeSet;

use evc_ir::hints::{Access, Captured, CapturedValue, SpawnHint};
use evc_ir::simplify::index::inherited_argument;
use evc_ir::{
    Action, Expr, FunctionId, GroupId, Machine, MachineId, MessageId, StmtKind, System, Trigger,
    Ty, VarId, visit,
};

use crate::same::graph::{Delegation, Graph, Pure, SubProcess};

/// A class with the machine that has to equal it.
pub(super) struct Unit<'a> {
    pub(super) graph: &'a Graph,
    pub(super) machine: MachineId,
    /// The conditions on the starting values under which `F x` is this class.
    pub(super) conditions: &'a [(Pure, bool)],
    /// For each argument of the machine, the value that it has to be.
    pub(super) arguments: Vec<Part>,
    /// The further values that the machine's code takes for granted.
    pub(super) constraints: Vec<(Part, Expected<'a>)>,
    /// The arguments that the parent always sets to one of its own, each with the number of the
    /// argument and the parent's value. The keys of the parent may rest on that.
    pub(super) inherited: Vec<(usize, Part)>,
    /// The messages at which the machine can have its first event; `None` is the boot message.
    pub(super) first_messages: BTreeSet<Option<MessageId>>,
    /// The messages that only a new machine gets, because its parent does not step the group, or
    /// does not get them itself. An older sub-process must not react to them.
    pub(super) withheld_messages: BTreeSet<Option<MessageId>>,
    /// Whether the unit has all that lowering knew of the starting values. Otherwise a difference
    /// may be one for values that the machine never gets.
    pub(super) is_exact: bool,
}

/// A part of the value of a variable around a sub-process.
#[derive(Clone)]
pub(super) struct Part {
    pub(super) variable: Pure,
    /// The components that lead to the part.
    pub(super) components: Vec<Component>,
    pub(super) ty: Ty,
}

/// A step into a tuple or a record.
#[derive(Clone, Copy)]
pub(super) enum Component {
    At(usize),
    /// The components from a position on, as a tuple. Products are flat, so the second component of
    /// `(a, p)` for a pair `p` consists of two.
    From(usize),
}

/// The value that a machine takes for a part.
#[derive(Clone, Copy)]
pub(super) enum Expected<'a> {
    /// The argument with this number, which another part has already determined.
    Argument(usize),
    Fixed(&'a Expr),
}

/// The systems from which units are made.
#[derive(Clone, Copy)]
pub(super) struct Pairing<'a> {
    /// The system with the pure functions of the classes, and their ids.
    pub(super) defined: &'a System,
    pub(super) functions: &'a [FunctionId],
    pub(super) compiled: &'a System,
}

impl<'a> Pairing<'a> {
    /// The type of the results of a pure function.
    pub(super) fn result_type(self, pure: Pure) -> &'a Ty {
        &self.defined[self.functions[pure.0]].body.ty
    }

    /// The messages that a machine can receive; `None` is the boot message.
    pub(super) fn messages(self) -> impl Iterator<Item = Option<MessageId>> {
        (0..self.defined.messages.len() as u32).map(MessageId).map(Some).chain([None])
    }

    /// The unit of the main class.
    pub(super) fn process(self, graph: &'a Graph) -> Unit<'a> {
        Unit {
            graph,
            machine: self.compiled.root,
            conditions: &[],
            arguments: Vec::new(),
            constraints: Vec::new(),
            inherited: Vec::new(),
            first_messages: self.messages().collect(),
            withheld_messages: BTreeSet::new(),
            is_exact: true,
        }
    }

    /// The units of a `>>=` whose machines are in a group of `parent`. A hint that does not fit
    /// gives no unit, and then nothing can be proved of its spawns.
    pub(super) fn sub_processes(
        self,
        delegation: &'a Delegation,
        parent_unit: &Unit<'a>,
        group: GroupId,
    ) -> Vec<Unit<'a>> {
        let parent = &self.compiled[parent_unit.machine];
        let is_withheld = |message: &Option<MessageId>| {
            parent_unit.withheld_messages.contains(message)
                || !action_at(parent, *message).is_some_and(|action| steps(action, group))
        };
        let mut units = Vec::new();
        for sub_process in &delegation.sub_processes {
            for hint in parent[group].hints.spawns.iter().filter(|it| it.class == sub_process.span)
            {
                let spawns_it = |message: &Option<MessageId>| {
                    action_at(parent, *message).is_some_and(|it| spawns(it, group, hint.machine))
                };
                let first_messages = self.messages().filter(spawns_it).collect();
                let Some(mut unit) = self.unit(sub_process, hint, first_messages) else { continue };
                for number in 0..unit.arguments.len() {
                    let own = inherited_argument(parent, group, hint.machine, VarId(number as u32));
                    let value = own.map(|own| parent_unit.arguments[own.index()].clone());
                    unit.inherited.extend(value.map(|value| (number, value)));
                }
                unit.withheld_messages = self.messages().filter(is_withheld).collect();
                units.push(unit);
            }
        }
        units
    }

    fn unit(
        self,
        sub_process: &'a SubProcess,
        hint: &'a SpawnHint,
        first_messages: BTreeSet<Option<MessageId>>,
    ) -> Option<Unit<'a>> {
        let machine = &self.compiled[hint.machine];
        let mut arguments: Vec<Option<Part>> = vec![None; machine.arguments()];
        let mut constraints = Vec::new();
        // Lowering knows the code of a function that a class produces, or that a `let` chooses, and
        // no hint says so.
        let mut starting_values = sub_process.graph.starting_values.iter();
        let mut is_exact = !sub_process.captures_code
            && starting_values.all(|identity| self.result_type(*identity).is_data());
        for captured in &hint.captures {
            let (expected, ty) = match &captured.value {
                CapturedValue::Argument(id) => (Expected::Argument(id.index()), &machine[*id].ty),
                CapturedValue::Fixed(value) => (Expected::Fixed(value), &value.ty),
            };
            let Some(part) = self.part(sub_process, captured).filter(|part| part.ty == *ty) else {
                is_exact = false;
                continue;
            };
            match expected {
                Expected::Argument(number) if arguments.get(number)?.is_none() => {
                    arguments[number] = Some(part);
                }
                Expected::Argument(_) | Expected::Fixed(_) => constraints.push((part, expected)),
            }
        }
        Some(Unit {
            graph: &sub_process.graph,
            machine: hint.machine,
            conditions: &sub_process.conditions,
            arguments: arguments.into_iter().collect::<Option<_>>()?,
            constraints,
            inherited: Vec::new(),
            first_messages,
            withheld_messages: BTreeSet::new(),
            is_exact,
        })
    }

    /// The part of a variable that a hint names.
    fn part(self, sub_process: &SubProcess, captured: &Captured) -> Option<Part> {
        let (path, inside) = captured.split_at_last_variable();
        let variable = *sub_process.variables.get(path)?;
        let mut part =
            Part { variable, components: Vec::new(), ty: self.result_type(variable).clone() };
        for access in inside {
            let Access::Component { index, is_last } = *access else { return None };
            let (component, ty) = match part.ty.components()?.get(index..)? {
                rest @ [_, _, ..] if is_last => (Component::From(index), Ty::Tuple(rest.into())),
                rest => (Component::At(index), rest.first()?.clone()),
            };
            part.components.push(component);
            part.ty = ty;
        }
        Some(part)
    }
}

/// The action of a machine for a message; `None` is the boot message.
pub(super) fn action_at(machine: &Machine, message: Option<MessageId>) -> Option<&Action> {
    message.map_or(machine.action(Trigger::Other), |id| machine.on(id))
}

/// Whether an action has a statement that spawns a kind of machine in a group.
fn spawns(action: &Action, id: GroupId, kind: MachineId) -> bool {
    let mut is_found = false;
    visit::each_stmt(&action.body, &mut |stmt| {
        is_found |= matches!(stmt.kind, StmtKind::Spawn { group, machine, .. }
            if group == id && machine == kind);
    });
    is_found
}

/// Whether an action has a statement that steps a group.
fn steps(action: &Action, id: GroupId) -> bool {
    let mut is_found = false;
    visit::each_stmt(&action.body, &mut |stmt| {
        is_found |= matches!(stmt.kind, StmtKind::Step { group, .. } if group == id);
    });
    is_found
}
