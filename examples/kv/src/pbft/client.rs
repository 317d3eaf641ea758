//! The client of a proxy: what connections want, it has the replicas do, one thing after the other.
//!
//! While the replicas answer, orders gather, and go together the next time.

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

/// How many bytes of orders go together, unless one alone has more. Replicas tell each other some
/// batches in one message when they begin another view, and it has to fit a frame.
const BYTES_MAX: usize = 16 << 10;

/// The time after which new orders replace those whose connections have given up. Replicas suspect
/// their primary only if one request waits for long, so a short time could prevent a new view.
const REPLACE_AFTER: Duration = Duration::from_secs(60);

/// The client of a proxy.
pub struct Client {
    proxy: Loc,
    node: Companion<Messages>,
    /// The nonce of the last orders. Replies to orders that have timed out may still come, and
    /// after a restart those to an earlier run.
    nonce: i64,
    orders: mpsc::Receiver<Order>,
    /// Those that wait until the replicas have answered.
    queue: VecDeque<Order>,
    /// Where the replies go.
    asked: Vec<Answer>,
    /// When the replicas were asked.
    since: Instant,
}

impl Client {
    /// The client `node` of a proxy, and where it takes its orders.
    pub fn new(proxy: Loc, node: Companion<Messages>) -> (Self, mpsc::Sender<Order>) {
        let (sender, orders) = mpsc::channel(ORDERS_MAX);
        let nonce = MessageId::begin().run.cast_signed();
        let queue = VecDeque::new();
        let since = Instant::now();
        (Self { proxy, node, nonce, orders, queue, asked: Vec::new(), since }, sender)
    }

    /// Works until the nodes of this program stop.
    pub async fn run(mut self) {
        let mut orders = Vec::new();
        loop {
            if self.asked.is_empty() {
                self.ask();
            }
            let queued: usize = self.queue.iter().map(|order| order.requests.len()).sum();
            let is_asking = !self.asked.is_empty();
            tokio::select! {
                biased;
                turn = self.node.next() => match turn {
                    Some(Turn::Message(Msg::Result(replies))) => self.answer(&replies),
                    Some(Turn::Message(msg)) => warn!("{}: it sent {msg:?}", self.proxy),
                    // A restart closes the connections that wait for an answer.
                    Some(Turn::Save(save)) => save.with(Vec::new()),
                    None => return,
                },
                () = given_up(&mut self.asked, self.since), if is_asking => self.asked.clear(),
                count = self.orders.recv_many(&mut orders, ORDERS_MAX), if queued < BYTES_MAX => {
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
            // The connections end with their orders.
            Err(loss) => warn!("{}: what clients want is lost: {loss}", self.proxy),
        }
    }

    fn answer(&mut self, replies: &Replies) {
        match replies.read() {
            Ok((nonce, _)) if nonce != self.nonce || self.asked.is_empty() => {}
            Ok((_, replies)) if replies.len() == self.asked.len() => {
                for (mut answer, replies) in self.asked.drain(..).zip(replies) {
                    match answer.share.resize(replies.len()) {
                        true => answer.reply(replies),
                        false => answer.fail(Failure::NoMemory),
                    }
                }
            }
            _ => warn!("{}: the replicas do not answer what they are asked", self.proxy),
        }
    }
}

/// Waits until orders that were asked at that time may be replaced.
async fn given_up(asked: &mut [Answer], since: Instant) {
    for answer in asked {
        answer.sender.closed().await;
    }
    sleep_until(since + REPLACE_AFTER).await;
}
