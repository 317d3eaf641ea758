//! Keeps the links of a node in step with its directory and its guests.

use std::sync::PoisonError;

use evc_runtime::{Loc, Process, Schema};

use super::Node;
use crate::latch::Latch;
use crate::node::destination::{Destination, LocalChannel};
use crate::report::observe::Loss;
use crate::transport::link::Link;

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Opens a link to each new location, and closes the links to retired locations.
    /// `local_channel` returns the in-memory channel to a location of this program, if there is
    /// one.
    pub fn update_links(&mut self, local_channel: impl Fn(Loc) -> Option<LocalChannel<P::Msg>>) {
        self.changes.mark_unchanged();
        let mut queues = self.link_queues.lock().unwrap_or_else(PoisonError::into_inner);
        for loc in self.destinations.remove_matching(|loc| self.routes.directory.is_retired(loc)) {
            queues.retain(|(to, _)| *to != loc);
            self.admission.forget_retired_peer(loc);
            self.reporter.counters.remove_peer(loc);
        }
        for (peer, route) in self.routes.to_all_peers() {
            if self.destinations.get(peer.loc).is_none() {
                let reporter = self.reporter.clone();
                let stopping = self.stopping.clone();
                let (link, work) = match self.routes.backpressure.clone() {
                    Some(backpressure) if !peer.external => {
                        Link::reliable(route, backpressure, reporter, stopping)
                    }
                    _ => Link::lossy(route, reporter, stopping),
                };
                self.links.spawn(work);
                queues.push((peer.loc, link.length_gauge()));
                let local_channel = local_channel(peer.loc);
                let external = peer.external;
                if !external && !self.routes.local_dialers.contains_key(&peer.loc) {
                    self.reporter.counters.add_peer(peer.loc);
                }
                self.destinations.insert(peer.loc, Destination::new(link, local_channel, external));
            }
        }
    }

    /// Applies the changes of the directory, and takes the links to guests that have connected.
    #[cold]
    pub(super) fn apply_directory_changes(&mut self) {
        if self.changes.has_changed().expect("the routes keep the directory") {
            self.update_links(|_| None);
        }
        if self.guest_links.has_links() {
            for (guest, link) in self.guest_links.take_all() {
                self.destinations.insert(guest, Destination::new(link, None, true));
            }
        }
    }

    /// Returns a latch that fires when the run stops, or the directory has a change that the node
    /// has not applied.
    pub(super) fn stop_or_change_latch(&self) -> Latch {
        let mut stopping = self.stopping.clone();
        let mut changes = self.changes.clone();
        Latch::new(async move {
            tokio::select! {
                () = stopping.wait() => {}
                changed = changes.changed() => changed.expect("the routes keep the directory"),
            }
        })
    }

    /// Returns the loss to report for a message to `to`. A guest that is not connected has no link
    /// or a closed one, which is reported as `Loss::Absent`.
    pub(super) fn loss_to_report(&self, to: Loc, loss: Loss) -> Loss {
        match loss {
            Loss::NoPlace | Loss::Stopped if self.routes.directory.is_guest(to) => Loss::Absent,
            loss => loss,
        }
    }

    /// Returns whether `loc` is a client, that is, an external location or a guest.
    pub(super) fn is_external(&self, loc: Loc) -> bool {
        self.destinations.is_external(loc) || self.routes.directory.is_guest(loc)
    }

    /// Skips `count` sequence numbers of the messages to `to`.
    pub(super) fn skip_sequence_numbers(&mut self, to: Loc, count: u64) {
        match self.destinations.get(to) {
            Some(destination) => destination.link.skip_sequence_numbers(count),
            None => self.skip_numbers_without_link(to, count),
        }
    }

    /// Skips `count` sequence numbers for the location `to`, which has no link. The data folder has
    /// counted them, so a later link must begin after them.
    pub(super) fn skip_numbers_without_link(&mut self, to: Loc, count: u64) {
        if self.routes.admission.folder().is_some() {
            *self.routes.numbers.entry(to).or_default() += count;
        }
    }
}
