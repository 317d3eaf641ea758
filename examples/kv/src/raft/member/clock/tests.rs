//! The time on which a member agrees, for given answers.

use evc_runtime::rng::Rng;

use super::{Clock, Inquiry, Reading, Round};

const TODAY: u64 = 1_700_000_000_000;
const YEAR: u64 = 365 * 86_400_000;

/// The index of the question.
const ASKED: u64 = 7;

/// The time on which the first voter agrees, if the others answer with these wall clocks.
fn agreed(own: u64, others: &[Option<u64>], is_over: bool) -> Option<u64> {
    agreed_after(Clock::default(), own, others, false, is_over)
}

/// The same for a clock with a past. `is_agreed` says whether the others have agreed on its time.
fn agreed_after(
    mut clock: Clock,
    own: u64,
    others: &[Option<u64>],
    is_agreed: bool,
    is_over: bool,
) -> Option<u64> {
    let now = Reading { monotonic: 0, wall: own };
    let voters: Vec<String> = (0..=others.len()).map(|number| format!("s{number}")).collect();
    for (member, wall) in voters[1..].iter().cloned().zip(others) {
        // A voter that is silent has answered an earlier question.
        let question = if wall.is_some() { ASKED } else { ASKED - 1 };
        let wall = wall.unwrap_or(TODAY + 2 * YEAR);
        clock.hear(ASKED + 1, Inquiry::Answer { question, member, wall, is_agreed }, now);
    }
    let round = Round { began: now, question: ASKED, member: "s0", voters: &voters, is_over };
    clock.agree(&round, now).then(|| clock.time(now))
}

#[test]
fn a_member_waits_for_a_majority_of_equal_clocks() {
    assert_eq!(agreed(TODAY, &[], false), Some(TODAY));
    assert_eq!(agreed(TODAY, &[None, None], false), None);
    assert_eq!(agreed(TODAY, &[Some(TODAY), None], false), Some(TODAY));
    assert_eq!(agreed(TODAY, &[Some(TODAY - YEAR), None], false), None);
    assert_eq!(agreed(TODAY + YEAR, &[Some(TODAY), None], false), None);
}

#[test]
fn without_such_a_majority_it_takes_the_earlier_clock_in_the_end() {
    assert_eq!(agreed(TODAY + YEAR, &[Some(TODAY), None], true), Some(TODAY));
    assert_eq!(agreed(TODAY, &[None, None], true), Some(TODAY));
}

/// A clock that has agreed on its wall clock.
fn agreed_on(wall: u64) -> Clock {
    Clock { offset: wall.into(), agreed: Some(wall.into()), ..Clock::default() }
}

#[test]
fn a_member_whose_clock_jumps_keeps_its_time_if_no_answer_comes() {
    let time = agreed_after(agreed_on(TODAY), TODAY + YEAR, &[None, None], true, true);
    assert_eq!(time, Some(TODAY));
}

#[test]
fn a_majority_of_clocks_corrects_an_agreed_time_that_is_too_early() {
    let early = TODAY - YEAR;
    let corrected = |others: &[_]| agreed_after(agreed_on(early), TODAY, others, true, false);
    assert_eq!(corrected(&[Some(early), None]), None);
    assert_eq!(corrected(&[Some(early), Some(early)]), Some(early));
    assert_eq!(corrected(&[Some(TODAY), None]), Some(TODAY));
}

#[test]
fn a_right_clock_makes_up_for_the_delay_of_an_answer() {
    let voters = ["s0", "s1"].map(String::from);
    let began = Reading { monotonic: 0, wall: TODAY };
    let round = Round { began, question: ASKED, member: "s0", voters: &voters, is_over: false };
    for (monotonic, ahead, expected) in [(90, 90, 90), (90, 900, 40), (9000, 6000, 40)] {
        let now = Reading { monotonic, wall: TODAY + ahead };
        let mut clock = Clock::default();
        clock.reach(TODAY + 40, now);
        let member = "s1".to_owned();
        let answer = Inquiry::Answer { question: ASKED, member, wall: TODAY + 40, is_agreed: true };
        clock.hear(ASKED + 1, answer, now);
        assert!(clock.agree(&round, now));
        assert_eq!(clock.time(now), TODAY + expected);
    }
}

#[test]
fn a_minority_of_wrong_clocks_does_not_move_the_time() {
    let mut rng = Rng::new(0);
    for _ in 0..2000 {
        let minority = rng.below(4) as usize;
        let mut walls = vec![TODAY; minority + 1];
        for _ in 0..minority {
            let wrong = [0, TODAY - YEAR, TODAY - 900, TODAY + 900, TODAY + YEAR, u64::MAX];
            walls.insert(rng.below(walls.len() as u64 + 1) as usize, wrong[rng.below(6) as usize]);
        }
        for heard in 0..walls.len() {
            let others = (1..walls.len()).map(|voter| (voter <= heard).then_some(walls[voter]));
            let time = agreed(walls[0], &others.collect::<Vec<_>>(), false);
            assert!(time.is_none_or(|time| time.abs_diff(TODAY) <= 1000), "{walls:?}: {time:?}");
            assert!(heard < 2 * minority || time == Some(TODAY), "{walls:?}: {time:?}");
        }
    }
}

#[test]
fn the_clock_of_a_learner_does_not_count() {
    let now = Reading { monotonic: 0, wall: TODAY + YEAR };
    let voters = ["s1".to_owned()];
    let round = Round { began: now, question: ASKED, member: "s0", voters: &[], is_over: false };
    let mut clock = Clock::default();
    let member = "s1".to_owned();
    let answer = Inquiry::Answer { question: ASKED, member, wall: TODAY, is_agreed: false };
    clock.hear(ASKED + 1, answer, now);
    assert!(!clock.agree(&round, now));
    assert!(clock.agree(&Round { voters: &voters, ..round }, now));
    assert_eq!(clock.time(now), TODAY);
}
