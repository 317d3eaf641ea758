use super::*;

fn reached<'a>(row: &'a [u32], from: StateId, marks: &'a [u64]) -> Reached<'a> {
    Reached { row, hash: hash_row(row), from, marks }
}

#[test]
fn states_are_found_across_growth() {
    let mut visited = Visited::new(3, 0);
    let row = |number: u32| [number, number / 7, 5];
    for number in 0..20_000 {
        assert!(visited.add(reached(&row(number), number, &[])));
        assert!(!visited.add(reached(&row(number / 2), 0, &[])), "it was there");
    }
    assert_eq!(visited.len(), 20_000);
    for number in 0..20_000 {
        let id = visited.find(&row(number)).unwrap();
        assert_eq!((&*visited.row(id), visited.parent(id)), (&row(number)[..], number));
    }
    assert_eq!(visited.find(&row(20_000)), None);
}

#[test]
fn equal_hashes_are_not_equal_states() {
    let mut visited = Visited::new(2, 0);
    for row in [[1, 2], [3, 4], [1, 3]] {
        assert!(visited.add(Reached { row: &row, hash: 77, from: 0, marks: &[] }));
        assert!(!visited.add(Reached { row: &row, hash: 77, from: 0, marks: &[] }));
    }
    assert_eq!(visited.len(), 3);
}

#[test]
fn states_with_new_marks_are_explored_again() {
    let mut visited = Visited::new(1, 1);
    visited.add(reached(&[9], 0, &[0b01]));
    let id = visited.find(&[9]).unwrap();
    visited.add(reached(&[9], 0, &[0b10]));
    assert!(visited.advance_depth().is_empty(), "it still waits");
    visited.set_explored(&[id]);
    visited.add(reached(&[9], 0, &[0b11]));
    assert!(visited.advance_depth().is_empty(), "it had these marks");
    visited.add(reached(&[9], 0, &[0b100]));
    visited.add(reached(&[9], 0, &[0b1000]));
    assert_eq!(visited.advance_depth(), [id]);
    assert_eq!(visited.marks(id), [0b1111]);
    visited.add(reached(&[9], 0, &[0b10000]));
    assert_eq!(visited.marks(id), [0b1111], "that way is longer");
    visited.set_explored(&[id]);
    assert_eq!(visited.advance_depth(), [id]);
    assert_eq!(visited.marks(id), [0b11111]);
}

#[test]
fn a_state_takes_four_bytes_a_component_and_a_few_more() {
    let mut visited = Visited::new(5, 0);
    for number in 0..100_000 {
        visited.add(reached(&[number, 0, 0, 0, 0], 0, &[]));
    }
    let bytes = visited.bytes() / visited.len();
    assert!((24 + 5..24 + 9).contains(&bytes), "{bytes}");
}

#[derive(Debug)]
struct InMemory;

impl Disk for InMemory {
    fn create(&self) -> io::Result<Box<dyn crate::search::spill::File>> {
        Ok(Box::new(io::Cursor::new(Vec::new())))
    }
}

#[test]
fn states_on_disk_are_found_and_compared_in_full() {
    let mut visited = Visited::new(3, 0);
    let row = |number: u32| [number, number / 7, 5];
    for number in 0..20_000 {
        assert!(visited.add(reached(&row(number), number, &[])));
        assert!(!visited.add(reached(&row(number / 2), 0, &[])), "it was there");
        if number % 3_000 == 2_999 {
            let ends = visited.shard_sizes().map(|size| size - 1);
            visited.spill_to_disk(&ends, &InMemory).unwrap();
            assert_eq!(visited.spillable_bytes(&ends), 0);
        }
    }
    assert!(visited.bytes() < 12 * 20_000, "{}", visited.bytes());
    assert_eq!(visited.len(), 20_000);
    for number in 0..20_000 {
        let id = visited.find(&row(number)).unwrap();
        assert_eq!((&*visited.row(id), visited.parent(id)), (&row(number)[..], number));
    }
    let same_hash = Reached { row: &[9, 9, 9], hash: hash_row(&row(0)), from: 0, marks: &[] };
    assert!(visited.add(same_hash));
}
