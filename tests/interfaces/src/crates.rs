//! The JSON of several crates, with the references between them.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use rustdoc_types::{Crate, FORMAT_VERSION, Id, Item, ItemKind, ItemSummary};

/// The crates that rustdoc has described.
pub struct Crates {
    by_name: BTreeMap<String, Crate>,
    /// The items of modules. Each JSON numbers items in its own way, but all have the same paths.
    by_path: BTreeMap<(Vec<String>, Namespace), Id>,
}

/// A module can have a type, a function and a macro with the same name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Namespace {
    Types,
    Values,
    Macros,
}

/// An item, by its number in the JSON of one crate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ItemId<'c> {
    pub krate: &'c str,
    pub id: Id,
}

impl ItemId<'_> {
    /// Another number in the same JSON.
    pub fn with(self, id: Id) -> Self {
        Self { id, ..self }
    }
}

/// Where an item is defined.
pub enum Origin<'c> {
    /// In one of the crates, which has this number for it.
    Described(ItemId<'c>),
    /// In one of the crates, but rustdoc has left it out because no other crate can reach it.
    Private,
    /// In another crate, at this path.
    Foreign(&'c [String]),
}

impl Crates {
    /// Reads all files `CRATE.json` of a folder.
    ///
    /// # Errors
    /// If a file is unreadable, or has another format.
    pub fn read(folder: &Path) -> Result<Self, String> {
        let unreadable = |error| format!("cannot read {}: {error}", folder.display());
        let mut by_name = BTreeMap::new();
        for entry in fs::read_dir(folder).map_err(unreadable)? {
            let file = entry.map_err(unreadable)?.file_name();
            let Some(name) = file.to_str().and_then(|file| file.strip_suffix(".json")) else {
                continue;
            };
            let text = fs::read_to_string(folder.join(&file)).map_err(unreadable)?;
            let krate: Crate = serde_json::from_str(&text).map_err(|error| {
                format!(
                    "{name}.json does not have rustdoc's format {FORMAT_VERSION}: {error}. Use the \
                     `rust-version` of the workspace, or the `rustdoc-types` for this Rust"
                )
            })?;
            by_name.insert(name.to_owned(), krate);
        }
        let mut by_path = BTreeMap::new();
        for krate in by_name.values() {
            for (id, summary) in &krate.paths {
                if summary.crate_id == 0 && krate.index.contains_key(id) {
                    by_path.insert(key(summary), *id);
                }
            }
        }
        Ok(Self { by_name, by_path })
    }

    /// The root modules.
    pub(crate) fn roots(&self) -> impl Iterator<Item = ItemId<'_>> {
        self.by_name.iter().map(|(name, krate)| ItemId { krate: name, id: krate.root })
    }

    /// All items, in a fixed order.
    pub(crate) fn items(&self) -> Vec<ItemId<'_>> {
        let mut items = Vec::new();
        for root in self.roots() {
            items.extend(self.json(root).index.keys().map(|id| root.with(*id)));
        }
        items.sort();
        items
    }

    pub(crate) fn item(&self, item: ItemId<'_>) -> &Item {
        self.json(item).index.get(&item.id).unwrap_or_else(|| panic!("{item:?} is not described"))
    }

    /// Follows a reference to the definition of its item.
    pub(crate) fn origin<'c>(&'c self, reference: ItemId<'c>) -> Origin<'c> {
        let json = self.json(reference);
        if json.index.get(&reference.id).is_some_and(|item| item.crate_id == 0) {
            return Origin::Described(reference);
        }
        let Some(summary) = json.paths.get(&reference.id) else { return Origin::Private };
        let krate = summary.path.first().expect("a path begins with its crate");
        match self.by_path.get(&key(summary)) {
            Some(id) => Origin::Described(ItemId { krate, id: *id }),
            None if self.by_name.contains_key(krate) => Origin::Private,
            None => Origin::Foreign(&summary.path),
        }
    }

    fn json(&self, item: ItemId<'_>) -> &Crate {
        self.by_name.get(item.krate).expect("an item belongs to one of the crates")
    }
}

fn key(summary: &ItemSummary) -> (Vec<String>, Namespace) {
    let namespace = match summary.kind {
        ItemKind::Function | ItemKind::Constant | ItemKind::Static => Namespace::Values,
        ItemKind::Macro | ItemKind::ProcAttribute | ItemKind::ProcDerive => Namespace::Macros,
        _ => Namespace::Types,
    };
    (summary.path.clone(), namespace)
}
