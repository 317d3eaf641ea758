//! The random number generator for all choices of the simulator.
//!
//! It is implemented here so that a seed produces the same run with every compiler, platform and
//! release. Users rely on that, so the sequence for a seed must never change. It is xoshiro256**
//! (D. Blackman and S. Vigna, "Scrambled linear pseudorandom number generators", ACM TOMS 47(4),
//! 2021), seeded by SplitMix64 (G. Steele, D. Lea and C. Flood, "Fast splittable pseudorandom
//! number generators", OOPSLA 2014). It is not for cryptography.

use std::fmt;
use std::str::FromStr;

#[cfg(test)]
mod tests;

/// A seeded pseudorandom number generator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rng {
    state: [u64; 4],
}

impl Rng {
    /// Creates a generator from `seed`.
    pub fn new(seed: u64) -> Self {
        let mut counter = seed;
        Self { state: std::array::from_fn(|_| split_mix(&mut counter)) }
    }

    /// Returns the next 64 random bits.
    pub fn next_u64(&mut self) -> u64 {
        let [a, b, c, d] = self.state;
        let c = c ^ a;
        let d = d ^ b;
        self.state = [a ^ d, b ^ c, c ^ (b << 17), d.rotate_left(45)];
        b.wrapping_mul(5).rotate_left(7).wrapping_mul(9)
    }

    /// Returns a uniformly random number below `bound`, or 0 if `bound` is 0.
    pub fn below(&mut self, bound: u64) -> u64 {
        // D. Lemire, "Fast random integer generation in an interval", ACM TOMACS 29(1), 2019: the
        // high half of a product is the number; the few low halves that would bias the result are
        // rejected.
        let mut product = u128::from(self.next_u64()) * u128::from(bound);
        if (product as u64) < bound {
            let unfair = bound.wrapping_neg() % bound;
            while (product as u64) < unfair {
                product = u128::from(self.next_u64()) * u128::from(bound);
            }
        }
        (product >> 64) as u64
    }

    /// Returns a uniformly random number from `least` to `most`, inclusive. If `most` is not
    /// greater than `least`, returns `least` without consuming randomness.
    pub fn within(&mut self, least: u64, most: u64) -> u64 {
        match most.checked_sub(least) {
            None | Some(0) => least,
            Some(u64::MAX) => self.next_u64(),
            Some(width) => least + self.below(width + 1),
        }
    }

    /// Samples the exponential distribution with the given `mean`, and rounds to the nearest
    /// integer.
    ///
    /// Uses only integers, because the last bits of logarithms differ between platforms: J. von
    /// Neumann, "Various techniques used in connection with random digits", National Bureau of
    /// Standards AMS 12, 1951. A mean of 0 consumes no randomness.
    pub fn exponential(&mut self, mean: u64) -> u64 {
        if mean == 0 {
            return 0;
        }
        let mut whole: u64 = 0;
        loop {
            // The first number of a descending sequence of fractions is kept if the length of the
            // sequence is odd.
            let first = self.next_u64();
            let mut least = first;
            let mut odd = true;
            loop {
                let next = self.next_u64();
                if next >= least {
                    break;
                }
                (least, odd) = (next, !odd);
            }
            if odd {
                let fraction = u128::from(mean) * u128::from(first) + (1 << 63);
                return mean.saturating_mul(whole).saturating_add((fraction >> 64) as u64);
            }
            whole = whole.saturating_add(1);
        }
    }

    /// Returns true with the given `probability`. The probabilities 0 and 1 consume no randomness.
    pub fn chance(&mut self, probability: Probability) -> bool {
        match probability {
            Probability::NEVER => false,
            Probability::ALWAYS => true,
            Probability(share) => self.next_u64() >> (u64::BITS - SHARE_BITS) < share,
        }
    }
}

/// Advances the SplitMix64 generator whose state is `counter`, and returns its output.
fn split_mix(counter: &mut u64) -> u64 {
    *counter = counter.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let mut z = *counter;
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

/// The precision of a probability in bits, which equals the precision of an `f64`.
const SHARE_BITS: u32 = 53;

/// A probability.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Probability(u64);

impl Probability {
    /// The probability 0.
    pub const NEVER: Self = Self(0);
    /// The probability 1.
    pub const ALWAYS: Self = Self(1 << SHARE_BITS);

    /// Creates the probability `share`, or returns `None` if that is not a number from 0 to 1.
    pub fn new(share: f64) -> Option<Self> {
        let scaled = share * Self::ALWAYS.0 as f64;
        (0.0..=1.0).contains(&share).then_some(Self(scaled as u64))
    }

    /// Returns the probability as a number from 0 to 1.
    pub fn share(self) -> f64 {
        self.0 as f64 / Self::ALWAYS.0 as f64
    }
}

impl fmt::Display for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.share(), f)
    }
}

impl fmt::Debug for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The error for a string that does not parse as a probability.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoProbability;

impl fmt::Display for NoProbability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a probability is a number from 0 to 1")
    }
}

impl std::error::Error for NoProbability {}

impl FromStr for Probability {
    type Err = NoProbability;

    fn from_str(text: &str) -> Result<Self, NoProbability> {
        text.parse().ok().and_then(Self::new).ok_or(NoProbability)
    }
}
