//! Runs in which the simulator does whatever a network allows.
//!
//! They share no code with the search: a small protocol has few runs, and these show all that can
//! happen to it.

use std::collections::BTreeSet;

use evc_check::{Delays, Links, Network};
use evc_deployment::{Deployment, machines};
use evc_interp::{Machine, Messages, Program};
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Options, Pending, Schedule, Step, World};
use evc_runtime::trace::{Choice, Incident, Trace};
use evc_runtime::{Header, Loc, Record};

use crate::failure::{Outcome, input};

/// How many messages are duplicated if the network may duplicate any number.
const DUPLICATED_MAX: u32 = 2;

/// What the environment may still do.
#[derive(Clone, Copy)]
struct Budget {
    lost: u32,
    duplicated: u32,
    crashed: u32,
}

/// Choices of the simulator that belong together, with the budget after them.
struct Move {
    choices: Vec<Choice>,
    left: Budget,
}

/// A run so far.
#[derive(Clone)]
pub struct Player {
    network: Network,
    /// Whether offered actions have to happen in the end.
    is_fair: bool,
    world: World<Machine, Messages>,
    left: Budget,
    records: Vec<Record>,
    incidents: Vec<Incident>,
}

impl Player {
    /// A run without steps.
    pub fn new(session: &Deployment, program: &Program, network: Network) -> Outcome<Self> {
        let config = &session.config;
        let schedule = match network.delays {
            Delays::Any => Schedule::Fifo,
            Delays::Timed => Schedule::Timed,
        };
        let options = Options { schedule, ..Options::calm(config.boot) };
        let nodes = machines(program, config.internal())?;
        let mut world = World::new(program.schema(), nodes, config.external().collect(), options);
        for (to, msg) in session.messages(&program.schema())? {
            world.post(to, msg);
        }
        let is_fair = session.analysis.hir.messages.iter().any(|message| message.fair);
        let duplicated = match network.duplicate {
            Network::ANY => DUPLICATED_MAX,
            duplicated => duplicated,
        };
        let left = Budget { lost: network.drop, duplicated, crashed: network.crash };
        Ok(Self { network, is_fair, world, left, records: Vec::new(), incidents: Vec::new() })
    }

    /// The run so far.
    pub fn trace(&self) -> Trace {
        let trace = Trace::new(self.records.clone(), self.world.summary());
        trace.with_incidents(self.incidents.clone())
    }

    /// The same run with at most so many random further steps, and whether it is complete.
    pub fn at_random(&self, steps_max: usize, rng: &mut Rng) -> Outcome<(Trace, bool)> {
        let mut run = self.clone();
        for _ in 0..steps_max {
            let mut moves = run.moves();
            if run.may_end() && (moves.is_empty() || rng.below(2) == 0) {
                return Ok((run.trace(), true));
            }
            run.take(moves.swap_remove(rng.below(moves.len() as u64) as usize))?;
        }
        Ok((run.trace(), false))
    }

    /// All complete runs that begin like this one; `None` if there are more than so many steps in
    /// them.
    pub fn all(&self, steps_max: usize) -> Outcome<Option<Vec<Trace>>> {
        let (mut found, mut left, mut steps) = (Vec::new(), vec![self.clone()], 0);
        while let Some(run) = left.pop() {
            if run.may_end() {
                found.push(run.trace());
            }
            for own in run.moves() {
                steps += 1;
                if steps > steps_max {
                    return Ok(None);
                }
                let mut next = run.clone();
                next.take(own)?;
                left.push(next);
            }
        }
        Ok(Some(found))
    }

    /// Whether nothing has to happen any more.
    fn may_end(&self) -> bool {
        self.deliverable().is_empty() && (!self.is_fair || self.world.offered().is_empty())
    }

    /// What can happen next.
    fn moves(&self) -> Vec<Move> {
        let mut moves = Vec::new();
        let (left, network) = (self.left, self.network);
        let deliverable = self.deliverable();
        for own in &deliverable {
            moves.push(Move { choices: vec![Choice::Deliver(own.message)], left });
            let is_remote = own.from != Some(own.to) && !is_boot(own);
            if left.lost > 0 && is_remote {
                let left = Budget { lost: left.lost - 1, ..left };
                moves.push(Move { choices: vec![Choice::Lose(own.message)], left });
            }
            let is_linked = network.links == Links::Fifo && own.linked;
            if left.duplicated > 0 && is_remote && !is_linked {
                let left = Budget { duplicated: left.duplicated - 1, ..left };
                let choices = vec![Choice::Duplicate(own.message), Choice::Deliver(own.message)];
                moves.push(Move { choices, left });
            }
            if left.crashed > 0 {
                let left = Budget { crashed: left.crashed - 1, ..left };
                let recovery = Choice::Recover(own.to, network.recovery);
                moves.push(Move { choices: vec![Choice::Crash(own.to), recovery], left });
            }
        }
        let booting: BTreeSet<Loc> =
            self.world.pending().iter().filter(|own| is_boot(own)).map(|own| own.to).collect();
        for own in self.world.offered().iter().filter(|own| !booting.contains(&own.at)) {
            moves.push(Move { choices: vec![Choice::Act(own.at, own.place)], left });
        }
        moves
    }

    fn take(&mut self, own: Move) -> Outcome {
        self.left = own.left;
        for choice in own.choices {
            match self.world.choose(choice).map_err(input)? {
                Step::Event(record) => self.records.push(*record),
                Step::Incident(incident) => self.incidents.push(incident),
            }
        }
        Ok(())
    }

    /// The messages that can be delivered next.
    fn deliverable(&self) -> Vec<Pending> {
        let (world, network) = (&self.world, self.network);
        let mut pending = world.pending();
        // A node that has restarted refuses the messages that it sent to itself before, and its old
        // boot message.
        pending.retain(|own| world.clone().choose(Choice::Deliver(own.message)).is_ok());
        let boots: BTreeSet<Loc> =
            pending.iter().filter(|own| is_boot(own)).map(|own| own.to).collect();
        let next_ms = pending.iter().map(|own| own.due_ms).min().unwrap_or_default();
        let now_ms = if boots.is_empty() { next_ms.max(world.now_ms()) } else { world.now_ms() };
        let all = pending.clone();
        pending.retain(|own| {
            let is_behind =
                network.links == Links::Fifo && all.iter().any(|other| own.is_behind(other));
            (is_boot(own) || !boots.contains(&own.to))
                && (network.delays == Delays::Any || own.due_ms <= now_ms)
                && !is_behind
        });
        pending
    }
}

fn is_boot(own: &Pending) -> bool {
    own.header == Header::boot()
}
