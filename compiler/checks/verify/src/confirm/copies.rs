//! Repeats a counterexample without the user's limit on copies.
//!
//! A search drops a message that exceeds the limit. That is harmless if the message could be late
//! for ever. But if it would block a link, stop time or have to arrive, the drop is a loss that
//! nobody has allowed. So the run is repeated with all its messages. Each *surplus* message, which
//! the search has dropped, has to go another way: it arrives without changing its receiver, or it
//! is lost within the budget of losses.

use evc_claims::Refused;
use evc_interp::Message;
use evc_runtime::Loc;
use evc_search::{Choice, Flight, Network, State, System, ViolatingRun};

use crate::confirm::replay::is_needed_later;
use crate::error::Outcome;
use crate::scope::shortcuts::Shortcut;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The maximum number of surplus messages that are removed in a row. Their answers are surplus
/// messages, too, and may never cease.
const REMOVALS_MAX: usize = 256;

/// Returns why there is no verdict if a counterexample needs a dropped copy.
pub(crate) fn needs_dropped_copy() -> Refused {
    Refused::new(
        "the search found a counterexample, but it loses a message that exceeds `copies`, and no \
         further loss is allowed: raise `--copies`, or use a `bound` instead",
    )
}

/// A run that needs no limit on copies, with the network on which it happens.
pub(crate) struct Unlimited {
    pub(crate) network: Network,
    pub(crate) run: ViolatingRun<Message>,
}

impl Task<'_> {
    /// Returns whether the limit on copies can add a violation to the runs on `network`.
    pub(crate) fn may_add_violations(&self, network: Network) -> bool {
        self.bounds.given.copies != Network::ANY
            && network.copies != Network::ANY
            && self.features(network).obstacle_to(Shortcut::Copies).is_some()
    }

    /// Turns `run`, which happens on `limited`, into a run without a limit on copies. Returns
    /// `None` if there is no way for some surplus message.
    pub(crate) fn without_limit_on_copies(
        &self,
        limited: Network,
        run: &ViolatingRun<Message>,
    ) -> Outcome<Option<Unlimited>> {
        let network = Network { copies: Network::ANY, ..limited };
        let is_counted_loss = |it: &&Choice<_>| matches!(it, Choice::Lose(flight) if !flight.lossy);
        let losses = run.choices.iter().filter(is_counted_loss).count() as u32;
        let mut repetition = Repetition {
            spare_losses: limited.drop.saturating_sub(losses),
            limited: Position::initial(self.setup(limited).build_system(None)?.0),
            unlimited: Position::initial(self.setup(network).build_system(None)?.0),
            stopped: &run.stopped,
            choices: Vec::new(),
        };
        Ok(repetition.repeat(run).map(|repeated| {
            let run = ViolatingRun { choices: repetition.choices, repeated, ..run.clone() };
            Unlimited { network, run }
        }))
    }
}

/// A system in one of its states.
struct Position {
    system: System<DifferentialProcess>,
    state: State<DifferentialProcess>,
}

impl Position {
    fn initial(system: System<DifferentialProcess>) -> Self {
        Self { state: system.initial().clone(), system }
    }

    /// Returns the state after `choice`, if that is possible.
    fn after(&self, choice: &Choice<Message>) -> Option<State<DifferentialProcess>> {
        self.system.take_choice(&self.state, choice).map(|taken| taken.state)
    }

    /// Returns the number of copies of `flight` that are in flight.
    fn copies_of(&self, flight: &Flight<Message>) -> u64 {
        self.state.in_flight().filter(|(other, _)| *other == flight).map(|(_, count)| count).sum()
    }
}

/// A run that is made with and without the limit, side by side.
struct Repetition<'a> {
    limited: Position,
    unlimited: Position,
    /// The nodes that stop for good, whose messages need not arrive.
    stopped: &'a [Loc],
    /// The part of the budget of losses that the run itself does not use.
    spare_losses: u32,
    /// The choices of the run without the limit.
    choices: Vec<Choice<Message>>,
}

impl Repetition<'_> {
    /// Makes the choices of `run`, and returns the length of the new cycle.
    fn repeat(&mut self, run: &ViolatingRun<Message>) -> Option<usize> {
        let (stem, cycle) = run.choices.split_at(run.choices.len() - run.repeated);
        stem.iter().try_for_each(|choice| self.take(choice))?;
        if !run.is_complete && cycle.is_empty() {
            return Some(0);
        }
        self.settle(cycle)?;
        let start = self.choices.len();
        // No budget suffices for a loss in each repetition.
        if self.unlimited.system.network().drop != Network::ANY {
            self.spare_losses = 0;
        }
        cycle.iter().try_for_each(|choice| self.take(choice))?;
        self.settle(cycle)?;
        Some(self.choices.len() - start)
    }

    /// Makes `choice` in both runs, after removing the surplus messages that are in its way.
    fn take(&mut self, choice: &Choice<Message>) -> Option<()> {
        for _ in 0..REMOVALS_MAX {
            if let Some(state) = self.unlimited.after(choice) {
                self.unlimited.state = state;
                self.limited.state = self.limited.after(choice)?;
                self.choices.push(choice.clone());
                return Some(());
            }
            self.remove_one(self.surplus())?;
        }
        None
    }

    /// Removes the surplus messages that would keep the run from ending, or from repeating `cycle`.
    fn settle(&mut self, cycle: &[Choice<Message>]) -> Option<()> {
        let waits = self.unlimited.system.network().waits();
        for _ in 0..REMOVALS_MAX {
            let mut surplus = self.surplus();
            // Copies may pile up if the cycle delivers them, because the oldest can always be next.
            surplus.retain(|flight| {
                !self.stopped.contains(&flight.to) && (waits || !is_needed_later(flight, cycle))
            });
            if surplus.is_empty() {
                let has_same_queues = self.queues(&self.limited) == self.queues(&self.unlimited);
                return (!waits || cycle.is_empty() || has_same_queues).then_some(());
            }
            self.remove_one(surplus)?;
        }
        None
    }

    /// Returns the messages that have to arrive, and of which the limit has dropped a copy.
    fn surplus(&self) -> Vec<Flight<Message>> {
        let is_surplus = |flight: &&Flight<Message>| {
            flight.turn.is_due()
                && self.unlimited.copies_of(flight) > self.limited.copies_of(flight)
        };
        let in_flight = self.unlimited.state.in_flight().map(|(flight, _)| flight);
        in_flight.filter(is_surplus).cloned().collect()
    }

    /// Returns the messages that have to arrive at `position`, in the order of their links.
    fn queues<'p>(&self, position: &'p Position) -> Vec<&'p Flight<Message>> {
        let mut queues = Vec::new();
        for (flight, count) in position.state.in_flight() {
            if flight.turn.is_due() && !self.stopped.contains(&flight.to) {
                queues.extend((0..count).map(|_| flight));
            }
        }
        queues
    }

    /// Removes one of the `surplus` messages without changing a process. A loss is preferred,
    /// because a delivery is an event, which a claim may observe.
    fn remove_one(&mut self, surplus: Vec<Flight<Message>>) -> Option<()> {
        let may_lose = |flight: &&Flight<Message>| flight.lossy || self.spare_losses > 0;
        let losses = surplus.iter().filter(may_lose).cloned().map(Choice::Lose);
        let deliveries = surplus.iter().cloned().map(Choice::Deliver);
        let (choice, state) = losses.chain(deliveries).find_map(|choice| {
            let state = self.unlimited.after(&choice)?;
            state.processes().eq(self.unlimited.state.processes()).then_some((choice, state))
        })?;
        self.spare_losses -= state.lost() - self.unlimited.state.lost();
        self.unlimited.state = state;
        self.choices.push(choice);
        Some(())
    }
}
