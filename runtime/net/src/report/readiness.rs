//! Tracks the reasons why a running node is not ready to serve its cluster.

use std::sync::atomic::{AtomicU16, Ordering};

/// A reason for which a node is not ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unready {
    /// The node is still asking its peers whether they know of a state that it lacks.
    Unconfirmed,
    /// The node's data folder is new or stale, and a peer has seen messages of the node that the
    /// folder lacks.
    LostState,
    /// More peers reject the node's connections than accept them.
    Refused,
    /// The node has missed so much that its protocol cannot catch up. Its process or the
    /// application reports this.
    LeftBehind,
    /// The node's certificate, or that of its certificate authority, has expired.
    CertificateExpired,
    /// The node's peers reject it permanently.
    Retired,
    /// The node's protocol needs a leader, and the node knows none. The application reports this.
    NoLeader,
    /// A peer has different data, and it is unknown which of the two is right. The application
    /// reports this.
    Disputed,
    /// The node's calls fail or take too long, for whatever reason. The application reports this.
    Stalled,
}

impl Unready {
    /// All reasons.
    pub const ALL: &[Self] = &[
        Self::Unconfirmed,
        Self::LostState,
        Self::Refused,
        Self::LeftBehind,
        Self::CertificateExpired,
        Self::Retired,
        Self::NoLeader,
        Self::Disputed,
        Self::Stalled,
    ];

    /// Returns the name of this reason in metrics and at the endpoint `/ready`.
    #[must_use]
    pub fn cause(self) -> &'static str {
        match self {
            Self::Unconfirmed => "unconfirmed",
            Self::LostState => "lost state",
            Self::Refused => "refused",
            Self::LeftBehind => "left behind",
            Self::CertificateExpired => "certificate expired",
            Self::Retired => "retired",
            Self::NoLeader => "no leader",
            Self::Disputed => "disputed",
            Self::Stalled => "stalled",
        }
    }

    fn bit(self) -> u16 {
        1 << self as u8
    }
}

/// The set of reasons why one node is currently not ready. It determines the endpoint `/ready` and
/// the metric `evc_unready`.
#[derive(Debug, Default)]
pub struct Readiness(AtomicU16);

impl Readiness {
    /// Records whether `reason` applies, and returns whether that is a change.
    pub fn set(&self, reason: Unready, applies: bool) -> bool {
        let before = if applies {
            self.0.fetch_or(reason.bit(), Ordering::Relaxed)
        } else {
            self.0.fetch_and(!reason.bit(), Ordering::Relaxed)
        };
        (before & reason.bit() != 0) != applies
    }

    /// Whether a reason applies.
    pub fn has(&self, reason: Unready) -> bool {
        self.0.load(Ordering::Relaxed) & reason.bit() != 0
    }

    /// The reasons that apply.
    pub fn reasons(&self) -> impl Iterator<Item = Unready> {
        Unready::ALL.iter().copied().filter(|reason| self.has(*reason))
    }
}
