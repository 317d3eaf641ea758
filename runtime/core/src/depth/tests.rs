use std::thread::{self, ThreadId};

use super::{CALLS_MAX, TAIL_CALLS_MAX, Turns, deeper, within};
use crate::fault::{Fault, FaultKind, Site};

fn count(n: u32) -> Result<u32, Fault> {
    if n == 0 { Ok(0) } else { deeper(Site::UNKNOWN, || count(n - 1)).map(|it| it + 1) }
}

#[test]
fn recursion_ends_in_a_fault_and_not_in_the_stack() {
    assert_eq!(count(CALLS_MAX), Ok(CALLS_MAX));
    let too_deep = Fault::new(FaultKind::TooDeep, Site::UNKNOWN);
    assert_eq!(count(CALLS_MAX + 1), Err(too_deep));
    assert_eq!(count(3), Ok(3), "a fault leaves no trace");
}

fn sum(mut n: u32) -> Result<u64, Fault> {
    let mut turns = Turns::new();
    let mut sum = 0;
    while n > 0 {
        turns.next(Site::UNKNOWN)?;
        (n, sum) = (n - 1, sum + u64::from(n));
    }
    Ok(sum)
}

#[test]
fn tail_calls_have_a_limit_of_their_own() {
    assert_eq!(deeper(Site::UNKNOWN, || sum(TAIL_CALLS_MAX)), Ok(5_000_050_000));
    assert_eq!(sum(TAIL_CALLS_MAX + 1), Err(Fault::new(FaultKind::TooDeep, Site::UNKNOWN)));
}

/// Takes 64 KiB of the stack each time.
fn dig(depth: u32) -> u32 {
    let room = std::hint::black_box([depth; 16 << 10]);
    let below = if depth == 0 { Some(0) } else { within(|| dig(depth - 1)) };
    below.expect("it is not too deep") + room[7].min(1)
}

/// Gets to a stack that is large.
fn dig_elsewhere(depth: u32) -> u32 {
    let below = if depth == 0 { Some(dig(8_000)) } else { within(|| dig_elsewhere(depth - 1)) };
    below.expect("it is not too deep")
}

#[test]
fn recursion_goes_on_where_a_stack_is_full() {
    assert_eq!(dig_elsewhere(30), 8_000);
}

/// The thread on which the innermost of some nested calls runs.
fn innermost_thread(depth: u32) -> ThreadId {
    if depth == 0 {
        return thread::current().id();
    }
    within(|| innermost_thread(depth - 1)).expect("it is not too deep")
}

#[test]
fn only_a_deep_recursion_starts_a_thread() {
    let own = thread::current().id();
    for depth in [1, 23, 24, 25, 30, 200] {
        assert_eq!(innermost_thread(depth), own, "{depth} levels");
    }
    assert_ne!(innermost_thread(CALLS_MAX), own);
    assert_eq!(innermost_thread(200), own, "a deep recursion leaves no trace");
}

/// Takes 8 KiB of the stack each time.
fn count_with_large_frames(depth: u32) -> u32 {
    let room = std::hint::black_box([1; 2 << 10]);
    if depth == 0 {
        return 0;
    }
    let below = within(|| count_with_large_frames(depth - 1)).expect("it is not too deep");
    below + std::hint::black_box(&room)[7]
}

#[test]
fn the_deepest_recursion_is_safe_on_a_small_thread() {
    let counts = || (count(CALLS_MAX), count_with_large_frames(CALLS_MAX));
    let thread = thread::Builder::new().stack_size(1 << 20).spawn(counts).expect("it starts");
    assert_eq!(thread.join().expect("it does not panic"), (Ok(CALLS_MAX), CALLS_MAX));
}
