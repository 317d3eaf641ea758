//! The adversary: the choice of lies in a run.
//!
//! Most lies have no effect, and a header with certificates has far more lies than the others. So
//! the adversary first draws a header, and then tries some of its lies on copies of their
//! receivers. A *burst* has further lies with that header, as an equivocation needs them.

use std::ops::Range;

use evc_runtime::rng::Rng;
use evc_search::Transition;

use super::policy::{Policy, Tactic};
use super::runner::{Reaction, Runner};

/// The number of lies that are drawn for each one that is tried. Most need a signature that the
/// liars have not yet seen.
const DRAWS_FOR_TRY: usize = 8;

/// The number of lies of a header that are tried: one in [`LIES_FOR_TRY`], within this range.
const TRIES: Range<usize> = 4..64;
const LIES_FOR_TRY: usize = 8;

/// The liars of one run.
pub(super) struct Adversary {
    /// The indices of the lies, for each header that they use in this run.
    groups: Vec<Range<usize>>,
    /// The index of the group of the last lie.
    group: usize,
    /// The number of lies that follow it at once.
    burst: u64,
    pub(super) tactic: Tactic,
}

impl Adversary {
    /// The adversary of a run; `None` if it has no lies.
    pub(super) fn new(runner: &Runner<'_>, policy: &Policy, rng: &mut Rng) -> Option<Self> {
        let lies = runner.walk.system().lies().all();
        if lies.is_empty() {
            return None;
        }
        let tactic = policy.tactic.unwrap_or_else(|| Tactic::draw(rng));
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

    /// A lie with a random header and at least the `least` reaction, if some tries find one. It may
    /// begin a burst.
    pub(super) fn lie(
        &mut self,
        runner: &Runner<'_>,
        rng: &mut Rng,
        least: Reaction,
    ) -> Option<Transition> {
        self.group = rng.below(self.groups.len() as u64) as usize;
        let lie = self.strongest(runner, rng, least)?;
        self.burst = if self.tactic.has_bursts { rng.below(runner.locs().len() as u64) } else { 0 };
        Some(lie)
    }

    /// The next lie of the current burst, if it has one.
    pub(super) fn go_on(&mut self, runner: &Runner<'_>, rng: &mut Rng) -> Option<Transition> {
        let left = std::mem::take(&mut self.burst).checked_sub(1)?;
        let lie = self.strongest(runner, rng, Reaction::Change)?;
        self.burst = left;
        Some(lie)
    }

    /// Among some possible lies of the current group, one with the strongest reaction. If no
    /// reaction is needed, it is the first one.
    fn strongest(&self, runner: &Runner<'_>, rng: &mut Rng, least: Reaction) -> Option<Transition> {
        let group = &self.groups[self.group];
        let tries = (group.len() / LIES_FOR_TRY).clamp(TRIES.start, TRIES.end);
        let possible = (0..tries * DRAWS_FOR_TRY).filter_map(|_| {
            let index = group.start + rng.below(group.len() as u64) as usize;
            let (lie, _) = &runner.walk.system().lies().all()[index];
            let node = runner.walk.node(lie.to).expect("lies go to nodes");
            let transition = Transition::Lie(index);
            (runner.walk.allows(transition) && !runner.stopped.contains(&node))
                .then(|| (transition, runner.reaction(node, &lie.msg)))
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
