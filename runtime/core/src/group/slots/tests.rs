use super::Slots;

#[test]
fn gaps_are_closed_when_most_places_are_gaps() {
    let mut slots = Slots::new();
    for number in 0..40 {
        slots.push(number);
    }
    for place in 1..=20 {
        slots.delete(place);
    }
    assert!(!slots.close(), "half of them are there");
    slots.delete(21);
    slots.delete(21);
    assert_eq!((slots.len(), slots.next()), (19, 40));
    assert!(slots.close());
    assert_eq!((slots.len(), slots.next()), (19, 19));
    assert!(slots.iter().copied().eq([0].into_iter().chain(22..40)));
    assert_eq!(slots.truncate(17).collect::<Vec<_>>(), [38, 39]);
    assert_eq!(slots.range_mut(15).map(|(place, item)| (place, *item)).last(), Some((16, 37)));
}

#[test]
fn the_oldest_items_leave_no_gaps() {
    let mut slots = Slots::new();
    for number in 0..40 {
        slots.push(number);
    }
    for place in (0..30).rev() {
        slots.delete(place);
    }
    assert!(!slots.close());
    assert_eq!((slots.get_mut(29).copied(), slots.get_mut(30).copied()), (None, Some(30)));
    assert_eq!(slots.range_mut(0).map(|(place, item)| (place, *item)).next(), Some((30, 30)));
    assert_eq!(slots.truncate(38).collect::<Vec<_>>(), [38, 39]);
    assert_eq!((slots.len(), slots.next()), (8, 38));
}
