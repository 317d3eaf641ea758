//! Type erasure: one interface for the processes of all engines.
//!
//! Only this file is compiled again for each generated module.

use evc_runtime::saved::Storage;
use evc_runtime::value::Msg;
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Effects, Fault, Header, Loc, Process, Schema, Send, Value};

/// The messages that a step sends, or the actions that a process offers.
pub type Sends = Result<Vec<Send<Msg>>, Fault>;

/// The process that an engine installs at a location, if any.
pub type Installation = Result<Option<Box<dyn Erased>>, Fault>;

/// Installs the process of a generated module. The first argument gives the values of parameters by
/// their names. The error says why the module refuses them.
pub type Installer = fn(&dyn Fn(&[&str]) -> Vec<Value>, Loc) -> Result<Installation, String>;

/// A [`Process`] whose messages are values.
pub trait Erased {
    /// As [`Process::step`].
    fn step(&mut self, message: &Msg) -> Sends;
    /// As [`Process::offer`].
    fn offer(&self) -> Sends;
    /// As [`Process::halted`].
    fn halted(&self) -> bool;
    /// As [`Process::state`].
    fn state(&self) -> Vec<(String, Value)>;
    /// As [`Process::storage`].
    fn storage(&self) -> Storage;
    /// As [`Process::save`]; `None` if its states cannot be stored.
    fn save(&self) -> Option<Vec<u8>>;
    /// As [`Process::restore`].
    fn restore(&mut self, bytes: &[u8]) -> Result<(), WireError>;
}

/// The result of an installation, without the type of its process.
pub fn erased<P: Process, S: Schema<Msg = P::Msg>>(
    installed: Result<Option<P>, Fault>,
    schema: S,
) -> Installation {
    let Some(process) = installed? else { return Ok(None) };
    let is_storable = process.storage().shape.is_ok();
    Ok(Some(Box::new(Typed { process, schema, is_storable })))
}

struct Typed<P, S> {
    process: P,
    schema: S,
    is_storable: bool,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Typed<P, S> {
    fn sends(&self, effects: &Effects<P::Msg>) -> Vec<Send<Msg>> {
        let mut sends = Vec::new();
        for Send { delay_ms, to, msg } in effects.sends() {
            let header = self.schema.header(msg).clone();
            let body = self.schema.body(msg);
            let msg = Msg { header, body, authentic: self.schema.authentic(msg) };
            sends.push(Send { delay_ms: *delay_ms, to: *to, msg });
        }
        sends
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> Erased for Typed<P, S> {
    fn step(&mut self, message: &Msg) -> Sends {
        let typed = if message.header == Header::boot() {
            self.schema.boot()
        } else {
            let typed = self.schema.message(&message.header, &message.body);
            self.schema.mark(typed.expect("the message is declared"), message.authentic)
        };
        let mut effects = Effects::new();
        self.process.step(typed, &mut effects)?;
        Ok(self.sends(&effects))
    }

    fn offer(&self) -> Sends {
        let mut effects = Effects::new();
        self.process.offer(&mut effects)?;
        Ok(self.sends(&effects))
    }

    fn halted(&self) -> bool {
        self.process.halted()
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.process.state()
    }

    fn storage(&self) -> Storage {
        self.process.storage()
    }

    fn save(&self) -> Option<Vec<u8>> {
        if !self.is_storable {
            return None;
        }
        let mut bytes = Vec::new();
        self.process.save(&mut bytes);
        Some(bytes)
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), WireError> {
        let mut input = Reader::trusting(bytes);
        self.process.restore(&mut input)?;
        input.finish()
    }
}
