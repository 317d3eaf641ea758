//! Scopes, which map each value name to what it denotes.

use std::collections::BTreeMap;

pub use evc_base::closest_name;
use smol_str::SmolStr;

use crate::hir::{
    AbstractFunction, Builtin, Component, ConstantId, DataFunction, DefId, LocalId, MessageId,
    ParamId, TypeDefId,
};

/// What a value name denotes in a scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// A local variable.
    Local(LocalId),
    /// A top-level definition.
    Global(DefId),
    /// A value parameter.
    Param(ParamId),
    /// A built-in function.
    Builtin(Builtin),
    /// `true` or `false`.
    Bool(bool),
    /// `nil`
    Nil,
    /// An operator on classes.
    ClassOperator(ClassOperator),
    /// A component of a message.
    Component(MessageId, Component),
    /// A constant.
    Constant(ConstantId),
    /// An overloaded constant, by its index among the overloaded constants.
    Overloaded(u32),
    /// The function `C`, `is_C` or `get_C` of a data constructor, with the data type and the
    /// constructor's index.
    Data(TypeDefId, u32, DataFunction),
    /// The conversion `abs_T` or `rep_T` of an abstract type.
    Abstract(TypeDefId, AbstractFunction),
    /// A name that abbreviates a stored expression, such as an operation of a `[map]` parameter,
    /// with the index of that expression.
    Kept(u32),
    /// A component that the message does not have, such as `'send` of an input or an action. It is
    /// bound only to give a helpful error.
    NeverSent(MessageId),
    /// A name whose declaration has an error that has already been reported.
    Unread,
}

/// The operators on classes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClassOperator {
    /// `||`
    Parallel,
    /// `@`
    At,
    /// `>>=`
    Delegate,
    /// `until`
    Until,
    /// `?`
    Default,
    /// `??`
    Otherwise,
}

/// A stack of scopes. Looking up a name is one map access, however deeply the scopes are nested.
#[derive(Debug, Default)]
pub struct Scope {
    entries: BTreeMap<SmolStr, Vec<Entry>>,
    order: Vec<SmolStr>,
}

/// The maximum number of name comparisons for spelling suggestions in one analysis. If a file has
/// thousands of known and unknown names, the cause is not a misspelling, and comparing all pairs
/// would take too long.
const COMPARED_MAX: usize = 500_000;

/// Finds suggestions for misspelt names.
#[derive(Debug)]
pub struct Spelling {
    /// How many more names may be compared.
    left: usize,
}

impl Default for Spelling {
    fn default() -> Self {
        Self::new(COMPARED_MAX)
    }
}

impl Spelling {
    /// Allows `left` comparisons of names in total.
    pub fn new(left: usize) -> Self {
        Self { left }
    }

    /// Returns the candidate that most resembles `name`, if one is close enough. Each comparison
    /// uses up part of the budget.
    pub fn suggest_similar<'a>(
        &mut self,
        name: &str,
        candidates: impl Iterator<Item = &'a SmolStr>,
    ) -> Option<SmolStr> {
        let candidates = candidates.take(self.left).inspect(|_| self.left -= 1);
        closest_name(name, candidates).cloned()
    }
}

/// A position in the stack of scopes.
#[derive(Clone, Copy, Debug)]
pub struct Mark(usize);

impl Scope {
    /// Binds `name` to `entry` until the current scope ends, shadowing any earlier binding.
    pub fn bind(&mut self, name: impl Into<SmolStr>, entry: Entry) {
        let name = name.into();
        self.entries.entry(name.clone()).or_default().push(entry);
        self.order.push(name);
    }

    /// Returns what `name` denotes in the innermost scope that binds it.
    pub fn get(&self, name: &str) -> Option<Entry> {
        self.entries.get(name)?.last().copied()
    }

    /// Returns a mark for the current scope, which `leave` can later return to.
    pub fn mark(&self) -> Mark {
        Mark(self.order.len())
    }

    /// Drops everything bound since `mark`.
    pub fn leave(&mut self, mark: Mark) {
        for name in self.order.drain(mark.0..) {
            if let Some(stack) = self.entries.get_mut(&name) {
                stack.pop();
                if stack.is_empty() {
                    self.entries.remove(&name);
                }
            }
        }
    }

    /// The names in scope.
    pub fn names(&self) -> impl Iterator<Item = &SmolStr> {
        self.entries.keys()
    }
}
