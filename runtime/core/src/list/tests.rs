use super::{
    Decider, OldEnds, RANGE_MAX, append, backward, cons, count, drop, keep_first, nth, range,
    remove_first, restore, same_bags, same_lists, take,
};
use crate::fault::{Fault, FaultKind, Site};
use crate::function::Function;
use crate::rng::Rng;
use crate::sum::Sum;

#[test]
fn elements_are_found_by_their_index() {
    let list = ['a', 'b'];
    assert_eq!([0, 1].map(|index| nth(index, &list)), [Sum::Inl('a'), Sum::Inl('b')]);
    assert_eq!([-1, 2, i64::MAX].map(|index| nth(index, &list)), [Sum::Inr(()); 3]);
}

#[test]
fn a_range_faults_above_its_limit() {
    for (from, to) in [(0, RANGE_MAX), (i64::MAX - 1, i64::MAX), (i64::MAX, i64::MIN)] {
        assert_eq!(range(from, to, Site::UNKNOWN), Ok(from..to));
    }
    let too_long = Fault::new(FaultKind::RangeTooLong, Site::UNKNOWN);
    for (from, to) in [(-1, RANGE_MAX), (0, i64::MAX), (i64::MIN, i64::MAX)] {
        assert_eq!(range(from, to, Site::UNKNOWN), Err(too_long.clone()));
    }
}

#[test]
fn a_cut_beyond_an_end_is_at_that_end() {
    let list = [7, 8, 9];
    for (count, first) in [(i64::MIN, 0), (-1, 0), (0, 0), (2, 2), (3, 3), (i64::MAX, 3)] {
        assert_eq!((take(count, &list), drop(count, &list)), list.split_at(first));
    }
}

#[test]
fn the_old_ends_undo_any_changes_of_the_ends() {
    let mut rng = Rng::new(1);
    for _ in 0..2000 {
        let old: Vec<u64> = (0..rng.below(6)).collect();
        let mut list = old.clone();
        let mut expected = old.clone();
        let mut ends = OldEnds::of(&list);
        for new in 10..10 + rng.below(8) {
            let count = rng.below(8) as i64 - 1;
            match rng.below(4) {
                0 => {
                    ends.prepend(new, &mut list);
                    expected.insert(0, new);
                }
                1 => {
                    list.push(new);
                    expected.push(new);
                }
                2 => {
                    ends.keep_first(count, &mut list);
                    keep_first(count, &mut expected);
                }
                _ => {
                    ends.remove_first(count, &mut list);
                    remove_first(count, &mut expected);
                }
            }
            assert_eq!(list, expected);
        }
        ends.restore(&mut list);
        assert_eq!(list, old);
    }
}

#[test]
fn lists_are_gone_through_backward() {
    let steps: Vec<_> = backward(&[1, 2, 3]).collect();
    assert_eq!(steps, [(3, vec![]), (2, vec![3]), (1, vec![2, 3])]);
}

#[test]
fn a_decider_says_what_is_equal() {
    let decider: Decider<i64> =
        Function::new(|a: i64| Ok(Function::new(move |b: i64| Ok(a % 10 == b % 10))));
    let lists = |a: &[i64], b: &[i64]| same_lists(&decider, a, b, Site::UNKNOWN).unwrap();
    let bags = |a: &[i64], b: &[i64]| same_bags(&decider, a, b, Site::UNKNOWN).unwrap();
    assert!(lists(&[1, 2], &[11, 22]) && !lists(&[1, 2], &[2, 1]) && !lists(&[1], &[1, 2]));
    assert!(bags(&[1, 2, 2], &[12, 11, 22]) && !bags(&[1, 1], &[1, 2]) && !bags(&[1], &[]));
}

#[test]
fn elements_keep_their_order() {
    assert_eq!(cons(1, Vec::from([2, 3])), [1, 2, 3]);
    assert_eq!(cons("only", Vec::new()), ["only"]);
    assert_eq!(append(Vec::from([1, 2]), Vec::from([3, 1])), [1, 2, 3, 1]);
    assert_eq!(append(Vec::new(), Vec::from([1])), [1]);
    assert_eq!(append(Vec::from([1]), Vec::new()), [1]);
}

#[test]
fn what_came_before_a_list_goes() {
    let mut list = cons(1, cons(2, Vec::from([3, 4])));
    restore(&mut list, 2);
    assert_eq!(list, [3, 4]);
}

#[test]
fn elements_are_counted_until_one_faults() {
    let fault = Fault::new(FaultKind::Overflow, Site::UNKNOWN);
    let is_even = |n: &i64| if *n < 9 { Ok(n % 2 == 0) } else { Err(fault.clone()) };
    assert_eq!(count(&[1, 2, 4], is_even), Ok(2));
    assert_eq!(count(&[2, 9, 4], is_even), Err(fault.clone()));
}
