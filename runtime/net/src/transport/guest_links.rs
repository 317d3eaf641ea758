//! The links to newly connected guests. The listener adds them, and the node takes them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;

use crate::transport::link::Link;

/// The newest link to each guest, until the node takes it.
#[derive(Default)]
pub(crate) struct GuestLinks {
    links: Mutex<BTreeMap<Loc, Link>>,
    has_links: AtomicBool,
}

impl GuestLinks {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Loc, Link>> {
        // No code under the lock can panic.
        self.links.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds the link to a guest.
    pub fn add(&self, guest: Loc, link: Link) {
        let mut links = self.lock();
        links.insert(guest, link);
        self.has_links.store(true, Ordering::Release);
    }

    /// Returns whether any link is waiting for the node to take it.
    #[inline]
    pub fn has_links(&self) -> bool {
        self.has_links.load(Ordering::Acquire)
    }

    /// Takes all links.
    pub fn take_all(&self) -> BTreeMap<Loc, Link> {
        let mut links = self.lock();
        self.has_links.store(false, Ordering::Release);
        std::mem::take(&mut links)
    }
}
