//! Files of a crate do not use each other in circles, as crates cannot.
//!
//! A file may use what the files above it in its folders define, so a type and the parts of its
//! implementation are one place to read. Everything else has a direction.
//!
//! The same holds for the folders at the top of a crate, so they are layers. A folder is a module
//! with all its submodules.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Spacing, TokenTree};
use syn::visit::{self, Visit};
use syn::{Attribute, Ident, ImplItemFn, Item, Macro, Path, UseTree};

use crate::repository::{Text, packages, rust_files};
use crate::rust::{is_mark, sequences, syntax};

/// The names on the way from the root of the crate to a module; the root has none.
type Module = Vec<String>;

/// The modules of a crate, each with those that it uses.
type Uses = BTreeMap<Module, BTreeSet<Module>>;

/// The module that a file of `src` is. Tests have none: they may use what they like.
fn module(path: &str) -> Option<Module> {
    let names: Module = path.strip_suffix(".rs")?.split('/').map(str::to_owned).collect();
    let is_root = ["lib", "main"].iter().any(|root| names == [*root]);
    let is_test = names.iter().any(|name| name == "tests");
    (!is_test).then(|| if is_root { Module::new() } else { names })
}

/// The paths in a file that may lead into its own crate, without those that only its tests use.
#[derive(Default)]
struct Paths(Vec<Vec<String>>);

impl Paths {
    /// Adds the paths that a tree of imports names: `a::{b, c::d}` is `a::b` and `a::c::d`.
    fn import(&mut self, start: &[String], tree: &UseTree) {
        let with = |name: &Ident| [start, &[name.to_string()]].concat();
        match tree {
            UseTree::Path(path) => self.import(&with(&path.ident), &path.tree),
            UseTree::Name(name) => self.0.push(with(&name.ident)),
            UseTree::Rename(rename) => self.0.push(with(&rename.ident)),
            UseTree::Glob(_) => self.0.push(start.to_vec()),
            UseTree::Group(group) => {
                for tree in &group.items {
                    self.import(start, tree);
                }
            }
        }
    }

    /// Adds a path outside imports, if it begins with `crate`, `super` or `self`.
    fn mention(&mut self, names: Vec<String>) {
        if let [first, _, ..] = names.as_slice()
            && ["crate", "super", "self"].contains(&first.as_str())
        {
            self.0.push(names);
        }
    }
}

impl Visit<'_> for Paths {
    fn visit_item(&mut self, item: &Item) {
        let attributes = match item {
            Item::Fn(item) => item.attrs.as_slice(),
            Item::Impl(item) => &item.attrs,
            Item::Mod(item) => &item.attrs,
            Item::Use(item) => &item.attrs,
            _ => &[],
        };
        if !attributes.iter().any(is_for_tests) {
            visit::visit_item(self, item);
        }
    }

    fn visit_impl_item_fn(&mut self, function: &ImplItemFn) {
        if !function.attrs.iter().any(is_for_tests) {
            visit::visit_impl_item_fn(self, function);
        }
    }

    fn visit_use_tree(&mut self, tree: &UseTree) {
        self.import(&[], tree);
    }

    fn visit_path(&mut self, path: &Path) {
        self.mention(path.segments.iter().map(|segment| segment.ident.to_string()).collect());
        visit::visit_path(self, path);
    }

    /// The arguments of a macro are only tokens. A path is a run of names with `::` between them.
    fn visit_macro(&mut self, call: &Macro) {
        self.visit_path(&call.path);
        for sequence in sequences(call.tokens.clone()) {
            let mut names = Vec::new();
            let mut rest = sequence.as_slice();
            while let [token, after @ ..] = rest {
                if let TokenTree::Ident(name) = token {
                    names.push(name.to_string());
                }
                rest = match after {
                    [first, second, next @ ..]
                        if is_joint(first) && is_mark(first, ':') && is_mark(second, ':') =>
                    {
                        next
                    }
                    _ => {
                        self.mention(std::mem::take(&mut names));
                        after
                    }
                };
            }
        }
    }
}

/// Whether a token is a punctuation mark that is directly followed by another one.
fn is_joint(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Punct(mark) if mark.spacing() == Spacing::Joint)
}

/// Whether an attribute is `#[cfg(test)]`.
fn is_for_tests(attribute: &Attribute) -> bool {
    attribute.path().is_ident("cfg")
        && attribute.parse_args::<Ident>().is_ok_and(|condition| condition == "test")
}

/// The module that a path of another one leads to, if it is one of the crate.
fn target(path: &[String], from: &Module, modules: &BTreeSet<Module>) -> Option<Module> {
    let mut names = path.iter().map(String::as_str).peekable();
    let mut to = from.clone();
    match names.peek().copied() {
        Some("crate") => to.clear(),
        Some("super" | "self") => {}
        Some(first) => {
            to.push(first.to_owned());
            if !modules.contains(&to) {
                return None;
            }
            to.pop();
        }
        None => return None,
    }
    for name in names {
        match name {
            "crate" | "self" => {}
            "super" => drop(to.pop()),
            _ => to.push(name.to_owned()),
        }
    }
    while !modules.contains(&to) {
        to.pop()?;
    }
    Some(to)
}

/// What the modules of a crate use, but for those above them.
fn uses(files: &[(Module, syn::File)]) -> Uses {
    let modules: BTreeSet<Module> = files.iter().map(|(module, _)| module.clone()).collect();
    let mut uses = Uses::new();
    for (module, file) in files {
        let mut paths = Paths::default();
        paths.visit_file(file);
        let used = paths.0.iter().filter_map(|path| target(path, module, &modules));
        let used = used.filter(|used| !module.starts_with(used));
        uses.insert(module.clone(), used.collect());
    }
    uses
}

/// Merges each module into its folder at the top of the crate: if `a::x` uses `b::y`, `a` uses `b`.
fn folder_uses(uses: &Uses) -> Uses {
    let folder = |module: &Module| -> Module { module.iter().take(1).cloned().collect() };
    let mut folders = Uses::new();
    for (module, used) in uses {
        let own = folder(module);
        let others = used.iter().map(folder).filter(|other| *other != own);
        folders.entry(own.clone()).or_default().extend(others);
    }
    folders
}

/// The modules that can be reached from one.
fn reached<'u>(uses: &'u Uses, from: &Module) -> BTreeSet<&'u Module> {
    let mut reached = BTreeSet::new();
    let mut open: Vec<&Module> = uses.get(from).into_iter().flatten().collect();
    while let Some(module) = open.pop() {
        if reached.insert(module) {
            open.extend(uses.get(module).into_iter().flatten());
        }
    }
    reached
}

/// The sets of modules that use each other, each as one line.
fn circles(uses: &Uses) -> BTreeSet<String> {
    let all: BTreeMap<&Module, BTreeSet<&Module>> =
        uses.keys().map(|module| (module, reached(uses, module))).collect();
    let reaches = |from: &Module, to: &Module| all.get(from).is_some_and(|all| all.contains(to));
    let mut found = BTreeSet::new();
    for module in uses.keys().filter(|module| reaches(module, module)) {
        let circle = uses.keys().filter(|to| reaches(module, to) && reaches(to, module));
        let names: Vec<String> = circle.map(|module| module.join("::")).collect();
        found.insert(names.join(", "));
    }
    found
}

/// The files of a package, by their modules.
fn sources(folder: &str, files: &[Text]) -> Vec<(Module, syn::File)> {
    let start = format!("{folder}/src/");
    let own = files.iter().filter_map(|file| Some((file.path.strip_prefix(&start)?, file)));
    own.filter_map(|(path, file)| Some((module(path)?, syntax(file)))).collect()
}

#[test]
fn neither_files_nor_folders_use_each_other_in_circles() {
    let files = rust_files();
    let mut found = Vec::new();
    for package in packages() {
        let folder = package.folder;
        let uses = uses(&sources(&folder, &files));
        for (kind, uses) in [("files", &uses), ("folders", &folder_uses(&uses))] {
            found.extend(circles(uses).iter().map(|circle| format!("{folder}, {kind}: {circle}")));
        }
    }
    assert!(found.is_empty(), "these use each other in circles:\n{}", found.join("\n"));
}

/// Parses `text` as the file at `path` in `src`.
fn file(path: &str, text: &str) -> (Module, syn::File) {
    (module(path).expect("it is no test"), syn::parse_file(text).expect("it is Rust"))
}

#[test]
fn a_circle_of_folders_is_found_where_the_files_have_none() {
    let uses = uses(&[
        file("lib.rs", "mod a;\nmod b;"),
        file("a.rs", "mod high;\nmod low;"),
        file("a/high.rs", "use super::low::Low;\nuse crate::b::B;"),
        file("a/low.rs", "struct Low;"),
        file("b.rs", "use crate::a::low::Low;"),
    ]);
    assert_eq!(circles(&uses), BTreeSet::new());
    assert_eq!(circles(&folder_uses(&uses)), BTreeSet::from(["a, b".to_owned()]));
}

#[test]
fn a_circle_is_found() {
    let crate_of = |one: &str, two: &str| {
        uses(&[
            file("lib.rs", "mod a;\nmod b;\npub use a::A;"),
            file("a.rs", one),
            file("b.rs", two),
            file("b/part.rs", "use super::B;\nuse crate::A;"),
        ])
    };
    let circle = BTreeSet::from(["a, b".to_owned()]);
    assert_eq!(circles(&crate_of("use crate::b::{self, B};", "use crate::a::A;")), circle);
    assert_eq!(circles(&crate_of("use crate::{c::C, b::B};", "fn f(a: super::a::A) {}")), circle);
    assert_eq!(circles(&crate_of("use crate::b::*;", "m! { x: [crate::a::A] }")), circle);
    // Tests may use what uses what they test, and so may comments.
    let tested = "#[cfg(test)]\nuse crate::a::{A, C};\n// crate::a::A\nstruct B;";
    assert_eq!(circles(&crate_of("use crate::b::B;", tested)), BTreeSet::new());
}
