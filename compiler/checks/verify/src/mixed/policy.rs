//! Policies: the disturbances of one run.
//!
//! A policy gives each message a *slowness* n. The scheduler then chooses that message with a
//! weight of 2^-n. A *hold* makes some messages so slow that they hardly ever arrive. The ranges in
//! this file were tuned on bugs in Paxos, Raft and two-thirds consensus; the benchmark `mixed`
//! measures them.

use std::collections::BTreeSet;

use evc_interp::Message;
use evc_runtime::rng::Rng;
use evc_search::Network;

use patience::Patience;

pub(super) mod patience;

/// The usual number of steps of a run. One run in [`LONG_GAP`] is four times as long.
const LENGTH: u32 = 400;
const LONG_GAP: u64 = 16;

/// The number of steps of a run with jitter. Many bugs need requests that arrive close together,
/// which happens only at the start of a run.
const SHORT_LENGTH: u32 = 140;

/// The slowness of a message that crosses a partition.
const CUT: u32 = 16;

/// The minimum slowness of a held message.
const HELD: u32 = 4;

/// The minimum slowness of a held message under a steady policy. Even among hundreds of such
/// messages, hardly any is ever chosen.
const HELD_STEADILY: u32 = 24;

/// The slowness of a header that claims observe. Such a message often announces a result, and a
/// node that receives it no longer proposes a conflicting one.
const OBSERVED: u32 = 20;

/// The ID of a message header. The boot message has an ID too.
pub(super) type HeaderId = u32;

/// Returns the ID of the header of `msg`, where `None` means the boot message.
pub(super) fn header_id(msg: Option<&Message>) -> HeaderId {
    msg.and_then(|msg| msg.index).map_or(0, |index| index.wrapping_add(1))
}

/// The headers that have occurred in some runs.
#[derive(Default)]
pub(super) struct Headers {
    /// The headers of messages between nodes.
    pub(super) linked: BTreeSet<HeaderId>,
    /// The headers of messages between nodes that have given a claim a new value to compare.
    pub(super) observed: BTreeSet<HeaderId>,
}

/// The properties of a message or an action that a policy looks at.
#[derive(Clone, Copy)]
pub(super) struct Attributes {
    pub(super) header: HeaderId,
    /// The index of the sender, if that is another node.
    pub(super) from: Option<usize>,
    pub(super) to: usize,
    /// The ID of the message in this run. Equal messages on a link have the same ID.
    pub(super) number: usize,
    /// Whether it is a timer, an action or a message from outside.
    pub(super) is_spontaneous: bool,
    /// Whether it is a message from outside.
    pub(super) is_request: bool,
    /// Whether it was held back in the prefix that the run resumes.
    pub(super) is_stale: bool,
}

/// The slowness of a message for some time.
#[derive(Clone, Copy, Default)]
pub(super) struct Slowdown {
    pub(super) slowness: u32,
    /// Whether a hold applies to the message.
    pub(super) is_held: bool,
    /// The step at which the slowness may change.
    pub(super) until: u32,
}

/// The property by which a hold selects messages.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Selector {
    Header,
    Receiver,
    Sender,
    Link,
    HeaderAndReceiver,
    HeaderAndSender,
    Message,
    /// Each node is on one of two sides, and messages between the sides are held.
    Partition,
    // The position of a variant is hashed. Add new variants at the end, so that existing seeds give
    // the same runs.
    HeaderAndLink,
}

/// A disturbance that changes in phases. In each phase, it delays the messages for which its
/// selector has certain values.
#[derive(Clone, Copy)]
struct Hold {
    selector: Selector,
    /// The share of the values that are held, in 64ths.
    share: u64,
    /// The number of steps of a phase.
    phase: u32,
    /// The minimum slowness of a held message.
    slowness_min: u32,
}

/// A disturbance that makes single messages a little slower, and leaves timers as they are.
#[derive(Clone, Copy)]
struct Jitter {
    /// The share of the messages, in 64ths.
    share: u64,
    slowness: u32,
}

/// An outage: a node runs ahead of the others and stops, and some kinds of message in flight are
/// lost. So the others learn only a part of its last steps, and have to go on without the rest.
#[derive(Clone, Copy)]
pub(super) struct Outage {
    /// The number of steps that the node takes alone.
    pub(super) solo_steps: u32,
    /// The share of the headers that are lost, in 64ths.
    share: u64,
    salt: u64,
}

impl Outage {
    fn random(rng: &mut Rng) -> Self {
        let solo_steps = pick_one(&[0, 16, 64, 64], rng);
        Self { solo_steps, share: pick_one(&[24, 32, 40, 64], rng), salt: rng.next_u64() }
    }

    /// Returns whether the outage loses the messages with `header`.
    pub(super) fn loses_header(self, header: HeaderId) -> bool {
        hash_pair(self.salt, header.into()) % 64 < self.share
    }
}

/// The tactic of the Byzantine nodes in one run.
#[derive(Clone, Copy)]
pub(super) struct Tactic {
    /// Whether the Byzantine nodes always try to prolong a run in which nothing else can happen.
    pub(super) prolongs: bool,
    /// Whether the Byzantine nodes avoid messages that get no answer. A node that stores a useless
    /// vote from a Byzantine node usually ignores that node's next vote.
    pub(super) provokes: bool,
    /// Whether a Byzantine message is followed at once by others with the same header.
    pub(super) has_bursts: bool,
    /// The share of the headers that the Byzantine nodes use, in 64ths.
    pub(super) share: u64,
}

impl Tactic {
    const STEADY: Self = Self { prolongs: true, provokes: false, has_bursts: false, share: 64 };

    pub(super) fn random(rng: &mut Rng) -> Self {
        Self {
            prolongs: rng.below(2) == 0,
            provokes: rng.below(2) == 0,
            has_bursts: rng.below(2) == 0,
            share: pick_one(&[32, 64], rng),
        }
    }
}

/// The kinds of run that need policies of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    Usual,
    /// A calm phase follows.
    Calm,
    /// Timers, actions and requests wait until the system is at rest.
    Patient,
}

/// The kinds of policy for runs that are not patient.
#[derive(Clone, Copy)]
enum Family {
    SlowHeaders,
    Partition,
    Holds,
    Uniform,
    Jitter,
    /// Each link loses some kinds of message for a while, including all their retransmissions.
    Losses,
}

impl Family {
    /// Picks a random family. Runs with jitter are short, so they are picked more often. They lose
    /// no message and would rarely stall, so a run with a calm phase has losses instead.
    fn random(rng: &mut Rng, is_calm: bool) -> Self {
        match rng.below(if is_calm { 14 } else { 19 }) {
            0..3 => Self::SlowHeaders,
            3..5 => Self::Partition,
            5..7 => Self::Holds,
            7..9 => Self::Uniform,
            _ if is_calm => Self::Losses,
            _ => Self::Jitter,
        }
    }
}

/// The random choices that are made once for a run.
pub(super) struct Policy {
    /// The number of steps.
    pub(super) length: u32,
    /// Whether timers and actions are as fast as messages, and repeated messages are as fast as new
    /// messages.
    pub(super) is_uniform: bool,
    /// Whether only one of the equal messages on a link stays in flight.
    pub(super) merges: bool,
    /// The slowness of a message that has been delivered on its link before, such as a heartbeat.
    pub(super) repetition: u32,
    /// The share of the held messages that are lost, in 64ths.
    pub(super) loss: u64,
    /// The share of the messages that are duplicated, in 64ths.
    pub(super) duplication: u64,
    /// The mean number of steps between two crashes. `lie_gap` is the same for Byzantine messages.
    pub(super) crash_gap: u64,
    pub(super) lie_gap: u64,
    /// The tactic of the Byzantine nodes, or `None` if they pick one at random.
    pub(super) tactic: Option<Tactic>,
    /// The outage before a calm phase. Without one, nodes stop at random steps.
    pub(super) outage: Option<Outage>,
    /// The further choices of a patient run.
    pub(super) patience: Option<Patience>,
    /// The minimum slowness of timers, actions and messages from outside.
    spontaneous_slowness: u32,
    /// The additional slowness of messages from outside. If it is high, the system is at rest
    /// whenever a request arrives.
    request_slowness: u32,
    /// The slowness of stale messages. If all arrived at once, they would undo the differences
    /// between the nodes for which the prefix was chosen.
    stale_slowness: u32,
    /// Headers with their slowness.
    slow: Vec<(HeaderId, u32)>,
    /// Whether messages with the headers in `slow` count as held. A protocol usually stalls because
    /// it never retransmits some kind of message.
    loses_slow: bool,
    holds: Vec<Hold>,
    jitter: Option<Jitter>,
    /// The seed of the choices that are made for each header, value and phase.
    salt: u64,
}

impl Policy {
    /// A random policy.
    pub(super) fn random(rng: &mut Rng, headers: &Headers, mode: Mode) -> Self {
        let is_calm = mode == Mode::Calm;
        let mut policy = Self {
            length: if rng.below(LONG_GAP) == 0 { 4 * LENGTH } else { LENGTH },
            is_uniform: false,
            merges: rng.below(8) > 0,
            repetition: if rng.below(4) > 0 { rng.within(4, 12) as u32 } else { 0 },
            loss: pick_one(&[0, 32, 56, 64], rng),
            duplication: pick_one(&[0, 0, 1, 6], rng),
            crash_gap: pick_one(&[8, 32, 128, 512], rng),
            lie_gap: pick_one(&[2, 8, 32], rng),
            tactic: None,
            outage: (is_calm && rng.below(4) > 0).then(|| Outage::random(rng)),
            patience: None,
            spontaneous_slowness: pick_one(&[0, 0, 1, 1, 2, 3], rng),
            request_slowness: if rng.below(4) == 0 { rng.within(3, 8) as u32 } else { 0 },
            stale_slowness: 0,
            slow: Vec::new(),
            loses_slow: is_calm,
            holds: Vec::new(),
            jitter: None,
            salt: rng.next_u64(),
        };
        if mode == Mode::Patient {
            // The messages that a partition holds arrive when it ends.
            let patience = Some(Patience::random(rng));
            return Self { patience, loss: 0, request_slowness: 0, ..policy };
        }
        match Family::random(rng, is_calm) {
            Family::SlowHeaders if !headers.linked.is_empty() => {
                policy.slow = pick_slow_headers(headers, is_calm, rng);
            }
            Family::Partition => {
                let phase = 1 << rng.within(4, 7);
                policy.holds = vec![Hold {
                    selector: Selector::Partition,
                    share: 32,
                    phase,
                    slowness_min: CUT,
                }];
            }
            Family::Holds => {
                policy.holds = (0..rng.within(1, 2)).map(|_| Hold::random(rng)).collect()
            }
            Family::Losses => {
                policy.holds = vec![Hold {
                    selector: Selector::HeaderAndLink,
                    share: pick_one(&[16, 24, 32, 40], rng),
                    phase: 1 << rng.within(6, 9),
                    slowness_min: CUT,
                }];
                policy.loss = 64;
            }
            Family::Uniform | Family::SlowHeaders => policy.is_uniform = true,
            Family::Jitter => {
                let share = pick_one(&[8, 16, 32], rng);
                policy.jitter = Some(Jitter { share, slowness: rng.within(0, 6) as u32 });
                policy.length = SHORT_LENGTH;
                policy.is_uniform = true;
            }
        }
        policy
    }

    /// Picks a random policy for the steps after a resumed prefix. It allows few steps, so that the
    /// run stays close to the prefix.
    pub(super) fn random_for_resumed_run(rng: &mut Rng, headers: &Headers, mode: Mode) -> Self {
        let policy = Self::random(rng, headers, mode);
        let is_calm = mode == Mode::Calm;
        let stale_slownesses = match mode {
            Mode::Usual | Mode::Calm => [0, 3, 6, 12],
            Mode::Patient => patience::STALE_SLOWNESSES,
        };
        Self {
            length: pick_one(if is_calm { &[2, 5, 16, 64] } else { &[8, 16, 32, 64] }, rng),
            stale_slowness: pick_one(&stale_slownesses, rng),
            // A later run may need a held message.
            loss: if is_calm { policy.loss } else { 0 },
            is_uniform: false,
            ..policy
        }
    }

    /// Picks a random policy that holds back the same messages during the whole run, selected by
    /// header and receiver. Equal messages are not merged, so they can pile up.
    pub(super) fn random_steady(rng: &mut Rng, network: Network) -> Self {
        let hold = Hold {
            selector: Selector::HeaderAndReceiver,
            share: 24,
            phase: 1 << 30,
            slowness_min: HELD_STEADILY,
        };
        Self {
            length: LENGTH,
            is_uniform: true,
            merges: false,
            repetition: 0,
            // A loss only matters if other messages wait for the lost one.
            loss: if network.waits() { pick_one(&[0, 0, 64], rng) } else { 0 },
            duplication: pick_one(&[0, 6, 64, 64], rng),
            // A crash resets a node, so it comes early or not at all.
            crash_gap: pick_one(&[8, u64::MAX], rng),
            lie_gap: pick_one(&[2, 8, 32], rng),
            tactic: Some(Tactic::STEADY),
            outage: None,
            patience: None,
            spontaneous_slowness: 0,
            request_slowness: 0,
            stale_slowness: 0,
            slow: Vec::new(),
            loses_slow: false,
            holds: vec![hold],
            jitter: None,
            salt: rng.next_u64(),
        }
    }

    /// Returns the slowdown of a message with `attributes` from `step` on. `partition` is the index
    /// of the current partition of a patient run.
    pub(super) fn slowdown(&self, attributes: Attributes, step: u32, partition: u32) -> Slowdown {
        let mut slowdown = match self.patience {
            Some(patience) => patience.slowdown(self.salt, attributes, partition),
            None => Slowdown { slowness: 0, is_held: false, until: u32::MAX },
        };
        for hold in &self.holds {
            let Some(own) = hold.slowdown(self.salt, attributes, step) else { continue };
            slowdown.slowness += own.slowness;
            slowdown.is_held |= own.is_held;
            slowdown.until = slowdown.until.min(own.until);
        }
        if attributes.is_stale {
            slowdown.slowness += self.stale_slowness;
            slowdown.is_held = true;
        }
        slowdown.slowness += if attributes.is_request { self.request_slowness } else { 0 };
        if attributes.is_spontaneous && !self.is_uniform && self.patience.is_none() {
            slowdown.slowness += self.spontaneous_slowness
                + (hash_pair(self.salt, attributes.header.into()) % 3) as u32;
        }
        for (_, slowness) in self.slow.iter().filter(|(header, _)| *header == attributes.header) {
            slowdown.slowness += if attributes.is_spontaneous { 0 } else { *slowness };
            slowdown.is_held |= self.loses_slow;
        }
        if !attributes.is_spontaneous
            && let Some(Jitter { share, slowness }) = self.jitter
        {
            let coin = hash_pair(hash_pair(self.salt, attributes.number as u64), step.into());
            slowdown.slowness += if coin % 64 < share { slowness } else { 0 };
        }
        slowdown
    }
}

/// Picks one or two headers at random, each with a slowness. A run without a calm phase looks for
/// conflicts, so it usually also gets an observed header whose messages hardly ever arrive.
fn pick_slow_headers(
    Headers { linked, observed }: &Headers,
    is_calm: bool,
    rng: &mut Rng,
) -> Vec<(HeaderId, u32)> {
    let linked = Vec::from_iter(linked.iter().copied());
    let mut slow: Vec<_> =
        (0..rng.within(1, 2)).map(|_| (pick_one(&linked, rng), rng.within(5, 9) as u32)).collect();
    if !is_calm && !observed.is_empty() && rng.below(4) > 0 {
        slow.push((pick_one(&Vec::from_iter(observed.iter().copied()), rng), OBSERVED));
    }
    slow
}

impl Hold {
    fn random(rng: &mut Rng) -> Self {
        let selectors = [
            Selector::Header,
            Selector::Receiver,
            Selector::Sender,
            Selector::Link,
            Selector::HeaderAndReceiver,
            Selector::HeaderAndSender,
            Selector::Message,
            Selector::Partition,
        ];
        let selector = pick_one(&selectors, rng);
        Self {
            selector,
            share: pick_one(&[8, 16, 32], rng),
            phase: 1 << rng.within(4, 9),
            slowness_min: HELD,
        }
    }

    /// Returns the slowdown of a message in the phase that contains `step`, or `None` if the hold
    /// never applies to that message.
    fn slowdown(self, salt: u64, attributes: Attributes, step: u32) -> Option<Slowdown> {
        let header = u64::from(attributes.header);
        let to = attributes.to as u64;
        let from = attributes.from.map(|from| from as u64);
        let value = match self.selector {
            Selector::Header => header,
            Selector::Receiver => to,
            Selector::Sender => from?,
            Selector::Link => hash_pair(from?, to),
            Selector::HeaderAndReceiver => hash_pair(header, to),
            Selector::HeaderAndSender => hash_pair(header, from?),
            Selector::HeaderAndLink => hash_pair(header, hash_pair(from?, to)),
            Selector::Message => attributes.number as u64,
            Selector::Partition => 0,
        };
        let base = hash_pair(hash_pair(salt, self.selector as u64), value);
        // The phases of different values begin at different steps.
        let time = step + base as u32 % self.phase;
        let coin = hash_pair(base, (time / self.phase).into());
        let slowness = match self.selector {
            Selector::Partition if hash_pair(coin, from?) % 2 != hash_pair(coin, to) % 2 => CUT,
            Selector::Partition => 0,
            _ if coin % 64 < self.share => self.slowness_min + ((coin >> 8) % 13) as u32,
            _ => 0,
        };
        Some(Slowdown {
            slowness,
            is_held: slowness > 0,
            until: step + self.phase - time % self.phase,
        })
    }
}

/// Returns a random element of `all`, which must not be empty.
pub(super) fn pick_one<T: Copy>(all: &[T], rng: &mut Rng) -> T {
    all[rng.below(all.len() as u64) as usize]
}

/// Hashes two numbers with the finaliser of SplitMix64, which gives the same result on every
/// machine.
pub(super) fn hash_pair(first: u64, second: u64) -> u64 {
    let bits = first.wrapping_mul(0x9e37_79b9_7f4a_7c15).wrapping_add(second);
    let bits = (bits ^ bits >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let bits = (bits ^ bits >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ bits >> 31
}
