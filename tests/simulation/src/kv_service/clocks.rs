//! The monotonic clock of a simulated machine. Only `kv` reads it: timers keep real time.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_net::host::lock;
use kv_core::member::clock::Clock;

use crate::dice::Dice;
use crate::threads::elapsed;

/// The rate of a right clock, in percent.
const RIGHT_RATE: u32 = 100;

const HOUR_MILLIS: u64 = 3_600_000;

/// The state of the clocks since their last change.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// The real time of that change.
    since: Duration,
    /// The reading of the monotonic clock at that time.
    reading: Duration,
    rate: u32,
}

impl Setting {
    fn current(self) -> Self {
        let since = elapsed();
        let reading = self.reading + (since - self.since) * self.rate / RIGHT_RATE;
        Self { since, reading, ..self }
    }
}

/// The clocks of a machine. Clones share them.
#[derive(Clone)]
pub struct Clocks {
    setting: Arc<Mutex<Setting>>,
    /// Whether the monotonic clock may also run fast and jump. All others may only run slow.
    pub is_faulty: bool,
}

impl Clocks {
    /// Clocks with the right rate and any readings.
    pub fn new(dice: &Dice, is_faulty: bool) -> Self {
        let reading = dice.millis(HOUR_MILLIS);
        let setting = Setting { since: elapsed(), reading, rate: RIGHT_RATE };
        Self { setting: Arc::new(Mutex::new(setting)), is_faulty }
    }

    /// The clock of a member that starts on this machine.
    pub fn for_member(&self) -> Clock {
        let monotonic = Arc::clone(&self.setting);
        Clock::new(move || lock(&monotonic).current().reading)
    }

    /// Changes the rate, or lets a clock jump.
    pub fn disturb(&self, dice: &Dice) -> Setting {
        let mut setting = lock(&self.setting);
        *setting = setting.current();
        match dice.below(3) {
            0 if self.is_faulty => setting.reading = dice.millis(HOUR_MILLIS),
            _ if self.is_faulty => setting.rate = dice.pick(&[0, 108, 200, 10_000]),
            0 => setting.rate = dice.pick(&[0, 50, 92]),
            _ => setting.rate = RIGHT_RATE,
        }
        *setting
    }

    /// Gives the clocks the right rate.
    pub fn mend(&self) {
        let mut setting = lock(&self.setting);
        *setting = Setting { rate: RIGHT_RATE, ..setting.current() };
    }
}
