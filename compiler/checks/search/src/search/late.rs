//! The late reductions: saturation, dropping messages that seem idle, and transactions.
//!
//! These reductions do not need the local analysis, but their counterexamples may not be shortest.
//! So a search enables them only when it has become large, and a shallow violation needs no second
//! search. A reduction that fails for a system is abandoned, and stays off in later searches.
//!
//! # Why they can be combined
//!
//! Say that a state `t` *stands for* `s` if internal steps lead from `t` to a state that covers
//! `s`, apart from idle messages. Then `t` also stands for `s` after an internal step, or after the
//! delivery of an idle message. For each other step of `s`, `t` has a transaction whose result
//! stands for the result of the step. Saturation only replaces that result by a state that covers
//! it. So a visited state stands for each reachable one.

use evc_runtime::Process;

use crate::reduce::saturation::allows_saturation;
use crate::search::options::Options;
use crate::space::steps::idle::Drops;
use crate::system::System;

#[cfg(test)]
mod tests;

/// How often transactions are corrected for new rules of the monitor before they are given up.
const CORRECTIONS_MAX: u32 = 8;

/// The amount of work that wrongly dropped messages may always waste. Early in a search, few later
/// states of any process are known, so many assumptions that a message is idle are wrong.
const LEARNING_WORK: u64 = 2_000;

/// A selection of the late reductions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LateRules {
    /// Whether a state with more messages in flight subsumes a state with fewer.
    pub saturation: bool,
    /// Messages that their receiver ignores are dropped. This needs saturation.
    pub idle_messages: bool,
    /// Whether the internal steps of a node are merged with its next visible step. This needs
    /// saturation or Byzantine nodes.
    pub transactions: bool,
}

impl LateRules {
    /// Keeps only the reductions that are sound for `system` and `options`, and that can shrink the
    /// search.
    fn restricted_to<P: Process>(self, system: &System<P>, options: &Options) -> Self {
        let network = system.network;
        let saturation = self.saturation && allows_saturation(system, options.depth_max);
        // A single process is the whole system, so its states are the states of the search.
        let is_distributed = saturation && system.initial().processes().count() > 1;
        // A fresh restart is not a step of a process, so no test would notice that the process
        // needs a message again. With deadlines, even an ignored message can let time pass.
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

/// The thresholds at which a search enables the late reductions, and at which it stops dropping
/// idle messages.
#[derive(Clone, Copy, Debug)]
pub struct LateBudget {
    /// The number of visited states at which a search restarts with the reductions. It does not
    /// continue, because the states visited so far would lead to many states that others subsume.
    pub states_min: u64,
    /// The work that wrong assumptions about idle messages may discard, as a percentage of the work
    /// of the present search.
    pub discarded_percent: u64,
}

/// The state of the late reductions, which lasts from one search to the next.
pub struct LateReductions {
    /// The reductions that have not been abandoned.
    rules: LateRules,
    /// The budget, whose `states_min` is 0 once the rules apply.
    budget: LateBudget,
    /// Whether the last search with saturation has left out steps or states.
    has_saturated: bool,
    /// How often transactions were corrected.
    corrections: u32,
    /// The smallest state limit that allows the discarded searches and the work in transactions.
    states_needed: u64,
}

impl LateReductions {
    /// Prepares the `wanted` reductions that suit `system` and `options`. Returns `None` if none
    /// does.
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
            states_needed: 0,
        })
    }

    /// Returns the reductions that apply to a search that begins now.
    pub fn active_rules(&self) -> LateRules {
        if self.budget.states_min == 0 { self.rules } else { LateRules::default() }
    }

    /// Whether the last search with saturation has left out steps or states.
    pub fn has_saturated(&self) -> bool {
        self.has_saturated
    }

    /// Returns the smallest state limit with which all discarded searches would have got as far as
    /// they did, and with which no search would have given up its transactions.
    pub fn states_needed(&self) -> u64 {
        self.states_needed
    }

    /// Records that a search begins, and returns its rules.
    pub(crate) fn begin_search(&mut self) -> LateRules {
        let rules = self.active_rules();
        self.has_saturated = rules.saturation && (rules.idle_messages || rules.transactions);
        rules
    }

    /// Records whether saturation left out a step in the last batch, after which the search has
    /// visited `states` states. Returns whether the search must restart with the reductions
    /// enabled.
    pub(crate) fn record_batch(&mut self, is_saturated: bool, states: u64) -> bool {
        self.has_saturated |= is_saturated;
        states >= self.budget.states_min && self.enable_now()
    }

    /// Enables the reductions. Returns true if they were disabled until now, so that the search
    /// must restart.
    pub(crate) fn enable_now(&mut self) -> bool {
        std::mem::take(&mut self.budget.states_min) > 0
    }

    /// Records that a search would not have got as far with a state limit below `states`.
    pub(crate) fn raise_states_needed(&mut self, states: u64) {
        self.states_needed = self.states_needed.max(states);
    }

    /// Stops dropping idle messages if wrong drops invalidate too much work. `present` is the work
    /// of the search that a wrong drop has just invalidated, and `discarded` is the work of all
    /// earlier discarded searches.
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

    /// Disables all late reductions for later searches, because messages accumulate in flight.
    pub(crate) fn give_up_all(&mut self) {
        self.rules = LateRules::default();
    }

    /// Disables transactions, so that later searches take single steps.
    pub(crate) fn give_up_transactions(&mut self) {
        self.rules.transactions = false;
    }
}
