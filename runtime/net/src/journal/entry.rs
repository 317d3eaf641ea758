//! Encodes and decodes the entries of a node's log, one for each event.
//!
//! A process is a deterministic function of its events, so these entries suffice to restore its
//! state, its messages to itself and its timers. A batch contains the entries of some consecutive
//! events. Each entry starts with the milliseconds since the previous entry and a number for its
//! form:
//!
//! | number | event | followed by |
//! |---|---|---|
//! | 0 | an initial message, or that of a restart | the message |
//! | 1 | a message from elsewhere | the location, the run and number of the message, the message |
//! | 2 | the next message of the node to itself | nothing |
//! | 3 | an action | the message |
//! | 4 | a delayed message leaves, or comes back | its number among the delayed ones |
//! | 5 | none: a [barrier](super::barriers) | nothing |
//!
//! The boot message is written as 0. Any other message is written as 1, or 2 if it is signed,
//! followed by its bytes. A program with Rust types writes 3 or 4 instead, followed by the length
//! and the bytes, so that programs without these types can find the next entry. Numbers are
//! varints, and everything has the form of [`evc_runtime::wire`].

use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Loc, Schema};

use crate::handshake::MessageId;
use crate::versions::renumbering::Renumbering;

/// An event of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entry<M> {
    /// An initial message of the node, or the message that tells it of a restart.
    Initial(M),
    /// A message from another location.
    Received(Loc, MessageId, M),
    /// The next message of the node to itself.
    Own,
    /// An action.
    Action(M),
    /// The delayed message with this number is due.
    Due(u64),
    /// A barrier, which is not an event. Later messages waited until the log was synced up to this
    /// entry.
    Barrier,
}

const INITIAL: u32 = 0;
const RECEIVED: u32 = 1;
const OWN: u32 = 2;
const ACTION: u32 = 3;
const DUE: u32 = 4;
const BARRIER: u32 = 5;

const BOOT: u32 = 0;
const UNSIGNED: u32 = 1;
const SIGNED: u32 = 2;
const UNSIGNED_WITH_LENGTH: u32 = 3;
const SIGNED_WITH_LENGTH: u32 = 4;

/// Appends the encoding of `entry` to `out`. `pause` is the time since the previous entry, in
/// milliseconds.
pub(crate) fn put_entry<S: Schema>(
    schema: &S,
    has_lengths: bool,
    pause: u64,
    entry: &Entry<&S::Msg>,
    out: &mut Vec<u8>,
) {
    wire::put_u64(pause, out);
    match entry {
        Entry::Initial(msg) => {
            wire::put_variant(INITIAL, out);
            put_msg(schema, has_lengths, msg, out);
        }
        Entry::Received(from, message_id, msg) => {
            wire::put_variant(RECEIVED, out);
            wire::put_loc(*from, out);
            wire::put_u64(message_id.run, out);
            wire::put_u64(message_id.number, out);
            put_msg(schema, has_lengths, msg, out);
        }
        Entry::Own => wire::put_variant(OWN, out),
        Entry::Action(msg) => {
            wire::put_variant(ACTION, out);
            put_msg(schema, has_lengths, msg, out);
        }
        Entry::Due(number) => {
            wire::put_variant(DUE, out);
            wire::put_u64(*number, out);
        }
        Entry::Barrier => wire::put_variant(BARRIER, out),
    }
}

/// Appends a barrier entry to `out`, with a pause of zero.
pub(crate) fn put_barrier(out: &mut Vec<u8>) {
    wire::put_u64(0, out);
    wire::put_variant(BARRIER, out);
}

/// Appends `msg` to `out`, after a tag that says whether it is signed, and after its length if
/// `has_length` is set.
fn put_msg<S: Schema>(schema: &S, has_length: bool, msg: &S::Msg, out: &mut Vec<u8>) {
    let form = match (schema.authentic(msg), has_length) {
        (false, false) => UNSIGNED,
        (true, false) => SIGNED,
        (false, true) => UNSIGNED_WITH_LENGTH,
        (true, true) => SIGNED_WITH_LENGTH,
    };
    wire::put_variant(form, out);
    let start = out.len();
    schema.encode(msg, out);
    let length = out.len() - start;
    // Only the boot message has no bytes.
    if length == 0 {
        out.truncate(start - 1);
        wire::put_variant(BOOT, out);
    } else if has_length {
        // The length is known only after encoding, so append it and rotate it in front of the
        // message.
        wire::put_len(length, out);
        let (_, written) = out.split_at_mut(start);
        written.rotate_right(written.len() - length);
    }
}

/// Returns whether the end of the message at the start of `input` can be found without decoding the
/// message.
pub(crate) fn has_length(input: &Reader<'_>) -> bool {
    !matches!(input.clone().take_variant(), Ok(UNSIGNED | SIGNED))
}

/// Reads an entry, and returns it with the milliseconds since the previous entry.
pub(crate) fn take_entry<S: Schema>(
    schema: &S,
    numbers: Option<&Renumbering>,
    input: &mut Reader<'_>,
) -> Result<(u64, Entry<S::Msg>), WireError> {
    take_entry_with(input, |input| take_msg(schema, numbers, input))
}

/// Reads an entry and the milliseconds since the previous entry, using `take_msg` to read its
/// message.
pub(crate) fn take_entry_with<M>(
    input: &mut Reader<'_>,
    take_msg: impl FnOnce(&mut Reader<'_>) -> Result<M, WireError>,
) -> Result<(u64, Entry<M>), WireError> {
    let pause = input.take_u64()?;
    let entry = match input.take_variant()? {
        INITIAL => Entry::Initial(take_msg(input)?),
        RECEIVED => {
            let from = input.take_loc()?;
            let message_id = MessageId { run: input.take_u64()?, number: input.take_u64()? };
            Entry::Received(from, message_id, take_msg(input)?)
        }
        OWN => Entry::Own,
        ACTION => Entry::Action(take_msg(input)?),
        DUE => Entry::Due(input.take_u64()?),
        BARRIER => Entry::Barrier,
        other => return Err(WireError::UnknownVariant(other)),
    };
    Ok((pause, entry))
}

/// Reads the message of an entry.
pub(crate) fn take_msg<S: Schema>(
    schema: &S,
    numbers: Option<&Renumbering>,
    input: &mut Reader<'_>,
) -> Result<S::Msg, WireError> {
    let decode = |input: &mut Reader<'_>| match numbers {
        Some(numbers) => numbers.decode_logged_message(schema, input),
        None => schema.decode(input),
    };
    let decode_whole = |input: &mut Reader<'_>| {
        let length = usize::try_from(input.take_u64()?).map_err(|_| WireError::Overlong)?;
        let mut message = Reader::trusting(input.take_bytes(length)?);
        let msg = decode(&mut message)?;
        message.finish().map(|()| msg)
    };
    match input.take_variant()? {
        BOOT => Ok(schema.boot()),
        UNSIGNED => decode(input),
        SIGNED => Ok(schema.mark(decode(input)?, true)),
        UNSIGNED_WITH_LENGTH => decode_whole(input),
        SIGNED_WITH_LENGTH => Ok(schema.mark(decode_whole(input)?, true)),
        other => Err(WireError::UnknownVariant(other)),
    }
}
