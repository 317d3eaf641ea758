//! Hints: how the machines of a group relate to the text.
//!
//! No engine reads them. They tell the check "compiled as defined" what it has to prove, so a wrong
//! hint can only make that check fail. A pass that renumbers machines or arguments updates them.

use evc_base::Span;

use crate::expr::Expr;
use crate::ids::{MachineId, VarId};

/// The origin of a group and of its machines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hints {
    /// The places of the `>>=` whose sub-processes the group holds.
    pub delegations: Vec<Span>,
    /// The ways in which a class becomes a machine of the group.
    pub spawns: Vec<SpawnHint>,
}

/// A class that runs as a spawned machine.
///
/// For `X >>= \(slot, cmd). Slot slot slf`, the class is the body of `Slot`. It captures its first
/// parameter as the argument 0 of the machine, and its second parameter as the fixed value `self`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpawnHint {
    /// The place of the outermost combinator of the class.
    pub class: Span,
    /// The kind of machine.
    pub machine: MachineId,
    /// The values of the free variables of the class, as far as the machine depends on them.
    pub captures: Vec<Captured>,
}

/// A value around a class, and its form in the machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Captured {
    /// The way from the class to the value. It begins with a variable.
    pub path: Vec<Access>,
    /// The value inside the machine.
    pub value: CapturedValue,
}

/// A step from a class, a function or a tuple to one of the values in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    /// A free variable of a class or a function, by its number in the typed tree.
    Variable(u32),
    /// A component of a tuple, a record or a list.
    Component {
        /// Its position, from 0.
        index: usize,
        /// Whether it is the last one. The last component of a tuple can be a tuple itself.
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
    /// An expression of literals, parameters and the location, which stands in the machine's code.
    Fixed(Expr),
}

impl Hints {
    /// Adds the hint for a spawn, unless the group has it.
    pub fn add_spawn(&mut self, hint: SpawnHint) {
        if !self.spawns.iter().any(|known| known.is_same(&hint)) {
            self.spawns.push(hint);
        }
    }

    /// Adds the hints of a group that is merged with this one.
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

    /// Gives the machines new numbers, and forgets those that get none.
    pub fn renumber(&mut self, new_id: impl Fn(MachineId) -> Option<MachineId>) {
        for hint in std::mem::take(&mut self.spawns) {
            if let Some(machine) = new_id(hint.machine) {
                self.add_spawn(SpawnHint { machine, ..hint });
            }
        }
    }

    /// Replaces each argument of a kind of machine, and forgets those that get no replacement.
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
    /// Splits the path behind its last variable, so that the second part selects inside a value.
    pub fn split_at_last_variable(&self) -> (&[Access], &[Access]) {
        let last = self.path.iter().rposition(|access| matches!(access, Access::Variable(_)));
        self.path.split_at(last.map_or(0, |last| last + 1))
    }
}

impl SpawnHint {
    /// Whether two hints differ only in the places of their expressions.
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
