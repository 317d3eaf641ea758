//! The client of a proxy: it submits the orders of the connections to the replicas, one batch at a
//! time.
//!
//! Orders that arrive while a batch is outstanding are collected for the next batch.

use std::collections::VecDeque;
use std::time::Duration;

use evc_net::Companion;
use evc_net::companion::Turn;
use evc_net::handshake::MessageId;
use evc_runtime::Loc;
use kv_core::order::{Answer, Failure, ORDERS_MAX, Order};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use tracing::warn;

use crate::pbft::orders::{Orders, Replies};
use crate::pbft::service::{Messages, spec::Msg};

/// The maximum size of a batch of orders, unless a single order is larger. In a view change,
/// replicas send each other several batches in one message, which has to fit a frame.
const BYTES_MAX: usize = 16 << 10;

/// The time after which new orders replace outstanding orders whose connections have given up.
/// Replicas suspect their primary only if one request waits for long, so a short time could prevent
/// a view change.
const REPLACE_AFTER: Duration = Duration::from_secs(60);

/// The client of a proxy.
pub struct Client {
    proxy: Loc,
    node: Companion<Messages>,
    /// The nonce of the last batch. It filters out late replies to orders that have timed out, or
    /// that an earlier run has sent.
    nonce: i64,
    orders: mpsc::Receiver<Order>,
    /// The orders that wait until the outstanding batch is answered.
    queue: VecDeque<Order>,
    /// The reply channels of the outstanding orders.
    asked: Vec<Answer>,
    /// When the outstanding batch was sent.
    since: Instant,
}

impl Client {
    /// Creates the client that talks to `proxy` through `node`, and returns it with the sender for
    /// its orders.
    pub fn new(proxy: Loc, node: Companion<Messages>) -> (Self, mpsc::Sender<Order>) {
        let (sender, orders) = mpsc::channel(ORDERS_MAX);
        let nonce = MessageId::begin().run.cast_signed();
        let queue = VecDeque::new();
        let since = Instant::now();
        (Self { proxy, node, nonce, orders, queue, asked: Vec::new(), since }, sender)
    }

    /// Submits orders and passes on their replies, until the nodes of this program stop.
    pub async fn run(mut self) {
        let mut orders = Vec::new();
        loop {
            if self.asked.is_empty() {
                self.submit_queued_orders();
            }
            let queued: usize = self.queue.iter().map(|order| order.requests.len()).sum();
            let is_asking = !self.asked.is_empty();
            tokio::select! {
                biased;
                turn = self.node.next() => match turn {
                    Some(Turn::Message(Msg::Result(replies))) => self.dispatch_replies(&replies),
                    Some(Turn::Message(msg)) => warn!("{}: it sent {msg:?}", self.proxy),
                    // A restart closes the connections that wait for an answer.
                    Some(Turn::Save(save)) => save.with(Vec::new()),
                    None => return,
                },
                () = wait_until_replaceable(&mut self.asked, self.since), if is_asking => {
                    self.asked.clear()
                }
                count = self.orders.recv_many(&mut orders, ORDERS_MAX), if queued < BYTES_MAX => {
                    if count == 0 {
                        return;
                    }
                    self.queue.extend(orders.drain(..));
                }
            }
        }
    }

    /// Sends the queued orders to the proxy as one batch of up to `BYTES_MAX` bytes. Drops orders
    /// whose connections have given up.
    fn submit_queued_orders(&mut self) {
        let mut orders = Vec::new();
        let mut bytes = 0;
        self.queue.retain(|order| !order.answer.sender.is_closed());
        while let Some(order) =
            self.queue.pop_front_if(|next| bytes == 0 || bytes + next.requests.len() <= BYTES_MAX)
        {
            bytes += order.requests.len();
            orders.push(order);
        }
        if orders.is_empty() {
            return;
        }
        self.nonce += 1;
        self.since = Instant::now();
        let msg = Msg::Ask(Orders::new(self.nonce, &orders));
        match self.node.send(self.proxy, &msg) {
            Ok(()) => self.asked = orders.into_iter().map(|order| order.answer).collect(),
            // Dropping the orders closes their connections.
            Err(loss) => warn!("{}: what clients want is lost: {loss}", self.proxy),
        }
    }

    /// Passes `replies` to the connections of the outstanding batch. Ignores replies to an earlier
    /// batch.
    fn dispatch_replies(&mut self, replies: &Replies) {
        match replies.split_by_connection() {
            Ok((nonce, _)) if nonce != self.nonce || self.asked.is_empty() => {}
            Ok((_, replies)) if replies.len() == self.asked.len() => {
                for (mut answer, replies) in self.asked.drain(..).zip(replies) {
                    if answer.share.resize(replies.len()) {
                        answer.reply(replies)
                    } else {
                        answer.fail(Failure::NoMemory)
                    }
                }
            }
            _ => warn!("{}: the replicas do not answer what they are asked", self.proxy),
        }
    }
}

/// Waits until all connections in `asked` have given up, and `REPLACE_AFTER` has passed after
/// `since`.
async fn wait_until_replaceable(asked: &mut [Answer], since: Instant) {
    for answer in asked {
        answer.sender.closed().await;
    }
    sleep_until(since + REPLACE_AFTER).await;
}
