//! The handshake: two nodes check whether they are compatible.
//!
//! Numbers are big-endian. The connecting side starts with its *hello*:
//!
//! ```text
//! offset  bytes  what
//!      0      4  magic: the characters `evml`
//!      4      2  protocol version: 6 with an open directory, 7 from a node to a node, otherwise 4
//!      6     16  fingerprint of the specification's messages (`Schema::fingerprint`)
//!     22      8  run of the dialling side, a random number that it keeps until it ends
//!     30      8  sequence number of the first message on this connection, within that run
//!     38      1  length n of the next name
//!     39      n  name of the location that dials, UTF-8
//!   39+n      1  length m of the next name
//!   40+n      m  name of the location it wants to reach, UTF-8
//! 40+n+m      1  purpose: 0 for messages; 1 to 3 for a [switch](crate::switch); 4 for an inquiry;
//!                5 for a [bulk connection](crate::bulk); 6 for the outputs of a guest
//! 41+n+m     33  version info
//! 74+n+m      8  in version 6: the number of its cluster (`cluster`), or 0
//! 82+n+m    2+k  in version 6: the length k of its address, and the address
//! 74+n+m         in version 7: the terms of the link (`terms`)
//! ```
//!
//! A node of evc 0.1.3 refuses version 7. The connecting side then tries version 5, which has no
//! terms.
//!
//! The *version info* has three parts: one byte for the node's stage in a switch, the digest of its
//! specification's version, and the digest of the version before. 0 is an unknown version.
//!
//! Messages are counted from 0 without gaps, so the run and the number identify every message.
//! Traces use this, and a node skips the messages of another node that it has already received. The
//! run also reveals a peer that has restarted without its state.
//!
//! The part after the version may differ in other versions. The accepting side answers:
//!
//! ```text
//! offset  bytes  what
//!      0      4  magic: the characters `evml`
//!      4      2  protocol version
//!      6      1  0: accepted, and version info follows; 1: refused; 2: the fingerprints differ
//!      7      2  if refused: length n of the reason
//!      9      n  the reason, text for people, UTF-8, at most 1024 bytes
//! ```
//!
//! If the fingerprints differ, the accepting side sends its [table](Table) of messages, and the
//! connecting side sends its own. Each table is preceded by its length in 4 bytes. Then the
//! accepting side answers again. Frames have the numbers and the fingerprint of the accepting side.
//!
//! From version 5 on, a challenge follows (`challenge`), which an old copy of a data folder fails.
//! An inquiry ends with it; in version 6 with the byte [`TAKEN`], once the accepting side has
//! stored the peer's run. Lost messages then keep their numbers: [gaps](crate::frame) stand for
//! them.
//!
//! A guest gets its outputs on a connection of its own. There the accepting side sends [`TAKEN`]
//! when its node knows the connection, and then frames.
//!
//! A connection that does not start with the magic is closed without an answer. After an
//! acceptance, the connecting side sends [frames](crate::frame), and the accepting side sends
//! its acknowledgements. If it has promised none, it sends nothing until the connecting side ends
//! its half of the connection. When the node has accepted every frame, it then answers with the
//! byte [`TAKEN`] and closes. A connection that ends without this byte may have lost messages. Both
//! sides limit the handshake to five seconds.
//!
//! The fingerprint distinguishes honest nodes with different specifications. It is no protection:
//! anyone who can connect can impersonate any location, unless the configuration has a table
//! `[tls]`. Then all this is sent inside TLS 1.3, both sides show a certificate, and the name in a
//! hello must be in the certificate. A node with TLS answers an unencrypted hello with a refusal;
//! one without TLS answers a TLS handshake with the alert `handshake_failure`.

mod challenge;
mod cluster;
mod error;
mod restart_guard;
mod terms;
#[cfg(test)]
mod tests;
#[cfg(feature = "tls")]
mod tls_error;

use std::sync::Arc;
use std::time::Duration;

use evc_runtime::Loc;
use evc_runtime::upgrade::{Conflict, Table};
use evc_runtime::wire::Reader;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::timeout;

use crate::directory::{Directory, machine_name};
use crate::frame::push_name;
use crate::starts::Starts;
use crate::versions::lineage::Stage;
use crate::versions::{Purpose, VersionInfo, Versions};
use error::escape_peer_text;

pub(crate) use challenge::challenge_peer;
pub(crate) use error::RETIRED;
pub use error::{HANDSHAKE_TIME_MAX, HandshakeError};
pub(crate) use restart_guard::Peers;
pub use restart_guard::{MessageId, RestartGuard};
pub(crate) use terms::Terms;

/// The first bytes of a connection.
pub const MAGIC: [u8; 4] = *b"evml";

/// The version of the protocol that clients and nodes speak with each other.
pub const VERSION: u16 = 4;

/// The protocol version with a challenge, which is the newest that the nodes of evc 0.1.3 speak.
const CHALLENGED: u16 = 5;

/// The protocol version of nodes with an open directory.
pub(crate) const OPEN: u16 = 6;

/// The protocol version with [`Terms`], which nodes speak with each other.
const WITH_TERMS: u16 = 7;

/// The byte with which the accepting side confirms all frames.
pub const TAKEN: u8 = 1;

/// How long a rejected connection may remain open. `LINGER_BYTES_MAX` limits how much is read from
/// it in that time.
const LINGER_TIME_MAX: Duration = Duration::from_secs(1);
const LINGER_BYTES_MAX: u64 = 1 << 16;

/// The maximum length of a refusal's reason in bytes.
const REASON_BYTES_MAX: usize = 1024;

/// The start of a TLS connection: a handshake record of any version 3.
const TLS_START: [u8; 2] = [0x16, 3];

/// The fatal alert `handshake_failure` of TLS.
const TLS_REFUSAL: [u8; 7] = [0x15, 3, 3, 0, 2, 2, 40];

const ACCEPTED: u8 = 0;
const REFUSED: u8 = 1;
const COMPARE: u8 = 2;

/// The maximum length of an encoded message table in bytes. `TABLE_MESSAGES_MAX` limits the number
/// of its messages.
const TABLE_BYTES_MAX: u32 = 1 << 20;
const TABLE_MESSAGES_MAX: usize = 1 << 12;

/// The first message of a handshake, which the connecting side sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hello {
    /// The fingerprint of the sender's message types.
    pub fingerprint: u128,
    /// The location that dials.
    pub from: Loc,
    /// The location it wants to reach.
    pub to: Loc,
    /// The ID of the first message on this connection.
    pub first: MessageId,
}

/// The requirements that the accepting side places on a connecting peer.
#[derive(Clone, Debug)]
pub struct AcceptPolicy {
    /// The fingerprint of this side's message types.
    pub fingerprint: u128,
    /// The location of this side.
    pub at: Loc,
    /// The locations that may connect, which are all those in the configuration.
    pub known: Vec<Loc>,
    /// The guard that detects peers that have restarted and lost their state.
    pub restart_guard: RestartGuard,
    /// The run of this side, if it acknowledges the messages of reliable links.
    pub acknowledging_run: Option<u64>,
}

impl AcceptPolicy {
    /// Returns a hello from this side, whose next message is `first`. The caller still has to set
    /// the destination, `to`.
    pub(crate) fn outgoing_hello(&self, first: MessageId) -> Hello {
        let Self { fingerprint, at, .. } = *self;
        Hello { fingerprint, from: at, to: at, first }
    }
}

/// The peer's authenticated identity.
pub enum Proof {
    /// No authentication is required, so the peer may name any location.
    NotAsked,
    /// A certificate is required, but the peer has sent none.
    Missing,
    /// The peer's certificate is valid for the locations that pass this test.
    Of(Box<dyn Fn(Loc) -> bool + Send + Sync>),
}

impl std::fmt::Debug for Proof {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::NotAsked => "NotAsked",
            Self::Missing => "Missing",
            Self::Of(_) => "Of(..)",
        })
    }
}

/// The result of a handshake.
#[derive(Clone, Debug)]
pub(crate) struct Negotiated {
    pub version_info: VersionInfo,
    /// The table by which the frames of the connection are encoded.
    pub table: Arc<Table>,
    /// Whether the connection began with a check for a stale data folder, and may carry gap frames.
    pub is_challenged: bool,
    pub purpose: Purpose,
    /// The terms of the connecting side. Those of a client ask for nothing.
    pub terms: Terms,
    /// The run of the accepting side, if it acknowledges the messages of this connection.
    pub acknowledging_run: Option<u64>,
}

/// What a node tells another node about itself when it connects.
#[derive(Clone, Copy)]
pub(crate) struct Credentials<'s> {
    /// The starts with which the node answers the challenge.
    pub starts: &'s Starts,
    /// The number of the first message that the node has not sent to this peer yet.
    pub next: u64,
    /// The terms; `None` for a peer of evc 0.1.3.
    pub terms: Option<Terms>,
}

/// Performs the connecting side of the handshake, for an endpoint that knows only the fingerprint
/// of its messages.
///
/// # Errors
/// If the peer refuses, is not a node, fails, or takes too long.
pub async fn dial(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    hello: Hello,
) -> Result<(), HandshakeError> {
    let versions = Versions::for_client(Table::unlisted(hello.fingerprint));
    initiate(stream, hello, &versions, Purpose::Messages, None).await.map(drop)
}

/// Performs the connecting side of the handshake. With `credentials`, also answers the peer's
/// challenge, which tests for lost state.
pub(crate) async fn initiate(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    hello: Hello,
    versions: &Versions,
    purpose: Purpose,
    credentials: Option<Credentials<'_>>,
) -> Result<Negotiated, HandshakeError> {
    let is_challenged = credentials.is_some();
    let open = versions.directory.as_ref().filter(|directory| directory.is_open());
    let terms = credentials.and_then(|credentials| credentials.terms).filter(|_| open.is_none());
    let version = match open {
        Some(_) => OPEN,
        None if terms.is_some() => WITH_TERMS,
        None if is_challenged => CHALLENGED,
        None => VERSION,
    };
    let needs_record = purpose == Purpose::Inquiry && open.is_some_and(Directory::is_founding);
    with_handshake_timeout(async {
        let mut bytes = encode_hello(version, hello);
        bytes.push(purpose as u8);
        push_version_info(&mut bytes, versions.version_info());
        if let Some(directory) = open {
            bytes.extend(cluster::id_for_hello(directory, purpose).await?.to_be_bytes());
            // A node that has retired itself has no address.
            push_text(&mut bytes, &directory.address(hello.from).unwrap_or_default());
        }
        if let Some(terms) = terms {
            terms.push(&versions.parameters, &mut bytes);
        }
        write_and_flush(stream, &bytes).await?;
        let mut table = Arc::clone(&versions.table);
        let mut answer = read_answer(stream, version, hello).await?;
        if answer == COMPARE {
            table = Arc::new(read_table(stream).await?);
            write_and_flush(stream, &encode_table(versions.table_to_answer_with(&table))).await?;
            answer = read_answer(stream, version, hello).await?;
        }
        if answer != ACCEPTED {
            return Err(HandshakeError::Answer);
        }
        let version_info = read_version_info(stream).await?;
        let acknowledging_run = match terms {
            Some(_) => terms::read_acknowledging_run(stream).await?,
            None => None,
        };
        let terms = terms.unwrap_or_default();
        versions
            .check_peer_version(hello.to, version_info)
            .map_err(HandshakeError::Incompatible)?;
        if let Some(credentials) = credentials {
            answer_challenge(stream, hello, credentials).await?;
        }
        if (needs_record || terms.introduces) && stream.read_u8().await? != TAKEN {
            return Err(HandshakeError::Answer);
        }
        Ok(Negotiated { version_info, table, is_challenged, purpose, terms, acknowledging_run })
    })
    .await
}

/// Reads what the peer has seen of this node, and answers whether `starts` contains all of it.
/// Fails if the data folder is stale.
async fn answer_challenge(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    hello: Hello,
    Credentials { starts, next, .. }: Credentials<'_>,
) -> Result<(), HandshakeError> {
    let witnessed = challenge::read_challenge(stream).await?;
    if starts.covers_witnessed(hello.to, witnessed, next) {
        return Ok(
            write_and_flush(stream, &challenge::encode_start_id(Some(starts.current()))).await?
        );
    }
    // The folder is stale, whether or not this answer reaches the peer.
    drop(write_and_flush(stream, &challenge::encode_start_id(None)).await);
    Err(HandshakeError::StaleFolder(hello.from))
}

/// Ends an inquiry by telling the peer that its run ID is now on disk here.
pub(crate) async fn confirm_run_recorded(stream: &mut (impl AsyncWrite + Unpin)) {
    // Ignore errors. A peer that needs this byte notices that it is missing; other peers have
    // closed the connection already.
    drop(write_and_flush(stream, &[TAKEN]).await);
}

async fn with_handshake_timeout<T>(
    attempt: impl Future<Output = Result<T, HandshakeError>>,
) -> Result<T, HandshakeError> {
    timeout(HANDSHAKE_TIME_MAX, attempt).await.unwrap_or(Err(HandshakeError::TimedOut))
}

async fn write_and_flush(
    stream: &mut (impl AsyncWrite + Unpin),
    bytes: &[u8],
) -> std::io::Result<()> {
    stream.write_all(bytes).await?;
    stream.flush().await
}

/// Reads the start of the peer's answer to a `hello` in the version `ours`, and returns its status
/// byte. A refusal is returned as an error.
async fn read_answer(
    stream: &mut (impl AsyncRead + Unpin),
    ours: u16,
    hello: Hello,
) -> Result<u8, HandshakeError> {
    let theirs = read_magic_and_version(stream).await?;
    match stream.read_u8().await? {
        REFUSED => {
            let fingerprint = hello.fingerprint;
            let reason = escape_peer_text(&read_reason(stream).await?);
            Err(HandshakeError::Refused { theirs, ours, fingerprint, reason })
        }
        ACCEPTED if theirs != ours => Err(HandshakeError::Version { theirs, ours }),
        answer => Ok(answer),
    }
}

/// Returns whether `error` comes from a node of evc 0.1.3, which has refused a hello with terms.
pub(crate) fn is_refusal_of_terms(error: &HandshakeError) -> bool {
    matches!(error, HandshakeError::Refused { theirs: ..WITH_TERMS, ours: WITH_TERMS, .. })
}

/// Performs the accepting side of the handshake, for an endpoint that knows only its own message
/// types. Returns the peer's hello if `proof` confirms its location. A peer that speaks the
/// protocol but is rejected is told the reason.
///
/// # Errors
/// If the peer cannot be accepted, is not a node, fails, or takes too long.
pub async fn accept(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    policy: &AcceptPolicy,
    proof: &Proof,
) -> Result<Hello, HandshakeError> {
    let table = Table::unlisted(policy.fingerprint);
    let directory = Directory::from_names(&policy.known);
    let versions = Versions::for_client(table);
    let (hello, _) = respond(stream, policy, &directory, &versions, proof).await?;
    Ok(hello)
}

/// Performs the accepting side of the handshake like [`accept`], but with the node's `directory`
/// and `versions`. Also returns what was negotiated.
pub(crate) async fn respond(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    policy: &AcceptPolicy,
    directory: &Directory,
    versions: &Versions,
    proof: &Proof,
) -> Result<(Hello, Negotiated), HandshakeError> {
    let checked = with_handshake_timeout(async {
        let their_version = read_magic_and_version(stream).await;
        // The answer has the peer's version, if that is known here.
        let version = match their_version {
            Ok(their_version @ (CHALLENGED | OPEN | WITH_TERMS)) => their_version,
            _ => VERSION,
        };
        let checked = match their_version {
            Ok(their_version) => {
                check_hello(stream, their_version, policy, directory, versions, proof).await
            }
            Err(error) => Err(error),
        };
        let mut answer = encode_magic_and_version(version);
        match &checked {
            Ok((_, negotiated)) => {
                answer.push(ACCEPTED);
                push_version_info(&mut answer, versions.version_info());
                if version == WITH_TERMS {
                    terms::push_acknowledging_run(&mut answer, negotiated.acknowledging_run);
                }
            }
            Err(HandshakeError::UnwantedTls) => answer = TLS_REFUSAL.to_vec(),
            Err(error) if error.is_refusal() => push_refusal(&mut answer, &error.reason_for_peer()),
            Err(_) => return checked,
        }
        write_and_flush(stream, &answer).await?;
        checked
    })
    .await;
    if checked.as_ref().is_err_and(HandshakeError::is_refusal) {
        linger_after_refusal(stream).await;
    }
    checked
}

/// Waits briefly until a rejected peer has read the reason. Closing the connection with unread
/// bytes would reset it, and the peer would see the reset instead of the reason.
pub(crate) async fn linger_after_refusal(stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) {
    let end = async {
        stream.shutdown().await?;
        let mut rest = (&mut *stream).take(LINGER_BYTES_MAX);
        tokio::io::copy(&mut rest, &mut tokio::io::sink()).await
    };
    // The connection is closed next in any case.
    drop(timeout(LINGER_TIME_MAX, end).await);
}

/// Reads and checks the rest of a hello in the version `their_version`.
async fn check_hello(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    their_version: u16,
    policy: &AcceptPolicy,
    directory: &Directory,
    versions: &Versions,
    proof: &Proof,
) -> Result<(Hello, Negotiated), HandshakeError> {
    // Check this before anything else is read from an unauthenticated peer.
    if matches!(proof, Proof::Missing) {
        return Err(HandshakeError::WithoutTls);
    }
    let (understood, ours) = if directory.is_open() {
        (&[OPEN][..], OPEN)
    } else {
        (&[VERSION, CHALLENGED, WITH_TERMS][..], VERSION)
    };
    if !understood.contains(&their_version) {
        return Err(HandshakeError::Version { theirs: their_version, ours });
    }
    let fingerprint = stream.read_u128().await?;
    let first = MessageId { run: stream.read_u64().await?, number: stream.read_u64().await? };
    let from = read_name(stream).await?;
    let wanted = read_name(stream).await?;
    let is_supported = |purpose: &Purpose| match purpose {
        Purpose::Inquiry => their_version >= CHALLENGED,
        Purpose::Bulk => their_version == OPEN,
        _ => true,
    };
    let purpose = Purpose::from_number(stream.read_u8().await?).filter(is_supported);
    let purpose = purpose.ok_or(HandshakeError::Magic)?;
    let version_info = read_version_info(stream).await?;
    let (terms, different_parameter) = match their_version {
        WITH_TERMS => Terms::read(stream, &versions.parameters).await?,
        _ => (Terms::default(), None),
    };
    let negotiated = Negotiated {
        version_info,
        terms,
        acknowledging_run: policy.acknowledging_run.filter(|_| terms.wants_acknowledgements),
        table: Arc::clone(&versions.table),
        is_challenged: their_version >= CHALLENGED && purpose != Purpose::Bulk,
        purpose,
    };
    let mut opening = None;
    if their_version == OPEN {
        opening = Some((stream.read_u64().await?, read_reason(stream).await?));
    }
    // Inquiries are not recorded, because their cluster ID may be provisional.
    if let Some((theirs, _)) = opening
        && negotiated.purpose != Purpose::Inquiry
        && machine_name(&wanted) == policy.at.name()
        && let Ok(from) = authenticate_peer(&from, directory, proof)
    {
        directory.record_stranger(from, theirs, negotiated.purpose == Purpose::Messages);
    }
    let is_bulk = negotiated.purpose == Purpose::Bulk;
    if wanted != policy.at.name()
        && !(is_bulk && wanted == directory.certificate_owner(policy.at).name())
    {
        return Err(HandshakeError::WrongPlace {
            wanted: escape_peer_text(&wanted),
            here: policy.at,
        });
    }
    let from = authenticate_peer(&from, directory, proof)?;
    // The cluster is checked first. A peer that is told that it is retired excludes itself, and
    // would then be lost to its own cluster.
    if let Some((theirs, _)) = &opening {
        cluster::check_peer_id(directory, from, negotiated.purpose, *theirs).await?;
    }
    if directory.is_retired(from) {
        return Err(HandshakeError::Retired(from));
    }
    if negotiated.purpose != Purpose::Messages
        && directory.is_guest(from) != (negotiated.purpose == Purpose::Outputs)
    {
        let why = if directory.is_guest(from) {
            format!("`{from}` is a guest, so it can only send inputs and receive its outputs")
        } else {
            format!("`{from}` connects as a guest, but is not in `guests`")
        };
        return Err(HandshakeError::Incompatible(why));
    }
    if fingerprint != negotiated.table.fingerprint {
        if versions.table.messages.is_empty() {
            return Err(HandshakeError::Fingerprint {
                theirs: fingerprint,
                ours: policy.fingerprint,
            });
        }
        write_and_flush(
            stream,
            &[encode_magic_and_version(VERSION), vec![COMPARE], encode_table(&versions.table)]
                .concat(),
        )
        .await?;
        check_tables_compatible(&versions.table, &read_table(stream).await?)?;
    }
    if opening
        .is_some_and(|(_, address)| !directory.learn_from_hello(from, &escape_peer_text(&address)))
    {
        return Err(HandshakeError::UnknownPeer(escape_peer_text(from.name())));
    }
    versions
        .check_peer_version(from, negotiated.version_info)
        .map_err(HandshakeError::Incompatible)?;
    if let Some(name) = different_parameter {
        return Err(HandshakeError::Parameter(name));
    }
    let hello = Hello { fingerprint, from, to: policy.at, first };
    if is_bulk {
        return Ok((hello, negotiated));
    }
    if versions.directory.is_some() && directory.is_node(from) {
        policy.restart_guard.track(from);
    }
    if negotiated.purpose == Purpose::Inquiry {
        policy.restart_guard.notice_inquiry();
    } else {
        policy.restart_guard.wait_until_admitted().await;
    }
    if negotiated.is_challenged {
        policy.restart_guard.check_run(from, first.run)?;
    } else {
        policy.restart_guard.admit_unchallenged(from, first)?;
    }
    let served =
        versions.apply_switch_request(negotiated.purpose, from, negotiated.version_info).await;
    served.map_err(HandshakeError::Incompatible)?;
    Ok((hello, negotiated))
}

/// Returns the location `name` that a peer claims to be, if `directory` admits it and `proof`
/// certifies it.
fn authenticate_peer(
    name: &str,
    directory: &Directory,
    proof: &Proof,
) -> Result<Loc, HandshakeError> {
    let is_known = |loc: &Loc| directory.peer(*loc).is_some() || directory.is_retired(*loc);
    let from = if directory.is_open() || directory.admits_guest(name) {
        Some(name).filter(|name| *name == escape_peer_text(name)).and_then(Loc::admit)
    } else {
        Loc::lookup(name).filter(is_known)
    };
    let from = from.ok_or_else(|| HandshakeError::UnknownPeer(escape_peer_text(name)))?;
    match proof {
        Proof::NotAsked => Ok(from),
        Proof::Of(certifies) if certifies(directory.certificate_owner(from)) => Ok(from),
        Proof::Of(_) | Proof::Missing => Err(HandshakeError::NotCertified(from)),
    }
}

/// Checks that nodes with the message tables `ours` and `theirs` can work together.
fn check_tables_compatible(ours: &Table, theirs: &Table) -> Result<(), HandshakeError> {
    match ours.compare(theirs).conflicts.first() {
        None => Ok(()),
        Some(Conflict::Unrelated) => {
            Err(HandshakeError::Fingerprint { theirs: theirs.fingerprint, ours: ours.fingerprint })
        }
        Some(conflict) => {
            Err(HandshakeError::Incompatible(escape_peer_text(&conflict.to_string())))
        }
    }
}

async fn read_table(stream: &mut (impl AsyncRead + Unpin)) -> Result<Table, HandshakeError> {
    let too_long = || HandshakeError::Incompatible("a table of messages is too long".to_owned());
    let length = Some(stream.read_u32().await?).filter(|length| *length <= TABLE_BYTES_MAX);
    let mut bytes = Vec::new();
    stream.take(length.ok_or_else(too_long)?.into()).read_to_end(&mut bytes).await?;
    let table = Table::decode(&mut Reader::new(&bytes)).map_err(|_| HandshakeError::Magic)?;
    if table.messages.len() > TABLE_MESSAGES_MAX { Err(too_long()) } else { Ok(table) }
}

/// Encodes `table`, preceded by its length in 4 bytes.
fn encode_table(table: &Table) -> Vec<u8> {
    let mut bytes = Vec::new();
    table.encode(&mut bytes);
    [&u32::try_from(bytes.len()).unwrap_or(u32::MAX).to_be_bytes(), &bytes[..]].concat()
}

async fn read_version_info(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<VersionInfo, HandshakeError> {
    Ok(VersionInfo {
        stage: Stage::from_number(stream.read_u8().await?).ok_or(HandshakeError::Magic)?,
        version: stream.read_u128().await?,
        predecessor: stream.read_u128().await?,
    })
}

fn push_version_info(bytes: &mut Vec<u8>, version_info: VersionInfo) {
    bytes.push(version_info.stage as u8);
    bytes.extend(version_info.version.to_be_bytes());
    bytes.extend(version_info.predecessor.to_be_bytes());
}

/// Reads and checks the magic bytes, and returns the protocol version. Both come first in every
/// version.
async fn read_magic_and_version(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<u16, HandshakeError> {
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

fn encode_magic_and_version(version: u16) -> Vec<u8> {
    let mut bytes = MAGIC.to_vec();
    bytes.extend(version.to_be_bytes());
    bytes
}

fn encode_hello(version: u16, hello: Hello) -> Vec<u8> {
    let mut bytes = encode_magic_and_version(version);
    bytes.extend(hello.fingerprint.to_be_bytes());
    bytes.extend(hello.first.run.to_be_bytes());
    bytes.extend(hello.first.number.to_be_bytes());
    push_name(&mut bytes, hello.from);
    push_name(&mut bytes, hello.to);
    bytes
}

fn push_refusal(bytes: &mut Vec<u8>, reason: &str) {
    bytes.push(REFUSED);
    push_text(bytes, reason);
}

/// Appends `text`, a reason or an address, with its length. Reasons are short but may contain long
/// names, so a longer text is truncated at a character boundary.
fn push_text(bytes: &mut Vec<u8>, text: &str) {
    let text = text.get(..text.floor_char_boundary(REASON_BYTES_MAX)).unwrap_or_default();
    bytes.extend(u16::try_from(text.len()).unwrap_or_default().to_be_bytes());
    bytes.extend(text.as_bytes());
}
