//! The specifications that have a configuration: those of `specs`, and two examples.

use std::path::{Path, PathBuf};

use crate::module::{self, Module};

/// The text of the module that has them all.
pub fn text(out: &Path) -> String {
    let specs = entries(Path::new("../specs")).into_iter();
    let specs = specs.filter(|path| path.extension().is_some_and(|ending| ending == "toml"));
    let examples = ["leader-ring", "ping-pong"].map(|name| format!("../../examples/{name}/{name}"));
    let paths = specs.chain(examples.map(PathBuf::from)).map(|path| path.with_extension("evml"));
    let modules = paths.filter(|path| path.is_file()).map(|path| compiled(&path, out));
    module::print(&modules.collect::<Vec<_>>())
}

/// A specification as Rust, compiled as users do it, to a file in `out`.
pub fn compiled(path: &Path, out: &Path) -> Module {
    evc_build::compile(path);
    let stem = path.file_stem().and_then(|stem| stem.to_str()).expect("names are text");
    let rust = std::fs::read_to_string(out.join(format!("{stem}.rs"))).expect("it is written");
    Module { key: stem.to_owned(), rust }
}

/// What is in a folder, in order. The build script runs again if that changes.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    println!("cargo::rerun-if-changed={}", folder.display());
    let entries = std::fs::read_dir(folder).expect("the folder is there");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("it can be read").path()).collect();
    paths.sort();
    paths
}
