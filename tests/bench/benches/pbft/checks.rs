//! What it costs to check signatures.

use std::thread::{available_parallelism, scope};
use std::time::Duration;

use ed25519_dalek::{Signer, SigningKey};
use evc_bench::processor_time;

/// How many signatures each thread checks.
const CHECKS: u32 = 3000;

/// The processors of this machine, and what it costs them to check a signature while all do so.
pub struct Checks {
    pub processors: usize,
    pub each: Duration,
}

impl Checks {
    pub fn measure() -> Self {
        let processors = available_parallelism().expect("the system says it").get();
        let key = SigningKey::from_bytes(&[7; 32]);
        // As long as what nodes sign for a value.
        let message = [7; 72];
        let public = key.verifying_key();
        let signature = key.sign(&message);
        let check = || {
            for _ in 0..CHECKS {
                public.verify_strict(&message, &signature).expect("it was signed");
            }
        };
        let before = processor_time();
        scope(|threads| {
            for _ in 0..processors {
                threads.spawn(check);
            }
        });
        let each = (processor_time() - before) / (CHECKS * processors as u32);
        Self { processors, each }
    }
}
