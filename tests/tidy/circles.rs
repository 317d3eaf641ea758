//! Files of a crate do not use each other in circles, as crates cannot.
//!
//! A file may use what the files above it in its folders define, so a type and the parts of its
//! implementation are one place to read. Everything else has a direction.

use std::collections::{BTreeMap, BTreeSet};

use crate::repository::{Text, packages, rust_files};
use crate::rust::code;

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

/// The code without what only its tests use.
fn shipped(text: &str) -> String {
    let code = code(text);
    let mut parts = code.split("#[cfg(test)]");
    let mut kept = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        // The attribute holds for one item, which ends with a semicolon or with its block.
        let end = part.find([';', '{']).unwrap_or(part.len());
        let has_block = part.get(end..).is_some_and(|rest| rest.starts_with('{'));
        let imports = part.trim_start().starts_with("use");
        let end = match has_block {
            true if imports => part.find(';'),
            true => part.find("\n}"),
            false => Some(end),
        };
        kept.push_str(end.and_then(|end| part.get(end + 1..)).unwrap_or_default());
    }
    kept
}

/// The paths that a tree of imports names: `a::{b, c::d}` is `a::b` and `a::c::d`.
fn paths(tree: &str) -> Vec<String> {
    let Some((start, rest)) = tree.split_once('{') else {
        return vec![tree.split(" as ").next().unwrap_or_default().trim().to_owned()];
    };
    let inside = rest.rsplit_once('}').map_or(rest, |(inside, _)| inside);
    let mut depth = 0_usize;
    let mut from = 0;
    let mut parts = Vec::new();
    for (at, c) in inside.char_indices() {
        match c {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            ',' if depth == 0 => {
                parts.extend(inside.get(from..at));
                from = at + 1;
            }
            _ => {}
        }
    }
    parts.extend(inside.get(from..));
    let parts = parts.into_iter().filter(|part| !part.trim().is_empty());
    parts.flat_map(paths).map(|path| format!("{}{path}", start.trim())).collect()
}

/// All paths of a code that may lead into its own crate.
fn own_paths(code: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut rest = code;
    while let Some(at) = rest.find("use ") {
        let (before, after) = rest.split_at(at);
        found.extend(expressions(before));
        let after = after.get("use ".len()..).unwrap_or_default();
        let (tree, next) = after.split_once(';').unwrap_or((after, ""));
        let is_word = before.ends_with(|c: char| c.is_alphanumeric() || c == '_');
        if is_word {
            rest = after;
        } else {
            found.extend(paths(&tree.split_whitespace().collect::<Vec<_>>().join(" ")));
            rest = next;
        }
    }
    found.extend(expressions(rest));
    found
}

/// Paths outside imports, which begin with `crate`, `super` or `self`.
fn expressions(code: &str) -> Vec<String> {
    let words = code.split(|c: char| !(c.is_alphanumeric() || c == '_' || c == ':'));
    let own = words.filter(|word| {
        ["crate::", "super::", "self::"].iter().any(|start| word.starts_with(start))
    });
    own.map(str::to_owned).collect()
}

/// The module that a path of another one leads to, if it is one of the crate.
fn target(path: &str, from: &Module, modules: &BTreeSet<Module>) -> Option<Module> {
    let mut names = path.split("::").map(str::trim).peekable();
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
fn uses(files: &[(Module, String)]) -> Uses {
    let modules: BTreeSet<Module> = files.iter().map(|(module, _)| module.clone()).collect();
    let mut uses = Uses::new();
    for (module, text) in files {
        let paths = own_paths(&shipped(text));
        let used = paths.iter().filter_map(|path| target(path, module, &modules));
        let used = used.filter(|used| !module.starts_with(used));
        uses.insert(module.clone(), used.collect());
    }
    uses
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
fn circles(files: &[(Module, String)]) -> BTreeSet<String> {
    let uses = uses(files);
    let all: BTreeMap<&Module, BTreeSet<&Module>> =
        uses.keys().map(|module| (module, reached(&uses, module))).collect();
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
fn sources(folder: &str, files: &[Text]) -> Vec<(Module, String)> {
    let start = format!("{folder}/src/");
    let own = files.iter().filter_map(|file| Some((file.path.strip_prefix(&start)?, file)));
    own.filter_map(|(path, file)| Some((module(path)?, file.text.clone()))).collect()
}

#[test]
fn files_do_not_use_each_other_in_circles() {
    let files = rust_files();
    let mut found = Vec::new();
    for package in packages() {
        let folder = package.folder;
        let circles = circles(&sources(&folder, &files));
        found.extend(circles.into_iter().map(|circle| format!("{folder}: {circle}")));
    }
    assert!(found.is_empty(), "these files use each other in circles:\n{}", found.join("\n"));
}

#[test]
fn a_circle_is_found() {
    let file = |path: &str, text: &str| (module(path).expect("it is no test"), text.to_owned());
    let crate_of = |one: &str, two: &str| {
        [
            file("lib.rs", "mod a;\nmod b;\npub use a::A;"),
            file("a.rs", one),
            file("b.rs", two),
            file("b/part.rs", "use super::B;\nuse crate::A;"),
        ]
    };
    let circle = BTreeSet::from(["a, b".to_owned()]);
    assert_eq!(circles(&crate_of("use crate::b::{self, B};", "use crate::a::A;")), circle);
    assert_eq!(circles(&crate_of("use crate::{c::C, b::B};", "fn f(a: super::a::A) {}")), circle);
    // Tests may use what uses what they test, and so may comments.
    let tested = "#[cfg(test)]\nuse crate::a::{A, C};\n// crate::a::A\nstruct B;";
    assert_eq!(circles(&crate_of("use crate::b::B;", tested)), BTreeSet::new());
}
