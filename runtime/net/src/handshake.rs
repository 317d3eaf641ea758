//! The handshake: two nodes check whether they are compatible.
//!
//! Numbers are big-endian. The connecting side starts with its *hello*:
//!
//! ```text
//! offset  bytes  what
//!      0      4  magic: the characters `evml`
//!      4      2  protocol version: 3 if messages can contain signed values, otherwise 2
//!      6     16  fingerprint of the specification's messages (`Schema::fingerprint`)
//!     22      8  run of the dialling side, a number by chance that it keeps until it ends
//!     30      8  number of the message that comes first, among all from here to there in that run
//!     38      1  length n of the next name
//!     39      n  name of the location that dials, UTF-8
//!   39+n      1  length m of the next name
//!   40+n      m  name of the location it wants to reach, UTF-8
//! ```
//!
//! Messages are counted from 0 without gaps, so the run and the number identify every message.
//! Traces use this, and a node skips the messages of another node that it has already received. If
//! the configuration forbids restarts, the run also reveals a restarted peer.
//!
//! The part after the version may differ in other versions. The accepting side answers:
//!
//! ```text
//! offset  bytes  what
//!      0      4  magic: the characters `evml`
//!      4      2  protocol version
//!      6      1  0: accepted, the answer ends here; 1: refused
//!      7      2  length n of the reason
//!      9      n  the reason, text for people, UTF-8, at most 1024 bytes
//! ```
//!
//! A connection that does not start with the magic is closed without an answer. After an
//! acceptance, the connecting side sends [frames](crate::frame), and the accepting side sends
//! nothing until the connecting side ends its half of the connection. When the node has accepted
//! every frame, the accepting side answers with the byte [`TAKEN`] and closes. A connection that
//! ends without it may have lost messages. Both sides limit the handshake to five seconds.
//!
//! The fingerprint distinguishes honest nodes with different specifications. It is no protection:
//! anyone who can connect can impersonate any location, unless the configuration has a table
//! `[tls]`. Then all this is sent inside TLS 1.3, both sides show a certificate, and the name in a
//! hello must be one of the certificate. A node with TLS answers a plain hello with a refusal; one
//! without TLS answers a TLS handshake with the alert `handshake_failure`.

#[cfg(test)]
mod tests;
#[cfg(feature = "tls")]
mod tls_error;

use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use evc_runtime::Loc;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::timeout;

use crate::connection::GONE;

/// The first bytes of a connection.
pub const MAGIC: [u8; 4] = *b"evml";

/// The protocol version of nodes whose messages can contain signed values, or cannot. In version 2,
/// such a value had a signature of its own.
#[must_use]
pub const fn version(has_signed_values: bool) -> u16 {
    if has_signed_values { 3 } else { 2 }
}

/// How long a handshake may take.
pub const HANDSHAKE_TIME_MAX: Duration = Duration::from_secs(5);

/// The byte with which the accepting side confirms all frames.
pub const TAKEN: u8 = 1;

/// How long a refused connection may remain open, and how much is read from it in that time.
const LINGER_TIME_MAX: Duration = Duration::from_secs(1);
const LINGER_BYTES_MAX: u64 = 1 << 16;

/// The greatest length of a refusal's reason in bytes.
const REASON_BYTES_MAX: usize = 1024;

/// The start of a TLS connection: a handshake record of any version 3.
const TLS_START: [u8; 2] = [0x16, 3];

/// The fatal alert `handshake_failure` of TLS.
const TLS_REFUSAL: [u8; 7] = [0x15, 3, 3, 0, 2, 2, 40];

/// The bit in the number of a run that says that the node keeps its state on disk.
const LASTING: u64 = 1 << 53;

const ACCEPTED: u8 = 0;
const REFUSED: u8 = 1;

/// Why a handshake failed. Names and reasons from the peer are escaped.
#[derive(Debug, thiserror::Error)]
pub enum HandshakeError {
    /// The connection failed or ended.
    #[error("the connection was cut: {0}")]
    Cut(std::io::Error),
    /// The two sides do not agree on TLS, or one rejects the other's certificate.
    #[error("{0}")]
    Tls(String),
    /// The peer uses TLS, but this side does not.
    #[error("the peer speaks TLS, but the configuration here has no table [tls]")]
    UnwantedTls,
    /// The peer does not use TLS, but this side does.
    #[error("the peer does not speak TLS, but the configuration here has a table [tls]")]
    WithoutTls,
    /// The peer claims to be a location that is not in its certificate.
    #[error("the peer says it is `{0}`, but its certificate is not for that location")]
    NotCertified(Loc),
    /// The handshake was not complete in time.
    #[error("no handshake within {} s", HANDSHAKE_TIME_MAX.as_secs())]
    TimedOut,
    /// The peer does not speak this protocol.
    #[error("the peer does not speak the protocol of evml nodes")]
    Magic,
    /// The peer speaks another version of it.
    #[error("the peer speaks version {theirs} of the protocol, this node version {ours}")]
    Version {
        /// The peer's version.
        theirs: u16,
        /// The version here.
        ours: u16,
    },
    /// The peer runs a specification with other messages.
    #[error(
        "the peer's messages have the fingerprint {theirs:032x}, this node's {ours:032x}: \
         the two run different specifications"
    )]
    Fingerprint {
        /// The peer's fingerprint.
        theirs: u128,
        /// The fingerprint here.
        ours: u128,
    },
    /// The peer claims to be a location that is not in the configuration.
    #[error("the peer says it is `{0}`, which the configuration does not have")]
    UnknownPeer(String),
    /// The peer wants to reach another location.
    #[error("the peer wants to reach `{wanted}`, but this is `{here}`")]
    WrongPlace {
        /// The location the peer wants to reach.
        wanted: String,
        /// The location of this side.
        here: Loc,
    },
    /// The peer has restarted, which the configuration forbids.
    #[error(
        "`{0}` was started again and has forgotten what it did, which `restart = false` in the \
         configuration forbids"
    )]
    Restarted(Loc),
    /// The peer kept its state on disk, and was started without it.
    #[error(
        "`{0}` was started without the data folder that it had, and has forgotten what it did; it \
         can come back only with that folder"
    )]
    Lost(Loc),
    /// The peer keeps its state on disk, and was started with an old one.
    #[error(
        "`{0}` was started with an old copy of its data folder, and has forgotten what it did since \
         then; it can come back only with the newest one"
    )]
    Old(Loc),
    /// The accepting peer refused.
    #[error(
        "the peer (protocol version {theirs}) refused this node (protocol version {ours}, \
         fingerprint {fingerprint:032x}): {reason}"
    )]
    Refused {
        /// The peer's version of the protocol.
        theirs: u16,
        /// The version here.
        ours: u16,
        /// The fingerprint here.
        fingerprint: u128,
        /// The reason it gave.
        reason: String,
    },
    /// The answer is invalid.
    #[error("the peer's answer is neither an acceptance nor a refusal")]
    Answer,
}

impl From<std::io::Error> for HandshakeError {
    fn from(error: std::io::Error) -> Self {
        #[cfg(feature = "tls")]
        if let Some(reason) = tls_error::reason(&error) {
            return Self::Tls(shown(&reason));
        }
        if error.kind() == std::io::ErrorKind::UnexpectedEof {
            return Self::Cut(std::io::Error::new(error.kind(), GONE));
        }
        Self::Cut(error)
    }
}

impl HandshakeError {
    /// Whether to send the reason to the peer.
    fn is_refusal(&self) -> bool {
        match self {
            Self::Version { .. }
            | Self::Fingerprint { .. }
            | Self::UnknownPeer(_)
            | Self::WrongPlace { .. }
            | Self::UnwantedTls
            | Self::WithoutTls
            | Self::NotCertified(_)
            | Self::Restarted(_)
            | Self::Lost(_)
            | Self::Old(_) => true,
            Self::Cut(_)
            | Self::TimedOut
            | Self::Magic
            | Self::Refused { .. }
            | Self::Answer
            | Self::Tls(_) => false,
        }
    }

    /// The reason from the peer's point of view: its *this node* is our peer.
    fn reason(&self) -> String {
        match self {
            Self::Version { theirs, ours } => {
                format!("protocol version {ours} is spoken here, not {theirs}")
            }
            Self::Fingerprint { theirs, ours } => format!(
                "messages with the fingerprint {ours:032x} are spoken here, not {theirs:032x}: \
                 the two nodes run different specifications"
            ),
            Self::UnknownPeer(name) => {
                format!("the configuration here has no location `{name}`")
            }
            Self::WrongPlace { here, .. } => format!("this is `{here}`"),
            Self::WithoutTls => {
                "TLS is spoken here: the configuration needs a table [tls]".to_owned()
            }
            Self::NotCertified(loc) => format!("the certificate is not for `{loc}`"),
            Self::Cut(_)
            | Self::TimedOut
            | Self::Magic
            | Self::Refused { .. }
            | Self::Answer
            | Self::Tls(_)
            | Self::Restarted(_)
            | Self::Lost(_)
            | Self::Old(_)
            | Self::UnwantedTls => self.to_string(),
        }
    }
}

/// Identifies one of the messages from one location to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Serial {
    /// The run of the sender's program: a random number.
    pub run: u64,
    /// The number of earlier messages on the same link in that run.
    pub number: u64,
}

impl Serial {
    /// The first message of a new run.
    pub fn begin() -> Self {
        // The standard library's source of randomness without a dependency. Readers of traces may
        // support only numbers of 53 bits.
        let chance = std::collections::hash_map::RandomState::new().build_hasher().finish();
        Self { run: chance >> 11, number: 0 }
    }

    /// The first message of a node that keeps its state on disk. Others recognise this by the
    /// number.
    pub fn lasting() -> Self {
        let Self { run, number } = Self::begin();
        Self { run: run | LASTING, number }
    }
}

/// The hello of the connecting side.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hello {
    /// The [version] of the protocol.
    pub version: u16,
    /// The fingerprint of its messages.
    pub fingerprint: u128,
    /// The location that dials.
    pub from: Loc,
    /// The location it wants to reach.
    pub to: Loc,
    /// The number of its first message.
    pub first: Serial,
}

/// What the accepting side requires.
#[derive(Clone, Debug)]
pub struct Welcome {
    /// The [version] of the protocol.
    pub version: u16,
    /// The fingerprint of its messages.
    pub fingerprint: u128,
    /// The location of this side.
    pub at: Loc,
    /// The locations that may connect: all of the configuration.
    pub known: Vec<Loc>,
    /// The locations that must not restart.
    pub lasting: Lasting,
}

impl Welcome {
    /// The hello of this side, whose next message is `first`. Still without another place to reach.
    pub(crate) fn hello(&self, first: Serial) -> Hello {
        let Self { version, fingerprint, at, .. } = *self;
        Hello { version, fingerprint, from: at, to: at, first }
    }
}

/// Detects nodes that have forgotten their state: the run of each location that was seen, and the
/// number of its next message.
#[derive(Clone, Debug, Default)]
pub struct Lasting {
    runs: Arc<BTreeMap<Loc, Mutex<Option<Serial>>>>,
    /// Whether nodes without a data folder may restart.
    may_restart: bool,
}

impl Lasting {
    /// Creates it for those locations.
    pub fn new(locs: impl IntoIterator<Item = Loc>, may_restart: bool) -> Self {
        let runs = Arc::new(locs.into_iter().map(|loc| (loc, Mutex::default())).collect());
        Self { runs, may_restart }
    }

    /// Notes the next message of a location, unless another run of it has connected since.
    pub(crate) fn note(&self, loc: Loc, next: Serial) {
        let Some(known) = self.runs.get(&loc) else { return };
        let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = known.as_mut().filter(|known| known.run == next.run) {
            known.number = known.number.max(next.number);
        }
    }

    /// How many messages of a location, from `first` on, have already been received.
    pub(crate) fn duplicates(&self, loc: Loc, first: Serial) -> u64 {
        let Some(known) = self.runs.get(&loc) else { return 0 };
        match *known.lock().unwrap_or_else(PoisonError::into_inner) {
            Some(next) if next.run == first.run => next.number.saturating_sub(first.number),
            _ => 0,
        }
    }

    /// Notes the next message of a location that was seen before this program started.
    pub(crate) fn remember(&self, loc: Loc, next: Serial) {
        if let Some(known) = self.runs.get(&loc) {
            *known.lock().unwrap_or_else(PoisonError::into_inner) = Some(next);
        }
    }

    /// Checks whether a location may connect with that message as the next one.
    fn admit(&self, loc: Loc, next: Serial) -> Result<(), HandshakeError> {
        let Some(known) = self.runs.get(&loc) else { return Ok(()) };
        let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
        match *known {
            Some(before) if before.run & LASTING != 0 => {
                if before.run != next.run {
                    return Err(HandshakeError::Lost(loc));
                }
                if before.number > next.number {
                    return Err(HandshakeError::Old(loc));
                }
            }
            Some(before) if before.run == next.run => {}
            Some(_) if !self.may_restart => return Err(HandshakeError::Restarted(loc)),
            _ => *known = Some(next),
        }
        Ok(())
    }
}

/// The peer's authenticated identity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proof {
    /// Nothing, and no authentication is required: any claim is accepted.
    NotAsked,
    /// Nothing, although a certificate is required.
    Missing,
    /// Its certificate is for these locations.
    Of(Vec<Loc>),
}

/// Handshake of the connecting side.
///
/// # Errors
/// If the peer refuses, is not a node, fails, or takes too long.
pub async fn dial(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    hello: Hello,
) -> Result<(), HandshakeError> {
    let shake = async {
        stream.write_all(&hello_bytes(hello)).await?;
        stream.flush().await?;
        let (theirs, ours) = (read_start(stream).await?, hello.version);
        match stream.read_u8().await? {
            ACCEPTED if theirs == ours => Ok(()),
            ACCEPTED => Err(HandshakeError::Version { theirs, ours }),
            REFUSED => {
                let (fingerprint, reason) = (hello.fingerprint, shown(&read_reason(stream).await?));
                Err(HandshakeError::Refused { theirs, ours, fingerprint, reason })
            }
            _ => Err(HandshakeError::Answer),
        }
    };
    timeout(HANDSHAKE_TIME_MAX, shake).await.unwrap_or(Err(HandshakeError::TimedOut))
}

/// Handshake of the accepting side. Returns the hello if `proof` confirms its location. A peer that
/// speaks the protocol but is refused is told the reason.
///
/// # Errors
/// If the peer cannot be accepted, is not a node, fails, or takes too long.
pub async fn accept(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    welcome: &Welcome,
    proof: &Proof,
) -> Result<Hello, HandshakeError> {
    let shake = async {
        let judged = judge(stream, welcome, proof).await;
        let mut answer = start(welcome.version);
        match &judged {
            Ok(_) => answer.push(ACCEPTED),
            Err(HandshakeError::UnwantedTls) => answer = TLS_REFUSAL.to_vec(),
            Err(error) if error.is_refusal() => push_refusal(&mut answer, &error.reason()),
            Err(_) => return judged,
        }
        stream.write_all(&answer).await?;
        stream.flush().await?;
        judged
    };
    let judged = timeout(HANDSHAKE_TIME_MAX, shake).await.unwrap_or(Err(HandshakeError::TimedOut));
    if judged.as_ref().is_err_and(HandshakeError::is_refusal) {
        linger(stream).await;
    }
    judged
}

/// Waits until a refused peer has read the reason. Closing the connection with unread bytes would
/// reset it, and the peer would see that instead.
pub(crate) async fn linger(stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) {
    let end = async {
        stream.shutdown().await?;
        let mut rest = (&mut *stream).take(LINGER_BYTES_MAX);
        tokio::io::copy(&mut rest, &mut tokio::io::sink()).await
    };
    // The connection is closed next in any case.
    drop(timeout(LINGER_TIME_MAX, end).await);
}

async fn judge(
    stream: &mut (impl AsyncRead + Unpin),
    welcome: &Welcome,
    proof: &Proof,
) -> Result<Hello, HandshakeError> {
    let theirs = read_start(stream).await?;
    // Before anything else is read from an unauthenticated peer.
    if *proof == Proof::Missing {
        return Err(HandshakeError::WithoutTls);
    }
    let version = welcome.version;
    if theirs != version {
        return Err(HandshakeError::Version { theirs, ours: version });
    }
    let theirs = stream.read_u128().await?;
    let first = Serial { run: stream.read_u64().await?, number: stream.read_u64().await? };
    let from = read_name(stream).await?;
    let wanted = read_name(stream).await?;
    if theirs != welcome.fingerprint {
        return Err(HandshakeError::Fingerprint { theirs, ours: welcome.fingerprint });
    }
    if wanted != welcome.at.name() {
        return Err(HandshakeError::WrongPlace { wanted: shown(&wanted), here: welcome.at });
    }
    let known = welcome.known.iter().find(|loc| loc.name() == from);
    let from = *known.ok_or_else(|| HandshakeError::UnknownPeer(shown(&from)))?;
    match proof {
        Proof::NotAsked => {}
        Proof::Of(locs) if locs.contains(&from) => {}
        Proof::Of(_) | Proof::Missing => return Err(HandshakeError::NotCertified(from)),
    }
    welcome.lasting.admit(from, first)?;
    Ok(Hello { version, fingerprint: theirs, from, to: welcome.at, first })
}

/// Reads magic and version, which come first in every version.
async fn read_start(stream: &mut (impl AsyncRead + Unpin)) -> Result<u16, HandshakeError> {
    let mut magic = [0; MAGIC.len()];
    stream.read_exact(&mut magic).await?;
    if magic.starts_with(&TLS_START) {
        return Err(HandshakeError::UnwantedTls);
    }
    if magic != MAGIC {
        return Err(HandshakeError::Magic);
    }
    Ok(stream.read_u16().await?)
}

async fn read_name(stream: &mut (impl AsyncRead + Unpin)) -> Result<String, HandshakeError> {
    let length = stream.read_u8().await?;
    read_text(stream, usize::from(length)).await
}

async fn read_reason(stream: &mut (impl AsyncRead + Unpin)) -> Result<String, HandshakeError> {
    let length = usize::from(stream.read_u16().await?);
    if length > REASON_BYTES_MAX {
        return Err(HandshakeError::Answer);
    }
    read_text(stream, length).await
}

async fn read_text(
    stream: &mut (impl AsyncRead + Unpin),
    length: usize,
) -> Result<String, HandshakeError> {
    let mut bytes = vec![0; length];
    stream.read_exact(&mut bytes).await?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

impl HandshakeError {
    /// Whether another attempt may succeed, because the peer was unavailable rather than
    /// incompatible.
    pub fn is_passing(&self) -> bool {
        matches!(self, Self::Cut(_) | Self::TimedOut)
    }
}

/// Escapes all characters in a peer's text that could confuse a terminal or a log.
fn shown(text: &str) -> String {
    // Besides control characters, these change the direction of a line or are invisible.
    let hidden = |c: char| {
        matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}')
            || matches!(c, '\u{2060}'..='\u{206f}' | '\u{feff}')
    };
    let escape = |c: char| match c.is_control() || hidden(c) {
        true => c.escape_default().to_string(),
        false => c.into(),
    };
    text.chars().map(escape).collect()
}

fn start(version: u16) -> Vec<u8> {
    let mut bytes = MAGIC.to_vec();
    bytes.extend(version.to_be_bytes());
    bytes
}

fn hello_bytes(hello: Hello) -> Vec<u8> {
    let mut bytes = start(hello.version);
    bytes.extend(hello.fingerprint.to_be_bytes());
    bytes.extend(hello.first.run.to_be_bytes());
    bytes.extend(hello.first.number.to_be_bytes());
    push_name(&mut bytes, hello.from);
    push_name(&mut bytes, hello.to);
    bytes
}

/// Names in configurations are not longer. A longer one from a program is truncated, and the peer
/// refuses it as unknown.
pub(crate) fn push_name(bytes: &mut Vec<u8>, loc: Loc) {
    let name = loc.name().as_bytes();
    let length = u8::try_from(name.len()).unwrap_or(u8::MAX);
    bytes.push(length);
    bytes.extend(name.iter().take(usize::from(length)));
}

fn push_refusal(bytes: &mut Vec<u8>, reason: &str) {
    // Reasons are short, but may contain long names: truncated at a character.
    let reason = reason.get(..reason.floor_char_boundary(REASON_BYTES_MAX)).unwrap_or_default();
    bytes.push(REFUSED);
    bytes.extend(u16::try_from(reason.len()).unwrap_or_default().to_be_bytes());
    bytes.extend(reason.as_bytes());
}
