//! Steps processes of another program, over a pair of pipes.
//!
//! The simulator controls time, order and randomness, and processes have no access to these, so
//! processes can run in another program. `evc sim --engine native` starts a generated program with
//! `--stepped`, which calls `serve`, and steps the processes behind a [`Remote`] like any others.
//!
//! The stepping side sends one request (a `Question`) at a time, and the program replies to the
//! requests that need a reply. Requests and replies are frames: a little-endian length of eight
//! bytes, followed by the content in the encoding of [`crate::wire`].
//!
//! Messages stay in the program and are identified by IDs, because their wire encoding does not
//! contain signatures. Their values are sent along for traces. A state-space search works with
//! [states](RemoteState) rather than processes: equal states have the same ID. Both ends have the
//! same version and trust each other, so the protocol is not meant for other programs.

mod process;
mod serve;
mod state;

use std::io::{self, BufRead, Read, Write};
use std::sync::Arc;

use crate::effects::Send;
use crate::wire::{Reader, WireError, put_i64, put_variant};
use crate::{Datum, Effects, Fault, FaultKind, Loc, Site, Sum, Tok, Value};

pub use process::{Messages, Msg, Remote, RemoteProcess};
pub use serve::serve;
pub use state::RemoteState;

/// A request to the remote program. Processes and messages have IDs in the order of their creation.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Question {
    /// Installs the process of a location; the answer is [`Installed`].
    Install(Loc),
    /// Creates a message from a header, a body and a flag for whether it is signed; the answer is
    /// [`Posted`].
    Post(Vec<Tok>, Value, bool),
    /// Lets a process handle a message; the answer is [`Stepped`].
    Step(i64, i64),
    /// Queries the names and values of a process's state variables.
    State(i64),
    /// Copies a process. The copy receives the next ID; there is no answer.
    Copy(i64),
    /// Drops a process; there is no answer.
    Forget(i64),
    /// Stores the current state of a process; the answer is the ID of the first stored process in
    /// an equal state.
    Keep(i64),
    /// Lets a copy of a stored process handle a message, and stores it; the answer is [`Followed`].
    Follow(i64, i64),
}

/// The reply to `Install`: whether the process has halted and the actions that it offers, or a
/// run-time error. The vector is empty if the location has no process.
type Installed = Sum<Vec<(bool, Offers)>, Complaint>;

/// The reply to `Post`: the new message, or else the type that its body should have. The vector is
/// empty if no message has that header.
type Posted = Sum<Numbered, Vec<String>>;

/// Messages that a process sends: delay, destination, message.
type Sends = Vec<(i64, Loc, Numbered)>;

/// The actions that a process offers in its current state. They are sent with each new state,
/// because querying them would double the number of requests.
type Offers = Sum<Sends, Complaint>;

/// The reply to `Step`: whether the process has halted, the messages that it sends and the actions
/// that it then offers, or a run-time error.
type Stepped = Sum<(bool, Sends, Offers), Complaint>;

/// The reply to `Follow`: the ID of the first stored process in the resulting state, and the result
/// of the step.
type Followed = Sum<(i64, (bool, Sends, Offers)), Complaint>;

/// A message as sent over the pipe: its ID, header and body, whether it is signed, and whether it
/// is an action.
type Numbered = (i64, Vec<Tok>, Value, bool, bool);

/// A run-time error as sent over the pipe: its description, file, line and column.
type Complaint = (String, String, i64, i64);

/// Converts a run-time error to the tuple that is sent over the pipe.
fn fault_to_wire(fault: &Fault) -> Complaint {
    let Site { file, line, column } = &fault.site;
    (fault.kind.to_string(), file.to_string(), i64::from(*line), i64::from(*column))
}

/// Reconstructs a run-time error from the tuple that was sent over the pipe.
fn fault_from_wire((words, file, line, column): Complaint) -> Fault {
    let number = |number| u32::try_from(number).unwrap_or_default();
    let site = Site::of(&file, number(line), number(column));
    Fault::new(FaultKind::Raised(words), site)
}

/// Converts the offered actions that the remote program has reported to sends, or to a run-time
/// error.
fn offers_from_wire(offers: Offers) -> Result<Arc<[Send<Msg>]>, Fault> {
    match offers {
        Sum::Inl(sends) => Ok(sends.into_iter().map(send_from_wire).collect()),
        Sum::Inr(complaint) => Err(fault_from_wire(complaint)),
    }
}

/// Converts a delay, a destination and a message from the pipe to a `Send`.
fn send_from_wire((delay_ms, to, numbered): (i64, Loc, Numbered)) -> Send<Msg> {
    Send { delay_ms: delay_ms.cast_unsigned(), to, msg: Msg::from(numbered) }
}

/// Adds `sends`, the messages that a process sends or offers, to the effects `fx`.
fn record_sends(sends: impl IntoIterator<Item = Send<Msg>>, fx: &mut Effects<Msg>) {
    for Send { delay_ms, to, msg } in sends {
        fx.send_after(delay_ms, to, msg);
    }
}

impl Question {
    fn encode(&self, out: &mut Vec<u8>) {
        let mut put = |variant, numbers: &[i64]| {
            put_variant(variant, out);
            for number in numbers {
                put_i64(*number, out);
            }
        };
        match self {
            Self::Install(loc) => {
                put(0, &[]);
                loc.encode(out);
            }
            Self::Post(header, body, signed) => {
                put(1, &[]);
                header.encode(out);
                body.encode(out);
                signed.encode(out);
            }
            Self::Step(process, msg) => put(2, &[*process, *msg]),
            Self::State(process) => put(3, &[*process]),
            Self::Copy(process) => put(4, &[*process]),
            Self::Forget(process) => put(5, &[*process]),
            Self::Keep(process) => put(6, &[*process]),
            Self::Follow(process, msg) => put(7, &[*process, *msg]),
        }
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(match input.take_variant()? {
            0 => Self::Install(input.take_loc()?),
            1 => Self::Post(Datum::decode(input)?, Datum::decode(input)?, Datum::decode(input)?),
            2 => Self::Step(input.take_i64()?, input.take_i64()?),
            3 => Self::State(input.take_i64()?),
            4 => Self::Copy(input.take_i64()?),
            5 => Self::Forget(input.take_i64()?),
            6 => Self::Keep(input.take_i64()?),
            7 => Self::Follow(input.take_i64()?, input.take_i64()?),
            other => return Err(WireError::UnknownVariant(other)),
        })
    }
}

/// Writes a length-prefixed frame to `out`. `encode` produces the payload.
fn write_frame(out: &mut impl Write, encode: impl FnOnce(&mut Vec<u8>)) -> io::Result<()> {
    let mut payload = Vec::new();
    encode(&mut payload);
    out.write_all(&(payload.len() as u64).to_le_bytes())?;
    out.write_all(&payload)
}

/// Reads one frame and returns its payload, or `None` if the other end has closed the pipe before
/// the frame.
fn read_frame(input: &mut impl BufRead) -> io::Result<Option<Vec<u8>>> {
    if input.fill_buf()?.is_empty() {
        return Ok(None);
    }
    let mut length = [0; 8];
    input.read_exact(&mut length)?;
    let length = u64::from_le_bytes(length);
    let mut payload = Vec::new();
    if input.take(length).read_to_end(&mut payload)? as u64 == length {
        Ok(Some(payload))
    } else {
        Err(io::ErrorKind::UnexpectedEof.into())
    }
}

/// Decodes the whole `payload` of a frame with `decode`. Trailing bytes are an error.
fn decode_payload<T>(
    payload: &[u8],
    decode: impl FnOnce(&mut Reader<'_>) -> Result<T, WireError>,
) -> io::Result<T> {
    let mut reader = Reader::trusting(payload);
    let said = decode(&mut reader).and_then(|said| reader.finish().map(|()| said));
    said.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}
