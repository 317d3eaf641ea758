//! The buffers of frames. They are reused, so that a step need not allocate them.

use std::cell::RefCell;
use std::mem;
use std::ops::{Deref, DerefMut};

use evc_ir::{LocalId, VarId};
use evc_runtime::{Fault, Value};

use super::edit::Edit;

/// The buffers of one frame. They are passed on often, so they are boxed.
#[derive(Debug, Default)]
pub(crate) struct Scratch(Box<Buffers>);

#[derive(Debug, Default)]
pub(crate) struct Buffers {
    locals: Vec<Value>,
    /// The locals that may own memory. The others keep stale values, which no code reads.
    owners: Vec<LocalId>,
    /// The new values of the variables that the event has set.
    pub after: Vec<Option<Value>>,
    /// The deferred changes of the values in `after`, in order.
    pub edits: Vec<Edit>,
    /// The lazy locals that hold a run-time error instead of a value.
    pub faulty: Vec<(LocalId, Fault)>,
}

impl Deref for Scratch {
    type Target = Buffers;

    fn deref(&self) -> &Buffers {
        &self.0
    }
}

impl DerefMut for Scratch {
    fn deref_mut(&mut self) -> &mut Buffers {
        &mut self.0
    }
}

/// Whether a value is one of the frequent ones that own no memory.
#[inline(always)]
const fn is_scalar(value: &Value) -> bool {
    matches!(value, Value::Unit | Value::Bool(_) | Value::Int(_) | Value::Loc(_))
}

impl Buffers {
    /// The value of a local, which the verifier guarantees to be bound.
    #[inline(always)]
    pub fn local(&self, id: LocalId) -> &Value {
        self.locals.get(id.index()).expect("a frame has room for every local")
    }

    #[inline(always)]
    pub fn set_local(&mut self, id: LocalId, value: Value) {
        let slot = self.locals.get_mut(id.index()).expect("a frame has room for every local");
        if !is_scalar(slot) {
            *slot = value;
            return;
        }
        let is_owner = !is_scalar(&value);
        // The old value owns no memory, so skip the destructor that an assignment would call.
        mem::forget(mem::replace(slot, value));
        if is_owner {
            self.owners.push(id);
        }
    }

    /// Applies the deferred map changes of the variables that satisfy `is_needed` to their new
    /// values.
    #[inline]
    pub fn apply_edits(&mut self, is_needed: impl Fn(VarId) -> bool) {
        if self.edits.is_empty() {
            return;
        }
        for edit in self.edits.extract_if(.., |edit| is_needed(edit.target.var)) {
            let after = self.after.get_mut(edit.target.var.index()).and_then(Option::as_mut);
            edit.apply(after.expect("the statement that defers a change sets its variable"));
        }
    }

    /// Drops the values of the locals.
    #[inline]
    pub fn release_locals(&mut self) {
        while let Some(id) = self.owners.pop() {
            *self.locals.get_mut(id.index()).expect("it was bound") = Value::Unit;
        }
    }
}

/// Buffers that are not in use.
#[derive(Debug, Default)]
pub(crate) struct Pool(Vec<Scratch>);

thread_local! {
    /// The pools that are not in use: one for each level of nested calls.
    static SPARE: RefCell<Vec<Pool>> = const { RefCell::new(Vec::new()) };
}

impl Pool {
    /// Calls `act` with a pool of this thread's spare buffers.
    #[inline]
    pub fn with<T>(act: impl FnOnce(&mut Self) -> T) -> T {
        let mut pool = SPARE.with_borrow_mut(Vec::pop).unwrap_or_default();
        let result = act(&mut pool);
        SPARE.with_borrow_mut(|spare| spare.push(pool));
        result
    }

    /// Takes a buffer for the given numbers of locals and variables.
    #[inline]
    pub fn take(&mut self, locals: usize, vars: usize) -> Scratch {
        let mut scratch = self.0.pop().unwrap_or_default();
        if scratch.locals.len() < locals {
            scratch.locals.resize(locals, Value::Unit);
        }
        scratch.after.extend((0..vars).map(|_| None));
        scratch
    }

    /// Clears `scratch` and puts it back in the pool.
    #[inline]
    pub fn recycle(&mut self, mut scratch: Scratch) {
        scratch.release_locals();
        scratch.after.clear();
        scratch.edits.clear();
        scratch.faulty.clear();
        self.0.push(scratch);
    }
}
