//! Crashes and recoveries: how they are planned and carried out.

use std::collections::{BTreeSet, VecDeque};

use super::{NodeId, Schedule, World};
use crate::loc::Loc;
use crate::process::Process;
use crate::schema::{self, Schema};
use crate::trace::{Happening, Incident, Recovery};

/// The crash of a node, which then handles no messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// The node. Other locations cannot crash.
    pub loc: Loc,
    /// When it crashes.
    pub when: When,
    /// After how many milliseconds it recovers, and how; `None` for never.
    pub recovery: Option<(u64, Recovery)>,
}

/// When a node crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// Before the step of that number, or the first later one at which a message is in flight.
    Step(u64),
    /// At that virtual time in milliseconds, if anything happens then or later.
    Time(u64),
}

impl Crash {
    /// A permanent crash of a node at a step.
    pub fn stop(loc: Loc, step: u64) -> Self {
        Self { loc, when: When::Step(step), recovery: None }
    }
}

/// A planned crash or recovery.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Deed {
    /// The crash of this number among the options.
    Crash(usize),
    /// The recovery from it.
    Recover(usize),
}

/// The remaining plan.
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

    pub(super) fn crash(&self, number: usize) -> Crash {
        *self.crashes.get(number).expect("numbers of crashes come from the list of crashes")
    }

    /// Whether a run without messages in flight has to continue.
    pub(super) fn goes_on(&self) -> bool {
        self.recoveries > 0
    }

    /// The next crash that is planned for that step or one before it.
    pub(super) fn by_step(&mut self, step: u64) -> Option<usize> {
        self.by_step.pop_front_if(|(at, _)| *at <= step).map(|(_, number)| number)
    }

    /// The next crash or recovery that is planned for that time or earlier, with its time.
    pub(super) fn by_time(&mut self, ms: u64) -> Option<(u64, Deed)> {
        self.by_time.first().filter(|(at, _)| *at <= ms)?;
        let (at, deed) = self.by_time.pop_first()?;
        self.recoveries -= usize::from(matches!(deed, Deed::Recover(_)));
        Some((at, deed))
    }

    /// Records a crash at that time, and plans the recovery from it.
    pub(super) fn crashed(&mut self, number: usize, now_ms: u64) {
        if let Some((after_ms, _)) = self.crash(number).recovery {
            self.by_time.insert((now_ms.saturating_add(after_ms), Deed::Recover(number)));
            self.recoveries += 1;
        }
    }

    /// Records a crash of a node that had already crashed.
    pub(super) fn was_vain(&mut self, number: usize) {
        self.vain.push(number);
    }

    /// The crashes that have not happened: pending ones, and those of nodes that had already
    /// crashed.
    pub(super) fn left(&self) -> (Vec<Crash>, Vec<Crash>) {
        let timed = self.by_time.iter().filter_map(|(_, deed)| match deed {
            Deed::Crash(number) => Some(*number),
            Deed::Recover(_) => None,
        });
        let coming = self.by_step.iter().map(|(_, number)| *number).chain(timed);
        let crashes = |numbers: Vec<usize>| numbers.into_iter().map(|n| self.crash(n)).collect();
        (crashes(coming.collect()), crashes(self.vain.clone()))
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// The time of the next crash or recovery that the plan has for this step or for a time. The
    /// crash of a node that is down does not happen.
    pub(super) fn planned_ms(&self) -> Option<u64> {
        let is_up = |number: usize| {
            self.number(self.plan.crash(number).loc).is_some_and(|node| !self.node(node).crashed)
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

    /// Carries out the next crash that is planned for this step.
    pub(super) fn planned_by_step(&mut self) -> Option<Incident> {
        while let Some(number) = self.plan.by_step(self.steps) {
            if let Some(incident) = self.planned_crash(number) {
                return Some(incident);
            }
        }
        None
    }

    /// Carries out the plan up to the arrival of the next message.
    pub(super) fn planned_by_time(&mut self) -> Option<Incident> {
        if self.plan.by_time.is_empty() {
            return None;
        }
        let idle = self.in_flight.len() == 0 && self.offers.is_empty();
        let due_ms = match self.schedule {
            Schedule::Timed => {
                self.in_flight.due_ms().into_iter().chain(self.offers.due_ms()).min()
            }
            Schedule::Random | Schedule::Fifo => None,
        };
        let limit_ms = match due_ms {
            Some(due_ms) => due_ms,
            None if idle => u64::MAX,
            None => self.now_ms,
        };
        while let Some((ms, deed)) = self.plan.by_time(limit_ms) {
            self.tick(ms);
            let incident = match deed {
                Deed::Crash(number) => self.planned_crash(number),
                Deed::Recover(number) => {
                    let crash = self.plan.crash(number);
                    let recovery = crash.recovery.map(|(_, recovery)| recovery);
                    self.number(crash.loc).zip(recovery).and_then(|(n, how)| self.recover(n, how))
                }
            };
            if incident.is_some() {
                return incident;
            }
        }
        None
    }

    fn planned_crash(&mut self, number: usize) -> Option<Incident> {
        let node = self.number(self.plan.crash(number).loc)?;
        let incident = self.crash(node);
        match incident {
            Some(_) => self.plan.crashed(number, self.now_ms),
            None => self.plan.was_vain(number),
        }
        incident
    }

    /// Crashes a node, unless it has crashed already.
    pub(super) fn crash(&mut self, node: NodeId) -> Option<Incident> {
        let crashed = self.node_mut(node);
        if std::mem::replace(&mut crashed.crashed, true) {
            return None;
        }
        let loc = crashed.loc;
        let flights = self.in_flight.flights_mut();
        // Messages to the node itself use no connection.
        let cut = flights.filter(|flight| (flight.from == Some(node)) != (flight.to == node));
        cut.for_each(|flight| flight.linked = false);
        self.offer(node, false);
        self.totals.crashed += 1;
        Some(self.incident(Happening::Crashed(loc)))
    }

    /// Lets a node recover, unless it has not crashed.
    pub(super) fn recover(&mut self, number: NodeId, recovery: Recovery) -> Option<Incident> {
        let node = self.node_mut(number);
        if !std::mem::replace(&mut node.crashed, false) {
            return None;
        }
        let loc = node.loc;
        if recovery == Recovery::Fresh {
            node.process = node.origin.clone();
            node.life += 1;
            self.boot(number);
        } else if let Some(restart) = schema::restart(&self.schema)
            && !self.is_beginning(number)
        {
            self.begin_with(number, restart);
        }
        self.offer(number, false);
        if recovery == Recovery::Kept {
            self.offers.expire(number, self.now_ms);
        }
        self.totals.recovered += 1;
        Some(self.incident(Happening::Recovered(loc, recovery)))
    }
}
