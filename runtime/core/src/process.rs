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
    /// The type of the messages that the process handles and sends.
    type Msg: Clone + Eq + Ord + Hash + std::fmt::Debug + std::marker::Send + 'static;

    /// Handles one message and records the effects in `fx`.
    ///
    /// # Errors
    /// A [`Fault`] if a partial operation of the specification fails. The state is then unchanged.
    /// `fx` may contain effects of the unfinished step, which the caller must clear.
    fn step(&mut self, msg: Self::Msg, fx: &mut Effects<Self::Msg>) -> Result<(), Fault>;

    /// Records the currently enabled actions in `fx`, each as a send of its message to the
    /// process's own location. The delay of the send is the action's *pace*: how long the process
    /// waits before taking it.
    ///
    /// An action is a message without a sender. It happens if the caller chooses it and passes it
    /// to [`step`](Self::step), which does not check whether it was offered. The process may offer
    /// an action several times. Callers keep the first offer, unless the action has a
    /// [range](crate::pace).
    ///
    /// # Errors
    /// A [`Fault`] as in [`step`](Self::step). The caller clears `fx`.
    fn offer(&self, fx: &mut Effects<Self::Msg>) -> Result<(), Fault> {
        let _ = fx;
        Ok(())
    }

    /// Returns whether the process has halted: it will never change its state or send anything
    /// again.
    fn halted(&self) -> bool {
        false
    }

    /// Describes the format in which the process's state is stored. A state that cannot be stored
    /// is restored by replaying the events of the process.
    fn storage(&self) -> Storage {
        Storage::unknown()
    }

    /// Appends the encoded state to `out`. Does nothing if the state cannot be stored.
    fn save(&self, out: &mut Vec<u8>) {
        let _ = out;
    }

    /// Replaces the state of this process with the stored state in `input`. The process must have
    /// been installed at the same location and with the same parameters as the process that was
    /// stored.
    ///
    /// # Errors
    /// If the bytes are not such a state. The process must not be used then.
    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        let _ = input;
        Err(WireError::Truncated)
    }

    /// Converts `old`, a part of the previous version's state, with the function of the `carry`
    /// declaration at index `number`. The functions are numbered in the order of the
    /// [description](Storage::description).
    ///
    /// # Errors
    /// A [`Fault`] if the function fails.
    ///
    /// # Panics
    /// If there is no such function, or the value is not of the type of its argument.
    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
        panic!("the process has no `carry` {number} for {old}")
    }

    /// Returns the names and values of the state variables, in a stable order, for display.
    fn state(&self) -> Vec<(String, Value)>;
}
