//! Cargo runs every test and every example of the documentation.
//!
//! Targets without tests have `test = false` and `doctest = false`, because each test program takes
//! time to link. Cargo would silently skip a test that is later added to one of them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use syn::{Expr, ExprLit, Item, ItemMod, Lit};

use crate::repository::{Target, Text, packages, rust_files};
use crate::rust::syntax;

/// The templates of `evc new`, whose tests run in the projects of users.
const TEMPLATES: &str = "compiler/cli/project/";

/// A test that needs evc on the PATH. The tests of the command compile and run it.
const NEEDS_COMMAND: &str = "examples/lock/tests/claims.rs";

/// The words behind a fence with which rustdoc still compiles the block.
const COMPILED: &[&str] = &["", "rust", "no_run", "should_panic", "compile_fail"];

/// Rust files by their paths.
type Files<'f> = BTreeMap<&'f Path, &'f Text>;

/// The files of a target: its root, and those that `mod` declarations reach from there.
fn modules<'f>(target: &Target, files: &Files<'f>) -> Vec<&'f Text> {
    let root = PathBuf::from(&target.root);
    let mut found = Vec::new();
    let mut open = vec![(root.with_file_name(""), root)];
    while let Some((folder, path)) = open.pop() {
        // Generated modules are not among the files.
        let Some(file) = files.get(path.as_path()) else { continue };
        found.push(*file);
        if file.text.contains("mod ") {
            declared(&syntax(file).items, &path, &folder, &mut open);
        }
    }
    found
}

/// Adds each module that some items of a file declare: the folder of its submodules, and its file.
fn declared(items: &[Item], file: &Path, folder: &Path, found: &mut Vec<(PathBuf, PathBuf)>) {
    for item in items {
        let Item::Mod(module) = item else { continue };
        let inner = folder.join(module.ident.to_string());
        if let Some((_, items)) = &module.content {
            declared(items, file, &inner, found);
        } else if let Some(path) = explicit_path(module, file) {
            found.push((path.with_file_name(""), path));
        } else {
            found.push((inner.clone(), inner.with_extension("rs")));
        }
    }
}

/// The file that the attribute `path` of a module names.
fn explicit_path(module: &ItemMod, file: &Path) -> Option<PathBuf> {
    let attribute = module.attrs.iter().find(|attribute| attribute.path().is_ident("path"))?;
    let value = &attribute.meta.require_name_value().expect("`path` has a value").value;
    let Expr::Lit(ExprLit { lit: Lit::Str(relative), .. }) = value else {
        panic!("{}: `path` is not a string", file.display())
    };
    let mut path = file.with_file_name("");
    for part in relative.value().split('/') {
        match part {
            ".." => drop(path.pop()),
            _ => path.push(part),
        }
    }
    Some(path)
}

fn has_test(file: &Text) -> bool {
    let is_test = |line: &str| {
        line.trim() == "#[test]"
            || line.starts_with("#[tokio::test")
            || line.starts_with("evc_tests::test_each!")
    };
    // The tests of an exported macro are where it is used.
    file.text.lines().any(is_test) && !file.text.lines().any(|line| line == "#[macro_export]")
}

/// Whether the documentation in a file has a block that rustdoc compiles, or includes a page.
fn has_example(file: &Text) -> bool {
    let lines = || file.text.lines().map(str::trim);
    let comments = lines().filter_map(|line| line.strip_prefix("///").or(line.strip_prefix("//!")));
    let fences = comments.filter_map(|comment| comment.trim().strip_prefix("```"));
    let mut openings = fences.filter(|info| !info.contains('`')).step_by(2);
    openings.any(|info| info.split(',').all(|word| COMPILED.contains(&word)))
        || lines().any(|line| line.starts_with('#') && line.contains("doc = include_str!"))
}

/// The files with tests or examples that cargo does not run.
fn skipped(targets: &[Target], texts: &[Text]) -> Vec<String> {
    let files: Files<'_> = texts.iter().map(|file| (Path::new(&file.path), file)).collect();
    let mut found = Vec::new();
    let mut tested = BTreeSet::new();
    for target in targets {
        for file in modules(target, &files) {
            if target.runs_tests {
                tested.insert(&file.path);
            }
            if target.skips_examples && has_example(file) {
                found.push(format!("{} has an example: remove `doctest = false`", file.path));
            }
        }
    }
    for file in texts.iter().filter(|file| has_test(file) && !tested.contains(&file.path)) {
        found.push(format!("{} has a test: remove `test = false`, or add a `mod`", file.path));
    }
    found
}

#[test]
fn no_test_is_skipped() {
    let targets: Vec<Target> = packages().into_iter().flat_map(|package| package.targets).collect();
    let mut files = rust_files();
    files.retain(|file| !file.path.starts_with(TEMPLATES) && file.path != NEEDS_COMMAND);
    assert_eq!(skipped(&targets, &files), [""; 0]);
}

#[test]
fn skipped_tests_are_found() {
    let file = |path: &str, text: &str| Text { path: path.to_owned(), text: text.to_owned() };
    let test = "#[test]\nfn f() {}";
    let files = [
        file("src/lib.rs", "//! ```text\n//! ```\nmod a;\n#[path = \"../c.rs\"]\nmod b;"),
        file("src/a.rs", "/// ```\n/// ```\nmod inner { mod tests; }"),
        file("src/a/inner/tests.rs", test),
        file("src/forgotten.rs", test),
        file("c.rs", test),
    ];
    let found = |runs_tests, skips_examples| {
        let target = Target { root: "src/lib.rs".to_owned(), runs_tests, skips_examples };
        let found = skipped(&[target], &files);
        found.iter().filter_map(|line| line.split(' ').next()).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(found(true, false), "src/forgotten.rs");
    assert_eq!(found(true, true), "src/a.rs src/forgotten.rs");
    assert_eq!(found(false, false), "src/a/inner/tests.rs src/forgotten.rs c.rs");
}
