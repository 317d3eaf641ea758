//! The items of a batch. A plain [command](crate::storage::command) is stored as an item without a
//! prefix. Other items begin with the byte `c1`, which MessagePack never uses.
//!
//! ```text
//! offset  bytes  a command with a request identifier
//!      0      2  c1 01
//!      2     16  the key of the identifier
//!     18      8  its index, or 2^64 - 1 without one
//!     26      4  the number of requests to remember
//!     30         the command
//!
//! offset  bytes  a version of commands that all members know
//!      0      2  c1 02
//!      2      4  the version
//! ```

use crate::base::request::RequestId;

const MARK: u8 = 0xc1;
const REQUEST: u8 = 1;
const VERSION: u8 = 2;

/// An item of a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Item<'b> {
    Command(&'b [u8]),
    /// A command that is applied at most once per identifier. It carries the proposer's
    /// `requests_max`, because all members must forget the same requests.
    Request {
        id: RequestId,
        requests_max: u32,
        command: &'b [u8],
    },
    Version(u32),
}

impl<'b> Item<'b> {
    /// Parses an item. An item of an unknown kind, from a later release, counts as a command, which
    /// then fails to decode.
    pub fn from_bytes(bytes: &'b [u8]) -> Self {
        Self::parse_marked(bytes).unwrap_or(Self::Command(bytes))
    }

    /// Parses an item that begins with `MARK`. Returns `None` for any other or malformed item.
    fn parse_marked(bytes: &'b [u8]) -> Option<Self> {
        match bytes {
            [MARK, REQUEST, rest @ ..] => {
                let (key, rest) = rest.split_first_chunk()?;
                let (after, rest) = rest.split_first_chunk()?;
                let (requests_max, command) = rest.split_first_chunk()?;
                let after = Some(u64::from_be_bytes(*after)).filter(|after| *after != u64::MAX);
                let id = RequestId { key: u128::from_be_bytes(*key), after };
                Some(Self::Request { id, requests_max: u32::from_be_bytes(*requests_max), command })
            }
            [MARK, VERSION, rest @ ..] => {
                Some(Self::Version(u32::from_be_bytes(rest.try_into().ok()?)))
            }
            _ => None,
        }
    }

    pub fn to_bytes(self) -> Vec<u8> {
        match self {
            Self::Command(command) => command.to_vec(),
            Self::Request { id, requests_max, command } => {
                let key = id.key.to_be_bytes();
                let after = id.after.unwrap_or(u64::MAX).to_be_bytes();
                [&[MARK, REQUEST], &key[..], &after, &requests_max.to_be_bytes(), command].concat()
            }
            Self::Version(version) => [&[MARK, VERSION], &version.to_be_bytes()[..]].concat(),
        }
    }
}
