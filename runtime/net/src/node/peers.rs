//! The links of a node, which follow its directory.

use std::sync::PoisonError;

use evc_runtime::{Loc, Process, Schema};

use super::Node;
use crate::destination::{Destination, Shortcut};
use crate::link::Link;

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Opens a link to each new location, and closes those to retired ones. `shortcut` gives the
    /// path to a location within the program, if there is one.
    pub fn connect(&mut self, shortcut: impl Fn(Loc) -> Option<Shortcut<P::Msg>>) {
        self.changes.mark_unchanged();
        let mut queues = self.link_queues.lock().unwrap_or_else(PoisonError::into_inner);
        for loc in self.destinations.remove(|loc| self.routes.directory.is_retired(loc)) {
            queues.retain(|(to, _)| *to != loc);
            self.standing.forget(loc);
        }
        for (peer, route) in self.routes.all() {
            if self.destinations.get(peer.loc).is_none() {
                let (link, work) = Link::new(route, self.watch.clone(), self.stopping.clone());
                self.links.spawn(work);
                queues.push((peer.loc, link.waiting()));
                let shortcut = shortcut(peer.loc);
                let external = peer.external;
                self.destinations.insert(peer.loc, Destination { link, shortcut, external });
            }
        }
    }

    /// Takes over the changes of the directory, if there are any.
    #[cold]
    pub(super) fn follow_directory(&mut self) {
        if self.changes.has_changed().expect("the routes keep the directory") {
            self.connect(|_| None);
        }
    }

    /// Notes that a message is lost because its destination has no link. A data folder has counted
    /// the message, so a later link begins after it.
    pub(super) fn skip_unplaced(&mut self, to: Loc) {
        if self.routes.standing.folder().is_some() {
            *self.routes.numbers.entry(to).or_default() += 1;
        }
    }
}
