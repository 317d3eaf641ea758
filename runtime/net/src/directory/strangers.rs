//! Strangers: nodes of other clusters that have tried to connect to a node on this machine.

use std::collections::BTreeMap;

use evc_runtime::Loc;

/// How many strangers a directory remembers.
const STRANGERS_MAX: usize = 1024;

/// The nodes of other clusters that tried to connect. Maps a cluster ID and a location to whether
/// that node had messages to send.
#[derive(Debug, Default)]
pub(super) struct Strangers(BTreeMap<(u64, Loc), bool>);

impl Strangers {
    pub fn insert(&mut self, cluster: u64, loc: Loc, has_messages: bool) {
        if self.0.len() < STRANGERS_MAX {
            *self.0.entry((cluster, loc)).or_default() |= has_messages;
        }
    }

    /// Returns a node that had messages to send and belongs to a cluster with at least `count`
    /// recorded nodes. Bulk connections alone prove nothing, because an operator may have tried to
    /// add the wrong server.
    pub fn find_claimant(&self, count: usize) -> Option<Loc> {
        let size = |cluster| self.0.keys().filter(|(other, _)| *other == cluster).count();
        self.0.iter().find_map(|(&(cluster, loc), &has_messages)| {
            (has_messages && size(cluster) >= count).then_some(loc)
        })
    }
}
