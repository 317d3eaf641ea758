//! The part of the [undo log](super::undo) for a map.
//!
//! Each module that needs this type declares it, so that the module also compiles in a project with
//! an older copy of the runtime.

use evc_ir::Edit;
use proc_macro2::TokenStream;
use quote::quote;

use super::Context;

impl Context<'_> {
    /// The type with its methods, if the log has entries of a map.
    pub(super) fn old_entries(&self) -> TokenStream {
        if self.saves.logged.keys().all(|change| change.edit != Edit::Insert) {
            return TokenStream::new();
        }
        let name = &self.names.old_entries;
        quote! {
            /// The first old value of each key of a map that an event has changed.
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            struct #name<K, V> {
                /// The entries as long as their keys ascend, which is usual and needs no search.
                ascending: Vec<(K, Option<V>)>,
                /// All entries, once a key has come out of order.
                tree: Option<std::collections::BTreeMap<K, Option<V>>>,
            }

            impl<K: std::cmp::Ord, V> #name<K, V> {
                fn new() -> Self {
                    Self { ascending: Vec::new(), tree: None }
                }

                /// Notes a change. A key that was absent and is absent again needs no entry.
                fn save(&mut self, key: K, old: Option<V>, is_removed: bool) {
                    match (&self.tree, self.ascending.as_slice()) {
                        _ if is_removed && old.is_none() => {}
                        (None, []) => self.ascending.push((key, old)),
                        (None, [.., (last, _)]) if *last < key => self.ascending.push((key, old)),
                        (None, [.., (last, _)]) if *last == key && !is_removed => {}
                        _ => self.save_in_tree(key, old, is_removed),
                    }
                }

                fn save_in_tree(&mut self, key: K, old: Option<V>, is_removed: bool) {
                    let tree = self.tree.get_or_insert_default();
                    tree.extend(self.ascending.drain(..));
                    if is_removed && tree.get(&key).is_some_and(Option::is_none) {
                        tree.remove(&key);
                    } else {
                        tree.entry(key).or_insert(old);
                    }
                }

                fn take(&mut self) -> Vec<(K, Option<V>)> {
                    self.ascending.drain(..).chain(self.tree.take().unwrap_or_default()).collect()
                }

                fn clear(&mut self) {
                    match self.tree {
                        Some(_) => self.tree = None,
                        None => self.ascending.clear(),
                    }
                }
            }
        }
    }
}
