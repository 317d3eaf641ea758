//! Compiles the specifications to the Rust modules that `src/aneris/service.rs` and
//! `src/pbft/service.rs` include, and those of earlier releases in `released`.
//!
//! `KV_ANERIS` names another `aneris.evml`, and `KV_FROM` the one that the program takes over from.

use std::env;
use std::path::{Path, PathBuf};
use std::process::exit;

fn main() {
    println!("cargo:rerun-if-env-changed=KV_ANERIS\ncargo:rerun-if-env-changed=KV_FROM");
    println!("cargo:rustc-check-cfg=cfg(takes_over)");
    // Sources without their own repository may lie in another one, whose commit is not theirs.
    println!("cargo:rustc-check-cfg=cfg(in_clone)");
    if PathBuf::from("../../.git").exists() {
        println!("cargo:rustc-cfg=in_clone");
    }
    evc_build::compile(env::var_os("KV_ANERIS").unwrap_or_else(|| "../aneris/aneris.evml".into()));
    evc_build::compile("../pbft/pbft.evml");
    compile_into("0.1.0", Path::new("released/0.1.0/aneris.evml"));
    compile_into("0.1.0", Path::new("released/0.1.0/pbft.evml"));
    compile_into("0.1.1", Path::new("released/0.1.1/pbft.evml"));
    compile_into("0.1.3", Path::new("released/0.1.3/aneris.evml"));
    if let Some(old) = env::var_os("KV_FROM") {
        println!("cargo:rustc-cfg=takes_over");
        compile_into("old", Path::new(&old));
    }
}

/// Compiles another version of a specification into a folder of its own.
fn compile_into(folder: &str, text: &Path) {
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo runs this script"));
    println!("cargo:rerun-if-changed={}", text.display());
    if let Err(error) = evc_build::try_compile(text, out.join(folder)) {
        eprintln!("{error}");
        exit(1);
    }
}
