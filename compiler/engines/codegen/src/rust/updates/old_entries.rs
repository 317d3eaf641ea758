//! Generates `OldEntries`, with which the [undo log](super::undo) stores old values by map key.
//!
//! Each module that needs this type declares it, so that the module also compiles in a project with
//! an older copy of the runtime.

use proc_macro2::TokenStream;
use quote::quote;

use crate::rust::Context;

impl Context<'_> {
    /// Generates the type `OldEntries` with its methods, if the undo log saves anything inside a
    /// map.
    pub(crate) fn emit_old_entries_type(&self) -> TokenStream {
        if self
            .saves
            .logged
            .keys()
            .all(|change| change.saved_place().enclosing_maps().next().is_none())
        {
            return TokenStream::new();
        }
        let name = &self.names.old_entries;
        quote! {
            /// The first old value of each key of a map that an event has changed.
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            struct #name<K, V> {
                /// The entries as long as their keys ascend, which is usual and needs no search.
                ascending: Vec<(K, V)>,
                /// All entries, once a key has come out of order.
                tree: Option<std::collections::BTreeMap<K, V>>,
            }

            impl<K: std::cmp::Ord, V> #name<K, V> {
                fn new() -> Self {
                    Self { ascending: Vec::new(), tree: None }
                }

                #[inline(always)]
                fn get_or_insert(&mut self, key: K, old: V) -> &mut V {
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

                fn tree(&mut self) -> &mut std::collections::BTreeMap<K, V> {
                    let tree = self.tree.get_or_insert_default();
                    tree.extend(self.ascending.drain(..));
                    tree
                }

                fn contains(&self, key: &K) -> bool {
                    match &self.tree {
                        Some(tree) => tree.contains_key(key),
                        None => self.ascending.binary_search_by(|(it, _)| it.cmp(key)).is_ok(),
                    }
                }

                fn take(&mut self) -> Vec<(K, V)> {
                    self.ascending.drain(..).chain(self.tree.take().unwrap_or_default()).collect()
                }

                #[inline(always)]
                fn clear(&mut self) {
                    match (&self.tree, self.ascending.as_slice()) {
                        (None, []) => {}
                        (None, _) => self.ascending.clear(),
                        (Some(_), _) => self.tree = None,
                    }
                }
            }

            impl<K: std::cmp::Ord, V> #name<K, Option<V>> {
                /// A key that was absent and is absent again needs no entry.
                fn save_removed(&mut self, key: K, old: V) {
                    let is_next = self.ascending.last().is_some_and(|(last, _)| *last < key);
                    if is_next || !self.contains(&key) {
                        self.get_or_insert(key, Some(old));
                    } else if self.tree().get(&key).is_some_and(Option::is_none) {
                        self.tree().remove(&key);
                    }
                }
            }
        }
    }
}
