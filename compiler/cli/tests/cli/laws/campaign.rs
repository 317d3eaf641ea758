//! The seeds of the long tests that `.ci/campaign` runs.

use std::time::{Duration, Instant};

/// The current time.
#[expect(clippy::disallowed_methods, reason = "the time decides only how many seeds are tried")]
pub fn now() -> Instant {
    Instant::now()
}

fn number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|text| text.parse().expect("it is set to a number"))
}

/// The length of a campaign: `EVC_SECONDS`, or else a minute.
pub fn seconds() -> u64 {
    number("EVC_SECONDS").unwrap_or(60)
}

/// The first seed of a campaign: `EVC_SEED`, or else `otherwise`.
pub fn first_seed(otherwise: u64) -> u64 {
    number("EVC_SEED").unwrap_or(otherwise)
}

/// The seeds from `EVC_SEED` on, or else from `first`, until `EVC_SECONDS` have passed.
pub fn seeds(first: u64) -> impl Iterator<Item = u64> {
    let time = Duration::from_secs(seconds());
    let first = first_seed(first);
    println!("seeds from {first} on, for {} s", time.as_secs());
    let began = now();
    (first..).take_while(move |_| now().duration_since(began) < time)
}
