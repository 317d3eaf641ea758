//! The driver: the task between the callers, the node and the applier.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use evc_net::companion::Turn;
use evc_net::{Companion, Counters, Unready};
use evc_runtime::Loc;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, MissedTickBehavior, interval};
use tracing::{info, warn};

use crate::applier::{Job, Jobs};
use crate::batch::Batch;
use crate::calls::PendingRead;
use crate::erased::AnyReply;
use crate::error::{CallError, Failure};
use crate::fetcher::Fetcher;
use crate::proposals::{Proposal, Proposals};
use crate::protocol::{Messages, Msg, integer, natural};
use crate::raft::{Change, Report};
use crate::reads::Reads;
use crate::standing::Standing;
use crate::status::Status;
use crate::transfer::fetch::Peers;

/// How often the driver checks deadlines. A node without a leader is asked for a report as often.
const TICK: Duration = Duration::from_millis(50);

/// The number of ticks between two reports of a node that has a leader.
const TICKS_PER_REPORT: u32 = 4;

/// The limit on the bytes in the applier's queue. Above it, the driver pauses the node.
const BACKLOG_BYTES_MAX: usize = 32 << 20;

/// How many calls the driver takes at a time.
const CALLS_MAX: usize = 1024;

/// A request to the driver.
pub(crate) enum Call {
    Propose(Proposal<AnyReply>),
    Read(PendingRead),
    Change(Change),
}

/// The state of the task.
pub(crate) struct Driver {
    pub at: Loc,
    pub node: Companion<Messages>,
    pub counters: Arc<Counters>,
    pub peers: Peers,
    /// The addresses of the roster that the driver has given to the directory.
    pub addresses: BTreeMap<Loc, String>,
    pub jobs: Jobs,
    pub proposals: Proposals<AnyReply>,
    pub reads: Reads,
    pub status: watch::Sender<Status>,
    pub standing: watch::Receiver<Standing>,
    pub fetcher: Fetcher,
    /// When the driver has asked the node for the report for which it waits.
    pub report_requested: Option<Instant>,
    /// The age above which a report no longer shows who leads.
    pub stall_timeout: Duration,
    /// Whether the node's last report, however old, names a leader.
    pub has_leader: bool,
}

impl Driver {
    /// Runs until the node has stopped. Calls `stop` to stop the node when the last
    /// [`Log`](crate::Log) is dropped, or when a leader contradicts the node's commits. The second
    /// case is an error.
    pub async fn run(
        mut self,
        mut calls: mpsc::UnboundedReceiver<Call>,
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
                    Some(turn) => self.on_output(turn),
                    None => break,
                },
                _ = calls.recv_many(&mut taken, CALLS_MAX), if has_callers => {
                    has_callers = !taken.is_empty();
                    taken.drain(..).for_each(|call| self.on_call(call));
                    if !has_callers {
                        stop();
                    }
                }
                Ok(()) = self.standing.changed() => {
                    let is_disputed = *self.standing.borrow() == Standing::Disputed;
                    self.counters.readiness().set(Unready::Disputed, is_disputed);
                }
                Some(request) = self.fetcher.next() => self.send(&Msg::Fetch(request)),
            }
            if outcome.is_ok() {
                self.send_calls();
            } else {
                self.fail(|_| true, &CallError::Stopped);
            }
        }
        self.publish(self.status_without_leader());
        calls.close();
        while let Ok(call) = calls.try_recv() {
            self.on_call(call);
        }
        self.fail(|_| true, &CallError::Stopped);
        outcome
    }

    fn send(&mut self, msg: &Msg) {
        // A message is lost only if the node has stopped, which the loop notices next.
        drop(self.node.send(self.at, msg));
    }

    fn on_call(&mut self, call: Call) {
        match call {
            Call::Propose(proposal) => self.proposals.push(proposal),
            Call::Read(read) => self.reads.push(read),
            Call::Change(change) => {
                self.send(&Msg::Change(change));
                self.request_report();
            }
        }
    }

    /// Sends the queued calls to the node. Without a leader they stay in the queue, so that a call
    /// that times out is known to have no effect. They also stay until the audit has confirmed the
    /// member.
    fn send_calls(&mut self) {
        self.proposals.allow(self.jobs.progress.command_version.load(Ordering::Relaxed));
        if *self.standing.borrow() != Standing::Confirmed
            || !self.has_leader
            || self.is_report_late()
        {
            return;
        }
        while let Some(batch) = self.proposals.next() {
            self.propose(batch);
        }
        if let Some(number) = self.reads.next() {
            self.send(&Msg::Read(integer(number)));
        }
    }

    fn propose(&mut self, batch: Batch) {
        self.send(&Msg::Request(integer(batch.id().number), batch));
    }

    fn fail(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        for withdrawal in self.proposals.fail(&is_over, error) {
            self.propose(withdrawal);
        }
        self.reads.fail(&is_over, error);
    }

    fn request_report(&mut self) {
        if self.report_requested.is_none() {
            self.report_requested = Some(Instant::now());
            self.send(&Msg::Inspect);
        }
    }

    fn tick(&mut self, is_report_due: bool) {
        let now = Instant::now();
        self.fail(|deadline| deadline <= now, &CallError::NotSent);
        self.reads.fail_ready(now);
        self.limit_backlog();
        let readiness = self.counters.readiness();
        if readiness.has(Unready::Retired) || readiness.has(Unready::LostState) {
            self.has_leader = false;
            self.publish(Status { is_removed: true, ..self.status_without_leader() });
            self.fail(|_| true, &CallError::Removed);
        } else if self.is_report_late() {
            self.publish(self.status_without_leader());
        } else if is_report_due || self.status.borrow().leader.is_none() {
            self.request_report();
        }
    }

    /// Whether the node is stalled: it waits for its disk, or is paused for the state machine. The
    /// others may have elected another leader meanwhile.
    fn is_report_late(&self) -> bool {
        self.report_requested.is_some_and(|time| time.elapsed() > self.stall_timeout)
    }

    fn status_without_leader(&self) -> Status {
        self.status.borrow().clone().without_leader()
    }

    fn limit_backlog(&self) {
        self.node
            .pause(self.jobs.progress.backlog_bytes.load(Ordering::Relaxed) > BACKLOG_BYTES_MAX);
    }

    fn on_output(&mut self, turn: Turn<Msg>) {
        match turn {
            Turn::Save(save) => self.jobs.send(Job::Save(save)),
            Turn::Message(Msg::Applied(position, batch, ())) => {
                let id = batch.id();
                if id.proposer == self.proposals.proposer {
                    self.proposals.commit(id.number);
                }
                self.jobs.send(Job::Apply(natural(position), batch));
                self.limit_backlog();
            }
            Turn::Message(Msg::Readable(number, ())) => {
                if let Some(reads) = self.reads.finish(natural(number)) {
                    self.jobs.send(Job::Read(reads));
                }
            }
            Turn::Message(Msg::Membership(..)) => self.request_report(),
            Turn::Message(Msg::Report(report)) => self.on_report(&report),
            Turn::Message(Msg::Fetch(request)) => self.fetcher.request(request),
            Turn::Message(other) => {
                warn!("{}: ignores a message that is not an output: {other:?}", self.at)
            }
        }
    }

    /// Updates the proposals, the reads, the directory and the status from a report of the node.
    fn on_report(&mut self, report: &Report) {
        self.reads.resume(natural(report.read));
        if self.proposals.commit(natural(report.settled)) {
            self.jobs.send(Job::Committed(natural(report.settled)));
        }
        if let Some(number) = self.reads.overdue() {
            self.send(&Msg::Read(integer(number)));
        }
        self.update_directory(report);
        let status = Status::of(self.at, report, &self.peers.directory);
        self.has_leader = status.leader.is_some();
        self.publish(if self.is_report_late() { status.without_leader() } else { status });
        self.report_requested = None;
    }

    /// Completes a status, and gives it to the callers, the metrics and the page `/ready`.
    fn publish(&self, status: Status) {
        let status = Status {
            applied: *self.jobs.progress.index.borrow(),
            command_version: self.jobs.progress.command_version.load(Ordering::Relaxed),
            is_removed: status.is_removed || self.status.borrow().is_removed,
            ..status
        };
        self.counters.readiness().set(Unready::NoLeader, status.leader.is_none());
        self.counters.publish(status.metrics());
        let before = self.status.send_replace(status.clone());
        match &status.leader {
            _ if status.has_leader_of(&before) => {}
            Some(leader) => info!("{}: {leader} leads term {}", self.at, status.term),
            None => info!("{}: has no leader", self.at),
        }
    }

    /// Adds new and moved members to the directory, and retires those whose removal is committed.
    fn update_directory(&mut self, report: &Report) {
        for (loc, ()) in &report.members.retired {
            if *loc != self.at {
                self.peers.directory.retire(loc.name());
            } else if self.counters.readiness().set(Unready::Retired, true) {
                info!("{}: is removed from its cluster", self.at);
            }
        }
        // Founders have their addresses in the configuration.
        let named = report.addresses.iter().filter(|(_, address)| !address.is_empty());
        for (loc, address) in named.filter(|(loc, _)| !self.peers.directory.is_retired(**loc)) {
            // An unchanged roster does not undo a move by `reload`.
            let is_new = self.addresses.insert(*loc, address.clone()).as_ref() != Some(address);
            if is_new && let Err(error) = self.peers.directory.add(loc.name(), address) {
                warn!("{}: cannot reach the member {loc}: {error}", self.at);
            }
        }
    }
}
