//! The judge of lifetimes. It knows only what clients know: calls, replies and real time.
//!
//! A *lease* is one attempt to take a lock. Its number is the value that it gives the key.

use std::time::Duration;

use crate::judge::Judge;
use crate::threads::elapsed;

/// An attempt to take a lock.
pub struct Lease {
    key: &'static str,
    /// The time until which its client may rely on the lock, if the client has got it.
    pub promised: Duration,
    /// Whether it has to have ended.
    is_due: bool,
    /// The time of the first reply that has shown it.
    seen: Option<Duration>,
    /// The time of the first reply that has shown its end, or has refused it.
    pub gone: Option<Duration>,
}

/// All leases of a run.
#[derive(Default)]
pub struct Leases(Vec<Lease>);

impl Leases {
    /// Adds a lease, and returns its number.
    pub fn add(&mut self, key: &'static str, promised: Duration) -> usize {
        self.0.push(Lease { key, promised, is_due: false, seen: None, gone: None });
        self.0.len() - 1
    }

    pub fn get(&mut self, number: usize) -> &mut Lease {
        self.0.get_mut(number).expect("each value of a key is the number of a lease")
    }

    /// Demands that each lease that a client has seen has ended by now.
    pub fn make_due(&mut self) {
        for lease in &mut self.0 {
            lease.is_due = lease.seen.is_some();
        }
    }

    /// Judges a reply that has just shown the holder of a key, to a call from the time `sent`.
    pub fn observe(&mut self, judge: &Judge, key: &str, holder: Option<usize>, sent: Duration) {
        let now = elapsed();
        let precedes_call = |time: Option<Duration>| time.is_some_and(|time| time < sent);
        let is_held = holder.is_some_and(|holder| now < self.get(holder).promised);
        for (number, lease) in self.0.iter_mut().enumerate().filter(|(_, it)| it.key == key) {
            let left = lease.promised.saturating_sub(now);
            if holder == Some(number) {
                let returned = format_args!("lease {number} is there after its end or its refusal");
                judge.require(!precedes_call(lease.gone), returned);
                judge.require(!lease.is_due, format_args!("lease {number} ends late"));
                lease.seen.get_or_insert(now);
            } else if lease.seen.is_some() && lease.gone.is_none() {
                let shared =
                    format_args!("`{key}` has two holders: lease {number} has {left:?} left");
                judge.require(!is_held || left.is_zero(), shared);
                if precedes_call(lease.seen) {
                    judge.require(
                        left.is_zero(),
                        format_args!("lease {number} ends {left:?} early"),
                    );
                    judge.count("locks ended");
                    lease.gone = Some(now);
                }
            }
        }
    }
}
