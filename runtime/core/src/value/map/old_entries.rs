//! The entries of a map before an event, which generated code restores after a fault.

use std::collections::BTreeMap;

/// The first old value of each key of a map that an event has changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OldEntries<K, V> {
    /// The entries as long as their keys ascend, which is usual and needs no search.
    ascending: Vec<(K, V)>,
    /// All entries, once a key has come out of order.
    tree: Option<BTreeMap<K, V>>,
}

impl<K, V> Default for OldEntries<K, V> {
    fn default() -> Self {
        Self { ascending: Vec::new(), tree: None }
    }
}

impl<K: Ord, V> OldEntries<K, V> {
    /// Saves `old` unless `key` already has an old value, and returns the saved value.
    #[inline(always)]
    pub fn get_or_insert(&mut self, key: K, old: V) -> &mut V {
        match (&self.tree, self.ascending.as_slice()) {
            (None, []) => self.ascending.push((key, old)),
            (None, [.., (last, _)]) if *last < key => self.ascending.push((key, old)),
            (None, [.., (last, _)]) if *last == key => {}
            _ => return self.get_or_insert_in_tree(key, old),
        }
        &mut self.ascending.last_mut().expect("it has the key").1
    }

    #[cold]
    fn get_or_insert_in_tree(&mut self, key: K, old: V) -> &mut V {
        self.tree().entry(key).or_insert(old)
    }

    fn tree(&mut self) -> &mut BTreeMap<K, V> {
        let tree = self.tree.get_or_insert_default();
        tree.extend(self.ascending.drain(..));
        tree
    }

    /// Returns whether `key` has an old value.
    pub fn contains(&self, key: &K) -> bool {
        match &self.tree {
            Some(tree) => tree.contains_key(key),
            None => self.ascending.binary_search_by(|(it, _)| it.cmp(key)).is_ok(),
        }
    }

    /// Removes and returns all old values.
    pub fn take(&mut self) -> Vec<(K, V)> {
        self.ascending.drain(..).chain(self.tree.take().unwrap_or_default()).collect()
    }

    /// Forgets all old values.
    #[inline(always)]
    pub fn clear(&mut self) {
        match (&self.tree, self.ascending.as_slice()) {
            (None, []) => {}
            (None, _) => self.ascending.clear(),
            (Some(_), _) => self.tree = None,
        }
    }
}

impl<K: Ord, V> OldEntries<K, Option<V>> {
    /// Saves the value of a removed entry. A key that was absent and is absent again needs none.
    pub fn save_removed(&mut self, key: K, old: V) {
        let is_next = self.ascending.last().is_some_and(|(last, _)| *last < key);
        if is_next || !self.contains(&key) {
            self.get_or_insert(key, Some(old));
        } else if self.tree().get(&key).is_some_and(Option::is_none) {
            self.tree().remove(&key);
        }
    }
}
