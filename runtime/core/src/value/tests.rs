use super::*;

fn ints(numbers: &[i64]) -> impl Iterator<Item = Value> {
    numbers.iter().copied().map(Value::Int)
}

#[test]
fn bags_are_equal_in_any_order_at_any_depth() {
    let bag = |numbers: &[i64]| Value::bag(ints(numbers));
    assert_eq!(bag(&[1, 2, 2]).equals(&bag(&[2, 1, 2])), Some(true));
    assert_eq!(bag(&[1, 2, 2]).equals(&bag(&[2, 1, 1])), Some(false));
    assert_eq!(bag(&[1, 2]).equals(&bag(&[1, 2, 2])), Some(false));
    let wrapped = |numbers: &[i64]| {
        let inner = Value::Inl(Arc::new(Value::list([bag(numbers)])));
        Value::bag([Value::Data(Tok::new("D"), Arc::new(Value::tuple([inner, Value::Unit])))])
    };
    assert_eq!(wrapped(&[1, 2]).equals(&wrapped(&[2, 1])), Some(true));
    assert_ne!(wrapped(&[1, 2]), wrapped(&[2, 1]));
}

#[test]
fn lists_have_order_and_functions_no_equality() {
    let list = |numbers: &[i64]| Value::list(ints(numbers));
    assert_eq!(list(&[1, 2]).equals(&list(&[2, 1])), Some(false));
    assert_eq!(list(&[1, 2]).equals(&list(&[1, 2])), Some(true));
    let identity = Value::Function(Function::new(Ok));
    assert_eq!(identity.equals(&identity), None);
    assert_eq!(Value::list([identity.clone()]).equals(&Value::list([identity])), None);
    assert_eq!(Value::Int(1).equals(&Value::Bool(true)), Some(false));
}

/// Older versions could store two keys that differ only in the order of a bag.
#[test]
fn a_stored_map_with_equal_keys_keeps_the_later_entry() {
    use crate::datum::{Bag, Datum};
    use crate::wire::Reader;

    let stored = [([0, 3], 7), ([1, 2], 8), ([2, 1], 9), ([3, 0], 10)];
    let kept = [([3, 0], 10), ([2, 1], 9)];
    let entry = |(key, value): ([i64; 2], i64)| (Value::bag(ints(&key)), Value::Int(value));
    let mut typed = Vec::new();
    Vec::from(stored.map(|(key, value)| (Bag::<i64>::from(key), value))).encode(&mut typed);
    let mut untyped = Vec::new();
    Vec::from(stored.map(entry)).encode(&mut untyped);
    let typed = Map::<Bag<i64>, i64>::decode(&mut Reader::new(&typed)).expect("it is a map");
    let untyped = Map::<Value, Value>::decode(&mut Reader::new(&untyped)).expect("it is a map");
    assert_eq!(map::entries(&untyped), kept.map(entry));
    assert_eq!(typed.to_value(), Value::Map(untyped));
}
