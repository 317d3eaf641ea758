//! The collections from which a generator `p in xs` takes values.

use crate::ty::{Con, View};
use crate::{Expr, Hir, LibraryType};

/// The kind of collection after `in`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// A list: its elements.
    List,
    /// A bag: its elements, in the order in which it was built.
    Bag,
    /// A set: its elements, ascending.
    Set,
    /// A map: its key-value pairs, ascending by key.
    Map,
    /// An option `T + Unit`: its value, if it has one.
    Option,
}

impl Hir {
    /// Returns what kind of collection `collection` is. `elements` is the enclosing
    /// [`Elements`](crate::ExprKind::Elements) expression.
    ///
    /// # Panics
    /// If `collection` is not a collection: a tree without errors has only collections there.
    pub fn generator_source(&self, elements: &Expr, collection: &Expr) -> Source {
        match (self.types.view(collection.ty), self.library_type(collection.ty)) {
            (View::Con(Con::List, _), _) => Source::List,
            (View::Con(Con::Bag, _), _) => Source::Bag,
            (View::Con(Con::Sum, _), _) => Source::Option,
            // A set is a map to `Unit`, but so are some instances of a generic map. Only the
            // element type distinguishes them.
            (_, Some((LibraryType::Map, [key, _]))) => match self.types.view(elements.ty) {
                View::Con(Con::List, [element]) if self.types.is_same(*element, *key) => {
                    Source::Set
                }
                _ => Source::Map,
            },
            _ => panic!("the type checker accepts only collections after `in`"),
        }
    }
}
