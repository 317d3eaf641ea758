//! Hints that record how the machines of a group relate to the specification.
//!
//! No engine reads the hints. They determine what the check "compiled correctly" has to prove, so
//! a wrong hint can only make that check fail. A pass that renumbers machines or arguments updates
//! the hints.

use evc_base::Span;

use crate::expr::Expr;
use crate::ids::{MachineId, VarId};

/// Records where in the specification a group and its machines come from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hints {
    /// The source locations of the `>>=` operators whose sub-processes the group holds.
    pub delegations: Vec<Span>,
    /// The classes that run as machines of the group, with the values that they capture.
    pub spawns: Vec<SpawnHint>,
}

/// A class that runs as a spawned machine.
///
/// For `X >>= \(slot, cmd). Slot slot slf`, the class is the body of `Slot`. It captures its first
/// parameter as the argument 0 of the machine, and its second parameter as the fixed value `self`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpawnHint {
    /// The source location of the outermost combinator of the class.
    pub class: Span,
    /// The kind of machine.
    pub machine: MachineId,
    /// The values of the free variables of the class, as far as the machine depends on them.
    pub captures: Vec<Captured>,
}

/// A value that a class captures from its environment, and how the spawned machine represents it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Captured {
    /// The access path from the class to the value. It begins with a variable.
    pub path: Vec<Access>,
    /// The value inside the machine.
    pub value: CapturedValue,
}

/// A step from a class, a function or a tuple to one of the values in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    /// A free variable of a class or a function, identified by its ID in the typed tree.
    Variable(u32),
    /// A component of a tuple, a record or a list.
    Component {
        /// Its position, from 0.
        index: usize,
        /// Whether this is the last component. The last component of a tuple can be a tuple itself.
        is_last: bool,
    },
    /// A value that a named function has captured.
    Operand,
}

/// The form of a captured value inside a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CapturedValue {
    /// An argument of the machine.
    Argument(VarId),
    /// An expression that is written into the machine's code. It consists of literals, parameters
    /// and the machine's location.
    Fixed(Expr),
}

impl Hints {
    /// Adds `hint`, unless the group already has an equal hint.
    pub fn add_spawn(&mut self, hint: SpawnHint) {
        if !self.spawns.iter().any(|known| known.is_same(&hint)) {
            self.spawns.push(hint);
        }
    }

    /// Adds the hints `other` of a group that is merged into this group.
    pub fn add_all(&mut self, other: Self) {
        for span in other.delegations {
            if !self.delegations.contains(&span) {
                self.delegations.push(span);
            }
        }
        for hint in other.spawns {
            self.add_spawn(hint);
        }
    }

    /// Replaces each machine ID by its `new_id`, and drops the hints for which that returns `None`.
    pub fn renumber_machines(&mut self, new_id: impl Fn(MachineId) -> Option<MachineId>) {
        for hint in std::mem::take(&mut self.spawns) {
            if let Some(machine) = new_id(hint.machine) {
                self.add_spawn(SpawnHint { machine, ..hint });
            }
        }
    }

    /// Replaces each captured argument of `machine` by its `replacement`, and drops the captures
    /// for which that returns `None`.
    pub fn replace_arguments(
        &mut self,
        machine: MachineId,
        replacement: impl Fn(VarId) -> Option<CapturedValue>,
    ) {
        for hint in self.spawns.iter_mut().filter(|hint| hint.machine == machine) {
            hint.captures.retain_mut(|captured| {
                let CapturedValue::Argument(argument) = captured.value else { return true };
                let Some(value) = replacement(argument) else { return false };
                captured.value = value;
                true
            });
        }
    }
}

impl Captured {
    /// Splits the path after its last variable, so that the second part selects inside a value.
    pub fn split_at_last_variable(&self) -> (&[Access], &[Access]) {
        let last = self.path.iter().rposition(|access| matches!(access, Access::Variable(_)));
        self.path.split_at(last.map_or(0, |last| last + 1))
    }
}

impl SpawnHint {
    /// Returns whether the two hints are equal, ignoring the source locations of their expressions.
    fn is_same(&self, other: &Self) -> bool {
        let is_same_value = |one: &CapturedValue, other: &CapturedValue| match (one, other) {
            (CapturedValue::Fixed(one), CapturedValue::Fixed(other)) => one.is_same(other),
            _ => one == other,
        };
        let mut pairs = self.captures.iter().zip(&other.captures);
        self.class == other.class
            && self.machine == other.machine
            && self.captures.len() == other.captures.len()
            && pairs.all(|(one, other)| {
                one.path == other.path && is_same_value(&one.value, &other.value)
            })
    }
}
