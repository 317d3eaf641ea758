use std::convert::Infallible;

use super::*;

/// Shortens the first numbers while `does` holds. Each number requires the one before it, unless
/// that is a multiple of five.
fn shortened(all: u32, does: impl Fn(&[u32]) -> bool) -> Vec<u32> {
    let possible = |own: &[u32]| {
        let mut made: Vec<u32> = Vec::new();
        for number in own {
            if number % 5 == 0 || made.contains(&(number - 1)) {
                made.push(*number);
            }
        }
        Ok::<_, Infallible>(Some(made).filter(|made| does(made)))
    };
    shorten_run((0..all).collect(), possible).unwrap()
}

#[test]
fn only_what_matters_is_left() {
    let has = |own: &[u32], all: &[u32]| all.iter().all(|one| own.contains(one));
    assert_eq!(shortened(100, |own| has(own, &[5, 40, 95])), [5, 40, 95]);
    assert_eq!(shortened(64, |own| has(own, &[33])), [30, 31, 32, 33]);
    assert_eq!(shortened(7, |_| true), [0_u32; 0]);
    assert_eq!(shortened(3, |own| own.len() == 3), [0, 1, 2]);
}

#[test]
fn trouble_is_passed_on() {
    assert_eq!(shorten_run(vec![1, 2], |_| Err::<Option<Vec<i32>>, _>("no")), Err("no"));
}
