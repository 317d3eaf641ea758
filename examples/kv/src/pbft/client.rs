//! The client of a proxy: what connections want, it has the replicas do, one thing after the other.
//!
//! While the replicas answer, orders gather, and go together the next time.

use std::collections::VecDeque;

use evc_net::Companion;
use evc_net::companion::Turn;
use evc_net::handshake::MessageId;
use evc_runtime::Loc;
use tokio::sync::{mpsc, oneshot};
use tracing::warn;

use crate::order::{ORDERS_MAX, Order};
use crate::pbft::orders::{Orders, Replies};
use crate::pbft::service::{Messages, spec::Msg};

/// How many bytes of orders go together, unless one alone has more. Replicas tell each other some
/// batches in one message when they begin another view, and it has to fit a frame.
const BYTES_MAX: usize = 16 << 10;

/// How many orders may wait: then connections do.
const WAITING_MAX: usize = 1024;

/// The client of a proxy.
pub struct Client {
    proxy: Loc,
    node: Companion<Messages>,
    /// The number that the replicas repeat in their replies: after a restart, those to an earlier
    /// run may still come.
    run: i64,
    orders: mpsc::Receiver<Order>,
    /// Those that wait until the replicas have answered.
    queue: VecDeque<Order>,
    /// Where the replies go.
    asked: Vec<oneshot::Sender<Vec<u8>>>,
}

impl Client {
    /// The client `node` of a proxy, and where it takes its orders.
    pub fn new(proxy: Loc, node: Companion<Messages>) -> (Self, mpsc::Sender<Order>) {
        let (sender, orders) = mpsc::channel(ORDERS_MAX);
        let run = MessageId::begin().run.cast_signed();
        (Self { proxy, node, run, orders, queue: VecDeque::new(), asked: Vec::new() }, sender)
    }

    /// Works until the nodes of this program stop.
    pub async fn run(mut self) {
        let mut orders = Vec::new();
        loop {
            if self.asked.is_empty() {
                self.ask();
            }
            tokio::select! {
                biased;
                turn = self.node.next() => match turn {
                    Some(Turn::Message(Msg::Result(replies))) => self.answer(&replies),
                    Some(Turn::Message(msg)) => warn!("{}: it sent {msg:?}", self.proxy),
                    // A restart closes the connections that wait for an answer.
                    Some(Turn::Save(save)) => save.with(Vec::new()),
                    None => return,
                },
                count = self.orders.recv_many(&mut orders, ORDERS_MAX),
                    if self.queue.len() < WAITING_MAX =>
                {
                    if count == 0 {
                        return;
                    }
                    self.queue.extend(orders.drain(..));
                }
            }
        }
    }

    /// Asks for what waits, as far as there is room.
    fn ask(&mut self) {
        let mut orders = Vec::new();
        let mut bytes = 0;
        while let Some(order) =
            self.queue.pop_front_if(|next| bytes == 0 || bytes + next.requests.len() <= BYTES_MAX)
        {
            bytes += order.requests.len();
            orders.push(order);
        }
        if orders.is_empty() {
            return;
        }
        let msg = Msg::Ask(Orders::new(self.run, &orders));
        match self.node.send(self.proxy, &msg) {
            Ok(()) => self.asked = orders.into_iter().map(|order| order.answer).collect(),
            // The connections end with their orders.
            Err(loss) => warn!("{}: what clients want is lost: {loss}", self.proxy),
        }
    }

    fn answer(&mut self, replies: &Replies) {
        match replies.read() {
            Ok((run, replies)) if run == self.run && replies.len() == self.asked.len() => {
                for (answer, replies) in self.asked.drain(..).zip(replies) {
                    // The client may be gone.
                    drop(answer.send(replies));
                }
            }
            Ok((run, _)) if run != self.run => {}
            _ => warn!("{}: the replicas do not answer what they are asked", self.proxy),
        }
    }
}
