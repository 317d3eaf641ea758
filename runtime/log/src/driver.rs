//! The driver: the task that passes calls to the node, and the node's outputs to the applier.

pub(crate) mod fetcher;
pub(crate) mod proposals;
pub(crate) mod reads;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use evc_net::companion::Turn;
use evc_net::{Companion, Counters, Unready};
use evc_runtime::Loc;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, MissedTickBehavior, interval};
use tracing::{info, warn};

use crate::applier::erased::AnyReply;
use crate::applier::{Job, Jobs};
use crate::base::calls::PendingRead;
use crate::base::error::{CallError, Failure, REPLACE};
use crate::batch::Batch;
use crate::protocol::hosts::Hosts;
use crate::protocol::status::Status;
use crate::protocol::{Messages, Msg, from_protocol_int, to_protocol_int};
use crate::raft::{Change, Report};
use crate::storage::standing::Standing;
use crate::transfer::fetch::Peers;
use fetcher::Fetcher;
use proposals::{Proposal, Proposals};
use reads::Reads;

/// How often the driver checks deadlines. While there is no leader, it also requests a report from
/// the node at this interval.
const TICK: Duration = Duration::from_millis(50);

/// The number of ticks between two reports of a node that has a leader.
const TICKS_PER_REPORT: u32 = 4;

/// The limit on the bytes in the applier's queue. Above it, the driver pauses the node.
const BACKLOG_BYTES_MAX: usize = 32 << 20;

/// The maximum number of calls that the driver takes from its queue at a time.
const CALLS_MAX: usize = 1024;

/// A request to the driver.
pub(crate) enum Call {
    Propose(Proposal<AnyReply>),
    Read(PendingRead),
    Change(Change),
}

/// The state of the driver task.
pub(crate) struct Driver {
    pub at: Loc,
    pub node: Companion<Messages>,
    pub counters: Arc<Counters>,
    pub peers: Peers,
    pub hosts: Arc<Hosts>,
    pub jobs: Jobs,
    pub proposals: Proposals<AnyReply>,
    pub reads: Reads,
    pub status: watch::Sender<Status>,
    pub standing: watch::Receiver<Standing>,
    pub fetcher: Fetcher,
    /// When the driver requested the report that is still outstanding, if there is one.
    pub report_requested: Option<Instant>,
    /// How long a report may be outstanding before the leader counts as unknown.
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
                    self.on_tick(count.is_multiple_of(TICKS_PER_REPORT));
                }
                turn = self.node.next() => match turn {
                    Some(Turn::Message(Msg::Contradicted(_))) => {
                        outcome = Err(Failure::Contradicted);
                        stop();
                    }
                    Some(turn) => self.on_node_output(turn),
                    None => break,
                },
                _ = calls.recv_many(&mut taken, CALLS_MAX), if has_callers => {
                    has_callers = !taken.is_empty();
                    for call in taken.drain(..) {
                        self.on_call(call);
                    }
                    if !has_callers {
                        stop();
                    }
                }
                Ok(()) = self.standing.changed() => {
                    let is_disputed = *self.standing.borrow() == Standing::Disputed;
                    self.counters.readiness().set(Unready::Disputed, is_disputed);
                }
                Some(request) = self.fetcher.next_completed() => {
                    self.send_to_node(&Msg::Fetch(request))
                }
            }
            if outcome.is_ok() {
                self.send_queued_calls();
            } else {
                self.fail_calls(|_| true, &CallError::Stopped);
            }
        }
        self.publish_status(self.status_without_leader());
        calls.close();
        while let Ok(call) = calls.try_recv() {
            self.on_call(call);
        }
        self.fail_calls(|_| true, &CallError::Stopped);
        outcome
    }

    /// Sends `msg` to the member's own node.
    fn send_to_node(&mut self, msg: &Msg) {
        // A message is lost only if the node has stopped, which the loop notices next.
        drop(self.node.send(self.at, msg));
    }

    /// Queues a proposal or a read. A membership change goes to the node at once.
    fn on_call(&mut self, call: Call) {
        match call {
            Call::Propose(proposal) => self.proposals.push(proposal),
            Call::Read(read) => self.reads.push(read),
            Call::Change(change) => {
                self.send_to_node(&Msg::Change(change));
                self.request_report();
            }
        }
    }

    /// Sends the queued calls to the node. Without a leader they stay in the queue, so that a call
    /// that times out is known to have no effect. They also stay there until the audit has
    /// confirmed the member.
    fn send_queued_calls(&mut self) {
        self.proposals
            .set_agreed_version(self.jobs.progress.command_version.load(Ordering::Relaxed));
        if *self.standing.borrow() != Standing::Confirmed
            || !self.has_leader
            || self.is_report_late()
        {
            return;
        }
        while let Some(batch) = self.proposals.next_batch() {
            self.propose_batch(batch);
        }
        if let Some(number) = self.reads.start_round() {
            self.send_to_node(&Msg::Read(to_protocol_int(number)));
        }
    }

    fn propose_batch(&mut self, batch: Batch) {
        self.send_to_node(&Msg::Request(to_protocol_int(batch.id().number), batch));
    }

    /// Fails the proposals and reads whose deadline satisfies `is_over`. Proposes an empty batch in
    /// place of each pending batch that has no caller left.
    fn fail_calls(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        for withdrawal in self.proposals.fail_expired(&is_over, error) {
            self.propose_batch(withdrawal);
        }
        self.reads.fail_expired(&is_over, error);
    }

    /// Requests a status report from the node, unless a request is outstanding.
    fn request_report(&mut self) {
        if self.report_requested.is_none() {
            self.report_requested = Some(Instant::now());
            self.send_to_node(&Msg::Inspect);
        }
    }

    /// Fails the calls that have timed out, limits the backlog, and refreshes the status.
    fn on_tick(&mut self, is_report_due: bool) {
        let now = Instant::now();
        self.fail_calls(|deadline| deadline <= now, &CallError::NotSent);
        self.reads.fail_late_ready_reads(now);
        self.limit_backlog();
        let readiness = self.counters.readiness();
        if readiness.has(Unready::Retired) || readiness.has(Unready::LostState) {
            let is_news = !self.status.borrow().is_removed;
            if is_news && readiness.has(Unready::LostState) {
                // The node's own message gives the remedy for a plain node.
                warn!("{}: has lost data, and serves no calls. {REPLACE}", self.at);
            } else if is_news {
                info!(
                    "{}: is removed from its cluster. To use this server again, let it join with \
                     an empty folder",
                    self.at
                );
            }
            self.has_leader = false;
            self.publish_status(Status { is_removed: true, ..self.status_without_leader() });
            self.fail_calls(|_| true, &CallError::Removed);
        } else if self.is_report_late() {
            self.publish_status(self.status_without_leader());
        } else if is_report_due || self.status.borrow().leader.is_none() {
            self.request_report();
        }
    }

    /// Returns whether the requested report is overdue. The node is then waiting for its disk or is
    /// paused for the state machine, and the other members may have elected another leader
    /// meanwhile.
    fn is_report_late(&self) -> bool {
        self.report_requested.is_some_and(|time| time.elapsed() > self.stall_timeout)
    }

    fn status_without_leader(&self) -> Status {
        self.status.borrow().clone().without_leader()
    }

    /// Pauses the node while the applier's queue exceeds `BACKLOG_BYTES_MAX`, and resumes it
    /// otherwise.
    fn limit_backlog(&self) {
        self.node
            .pause(self.jobs.progress.backlog_bytes.load(Ordering::Relaxed) > BACKLOG_BYTES_MAX);
    }

    /// Passes an output of the node to the applier, the fetcher or the pending calls.
    fn on_node_output(&mut self, turn: Turn<Msg>) {
        match turn {
            Turn::Save(save) => self.jobs.send(Job::Save(save)),
            Turn::Message(Msg::Applied(position, batch, ())) => {
                let id = batch.id();
                if id.proposer == self.proposals.proposer {
                    self.proposals.mark_committed(id.number);
                }
                self.jobs.send(Job::Apply(from_protocol_int(position), batch));
                self.limit_backlog();
            }
            Turn::Message(Msg::Readable(number, ())) => {
                if let Some(reads) = self.reads.finish_round(from_protocol_int(number)) {
                    self.jobs.send(Job::Read(reads));
                }
            }
            Turn::Message(Msg::Membership(..)) => self.request_report(),
            Turn::Message(Msg::Report(report)) => self.on_report(&report),
            Turn::Message(Msg::Fetch(request)) => self.fetcher.start_transfer(request),
            Turn::Message(other) => {
                warn!("{}: ignores a message that is not an output: {other:?}", self.at)
            }
        }
    }

    /// Updates the proposals, the reads, the directory and the status from a report of the node.
    fn on_report(&mut self, report: &Report) {
        self.reads.resume_numbering(from_protocol_int(report.read));
        if self.proposals.mark_committed(from_protocol_int(report.settled)) {
            self.jobs.send(Job::Committed(from_protocol_int(report.settled)));
        }
        if let Some(number) = self.reads.overdue_round() {
            self.send_to_node(&Msg::Read(to_protocol_int(number)));
        }
        self.update_directory(report);
        let status = Status::from_report(self.at, report, &self.peers.directory);
        self.has_leader = status.leader.is_some();
        self.publish_status(if self.is_report_late() { status.without_leader() } else { status });
        self.report_requested = None;
    }

    /// Adds the applier's progress to `status`, and publishes it to the callers, the metrics and
    /// the HTTP endpoint `/ready`. Logs a change of leader.
    fn publish_status(&self, status: Status) {
        let status = Status {
            applied: *self.jobs.progress.index.borrow(),
            command_version: self.jobs.progress.command_version.load(Ordering::Relaxed),
            is_removed: status.is_removed || self.status.borrow().is_removed,
            ..status
        };
        self.counters.readiness().set(Unready::NoLeader, status.leader.is_none());
        self.counters.publish(status.to_metrics());
        let before = self.status.send_replace(status.clone());
        match &status.leader {
            _ if status.has_same_leader(&before) => {}
            Some(leader) => info!("{}: {leader} leads term {}", self.at, status.term),
            None => info!("{}: has no leader", self.at),
        }
    }

    /// Adds new and moved members to the directory, and retires those whose removal is committed.
    fn update_directory(&mut self, report: &Report) {
        for (loc, ()) in &report.members.retired {
            if *loc != self.at {
                self.peers.directory.retire(loc.name());
            } else {
                self.counters.readiness().set(Unready::Retired, true);
            }
        }
        let newest = report.addresses.iter().map(|(loc, address)| (*loc, address.clone()));
        let committed = report.members.addresses.iter().map(|(loc, _)| *loc);
        self.hosts.follow_roster(&newest.collect(), committed.collect());
    }
}
