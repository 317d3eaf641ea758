use std::cell::Cell;

use evc_runtime::rng::Rng;

use super::coarsest_refinement;

#[test]
fn classes_are_those_of_the_definition() {
    for seed in 0..500 {
        let rng = &mut Rng::new(seed);
        let count = rng.within(2, 20);
        let inputs = rng.within(1, 2);
        let mut step = |_| (u32::from(rng.below(8) == 0), rng.below(count) as usize);
        let rows: Vec<Vec<_>> = (0..count).map(|_| (0..inputs).map(&mut step).collect()).collect();
        let initial: Vec<_> = (0..count).map(|state| usize::from(state % 7 == 1)).collect();
        let mut expected = initial.clone();
        for _ in 0..count {
            let behaviour = |(row, class): (&Vec<(u32, usize)>, &usize)| {
                (*class, Vec::from_iter(row.iter().map(|(out, next)| (*out, expected[*next]))))
            };
            let all: Vec<_> = rows.iter().zip(&expected).map(behaviour).collect();
            expected = all.iter().map(|own| all.iter().position(|it| it == own).unwrap()).collect();
        }
        assert_eq!(
            coarsest_refinement(&initial, |state| rows[state].iter().copied()),
            expected,
            "{seed}"
        );
    }
}

#[test]
fn a_counter_takes_linear_work() {
    let calls = Cell::new(0);
    let classes = coarsest_refinement(&[0; 1000], |state| {
        calls.set(calls.get() + 1);
        std::iter::once((u32::from(state == 999), 999.min(state + 1)))
    });
    assert_eq!(classes, Vec::from_iter(0..1000));
    assert!(calls.get() < 4000, "{calls:?}");
}
