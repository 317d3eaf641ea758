//! Runs compiled code: one event at one machine.
//!
//! `compiled` holds the code of a system. `instance` holds the machine at a location, with the
//! machines that it has spawned.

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
    /// Creates an event in which neither the state nor the message has open parts.
    pub fn new(compiled: &'a Fixed<Compiled>, message: &'a Message, first: bool) -> Self {
        Self { compiled, message, first, is_open: false, is_vague: false, calls: None }
    }

    /// Returns the values of the parameters. If there are open parts, function parameters are
    /// guarded against receiving them.
    pub fn params(self) -> &'a [Value] {
        if self.is_open { &self.compiled.guarded } else { &self.compiled.params }
    }
}

/// Where the results of a machine go.
pub(crate) enum Out<'a> {
    /// The results are discarded, because the code runs without an event.
    Nowhere,
    /// The results are messages to be sent.
    Sends(&'a mut Effects<Message>),
    /// The results are values for the machine that spawned this one.
    Values(&'a mut Vec<Value>),
}

impl Out<'_> {
    /// Returns a shorter-lived `Out` with the same destination.
    pub fn reborrow(&mut self) -> Out<'_> {
        match self {
            Self::Nowhere => Out::Nowhere,
            Self::Sends(fx) => Out::Sends(fx),
            Self::Values(values) => Out::Values(values),
        }
    }
}

/// Clones `value`, with an inline fast path for integers and locations.
#[inline(always)]
pub(crate) fn fast_clone(value: &Value) -> Value {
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
    /// Creates a frame with no groups and no output, for a placement, an initial value or a
    /// function.
    pub fn without_effects(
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

    /// Returns the new value of state variable `id`, or its old value if the event has not set it.
    pub fn var_after_event(&self, id: VarId) -> &Value {
        let after = self.scratch.after.get(id.index()).and_then(Option::as_ref);
        after.unwrap_or_else(|| self.var_before_event(id))
    }

    pub fn var_before_event(&self, id: VarId) -> &'a Value {
        self.when.get(id.index()).expect("a frame has every state variable")
    }

    pub fn group(&mut self, id: GroupId) -> &mut Group {
        self.groups.get_mut(id.index()).expect("verified IR names groups of its machine")
    }

    #[inline(always)]
    pub fn set_local(&mut self, id: LocalId, value: Value) {
        self.scratch.set_local(id, value);
    }

    /// Binds the lazy local `id` to a value, or to a run-time error that is raised only if the
    /// local is read.
    pub fn set_lazy_local(&mut self, id: LocalId, value: Result<Value, Fault>) {
        self.scratch.faulty.retain(|(other, _)| *other != id);
        match value {
            Ok(value) => self.set_local(id, value),
            Err(fault) => self.scratch.faulty.push((id, fault)),
        }
    }

    /// Returns the value of the lazy local `id`, or the run-time error that it is bound to.
    pub fn lazy_local(&self, id: LocalId) -> Result<Value, Fault> {
        match self.scratch.faulty.iter().find(|(other, _)| *other == id) {
            Some((_, fault)) => Err(fault.clone()),
            None => Ok(self.local(id).clone()),
        }
    }

    /// Binds the locals in `pat` to copies of the corresponding parts of `value`.
    #[inline]
    pub fn bind(&mut self, pat: &Pat, value: &Value) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => self.set_local(*id, fast_clone(value)),
            Pat::Tuple(parts) => self.bind_components(parts, value),
        }
    }

    /// Binds the patterns `parts` to the components of the tuple or record `value`. An open value
    /// has no components, and binds nothing.
    fn bind_components(&mut self, parts: &[Pat], value: &Value) {
        for (part, value) in parts.iter().zip(value.components().unwrap_or_default()) {
            match part {
                Pat::Wild => {}
                Pat::Local(id) => self.set_local(*id, fast_clone(value)),
                Pat::Tuple(parts) => self.bind_components(parts, value),
            }
        }
    }

    /// Binds `pat` like [`Self::bind`], but takes ownership of `value` to avoid a clone.
    #[inline]
    pub fn bind_owned(&mut self, pat: &Pat, value: Value) {
        match pat {
            Pat::Local(id) => self.set_local(*id, value),
            pat => self.bind(pat, &value),
        }
    }

    /// Sets the value that state variable `id` has after the event.
    pub fn set_var(&mut self, id: VarId, value: Value) {
        if let Some(slot) = self.scratch.after.get_mut(id.index()) {
            *slot = Some(value);
        }
    }
}
