use super::*;

#[test]
fn every_value_leads_to_the_root_and_no_other_does() {
    for count in 1..=17_u8 {
        let digests: Vec<Digest> =
            (0..count).map(|number| Digest::of(&i64::from(number))).collect();
        let values = digests
            .iter()
            .zip((1..).map(|salt| single_value_path([salt; SALT_BYTES], None)))
            .collect();
        let (top, places) = build_merkle_tree(values);
        for (number, place) in places.iter().enumerate() {
            for (other, digest) in digests.iter().enumerate() {
                assert_eq!(
                    compute_root(digest, place) == top,
                    other == number,
                    "{other} of {count}"
                );
            }
            assert!(place.beside.len() <= count.next_power_of_two().ilog2() as usize);
        }
    }
}

#[test]
fn a_node_is_no_value() {
    let digests = [1_i64, 2, 3, 4].map(|number| Digest::of(&number));
    let values: Vec<_> =
        digests.iter().map(|digest| (digest, single_value_path([7; SALT_BYTES], None))).collect();
    let (top, places) = build_merkle_tree(values);
    let inner = hash_inner_node(
        &hash_leaf(&[7; SALT_BYTES], &digests[0]),
        &hash_leaf(&[7; SALT_BYTES], &digests[1]),
    );
    let above = Place { salt: [7; SALT_BYTES], beside: vec![places[0].beside[1]] };
    assert_eq!(hash_inner_node(&inner, &above.beside[0]), top);
    assert_ne!(compute_root(&Digest::from(inner), &above), top);
}
