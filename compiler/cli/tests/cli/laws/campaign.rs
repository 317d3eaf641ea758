//! The seeds of the long tests that `.ci/campaign` runs.

use std::time::{Duration, Instant};

/// The current time.
#[expect(clippy::disallowed_methods, reason = "the time decides only how many seeds are tried")]
pub fn now() -> Instant {
    Instant::now()
}

/// The seeds from `EVC_SEED` on, or else from `first`, until `EVC_SECONDS` have passed.
pub fn seeds(first: u64) -> impl Iterator<Item = u64> {
    let number = |name, otherwise| {
        let text = std::env::var(name).ok();
        text.map_or(otherwise, |text| text.parse().expect("it is set to a number"))
    };
    let time = Duration::from_secs(number("EVC_SECONDS", 60));
    let first = number("EVC_SEED", first);
    println!("seeds from {first} on, for {} s", time.as_secs());
    let began = now();
    (first..).take_while(move |_| now().duration_since(began) < time)
}
