//! The layers of the repository: an order of groups, and a few further limits.
//!
//! Both are compared with cargo's metadata.

use std::collections::BTreeSet;

use evc_tests::{read, root};

use crate::repository::{Dependency, Package, packages, texts};

/// The folders of the groups. A package may use those of its own group and of earlier ones.
const GROUPS: &[&str] = &[
    "stdlib",
    "runtime",
    "compiler/language",
    "compiler/engines",
    "compiler/checks",
    "compiler/chart",
    "compiler/api",
    "compiler/lsp",
    "compiler/build",
    "compiler/macros",
    "compiler/cli",
    "editors",
    "examples",
    "tests",
];

/// The crates for terminals, sockets and data folders.
const OUTSIDE: &[&str] = &["clap", "tokio", "evc-net", "evc-store", "signal-hook", "tempfile"];

/// Folders, and the crates that their packages must not use, also through other packages of ours.
const NEVER: &[(&str, &[&str])] = &[
    // The library runs in a browser. It uses all groups before it.
    ("compiler/api", OUTSIDE),
    ("compiler/chart", OUTSIDE),
    ("compiler/checks", OUTSIDE),
    ("compiler/engines", OUTSIDE),
    ("compiler/language", OUTSIDE),
    // A change of type inference does not rebuild the slowest crates.
    ("compiler/checks", &["evc-sema"]),
    ("compiler/engines", &["evc-sema"]),
    // The definition checks the compiler, so it shares nothing with its back end.
    ("compiler/engines/reference", &["evc-ir"]),
    // The syntax tree needs no types, and the IR needs no evml.
    ("compiler/language/syntax", &["evc-hir", "evc-ir"]),
    ("compiler/language/hir", &["evc-ir"]),
    ("compiler/language/sema", &["evc-ir"]),
    ("compiler/language/ir", &["evc-syntax"]),
    ("compiler/engines/interp", &["evc-syntax"]),
    ("compiler/engines/codegen", &["evc-syntax"]),
];

/// Folders, and the only packages of ours that their packages may name.
const ONLY: &[(&str, &[&str])] = &[
    ("runtime/base", &[]),
    ("runtime/core", &[]),
    ("runtime/store", &[]),
    // The search works for any process.
    ("compiler/checks/search", &["evc-runtime"]),
    // The builds of users stay short.
    ("compiler/build", &["evc-base", "evc-driver", "evc-codegen"]),
    ("compiler/macros", &["evc-base", "evc-driver", "evc-codegen"]),
    // The unit tests of a phase do not wait for the later phases to compile.
    ("tests/corpus", &[]),
    // Examples show the public crates. `kv` has a library of its own.
    ("examples", &["evc-runtime", "evc-net", "evc-log", "evc-build", "evc-macros", "kv-core"]),
];

/// The greatest number of entries of the folder `compiler`.
const ENTRIES_MAX: usize = 10;

fn is_in(package: &Package, folder: &str) -> bool {
    package.folder.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn group(package: &Package) -> Option<usize> {
    GROUPS.iter().position(|folder| is_in(package, folder))
}

/// The packages of ours that a package names.
fn named<'p>(package: &'p Package, all: &'p [Package]) -> impl Iterator<Item = &'p Package> {
    all.iter()
        .filter(|other| package.built_with.iter().any(|it| it.is_ours && it.name == other.name))
}

/// The crates that a package names, or uses through other packages of ours.
fn used<'p>(package: &'p Package, all: &'p [Package]) -> BTreeSet<&'p str> {
    let mut used = BTreeSet::new();
    let mut waiting = vec![package];
    while let Some(next) = waiting.pop() {
        waiting.extend(named(next, all).filter(|other| !used.contains(&*other.name)));
        used.extend(next.built_with.iter().map(|dependency| &*dependency.name));
    }
    used
}

/// Where a package uses what it may not.
fn violations(all: &[Package]) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for package in all {
        let name = &package.name;
        let Some(own) = group(package) else {
            found.insert(format!("{name} is in no group"));
            continue;
        };
        let limits = |table: &'static [(&str, &[&str])]| {
            table.iter().filter(|(folder, _)| is_in(package, folder)).map(|(_, names)| *names)
        };
        let is_refused = |other: &&Package| {
            group(other) > Some(own) || limits(ONLY).any(|names| !names.contains(&&*other.name))
        };
        let refused = named(package, all).filter(is_refused).map(|other| &*other.name);
        let used = used(package, all);
        let banned = limits(NEVER).flatten().copied().filter(|other| used.contains(other));
        found.extend(refused.chain(banned).map(|other| format!("{name} must not use {other}")));
    }
    found
}

#[test]
fn packages_use_only_what_their_layer_may() {
    let all = packages();
    assert_eq!(violations(&all), BTreeSet::new());
    let limited = NEVER.iter().chain(ONLY).map(|(folder, _)| folder);
    for folder in GROUPS.iter().chain(limited) {
        assert!(all.iter().any(|package| is_in(package, folder)), "no package is in {folder}");
    }
}

/// The test above would notice.
#[test]
fn a_use_against_the_layers_is_found() {
    let found_with = |user: &str, name: &str| {
        let mut all = packages();
        let package = all.iter_mut().find(|package| package.name == user).expect("it is ours");
        let is_ours = name.starts_with("evc");
        package.built_with.push(Dependency { name: name.to_owned(), is_ours });
        violations(&all)
    };
    assert!(found_with("evc-sim", "evc-chart").contains("evc-sim must not use evc-chart"));
    assert!(found_with("evc-search", "evc-base").contains("evc-search must not use evc-base"));
    assert!(found_with("evc-config", "clap").contains("evc-api must not use clap"));
    assert!(found_with("evc-deployment", "evc-net").contains("evc-verify must not use tokio"));
}

/// The library gets these from its host.
#[test]
fn the_library_has_no_files_clock_threads_or_output() {
    let words = [
        "std::fs",
        "std::env",
        "std::time",
        "std::thread",
        "std::process",
        "stdout",
        "stderr",
        "print!",
        "println!",
    ];
    let is_code = |line: &&str| !line.trim_start().starts_with("//");
    let sources: Vec<_> = texts()
        .into_iter()
        .filter(|it| it.path.starts_with("compiler/api/src/") && it.ends_in("rs"))
        .collect();
    assert!(!sources.is_empty());
    for source in sources {
        let found = source
            .text
            .lines()
            .filter(is_code)
            .find(|line| words.iter().any(|word| line.contains(word)));
        assert_eq!(found, None, "{}", source.path);
    }
}

#[test]
fn the_compiler_has_few_entries() {
    let entries = std::fs::read_dir(root().join("compiler")).expect("it is there");
    assert!(entries.count() <= ENTRIES_MAX);
}

#[test]
fn every_package_has_the_lints_of_the_workspace() {
    let workspace = read(&root().join("Cargo.toml"));
    let (_, lints) = workspace.split_once("[workspace.lints.rust]").expect("there are some");
    let (lints, _) = lints.split_once("\n\n[profile").expect("the profiles follow them");
    // No package can allow what the workspace forbids, so those with `unsafe` have a copy.
    let copy = lints.replace("[workspace.", "[").replace("\"forbid\"", "\"deny\"");
    for package in packages() {
        let manifest = read(&root().join(&package.folder).join("Cargo.toml"));
        let has_unsafe = ["evc-allocator", "evc-web"].contains(&&*package.name);
        let expected = if has_unsafe { &copy } else { "\n[lints]\nworkspace = true\n" };
        assert!(manifest.contains(expected), "{}", package.name);
    }
}

/// Adding a dependency is a decision about the architecture.
#[test]
fn the_manifest_gives_a_reason_for_every_dependency() {
    let manifest = read(&root().join("Cargo.toml"));
    let (_, section) = manifest.split_once("[workspace.dependencies]\n").expect("there are some");
    let groups = section.split("\n\n").take_while(|group| !group.starts_with('['));
    let bare: Vec<&str> = groups.filter(|group| !group.starts_with("# ")).collect();
    assert_eq!(bare, [""; 0], "a comment gives the reason for each group of dependencies");
}

/// The lock file was made with the public registry and no mirror of it.
#[test]
fn the_lock_file_names_the_public_registry_only() {
    let lock = read(&root().join("Cargo.lock"));
    for line in lock.lines().filter(|line| line.starts_with("source = ")) {
        let public = concat!("registry+https://github.com/rust-lang/", "crates.io-index");
        assert_eq!(line, format!("source = \"{public}\""));
    }
}
