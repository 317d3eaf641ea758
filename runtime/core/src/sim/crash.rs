//! Crashes and recoveries: how they are planned and carried out.

use std::collections::{BTreeSet, VecDeque};

use super::{NodeId, Schedule, World};
use crate::loc::Loc;
use crate::process::Process;
use crate::schema::{self, Schema};
use crate::trace::{Happening, Incident, Recovery};

/// A planned crash of a node. The node handles no messages while it is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// The node. Other locations cannot crash.
    pub loc: Loc,
    /// When the node crashes.
    pub when: When,
    /// The downtime in milliseconds and the state with which the node recovers, or `None` if it
    /// never recovers.
    pub recovery: Option<(u64, Recovery)>,
}

/// When a node crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// Before the step with this number, or before the first later step at which a message is in
    /// flight.
    Step(u64),
    /// At that virtual time in milliseconds, if anything happens then or later.
    Time(u64),
}

impl Crash {
    /// Plans a permanent crash of the node `loc` before `step`.
    pub fn stop(loc: Loc, step: u64) -> Self {
        Self { loc, when: When::Step(step), recovery: None }
    }
}

/// A planned crash or recovery.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Deed {
    /// The crash with this index in `Options::crashes`.
    Crash(usize),
    /// The recovery from the crash with this index.
    Recover(usize),
}

/// The planned crashes and recoveries that have yet to happen.
#[derive(Clone)]
pub(super) struct Plan {
    crashes: Vec<Crash>,
    by_step: VecDeque<(u64, usize)>,
    by_time: BTreeSet<(u64, Deed)>,
    /// The number of pending recoveries.
    recoveries: usize,
    /// The planned crashes that had no effect, because the node had already crashed.
    vain: Vec<usize>,
}

impl Plan {
    pub(super) fn new(crashes: Vec<Crash>) -> Self {
        let mut by_step = Vec::new();
        let mut by_time = BTreeSet::new();
        for (number, crash) in crashes.iter().enumerate() {
            match crash.when {
                When::Step(step) => by_step.push((step, number)),
                When::Time(ms) => {
                    by_time.insert((ms, Deed::Crash(number)));
                }
            }
        }
        by_step.sort_by_key(|(step, _)| *step);
        Self { crashes, by_step: by_step.into(), by_time, recoveries: 0, vain: Vec::new() }
    }

    pub(super) fn crash_at_index(&self, number: usize) -> Crash {
        *self.crashes.get(number).expect("numbers of crashes come from the list of crashes")
    }

    /// Returns whether a recovery is pending, so that the run must continue even without messages
    /// in flight.
    pub(super) fn has_pending_recovery(&self) -> bool {
        self.recoveries > 0
    }

    /// Removes the next crash that is planned for `step` or earlier, and returns its index.
    pub(super) fn pop_due_by_step(&mut self, step: u64) -> Option<usize> {
        self.by_step.pop_front_if(|(at, _)| *at <= step).map(|(_, number)| number)
    }

    /// Removes the next crash or recovery that is planned for the time `ms` or earlier, and returns
    /// it with its time.
    pub(super) fn pop_due_by_time(&mut self, ms: u64) -> Option<(u64, Deed)> {
        self.by_time.first().filter(|(at, _)| *at <= ms)?;
        let (at, deed) = self.by_time.pop_first()?;
        self.recoveries -= usize::from(matches!(deed, Deed::Recover(_)));
        Some((at, deed))
    }

    /// Schedules the recovery, if any, from the crash with the index `number`, which has happened
    /// at `now_ms`.
    pub(super) fn schedule_recovery(&mut self, number: usize, now_ms: u64) {
        if let Some((after_ms, _)) = self.crash_at_index(number).recovery {
            self.by_time.insert((now_ms.saturating_add(after_ms), Deed::Recover(number)));
            self.recoveries += 1;
        }
    }

    /// Records that the crash with the index `number` had no effect, because its node was already
    /// down.
    pub(super) fn record_skipped_crash(&mut self, number: usize) {
        self.vain.push(number);
    }

    /// Returns the crashes that have not happened, as two lists: the pending crashes, and the
    /// crashes that were skipped because the node was already down.
    pub(super) fn remaining_crashes(&self) -> (Vec<Crash>, Vec<Crash>) {
        let timed = self.by_time.iter().filter_map(|(_, deed)| match deed {
            Deed::Crash(number) => Some(*number),
            Deed::Recover(_) => None,
        });
        let coming = self.by_step.iter().map(|(_, number)| *number).chain(timed);
        let crashes =
            |numbers: Vec<usize>| numbers.into_iter().map(|n| self.crash_at_index(n)).collect();
        (crashes(coming.collect()), crashes(self.vain.clone()))
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// Returns the time of the next planned crash or recovery, which is now if a crash is due at
    /// this step. Ignores crashes of nodes that are down.
    pub(super) fn next_planned_time_ms(&self) -> Option<u64> {
        let is_up = |number: usize| {
            self.node_id(self.plan.crash_at_index(number).loc)
                .is_some_and(|node| !self.node(node).crashed)
        };
        let mut due = self.plan.by_step.iter().take_while(|(step, _)| *step <= self.steps);
        if due.any(|(_, number)| is_up(*number)) {
            return Some(self.now_ms);
        }
        let happens = |deed: Deed| match deed {
            Deed::Crash(number) => is_up(number),
            Deed::Recover(_) => true,
        };
        self.plan.by_time.iter().find(|(_, deed)| happens(*deed)).map(|(ms, _)| *ms)
    }

    /// Performs the next crash that is due at this step, and returns its incident.
    pub(super) fn run_plan_due_by_step(&mut self) -> Option<Incident> {
        while let Some(number) = self.plan.pop_due_by_step(self.steps) {
            if let Some(incident) = self.run_planned_crash(number) {
                return Some(incident);
            }
        }
        None
    }

    /// Performs the next crash or recovery that is due no later than the next message or action,
    /// and returns its incident.
    pub(super) fn run_plan_due_by_time(&mut self) -> Option<Incident> {
        if self.plan.by_time.is_empty() {
            return None;
        }
        let idle = self.in_flight.len() == 0 && self.offers.is_empty();
        let due_ms = match self.schedule {
            Schedule::Timed => {
                self.in_flight.next_due_ms().into_iter().chain(self.offers.next_due_ms()).min()
            }
            Schedule::Random | Schedule::Fifo => None,
        };
        let limit_ms = match due_ms {
            Some(due_ms) => due_ms,
            None if idle => u64::MAX,
            None => self.now_ms,
        };
        while let Some((ms, deed)) = self.plan.pop_due_by_time(limit_ms) {
            self.advance_clock(ms);
            let incident = match deed {
                Deed::Crash(number) => self.run_planned_crash(number),
                Deed::Recover(number) => {
                    let crash = self.plan.crash_at_index(number);
                    let recovery = crash.recovery.map(|(_, recovery)| recovery);
                    self.node_id(crash.loc)
                        .zip(recovery)
                        .and_then(|(n, how)| self.recover_node(n, how))
                }
            };
            if incident.is_some() {
                return incident;
            }
        }
        None
    }

    /// Performs the planned crash with the index `number`, and schedules its recovery. Returns
    /// `None` if the node is already down.
    fn run_planned_crash(&mut self, number: usize) -> Option<Incident> {
        let node = self.node_id(self.plan.crash_at_index(number).loc)?;
        let incident = self.crash_node(node);
        match incident {
            Some(_) => self.plan.schedule_recovery(number, self.now_ms),
            None => self.plan.record_skipped_crash(number),
        }
        incident
    }

    /// Crashes `node` and returns the incident, or `None` if the node is already down.
    pub(super) fn crash_node(&mut self, node: NodeId) -> Option<Incident> {
        let crashed = self.node_mut(node);
        if std::mem::replace(&mut crashed.crashed, true) {
            return None;
        }
        let loc = crashed.loc;
        let flights = self.in_flight.messages_mut();
        // A crash breaks the FIFO order on the node's connections. Its messages to itself use no
        // connection.
        let cut = flights.filter(|flight| (flight.from == Some(node)) != (flight.to == node));
        cut.for_each(|flight| flight.linked = false);
        self.refresh_offers(node, false);
        self.totals.crashed += 1;
        Some(self.record_incident(Happening::Crashed(loc)))
    }

    /// Restarts the crashed node `number` with the state that `recovery` selects. Returns the
    /// incident, or `None` if the node is not down.
    pub(super) fn recover_node(&mut self, number: NodeId, recovery: Recovery) -> Option<Incident> {
        let node = self.node_mut(number);
        if !std::mem::replace(&mut node.crashed, false) {
            return None;
        }
        let loc = node.loc;
        if recovery == Recovery::Fresh {
            node.process = node.origin.clone();
            node.life += 1;
            self.send_boot_message(number);
        } else if let Some(restart) = schema::restart(&self.schema)
            && !self.awaits_first_message(number)
        {
            self.send_first_message(number, restart);
        }
        self.refresh_offers(number, false);
        if recovery == Recovery::Kept {
            self.offers.expire_deadlines(number, self.now_ms);
        }
        self.totals.recovered += 1;
        Some(self.record_incident(Happening::Recovered(loc, recovery)))
    }
}
