//! Finds the sources of the runtime, which the command copies into the packages that it writes.
//!
//! `sources` has links to them, which `cargo package` replaces by the files. A clone on Windows may
//! have no links, but then it has the originals.

fn main() {
    let has_links = std::path::Path::new("sources/core/src").is_dir();
    let folder = if has_links { "sources" } else { "../../runtime" };
    println!("cargo::rustc-env=EVC_RUNTIME_SOURCES={folder}");
    println!("cargo::rerun-if-changed=build.rs");
}
