//! RESP, the protocol of Redis: requests from clients and replies to them.
//!
//! A request is an array of strings, `*2\r\n$3\r\nGET\r\n$1\r\na\r\n`, or a [line](read_line) of
//! words typed at a terminal, `GET a`. Strings may contain any bytes. Replies use version 2 of the
//! protocol, which every client speaks, or version 3 if a client asks for it.
//!
//! Lengths are checked before memory is reserved. Every input is a request, a prefix of a request,
//! or an error that is reported to the client.

mod line;
#[cfg(test)]
mod tests;

pub use line::read_line;

/// How many bytes a request may have.
pub const REQUEST_BYTES_MAX: usize = 128 << 10;

/// The maximum length of an inline request, which is a line of words.
pub const LINE_BYTES_MAX: usize = 64 << 10;

/// How many strings a request may have. Replicas also parse scripts with this limit, so servers
/// with different limits would diverge.
pub const ARGUMENTS_MAX: usize = 4096;

/// The maximum length of a line that holds a number, including its line end.
const NUMBER_BYTES_MAX: usize = 16;

/// The reason why the input is not a valid request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Malformed {
    /// The count of strings is not a number.
    #[error("invalid multibulk length")]
    ArgumentCount,
    /// There are too many strings.
    #[error("a request has at most {ARGUMENTS_MAX} words; split the command")]
    TooMany,
    /// A string does not begin with `$`.
    #[error("expected '$'")]
    NoString,
    /// The length of a string is no number.
    #[error("invalid bulk length")]
    Length,
    /// A string is longer than its declared length.
    #[error("expected a line end behind a string")]
    NoEnd,
    /// A quote is not closed, or the word continues after the closing quote.
    #[error("unbalanced quotes in request")]
    Quotes,
    /// The request is too long.
    #[error("too big request: a command has at most {} KiB", REQUEST_BYTES_MAX >> 10)]
    TooLong,
}

/// The strings of a request, and its encoded length in bytes.
pub type Request<'a> = (Vec<&'a [u8]>, usize);

/// The first byte of a request that is an array. Any other byte begins an inline request.
pub const ARRAY: u8 = b'*';

/// Parses the array of strings at the beginning of `bytes`. Returns `None` if the array is
/// incomplete. An empty request, which clients may send, has no strings.
///
/// # Errors
/// If `bytes` is not the beginning of a valid array.
pub fn read(bytes: &[u8]) -> Result<Option<Request<'_>>, Malformed> {
    match read_array(bytes)? {
        Some((_, length)) if length > REQUEST_BYTES_MAX => Err(Malformed::TooLong),
        None if bytes.len() >= REQUEST_BYTES_MAX => Err(Malformed::TooLong),
        request => Ok(request),
    }
}

/// Iterates over the requests in `rest`, yielding the strings and the length of each. Stops early
/// at malformed bytes, which no server of this cluster sends.
pub fn requests(mut rest: &[u8]) -> impl Iterator<Item = Request<'_>> {
    std::iter::from_fn(move || {
        let (arguments, length) = read(rest).ok()??;
        rest = rest.get(length..)?;
        Some((arguments, length))
    })
}

/// Parses the array of strings at the beginning of `bytes`, without a limit on its total length.
/// Returns `None` if the array is incomplete.
fn read_array(bytes: &[u8]) -> Result<Option<Request<'_>>, Malformed> {
    if bytes.first().is_some_and(|first| *first != ARRAY) {
        return Err(Malformed::ArgumentCount);
    }
    let Some((count, mut rest)) = read_number_line(bytes, Malformed::ArgumentCount)? else {
        return Ok(None);
    };
    // Redis treats a negative count as zero.
    let count = usize::try_from(count).unwrap_or(0);
    if count > ARGUMENTS_MAX {
        return Err(Malformed::TooMany);
    }
    // Do not reserve `count` entries, so that only strings that have arrived take memory.
    let mut arguments = Vec::new();
    for _ in 0..count {
        match rest.first() {
            None => return Ok(None),
            Some(b'$') => {}
            Some(_) => return Err(Malformed::NoString),
        }
        let Some((length, behind)) = read_number_line(rest, Malformed::Length)? else {
            return Ok(None);
        };
        let length = usize::try_from(length).map_err(|_| Malformed::Length)?;
        if length > REQUEST_BYTES_MAX {
            return Err(Malformed::TooLong);
        }
        let Some((argument, behind)) = behind.split_at_checked(length) else { return Ok(None) };
        let Some((end, behind)) = behind.split_at_checked(2) else { return Ok(None) };
        if end != b"\r\n" {
            return Err(Malformed::NoEnd);
        }
        arguments.push(argument);
        rest = behind;
    }
    Ok(Some((arguments, bytes.len() - rest.len())))
}

/// Parses a line such as `*2\r\n`, and returns its number and the bytes after the line. Returns
/// `None` if the line is incomplete, and the error `wrong` if it is malformed.
fn read_number_line(bytes: &[u8], wrong: Malformed) -> Result<Option<(i64, &[u8])>, Malformed> {
    let head = bytes.get(..NUMBER_BYTES_MAX).unwrap_or(bytes);
    let Some(end) = head.iter().position(|byte| *byte == b'\n') else {
        return if head.len() < NUMBER_BYTES_MAX { Ok(None) } else { Err(wrong) };
    };
    let line = bytes.get(1..end).and_then(|line| line.strip_suffix(b"\r")).ok_or(wrong)?;
    let number = integer(line).ok_or(wrong)?;
    Ok(Some((number, bytes.get(end + 1..).unwrap_or_default())))
}

/// Parses `text` as an integer in canonical decimal form. For example, `-5` is accepted, but `+5`
/// and `05` are not.
pub fn integer(text: &[u8]) -> Option<i64> {
    let number: i64 = std::str::from_utf8(text).ok()?.parse().ok()?;
    (number.to_string().as_bytes() == text).then_some(number)
}

/// Appends the header of an array with `length` elements, such as `*2\r\n`. The elements must
/// follow.
pub fn put_array(length: usize, out: &mut Vec<u8>) {
    put_line(ARRAY, length, out);
}

/// Appends `arguments` as a request, which is an array of strings.
pub fn put_request(arguments: &[&[u8]], out: &mut Vec<u8>) {
    put_array(arguments.len(), out);
    for argument in arguments {
        put_string(argument, out);
    }
}

/// A version of the protocol, which decides what replies look like.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Version {
    /// RESP2, with which every connection begins.
    #[default]
    Two,
    /// RESP3, which adds maps and a null value.
    Three,
}

/// A reply to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply<'a> {
    /// A status word such as `OK` or `PONG`.
    Done(&'static str),
    /// An error: a word for its kind, followed by a message.
    Error(String),
    /// An integer.
    Integer(i64),
    /// A string, or none.
    String(Option<&'a [u8]>),
    /// A string that the server has composed.
    Text(String),
    /// The null array, which means that a transaction was not executed.
    Aborted,
    /// Several replies.
    Array(Vec<Reply<'a>>),
    /// Names with their values.
    Map(Vec<(&'static str, Reply<'a>)>),
}

impl Reply<'_> {
    /// Returns the total length of the strings in the reply.
    pub fn string_bytes(&self) -> usize {
        match self {
            Self::Done(_) | Self::Error(_) | Self::Integer(_) | Self::Aborted => 0,
            Self::Text(text) => text.len(),
            Self::String(text) => text.map_or(0, <[u8]>::len),
            Self::Array(replies) => replies.iter().map(Self::string_bytes).sum(),
            Self::Map(entries) => entries.iter().map(|(_, reply)| reply.string_bytes()).sum(),
        }
    }

    /// Appends the reply to `out`, encoded for the protocol `version`.
    pub fn write(&self, version: Version, out: &mut Vec<u8>) {
        match self {
            Self::Done(word) => put_line(b'+', word, out),
            // A line break in the text would end the reply early.
            Self::Error(text) => put_line(b'-', text.replace(['\r', '\n'], " "), out),
            Self::Integer(number) => put_line(b':', number, out),
            Self::String(None) => out.extend(match version {
                Version::Two => &b"$-1\r\n"[..],
                Version::Three => b"_\r\n",
            }),
            Self::String(Some(text)) => put_string(text, out),
            Self::Text(text) => put_string(text.as_bytes(), out),
            Self::Aborted if version == Version::Two => out.extend(b"*-1\r\n"),
            Self::Aborted => Self::String(None).write(version, out),
            Self::Array(replies) => {
                put_array(replies.len(), out);
                for reply in replies {
                    reply.write(version, out);
                }
            }
            Self::Map(entries) => {
                match version {
                    Version::Two => put_array(2 * entries.len(), out),
                    Version::Three => put_line(b'%', entries.len(), out),
                }
                for (name, value) in entries {
                    put_string(name.as_bytes(), out);
                    value.write(version, out);
                }
            }
        }
    }
}

fn put_line(kind: u8, text: impl std::fmt::Display, out: &mut Vec<u8>) {
    out.push(kind);
    out.extend(text.to_string().as_bytes());
    out.extend(b"\r\n");
}

fn put_string(text: &[u8], out: &mut Vec<u8>) {
    put_line(b'$', text.len(), out);
    out.extend(text);
    out.extend(b"\r\n");
}
