//! The layers of the compiler: which package may use which.
//!
//! The table is compared with cargo's metadata.

use std::collections::{BTreeMap, BTreeSet};

use evc_tests::{read, root};

use crate::repository::{Package, packages};

/// A package that is above all others.
const ALL: &[&str] = &["*"];

/// Each package with the packages of ours that it may be built with.
const MAY_USE: &[(&str, &[&str])] = &[
    ("evc-base", &[]),
    ("evc-syntax", &["evc-base"]),
    ("evc-hir", &["evc-base", "evc-syntax"]),
    ("evc-sema", &["evc-base", "evc-syntax", "evc-hir"]),
    ("evc-ir", &["evc-base"]),
    ("evc-lower", &["evc-base", "evc-hir", "evc-ir"]),
    ("evc-reference", &["evc-base", "evc-hir", "evc-runtime"]),
    ("evc-claims", &["evc-base", "evc-hir", "evc-reference", "evc-runtime"]),
    ("evc-interp", &["evc-base", "evc-ir", "evc-runtime"]),
    ("evc-codegen", &["evc-base", "evc-ir"]),
    ("evc-search", &["evc-runtime"]),
    ("evc-spec", &["evc-base", "evc-syntax", "evc-hir", "evc-ir", "evc-lower", "evc-config"]),
    (
        "evc-driver",
        &[
            "evc-base",
            "evc-syntax",
            "evc-hir",
            "evc-sema",
            "evc-ir",
            "evc-lower",
            "evc-spec",
            "evc-config",
            "evc-runtime",
            "evc-stdlib",
        ],
    ),
    ("evc-chart", &["evc-base", "evc-hir", "evc-ir", "evc-interp", "evc-runtime"]),
    (
        "evc-deployment",
        &[
            "evc-base",
            "evc-hir",
            "evc-ir",
            "evc-reference",
            "evc-interp",
            "evc-spec",
            "evc-chart",
            "evc-config",
            "evc-runtime",
            "evc-net",
        ],
    ),
    (
        "evc-liars",
        &[
            "evc-hir",
            "evc-ir",
            "evc-lower",
            "evc-interp",
            "evc-spec",
            "evc-deployment",
            "evc-search",
            "evc-runtime",
        ],
    ),
    (
        "evc-verify",
        &[
            "evc-base",
            "evc-hir",
            "evc-ir",
            "evc-lower",
            "evc-reference",
            "evc-claims",
            "evc-interp",
            "evc-spec",
            "evc-chart",
            "evc-deployment",
            "evc-search",
            "evc-liars",
            "evc-config",
            "evc-runtime",
            "evc-net",
        ],
    ),
    (
        "evc-node",
        &["evc-ir", "evc-interp", "evc-deployment", "evc-liars", "evc-runtime", "evc-net"],
    ),
    (
        "evc-conform",
        &["evc-base", "evc-ir", "evc-interp", "evc-chart", "evc-config", "evc-runtime"],
    ),
    (
        "evc-attack",
        &[
            "evc-hir",
            "evc-lower",
            "evc-reference",
            "evc-claims",
            "evc-interp",
            "evc-spec",
            "evc-deployment",
            "evc-runtime",
        ],
    ),
    ("evc-prove", &["evc-base", "evc-hir", "evc-ir", "evc-lower", "evc-spec"]),
    ("evc-allocator", &[]),
    (
        "evc-machine",
        &[
            "evc-base",
            "evc-ir",
            "evc-interp",
            "evc-codegen",
            "evc-chart",
            "evc-deployment",
            "evc-runtime",
        ],
    ),
    ("evc-macros", &["evc-base", "evc-driver", "evc-codegen"]),
    ("evc-build", &["evc-base", "evc-driver", "evc-codegen"]),
    ("evc-lsp", &["evc-base", "evc-driver", "evc-syntax", "evc-hir"]),
    ("evc", ALL),
    ("evc-config", &["evc-base"]),
    ("evc-runtime", &[]),
    ("evc-net", &["evc-base", "evc-config", "evc-runtime", "evc-store"]),
    ("evc-store", &[]),
    ("evc-stdlib", &[]),
    ("leader-ring-node", &["evc-runtime", "evc-net", "evc-build"]),
    ("two-thirds-node", &["evc-runtime", "evc-net", "evc-build"]),
    ("paxos-node", &["evc-runtime", "evc-net", "evc-build"]),
    ("raft-node", &["evc-runtime", "evc-net", "evc-build"]),
    ("aneris-node", &["evc-runtime", "evc-net", "evc-build"]),
    ("commit-node", &["evc-runtime", "evc-net", "evc-build"]),
    ("counter-backup", &[]),
    ("raft-log", &["evc-runtime"]),
    ("omnipaxos-log", &["evc-runtime"]),
    ("kv", &["evc-runtime", "evc-net", "evc-build"]),
    ("lock-service", &["evc-runtime", "evc-net", "evc-macros"]),
    ("word-count", &["evc-runtime", "evc-net", "evc-build"]),
    ("evc-tests", ALL),
    ("evc-cluster", &[]),
    ("evc-fixtures", ALL),
    ("evc-generated", ALL),
    ("evc-ir-reader", &["evc-base", "evc-ir"]),
    ("evc-random", &["evc-hir", "evc-ir", "evc-driver", "evc-runtime"]),
    ("evc-campaign", ALL),
    ("evc-bench", ALL),
];

/// The packages that a row of the table allows.
type Allowed = BTreeMap<String, BTreeSet<String>>;

fn table() -> Allowed {
    let row = |(name, uses): &(&str, &[&str])| {
        ((*name).to_owned(), uses.iter().map(|used| (*used).to_owned()).collect())
    };
    MAY_USE.iter().map(row).collect()
}

/// Where a package uses what it may not.
fn violations(packages: &[Package], allowed: &Allowed) -> Vec<String> {
    let mut found = Vec::new();
    for package in packages {
        let Some(uses) = allowed.get(&package.name) else {
            found.push(format!("{} is in no layer", package.name));
            continue;
        };
        for used in package.built_with.iter().filter(|used| used.is_ours) {
            if !uses.contains("*") && !uses.contains(&used.name) {
                found.push(format!("{} must not use {}", package.name, used.name));
            }
        }
    }
    for name in allowed.keys() {
        if !packages.iter().any(|package| package.name == *name) {
            found.push(format!("{name} is in a layer, but there is no such package"));
        }
    }
    found
}

#[test]
fn packages_use_only_what_their_layer_may() {
    assert_eq!(violations(&packages(), &table()), [""; 0]);
}

/// The test above would notice.
#[test]
fn a_use_against_the_layers_is_found() {
    let mut allowed = table();
    allowed.remove("evc-base");
    allowed.insert("evc-search".to_owned(), BTreeSet::new());
    allowed.insert("evc-nothing".to_owned(), BTreeSet::new());
    let found = violations(&packages(), &allowed);
    let wanted = [
        "evc-base is in no layer",
        "evc-search must not use evc-runtime",
        "evc-nothing is in a layer, but there is no such package",
    ];
    assert_eq!(found, wanted);
}

#[test]
fn every_package_has_the_lints_of_the_workspace() {
    for package in packages() {
        let manifest = read(&root().join(&package.folder).join("Cargo.toml"));
        assert!(manifest.contains("\n[lints]\nworkspace = true\n"), "{}", package.name);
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
