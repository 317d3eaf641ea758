//! Finds the sources of the runtime, which the command copies into the packages that it writes, and
//! the pages of the manual.
//!
//! `sources` has links to them, which `cargo package` replaces by the files. A clone on Windows may
//! have no links, but then it has the originals.
//!
//! It also says whether the package is in a clone of evc. A packaged crate, which has
//! `Cargo.toml.orig`, may be in another repository, whose commit `--version` must not name.

use std::path::Path;

fn main() {
    let has_links = Path::new("sources/core/src").is_dir();
    let folder = if has_links { "sources" } else { "../../runtime" };
    println!("cargo::rustc-env=EVC_RUNTIME_SOURCES={folder}");
    let manual = if has_links { "sources/manual" } else { "../../stdlib/doc" };
    println!("cargo::rustc-env=EVC_MANUAL={manual}");
    println!("cargo::rustc-check-cfg=cfg(in_clone)");
    if Path::new("../../.git").exists() && !Path::new("Cargo.toml.orig").exists() {
        println!("cargo::rustc-cfg=in_clone");
    }
    println!("cargo::rerun-if-changed=build.rs");
}
