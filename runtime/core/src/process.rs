//! The interface between engines and everything that runs processes.

use std::hash::Hash;

use crate::effects::Effects;
use crate::fault::Fault;
use crate::saved::Storage;
use crate::value::Value;
use crate::wire::{Reader, WireError};

/// A process at a location: state, and a function from a message to effects.
///
/// Model checkers and snapshots clone, compare and hash it, and nodes move it between threads.
/// Generated Rust and the interpreter both implement it.
pub trait Process: Clone + Eq + Ord + Hash + std::marker::Send + 'static {
    /// The messages it handles and sends.
    type Msg: Clone + Eq + Ord + Hash + std::fmt::Debug + std::marker::Send + 'static;

    /// Handles one message and records the effects in `fx`.
    ///
    /// # Errors
    /// A [`Fault`] if a partial operation of the specification has no value. The state is then
    /// unchanged; `fx` may contain effects of the unfinished step, which the caller clears.
    fn step(&mut self, msg: Self::Msg, fx: &mut Effects<Self::Msg>) -> Result<(), Fault>;

    /// Records the actions that may happen now, each as a send of its message to the process's own
    /// location. The delay is the pace of the action: how long the process waits before it.
    ///
    /// An action is a message without a sender. It happens if the caller chooses it and gives it to
    /// [`step`](Self::step), which does not test whether it was offered. The process may offer an
    /// action several times; callers keep the first, unless it has a [range](crate::pace).
    ///
    /// # Errors
    /// A [`Fault`] as in [`step`](Self::step). The caller clears `fx`.
    fn offer(&self, fx: &mut Effects<Self::Msg>) -> Result<(), Fault> {
        let _ = fx;
        Ok(())
    }

    /// Whether it will never change or send anything again.
    fn halted(&self) -> bool {
        false
    }

    /// The description of its stored states. States that cannot be stored are restored from the
    /// events of the process.
    fn storage(&self) -> Storage {
        Storage::unknown()
    }

    /// Appends its state, if states can be stored.
    fn save(&self, out: &mut Vec<u8>) {
        let _ = out;
    }

    /// Replaces the state of this process, which was installed at the same location with the same
    /// parameters, by a stored one.
    ///
    /// # Errors
    /// If the bytes are not such a state. The process must not be used then.
    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        let _ = input;
        Err(WireError::Truncated)
    }

    /// Applies the function of a `carry` to the value of an old part. The functions are numbered in
    /// the order of the [description](Storage::description).
    ///
    /// # Errors
    /// A [`Fault`] if the function has no value.
    ///
    /// # Panics
    /// If there is no such function, or the value is not of the type of its argument.
    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
        panic!("the process has no `carry` {number} for {old}")
    }

    /// Its state variables with their values, for display, in a stable order.
    fn state(&self) -> Vec<(String, Value)>;
}
