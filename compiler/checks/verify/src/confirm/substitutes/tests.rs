use evc_runtime::{Loc, Value};

use super::value_distance;

#[test]
fn the_same_sender_counts_most_then_equal_fields_then_near_numbers() {
    let answer = |sender: &str, term: i64, index: i64| {
        Value::tuple([Value::Loc(Loc::new(sender)), Value::Int(term), Value::Int(index)])
    };
    let wanted = answer("c", 1, 6);
    let nearest_first = [
        answer("c", 1, 6),
        answer("c", 1, 5),
        answer("c", 1, 3),
        answer("c", 1, i64::MIN),
        answer("c", 2, 5),
        answer("b", 1, 6),
    ];
    let distances = nearest_first.map(|other| value_distance(&wanted, &other));
    assert!(distances.is_sorted_by(|near, far| near < far), "{distances:?}");
}
