//! When actions happen, on a clock that only these tests move.

use std::time::Duration;

use evc_runtime::{Effects, Fault, Loc, Process, Value};
use tokio::time::advance;

use super::clocks::Reading;
use super::{Actions, IN_A_ROW, Pacing};

/// A process that always offers these actions: pace and number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Offering(Vec<(u64, u32)>);

impl Process for Offering {
    type Msg = u32;

    fn step(&mut self, _: u32, _: &mut Effects<u32>) -> Result<(), Fault> {
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<u32>) -> Result<(), Fault> {
        for (pace, action) in &self.0 {
            fx.send_after(*pace, Loc::new("a"), *action);
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// The action that has a range.
const RANGED: u32 = 1000;

/// The action that is a deadline.
const DEADLINE: u32 = 2000;

/// A time that the wall clock does not count during a test.
const HOUR_MS: u64 = 3_600_000;

fn offer(actions: &mut Actions<u32>, offers: &[(u64, u32)]) {
    let pacing = |action: &u32| match *action {
        RANGED => Pacing::Range,
        DEADLINE => Pacing::Deadline,
        _ => Pacing::Fixed,
    };
    actions.refresh_offers(&Offering(offers.to_vec()), pacing).unwrap();
}

async fn pass(ms: u64) {
    advance(Duration::from_millis(ms)).await;
}

#[tokio::test(start_paused = true)]
async fn the_pace_begins_with_the_offer() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    offer(&mut actions, &[(500, 1), (9, 1)]);
    pass(499).await;
    offer(&mut actions, &[(500, 1)]);
    assert_eq!(actions.take_ready(), None);
    pass(1).await;
    assert_eq!(actions.take_ready(), Some((0, 1)));
    // It is offered again, so the pace begins again.
    offer(&mut actions, &[(500, 1)]);
    pass(499).await;
    // An interruption ends the offer.
    offer(&mut actions, &[]);
    offer(&mut actions, &[(500, 1)]);
    pass(499).await;
    assert_eq!(actions.take_ready(), None);
    pass(1).await;
    assert_eq!(actions.take_ready(), Some((0, 1)));
    assert_eq!((actions.next_due(), actions.take_ready()), (None, None));
}

#[tokio::test(start_paused = true)]
async fn an_offer_that_goes_on_has_its_latest_pace_and_index() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    offer(&mut actions, &[(500, 1), (9, 2)]);
    pass(99).await;
    offer(&mut actions, &[(500, 3), (500, 3), (100, 1)]);
    assert_eq!(actions.take_ready(), None);
    pass(1).await;
    assert_eq!([actions.take_ready(), actions.take_ready()], [Some((1, 1)), None]);
}

#[tokio::test(start_paused = true)]
async fn actions_without_end_make_pauses() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    let act = |actions: &mut Actions<u32>| {
        offer(actions, &[(0, 1), (0, 2)]);
        actions.take_ready().is_some()
    };
    assert!((0..IN_A_ROW).all(|_| act(&mut actions)));
    assert!(!act(&mut actions));
    pass(1).await;
    assert!(act(&mut actions) && !act(&mut actions));
    // The effects of a message are not delayed.
    actions.reset_consecutive_count();
    assert!(act(&mut actions));
}

#[tokio::test(start_paused = true)]
async fn the_number_of_the_run_decides_which_is_first() {
    let order = |run| {
        let mut actions = Actions::new(Loc::new("a"), run);
        offer(&mut actions, &[1, 2, 3, 1, 4, 5, 6, 7, 8].map(|action| (0, action)));
        std::iter::from_fn(|| actions.take_ready()).collect::<Vec<(usize, u32)>>()
    };
    assert_eq!(order(1), order(1));
    assert_ne!(order(1), order(2));
    let mut all = order(3);
    all.sort_unstable();
    // The second 1 has no place.
    assert_eq!(all, [1, 2, 3, 4, 5, 6, 7, 8].map(|action| (action as usize - 1, action)));
}

#[tokio::test(start_paused = true)]
async fn a_wait_is_drawn_from_its_range_when_the_offer_begins() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    let mut waits = std::collections::BTreeSet::new();
    for _ in 0..60 {
        let mut waited = 0;
        loop {
            offer(&mut actions, &[(5, RANGED), (8, RANGED)]);
            if actions.take_ready().is_some() {
                break;
            }
            pass(1).await;
            waited += 1;
        }
        waits.insert(waited);
    }
    assert_eq!(Vec::from_iter(waits), [5, 6, 7, 8]);
}

#[tokio::test(start_paused = true)]
async fn a_deadline_precedes_timers_that_are_due() {
    for run in 0..20 {
        let mut actions = Actions::new(Loc::new("a"), run);
        offer(&mut actions, &[(1, 1), (HOUR_MS, DEADLINE), (2, 2)]);
        pass(HOUR_MS - 1).await;
        assert_eq!(actions.take_deadline(), None);
        pass(1).await;
        assert_eq!(actions.take_ready(), Some((1, DEADLINE)));
    }
}

#[tokio::test(start_paused = true)]
async fn a_deadline_counts_the_time_of_a_suspended_machine() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    offer(&mut actions, &[(HOUR_MS, DEADLINE)]);
    let now = Reading::now();
    let hour = Duration::from_millis(HOUR_MS);
    assert_eq!(actions.take_deadline_at(Reading { wall: now.wall - hour, ..now }), None);
    let woken = Reading { wall: now.wall + hour, ..now };
    assert_eq!(actions.take_deadline_at(woken), Some((0, DEADLINE)));
}

#[tokio::test(start_paused = true)]
async fn a_deadline_begins_when_the_node_has_looked_for_one() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    assert_eq!(actions.take_deadline(), None);
    pass(HOUR_MS).await;
    offer(&mut actions, &[(HOUR_MS, DEADLINE)]);
    assert_eq!(actions.take_deadline(), Some((0, DEADLINE)));
}

#[tokio::test(start_paused = true)]
async fn a_deadline_stays_expired_and_a_timer_does_not_expire() {
    let mut actions = Actions::new(Loc::new("a"), 1);
    let offers = [(HOUR_MS, 1), (HOUR_MS, DEADLINE)];
    offer(&mut actions, &offers);
    actions.expire_deadlines();
    offer(&mut actions, &offers);
    assert_eq!([actions.take_ready(), actions.take_ready()], [Some((1, DEADLINE)), None]);
}
