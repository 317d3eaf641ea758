//! Scopes: the meaning of names.

use std::collections::BTreeMap;

pub use evc_base::similar;
use smol_str::SmolStr;

use crate::hir::{
    AbstractFunction, Builtin, Component, ConstantId, DataFunction, DefId, LocalId, MessageId,
    ParamId, TypeDefId,
};

/// The meaning of a value name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(dead_code, reason = "being filled in")]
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
    /// A function of a data type's constructor, with the index of the constructor.
    Data(TypeDefId, u32, DataFunction),
    /// A function of an abstract type.
    Abstract(TypeDefId, AbstractFunction),
    /// A name that stands for a whole expression, by index.
    Kept(u32),
    /// A component that a message does not have: a sending component of an input, or a component of
    /// an action.
    NeverSent(MessageId),
    /// Its meaning is unknown, which has been reported.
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

/// A stack of scopes with constant-time look-up however many names there are.
#[derive(Debug, Default)]
pub struct Scope {
    entries: BTreeMap<SmolStr, Vec<Entry>>,
    order: Vec<SmolStr>,
}

/// How many names are compared with unknown ones in one analysis. If a text has thousands of known
/// and of unknown names, the cause is not a misspelling, and comparing all of them would take too
/// long.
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

    /// The most similar candidate, if one is similar enough.
    pub fn similar<'a>(
        &mut self,
        name: &str,
        candidates: impl Iterator<Item = &'a SmolStr>,
    ) -> Option<SmolStr> {
        let candidates = candidates.take(self.left).inspect(|_| self.left -= 1);
        similar(name, candidates).cloned()
    }
}

/// A position in the stack of scopes.
#[derive(Clone, Copy, Debug)]
pub struct Mark(usize);

impl Scope {
    /// Binds a name until the end of the scope.
    pub fn bind(&mut self, name: impl Into<SmolStr>, entry: Entry) {
        let name = name.into();
        self.entries.entry(name.clone()).or_default().push(entry);
        self.order.push(name);
    }

    /// The current meaning of a name.
    pub fn get(&self, name: &str) -> Option<Entry> {
        self.entries.get(name)?.last().copied()
    }

    /// Remembers the current scope.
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
