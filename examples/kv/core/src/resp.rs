//! RESP, the protocol of Redis: requests from clients and replies to them.
//!
//! A request is an array of strings, `*2\r\n$3\r\nGET\r\n$1\r\na\r\n`, or a [line](read_line) of
//! words for people at a terminal, `GET a`. Strings are any bytes. Replies are those of version 2
//! of the protocol, which every client speaks, or of version 3 if a client asks for it.
//!
//! Input is bounded before memory is reserved for it. Any input is a request, the beginning of one,
//! or an error that the client is told.

mod line;
#[cfg(test)]
mod tests;

pub use line::read_line;

/// How many bytes a request may have.
pub const REQUEST_BYTES_MAX: usize = 128 << 10;

/// How many bytes a request may have that is a line.
pub const LINE_BYTES_MAX: usize = 64 << 10;

/// How many strings a request may have. Replicas also read scripts with this limit, so servers
/// with different limits would get different data.
pub const ARGUMENTS_MAX: usize = 4096;

/// How many bytes a number with its line end may have.
const NUMBER_BYTES_MAX: usize = 16;

/// Why bytes are no request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Malformed {
    /// The number of strings is no number.
    #[error("invalid multibulk length")]
    ArgumentCount,
    /// There are too many strings.
    #[error("a request has at most {ARGUMENTS_MAX} words; split the command")]
    TooMany,
    /// A string does not begin with `$`.
    #[error("expected '$'")]
    NoString,
    /// The length of a string is no number, or the string is too long.
    #[error("invalid bulk length")]
    Length,
    /// There is more in a string than its length says.
    #[error("expected a line end behind a string")]
    NoEnd,
    /// A quote does not end, or has more of the word behind it.
    #[error("unbalanced quotes in request")]
    Quotes,
    /// The request is too long.
    #[error("too big request")]
    TooLong,
}

/// A request and how many bytes it has.
pub type Request<'a> = (Vec<&'a [u8]>, usize);

/// The first byte of a request that is an array; any other begins a line.
pub const ARRAY: u8 = b'*';

/// Reads the array of strings at the beginning of `bytes`; nothing if its end is still to come. An
/// empty request, which clients may send, has no strings.
///
/// # Errors
/// If these bytes are the beginning of no array.
pub fn read(bytes: &[u8]) -> Result<Option<Request<'_>>, Malformed> {
    match read_array(bytes)? {
        Some((_, length)) if length > REQUEST_BYTES_MAX => Err(Malformed::TooLong),
        None if bytes.len() >= REQUEST_BYTES_MAX => Err(Malformed::TooLong),
        request => Ok(request),
    }
}

/// The strings of each request in some bytes, and how many bytes the request has. It ends early at
/// bytes that are no request, which no server of this cluster sends.
pub fn requests(mut rest: &[u8]) -> impl Iterator<Item = Request<'_>> {
    std::iter::from_fn(move || {
        let (arguments, length) = read(rest).ok()??;
        rest = rest.get(length..)?;
        Some((arguments, length))
    })
}

fn read_array(bytes: &[u8]) -> Result<Option<Request<'_>>, Malformed> {
    if bytes.first().is_some_and(|first| *first != ARRAY) {
        return Err(Malformed::ArgumentCount);
    }
    let Some((count, mut rest)) = number(bytes, Malformed::ArgumentCount)? else {
        return Ok(None);
    };
    // Redis takes a count below zero for none.
    let count = usize::try_from(count).unwrap_or(0);
    if count > ARGUMENTS_MAX {
        return Err(Malformed::TooMany);
    }
    // Only strings that have come take memory.
    let mut arguments = Vec::new();
    for _ in 0..count {
        match rest.first() {
            None => return Ok(None),
            Some(b'$') => {}
            Some(_) => return Err(Malformed::NoString),
        }
        let Some((length, behind)) = number(rest, Malformed::Length)? else { return Ok(None) };
        let length = usize::try_from(length).map_err(|_| Malformed::Length)?;
        if length > REQUEST_BYTES_MAX {
            return Err(Malformed::Length);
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

/// The number behind the first byte, and what is behind its line end.
fn number(bytes: &[u8], wrong: Malformed) -> Result<Option<(i64, &[u8])>, Malformed> {
    let head = bytes.get(..NUMBER_BYTES_MAX).unwrap_or(bytes);
    let Some(end) = head.iter().position(|byte| *byte == b'\n') else {
        return if head.len() < NUMBER_BYTES_MAX { Ok(None) } else { Err(wrong) };
    };
    let line = bytes.get(1..end).and_then(|line| line.strip_suffix(b"\r")).ok_or(wrong)?;
    let number = integer(line).ok_or(wrong)?;
    Ok(Some((number, bytes.get(end + 1..).unwrap_or_default())))
}

/// The integer that is written so, in the only way in which it is.
pub fn integer(text: &[u8]) -> Option<i64> {
    let number: i64 = std::str::from_utf8(text).ok()?.parse().ok()?;
    (number.to_string().as_bytes() == text).then_some(number)
}

/// Appends the beginning of an array, behind which its elements are to follow.
pub fn put_array(length: usize, out: &mut Vec<u8>) {
    put_line(ARRAY, length, out);
}

/// Appends a request.
pub fn put_request(arguments: &[&[u8]], out: &mut Vec<u8>) {
    put_array(arguments.len(), out);
    for argument in arguments {
        put_string(argument, out);
    }
}

/// A version of the protocol, which decides what replies look like.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Version {
    /// The one that a connection begins with.
    #[default]
    Two,
    /// The one that has maps and a value for nothing.
    Three,
}

/// A reply to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply<'a> {
    /// One of the words that say that something is done.
    Done(&'static str),
    /// A mistake: a word that tells its kind, and a sentence.
    Error(String),
    /// An integer.
    Integer(i64),
    /// A string, or none.
    String(Option<&'a [u8]>),
    /// A string that the server has composed.
    Text(String),
    /// The absence of an array: a transaction was not performed.
    Aborted,
    /// Several replies.
    Array(Vec<Reply<'a>>),
    /// Names with their values.
    Map(Vec<(&'static str, Reply<'a>)>),
}

impl Reply<'_> {
    /// How many bytes its strings have together.
    pub fn string_bytes(&self) -> usize {
        match self {
            Self::Done(_) | Self::Error(_) | Self::Integer(_) | Self::Aborted => 0,
            Self::Text(text) => text.len(),
            Self::String(text) => text.map_or(0, <[u8]>::len),
            Self::Array(replies) => replies.iter().map(Self::string_bytes).sum(),
            Self::Map(entries) => entries.iter().map(|(_, reply)| reply.string_bytes()).sum(),
        }
    }

    /// Appends the reply.
    pub fn write(&self, version: Version, out: &mut Vec<u8>) {
        match self {
            Self::Done(word) => put_line(b'+', word, out),
            // A line end within would be taken for that of the reply.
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
                replies.iter().for_each(|reply| reply.write(version, out));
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
