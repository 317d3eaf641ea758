//! A description of what happens to messages in a network.
//!
//! A network is a list of layers, and every message passes through all of them: delays add up, a
//! message is lost if any layer loses it, and every copy is an additional message. So networks are
//! combined by concatenating their layers. A layer without an effect consumes no randomness and
//! does not change a run.
//!
//! A node's messages to itself do not pass through the network, and neither do boot messages and
//! messages to external locations. Posted messages, which represent messages from clients, wait at
//! their node: they are not delayed, but layers for all links may lose or duplicate them.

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
    /// What the layer does to a message.
    pub effect: Effect,
    /// The links to which the layer applies.
    pub links: Links,
    /// The start of the layer's time window, in virtual milliseconds. The layer applies to messages
    /// that are sent within the window.
    pub begins_ms: u64,
    /// The exclusive end of the time window in virtual milliseconds, or `None` if it never ends.
    pub ends_ms: Option<u64>,
}

/// The effect of a layer on a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Delays the message. Only the timed schedule uses this.
    Delay(Delay),
    /// Drops the message with this probability.
    Loss(Probability),
    /// Duplicates the message with this probability. Copies are delayed and lost independently, and
    /// are not duplicated again.
    Duplication(Probability),
    /// With this probability, holds the message back for this delay, so that later messages
    /// overtake it.
    Reordering(Probability, Delay),
    /// Delivers the message after all earlier messages on the same link. Only the timed schedule
    /// uses this.
    InOrder,
    /// Drops the message if its sender and its destination are in different sets. A location that
    /// is in no set can reach all others.
    Partition(Vec<BTreeSet<Loc>>),
}

/// A distribution of delays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delay {
    /// A fixed delay in milliseconds.
    Constant(u64),
    /// A uniform distribution between a minimum and a maximum in milliseconds, inclusive. If the
    /// maximum is not greater, the delay is the minimum.
    Uniform(u64, u64),
    /// Exponentially distributed, with that mean in milliseconds.
    Exponential(u64),
}

/// The directed links to which a layer applies.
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

    /// Returns the network with `layer` added.
    #[must_use]
    pub fn with(mut self, layer: impl Into<Layer>) -> Self {
        self.layers.push(layer.into());
        self
    }

    /// Returns a network with the layers of both `self` and `other`.
    #[must_use]
    pub fn and(mut self, other: Self) -> Self {
        self.layers.extend(other.layers);
        self
    }

    /// Returns the layers of the network.
    pub fn layers(&self) -> &[Layer] {
        &self.layers
    }

    /// Passes a message on `link` through all layers, and returns whether it is lost, its delay and
    /// its number of copies.
    pub(super) fn apply_layers(&self, link: Link, rng: &mut Rng) -> Passage {
        let Link { from, to, departs_ms, timed } = link;
        let slows = timed && from.is_some();
        let mut passage = Passage::default();
        for layer in self.layers.iter().filter(|layer| layer.concerns(from, to, departs_ms)) {
            match &layer.effect {
                Effect::Delay(delay) if slows => passage.add_delay(delay.draw(rng)),
                Effect::Reordering(share, delay) if slows => {
                    if rng.chance(*share) {
                        passage.add_delay(delay.draw(rng));
                    }
                }
                Effect::Delay(_) | Effect::Reordering(..) => {}
                Effect::Loss(share) => passage.lost |= rng.chance(*share),
                Effect::Duplication(share) => passage.copies += u32::from(rng.chance(*share)),
                Effect::InOrder => passage.ordered = true,
                Effect::Partition(sides) => passage.lost |= crosses_partition(sides, from, to),
            }
        }
        passage
    }
}

impl Passage {
    fn add_delay(&mut self, ms: u64) {
        self.delay_ms = self.delay_ms.saturating_add(ms);
    }
}

/// Returns whether `from` and `to` are on different `sides` of a partition.
fn crosses_partition(sides: &[BTreeSet<Loc>], from: Option<Loc>, to: Loc) -> bool {
    let side = |loc: Loc| sides.iter().position(|side| side.contains(&loc));
    let here = from.and_then(side);
    let there = side(to);
    here.is_some() && there.is_some() && here != there
}

impl Layer {
    /// Returns whether the layer applies to a message from `from` to `to` that is sent at
    /// `departs_ms`. `from` is `None` for a posted message.
    pub fn concerns(&self, from: Option<Loc>, to: Loc, departs_ms: u64) -> bool {
        let begun = self.begins_ms <= departs_ms;
        begun
            && self.ends_ms.is_none_or(|end| departs_ms < end)
            && self.links.contains_link(from, to)
    }

    /// Restricts the layer to `links`.
    #[must_use]
    pub fn on(self, links: Links) -> Self {
        Self { links, ..self }
    }

    /// Restricts the layer to the time from `begins_ms` until `ends_ms`. `None` means that there is
    /// no end.
    #[must_use]
    pub fn during(self, begins_ms: u64, ends_ms: Option<u64>) -> Self {
        Self { begins_ms, ends_ms, ..self }
    }
}

impl From<Effect> for Layer {
    /// Creates a layer that applies to all links at all times.
    fn from(effect: Effect) -> Self {
        Self { effect, links: Links::default(), begins_ms: 0, ends_ms: None }
    }
}

impl Links {
    fn contains_link(&self, from: Option<Loc>, to: Loc) -> bool {
        let leaves =
            self.from.as_ref().is_none_or(|set| from.is_some_and(|loc| set.contains(&loc)));
        leaves && self.to.as_ref().is_none_or(|set| set.contains(&to))
    }
}

impl Delay {
    /// Returns the range of possible delays, in milliseconds.
    pub fn range(self) -> RangeInclusive<u64> {
        match self {
            Self::Constant(ms) => ms..=ms,
            Self::Uniform(least_ms, most_ms) => least_ms..=most_ms.max(least_ms),
            Self::Exponential(_) => 0..=u64::MAX,
        }
    }

    /// Picks a random delay in milliseconds from this distribution. Constant delays consume no
    /// randomness.
    pub fn draw(self, rng: &mut Rng) -> u64 {
        match self {
            Self::Constant(ms) => ms,
            Self::Uniform(least_ms, most_ms) => rng.within(least_ms, most_ms),
            Self::Exponential(mean_ms) => rng.exponential(mean_ms),
        }
    }
}
