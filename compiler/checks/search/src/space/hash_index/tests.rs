use super::*;

#[test]
fn hashes_spread_small_numbers_evenly() {
    // Rows whose numbers differ little, like those of a system's components.
    let rows = (0..1 << 16).map(|n: u32| [n & 15, n >> 4 & 15, n >> 8 & 15, n >> 12]);
    let hashes: Vec<u64> = rows.map(|row| hash_row(&row)).collect();
    for shift in [0, 6, 32, 58] {
        let mut counts = [0; 64];
        for hash in &hashes {
            counts[(hash >> shift) as usize % 64] += 1;
        }
        // 1024 rows on average; the standard deviation is 32.
        assert!(counts.iter().all(|count| (1024 - 200..1024 + 200).contains(count)), "{counts:?}");
    }
}

#[test]
fn rows_are_found_by_what_they_are() {
    let mut slots = HashIndex::default();
    let hash_of = |number: u32| hash_row(&[number / 2]);
    for number in 0..1000 {
        slots.insert(hash_of(number), number, hash_of);
    }
    for number in 0..1000 {
        assert_eq!(slots.find(hash_of(number), |own| own == number), Some(number));
    }
    assert_eq!(slots.find(hash_of(8), |own| own == 10), None);
}
