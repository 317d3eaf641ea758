//! A supervisor that ends the work at a chosen call, as a time limit or Ctrl-C may at any.

use std::ops::ControlFlow;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use evc_reference::Claim;
use evc_runtime::rng::Rng;
use evc_search::{Coverage, Limit, Progress};
use evc_verify::{Findings, Meter, Round, Supervisor};

use super::case::Compared;
use super::verification::Verification;

/// The number of random calls at which a verification is ended, and of the beginnings of rounds.
const RANDOM_CALLS: usize = 2;
const ROUNDS_MAX: usize = 6;

/// Counts calls, and says from one of them on that the time is over.
pub struct Countdown {
    calls: AtomicU64,
    last: u64,
    /// The time limit for which the calls stand. Without one, the work ends as after Ctrl-C.
    seconds: Option<u64>,
    /// The number of calls before each round.
    rounds: Mutex<Vec<u64>>,
    /// Whether it would name a claim if it ended the program by force.
    has_suspect: AtomicBool,
}

impl Countdown {
    fn new(last: u64) -> Self {
        Self {
            calls: AtomicU64::new(0),
            last,
            seconds: None,
            rounds: Mutex::default(),
            has_suspect: false.into(),
        }
    }

    /// Says at the call `last` that a limit of some seconds is reached.
    pub fn of_seconds(last: u64, seconds: u64) -> Self {
        Self { seconds: Some(seconds), ..Self::new(last) }
    }
}

impl Supervisor for Countdown {
    fn begin(&self) -> Box<dyn Meter + '_> {
        Box::new(self)
    }

    fn is_over(&self) -> bool {
        self.calls.fetch_add(1, Ordering::Relaxed) >= self.last
    }

    fn suspect(&self, claim: Option<String>) {
        self.has_suspect.store(claim.is_some(), Ordering::Relaxed);
    }
}

impl Meter for &Countdown {
    fn round(&mut self, _: &Round) {
        self.rounds.lock().expect("no test panics here").push(self.calls.load(Ordering::Relaxed));
    }

    fn watch(&mut self, _: &Progress) -> ControlFlow<()> {
        self.poll()
    }

    fn poll(&mut self) -> ControlFlow<()> {
        if self.is_over() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }

    fn reason(&self, limit: Limit) -> Limit {
        match self.seconds {
            Some(seconds) if limit == Limit::Stopped => Limit::Time(seconds),
            Some(_) | None => limit,
        }
    }

    fn end(&mut self, _: &Coverage) {}

    fn is_slow(&self) -> bool {
        false
    }

    fn may_linger(&mut self) -> bool {
        false
    }

    fn grows(&mut self, _: &str) {}
}

/// The findings of a verification that nothing ends, and then those of verifications that end just
/// before one of its rounds, or at a random call.
pub fn findings(verification: &Verification, claim: Claim, seed: u64) -> Compared<Vec<Findings>> {
    let patient = Countdown::new(u64::MAX);
    let whole = verification.supervised(&[claim], &patient)?;
    if whole.found.is_some() && !patient.has_suspect.into_inner() {
        return Err("the supervisor does not know of the counterexample".to_owned());
    }
    let rng = &mut Rng::new(seed);
    let mut calls = patient.rounds.into_inner().expect("no test panics here");
    calls.dedup();
    while calls.len() > ROUNDS_MAX {
        calls.remove(rng.below(calls.len() as u64) as usize);
    }
    let count = patient.calls.into_inner();
    calls.extend((0..RANDOM_CALLS).map(|_| rng.below(count + 1)));
    let ended = |last| verification.supervised(&[claim], &Countdown::new(last));
    [Ok(whole)].into_iter().chain(calls.into_iter().map(ended)).collect()
}
