use super::*;

const ORDERS: [usize; 4] = [2, 6, 24, 120];

const SHARE: SymmetryShare =
    SymmetryShare { images_for_transition: 8, next_choice: 0, growth: 5, small_size: u64::MAX };

/// A search with a group of that size, which would have `plain` transitions without symmetry.
fn measured(order: usize, parts: u64, plain: u64) -> Measured {
    let images = (order as u64 - 1) * parts;
    Measured { order, images, parts, transitions: plain / order as u64, orbit: order }
}

#[test]
fn each_group_leads_to_the_same_choice() {
    for (parts, plain, expected) in
        [(700_000, 70_000, 1), (761_259, 683_348, 2), (12_000, 72_000, 6), (10_235, 1 << 27, 120)]
    {
        for order in [1, 2, 6, 24, 120] {
            let mut share = SHARE;
            assert_eq!(
                share.choose_group_order(measured(order, parts, plain), &ORDERS),
                expected,
                "{order}"
            );
        }
    }
}

#[test]
fn small_orbits_make_a_group_worth_less() {
    let whole = measured(120, 10_000, 120_000);
    assert_eq!({ SHARE }.choose_group_order(whole, &ORDERS), 6);
    assert_eq!({ SHARE }.choose_group_order(Measured { orbit: 20, ..whole }, &ORDERS), 2);
}

#[test]
fn a_large_search_begins_again_only_for_a_large_gain() {
    let mut share = SymmetryShare { small_size: 1_000, ..SHARE };
    assert_eq!(share.choose_group_order(measured(6, 761_259, 683_348), &ORDERS), 6);
    assert_eq!(share.choose_group_order(measured(120, 761_259, 683_348), &ORDERS), 2);
    assert_eq!(share.choose_group_order(measured(1, 10_235, 1 << 27), &ORDERS), 120);
    assert!(!share.is_due(0, (5 << 27) - 1) && share.is_due(1, (5 << 27) - 1));
}
