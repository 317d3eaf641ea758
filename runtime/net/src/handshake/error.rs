//! The errors of handshakes, each with a text for this side and one for the peer.

use std::time::Duration;

use evc_runtime::Loc;

use crate::connection::GONE;

/// How long a handshake may take.
pub const HANDSHAKE_TIME_MAX: Duration = Duration::from_secs(5);

/// The text by which a node recognises that a peer refuses it as retired.
pub(crate) const RETIRED: &str = "is retired for good, and can come back only under a new name";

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
    /// The peer speaks another version of the protocol.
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
    /// The two sides run incompatible versions of a specification, for the given reason.
    #[error("{0}")]
    Incompatible(String),
    /// The two nodes have different values for the parameter with this name.
    #[error(
        "the two nodes have different values for the parameter `{0}`, or spell it differently; give all nodes the same \
         configuration, or change it at one node after the other with `--change {0}`"
    )]
    Parameter(String),
    /// The peer claims to be a location that is not in the configuration.
    #[error("the peer says it is `{0}`, which the configuration does not have")]
    UnknownPeer(String),
    /// The peer claims to be a location that is retired.
    #[error("`{0}` {RETIRED}")]
    Retired(Loc),
    /// The peer belongs to another cluster.
    #[error(
        "`{0}` belongs to a cluster with other founders, or from another backup, or from another \
         founding. All founders need the same names, backup and release, and empty folders"
    )]
    OtherCluster(Loc),
    /// The peer wants to reach another location.
    #[error("the peer wants to reach `{wanted}`, but this is `{here}`")]
    WrongPlace {
        /// The location the peer wants to reach.
        wanted: String,
        /// The location of this side.
        here: Loc,
    },
    /// The peer has restarted without its state, which the configuration does not allow.
    #[error("`{0}` was started again and has forgotten what it did")]
    Restarted(Loc),
    /// The peer kept its state on disk, and was started without it.
    #[error(
        "`{0}` was started without the data folder that it had, and has forgotten what it did; it \
         can come back only with that folder"
    )]
    FolderLost(Loc),
    /// The peer keeps its state on disk, and was started with an old copy of that state.
    #[error(
        "`{0}` was started with an old copy of its data folder, and has forgotten what it did since \
         then; it can come back only with the newest one"
    )]
    StaleFolder(Loc),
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
        /// The reason that the peer gave.
        reason: String,
    },
    /// The answer is invalid.
    #[error("the peer's answer is neither an acceptance nor a refusal")]
    Answer,
}

impl From<std::io::Error> for HandshakeError {
    fn from(error: std::io::Error) -> Self {
        #[cfg(feature = "tls")]
        if let Some(reason) = super::tls_error::explain(&error) {
            return Self::Tls(escape_peer_text(&reason));
        }
        if error.kind() == std::io::ErrorKind::UnexpectedEof {
            return Self::Cut(std::io::Error::new(error.kind(), GONE));
        }
        Self::Cut(error)
    }
}

impl HandshakeError {
    /// Returns whether another attempt may succeed, because the peer was unavailable rather than
    /// incompatible.
    pub fn is_passing(&self) -> bool {
        matches!(self, Self::Cut(_) | Self::TimedOut)
    }

    /// Returns the reason, if the error says that this side has lost its state, has a stale copy
    /// of it, or is retired. A refusal is recognised by its text, which is the same in all released
    /// versions.
    pub(crate) fn lost_state_reason(&self) -> Option<String> {
        match self {
            Self::StaleFolder(_) => Some(self.to_string()),
            Self::Refused { reason, .. }
                if reason.contains("has forgotten") || reason.contains(RETIRED) =>
            {
                Some(reason.clone())
            }
            _ => None,
        }
    }

    /// Returns whether this error is a refusal, whose reason should be sent to the peer.
    pub(super) fn is_refusal(&self) -> bool {
        match self {
            Self::Version { .. }
            | Self::Fingerprint { .. }
            | Self::Incompatible(_)
            | Self::Parameter(_)
            | Self::UnknownPeer(_)
            | Self::Retired(_)
            | Self::OtherCluster(_)
            | Self::WrongPlace { .. }
            | Self::UnwantedTls
            | Self::WithoutTls
            | Self::NotCertified(_)
            | Self::Restarted(_)
            | Self::FolderLost(_)
            | Self::StaleFolder(_) => true,
            Self::Cut(_)
            | Self::TimedOut
            | Self::Magic
            | Self::Refused { .. }
            | Self::Answer
            | Self::Tls(_) => false,
        }
    }

    /// Returns the reason to send to the peer, worded from the peer's point of view.
    pub(super) fn reason_for_peer(&self) -> String {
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
            | Self::Incompatible(_)
            | Self::Parameter(_)
            | Self::Retired(_)
            | Self::OtherCluster(_)
            | Self::Restarted(_)
            | Self::FolderLost(_)
            | Self::StaleFolder(_)
            | Self::UnwantedTls => self.to_string(),
        }
    }
}

/// Escapes all characters in a peer's text that could confuse a terminal or a log.
pub(super) fn escape_peer_text(text: &str) -> String {
    // Besides control characters, these change the direction of a line or are invisible.
    let hidden = |c: char| {
        matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}')
            || matches!(c, '\u{2060}'..='\u{206f}' | '\u{feff}')
    };
    let escape = |c: char| {
        if c.is_control() || hidden(c) { c.escape_default().to_string() } else { c.into() }
    };
    text.chars().map(escape).collect()
}
