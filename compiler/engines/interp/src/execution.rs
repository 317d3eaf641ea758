//! Runs compiled code: one event at one machine.
//!
//! `compiled` is the code of a system. `instance` contains the machine at a location, with those
//! that it has spawned.

pub(crate) mod calls;
pub(crate) mod compiled;
pub(crate) mod edit;
pub(crate) mod instance;
pub(crate) mod layout;
pub(crate) mod open;
pub(crate) mod plan;
mod scratch;

use evc_ir::{GroupId, LocalId, Pat, VarId};
use evc_runtime::dynamic::Message;
use evc_runtime::{Effects, Fault, Fixed, Loc, Value};

use calls::Calls;
use compiled::Compiled;
use instance::group::Group;
pub(crate) use scratch::{Pool, Scratch};

/// Compiled code.
pub(crate) type Code<T> = Box<dyn Fn(&mut Frame<'_>) -> Result<T, Fault> + Send + Sync>;

/// The event that a machine handles.
#[derive(Clone, Copy)]
pub(crate) struct Event<'a> {
    pub compiled: &'a Fixed<Compiled>,
    pub message: &'a Message,
    /// Whether this is the first event that the machine handles.
    pub first: bool,
    /// Whether values may contain [open](open) parts.
    pub is_open: bool,
    /// Whether the message contains open parts.
    pub is_vague: bool,
    /// The cached results of functions, in a search.
    pub calls: Option<&'a Calls>,
}

impl<'a> Event<'a> {
    /// An event whose machine is known entirely.
    pub fn new(compiled: &'a Fixed<Compiled>, message: &'a Message, first: bool) -> Self {
        Self { compiled, message, first, is_open: false, is_vague: false, calls: None }
    }

    /// The values of the parameters.
    pub fn params(self) -> &'a [Value] {
        if self.is_open { &self.compiled.guarded } else { &self.compiled.params }
    }
}

/// Where the results of a machine go.
pub(crate) enum Out<'a> {
    /// Nowhere: there is no event.
    Nowhere,
    /// They are messages to be sent.
    Sends(&'a mut Effects<Message>),
    /// They are values for the machine that spawned this one.
    Values(&'a mut Vec<Value>),
}

impl Out<'_> {
    /// Reborrows it.
    pub fn lend(&mut self) -> Out<'_> {
        match self {
            Self::Nowhere => Out::Nowhere,
            Self::Sends(fx) => Out::Sends(fx),
            Self::Values(values) => Out::Values(values),
        }
    }
}

/// A clone of a value, without a call for the most frequent kinds.
#[inline(always)]
pub(crate) fn copy(value: &Value) -> Value {
    match value {
        Value::Int(number) => Value::Int(*number),
        Value::Loc(loc) => Value::Loc(*loc),
        other => other.clone(),
    }
}

/// The context in which code runs.
pub(crate) struct Frame<'a> {
    pub event: Event<'a>,
    /// The machine's kind.
    pub kind: usize,
    pub loc: Loc,
    /// The state variables before the event.
    pub when: &'a [Value],
    pub groups: &'a mut [Group],
    pub out: Out<'a>,
    pub pool: &'a mut Pool,
    pub scratch: Scratch,
    /// Whether the machine halts after this event.
    pub stops: bool,
}

impl<'a> Frame<'a> {
    /// A frame for code that runs without an event: a placement, an initial value or a function.
    pub fn closed(
        event: Event<'a>,
        loc: Loc,
        when: &'a [Value],
        scratch: Scratch,
        pool: &'a mut Pool,
    ) -> Self {
        let groups = &mut [][..];
        let out = Out::Nowhere;
        Self { event, kind: 0, loc, when, groups, out, pool, scratch, stops: false }
    }

    /// The value of a local, which the verifier guarantees to be bound.
    #[inline(always)]
    pub fn local(&self, id: LocalId) -> &Value {
        self.scratch.local(id)
    }

    pub fn after(&self, id: VarId) -> &Value {
        let after = self.scratch.after.get(id.index()).and_then(Option::as_ref);
        after.unwrap_or_else(|| self.var(id))
    }

    pub fn var(&self, id: VarId) -> &'a Value {
        self.when.get(id.index()).expect("a frame has every state variable")
    }

    pub fn group(&mut self, id: GroupId) -> &mut Group {
        self.groups.get_mut(id.index()).expect("verified IR names groups of its machine")
    }

    #[inline(always)]
    pub fn let_local(&mut self, id: LocalId, value: Value) {
        self.scratch.set_local(id, value);
    }

    /// Binds a local to a value or a fault.
    pub fn let_lazy(&mut self, id: LocalId, value: Result<Value, Fault>) {
        self.scratch.faulty.retain(|(other, _)| *other != id);
        match value {
            Ok(value) => self.let_local(id, value),
            Err(fault) => self.scratch.faulty.push((id, fault)),
        }
    }

    /// The value of such a local, or its fault.
    pub fn lazy(&self, id: LocalId) -> Result<Value, Fault> {
        match self.scratch.faulty.iter().find(|(other, _)| *other == id) {
            Some((_, fault)) => Err(fault.clone()),
            None => Ok(self.local(id).clone()),
        }
    }

    #[inline]
    pub fn bind(&mut self, pat: &Pat, value: &Value) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => self.let_local(*id, copy(value)),
            Pat::Tuple(parts) => self.bind_components(parts, value),
        }
    }

    /// Binds the components of a tuple or record. An open value has none, and binds nothing.
    fn bind_components(&mut self, parts: &[Pat], value: &Value) {
        for (part, value) in parts.iter().zip(value.components().unwrap_or_default()) {
            match part {
                Pat::Wild => {}
                Pat::Local(id) => self.let_local(*id, copy(value)),
                Pat::Tuple(parts) => self.bind_components(parts, value),
            }
        }
    }

    /// Like [`Self::bind`], for a value that is not needed any more.
    #[inline]
    pub fn bind_owned(&mut self, pat: &Pat, value: Value) {
        match pat {
            Pat::Local(id) => self.let_local(*id, value),
            pat => self.bind(pat, &value),
        }
    }

    pub fn set(&mut self, id: VarId, value: Value) {
        if let Some(slot) = self.scratch.after.get_mut(id.index()) {
            *slot = Some(value);
        }
    }
}
