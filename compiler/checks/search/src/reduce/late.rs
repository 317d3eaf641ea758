//! The late reductions: saturation, dropping messages that seem idle, and transactions.
//!
//! None of them needs the local analysis, and each gives up shortest runs. So a search uses them
//! only when it has become large, and a near violation needs no second search. A reduction that
//! fails for a system is given up, and stays off in later searches.
//!
//! # Why they can be combined
//!
//! Say that a state `t` *stands for* `s` if internal steps lead from `t` to a state that covers
//! `s`, apart from idle messages. Then `t` also stands for `s` after an internal step, or after the
//! delivery of an idle message. For each other step of `s`, `t` has a transaction whose result
//! stands for the result of the step. Saturation only replaces that result by a state that covers
//! it. So a visited state stands for each reachable one.

use evc_runtime::Process;

use crate::reduce::saturation::obstacle_to_saturation;
use crate::search::options::Options;
use crate::space::steps::idle::Drops;
use crate::system::System;

#[cfg(test)]
mod tests;

/// How often transactions are corrected for new rules of the monitor before they are given up.
const CORRECTIONS_MAX: u32 = 8;

/// The work that wrong drops may always discard. In its first states, a search knows few later
/// states of any process, so many of its first assumptions are wrong.
const LEARNING_WORK: u64 = 2_000;

/// A selection of the late reductions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LateRules {
    /// A state with more messages in flight stands for one with fewer.
    pub saturation: bool,
    /// Messages that their receiver ignores are dropped. This needs saturation.
    pub idle_messages: bool,
    /// The internal steps of a node count as one with its next visible step. This needs saturation
    /// or liars.
    pub transactions: bool,
}

impl LateRules {
    /// Keeps the rules that are sound for a search, and can make it smaller.
    fn restricted_to<P: Process>(self, system: &System<P>, options: &Options) -> Self {
        let network = system.network;
        let saturation =
            self.saturation && obstacle_to_saturation(system, options.depth_max).is_none();
        // A single process is the whole system, so its states are those of the search.
        let is_distributed = saturation && system.initial().processes().count() > 1;
        // A fresh restart is no step of a process, so no test would see that it needs a message
        // again. With deadlines, even an ignored message can let time pass.
        let is_idle_for_good = !network.forgets() && network.drift.is_none();
        Self {
            saturation,
            idle_messages: self.idle_messages && is_distributed && is_idle_for_good,
            transactions: self.transactions
                && (is_distributed || system.has_lies())
                && options.allow_transactions(network),
        }
    }
}

/// The sizes at which the late reductions begin, and at which one of them is given up.
#[derive(Clone, Copy, Debug)]
pub struct LateBudget {
    /// The number of visited states at which a search begins again with the reductions. The states
    /// that it has visited until then would lead to many that others cover.
    pub states_min: u64,
    /// The work that wrong assumptions about idle messages may discard, as a percentage of the work
    /// of the present search.
    pub discarded_percent: u64,
}

/// The state of the late reductions, which lasts from one search to the next.
pub struct LateReductions {
    /// The rules that have not been given up.
    rules: LateRules,
    /// The budget, whose `states_min` is 0 once the rules apply.
    budget: LateBudget,
    /// Whether the last search with saturation has left out steps or states.
    has_saturated: bool,
    /// How often transactions were corrected.
    corrections: u32,
    /// The maximum number of states that a search had visited when it began again.
    discarded_states_max: u64,
}

impl LateReductions {
    /// Prepares those of the `wanted` reductions that suit a search. Returns `None` if none does.
    pub fn new<P: Process>(
        system: &System<P>,
        options: &Options,
        wanted: LateRules,
        budget: LateBudget,
    ) -> Option<Self> {
        let rules = wanted.restricted_to(system, options);
        (rules != LateRules::default()).then_some(Self {
            rules,
            budget,
            has_saturated: false,
            corrections: 0,
            discarded_states_max: 0,
        })
    }

    /// Returns the rules that apply to a search that begins now.
    pub fn rules(&self) -> LateRules {
        if self.budget.states_min == 0 { self.rules } else { LateRules::default() }
    }

    /// Whether the last search with saturation has left out steps or states.
    pub fn has_saturated(&self) -> bool {
        self.has_saturated
    }

    /// Returns the limit of states with which all discarded searches get as far as they did.
    pub fn states_needed(&self) -> u64 {
        self.discarded_states_max
    }

    /// Records that a search begins, and returns its rules.
    pub(crate) fn begin_search(&mut self) -> LateRules {
        let rules = self.rules();
        self.has_saturated = rules.saturation && (rules.idle_messages || rules.transactions);
        rules
    }

    /// Records whether saturation has left out a step of a batch, after which the search has so
    /// many `states`. Returns whether the search has to begin again with the rules.
    pub(crate) fn record_batch(&mut self, is_saturated: bool, states: u64) -> bool {
        self.has_saturated |= is_saturated;
        states >= self.budget.states_min && self.apply_now()
    }

    /// Lets the rules apply. Returns whether they did not before, so that the search begins again.
    pub(crate) fn apply_now(&mut self) -> bool {
        std::mem::take(&mut self.budget.states_min) > 0
    }

    /// Records that a search has discarded so many states.
    pub(crate) fn record_discarded(&mut self, states: u64) {
        self.discarded_states_max = self.discarded_states_max.max(states);
    }

    /// Stops dropping idle messages if that spoils more searches than it is worth. `present` is the
    /// work of the search that a wrong drop has just spoilt, and `discarded` that of all before it.
    pub(crate) fn weigh_wrong_drops(&mut self, drops: Drops, present: u64, discarded: u64) {
        let is_mostly_wrong = drops.wrong > drops.valid && present + discarded > LEARNING_WORK;
        let is_too_costly = discarded > present.saturating_mul(self.budget.discarded_percent) / 100;
        if is_mostly_wrong || is_too_costly && discarded > LEARNING_WORK {
            self.rules.idle_messages = false;
        }
    }

    /// Records that transactions have ignored a label which the monitor now reads.
    pub(crate) fn record_corrected_transactions(&mut self) {
        self.corrections += 1;
        self.rules.transactions &= self.corrections < CORRECTIONS_MAX;
    }

    /// Lets later searches do without all rules, because messages pile up.
    pub(crate) fn give_up_all(&mut self) {
        self.rules = LateRules::default();
    }

    /// Lets later searches take single steps.
    pub(crate) fn give_up_transactions(&mut self) {
        self.rules.transactions = false;
    }
}
