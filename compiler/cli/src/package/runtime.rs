//! Each package has a copy of the runtime, so it needs neither a clone of evc nor evc's crates from
//! a registry.

use include_dir::{Dir, DirEntry, include_dir};

/// The sources of the crates.
static BASE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_RUNTIME_SOURCES/base/src");
static CONFIG: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_RUNTIME_SOURCES/config/src");
static CORE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_RUNTIME_SOURCES/core/src");
static NET: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_RUNTIME_SOURCES/net/src");
static STORE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/$EVC_RUNTIME_SOURCES/store/src");

/// The crates of the runtime: folder, manifest for use without a workspace, and sources.
///
/// A test compares the manifests with those of the crates.
static CRATES: [(&str, &str, &Dir<'static>); 5] = [
    ("runtime/base", include_str!("../../project/runtime/base.toml"), &BASE),
    ("runtime/config", include_str!("../../project/runtime/config.toml"), &CONFIG),
    ("runtime/core", include_str!("../../project/runtime/core.toml"), &CORE),
    ("runtime/net", include_str!("../../project/runtime/net.toml"), &NET),
    ("runtime/store", include_str!("../../project/runtime/store.toml"), &STORE),
];

/// Settings for `cargo fmt --all`, which also formats these crates.
const FORMAT: &str = include_str!("../../project/runtime/rustfmt.toml");

/// The name of the test modules, which are omitted from the copy, and their declaration.
const TESTS: &str = "tests";
const TESTS_DECLARED: &str = "#[cfg(test)]\nmod tests;\n";

/// Returns the files of the runtime's copy, as pairs of path in the package and content.
pub fn runtime_files() -> Vec<(String, String)> {
    let mut files = vec![("runtime/rustfmt.toml".to_owned(), FORMAT.to_owned())];
    for (folder, manifest, sources) in CRATES {
        files.push((format!("{folder}/Cargo.toml"), manifest.to_owned()));
        add_source_files(&format!("{folder}/src"), sources, &mut files);
    }
    files
}

/// Returns the folders of the copy that hold only evc's sources.
pub fn source_folders() -> impl Iterator<Item = String> {
    CRATES.iter().map(|(folder, ..)| format!("{folder}/src"))
}

/// Adds all files in `sources` except tests to `files`, with paths below `folder`.
fn add_source_files(folder: &str, sources: &Dir<'_>, files: &mut Vec<(String, String)>) {
    for entry in sources.entries() {
        let path = entry.path();
        let stem = path.file_stem().and_then(|stem| stem.to_str()).expect("a module has a name");
        if stem == TESTS {
            continue;
        }
        match entry {
            DirEntry::Dir(inner) => add_source_files(folder, inner, files),
            DirEntry::File(file) => {
                let text = file.contents_utf8().expect("Rust is text");
                let path = path.to_str().expect("a module has a name").replace('\\', "/");
                files.push((format!("{folder}/{path}"), without_tests(text)));
            }
        }
    }
}

/// Removes the declaration `mod tests;` from the source `text`.
fn without_tests(text: &str) -> String {
    text.replace(&format!("\n\n{TESTS_DECLARED}"), "\n").replace(TESTS_DECLARED, "")
}
