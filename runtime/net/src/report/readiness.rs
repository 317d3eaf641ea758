//! Readiness: the reasons for which a running node does not serve its cluster.

use std::sync::atomic::{AtomicU16, Ordering};

/// A reason for which a node is not ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unready {
    /// It has a data folder, and still asks its peers whether that is the newest one.
    Unconfirmed,
    /// Its data folder is new or an old copy, and a peer has seen messages of the node that the
    /// folder lacks.
    LostState,
    /// More peers refuse its connections than accept them.
    Refused,
    /// It has missed so much that its protocol cannot catch up. The application reports this.
    LeftBehind,
    /// Its certificate, or that of its authority, has expired.
    CertificateExpired,
    /// Its peers refuse it permanently.
    Retired,
    /// Its protocol needs a leader, and it knows none. The application reports this.
    NoLeader,
    /// A peer has other data, and it is open which of the two is right. The application reports
    /// this.
    Disputed,
    /// Its calls fail or take too long, for whatever reason. The application reports this.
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

    /// Its name in metrics and on the page `/ready`.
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

/// The reasons that apply to one node now. They decide the page `/ready` and the metric
/// `evc_unready`.
#[derive(Debug, Default)]
pub struct Readiness(AtomicU16);

impl Readiness {
    /// Records whether a reason applies. Returns whether that is a change.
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
