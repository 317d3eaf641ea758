//! An outbox: the write buffer of a node for one destination.
//!
//! A node that handles several events in a row collects their messages here, and then needs one
//! lock for all of them. An outbox takes only messages for which the destination is known to have
//! room. No other sender can use that room, so the limits of queues hold as without an outbox.

use std::collections::VecDeque;

use crate::inbox::{Delivery, NodeSender};
use crate::queue::Room;
use crate::transport::link::Link;

/// The maximum total length of the messages in an outbox. Copying more would cost more than taking
/// a lock.
const BYTES_MAX: usize = 1 << 14;

/// A buffer of messages that have not been handed to their destination yet.
pub(crate) struct Outbox<M> {
    /// The messages for a link.
    pub frames: Vec<u8>,
    /// The messages for a node of this program.
    pub deliveries: VecDeque<Delivery<M>>,
    /// The queue capacity that the buffered messages need.
    used: Room,
    /// A lower bound on the destination's remaining capacity, beyond `used`.
    free: Room,
}

impl<M> Outbox<M> {
    /// Creates an empty outbox with no capacity.
    pub const fn new() -> Self {
        Self { frames: Vec::new(), deliveries: VecDeque::new(), used: Room::NONE, free: Room::NONE }
    }

    pub fn message_count(&self) -> usize {
        self.used.messages
    }

    /// Records how much free capacity the destination has now.
    pub fn set_room(&mut self, room: Room) {
        self.free = Room { bytes: room.bytes.min(BYTES_MAX), ..room };
    }

    /// Reserves capacity for one message of length `bytes`. Returns `false` if there is not enough.
    #[inline(always)]
    pub fn try_reserve(&mut self, bytes: usize) -> bool {
        let fits = self.free.messages > 0 && self.free.bytes >= bytes;
        if fits {
            self.free = Room { messages: self.free.messages - 1, bytes: self.free.bytes - bytes };
            self.used = Room { messages: self.used.messages + 1, bytes: self.used.bytes + bytes };
        }
        fits
    }

    /// Moves the frames to a link; `false` if the link has ended.
    pub fn flush_to_link(&mut self, link: &Link) -> bool {
        let is_open = link.append(&self.frames, self.used.messages);
        self.frames.clear();
        self.used = Room::NONE;
        is_open
    }

    /// Moves the deliveries to a node; `false` if the node has stopped.
    pub fn flush_to_node(&mut self, node: &mut NodeSender<M>) -> bool {
        let is_open = node.append(&mut self.deliveries, self.used.bytes);
        self.deliveries.clear();
        self.used = Room::NONE;
        is_open
    }
}
