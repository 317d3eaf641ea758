//! Type erasure, so that a member is compiled once, in this crate, and not in each user's crate.

use std::any::Any;
use std::io::{self, Read, Write};
use std::pin::Pin;

use sync_wrapper::SyncFuture;

use crate::base::error::Failure;
use crate::base::machine::{StateMachine, WriteTo};
use crate::storage::command::decode;

/// A [`StateMachine::Reply`].
pub(crate) type AnyReply = Box<dyn Any + Send>;

/// A function that writes a [`StateMachine::Snapshot`].
pub(crate) type AnySnapshot = Box<dyn FnOnce(&mut dyn Write) -> io::Result<()> + Send>;

/// A [`StateMachine`] that takes encoded commands.
pub(crate) trait AnyMachine: Any + Send {
    fn applied(&self) -> u64;

    fn command_version(&self) -> u32;

    fn apply(&mut self, index: u64, command: &[u8]) -> Result<AnyReply, Failure>;

    /// Encodes `reply`, which must come from this state machine. Returns `None` if the reply is not
    /// to be kept.
    fn encode_reply(&self, reply: &AnyReply) -> Option<Vec<u8>>;

    fn decode_reply(&self, bytes: &[u8]) -> Option<AnyReply>;

    fn snapshot(&mut self) -> io::Result<AnySnapshot>;

    fn restore(&mut self, index: u64, from: &mut dyn Read) -> io::Result<()>;
}

impl<M: StateMachine> AnyMachine for M {
    fn applied(&self) -> u64 {
        StateMachine::applied(self)
    }

    fn command_version(&self) -> u32 {
        StateMachine::command_version(self)
    }

    fn apply(&mut self, index: u64, command: &[u8]) -> Result<AnyReply, Failure> {
        let command = decode(command).map_err(|reason| Failure::Undecodable { index, reason })?;
        let reply =
            StateMachine::apply(self, index, command).map_err(Failure::from_machine_error)?;
        Ok(Box::new(reply))
    }

    fn encode_reply(&self, reply: &AnyReply) -> Option<Vec<u8>> {
        (self.replies().encode)(reply.downcast_ref().expect("the reply comes from this machine"))
    }

    fn decode_reply(&self, bytes: &[u8]) -> Option<AnyReply> {
        let reply = (self.replies().decode)(bytes)?;
        Some(Box::new(reply))
    }

    fn snapshot(&mut self) -> io::Result<AnySnapshot> {
        let snapshot = StateMachine::snapshot(self)?;
        Ok(Box::new(move |out| snapshot.write_to(out)))
    }

    fn restore(&mut self, index: u64, from: &mut dyn Read) -> io::Result<()> {
        StateMachine::restore(self, index, from)
    }
}

/// A future on the heap. It is `Send` and `Sync`, as the public futures that contain it have to be.
pub(crate) type BoxFuture<'a, T> = SyncFuture<Pin<Box<dyn Future<Output = T> + Send + 'a>>>;

/// Boxes `future` to hide its type. rustc compiles an `async fn` in the crate that polls it, even
/// if it is not generic. A plain function that returns a boxed future is compiled in this crate.
pub(crate) fn box_future<'a, T>(future: impl Future<Output = T> + Send + 'a) -> BoxFuture<'a, T> {
    SyncFuture::new(Box::pin(future))
}
