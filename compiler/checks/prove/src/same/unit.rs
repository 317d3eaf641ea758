//! Builds units: pairs of a class and a machine that have to behave identically.
//!
//! The main class and the root machine form one unit. Each sub-process forms another unit with each
//! machine that a hint names for it. The hint also describes how the machine's arguments follow
//! from the values that started the sub-process.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_ir::hints::{Access, Captured, CapturedValue, SpawnHint};
use evc_ir::simplify::index::inherited_argument;
use evc_ir::{
    Action, Expr, FunctionId, GroupId, Machine, MachineId, MessageId, StmtKind, System, Trigger,
    Ty, VarId, visit,
};

use crate::same::graph::{CapturedCode, Delegation, Graph, Pure, SubProcess};

/// A class, paired with the machine that has to behave like it.
pub(super) struct Unit<'a> {
    pub(super) graph: &'a Graph,
    pub(super) machine: MachineId,
    /// The conditions on the starting values under which `F x` is this class.
    pub(super) conditions: &'a [(Pure, bool)],
    /// For each argument of the machine, the captured value that it has to equal.
    pub(super) arguments: Vec<Part>,
    /// Other captured values that the machine's code assumes, each with the value that it expects.
    pub(super) constraints: Vec<(Part, Expected<'a>)>,
    /// The arguments that the parent always sets to one of its own arguments, each as its index and
    /// the parent's value. The keys of the parent's actions may rely on this.
    pub(super) inherited: Vec<(usize, Part)>,
    /// The messages at which the machine can have its first event; `None` is the boot message.
    pub(super) first_messages: BTreeSet<Option<MessageId>>,
    /// The messages that only a new machine receives, because its parent does not step the group or
    /// does not receive them itself. An older sub-process must not react to them.
    pub(super) withheld_messages: BTreeSet<Option<MessageId>>,
    /// Whether the unit includes everything that lowering knew about the starting values. Otherwise
    /// a difference may occur only for values that the machine never receives.
    pub(super) is_exact: bool,
}

/// A variable that a sub-process captures from its surroundings, or a component of that variable.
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
    /// The components from this position on, as a tuple. Tuples are flat, so if `p` is a pair, the
    /// second component of `(a, p)` spans two positions.
    From(usize),
}

/// The value that a machine's code assumes a captured part has.
#[derive(Clone, Copy)]
pub(super) enum Expected<'a> {
    /// The machine's argument with this index, which another part has already determined.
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
    /// The source locations that several sub-processes share.
    pub(super) shared_spans: &'a BTreeSet<Span>,
}

impl<'a> Pairing<'a> {
    /// The type of the results of a pure function.
    pub(super) fn result_type(self, pure: Pure) -> &'a Ty {
        &self.defined[self.functions[pure.0]].body.ty
    }

    /// Returns the messages that a machine can receive; `None` is the boot message.
    pub(super) fn receivable_messages(self) -> impl Iterator<Item = Option<MessageId>> {
        (0..self.defined.messages.len() as u32).map(MessageId).map(Some).chain([None])
    }

    /// Returns the unit that pairs the main class in `graph` with the root machine.
    pub(super) fn root_unit(self, graph: &'a Graph) -> Unit<'a> {
        Unit {
            graph,
            machine: self.compiled.root,
            conditions: &[],
            arguments: Vec::new(),
            constraints: Vec::new(),
            inherited: Vec::new(),
            first_messages: self.receivable_messages().collect(),
            withheld_messages: BTreeSet::new(),
            is_exact: true,
        }
    }

    /// Returns the units for the sub-processes of `delegation`, whose machines are in `group` of
    /// the machine of `parent_unit`. A hint that does not fit yields no unit, and then nothing can
    /// be proved about its spawns.
    pub(super) fn delegation_units(
        self,
        delegation: &'a Delegation,
        parent_unit: &Unit<'a>,
        group: GroupId,
    ) -> Vec<Unit<'a>> {
        let parent = &self.compiled[parent_unit.machine];
        let is_withheld = |message: &Option<MessageId>| {
            parent_unit.withheld_messages.contains(message)
                || !action_for_message(parent, *message)
                    .is_some_and(|action| steps_group(action, group))
        };
        let mut units = Vec::new();
        for sub_process in &delegation.sub_processes {
            for hint in parent[group].hints.spawns.iter().filter(|it| it.class == sub_process.span)
            {
                let spawns_it = |message: &Option<MessageId>| {
                    action_for_message(parent, *message)
                        .is_some_and(|it| spawns_in_group(it, group, hint.machine))
                };
                let first_messages = self.receivable_messages().filter(spawns_it).collect();
                let Some(mut unit) = self.unit_from_hint(sub_process, hint, first_messages) else {
                    continue;
                };
                for number in 0..unit.arguments.len() {
                    let own = inherited_argument(parent, group, hint.machine, VarId(number as u32));
                    let value = own.map(|own| parent_unit.arguments[own.index()].clone());
                    unit.inherited.extend(value.map(|value| (number, value)));
                }
                unit.withheld_messages = self.receivable_messages().filter(is_withheld).collect();
                units.push(unit);
            }
        }
        units
    }

    /// Builds the unit that pairs `sub_process` with the machine of `hint`. Returns `None` unless
    /// the hint determines all arguments of the machine.
    fn unit_from_hint(
        self,
        sub_process: &'a SubProcess,
        hint: &'a SpawnHint,
        first_messages: BTreeSet<Option<MessageId>>,
    ) -> Option<Unit<'a>> {
        let machine = &self.compiled[hint.machine];
        let mut arguments: Vec<Option<Part>> = vec![None; machine.argument_count()];
        let mut constraints = Vec::new();
        let mut is_exact = self.knows_captured_code(sub_process);
        for captured in &hint.captures {
            let (expected, ty) = match &captured.value {
                CapturedValue::Argument(id) => (Expected::Argument(id.index()), &machine[*id].ty),
                CapturedValue::Fixed(value) => (Expected::Fixed(value), &value.ty),
            };
            let Some(part) =
                self.resolve_captured_part(sub_process, captured).filter(|part| part.ty == *ty)
            else {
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

    /// Returns whether each machine that a hint names for `sub_process` was lowered with the
    /// functions and classes that `sub_process` has. Lowering knows their code, but no hint records
    /// that code.
    fn knows_captured_code(self, sub_process: &SubProcess) -> bool {
        let mut starting_values = sub_process.graph.starting_values.iter();
        let starts_with_data = starting_values.all(|it| self.result_type(*it).is_data());
        match sub_process.captured_code {
            CapturedCode::None => starts_with_data,
            // The hint may belong to another sub-process, which has captured other code.
            CapturedCode::Fixed => {
                starts_with_data && !self.shared_spans.contains(&sub_process.span)
            }
            CapturedCode::Chosen => false,
        }
    }

    /// Resolves the captured value `captured` of a hint to a part of a variable of `sub_process`,
    /// if possible.
    fn resolve_captured_part(self, sub_process: &SubProcess, captured: &Captured) -> Option<Part> {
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

/// Returns the action with which `machine` handles `message`, if it has one. `None` selects the
/// boot message.
pub(super) fn action_for_message(machine: &Machine, message: Option<MessageId>) -> Option<&Action> {
    message.map_or(machine.action_with_trigger(Trigger::Other), |id| machine.action_for_message(id))
}

/// Returns whether `action` contains a statement that spawns a machine of this `kind` in the group
/// `id`.
fn spawns_in_group(action: &Action, id: GroupId, kind: MachineId) -> bool {
    let mut is_found = false;
    visit::each_stmt(&action.body, &mut |stmt| {
        is_found |= matches!(stmt.kind, StmtKind::Spawn { group, machine, .. }
            if group == id && machine == kind);
    });
    is_found
}

/// Returns whether `action` contains a statement that steps the group `id`.
fn steps_group(action: &Action, id: GroupId) -> bool {
    let mut is_found = false;
    visit::each_stmt(&action.body, &mut |stmt| {
        is_found |= matches!(stmt.kind, StmtKind::Step { group, .. } if group == id);
    });
    is_found
}
