use proptest::prelude::*;

use super::equality::{Key, order};
use super::*;
use crate::{Bag, Site, Sum};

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
    use crate::datum::Datum;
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

/// Values of most variants, with few atoms, so that equal ones meet.
fn values() -> impl Strategy<Value = Value> {
    let atoms = prop_oneof![Just(Value::Unit), (0..2_i64).prop_map(Value::Int)];
    atoms.prop_recursive(3, 12, 3, |inner| {
        let several = || prop::collection::vec(inner.clone(), 0..3);
        let message = |body| Msg { header: Header::new(["m"]), body, authentic: false };
        prop_oneof![
            4 => several().prop_map(Value::bag),
            1 => several().prop_map(Value::list),
            1 => (inner.clone(), inner.clone()).prop_map(|(a, b)| Value::tuple([a, b])),
            1 => inner.clone().prop_map(|it| Value::Inl(it.into())),
            1 => inner.clone().prop_map(|it| Value::Data(Tok::new("D"), it.into())),
            1 => inner.clone().prop_map(|it| Fields::new(["field"]).with([it])),
            1 => inner.clone().prop_map(|it| Value::Signed(Signed::new(Loc::new("n"), it))),
            1 => inner.clone().prop_map(move |it| Value::Msg(message(it).into())),
            1 => several().prop_map(|all| Value::Map(all.iter().cloned().zip(all.clone()).collect())),
        ]
    })
}

/// An equal value in which each bag is reversed.
fn with_reversed_bags(value: &Value) -> Value {
    let inner = with_reversed_bags;
    match value {
        Value::Bag(all) => Value::bag(all.iter().rev().map(inner)),
        Value::List(all) => Value::list(all.iter().map(inner)),
        Value::Tuple(all) => Value::tuple(all.iter().map(inner)),
        Value::Inl(it) => Value::Inl(inner(it).into()),
        Value::Data(name, it) => Value::Data(name.clone(), inner(it).into()),
        Value::Record(record) => record.fields().with(record.values().iter().map(inner)),
        Value::Signed(it) => Value::Signed(Signed::new(*it.signer(), inner(it.content()))),
        Value::Msg(it) => Value::Msg(Msg { body: inner(&it.body), ..(**it).clone() }.into()),
        Value::Map(all) => Value::Map(all.iter().map(|(a, b)| (inner(a), inner(b))).collect()),
        atom => atom.clone(),
    }
}

/// Whether a map takes two keys for the same one.
fn share_an_entry<K: Ord + Clone + 'static>(a: K, b: K) -> bool {
    let set = map::Set::of([a]);
    let is_found = set.contains(&b);
    assert_eq!(set.with(b).len(), if is_found { 1 } else { 2 });
    is_found
}

proptest! {
    /// Digests have their own code for bags, so they are the judge.
    #[test]
    fn all_comparisons_of_a_type_parameter_agree(a in values(), other in values()) {
        for b in [with_reversed_bags(&a), other] {
            let decider = Function::<Value, _>::equality();
            let found = [
                a.equals(&b) == Some(true),
                decider.decide(&a, &b, Site::UNKNOWN) == Ok(true),
                share_an_entry(a.clone(), b.clone()),
                share_an_entry((7, a.clone()), (7, b.clone())),
                share_an_entry(vec![Box::new(a.clone())], vec![Box::new(b.clone())]),
                share_an_entry(Sum::some(a.clone()), Sum::some(b.clone())),
                share_an_entry(map::Set::of([a.clone()]), map::Set::of([b.clone()])),
                share_an_entry(Bag::from([a.clone(), b.clone()]), Bag::from([b.clone(), b.clone()])),
            ];
            prop_assert_eq!(found, [a.digest() == b.digest(); 8]);
            prop_assert_eq!(Key((7, a.clone())).cmp(&Key((7, b.clone()))), order(&a, &b));
            // Outside a map, the order still agrees with `==`.
            prop_assert_eq!(a.cmp(&b).is_eq(), a == b);
        }
    }
}

/// Traces and stored maps have this order.
#[test]
fn values_are_ordered_by_variant_and_then_by_content() {
    let variants = |number: i64| {
        let int = || Value::Int(number);
        let text = number.to_string();
        let message = Msg { header: Header::new(["m"]), body: int(), authentic: false };
        [
            Value::Bool(number > 0),
            int(),
            Value::Tok(Tok::new(&text)),
            Value::Loc(Loc::new(&text)),
            Value::Str(text.as_str().into()),
            Value::tuple([int(), int()]),
            Value::list([int()]),
            Value::bag([int()]),
            Value::Inl(int().into()),
            Value::Inr(int().into()),
            Value::Data(Tok::new("D"), int().into()),
            Value::Real(text.as_str().into()),
            Value::Map([(int(), int())].into_iter().collect()),
            Value::Msg(message.into()),
            Value::Signed(Signed::new(Loc::new("n"), int())),
            Value::Digest(Digest::from([number as u8; 32])),
            Fields::new(["field"]).with([int()]),
        ]
    };
    let pairs = variants(0).into_iter().zip(variants(1));
    let all: Vec<_> = [Value::Unit].into_iter().chain(pairs.flat_map(<[_; 2]>::from)).collect();
    for (i, a) in all.iter().enumerate() {
        for (j, b) in all.iter().enumerate() {
            assert_eq!(a.cmp(b), i.cmp(&j), "{a:?} and {b:?}");
        }
    }
}

#[test]
fn a_key_can_be_replaced_by_an_equal_one() {
    let key = |round, numbers: &[i64]| (round, Value::bag(ints(numbers)));
    let mut rounds: Map<_, _> = (0..100).map(|round| (key(round, &[1, 2]), round)).collect();
    let reordered = key(70, &[2, 1]);
    assert_eq!(map::own_key(&rounds, &reordered), key(70, &[1, 2]));
    assert_eq!(map::own_key(&rounds, &key(70, &[2, 2])), key(70, &[2, 2]));
    assert_eq!(map::replace_key(&mut rounds, &reordered), Some((key(70, &[1, 2]), 70)));
    assert_eq!(map::replace_key(&mut rounds, &reordered), None);
    assert_eq!((rounds.len(), rounds.iter().nth(70)), (100, Some((&reordered, &70))));
}
