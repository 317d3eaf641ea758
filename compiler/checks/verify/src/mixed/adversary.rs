//! The adversary, which chooses the Byzantine messages (lies) in a run.
//!
//! Most lies have no effect, and a header with certificates has far more lies than the other
//! headers. So the adversary first picks a random header, and then tries some of its lies on copies
//! of their receivers. A *burst* sends further lies with the same header, as equivocation requires.

use std::ops::Range;

use evc_runtime::rng::Rng;
use evc_search::Transition;

use super::policy::{Policy, Tactic};
use super::runner::{Reaction, Runner};

/// The number of Byzantine messages that are sampled for each message that is tried. Most need a
/// signature that the Byzantine nodes have not yet seen.
const DRAWS_FOR_TRY: usize = 8;

/// The range for the number of Byzantine messages of a header that are tried. Within it, one in
/// [`LIES_FOR_TRY`] is tried.
const TRIES: Range<usize> = 4..64;
const LIES_FOR_TRY: usize = 8;

/// The Byzantine nodes of one run.
pub(super) struct Adversary {
    /// The index range of the Byzantine messages for each header that is used in this run.
    groups: Vec<Range<usize>>,
    /// The index in `groups` of the header that was picked last.
    group: usize,
    /// The number of messages that remain in the current burst.
    burst: u64,
    pub(super) tactic: Tactic,
}

impl Adversary {
    /// Creates the adversary of a run. Returns `None` if it would have no messages to send.
    pub(super) fn new(runner: &Runner<'_>, policy: &Policy, rng: &mut Rng) -> Option<Self> {
        let lies = runner.walk.system().lies().all();
        if lies.is_empty() {
            return None;
        }
        let tactic = policy.tactic.unwrap_or_else(|| Tactic::random(rng));
        let mut groups = Vec::new();
        let mut start = 0;
        for group in lies.chunk_by(|(one, _), (other, _)| one.msg.index == other.msg.index) {
            if rng.below(64) < tactic.share {
                groups.push(start..start + group.len());
            }
            start += group.len();
        }
        (!groups.is_empty()).then_some(Self { groups, group: 0, burst: 0, tactic })
    }

    /// Picks a random header, and tries to find a Byzantine message with that header whose receiver
    /// reacts at least as strongly as `least`. The message may start a burst.
    pub(super) fn pick_lie(
        &mut self,
        runner: &Runner<'_>,
        rng: &mut Rng,
        least: Reaction,
    ) -> Option<Transition> {
        self.group = rng.below(self.groups.len() as u64) as usize;
        let lie = self.most_effective_lie(runner, rng, least)?;
        self.burst = if self.tactic.has_bursts { rng.below(runner.locs().len() as u64) } else { 0 };
        Some(lie)
    }

    /// Returns the next Byzantine message of the current burst, if there is one.
    pub(super) fn continue_burst(
        &mut self,
        runner: &Runner<'_>,
        rng: &mut Rng,
    ) -> Option<Transition> {
        let left = std::mem::take(&mut self.burst).checked_sub(1)?;
        let lie = self.most_effective_lie(runner, rng, Reaction::Change)?;
        self.burst = left;
        Some(lie)
    }

    /// Tries some possible Byzantine messages of the current group, and returns one with the
    /// strongest reaction, provided that this is at least `least`. If no reaction is required,
    /// returns the first possible message.
    fn most_effective_lie(
        &self,
        runner: &Runner<'_>,
        rng: &mut Rng,
        least: Reaction,
    ) -> Option<Transition> {
        let group = &self.groups[self.group];
        let tries = (group.len() / LIES_FOR_TRY).clamp(TRIES.start, TRIES.end);
        let possible = (0..tries * DRAWS_FOR_TRY).filter_map(|_| {
            let index = group.start + rng.below(group.len() as u64) as usize;
            let (lie, _) = &runner.walk.system().lies().all()[index];
            let node = runner.walk.node_index(lie.to).expect("lies go to nodes");
            let transition = Transition::Lie(index);
            (runner.walk.allows(transition) && !runner.stopped.contains(&node))
                .then(|| (transition, runner.probe_reaction(node, &lie.msg)))
        });
        let mut weaker = None;
        for (transition, reaction) in possible.take(tries) {
            if reaction == Reaction::Answer || least == Reaction::Nothing {
                return Some(transition);
            }
            weaker = weaker.or((reaction >= least).then_some(transition));
        }
        weaker
    }
}
