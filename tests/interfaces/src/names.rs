//! The names of items in a listing. They never contain a private module, so that an item can move
//! between such modules.

use std::collections::{BTreeMap, BTreeSet};

use rustdoc_types::{ItemEnum, Visibility};

use crate::crates::{Crates, ItemId, Origin};
use crate::listing::{Kind, Listing};

/// A public path, and a reference to its item.
pub struct Export<'c> {
    pub path: String,
    pub item: ItemId<'c>,
}

/// The public paths of a crate, the shortest first.
pub fn exports<'c>(crates: &'c Crates, root: ItemId<'c>) -> Vec<Export<'c>> {
    let mut found = Vec::new();
    add_exports(crates, &[root], root.krate, &mut found);
    found.sort_by_key(|export| (export.path.matches("::").count(), export.path.clone()));
    found
}

/// Adds the paths in the last of some nested modules, whose own path is `prefix`.
fn add_exports<'c>(
    crates: &'c Crates,
    modules: &[ItemId<'c>],
    prefix: &str,
    found: &mut Vec<Export<'c>>,
) {
    let (module, outer) = modules.split_last().expect("there is a module");
    // A module may re-export one that contains it.
    if outer.contains(module) {
        return;
    }
    let ItemEnum::Module(contents) = &crates.item(*module).inner else {
        panic!("`{prefix}` re-exports the variants of an enum, which a listing cannot describe")
    };
    for id in &contents.items {
        let member = crates.item(module.with(*id));
        if member.visibility != Visibility::Public {
            continue;
        }
        let (name, item) = match &member.inner {
            ItemEnum::Use(import) => {
                let target = import.id.expect("no primitive type is re-exported");
                ((!import.is_glob).then_some(&import.name), module.with(target))
            }
            _ => (member.name.as_ref(), module.with(*id)),
        };
        let mut path = name.map_or_else(|| prefix.to_owned(), |name| format!("{prefix}::{name}"));
        if let Origin::Described(target) = crates.origin(item) {
            match crates.item(target).inner {
                ItemEnum::Macro(_) | ItemEnum::ProcMacro(_) => path.push('!'),
                ItemEnum::Module(_) => {
                    add_exports(crates, &[modules, &[target]].concat(), &path, found);
                }
                _ => assert!(name.is_some(), "`{prefix}` re-exports the variants of an enum"),
            }
        }
        if name.is_some() {
            found.push(Export { path, item });
        }
    }
}

/// The exposed items with their names.
pub struct Names<'c> {
    crates: &'c Crates,
    released: &'c Listing,
    /// The public paths of each item in the promised crates.
    promised_paths: BTreeMap<ItemId<'c>, Vec<String>>,
    /// Its public paths in the other crates.
    inner_paths: BTreeMap<ItemId<'c>, Vec<String>>,
    names: BTreeMap<ItemId<'c>, String>,
    taken: BTreeSet<String>,
    /// The items that have a name, and that the listing does not describe yet.
    pub pending: Vec<ItemId<'c>>,
}

impl<'c> Names<'c> {
    /// No item is exposed yet. `promised` are root modules; names prefer the earlier ones.
    pub fn new(crates: &'c Crates, promised: &[ItemId<'c>], released: &'c Listing) -> Self {
        let inner: Vec<_> = crates.roots().filter(|root| !promised.contains(root)).collect();
        Self {
            crates,
            released,
            promised_paths: paths_by_item(crates, promised),
            inner_paths: paths_by_item(crates, &inner),
            names: BTreeMap::new(),
            taken: BTreeSet::new(),
            pending: Vec::new(),
        }
    }

    pub fn is_exposed(&self, item: ItemId<'c>) -> bool {
        self.names.contains_key(&item)
    }

    /// Marks the item of a reference as exposed, and returns its name.
    pub fn expose(&mut self, reference: ItemId<'c>) -> String {
        let item = match self.crates.origin(reference) {
            Origin::Described(item) => item,
            Origin::Foreign(path) => return foreign_name(path),
            Origin::Private => panic!("a public signature has the private item {reference:?}"),
        };
        if let Some(name) = self.names.get(&item) {
            return name.clone();
        }
        let name = self.choose(item);
        self.names.insert(item, name.clone());
        self.taken.insert(name.clone());
        self.pending.push(item);
        name
    }

    /// The name that the release has for an item, so that a further re-export changes no line.
    /// Otherwise its first promised path, or else `crate::Name`.
    fn choose(&self, item: ItemId<'c>) -> String {
        let promised = self.promised_paths.get(&item).into_iter().flatten();
        let inner = self.inner_paths.get(&item).into_iter().flatten();
        let own_name = self.crates.item(item).name.as_ref().expect("an exposed item has a name");
        let short = format!("{}::{own_name}", item.krate);
        let paths = promised.clone().chain(inner.clone()).chain([&short]);
        let released = paths.filter_map(|path| self.released_name(path));
        let new = promised.chain([&short]).chain(inner).cloned();
        let numbered = (2..).map(|number| format!("{short}#{number}"));
        let mut names = released.chain(new).chain(numbered);
        names.find(|name| !self.taken.contains(name)).expect("the numbers do not end")
    }

    fn released_name(&self, path: &str) -> Option<String> {
        let kinds = [Kind::Path, Kind::Struct, Kind::Enum, Kind::Trait, Kind::Type];
        match self.released.get(Kind::Path, path) {
            Some(alias) if !alias.signature.is_empty() => Some(alias.signature.clone()),
            _ => kinds.iter().any(|kind| self.released.has(*kind, path)).then(|| path.to_owned()),
        }
    }
}

fn paths_by_item<'c>(
    crates: &'c Crates,
    roots: &[ItemId<'c>],
) -> BTreeMap<ItemId<'c>, Vec<String>> {
    let mut paths: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for export in roots.iter().flat_map(|root| exports(crates, *root)) {
        if let Origin::Described(item) = crates.origin(export.item) {
            paths.entry(item).or_default().push(export.path);
        }
    }
    paths
}

/// The name of an item whose crate is not described. The JSON has only the path of its definition,
/// so this keeps as few modules as tell `fmt::Error` from `io::Error`, and the channels of tokio
/// from each other.
fn foreign_name(path: &[String]) -> String {
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    match path[..] {
        ["std" | "core" | "alloc", module @ ("fmt" | "io"), .., name] => {
            format!("{module}::{name}")
        }
        ["std" | "core" | "alloc", .., name] => name.to_owned(),
        ["tokio", module, submodule, .., name] => format!("tokio::{module}::{submodule}::{name}"),
        [krate, .., name] => format!("{krate}::{name}"),
        _ => path.join("::"),
    }
}
