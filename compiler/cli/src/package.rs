//! The contents of the cargo packages that `evc build` and `evc new` write.

pub mod cache;
mod compile;
mod files;
mod lock;
mod origin;
mod project;
mod runtime;
mod watch;

use std::path::Path;

use evc_driver::rust::Address;

pub use compile::{compile, has_cargo};
pub use files::Files;
pub use lock::lock;
pub use origin::with_origin;
pub use project::fit;
pub use runtime::runtime;
pub use watch::cargo_instructions;

/// Names that cargo reserves for folders beside its programs.
const KEPT_NAMES: &[&str] = &["build", "deps", "examples", "incremental"];

/// The packages of the runtime, which every generated package contains.
const RUNTIME: &[&str] = &["evc-base", "evc-config", "evc-net", "evc-runtime", "evc-store"];

/// A valid package name, derived from the specification's file name. A specification inside a Rust
/// file gives its own name, because most such files are called `main.rs`.
pub fn name(file: &str, specification: &str) -> String {
    let stem = Path::new(file).file_stem().map(|stem| stem.to_string_lossy().into_owned());
    let stem = stem.filter(|stem| stem != "-" && Address::of(file).is_none());
    let stem = stem.unwrap_or_else(|| specification.to_owned());
    let legal = |c: char| if c.is_ascii_alphanumeric() || c == '-' || c == '_' { c } else { '-' };
    let name: String = stem.chars().map(legal).collect();
    if is_name(&name) { name } else { format!("spec-{name}") }
}

/// Whether a package with this name can be built and can depend on the runtime.
pub fn is_name(name: &str) -> bool {
    let small = name.to_ascii_lowercase();
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
        && !KEPT_NAMES.contains(&small.as_str())
        && !RUNTIME.contains(&small.replace('_', "-").as_str())
}

/// The manifest of a package, with some of its features enabled. All packages have the same
/// features, so that one lock file fits all.
pub fn manifest(name: &str, features: &[&str]) -> String {
    let features: Vec<_> = features.iter().map(|feature| format!("{feature:?}")).collect();
    format!(
        "[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"2024\"\npublish = false\n\n\
         # Keeps cargo from looking for a workspace in the folders above.\n\
         [workspace]\nexclude = [\"runtime\"]\n\n\
         [features]\ndefault = [{}]\n\
         # Quick builds of a slightly slower program, also with `--release`.\n\
         precompiled = [\"evc-net/precompiled\"]\n\
         # Signed messages.\nsigning = [\"evc-net/signing\"]\n\
         # Connections over mutual TLS; needs a C compiler.\ntls = [\"evc-net/tls\"]\n\n\
         [dependencies]\nevc-net = {{ path = \"runtime/net\" }}\n\
         evc-runtime = {{ path = \"runtime/core\" }}\n",
        features.join(", ")
    )
}

/// The dependencies that only read the configuration, log, or serve pages.
const COLD: [&str; 15] = [
    "evc-base",
    "evc-config",
    "http",
    "httparse",
    "httpdate",
    "hyper",
    "lexopt",
    "nu-ansi-term",
    "sharded-slab",
    "signal-hook-registry",
    "toml",
    "toml_datetime",
    "toml_parser",
    "tracing-subscriber",
    "winnow",
];

/// The end of the manifest of a package that rustc optimises.
pub fn optimised(name: &str) -> String {
    let levels =
        COLD.iter().filter(|cold| **cold != name).map(|it| format!("{it}.opt-level = 0\n"));
    format!(
        "\n# No message passes these crates, and the first build is shorter this way.\n\
         [profile.release.package]\n{}",
        levels.collect::<String>()
    )
}

/// The lines after [`optimised`] for a package that is not for deployment. The key has no version,
/// because cargo would refuse it beside the same name in the user's settings. So a package that is
/// named like a dependency gets no lines: cargo would compile that dependency again.
pub fn quick(name: &str) -> String {
    if lock::has_dependency(name) {
        return String::new();
    }
    format!("# A build after an edit is shorter this way.\n{name}.opt-level = \"s\"\n")
}

/// The end of the manifest of a package that rustc does not optimise. Cargo reports the
/// optimisation level of the profile. The levels of the packages apply even if the user's
/// environment overrides the profile.
pub fn unoptimised(name: &str) -> String {
    format!(
        "\n[profile.release]\nopt-level = 0\n\n\
         [profile.release.package.{name}]\nopt-level = 0\n\n\
         [profile.release.package.\"*\"]\nopt-level = 0\n\n\
         # Without this, a node would mostly check signatures.\n\
         [profile.release.package.curve25519-dalek]\nopt-level = 3\n"
    )
}

/// The main program of a package whose module `spec` contains the specification. `head` is its
/// documentation. `configuration` is the default if the command line names none.
pub fn program(specification: &str, head: &str, configuration: Option<&str>) -> String {
    let (known, main) = match configuration {
        None => (String::new(), "node_main::<Specification>()"),
        Some(path) => (
            format!(
                "/// What is read if the command line names no configuration.\n\
                 const CONFIGURATION: &str = {path:?};\n\n"
            ),
            "node_main_with::<Specification>(CONFIGURATION)",
        ),
    };
    let parts = ["Specification", &format!("{specification:?}"), "spec"];
    // Formatted like rustfmt does: on one line if it is short.
    let parts = match parts.join(", ") {
        line if line.len() <= 60 => line,
        _ => format!("\n    {},\n", parts.join(",\n    ")),
    };
    format!(
        "{head}\n#[rustfmt::skip]\nmod spec;\n\nuse std::process::ExitCode;\n\n{known}\
         evc_net::program!({parts});\n\nfn main() -> ExitCode {{\n    evc_net::{main}\n}}\n"
    )
}

/// The main program of a package that takes over from the version in its module `old`, which is
/// generated from the file `origin`.
pub fn successor(specification: &str, head: &str, origin: &str) -> String {
    format!(
        "{head}\n#[rustfmt::skip]\nmod old;\n#[rustfmt::skip]\nmod spec;\n\n\
         use std::process::ExitCode;\n\n\
         evc_net::program!(Specification, {specification:?}, spec);\n\
         evc_net::program!(Old, {origin:?}, old);\n\n\
         fn main() -> ExitCode {{\n    evc_net::node_main_from::<Specification, Old>()\n}}\n"
    )
}

#[cfg(test)]
mod tests;
