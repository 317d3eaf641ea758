//! A description of what happens to messages in a network.
//!
//! A network is a list of layers, and every message passes all of them: delays add up, a message is
//! lost if any layer loses it, and every copy is an additional message. So networks are combined by
//! concatenating their layers. A layer without an effect consumes no randomness and does not change
//! a run.
//!
//! Messages of a node to itself do not pass the network, and neither do boot messages and messages
//! to external locations. Posted messages, which represent those of clients, wait at their node:
//! they are not delayed, but layers for all links may lose or duplicate them.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use crate::loc::Loc;
use crate::rng::{Probability, Rng};

/// A network between nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Network {
    layers: Vec<Layer>,
}

/// One effect of a network, with the links and the time to which it applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layer {
    /// Its effect.
    pub effect: Effect,
    /// On which links.
    pub links: Links,
    /// The start in virtual milliseconds. A layer applies if the message is sent in its time.
    pub begins_ms: u64,
    /// The end in virtual milliseconds, exclusive; `None` for never.
    pub ends_ms: Option<u64>,
}

/// The effect of a layer on a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Delays it. Only the timed schedule uses this.
    Delay(Delay),
    /// Loses it with that probability.
    Loss(Probability),
    /// Duplicates it with that probability. Copies are delayed and lost independently, and are not
    /// duplicated again.
    Duplication(Probability),
    /// Holds it back with that probability, for that time, so that later messages overtake it.
    Reordering(Probability, Delay),
    /// Delivers it after all earlier messages on the same link. Only the timed schedule uses this.
    InOrder,
    /// Loses it if it passes from one of these sides to another. Locations on no side can reach all
    /// others.
    Partition(Vec<BTreeSet<Loc>>),
}

/// A duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delay {
    /// That many milliseconds.
    Constant(u64),
    /// Uniformly distributed between two numbers of milliseconds, both included; the first if the
    /// second is not greater.
    Uniform(u64, u64),
    /// Exponentially distributed, with that mean in milliseconds.
    Exponential(u64),
}

/// The links of a layer, each with a direction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Links {
    /// The senders; `None` for all, including the outside.
    pub from: Option<BTreeSet<Loc>>,
    /// The destinations; `None` for all.
    pub to: Option<BTreeSet<Loc>>,
}

/// A message that enters the network.
#[derive(Clone, Copy)]
pub(super) struct Link {
    /// The sender; `None` for a posted message.
    pub(super) from: Option<Loc>,
    pub(super) to: Loc,
    pub(super) departs_ms: u64,
    /// Whether the schedule uses time.
    pub(super) timed: bool,
}

/// The effect of the network on one message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Passage {
    pub(super) delay_ms: u64,
    pub(super) lost: bool,
    pub(super) copies: u32,
    pub(super) ordered: bool,
}

impl Network {
    /// A network without losses, duplicates and delays.
    pub const PERFECT: Self = Self { layers: Vec::new() };

    /// The network with one more layer.
    #[must_use]
    pub fn with(mut self, layer: impl Into<Layer>) -> Self {
        self.layers.push(layer.into());
        self
    }

    /// The combination of two networks.
    #[must_use]
    pub fn and(mut self, other: Self) -> Self {
        self.layers.extend(other.layers);
        self
    }

    /// Its layers.
    pub fn layers(&self) -> &[Layer] {
        &self.layers
    }

    /// Decides what happens to a message.
    pub(super) fn pass(&self, link: Link, rng: &mut Rng) -> Passage {
        let Link { from, to, departs_ms, timed } = link;
        let slows = timed && from.is_some();
        let mut passage = Passage::default();
        for layer in self.layers.iter().filter(|layer| layer.concerns(from, to, departs_ms)) {
            match &layer.effect {
                Effect::Delay(delay) if slows => passage.slow(delay.draw(rng)),
                Effect::Reordering(share, delay) if slows => {
                    if rng.chance(*share) {
                        passage.slow(delay.draw(rng));
                    }
                }
                Effect::Delay(_) | Effect::Reordering(..) => {}
                Effect::Loss(share) => passage.lost |= rng.chance(*share),
                Effect::Duplication(share) => passage.copies += u32::from(rng.chance(*share)),
                Effect::InOrder => passage.ordered = true,
                Effect::Partition(sides) => passage.lost |= separated(sides, from, to),
            }
        }
        passage
    }
}

impl Passage {
    fn slow(&mut self, ms: u64) {
        self.delay_ms = self.delay_ms.saturating_add(ms);
    }
}

/// Whether two locations are on different sides.
fn separated(sides: &[BTreeSet<Loc>], from: Option<Loc>, to: Loc) -> bool {
    let side = |loc: Loc| sides.iter().position(|side| side.contains(&loc));
    let here = from.and_then(side);
    let there = side(to);
    here.is_some() && there.is_some() && here != there
}

impl Layer {
    /// Whether it applies to a message that enters the network at that time. `from` is `None` for a
    /// posted message.
    pub fn concerns(&self, from: Option<Loc>, to: Loc, departs_ms: u64) -> bool {
        let begun = self.begins_ms <= departs_ms;
        begun && self.ends_ms.is_none_or(|end| departs_ms < end) && self.links.contain(from, to)
    }

    /// Restricts the layer to those links.
    #[must_use]
    pub fn on(self, links: Links) -> Self {
        Self { links, ..self }
    }

    /// Restricts the layer to that time in milliseconds; `None` for no end.
    #[must_use]
    pub fn during(self, begins_ms: u64, ends_ms: Option<u64>) -> Self {
        Self { begins_ms, ends_ms, ..self }
    }
}

impl From<Effect> for Layer {
    /// A layer for all links and all the time.
    fn from(effect: Effect) -> Self {
        Self { effect, links: Links::default(), begins_ms: 0, ends_ms: None }
    }
}

impl Links {
    fn contain(&self, from: Option<Loc>, to: Loc) -> bool {
        let leaves =
            self.from.as_ref().is_none_or(|set| from.is_some_and(|loc| set.contains(&loc)));
        leaves && self.to.as_ref().is_none_or(|set| set.contains(&to))
    }
}

impl Delay {
    /// The durations that can be drawn, in milliseconds.
    pub fn range(self) -> RangeInclusive<u64> {
        match self {
            Self::Constant(ms) => ms..=ms,
            Self::Uniform(least_ms, most_ms) => least_ms..=most_ms.max(least_ms),
            Self::Exponential(_) => 0..=u64::MAX,
        }
    }

    /// Draws a delay in milliseconds. Constant delays consume no randomness.
    pub fn draw(self, rng: &mut Rng) -> u64 {
        match self {
            Self::Constant(ms) => ms,
            Self::Uniform(least_ms, most_ms) => rng.within(least_ms, most_ms),
            Self::Exponential(mean_ms) => rng.exponential(mean_ms),
        }
    }
}
