//! The driver: the task between the callers, the node and the applier.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use evc_net::bulk::Dialer;
use evc_net::companion::Turn;
use evc_net::{Companion, Counters, Directory, Unready};
use evc_runtime::Loc;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep};
use tracing::{info, warn};

use crate::applier::{Job, Jobs};
use crate::calls::Reader;
use crate::error::{CallError, Failure};
use crate::machine::StateMachine;
use crate::proposals::{Proposal, Proposals};
use crate::protocol::{Messages, Msg, Order, integer, natural};
use crate::raft::{Change, Report};
use crate::reads::Reads;
use crate::status::Status;
use crate::transfer::Alive;
use crate::transfer::fetch::Source;

/// How often the driver looks at deadlines, and asks a node without a leader for its report.
const TICK: Duration = Duration::from_millis(50);

/// After how many ticks it asks a node that has a leader.
const TICKS_PER_REPORT: u32 = 4;

/// The length of the batches that may wait for the applier before the node waits, too.
const BACKLOG_BYTES_MAX: usize = 32 << 20;

/// The pause after a transfer has failed.
const RETRY_AFTER: Duration = Duration::from_millis(250);

/// How many calls the driver takes at a time.
const CALLS_MAX: usize = 1024;

/// A request to the driver.
pub(crate) enum Call<M: StateMachine> {
    Propose(Proposal<M::Reply>),
    Read(Reader<M>),
    Change(Change),
}

/// The state of the task.
pub(crate) struct Driver<M: StateMachine> {
    pub at: Loc,
    pub node: Companion<Messages>,
    pub counters: Arc<Counters>,
    pub directory: Directory,
    pub dialer: Dialer,
    pub jobs: Jobs<M>,
    pub proposals: Proposals<M::Reply>,
    pub reads: Reads<M>,
    pub status: watch::Sender<Status>,
    pub alive: Alive,
    /// The running transfer, if any. It returns its order, and the position that it has reached.
    pub transfer: JoinSet<(Order, io::Result<u64>)>,
    /// The latest order that has come during the transfer.
    pub latest: Option<Order>,
    /// Whether a question for a report is not answered yet.
    pub is_inspecting: bool,
}

impl<M: StateMachine> Driver<M> {
    /// Works until the node has stopped, or no caller is left; then calls `stop` first.
    /// It also stops a node whose commits are contradicted, and then fails.
    pub async fn run(
        mut self,
        mut calls: mpsc::UnboundedReceiver<Call<M>>,
        stop: impl Fn(),
    ) -> Result<(), Failure> {
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut count = 0_u32;
        let mut taken = Vec::new();
        let mut has_callers = true;
        let mut outcome = Ok(());
        loop {
            tokio::select! {
                biased;
                _ = ticks.tick() => {
                    count = count.wrapping_add(1);
                    self.tick(count.is_multiple_of(TICKS_PER_REPORT));
                }
                turn = self.node.next() => match turn {
                    Some(Turn::Message(Msg::Contradicted(_))) => {
                        outcome = Err(Failure::Contradicted);
                        stop();
                    }
                    Some(turn) => self.take(turn),
                    None => break,
                },
                _ = calls.recv_many(&mut taken, CALLS_MAX), if has_callers => {
                    has_callers = !taken.is_empty();
                    taken.drain(..).for_each(|call| self.accept(call));
                    if !has_callers {
                        stop();
                    }
                }
                Some(ended) = self.transfer.join_next() => {
                    let (order, reached) = ended.expect("a transfer does not panic");
                    self.fetched(order, reached);
                }
            }
            if outcome.is_ok() {
                self.send_calls();
            } else {
                self.fail(|_| true, &CallError::Stopped);
            }
        }
        calls.close();
        while let Ok(call) = calls.try_recv() {
            self.accept(call);
        }
        self.fail(|_| true, &CallError::Stopped);
        outcome
    }

    fn send(&mut self, msg: &Msg) {
        // A message is lost only if the node has stopped, which the loop notices next.
        drop(self.node.send(self.at, msg));
    }

    fn accept(&mut self, call: Call<M>) {
        match call {
            Call::Propose(proposal) => self.proposals.push(proposal),
            Call::Read(reader) => self.reads.push(reader),
            Call::Change(change) => {
                self.send(&Msg::Change(change));
                self.inspect();
            }
        }
    }

    /// Sends the calls that wait. Without a leader they stay, so that they fail without an effect.
    fn send_calls(&mut self) {
        if self.status.borrow().leader.is_none() {
            return;
        }
        while let Some(batch) = self.proposals.next() {
            self.send(&Msg::Request(integer(batch.id().number), batch));
        }
        if let Some(number) = self.reads.next() {
            self.send(&Msg::Read(integer(number)));
        }
    }

    fn fail(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        self.proposals.fail(&is_over, error);
        self.reads.fail(&is_over, error);
    }

    fn inspect(&mut self) {
        if !std::mem::replace(&mut self.is_inspecting, true) {
            self.send(&Msg::Inspect);
        }
    }

    fn tick(&mut self, is_report_due: bool) {
        let now = Instant::now();
        self.fail(|deadline| deadline <= now, &CallError::NotSent);
        self.limit_backlog();
        let readiness = self.counters.readiness();
        if readiness.has(Unready::Retired) || readiness.has(Unready::LostState) {
            self.status.send_if_modified(|status| {
                status.leader = None;
                !std::mem::replace(&mut status.is_removed, true)
            });
            self.fail(|_| true, &CallError::Removed);
        } else if is_report_due || self.status.borrow().leader.is_none() {
            self.inspect();
        }
    }

    fn limit_backlog(&self) {
        self.node
            .pause(self.jobs.progress.backlog_bytes.load(Ordering::Relaxed) > BACKLOG_BYTES_MAX);
    }

    fn take(&mut self, turn: Turn<Msg>) {
        match turn {
            Turn::Save(save) => self.jobs.send(Job::Save(save)),
            Turn::Message(Msg::Applied(position, batch, ())) => {
                let id = batch.id();
                if id.proposer == self.proposals.proposer {
                    self.proposals.settle(id.number);
                }
                self.jobs.send(Job::Apply(natural(position), batch));
                self.limit_backlog();
            }
            Turn::Message(Msg::Readable(number, ())) => {
                self.jobs.send(Job::Read(self.reads.finish(natural(number))));
            }
            Turn::Message(Msg::Membership(..)) => self.inspect(),
            Turn::Message(Msg::Report(report)) => self.learn(&report),
            Turn::Message(Msg::Fetch(order)) => self.fetch(order),
            Turn::Message(other) => {
                warn!("{}: ignores a message that is not an output: {other:?}", self.at)
            }
        }
    }

    /// Takes over a report of the node.
    fn learn(&mut self, report: &Report) {
        self.is_inspecting = false;
        self.proposals.resume(natural(report.proposed));
        self.reads.resume(natural(report.read));
        if self.proposals.settle(natural(report.settled)) {
            self.jobs.send(Job::Settle(natural(report.settled)));
        }
        if let Some(number) = self.reads.late() {
            self.send(&Msg::Read(integer(number)));
        }
        self.follow_members(report);
        let status = Status {
            applied: self.jobs.progress.index.load(Ordering::Relaxed),
            is_removed: self.status.borrow().is_removed,
            ..Status::of(self.at, report, &self.directory)
        };
        self.counters.readiness().set(Unready::NoLeader, status.leader.is_none());
        self.counters.publish(status.figures());
        let before = self.status.send_replace(status.clone());
        match &status.leader {
            leader
                if *leader == before.leader && (leader.is_none() || status.term == before.term) => {
            }
            Some(leader) => info!("{}: {leader} leads term {}", self.at, status.term),
            None => info!("{}: has no leader", self.at),
        }
    }

    /// Adds the members to the directory, and retires those whose removal is committed.
    fn follow_members(&self, report: &Report) {
        for (loc, ()) in &report.members.retired {
            if *loc != self.at {
                self.directory.retire(loc.name());
            } else if self.counters.readiness().set(Unready::Retired, true) {
                info!("{}: is removed from its cluster", self.at);
            }
        }
        // Founders have their addresses in the configuration.
        let named = report.addresses.iter().filter(|(_, address)| !address.is_empty());
        for (loc, address) in named.filter(|(loc, _)| !self.directory.is_retired(**loc)) {
            if let Err(error) = self.directory.add(loc.name(), address) {
                warn!("{}: cannot reach the member {loc}: {error}", self.at);
            }
        }
    }

    /// Catches up with a snapshot of the leader, which repeats its order with each heartbeat.
    fn fetch(&mut self, order: Order) {
        if !self.transfer.is_empty() {
            self.latest = Some(order);
            return;
        }
        let Some(address) = self.directory.address(order.leader) else { return };
        let dialer = self.dialer.clone();
        let source = Source { dialer, peer: order.leader, address, alive: self.alive.clone() };
        let jobs = self.jobs.clone();
        let at = self.at;
        self.transfer.spawn(async move {
            let reached = source.catch_up(at, &jobs, natural(order.snapshot.count)).await;
            if reached.is_err() {
                sleep(RETRY_AFTER).await;
            }
            (order, reached)
        });
    }

    /// Returns the newest order to the node that the archive satisfies.
    fn fetched(&mut self, order: Order, reached: io::Result<u64>) {
        let latest = self.latest.take();
        let reached = match reached {
            Ok(reached) => reached,
            Err(error) => return warn!("{}: cannot fetch from {}: {error}", self.at, order.leader),
        };
        let mut orders = latest.into_iter().chain([order]);
        if let Some(order) = orders.find(|order| natural(order.snapshot.count) <= reached) {
            self.send(&Msg::Fetch(order));
        }
    }
}
