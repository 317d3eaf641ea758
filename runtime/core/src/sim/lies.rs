//! Injects the messages of Byzantine nodes, which run no process and send arbitrary messages.

use std::sync::Arc;

use super::{Flight, Refusal, Step, World};
use crate::function::Function;
use crate::header::Tok;
use crate::loc::Loc;
use crate::process::Process;
use crate::schema::Schema;
use crate::text;
use crate::trace::{Line, Posted, Record};
use crate::value::Value;

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// Delivers `msg` from the Byzantine node `by` to the node `to`. The message bypasses the
    /// network.
    ///
    /// # Errors
    /// If there is no node at `to`.
    pub fn lie(&mut self, by: Loc, to: Loc, msg: P::Msg) -> Result<Step, Refusal> {
        let node = self.node_id(to).ok_or(Refusal::NoNode(to))?;
        self.advance_clock(self.now_ms);
        let flight = self.new_flight(0, None, node, None, msg);
        let flight = Flight { id: self.in_flight.allocate_message_id(), ..flight };
        let mut record: Option<Box<Record>> = None;
        self.deliver_message(flight, None, Some(&mut |made| record = Some(Box::new(made))));
        let mut record = record.expect("every event is recorded when asked");
        record.liar = Some(by);
        Ok(Step::Event(record))
    }

    /// Like [`World::lie`], but delivers the Byzantine message at the time `time_ms`.
    ///
    /// # Errors
    /// If there is no node at `to`; only the time has changed then.
    pub fn lie_at(&mut self, by: Loc, to: Loc, msg: P::Msg, time_ms: u64) -> Result<Step, Refusal> {
        self.following = true;
        self.now_ms = time_ms;
        let told = self.lie(by, to, msg);
        self.following = false;
        told
    }

    /// Returns whether any node has yet to handle its boot or restart message, which precedes all
    /// other messages.
    pub fn boots(&self) -> bool {
        self.boots.iter().any(|ticket| self.in_flight.get(*ticket).is_some())
    }

    /// Delivers the Byzantine message that `line` of a trace records.
    pub(super) fn replay_byzantine_message(&mut self, line: &Line<'_>) -> Result<Step, Refusal> {
        let lie = line.byzantine_message().expect("the line was read as that of a lie");
        let Posted { to, header, text, signed } = lie.message;
        let body = text::eval(&text, &resolve_body_name).map_err(|_| Refusal::NoMessage(to))?;
        let msg = self.schema.message(&header, &body).map_err(|_| Refusal::NoMessage(to))?;
        self.lie(lie.by, to, self.schema.mark(msg, signed))
    }
}

/// Resolves `name` in the body of a Byzantine message to a predefined value, the function `signed`,
/// a location, or else a data constructor.
pub(super) fn resolve_body_name(name: &str) -> Option<Value> {
    let signed = || (name == "signed").then(|| text::signed(|_| true));
    if let Some(value) = text::predefined(name).or_else(signed) {
        return Some(value);
    }
    let wanted = name.strip_prefix("LOC(").and_then(|name| name.strip_suffix(')'));
    let constructor = || {
        let name = Tok::new(name);
        let build = move |argument| Ok(Value::Data(name.clone(), Arc::new(argument)));
        Value::Function(Function::new(build))
    };
    match wanted {
        Some(name) => Loc::lookup(name).map(Value::Loc),
        None => Some(Loc::lookup(name).map_or_else(constructor, Value::Loc)),
    }
}
