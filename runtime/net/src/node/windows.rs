//! Stores the windows of a node's reliable links in its snapshots, and fills them after a restart.

use std::collections::{BTreeMap, VecDeque};

use evc_runtime::trace::live::Sent;
use evc_runtime::wire::Reader;
use evc_runtime::{Loc, Process, Schema};

use super::Node;
use crate::frame;
use crate::journal::snapshot::Unacknowledged;
use crate::signing::split_signed;

/// A copy of all that a link has to deliver. The thread of a snapshot decodes it.
pub(super) struct CopiedWindow<M> {
    frames: Vec<u8>,
    /// The later messages, which wait for the disk.
    held: Vec<M>,
    dropped_before: u64,
}

impl<M> CopiedWindow<M> {
    /// Decodes the frames with the `schema` that has encoded them.
    pub fn decode(self, schema: &impl Schema<Msg = M>) -> Unacknowledged<M> {
        let mut messages = VecDeque::new();
        let mut frames = &self.frames[..];
        while let Some((payload, rest)) = frame::split_first_frame(frames) {
            frames = rest;
            match frame::parse_gap(payload) {
                // The numbers count back from the last message, so the first ones need no mark.
                Some(_) if messages.is_empty() => {}
                Some(count) => messages.extend((0..count).map(|_| None)),
                None => {
                    let signed = split_signed(payload);
                    let mut input = Reader::trusting(signed.map_or(payload, |(bytes, _)| bytes));
                    let msg = schema.decode(&mut input).expect("this node has encoded it");
                    messages.push_back(Some(schema.mark(msg, signed.is_some())));
                }
            }
        }
        messages.extend(self.held.into_iter().map(Some));
        Unacknowledged { messages, dropped_before: self.dropped_before }
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    /// Copies the windows of which a snapshot has to keep something.
    pub(super) fn copy_windows(&self) -> BTreeMap<Loc, CopiedWindow<P::Msg>> {
        let windows = self.destinations.iter().filter_map(|(to, destination)| {
            let (frames, dropped_before) = destination.link.unacknowledged()?;
            let held: Vec<_> = self.journal.as_ref()?.held_for(to).cloned().collect();
            let is_needed = !frames.is_empty() || !held.is_empty() || dropped_before > 0;
            is_needed.then_some((to, CopiedWindow { frames, held, dropped_before }))
        });
        windows.collect()
    }

    /// Puts the messages that an earlier start has left back into the windows of their links.
    pub(super) fn refill_windows(&mut self) {
        for (to, Unacknowledged { messages, .. }) in std::mem::take(&mut self.unacknowledged) {
            for msg in messages {
                let Some(msg) = msg else {
                    self.skip_sequence_numbers(to, 1);
                    continue;
                };
                // Only a trace needs the event, and a node with a data folder has none.
                let sent = self.send_now(to, msg, Sent { event: 0, send: 0 });
                assert!(sent.is_ok(), "a window takes every message");
            }
        }
    }
}
