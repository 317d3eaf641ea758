//! Compiles evml from build.rs: a specification becomes a Rust module while cargo builds the
//! package.
//!
//! The build script compiles it in its `main`:
//!
//! ```no_run
//! evc_build::compile("leader-ring.evml");
//! ```
//!
//! and the package includes the result, in a module with any name:
//!
//! ```text
//! mod spec {
//!     include!(concat!(env!("OUT_DIR"), "/leader-ring.rs"));
//! }
//! ```
//!
//! The generated file is designed to be included: it opens with ordinary comments, because Rust
//! accepts no inner documentation in an included file. The package needs `evc-runtime` among its
//! dependencies, and `evc-net` if it runs nodes. The lints that the package turns on apply to the
//! module too. The module may define items that a program does not use; if necessary, write
//! `#[allow(dead_code, reason = "…")]` where it is included.

mod error;
mod generate;

/// The manual's page on Rust projects, whose programs are tested here.
#[cfg(doctest)]
#[doc = include_str!("../../../stdlib/doc/reference/rust.md")]
struct Manual;

/// The repository's README shows the macro, which is tested here too.
#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;

#[cfg(test)]
mod tests;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process;

pub use error::BuildError;
use generate::Generated;

/// Compiles a specification to `OUT_DIR/STEM.rs`, where `STEM.evml` is its file name, and tells
/// cargo to do it again when the specification changes. `path` is relative to the package.
///
/// For build scripts: warnings about the specification become warnings of cargo; errors are
/// printed to standard error and end the script with status 1. Elsewhere, see [`try_compile`].
pub fn compile(path: impl AsRef<Path>) {
    if let Err(error) = run_build_script(path.as_ref()) {
        let text = match &error {
            // The rendered diagnostics already state their severity.
            BuildError::Specification { rendered, .. } => rendered.trim_end().to_owned(),
            other => format!("error: {other}"),
        };
        // If standard error is closed, only the exit status reports the failure.
        drop(writeln!(std::io::stderr(), "{text}"));
        process::exit(1);
    }
}

/// Compiles a specification to `out_dir/STEM.rs` and returns that path. Unlike [`compile`], it
/// returns errors to the caller and prints nothing. Warnings about the specification are dropped;
/// `evc check` shows them.
///
/// The file is not rewritten if it is up to date, so that its dependants are not rebuilt.
///
/// # Errors
/// If the specification cannot be read or has errors, or the file cannot be written.
pub fn try_compile(
    path: impl AsRef<Path>,
    out_dir: impl AsRef<Path>,
) -> Result<PathBuf, BuildError> {
    generate::generate_module(path.as_ref(), &mut |_| {})?.write(out_dir.as_ref())
}

/// Compiles the specification at `path` into `OUT_DIR`, and prints cargo's rerun instructions and
/// warnings.
fn run_build_script(path: &Path) -> Result<(), BuildError> {
    // Printed even after an error, so that a corrected specification triggers a new build.
    let mut orders = vec![format!("cargo:rerun-if-changed={}", path.display())];
    let mut reads = |file: &str| orders.push(format!("cargo:rerun-if-changed={file}"));
    let generated = generate::generate_module(path, &mut reads);
    let warnings = generated.as_ref().map_or("", |generated: &Generated| &generated.warnings);
    orders.extend(warnings.lines().map(|line| format!("cargo:warning={line}")));
    writeln!(std::io::stdout(), "{}", orders.join("\n")).map_err(BuildError::Cargo)?;
    let generated = generated?;
    let out_dir = std::env::var_os("OUT_DIR").ok_or(BuildError::NoOutDir)?;
    generated.write(Path::new(&out_dir))?;
    Ok(())
}
