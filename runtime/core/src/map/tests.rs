use std::collections::BTreeMap;

use proptest::prelude::*;

use super::node::FULL;
use super::*;

/// Whether a node at a depth above the leaves is in order, with keys from one bound to the other.
fn is_sound(node: &Node<u16, u16>, from: Option<u16>, to: Option<u16>, depth: usize) -> bool {
    let within = |key: u16| from.is_none_or(|from| from <= key) && to.is_none_or(|to| key < to);
    match node {
        Node::Leaf(entries) => {
            depth == 0
                && (1..=FULL).contains(&entries.len())
                && entries.iter().all(|(key, _)| within(*key))
                && entries.is_sorted_by(|a, b| a.0 < b.0)
        }
        Node::Branch(children) => {
            let bounds = children.iter().skip(1).map(|(bound, _)| Some(*bound));
            let ends = bounds.clone().chain([to]);
            let mut ranges = children.iter().zip([from].into_iter().chain(bounds).zip(ends));
            depth > 0
                && (1..=FULL).contains(&children.len())
                && ranges.all(|((_, child), (from, to))| is_sound(child, from, to, depth - 1))
        }
    }
}

fn depth(node: &Node<u16, u16>) -> usize {
    match node {
        Node::Leaf(_) => 0,
        Node::Branch(children) => children.first().map_or(0, |(_, child)| 1 + depth(child)),
    }
}

fn is_ordered(map: &Map<u16, u16>) -> bool {
    match &map.root {
        Root::Few(entries) => entries
            .as_ref()
            .is_none_or(|entries| entries.len() <= FULL && entries.is_sorted_by(|a, b| a.0 < b.0)),
        Root::Many(root) => {
            let single = matches!(&**root, Node::Branch(children) if children.len() < 2);
            !single && is_sound(root, None, None, depth(root))
        }
    }
}

/// Keys that come in order, in no order, and again.
fn changes() -> impl Strategy<Value = Vec<(u16, Option<u16>)>> {
    let change = (0..600_u16, any::<Option<u16>>());
    let some = prop::collection::vec(change, 0..600);
    (0..600_u16, any::<bool>(), some).prop_map(|(count, falls, rest)| {
        let key = |key| if falls { count - key } else { key };
        (0..count).map(|own| (key(own), Some(own))).chain(rest).collect()
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    /// It is the map of the standard library, however it was changed, and what was cloned from
    /// it before a change is what it was.
    #[test]
    fn is_a_map(changes in changes()) {
        let mut map = Map::EMPTY;
        let mut model = BTreeMap::new();
        for (key, value) in changes {
            let before = map.clone();
            let expected = model.clone();
            match value {
                Some(value) => prop_assert_eq!(map.insert(key, value), model.insert(key, value)),
                None => prop_assert_eq!(map.remove(&key), model.remove(&key)),
            }
            prop_assert!(is_ordered(&map));
            if value.is_none_or(|value| value % 16 == 0) {
                prop_assert!(before.iter().eq(&expected));
            }
        }
        prop_assert!(map.iter().eq(&model));
        prop_assert_eq!(map.len(), model.len());
        prop_assert!(map.clone().into_iter().eq(model.clone()));
        let is_kept = |key: &u16, value: &mut u16| !key.wrapping_add(*value).is_multiple_of(3);
        let mut fewer = map.clone();
        fewer.retain(|key, value| is_kept(key, &mut value.clone()));
        let mut expected = model.clone();
        expected.retain(is_kept);
        prop_assert!(is_ordered(&fewer) && fewer.iter().eq(&expected));
        prop_assert_eq!(&map, &model.iter().map(|(key, value)| (*key, *value)).collect());
        for key in 0..=600 {
            prop_assert_eq!(map.get(&key), model.get(&key));
        }
    }
}

#[test]
fn a_map_holds_what_was_put_last() {
    let map = put(1, 'b', put(2, 'c', put(1, 'a', Map::new())));
    assert_eq!(entries(&map), [(1, 'b'), (2, 'c')]);
    assert_eq!((find(&1, &map), find(&3, &map)), (Sum::Inl('b'), Sum::Inr(())));
    assert_eq!(entries(&remove(&1, map.clone())), [(2, 'c')]);
    assert_eq!(remove(&3, map.clone()), map);
    assert_eq!(retained(map.clone(), |key, _| *key > 1), put(2, 'c', Map::new()));
}

#[test]
fn an_entry_becomes_what_it_was() {
    let map = put(1, 'a', Map::new());
    for key in [1, 2] {
        let mut changed = put(key, 'b', map.clone());
        let before = map.get(&key).copied();
        restore(&mut changed, &key, before);
        assert_eq!(changed, map);
    }
}
