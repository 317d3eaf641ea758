//! The [clock](super::clock) of a member as its tasks share it, and the clocks of its machine.

use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use tokio::sync::watch;
use tokio::time::Instant;

use super::clock::{Clock, Inquiry, Reading, Round};
use super::table::Table;

/// The clock of a member, with the source of its readings. Clones share it.
#[derive(Clone)]
pub struct Time {
    /// Only inquiries and agreements wake its receivers.
    clock: watch::Sender<Clock>,
    source: Arc<dyn Fn() -> Reading + Send + Sync>,
}

impl Time {
    /// A clock that reads a source.
    pub fn new(source: impl Fn() -> Reading + Send + Sync + 'static) -> Self {
        Self { clock: watch::Sender::default(), source: Arc::new(source) }
    }

    /// A clock that reads those of this machine.
    #[expect(clippy::disallowed_methods, reason = "only this clock counts while no member runs")]
    pub fn of_machine() -> Self {
        let start = Instant::now();
        let milliseconds = |time: u128| u64::try_from(time).unwrap_or(u64::MAX);
        Self::new(move || {
            let wall = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
            let monotonic = milliseconds(start.elapsed().as_millis());
            Reading { monotonic, wall: milliseconds(wall.as_millis()) }
        })
    }

    /// Reads the source.
    pub fn reading(&self) -> Reading {
        (self.source)()
    }

    /// The time for a script.
    pub fn now(&self) -> u64 {
        self.clock.borrow().time(self.reading())
    }

    /// Whether lifetimes may depend on that time.
    pub fn is_agreed(&self) -> bool {
        self.clock.borrow().is_agreed(self.reading())
    }

    /// Whether a key had an expiry after the last script that the member has applied.
    pub fn has_expiries(&self) -> bool {
        self.clock.borrow().has_expiries
    }

    /// Notes the table after a script, and the inquiry in that script.
    pub fn note(&self, table: &Table, inquiry: Option<Inquiry>) {
        self.clock.send_if_modified(|clock| {
            let now = self.reading();
            clock.has_expiries = table.has_expiries();
            clock.reach(table.time, now);
            inquiry.map(|inquiry| clock.hear(table.index, inquiry, now)).is_some()
        });
    }

    /// The index of the last question.
    pub fn question(&self) -> u64 {
        self.clock.borrow().question
    }

    /// Waits for a question after the one with an index, and returns its index.
    pub async fn question_after(&self, index: u64) -> u64 {
        let mut clock = self.clock.subscribe();
        clock.wait_for(|clock| clock.question > index).await.expect("it has the sender").question
    }

    /// The answer of a member to the last question.
    pub fn answer(&self, member: String) -> Inquiry {
        self.clock.borrow().answer(member, self.reading())
    }

    /// Waits until the answers in a round suffice, and agrees on the time.
    pub async fn agree(&self, round: &Round<'_>) {
        let mut inquiries = self.clock.subscribe();
        loop {
            let mut is_agreed = false;
            self.clock.send_if_modified(|clock| {
                is_agreed = clock.agree(round, self.reading());
                is_agreed
            });
            if is_agreed {
                return;
            }
            inquiries.changed().await.expect("it has the sender");
        }
    }
}
