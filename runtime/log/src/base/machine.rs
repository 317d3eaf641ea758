//! The state machine that a log replicates.

use std::io::{self, Read, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::request::Replies;

/// A deterministic state machine. Each member runs its own instance on a dedicated thread, so the
/// methods may block.
///
/// An error from any method stops the member, because a member never skips a command.
pub trait StateMachine: Send + 'static {
    /// A change of the state. Its encoding has the names of fields and variants, so a later version
    /// may add variants, and fields with `#[serde(default)]`. A member stops at a variant or a
    /// field that it does not know. So give such commands a [version](Self::required_version), and
    /// leave a new field out while it has its default, with `#[serde(skip_serializing_if = "…")]`.
    /// Stored commands keep their fields, so never remove one. As in JSON, `Some(None)` and
    /// `Some(())` become `None`. Its [length](crate::COMMAND_BYTES_MAX) and its
    /// [depth](crate::COMMAND_DEPTH_MAX) are limited.
    type Command: Serialize + DeserializeOwned;

    /// The result of a command, which the proposing member returns to its caller. If the state
    /// machine can reject a command, the rejection is a reply, not an error.
    type Reply: Send + 'static;

    /// A view of the state that later commands do not change. Another thread writes it.
    type Snapshot: WriteTo + Send + 'static;

    /// Returns the index of the last command that this state contains when the log is opened. A
    /// machine that keeps its state on disk must store the index with it; other machines start
    /// from 0. The log does not open if the machine has commands that the member's folder lacks, so
    /// empty both together.
    fn applied(&self) -> u64 {
        0
    }

    /// Returns the newest command version that this program supports. Raise it when you add a
    /// variant or a field. The cluster agrees on a version when all its members support it, and
    /// never goes back.
    fn command_version(&self) -> u32 {
        0
    }

    /// Returns the oldest command version that supports the given command. A proposal waits until
    /// the cluster has agreed on that version, so that no member receives a command that it does
    /// not know.
    fn required_version(_command: &Self::Command) -> u32
    where
        Self: Sized,
    {
        0
    }

    /// Returns whether members keep replies, so that a [retry](crate::Log::propose_once) receives
    /// the reply of the first attempt. If serde can encode your replies, return [`Replies::KEPT`].
    fn replies(&self) -> Replies<Self::Reply> {
        Replies::DROPPED
    }

    /// Applies `command`, which has the next `index`. The new state must depend only on the old
    /// state and the arguments, so put any time or random number into the command.
    ///
    /// # Errors
    /// If this member cannot apply it, for example because its disk is full.
    fn apply(&mut self, index: u64, command: Self::Command) -> io::Result<Self::Reply>;

    /// Returns a snapshot of the current state. Commands wait during this call, so it should be
    /// cheap.
    ///
    /// Members with an older program may fetch the snapshot. So write a new format only if the
    /// state contains a command that [needs](Self::required_version) the new program.
    ///
    /// # Errors
    /// If the state cannot be read.
    fn snapshot(&mut self) -> io::Result<Self::Snapshot>;

    /// Replaces the state by a snapshot that was taken after the command `index`.
    ///
    /// After a crash or an error in this call, a machine with its own disk must have the old state,
    /// the new state or an empty state, and [`applied`](Self::applied) must return the index of
    /// that state.
    ///
    /// # Errors
    /// If the bytes cannot be read.
    fn restore(&mut self, index: u64, from: &mut dyn Read) -> io::Result<()>;
}

/// Data that can be written as a snapshot.
pub trait WriteTo {
    /// Writes the bytes that [`StateMachine::restore`] reads. `out` is buffered.
    ///
    /// # Errors
    /// If a write fails.
    fn write_to(self, out: &mut dyn Write) -> io::Result<()>;
}

impl WriteTo for Vec<u8> {
    fn write_to(self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self)
    }
}
