//! An interpreted process.

use evc_ir::{LocalId, VarId};
use evc_runtime::dynamic::Message;
use evc_runtime::upgrade::Description;
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Effects, Fault, Fixed, Loc, Process, Storage, Tok, Value};

use crate::execution::compiled::Compiled;
use crate::execution::instance::Instance;
use crate::execution::instance::group::Group;
use crate::execution::{Event, Frame, Out, Pool};
use crate::storage;

/// The machine of a location, with its state and the machines that it has spawned.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Machine {
    pub(crate) compiled: Fixed<Compiled>,
    pub(crate) instance: Instance,
    /// Whether it has handled an event. Always false if no action tests for the first event, so
    /// that equal states compare equal.
    pub(crate) begun: bool,
}

impl Machine {
    /// Creates the machine at `loc`, or returns `None` if the specification places none there.
    pub(crate) fn at(compiled: &Fixed<Compiled>, loc: Loc) -> Result<Option<Self>, Fault> {
        let nothing = Message { index: None, body: Value::Unit, authentic: false };
        let event = Event::new(compiled, &nothing, true);
        let instance =
            Pool::with(|pool| Instance::new(compiled.root, loc, Vec::new(), event, pool))?;
        let compiled = compiled.clone();
        let machine = instance.map(|instance| Self { compiled, instance, begun: false });
        machine.iter().try_for_each(|machine| machine.offer(&mut Effects::new()))?;
        Ok(machine)
    }

    /// The values of its variables, in the order of their ids.
    pub fn variables(&self) -> &[Value] {
        &self.instance.vars
    }

    /// Sets variable `id` to `value`, which must have the variable's type.
    pub fn assign(&mut self, id: VarId, value: Value) {
        *self.instance.vars.get_mut(id.index()).expect("an id comes from its own machine") = value;
    }

    /// Whether it has spawned machines that still run.
    pub fn has_children(&self) -> bool {
        self.instance.groups.iter().any(|group| group.children().next().is_some())
    }

    /// Commits the event if `done` is `Ok`, and otherwise rolls it back. Returns `done`.
    fn finish_event(&mut self, done: Result<(), Fault>) -> Result<(), Fault> {
        match &done {
            Ok(()) => {
                self.begun = self.compiled.asks_first;
                self.instance.commit();
            }
            Err(_) => self.instance.roll_back(),
        }
        done
    }
}

impl Process for Machine {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let event = Event::new(&self.compiled, &msg, !self.begun);
        let out = Out::Sends(fx);
        let done = Pool::with(|pool| self.instance.handle_event(event, false, out, pool));
        self.finish_event(done.map(drop))
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let nothing = Message { index: None, body: Value::Unit, authentic: false };
        let event = Event::new(&self.compiled, &nothing, !self.begun);
        self.instance.offer(event, fx)
    }

    fn halted(&self) -> bool {
        self.instance.stopped
    }

    fn storage(&self) -> Storage {
        let stored = self.compiled.stored.as_ref().map(|stored| &stored.storage);
        stored.map_or_else(Storage::unknown, |known| Storage {
            behaviour: known.behaviour,
            shape: known.shape.clone(),
            description: Some(Description::new(&known.description, &[])),
        })
    }

    fn save(&self, out: &mut Vec<u8>) {
        if let Some(stored) = &self.compiled.stored {
            // The value is not used, so either answer is correct.
            wire::put_bool(self.begun || !self.compiled.asks_first, out);
            wire::put_bool(self.instance.stopped, out);
            storage::save(stored, &self.instance, out);
        }
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        let compiled = self.compiled.clone();
        let stored = compiled.stored.as_ref().ok_or(WireError::Truncated)?;
        self.begun = input.take_bool()? && compiled.asks_first;
        self.instance.stopped = input.take_bool()?;
        storage::load(stored, &compiled, &mut self.instance, input)
    }

    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
        let stored = self.compiled.stored.as_ref().expect("a process with a description is stored");
        let id = stored.storage.carries.get(number).expect("the description has this `carry`");
        let function = self.compiled.functions.get(id.index()).expect("its function is compiled");
        let nothing = Message { index: None, body: Value::Unit, authentic: false };
        let event = Event::new(&self.compiled, &nothing, false);
        let loc = self.instance.loc;
        Pool::with(|pool| {
            let mut scratch = pool.take(function.locals, 0);
            scratch.set_local(LocalId(0), Value::Loc(loc));
            scratch.set_local(LocalId(1), old.clone());
            (function.body)(&mut Frame::without_effects(event, loc, &[], scratch, pool))
        })
    }

    fn state(&self) -> Vec<(String, Value)> {
        let kind = self.compiled.kind(self.instance.kind);
        let vars = kind.vars.iter().map(|(name, _)| name.clone());
        let groups = kind.groups.iter().map(|group| group.name.clone());
        let spawned =
            self.instance.groups.iter().map(|group| group_to_value(&self.compiled, group));
        vars.zip(self.instance.vars.iter().cloned()).chain(groups.zip(spawned)).collect()
    }
}

/// Returns the machines of `group` as a list value, with the name and state of each.
fn group_to_value(compiled: &Compiled, group: &Group) -> Value {
    Value::list(group.children().map(|child| {
        let inner = child.groups.iter().map(|group| group_to_value(compiled, group));
        let parts: Vec<_> = child.vars.iter().cloned().chain(inner).collect();
        let state = match <[Value; 1]>::try_from(parts) {
            Ok([only]) => only,
            Err(parts) if parts.is_empty() => Value::Unit,
            Err(parts) => Value::Tuple(parts.into()),
        };
        Value::Data(Tok::new(&compiled.kind(child.kind).name), state.into())
    }))
}
