use super::*;
use crate::ids::MessageId;

#[test]
fn equal_things_have_one_number() {
    let [first, second] = [0, 1].map(MessageId::new);
    let mut names = Interner::new();
    assert_eq!(names.intern("b"), (first, true));
    assert_eq!(names.intern("a"), (second, true));
    assert_eq!(names.intern("b"), (first, false));
    assert_eq!(**names.get(second), "a");
}

#[test]
fn pairs_are_found_across_growth() {
    let mut pairs = Pairs::default();
    for n in 0..5000 {
        assert_eq!(pairs.get((n % 70, n)), None);
        pairs.insert((n % 70, n), n * 2);
    }
    for n in 0..5000 {
        assert_eq!(pairs.get((n % 70, n)), Some(n * 2));
        assert_eq!(pairs.get((n, n % 70)).is_some(), n < 70);
    }
    assert!(pairs.bytes() >= 2 * 5000 * 16);
}
