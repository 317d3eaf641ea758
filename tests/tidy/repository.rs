//! What the repository consists of: its packages as cargo sees them, and its texts.

use std::path::{Path, PathBuf};
use std::process::Command;

use evc_tests::root;
use serde_json::Value;

/// What a compiler or a tool has written, and no person edits: how the paths begin and end.
const MADE_BY_TOOLS: &[(&str, &str)] = &[
    ("Cargo.lock", ""),
    ("compiler/language/syntax/src/grammar.rs", ""),
    ("tests/codegen/", ".rs"),
    ("runtime/log/src/raft.rs", ""),
    ("runtime/log/src/released/", ".rs"),
];

/// A package of the workspace.
pub struct Package {
    /// Its name.
    pub name: String,
    /// The folder of its manifest, from the root.
    pub folder: String,
    /// What its library and programs are built with, at run time or by its build script.
    pub built_with: Vec<Dependency>,
    /// Its library, programs, test programs and build script.
    pub targets: Vec<Target>,
}

/// A crate of a package.
pub struct Target {
    /// The path of its first file, from the root.
    pub root: String,
    /// Whether `cargo test` runs its tests.
    pub runs_tests: bool,
    /// Whether it is a library with `doctest = false`.
    pub skips_examples: bool,
}

/// A package that another one names in its manifest.
pub struct Dependency {
    /// Its name.
    pub name: String,
    /// Whether it is in this repository.
    pub is_ours: bool,
}

/// The packages of evc, and those that run libraries of others.
pub fn packages() -> Vec<Package> {
    ["Cargo.toml", "tests/peers/Cargo.toml"].into_iter().flat_map(members).collect()
}

/// The packages of a workspace, in cargo's order.
fn members(manifest: &str) -> Vec<Package> {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--no-deps", "--format-version=1", "--offline", "--manifest-path"])
        .arg(root().join(manifest))
        .output()
        .expect("cargo runs, as it runs this test");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "cargo metadata fails: {errors}");
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("cargo writes JSON");
    list(&metadata, "packages").iter().map(package).collect()
}

fn package(package: &Value) -> Package {
    let manifest = PathBuf::from(text(package, "manifest_path"));
    let folder = manifest.parent().expect("a manifest lies in a folder");
    let dependencies = |is_wanted: &dyn Fn(&Value) -> bool| {
        let all = list(package, "dependencies").iter();
        let wanted = all.filter(|dependency| dependency.get("kind").is_some_and(is_wanted));
        wanted
            .map(|dependency| Dependency {
                name: text(dependency, "name").to_owned(),
                is_ours: dependency.get("path").is_some(),
            })
            .collect()
    };
    Package {
        name: text(package, "name").to_owned(),
        folder: from_root(folder),
        built_with: dependencies(&|kind| kind.as_str() != Some("dev")),
        targets: list(package, "targets").iter().map(target).collect(),
    }
}

fn target(target: &Value) -> Target {
    let flag = |key| target.get(key).and_then(Value::as_bool).expect("a target has this flag");
    let is_library = list(target, "kind").iter().any(|kind| kind == "lib" || kind == "proc-macro");
    Target {
        root: from_root(Path::new(text(target, "src_path"))),
        runs_tests: flag("test"),
        skips_examples: is_library && !flag("doctest"),
    }
}

fn list<'v>(value: &'v Value, key: &str) -> &'v [Value] {
    value.get(key).and_then(Value::as_array).unwrap_or_else(|| panic!("a list `{key}`"))
}

fn text<'v>(value: &'v Value, key: &str) -> &'v str {
    value.get(key).and_then(Value::as_str).unwrap_or_else(|| panic!("a text `{key}`"))
}

/// A text of the repository.
pub struct Text {
    /// Its path from the root, with `/` between the parts.
    pub path: String,
    /// What it says.
    pub text: String,
}

impl Text {
    /// Whether its name has this ending.
    pub fn ends_in(&self, ending: &str) -> bool {
        self.path.rsplit_once('.').is_some_and(|(_, found)| found == ending)
    }

    /// Its name without folders and ending.
    pub fn stem(&self) -> &str {
        let name = self.path.rsplit('/').next().unwrap_or_default();
        name.split('.').next().unwrap_or_default()
    }
}

/// All texts that git knows and no tool has written, in the order of their paths.
pub fn texts() -> Vec<Text> {
    let listed = Command::new("git").args(["ls-files", "-z"]).current_dir(root()).output();
    let listed = listed.expect("the checks of style need git");
    assert!(listed.status.success(), "the checks of style need a clone of the repository");
    let paths = String::from_utf8(listed.stdout).expect("the paths are UTF-8");
    let is_made = |path: &str| {
        MADE_BY_TOOLS.iter().any(|(start, end)| path.starts_with(start) && path.ends_with(end))
    };
    // Pictures, archives and links are no texts, and a file may be deleted but not yet committed.
    let text = |path: &str| {
        let file = Some(root().join(path)).filter(|file| !file.is_symlink())?;
        let text = std::fs::read_to_string(file).ok()?;
        Some(Text { path: path.to_owned(), text })
    };
    let texts: Vec<Text> =
        paths.split('\0').filter(|path| !is_made(path)).filter_map(text).collect();
    assert!(texts.len() > 100, "git lists too few files");
    texts
}

/// All Rust files that people have written, in the order of their paths.
pub fn rust_files() -> Vec<Text> {
    texts().into_iter().filter(|text| text.ends_in("rs")).collect()
}

fn from_root(path: &Path) -> String {
    let path = path.strip_prefix(root()).unwrap_or(path);
    path.to_string_lossy().replace('\\', "/")
}
